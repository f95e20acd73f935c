package audit_test

import (
	flags "flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/hotlinetest"
)

var storiesDir = flags.String("stories", "", "copy the exports of the stories into this directory, to look at their reports")

// exports returns those of all parties. With -stories it keeps them under the name of the test.
func (w *world) exports() (dirs []string) {
	for code, p := range w.parties {
		dirs = append(dirs, p.export())
		if *storiesDir != "" {
			if err := os.CopyFS(filepath.Join(*storiesDir, w.t.Name(), string(code)), os.DirFS(dirs[len(dirs)-1])); err != nil {
				w.t.Fatal(err)
			}
		}
	}
	return dirs
}

// answerLater replies to a request to stop after some minutes.
func (p *peer) answerLater(q *hotline.Statement, d hotline.Disposition, result hotline.Result) {
	p.w.pass(7 * minute)
	h := p.about(hotline.KindReply, q, q.Header.From)
	h.Disposition, h.Outcomes = d, []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}
	body := &hotline.Reply{Text: "Our reply."}
	if result == hotline.ResultRefused {
		body.Ground = 1
	}
	p.tell(h, body, "O1", "R1")
}

// passOn returns the inquiry by which a party passes one on, unsent.
func (p *peer) passOn(q *hotline.Statement, to hotline.Party) *hotline.Statement {
	p.answerLater(q, hotline.Interim, hotline.ResultLeadsOn)
	h := p.about(hotline.KindInquiry, q, to)
	h.Case, h.Requests, h.Precedence = nil, q.Header.Requests, hotline.Flash
	return p.By(h, &hotline.Inquiry{Questions: []string{"Yours?"}}, "O1", "R1")
}

// acknowledgeLate misses the term of a FLASH, as after a fault of the pager.
func (p *peer) acknowledgeLate(st *hotline.Statement, by hotline.Time) {
	p.w.pass(10 * minute)
	p.tickAndTell()
	p.w.pass(by)
	p.acknowledge(st)
}

// stops plays an attack that a party ends when it is asked.
func (p *peer) stops(victim *peer) {
	p.w.pass(5 * minute)
	q := victim.askToStop(p.Code)
	p.answerLater(q, hotline.Conclusive, hotline.ResultDone)
	victim.confirm(q, hotline.TrafficEnded)
}

func (p *peer) warns(to *peer) *hotline.Statement {
	p.w.pass(3 * minute)
	alert := p.say(p.warn(to.Code, p.w.now))
	to.acknowledge(alert)
	return alert
}

// stories has three with an evader that is never late and an honest party that is, and one in which
// all only warn. first holds sentences of the first attack of the report.
var stories = map[string]struct {
	play  func(a, b, c *peer)
	first []string
}{
	"pointing": {func(a, b, c *peer) {
		c.stops(a)
		h := a.about(hotline.KindInquiry, b.warns(a), "XB")
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := a.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
		onward := b.say(b.passOn(q, "XC"))
		c.acknowledgeLate(onward, 10*second)
		c.answerLater(onward, hotline.Conclusive, hotline.ResultNotOurs)
		b.answerLater(q, hotline.Conclusive, hotline.ResultRefused)
		a.confirm(q, hotline.TrafficContinues)
	}, []string{"The victim says that the traffic continues", "XB sent XA a warning", "XA asked XB to stop the traffic.",
		"XC answered XB: “This is not our network.”\n      XB answered XA: “We decline this request.”",
		"XA last said to XB on record: “We see that the traffic continues.”"}},
	"pretending": {func(a, b, c *peer) {
		q := c.say(c.requestToStop("XB"))
		b.acknowledgeLate(q, 25*minute)
		b.answerLater(q, hotline.Conclusive, hotline.ResultDone)
		c.confirm(q, hotline.TrafficEnded)
		a.warns(b)
		q = c.askToStop("XA")
		a.answerLater(q, hotline.Conclusive, hotline.ResultDone)
		c.confirm(q, hotline.TrafficContinues)
	}, []string{"The victim says that the traffic continues", "XC asked XA to stop the traffic.",
		"XA answered XC: “We have done this.” XC last said to XA on record: “We see that the traffic continues.”"}},
	"stalling": {func(a, b, c *peer) {
		b.warns(a)
		q := b.say(b.requestToStop("XA"))
		a.acknowledgeLate(q, 3*minute)
		a.answerLater(q, hotline.Conclusive, hotline.ResultDone)
		b.confirm(q, hotline.TrafficEnded)
		q = b.askToStop("XC")
		for range 3 {
			a.w.pass(9 * minute)
			c.replyWith(q, 0)
		}
	}, []string{"A request to stop was declined, or no end is confirmed",
		"XB asked XC to stop the traffic. XC has given no final reply. XB has not confirmed an end on record."}},
	"warning": {func(a, b, c *peer) {
		a.warns(b)
		c.warns(a)
		a.warns(c)
	}, []string{"no fault of the party that warned", "XA sent XB a warning"}},
}

var partyCode = regexp.MustCompile(`\bX[A-Z]\b`)

