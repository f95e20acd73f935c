package search

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

const (
	// maxBytes limits the memory of an index. In a longer log the oldest statements are left out.
	maxBytes = 256 << 20
	// excerptLength is about how many characters of a line a result shows.
	excerptLength = 120
	// maxExcerpts limits the lines that one result shows.
	maxExcerpts = 3
)

// Index holds the records of the newest part of a log, without gaps.
type Index struct {
	Records []Record // the newest first
	// Before is the entry below which the log is still unread, or 0 if all of it is indexed.
	Before uint64
	Notes  Notes

	// The cache does not hold these. Self is our party. Began has, for each case of a flood that is
	// known to have several rounds, the time of the first.
	Self  hotline.Party
	Began map[string]hotline.Time
}

// DropOldestOverLimit drops the oldest records until the index fits its limit, and reports whether
// it had to.
func (x *Index) DropOldestOverLimit() (dropped bool) {
	size := 0
	for i := range x.Records {
		if size += x.Records[i].estimateMemory(); size > maxBytes {
			x.Records, x.Before = slices.Clone(x.Records[:i]), x.Records[i].Index+1
			return true
		}
	}
	return false
}

// Find returns the cases that match q, the most recently active first. It skips the first skip of
// them and returns at most limit. A statement outside a case is a result of its own, and the
// cases of a flood are one. The notes of a case count as its words.
func (x *Index) Find(q Query, skip, limit int) *words.Found {
	notes, unread := x.Notes.byCase()
	found := &words.Found{Matches: []words.Match{}, Searched: len(x.Records), Complete: x.Before == 0, NotesUnread: unread}
	matched := map[string]uint{} // for each result, a bit for each searchTerm that matches
	var order []string
	for i := range x.Records {
		r := &x.Records[i]
		bits, seen := matched[r.caseOrStatementID()]
		if !seen {
			order = append(order, r.caseOrStatementID())
			bits, _ = q.matchNotes(notes[r.Case])
		}
		for n := range q {
			if bits&(1<<n) == 0 && q[n].matches(r) {
				bits |= 1 << n
			}
		}
		matched[r.caseOrStatementID()], found.Since = bits, r.Time
		if r.Unreadable {
			found.Unreadable++
		}
	}
	if q.HasAddress() {
		found.Lists = x.countUnsearchedLists()
	}

	order = slices.DeleteFunc(order, func(key string) bool { return matched[key] != 1<<len(q)-1 })
	groups := x.groupFloods(order)
	found.Total, groups = len(groups), groups[min(skip, len(groups)):]
	groups = groups[:min(limit, len(groups))]

	shown := map[string][]*Record{}
	for _, key := range slices.Concat(groups...) {
		shown[key] = nil
	}
	for i := len(x.Records) - 1; i >= 0; i-- {
		r := &x.Records[i]
		if list, ok := shown[r.caseOrStatementID()]; ok {
			shown[r.caseOrStatementID()] = append(list, r)
		}
	}
	for _, group := range groups {
		matches := make([]words.Match, len(group))
		for n, key := range group {
			matches[n] = q.summarizeSearchResult(shown[key])
			_, matches[n].Note = q.matchNotes(notes[key])
		}
		found.Matches = append(found.Matches, mergeMatches(matches))
	}
	return found
}

// matchNotes returns a bit for each term that the notes of a case match, and the first such line.
// notes may be nil.
func (q Query) matchNotes(notes *Record) (bits uint, line string) {
	for n := 0; n < len(q) && notes != nil; n++ {
		if e, ok := q[n].excerpt(notes); ok {
			bits, line = bits|1<<n, cmp.Or(line, e.Before+e.Match+e.After)
		}
	}
	return bits, line
}

// caseOrStatementID returns the id by which search results are grouped: that of the statement's
// case, or its own if it has no case.
func (r *Record) caseOrStatementID() string { return cmp.Or(r.Case, r.ID) }

// summarizeSearchResult summarises the statements of one result, which are in log order.
func (q Query) summarizeSearchResult(recordsOfCase []*Record) words.Match {
	file := fileOf(recordsOfCase)
	first := recordsOfCase[file.Opening().Index]
	m := words.Match{Case: first.Case, Statement: first.ID, Kind: first.Kind, From: first.From, Status: first.Status,
		Precedence: first.Precedence, First: recordsOfCase[0].Time, Last: recordsOfCase[len(recordsOfCase)-1].Time,
		Statements: len(recordsOfCase), Retracted: file.TakenBack()}
	setHeading(&m, recordsOfCase[file.Subject().Index], first, recordsOfCase)
	for _, r := range recordsOfCase {
		m.Precedence = min(m.Precedence, r.Precedence)
		m.Parties = append(append(m.Parties, r.From), r.To...)
	}
	if len(file.Retractions()) > 0 {
		m.Retracts = &file.ID
	}
	slices.Sort(m.Parties)
	m.Parties = slices.Compact(m.Parties)
	for n := range q {
		e, ok := q[n].firstExcerpt(recordsOfCase)
		if ok && len(m.Excerpts) < maxExcerpts && !slices.Contains(m.Excerpts, e) {
			m.Excerpts = append(m.Excerpts, e)
		}
	}
	return m
}

