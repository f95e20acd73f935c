package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/attention"
	"example.org/hotline/hotline/node/internal/backups"
	"example.org/hotline/hotline/node/internal/heads"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/config"
	"example.org/hotline/ops/recovery"
)

// Recover takes a stopped node as far through the recovery from total loss as is possible now.
// Progress is saved in the data directory, so each call resumes the previous one. It returns the
// stage reached and the recovery record, which is nil at stage Joining. Except to join, it refuses
// while another node of the group runs.
func Recover(ctx context.Context, cfg *config.Config, o recovery.Order,
	passphrase []byte) (recovery.Stage, *recovery.Record, error) {
	record, err := recovery.ReadFromDataDir(cfg.Data)
	if err != nil {
		return "", nil, err
	}
	r := &recoverer{cfg: cfg, passphrase: passphrase, record: record, log: slog.New(slog.DiscardHandler)}
	stage, err := r.run(ctx, o)
	return stage, r.record, err
}

type recoverer struct {
	cfg        *config.Config
	passphrase []byte
	log        *slog.Logger
	record     *recovery.Record
	docs       *ceremony.Documents
	alone      bool // this run has found the group's other nodes stopped
}

// requireAlone asks once in each run whether another node of the group runs. It needs r.docs.
func (r *recoverer) requireAlone(ctx context.Context) (err error) {
	if !r.alone {
		err = requireGroupStopped(ctx, r.cfg, r.ownDirectory())
		r.alone = err == nil
	}
	return err
}

func (r *recoverer) ownDirectory() *hotline.SignedDirectory {
	return r.docs.Directory(hotline.Party(r.cfg.Party))
}

func (r *recoverer) saveRecoveryRecord() error {
	return r.record.Write(filepath.Join(r.cfg.Data, recovery.File))
}

func (r *recoverer) run(ctx context.Context, o recovery.Order) (recovery.Stage, error) {
	switch {
	case o.Join:
		return recovery.Joining, r.prepareNodeToJoin(o.Documents)
	case r.record != nil && !r.record.InProgress():
		return recovery.Opened, nil
	case r.record == nil && o.Backup == "" && !o.NoBackup:
		return "", errors.New("no recovery has begun on this node: name the newest backup with --from DIR, or say --no-backup")
	case o.NoBackup && r.record != nil && r.record.Backup != nil:
		return "", errors.New("this recovery began with a backup: leave out --no-backup")
	}
	if err := r.initDataDir(ctx, o); err != nil {
		return "", err
	}
	if err := r.requireAlone(ctx); err != nil { // a node may have been started since the last run
		return "", err
	}
	r.recordAbsentParties(r.record) // new documents may have added or removed a party
	if len(r.record.Absent) > 0 || len(o.Held) > 0 {
		if o.Asking != nil {
			o.Asking()
		}
		if err := r.collectHeadsFromPeers(ctx, o); err != nil {
			return "", err
		}
	}
	if g := r.ownDirectory().Generation; g < r.record.Generation {
		return "", fmt.Errorf("a party holds a head of generation %d, but the documents here end at generation %d: "+
			"bring the public folder of %s, and name it with --documents", r.record.Generation, g, r.cfg.Party)
	}
	if r.record.SupersededBy(&r.ownDirectory().Directory) {
		r.record.Generation = r.ownDirectory().Generation
		if err := r.saveRecoveryRecord(); err != nil {
			return "", err
		}
	}
	stage := r.record.NextStage(&r.ownDirectory().Directory)
	switch stage {
	case recovery.Resumed:
		// The node stays marked as restored, so at its next start it asks its peers again which
		// head of our log they hold.
		return stage, os.Remove(filepath.Join(r.cfg.Data, recovery.File))
	case recovery.Opened:
		opened := *r.record
		opened.Opened = r.ownDirectory().Generation
		return stage, r.replaceDataDir(ctx, nil, &opened)
	}
	return stage, nil
}

