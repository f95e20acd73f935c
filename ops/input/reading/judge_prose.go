package reading

import (
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// isSentence reports whether a record comes from running text, such as a mail's first paragraph.
func isSentence(r *assign.Record) bool {
	hasPort := func(e values.End) bool { return e.Port != 0 }
	return r.Wordy && !r.Named && !r.First.HasClock && r.SourcePort == 0 && !slices.ContainsFunc(r.Sources, hasPort) &&
		!slices.ContainsFunc(r.Plain, hasPort) && len(strings.Fields(r.Text)) > len(r.Plain)+2
}

// content says what a text has besides prose.
type content struct {
	addresses bool // anything with an address, if only a list
	records   bool // a record with a time or a role
	times     bool // a record with a time
}

func contentOf(records []*assign.Record) (has content) {
	for _, r := range records {
		timed := r.First.HasClock || r.Exact != nil || r.Unassigned && values.TimeOfDay().MatchString(r.Text)
		if !isSentence(r) && (r.Wordy || !r.Prose) {
			has.addresses = true
			has.records = has.records || timed || r.Unassigned || len(r.Sources)+len(r.Targets) > 0
			has.times = has.times || timed && !r.Prose
		}
	}
	return has
}

// isAround reports whether a record is only prose around the real ones.
func (has content) isAround(r *assign.Record) bool {
	return r.Prose && has.times || isSentence(r) && (has.records || has.addresses && len(r.Sources)+len(r.Targets) == 0)
}

// mayRepeat reports whether a record gives no row if another has its addresses.
func (has content) mayRepeat(r *assign.Record) bool {
	ends := slices.Concat(r.Sources, r.Targets, r.Plain)
	return isSentence(r) && (has.addresses || !r.Logged && r.Day.Month == 0) ||
		has.times && r.First.IsZero() && r.Day.Month == 0 && len(ends) == 1 && ends[0].Port|r.SourcePort|r.TargetPort|r.Port == 0
}

// withMentions adds the rows of sentences, unless they only announce the other rows.
func (j *judge) withMentions(rows, mentions []Row) []Row {
	known := map[string]bool{}
	for _, row := range rows {
		known[correction.Direction(row.Source, row.Target)], known[correction.Direction(row.Source, "")], known[correction.Direction("", row.Target)] = true, true, true
	}
	for _, m := range mentions {
		if known[correction.Direction(m.Source, m.Target)] || m.Guessed&values.GuessedRoles != 0 && known[correction.Direction(m.Target, m.Source)] {
			j.Remarks.Skip(m.Line)
		} else {
			rows, known[correction.Direction(m.Source, m.Target)] = append(rows, m), m.TargetPort == 0
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return a.Line - b.Line })
	return rows
}
