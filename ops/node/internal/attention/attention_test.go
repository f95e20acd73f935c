package attention

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// facts returns what a node knows at a time, with all officers of our directory.
func (w *threeParties) facts(now hotline.Time) *Facts {
	f := &Facts{Now: now, State: w.State, Leads: new(Leads)}
	for _, o := range w.Directory("XA").Officers {
		f.Officers = append(f.Officers, &o)
	}
	return f
}

// sendFlash logs a FLASH to XB, which gives no receipt.
func (w *threeParties) sendFlash() {
	detection := w.a.Detection(start)
	w.submit(detection)
	to := []hotline.Party{"XB"}
	assessment := w.a.Assessment(start, detection, to)
	w.submit(assessment)
	w.submit(w.a.FlashAlert(start, assessment, to))
}

// itemOf returns the listed item with a class of duty. Items that are no duty have class 0.
func itemOf(t *testing.T, f *Facts, cause desk.Cause, class hotline.Duty) Item {
	t.Helper()
	for _, it := range List(f) {
		if it.Cause == cause && it.Duty.Class == class {
			return it
		}
	}
	t.Fatalf("no item is listed for %s %s", cause, class)
	return Item{}
}

func keepsPaging(it Item) bool { return it.Rings && it.Pages.Every > 0 && len(it.Who) > 0 }

// Promise: a FLASH that gets no receipt in time pages the sender's own officers, so that they
// telephone. It does so also while the group has no leader to record the deadline.
func TestFlashWithoutAReceiptPagesItsSender(t *testing.T) {
	w := newThreeParties(t)
	w.sendFlash()
	deadline := itemOf(t, w.facts(start), desk.CauseDuty, hotline.DutyDeliver).Duty.Deadline
	for _, leaderless := range []bool{false, true} {
		for now, want := range map[hotline.Time]bool{deadline - 1: false, deadline: true} {
			f := w.facts(now)
			f.Leaderless = leaderless
			it := itemOf(t, f, desk.CauseDuty, hotline.DutyDeliver)
			if keepsPaging(it) != want || it.Pages.From > now {
				t.Errorf("%d ms after the deadline, leaderless %t: %+v", now-deadline, leaderless, it)
			}
		}
	}
}

// Promise: an officer's report of a telephone call pauses the pages only while we trust the key
// that made it. A thief cannot keep the watch asleep with a key that has been withdrawn.
func TestTakeNeedsATrustedKey(t *testing.T) {
	w := newThreeParties(t)
	w.sendFlash()
	key := w.a.Officer("O1").Public().ID().String()
	for name, c := range map[string]struct {
		by, key string
		pages   bool
	}{
		"a trusted key":     {"XA-O1", key, false},
		"a replaced key":    {"XA-O1", "another key", true},
		"a removed officer": {"XA-O9", "", true},
	} {
		f := w.facts(start + hour)
		f.Shared.Takes = []Take{{Peer: "XB", By: c.by, Key: c.key, At: f.Now, Seen: f.Now}}
		if it := itemOf(t, f, desk.CauseDuty, hotline.DutyDeliver); keepsPaging(it) != c.pages {
			t.Errorf("%s: %+v", name, it)
		}
	}
}

// Promise: if a peer rejects our ACTUAL FLASH or IMMEDIATE, our officers are paged again and again.
// Any other rejection pages once.
func TestRejectedUrgentStatementKeepsPaging(t *testing.T) {
	w := newThreeParties(t)
	for _, c := range []struct {
		status     hotline.Status
		precedence hotline.Precedence
		repeats    bool
	}{
		{hotline.Actual, hotline.Flash, true},
		{hotline.Actual, hotline.Immediate, true},
		{hotline.Actual, hotline.Priority, false},
		{hotline.Exercise, hotline.Flash, false},
	} {
		f := w.facts(start)
		f.Setbacks = []Setback{{Cause: desk.CauseRejected, Peer: "XB", Time: start,
			Status: c.status, Precedence: c.precedence}}
		it := itemOf(t, f, desk.CauseRejected, 0)
		if keepsPaging(it) != c.repeats || it.Pages.From != start {
			t.Errorf("%s %s: pages %+v for %v", c.status, c.precedence, it.Pages, it.Who)
		}
	}
}

