package main

import (
	"context"
	"os"
	"strings"
	"testing"

	"example.org/hotline/testnet/faults"
)

// Promise: a run that somebody interrupts fails, but does not call its promise broken.
func TestInterruptedRunGivesNoVerdict(t *testing.T) {
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	for _, ctx := range []context.Context{t.Context(), stopped} {
		var out strings.Builder
		// No folder can be made below the null device, so the run fails before it starts a node.
		err := new(faultsCommand).runFault(ctx, &out, &faults.Fault{Name: "any"}, os.DevNull)
		if err == nil || strings.Contains(out.String(), "BROKEN") == (ctx == stopped) {
			t.Errorf("with the context's error %v: %v, and the output %q", ctx.Err(), err, &out)
		}
	}
}