// importDocuments adds verified documents to the node's folder, and reads that folder anew.
func (r *recoverer) importDocuments(paths ...string) (err error) {
	if err := storeDocuments(r.cfg, paths...); err != nil {
		return err
	}
	if r.docs, err = ceremony.OpenDocuments(r.cfg.Documents, r.cfg.Pin()); err != nil {
		return fmt.Errorf("documents: %w", err)
	}
	return nil
}

// prepareNodeToJoin prepares an empty node to join the group of the node that has already
// recovered.
func (r *recoverer) prepareNodeToJoin(documents []string) error {
	if err := requireEmptyDir(r.cfg.Data); err != nil && !recovery.IsMarkedToJoin(r.cfg.Data) {
		return err
	}
	if err := r.importDocuments(documents...); err != nil {
		return err
	}
	if err := CheckKeys(r.cfg, r.docs, r.passphrase); err != nil {
		return err
	}
	if len(r.ownDirectory().Nodes) == 1 {
		return errors.New("the group has no other node to join: use --from DIR or --no-backup")
	}
	return os.MkdirAll(filepath.Join(r.cfg.Data, "raft"), 0o700)
}

// initDataDir fills the data directory, unless an earlier run has done so from the same backup.
func (r *recoverer) initDataDir(ctx context.Context, o recovery.Order) error {
	// The data directory must be empty, unless it holds a recovery in progress or a restored node.
	// A restored node has signed nothing, so its data may be replaced.
	if _, err := os.Stat(filepath.Join(r.cfg.Data, recovery.RestoredFile)); r.record == nil && err != nil {
		if err := requireEmptyDir(r.cfg.Data); err != nil {
			return err
		}
	}
	if o.Backup != "" {
		dir, err := backups.Newest(o.Backup)
		if err == nil {
			err = r.initFromBackup(ctx, dir, o.Documents)
		}
		if err != nil {
			return err
		}
	}
	if err := r.importDocuments(o.Documents...); err != nil || r.record != nil {
		return err
	}
	if err := CheckKeys(r.cfg, r.docs, r.passphrase); err != nil {
		return err
	}
	return r.replaceDataDir(ctx, nil, r.newRecoveryRecord())
}

func (r *recoverer) newRecoveryRecord() *recovery.Record {
	own := r.ownDirectory()
	record := &recovery.Record{Party: own.Party, Generation: own.Generation, Heads: map[hotline.Party]*recovery.Head{}}
	r.recordAbsentParties(record)
	return record
}

// recordAbsentParties sets record.Absent to the convention's parties that have not said for certain
// which head of our log they hold.
func (r *recoverer) recordAbsentParties(record *recovery.Record) {
	var absent []hotline.Party
	for _, m := range r.docs.Convention().Parties {
		if _, heard := record.Heads[m.Party]; m.Party != record.Party &&
			(!heard || slices.Contains(record.Absent, m.Party)) {
			absent = append(absent, m.Party)
		}
	}
	record.Absent = absent
}

func (r *recoverer) initFromBackup(ctx context.Context, dir string, documents []string) error {
	note, err := readBackupCheckpoint(dir)
	if err != nil {
		return fmt.Errorf("%s is no backup: %w", dir, err)
	}
	if r.record != nil && r.record.Backup != nil && slices.Equal(note, r.record.Backup.Checkpoint) {
		return nil
	}
	if err := importBackupDocuments(r.cfg, dir); err != nil {
		return err
	}
	if err := r.importDocuments(documents...); err != nil {
		return err
	}
	b, err := openBackupForNode(r.cfg, r.docs, dir, r.passphrase, r.log)
	if err != nil {
		return err
	}
	m := b.manifest
	if r.record != nil && m.Generation == r.record.Generation && m.Size < r.record.EntriesInBackup() {
		return fmt.Errorf("%s holds %d entries, but this recovery began with a backup of %d: leave out --from",
			dir, m.Size, r.record.EntriesInBackup())
	}
	s, err := ledger.RestoreState(b.state)
	if err != nil {
		return err
	}
	record := r.newRecoveryRecord()
	record.Generation, record.BackupTime = m.Generation, b.asOf
	record.Backup = &recovery.Head{Generation: m.Generation, Size: m.Size, Root: m.Root[:], Checkpoint: note}
	record.Ladders, record.Open = heads.NonDefaultLadders(s), describeOpenDuties(s)
	for _, x := range s.Suspensions() {
		record.Suspended = append(record.Suspended, x.Officer)
	}
	return r.replaceDataDir(ctx, b, record)
}

