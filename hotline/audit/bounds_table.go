package audit

import (
	"encoding/binary"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// EntryBounds holds the times between which an entry was logged, and whose signatures prove them. A
// time is 0 if no signature bounds it.
type EntryBounds struct {
	After    hotline.Time
	AfterBy  hotline.Party
	Before   hotline.Time
	BeforeBy hotline.Party
}

// boundsTable finds, for each entry of one export, the span in which it must have been logged
// (SPEC §7.10), and holds these bounds in a temporary file. time_bounds.go decides which signatures
// count, and enters them here.
type boundsTable struct {
	size    uint64
	leaves  leafArray
	signers []hotline.Party // by number; number 0 is no signer
	numbers map[hotline.Party]uint32
}

// leaf is the stored form of EntryBounds.
type leaf struct {
	after, before     hotline.Time
	afterBy, beforeBy uint32
}

// leafArray hides a spill.Array from the packages that can reach a boundsTable.
type leafArray interface {
	At(index uint64) (leaf, error)
	Update(index uint64, modify func(*leaf)) error
	Close()
}

// newBoundsTable returns a table of size entries without bounds. Its file lies in dir.
func newBoundsTable(dir string, size uint64) *boundsTable {
	return &boundsTable{size: size, leaves: spill.NewArray(dir, "bounds", size, leafSize, encodeLeaf, decodeLeaf),
		signers: []hotline.Party{""}, numbers: map[hotline.Party]uint32{}}
}

const leafSize = 8 + 8 + 4 + 4

func encodeLeaf(b []byte, x *leaf) {
	binary.BigEndian.PutUint64(b, uint64(x.after))
	binary.BigEndian.PutUint64(b[8:], uint64(x.before))
	binary.BigEndian.PutUint32(b[16:], x.afterBy)
	binary.BigEndian.PutUint32(b[20:], x.beforeBy)
}

func decodeLeaf(b []byte, x *leaf) {
	*x = leaf{hotline.Time(binary.BigEndian.Uint64(b)), hotline.Time(binary.BigEndian.Uint64(b[8:])),
		binary.BigEndian.Uint32(b[16:]), binary.BigEndian.Uint32(b[20:])}
}

// Size returns the number of entries.
func (t *boundsTable) Size() uint64 { return t.size }

func (t *boundsTable) Close() { t.leaves.Close() }

// number returns the number under which a party is stored, assigning one if needed.
func (t *boundsTable) number(p hotline.Party) uint32 {
	n, ok := t.numbers[p]
	if !ok {
		n = uint32(len(t.signers))
		t.signers = append(t.signers, p)
		t.numbers[p] = n
	}
	return n
}

// AddLower records that an entry holds a signature made at the given time, and so cannot be older.
func (t *boundsTable) AddLower(entry uint64, signer hotline.Party, at hotline.Time) error {
	return t.leaves.Update(entry, func(b *leaf) {
		if at > b.after || at == b.after && signer < t.signers[b.afterBy] {
			b.after, b.afterBy = at, t.number(signer)
		}
	})
}

// AddUpper records that a signature made at the given time covers an entry, so the entry cannot be
// newer.
func (t *boundsTable) AddUpper(entry uint64, signer hotline.Party, at hotline.Time) error {
	return t.leaves.Update(entry, func(b *leaf) {
		if b.before == 0 || at < b.before || at == b.before && signer < t.signers[b.beforeBy] {
			b.before, b.beforeBy = at, t.number(signer)
		}
	})
}

// Propagate applies each lower bound to all later entries, and each upper bound to all earlier
// ones. Call it once, after the last bound was added.
func (t *boundsTable) Propagate() error {
	var last leaf
	inheritLower := func(b *leaf) {
		if b.after < last.after {
			b.after, b.afterBy = last.after, last.afterBy
		}
		last = *b
	}
	inheritUpper := func(b *leaf) {
		if b.before == 0 || last.before != 0 && last.before < b.before {
			b.before, b.beforeBy = last.before, last.beforeBy
		}
		last = *b
	}
	for entry := range t.size {
		if err := t.leaves.Update(entry, inheritLower); err != nil {
			return err
		}
	}
	last = leaf{}
	for entry := t.size; entry > 0; entry-- {
		if err := t.leaves.Update(entry-1, inheritUpper); err != nil {
			return err
		}
	}
	return nil
}

// At returns the bounds of an entry.
func (t *boundsTable) At(entry uint64) (EntryBounds, error) {
	b, err := t.leaves.At(entry)
	return EntryBounds{b.after, t.signers[b.afterBy], b.before, t.signers[b.beforeBy]}, err
}
