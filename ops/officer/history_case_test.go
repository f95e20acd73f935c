package officer_test

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
)

// story builds a case of XA in XA's log. Statement n has the id n, and is logged at second n.
type story struct{ *history.Case }

func newStory(label hotline.TLP, text string) *story {
	s := &story{history.OfHit("XA", nil)}
	s.add(hotline.Header{Kind: hotline.KindDetection, From: "XA", TLP: label}, &hotline.Detection{Text: text})
	return s
}

func (s *story) add(h hotline.Header, body hotline.Body) *history.Entry {
	n := len(s.Entries) + 1
	if h.Issued, h.Status = hotline.Time(n*1000), hotline.Actual; n > 1 {
		h.Case = new(s.ID)
	}
	s.Case = s.With(&hotline.Statement{ID: hotline.ID{byte(n)}, Header: h}, body)
	return s.Entries[n-1]
}

func (s *story) send(k hotline.Kind, from, to hotline.Party, label hotline.TLP, body hotline.Body) *history.Entry {
	return s.add(hotline.Header{Kind: k, From: from, To: []hotline.Party{to}, TLP: label}, body)
}

func (s *story) retract(by hotline.Party, e *history.Entry) *history.Entry {
	return s.add(hotline.Header{Kind: hotline.KindRetract, From: by, To: e.To, Re: &e.ID, TLP: hotline.TLPAmber,
		Reason: "mistaken"}, &hotline.Words{Text: "Wrong."})
}

func listing(indicators ...string) hotline.Facts { return hotline.Facts{Indicators: indicators} }

// Promise: a draft cannot be released if it would undo what its addressee was told meanwhile.
// Nothing that another party was told, and nothing at all for a first alert, holds it back.
func TestDraftGoesOutOfDate(t *testing.T) {
	s := newStory(hotline.TLPAmber, "")
	alert := s.send(hotline.KindAlert, "XA", "XB", hotline.TLPAmber, &hotline.Alert{Facts: listing("one.example")})
	draft := func(k hotline.Kind, to hotline.Party, indicators ...string) history.UnreleasedReport {
		return history.UnreleasedReport{Kind: k, To: []hotline.Party{to}, Written: alert.Time,
			Body: &hotline.Supplement{Facts: listing(indicators...)}}
	}
	expect := func(name string, d history.UnreleasedReport, want *history.Entry) {
		t.Helper()
		if got := s.Outdates(d); got != want {
			t.Errorf("%s: outdated by %v, want %v", name, got, want)
		}
	}
	older := draft(hotline.KindSupplement, "XB", "one.example")
	expect("nothing was sent since", older, nil)
	newer := s.send(hotline.KindSupplement, "XA", "XB", hotline.TLPAmber,
		&hotline.Supplement{Facts: listing("one.example", "two.example")})
	expect("another list was sent", older, newer)
	same := draft(hotline.KindSupplement, "XB", "two.example", "one.example")
	expect("the same list was sent", same, nil)
	same.Corrects = true
	expect("a correction did not know that report", same, newer)
	expect("to another party", draft(hotline.KindSupplement, "XC", "one.example"), nil)
	expect("an alert, after a report", draft(hotline.KindAlert, "XB", "one.example"), nil)
	retraction := s.retract("XA", newer)
	expect("an alert with a retracted value", draft(hotline.KindAlert, "XB", "two.example"), retraction)
	expect("without a retracted value", draft(hotline.KindSupplement, "XB", "three.example"), nil)
	s.retract("XA", alert)
	expect("no alert stands", draft(hotline.KindAlert, "XB", "two.example"), nil)
}

// Promise: a value keeps the strictest label under which the case has it, unless a report has
// named it before. The default label of our own notes restricts nothing.
func TestValueKeepsItsLabel(t *testing.T) {
	s := newStory(hotline.TLPAmber, "Seen at 198.51.100.1.")
	if s.Label() != 0 || s.StrictestLabel() != hotline.TLPAmber {
		t.Errorf("a detection with the default label gives %v and %v", s.Label(), s.StrictestLabel())
	}
	s.send(hotline.KindAlert, "XA", "XB", hotline.TLPGreen, &hotline.Alert{Text: "From 198.51.100.2."})
	s.send(hotline.KindText, "XB", "XA", hotline.TLPGreen, &hotline.Note{Text: "And 203.0.113.3?"})
	secret := s.send(hotline.KindText, "XB", "XA", hotline.TLPRed,
		&hotline.Note{Text: "Thanks.\n198.51.100.2 and 203.0.113[.]3 reached Vault7.example"})
	labels := s.Labels()
	for value, want := range map[string]hotline.TLP{"198.51.100.1": 0, "198.51.100.2": hotline.TLPGreen,
		"203.0.113.3": hotline.TLPRed, "vault7.example": hotline.TLPRed, "thanks.": 0} {
		if labels[value] != want {
			t.Errorf("%s: %v, want %v", value, labels[value], want)
		}
	}
	if s.SourceLabel(nil, secret) != hotline.TLPRed || s.SourceLabel(nil, nil) != 0 || s.StrictestLabel() != hotline.TLPRed {
		t.Error("the label of a statement does not bind exactly its answers and the whole case")
	}
	if got := newStory(hotline.TLPRed, "").Label(); got != hotline.TLPRed {
		t.Errorf("a RED detection opens a case of %v", got)
	}
}

