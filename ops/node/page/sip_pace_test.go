package page

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	_ "example.org/hotline/testnet/quick"
)

// Promise: the first calls begin at once, urgent ones go before those that have waited longer, and
// none waits without limit.
func TestCallsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var x sipExchange
		var wg sync.WaitGroup
		begun := time.Now()
		start := func(calls int, urgent bool) []time.Duration {
			waits := make([]time.Duration, calls)
			for i := range waits {
				wg.Go(func() {
					_ = x.AwaitTurn(t.Context(), urgent)
					waits[i] = time.Since(begun)
				})
			}
			synctest.Wait()
			return waits
		}
		lesser, urgent := start(50, false), start(turnsAtOnce, true)
		wg.Wait()
		slices.Sort(lesser)
		if lesser[turnsAtOnce-1] != 0 || slices.Max(urgent) != turnLength || lesser[turnsAtOnce] < 2*turnLength ||
			slices.Max(lesser) != maxTurnWait {
			t.Errorf("urgent calls began after %v, the others after %v", urgent, lesser)
		}
	})
}
