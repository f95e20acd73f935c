package audit_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// askAbout asks the author of a warning to stop the traffic.
func (p *peer) askAbout(alert *hotline.Statement) *hotline.Statement {
	h := p.about(hotline.KindInquiry, alert, alert.Header.From)
	h.Requests = []hotline.Request{hotline.RequestStop}
	return p.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
}

// firstScreens returns what the text and the page of a review show before any details.
func firstScreens(t *testing.T, s *tally.Review) (text, page string) {
	t.Helper()
	var a, b bytes.Buffer
	if err := render.WriteReview(s, &a, render.TextOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := render.WriteHTMLReview(s, &b, codebook.English); err != nil {
		t.Fatal(err)
	}
	text, _, _ = strings.Cut(a.String(), codebook.Open(codebook.English).Text("audit.stops-note"))
	_, page, _ = strings.Cut(b.String(), "<main>")
	page, _, _ = strings.Cut(page, "<details>")
	return text, page
}

// Promise: the first screen tells a state that warns from one whose victims find the attacks
// themselves. A retracted warning is none, and an attack counts only in the period of its opening.
func TestReviewCountsWhoWarned(t *testing.T) {
	t.Parallel()
	w, victim, silent, open := newTrio(t, terms())
	began := w.now
	silent.stops(victim)
	mistake := silent.warns(victim)
	silent.takeBack(mistake)
	victim.askAbout(mistake)
	victim.takeBack(victim.askToStop(silent.Code))
	victim.askAbout(open.warns(victim))
	late := open.warns(victim)
	w.pass(minute)
	between := w.now
	victim.askAbout(late)
	r := audited(t, w.exports()...)
	first, err := tally.NewReview(r, nil, began, between)
	if err != nil {
		t.Fatal(err)
	}
	for s, want := range map[*tally.Review]string{first: "[0 0 2 0] [1 1 0 0]", reviewSince(t, r, w, between): "[0 0 0 0] [0 0 0 0]"} {
		rows := s.Stops.Parties
		if got := fmt.Sprint(tally.WarningNumbers(rows[1].Period), tally.WarningNumbers(rows[2].Period)); got != want {
			t.Errorf("XB and XC have %s, want %s", got, want)
		}
	}
	text, page := firstScreens(t, first)
	wantText(t, text, "   XB   XC\n", "    2    0   "+codebook.Open(codebook.English).Text("audit.stops-asked-unwarned"))
	wantText(t, page, `<td class="zero">0</td><td class="zero">0</td><td>2</td>`)
}

// Promise: the first screen tells a state that answers nothing and gives no export from an honest
// one whose export is missing, and says on whose log that rests.
func TestFirstScreenNamesWhoAcknowledgesNothing(t *testing.T) {
	t.Parallel()
	for _, admits := range []bool{false, true} {
		w, victim, silent, honest := newTrio(t, terms())
		began := w.now
		victim.say(victim.requestToStop(silent.Code))
		victim.askToStop(honest.Code)
		w.pass(20 * minute)
		if victim.tickAndTell(); admits {
			silent.tickAndTell()
		}
		r := audited(t, victim.export())
		review := reviewSince(t, r, w, began)
		_, page := firstScreens(t, review)
		var text bytes.Buffer
		if err := render.WriteReview(review, &text, render.TextOptions{}); err != nil {
			t.Fatal(err)
		}
		want := codebook.Open(codebook.English).Text("audit.silent-party", "party", "XB", "others", "XA",
			"count", "1", "never", "1")
		for _, screen := range []string{conclusionOf(t, r), text.String(), page} {
			if wantText(t, screen, want); strings.Contains(screen, strings.Replace(want, "XB", "XC", 1)) {
				t.Errorf("the honest party is named:\n%s", screen)
			}
		}
	}
}

// Promise: a refusal stays on the first screen and in the CSV after its attack has burnt out.
func TestRefusalOutlastsItsAttack(t *testing.T) {
	t.Parallel()
	w, victim, refuser, helper := newTrio(t, terms())
	began, q := w.now, victim.askToStop(refuser.Code)
	refuser.answerLater(q, hotline.Conclusive, hotline.ResultRefused)
	victim.confirm(q, hotline.TrafficEnded)
	helper.stops(victim)
	s, say := reviewSince(t, audited(t, w.exports()...), w, began), codebook.Open(codebook.English).Text
	text, page := firstScreens(t, s)
	wantText(t, text, "XB  xxx", "XC  ===", say("audit.stops-had-declined", "party", "XB"), say("audit.stops-had-stopped", "party", "XC"))
	wantText(t, page, "confirmed_ended after-refusal", say("audit.stops-had-declined", "party", "XB"))
	var table bytes.Buffer
	if err := render.WriteReviewCSV(s, &table); err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(&table).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	cell := func(line []string, name string) string { return line[slices.Index(lines[0], name)] }
	line := lines[slices.IndexFunc(lines, func(l []string) bool { return cell(l, "party") == "XB" })]
	if cell(line, "stop_declined") != "0" || cell(line, "stop_answered_declined") != "1" || cell(line, "stop_asked_unwarned") != "1" {
		t.Errorf("the line of XB is %q", line)
	}
}

// Promise: if a further state denies the traffic, both states get the same mark and the same words,
// and keep the victim's word. A forwarder that declines or says "done" owns the attack.
func TestDecoyMarksBothStatesAlike(t *testing.T) {
	t.Parallel()
	for answer, marked := range map[hotline.Result]int{0: 2, hotline.ResultNotFound: 2, hotline.ResultRefused: 1, hotline.ResultDone: 1} {
		w, victim, further, forwarder := newTrio(t, terms())
		began, q := w.now, victim.askToStop(forwarder.Code)
		onward := forwarder.say(forwarder.passOn(q, further.Code))
		w.pass(minute)
		beforeDenial := w.now
		further.replyWith(onward, hotline.ResultNotFound)
		if answer != 0 {
			forwarder.replyWith(q, answer)
		}
		victim.confirm(q, hotline.TrafficContinues)
		r := audited(t, w.exports()...)
		s := reviewSince(t, r, w, began)
		text, page := firstScreens(t, s)
		claims := codebook.Open(codebook.English).Text("audit.stops-cannot-tell", "party", "XC", "others", "XB")
		if strings.Count(text, claims) != marked || strings.Count(text, " //") != marked ||
			strings.Count(page, "traffic_continues cannot-tell") != 2*marked { // in the bar, and beside it
			t.Errorf("after the answer %q, want %d marks in:\n%s", answer, marked, text)
		}
		if got := s.Stops.Parties[1].Period; got.AskedUnwarned != 0 || got.AskedOnTrail != 1 {
			t.Errorf("the further state has %+v", got)
		}
		if got := stopsOf(t, r, began, beforeDenial, "XC").Period; got.CannotTell != 0 {
			t.Errorf("a later answer changes an earlier period: %+v", got)
		}
	}
}

// Promise: from any step of a trail the others are found, and no case outside it.
func TestLinkedCases(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	q := a.askToStop("XB")
	onward := b.say(b.passOn(q, "XC"))
	last := c.say(c.passOn(onward, "XA"))
	w.pass(second)
	other, dirs := a.askToStop("XC"), w.exports()
	for from, want := range map[*hotline.Statement][]hotline.CaseID{other: nil,
		q: {*onward.InCase(), *last.InCase()}, last: {*onward.InCase(), *q.InCase()}} {
		var trails export.Trails
		if _, err := trails.FindCase(dirs, from.InCase().Key()); err != nil {
			t.Fatal(err)
		}
		if got, err := trails.LinkedCases(*from.InCase()); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v, want %v; %v", got, want, err)
		}
	}
}
