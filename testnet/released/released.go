// Package released holds the code to the names that all releases have published. Programs rely on
// them, so a line leaves these lists only by a decision that UPGRADING announces.
//
//	names.txt          the exported names of the packages that others may import, with their types
//	flags/PROGRAM.txt  the verbs of a program, and their flags with types and defaults
//	keys/FILE.txt      the keys of a configuration file
//	metrics.txt        the metrics of a node, and their labels
//	routes.txt         the HTTP routes of the daemon, the console and the site for telephones
//
// At a release, run the tests named Released with -released.add, which adds what is new.
//
// Public only for this module.
package released

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var adding = flag.Bool("released.add", false, "add what is new today to the released lists")

// readList returns the lines of a list. With -released.add it first adds the present ones.
func readList(t *testing.T, file string, present func(listed []string) []string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := splitLines(text)
	if !*adding {
		return lines
	}
	lines = append(lines, present(lines)...)
	slices.Sort(lines)
	lines = slices.Compact(lines)
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return lines
}

func splitLines(text []byte) []string {
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}
