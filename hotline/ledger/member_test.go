package ledger_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a secretariat tests the lines and leads exercises, but neither sends nor receives ACTUAL
// statements.
func TestSecretariatOnlyDrills(t *testing.T) {
	w, a, _ := pairWorld(t, func(c *hotline.Convention) {
		c.Suite = hotline.Suite2
		c.Member("XC").Secretariat = true
	})
	c := w.members["XC"]
	for _, x := range []struct {
		from   *member
		to     hotline.Party
		status hotline.Status
		want   hotline.Code
	}{
		{c, "XA", hotline.Exercise, ""},
		{c, "XA", hotline.Test, ""},
		{c, "XA", hotline.Actual, hotline.CodeStatus},
		{a, "XC", hotline.Exercise, ""},
		{a, "XC", hotline.Actual, hotline.CodeStatus},
		{a, "XB", hotline.Actual, ""},
	} {
		st := x.from.Text(w.now, x.to, "words", hotlinetest.Status(x.status))
		wantCode(t, string(x.from.Code)+" to "+string(x.to)+", "+x.status.String(), w.submit(x.from, st).Code, x.want)
	}
}

// Promise: a technical body gives and takes information in a case that a party opened to it. It
// gets no alert, is asked nothing, and opens no case.
func TestTechnicalBodyInforms(t *testing.T) {
	w, a, _ := pairWorld(t, func(c *hotline.Convention) {
		c.Suite = hotline.Suite2
		c.Member("XC").Technical = true
	})
	c := w.members["XC"]
	says := func(m *member, k hotline.Kind, body hotline.Body, posts []string, options ...hotlinetest.Option) *hotline.Statement {
		return m.By(m.Header(k, w.now, options...), body, posts...)
	}
	words, one, two := &hotline.Information{Language: "en", Text: "Indicators follow."}, []string{"O1"}, []string{"O1", "R1"}
	opening := says(a, hotline.KindInformation, words, one, hotlinetest.To("XC"))
	wantCode(t, "information to XC", w.submit(a, opening).Code, "")
	wantCode(t, "information at XC", w.deliver(opening, c).Code, "")
	in, to := hotlinetest.In(hotlinetest.CaseOf(opening)), hotlinetest.To("XA")
	alert := a.Detection(w.now)
	for what, x := range map[string]struct {
		from *member
		st   *hotline.Statement
		want hotline.Code
	}{
		"evidence in the case": {c,
			says(c, hotline.KindEvidence, &hotline.Evidence{Obtained: 1, Language: "en", Text: "A log."}, two, in, to), ""},
		"an information as well": {c, says(c, hotline.KindInformation, words, one, in, to), ""},
		"information of its own": {c, says(c, hotline.KindInformation, words, one, to), hotline.CodeNoPart},
		"a detection of its own": {c, c.Detection(w.now), hotline.CodeNoPart},
		"free words":             {c, c.Text(w.now, "XA", "words"), hotline.CodeNoPart},
		"an inquiry to XC": {a,
			says(a, hotline.KindInquiry, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, two, hotlinetest.To("XC")),
			hotline.CodeNoPart},
		"an assessment for XC":    {a, a.Assessment(w.now, alert, []hotline.Party{"XC"}), hotline.CodeNoPart},
		"the same detection here": {a, alert, ""},
	} {
		wantCode(t, what, w.submit(x.from, x.st).Code, x.want)
	}
}
