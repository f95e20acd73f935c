package sensors

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/ops/node/internal/confine"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

func TestMain(m *testing.M) {
	confine.Serve(map[string]confine.Parser{Parser: sensor.NewParser()})
	os.Exit(m.Run())
}

// processorTime returns the time used by this process and by its children that have ended.
func processorTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u)
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}

// BenchmarkFeed follows 200 MiB of Suricata's log, of which one line in ten is an alert: in the
// node's process as the floor, and in a confined child.
func BenchmarkFeed(b *testing.B) {
	var feed bytes.Buffer
	for n := 0; feed.Len() < 200<<20; n++ {
		kind, rest := "flow", `"flow":{"pkts_toserver":12,"pkts_toclient":9,"bytes_toserver":1834,"bytes_toclient":40210,`+
			`"age":3,"state":"closed","reason":"timeout"},"tcp":{"tcp_flags":"1b","syn":true,"fin":true,"state":"closed"}`
		if n%10 == 0 {
			kind, rest = "alert", `"alert":{"action":"allowed","signature":"ET SCAN Example","category":"Scan","severity":2}`
		}
		fmt.Fprintf(&feed, `{"timestamp":"2026-11-20T10:00:00.%06d+0000","flow_id":%d,"event_type":%q,"src_ip":"198.51.100.%d",`+
			`"src_port":4000,"dest_ip":"203.0.113.%d","dest_port":502,"proto":"TCP",%s}`+"\n", n, n+1, kind, n%251, n%241, rest)
	}
	path := filepath.Join(b.TempDir(), "eve.json")
	if err := os.WriteFile(path, feed.Bytes(), 0o600); err != nil {
		b.Fatal(err)
	}
	size := feed.Len()
	feed = bytes.Buffer{}
	for _, confined := range []bool{false, true} {
		b.Run(fmt.Sprint("confined=", confined), func(b *testing.B) {
			began := processorTime()
			for b.Loop() {
				tl := &Tailer{Config: &config.Config{Data: b.TempDir(), Territory: config.Territory{Prefixes: []string{"198.51.100.0/24"}},
					Sensors: []config.Sensor{{Name: "border", Kind: "suricata", File: path}}}}
				if confined {
					tl.Confine = func(parser string) *confine.Child {
						return &confine.Child{Parser: parser, Limit: time.Minute, Log: slog.Default()}
					}
				}
				list, _, _, err := openSensorFiles(tl.Config, tl.newProcess)
				if err != nil {
					b.Fatal(err)
				}
				f := list[0]
				stop := f.process.runUntil(b.Context())
				for more := true; more && err == nil; {
					if _, more, err = f.file.Poll(time.Now()); err == nil {
						err = f.file.Commit(time.Now())
					}
				}
				if stop(); err != nil || f.file.Stats().Events == 0 {
					b.Fatal(err, f.file.Stats())
				}
				f.file.Discard()
			}
			b.ReportMetric(float64(b.N*size>>20)/(processorTime()-began).Seconds(), "MiB/cpu-s")
		})
	}
}
