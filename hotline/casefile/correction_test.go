package casefile

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a corrected request is one request in any order of arrival. Its last version names the
// case, and keeps the answer to the first.
func TestCorrectedRequestIsOneRequest(t *testing.T) {
	old, anew := requestToStop(1, "a", "b"), requestToStop(3, "a", "c")
	anew.TLP = hotline.TLPAmber
	reply := replyToStop(2, 1, hotline.Interim, hotline.ResultLeadsOn)
	reply.Body = &hotline.Reply{LeadsTo: "XC"}
	retraction := said(4, "XB", hotline.KindRetract, 1, anew.Issued)
	for _, list := range [][]Statement{{old, reply, anew, retraction, victimAsks(5)}, {anew, retraction, old, reply}} {
		f := New(hotline.CaseID{Party: "XB", ID: old.ID}, list)
		if v := f.Requests()[0].Versions(); len(v) != 2 || v[0].ID != old.ID || v[1].ID != anew.ID {
			t.Errorf("versions: %+v", v)
		}
		if f.Subject().ID != anew.ID || f.TakenBack() {
			t.Errorf("statement %d names the case", numberOf(f.Subject()))
		}
		added, wrong := f.Corrections()[0].Added(), f.WrongIn(f.Find(old.ID))
		if !slices.Equal(added, []string{"c"}) || !slices.Equal(wrong, []string{"b"}) {
			t.Errorf("added %q and wrong %q, want c and b", added, wrong)
		}
		if s := f.Next(viewpointOf("XA"), anew.ID); s.Do != Onward {
			t.Errorf("the next step is %s", s.Do)
		}
	}
}

// Promise: a retraction is a part of at most one correction, which replaces only what is older.
func TestStatementsOfOneMoment(t *testing.T) {
	anew, twin := requestToStop(2), requestToStop(3)
	twin.Issued = anew.Issued
	for retracted, want := range map[byte]int{1: 1, 3: 0} {
		f := fileOf(requestToStop(1), anew, twin, said(4, "XB", hotline.KindRetract, retracted, anew.Issued))
		if got := len(f.Corrections()); got != want {
			t.Errorf("statement %d is retracted: %d corrections, want %d", retracted, got, want)
		}
	}
}

// Promise: a victim's copy loses what the warner takes back, but not the victim's own values.
// Nothing is called wrong while a report cannot be read.
func TestCopyFollowsACorrection(t *testing.T) {
	request := requestToStop(7, "a", "b", "own")
	unread := said(8, "XA", hotline.KindSupplement, 5, 200)
	unread.Body = nil
	for want, list := range map[string][]Statement{"b": {request}, "": {request, unread}} {
		f := fileOf(append(correctedWarning(), list...)...)
		if got := strings.Join(f.WrongIn(f.Find(request.ID)), " "); got != want {
			t.Errorf("wrong: %q, want %q", got, want)
		}
	}
}

// Promise: after a correction towards one state, the warner is told to correct another that has the
// same value, until its final report there.
func TestCorrectionIsOwedToEveryReader(t *testing.T) {
	other, final := warningOf(7, "b"), said(8, "XA", hotline.KindFinal, 7, 200)
	other.To, final.To = []hotline.Party{"XC"}, []hotline.Party{"XC"}
	for owed, list := range map[bool][]Statement{true: {other}, false: {other, final}} {
		steps := fileOf(append(correctedWarning(), list...)...).Steps(viewpointOf("XA"))
		if slices.ContainsFunc(steps, func(s Step) bool { return s.Do == Correct && s.Party == "XC" }) != owed {
			t.Errorf("steps %+v; want a correction: %v", steps, owed)
		}
	}
}

// Promise: the reports that follow a correction count as before it.
func TestCorrectedWarningCanEnd(t *testing.T) {
	f := fileOf(append(correctedWarning(), said(7, "XA", hotline.KindFinal, 5, 200))...)
	if got := f.Between("XB", "XA").Traffic; got != ReportedEnded {
		t.Errorf("traffic: %s", got)
	}
}
