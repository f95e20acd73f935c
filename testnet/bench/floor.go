package bench

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// floorBytes is the message size in the baseline measurements: that of a small statement.
const floorBytes = 600

// measureUnavoidableCosts measures the baseline: costs that no design can avoid on this machine.
// Each repeat yields the median of its samples.
func (b *runner) measureUnavoidableCosts(ctx context.Context) error {
	b.logf("the floor of this machine")
	own, err := readProcessUsage(os.Getpid())
	if err != nil {
		return err
	}
	b.addMachineBaseline("memory", "MiB", 1, []float64{toMebibytes(own.resident)})
	for _, part := range []struct {
		name  string
		count int
		take  func(ctx context.Context, n int) ([]float64, error)
	}{
		{"append and fdatasync", b.count.syncs, b.timeSyncs},
		{"Ed25519 sign", b.count.signatures, b.timeSigning},
		{"Ed25519 verify", b.count.signatures, b.timeSignatureVerification},
		{"UDP round trip", b.count.trips, b.timeUDPRoundTrips},
		{"QUIC round trip", b.count.trips, b.timeQUICRoundTrips},
		{restingTrip, b.count.syncs, b.timeIdleRoundTrips},
	} {
		var medians []float64
		for range b.opt.Repeats {
			each, err := part.take(ctx, part.count)
			if err != nil {
				return fmt.Errorf("floor, %s: %w", part.name, err)
			}
			medians = append(medians, quantile(each, 0.5))
		}
		b.addMachineBaseline(part.name, "us", part.count, medians)
	}
	var rates, starts []float64
	for range b.opt.Repeats {
		rate, err := measureVerifyRate(b.count.signatures)
		if err != nil {
			return err
		}
		start, err := b.timeProcessStart(ctx)
		if err != nil {
			return err
		}
		rates, starts = append(rates, rate), append(starts, start)
	}
	b.addMachineBaseline("Ed25519 verify on all cores", "1/s", b.count.signatures, rates)
	b.addMachineBaseline("start of a process", "ms", 1, starts)
	return nil
}

func (b *runner) addMachineBaseline(name, unit string, samplesPerValue int, values []float64) {
	b.floor[name] = b.add("floor: "+name, unit, samplesPerValue, values).Median
}

// timeRuns measures n runs of f in microseconds, and sleeps for rest before each.
func timeRuns(ctx context.Context, n int, rest time.Duration, f func() error) ([]float64, error) {
	list := make([]float64, 0, n)
	for range n {
		if rest > 0 {
			timing.Sleep(ctx, rest)
		}
		began := time.Now()
		if err := f(); err != nil {
			return nil, err
		}
		list = append(list, toMicroseconds(time.Since(began)))
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}
	return list, nil
}

func (b *runner) timeSyncs(ctx context.Context, n int) (list []float64, err error) {
	f, err := os.CreateTemp(b.opt.Dir, "floor-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	block := make([]byte, floorBytes)
	return timeRuns(ctx, n, 0, func() error {
		if _, err := f.Write(block); err != nil {
			return err
		}
		return syncData(f)
	})
}

func (b *runner) timeSigning(ctx context.Context, n int) ([]float64, error) {
	key, err := keys.Generate(keys.Ed25519)
	if err != nil {
		return nil, err
	}
	return timeRuns(ctx, n, 0, func() error {
		_, err := key.Sign(make([]byte, floorBytes))
		return err
	})
}

// newSampleSignature returns a signature with its message and key. It uses the standard library, so
// that our faster verification does not lower the baseline.
func newSampleSignature() (key ed25519.PublicKey, msg, sig []byte, err error) {
	key, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, nil, nil, err
	}
	msg = make([]byte, floorBytes)
	return key, msg, ed25519.Sign(private, msg), nil
}

var errFloor = errors.New("the library refuses its own signature")

func (b *runner) timeSignatureVerification(ctx context.Context, runs int) (micros []float64, err error) {
	key, msg, sig, err := newSampleSignature()
	if err != nil {
		return nil, err
	}
	return timeRuns(ctx, runs, 0, func() error {
		if !ed25519.Verify(key, msg, sig) {
			return errFloor
		}
		return nil
	})
}

