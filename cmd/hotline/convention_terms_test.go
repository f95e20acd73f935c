package main

import (
	"strings"
	"testing"

	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a term that lets a FLASH wait longer than an IMMEDIATE draws a warning. No profile does.
func TestTermsInTheWrongOrderDrawAWarning(t *testing.T) {
	for _, profile := range []string{"crisis", "standard"} {
		terms := hotlinetest.Terms(profile)
		if got := doubtfulTerms(&terms); got != nil {
			t.Errorf("%s: %q", profile, got)
		}
		terms.Alert[0] = 100 * 3_600_000
		if got := doubtfulTerms(&terms); len(got) != 1 || !strings.Contains(got[0], "alert.FLASH") {
			t.Errorf("%s: %q", profile, got)
		}
	}
}