// describeOpenDuties returns one line for each open duty about a statement. People need the list
// because the log's next generation starts without these duties.
func describeOpenDuties(s *ledger.State) (list []string) {
	var v desk.StatusView
	v.SetDuties(attention.Shared{}.OpenDuties(s, s.Time()))
	for _, d := range v.Duties {
		if !d.Subject.IsZero() {
			list = append(list, fmt.Sprintf("%s: %s %s %s, party %s",
				d.Class, d.Status, d.Precedence, d.Subject.Short(), cmp.Or(d.Peer, s.Self())))
		}
	}
	if v.MoreDuties > 0 {
		list = append(list, fmt.Sprintf("and %d more", v.MoreDuties))
	}
	return list
}

// newLoss returns the loss of the former log if this start begins a new one, and else the zero
// value.
func (n *Node) newLoss() (x attention.Loss) {
	if r := n.heads.Recovery; r != nil && !r.InProgress() && n.store.Size() == 0 {
		x.Generation, x.At = r.Opened, n.now()
		for _, m := range n.docs.Folder.Convention().Parties {
			x.Uncalled = append(x.Uncalled, m.Party)
		}
	}
	return x.Without(n.docs.Party)
}

// replaceDataDir creates the data directory of a one-node group from a backup, or with an empty log
// if b is nil. An existing directory that holds entries is renamed, not deleted.
func (r *recoverer) replaceDataDir(ctx context.Context, b *openedBackup, record *recovery.Record) error {
	if err := r.requireAlone(ctx); err != nil {
		return err
	}
	data := filepath.Clean(r.cfg.Data)
	next := data + ".next"
	if err := os.RemoveAll(next); err != nil { // remove what an interrupted run left behind
		return err
	}
	defer os.RemoveAll(next) // after a failure, so that nobody takes it for the node's data
	if b == nil {
		state, err := ledger.New().Snapshot()
		if err != nil {
			return err
		}
		b = &openedBackup{state: state, dir: data}
	}
	if err := b.writeTo(next, raftServerByName(r.ownDirectory(), r.cfg.Node), r.log); err != nil {
		return err
	}
	if err := record.Write(filepath.Join(next, recovery.File)); err != nil {
		return err
	}
	aside := data + ".before-" + time.Now().UTC().Format("20060102T150405.000Z")
	disposable := requireEmptyDir(data) == nil || r.record != nil && r.record.Backup == nil
	if err := os.Rename(data, aside); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := renameDurably(next, data); err != nil {
		return err
	}
	if r.record = record; disposable {
		return os.RemoveAll(aside)
	}
	return nil
}

// collectHeadsFromPeers runs the node until each party with nodes has said which head of our log it
// holds. The answers stay valid, because nothing is signed before the recovery ends.
func (r *recoverer) collectHeadsFromPeers(ctx context.Context, o recovery.Order) error {
	cfg := *r.cfg
	cfg.Pages, cfg.Sensors, cfg.Record, cfg.Envelopes = nil, nil, config.Record{}, config.Envelopes{}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	failed := make(chan error, 1)
	n, err := Open(&cfg, Options{Passphrase: r.passphrase, Logger: r.log, Fatal: func(err error) {
		select {
		case failed <- err:
		default:
		}
		stop(err)
	}})
	if err != nil {
		return err
	}
	if err = r.takeHeld(n, o.Held); err == nil {
		r.awaitHeads(ctx, n, o.Wait)
	}
	err = errors.Join(err, n.Close())
	select {
	case err = <-failed:
	default:
	}
	if err != nil {
		return err
	}
	if err := r.saveRecoveryRecord(); err != nil || ctx.Err() == nil {
		return err
	}
	// Fail, so that a party that had no time to answer is not treated as absent.
	return fmt.Errorf("interrupted while the other parties were asked: run the same command again: %w", ctx.Err())
}
