package officer_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
)

// tryForm fills in a form as a command does. about may be nil.
func (d *memoryDesk) tryForm(k hotline.Kind, about *hotline.Statement, a form.Answers) (*compose.Message, error) {
	subject := ""
	if about != nil {
		subject = about.ID.String()
	}
	return d.session.Composer().Fill(d.Context(), form.Of(k), subject, a)
}

func (d *memoryDesk) fillForm(k hotline.Kind, about *hotline.Statement, a form.Answers) *compose.Message {
	d.Helper()
	m, err := d.tryForm(k, about, a)
	d.must(err)
	return m
}

// choices returns the questions of a form by name, each with its possible answers.
func (d *memoryDesk) choices(k hotline.Kind, about *hotline.Statement, a form.Answers) map[string][]string {
	d.Helper()
	g, err := d.session.Composer().Guide(d.Context(), form.Of(k), about.ID.String(), a)
	d.must(err)
	all := map[string][]string{}
	for _, q := range g.Questions {
		all[q.Name] = []string{}
		for _, c := range q.Choices {
			all[q.Name] = append(all[q.Name], c.Answer)
		}
	}
	return all
}

// expectListed checks the kind of a message and what it blames, sorted.
func (d *memoryDesk) expectListed(m *compose.Message, k hotline.Kind, values ...string) {
	d.Helper()
	if got := casefile.Listed(m.Body); m.Kind != k || !slices.Equal(got, values) {
		d.Fatalf("%s with %q, want %s with %q", m.Kind, got, k, values)
	}
}

func hasRemark(m *compose.Message, name string) bool {
	_, ok := maps.Collect(compose.EachRemark(m, inEnglish().UTC))[name]
	return ok
}

func takingBack(value string) form.Answers {
	return form.Answers{"wrong": {value}, "releaser": {"XA-R1"}}
}

// Promise: a victim's follow-up becomes an information, which needs neither words nor a releaser.
func TestVictimAddsWithoutAWarning(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	if q := d.choices(hotline.KindSupplement, request, nil); q["wrong"] == nil || len(q["traffic"]) != 2 || q["impact"] != nil {
		t.Errorf("questions: %v", q)
	}
	m := d.fillForm(hotline.KindSupplement, request,
		form.Answers{"observation": {"", secondSource + " -> " + attacked}, "releaser": {"XA-R1"}, "impact": {""}})
	d.expectListed(m, hotline.KindInformation, secondSource)
	if m.Cosigner != nil || !hasRemark(m, "releaser-unused") || m.To[0] != "XB" || *m.Case != *request.InCase() {
		t.Errorf("%+v", m)
	}
}

// Promise: "it continues" is as urgent as the attack, and is understood under every suite.
func TestVictimSaysThatItContinues(t *testing.T) {
	for _, suite := range []uint64{hotline.Suite2, hotline.Suite3} {
		d := newMemoryDeskUnder(t, suite)
		question := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource), hotlinetest.Precedence(hotline.Routine))
		d.say("XB", "XA", hotline.KindReply, &hotline.Words{Text: "Nothing."}, inCaseOf(question), hotlinetest.Re(question.ID),
			hotlinetest.Disposes(hotline.Conclusive))
		d.tell(question, hotline.TrafficContinues, hotlinetest.Precedence(hotline.Flash))
		m := d.fillForm(hotline.KindSupplement, question, form.Answers{"traffic": {"continues"}})
		says := m.Confirms
		if suite == hotline.Suite2 {
			says = casefile.PhraseIn(m.Kind, m.Body)
		}
		if says != hotline.TrafficContinues || m.Precedence != hotline.Flash || holds(m, inEnglish().Text("write.adds-traffic")) {
			t.Errorf("suite %d: %s says %v: %+v", suite, m.Precedence, says, m.Body)
		}
	}
}

