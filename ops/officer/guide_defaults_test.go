package officer_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
)

// proposed returns the answer that a form proposes for a question.
func (d *memoryDesk) proposed(k hotline.Kind, about *hotline.Statement, name string) string {
	d.Helper()
	g, err := d.session.Composer().Guide(d.Context(), form.Of(k), about.ID.String(), nil)
	d.must(err)
	for _, q := range g.Questions {
		if q.Name == name {
			return strings.Join(q.Usual, " ")
		}
	}
	return ""
}

// Promise: the forms of a warner propose nothing that contradicts the victim.
func TestProposalsFollowTheVictim(t *testing.T) {
	for says, want := range map[hotline.Confirmation]string{hotline.TrafficContinues: "ongoing", hotline.TrafficEnded: "ended"} {
		d, facts := newMemoryDesk(t), hotlinetest.Facts()
		facts.State = 3 // ended
		alert := d.warn("XB", facts)
		d.hear(alert, says)
		state, words := d.proposed(hotline.KindSupplement, alert, "state"), d.proposed(hotline.KindFinal, alert, "text")
		if state != want || (words != "") != (says == hotline.TrafficEnded) {
			t.Errorf("after %q: the state %q, and the final words %q", says, state, words)
		}
	}
}

// Promise: a further state's refusal goes back in words that say whose it is.
func TestRefusalIsPassedBackAsTheirs(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.answer(onward, hotline.ResultRefused)
	m := d.fillForm(hotline.KindReply, received, form.Answers{"outcome": {"stop=refused"}, "ground": {"other"}, "releaser": {"XA-R1"}})
	if !holds(m, inEnglish().Text("write.refused-further")) {
		t.Errorf("%+v", m.Body)
	}
}

// Promise: if a further state has put its ground in its own words, our officer and the victim both
// learn that the reply does not carry those words.
func TestReasonInOwnWordsIsNotDroppedSilently(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	other := uint8(slices.Index(hotline.FactCodes["ground"], "other") + 1)
	d.say("XC", "XA", hotline.KindReply, &hotline.Reply{Text: "It is an embassy's.", Ground: other},
		answering(onward, hotline.ResultRefused))
	m := d.fillForm(hotline.KindReply, received,
		form.Answers{"outcome": {"stop=refused"}, "ground": {"other"}, "releaser": {"XA-R1"}})
	cautions := strings.Join(textsOf(d.review(m).Cautions), " ")
	if !holds(m, inEnglish().Text("write.reason-not-passed")) || holds(m, "embassy") ||
		!strings.Contains(cautions, inEnglish().Text("write.check-further-reason")) {
		t.Errorf("%+v, with the cautions %q", m.Body, cautions)
	}
}

// Promise: a further state's "no" never becomes our own, however often we pass it back, and whether
// or not that state has repeated it.
func TestResultIsPassedBackAsTheirsAgain(t *testing.T) {
	interim := func(h *hotline.Header) { h.Disposition = hotline.Interim }
	for _, c := range []struct {
		theirs hotline.Result
		body   hotline.Body
		ours   form.Answers
		want   string
	}{
		{hotline.ResultNotOurs, &hotline.Words{Text: "No."},
			form.Answers{"outcome": {"stop=not-found"}}, inEnglish().Text("write.disowned-further")},
		{hotline.ResultNotFound, &hotline.Words{Text: "No."},
			form.Answers{"outcome": {"stop=not-found"}}, inEnglish().Text("write.not-found-further")},
		{hotline.ResultRefused, &hotline.Reply{Text: "No.", Ground: 1},
			form.Answers{"outcome": {"stop=refused"}, "ground": hotline.FactCodes["ground"][:1]},
			inEnglish().Text("write.refused-further")},
	} {
		for _, repeated := range []bool{false, true} {
			d := newMemoryDesk(t)
			received, onward := d.passOn()
			d.say("XC", "XA", hotline.KindReply, c.body, answering(onward, c.theirs), interim)
			d.say("XA", "XB", hotline.KindReply, c.body, answering(received, casefile.PassedBackAs(c.theirs)), interim)
			if repeated {
				d.say("XC", "XA", hotline.KindReply, c.body, answering(onward, c.theirs))
			}
			c.ours["releaser"] = []string{"XA-R1"}
			if m := d.fillForm(hotline.KindReply, received, c.ours); !holds(m, c.want) {
				t.Errorf("%s, repeated %t: %+v", c.theirs, repeated, m.Body)
			}
		}
	}
}

