package desk

import (
	"bytes"
	"context"
	"crypto/sha256"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/hazard"
)

// backupSource returns a client whose host has a log of one entry.
func backupSource(t *testing.T, log keys.Signer) *Client {
	entry, state := []byte("entry"), []byte("state")
	b := &hotline.Backup{Party: "XA", Generation: 1, Size: 1, Root: tlog.LeafHash(entry), State: sha256.Sum256(state)}
	manifest, err := hotline.SignBackup(b, log)
	if err != nil {
		t.Fatal(err)
	}
	note, err := tlog.SignCheckpoint(b.Checkpoint(), log)
	if err != nil {
		t.Fatal(err)
	}
	host := &fakeHost{handle: func(_ context.Context, _ Officer, r *Request, send func(*Reply) error) error {
		if r.Backup == nil {
			return send(new(Reply))
		}
		if err := send(&Reply{Backup: &BackupChunk{Size: 1, Entries: [][]byte{entry}}}); err != nil {
			return err
		}
		return send(&Reply{Backup: &BackupChunk{From: 1, Size: 1, State: state, Manifest: manifest, Checkpoint: note}})
	}}
	return Local(Officer{Roles: []hotline.Role{hotline.Authority}}, host)
}

// Promise: a backup succeeds only if each sync does, and a power cut then loses none of its files.
func TestBackupSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	log := hotlinetest.NewParty("XA", "desk").Log
	c := backupSource(t, log)
	defer c.Close()
	for _, dir := range []string{"backup", "new/folders/backup"} {
		t.Run(dir, func(t *testing.T) {
			disk := hazard.WatchDisk(t)
			backUp := func() error {
				_, err := c.Backup(t.Context(), filepath.Join(disk.Dir, dir), log.Public(), map[string][]byte{"XA.cbor": {1}})
				return err
			}
			disk.FailEachSync(func() func() error { return backUp })
			left := disk.Cut(hazard.Luck{})
			for name, written := range disk.Cut(hazard.Kill) {
				if !bytes.Equal(left[name], written) {
					t.Errorf("a power cut loses %s", name)
				}
			}
		})
	}
}
