package tally

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

type logID struct {
	party      hotline.Party
	generation uint64
}

// endsOfLogs returns the time of the last entry that is shown of each log.
func endsOfLogs(r *audit.Report) map[logID]hotline.Time {
	ends := map[logID]hotline.Time{}
	for _, l := range r.Logs {
		ends[logID{l.Party, l.Generation}] = max(ends[logID{l.Party, l.Generation}], l.Last)
	}
	return ends
}

// logGaps says what the exports lack of one party's log (SPEC §10.8 rule 7).
type logGaps struct {
	// lost counts the times that the party began a new generation. Nobody can tell what it logged
	// after the last entry shown, and its open duties ended with the old log.
	lost uint64
	// partial is set if no export of some generation shows all that is selected.
	partial bool
}

// findLogGaps returns the gaps in p's log that touch a selection.
func findLogGaps(r *audit.Report, p hotline.Party, s audit.Selection) (gaps logGaps) {
	newest, begun := r.NewestGeneration(p)
	var generation uint64      // the last one that is shown
	var until hotline.Time     // the time of its last entry
	for _, l := range r.Logs { // ordered by generation
		if l.Party != p || l.With != "" || l.Case != "" && l.Case != s.Case {
			continue
		}
		if l.Generation > generation {
			if l.Generation > 1 && s.Overlaps(min(until, l.First), max(until, l.First)) {
				gaps.lost += l.Generation - max(generation, 1)
				gaps.partial = gaps.partial || l.Generation > generation+1
			}
			generation, until = l.Generation, 0
		}
		until = max(until, l.Last)
	}
	if newest > generation {
		if newest > 1 && s.Overlaps(min(until, begun), max(until, begun)) {
			gaps.lost += newest - max(generation, 1)
		}
		given := slices.ContainsFunc(r.Logs, func(l audit.Log) bool { return l.Party == p })
		gaps.partial = gaps.partial || given && s.Overlaps(until, hotline.LastTime)
	}
	return gaps
}

// sinceCaseWasOpened limits a selection to the time in which its case existed, if the exports show
// the statement that opened it.
func sinceCaseWasOpened(r *audit.Report, s audit.Selection) (audit.Selection, error) {
	if s.Case == "" {
		return s, nil
	}
	for e, err := range r.Chronology() {
		if err != nil {
			return s, err
		}
		// A statement that is received may be much older.
		if e.Type == "sent" && s.Case == string(e.Party)+"/"+e.Statement ||
			e.Type == "brought" && s.Case == string(e.Peer)+"/"+e.Statement {
			s.From = max(s.From, e.Time)
			break
		}
	}
	return s, nil
}
