package node_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

// prepareJoining returns a network in which XC takes part from a time on.
func prepareJoining(t *testing.T, from hotline.Time) *network {
	w, list := newParties(t, []hotline.Party{"XA", "XB", "XC"})
	terms := hotlinetest.Terms("crisis")
	first := hotlinetest.Amend(nil, hotlinetest.Draft(terms, list[:2]...), list[:2]...)
	next := first.Convention
	next.Version, next.Previous, next.ValidFrom = 2, first.Hash, from
	next.Parties = hotlinetest.Draft(terms, list...).Parties
	w.write("convention-1.cbor", first.Raw)
	w.write("convention-2.cbor", hotlinetest.Amend(first, &next, list...).Raw)
	w.configureAll(1)
	return w
}

func (p *party) items(t *testing.T, cause desk.Cause) []desk.Item {
	items := p.commit(t, 0, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}}).Attention.Items
	return slices.DeleteFunc(items, func(it desk.Item) bool { return it.Cause != cause })
}

// Promise: a party is told that it does not take part yet. At the moment of joining no statement is
// stuck, and each can be acknowledged, whichever clock is ahead.
func TestJoiningWithClocksThatDiffer(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		const apart = 40 * time.Second
		day := time.Now().Add(2 * apart)
		w := prepareJoining(t, hotline.Time(day.UnixMilli()))
		early, late, joiner := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		for p, ahead := range map[*party]time.Duration{early: apart, late: -apart, joiner: 0} {
			p.nodes = append(p.nodes, w.startAt(p.cfgs[0], func() time.Time { return time.Now().Add(ahead) }))
		}
		w.ready()
		firstVersion := func(h *hotline.Header) { h.ConventionVersion = 1 }
		for _, st := range []*hotline.Statement{joiner.Text(now(), "XA", "too early", firstVersion),
			joiner.Detection(now(), firstVersion)} {
			_, err := joiner.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
			if hotline.CodeOf(err) != hotline.CodeConvention {
				t.Errorf("a %s before the day: %v", st.Header.Kind, err)
			}
		}
		if f := finding(joiner.nodes[0], "not-joined"); f == nil || !strings.Contains(f.Text, day.UTC().Format(time.DateOnly)) {
			t.Errorf("the finding before the day: %+v", f)
		}
		exchange := func(from, to *party, options ...hotlinetest.Option) {
			seen, st := from.watch(t, 0), from.Text(now(), to.Code, "words")
			from.submit(t, 0, st)
			until(t, "the duty at "+string(to.Code), func() bool { return to.hasDuty(t, st.ID) })
			ack := to.Acknowledgement(now(), st, options...)
			to.submit(t, 0, ack)
			wait(t, seen, hasEvent(desk.EventReceived, ack))
		}
		time.Sleep(time.Until(day.Add(-apart)))
		exchange(early, joiner, firstVersion)
		time.Sleep(time.Until(day))
		exchange(joiner, late)
		if f := finding(joiner.nodes[0], "not-joined"); f != nil {
			t.Errorf("the finding after the day: %+v", f)
		}
	})
}

// Promise: the desk asks for no acknowledgement to a party that has left, and still shows its
// statement after the deadline. The end of that duty does not pass for a fault of the clocks.
func TestNoAcknowledgementIsOwedToWhoLeft(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = time.Minute.Milliseconds()
		w := newNetwork(t, terms, 1, "XA", "XB", "XC")
		w.ready()
		a, c := w.parties["XA"], w.parties["XC"]
		st := c.Text(now(), "XA", "words", hotlinetest.Precedence(hotline.Flash))
		c.submit(t, 0, st)
		until(t, "the duty", func() bool { return a.hasDuty(t, st.ID) })
		a.publish(t, w.without("XC", now()))
		for _, when := range []string{"before the deadline", "after the deadline"} {
			shown := a.commit(t, 0, 0, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}}).Show
			if items := a.items(t, "not-owed"); len(items) != 1 || a.hasDuty(t, st.ID) || shown.Item.Ack != nil {
				t.Errorf("%s: items %+v, acknowledgement %+v", when, items, shown.Item.Ack)
			}
			time.Sleep(70 * time.Second)
		}
		if f := finding(a.nodes[0], ready.ClockWrong); f != nil {
			t.Errorf("%+v", f)
		}
	})
}
