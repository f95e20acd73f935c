package node

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a leader that may lack entries which its party has signed adds none, because that would
// fork the log.
func TestLeaderThatMayNotSignProposesNothing(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for _, verdict := range []error{nil, hotline.Refuse(hotline.CodeBehind, "a peer holds a longer head")} {
			h := &commandHandler{store: n.Store, docs: n.Docs, roster: n.Roster, log: nodetest.Log,
				maySign: func() error { return verdict }, anchor: func() []byte { return nil }}
			err := h.checkAndAnchorCommand(&ledger.Command{Type: ledger.Submit, Statement: w.A.Detection(nodetest.Now()).Raw})
			if hotline.CodeOf(err) != hotline.CodeOf(verdict) {
				t.Errorf("%v, want %v", err, verdict)
			}
		}
	})
}
