package search

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// This file makes one result of a flood, for which we have opened a case with each state.

// opensOurFlood reports whether a record opens the case of a flood of ours. Another party cannot
// fold its cases away by giving them the same time.
func (x *Index) opensOurFlood(r *Record) bool { return r.Round != 0 && r.From == x.Self }

// groupFloods returns the cases in groups, in their order: those of a flood together, and each
// other one alone.
func (x *Index) groupFloods(keys []string) (groups [][]string) {
	floodOf := map[string]string{}
	for i := range x.Records {
		if r := &x.Records[i]; x.opensOurFlood(r) {
			floodOf[r.Case] = "flood " + strconv.FormatInt(int64(cmp.Or(x.Began[r.Case], r.Round)), 10)
		}
	}

	place := map[string]int{}
	for _, key := range keys {
		group := cmp.Or(floodOf[key], key)
		n, seen := place[group]
		if !seen {
			n, groups = len(groups), append(groups, nil)
			place[group] = n
		}
		groups[n] = append(groups[n], key)
	}
	return groups
}

// mergeMatches returns one match for the cases of a group, which are the most recently active
// first. It leads to the first that stands.
func mergeMatches(all []words.Match) words.Match {
	if len(all) == 1 {
		return all[0]
	}
	stands := slices.IndexFunc(all, func(m words.Match) bool { return !m.Retracted })
	m := all[max(0, stands)]
	m.Parties, m.Statements = nil, 0
	for _, c := range all {
		m.Cases, m.Parties = append(m.Cases, c.Case), append(m.Parties, c.Parties...)
		m.First, m.Last = min(m.First, c.First), max(m.Last, c.Last)
		m.Precedence, m.Note = min(m.Precedence, c.Precedence), cmp.Or(m.Note, c.Note)
		m.Statements += c.Statements
	}
	slices.Sort(m.Parties)
	m.Parties = slices.Compact(m.Parties)
	return m
}

// CasesOfLikeFloods returns the cases of those matches that may be rounds of one flood, with the
// other cases of these rounds. Only the whole cases tell: see [history.Floods] and [Index.Began].
func (x *Index) CasesOfLikeFloods(matches []words.Match) (ids []hotline.CaseID) {
	var openings, shown []*Record
	for i := range x.Records {
		r := &x.Records[i]
		if !x.opensOurFlood(r) {
			continue
		}
		openings = append(openings, r)
		if slices.ContainsFunc(matches, func(m words.Match) bool { return m.Case == r.Case }) {
			shown = append(shown, r)
		}
	}

	isLike := func(a, b *Record) bool {
		return a.Title == b.Title && a.Status == b.Status && max(a.Round-b.Round, b.Round-a.Round) <= history.FloodSpan
	}
	var rounds []hotline.Time
	for _, a := range shown {
		if slices.ContainsFunc(shown, func(b *Record) bool { return a != b && isLike(a, b) }) {
			rounds = append(rounds, a.Round)
		}
	}
	for _, r := range openings {
		if slices.Contains(rounds, r.Round) {
			ids = append(ids, r.caseID())
		}
	}
	return ids
}
