package board

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: the lists that follow FLASH samples page their releaser as a FLASH, once for all lists
// of an act. Other evidence about a FLASH keeps its own precedence.
func TestListOfAFloodPagesLikeItsSample(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		amendToSuite3 := func(c *hotline.Convention) { c.Suite = hotline.Suite3 }
		n := w.Alone()
		amend(n, amendToSuite3, w.A, w.B)
		now := nodetest.Now()
		var officers []*hotline.Officer
		for _, o := range w.A.Directory(1).Officers {
			officers = append(officers, &o)
		}
		b := Open(Config{DataDir: t.TempDir(), Store: n.Store, Keys: n.Keys(), Log: nodetest.Log,
			Clock:            group.NewSteadyClock(group.WallAndUptime(time.Now)),
			Officers:         func() []*hotline.Officer { return officers },
			ListsLost:        func(*ledger.State) []attention.ListsLost { return nil },
			LacksClockQuorum: func() bool { return false }})
		var schedule attention.Schedule
		pagesFor := func(file string) (due []attention.Call) {
			to := hotlinetest.To("XB")
			sample := w.A.By(w.A.Header(hotline.KindInformation, now, to, hotlinetest.Precedence(hotline.Flash)),
				&hotline.Information{Text: "A sample."}, "O1")
			n.Submit(sample)
			h := w.A.Header(hotline.KindEvidence, now, to, hotlinetest.In(*sample.InCase()), hotlinetest.Re(sample.ID),
				hotlinetest.Precedence(hotline.Routine))
			whole := w.A.By(h, &hotline.Evidence{Obtained: 1, Text: "All sources.",
				File: &hotline.File{Name: file, Hash: hotline.ID{1}, Size: 1, TLP: h.TLP}}, "O1", "R1")
			draft, err := hotline.Sign(whole.Header, whole.Payload, w.A.Officer("O1"))
			nodetest.Must(t, err)
			n.Commit(&ledger.Command{Type: ledger.Draft, Statement: draft})
			time.Sleep(61 * time.Second) // longer than similar pages wait for each other
			drafts := slices.DeleteFunc(b.Items(nil), func(it attention.Item) bool { return it.Cause != desk.CauseDraft })
			_, due = schedule.Update(drafts, b.Now())
			return due
		}
		if due := pagesFor("capture.txt"); due != nil {
			t.Errorf("other evidence: %+v", due)
		}
		due := pagesFor("hotline-sources.csv")
		if len(due) != 1 || due[0].Item.Duty.Precedence != hotline.Flash || !slices.Equal(due[0].Item.Who, []string{"XA-R1"}) {
			t.Errorf("a list: %+v", due)
		}
		if due := pagesFor("hotline-sources.csv"); due != nil {
			t.Errorf("another list of the same act: %+v", due)
		}
	})
}
