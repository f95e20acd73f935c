package audit

import (
	"errors"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// Inclusion is a verified tlog-proof (SPEC §7.9): an entry is in a party's log, and these witnesses
// have cosigned a checkpoint that covers it.
type Inclusion struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Index      uint64        `json:"index"`
	Size       uint64        `json:"size"` // size of the log at the checkpoint
	Leaf       hotline.ID    `json:"leaf"`
	// Statement is absent if the entry was not supplied or holds no statement.
	Statement *Shown `json:"statement,omitempty"`
	// Witnesses is sorted by party. Independent is set only if the entry was supplied.
	Witnesses []Witness `json:"witnesses"`
	// Outside lists the witnesses outside the convention whose keys were given, and who have
	// cosigned. Unmatched names those who have not.
	Outside   []OutsideWitness `json:"outside_witnesses,omitempty"`
	Unmatched []string         `json:"unmatched_witnesses,omitempty"`
	// number of cosignatures whose key is neither in the documents nor given
	Others  int  `json:"others"`
	Parties int  `json:"parties"` // number of parties in the newest convention
	shown   bool // whether the entry itself was supplied with the proof
}

// Shown describes the statement in the entry that came with an inclusion proof. Its signatures were
// not verified.
type Shown struct {
	ID   hotline.ID      `json:"id"`
	Kind string          `json:"kind"`
	From hotline.Party   `json:"from"`
	To   []hotline.Party `json:"to,omitempty"`
	Time hotline.Time    `json:"time"` // the entry's time according to its log
	// Status tells an actual statement from an exercise or a test.
	Status hotline.Status `json:"status"`
}

// CheckInclusion verifies a tlog-proof for an entry or, with a nil entry, for its leaf hash. The
// caller must have verified the documents: the newest convention, and directories of the log's
// party and of its witnesses. outside holds the keys of the witnesses outside the convention that
// the reader trusts. Every error names the reason why the proof fails.
func CheckInclusion(tlogProof, entry []byte, leafHash hotline.ID, c *hotline.SignedConvention,
	directories []*hotline.SignedDirectory, outside []tlog.Cosigner) (*Inclusion, error) {
	p, err := tlog.ParseProof(tlogProof)
	if err != nil {
		return nil, err
	}
	claimed, err := tlog.ClaimedCheckpoint(p.Checkpoint)
	if err != nil {
		return nil, err
	}
	x := &Inclusion{Index: p.Index, Leaf: leafHash, Parties: len(c.Parties), Witnesses: []Witness{}, shown: entry != nil}
	var ok bool
	if x.Party, x.Generation, ok = hotline.SplitOrigin(claimed.Origin); !ok {
		return nil, fmt.Errorf("%w: %q is no log of a party", tlog.ErrCheckpoint, claimed.Origin)
	}
	var with []hotline.Party
	if entry != nil {
		x.Leaf = hotline.ID(tlog.LeafHash(entry))
		if with, err = x.readEntry(entry); err != nil {
			return nil, err
		}
	}
	head, err := x.verifyWithLogKeys(p, claimed.Origin, directories)
	if err != nil {
		return nil, err
	}
	x.Size = head.Size
	by, others, err := hotline.CosignedBy(p.Checkpoint, head, directories)
	if err != nil {
		return nil, err
	}
	x.Others = others
	for _, w := range by {
		x.Witnesses = append(x.Witnesses, Witness{Party: w.Party, Seconds: w.Seconds,
			Independent: x.shown && x.Parties > 2 && !slices.Contains(with, w.Party), Observer: c.Observes(w.Party)})
	}
	if err := x.addOutsideWitnesses(p.Checkpoint, head, outside); err != nil {
		return nil, err
	}
	return x, nil
}

// addOutsideWitnesses verifies the lines of the given keys. A key that is given twice counts once.
func (x *Inclusion) addOutsideWitnesses(signed []byte, head tlog.Checkpoint, given []tlog.Cosigner) error {
	for i, key := range given {
		if slices.Contains(given[:i], key) {
			continue
		}
		found, _, err := tlog.VerifyCosignatures(signed, head, []tlog.Cosigner{key})
		switch {
		case err != nil:
			return err
		case len(found) == 0:
			x.Unmatched = append(x.Unmatched, key.Name)
		default:
			x.Outside = append(x.Outside, OutsideWitness{key.Name, found[0].Seconds})
			x.Others--
		}
	}
	return nil
}

// verifyWithLogKeys verifies the checkpoint with a log key from the party's directories of this
// generation. If no such key has signed it, the error has CodeNeed: after a rotation or a recovery,
// that is also how a genuine proof looks to a reader with older documents.
func (x *Inclusion) verifyWithLogKeys(p *tlog.Proof, origin string,
	directories []*hotline.SignedDirectory) (tlog.Checkpoint, error) {
	for _, d := range slices.Backward(directories) {
		if d.Party != x.Party || d.Generation != x.Generation {
			continue
		}
		head, err := p.Verify(tlog.Hash(x.Leaf), origin, d.Log)
		var byOtherKey *note.UnverifiedNoteError
		if !errors.As(err, &byOtherKey) {
			return head, err
		}
	}
	return tlog.Checkpoint{}, fmt.Errorf("%w: %w", tlog.ErrCheckpoint, hotline.Refuse(hotline.CodeNeed,
		"no directory of %[1]s with generation %[2]d among the documents has the key that signed it. "+
			"A newer directory-%[1]s-*.cbor may be missing: ask whoever gave you the proof for the folder documents of a desk. "+
			"Until a check succeeds, do not rely on the proof", x.Party, x.Generation))
}

// readEntry reads the entry and returns the parties that it concerns (SPEC §7.8 rule 8).
func (x *Inclusion) readEntry(entry []byte) (concerned []hotline.Party, err error) {
	e, st, err := hotline.StatementIn(entry)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNotFound:
		e, _, err = hotline.DecodeEntry(entry)
	case err == nil:
		x.Statement = &Shown{ID: st.ID, Kind: st.Header.Kind.String(), From: st.Header.From,
			To: st.Header.To, Time: e.Time, Status: st.Header.Status}
	}
	if err != nil {
		return nil, fmt.Errorf("the entry cannot be read: %w", err)
	}
	return concernedParties(e, st), nil
}

// concernedParties returns the parties that have a part in an entry (SPEC §7.8 rule 8). st is the
// entry's statement, or nil.
func concernedParties(e *hotline.Entry, st *hotline.Statement) []hotline.Party {
	if st == nil {
		return e.Scope.Parties
	}
	h := &st.Header
	return slices.Concat(e.Scope.Parties, []hotline.Party{h.From}, h.To, h.Notify)
}

// HasFullEntry reports whether the entry itself was checked, and not only its leaf hash.
func (x *Inclusion) HasFullEntry() bool { return x.shown }
