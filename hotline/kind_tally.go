package hotline

import "crypto/sha256"

// This file defines questions to all parties (SPEC §6.14). A statement has at most MaxAddressees
// addressees, so such a question is sent as several statements, called its parts. The positions go
// only to the asking party, which publishes them in a tally.

// KindQuietPosition is a position that no person acknowledges, so it wakes no one (SPEC §4.46).
var KindQuietPosition = registerKind(Rules{
	Kind: 46, Name: "quiet-position", Class: ByOfficers, Suite: Suite3, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Re: Must,
	Body: newBody[Position],
})

// KindTally is the asker's signed list of the positions on its question to all (SPEC §4.47).
var KindTally = registerKind(Rules{
	Kind: 47, Name: "tally", Class: ByOfficers, Suite: Suite3, Act: ActAsk,
	Authors:   [][]Role{{Authority}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Case: Must, Digest: Must,
	Check: checkAskerOpenedCase,
	Body:  newBody[Tally],
})

// IsPosition reports whether k is KindPosition or KindQuietPosition.
func (k Kind) IsPosition() bool { return k == KindPosition || k == KindQuietPosition }

// Tally lists the option of each party whose position counts, sorted by party.
type Tally struct {
	Rows []TallyRow `cbor:"1,keyasint" json:"options"`
}

// TallyRow is one party and the number of the option that it voted for.
type TallyRow struct {
	_      struct{} `cbor:",toarray"`
	Party  Party    `json:"party"`
	Choice uint8    `json:"choice"`
}

// Validate checks the list of parties that voted, and that each chose an option from 1 to
// MaxOptions.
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

// Digest returns the hash of the question. Every statement that carries a question to all parties
// has it in Header.Digest.
func (q *Question) Digest() ID { return sha256.Sum256(MustMarshal(q)) }

// SameQuestion reports whether x is s itself, or another statement that carries the same question
// to all parties.
func (s *Statement) SameQuestion(x *Statement) bool {
	return s.ID == x.ID || x.Header.Kind == KindQuestion && s.sharesQuestionDigest(x) &&
		s.Header.ConventionVersion == x.Header.ConventionVersion
}

// sharesQuestionDigest reports whether two statements have the same sender, case and status, and
// the digest of the same question to all parties.
func (s *Statement) sharesQuestionDigest(x *Statement) bool {
	a, b := &s.Header, &x.Header
	return a.Digest != nil && b.Digest != nil && *a.Digest == *b.Digest && a.From == b.From &&
		a.Status == b.Status && *s.InCase() == *x.InCase()
}

// checkAskerOpenedCase refuses a question to all parties in a case that another party opened,
// because only the opener of a case can bring further parties into it.
func checkAskerOpenedCase(h *Header) error {
	if h.Digest != nil && h.Case != nil && h.Case.Party != h.From {
		return Refuse(CodeHeader, "a question to all needs a new case or one that %s opened", h.From)
	}
	return nil
}

// checkQuestionDigest checks a question's body against the digest in its header. A question to all
// parties is sent as several statements, and the digest shows that all ask the same.
func checkQuestionDigest(h *Header, b Body) error {
	q := b.(*Question)
	if (h.Digest == nil) != (q.Salt == nil) || h.Digest != nil && *h.Digest != q.Digest() {
		return Refuse(CodeReference, "the question is not the one that the digest in its header names")
	}
	return nil
}
