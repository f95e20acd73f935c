package node_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// without returns the next version of the convention, with one party removed.
func (w *network) without(left hotline.Party, valid hotline.Time) []byte {
	w.t.Helper()
	before := w.parties[left].Convention
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom = before.Version+1, before.Hash, valid
	next.Parties = slices.DeleteFunc(slices.Clone(next.Parties), func(m hotline.Member) bool { return m.Party == left })
	var signers []*hotlinetest.Party
	for _, m := range next.Parties {
		signers = append(signers, w.parties[m.Party].Party)
	}
	return hotlinetest.SignConvention(before, &next, signers...)
}

// peers returns the parties to which this party has lines.
func (p *party) peers(t *testing.T) (list []hotline.Party) {
	t.Helper()
	for _, v := range p.status(t).Peers {
		list = append(list, v.Party)
	}
	return list
}

// until polls until holds returns true.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(deadline); !holds(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not after %v", what, deadline)
		}
	}
}

// Promise: a party that has left wakes no person. Its own group and all other groups refuse
// statements that could not be acknowledged. At the end of the overlap its line closes, and the
// other lines go on.
func TestWhoLeftWakesNobody(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		w := prepare(t, terms, 1, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		var ahead atomic.Int64
		a.nodes = append(a.nodes, w.startAt(a.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.startAll(b)
		w.startAll(c)
		w.ready()
		seen := a.watch(t, 0)
		said := map[bool]*hotline.Statement{true: c.Text(now(), "XA", "acknowledged"), false: c.Text(now(), "XA", "not acknowledged")}
		for _, st := range said {
			c.submit(t, 0, st)
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
		}
		a.submit(t, 0, a.Acknowledgement(now(), said[true]))
		a.publish(t, w.without("XC", now()))
		until(t, "version 2 at XC", func() bool { return c.status(t).ConventionVersion == 2 })
		if finding(c.nodes[0], "left") == nil || finding(a.nodes[0], "left") != nil {
			t.Errorf("XC has left, and says:\n%s\nXA says:\n%s", c.nodes[0].Ready(), a.nodes[0].Ready())
		}

		text := c.Text(now(), "XA", "words")
		if _, err := c.ask(t, 0,
			&desk.Request{Submit: &desk.SubmitRequest{Statement: text.Raw}}); hotline.CodeOf(err) != hotline.CodeConvention {
			t.Errorf("a text at the desk of who has left: %v, want %s", err, hotline.CodeConvention)
		}
		journal := hotlinetest.NewJournal(c.Party, now()) // a group that ignores the rules
		d := journal.Send(text, now())
		if got := a.nodes[0].Deliver(t.Context(), "XC", "XC-1",
			&hotline.Delivery{Statement: text.Raw, Sender: d.Sender, Tender: d.Tender}); got.Code != hotline.CodeConvention {
			t.Errorf("a text of who has left is answered %+v, want %s", got, hotline.CodeConvention)
		}
		if got := a.peers(t); !slices.Equal(got, []hotline.Party{"XB", "XC"}) {
			t.Errorf("during the overlap XA has lines to %v", got)
		}
		ahead.Store(int64(time.Duration(a.Convention.Overlap)*time.Millisecond + time.Minute))
		until(t, "the line to XC is closed", func() bool { return slices.Equal(a.peers(t), []hotline.Party{"XB"}) })
		for acknowledged, st := range said {
			until(t, "the duty to acknowledge is over", func() bool {
				re, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
				return err == nil && (re.Show.Item.Ack != nil) == acknowledged && (!acknowledged || re.Show.Item.Ack.Acknowledged)
			})
		}
	})
}

// Promise: an entry can be proven as soon as the remaining witnesses have cosigned, whether another
// witness has left or is just down.
func TestProofsGoOnWithoutAWitness(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC", "XD")
		w.ready()
		a := w.parties["XA"]
		proven := func(what string, witnesses int) {
			at := a.submit(t, 0, a.Text(now(), "XB", what))
			w.untilCosigned("XA", 0, at.Index+1, 2*witnesses, "XB", "XC", "XD")
		}
		proven("all are there", 3)
		a.publish(t, w.without("XC", now()))
		proven("XC has left", 2)
		w.parties["XD"].stop(t, 0)
		proven("XD is away", 1)
	})
}

// Promise: a party that an amendment will remove learns it from its readiness, before that day.
func TestWhoWillLeaveIsNotReady(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		a, c := w.parties["XA"], w.parties["XC"]
		day := now() + hotline.Time(hotline.AmendmentLead.Milliseconds())
		a.publish(t, w.without("XC", day))
		until(t, "the finding at XC", func() bool { return finding(c.nodes[0], "leaving") != nil })
		if finding(c.nodes[0], "leaving").Date != day || finding(a.nodes[0], "leaving") != nil {
			t.Errorf("XC says:\n%s\nXA says:\n%s", c.nodes[0].Ready(), a.nodes[0].Ready())
		}
	})
}

// Promise: once the overlap is over, a party that has left is not paged for what it can no longer
// sign.
func TestPartyThatHasLeftIsNotPagedForItsDuties(t *testing.T) {
	quick.Omit(t, "runs three parties for two virtual hours")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, pages := startWithPagesAtXA(t)
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		alert := w.warn("XB", "XA")
		until(t, "the alert", func() bool { return a.hasDuty(t, alert.ID) })
		a.submit(t, 0, a.Detection(now()))
		next := b.Convention.Convention
		next.Version, next.Previous, next.Parties = 2, b.Convention.Hash, next.Parties[1:]
		next.ValidFrom, next.Overlap = now(), (3 * time.Minute).Milliseconds()
		b.publish(t, hotlinetest.SignConvention(b.Convention, &next, b.Party, c.Party))
		if pages.during(3*time.Minute, hotline.DutyAcknowledge.String()) == nil {
			t.Error("no page during the overlap, in which XA can still acknowledge")
		}
		pages.during(time.Second, "")
		for _, p := range pages.during(2*time.Hour, "") {
			if strings.Contains(p.Summary, hotline.DutyAcknowledge.String()) || strings.Contains(p.Summary, hotline.DutyAssess.String()) {
				t.Errorf("after the overlap: %s", p.Summary)
			}
		}
	})
}
