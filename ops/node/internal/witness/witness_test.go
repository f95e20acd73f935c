package witness

import (
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a leader whose clock is ahead of the log's time does not fill Raft's log with commands
// that the ledger refuses. The heads are still recorded when their time has come.
func TestRefusedHeadsAreRetriedAfterAPause(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		witness := &Witness{Group: n.Group, Store: n.Store, Log: noLog, MaySign: func() error { return nil },
			Now: func() hotline.Time { return nodetest.Now() + group.Millis(hotline.WitnessInterval) }}
		cosign := func(size uint64, root tlog.Hash, proof ...tlog.Hash) {
			note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XB", 1), Size: size, Root: root}, w.B.Log)
			nodetest.Must(t, err)
			request := tlog.Extension{Old: size - 1, Proof: proof, Note: note}
			n.Commit(&ledger.Command{Type: ledger.Cosign, Peer: "XB", Extension: request.Encode()})
		}
		type outcome struct{ proposed, recorded bool }
		expect := func(when string, want outcome) {
			t.Helper()
			grown, size := n.Store.Grown(), n.Store.Size()
			witness.CommitCosignedHeads(t.Context())
			if got := (outcome{n.Store.Grown() != grown, n.Store.Size() > size}); got != want {
				t.Errorf("%s: got %+v, want %+v", when, got, want)
			}
		}

		first, second := tlog.Hash{1}, tlog.Hash{2}
		cosign(1, first)
		expect("the first head", outcome{proposed: true, recorded: true})
		cosign(2, sha256.Sum256(slices.Concat([]byte{1}, first[:], second[:])), second) // RFC 6962 §2.1
		expect("the second head, too early", outcome{proposed: true})
		expect("right after the refusal", outcome{})
		time.Sleep(hotline.WitnessInterval)
		expect("after the interval", outcome{proposed: true, recorded: true})
	})
}
