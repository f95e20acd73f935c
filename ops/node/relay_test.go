package node_test

import (
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node"
)

// deafSocket drops the datagrams from and to an address while cut is set.
type deafSocket struct {
	net.PacketConn
	peer string
	cut  *atomic.Bool
}

func (s *deafSocket) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := s.PacketConn.ReadFrom(b)
		if err != nil || from.String() != s.peer || !s.cut.Load() {
			return n, from, err
		}
	}
}

func (s *deafSocket) WriteTo(b []byte, to net.Addr) (int, error) {
	if to.String() == s.peer && s.cut.Load() {
		return len(b), nil
	}
	return s.PacketConn.WriteTo(b, to)
}

// startWithoutLine starts every party. While cut is set, no datagram passes between XA and XB.
func (w *network) startWithoutLine(cut *atomic.Bool) {
	w.t.Helper()
	for _, p := range w.parties {
		w.startStopping(p, func(o *node.Options) {
			o.Listen = func(a *net.UDPAddr) (net.PacketConn, error) {
				c, err := listenUDP(w.t, a)
				if p.Code != "XA" {
					return c, err
				}
				return &deafSocket{c, w.parties["XB"].page.Nodes[0].Addr, cut}, err
			}
		})
	}
}

// Promise: while the line between XA and XB is down, a FLASH, its acknowledgement and both receipts
// pass through XC, each within the NextPath timeout plus two seconds. XC signs that it forwarded
// the envelope, and logs none of its content. The test waits for that timeout twice.
func TestStatementsPassThroughAThirdParty(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.NextPath = hotline.Durations{1000, 1000, 1000, 1000}
		w := prepareChanged(t, terms, 1, func(c *hotline.Convention) { c.Suite = hotline.Suite2 }, "XA", "XB", "XC")
		cut := new(atomic.Bool)
		cut.Store(true)
		w.startWithoutLine(cut)
		w.ready()
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		atA, atB := a.watch(t, 0), b.watch(t, 0)
		before, err := c.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
		if err != nil {
			t.Fatal(err)
		}
		st := a.Text(now(), "XB", "through XC", hotlinetest.Precedence(hotline.Flash))
		begun := time.Now()
		a.submit(t, 0, st)
		wait(t, atB, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == st.ID })
		var passedOn hotline.ID
		settled := false
		wait(t, atA, func(e desk.Event) bool { // in either order
			if e.Type == desk.EventReceived && e.Kind == hotline.KindPassedOn {
				passedOn = e.ID
			}
			if e.Type == desk.EventSettled && e.ID == st.ID {
				settled = true
				t.Logf("receipt after %v", time.Since(begun))
			}
			return settled && !passedOn.IsZero()
		})
		re, err := a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: passedOn.String()}})
		if err != nil {
			t.Fatal(err)
		}
		proof, err := hotline.Parse(re.Show.Raw)
		if err != nil {
			t.Fatal(err)
		}
		if body, err := proof.OpenBody(); err != nil || proof.Header.From != "XC" ||
			body.(*hotline.PassedOn).Statement != st.ID || body.(*hotline.PassedOn).To != "XB" {
			t.Errorf("%s signs %+v, %v", proof.Header.From, body, err)
		}
		re, err = a.ask(t, 0, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
		if err != nil || len(re.Show.PassedOn) != 1 || re.Show.PassedOn[0].By != "XC" || re.Show.PassedOn[0].ID != passedOn {
			t.Errorf("the way of the statement is shown as %+v, %v", re, err)
		}
		ack := b.Acknowledgement(now(), st)
		b.submit(t, 0, ack)
		wait(t, atA, func(e desk.Event) bool { return e.Type == desk.EventReceived && e.ID == ack.ID })
		wait(t, atB, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == ack.ID })
		for since, want := range map[hotline.Time]int{0: 1, st.Header.Issued: 1, now() + 3600_000: 0} {
			// An officer can filter the inbox by kind and start time.
			re, err := a.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: 1, Kinds: []hotline.Kind{hotline.KindText}, Since: since}})
			if err != nil || len(re.Inbox.Items) != want || want == 1 && re.Inbox.Items[0].ID != st.ID {
				t.Errorf("texts since %d: %+v, %v", since, re, err)
			}
		}
		after, err := c.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
		if err != nil {
			t.Fatal(err)
		}
		named := func(it desk.InboxItem) bool { return it.ID == st.ID || it.ID == ack.ID }
		if len(before.Inbox.Items) > len(after.Inbox.Items) || slices.ContainsFunc(after.Inbox.Items, named) {
			t.Errorf("the log of XC holds a statement that only passed through: %+v", after.Inbox.Items)
		}
	})
}

