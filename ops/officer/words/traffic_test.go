package words_test

import (
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/words"
)

// Promise: a table shows no long period as a moment.
func TestLongPeriodShowsItsEnd(t *testing.T) {
	day := time.Date(2026, 3, 14, 0, 0, 0, 0, time.UTC)
	after := func(d time.Duration) hotline.Time { return hotline.Time(day.Add(d).UnixMilli()) }
	for length, want := range map[time.Duration]string{
		time.Minute:                "2026-03-14 00:00:00",
		24*time.Hour - time.Second: "2026-03-14 00:00:00 – 23:59:59",
		25 * time.Hour:             "2026-03-14 00:00:00 – 2026-03-15 01:00:00",
	} {
		rows := []hotline.TrafficRow{{Source: "192.0.2.1", First: after(0), Last: after(length)}}
		if got := words.NewTrafficTable(hotline.Traffic{Rows: rows}, 1, after(99*time.Hour)).Rows[0].Seen; got != want {
			t.Errorf("%v is shown as %q, want %q", length, got, want)
		}
	}
}
