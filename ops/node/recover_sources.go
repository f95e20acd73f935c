package node

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/backups"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/recovery"
)

// source is a copy of our log that a recovery reads: a backup, or a data directory. A data
// directory is first written out as a backup, so that all further steps know only one form, and so
// that auditors can get its entries.
type source struct {
	dir    string
	isData bool
	// A source that nobody has named may be damaged: that is often the reason for the recovery. It
	// then has a fault, and gives only what can be read without its log.
	isNamed bool
	fault   error

	state   *ledger.State
	stopped *store.Stopped // for a data directory
	backup  *openedBackup  // nil for a data directory of a closed generation
	head    *recovery.Head // the signed head of backup
}

// findSources lists the sources of an order. The node's own data directory comes last.
func (r *recoverer) findSources(o recovery.Order) (list []*source, _ error) {
	if len(o.Sources) == 0 && o.UsualBackups != "" {
		tips, _ := backups.Tips(o.UsualBackups) // the node need not have any
		for _, dir := range slices.DeleteFunc(tips, func(dir string) bool { return dir == o.UsualBackups }) {
			list = append(list, &source{dir: dir})
		}
	}

	own := &source{dir: filepath.Clean(r.cfg.Data), isData: true}
	for _, path := range o.Sources {
		switch {
		case isSameDir(path, own.dir):
			own.isNamed = true
		case isDataDir(path):
			list = append(list, &source{dir: path, isData: true, isNamed: true})
		default:
			tips, err := backups.Tips(path)
			if err != nil {
				return nil, err
			}
			for _, dir := range tips {
				list = append(list, &source{dir: dir, isNamed: true})
			}
		}
	}
	if isDataDir(own.dir) {
		list = append(list, own)
	}
	return list, nil
}

func isSameDir(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}

// isDataDir reports whether a node has stored something in dir.
func isDataDir(dir string) bool {
	for _, name := range []string{"raft", "ledger", keyring.CacheDir} {
		if list, _ := os.ReadDir(filepath.Join(dir, name)); len(list) > 0 {
			return true
		}
	}
	return false
}

// try runs one step of reading a source, unless an earlier one has failed.
func (s *source) try(step func(*source) error) error {
	if s.fault != nil {
		return nil
	}
	err := step(s)
	isDamage := !errors.Is(err, errForeignData) && !errors.Is(err, fs.ErrPermission) &&
		!errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.ENOSPC)
	if err != nil && isDamage && !s.isNamed {
		s.fault, s.backup, s.head = err, nil, nil
		return nil
	}
	return err
}

var errForeignData = errors.New("it is not of this party and convention: correct the path, or move it away")

// readSources reads and verifies the sources, and imports their documents. It sorts them, the
// longest last.
func (r *recoverer) readSources(ctx context.Context, list []*source, o recovery.Order) error {
	for _, s := range list {
		if err := s.try(r.peek); err != nil {
			return err
		}
	}
	slices.SortStableFunc(list, func(a, b *source) int {
		x, y := a.describe(), b.describe()
		return cmp.Or(cmp.Compare(x.Generation, y.Generation), cmp.Compare(x.Size, y.Size), cmp.Compare(x.Time, y.Time))
	})

	for _, s := range list {
		if err := s.try(r.importDocumentsOf); err != nil {
			return err
		}
		if s.isData && s.fault != nil {
			// The cache may still know a directory that has removed an officer.
			_ = storeDocuments(r.cfg, filepath.Join(s.dir, keyring.CacheDir))
		}
	}
	if err := r.importDocuments(o.Documents...); err != nil {
		return err
	}
	if err := r.requireAlone(ctx); err != nil {
		return err
	}
	var err error
	if r.keys, err = r.loadKeys(); err != nil {
		return err
	}

	for _, s := range list {
		if err := s.try(r.open); err != nil {
			return fmt.Errorf("%w: if that copy is damaged, move it away, or name the others with --from", err)
		}
	}
	return nil
}

// peek reads the state of a source. That of a backup is not verified yet, and may be missing.
func (r *recoverer) peek(s *source) (err error) {
	if !s.isData {
		if _, err := readBackupCheckpoint(s.dir); err != nil {
			return fmt.Errorf("%s is neither a backup nor a data directory: %w", s.dir, err)
		}
		s.state = peekAtBackupState(s.dir)
		return nil
	}
	if s.stopped, err = store.ReadStopped(s.dir, r.log); err != nil {
		return fmt.Errorf("data directory %s: %w", s.dir, err)
	}
	s.state = s.stopped.State
	if s.state.Size() > 0 && s.state.Self() != hotline.Party(r.cfg.Party) {
		return fmt.Errorf("data directory %s holds the log of %s: %w", s.dir, s.state.Self(), errForeignData)
	}
	return nil
}

func (r *recoverer) importDocumentsOf(s *source) error {
	if !s.isData {
		return importBackupDocuments(r.cfg, s.dir)
	}
	return importAcceptedDocuments(r.cfg, s.state)
}

