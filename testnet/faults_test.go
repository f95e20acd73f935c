package testnet_test

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/testnet/faults"
	"example.org/hotline/testnet/long"
)

// TestFaults tests every promise of faults.All against real processes. HOTLINE_FAULT_ROUNDS
// sets the rounds of each; "full" means a full run. Without it, reach times only two of its single
// faults. HOTLINE_FAULT_SEED repeats the random choices of a run. With HOTLINE_FAULTS_REQUIRED a
// missing requirement of the machine fails the test.
func TestFaults(t *testing.T) {
	long.Test(t, "starts six processes for each promise and waits for elections")
	for _, f := range faults.All {
		t.Run(f.Name, func(t *testing.T) {
			t.Parallel() // mostly waits for clocks and elections
			if f.Needs != nil {
				if err := f.Needs(); err != nil && os.Getenv("HOTLINE_FAULTS_REQUIRED") == "" {
					t.Skipf("cannot be tried here: %v", err)
				}
			}
			if os.Getenv("HOTLINE_FAULT_ROUNDS") == "" {
				f = faults.Briefly(f)
			}
			err := f.Try(t.Context(),
				faults.Run{Dir: filepath.Join(t.TempDir(), "net"), Rounds: faultRounds(t, &f), Seed: faultSeed(t), Tell: t.Logf})
			if err != nil {
				t.Fatalf("%s: %v", f.Promise, err)
			}
		})
	}
}

// Promise: a node that exits unexpectedly ends the run at once, and the error shows the tail of its
// log.
func TestNodeThatEndsUnaskedBreaksTheRunOff(t *testing.T) {
	long.Test(t, "starts six processes and waits for elections")
	wearing := faults.Repeating("wearing", func(ctx context.Context, x *faults.Trial, _ int) error {
		if err := syscall.Kill(x.XB.Nodes[0].PID(), syscall.SIGKILL); err != nil {
			return err
		}
		return x.AwaitHealthy(ctx)
	})
	err := wearing.Try(t.Context(), faults.Run{Dir: filepath.Join(t.TempDir(), "net"), Rounds: 1, Tell: t.Logf})
	if err == nil || !strings.Contains(err.Error(), "node XB-1 ended (signal: killed)") ||
		strings.Contains(err.Error(), "the time is over") {
		t.Errorf("got %v; want the end of node XB-1, at once", err)
	}
}

// fewRounds is enough to show that a promise is tested at all.
const fewRounds = 2

func faultRounds(t *testing.T, f *faults.Fault) int {
	t.Helper()
	switch s := os.Getenv("HOTLINE_FAULT_ROUNDS"); s {
	case "":
		return min(fewRounds, f.Rounds)
	case "full":
		return f.Rounds
	default:
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 {
			t.Fatalf("HOTLINE_FAULT_ROUNDS=%s: give a number of rounds, or full", s)
		}
		return n
	}
}

func faultSeed(t *testing.T) uint64 {
	t.Helper()
	s := os.Getenv("HOTLINE_FAULT_SEED")
	if s == "" {
		return uint64(time.Now().UnixNano())
	}
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		t.Fatalf("HOTLINE_FAULT_SEED=%s: give a whole number", s)
	}
	return n
}
