package ready

import (
	"os"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
)

// Promise: the runbook explains every code.
func TestRunbookExplainsEachCode(t *testing.T) {
	book, err := os.ReadFile("../../ops/docs/RUNBOOK.md")
	if err != nil {
		t.Fatal(err)
	}
	for code := range usual {
		if !strings.Contains(string(book), "\n| `"+string(code)+"` |") {
			t.Errorf("RUNBOOK.md has no row for %s", code)
		}
	}
}

// Promise: the console has a title for every code. The codebook's test asks for its translations.
func TestEachCodeHasATitle(t *testing.T) {
	keys := codebook.Open(codebook.English).Keys()
	for code := range usual {
		if !slices.Contains(keys, codebook.Key("finding."+code)) {
			t.Errorf("the table [finding] in hotline/codebook/text/en.toml lacks %s", code)
		}
	}
}
