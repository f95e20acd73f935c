package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the page for browsers gets one verdict for every outcome, in the report's language. A
// broken rule is not called proven under keys that may be anybody's.
func TestEachOutcomeHasItsBanner(t *testing.T) {
	dir, convention := writeTestExport(t, func(j *hotlinetest.Journal) { // its log has no voters
		j.Send(j.Party.Detection(hotlinetest.Epoch), hotlinetest.Epoch)
	})
	t.Chdir(t.TempDir())
	for want, args := range map[string][]string{
		"broken":    {"report", dir, "--convention", convention.String()},
		"unproven":  {"report", dir},
		"foreign":   {"report", dir, "--convention", strings.Repeat("ab", 32)},
		"unchecked": {"report", dir, "--convention", "x"},
		"refused":   {"dossier", "--check", dir},
	} {
		runCommand(append(args, "--lang", "ar", "--banner", want)...)
		var got banner
		raw, err := os.ReadFile(want)
		if err != nil || json.Unmarshal(raw, &got) != nil || got.Code != want || got.Direction != "rtl" ||
			got.Verdict != codebook.Open(codebook.Arabic).Text(codebook.Key("dossier.verdict-"+want)) {
			t.Errorf("%s: %s, %v", want, raw, err)
		}
	}
}
