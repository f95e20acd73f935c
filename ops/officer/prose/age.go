package prose

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// freshFor is the age that a second signature or an inexact clock explains.
const freshFor = 5 * time.Minute

// Age says how long before its arrival a statement is dated, or returns "" if it was fresh.
// Without it, an old warning would read like a fresh one.
func Age(b *codebook.Book, age time.Duration) string {
	if age <= freshFor {
		return ""
	}
	return b.Text("attention.age", "span", b.Length(age.Truncate(time.Minute)))
}

// LogAhead reports whether a time of the log lies in the future by its node's clock. An older node
// states no clock, which is then 0.
func LogAhead(logged, clock hotline.Time) bool {
	return clock != 0 && logged-clock > hotline.Time(hotline.SkewMark.Milliseconds())
}
