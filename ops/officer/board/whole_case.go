package board

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// WholeCase is all that an officer may read of one case, and nothing of another.
type WholeCase struct {
	Report // of this case alone, without the list of what is open
	// IsJudged is unset for a reader's key, which sees too little to tell how the case stands.
	IsJudged   bool
	Statements []*words.Entry      // in the order of the log, also those that we have rejected
	Documents  *ceremony.Documents // which name the signers
	SameAttack []words.LinkedCase  // the other cases of its flood
	Files      []CaseFile
	Gaps       []Gap
}

// IsPart reports whether anything is missing, or may be.
func (w *WholeCase) IsPart() bool { return len(w.Gaps) > 0 }

// CaseFile is the file that a statement of a case names.
type CaseFile struct {
	*hotline.File
	NamedBy     *words.Entry
	IsRetracted bool
	// Path is its place in the saved case, with slashes. If it is "", Missing says why, or else
	// its author has sent only the hash.
	Path    string
	Missing GapCause
}

// Gap is something of a case that was not read.
type Gap struct {
	What  GapKind
	Cause GapCause
	// The other fields are those of the statement or the note, if the gap is a single one.
	ID   hotline.ID
	Kind hotline.Kind
	From string // a party, or the officer of a note
	Time hotline.Time
}

// GapKind says what is missing.
type GapKind string

// The kinds of gaps. Of those in the plural, nothing is known, not even whether they exist.
const (
	GapStatements GapKind = "statements"
	GapStatement  GapKind = "statement"
	GapText       GapKind = "text"
	GapFile       GapKind = "file"
	GapNotes      GapKind = "notes"
	GapNote       GapKind = "note"
)

// GapCause says why something is missing.
type GapCause string

// The causes of gaps.
const (
	CauseRole         GapCause = "role"
	CauseCeiling      GapCause = "ceiling"
	CauseKeyDestroyed GapCause = GapCause(words.KeyDestroyed)
	CauseNotOpened    GapCause = GapCause(words.NotOpened)
	CauseNotHeld      GapCause = "not-held" // a file has not arrived, or is gone
	CauseDamaged      GapCause = "damaged"
	CauseStale        GapCause = "stale"
	CauseLost         GapCause = "lost" // our log began anew after the case was opened
	CauseLimit        GapCause = "limit"
	CauseOnlyWhole    GapCause = "only-whole" // no part of the text can be withheld
)

// GapIn returns the gap of a statement.
func GapIn(e *words.Entry, what GapKind, cause GapCause) Gap {
	return Gap{What: what, Cause: cause, ID: e.ID, Kind: e.Header.Kind, From: string(e.Header.From), Time: e.Time()}
}

// Subject says what is missing.
func (g Gap) Subject(p *words.Formatter) string {
	parts := []string{p.Text(codebook.Key("report.gap-" + g.What))}
	if g.Kind != 0 {
		parts = append(parts, p.KindName(g.Kind)+" "+p.Isolate(g.ID.Short()))
	}
	parts = append(parts, p.Isolate(prose.OneLine(g.From)))
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
}

// Sentence words the cause.
func (c GapCause) Sentence(b *codebook.Book) string {
	switch c {
	case CauseKeyDestroyed, CauseNotOpened:
		return b.Text(codebook.Key("notes." + c))
	case CauseStale:
		return b.Text("report.stale")
	}
	return b.Text(codebook.Key("report.why-" + c))
}
