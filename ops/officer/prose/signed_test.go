package prose

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// Promise: a text that desks sign and later recognise by its wording never changes, in any
// language. Statements that hold the old wording stay in the logs, and other states' desks keep
// sending it. If this test fails, restore the text, and give the new wording a key of its own.
func TestSignedTextsNeverChange(t *testing.T) {
	released := []codebook.Key{"write.seen-question", "write.seen-some", "write.onward-question",
		"write.restatement", "write.wrongly-lists", "write.refused-further", "write.stop-question",
		"write.adds-traffic", "write.passes-sources", "write.final-words", "write.refused-by", "write.asks-permission",
		"write.disowned-further", "write.passes-back", "console.word-source", "console.word-traffic", "console.word-ongoing",
		"console.word-contained", "console.word-marks-ended", "console.word-leads-to", "write.reason-not-passed",
		"write.not-found-further", "write.replaces-ours", "say.outcome", "say.hit-port"}
	// Outcomes, grounds and confirmations in words are made from these tables.
	tables := []string{"request", "result", "ground", "confirmation"}
	for language, want := range map[codebook.Language]string{
		codebook.Arabic:  "fa6c373a06e70169",
		codebook.Chinese: "2bacd256ea9d215e",
		codebook.English: "fd77d43a8ea32ef6",
		codebook.French:  "ea0d984894beec2b",
		codebook.Russian: "f70560af20d280d7",
		codebook.Spanish: "a3aba763cc8b54e3",
	} {
		b, sum := codebook.Open(language), sha256.New()
		for _, k := range slices.Sorted(slices.Values(b.Keys())) {
			table, _, _ := strings.Cut(string(k), ".")
			isSignedPhrase := language == codebook.English && slices.Contains(Phrases, k)
			if slices.Contains(released, k) || slices.Contains(tables, table) || isSignedPhrase {
				fmt.Fprintf(sum, "%s=%s\n", k, b.Text(k))
			}
		}
		if got := fmt.Sprintf("%.8x", sum.Sum(nil)); got != want {
			t.Errorf("%s: the signed texts have the digest %s, want %s", language, got, want)
		}
	}
}

// Promise: the line by which desks recognise an unfinished admission never changes either.
func TestLineOfAnAdmissionNeverChanges(t *testing.T) {
	if got := English(NotAllFit); got != "Not all statements of the case fit into this admission." {
		t.Error(got)
	}
}

// Promise: neither do the usual options of a question, nor the further lines that desks translate.
func TestOptionsAndNotesNeverChange(t *testing.T) {
	sum := sha256.New()
	for _, l := range codebook.Languages {
		b := codebook.Open(l)
		fmt.Fprintln(sum, UsualOptions(b), b.Text("write.onward-goes-on"), b.Text("write.warn-rows-unread"))
	}
	fmt.Fprintln(sum, English(OtherTime), English(LineTest))
	if got, want := fmt.Sprintf("%.8x", sum.Sum(nil)), "69edb6057fa2f9cb"; got != want {
		t.Errorf("the texts have the digest %s, want %s", got, want)
	}
}