// Promise: an urgent draft pages the officer who must sign it next. If that officer can no longer
// sign, it pages its first author, who must write it again.
func TestUrgentDraftPagesWhoCanMoveItOn(t *testing.T) {
	w := newThreeParties(t)
	to := []hotline.Party{"XB"}
	assessment := w.a.Assessment(start, w.a.Detection(start), to)
	alert := w.a.Alert(start, assessment, to, hotlinetest.Precedence(hotline.Immediate))
	draft, err := hotline.Sign(alert.Header, alert.Payload, w.a.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	w.apply(&ledger.Command{Type: ledger.Draft, Statement: draft})
	for name, c := range map[string]struct {
		change func(releaser *hotline.Officer)
		step   desk.Step
		who    string
	}{
		"able to sign":        {func(*hotline.Officer) {}, desk.StepRelease, "XA-R1"},
		"with an expired key": {func(o *hotline.Officer) { o.Until = start - 1 }, desk.StepWrite, "XA-O1"},
		"without the role":    {func(o *hotline.Officer) { o.Roles = nil }, desk.StepWrite, "XA-O1"},
	} {
		f := w.facts(start)
		for _, o := range f.Officers {
			if o.Name == "XA-R1" {
				c.change(o)
			}
		}
		it := itemOf(t, f, desk.CauseDraft, 0)
		if !keepsPaging(it) || it.Step != c.step || !slices.Equal(it.Who, []string{c.who}) {
			t.Errorf("a releaser %s: %+v", name, it)
		}
	}
}

// Promise: the drafts that one author has made together page their releaser once, although they
// arrive one by one and are released one by one. Another draft still gets its own page.
func TestDraftsOfOneActPageOnce(t *testing.T) {
	w := newThreeParties(t)
	var schedule Schedule
	pages := func(now hotline.Time) int {
		_, due := schedule.Update(slices.DeleteFunc(List(w.facts(now)), func(it Item) bool { return it.Cause != desk.CauseDraft }), now)
		return len(due)
	}
	draft := func(to hotline.Party, issued hotline.Time) *hotline.Statement {
		h := w.a.Header(hotline.KindInquiry, issued, hotlinetest.To(to), hotlinetest.Precedence(hotline.Flash))
		whole := w.a.By(h, &hotline.Inquiry{Questions: []string{"Can you stop it?"}}, "O1", "R1")
		st, err := hotline.Sign(whole.Header, whole.Payload, w.a.Officer("O1"))
		if err != nil {
			t.Fatal(err)
		}
		w.apply(&ledger.Command{Type: ledger.Draft, Statement: st})
		return whole
	}
	first := draft("XB", start)
	got := []int{pages(start)}
	draft("XC", start)
	got = append(got, pages(start+1000), pages(start+2*minute))
	w.submit(first)
	got = append(got, pages(start+2*minute+1000))
	draft("XC", start-1)
	got = append(got, pages(start+2*minute+2000))
	if want := []int{1, 0, 0, 0, 1}; !slices.Equal(got, want) {
		t.Errorf("pages: %v, want %v", got, want)
	}
}

// Promise: while the log's time stands still, a FLASH climbs its ladder by the node's own clock.
func TestLadderIsClimbedWhileTheLogStands(t *testing.T) {
	w := newThreeParties(t)
	w.submit(w.a.Ladder(start, 1))
	w.receiveFlash(start, hotlinetest.Expiry)
	const secondRung = start + 3*minute
	for _, c := range []struct {
		now    hotline.Time
		stands bool
		want   []string
	}{
		{secondRung - 1, true, nil},
		{secondRung, true, []string{"XA-L2"}},
		{secondRung, false, nil}, // the ledger asks for this page itself
	} {
		f := w.facts(c.now)
		f.TimeUnproven = c.stands
		var paged []string
		if it := itemOf(t, f, desk.CauseDuty, hotline.DutyAcknowledge); it.rung != nil {
			paged = it.rung.Who
		}
		if !slices.Equal(paged, c.want) {
			t.Errorf("%+v: %v are paged", c, paged)
		}
	}
}
