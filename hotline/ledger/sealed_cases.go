package ledger

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
)

// SealedCases collects the cases that have a text under certain sealing keys, and so would lose it
// with those keys. It needs no private key.
type SealedCases struct {
	keys  []keys.ID
	cases map[hotline.CaseID]bool
}

// NewSealedCases returns an empty collection for the keys.
func NewSealedCases(ids ...keys.ID) *SealedCases {
	return &SealedCases{keys: ids, cases: map[hotline.CaseID]bool{}}
}

// Count returns the number of cases.
func (c *SealedCases) Count() int { return len(c.cases) }

// AddEntry takes the decoded content of an entry of our log. The key of a file is in the body of
// its statement, so files need no count of their own.
func (c *SealedCases) AddEntry(content any) {
	var raw []byte
	switch x := content.(type) {
	case *hotline.Sent:
		raw = x.Statement
	case *hotline.Received:
		if x.Code == "" {
			raw = x.Statement
		}
	case *hotline.Brought:
		raw = x.Statement
	}
	if raw == nil {
		return
	}
	if st, err := hotline.Parse(raw); err == nil && st.InCase() != nil && IsSealedTo(st, c.keys...) {
		c.cases[*st.InCase()] = true
	}
}

// AddNotebook takes the notes of a case.
func (c *SealedCases) AddNotebook(b Notebook) {
	isSealed := func(kept KeptNote) bool {
		n, err := hotline.ParseCaseNote(kept.Raw)
		if err != nil {
			return false
		}
		key, ok := n.SealedTo()
		return ok && slices.Contains(c.keys, key)
	}
	if !c.cases[b.Case] && slices.ContainsFunc(b.Notes, isSealed) {
		c.cases[b.Case] = true
	}
}

// IsSealedTo reports whether a statement has a sealed part that one of the keys opens.
func IsSealedTo(st *hotline.Statement, ids ...keys.ID) bool {
	sealed := st.SealedPart()
	if sealed == nil {
		return false
	}
	readers, _ := seal.Recipients(sealed.Payload) // a malformed payload needs no key
	return slices.ContainsFunc(readers, func(r seal.Addressee) bool { return slices.Contains(ids, r.Key) })
}