// Promise: if we have asked two further states, a refusal is ascribed to the one that refused.
func TestRefusalKeepsItsAuthor(t *testing.T) {
	stop := func(p hotline.Party, r hotline.Result) history.ReplyState {
		return history.ReplyState{Party: p, Outcomes: []history.Outcome{{Request: hotline.RequestStop, Result: r}}}
	}
	theirs := []history.ReplyState{stop("XD", hotline.ResultDone), stop("XC", hotline.ResultRefused)}
	if got := history.PassBack(new(stop("XA", hotline.ResultLeadsOn)), theirs); got.Party != "XC" {
		t.Errorf("%+v", got)
	}
}

// Promise: an officer whose own words replace the sentence on a further state's "no" is told so.
// The desk adds nothing to those words, and finds no fault with the reply that it has proposed.
func TestOwnWordsMustSayWhoseAnswerItIs(t *testing.T) {
	for theirs, ours := range map[hotline.Result]form.Answers{
		hotline.ResultRefused:  {"outcome": {"stop=refused"}, "ground": hotline.FactCodes["ground"][:1]},
		hotline.ResultNotOurs:  {"outcome": {"stop=not-found"}},
		hotline.ResultNotFound: {"outcome": {"stop=not-found"}},
	} {
		d, reply := newMemoryDesk(t), hotline.Body(&hotline.Words{Text: "No."})
		if theirs == hotline.ResultRefused {
			reply = &hotline.Reply{Text: "No.", Ground: 1}
		}
		received, onward := d.passOn()
		d.say("XC", "XA", hotline.KindReply, reply, answering(onward, theirs))
		for _, typed := range [][]string{nil, {"We are sorry."}} {
			ours["text"], ours["releaser"] = typed, []string{"XA-R1"}
			m := d.fillForm(hotline.KindReply, received, ours)
			cautions := strings.Join(textsOf(d.review(m).Cautions), " ")
			if strings.Contains(cautions, inEnglish().Text("write.check-further-whose")) != (typed != nil) ||
				strings.Contains(cautions, inEnglish().Text("write.check-further-unsaid")) {
				t.Errorf("%s, with the words %q: the cautions are %q", theirs, typed, cautions)
			}
			r := d.review(m)
			if theirs == hotline.ResultNotFound && r.Asks(review.Consent{}) {
				t.Errorf("a script at a terminal would meet a new question: %v", r.Cautions)
			}
			if got := hotline.AsReply(m.Body).Text; typed != nil && got != typed[0] {
				t.Errorf("%s: the text is %q", theirs, got)
			}
		}
	}
}

// Promise: a script that repeats a further state's "not our network" gets no caution. At a
// terminal, that would stop it with a question which released versions do not ask.
func TestRepeatedAnswerGetsNoCaution(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.answer(onward, hotline.ResultNotOurs)
	m := d.fillForm(hotline.KindReply, received, form.Answers{"outcome": {"stop=not-our-network"}, "releaser": {"XA-R1"}})
	if cautions := textsOf(d.review(m).Cautions); len(cautions) > 0 {
		t.Errorf("the cautions are %q", cautions)
	}
}

// Promise: a refusal on a ground of our own is never said to be the further state's.
func TestOurGroundIsNotPassedBackAsTheirs(t *testing.T) {
	grounds := hotline.FactCodes["ground"]
	for ground, want := range map[string]bool{grounds[0]: true, grounds[1]: false} {
		d := newMemoryDesk(t)
		received, onward := d.passOn()
		d.say("XC", "XA", hotline.KindReply, &hotline.Reply{Text: "No.", Ground: 1},
			answering(onward, hotline.ResultRefused))
		m := d.fillForm(hotline.KindReply, received,
			form.Answers{"outcome": {"stop=refused"}, "ground": {ground}, "releaser": {"XA-R1"}})
		if holds(m, inEnglish().Text("write.refused-further")) != want {
			t.Errorf("with the ground %s: %+v", ground, m.Body)
		}
	}
}

