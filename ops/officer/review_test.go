package officer_test

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// scene is a statement of XA-O1 in an AMBER case whose victim is in the networks of XB. It begins
// as a harmless text to XB.
type scene struct {
	review.Part
	signer home.Profile
	xa     *hotlinetest.Party
}

func newScene(t *testing.T) *scene {
	x, docs := &scene{xa: hotlinetest.NewParty("XA", "review")}, new(ceremony.Documents)
	all := []*hotlinetest.Party{x.xa, hotlinetest.NewParty("XB", "review"), hotlinetest.NewParty("XC", "review")}
	convention := hotlinetest.Amend(nil, hotlinetest.Draft(hotlinetest.Terms("crisis"), all...), all...)
	if err := errors.Join(docs.Add(convention.Raw), docs.Add(x.xa.Directory(1).Raw)); err != nil {
		t.Fatal(err)
	}
	x.signer = home.New(&home.Settings{Party: "XA"}, docs, docs.Directory("XA").Officer(x.key("O1")),
		func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)) }, func(error) {})
	x.Message = textInCase(hotline.TLPAmber, "XB", "Words.")
	x.Around.Case, x.Around.Owners = x.known().Case, x.known().Owners
	return x
}

func (x *scene) key(post string) keys.ID { return x.xa.Officer(post).Public().ID() }

func (x *scene) known() *history.Known { return compose.KnownOf(x.Message) }

// log adds a statement to the case.
func (x *scene) log(h hotline.Header, body hotline.Body) {
	h.Case = x.Case
	x.Around.Case = x.Around.Case.With(&hotline.Statement{ID: hotline.ID{byte(len(x.Around.Case.Entries) + 1)}, Header: h}, body)
	x.known().Case = x.Around.Case
}

func (x *scene) say(to hotline.Party, text string) {
	x.To, x.Body = []hotline.Party{to}, &hotline.Words{Text: text}
}

// alert makes the statement an alert without rows that names the source, to a party that we have
// assessed.
func (x *scene) alert(to hotline.Party) {
	x.Kind, x.To, x.Precedence = hotline.KindAlert, []hotline.Party{to}, hotline.Immediate
	x.Body = &hotline.Alert{Facts: hotline.Facts{Indicators: []string{source}}}
	x.log(hotline.Header{Kind: hotline.KindAssessment, From: "XA", Notify: x.To, Verdict: hotline.Notifiable,
		Precedence: x.Precedence}, new(hotline.Assessment))
}

func (x *scene) review(t *testing.T) *review.Review {
	t.Helper()
	x.Header = x.Message.Header()
	if x.Header.From, x.Header.Authors = "XA", []keys.ID{x.key("O1")}; x.Kind == hotline.KindAlert {
		x.Header.Authors = append(x.Header.Authors, x.key("R1"))
	}
	if x.Check == nil {
		var err error
		if x.Check, err = review.OfMessage(x.Message, nil); err != nil {
			t.Fatal(err)
		}
	}
	return review.Of(&words.Formatter{Book: codebook.Open(codebook.English)}, &x.signer, x.Part)
}

// toldInConfidence has XB name an indicator to XA alone.
func (x *scene) toldInConfidence(label hotline.TLP) {
	x.log(hotline.Header{Kind: hotline.KindInquiry, From: "XB", To: []hotline.Party{"XA"}, TLP: label},
		&hotline.Inquiry{Indicators: []string{"pump.example.org"}})
}

