package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node/internal/backups"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/instrument"
)

// ServeBackup writes the answer to one request of a [BackupJob]. The caller must admit only the
// machine's administrator.
func (n *Node) ServeBackup(ctx context.Context, request []byte, w io.Writer) error {
	return backups.Serve(ctx, &n.local.desks, request, w)
}

// BackupAttempt says how a [BackupJob] has ended.
type BackupAttempt = backups.Attempt

// RecordBackup tells the node of an attempt. The lack of a recent good one is a finding.
func (n *Node) RecordBackup(a BackupAttempt) error {
	a.Failure = truncateUTF8(a.Failure, maxFaultText/2)
	return n.local.backups.Record(a)
}

// adviceOnBackups says so if one disk holds the party's only log and its backups.
func (n *Node) adviceOnBackups() []string {
	if len(n.docs.NewestOwnDirectory().Nodes) > 1 || !n.local.backups.SharesDisk() {
		return nil
	}
	return []string{n.cfg.Node + " is the only node, and its backups lie on its own disk: mount another disk there; " +
		`or copy them away daily, watch that copy, and set backups = "elsewhere" in hotlined.toml (RECOVERY.md, Back up)`}
}

// BackupInfo describes a verified backup.
type BackupInfo struct {
	Dir      string
	Manifest *hotline.Backup
	AsOf     hotline.Time // the log's time; the backup lacks all that happened later
}

// BackupJob takes a backup of a running node. It needs no key, and runs in a process of its own,
// so that reading the whole log costs the node no memory. Only one job at a time may use a folder.
type BackupJob struct {
	Config *config.Config
	Folder string // an existing directory that holds the node's backups
	Keep   int    // number of backups to keep; at least 1
	// Ask passes a request to the node's ServeBackup, and returns what that writes.
	Ask func(ctx context.Context, request []byte) (io.ReadCloser, error)
	Log *slog.Logger
}

// Run fetches a backup and restores it as a test. Only then does it add the backup to the folder
// and remove the oldest of its chain.
//
// A node that cannot sign, or has no leader, gives a backup too. Run keeps it, but returns an error
// that names it, because it may lack entries or hold another history than the party's.
func (j *BackupJob) Run(ctx context.Context) (_ *BackupInfo, err error) {
	if j.Keep < 1 {
		return nil, errors.New("at least one backup must be kept")
	}
	folder := backups.Folder(j.Folder)
	if err := os.RemoveAll(folder.Scratch()); err != nil { // left by an interrupted run
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder.Scratch())) }()

	source := &backups.Source{Ask: j.Ask}
	fetched := filepath.Join(folder.Scratch(), "backup")
	if err := j.fetch(ctx, source, folder, fetched); err != nil {
		return nil, err
	}
	if err := copyUnloggedState(j.Config.Data, fetched); err != nil {
		return nil, err
	}
	doubt := source.NotCurrent()
	if doubt != "" {
		if err := backups.MarkNotCurrent(fetched, doubt); err != nil {
			return nil, err
		}
	}

	info, err := j.testRestore(fetched, filepath.Join(folder.Scratch(), "data"))
	if err != nil {
		return nil, fmt.Errorf("the new backup fails the test of its restore: %w", err)
	}
	if info.Dir, err = folder.Add(fetched, time.Now()); err != nil {
		return nil, err
	}
	if err := folder.Prune(info.Dir, j.Keep); err != nil {
		return nil, fmt.Errorf("%s is written, but older backups cannot be removed: %w", info.Dir, err)
	}
	if doubt != "" {
		return nil, fmt.Errorf("%s is written, and hotlined recover can read it, but it is %s: keep it, and run hotlined ready",
			info.Dir, doubt)
	}
	return info, nil
}

