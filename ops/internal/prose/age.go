package prose

import (
	"time"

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

// ActNow tells the reader of a deadline not to wait for it, because the log's time is ahead.
func ActNow(b *codebook.Book) string {
	return b.Text("finding.log-time-ahead") + " " + b.Text("console.needs-you") + ": " + b.Text("console.nav-now")
}
