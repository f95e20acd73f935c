package compose

import (
	"net/netip"
	"reflect"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// Audience decides which readers of a statement may see each target.
type Audience struct {
	Case   *history.Case
	Owners *history.Owners
	// Victims holds the addresses that the case or Traffic names as a victim's, sorted.
	Victims []netip.Addr
	// Traffic holds all observations that were entered or inherited, whoever may see them.
	Traffic hotline.Traffic
	// Meant is set if the officer entered the observations for these readers, or if we are the
	// victim. A reader may then also see targets that no party claims, and our own.
	Meant bool
}

// NewAudience returns the audience of a statement with observations t. It adds to o what the case
// says of the owners.
func NewAudience(c *history.Case, o *history.Owners, t hotline.Traffic) *Audience {
	victims := slices.Concat(c.Victims(o), history.Targets(nil, t.Rows))
	slices.SortFunc(victims, netip.Addr.Compare)
	return &Audience{Case: c, Owners: o, Victims: slices.Compact(victims), Traffic: t}
}

// maySee reports whether a target may go to p, if p is the only reader.
func (a *Audience) maySee(p hotline.Party, addr netip.Addr, meant bool) bool {
	owners := a.Owners.Of(addr)
	return a.Owners.Only(addr, p) || meant && (len(owners) == 0 && a.Owners.KnowsAllBut(p) || slices.Contains(owners, a.Case.Self))
}

// TrafficFor returns the observations for some readers. A row goes whole if one of them may see its
// target. If the target may be a reader's, and no list decides that, the row goes without it: a
// warning must not lose its sources because a list is missing.
func (a *Audience) TrafficFor(readers ...hotline.Party) hotline.Traffic {
	visible := func(target netip.Addr) bool {
		return slices.ContainsFunc(readers, func(p hotline.Party) bool { return a.maySee(p, target, a.Meant) })
	}
	undecided := func(target netip.Addr) bool {
		owners := a.Owners.Of(target)
		return !visible(target) && (len(owners) == 0 ||
			slices.ContainsFunc(readers, func(p hotline.Party) bool { return slices.Contains(owners, p) }))
	}
	t := FilterByTarget(a.Traffic, func(target netip.Addr) bool { return visible(target) || undecided(target) })
	// Rows may differ only in their targets, and an earlier statement may hold one without its
	// target that can now go whole.
	listed := FilterByTarget(t, visible)
	listed.Rows = slices.DeleteFunc(listed.Rows, func(row hotline.TrafficRow) bool { return row.Target == "" })
	said := listed.WithoutTargets().Rows
	var rows []hotline.TrafficRow
	for _, row := range t.Rows {
		if row.Target == "" || !visible(history.Addr(row.Target)) {
			if row.Target = ""; row.Source == "" || slices.Contains(said, row) {
				continue
			}
			said = append(said, row)
		}
		rows = append(rows, row)
	}
	t.Rows = rows
	return t
}

// withSourcesOf adds to t each of the entered rows that has a source of p's which t lacks, without
// its target. A proxy's log has another state's server there, and p must still learn whom to stop.
func (a *Audience) withSourcesOf(p hotline.Party, t, entered hotline.Traffic) hotline.Traffic {
	has := map[string]bool{}
	for _, row := range t.Rows {
		has[row.Source] = true
	}
	for _, row := range entered.Rows {
		if !has[row.Source] && a.Owners.Only(history.Addr(row.Source), p) {
			has[row.Source] = true
			row.Target = ""
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

// Groups divides readers into those who can share a statement: each victim alone, then all others.
func (a *Audience) Groups(readers []hotline.Party) (groups [][]hotline.Party) {
	var others []hotline.Party
	for _, p := range readers {
		if a.TrafficFor(p).HasTargets() {
			groups = append(groups, []hotline.Party{p})
		} else {
			others = append(others, p)
		}
	}
	if others != nil {
		groups = append(groups, others)
	}
	return groups
}

// Redact removes other parties' victims from all fields of a body that has no observations yet, and
// returns the addresses that it found. meant is set if the officer wrote the body for just these
// readers.
func (a *Audience) Redact(b hotline.Body, readers []hotline.Party, meant bool) (removed []string) {
	x := &redactor{sources: a.Case.Sources(a.Traffic.Rows...)}
	for _, addr := range a.Victims {
		if !a.Case.IsController(addr) && !a.Owners.Only(addr, a.Case.Self) &&
			(len(readers) > 1 || !a.maySee(readers[0], addr, meant)) {
			x.hide = append(x.hide, addr)
		}
	}
	x.redactValue(reflect.ValueOf(b))
	return x.found
}

// FilterByTarget returns the observations that have no target, or whose target keep accepts. If it
// removes any, the count of omitted observations goes too: it may be that of another's rows.
func FilterByTarget(t hotline.Traffic, keep func(target netip.Addr) bool) hotline.Traffic {
	had := len(t.Rows)
	t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), func(r hotline.TrafficRow) bool {
		return r.Target != "" && !keep(history.Addr(r.Target))
	})
	if len(t.Rows) < had {
		t.Omitted = 0
	}
	return t
}

// orderInTurns orders rows so that each key has one before any has a second. A cut at the end of
// the list then loses as few keys as it can.
func orderInTurns(rows []hotline.TrafficRow, key func(hotline.TrafficRow) string) []hotline.TrafficRow {
	var turns [][]hotline.TrafficRow
	seen := map[string]int{}
	for _, row := range rows {
		k := key(row)
		if seen[k] == len(turns) {
			turns = append(turns, nil)
		}
		turns[seen[k]] = append(turns[seen[k]], row)
		seen[k]++
	}
	return slices.Concat(turns...)
}

// SampleRows returns the rows that a statement has room for, and counts the others. Each target
// gets a row before any gets a second, and then each source does.
func SampleRows(rows []hotline.TrafficRow, room int) hotline.Traffic {
	fit := min(len(rows), room)
	return hotline.Traffic{Rows: orderByEnds(rows)[:fit:fit], Omitted: uint64(len(rows) - fit)}
}

// orderByEnds orders rows so that a cut at the end loses as few targets, and then sources, as it
// can.
func orderByEnds(rows []hotline.TrafficRow) []hotline.TrafficRow {
	rows = orderInTurns(rows, func(row hotline.TrafficRow) string { return row.Source })
	rows = orderInTurns(rows, func(row hotline.TrafficRow) string { return row.Target })

	ordered := make([]hotline.TrafficRow, 0, len(rows))
	hasSource, hasTarget := map[string]bool{}, map[string]bool{}
	take := func(wanted func(hotline.TrafficRow) bool) {
		rest := rows[:0]
		for _, row := range rows {
			if !wanted(row) {
				rest = append(rest, row)
				continue
			}
			ordered = append(ordered, row)
			hasSource[row.Source], hasTarget[row.Target] = true, true
		}
		rows = rest
	}
	take(func(row hotline.TrafficRow) bool { return !hasTarget[row.Target] && !hasSource[row.Source] })
	take(func(row hotline.TrafficRow) bool { return !hasTarget[row.Target] })
	take(func(row hotline.TrafficRow) bool { return !hasSource[row.Source] })
	return append(ordered, rows...)
}

// alertTraffic returns the observations for an alert: those of each addressee's own assessment. An
// assessment for several parties has no targets, so the detection supplies them. It also does so if
// the officer assigns targets anew.
func alertTraffic(c *history.Case, to []hotline.Party, assigns bool) (t hotline.Traffic) {
	for _, p := range to {
		rows := c.Traffic
		if own := c.AssessmentFor(p); own != nil {
			rows = hotline.TrafficOf(own.Body)
			shared := len(own.Statement.Header.Notify) > 1 && (len(rows.Rows) > 0 || rows.Omitted > 0)
			if assigns && rows.HasTargets() {
				rows = MergeSamples(rows, c.Traffic)
			} else if (shared || assigns) && c.Traffic.HasTargets() {
				rows = c.Traffic
			}
		}
		t = MergeSamples(t, rows)
	}
	return t
}

// alertSource returns the body whose facts an alert inherits. An alert to a victim with an
// assessment of its own takes that one, since the newest may describe another victim.
func alertSource(c *history.Case, to []hotline.Party, newest hotline.Body) hotline.Body {
	perVictim := slices.ContainsFunc(c.Assessments(), func(e *history.Entry) bool {
		return hotline.TrafficOf(e.Body).HasTargets()
	})
	if own := c.AssessmentFor(to...); own != nil && perVictim {
		return own.Body
	}
	return newest
}

// followUpTraffic returns the earlier rows of a report with the added ones. Where not all may fit,
// the added ones come first: the reader has the others already.
func followUpTraffic(earlier, added hotline.Traffic) hotline.Traffic {
	if len(earlier.Rows)+len(added.Rows) > hotline.MaxTrafficRows/2 {
		return MergeSamples(added, earlier)
	}
	return MergeSamples(earlier, added)
}

// MergeSamples merges two samples of the same traffic, without duplicate observations.
func MergeSamples(a, b hotline.Traffic) hotline.Traffic {
	return hotline.Traffic{Rows: seq.Union(a.Rows, b.Rows), Omitted: max(a.Omitted, b.Omitted)}
}