// Promise: a further state's interim answer is not proposed as our last reply, even after the
// officer has accepted its outcome.
func TestInterimAnswerIsPassedBackAsInterim(t *testing.T) {
	d := newMemoryDesk(t)
	received, onward := d.passOn()
	d.say("XC", "XA", hotline.KindReply, &hotline.Words{Text: "So far."}, answering(onward, hotline.ResultDone),
		func(h *hotline.Header) { h.Disposition = hotline.Interim })
	accepted := form.Answers{form.OutcomePrefix + "stop": {"done"}}
	g, err := d.session.Composer().Guide(d.Context(), form.Of(hotline.KindReply), received.ID.String(), accepted)
	d.must(err)
	i := slices.IndexFunc(g.Questions, func(q guide.Question) bool { return q.Name == "disposition" })
	if got := g.Questions[i].Usual; !slices.Equal(got, []string{"interim"}) {
		t.Errorf("the form proposes %q", got)
	}
}

// Promise: a request that we pass on has the victim's sources, and its targets and indicators only
// with its permission. It needs two officers.
func TestWhatARequestPassesOn(t *testing.T) {
	for _, allowed := range []bool{true, false} {
		d, q := newMemoryDesk(t), inquiryAbout(firstSource)
		q.PassOn = allowed
		q.Typed = []hotline.Indicator{{Type: 9, Value: "invoice.zip"}}
		received := d.say("XB", "XA", hotline.KindInquiry, q, toStop)
		a := form.Answers{"onward": {received.ID.String()}, "to": {"XC"}, "releaser": {"XA-R1"}}
		m := d.fillForm(hotline.KindInquiry, nil, a)
		if !holds(m, firstSource) || holds(m, attacked) != allowed || holds(m, "invoice.zip") != allowed {
			t.Errorf("allowed %v: %+v", allowed, m.Body)
		}
		a["releaser"] = nil
		if _, err := d.tryForm(hotline.KindInquiry, nil, a); err == nil {
			t.Error("one officer has asked alone")
		}
	}
}

// Promise: rows go to the next form as they were pasted. Those of a hit become lines that it can
// read.
func TestRowsAreCarriedOverAsText(t *testing.T) {
	pasted := form.Answers{"observation": {"as pasted"}}
	var a guide.Attack
	a.Rows = append(trafficFrom(firstSource).Rows, hotline.TrafficRow{Source: secondSource})
	if got := a.AsText(pasted); !slices.Equal(got, pasted["observation"]) {
		t.Errorf("pasted: %q", got)
	}
	a.Hit = new(hotline.Hit)
	if got := a.AsText(pasted); !slices.Equal(got, []string{a.Rows[0].String(), secondSource + " -> *"}) {
		t.Errorf("of a hit: %q", got)
	}
}

// Promise: the command for a step says the right word to the right state.
func TestCommandOfAStep(t *testing.T) {
	for do, want := range map[casefile.Action]string{casefile.RelayEnd: "--traffic ended ", casefile.Confirm: "ended|continues",
		casefile.LookAgain: "--to XC", casefile.PassBack: "--to XB"} {
		kind, _ := do.Form()
		got := board.Command(&casefile.Step{Do: do, Form: kind, Party: "XC", About: &casefile.Statement{From: "XB"}})
		if !strings.Contains(got+" ", want) {
			t.Errorf("%s: %s", do, got)
		}
	}
}

// Promise: a hit proposes no source again that we have taken back as wrong.
func TestHitProposesNothingThatWasTakenBack(t *testing.T) {
	d := newMemoryDesk(t)
	hit := &hotline.Hit{Key: strings.Repeat("0", hotline.HitKeyLength), Source: "suricata", Protocol: "TCP", Count: 2,
		Direction: hotline.HitOutbound, Evidence: hotline.HitObserved, Signatures: []string{"ET SCAN"},
		First: int64(hotlinetest.Epoch), Last: int64(hotlinetest.Epoch), From: []string{firstSource, secondSource}, FromTotal: 2}
	detection := d.say("XA", "XB", hotline.KindDetection, &hotline.Detection{Hit: hit},
		hotlinetest.Detected(hotlinetest.Epoch), func(h *hotline.Header) { h.To = nil })
	told := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(secondSource), inCaseOf(detection))
	words := &hotline.Words{Language: "en", Text: prose.English("write.wrongly-lists", "values", strconv.Quote(secondSource))}
	d.say("XA", "XB", hotline.KindRetract, words, inCaseOf(detection), hotlinetest.Re(told.ID),
		func(h *hotline.Header) { h.Reason = "mistaken" })
	if got := d.proposed(hotline.KindAssessment, detection, "network"); got != firstSource+"/32" {
		t.Errorf("the proposed networks are %q", got)
	}
}

