package home

import (
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/party/ceremony"
)

// FindKey finds a key in the directories of a party, the newest first. officer is nil for the
// service key of the group.
func FindKey(docs *ceremony.Documents, from hotline.Party, id keys.ID) (key keys.Public, officer *hotline.Officer) {
	for _, d := range slices.Backward(docs.Of(from)) {
		if d.Service.ID() == id {
			return d.Service, nil
		}
		if o := d.Officer(id); o != nil {
			return o.Key, o
		}
	}
	return keys.Public{}, nil
}

// KeyFinder returns a function that finds a key in any known directory of a party.
func KeyFinder(docs *ceremony.Documents, from hotline.Party) func(keys.ID) (keys.Public, bool) {
	return func(id keys.ID) (keys.Public, bool) {
		key, _ := FindKey(docs, from, id)
		return key, !key.IsZero()
	}
}

// verifyStatement checks the signatures of a statement, and of the assessment that an automatic
// alert carries, with the keys of the documents.
func verifyStatement(docs *ceremony.Documents, st *hotline.Statement) error {
	err := st.Verify(KeyFinder(docs, st.Header.From))
	if in := st.Carried(); err == nil && in != nil {
		return verifyStatement(docs, in)
	}
	return err
}

// AuthorName returns the name of a key's owner.
func AuthorName(docs *ceremony.Documents, b *codebook.Book, from hotline.Party, id keys.ID) string {
	switch key, officer := FindKey(docs, from, id); {
	case officer != nil:
		return b.Isolate(officer.Name)
	case !key.IsZero():
		return b.Say("group", "party", string(from))
	}
	return b.Say("key", "key", id.String()[:16])
}

// KeyNamers returns the parties whose recent amendment replaced the root key of a statement's
// sender without a signature by its former key. They could be posing as that sender.
func KeyNamers(docs *ceremony.Documents, h *hotline.Header) []hotline.Party {
	if docs == nil || h == nil || len(h.Authors) == 0 || chain.LastReplacement(docs.Conventions, h.From).Version == 0 {
		return nil
	}
	directory := docs.Directory(h.From)
	for _, d := range docs.Of(h.From) {
		// The author can put any directory number in the header. It counts only if that directory
		// has the author's key.
		if d.Number == h.Directory && (d.Service.ID() == h.Authors[0] || d.Officer(h.Authors[0]) != nil) {
			directory = d
		}
	}
	if directory == nil {
		return nil
	}
	r := chain.ReplacementOfDirectory(docs.Conventions, directory)
	if r.Version <= docs.LongKnown[h.From] {
		return nil
	}
	return r.By
}

// Verified is the result of VerificationText for valid signatures.
const Verified = "verified"

// VerificationText returns the constant text [Verified] if a statement's signatures are valid, and
// otherwise the error message.
func VerificationText(docs *ceremony.Documents, st *hotline.Statement) string {
	if err := verifyStatement(docs, st); err != nil {
		return err.Error()
	}
	return Verified
}
