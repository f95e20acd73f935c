package audit

import (
	"encoding/binary"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// leafInfo is what the audit keeps about each leaf, to compare it with proofs in other logs.
type leafInfo struct {
	leaf     tlog.Hash
	root     tlog.Hash // root of the tree that ends with this leaf
	time     hotline.Time
	offset   int64
	shown    bool
	unproven bool // no quorum of clocks backed the time, as far as the log shows
}

const leafInfoSize = 32 + 32 + 8 + 8 + 1

// Flags in the last byte of an encoded leafInfo.
const (
	flagShown    = 1
	flagUnproven = 2
)

func newLeafInfoArray(dir string) *spill.Array[leafInfo] {
	return spill.NewArray(dir, "marks", 0, leafInfoSize, encodeLeafInfo, decodeLeafInfo)
}

func encodeLeafInfo(b []byte, k *leafInfo) {
	copy(b, k.leaf[:])
	copy(b[32:], k.root[:])
	binary.BigEndian.PutUint64(b[64:], uint64(k.time))
	binary.BigEndian.PutUint64(b[72:], uint64(k.offset))
	if k.shown {
		b[80] |= flagShown
	}
	if k.unproven {
		b[80] |= flagUnproven
	}
}

func decodeLeafInfo(b []byte, dst *leafInfo) {
	*dst = leafInfo{leaf: tlog.Hash(b[:32]), root: tlog.Hash(b[32:64]),
		time:   hotline.Time(binary.BigEndian.Uint64(b[64:])),
		offset: int64(binary.BigEndian.Uint64(b[72:])), shown: b[80]&flagShown != 0, unproven: b[80]&flagUnproven != 0}
}

// sentStatementRef identifies the sent statement that has one sequence number, by its ID and log
// index.
type sentStatementRef struct {
	id    hotline.ID
	index uint64
}

// newSequenceArray returns an empty array for the statements sent to one peer. Sequence number n is
// stored at index n-1.
func newSequenceArray(dir string) *spill.Array[sentStatementRef] {
	return spill.NewArray(dir, "sequences", 0, 32+8, func(b []byte, s *sentStatementRef) {
		copy(b, s.id[:])
		binary.BigEndian.PutUint64(b[32:], s.index)
	}, func(b []byte, s *sentStatementRef) {
		*s = sentStatementRef{hotline.ID(b[:32]), binary.BigEndian.Uint64(b[32:])}
	})
}
