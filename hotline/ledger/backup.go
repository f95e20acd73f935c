package ledger

import (
	"errors"
	"fmt"

	"example.org/hotline/hotline"
)

// Backups are handled by technicians, who may not read the triage queue, the drafts or the notes
// (SPEC §12), so a backup holds them encrypted.

// waiting holds the triage queue, the drafts and the notes, the encrypted part of a backup.
type waiting struct {
	Hits      []hotline.Hit
	Drafts    []DraftItem
	Notebooks []Notebook `cbor:",omitempty"`
}

// BackupSealingInfo is the context under which that part is encrypted to the group.
var BackupSealingInfo = []byte(hotline.DomainBackup + "/waiting")

// errSealed is returned when a backup's state is used as a snapshot without being opened first.
var errSealed = errors.New("triage queue and drafts are sealed: open the backup first")

// Backup returns a snapshot with the triage queue, the drafts and the notes sealed by seal.
func (s *State) Backup(seal func([]byte) ([]byte, error)) ([]byte, error) {
	im := s.toSnapshot()
	b, err := snapEncoder.Marshal(waiting{im.Working.Hits, im.Working.Drafts, im.Working.Notebooks})
	if err != nil {
		return nil, err
	}
	if im.Sealed, err = seal(b); err != nil {
		return nil, err
	}
	im.Working.Hits, im.Working.Drafts, im.Working.Notebooks = nil, nil, nil
	return snapEncoder.Marshal(im)
}

// OpenBackup returns the snapshot in a backup's state. If open returns no bytes, the triage queue,
// the drafts and the notes are empty. A state from an earlier program has no sealed part and comes
// back unchanged.
func OpenBackup(state []byte, open func([]byte) ([]byte, error)) ([]byte, error) {
	im, err := decodeSnapshot(state)
	if err != nil || len(im.Sealed) == 0 {
		return state, err
	}
	b, err := open(im.Sealed)
	if err != nil {
		return nil, err
	}
	var w waiting
	if len(b) > 0 {
		if err := snapDecoder.Unmarshal(b, &w); err != nil {
			return nil, fmt.Errorf("triage queue and drafts: %w", err)
		}
	}
	im.Sealed, im.Working.Hits, im.Working.Drafts = nil, w.Hits, w.Drafts
	im.Working.Notebooks = w.Notebooks
	return snapEncoder.Marshal(im)
}
