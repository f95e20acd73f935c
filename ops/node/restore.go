package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/backups"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// Restore makes a node's data directory from the backup in dir, or from the newest if dir is a
// folder of backups, and says which it took. It starts no node. It verifies the whole backup before
// it writes there, and an error names the bad file. The data directory must be absent or empty. If
// the backup has a newer directory than the node's folder, its documents are copied there first.
//
// The node starts a new group of one, and the other nodes of a larger group join with empty
// directories. The node signs nothing until its peers have said which head of the log they hold
// (CORE §7.5), or until ConfirmWithoutPeers was called. Restore refuses while another node of the
// group runs.
func Restore(cfg *config.Config, dir string, passphrase []byte, log *slog.Logger) (*BackupInfo, error) {
	return restore(cfg, dir, passphrase, log, func(own *hotline.SignedDirectory) error {
		return requireGroupStopped(context.Background(), cfg, own)
	})
}

// requireGroupStopped returns an error if another node of the directory runs. Its group would take
// a restored node for the voter of that name, although that has another log and has forgotten its
// votes. Even a single node with the old log must not meet the new group.
func requireGroupStopped(ctx context.Context, cfg *config.Config, own *hotline.SignedDirectory) error {
	running, err := runningNodes(ctx, cfg, own)
	if err != nil || len(running) == 0 {
		return err
	}
	return fmt.Errorf("other nodes of %s run (%s), and this node would have another log than they: while a majority "+
		"of the nodes has its disk, run hotline node replace %s where the root key is; if one of them has just "+
		"been recovered, run hotlined recover --join here; otherwise stop those nodes, "+
		"and run this command again", cfg.Party, strings.Join(running, ", "), cfg.Node)
}

// runningNodes returns the names of the directory's other nodes that answer.
func runningNodes(ctx context.Context, cfg *config.Config, own *hotline.SignedDirectory) ([]string, error) {
	others := slices.DeleteFunc(slices.Clone(own.Nodes), func(n hotline.Node) bool { return n.Name == cfg.Node })
	return endpoint.RunningNodes(ctx, cfg.Listen, others)
}

// restore writes the data directory if mayWrite accepts our newest directory.
func restore(cfg *config.Config, dir string, passphrase []byte, log *slog.Logger,
	mayWrite func(own *hotline.SignedDirectory) error) (*BackupInfo, error) {
	dir, err := backups.Newest(dir)
	if err != nil {
		return nil, err
	}
	docs, err := ceremony.OpenDocuments(cfg.Documents, cfg.Pin())
	if err != nil {
		return nil, fmt.Errorf("documents: %w; the backup holds a copy in %s", err,
			filepath.Join(dir, hotline.BackupDocuments))
	}
	// A running node keeps newer documents only in its log, so the folder may lack the key that has
	// signed the backup.
	if requireEmptyDir(cfg.Data) == nil && hasNewerDirectory(dir, docs, hotline.Party(cfg.Party)) {
		if err := importBackupDocuments(cfg, dir); err != nil {
			log.Warn("the newer documents of the backup cannot be copied to the node's folder", "why", err)
		}
		if docs, err = ceremony.OpenDocuments(cfg.Documents, cfg.Pin()); err != nil {
			return nil, fmt.Errorf("documents: %w", err)
		}
	}
	if err := docs.Fault(); err != nil {
		log.Warn(err.Error())
	}
	kept, err := openBackupForNode(cfg, docs, dir, passphrase, log)
	if err != nil {
		return nil, err
	}
	if err := requireEmptyDir(cfg.Data); err != nil {
		return nil, err
	}
	own := docs.Directory(hotline.Party(cfg.Party))
	if err := mayWrite(own); err != nil {
		return nil, err
	}
	if err := kept.writeTo(cfg.Data, raftServerByName(own, cfg.Node), log); err != nil {
		return nil, fmt.Errorf("restore: %w", err)
	}
	return &BackupInfo{dir, kept.manifest, kept.asOf}, nil
}

