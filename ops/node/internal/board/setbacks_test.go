package board

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: if a peer cannot read a statement that it should acknowledge, our officers hear of it
// with that statement's urgency, whatever the peer claims. Other complaints wake nobody.
func TestWhichComplaintsAreSetbacks(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, now := w.Alone(), nodetest.Now()
		urgent := w.A.Text(now, "XB", "words", hotlinetest.Precedence(hotline.Immediate))
		n.Submit(urgent)
		theirs := w.B.Text(now, "XA", "words")
		n.Receive(theirs)
		acknowledgement := w.A.Acknowledgement(now, theirs)
		n.Submit(acknowledgement)
		s := setbacks{store: n.Store}
		for _, c := range []struct {
			name    string
			subject *hotline.Statement
			listed  bool
		}{
			{"an urgent text", urgent, true},
			{"an acknowledgement", acknowledgement, false},
		} {
			entry := n.Receive(w.B.Unreadable(now, c.subject, 1, hotlinetest.Precedence(hotline.Routine)))
			if _, err := n.Store.Accepted(entry); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			x, err := s.setbackAt(entry)
			if err != nil || (x != nil) != c.listed {
				t.Fatalf("%s: %+v, %v", c.name, x, err)
			}
			if c.listed && (x.Subject != c.subject.ID || x.Precedence != c.subject.Header.Precedence) {
				t.Errorf("%s: %+v", c.name, x)
			}
		}
	})
}

// Promise: a node with an incomplete index does not conclude that a statement is absent. It would
// drop a peer's complaint about that statement for good.
func TestIncompleteIndexHidesNoSetback(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		s := setbacks{store: w.Alone().Lagging().Store}
		if _, err := s.statement(hotline.ID{1}); hotline.CodeOf(err) != hotline.CodeBusy {
			t.Errorf("%v, want %s", err, hotline.CodeBusy)
		}
	})
}