// Promise: each mistake gets its code and no other, the weightiest first, and a person is asked
// unless all are notes.
func TestEachMistakeHasItsCode(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*scene)
		want   string
		asks   bool
	}{
		"none":   {func(*scene) {}, "", false},
		"victim": {func(x *scene) { x.say("XC", victim) }, "victim-address", true},
		"victim, assessed": {func(x *scene) {
			x.Precedence = hotline.Immediate
			x.Kind, x.To, x.Notify, x.Body = hotline.KindAssessment, nil, []hotline.Party{"XC"}, &hotline.Words{Text: victim}
		}, "misdirected victim-address", true},
		"third's host":  {func(x *scene) { x.say("XC", "203.0.113.99") }, "foreign-address", true},
		"label unknown": {func(x *scene) { x.Around.Unanswered = true }, "unchecked", true},
		"RED for sure":  {func(x *scene) { x.TLP, x.Around.Unanswered = hotline.TLPRed, true }, "", false},
		"handover, labels unknown": {func(x *scene) {
			x.Kind, x.To, x.Around.Unanswered = hotline.KindHandover, nil, true
		}, "unchecked", true},
		"line down":     {func(x *scene) { x.Around.Down = x.To }, "line-down", false},
		"another line":  {func(x *scene) { x.Around.Down = []hotline.Party{"XC"} }, "", false},
		"one signature": {func(x *scene) { x.Kind, x.Body = hotline.KindInquiry, new(hotline.Inquiry) }, "alone", true},
		"stale draft":   {func(x *scene) { x.Check = review.Refused(errors.New("stale")) }, "not-releasable", true},
		"right alert":   {func(x *scene) { x.alert("XB") }, "", false},
		"wrong alert":   {func(x *scene) { x.alert("XC"); x.Precedence = hotline.Routine }, "misdirected less-urgent", true},
		"no lists":      {func(x *scene) { x.alert("XB"); x.Around.Owners = nil }, "unchecked", true},
		"slower alert":  {func(x *scene) { x.alert("XB"); x.Precedence = hotline.Routine }, "less-urgent", true},
		"no source":     {func(x *scene) { x.alert("XB"); x.Body = new(hotline.Alert) }, "sources-missing", false},
		"not assessed":  {func(x *scene) { x.alert("XC"); x.To = []hotline.Party{"XB"} }, "unassessed", true},
		"overtaken": {func(x *scene) {
			x.alert("XB")
			x.log(hotline.Header{Kind: hotline.KindAutomaticAlert, From: "XA", To: x.To}, new(hotline.Assessment))
		}, "overtaken", false},
		"victim warned before": {func(x *scene) {
			x.alert("XC")
			x.log(hotline.Header{Kind: hotline.KindAlert, From: "XA", To: []hotline.Party{"XB"}}, new(hotline.Alert))
		}, "", false},
		"wider label": {func(x *scene) {
			x.toldInConfidence(hotline.TLPRed)
			x.Around.Re = x.Around.Case.Entries[1]
		}, "wider-label", true},
		"RED to a third": {func(x *scene) {
			x.toldInConfidence(hotline.TLPRed)
			x.TLP = hotline.TLPRed
			x.say("XC", "See PUMP.example.org.")
		}, "passed-on", true},
		"RED of another case": {func(x *scene) {
			st := &hotline.Statement{ID: hotline.ID{9}, Header: hotline.Header{Kind: hotline.KindInquiry, From: "XB",
				To: []hotline.Party{"XA"}, TLP: hotline.TLPRed}}
			x.known().Elsewhere = history.OfHit("XA", nil).With(st, &hotline.Inquiry{Indicators: []string{"198.18.0.9"}}).Entries
			x.say("XC", "See 198.18.0.9.")
		}, "passed-on stricter-value", true},
		"RED to its owner": {func(x *scene) {
			x.toldInConfidence(hotline.TLPRed)
			x.TLP = hotline.TLPRed
			x.say("XB", "See pump.example.org.")
		}, "", false},
		"AMBER to a third": {func(x *scene) { x.toldInConfidence(hotline.TLPAmber); x.say("XC", "See pump.example.org.") }, "", false},
		"RED in a handover": {func(x *scene) {
			x.toldInConfidence(hotline.TLPRed)
			x.Kind, x.To, x.Around.Quotable = hotline.KindHandover, nil, history.Quote(x.Around.Case.Entries)
			x.Body = &hotline.Words{Text: "Open: pump.example.org"}
		}, "stricter-value", true},
	} {
		x := newScene(t)
		c.change(x)
		r, got := x.review(t), []string{}
		for _, caution := range r.Cautions {
			got = append(got, string(caution.Code))
		}
		if strings.Join(got, " ") != c.want || r.Asks(review.Consent{}) != c.asks {
			t.Errorf("%s: %v, asks %v; want %s, %v", name, r.Cautions, r.Asks(review.Consent{}), c.want, c.asks)
		}
	}
}

// Promise: a review asks consent for exactly the addresses for which the signer would refuse.
func TestConsentIsWhatTheSignerDemands(t *testing.T) {
	x := newScene(t)
	x.say("XC", victim+" and 203.0.113.99")
	r := x.review(t)
	if fmt.Sprint(r.Consent) != "["+victim+"]" || r.Admit(review.Consent{Shown: r}) != nil || r.Admit(review.Consent{Addresses: []netip.Addr{history.Addr(source)}}) == nil {
		t.Errorf("consent for %v; without it: %v", r.Consent, r.Admit(review.Consent{}))
	}
}

// Promise: the signer learns who reads abroad, that a draft waits for its releaser, and who reads at
// home under which label.
func TestReadersAreNamed(t *testing.T) {
	for want, change := range map[string]func(*scene){
		"XC":      func(x *scene) { x.say("XC", "Words.") },
		"XA-R1":   func(x *scene) { x.alert("XB") },
		"TLP:RED": func(x *scene) { x.TLP = hotline.TLPRed },
	} {
		x := newScene(t)
		change(x)
		if got := x.review(t).Readers; !slices.ContainsFunc(got, func(s string) bool { return strings.Contains(s, want) }) {
			t.Errorf("%q lacks %s", got, want)
		}
	}
}

// Promise: an officer hears once of a colleague's alert about the same event, also if it comes
// while they read. A draft is no repetition of itself.
func TestRepetitionIsToldOnce(t *testing.T) {
	x := newScene(t)
	x.alert("XB")
	x.Status = hotline.Actual
	before := x.review(t)
	first := &hotline.Statement{Header: x.Header}
	x.Around.Drafts = []history.Draft{{Statement: first, Body: x.Body}}
	now := func(*hotline.Header) history.Circumstances { return x.Around }
	after := x.review(t)
	if review.Again(before, &x.signer, now) == nil || after.Texts(review.Repeated) == nil || review.Again(after, &x.signer, now) != nil {
		t.Errorf("before: %v; after: %v", before.Cautions, after.Cautions)
	}
	if x.Signed = []*hotline.Header{&first.Header}; x.review(t).Cautions != nil {
		t.Errorf("its releaser reads %v", x.review(t).Cautions)
	}
}
