package ready

import (
	"flag"
	"slices"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/generated"
)

var update = flag.Bool("update", false, "rewrite the table of findings in RUNBOOK.md")

// Promise: the runbook explains every code, in the words of its comment.
func TestGeneratedFindings(t *testing.T) {
	meanings := generated.Codes(t, "codes.go")
	for code := range usual {
		if meanings[string(code)] == "" {
			t.Errorf("codes.go has no constant of the type Code for %s", code)
		}
	}
	generated.Check(t, "../../ops/docs/RUNBOOK.md", *update, map[string]string{"findings": meanings.Table()})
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
