package judge

import (
	"fmt"

	"example.org/hotline/hotline"
)

// Caveat is a question about one party that the material leaves open. Report.NotJudged has the exact
// words for an examiner.
type Caveat struct {
	Question CaveatKind
	Party    hotline.Party
}

// CaveatKind is a code of the codebook's group limit.
type CaveatKind string

// The questions.
const (
	notGiven           CaveatKind = "not-given"
	endsEarly          CaveatKind = "early-end"
	showsPart          CaveatKind = "part"
	unwitnessed        CaveatKind = "unwitnessed"
	newestUnwitnessed  CaveatKind = "newest"
	Undecided          CaveatKind = "undecided"
	unjudgedSignatures CaveatKind = "signatures"
)

// addCaveat adds a limit and its exact words.
func (r *Report) addCaveat(q CaveatKind, about hotline.Party, format string, args ...any) {
	r.NotJudged = append(r.NotJudged, fmt.Sprintf(format, args...))
	r.limits = append(r.limits, Caveat{q, about})
}

// addCaveat adds a limit of this log and its exact words.
func (j *logAudit) addCaveat(q CaveatKind, format string, args ...any) {
	j.notJudged = append(j.notJudged, fmt.Sprintf(format, args...))
	j.caveats = append(j.caveats, Caveat{q, j.export.Head.Party})
}
