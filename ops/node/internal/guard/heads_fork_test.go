package guard

import (
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/party/recovery"
)

// Promise: each head that a peer shows is checked, also after a newer one that fits.
func TestOlderHeadOfAnotherHistoryStopsSigning(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for _, size := range []uint64{n.Store.Size() - 1, n.Store.Size()} {
			dir := t.TempDir()
			g := startGuard(t, n, dir)
			g.AnswerHello("XB", helloWithHeadOf(t, w, n))
			expectMaySign(t, "after the head that fits", g, "")
			g.AnswerHello("XB", helloWithHead(t, w, size, tlog.Hash{1}))
			g.AnswerHello("XB", helloWithHeadOf(t, w, n))
			expectMaySign(t, "after the other head", g, hotline.CodeBehind)
			expectMaySign(t, "after a restart", startGuard(t, n, dir), hotline.CodeBehind)
		}
	})
}

// Promise: a recovery learns of two histories from any head that shows them, and gets the largest.
func TestRecoverySeesEveryHead(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		size, fitting := n.Store.Size(), helloWithHeadOf(t, w, n)
		other := func(size uint64, root byte) *link.Hello { return helloWithHead(t, w, size, tlog.Hash{root}) }
		for name, c := range map[string]struct {
			ofXB, ofXC []*link.Hello
			diverges   bool
			largest    uint64
		}{
			"one history":                    {[]*link.Hello{fitting, other(size+5, 1)}, []*link.Hello{other(size+5, 1)}, false, size + 5},
			"an older head does not fit":     {[]*link.Hello{fitting, other(size-1, 1), fitting}, nil, true, size},
			"it hides behind a longer one":   {[]*link.Hello{other(size+5, 1), other(size, 1)}, nil, true, size + 5},
			"two roots beyond the log":       {[]*link.Hello{other(size+5, 1), other(size+5, 2)}, nil, true, size + 5},
			"two roots at different parties": {[]*link.Hello{other(size+5, 1)}, []*link.Hello{other(size+5, 2)}, true, size + 5},
		} {
			g := startGuard(t, n, t.TempDir())
			for p, hellos := range map[hotline.Party][]*link.Hello{"XB": c.ofXB, "XC": c.ofXC} {
				for _, h := range hellos {
					g.AnswerHello(p, h)
				}
			}
			r := &recovery.Record{Generation: 1, Heads: map[hotline.Party]*recovery.Head{},
				Backup: &recovery.Head{Generation: 1, Size: size, Root: fitting.Head.Root[:]}}
			g.CopyPeerHeadsTo(r)
			if r.Diverges != c.diverges || r.LargestHead().Size != c.largest {
				t.Errorf("%s: diverges is %t, and the largest head has %d entries", name, r.Diverges, r.LargestHead().Size)
			}
		}
	})
}
