package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// Promise: if more pages are due again than the limit allows, no FLASH page is left out.
func TestRepeatsAreBoundedAndUrgentFirst(t *testing.T) {
	w := newWorld(t, setup{parties: []hotline.Party{"XA", "XB"}, voters: 1, at: hotlinetest.Epoch})
	s := &story{t: t, w: w}
	for _, line := range []string{"XA text to=XB prec=routine as=t1", "XB receive t1",
		"XA text to=XB prec=immediate as=t2", "XB receive t2",
		"XA text to=XB prec=flash as=t3", "XB receive t3"} {
		s.block([]string{line})
	}
	s.block([]string{"XA text to=XB prec=flash status=exercise as=t4", "XB receive t4"})
	later := w.now + 144*60_000 // a tenth of ROUTINE's day
	pages, more := w.members["XB"].state.Repeats(w.now, later, 2)
	if len(pages) != 2 || more != 2 || pages[0].ID != w.st("t3").ID || pages[1].ID != w.st("t2").ID {
		t.Errorf("%d more than %+v", more, pages)
	}
	if again, _ := w.members["XB"].state.Repeats(later, later, 16); len(again) != 0 {
		t.Errorf("again: %+v", again)
	}
}

// Promise: a duty in a case, such as assessing a detection, repeats its page like any other.
func TestDutyInACaseRepeatsItsPage(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	ladder := a.Rungs(1)
	ladder.Owing[0].Repeat = 100
	wantCode(t, "the ladder", w.submit(a, a.By(a.Header(hotline.KindLadder, w.now), ladder, "A1")).Code, "")
	detection := a.Detection(w.now)
	w.submit(a, detection)
	rung := a.state.Case(*detection.InCase()).Duties[0].Clocks[0]
	w.must(a, &ledger.Command{Type: ledger.Tick, Time: rung.Due})
	for elapsed, want := range map[hotline.Time]int{rung.Repeat - 1: 0, rung.Repeat: 1} {
		if pages, _ := a.state.Repeats(rung.Due, rung.Due+elapsed, 16); len(pages) != want {
			t.Errorf("%d ms after the first page: %+v, want %d pages", elapsed, pages, want)
		}
	}
	if pages, _ := a.state.Repeats(rung.Due-1, rung.Due, 16); len(pages) != 0 {
		t.Errorf("the first page counts as a repetition: %+v", pages)
	}
}

// Promise: a repeated page still wakes the people of its rung if a new ladder has no rota of that
// name (SPEC §6.5 rule 5).
func TestRepeatOutlivesItsRota(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	w.send(a, "ladder number=1 watches")
	w.send(b, "text to=XA prec=flash")
	w.send(a, "ladder number=2")
	pages, _ := a.state.Repeats(w.now, w.now+60_000, 16)
	if len(pages) != 1 || !slices.Equal(pages[0].Targets, []string{"XA-L1"}) {
		t.Errorf("the repeated pages are %+v", pages)
	}
}

// Promise: a duty that opens at its deadline has no term to repeat by, so each rung pages once.
func TestDutyWithoutATermPagesOnce(t *testing.T) {
	w, a, _ := pairWorld(t, func(c *hotline.Convention) { c.Terms.AlertCap = 1000 })
	w.send(a, "ladder number=1 watches")
	detection := w.send(a, "detect as=d")
	w.now += 1000 - 1 // send takes 1 ms
	w.send(a, "assess d XB")
	d := a.state.Case(*detection.InCase()).Duties[0]
	repeats := slices.ContainsFunc(d.Clocks, func(c ledger.Rung) bool { return c.Repeat != 0 })
	if d.Opened != d.Deadline || !d.Overdue || repeats {
		t.Errorf("the duty to alert is %+v", d)
	}
}

// Promise: if no officer has a seat, both seats use the ladder of the party (SPEC §6.15 rule 5).
func TestSeatsWithoutOfficersUseThePartysLadder(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	w.send(a, "ladder number=7")
	for _, seat := range hotline.BothSeats.Each() {
		if n := a.state.LadderOf(seat).Number; n != 7 {
			t.Errorf("the %s seat has ladder %d", seat, n)
		}
	}
}
