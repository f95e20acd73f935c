package keyring

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/party/ceremony"
)

// RootReplacedBy returns the version of the convention that has named a root key for us without the
// signature of the former one. It returns 0 if there is none since the key that signed our newest
// directory.
func RootReplacedBy(s *ledger.State) (version uint64) {
	versions, d := s.Conventions(), s.Directory(s.Self())
	if len(versions) < 2 || d == nil {
		return 0
	}
	st, err := hotline.Parse(d.Raw)
	if err != nil {
		return 0 // the ledger holds only directories that parse
	}
	for _, c := range slices.Backward(versions[1:]) {
		if m := c.Member(s.Self()); m != nil && m.Root.ID() == st.Header.Authors[0] {
			break
		}
		if ceremony.SignedAmendment(versions, c.Version).ReplacesRootOf(s.Self()) {
			version = c.Version
		}
	}
	return version
}
