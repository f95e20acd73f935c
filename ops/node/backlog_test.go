package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a FLASH still rings after days without a node, unless it is left over from a version
// that let it go quiet. Then it is only listed.
func TestBacklogOfAnOlderVersionIsOnlyListed(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		w.startAll(a)
		st := a.Text(now(), "XB", "words", flash)
		a.submit(t, 0, st)
		for _, upgraded := range []bool{false, true} {
			if err := a.nodes[0].Close(); err != nil {
				t.Fatal(err)
			}
			if upgraded { // an older version writes no such file
				if err := os.Remove(filepath.Join(a.cfgs[0].Data, "attention.json")); err != nil {
					t.Fatal(err)
				}
			}
			a.nodes[0] = w.startAt(a.cfgs[0], func() time.Time { return time.Now().Add(48 * time.Hour) })
			var item *desk.Item
			for end := time.Now().Add(deadline); item == nil; time.Sleep(50 * time.Millisecond) {
				r, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}})
				if time.Now().After(end) {
					t.Fatalf("the FLASH is not listed: %v", err)
				} else if err != nil {
					continue
				}
				if i := slices.IndexFunc(r.Attention.Items, func(it desk.Item) bool {
					return it.Duty.Subject == st.ID && it.Duty.Class == hotline.DutyDeliver
				}); i >= 0 {
					item = &r.Attention.Items[i]
				}
			}
			if item.Step != desk.StepTelephone || item.Rings == upgraded {
				t.Errorf("after an upgrade %t: %+v", upgraded, item)
			}
		}
	})
}