// open verifies a source.
func (r *recoverer) open(s *source) (err error) {
	dir := s.dir
	if s.isData {
		switch {
		case s.state.Size() == 0:
			return nil
		case s.state.ConventionID() != r.docs.Conventions[0].ID:
			return fmt.Errorf("data directory %s: %w", s.dir, errForeignData)
		case s.state.Generation() < r.lostGeneration():
			return nil
		}
		if dir, err = r.saveAsBackup(s); err != nil {
			return fmt.Errorf("data directory %s: %w", s.dir, err)
		}
	}

	own := r.ownDirectory()
	if s.state != nil {
		own = r.newestDirectoryOf(s.state.Generation())
	}
	if s.backup, err = openBackupWithKeys(dir, r.docs, own, r.keys, r.log); err != nil {
		return err
	}
	m := s.backup.manifest
	s.head = &recovery.Head{Generation: m.Generation, Size: m.Size, Root: m.Root[:]}
	if s.head.Checkpoint, err = readBackupCheckpoint(dir); err != nil {
		return err
	}
	s.state, err = ledger.RestoreState(s.backup.state)
	return err
}

// newestDirectoryOf returns our newest directory of a generation, or else the newest of all.
func (r *recoverer) newestDirectoryOf(generation uint64) *hotline.SignedDirectory {
	for _, d := range slices.Backward(r.docs.Of(hotline.Party(r.cfg.Party))) {
		if d.Generation == generation {
			return d
		}
	}
	return r.ownDirectory()
}

// backupPath returns where saveAsBackup puts a log. The name follows from its head, so a repeated
// run needs no further room.
func (r *recoverer) backupPath(h *recovery.Head) string {
	return fmt.Sprintf("%s.backup-%d-%d-%.4x", filepath.Clean(r.cfg.Data), h.Generation, h.Size, h.Root)
}

// saveAsBackup writes the log of a data directory as a backup, and returns its path.
func (r *recoverer) saveAsBackup(s *source) (string, error) {
	root := s.state.Root()
	dir := r.backupPath(&recovery.Head{Generation: s.state.Generation(), Size: s.state.Size(), Root: root[:]})
	tmp := filepath.Clean(r.cfg.Data) + ".backup-next"
	if err := os.RemoveAll(tmp); err != nil { // remove what an interrupted run left behind
		return "", err
	}
	defer os.RemoveAll(tmp)
	if err := keys.MkdirAll(tmp, 0o700); err != nil {
		return "", err
	}

	if err := s.stopped.WriteArchive(tlog.NewArchiveWriter(tmp)); err != nil {
		return "", err
	}
	files, err := r.signBackupOf(s.state)
	if err != nil {
		return "", err
	}
	for name, raw := range files {
		if err := keys.Replace(filepath.Join(tmp, name), raw, 0o600); err != nil {
			return "", err
		}
	}
	if err := r.docs.Store(filepath.Join(tmp, hotline.BackupDocuments)); err != nil {
		return "", err
	}
	if err := copyUnloggedState(s.dir, tmp); err != nil {
		return "", err
	}

	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	return dir, renameDurably(tmp, dir)
}

// signBackupOf returns the files of a backup that describe a state, by name. This signature forks
// nothing, because it stays with our party.
func (r *recoverer) signBackupOf(s *ledger.State) (map[string][]byte, error) {
	newest := r.newestDirectoryOf(s.Generation())
	state, err := s.Backup(func(b []byte) ([]byte, error) { return newest.Sealing.Seal(ledger.BackupSealingInfo, b) })
	if err != nil {
		return nil, err
	}
	b := &hotline.Backup{Party: s.Self(), Generation: s.Generation(), Convention: s.ConventionID(),
		Size: s.Size(), Root: s.Root(), State: sha256.Sum256(state)}

	// Auditors expect the key that the log names. After a rotation the node may have only the next.
	key := r.keys.Signer(keys.PurposeLog, cmp.Or(s.Directory(s.Self()), newest).Log)
	manifest, err := hotline.SignBackup(b, key)
	if err != nil {
		key = r.keys.Signer(keys.PurposeLog, newest.Log)
		manifest, err = hotline.SignBackup(b, key)
	}
	if err != nil {
		return nil, err
	}
	note, err := tlog.SignCheckpoint(b.Checkpoint(), key)
	return map[string][]byte{hotline.BackupState: state, hotline.BackupManifest: manifest, hotline.BackupCheckpoint: note}, err
}

func (s *source) describe() recovery.Source {
	d := recovery.Source{Path: s.dir}
	switch {
	case s.fault != nil:
		d.Fault = s.fault.Error()
	case s.state != nil:
		d.Generation, d.Size, d.Time = s.state.Generation(), s.state.Size(), s.state.Time()
	}
	if s.isData && s.backup != nil {
		d.Saved = s.backup.dir
	}
	return d
}

// rootsAt returns the roots that a source's log had at the sizes of some heads. It has none for a
// size that the log has not reached. s may be nil.
func (s *source) rootsAt(heads []*recovery.Head) (map[uint64]tlog.Hash, error) {
	if s == nil {
		return nil, nil
	}
	b, roots := s.backup, map[uint64]tlog.Hash{}
	var last uint64
	for _, h := range heads {
		if h.Size <= b.manifest.Size {
			roots[h.Size] = tlog.Hash{}
			last = max(last, h.Size)
		}
	}

	var tree tlog.Frontier
	for entry, err := range b.archive.Entries(0, last) {
		if err != nil {
			return nil, err
		}
		tree.Append(tlog.LeafHash(entry))
		if _, isWanted := roots[tree.Size]; isWanted {
			roots[tree.Size] = tree.Root()
		}
	}
	return roots, nil
}
