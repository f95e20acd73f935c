package review

import (
	"flag"
	"slices"
	"testing"

	"example.org/hotline/testnet/generated"
)

var update = flag.Bool("update", false, "rewrite the tables of cautions in INTEGRATORS.md")

// Promise: the integrators' manual explains every code in the words of its comment, and lists it
// under what it does to a script.
func TestGeneratedCautions(t *testing.T) {
	groups := map[string]generated.Meanings{"doubts": {}, "refusals": {}, "questions": {}, "notes": {}}
	for code, meaning := range generated.Codes(t, "review.go") {
		groups[groupOf(Code(code))][code] = meaning
	}

	tables := map[string]string{}
	for name, meanings := range groups {
		tables[name] = meanings.Table()
	}
	generated.Check(t, "../../docs/INTEGRATORS.md", *update, tables)
}

func groupOf(code Code) string {
	switch {
	case slices.Contains(Doubts, code):
		return "doubts"
	case code == NotReleasable || code == VictimAddress:
		return "refusals"
	case slices.Contains(notes, code):
		return "notes"
	}
	return "questions"
}
