//go:debug randseednop=0

package replica

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/testnet/long"
)

// DESIGN.md describes the seeded search. Seeds run in worker processes, because Raft panics on its
// own goroutines, where a test could not report the seed.

var (
	searchFirst  = flag.Uint64("search.first", 1, "first seed of the search")
	searchSeeds  = flag.Uint64("search.seeds", 0, "number of seeds; 0: a few")
	searchEvents = flag.Int("search.events", 60, "number of events to print for a failed seed")
)

const (
	// searchWorkerVariable makes the test binary a worker, and names its directory.
	searchWorkerVariable = "REPLICA_SEARCH_WORKER"
	// seedsPerWorker limits the memory that the goroutines of crashed members hold.
	seedsPerWorker = 100
	// maxFailures is the number of failed seeds after which the search stops.
	maxFailures = 5
)

// Promise: whatever happens to messages, connections, disks and processes, the group's history is
// linearizable. After the faults every member catches up, and the group commits with any one member
// down.
func TestSearch(t *testing.T) {
	if dir := os.Getenv(searchWorkerVariable); dir != "" {
		runWorker(t, dir)
		return
	}
	count := *searchSeeds
	if count == 0 {
		if count = 10; long.Asked() {
			count = 50
		}
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	s, end := newSearch(t, binary), *searchFirst+count
	for first, failures := *searchFirst, 0; first < end && failures < maxFailures; failures++ {
		f := s.firstFailure(first, end)
		if f == nil {
			break
		}
		t.Errorf("seed %d: %s\nIts last events:\n%sTo repeat it: "+
			"go test ./hotline/replica -run 'TestSearch$' -search.first %[1]d -search.seeds 1 -count 100 -failfast",
			f.seed, f.reason, f.events)
		first = f.seed + 1
	}
	s.logCounts()
}

// search runs seeds in workers, and adds up their figures.
type search struct {
	t         *testing.T
	binary    string
	counts    map[string]int // events by name, of the seeds that passed
	processor time.Duration
}

func newSearch(t *testing.T, binary string) *search {
	return &search{t: t, binary: binary, counts: map[string]int{}}
}

type seedFailure struct {
	seed           uint64
	reason, events string
}

// firstFailure runs the seeds from first up to but excluding end, until one fails.
func (s *search) firstFailure(first, end uint64) *seedFailure {
	for ; first < end; first += seedsPerWorker {
		if f := s.runBatch(first, min(seedsPerWorker, end-first)); f != nil {
			return f
		}
	}
	return nil
}

// runBatch starts one worker. The worker prints the counts of each seed that passes as one line of
// JSON, and keeps the events of its current seed in a file.
func (s *search) runBatch(first, count uint64) *seedFailure {
	dir, err := os.MkdirTemp("/dev/shm", "replica-search") // in memory, a sync costs nothing
	if err != nil {
		dir = s.t.TempDir()
	}
	defer os.RemoveAll(dir)
	worker := exec.CommandContext(s.t.Context(), s.binary, "-test.run=^TestSearch$", "-test.timeout=8m",
		fmt.Sprint("-search.first=", first), fmt.Sprint("-search.seeds=", count))
	// On one processor, goroutines run in nearly the same order each time.
	worker.Env = append(os.Environ(), searchWorkerVariable+"="+dir, "GOMAXPROCS=1", "GOGC=400")
	var stderr bytes.Buffer
	worker.Stderr = &stderr
	stdout, err := worker.Output()
	if worker.ProcessState == nil {
		s.t.Fatal(err)
	}
	s.processor += worker.ProcessState.UserTime() + worker.ProcessState.SystemTime()
	seed := first
	for line := range bytes.Lines(stdout) {
		var counts map[string]int
		if json.Unmarshal(line, &counts) != nil {
			stderr.Write(line)
			continue
		}
		for event, n := range counts {
			s.counts[event] += n
		}
		seed++
	}
	if err == nil && seed == first+count {
		return nil
	}
	// missing if the worker failed before its first seed
	trace, _ := os.ReadFile(filepath.Join(dir, "trace"))
	events := slices.Collect(strings.Lines(string(trace)))
	events = events[max(0, len(events)-*searchEvents):]
	return &seedFailure{seed, strings.TrimSpace(stderr.String()), strings.Join(events, "")}
}

func (s *search) logCounts() {
	var table strings.Builder
	for _, event := range slices.Sorted(maps.Keys(s.counts)) {
		fmt.Fprintf(&table, "\n%10d %s", s.counts[event], event)
	}
	passed := s.counts["seed"]
	s.t.Logf("%d seeds passed, in %v of processor time each:%s", passed,
		(s.processor / time.Duration(max(passed, 1))).Round(time.Millisecond), &table)
}

// runWorker runs seeds one after another, and exits at the first failure.
func runWorker(t *testing.T, dir string) {
	for seed := *searchFirst; seed < *searchFirst+*searchSeeds; seed++ {
		trace, err := os.Create(filepath.Join(dir, "trace"))
		if err != nil {
			t.Fatal(err)
		}
		s := &simulation{seed: seed, dir: filepath.Join(dir, "nodes"), trace: trace, logger: traceLogger(trace),
			counts: map[string]int{}, abort: func(reason string) {
				fmt.Fprintln(os.Stderr, reason)
				os.Exit(1)
			}}
		//lint:ignore SA1019 Raft draws its timeouts from the global source
		rand.Seed(int64(seed))
		runInBubble(t, s.run)
		err = errors.Join(trace.Close(), os.RemoveAll(s.dir), json.NewEncoder(os.Stdout).Encode(s.counts))
		if err != nil {
			t.Fatal(err)
		}
	}
}

// runInBubble runs f in virtual time. It tolerates goroutines that are still blocked afterwards,
// because Raft leaves requests unanswered when it shuts down.
func runInBubble(t *testing.T, f func()) {
	finished := false
	defer func() {
		if finished {
			_ = recover()
		}
	}()
	synctest.Test(t, func(*testing.T) {
		f()
		time.Sleep(time.Minute) // lets the goroutines that wait for a timeout end
		finished = true
	})
}

// traceLogger adds Raft's log to the events if REPLICA_TEST_LOG is set.
func traceLogger(trace io.Writer) *slog.Logger {
	if os.Getenv("REPLICA_TEST_LOG") == "" {
		return nil
	}
	return slog.New(slog.NewTextHandler(trace, nil))
}
