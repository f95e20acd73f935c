package node

import (
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: monitoring learns when the rota runs out.
func TestEndOfTheRotaIsMeasured(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		parts := w.Alone()
		n := &Node{store: parts.Store}
		for _, l := range []*hotline.Ladder{w.A.Rungs(1), w.A.Watches(2, nodetest.Now())} {
			parts.Submit(w.A.By(w.A.Header(hotline.KindLadder, nodetest.Now()), l, "A1"))
			if got := n.earliestRotaEnd(); got != l.Until {
				t.Errorf("ladder %d ends at %d, want %d", l.Number, got, l.Until)
			}
		}
	})
}

// Promise: the watchdog gets no sign of life while the ledger hangs. The test runs on real time,
// because virtual time stands still during the wait for a mutex.
func TestHungLedgerIsNotAlive(t *testing.T) {
	s, err := store.Open(t.TempDir(), nodetest.Log, func([]ledger.Effect) {}, func() {})
	nodetest.Must(t, err)
	defer s.Close()
	n := &Node{store: s}
	n.local.handOver.Stuck = n.pulse.Stuck
	var wg sync.WaitGroup
	defer wg.Wait()
	s.View(func(*ledger.State) {
		wg.Go(func() { s.Apply(nil) }) // hangs until this view ends
		for end := time.Now().Add(time.Minute); time.Now().Before(end); {
			alive := make(chan bool, 1)
			wg.Go(func() {
				n.Alive()
				alive <- true
			})
			select {
			case <-alive:
				time.Sleep(10 * time.Millisecond) // Apply may not have begun
			case <-time.After(200 * time.Millisecond):
				return
			}
		}
		t.Error("the node keeps saying that it is alive")
	})
}