// Promise: a corrected request says all again but the wrong value. It allows no more than the old
// one, and does not bring an ended attack back.
func TestVictimCorrectsItsRequest(t *testing.T) {
	for _, c := range []struct {
		passOn, ended   bool
		questions, want int
	}{{true, false, 1, 1}, {false, true, 16, 15}} {
		d := newMemoryDesk(t)
		old := &hotline.Inquiry{Traffic: trafficFrom(firstSource, secondSource), Indicators: []string{"bad.example"},
			Title: "Our title", Language: "fr", PassOn: c.passOn}
		for n := range c.questions {
			old.Questions = append(old.Questions, fmt.Sprint("Question ", n))
		}
		request := d.say("XA", "XB", hotline.KindInquiry, old, toStop)
		if c.ended {
			d.tell(request, hotline.TrafficEnded)
		}
		a := takingBack(secondSource)
		a["indicator"] = []string{"worse.example"}
		m := d.fillForm(hotline.KindSupplement, request, a)
		d.expectListed(m, hotline.KindInquiry, firstSource, "bad.example", "worse.example")
		if q := m.Body.(*hotline.Inquiry); q.PassOn != c.passOn || q.Title != old.Title || q.Language != "fr" || len(q.Questions) != c.want ||
			len(m.Requests) != 1 || (casefile.PhraseIn(m.Kind, q) == hotline.TrafficEnded) != c.ended {
			t.Errorf("%+v: requests %v in %+v", c, m.Requests, q)
		}
		d.expectRetracted(m, inEnglish().Text("write.check-asks-anew", "id", request.ID.Short()))
	}
}

// Promise: a correction unblocks only the wrong value. Each reader keeps all others, even if the
// one new request has no room for them, or a stricter label.
func TestCorrectionUnblocksNoOtherSource(t *testing.T) {
	many := func(block, count int) (sources []string) {
		for n := range count {
			sources = append(sources, fmt.Sprintf("198.18.%d.%d", block, n+1))
		}
		return sources
	}
	for name, c := range map[string]struct {
		first, second []string
		label         hotline.TLP // of the second request
		omitted       uint64
		further       int
	}{
		"room for all":     {many(1, 3), many(2, 3), hotline.TLPAmber, 0, 0},
		"no room":          {many(1, 40), many(2, 40), hotline.TLPAmber, 0, 1},
		"a newer sample":   {many(1, 63), many(2, 63), hotline.TLPAmber, 500, 1},
		"a stricter label": {many(1, 1), many(2, 1), hotline.TLPRed, 0, 1},
	} {
		d := newMemoryDesk(t)
		request := d.ask("XA", "XB", append(c.first, firstSource)...)
		again := inquiryAbout(append(c.second, firstSource)...)
		again.Traffic.Omitted = c.omitted
		d.say("XA", "XB", hotline.KindInquiry, again, toStop, inCaseOf(request), withLabel(c.label))
		m := d.fillForm(hotline.KindSupplement, request, takingBack(firstSource))
		s := d.session
		further, err := (&compose.Composer{Profile: home.New(s.Settings, s.Documents, s.Self, s.Now, nil)}).Relistings(m)
		d.must(err)
		var all, amber []string
		for _, x := range append(further, m) {
			all = append(all, casefile.Listed(x.Body)...)
			if x.TLP >= hotline.TLPAmber {
				amber = append(amber, casefile.Listed(x.Body)...)
			}
		}
		if len(further) != c.further || !seq.Covers(all, c.second) || !seq.Covers(amber, c.first) || slices.Contains(all, firstSource) {
			t.Errorf("%s: %d further messages; they and the request list %q", name, len(further), all)
		}
		if c.label != hotline.TLPAmber && seq.Overlap(amber, c.second) {
			t.Errorf("%s: a reader of AMBER gets %q", name, amber)
		}
	}
}

