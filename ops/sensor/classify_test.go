package sensor

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: a hit keeps the highest severity of its rules, and an odd severity loses no alert.
func TestSeverityOfRulesIsKept(t *testing.T) {
	for severities, want := range map[string]string{"3 1 2": "high", "2": "medium", "4": "low", `"x" null`: ""} {
		var feed string
		for i, n := range strings.Fields(severities) {
			feed += alertLine("2026-01-31T03:31:07.000000+0000", i+1, "198.51.100.77", "203.0.113.60", 443, "ET DOS", `,"severity":`+n)
		}
		h := oneHit(t, read(t, strings.NewReader(feed), territoryXA(t), Options{}), "198.51.100.77")
		if _, got := Classify(&h); got != want {
			t.Errorf("severities %s: %q, want %q", severities, got, want)
		}
	}
}

// Promise: the incident type is the one that IntelMQ or the asking party states, and never a guess.
func TestIncidentTypeIsTheStatedOne(t *testing.T) {
	for want, h := range map[string]*hotline.Hit{
		"brute-force": {Source: SourceIntelMQ, Signatures: []string{"brute-force: ssh", "brute-force"}},
		"":            {Source: SourceIntelMQ, Signatures: []string{"brute-force: ssh", "scanner"}},
		"ddos":        FromInquiry("XB", hotline.ID{}, 1, &hotline.Inquiry{Incident: 17}, territoryXA(t)),
	} {
		if got, _ := Classify(h); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
