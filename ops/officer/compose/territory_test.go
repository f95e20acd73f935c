//go:build unix

package compose

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/home"
)

// BenchmarkOwnNetworks measures what a large state's own networks add to the reading of a log.
func BenchmarkOwnNetworks(b *testing.B) {
	const lines = 100_000
	var log strings.Builder
	for i := range lines {
		n := i * 7919 % 20_000
		fmt.Fprintf(&log, `198.18.%d.%d - - [20/Mar/2026:10:%02d:00 +0000] "GET /?q=%x HTTP/1.1" 503 190 "-" "curl"`+"\n", n/200, 1+n%200, i/10_000, i)
	}
	processorTime := func() time.Duration {
		var usage syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for a wrong argument.
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	for _, count := range []int{1, 40_000} {
		settings := new(home.Settings)
		for i := range count {
			settings.Prefixes = append(settings.Prefixes, fmt.Sprintf("10.%d.%d.0/24", i/256, i%256))
		}
		c := Composer{Profile: home.New(settings, nil, nil, time.Now, nil)}
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			before := processorTime()
			for b.Loop() {
				var o reading.FloodOptions
				o.Context = c.ReadingContext(hotline.KindInquiry, 0)
				if l, err := reading.ReadFlood(b.Context(), strings.NewReader(log.String()), o); err != nil || l.Counted != lines {
					b.Fatal(l, err)
				}
			}
			b.ReportMetric((processorTime()-before).Seconds()/float64(b.N), "cpu-s/op")
		})
	}
}
