package node

import (
	"crypto/sha256"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/hazard"
)

func unsealed(b []byte) ([]byte, error) { return b, nil }

// backupOfOneEntry writes the state and the entries of a backup, and returns it with its manifest.
func backupOfOneEntry(t *testing.T) *openedBackup {
	dir, s := t.TempDir(), ledger.New()
	r := s.Apply(&ledger.Command{Type: ledger.Genesis, Time: 1, Seed: make([]byte, 32),
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: hotline.ID{1}, Rules: 1}})
	state, err := s.Backup(unsealed)
	w := tlog.NewArchiveWriter(dir)
	err = errors.Join(err, w.Append(r.Entries...), w.Finish(), os.WriteFile(filepath.Join(dir, hotline.BackupState), state, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	return &openedBackup{dir: dir, manifest: &hotline.Backup{Party: "XA", Generation: 1, Convention: hotline.ID{1},
		Size: s.Size(), Root: s.Root(), State: sha256.Sum256(state)}}
}

// Promise: the state and the entries of a backup must each have the root that its manifest signs.
func TestBackupOfAnotherHistoryIsRefused(t *testing.T) {
	b := backupOfOneEntry(t)
	b.manifest.Root[0] ^= 1
	if b.loadAndVerifyState(b.dir, unsealed) == nil || b.loadAndVerifyEntries(b.dir) == nil {
		t.Error("the state or the entries were taken")
	}
}

// Promise: a restored data directory survives a power cut with its entries, and never appears
// without the mark that keeps the node from signing.
func TestRestoredDirectorySurvivesAPowerCut(t *testing.T) {
	b, disk, log := backupOfOneEntry(t), hazard.WatchDisk(t), slog.New(slog.DiscardHandler)
	data := filepath.Join(disk.Dir, "data")
	for _, image := range disk.During(func() {
		err := errors.Join(b.loadAndVerifyState(b.dir, unsealed), b.loadAndVerifyEntries(b.dir),
			b.writeTo(data, replica.Server{ID: "XA-1", Address: "127.0.0.1:1"}, log))
		if err != nil {
			t.Fatal(err)
		}
	}) {
		_, appeared := image["data/"]
		_, hasRaft := image["data/raft/"]
		if _, marked := image["data/"+recovery.RestoredFile]; appeared && !(marked && hasRaft) {
			t.Fatalf("a power cut leaves a directory with the mark: %v, with Raft's folder: %v", marked, hasRaft)
		}
	}
	disk.Restart(disk.Cut(hazard.Luck{}))
	s, err := store.Open(data, log, func([]ledger.Effect) {}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if s.Size() != b.manifest.Size {
		t.Errorf("a power cut leaves %d entries", s.Size())
	}
	if found, _ := filepath.Glob(filepath.Join(data, "raft", "snapshots", "*", "state.bin")); len(found) != 1 {
		t.Errorf("a power cut leaves the snapshots %v", found)
	}
}

// Promise: the leave to found a group survives a power cut, so that the next start can try again.
func TestLeaveToFoundSurvivesAPowerCut(t *testing.T) {
	disk := hazard.WatchDisk(t)
	err := writeBootstrapMarker(&config.Config{Data: disk.Dir})
	if _, kept := disk.Cut(hazard.Luck{})[foundMark]; !kept || err != nil {
		t.Errorf("the mark is lost: %v", err)
	}
}

// Promise: a backup without its documents fails the trial restore.
func TestTrialRestoreNeedsTheDocuments(t *testing.T) {
	job := &BackupJob{Config: &config.Config{Party: "XA", Node: "XA-1"}}
	if _, err := job.testRestore(backupOfOneEntry(t).dir, filepath.Join(t.TempDir(), "data")); err == nil {
		t.Error("the backup has passed")
	}
}
