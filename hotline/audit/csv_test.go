package audit_test

import (
	"bytes"
	"encoding/csv"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
)

// Promise: each table is valid CSV (RFC 4180) with one line for each value, and times in UTC with
// milliseconds.
func TestTablesAreCSV(t *testing.T) {
	t.Parallel()
	w := mixedStory(t)
	r := audited(t, w.at("XA").export(), w.at("XB").export())
	want := map[string]int{"statements": len(all(t, r.Statements())), "chronology": len(all(t, r.Chronology())),
		"verdicts": len(all(t, r.Verdicts())), "observations": len(r.Observations)}
	for _, what := range render.Tables {
		var out bytes.Buffer
		if err := render.WriteCSV(r, &out, what); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(out.String(), "\n"); n != strings.Count(out.String(), "\r\n") || n != want[what]+1 || n < 3 {
			t.Errorf("%s: %d lines, want %d that end with CR LF", what, n, want[what]+1)
		}
		// fails unless all lines have the same number of cells
		lines, err := csv.NewReader(&out).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		stamped := false
		for i, cell := range lines[1] {
			if !regexp.MustCompile(`^20\d\d-`).MatchString(cell) {
				continue
			}
			stamped = true
			if at, err := time.Parse("2006-01-02T15:04:05.000Z", cell); err != nil || at.Location() != time.UTC {
				t.Errorf("%s: %s is %q: %v", what, lines[0][i], cell, err)
			}
		}
		if !stamped {
			t.Errorf("%s bears no time: %q", what, lines[1])
		}
	}
	if err := render.WriteCSV(r, &bytes.Buffer{}, "secrets"); err == nil || !strings.Contains(err.Error(), "statements") {
		t.Errorf("a table that is none: %v", err)
	}
}

// Promise: no text from a party becomes a formula in a spreadsheet.
func TestTablesHoldNoFormula(t *testing.T) {
	t.Parallel()
	hostile := map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(A1)": "'@SUM(A1)", "＝1": "'＝1", "＋1": "'＋1", "－1": "'－1", "＠x": "'＠x",
		"\t=1": "'\t'=1", "\tx": "'\tx", "\r=1": "''=1", "\n=1": "'\n'=1", " =1": "' =1",
		"\u00a0=1": "'\u00a0=1", "\u200b=1": "'\u200b=1", "\ufeff=1": "'\ufeff=1", "'=1": "''=1",
		"x;=1": "x;'=1", "x\n =1": "x\n '=1", "x\t-1": "x\t'-1", "x; y=1": "x; y=1", "it's - 1": "it's - 1",
	}
	r := &audit.Report{}
	given := slices.Sorted(maps.Keys(hostile))
	for _, s := range given {
		r.Observations = append(r.Observations,
			audit.Observation{Class: audit.Terms, Code: audit.Code(s), Section: s, Party: hotline.Party(s), Status: s, Text: s})
	}
	r.Observations = append(r.Observations, audit.Observation{Code: "fork", Text: "two \"trees\", one size\nof = 1"})
	var out bytes.Buffer
	if err := render.WriteCSV(r, &out, "observations"); err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i, text := range given {
		for _, column := range []int{1, 2, 3, 6, 9} {
			if got := lines[i+1][column]; got != hostile[text] {
				t.Errorf("column %d: %q is written as %q, want %q", column, text, got, hostile[text])
			}
		}
	}
	if got := lines[len(lines)-1]; got[9] != "two \"trees\", one size\nof = 1" || got[1] != "fork" {
		t.Errorf("%q is changed", got)
	}
}
