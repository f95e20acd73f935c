package sensor

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

// largeReport is a report of n parts. In a part, ADDR and UUID stand for values of its own.
type largeReport struct {
	name, source, head, part, tail string
	n                              int
	want                           string
}

const (
	stixHead = `{"type":"bundle","id":"bundle--1","objects":[`
	mispHead = `{"Event":{"uuid":"1","info":"List","Attribute":[`
	tooMuch  = "too many objects and addresses"
)

// The first four are as large as real reports get: nearly 60 MiB of parts with the usual fields.
var largeReports = []largeReport{
	{"indicators", SourceSTIX, stixHead, `{"type":"indicator","spec_version":"2.1","id":"indicator--UUID",` +
		`"created":"2026-11-20T10:00:00.000Z","modified":"2026-11-20T10:00:00.000Z","name":"ADDR",` +
		`"indicator_types":["malicious-activity"],"pattern":"[ipv4-addr:value = 'ADDR']","pattern_type":"stix",` +
		`"valid_from":"2026-11-20T10:00:00Z"}`, "]}", 160_000, "160000 events"},
	{"attributes", SourceMISP, mispHead, `{"category":"Network activity","comment":"","deleted":false,` +
		`"disable_correlation":false,"timestamp":"1795168800","to_ids":true,"type":"ip-src","uuid":"UUID","value":"ADDR"}`,
		"]}}", 260_000, "260000 events"},
	{"search", SourceMISP, `{"response":{"Attribute":[`, "{\r\n" + `"event_id":"7","object_id":"0","category":"Network activity",` +
		`"type":"ip-src","to_ids":false,"uuid":"UUID","timestamp":"1795168800","value":"ADDR","Event":{"id":"7",` +
		`"info":"Scanners of this week, as seen by the sensors of our members","uuid":"UUID"}}`, "]}}", 180_000, "180000 omitted"},
	{"file", SourceSTIX, stixHead + `{"type":"artifact","id":"a","payload_bin":"`, strings.Repeat("QUJD", 250), `"}]}`,
		66_000, "0 events"},
	{"addresses", SourceSTIX, stixHead, `{"type":"ipv4-addr","id":"ipv4-addr--UUID","value":"ADDR"}`, "]}", 170_000, "170000 events"},
	{"most addresses", SourceSTIX, stixHead, `{"type":"ipv4-addr","id":"ipv4-addr--UUID","value":"ADDR"}`, "]}", 499_000, "499000 events"},
	{"most attributes", SourceMISP, mispHead, `{"type":"ip-src","uuid":"UUID","value":"ADDR"}`, "]}}", 499_000, "499000 events"},
	{"most events", SourceMISP, "[", `{"info":"UUID","Attribute":[{"type":"ip-src","value":"ADDR"}]}`, "]", 249_000, "249000 events"},
	{"most mentions", SourceSTIX, stixHead + `{"type":"note","id":"n","x":"`, "ADDR", `"}]}`, 499_000, "499000 omitted"},
	{"most pairs", SourceMISP, `{"name":"ddos","Attribute":[`, `{"type":"ip-src","value":"ADDR"},{"type":"ip-dst","value":"1ADDR"}`,
		"]}", 700, "490000 events"},
	{"most problems", SourceSTIX, stixHead + `{"type":"x","id":"x"},`, `"UUID ADDR"`, "]}", 990_000, "0 events"},
}

func (c largeReport) write(w io.Writer) error {
	b := bufio.NewWriter(w)
	separator := c.head
	for i := range c.n {
		part := strings.ReplaceAll(c.part, "ADDR", fmt.Sprintf("10.%d.%d.%d", i>>16, i>>8&255, i&255))
		_, _ = b.WriteString(separator + strings.ReplaceAll(part, "UUID", fmt.Sprintf("%036d", i)))
		separator = ","
	}
	_, _ = b.WriteString(c.tail)
	return b.Flush()
}

const reportVariable = "HOTLINE_TEST_REPORT"

// Promise: a small report within the limits on its JSON, whose objects would not fit into 200 MB,
// is refused before they take as much.
func TestDenseReportStaysWithin200MB(t *testing.T) {
	quick.Omit(t, "reads a large report")
	if source, path, ok := strings.Cut(os.Getenv(reportVariable), ":"); ok {
		readAndPrintPeak(t, source, path)
		return
	}
	hazard.SkipUnderRace(t)
	peak, _ := largeReport{"", SourceSTIX, stixHead, `{"type":"ipv4-addr"}`, "]}", 499_000, tooMuch}.check(t)
	t.Logf("%d MB", peak/1e6)
}

// BenchmarkLargeReport fails unless the largest real reports are read within 200 MB, and denser
// ones within 16 times their size.
func BenchmarkLargeReport(b *testing.B) {
	for _, c := range largeReports {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				peak, used := c.check(b)
				b.ReportMetric(float64(peak)/1e6, "peak-MB")
				b.ReportMetric(used.Seconds(), "cpu-s")
			}
		})
	}
}

// check reads the report in a process of its own, and returns its peak memory and processor time.
func (c largeReport) check(t testing.TB) (peak int, used time.Duration) {
	f, err := os.Create(filepath.Join(t.TempDir(), "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := c.write(f); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0], "-test.run=^TestDenseReportStaysWithin200MB$")
	cmd.Env = append(os.Environ(), reportVariable+"="+c.source+":"+f.Name())
	out, err := cmd.CombinedOutput()
	var kiB int
	_, _ = fmt.Sscan(string(out), &kiB)
	most := int64(hazard.MaxAllocated)
	if size, _ := f.Seek(0, io.SeekCurrent); strings.HasPrefix(c.name, "most ") {
		most = max(most, 16*size)
	}
	if err != nil || kiB == 0 || int64(kiB)*1024 > most || !strings.Contains(string(out), c.want) {
		t.Fatalf("%v, want %q within %d MB: %s", err, c.want, most/1e6, out)
	}
	return kiB * 1024, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

func readAndPrintPeak(t *testing.T, source, path string) {
	debug.SetGCPercent(100)
	debug.SetMemoryLimit(128 << 20) // as in hotline detect
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, refusal := Read(source, f, mustPrefixes(t, "10.0.0.0/8"), Options{})
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Fatal(err)
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	fmt.Printf("%s kB: %d events, %d omitted, %v\n", strings.Fields(peak)[0], r.Events, len(r.Omitted), refusal)
}