// Promise: the answer to a request for help is as urgent as the request.
func TestAnswerToARequestForHelpIsAsUrgent(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.say("XB", "XA", hotline.KindAssistanceRequest, &hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Help."},
		hotlinetest.Precedence(hotline.Flash))
	proposed := d.proposed(hotline.KindAssistanceResponse, request, "precedence")
	m := d.fillForm(hotline.KindAssistanceResponse, request, form.Answers{"disposition": {"approved"}, "text": {"Yes."}})
	if proposed != "FLASH" || m.Precedence != hotline.Flash {
		t.Errorf("a form proposes %s, and a script sends %s", proposed, m.Precedence)
	}
}

// Promise: a follow-up repeats no fact that a stricter one has replaced, and reveals none of the
// stricter facts by itself. Its author is told which facts those are.
func TestFollowUpRepeatsNoFactThatAStricterOneReplaced(t *testing.T) {
	const notAssessed, contained = 3, 2
	d, facts := newMemoryDesk(t), hotlinetest.Facts()
	facts.Nature, facts.State, facts.Title, facts.Sectors = casefile.NatureAttack, 1, "A worm", []uint16{1, 2}
	alert := d.warn("XB", facts)
	red := facts
	red.Nature, red.State, red.Title, red.Sectors = casefile.NatureAccident, contained, "Our mistake", []uint16{2, 3}
	d.say("XA", "XB", hotline.KindSupplement, &hotline.Supplement{Facts: red, Text: "Sorry."},
		inCaseOf(alert), hotlinetest.Re(alert.ID), withLabel(hotline.TLPRed))
	follow := func(a form.Answers) (*hotline.Facts, *review.Review) {
		a["text"] = []string{"More."}
		a["releaser"] = []string{"XA-R1"}
		m := d.fillForm(hotline.KindSupplement, alert, a)
		r := d.review(m)
		return history.FactsOf(m.Body), r
	}
	says := func(texts []string, word string) bool { return strings.Contains(strings.Join(texts, " "), word) }

	unstated := form.Answers{"tlp": {"AMBER"}, "text": {"More."}, "releaser": {"XA-R1"}}
	if _, err := d.session.Composer().Fill(d.Context(), form.Of(hotline.KindSupplement), alert.ID.String(), unstated); err == nil {
		t.Error("the AMBER follow-up has a state, although the newest is RED and none is given")
	}
	got, r := follow(form.Answers{"tlp": {"AMBER"}, "state": {"ongoing"}})
	if got.Nature != notAssessed || got.Title != "" || !slices.Equal(got.Sectors, []uint16{2}) || got.State == contained ||
		got.Relation != facts.Relation {
		t.Errorf("the AMBER follow-up signs %+v", got)
	}
	if told := r.Texts("left-out"); !says(told, "nature") || says(told, "accident") {
		t.Errorf("its author is told %q", told)
	}
	_, r = follow(form.Answers{"tlp": {"AMBER"}, "state": {"ongoing"}, "nature": {"accident"}})
	if !says(r.Texts("stricter-value"), "nature") {
		t.Errorf("the RED word goes out as AMBER with the cautions %+v", r.Cautions)
	}
	if got, _ = follow(form.Answers{}); got.Nature != casefile.NatureAccident {
		t.Errorf("a RED follow-up signs %+v", got)
	}
	g, err := d.session.Composer().Guide(d.Context(), form.Of(hotline.KindSupplement), alert.ID.String(),
		form.Answers{"tlp": {"AMBER"}})
	d.must(err)
	for _, q := range g.Questions {
		if says(q.Usual, "accident") || says(q.Usual, "attack") || q.Name == "state" && (q.Usual != nil || !q.Must) {
			t.Errorf("the AMBER form proposes %s=%s", q.Name, q.Usual)
		}
	}
}
