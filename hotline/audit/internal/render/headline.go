package render

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline/audit/internal/human"
	"example.org/hotline/hotline/audit/internal/judge"
	"example.org/hotline/hotline/audit/internal/tally"
	"example.org/hotline/hotline/codebook"
)

// headline is the result of an audit in a few sentences. People quote it without the tables below
// it, so it gives the all-clear only if no rule is broken and no deadline has passed.
type headline struct {
	broken bool
	// admitted counts the missed deadlines in the log of the party that owed the duty. All counts
	// are keyed by status, since exercises are never added to real events.
	admitted map[string]uint64
	// alleged counts the missed deadlines that only the waiting party's log records.
	alleged map[string]uint64
	// expired timers of delivery, line tests and contact data, which are nobody's lapse
	timers map[string]uint64
	floods []judge.Flood // floods during which deadlines were missed, the worst first
}

// maxHeadlineFloods limits the floods that a headline names.
const maxHeadlineFloods = 3

func newHeadline(r *judge.Report) (*headline, error) {
	h := &headline{broken: r.ExitCode() == judge.ExitProtocol,
		admitted: map[string]uint64{}, alleged: map[string]uint64{}, timers: map[string]uint64{}}
	for v, err := range r.Verdicts() {
		switch missed := tally.ColumnOf(&v).Missed(); {
		case err != nil:
			return nil, err
		case missed && v.Role == judge.Owed:
			h.admitted[v.Status]++
		case missed && v.Role == judge.Clock:
			h.timers[v.Status]++
		case missed || v.Awaited != nil && v.Awaited.Overdue:
			h.alleged[v.Status]++
		}
	}
	h.floods = slices.DeleteFunc(slices.Clone(r.Floods), func(f judge.Flood) bool { return f.Missed == 0 })
	slices.SortStableFunc(h.floods, func(a, b judge.Flood) int { return cmp.Compare(b.Missed, a.Missed) })
	return h, nil
}

// sentences returns the headline in the codebook's language, the most severe finding first.
func (h *headline) sentences(b *codebook.Book) []string {
	var list []string
	if h.broken {
		list = append(list, b.Text("audit.lead-broken"))
	}
	add := func(key codebook.Key, counts map[string]uint64) {
		var parts []string
		for _, status := range slices.SortedFunc(maps.Keys(counts), tally.CompareActualFirst) {
			mark := translator{b}.statusBadge(status)
			name := strings.TrimSpace(b.Isolate(mark.Sign) + " " + mark.Word)
			if mark.Sign == "" {
				name = b.Text("audit.lead-unknown")
			}
			parts = append(parts, name+": "+formatCount(counts[status]))
		}
		if len(parts) > 0 {
			list = append(list, b.Text(key, "counts", noIsolates.Replace(b.List(parts))))
		}
	}
	add("audit.lead-missed", h.admitted)
	for _, f := range h.floods[:min(len(h.floods), maxHeadlineFloods)] {
		list = append(list, b.Text("audit.lead-flood", "party", string(f.Party), "peer", string(f.From),
			"day", human.Day(f.Began),
			"status", noIsolates.Replace(translator{b}.statusBadge(f.Status).Word), "count", formatCount(f.Peak),
			"missed", formatCount(f.Missed)))
	}
	if more := len(h.floods) - maxHeadlineFloods; more > 0 {
		list = append(list, b.Text("audit.lead-floods", "count", formatCount(uint64(more))))
	}
	add("audit.lead-alleged", h.alleged)
	add("audit.lead-timers", h.timers)
	if len(list) == 0 {
		list = append(list, b.Text("audit.kept"))
	}
	return list
}

// writeHeadline begins a text report with the disclaimer and the headline, in English.
func writeHeadline(r *judge.Report, w io.Writer) (*headline, error) {
	h, err := newHeadline(r)
	if err != nil {
		return nil, err
	}
	sentences := h.sentences(codebook.Open(codebook.English))
	fmt.Fprintf(w, "%s\n\n%s\n", Disclaimer, noIsolates.Replace(strings.Join(sentences, "\n")))
	return h, nil
}
