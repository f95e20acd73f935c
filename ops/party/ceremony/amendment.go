package ceremony

import (
	"fmt"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// Amendment is a later version of a convention, signed or drafted, with the versions before it.
type Amendment struct {
	*hotline.Convention
	earlier []*hotline.SignedConvention // never empty
	signers []keys.ID
}

// SignedAmendment returns the version with this number as an amendment. versions are verified, and
// begin with version 1. It returns nil for version 1, and for a number beyond them.
func SignedAmendment(versions []*hotline.SignedConvention, number uint64) *Amendment {
	if number < 2 || number > uint64(len(versions)) {
		return nil
	}
	a := &Amendment{Convention: &versions[number-1].Convention, earlier: versions[:number-1]}
	if st, err := hotline.Parse(versions[number-1].Raw); err == nil { // it has been parsed before
		a.signers = st.Header.Authors
	}
	return a
}

// UnverifiedAmendment returns c as an amendment that these root keys sign, or nil if versions lack
// the one whose hash c names as its predecessor.
func UnverifiedAmendment(versions []*hotline.SignedConvention, c *hotline.Convention, signers []keys.ID) *Amendment {
	i := slices.IndexFunc(versions, func(v *hotline.SignedConvention) bool { return v.Hash == c.Previous })
	if i < 0 {
		return nil
	}
	return &Amendment{Convention: c, earlier: versions[:i+1], signers: signers}
}

// SigningKeys returns the ids of the root keys that have signed the draft, or that it waits for.
func (d *ConventionDraft) SigningKeys() (ids []keys.ID) {
	for _, s := range d.Signers {
		ids = append(ids, s.Root.ID())
	}
	return ids
}

// ReplacesRootOf reports whether the amendment names a new root key for p without the signature of
// p's former key. That is the way back from a lost key, and also a way to take a party's place. It
// counts too if one version removes p and a later one brings it back.
func (a *Amendment) ReplacesRootOf(p hotline.Party) bool {
	changed, byFormer := a.RootChange(p, a.earlier, a.signers)
	return changed && !byFormer
}

// Changes returns what the amendment does, a sentence each, the weightiest first: root keys that
// it replaces, the parties that sign for it, and each article that differs.
func (a *Amendment) Changes(b *codebook.Book) (list []string) {
	previous := a.earlier[len(a.earlier)-1]
	for _, m := range a.Parties {
		if a.ReplacesRootOf(m.Party) {
			list = append(list, b.Text("convention.without-former", "party", string(m.Party)))
		}
	}
	var signers []string
	for _, m := range previous.Parties {
		if slices.Contains(a.signers, m.Root.ID()) {
			signers = append(signers, string(m.Party))
		}
	}
	list = append(list, b.Text("convention.signers", "parties", b.List(signers)))
	return append(list, codebook.ChangedArticles(b, &previous.Convention, a.Convention)...)
}

// SuiteWarning returns a warning if raw is a version of the convention that has a later suite than
// the one before it in d, and otherwise "".
func (d *Documents) SuiteWarning(raw []byte) string {
	_, c, err := decodeUnverifiedDocument[*hotline.Convention](raw, "convention")
	if err != nil || c.Version < 2 || len(d.Conventions) == 0 ||
		c.Suite <= d.Conventions[min(c.Version-1, uint64(len(d.Conventions)))-1].Suite {
		return ""
	}
	return fmt.Sprintf("version %d has suite %d. A desk whose program lacks that suite stops as soon as its group "+
		"has the version, at every party, and not only when it comes into force. Check each desk with hotline --version",
		c.Version, c.Suite)
}
