package ledger_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a party that did not open a case can admit an adviser to it. The adviser gives a finding
// there and nowhere else, receives nothing else, and owes nothing.
func TestAdviserTakesPartInOneCase(t *testing.T) {
	w, a, b := pairWorld(t, func(c *hotline.Convention) {
		c.Suite, c.Terms.LineTest, c.Terms.LineAlarm, c.Terms.Contacts = hotline.Suite3, 3600_000, 2, 180*24*3600_000
		c.Member("XC").Adviser = true
	})
	c := w.members["XC"]
	says := func(m *member, k hotline.Kind, of *hotline.Statement, to ...hotline.Party) *hotline.Statement {
		h := m.Header(k, w.now, hotlinetest.To(to...))
		if of != nil {
			h.Case = of.InCase()
		}
		switch w.now++; k {
		case hotline.KindAdmission:
			return m.By(h, &hotline.Admission{Adviser: "XC", Text: "Advise us."}, "O1", "R1")
		case hotline.KindFinding:
			return m.By(h, &hotline.Finding{Confidence: 1, Text: "In time."}, "A1")
		case hotline.KindEvidence:
			return m.By(h, &hotline.Evidence{Obtained: 1, Text: "A log."}, "O1", "R1")
		}
		return m.By(h, &hotline.Information{Text: "Seen."}, "O1")
	}
	tell := func(from *member, st *hotline.Statement) *hotline.Statement {
		t.Helper()
		wantCode(t, st.Header.Kind.String(), w.submit(from, st).Code, "")
		for _, p := range st.Header.To {
			res := w.deliver(st, w.members[p])
			wantCode(t, st.Header.Kind.String()+" at "+string(p), res.Code+res.Reject, "")
		}
		return st
	}
	one, other := tell(a, says(a, hotline.KindInformation, nil, "XB")), tell(a, says(a, hotline.KindInformation, nil, "XB"))
	wantCode(t, "finding before the admission", w.submit(c, says(c, hotline.KindFinding, one, "XA")).Code, hotline.CodeCase)
	tell(b, says(b, hotline.KindAdmission, one, "XC"))
	untold := says(c, hotline.KindFinding, one, "XA")
	w.submit(c, untold)
	wantCode(t, "finding to a party that was not told", w.deliver(untold, a).Reject, hotline.CodeCase)
	tell(a, says(a, hotline.KindAdmission, one, "XB", "XC"))
	tell(c, says(c, hotline.KindEvidence, one, "XA", "XB"))
	tell(c, says(c, hotline.KindFinding, one, "XA", "XB"))
	wantCode(t, "finding in another case", w.submit(c, says(c, hotline.KindFinding, other, "XA")).Code, hotline.CodeCase)
	for what, st := range map[string]*hotline.Statement{
		"finding of a party":           says(a, hotline.KindFinding, one, "XB"),
		"admission without an adviser": says(a, hotline.KindAdmission, one, "XB"),
		"admission by the adviser":     says(c, hotline.KindAdmission, one, "XA"),
		"information to the adviser":   says(a, hotline.KindInformation, one, "XC"),
		"evidence to the adviser":      says(a, hotline.KindEvidence, one, "XC"),
		"text of the adviser":          c.Text(w.now, "XA", "words"),
	} {
		wantCode(t, what, w.submit(w.members[st.Header.From], st).Code, hotline.CodeNoPart)
	}
	for _, d := range slices.Concat(c.state.Duties(nil, "XA"), a.state.Duties(nil, "XC"), c.state.PartyDuties(),
		c.state.Duties(one.InCase(), "XA")) {
		if d.Class != hotline.DutyDeliver && d.Class != hotline.DutyAwait {
			t.Errorf("duty %s towards %q", d.Class, d.Peer)
		}
	}
	if len(a.state.Duties(nil, "XB")) == 0 {
		t.Error("the parties don't test their own line")
	}
}