func (j *BackupJob) fetch(ctx context.Context, source *backups.Source, folder backups.Folder, to string) error {
	client := source.Client()
	defer client.Close()
	docs, documents, err := j.fetchDocuments(ctx, client)
	if err != nil {
		return err
	}
	own := docs.Directory(hotline.Party(j.Config.Party))
	if own == nil || own.Node(j.Config.Node) == nil {
		return fmt.Errorf("the group's log has no directory that lists %s: run hotlined ready", j.Config.Node)
	}

	kept, err := folder.List()
	if err != nil {
		return err
	}
	previous := backups.Latest(slices.DeleteFunc(kept, func(k backups.Kept) bool { return k.Generation != own.Generation }))
	if previous.Dir != "" && instrument.IsBackupOfAnotherConvention(previous.Dir, docs.Convention().ID) {
		return fmt.Errorf("%s holds the backups of another convention: name another directory with --to, "+
			"or move that folder away if it is left from a practice run", folder)
	}

	ledgerDir := filepath.Join(j.Config.Data, "ledger")
	if err := folder.CheckRoom(ledgerDir, previous.Dir); err != nil {
		return err
	}
	_, err = client.IncrementalBackup(ctx, to, own.Log, documents, func(w *tlog.ArchiveWriter) error {
		return j.reuse(ctx, w, previous.Dir, own)
	})
	if err == nil || previous.Dir == "" {
		return err
	}

	// The log may have been set back since the previous backup. Any other cause fails again.
	if noRoom := folder.CheckRoom(ledgerDir, ""); noRoom != nil {
		return errors.Join(err, noRoom)
	}
	b, err := client.Backup(ctx, to, own.Log, documents)
	if err != nil {
		return err
	}
	fetched := backups.Kept{Dir: to, Generation: b.Generation, Size: b.Size, Root: b.Root}
	if !fetched.Extends(previous) {
		j.Log.Warn("the log does not continue the last backup, as after a recovery or a reverted snapshot: "+
			"a new chain begins, and the old one stays", "last", previous.Dir)
	}
	return nil
}

// reuse gives w the entries of an earlier backup, unless previous is "".
func (j *BackupJob) reuse(ctx context.Context, w *tlog.ArchiveWriter, previous string, own *hotline.SignedDirectory) error {
	if previous == "" {
		return nil
	}
	damage, err := w.Reuse(ctx, previous, tlog.Origin(string(own.Party), own.Generation))
	if damage != nil {
		j.Log.Warn("an earlier backup is damaged, so its entries are fetched again: check the disk", "why", damage)
	}
	return err
}

// fetchDocuments returns the group's documents, verified and by file name. Those in the node's
// folder may be years older.
func (j *BackupJob) fetchDocuments(ctx context.Context, client *desk.Client) (*ceremony.Documents,
	map[string][]byte, error) {
	docs, byName := new(ceremony.Documents), map[string][]byte{}
	err := client.Stream(ctx, &desk.Request{Documents: &desk.DocumentsRequest{}}, func(r *desk.Reply) error {
		if r.Documents == nil {
			return desk.ErrAnswer
		}
		for _, raw := range r.Documents.Raw {
			name, err := ceremony.DocumentName(raw)
			if err := errors.Join(err, docs.Add(raw)); err != nil {
				return fmt.Errorf("documents: %w", err)
			}
			byName[name] = raw
		}
		return nil
	})
	return docs, byName, err
}

// testRestore makes a data directory from nothing but the backup. Without keys it cannot open the
// sealed working state, so only the signed digest covers that.
func (j *BackupJob) testRestore(dir, data string) (*BackupInfo, error) {
	docs, err := ceremony.LoadDocuments(filepath.Join(dir, hotline.BackupDocuments), j.Config.Pin())
	if err != nil {
		return nil, err
	}
	own := docs.Directory(hotline.Party(j.Config.Party))
	b, err := openBackup(dir, docs, own, func([]byte) ([]byte, error) { return nil, nil })
	if err != nil {
		return nil, err
	}
	err = b.writeTo(data, raftServerByName(own, j.Config.Node), slog.New(slog.DiscardHandler))
	return &BackupInfo{dir, b.manifest, b.asOf}, err
}

// copyUnloggedState copies, between a data directory and a backup, what the nodes of a group share
// outside their log.
func copyUnloggedState(fromDir, toDir string) error {
	for _, name := range []string{config.AddressesFile, board.SharedFile, pager.IncidentsFile} {
		raw, err := os.ReadFile(filepath.Join(fromDir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = keys.Replace(filepath.Join(toDir, name), raw, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