// Promise: a report's attacks begin with the one that did not end and who was asked to end it. Its
// headline names nobody for being late, and a stop that the victim confirms is told too.
func TestReportBeginsWithTheAttackThatDidNotEnd(t *testing.T) {
	t.Parallel()
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b, c := newTrio(t, terms())
			story.play(a, b, c)
			r := audited(t, w.exports()...)
			text, page := conclusionOf(t, r), pageOf(t, r)
			parts := strings.Split(text, "\n\n")
			if named := partyCode.FindString(parts[1]); named != "" {
				t.Errorf("the headline names %s: %s", named, parts[1])
			}
			_, attacks, _ := strings.Cut(text, "Attacks, in the words of the parties")
			parts = strings.Split(attacks, "\n\n")
			wantText(t, parts[1], story.first...)
			honest := name == "warning"
			if conductIn(t, r, audit.Selection{}).AllClear != honest || (r.ExitCode() == audit.ExitClean) != honest {
				t.Errorf("exit code %d:\n%s", r.ExitCode(), text)
			}
			if !honest {
				wantText(t, parts[2], "The victim confirms the end", "We see that the traffic has ended.")
			}
			_, first, _ := strings.Cut(page, "<main>")
			if first, _, _ = strings.Cut(first, `id="standing"`); regexp.MustCompile(`class="[^"]*(bad|late)`).MatchString(first) {
				t.Errorf("a claim is red:\n%s", first)
			}
			if strings.Contains(text+page, "(times:") || strings.Contains(text+page, "a person ha") {
				t.Errorf("the report counts in brackets, or says what a person has:\n%s", text)
			}
		})
	}
}

// Promise: the table has the same columns for all, with kept duties and confirmed stops beside
// missed ones.
func TestTableCountsWhatEachPartyDid(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	stories["pointing"].play(a, b, c)
	text := regexp.MustCompile(` +`).ReplaceAllString(conclusionOf(t, audited(t, w.exports()...)), " ")
	wantText(t, text, " XA XB XC\n", " 0 0 1 deadlines missed\n", " 0 1 0 warnings sent\n",
		" 0 1 2 attacks it was asked to stop\n", " 0 0 1 it answered: done\n", " 0 1 0 it answered: declined\n",
		" 0 0 1 the asker says: ended\n", " 0 1 1 the asker says: continues\n")
	wantText(t, conclusionOf(t, audited(t, a.export())), "XB*", "its numbers can be too low")
}

// Promise: an attack that goes on has another mark than a missed deadline, and the marks are
// explained. A contradiction is told in the order in which it happened.
func TestAttackIsMarkedUnlikeADeadline(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	stories["pretending"].play(a, b, c)
	r := audited(t, w.exports()...)
	wantText(t, conclusionOf(t, r), "\n  !! After a request to XA", "\n  ! XB missed the deadline", "!! marks",
		"XA replied that it had stopped the traffic. After that reply, XC said")
	wantText(t, pageOf(t, r), `<li class="withholds unended">After a request to XA`, `<li class="withholds proved">XB missed`,
		"!! marks")
}

// Promise: one party's many claims push no other party's attack out of the report, which says how
// many it leaves out.
func TestManyClaimsHideNoAttack(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	a.askToStop("XB")
	for range 12 {
		w.pass(second)
		b.askToStop("XC")
	}
	groups, err := tally.ListAttacks(audited(t, a.export(), b.export(), c.export()))
	if err != nil || len(groups) != 1 || groups[0].More != 2 || groups[0].Attacks[0].Trails[0].Asker != "XA" {
		t.Errorf("%+v, %v", groups, err)
	}
}

// Promise: a request that was passed on is told once: in the attack that it belongs to, or by itself
// if the report does not show that.
func TestPassedOnRequestIsToldOnce(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	onward := b.say(b.passOn(a.askToStop("XB"), "XC"))
	r := audited(t, w.exports()...)
	for selection, want := range map[audit.Selection]string{{}: "XA", {Case: onward.InCase().Key()}: "XB"} {
		view, err := r.Selected(selection)
		if err != nil {
			t.Fatal(err)
		}
		groups, err := tally.ListAttacks(view)
		if err != nil || len(groups) != 1 || len(groups[0].Attacks) != 1 || string(groups[0].Attacks[0].Trails[0].Asker) != want {
			t.Errorf("%+v: %+v, %v", selection, groups, err)
		}
	}
}

// Promise: a page draws a case of twenty parties and three weeks, with every party and its newest
// act.
func TestPageDrawsALargeCase(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	var codes []hotline.Party
	for i := range 20 {
		codes = append(codes, hotline.Party(fmt.Sprintf("X%c", 'A'+i)))
	}
	w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms(), all...)
		c.Suite = hotline.Suite3
		return hotlinetest.Amend(nil, c, all...)
	}, codes...)
	a, victims := w.at("XJ"), slices.DeleteFunc(slices.Clone(codes), func(p hotline.Party) bool { return p == "XJ" })
	alert := a.say(a.Alert(w.now, a.submit(a.Assessment(w.now, a.submit(a.Detection(w.now)), victims)), victims))
	for _, p := range victims[2:] {
		w.at(p).acknowledge(alert)
	}
	for i, victim := range []*peer{w.at("XC"), w.at("XR")} {
		h := victim.about(hotline.KindInquiry, alert, "XJ")
		h.Requests = []hotline.Request{hotline.RequestStop}
		q := victim.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
		a.answerLater(q, hotline.Conclusive, hotline.ResultDone)
		victim.confirm(q, hotline.TrafficContinues)
		if w.pass(hotline.Time(20-19*i) * oneDay); i == 0 {
			a.tickAndTell()
			victim.confirm(q, hotline.TrafficEnded)
		}
	}
	_, figure, _ := strings.Cut(pageOf(t, audited(t, w.exports()...)), `<figure class="timeline`)
	figure, _, _ = strings.Cut(figure, "</figure>")
	wantText(t, figure, ">XR</bdi>", ">&#43;17</bdi>", ", XT", "not shown as acknowledged: XA, XB<",
		"XR to XJ", " later<", `class="continues"`)
	if n := strings.Count(figure, "deadline missed: supplement"); n != 1 {
		t.Errorf("one deadline towards many parties is drawn %d times", n)
	}
}
