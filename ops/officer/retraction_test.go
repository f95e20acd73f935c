package officer

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

// Promise: an accepted retraction by the author marks a statement, in any order of arrival. No
// other retraction does.
func TestOnlyItsAuthorRetractsAStatement(t *testing.T) {
	const day = 24 * 3600_000
	at := hotlinetest.Epoch
	for name, c := range map[string]struct {
		other, overtakes bool
		code             hotline.Code
		want             bool
	}{
		"by its author":         {want: true},
		"days before the alert": {overtakes: true, want: true},
		"by another party":      {other: true},
		"rejected by our group": {code: hotline.CodeRole},
	} {
		t.Run(name, func(t *testing.T) {
			l := new(shortLog)
			s, by, other := l.session(t)
			alert := by.Alert(at+1000, by.Detection(at), []hotline.Party{"XA"})
			if c.other {
				by = other
			}
			h := by.Header(hotline.KindRetract, at+2000, hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
			h.Re, h.Reason = &alert.ID, hotline.RetractReasons[0]
			if !c.overtakes {
				l.take(at+1000, "", alert)
			}
			l.take(at+3000, c.code, by.By(h, &hotline.Note{Text: "Wrong."}, "O1", "R1"))
			if c.overtakes {
				l.take(at+day, "", by.Detection(at+day))
				l.take(at+3*day, "", alert)
			}
			v, _, err := s.Connection().Find(t.Context(), alert.ID.String())
			if err == nil {
				err = s.Reader().MarkRetracted(t.Context(), &v.Item)
			}
			if err != nil || (v.Item.Retracted != nil) != c.want {
				t.Errorf("%+v, %v", v.Item.Retracted, err)
			}
		})
	}
}

// Promise: a case is whole, and shows as retracted, also if the retraction has overtaken the
// statement that opens it.
func TestRetractionOvertakesTheOpeningOfItsCase(t *testing.T) {
	l, at := newDeskLog(t), hotlinetest.Epoch
	notice := l.xb.By(l.xb.Header(hotline.KindInformation, at, hotlinetest.To("XA")), &hotline.Note{Text: "Seen."}, "O1")
	h := l.xb.Header(hotline.KindRetract, at+1000, hotlinetest.To("XA"), hotlinetest.In(*notice.InCase()))
	h.Re, h.Reason = &notice.ID, hotline.RetractReasons[0]
	l.take(at+2000, "", l.xb.By(h, &hotline.Note{Text: "Wrong."}, "O1", "R1"))
	l.take(at+3000, "", notice)

	c, err := l.Reader().Case(t.Context(), new(cases.Index), *notice.InCase(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Entries) != 2 || !c.Entries[1].Retracted {
		t.Error("the notice does not show as retracted")
	}
	if c.State != words.CaseRetracted || c.Subject != notice.ID {
		t.Errorf("the case is %s and about %s, want it retracted and about %s", c.State, c.Subject.Short(), notice.ID.Short())
	}
	if list, err := l.Reader().StatementsInCase(t.Context(), c.Latest); err != nil || len(list) != 2 {
		t.Errorf("the case has %d statements, error %v", len(list), err)
	}
	offered, err := l.Reader().Subjects(t.Context(), form.Of(hotline.KindDispute))
	if err != nil || slices.ContainsFunc(offered, func(x cases.Subject) bool { return x.ID == notice.ID }) {
		t.Errorf("a form offers the retracted notice, error %v", err)
	}
}