// Promise: only its author takes a statement back, and then it no longer stands.
func TestOnlyOurRetractionEndsOurAlert(t *testing.T) {
	s := newStory(hotline.TLPAmber, "")
	alert := s.send(hotline.KindAlert, "XA", "XB", hotline.TLPAmber, &hotline.Alert{Facts: listing("one.example")})
	s.retract("XB", alert)
	if !slices.Contains(s.Standing(), alert) || len(s.Alerts()) != 1 {
		t.Error("another party has retracted our alert")
	}
	s.retract("XA", alert)
	reports := s.Reports(func(*hotline.Statement) bool { return true })
	if slices.Contains(s.Standing(), alert) || len(s.Alerts()) != 0 || len(reports) != 1 || reports[0].Retracted.IsZero() {
		t.Errorf("the retracted alert stands: %+v", reports)
	}
}

// Promise: a target belongs to every party that lists it, until an assessment names its victim.
func TestAssessmentSettlesWhoseATargetIs(t *testing.T) {
	var owners history.Owners
	owners.AddList("XB", []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")})
	owners.AddList("XC", []netip.Prefix{netip.MustParsePrefix("203.0.113.5/32")})
	target := netip.MustParseAddr("203.0.113.5")
	if got := fmt.Sprint(owners.Of(target)); got != "[XB XC]" {
		t.Errorf("by the lists it is of %s", got)
	}
	s := newStory(hotline.TLPAmber, "")
	s.add(hotline.Header{Kind: hotline.KindAssessment, From: "XA", Verdict: hotline.Notifiable, Notify: []hotline.Party{"XB"}},
		&hotline.Assessment{Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{
			{First: 1, Source: "198.51.100.7", Target: target.String()}}}})
	if victims := s.Victims(&owners); !slices.Equal(victims, []netip.Addr{target}) || !owners.Only(target, "XB") {
		t.Errorf("victims %v, of %v", victims, owners.Of(target))
	}
	if len(owners.Unsettled().Of(target)) != 2 || len(s.Shared("XC")) != 0 {
		t.Error("the assessment has changed the lists, or told XC")
	}
}

// Promise: when further parties have answered, no success hides work that is left undone, and logs
// count as preserved only until the first holder drops them.
func TestWeightiestResultIsPassedBack(t *testing.T) {
	state := func(stop hotline.Result, preserved hotline.Time) history.ReplyState {
		return history.ReplyState{Preserved: preserved, Outcomes: []history.Outcome{
			{Request: hotline.RequestStop, Result: stop}, {Request: hotline.RequestPreserve, Result: hotline.ResultDone}}}
	}
	for _, c := range []struct{ ours, second, third, want hotline.Result }{
		{hotline.ResultLeadsOn, hotline.ResultNotOurs, hotline.ResultNotOurs, hotline.ResultNotFound},
		{hotline.ResultNotOurs, hotline.ResultNotOurs, hotline.ResultNotOurs, hotline.ResultNotOurs},
		{hotline.ResultLeadsOn, hotline.ResultNotFound, hotline.ResultDone, hotline.ResultDone},
		{hotline.ResultLeadsOn, hotline.ResultRefused, hotline.ResultDone, hotline.ResultRefused},
		{hotline.ResultRefused, hotline.ResultDone, hotline.ResultDone, hotline.ResultRefused},
	} {
		got := history.PassBack(new(state(c.ours, 30)), []history.ReplyState{state(c.second, 10), state(c.third, 20)})
		if got.Outcomes[0].Result != c.want || got.Preserved != 10 || got.OwnRefusal != (c.ours == hotline.ResultRefused) {
			t.Errorf("%v: %+v", c, got)
		}
	}
}
