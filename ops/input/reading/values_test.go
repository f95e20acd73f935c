package reading

import (
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

// Promise: a label is found in the emphasis and punctuation of a plain mail.
func TestLabelWithEmphasis(t *testing.T) {
	for _, text := range []string{"TLP: *RED*", "*TLP:* *RED*", "*TLP:*RED", "_TLP:RED_", "TLP–RED", "TLP Level: RED"} {
		if got := values.Label(text); got != hotline.TLPRed {
			t.Errorf("%s: %v", text, got)
		}
	}
}

// Promise: a log without years is read at New Year as at any other midnight, also where the new day
// begins before it does in UTC.
func TestNewYearIsLikeAnyMidnight(t *testing.T) {
	const line = " gw sshd[411]: Failed password for root from 198.51.100.81 port 40001 ssh2"
	for _, month := range []time.Month{time.January, time.July} {
		midnight := time.Date(2027, month, 1, 0, 0, 0, 0, time.UTC)
		before, after := midnight.Add(-2*time.Second), midnight.Add(3*time.Second)
		for _, head := range []string{"", before.Format("#! date 2006-01-02\n"), after.Format("#! date 2006-01-02\n")} {
			for _, hours := range []time.Duration{-13, -1, 0, 11} {
				now := midnight.Add(hours * time.Hour)
				for _, want := range []time.Time{before, after} {
					text := head + want.Format(time.Stamp) + line
					read, err := Read(Context{Now: now}, text)
					if err != nil || len(read.Rows) != 1 {
						t.Fatalf("%q at %v: %+v, %v", text, now, read, err)
					}
					if row := read.Rows[0]; int64(row.First) != want.UnixMilli() {
						t.Errorf("%q at %v: %v", text, now, row.TrafficRow)
					}
				}
			}
		}
	}
}
