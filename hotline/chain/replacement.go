package chain

import (
	"slices"

	"example.org/hotline/hotline"
)

// Replacement is an amendment that named a root key for a party without its former key. The zero
// value means that there is none.
//
// An amendment may name a new root key without the signature of the former one (SPEC §5.1 rule 16).
// That lets a party recover from a lost key, but also lets other parties impersonate it. The
// signatures look the same in both cases, so desks and audits only say who named the key.
type Replacement struct {
	Version uint64
	By      []hotline.Party // the other parties that signed it
}

// LastReplacement returns the newest replacement of the root key of p. If the new key has since
// signed an ordinary change to yet another key, LastReplacement still returns the replacement,
// because that later key is no more trustworthy than the one that signed for it. versions must be
// verified, and begin with version 1.
func LastReplacement(versions []*hotline.SignedConvention, p hotline.Party) Replacement {
	for i, c := range slices.Backward(versions) {
		if changed, _ := c.RootChange(p, versions[:i], nil); !changed {
			continue
		}
		st, err := hotline.Parse(c.Raw)
		if err != nil {
			continue // a verified version parses
		}
		if _, byFormer := c.RootChange(p, versions[:i], st.Header.Authors); byFormer {
			continue
		}
		r := Replacement{Version: c.Version}
		for _, m := range versions[i-1].Parties {
			if slices.Contains(st.Header.Authors, m.Root.ID()) {
				r.By = append(r.By, m.Party)
			}
		}
		return r
	}
	return Replacement{}
}

// ReplacementOfDirectory returns the replacement that brought in the root key which signed d, or a
// predecessor of that key.
func ReplacementOfDirectory(versions []*hotline.SignedConvention, d *hotline.SignedDirectory) Replacement {
	newest := LastReplacement(versions, d.Party)
	if newest.Version == 0 {
		return newest
	}
	st, err := hotline.Parse(d.Raw)
	if err != nil {
		return newest // a verified directory parses
	}
	// The version in a directory's header is only its signer's claim, so look for the key itself.
	for i, c := range slices.Backward(versions) {
		if m := c.Member(d.Party); m != nil && slices.Contains(st.Header.Authors, m.Root.ID()) {
			return LastReplacement(versions[:i+1], d.Party)
		}
	}
	return newest
}

// HasReplacement reports whether the root key of any party was ever replaced.
func HasReplacement(versions []*hotline.SignedConvention) bool {
	for i, c := range versions {
		for _, m := range c.Parties {
			changed, _ := c.RootChange(m.Party, versions[:i], nil)
			if changed && LastReplacement(versions[:i+1], m.Party).Version != 0 {
				return true
			}
		}
	}
	return false
}
