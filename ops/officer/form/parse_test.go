package form

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
)

// parseTyped parses answers of the form "name=value|name=value" under a suite.
func parseTyped(k hotline.Kind, suite uint64, typed string) (*Input, error) {
	a := Answers{}
	for pair := range strings.SplitSeq(typed, "|") {
		name, value, _ := strings.Cut(pair, "=")
		a[name] = append(a[name], value)
	}
	c := new(hotline.SignedConvention)
	c.Suite, c.Questions = suite, []string{"Is it grave?"}
	return Parse(Of(k), "0123456789ab", a, c, hotlinetest.Epoch)
}

// Promise: a form that cannot make a statement is refused, with the answer that must change.
func TestParseNamesTheAnswerAtFault(t *testing.T) {
	const later = "preserved-until=2099-01-01T00:00:00Z"
	for _, c := range []struct {
		kind         hotline.Kind
		typed, field string // "" if the form is sound
	}{
		{hotline.KindText, "to=XB|text=Hello.", ""},
		{hotline.KindText, "to=Atlantis|text=Hello.", "to"},
		{hotline.KindText, "to=XB|text=Hello.|tlp=purple", "tlp"},
		{hotline.KindText, "to=XB", "text"},
		{hotline.KindAssessment, "verdict=below-threshold|answer=no", ""},
		{hotline.KindAssessment, "verdict=below-threshold|answer=no|notify=XB", "notify"},
		{hotline.KindAssessment, "verdict=below-threshold|answer=no|answer=no", "answer"},
		{hotline.KindAssessment, "verdict=below-threshold|answer=perhaps", "answer"},
		{hotline.KindInquiry, "to=XB|question=Yours?|request=stop", ""},
		{hotline.KindInquiry, "to=XB|question=Yours?|request=apologise", "request"},
		{hotline.KindInquiry, "to=XB|question=Yours?|network=198.51.100.7/24", "network"},
		{hotline.KindReply, "outcome=preserve=done|" + later, ""},
		{hotline.KindReply, "outcome=preserve=done", "preserved-until"},
		{hotline.KindReply, "outcome=preserve=done|preserved-until=2001-01-01T00:00:00Z", "preserved-until"},
		{hotline.KindReply, "outcome=stop=done|" + later, "preserved-until"},
		{hotline.KindReply, "outcome=stop=done|outcome=stop=not-ours", "outcome"},
		{hotline.KindReply, "outcome=stop=refused", "ground"},
		{hotline.KindReply, "outcome=stop=leads-on", "leads-to"},
	} {
		_, err := parseTyped(c.kind, hotline.Suite3, c.typed)
		if (err == nil) != (c.field == "") || err != nil && fault.Explain(err).Field != c.field {
			t.Errorf("%s %s: %v, want a refusal of %q", c.kind, c.typed, err, c.field)
		}
	}
	if _, err := parseTyped(hotline.KindInquiry, hotline.Suite2, "to=XB|question=Yours?|request=stop"); err == nil ||
		fault.Explain(err).Field != "request" {
		t.Errorf("a request under suite 2: %v", err)
	}
}

// Promise: outcomes alone make a whole reply, and a trail that leads on keeps the inquiry open.
func TestOutcomesMakeAReply(t *testing.T) {
	for typed, want := range map[string]hotline.Disposition{
		"outcome=stop=done": hotline.Conclusive, "outcome-stop=leads-on|leads-to=xc": hotline.Interim} {
		in, err := parseTyped(hotline.KindReply, hotline.Suite3, typed)
		if err != nil {
			t.Fatalf("%s: %v", typed, err)
		}
		body, err := in.Body(nil)
		if err != nil || in.Disposition != want || hotline.AsReply(body).Text == "" ||
			(in.Details.LeadsTo == "XC") != (want == hotline.Interim) {
			t.Errorf("%s: %+v, %+v, %v", typed, in, body, err)
		}
	}
}

// Promise: networks are read as people paste them.
func TestUntidyNetworksReadLikeCleanOnes(t *testing.T) {
	want := []string{"198.51.100.0/24", "203.0.113.5/32"}
	for _, typed := range []string{"198.51.100.0/24, 203.0.113.5", "198.51.100[.]0/24 203.0.113.5:443",
		"198.51.100.0 - 198.51.100.255；203.0.113.5\n203.0.113.5"} {
		if got, err := Normalized(Answers{"network": {typed}}); err != nil || !slices.Equal(got["network"], want) {
			t.Errorf("%q: %q, %v", typed, got, err)
		}
	}
}
