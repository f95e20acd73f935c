package node

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: an officer gets an envelope only for a statement of ours, and only for its addressee.
// The reply to a line test gets none, because it would show a broken line as working.
func TestWhichStatementsLeaveInEnvelopes(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, now := w.Alone(), nodetest.Now()
		ours := w.A.Text(now, "XB", "words")
		n.Submit(ours)
		internal := w.A.Detection(now)
		n.Submit(internal)
		theirs := w.B.Text(now, "XA", "words")
		n.Receive(theirs)
		lineTest := w.B.LineTest(now, "XA", 1, 1)
		lineReply := w.A.LineReply(now, lineTest, n.Receive(lineTest)+1)
		n.Submit(lineReply)
		ev := &envelopes{store: n.Store}
		for name, c := range map[string]struct {
			to     hotline.Party
			id     string
			left   bool
			want   hotline.Code
			listed int
		}{
			"all that wait":            {to: "XB", listed: 1},
			"our text":                 {to: "XB", id: ours.ID.String(), listed: 1},
			"a note that it has left":  {to: "XB", id: ours.ID.String(), left: true},
			"to ourselves":             {to: "XA", want: hotline.CodeWrongAddressee},
			"to an unknown party":      {to: "XC", want: hotline.CodeWrongAddressee},
			"an internal statement":    {to: "XB", id: internal.ID.String(), want: hotline.CodeReference},
			"the peer's text":          {to: "XB", id: theirs.ID.String(), want: hotline.CodeReference},
			"the reply to a line test": {to: "XB", id: lineReply.ID.String(), want: hotline.CodeReference},
		} {
			listed := 0
			request := &desk.OutgoingRequest{To: c.to, ID: c.id, Left: c.left, List: true}
			err := ev.serveOutgoingEnvelopes(t.Context(), new(desk.Officer), request, func(*desk.Reply) error {
				listed++
				return nil
			})
			if hotline.CodeOf(err) != c.want || listed != c.listed {
				t.Errorf("%s: %d listed, %v; want %d, %q", name, listed, err, c.listed, c.want)
			}
		}
	})
}

// Promise: a node opens only an envelope that another party of its convention has addressed to it.
func TestWhichEnvelopesAreOpened(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		ev := &envelopes{store: w.Alone().Store}
		ours := w.A.Convention.ID
		for name, c := range map[string]struct {
			convention hotline.ID
			from, to   hotline.Party
			want       hotline.Code
		}{
			"from our peer":         {ours, "XB", "XA", ""},
			"of another convention": {hotline.ID{1}, "XB", "XA", hotline.CodeConvention},
			"our own":               {ours, "XA", "XB", hotline.CodeWrongSender},
			"for a third party":     {ours, "XB", "XC", hotline.CodeWrongAddressee},
			"from a stranger":       {ours, "XC", "XA", hotline.CodeWrongSender},
		} {
			err := ev.checkEnvelopeHeader(&hotline.EnvelopeHead{Convention: c.convention, From: c.from, To: c.to})
			if hotline.CodeOf(err) != c.want {
				t.Errorf("%s: %v, want %q", name, err, c.want)
			}
		}
	})
}

func newRefusalCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "refused"}, []string{"from", "code"})
}

// newTestRelay returns the relay of XA, whose group is one node.
func newTestRelay(t *testing.T, w *nodetest.World) *relay {
	n := w.Group(1)[0]
	refused := newRefusalCounter()
	pr := &prover{store: n.Store, keys: n.Keys(), maySign: func() error { return nil }}
	rv := &receiver{party: "XA", store: n.Store, prover: pr, log: nodetest.Log, now: nodetest.Now,
		refused: refused, group: n.Group, maySign: pr.maySign}
	n.Answer(func(r *group.Request) *group.Reply {
		return rv.commitStatement(t.Context(), r.From, newReceiveCommand(r.Deliver))
	})
	ev := &envelopes{store: n.Store, receiver: rv, group: n.Group,
		retired: guard.RetiredKeys{Party: "XA", Store: n.Store, Group: n.Group},
		unseal:  func(use func(*keys.SealingPrivate) error) error { return use(w.A.Sealing) }}
	return &relay{party: "XA", store: n.Store, envelopes: ev, refused: refused}
}

