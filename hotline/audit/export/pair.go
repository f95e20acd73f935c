package export

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// WritePairExport writes a pair export for one other party (SPEC §7.6), from the full export in
// fullDir to the new directory outDir. It shows the common entries, the entries between the two
// parties, and the local entries of each case that concerns the other party. Every other leaf is a
// hash. WritePairExport reads the full export twice and keeps the names of those cases in memory.
func WritePairExport(fullDir, outDir string, peer hotline.Party) error {
	x, err := Open(fullDir)
	if err != nil {
		return err
	}
	defer x.Close()
	h := x.Head
	if h.Kind != Full || !peer.Valid() || peer == h.Party {
		return fmt.Errorf("export: a pair export is made of a full export of %s and another party", h.Party)
	}
	cases := caseSet{}
	err = x.scanLeavesAndCheckRoot(func(_ Leaf, e *hotline.Entry, _ any) error {
		if e != nil && e.Scope.Case != nil && slices.Contains(e.Scope.Parties, peer) {
			cases[e.Scope.Case.Key()] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	h.Kind, h.With = Pair, peer
	return WriteFilteredExport(x, outDir, h, func(e *hotline.Entry, _ any) bool {
		return cases.includesScope(&e.Scope, h.Party, peer)
	})
}

// caseSet is a set of cases, keyed by PARTY/ID.
type caseSet map[string]bool

// includesScope reports whether a pair export shows an entry with this scope (SPEC §7.6 rule 6).
func (c caseSet) includesScope(s *hotline.Scope, self, with hotline.Party) bool {
	switch s.Class {
	case hotline.ScopeCommon:
		return true
	case hotline.ScopePair:
		return slices.Contains(s.Parties, self) && slices.Contains(s.Parties, with)
	}
	alone := len(s.Parties) == 1 && s.Parties[0] == self
	return slices.Contains(s.Parties, with) || (alone && c[s.Case.Key()])
}
