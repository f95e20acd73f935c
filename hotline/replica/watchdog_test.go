package replica

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Promise: a stalled write stops a member only once the others can go on without it. Until then the
// member waits, and says so once.
func TestStalledWriteStopsOnlyADispensableMember(t *testing.T) {
	const write = time.Minute
	for _, dispensableAfter := range []time.Duration{0, write / 2, 2 * write} {
		synctest.Test(t, func(t *testing.T) {
			var journal strings.Builder
			var stopped error
			began := time.Now()
			s := &memberStopper{log: slog.New(slog.NewTextHandler(&journal, nil)),
				dispensable: func(context.Context) bool { return time.Since(began) >= dispensableAfter },
				trip: func(err error) {
					stopped = err
					if time.Since(began) < dispensableAfter {
						t.Error("the member stops while it is needed")
					}
				}}

			err := s.stopIfWriteStalls("a write", 2*time.Second, func() error {
				time.Sleep(write)
				return nil
			})

			if err != nil || errors.Is(stopped, errStalled) != (dispensableAfter < write) {
				t.Errorf("dispensable after %v: the write returns %v, and the member stops with %v", dispensableAfter, err, stopped)
			}
			if n := strings.Count(journal.String(), "level=WARN"); n > 1 || (n == 1) != (dispensableAfter > 0) {
				t.Errorf("dispensable after %v: %s", dispensableAfter, &journal)
			}
		})
	}
}
