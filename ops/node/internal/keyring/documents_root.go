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

// CheckFromPeer refuses a directory of ours that another party hands in, unless our own root key,
// or one for which it has signed, is its author. Otherwise the parties that replace our root key
// could put their officers at our desks and their nodes into our group. Our own people import such
// a directory (SPEC §5.1 rule 16).
func CheckFromPeer(s *ledger.State, raw []byte) error {
	st, err := hotline.Parse(raw)
	if err != nil || st.Header.Kind != hotline.KindDirectory || st.Header.From != s.Self() || s.Directory(s.Self()) == nil {
		return nil // the ledger judges the rest
	}
	// This node may lack a version that the leader has, so the author must be a key that it knows.
	known := slices.ContainsFunc(s.Conventions(), func(c *hotline.SignedConvention) bool {
		m := c.Member(s.Self())
		return m != nil && slices.Contains(st.Header.Authors, m.Root.ID())
	})
	if known && RootReplacedBy(s) == 0 {
		return nil
	}
	return hotline.Refuse(hotline.CodeDenied,
		"%s takes its own directory under a new root key only from its own people: they import it", s.Self())
}