// firstExcerpt returns the first place where the term matches a body, or else a list.
func (t *searchTerm) firstExcerpt(records []*Record) (words.Excerpt, bool) {
	for _, r := range records {
		if e, ok := t.excerpt(r); ok {
			return e, true
		}
	}
	return t.listExcerpt(records)
}

// setHeading gives a match the words by which it is named, and their label. What the subject of the
// case lacks comes from its first statement, or else from a later one, whose label may be stricter.
func setHeading(m *words.Match, subject, first *Record, all []*Record) {
	m.Title, m.Opening, m.TLP = subject.Title, prose.OwnWords(subject.Opening), subject.TLP
	for _, r := range slices.Concat([]*Record{first}, all) {
		if m.Title == "" && r.Title != "" {
			m.Title, m.TLP = r.Title, hotline.StrictestTLP(m.TLP, r.TLP)
		}
		if m.Opening == "" && r.Opening != "" {
			m.Opening, m.TLP = r.Opening, hotline.StrictestTLP(m.TLP, r.TLP)
		}
	}
	for _, r := range slices.Backward(all) {
		if r.Nature == 0 {
			continue
		}
		m.Event = &hotline.Facts{Nature: r.Nature, Incident: r.Incident, State: r.State, Sectors: r.Sectors}
		namedByWords := m.Title != "" || m.Opening != "" && m.Kind != hotline.KindInquiry
		if !namedByWords { // see words.Formatter.MatchHeading
			m.TLP = hotline.StrictestTLP(m.TLP, r.TLP)
		}
		return
	}
}

// MarkTakenBack marks the excerpts of a match that no longer stand in its case.
func MarkTakenBack(m *words.Match, f *casefile.File) {
	for i := range m.Excerpts {
		e := &m.Excerpts[i]
		id, _ := strict.ID(e.Statement) // the index wrote it
		if x := f.Find(id); x != nil {
			var wrong []string
			for _, c := range f.Corrections() { // the excerpt may be from a record or a text that lists nothing
				wrong = append(wrong, prose.AllWrong(c)...)
			}
			e.Wrong = slices.Contains(wrong, e.Match) || slices.Contains(wrong, e.Before+e.Match+e.After)
			e.Retracted = !f.Stands(x)
		}
	}
}

// fileOf returns the state of the records of one case. Index is the place among the records.
func fileOf(records []*Record) *casefile.File {
	var list []casefile.Statement
	for i, r := range records {
		id, _ := strict.ID(r.ID)
		re, _ := strict.ID(r.Re)
		list = append(list, casefile.Statement{ID: id, Re: re, Kind: r.Kind, From: r.From, Index: uint64(i)})
	}
	return casefile.New(records[0].caseID(), list)
}

// excerpt returns the place where the term matches the body of a record.
func (t *searchTerm) excerpt(r *Record) (words.Excerpt, bool) {
	e := words.Excerpt{Statement: r.ID, Kind: r.Kind, From: r.From, TLP: r.TLP}
	if !t.matchesText(r.Normalized) && !slices.ContainsFunc(r.Networks, t.overlapsNetwork) {
		e.Match = t.matchingIncidentLabel(r)
		return e, e.Match != ""
	}
	lines := strings.Split(r.Text, "\n")
	for i, normalized := range strings.Split(r.Normalized, "\n") {
		spelling := ""
		if len(t.words) > 0 && containsAll(normalized, t.words[:1], t.whole) {
			spelling = t.words[0]
		}
		visitNetworks(normalized, func(p netip.Prefix, text string) {
			if spelling == "" && t.overlapsNetwork(p) {
				spelling = text
			}
		})
		if spelling == "" {
			continue
		}
		line := prose.OneLine(lines[i])
		start, end := findFoldedWordRange(line, spelling)
		if start == end {
			// The line has the address in defanged form, so show the normalized line instead.
			line = normalized
			start, end = findFoldedWordRange(line, spelling)
		}
		before := []rune(line[:start])
		if cut := len(before) - excerptLength/3; cut > 0 {
			before = append([]rune("…"), before[cut:]...)
		}
		e.Before, e.Match, e.After = string(before), line[start:end],
			truncateWithEllipsis(line[end:], excerptLength*2/3)
		return e, true
	}
	return e, false
}

// truncateWithEllipsis cuts text to a width, and marks the cut.
func truncateWithEllipsis(text string, width int) string {
	if cut := prose.Cut(text, width); cut != text {
		return cut + "…"
	}
	return text
}