// expectRetracted checks that the review names the wrong address, and exactly one retraction.
func (d *memoryDesk) expectRetracted(m *compose.Message, text string) {
	d.Helper()
	r := d.review(m)
	told := slices.DeleteFunc(r.Texts("retracts"), func(s string) bool { return strings.Contains(s, "XA-R1") })
	if len(told) != 2 || !strings.Contains(told[0], secondSource) || !strings.Contains(told[1], text) {
		d.Errorf("the review says %q, want %q", told, text)
	}
}

// Promise: the correction of an addition leaves the request alone. One officer signs it, but its
// retraction takes two.
func TestVictimCorrectsAnAddition(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	addition := d.addSource(request, secondSource)
	m := d.fillForm(hotline.KindSupplement, request, takingBack(secondSource))
	d.expectListed(m, hotline.KindInformation, firstSource)
	d.expectRetracted(m, addition.ID.Short())
	if m.Cosigner != nil || !hasRemark(m, "retraction-waits") || hasRemark(m, "releaser-unused") {
		t.Errorf("%+v", m)
	}
	if _, err := d.tryForm(hotline.KindSupplement, request, form.Answers{"wrong": {secondSource}}); err == nil {
		t.Error("one officer has retracted alone")
	}
}

// Promise: what cannot be said without a warning is refused with its cause, and not dropped.
func TestFollowUpWithoutAWarningRefuses(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	d.addSource(request, secondSource)
	for _, c := range []struct {
		about   *hotline.Statement
		answers form.Answers
		names   string
	}{
		{request, form.Answers{"impact": {"Grave."}, "text": {"More."}}, "impact"},
		{request, form.Answers{"traffic": {"perhaps"}}, "traffic"},
		{request, form.Answers{"traffic": {"ended"}, "wrong": {secondSource}, "releaser": {"XA-R1"}}, "traffic"},
		{request, takingBack(thirdSource), "hotline show " + request.ID.Short()},
	} {
		_, err := d.tryForm(hotline.KindSupplement, c.about, c.answers)
		if err == nil || !strings.Contains(fault.Explain(err).Field+" "+fault.Explain(err).Next, c.names) {
			t.Errorf("%v: %v, want a refusal that names %q", c.answers, err, c.names)
		}
	}
}

// Promise: a request that follows a third state's report goes to the origin in a case of its own.
// It has none of that state's words, and its rows and codes only if the label allows that.
func TestRequestFollowsAReport(t *testing.T) {
	for label, passed := range map[hotline.TLP]bool{hotline.TLPAmber: true, hotline.TLPAmberStrict: false} {
		d := newMemoryDesk(t)
		report := d.receiveReport(trafficFrom(firstSource), withLabel(label))
		m := d.fillForm(hotline.KindInquiry, report, form.Answers{"releaser": {"XA-R1"}})
		if q := m.Body.(*hotline.Inquiry); m.To[0] != "XC" || m.Case != nil || len(m.Requests) != 1 || holds(m, reportTitle) ||
			holds(m, firstSource) != passed || (q.Severity != 0) != passed {
			t.Errorf("%s: %+v, %+v", label, m, q)
		}
	}
}

// Promise: after "not our network", the request to another state has our own rows again.
func TestRequestFollowsADenial(t *testing.T) {
	d := newMemoryDesk(t)
	denial := d.answer(d.ask("XA", "XB", firstSource), hotline.ResultNotOurs)
	d.expectListed(d.fillForm(hotline.KindInquiry, denial, form.Answers{"to": {"XC"}, "releaser": {"XA-R1"}}), hotline.KindInquiry, firstSource)
}

// review returns what the author of m is shown.
func (d *memoryDesk) review(m *compose.Message) *review.Review {
	d.Helper()
	act, err := d.session.PrepareMessages(d.Context(), m)
	d.must(err)
	r, err := act.Review(d.Context(), inEnglish())
	d.must(err)
	return r
}

func textsOf(list []review.Caution) []string {
	return seq.Map(list, func(c review.Caution) string { return c.Text })
}