// openBackupForNode verifies a backup with the keys and documents of a node.
func openBackupForNode(cfg *config.Config, docs *ceremony.Documents, dir string, passphrase []byte,
	log *slog.Logger) (*openedBackup, error) {
	k, err := loadCheckedKeys(cfg, &keyring.Documents{Party: hotline.Party(cfg.Party), Folder: docs}, passphrase, false)
	if err != nil {
		return nil, err
	}
	return openBackupWithKeys(dir, docs, docs.Directory(hotline.Party(cfg.Party)), k, log)
}

// openBackupWithKeys verifies a backup of the generation of own, and decrypts its working state.
func openBackupWithKeys(dir string, docs *ceremony.Documents, own *hotline.SignedDirectory, k *keyring.Keyring,
	log *slog.Logger) (*openedBackup, error) {
	kept, err := openBackup(dir, docs, own,
		func(sealed []byte) (b []byte, err error) {
			err = k.Group.Unseal(own.Sealing.ID(), func(key *keys.SealingPrivate) (err error) {
				b, err = key.Open(ledger.BackupSealingInfo, sealed)
				return err
			})
			if errors.Is(err, keys.ErrOpen) {
				// The backup's sealing key was destroyed or lost. Go on without the triage queue
				// and drafts, because the log matters more.
				log.Warn("triage queue, drafts and notes of the backup are left out: no sealing key of this node opens them")
				return nil, nil
			}
			return b, err
		})
	if err != nil {
		return nil, fmt.Errorf("backup %s: %w", dir, err)
	}
	return kept, nil
}

func requireEmptyDir(data string) error {
	if list, err := os.ReadDir(data); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("data directory: %w", err)
	} else if len(list) > 0 {
		return fmt.Errorf("data directory %s is not empty: move it away first, it may be newer than the backup", data)
	}
	return nil
}

// raftServerByName returns the Raft member for the named node, which the directory must list.
func raftServerByName(d *hotline.SignedDirectory, name string) replica.Server {
	return replica.Server{ID: name, Address: d.Node(name).Addr}
}

func readBackupCheckpoint(dir string) ([]byte, error) {
	return chain.ReadFile(filepath.Join(dir, hotline.BackupCheckpoint), tlog.MaxCheckpoint)
}

// ConfirmWithoutPeers lets a restored node sign although its peers cannot be asked. If a peer holds
// a newer head after all, the node stops signing as soon as it hears of the head.
func ConfirmWithoutPeers(cfg *config.Config) error {
	err := os.Remove(filepath.Join(cfg.Data, recovery.RestoredFile))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("nothing in %s waits for peers: it was not restored, or they have answered", cfg.Data)
	}
	return err
}

// openedBackup is a verified backup. If manifest and archive are nil, it stands for an empty log.
type openedBackup struct {
	manifest *hotline.Backup
	dir      string // where the saved addresses of officers are, if there are any
	archive  *tlog.Archive
	state    []byte
	asOf     hotline.Time // the log's time in state
}

// openBackup verifies a backup. decryptWorkingState decrypts the sealed triage queue and drafts.
func openBackup(dir string, docs *ceremony.Documents, own *hotline.SignedDirectory,
	decryptWorkingState func([]byte) ([]byte, error)) (*openedBackup, error) {
	raw, err := chain.ReadFile(filepath.Join(dir, hotline.BackupManifest), hotline.MaxBackupManifest)
	if err != nil {
		return nil, err
	}
	own = findBackupSigningDirectory(raw, docs, own)
	b, convention := &openedBackup{dir: dir}, docs.Conventions[0].ID
	if b.manifest, err = hotline.OpenBackup(raw, own.Log); err != nil {
		if s := peekAtBackupState(dir); s != nil && s.Self().Valid() && s.Self() != own.Party {
			err = fmt.Errorf("%w: this is a backup of %s: name one of %s", err, s.Self(), own.Party)
		}
		return nil, fmt.Errorf("%s: %w", hotline.BackupManifest, err)
	}
	if m := b.manifest; m.Party == own.Party && m.Generation < own.Generation {
		return nil, fmt.Errorf("%s: for generation %d, which is closed: name a backup of generation %d, "+
			"or run hotlined recover", hotline.BackupManifest, m.Generation, own.Generation)
	}
	if m := b.manifest; m.Party != own.Party || m.Generation != own.Generation || m.Convention != convention {
		return nil, fmt.Errorf("%s: for generation %d of %s under convention %s, which does not match this node",
			hotline.BackupManifest, m.Generation, m.Party, m.Convention.Short())
	}
	note, err := readBackupCheckpoint(dir)
	if err != nil {
		return nil, err
	}
	c, err := tlog.ParseCheckpoint(note, b.manifest.Checkpoint().Origin, own.Log)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", hotline.BackupCheckpoint, err)
	}
	if c != b.manifest.Checkpoint() {
		return nil, fmt.Errorf("%s: size or root differs from the manifest", hotline.BackupCheckpoint)
	}
	if err := b.loadAndVerifyState(dir, decryptWorkingState); err != nil {
		return nil, fmt.Errorf("%s: %w", hotline.BackupState, err)
	}
	if _, err := ceremony.LoadDocuments(filepath.Join(dir, hotline.BackupDocuments), convention); err != nil {
		return nil, fmt.Errorf("%s: %w", hotline.BackupDocuments, err)
	}
	return b, b.loadAndVerifyEntries(dir)
}

