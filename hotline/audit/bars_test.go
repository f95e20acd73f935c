package audit_test

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/testnet/quick"
)

// askAgain makes another request to stop in the case of q.
func (p *peer) askAgain(q *hotline.Statement) *hotline.Statement {
	h := p.about(hotline.KindInquiry, q, q.Header.To[0])
	h.Re, h.Requests = nil, q.Header.Requests
	return p.tell(h, &hotline.Inquiry{Questions: []string{"And this?"}}, "O1", "R1")
}

// correctRequest says q anew, and retracts it with the same time of signing.
func (p *peer) correctRequest(q *hotline.Statement) *hotline.Statement {
	anew := p.askAgain(q)
	h := p.about(hotline.KindRetract, q, q.Header.To[0])
	h.Issued, h.Reason = anew.Header.Issued, "mistaken"
	p.tell(h, &hotline.Words{Language: "en", Text: "A typing error."}, "O1", "R1")
	return anew
}

func reviewSince(t *testing.T, r *audit.Report, w *world, began hotline.Time) *tally.Review {
	t.Helper()
	s, err := tally.NewReview(r, nil, began, w.now+1)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// barsOf spells where each part of the bars stands, and the fields that explain an open one.
func barsOf(s *tally.Review) string {
	bars := map[hotline.Party][]string{}
	for party, parts := range s.Stops.Bars {
		for _, p := range parts {
			bars[party] = append(bars[party], fmt.Sprintf("{%s %d %s %s %s}", p.Stands, p.Count, p.PassedOnBy, p.PassedOnTo, p.Answer))
		}
	}
	return fmt.Sprint(bars)
}

// Promise: the first victim's word counts at the end of a trail, also after a correction. A "done"
// is passed back only if the further state had given it, and it still stood. Exports of the first
// case alone say that they cannot tell.
func TestFalseDoneOnATrail(t *testing.T) {
	t.Parallel()
	for further, want := range map[string]string{
		"done":      "map[XB:[{traffic_continues 1 XC [] denied}] XC:[{traffic_continues 1  [XB] passed-back}]]",
		"retracted": "map[XB:[{traffic_continues 1 XC [] none}] XC:[{traffic_continues 1  [XB] denied}]]",
		"later":     "map[XB:[{traffic_continues 1 XC [] stopped}] XC:[{traffic_continues 1  [XB] denied}]]",
	} {
		w, a, b, c := newTrio(t, terms())
		began, q := w.now, a.askToStop("XC")
		onward := c.say(c.passOn(q, "XB"))
		b.acknowledge(onward)
		anew := a.correctRequest(q)
		if further != "later" {
			if done := b.replyWith(onward, hotline.ResultDone); further == "retracted" {
				b.takeBack(done)
			}
		}
		c.replyWith(anew, hotline.ResultDone)
		a.confirm(anew, hotline.TrafficContinues)
		if further == "later" {
			b.replyWith(onward, hotline.ResultDone)
		}
		s := reviewSince(t, audited(t, w.exports()...), w, began)
		if got := barsOf(s); got != want {
			t.Errorf("%s: got %s", further, got)
		}
		if further != "done" {
			continue
		}
		for i, passedBack := range []uint64{0, 1} {
			row, all := s.Stops.Parties[i+1].Period, s.Requests.Counts[i]
			if row.Contradictions != 1 || row.PassedBack != passedBack || all.Count != 1 || all.Disputed != 1 {
				t.Errorf("%+v, and %+v", row, all)
			}
		}
		if got := findingsOf(s.Conduct, "XB") + findingsOf(s.Conduct, "XA"); got != "traffic-continues:1 done-but-continues:1" {
			t.Errorf("the findings are %q", got)
		}
		alone := audited(t, caseOf(t, a.export(), q), caseOf(t, c.export(), q))
		if got := findingsOf(conductIn(t, alone, audit.Selection{}), "XC"); !strings.Contains(got, "done-on-trail") {
			t.Errorf("in the first case alone: %q", got)
		}
	}
}

// Promise: no answer shortens a bar, and the next period carries over what has not ended. A new
// request waits for a new answer, but a corrected one keeps its own, and counts once.
func TestAnswersShortenNoBar(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	began := w.now
	for _, then := range []func(*hotline.Statement) *hotline.Statement{a.correctRequest, a.askAgain} {
		q := a.askToStop("XB")
		b.replyWith(q, hotline.ResultNotOurs)
		a.confirm(q, hotline.TrafficContinues)
		then(q)
	}
	r := audited(t, w.exports()...)
	s, next := reviewSince(t, r, w, began), stopsOf(t, r, w.now+1, w.now+2, "XB").Period
	if got := barsOf(s); got != "map[XB:[{traffic_continues 1  [] none} {traffic_continues 1  [] not-ours}]]" {
		t.Errorf("the bars are %s", got)
	}
	row, all := s.Stops.Parties[1].Period, s.Requests.Counts[0]
	if row.NotEnded != 2 || next.CarriedOver != 2 || row.Open != 1 || all.Count != 3 || all.NoOutcome != 1 || all.Withdrawn != 0 {
		t.Errorf("%+v, then %+v; the requests are %+v", row, next, all)
	}
}

// Promise: after the end, a new request is about other traffic, and the trail of the first is not
// charged with it. A state in the middle that still sees traffic has confirmed no end.
func TestTrailAfterTheVictimsEnd(t *testing.T) {
	t.Parallel()
	for asksAgain, want := range map[bool]string{
		true:  "map[XB:[{confirmed_ended 1  [] }] XC:[{traffic_continues 1  [] declined}]]",
		false: "map[XB:[{traffic_continues 1 XC [] denied}] XC:[{confirmed_ended 1  [] }]]",
	} {
		w, a, b, c := newTrio(t, terms())
		began, q := w.now, a.askToStop("XC")
		onward := c.say(c.passOn(q, "XB"))
		b.acknowledge(onward)
		b.replyWith(onward, hotline.ResultDone)
		a.confirm(q, hotline.TrafficEnded)
		if asksAgain {
			q = a.askAgain(q)
			c.replyWith(q, hotline.ResultRefused)
			a.confirm(q, hotline.TrafficContinues)
		} else {
			c.confirm(onward, hotline.TrafficContinues)
		}
		if got := barsOf(reviewSince(t, audited(t, w.exports()...), w, began)); got != want {
			t.Errorf("asks again: %v; got %s", asksAgain, got)
		}
	}
}

// passOnAgain retracts a request that was passed on, and passes q on in its place.
func (p *peer) passOnAgain(old, q *hotline.Statement) *hotline.Statement {
	p.takeBack(old)
	p.w.pass(minute)
	return p.say(p.passOn(q, old.Header.To[0]))
}

// Promise: a request that is retracted and passed on again is one attack and one request. It keeps
// its answers, and brings no ended attack back.
func TestPassingOnAgainCountsOnce(t *testing.T) {
	t.Parallel()
	for says, want := range map[hotline.Confirmation]string{
		hotline.TrafficContinues: "map[XB:[{traffic_continues 1 XC [] denied}] XC:[{traffic_continues 1  [XB] passed-back}]]",
		hotline.TrafficEnded:     "map[XB:[{confirmed_ended 1  [] }] XC:[{confirmed_ended 1  [] }]]",
	} {
		w, a, b, c := newTrio(t, terms())
		began, q := w.now, a.askToStop("XC")
		onward := c.passOnAgain(c.say(c.passOn(q, "XB")), q)
		b.replyWith(onward, hotline.ResultDone)
		c.replyWith(q, hotline.ResultDone)
		a.confirm(q, says)
		anew := a.correctRequest(q)
		c.passOnAgain(onward, anew)
		c.replyWith(anew, hotline.ResultDone)
		a.confirm(anew, says)
		s := reviewSince(t, audited(t, w.exports()...), w, began)
		if got := barsOf(s); got != want {
			t.Errorf("%s: got %s", says, got)
		}
		if row, all := s.Stops.Parties[1].Period, s.Requests.Counts[0]; row.New != 1 || row.Relapses != 0 || all.Count != 1 {
			t.Errorf("%s: %+v, and %+v", says, row, all)
		}
	}
}

// Promise: what is passed on again changes no earlier period, and replaces no request about another
// attack.
func TestPassingOnAgainKeepsOtherCounts(t *testing.T) {
	t.Parallel()
	w, a, _, c := newTrio(t, terms())
	began, q := w.now, a.askToStop("XC")
	c.takeBack(c.say(c.passOn(a.askToStop("XC"), "XB")))
	c.takeBack(c.say(c.passOn(q, "XB")))
	between := w.now + 1
	w.pass(minute)
	c.say(c.passOn(q, "XB"))
	a.confirm(q, hotline.TrafficEnded)
	r := audited(t, w.exports()...)
	for name, x := range map[string]struct {
		from, until      hotline.Time
		withdrawn, ended uint64
	}{
		"before": {began, between, 2, 0},
		"after":  {between, w.now + 1, 0, 1},
		"both":   {began, w.now + 1, 1, 1},
	} {
		if got := stopsOf(t, r, x.from, x.until, "XB").Period; got.Withdrawn != x.withdrawn || got.Ended != x.ended {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// Promise: a passed-on request counts once if it is corrected, and also if that correction is then
// retracted and passed on again.
func TestCorrectedCopyCountsOnce(t *testing.T) {
	quick.Omit(t, "two audits of three logs")
	t.Parallel()
	for _, again := range []bool{false, true} {
		w, a, _, c := newTrio(t, terms())
		began, q := w.now, a.askToStop("XC")
		anew := c.correctRequest(c.say(c.passOn(q, "XB")))
		if again {
			c.passOnAgain(anew, q)
		}
		a.confirm(q, hotline.TrafficEnded)
		s := reviewSince(t, audited(t, w.exports()...), w, began)
		if row, all := s.Stops.Parties[1].Period, s.Requests.Counts[0]; row.Ended != 1 || all.Count != 1 {
			t.Errorf("again: %v; %+v, and %+v", again, row, all)
		}
	}
}

// Promise: a passed-on request falls with the victim's in every table. The state in the middle has
// still passed it on.
func TestCopyFallsWithTheVictimsRequest(t *testing.T) {
	t.Parallel()
	w, a, _, c := newTrio(t, terms())
	began, q := w.now, a.askToStop("XC")
	c.say(c.passOn(q, "XB"))
	a.takeBack(q)
	s := reviewSince(t, audited(t, w.exports()...), w, began)
	if row, all := s.Stops.Parties[1].Period, s.Requests.Counts[0]; row.Withdrawn != 1 || all.Withdrawn != 1 {
		t.Errorf("%+v, and %+v", row, all)
	}
	if got := findingsOf(s.Conduct, "XC"); strings.Contains(got, "not-passed-on") {
		t.Errorf("XC has the findings %q", got)
	}
}
