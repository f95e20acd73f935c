package casefile

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
)

// correctedWarning returns XA's warning of a, b and c, from which a correction takes back b.
func correctedWarning() []Statement {
	detection, assessment := said(1, "XA", hotline.KindDetection, 0, 1), said(2, "XA", hotline.KindAssessment, 1, 2)
	detection.To, assessment.To = nil, nil
	return []Statement{detection, assessment, said(3, "XA", hotline.KindAlert, 2, 3, "a", "b", "c"),
		said(4, "XA", hotline.KindSupplement, 3, 100, "a", "c"), said(5, "XA", hotline.KindAlert, 2, 99, "a", "c"),
		said(6, "XA", hotline.KindRetract, 3, 100)}
}

func viewpointOf(self hotline.Party, linked ...*File) Viewpoint {
	convention := new(hotline.SignedConvention)
	convention.Parties = []hotline.Member{{Party: "XA"}, {Party: "XB"}, {Party: "XC"}}
	return Viewpoint{Self: self, Convention: convention, Linked: linked}
}

// Promise: a warning and a correction are one act each. Both stand through a second correction, and
// fall when the warning is taken back.
func TestActsStandUntilTheWarningIsTakenBack(t *testing.T) {
	twice := append(correctedWarning(), said(7, "XA", hotline.KindSupplement, 5, 200, "a"), said(8, "XA", hotline.KindAlert, 2, 199, "a"),
		said(9, "XA", hotline.KindRetract, 4, 200), said(10, "XA", hotline.KindRetract, 5, 200))
	for name, c := range map[string]struct {
		list   []Statement
		acts   int
		stands bool
		wrong  []string
	}{
		"corrected":       {correctedWarning(), 2, true, []string{"b"}},
		"corrected twice": {twice, 3, true, []string{"b", "c"}},
		"taken back":      {append(correctedWarning(), said(7, "XA", hotline.KindRetract, 5, 200)), 3, false, nil},
	} {
		f := New(hotline.CaseID{}, c.list)
		acts, statements := f.Acts(), 0
		for _, a := range acts {
			statements += 1 + len(a.Parts)
		}
		if len(acts) != c.acts || statements != len(c.list) {
			t.Fatalf("%s: %d acts of %d statements", name, len(acts), statements)
		}
		warning, correction := acts[0], acts[1]
		if warning.Stands != c.stands || correction.Stands != c.stands || correction.Correction.Stands() != c.stands ||
			f.Attacks()[0].GoesOn() != c.stands || !slices.Equal(f.WrongIn(warning.Statement), c.wrong) {
			t.Errorf("%s: %+v, %+v, wrong: %q", name, warning, correction, f.WrongIn(warning.Statement))
		}
	}
}

// Promise: the reminder of a correction hides no other step on a trail, and the attack comes first.
func TestTrailHasSeveralSteps(t *testing.T) {
	stop := []hotline.Request{hotline.RequestStop}
	asked, reply := said(7, "XB", hotline.KindInquiry, 0, 50), said(8, "XA", hotline.KindReply, 7, 51)
	continues, onward := said(9, "XB", hotline.KindInformation, 7, 300), said(10, "XA", hotline.KindInquiry, 7, 52, "b")
	asked.Requests, onward.Requests = stop, stop
	reply.Disposition = hotline.Conclusive
	continues.Confirms = hotline.TrafficContinues
	onward.To = []hotline.Party{"XC"}
	first := New(hotline.CaseID{}, append(correctedWarning(), asked, reply, continues))
	v := viewpointOf("XA", New(hotline.CaseID{Party: "XA", ID: onward.ID}, []Statement{onward}))
	var got []Action
	for _, s := range first.AllSteps(v) {
		got = append(got, s.Do)
	}
	movers := first.AttacksFor(v, true)[0].Movers
	if !slices.Equal(got, []Action{LookAgain, CorrectOnward}) || first.Steps(v)[0].Do != LookAgain || !slices.Equal(movers, onward.To) {
		t.Errorf("steps %q, movers %q", got, movers)
	}
}