// Promise: a FLASH for a party whose line is known to be down goes through a third party without
// waiting for the NextPath timeout, which here is longer than the test may take.
func TestFlashIsRelayedAtOnceWhenTheLineIsDown(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		long := (deadline + time.Minute).Milliseconds()
		terms.NextPath = hotline.Durations{long, long, long, long}
		w := prepare(t, terms, 1, "XA", "XB", "XC")
		cut := new(atomic.Bool)
		cut.Store(true)
		w.startWithoutLine(cut)
		w.ready()
		a := w.parties["XA"]
		atA := a.watch(t, 0)
		st := a.Text(now(), "XB", "through XC", hotlinetest.Precedence(hotline.Flash))
		a.submit(t, 0, st)
		wait(t, atA, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
	})
}

// Promise: a relaying party that swaps, repeats, delays or alters envelopes does no harm. Only the
// addressee's receipt for exactly this statement completes the delivery, and the addressee accepts
// each statement once. An envelope is forwarded by at most one party.
func TestLyingRelayHarmsNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.startBehindTunnels(new(atomic.Int64)) // blocks all datagrams
		w.ready()
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		first, second := a.Text(now(), "XB", "first"), a.Text(now(), "XB", "second")
		a.submit(t, 0, first)
		a.submit(t, 0, second)
		envelope := map[hotline.ID][]byte{}
		for _, v := range a.envelopes(t, desk.OutgoingRequest{To: "XB"}) {
			envelope[v.Statement.ID] = v.Envelope
		}
		waits := func(want ...hotline.ID) {
			t.Helper()
			var got []hotline.ID
			for _, v := range a.envelopes(t, desk.OutgoingRequest{To: "XB", List: true}) {
				got = append(got, v.Statement.ID)
			}
			if len(got) != len(want) || slices.ContainsFunc(want, func(id hotline.ID) bool { return !slices.Contains(got, id) }) {
				t.Errorf("%d statements wait for a receipt, want %d", len(got), len(want))
			}
		}
		through := func(raw []byte) []byte {
			t.Helper()
			answer := b.nodes[0].Carry(t.Context(), "XC", &link.Question{Envelope: raw})
			if answer.Code != "" || len(answer.Envelope) == 0 {
				t.Fatalf("XB answers %+v", answer)
			}
			return answer.Envelope
		}
		receipt := through(envelope[first.ID])
		through(envelope[first.ID]) // repeated
		if answer := a.nodes[0].Carry(t.Context(), "XC", &link.Question{Envelope: receipt}); answer.Code != hotline.CodeMalformed {
			t.Errorf("XA takes receipts as a question: %+v", answer)
		}
		waits(first.ID, second.ID) // each receipt would cost the group a commit
		changed := slices.Clone(receipt)
		changed[len(changed)-1] ^= 1
		a.nodes[0].Relayed(t.Context(), "XB", first.ID, "XC", changed)
		// The relay returns our own envelope as the answer.
		a.nodes[0].Relayed(t.Context(), "XB", first.ID, "XC", envelope[first.ID])
		waits(first.ID, second.ID)
		// Swapped: a valid receipt, but for the other statement.
		a.nodes[0].Relayed(t.Context(), "XB", second.ID, "XC", receipt)
		waits(second.ID)
		a.nodes[0].Relayed(t.Context(), "XB", first.ID, "XC", receipt) // delayed
		waits(second.ID)
		if answer := c.nodes[0].Carry(t.Context(), "XB",
			&link.Question{Envelope: envelope[second.ID]}); answer.Code != hotline.CodeWrongSender {
			t.Errorf("XC passes an envelope of XA on for XB: %+v", answer)
		}
		re, err := b.ask(t, 0, &desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})
		if err != nil || len(re.Inbox.Items) != 1 {
			t.Errorf("the log of XB holds %+v, %v", re.Inbox, err)
		}
	})
}

// Promise: a FLASH passes through XC although XA has replaced the directory that it names, and XB
// has never seen that directory. It does not matter whether XC has.
func TestRelayBringsAnEarlierDirectory(t *testing.T) {
	t.Parallel()
	for name, away := range map[string][]hotline.Party{"XB was away": {"XB"}, "XB and XC were away": {"XB", "XC"}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
				cut := new(atomic.Bool)
				cut.Store(true)
				w.startWithoutLine(cut)
				w.ready()
				for _, code := range away {
					w.parties[code].stop(t, 0)
				}
				a := w.parties["XA"]
				atA := a.watch(t, 0)
				publish := func(number uint64) {
					a.publish(t, a.next(number, func(*hotline.Officer) {}))
					time.Sleep(time.Second) // in which XC takes it, if it is there
				}
				publish(2)
				st := a.Text(now(), "XB", "under directory 2", hotlinetest.Precedence(hotline.Flash))
				a.submit(t, 0, st)
				publish(3)
				publish(4)
				for _, code := range away {
					p := w.parties[code]
					p.nodes[0] = w.start(p.cfgs[0])
				}
				wait(t, atA, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
			})
		})
	}
}
