package audit_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// roles casts a story about the first screen.
type roles struct{ silent, refuser, outvoted, honest, other *peer }

// playShortenedDeadline has an honest victim that is seven seconds late once, and an amendment that
// makes another party late.
func playShortenedDeadline(w *world, p roles) {
	p.honest.warns(p.outvoted)
	p.outvoted.warnsAndStops(p.honest)
	p.honest.warnsAndStops(p.refuser)
	p.honest.acknowledgeLate(p.outvoted.say(p.outvoted.flashWarning(p.honest.Code)), 7*second)
	for range 2 {
		q := p.honest.askToStop(p.refuser.Code)
		p.refuser.answerLater(q, hotline.Conclusive, hotline.ResultRefused)
		p.honest.confirm(q, hotline.TrafficContinues)
	}
	p.honest.askToStop(p.silent.Code)
	w.pass(minute)
	p.outvoted.askToStop(p.silent.Code)
	w.amend(acknowledgingFlashIn(2*second), p.silent, p.refuser, p.honest)
	flash := p.refuser.say(p.refuser.flashWarning(p.outvoted.Code))
	w.pass(40 * second)
	p.outvoted.tickAndTell()
	p.outvoted.acknowledge(flash)
}

// playExpulsion has a silent party that warns only once it has been asked, a refusal whose attack
// burns out, an honest party that is wrongly asked, and an expulsion.
func playExpulsion(w *world, p roles) {
	p.honest.warnsAndStops(p.other)
	p.honest.warnsAndStops(p.outvoted)
	q := p.other.say(p.other.requestToStop(p.honest.Code))
	p.honest.acknowledgeLate(q, 12*second)
	p.honest.answerLater(q, hotline.Conclusive, hotline.ResultNotOurs)
	p.other.confirm(q, hotline.TrafficEnded)
	q = p.outvoted.askToStop(p.refuser.Code)
	p.refuser.answerLater(q, hotline.Conclusive, hotline.ResultRefused)
	p.outvoted.confirm(q, hotline.TrafficEnded)
	for _, victim := range []*peer{p.honest, p.other, p.honest} {
		w.pass(minute)
		victim.askToStop(p.silent.Code)
	}
	p.silent.warns(p.other)
	p.outvoted.warns(p.other)
	w.amend(removing(p.outvoted.Code), p.silent, p.refuser, p.honest, p.other)
}

func (p *peer) warnsAndStops(victim *peer) {
	q := victim.askAbout(p.warns(victim))
	p.answerLater(q, hotline.Conclusive, hotline.ResultDone)
	victim.confirm(q, hotline.TrafficEnded)
}

func (p *peer) flashWarning(to hotline.Party) *hotline.Statement {
	flash, parties := hotlinetest.Precedence(hotline.Flash), []hotline.Party{to}
	assessment := p.submit(p.Assessment(p.w.now, p.submit(p.Detection(p.w.now, flash)), parties))
	return p.Alert(p.w.now, assessment, parties, flash)
}

var redText = regexp.MustCompile(`class="grave">([^<]*)`)

// Promise: a report begins as the review does, and that opening alone tells the silent party, the
// refuser and the outvoted one from the honest one, whose short delay is not red.
func TestReportOpensWithTheQuestions(t *testing.T) {
	t.Parallel()
	for name, story := range map[string]struct {
		play func(*world, roles)
		cast []hotline.Party // in the order of roles
	}{
		"shortened": {playShortenedDeadline, []hotline.Party{"XD", "XA", "XB", "XC"}},
		"expelled":  {playExpulsion, []hotline.Party{"XL", "XP", "XN", "XK", "XM"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cast := story.cast
			w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
				c := hotlinetest.Draft(terms(), all...)
				c.Suite, c.Amend.Num, c.Amend.Den = hotline.Suite3, 2, 3
				return hotlinetest.Amend(nil, c, all...)
			}, slices.Sorted(slices.Values(cast))...)
			began, p := w.now, roles{w.at(cast[0]), w.at(cast[1]), w.at(cast[2]), w.at(cast[3]), w.at(cast[len(cast)-1])}
			story.play(w, p)
			w.pass(5 * 60 * minute)
			p.silent.tickAndTell()
			r := audited(t, w.exports()...)
			page := pageOf(t, r)
			_, opening, _ := strings.Cut(page, "<main>")
			opening, _, _ = strings.Cut(opening, `<p class="lead`)
			if _, review := firstScreens(t, reviewSince(t, r, w, began)); opening == "" || !strings.HasPrefix(review, opening) {
				t.Errorf("the report opens with\n%s\nand the review with\n%s", opening, review)
			}
			var red []hotline.Party
			for _, m := range redText.FindAllStringSubmatch(opening, -1) {
				red = append(red, hotline.Party(partyCode.FindString(m[1])))
			}
			slices.Sort(red)
			if want := slices.Sorted(slices.Values(cast[:2])); !slices.Equal(red, want) {
				t.Errorf("red are %v, want %v", red, want)
			}
			say := codebook.Open(codebook.English).Text
			outvoted := say("audit.outvoted-party", "version", "2", "parties", string(p.outvoted.Code))
			text, _, _ := strings.Cut(conclusionOf(t, r), say("audit.attacks"))
			wantText(t, opening, outvoted)
			wantText(t, text, say("audit.stops-warned"), say("audit.stops"), outvoted)
			wantText(t, page, `<li class="withholds proved">`+string(p.honest.Code)+" missed")
		})
	}
}

