package tally

import "example.org/hotline/hotline/audit"

// outcomeColumn is the one column of a table in which a duty is counted. Statistics, reviews and
// the HTML report share it, so their numbers agree and each row adds up (SPEC §10.5 rule 7).
type outcomeColumn uint8

const (
	columnInTime outcomeColumn = iota
	// columnLate holds duties that became overdue and were then done, withdrawn or no longer
	// shown.
	columnLate
	// columnNotDone holds duties past their deadline that are not done at the end of the log.
	columnNotDone
	columnRunning   // the log ends before the deadline
	columnCancelled // the duty was withdrawn or lifted before its deadline
	columnNotShown  // the exports don't show the outcome
)

func columnOf(v *audit.Verdict) outcomeColumn {
	switch {
	case audit.LeftUndone(v):
		return columnNotDone
	case v.Overdue || v.Outcome == audit.DoneLate:
		return columnLate
	case v.Outcome == audit.InTime:
		return columnInTime
	case v.Outcome == audit.Running:
		return columnRunning
	case v.Outcome == audit.Withdrawn || v.Outcome == audit.Lifted:
		return columnCancelled
	}
	return columnNotShown
}

// Missed reports whether the deadline passed before the duty ended.
func (c outcomeColumn) Missed() bool { return c == columnLate || c == columnNotDone }

// onTimePermille returns the share of duties done in time among those done or overdue.
func onTimePermille(inTime, late, notDone uint64) uint64 {
	return inTime * 1000 / max(inTime+late+notDone, 1)
}

// MaxTableRows limits the rows of a table of duties in an HTML report.
const MaxTableRows = 1000
