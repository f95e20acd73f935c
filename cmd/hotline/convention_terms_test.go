package main

import (
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/rootkey"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a term that lets a FLASH wait longer than an IMMEDIATE draws a warning. No profile does.
func TestTermsInTheWrongOrderDrawAWarning(t *testing.T) {
	for _, profile := range []string{"crisis", "standard"} {
		terms := hotlinetest.Terms(profile)
		if got := rootkey.DoubtfulTerms(&terms); got != nil {
			t.Errorf("%s: %q", profile, got)
		}
		terms.Alert[0] = 100 * 3_600_000
		if got := rootkey.DoubtfulTerms(&terms); len(got) != 1 || !strings.Contains(got[0], "alert.FLASH") {
			t.Errorf("%s: %q", profile, got)
		}
	}
}
