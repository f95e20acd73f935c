//go:build unix

package reading

import (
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
func writeFlood(b *testing.B, header string, lines int, line func(r *rand.Rand, source string, at time.Time) string) string {
	r := rand.New(rand.NewPCG(1, 2))
	var log strings.Builder
	log.WriteString(header)
	for i := range lines {
		n := r.IntN(20_000)
		source := fmt.Sprintf("2001:db8:a::%x", n)
		if n < 10_000 { // The range for benchmarks has room for these.
			source = fmt.Sprintf("198.%d.%d.%d", 18+n%2, n/200, 1+n%200)
		}
		log.WriteString(line(r, source, start.Add(10*time.Minute/time.Duration(lines)*time.Duration(i))))
	}
	name := filepath.Join(b.TempDir(), "flood.log")
	if err := os.WriteFile(name, []byte(log.String()), 0o600); err != nil {
		b.Fatal(err)
	}
	return name
}

func nginxLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`%s - - [%s] "GET /search?q=%x HTTP/1.1" 503 %d "-" "Mozilla/5.0 (X11; Linux x86_64) Chrome/%d.0.0.0"`+"\n",
		source, at.Format("02/Jan/2006:15:04:05 -0700"), r.Uint32(), r.IntN(2000), 100+r.IntN(30))
}

// jsonLine is a line of Caddy, whose JSON GoAccess knows too.
func jsonLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`{"level":"info","ts":%d.%06d,"logger":"http.log.access","msg":"handled request","request":{"remote_ip":%q,`+
		`"remote_port":"%d","client_ip":%[3]q,"proto":"HTTP/1.1","method":"GET","host":"www.example.org","uri":"/%[5]x/page?q=%x",`+
		`"headers":{"User-Agent":["Mozilla/5.0 (X11; Linux x86_64) Chrome/%d.0.0.0"]}},"duration":0.00%d,"size":%d,"status":503}`+"\n",
		at.Unix(), r.IntN(1e6), source, 1024+r.IntN(64000), r.Uint32(), r.Uint32(), 100+r.IntN(30), r.IntN(9999), r.IntN(2000))
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for a wrong argument.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkLogToLists measures the processor time from a file to each state's list, and the most
// heap in use meanwhile. BenchmarkGoAccess is its peer.
func BenchmarkLogToLists(b *testing.B) {
	nfdumpLine := func(r *rand.Rand, source string, at time.Time) string {
		return flow(at, netip.AddrPortFrom(netip.MustParseAddr(source), uint16(1024+r.IntN(64000))),
			netip.AddrPortFrom(victim, 443), "TCP", "......S.")
	}
	for _, lines := range []int{100_000, split.MaxLogLines} {
		b.Run(fmt.Sprint("nginx/", lines), func(b *testing.B) { measure(b, writeFlood(b, "", lines, nginxLine), lines) })
	}
	b.Run("JSON/100000", func(b *testing.B) { measure(b, writeFlood(b, "", 100_000, jsonLine), 100_000) })
	b.Run("nfdump/100000", func(b *testing.B) { measure(b, writeFlood(b, flowHeader, 100_000, nfdumpLine), 100_000) })
}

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
	b.Run("nginx", func(b *testing.B) { measureGoAccess(b, writeFlood(b, "", 100_000, nginxLine), "COMBINED") })
	b.Run("JSON", func(b *testing.B) { measureGoAccess(b, writeFlood(b, "", 100_000, jsonLine), "CADDY") })
}

func measureGoAccess(b *testing.B, name, format string) {
	var used time.Duration
	for b.Loop() {
		cmd := exec.CommandContext(b.Context(), "goaccess", name, "--log-format="+format, "--no-progress", "-o", name+".json")
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, out)
		}
		used += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	b.ReportMetric(used.Seconds()/float64(b.N), "cpu-s/op")
}
