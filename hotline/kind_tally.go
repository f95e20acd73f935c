package hotline

import "crypto/sha256"

// A statement has at most MaxAddressees readers, so a question to all takes several statements, its
// parts. The positions go to the asker, which reports them in a tally (SPEC §6.14).

// KindQuietPosition is a position that no person acknowledges, so it wakes no one (SPEC §4.46).
var KindQuietPosition = registerKind(Rules{
	Kind: 46, Name: "quiet-position", Class: ByOfficers, Suite: Suite3, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: func() Body { return new(Position) },
})

// KindTally is the asker's signed list of the positions on its question to all (SPEC §4.47).
var KindTally = registerKind(Rules{
	Kind: 47, Name: "tally", Class: ByOfficers, Suite: Suite3, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Digest: Must,
	Check: checkCaseIsSenders,
	Body:  func() Body { return new(Tally) },
})

// IsPosition reports whether k is one of the two kinds of position.
func (k Kind) IsPosition() bool { return k == KindPosition || k == KindQuietPosition }

// Tally lists the option of each party whose position counts, sorted by party.
type Tally struct {
	Rows []TallyRow `cbor:"1,keyasint" json:"options"`
}

// TallyRow is one party with the number of its option.
type TallyRow struct {
	_      struct{} `cbor:",toarray"`
	Party  Party    `json:"party"`
	Choice uint8    `json:"choice"`
}

// Validate checks the parties and their options.
func (t *Tally) Validate() error {
	var parties []Party
	for _, row := range t.Rows {
		if row.Choice < 1 || row.Choice > MaxOptions {
			return Refuse(CodeMalformed, "option %d, 1 to %d are possible", row.Choice, MaxOptions)
		}
		parties = append(parties, row.Party)
	}
	return malformedError(checkParties("tally", parties, MaxParties))
}

// Digest returns the value of Header.Digest in each part of a question to all.
func (q *Question) Digest() ID { return sha256.Sum256(MustMarshal(q)) }

// SameQuestion reports whether x is the question s, or another part of it.
func (s *Statement) SameQuestion(x *Statement) bool {
	return s.ID == x.ID || x.Header.Kind == KindQuestion && s.linked(x) &&
		s.Header.ConventionVersion == x.Header.ConventionVersion
}

// linked reports whether two statements of one party name the same question to all.
func (s *Statement) linked(x *Statement) bool {
	a, b := &s.Header, &x.Header
	return a.Digest != nil && b.Digest != nil && *a.Digest == *b.Digest && a.From == b.From &&
		a.Status == b.Status && *s.InCase() == *x.InCase()
}

// checkCaseIsSenders keeps a question to all in a case of the asker: only the party that opened a
// case can bring further parties into it.
func checkCaseIsSenders(h *Header) error {
	if h.Digest != nil && h.Case != nil && h.Case.Party != h.From {
		return Refuse(CodeHeader, "a question to all needs a new case or one that %s opened", h.From)
	}
	return nil
}

// checkDigest makes sure that all parts of a question have the same body.
func checkDigest(h *Header, b Body) error {
	q := b.(*Question)
	if (h.Digest == nil) != (q.Salt == nil) || h.Digest != nil && *h.Digest != q.Digest() {
		return Refuse(CodeReference, "the question is not the one that the digest in its header names")
	}
	return nil
}
