package hotline

import (
	"crypto/sha256"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
)

// DomainBackup separates the log key's signature of a backup from its other signatures.
const DomainBackup = "hotline/backup"

// Names of the files in a backup directory. It also holds the log's leaves under tile/ and the
// documents under documents/ (SPEC §7.7).
const (
	BackupManifest   = "manifest"
	BackupCheckpoint = "checkpoint"
	BackupState      = "state"
	BackupDocuments  = "documents"
	BackupBuild      = "build" // text file with the version of the program that wrote the state
)

// Size limits, in bytes, of a backup's manifest and state file.
const (
	MaxBackupManifest = 1 << 10
	MaxBackupState    = 1 << 30
)

// Backup is the manifest of a backup of a party's log. The log key signs it, because the checkpoint
// covers only the entries, not the state file.
type Backup struct {
	Party      Party    `cbor:"1,keyasint"`
	Generation uint64   `cbor:"2,keyasint"`
	Convention ID       `cbor:"3,keyasint"`
	Size       uint64   `cbor:"4,keyasint"` // number of log entries in the backup
	Root       [32]byte `cbor:"5,keyasint"` // root of the tree at Size
	State      [32]byte `cbor:"6,keyasint"` // SHA-256 of the state file
}

type signedBackup struct {
	Backup    Backup `cbor:"1,keyasint"`
	Signature []byte `cbor:"2,keyasint"`
}

func (b *Backup) signedMessage() []byte {
	return MustMarshal([]any{DomainBackup, uint64(Protocol), *b})
}

// SignBackup returns the signed manifest of a backup.
func SignBackup(b *Backup, log keys.Signer) ([]byte, error) {
	sig, err := log.Sign(b.signedMessage())
	if err != nil {
		return nil, err
	}
	return Marshal(signedBackup{*b, sig})
}

// OpenBackup decodes a manifest and verifies the log key's signature.
func OpenBackup(raw []byte, log keys.Public) (*Backup, error) {
	var s signedBackup
	if err := Unmarshal(raw, &s, MaxBackupManifest); err != nil {
		return nil, err
	}
	b := &s.Backup
	if !b.Party.Valid() || b.Generation == 0 || b.Size == 0 || b.Size >= tlog.MaxSize {
		return nil, Refuse(CodeMalformed, "manifest of a backup: a field is out of range")
	}
	if err := log.Verify(b.signedMessage(), s.Signature); err != nil {
		return nil, Refuse(CodeBadSignature, "manifest of a backup: the log key has not signed it")
	}
	return b, nil
}

// Holds reports whether state matches the hash in the manifest.
func (b *Backup) Holds(state []byte) bool { return sha256.Sum256(state) == b.State }

// Checkpoint returns the origin, size and root that the backup's checkpoint file must contain.
func (b *Backup) Checkpoint() tlog.Checkpoint {
	return tlog.Checkpoint{Origin: tlog.Origin(string(b.Party), b.Generation), Size: b.Size, Root: b.Root}
}