// Promise: a statement that comes through a third party gets a receipt only if we accept it. If we
// lack the sender's directory, the sender is told to try again.
func TestRelayedStatementIsReceiptedOnlyIfAccepted(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		rl := newTestRelay(t, w)
		now := nodetest.Now()
		for _, c := range []struct {
			name      string
			statement *hotline.Statement
			directory uint64
			want      hotline.Code
		}{
			{"accepted", w.B.Text(now, "XA", "words"), 1, ""},
			{"rejected", w.B.Acknowledgement(now, w.A.Text(now, "XB", "never sent")), 1, hotline.CodeNotOwed},
			{"under an unknown directory", w.B.Text(now, "XA", "other words"), 2, hotline.CodeBusy},
		} {
			w.B.Number = c.directory
			a := rl.Carry(t.Context(), "XC", peerEnvelope(t, w, c.statement))
			if a.Code != c.want || (a.Envelope != nil) != (c.want == "") {
				t.Errorf("%s: %q (%s) and %d bytes, want %q", c.name, a.Code, a.Text, len(a.Envelope), c.want)
			}
		}
	})
}

// peerEnvelope logs a statement at XB, and returns it in an envelope for XA.
func peerEnvelope(t *testing.T, w *nodetest.World, st *hotline.Statement) *link.Question {
	head := hotline.EnvelopeHead{Convention: w.A.Convention.ID, From: "XB", To: "XA",
		Precedence: st.Header.Precedence}
	content := &hotline.EnvelopeContent{Delivery: peerDelivery(w, st)}
	raw, err := hotline.SealEnvelope(head, content, w.A.Sealing.Public())
	nodetest.Must(t, err)
	return &link.Question{Envelope: raw}
}

// peerDelivery logs a statement at XB, and returns it with its tender.
func peerDelivery(w *nodetest.World, st *hotline.Statement) *hotline.Delivery {
	d := w.PeerLog.Send(st, nodetest.Now())
	return &hotline.Delivery{Statement: st.Raw, Sender: d.Sender, Tender: d.Tender}
}

// Promise: a statement in an envelope that needs a later directory is not logged, and the officer
// learns which directory of the sender we hold.
func TestEnvelopeThatNeedsADirectoryNamesOurs(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		ev := newTestRelay(t, w).envelopes
		size := ev.store.Size()
		w.B.Number = 2
		d := peerDelivery(w, w.B.Text(nodetest.Now(), "XA", "words"))
		_, _, err := ev.importDelivery(t.Context(), "XB", d)
		// Only the text has the number.
		if hotline.CodeOf(err) != hotline.CodeNeed || !strings.Contains(err.Error(), "directory 1") {
			t.Errorf("%v, want %s and directory 1", err, hotline.CodeNeed)
		}
		if ev.store.Size() != size {
			t.Error("the statement was logged")
		}
	})
}

// Promise: a party passes an envelope on only if it has chosen to, only straight from the sender,
// and only within that sender's rate.
func TestWhichEnvelopesAreNotPassedOn(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		q := peerEnvelope(t, w, w.B.Text(nodetest.Now(), "XA", "words"))
		for name, c := range map[string]struct {
			line     hotline.Party
			forwards bool
			want     hotline.Code
		}{
			"from another relay":  {"XD", true, hotline.CodeWrongSender},
			"with forwarding off": {"XB", false, hotline.CodeDenied},
			"beyond the rate":     {"XB", true, hotline.CodeBusy},
		} {
			rl := &relay{party: "XC", forwards: c.forwards, refused: newRefusalCounter()} // its rate is 0
			if a := rl.Carry(t.Context(), c.line, q); a.Code != c.want {
				t.Errorf("%s: %+v, want %s", name, a, c.want)
			}
		}
	})
}
