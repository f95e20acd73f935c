package recovery

import (
	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// Head is a tree head of a party's log with that party's signature: a checkpoint, or a tender or
// receipt with its leaf (CORE §7.5 rule 7).
type Head struct {
	Generation uint64 `json:"generation"`
	Size       uint64 `json:"size"`
	Root       []byte `json:"root"`

	Checkpoint []byte `json:"checkpoint,omitempty"`
	Receipt    []byte `json:"receipt,omitempty"`
	Leaf       []byte `json:"leaf,omitempty"`
}

// Older reports whether h is from an earlier generation of the log than another head, or has fewer
// entries in the same generation.
func (h *Head) Older(than *Head) bool {
	return h.Generation < than.Generation || h.Generation == than.Generation && h.Size < than.Size
}

// Equal reports whether two heads are of the same tree. Either may be nil.
func (h *Head) Equal(other *Head) bool {
	if h == nil || other == nil {
		return h == other
	}
	return h.Generation == other.Generation && h.Size == other.Size && string(h.Root) == string(other.Root)
}

// contradicts reports whether two heads of one log have the same size and different roots.
func (h *Head) contradicts(other *Head) bool {
	return h.Generation == other.Generation && h.Size == other.Size && string(h.Root) != string(other.Root)
}

// SurvivesGenerationChange reports whether the directory d closes the previous generation of the
// log without dropping or contradicting h. It is true for a head of any other generation.
func (h *Head) SurvivesGenerationChange(d *hotline.Directory) bool {
	if d.Closed == nil || h.Generation != d.Generation-1 {
		return true
	}
	return h.Size < d.Closed.Size || h.Size == d.Closed.Size && string(h.Root) == string(d.Closed.Root[:])
}

// Verify returns nil if one of the party's log keys signed exactly this head.
func (h *Head) Verify(party hotline.Party, convention hotline.ID, logKeys []keys.Public) error {
	err := hotline.Refuse(hotline.CodeUnknownKey, "no log key of %s is known", party)
	for _, key := range logKeys {
		var c tlog.Checkpoint
		if c, err = h.verifiedCheckpoint(party, convention, key); err != nil {
			continue
		}
		if c.Origin != tlog.Origin(string(party), h.Generation) || c.Size != h.Size ||
			string(c.Root[:]) != string(h.Root) {
			return hotline.Refuse(hotline.CodeReceipt, "head and proof do not match")
		}
		return nil
	}
	return err
}

// verifiedCheckpoint verifies the proof and returns the head that it attests.
func (h *Head) verifiedCheckpoint(party hotline.Party, convention hotline.ID,
	key keys.Public) (c tlog.Checkpoint, err error) {
	if len(h.Receipt) == 0 {
		return tlog.ParseCheckpoint(h.Checkpoint, tlog.Origin(string(party), h.Generation), key)
	}
	rc, err := hotline.ParseReceipt(h.Receipt)
	if err != nil {
		return c, err
	}
	if len(h.Leaf) != len(tlog.Hash{}) {
		return c, hotline.Refuse(hotline.CodeReceipt, "the proof has no leaf")
	}
	root, err := rc.Verify(tlog.Hash(h.Leaf), convention, key)
	return tlog.Checkpoint{Origin: tlog.Origin(string(rc.Party), rc.Generation), Size: rc.Index + 1, Root: root}, err
}
