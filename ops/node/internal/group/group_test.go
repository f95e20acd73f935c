package group_test

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a command that Raft commits and the ledger then refuses is reported as refused.
func TestRefusalOfTheLedgerReachesTheProposer(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		g := w.Group(1)[0].Group
		directory := w.B.Directory(2).Raw
		for _, want := range []hotline.Code{"", hotline.CodeOldNumber} {
			err := g.ProposeWithRetry(t.Context(), &ledger.Command{Type: ledger.Document, Document: directory})
			if hotline.CodeOf(err) != want {
				t.Errorf("%v, want %q", err, want)
			}
		}
	})
}
