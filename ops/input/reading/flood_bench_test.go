//go:build unix

package reading

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
)

// writeFlood writes a log of ten minutes in which 20,000 sources take part.
func writeFlood(b *testing.B, kind benchLog, lines int) string {
	r := rand.New(rand.NewPCG(1, 2))
	var log strings.Builder
	log.WriteString(kind.header)
	for i := range lines {
		n := r.IntN(20_000)
		source := fmt.Sprintf("2001:db8:a::%x", n)
		if n < 10_000 { // The range for benchmarks has room for these.
			source = fmt.Sprintf("198.%d.%d.%d", 18+n%2, n/200, 1+n%200)
		}
		log.WriteString(kind.line(r, source, start.Add(10*time.Minute/time.Duration(lines)*time.Duration(i))))
	}
	name := filepath.Join(b.TempDir(), "flood.log")
	if err := os.WriteFile(name, []byte(log.String()), 0o600); err != nil {
		b.Fatal(err)
	}
	return name
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for a wrong argument.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkLogToLists measures the processor time from a file to each state's list, and the most
// heap in use meanwhile. BenchmarkGoAccess is its peer.
func BenchmarkLogToLists(b *testing.B) {
	for _, kind := range benchLogs {
		for _, lines := range benchSizes {
			b.Run(fmt.Sprint(kind.name, "/", lines), func(b *testing.B) { measure(b, writeFlood(b, kind, lines), lines) })
		}
	}
	b.Run(fmt.Sprint("nginx/", split.MaxLogLines), func(b *testing.B) {
		measure(b, writeFlood(b, benchLogs[0], split.MaxLogLines), split.MaxLogLines)
	})
}

var benchSizes = []int{2_000, 100_000}

func measure(b *testing.B, name string, lines int) {
	var peak uint64
	noteHeap := func(int, int64) {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		peak = max(peak, m.HeapInuse)
	}
	o, lists := options(correction.SetZone("UTC")), owners()
	o.Progress = noteHeap
	lists.Of = func(a netip.Addr) []hotline.Party {
		return []hotline.Party{hotline.Party([]byte{'X', 'C' + a.As16()[15]%20})}
	}
	runtime.GC()
	before := processorTime()
	for b.Loop() {
		file, err := os.Open(name)
		if err != nil {
			b.Fatal(err)
		}
		l, err := ReadFlood(b.Context(), file, o)
		file.Close()
		if err != nil {
			b.Fatal(err)
		}
		var listed uint64
		for _, state := range splitOf(b, l, 1, lists).States {
			FormatList(state.Sources.Rows())
			listed += state.Sources.Count()
		}
		noteHeap(0, 0)
		expect(b, "events in the lists", listed, uint64(lines))
	}
	b.ReportMetric((processorTime()-before).Seconds()/float64(b.N), "cpu-s/op")
	b.ReportMetric(float64(peak)/(1<<20), "heap-MiB")
}

func BenchmarkGoAccess(b *testing.B) {
	if _, err := exec.LookPath("goaccess"); err != nil {
		b.Skip("goaccess is not on PATH")
	}
	for _, kind := range benchLogs {
		for _, lines := range benchSizes {
			b.Run(fmt.Sprint(kind.name, "/", lines), func(b *testing.B) { measureGoAccess(b, kind, lines) })
		}
	}
}

func measureGoAccess(b *testing.B, kind benchLog, lines int) {
	name := writeFlood(b, kind, lines)
	args := []string{name, "--no-progress", "-o", name + ".json", "--log-format=" + kind.format}
	if kind.date != "" {
		args = append(args, "--date-format="+kind.date, "--time-format="+kind.clock)
	}

	var used time.Duration
	for b.Loop() {
		cmd := exec.CommandContext(b.Context(), "goaccess", args...)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out)
		}
		used += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(used.Seconds()/float64(b.N), "cpu-s/op")

	var report struct {
		General struct {
			Valid int `json:"valid_requests"`
		}
	}
	text, err := os.ReadFile(name + ".json")
	if err := cmp.Or(err, json.Unmarshal(text, &report)); err != nil {
		b.Fatal(err)
	}
	expect(b, "lines that GoAccess has read", report.General.Valid, lines)
}
