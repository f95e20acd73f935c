package reading

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

// Promise: a note means the rows that had no time and no others, also when they are pasted. Where
// rows were lost on the way, it errs towards doubt.
func TestUndatedNoteMeansItsOwnRows(t *testing.T) {
	row := func(source string) hotline.TrafficRow {
		return hotline.TrafficRow{First: 1772595067000, Source: source, Target: "203.0.113.9"}
	}
	seen, guessed := row("198.51.100.1"), row("198.51.100.2")
	var u values.Undated
	u.Add(guessed)
	rows := []hotline.TrafficRow{seen, guessed}
	notes := u.Notes(rows)
	for name, c := range map[string]struct{ rows, want []hotline.TrafficRow }{
		"whole":      {rows, rows[1:]},
		"first lost": {rows[1:], rows[1:]},
	} {
		lines := slices.Clone(notes)
		for _, r := range c.rows {
			lines = append(lines, r.String())
		}
		read, err := Read(Context{}, strings.Join(lines, "\n"))
		if err != nil {
			t.Fatal(err)
		}
		var got []hotline.TrafficRow
		for _, r := range read.With(values.NoTime) {
			got = append(got, r.TrafficRow)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q marks %v", name, notes, got)
		}
	}
	if bare := (hotline.Traffic{Rows: rows}).WithoutTargets().Rows; !slices.Equal(u.Notes(bare), notes) {
		t.Errorf("without targets the notes are %q, not %q", u.Notes(bare), notes)
	}
}
