package export

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// signedTree is the size and root of a Merkle tree, with the checkpoint that signs them.
type signedTree struct {
	size uint64
	root tlog.Hash
	note []byte
}

// signedCheckpoints returns the cosigned checkpoint of an export, if any, and its checkpoint. An
// audit has verified both.
func (x *Dir) signedCheckpoints() (list []signedTree, err error) {
	if x.Cosigned != nil {
		c, err := tlog.ClaimedCheckpoint(x.Cosigned)
		if err != nil {
			return nil, UnusableErrorf(x.Path, FileCosigned, "%v", err)
		}
		list = append(list, signedTree{c.Size, c.Root, x.Cosigned})
	}
	return append(list, signedTree{x.Claimed.Size, x.Claimed.Root, x.Checkpoint}), nil
}

// InclusionProofs passes each shown entry that want selects to put, with its inclusion proof (SPEC
// §7.9). A proof leads to the cosigned checkpoint if that covers the entry, and otherwise to the
// newest checkpoint. InclusionProofs reads the export twice, and holds about 50 hashes for each
// entry.
func (x *Dir) InclusionProofs(want func(*hotline.Entry) bool,
	put func(index uint64, raw []byte, p *tlog.Proof) error) error {
	trees, err := x.signedCheckpoints()
	if err != nil {
		return err
	}
	under := func(index uint64) signedTree {
		for _, t := range trees {
			if index < t.size {
				return t
			}
		}
		return signedTree{}
	}
	var wanted []uint64
	nodes := map[[2]uint64]*tlog.Frontier{}
	err = x.Reader.Each(func(l Leaf) error {
		if l.Raw == nil {
			return nil
		}
		e, _, err := hotline.DecodeEntry(l.Raw)
		if err != nil || !want(e) {
			return nil // the audit reports an unreadable entry elsewhere
		}
		wanted = append(wanted, l.Index)
		for _, r := range tlog.InclusionRanges(l.Index, under(l.Index).size) {
			nodes[r] = &tlog.Frontier{}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := x.hashSubtrees(nodes); err != nil {
		return err
	}
	return x.Reader.Each(func(l Leaf) error {
		if _, ok := slices.BinarySearch(wanted, l.Index); !ok {
			return nil
		}
		t := under(l.Index)
		p := &tlog.Proof{Index: l.Index, Checkpoint: t.note}
		for _, r := range tlog.InclusionRanges(l.Index, t.size) {
			p.Path = append(p.Path, nodes[r].Root())
		}
		if err := tlog.VerifyInclusion(t.size, l.Index, tlog.LeafHash(l.Raw), p.Path, t.root); err != nil {
			return UnusableErrorf(x.Path, "", "entry %d: %v", l.Index, err)
		}
		return put(l.Index, l.Raw, p)
	})
}

// hashSubtrees appends the leaves of each range [start, end) to its frontier in byLeafRange, in one
// pass over the export.
func (x *Dir) hashSubtrees(byLeafRange map[[2]uint64]*tlog.Frontier) error {
	order := slices.SortedFunc(maps.Keys(byLeafRange), func(a, b [2]uint64) int { return cmp.Compare(a[0], b[0]) })
	var open [][2]uint64
	return x.Reader.Each(func(l Leaf) error {
		for len(order) > 0 && order[0][0] == l.Index {
			open, order = append(open, order[0]), order[1:]
		}
		if len(open) == 0 {
			return nil
		}
		for _, r := range open {
			byLeafRange[r].Append(l.Sum())
		}
		open = slices.DeleteFunc(open, func(r [2]uint64) bool { return r[1] == l.Index+1 })
		return nil
	})
}
