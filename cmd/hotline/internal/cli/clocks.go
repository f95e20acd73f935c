package cli

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/words"
)

// skew returns the whole minutes between two readings of clocks, or 0 if they count as the same.
func skew(a, b hotline.Time) time.Duration {
	if span := (time.Duration(a-b) * time.Millisecond).Abs(); span > hotline.SkewMark {
		return span.Truncate(time.Minute)
	}
	return 0
}

// CompareClocks warns if our log's time is not this machine's. It costs no request, and so cannot
// tell which is wrong.
func (s *Session) CompareClocks(logged hotline.Time) {
	if span := skew(logged, s.Time()); span > 0 {
		b := s.ReaderCodebook()
		fmt.Fprintln(s.Err, b.Say("clocks-differ", "span", b.Length(span), "command", "hotline ready"))
	}
}

// CompareClocksAfter is CompareClocks for the last statement that has just been logged.
func (s *Session) CompareClocksAfter(sent []*words.Sent) {
	for _, x := range slices.Backward(sent) {
		if x.Place != nil && x.Place.Time != 0 && !x.Place.Existing {
			s.CompareClocks(x.Place.Time)
			return
		}
	}
}

// DescribeDrift says that this machine's clock is wrong. It returns "" if the clock agrees with
// the node's, or if the report doubts that one.
func DescribeDrift(b *codebook.Book, drift hotline.Time, r *ready.Report) string {
	if drift == 0 || slices.ContainsFunc(r.Findings, func(f ready.Finding) bool {
		return f.Code == ready.LogTimeAhead || f.Code == ready.ClockJumped || f.Code == "clock-contradicted"
	}) {
		return ""
	}
	return b.Text("console.clock-wrong", "span", words.FormatDuration(time.Duration(drift).Abs()*time.Millisecond))
}
