package codebook

import "time"

// freshFor is the age that a second signature or an inexact clock explains.
const freshFor = 5 * time.Minute

// Age says how long before its arrival a statement is dated, or returns "" if it was fresh.
// Without it, an old warning would read like a fresh one.
func Age(b *Book, age time.Duration) string {
	if age <= freshFor {
		return ""
	}
	return b.Text("attention.age", "span", b.Length(age.Truncate(time.Minute)))
}