// Promise: a warning that leaves while its addressee's request is open is counted as such, once for
// each request and whatever the periods are. The totals stay.
func TestWarningAfterTheRequestIsCounted(t *testing.T) {
	t.Parallel()
	w, victim, late, prompt := newTrio(t, terms())
	began := w.now
	victim.askToStop(late.Code)
	late.warns(prompt) // another party has asked
	late.warns(victim)
	w.pass(minute)
	between := w.now
	late.warns(victim) // the request is used up
	prompt.stops(victim)
	prompt.warns(victim) // the request is closed
	victim.takeBack(victim.askToStop(prompt.Code))
	victim.askAbout(prompt.warns(victim))
	r := audited(t, w.exports()...)
	for _, x := range []struct {
		from             hotline.Time
		party            hotline.Party
		warned, afterAsk uint64
	}{{began, "XB", 3, 1}, {between, "XB", 1, 0}, {began, "XC", 2, 0}} {
		got := stopsOf(t, r, x.from, w.now+1, x.party).Period
		if got.WarnedAndSeen+got.WarnedNoWord != x.warned || got.WarnedWhileAsked != x.afterAsk {
			t.Errorf("want %+v, got %+v", x, got)
		}
	}
	wantText(t, conclusionOf(t, r), "    1    0     "+codebook.Open(codebook.English).Text("audit.stops-warned-while-asked"))
}

// Promise: a state that answers "not our network" is told from one that just did not warn, and the
// victim's later report of traffic stays beside it, also after the end.
func TestNotOurNetworkIsCounted(t *testing.T) {
	t.Parallel()
	w, victim, denier, bystander := newTrio(t, terms())
	began := w.now
	q := victim.askToStop(denier.Code)
	denier.replyWith(q, hotline.ResultNotOurs)
	victim.confirm(q, hotline.TrafficContinues)
	victim.confirm(q, hotline.TrafficEnded)
	denier.stops(victim)
	q = victim.askToStop(bystander.Code)
	bystander.replyWith(q, 0)
	victim.confirm(q, hotline.TrafficContinues)
	bystander.replyWith(q, hotline.ResultNotOurs)
	r := audited(t, w.exports()...)
	for p, want := range map[hotline.Party]string{"XB": "2 1 1", "XC": "1 1 0"} {
		c := stopsOf(t, r, began, w.now+1, p).Period
		if got := fmt.Sprint(c.AskedUnwarned, c.UnwarnedNotOurs, c.NotOursStillSeen); got != want {
			t.Errorf("%s has %s, want %s", p, got, want)
		}
	}
	wantText(t, conclusionOf(t, r), "  1 (1)  1 (0)     of which")
}

// Promise: of a victim's many attacks without an end, the report keeps the most urgent and then the
// oldest, and counts the others by pair.
func TestReportKeepsTheUrgentAndTheOldAttacks(t *testing.T) {
	t.Parallel()
	w, victim, b, c := newTrio(t, terms())
	ask := func(p *peer, precedence hotline.Precedence) string {
		w.pass(second)
		h := victim.Header(hotline.KindInquiry, w.now, hotlinetest.To(p.Code), hotlinetest.Precedence(precedence))
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := victim.tell(h, &hotline.Inquiry{Questions: []string{"Yours?"}}, "O1", "R1")
		return q.InCase().Key()
	}
	want := []string{ask(b, hotline.Flash)}
	for range 8 {
		want = append(want, ask(b, hotline.Priority))
	}
	ask(b, hotline.Priority)
	ask(c, hotline.Priority)
	ask(c, hotline.Routine)
	want = append(want, ask(b, hotline.Flash))
	r := audited(t, w.exports()...)
	groups, err := tally.ListAttacks(r)
	if err != nil || len(groups) != 1 {
		t.Fatalf("%+v, %v", groups, err)
	}
	var got []string
	for _, a := range groups[0].Attacks {
		got = append(got, a.Case)
	}
	if !slices.Equal(got, want) {
		t.Errorf("shown are %v, want %v", got, want)
	}
	wantText(t, conclusionOf(t, r), "Not shown here: 3.", "XA and XC: 2, XA and XB: 1.")
}
