package audit

import (
	"fmt"

	"example.org/hotline/hotline"
)

// limit is a question about one party that the material leaves open. Report.NotJudged has the exact
// words for an examiner.
type limit struct {
	question question
	party    hotline.Party
}

// question is a code of the codebook's group limit.
type question string

// The questions.
const (
	notGiven           question = "not-given"
	endsEarly          question = "early-end"
	showsPart          question = "part"
	unwitnessed        question = "unwitnessed"
	newestUnwitnessed  question = "newest"
	undecided          question = "undecided"
	unjudgedSignatures question = "signatures"
)

// limit adds a limit and its exact words.
func (r *Report) limit(q question, about hotline.Party, format string, args ...any) {
	r.NotJudged = append(r.NotJudged, fmt.Sprintf(format, args...))
	r.limits = append(r.limits, limit{q, about})
}

// note adds a limit of this log and its exact words.
func (j *judged) note(q question, format string, args ...any) {
	j.notJudged = append(j.notJudged, fmt.Sprintf(format, args...))
	j.limits = append(j.limits, limit{q, j.x.head.Party})
}
