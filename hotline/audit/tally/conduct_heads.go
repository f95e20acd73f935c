package tally

import (
	"slices"

	"example.org/hotline/hotline/audit"
)

// A statement that contradicts the log which it names counts as a broken rule of its sender, so the
// sender gets no all-clear. But that log may be the false one, so texts tell of it apart.

func (f *Finding) noteNamedLog(o *audit.Observation) {
	if named := audit.NamedLogOf(o); named.Owner != "" {
		f.namedLogs = append(f.namedLogs, named)
	}
}

// NamedLogs returns the logs that the statements of a finding contradict, each once.
func NamedLogs(f *Finding) (list []audit.NamedLog) {
	for _, named := range f.namedLogs {
		if !slices.Contains(list, named) {
			list = append(list, named)
		}
	}
	return list
}

// Remainder returns f without what texts tell of apart: rejected outcomes, and NamedLogs.
func Remainder(f *Finding) *Finding {
	rest := withoutRejected(f)
	rest.Count -= uint64(len(f.namedLogs))
	return rest
}
