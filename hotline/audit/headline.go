package audit

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline/codebook"
)

// headline is the result of an audit in a few sentences. People quote it without the tables below
// it, so it gives the all-clear only if no rule is broken and no deadline has passed.
type headline struct {
	broken bool
	// Missed deadlines by status, since exercises are never added to real events.
	admitted map[string]uint64 // by the log of the party that owed the duty
	alleged  map[string]uint64 // only by the log of the party that waited
	timers   map[string]uint64 // of delivery, line tests and contact data: no party's lapse
	floods   []Flood           // during which deadlines were missed, the worst first
}

// maxLeadFloods limits the floods that a headline names.
const maxLeadFloods = 3

func (r *Report) headline() (*headline, error) {
	h := &headline{broken: r.ExitCode() == ExitProtocol,
		admitted: map[string]uint64{}, alleged: map[string]uint64{}, timers: map[string]uint64{}}
	for v, err := range r.Verdicts() {
		switch missed := v.column().missed(); {
		case err != nil:
			return nil, err
		case missed && v.Role == Owed:
			h.admitted[v.Status]++
		case missed && v.Role == Clock:
			h.timers[v.Status]++
		case missed || v.Awaited != nil && v.Awaited.Overdue:
			h.alleged[v.Status]++
		}
	}
	h.floods = slices.DeleteFunc(slices.Clone(r.Floods), func(f Flood) bool { return f.Missed == 0 })
	slices.SortStableFunc(h.floods, func(a, b Flood) int { return cmp.Compare(b.Missed, a.Missed) })
	return h, nil
}

// words returns the sentences in the language of a book, the gravest first.
func (h *headline) words(b *codebook.Book) []string {
	var list []string
	if h.broken {
		list = append(list, b.Text("audit.lead-broken"))
	}
	add := func(key codebook.Key, counts map[string]uint64) {
		var parts []string
		for _, status := range slices.SortedFunc(maps.Keys(counts), byStatus) {
			mark := pageBook{b}.mark(status)
			name := strings.TrimSpace(b.Isolate(mark.Sign) + " " + mark.Word)
			if mark.Sign == "" {
				name = b.Text("audit.lead-unknown")
			}
			parts = append(parts, name+": "+count(counts[status]))
		}
		if len(parts) > 0 {
			list = append(list, b.Text(key, "counts", noIsolates.Replace(b.List(parts))))
		}
	}
	add("audit.lead-missed", h.admitted)
	for _, f := range h.floods[:min(len(h.floods), maxLeadFloods)] {
		list = append(list, b.Text("audit.lead-flood", "party", string(f.Party), "peer", string(f.From),
			"day", day(f.Began),
			"status", noIsolates.Replace(pageBook{b}.mark(f.Status).Word), "count", count(f.Peak),
			"missed", count(f.Missed)))
	}
	if more := len(h.floods) - maxLeadFloods; more > 0 {
		list = append(list, b.Text("audit.lead-floods", "count", count(uint64(more))))
	}
	add("audit.lead-alleged", h.alleged)
	add("audit.lead-timers", h.timers)
	if len(list) == 0 {
		list = append(list, b.Text("audit.kept"))
	}
	return list
}

// write prints the headline as a paragraph, in English.
func (h *headline) write(w io.Writer) {
	sentences := h.words(codebook.Open(codebook.English))
	fmt.Fprintf(w, "\n%s\n", noIsolates.Replace(strings.Join(sentences, "\n")))
}
