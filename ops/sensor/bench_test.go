package sensor

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/quick"
)

// benchSize is the size of the file that the benchmark reads.
const benchSize = 100 << 20

// writeFeed writes an EVE file, the same for each seed.
func writeFeed(path string, size int64, seed uint64, line func(*rand.Rand, time.Time) string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(f, 1<<20)
	r := rand.New(rand.NewPCG(seed, 1))
	at := time.Date(2026, 11, 20, 10, 0, 0, 0, time.UTC)
	for written := int64(0); written < size; {
		at = at.Add(time.Duration(r.IntN(2000)) * time.Microsecond)
		n, err := w.WriteString(line(r, at))
		if err != nil {
			return err
		}
		written += int64(n)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	return f.Close()
}

// feedLine returns a line such as a border sensor's: of a hundred lines some 88 are records of
// flows, names, pages and certificates, ten are alerts, one is statistics, and one is hostile or
// broken.
func feedLine(r *rand.Rand, at time.Time) string {
	stamp, flow := at.Format("2006-01-02T15:04:05.000000-0700"), r.Uint64N(1<<53)
	inside, outside := fmt.Sprintf("198.51.100.%d", r.IntN(256)), fmt.Sprintf("203.0.113.%d", r.IntN(256))
	head := fmt.Sprintf(`{"timestamp":%q,"flow_id":%d,"in_iface":"eth0","event_type":`, stamp, flow)
	ends := fmt.Sprintf(`,"src_ip":%q,"src_port":%d,"dest_ip":%q,"dest_port":%d,"proto":"TCP"`, inside, 1024+r.IntN(60000), outside, []int{22, 25, 53, 80, 443, 502}[r.IntN(6)])
	switch n := r.IntN(100); {
	case n < 40:
		return head + `"flow"` + ends + fmt.Sprintf(`,"app_proto":"tls","flow":{"pkts_toserver":%d,"pkts_toclient":%d,"bytes_toserver":%d,"bytes_toclient":%d,"start":%q,"end":%q,"age":%d,"state":"closed","reason":"timeout","alerted":false},"tcp":{"tcp_flags":"1b","syn":true,"fin":true,"psh":true,"ack":true,"state":"closed"}}`+"\n",
			r.IntN(99), r.IntN(99), r.IntN(9999), r.IntN(99999), stamp, stamp, r.IntN(60))
	case n < 60:
		return head + `"dns"` + ends + fmt.Sprintf(`,"dns":{"type":"query","id":%d,"rrname":"host%d.example.net","rrtype":"A","tx_id":0,"opcode":0}}`+"\n", r.IntN(65536), r.IntN(5000))
	case n < 75:
		return head + `"http"` + ends + fmt.Sprintf(`,"tx_id":0,"http":{"hostname":"www%d.example.org","url":"\/path\/%d","http_user_agent":"Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36","http_method":"GET","protocol":"HTTP/1.1","status":200,"length":%d}}`+"\n", r.IntN(500), r.Uint32(), r.IntN(99999))
	case n < 88:
		return head + `"tls"` + ends + fmt.Sprintf(`,"tls":{"subject":"CN=host%d.example.net","issuerdn":"C=XA, O=Authority, CN=Issuing %d","fingerprint":"%040x","sni":"host.example.net","version":"TLS 1.2","notbefore":%q,"notafter":%q}}`+"\n", r.IntN(900), r.IntN(9), r.Uint64(), stamp, stamp)
	case n < 98:
		return head + `"alert"` + ends + fmt.Sprintf(`,"alert":{"action":"allowed","gid":1,"signature_id":%d,"rev":3,"signature":"ET SCAN Example probe %d","category":"Attempted Information Leak","severity":2},"flow":{"pkts_toserver":1,"bytes_toserver":74,"start":%q},"payload":"%s","stream":0}`+"\n",
			2000000+r.IntN(40), r.IntN(40), stamp, strings.Repeat("QUJD", r.IntN(200)))
	case n < 99:
		return head + `"stats","stats":{"uptime":5,"capture":{"kernel_packets":1,"kernel_drops":0},"decoder":{` + strings.Repeat(`"x":1,`, 200) + `"y":0}}}` + "\n"
	}
	return []string{"not JSON\n", "\n", head + `"alert","event_type":"alert"}` + "\n", head + "\"alert\"" + ends + ",\"alert\":{\"signature\":\"\xff\"}}\n"}[r.IntN(4)]
}

// heapWatch notes the largest heap in use while a file is read through it.
type heapWatch struct {
	io.Reader
	peak   uint64
	sample []metrics.Sample
}

func (h *heapWatch) Read(b []byte) (int, error) {
	metrics.Read(h.sample)
	h.peak = max(h.peak, h.sample[0].Value.Uint64())
	return h.Reader.Read(b)
}

// BenchmarkEVE reads a file of 100 MiB on one core. It reports MB/s, the peak of the heap, and the
// number of lines by outcome.
func BenchmarkEVE(b *testing.B) {
	path := filepath.Join(b.TempDir(), "eve.json")
	if err := writeFeed(path, benchSize, 7, feedLine); err != nil {
		b.Fatal(err)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	territory := territoryXA(b)
	watch := &heapWatch{sample: []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}}
	var report Report
	b.SetBytes(benchSize)
	b.ReportAllocs()
	for b.Loop() {
		f, err := os.Open(path)
		if err != nil {
			b.Fatal(err)
		}
		watch.Reader = f
		if report, err = ReadSuricata(watch, territory, Options{}); err != nil {
			b.Fatal(err)
		}
		if err := f.Close(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(watch.peak)/(1<<20), "peak-heap-MiB")
	for name, n := range map[string]int{"lines": report.Lines, "alerts": report.Events, "skipped": report.Skipped, "broken": report.Broken,
		"merged": report.Merged, "hits": len(report.Hits)} {
		b.ReportMetric(float64(n), name)
	}
}

// noiseLine returns a line of a sensor in a storm: four of five are alerts, from as many sources,
// that never ring; one in ten thousand is an attack by a local host.
func noiseLine(r *rand.Rand, at time.Time) string {
	anywhere := func() string {
		return fmt.Sprintf("%d.%d.%d.%d", 11+r.IntN(80), r.IntN(256), r.IntN(256), r.IntN(256))
	}
	from, to, stamp := anywhere(), fmt.Sprintf("198.51.100.%d", r.IntN(256)), at.Format("2006-01-02T15:04:05.000000-0700")
	switch n := r.IntN(10000); {
	case n == 0:
		from, to = to, from
	case n < 2000:
		to = anywhere()
	case n < 4000:
		return feedLine(r, at)
	}
	return fmt.Sprintf(`{"timestamp":%q,"flow_id":%d,"in_iface":"eth0","event_type":"alert","src_ip":%q,"src_port":%d,"dest_ip":%q,"dest_port":22,"proto":"TCP",`+
		`"alert":{"action":"allowed","gid":1,"signature_id":%d,"signature":"ET SCAN Example probe","category":"Attempted Information Leak"},"payload":"%s"}`+"\n",
		stamp, r.Uint64N(1<<53), from, 1024+r.IntN(60000), to, 2000000+r.IntN(40), strings.Repeat("QUJD", r.IntN(160)))
}

// BenchmarkNoise reads 200 MiB with about 300,000 alerts, once and by tailing, and compares both
// with merely reading the lines.
func BenchmarkNoise(b *testing.B) {
	path := filepath.Join(b.TempDir(), "eve.json")
	if err := writeFeed(path, 2*benchSize, 7, noiseLine); err != nil {
		b.Fatal(err)
	}
	territory := territoryXA(b)
	read := func(b *testing.B, take func(in io.Reader) int) {
		watch := &heapWatch{sample: []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}}
		b.SetBytes(2 * benchSize)
		for b.Loop() {
			f, err := os.Open(path)
			if err != nil {
				b.Fatal(err)
			}
			watch.Reader = f
			b.ReportMetric(float64(take(watch)), "ringing")
			if err := f.Close(); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(watch.peak)/(1<<20), "peak-heap-MiB")
	}
	b.Run("lines", func(b *testing.B) {
		read(b, func(in io.Reader) (n int) {
			if err := new(recordSplitter).forEachRecord(bufio.NewReaderSize(in, MaxLine), func([]byte, bool) {}); err != nil {
				b.Fatal(err)
			}
			return 0
		})
	})
	b.Run("once", func(b *testing.B) {
		read(b, func(in io.Reader) int {
			r, err := ReadSuricata(in, territory, Options{})
			if err != nil {
				b.Fatal(err)
			}
			return len(rings(b, Options{}, r.Hits))
		})
	})
	b.Run("followed", func(b *testing.B) {
		read(b, func(in io.Reader) int { return len(followAll(b, path, in)) })
	})
}

// followAll follows a file to its end and returns the keys of the hits that ring. The probe is read
// once for each part of the file.
func followAll(b testing.TB, path string, probe io.Reader) map[string]bool {
	f, err := OpenFeed(FeedConfig{Source: SourceSuricata, Path: path, State: filepath.Join(b.TempDir(), "state"),
		Territory: territoryXA(b)})
	if err != nil {
		b.Fatal(err)
	}
	defer f.Discard()
	keys, now := map[string]bool{}, time.Date(2026, 11, 20, 12, 0, 0, 0, time.UTC)
	for more := true; more; now = now.Add(time.Second) {
		var hits []hotline.Hit
		if hits, more, err = f.Poll(now); err == nil {
			err = f.Commit(now)
		}
		if err != nil {
			b.Fatal(err)
		}
		for i := range hits {
			keys[hits[i].Key] = true
		}
		_, _ = probe.Read(make([]byte, 1)) // samples the heap
	}
	return keys
}

// Promise: tailing a feed gives the same hits as reading it once, however much noise it has.
func TestFollowedNoiseGivesTheSameHits(t *testing.T) {
	quick.Omit(t, "follows a large file")
	path := filepath.Join(t.TempDir(), "eve.json")
	if err := writeFeed(path, 12<<20, 3, noiseLine); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	want := map[string]bool{}
	for _, h := range rings(t, Options{}, read(t, f, territoryXA(t), Options{}).Hits) {
		want[h.Key] = true
	}
	if got := followAll(t, path, strings.NewReader("")); len(want) == 0 || !maps.Equal(got, want) {
		t.Errorf("%d hits in a followed feed, %d in one reading", len(got), len(want))
	}
}