func (b *openedBackup) loadAndVerifyState(dir string, open func([]byte) ([]byte, error)) (err error) {
	if b.state, err = chain.ReadFile(filepath.Join(dir, hotline.BackupState), hotline.MaxBackupState); err != nil {
		return err
	}
	m := b.manifest
	if !m.Holds(b.state) {
		return errors.New("does not have the digest in the manifest")
	}
	if b.state, err = ledger.OpenBackup(b.state, open); err != nil {
		return err
	}
	s, err := ledger.RestoreState(b.state)
	if err != nil {
		return err
	}
	if s.Self() != m.Party || s.Generation() != m.Generation || s.ConventionID() != m.Convention ||
		s.Size() != m.Size || s.Root() != m.Root {
		return errors.New("log, size or root differs from the manifest")
	}
	b.asOf = s.Time()
	return nil
}

// loadAndVerifyEntries reads each entry and compares the root of the tree with the manifest.
func (b *openedBackup) loadAndVerifyEntries(dir string) (err error) {
	if b.archive, err = tlog.OpenArchive(packed.WithoutLitter(os.DirFS(dir)), b.manifest.Size); err != nil {
		return err
	}
	root, err := b.archive.Root()
	if err != nil {
		return err
	}
	if root != b.manifest.Root {
		return errors.New("tile: the entries do not have the root of the manifest")
	}
	return nil
}

// writeTo fills a temporary directory and renames it to data, so that the data directory appears
// atomically.
func (b *openedBackup) writeTo(data string, self replica.Server, log *slog.Logger) (err error) {
	data = filepath.Clean(data)
	parent := filepath.Dir(data)
	if err := keys.MkdirAll(parent, 0o700); err != nil {
		return err
	}
	tmp, err := os.MkdirTemp(parent, "."+filepath.Base(data)+"-")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(tmp))
		}
	}()
	if b.manifest != nil {
		if err := store.Create(tmp, b.archive.Entries(0, b.manifest.Size), b.manifest.Size,
			b.manifest.Root); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(tmp, recovery.RestoredFile), nil, 0o600); err != nil {
			return err
		}
	}
	if err := copyUnloggedState(b.dir, tmp); err != nil {
		return err
	}
	if err := replica.Seed(filepath.Join(tmp, "raft"), self, bytes.NewReader(b.state), log); err != nil {
		return err
	}
	if err := keys.SyncDir(tmp); err != nil {
		return err
	}
	if err := os.Remove(data); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return renameDurably(tmp, data)
}

func renameDurably(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return keys.SyncDir(filepath.Dir(to))
}

// findBackupSigningDirectory returns our directory whose log key signed a backup's manifest,
// searching only the generation of own. If there is none it returns own, and verifying the backup
// then reports the fault.
func findBackupSigningDirectory(manifest []byte, docs *ceremony.Documents,
	own *hotline.SignedDirectory) *hotline.SignedDirectory {
	for _, d := range slices.Backward(docs.Of(own.Party)) {
		if d.Generation != own.Generation {
			continue
		}
		if _, err := hotline.OpenBackup(manifest, d.Log); err == nil {
			return d
		}
	}
	return own
}
