package audit_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"example.org/hotline/hotline/audit"
)

// sortedRows returns the parts of a report as sorted lines: statements, entries, rungs and line
// tests.
func sortedRows(t testing.TB, r *audit.Report) (list []string) {
	for _, s := range all(t, r.Statements()) {
		list = append(list, fmt.Sprintf("%+v", s))
	}
	for _, e := range all(t, r.Chronology()) {
		list = append(list, fmt.Sprintf("entry %d of %s/%d at %d", e.Entry, e.Party, e.Generation, e.Time))
	}
	for _, w := range all(t, r.ReachedRungs()) {
		list = append(list, fmt.Sprintf("rung %d of %s/%d: %s, %s", w.Entry, w.Party, w.Generation, w.Whom, w.Page))
	}
	for _, x := range all(t, r.LineTests()) {
		list = append(list, fmt.Sprintf("test %+v", x))
	}
	slices.Sort(list)
	return list
}

// Promise: from several exports of one log, each entry is reported once, and each statement to each
// addressee with all the evidence of the exports. No count is multiplied, and no receipt seems
// missing that another export shows.
func TestSeveralExportsOfOneLogTellOnce(t *testing.T) {
	t.Parallel()
	skipUnlessLong(t)
	for name, w := range map[string]*world{"three parties": threePartyStory(t), "the line": lineOutageStory(t)} {
		a, b := w.at("XA"), w.at("XB")
		want := sortedRows(t, audited(t, a.export(), b.export()))
		if got := sortedRows(t, audited(t, a.export(), a.pair("XB"), b.export(), b.pair("XA"),
			a.exportOf(a.entries))); !slices.Equal(got, want) {
			t.Errorf("%s: %d lines, want %d", name, len(got), len(want))
		}
		if name == "the line" {
			continue
		}
		key := func(s audit.Statement) string { return s.ID + string(s.To) }
		full := all(t, audited(t, a.export()).Statements())
		parts := all(t, audited(t, a.pair("XB"), a.pair("XC")).Statements())
		for _, list := range [][]audit.Statement{full, parts} {
			slices.SortFunc(list, func(x, y audit.Statement) int { return cmp.Compare(key(x), key(y)) })
		}
		if full = slices.DeleteFunc(full, func(s audit.Statement) bool { return s.To == "" }); !slices.Equal(parts, full) {
			t.Errorf("%d statements by the two parts of the log, %d by the whole", len(parts), len(full))
			for i := range min(len(parts), len(full)) {
				if parts[i] != full[i] {
					t.Fatalf("%+v\n%+v", parts[i], full[i])
				}
			}
		}
	}
}
