package audit

import (
	"fmt"

	"example.org/hotline/hotline"
)

// Caveat is something about one party that the exports cannot prove. It is the translatable form of
// a sentence in Report.NotJudged.
type Caveat struct {
	Question CaveatKind
	Party    hotline.Party
}

// CaveatKind identifies something that the audit could not judge. It is the key of a text in the
// codebook's group "limit".
type CaveatKind string

const (
	notGiven           CaveatKind = "not-given"
	endsEarly          CaveatKind = "early-end"
	showsPart          CaveatKind = "part"
	unwitnessed        CaveatKind = "unwitnessed"
	unknownWitness     CaveatKind = "unknown-witness"
	newestUnwitnessed  CaveatKind = "newest"
	Undecided          CaveatKind = "undecided"
	notReplayed        CaveatKind = "own-program"
	withoutRota        CaveatKind = "without-rota"
	unjudgedSignatures CaveatKind = "signatures"
)

// addCaveat records something that the audit could not judge about a party, both as a Caveat and as
// English text in Report.NotJudged.
func (r *Report) addCaveat(q CaveatKind, about hotline.Party, format string, args ...any) {
	r.NotJudged = append(r.NotJudged, fmt.Sprintf(format, args...))
	r.limits = append(r.limits, Caveat{q, about})
}

// addCaveat records something that the audit could not judge about this log.
func (j *logAudit) addCaveat(q CaveatKind, format string, args ...any) {
	j.report.addCaveat(q, j.Party, format, args...)
}
