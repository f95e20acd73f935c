package figures

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/seq"
)

var csvColumns = []string{"status", "first_day", "last_day", "table", "group", "measure", "count", "median_ms",
	"longest_ms", "late", "still_open", "partial", "party", "by", "took_ms", "allowed_ms", "outcome"}

// WriteCSV writes one line for each measure of each group. Its words are codes, in any language.
// The injects and expectations of an exercise follow, with the last five columns for themselves.
func WriteCSV(w io.Writer, f *Figures) error {
	lines := [][]string{csvColumns}
	add := func(p Period, table string, groups ...Group) {
		first, last := p.Days()
		for _, g := range groups {
			for _, m := range slices.Concat(ours, theirs) {
				t := g.Times[m]
				if t.Count == 0 && table != "total" {
					continue
				}
				lines = append(lines, slices.Concat([]string{f.Status.String(), first, last, table, g.Name, string(m)},
					t.csvCells(), []string{strconv.FormatBool(f.IsPartial), "", "", "", "", ""}))
			}
		}
	}
	add(f.Period, "total", Group{Times: f.Times})
	add(f.PeriodBefore, "before", Group{Times: f.Before})
	add(f.Period, "still_open_from_earlier", Group{Times: f.Earlier})
	add(f.Period, "week", f.ByWeek...)
	add(f.Period, "state", f.ByState...)
	add(f.Period, "urgency", f.ByUrgency...)
	add(f.Period, "time_of_day", f.ByTimeOfDay...)
	add(f.Period, "officer", f.ByOfficer...)
	if f.Exercise != nil {
		lines = append(lines, exerciseLines(f)...)
	}

	out := csv.NewWriter(w)
	out.UseCRLF = true
	return out.WriteAll(seq.Map(lines, func(line []string) []string {
		return seq.Map(line, hotline.EscapeSpreadsheetFormulas)
	}))
}

func (t Times) csvCells() []string {
	if t.Count == 0 {
		return []string{"0", "", "", "0", "0"}
	}
	return seq.Map([]int64{int64(t.Count), int64(t.Median), int64(t.Longest), int64(t.Late), int64(t.Open)},
		func(n int64) string { return strconv.FormatInt(n, 10) })
}

func exerciseLines(f *Figures) (lines [][]string) {
	first, last := f.Days()
	add := func(table, step, measure string, own ...string) {
		lines = append(lines, slices.Concat([]string{f.Status.String(), first, last, table, step, measure,
			"", "", "", "", "", strconv.FormatBool(f.IsPartial)}, own))
	}
	millis := func(t hotline.Time, isKnown bool) string {
		if !isKnown {
			return ""
		}
		return strconv.FormatInt(int64(t), 10)
	}

	for _, x := range f.Exercise.Injects {
		outcome := "not-done"
		if x.IsDone {
			outcome = "done"
		} else if x.Appeared == 0 {
			outcome = "not-appeared"
		}
		add("inject", x.Step, "", string(f.Party), x.By, millis(x.Took, x.IsDone), "", outcome)
	}
	for _, x := range f.Exercise.Expectations {
		add("expectation", x.Step, string(x.Is), string(x.Party), x.By, millis(x.Took, x.isDone),
			millis(x.Allowed, x.Allowed != 0), string(x.Outcome))
	}
	return lines
}
