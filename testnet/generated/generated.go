// Package generated keeps the tables of documents in step with the code. Start at [Check].
//
// A document marks the place of a table with the lines <!-- generated: NAME --> and <!-- end -->.
// A test of the package that has the facts makes the table, and writes it there if run with
// -update.
package generated

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var block = regexp.MustCompile(`(?s)(<!-- generated: (\w+) -->\n).*?(<!-- end -->)`)

// Check fails the test unless the document at path has these tables, each in the block with its
// name. With update, it writes them there instead. Other blocks stay as they are.
func Check(t testing.TB, path string, update bool, tables map[string]string) {
	t.Helper()
	old, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for name, table := range tables {
		if table == "" {
			t.Fatalf("the table %s is empty", name)
		}
	}

	places := map[string]bool{}
	text := block.ReplaceAllStringFunc(string(old), func(s string) string {
		m := block.FindStringSubmatch(s)
		table, isOurs := tables[m[2]]
		if !isOurs {
			return s
		}
		places[m[2]] = true
		return m[1] + table + m[3]
	})
	if len(places) != len(tables) {
		t.Fatalf("%s has places for %d of %d tables", path, len(places), len(tables))
	}

	if text == string(old) {
		return
	}
	if !update {
		t.Fatalf("a generated table of %s is stale: make your change in the code, and run go test -run %s -update here",
			path, t.Name())
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Prose returns a document without its generated blocks.
func Prose(document string) string { return block.ReplaceAllString(document, "") }

// Header returns the first two lines of a Markdown table.
func Header(titles ...string) string {
	return Row(titles...) + "|" + strings.Repeat("---|", len(titles)) + "\n"
}

// Row returns one line of a Markdown table.
func Row(cells ...string) string {
	line := "|"
	for _, cell := range cells {
		line += " " + strings.ReplaceAll(cell, "|", `\|`) + " |"
	}
	return line + "\n"
}