// measureVerifyRate returns the number of signatures that all cores together verify in a second.
func measureVerifyRate(n int) (float64, error) {
	key, msg, sig, err := newSampleSignature()
	if err != nil {
		return 0, err
	}
	workers := runtime.GOMAXPROCS(0)
	began := time.Now()
	err = network.ForEachConcurrently(context.Background(), workers, workers, func(context.Context, int) error {
		for range n {
			if !ed25519.Verify(key, msg, sig) {
				return errFloor
			}
		}
		return nil
	})
	return float64(workers*n) / time.Since(began).Seconds(), err
}

// timeProcessStart returns the time for a node's program to start, and to end again because its
// configuration is missing.
func (b *runner) timeProcessStart(ctx context.Context) (float64, error) {
	args := append(slices.Clone(b.opt.Program[1:]), filepath.Join(b.opt.Dir, "no such file"))
	began := time.Now()
	err := exec.CommandContext(ctx, b.opt.Program[0], args...).Run()
	took := time.Since(began)
	if !errors.As(err, new(*exec.ExitError)) {
		return 0, fmt.Errorf("start of a node without configuration: %w", err)
	}
	return ToMilliseconds(took), nil
}

func (b *runner) timeUDPRoundTrips(ctx context.Context, n int) ([]float64, error) {
	far, err := net.ListenUDP("udp", network.Loopback)
	if err != nil {
		return nil, err
	}
	var wg sync.WaitGroup
	wg.Go(func() { // the goroutine ends when the echoing socket is closed
		buf := make([]byte, floorBytes)
		for {
			got, from, err := far.ReadFromUDP(buf)
			if err != nil {
				return
			}
			_, _ = far.WriteToUDP(buf[:got], from) // without an echo the client reports the loss
		}
	})
	defer wg.Wait()
	defer far.Close()
	near, err := net.DialUDP("udp", nil, far.LocalAddr().(*net.UDPAddr))
	if err != nil {
		return nil, err
	}
	defer near.Close()
	buf := make([]byte, floorBytes)
	return timeRuns(ctx, n, 0, func() error {
		// setting a deadline fails only on a closed socket
		_ = near.SetDeadline(time.Now().Add(network.WaitLimit))
		if _, err := near.Write(buf); err != nil {
			return err
		}
		_, err := near.Read(buf)
		return err
	})
}

// operationCounts counts the sequential steps on a statement's critical path, from the officer's
// request to the committed receipt.
type operationCounts struct{ syncs, signs, verifies, trips int }

// The critical path of one statement. Signed: tender and receipt. Verified: the statement by both
// sides, the tender by the receiver, the receipt by the sender. Round trips: the officer's, the one
// between the parties, and in groups one for each of the three commits.
//
// floorOfGroups counts four syncs: the statement, its reception, and the receipt on leader and
// follower. In fact there are six in sequence, since Raft's leader writes before it sends; the
// ratio shows this cost.
//
// These round trips are between goroutines of one busy process, whereas nodes sleep until a message
// arrives. restingTrip measures that case, and addLoadResults reports it as well.
var (
	floorOfGroups  = operationCounts{syncs: 4, signs: 2, verifies: 4, trips: 5}
	floorOfSingles = operationCounts{syncs: 3, signs: 2, verifies: 4, trips: 2}
)

// totalSignatureMicros returns the processor time of a statement's signatures, in microseconds.
func (b *runner) totalSignatureMicros(ops operationCounts) float64 {
	return float64(ops.signs)*b.floor["Ed25519 sign"] + float64(ops.verifies)*b.floor["Ed25519 verify"]
}

// criticalPathTime describes a statement's critical path, and returns its least possible duration
// in microseconds. roundTripBaseline names the baseline measurement to use for each round trip.
func (b *runner) criticalPathTime(ops operationCounts, roundTripBaseline string) (description string, micros float64) {
	return fmt.Sprintf("%d syncs, %d signatures made, %d verified, %d times %s", ops.syncs, ops.signs,
			ops.verifies, ops.trips, roundTripBaseline),
		float64(ops.syncs)*b.floor["append and fdatasync"] + b.totalSignatureMicros(ops) +
			float64(ops.trips)*b.floor[roundTripBaseline]
}
