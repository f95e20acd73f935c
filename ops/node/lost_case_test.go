package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: a peer's recovery by itself ends no page and removes no missed deadline. What pages
// names the loss, and stands on its officers' list. After their call the lost case pages nobody.
func TestLostCasePagesUntilTheCall(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const progress, supplement, final = 10 * time.Minute, time.Hour, 2 * time.Hour
		terms := hotlinetest.Terms("crisis")
		terms.LineTest, terms.Supplement, terms.Final = 0, supplement.Milliseconds(), final.Milliseconds()
		for p := range terms.Progress {
			terms.Progress[p] = progress.Milliseconds()
		}
		w := prepare(t, terms, 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		bell := w.startPaged(b)
		w.ready()
		alert := w.warn("XA", "XB")
		until(t, "the alert", func() bool { return b.hasDuty(t, alert.ID) })
		b.submit(t, 0, b.Acknowledgement(now(), alert))
		awaited := func(d hotline.Duty, wait time.Duration) []receivedPage { return bell.during(wait, d.String()) }
		missed := func(class hotline.Duty) bool {
			return slices.ContainsFunc(b.status(t).Duties, func(d desk.DutyView) bool { return d.Class == class && d.Overdue })
		}
		if awaited(hotline.DutyAwaitProgress, progress+time.Minute) == nil {
			t.Fatal("the missed progress report pages nobody")
		}

		last, directory := a.status(t), *a.page
		a.stop(t, 0)
		directory.Number, directory.Generation, directory.Issued = 2, 2, now()
		directory.Closed = &hotline.ClosedLog{Size: last.Size + 100, Root: last.Root}
		if _, err := b.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: a.SignDirectory(&directory)}}); err != nil {
			t.Fatal(err)
		}
		until(t, "the case is lost", func() bool { return len(b.items(t, "case-lost")) == 1 })
		if !missed(hotline.DutyAwaitProgress) {
			t.Error("the recovery has removed a missed deadline")
		}
		pages := awaited(hotline.DutyAwaitProgress, 2*progress)
		if pages == nil {
			t.Fatal("the recovery has ended the pages")
		}
		items := b.items(t, "case-lost")
		for _, p := range pages {
			isListed := len(items) == 1 && slices.Contains(items[0].Who, p.Targets[0])
			if !isListed || !strings.Contains(p.Summary, "XA has lost") {
				t.Errorf("the page %+v, and the list %+v", p, items)
			}
		}

		b.commit(t, 0, 0, &desk.Request{Take: &desk.TakeRequest{Peer: "XA"}})
		if pages := bell.during(final, "await-"); pages != nil {
			t.Errorf("after the call: %+v", pages)
		}
		if items := b.items(t, "case-lost"); len(items) != 0 || missed(hotline.DutyAwaitFinal) {
			t.Errorf("still listed: %+v, %+v", items, b.status(t).Duties)
		}
	})
}
