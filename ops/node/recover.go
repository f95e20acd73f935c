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
	"syscall"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/pager"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// Recovery is the result of one run of Recover.
type Recovery struct {
	Stage  recovery.Stage
	Record *recovery.Record // nil at stage Joining
	// CouldResume is set if only Record.MustClose keeps the log from going on.
	CouldResume bool
	SetAside    string // where this run has moved the node's data directory, if it has kept it
}

// Recover takes a stopped node as far through a recovery as is possible now. It reads every source,
// the node's data directory too, and then sets that aside. Progress is saved in the new data
// directory, so each call resumes the previous one. Except to join, it refuses while another node
// of the group runs. Of the options it uses Passphrase and Listen.
func Recover(ctx context.Context, cfg *config.Config, o recovery.Order, opt Options) (Recovery, error) {
	record, err := recovery.ReadFromDataDir(cfg.Data)
	if err != nil {
		return Recovery{}, err
	}
	r := &recoverer{cfg: cfg, opt: opt, record: record, log: slog.New(slog.DiscardHandler)}
	r.aside = r.newAsidePath()

	result := Recovery{Stage: recovery.Joining}
	if o.Join {
		err = r.prepareNodeToJoin(ctx, o.Documents)
	} else {
		result.Stage, err = r.run(ctx, o)
		result.Record = r.record
	}
	result.SetAside = r.setAside
	result.CouldResume = result.Stage == recovery.NeedsRoot && r.record.CouldResume(&r.ownDirectory().Directory)
	return result, err
}

type recoverer struct {
	cfg      *config.Config
	opt      Options
	log      *slog.Logger
	record   *recovery.Record // the record of this recovery; nil until it has begun
	finished *recovery.Record // that of an earlier one, or nil
	docs     *ceremony.Documents
	keys     *keyring.Keyring // set while sources are read
	alone    bool             // this run has found the group's other nodes stopped

	aside    string // where the data directory goes when it is next replaced
	setAside string // where the first one went that this run has kept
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

func (r *recoverer) loadKeys() (*keyring.Keyring, error) {
	return loadCheckedKeys(r.cfg, &keyring.Documents{Party: hotline.Party(r.cfg.Party), Folder: r.docs}, r.opt.Passphrase, false)
}

// lostGeneration returns the generation that is being recovered. The newest directory may name the
// next one already.
func (r *recoverer) lostGeneration() uint64 {
	if r.record != nil {
		return r.record.Generation
	}
	return r.ownDirectory().Generation
}

func (r *recoverer) run(ctx context.Context, o recovery.Order) (recovery.Stage, error) {
	if r.record != nil && !r.record.InProgress() {
		_, err := os.Stat(filepath.Join(r.cfg.Data, "ledger"))
		switch hasRun := err == nil; {
		case hasRun:
			r.record, r.finished = nil, r.record
		case len(o.Sources) > 0: // a source has turned up in time
			r.record.Opened = 0
		default:
			return recovery.Opened, nil
		}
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
	return r.decide(ctx, o)
}

// decide finds the stage that the recovery has reached, and prepares the data directory for it.
func (r *recoverer) decide(ctx context.Context, o recovery.Order) (recovery.Stage, error) {
	record, own := r.record, &r.ownDirectory().Directory
	if record.SupersededBy(own) {
		record.Generation = own.Generation
	}
	record.TimeAhead = record.BackupTime > hotline.TimeOf(time.Now().Add(hotline.SkewMark))
	record.MustClose = record.MustClose && !o.NotSigned || o.NewGeneration || o.NoBackup

	stage := record.NextStage(own)
	switch stage {
	case recovery.Resumed:
		// The node stays marked as restored, so at its next start it asks its peers again which
		// head of our log they hold.
		return stage, os.Remove(filepath.Join(r.cfg.Data, recovery.File))
	case recovery.Opened:
		return stage, r.openGeneration(ctx)
	}
	// People now carry the record to the root key, and this node cannot see what they sign there.
	record.MustClose = record.MustClose || record.LargestHead() != nil
	return stage, r.saveRecoveryRecord()
}

// openGeneration replaces the restored log by an empty one, which keeps its suspensions and
// addresses.
func (r *recoverer) openGeneration(ctx context.Context) error {
	restored := &source{dir: r.cfg.Data, isData: true}
	if err := r.peek(restored); err != nil {
		return err
	}
	opened := *r.record
	opened.Opened = r.ownDirectory().Generation
	return r.replaceDataDir(ctx, &opened, []*source{restored}, nil)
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

// prepareNodeToJoin empties a node, so that it joins the group of the node that has already
// recovered.
func (r *recoverer) prepareNodeToJoin(ctx context.Context, documents []string) error {
	if err := r.importDocuments(documents...); err != nil {
		return err
	}
	if _, err := r.loadKeys(); err != nil {
		return err
	}
	if len(r.ownDirectory().Nodes) == 1 {
		return errors.New("the group has no other node to join: leave out --join")
	}

	if requireEmptyDir(r.cfg.Data) != nil && !recovery.IsMarkedToJoin(r.cfg.Data) {
		running, err := runningNodes(ctx, r.cfg, r.ownDirectory())
		if err != nil {
			return err
		}
		if len(running) == 0 { // this may be the very node that was recovered
			return fmt.Errorf("%s holds data, and no other node answers: start the recovered node first; "+
				"if it runs and cannot be reached from here, move %[1]s away", r.cfg.Data)
		}
		if r.setAside, err = r.moveDataAside(); err != nil {
			return err
		}
	}
	return os.MkdirAll(filepath.Join(r.cfg.Data, "raft"), 0o700)
}

// initDataDir fills the data directory from the sources, at the beginning of a recovery and
// whenever people name sources.
func (r *recoverer) initDataDir(ctx context.Context, o recovery.Order) error {
	if r.record != nil && len(o.Sources) == 0 {
		return r.importDocuments(o.Documents...)
	}
	sources, err := r.findSources(o)
	if err != nil {
		return err
	}
	if err := r.readSources(ctx, sources, o); err != nil {
		return err
	}

	hasEntries := func(s *source) bool { return s.describe().Size > 0 }
	if r.record == nil && !o.NoBackup && !slices.ContainsFunc(sources, hasEntries) {
		return r.refuseWithoutSource(sources)
	}
	record, longest, err := r.recordOf(sources)
	if err != nil {
		return err
	}
	r.recordAbsentParties(record)
	return r.replaceDataDir(ctx, record, sources, longest)
}

func (r *recoverer) refuseWithoutSource(sources []*source) error {
	cause := fmt.Errorf("%s holds no log; first check that its volume is mounted", r.cfg.Data)
	for _, s := range sources {
		cause = cmp.Or(s.fault, cause)
	}
	return fmt.Errorf("%w: name a backup or an old data directory with --from DIR; only if there is none, "+
		"say --no-backup", cause)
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

// replaceDataDir creates the data directory of a one-node group, with the log of one source, or
// with an empty log if that is nil. It takes the suspensions and the addresses from all sources.
func (r *recoverer) replaceDataDir(ctx context.Context, record *recovery.Record, sources []*source, log *source) error {
	if err := r.requireAlone(ctx); err != nil {
		return err
	}
	data := filepath.Clean(r.cfg.Data)
	next := data + ".next"
	if err := os.RemoveAll(next); err != nil { // remove what an interrupted run left behind
		return err
	}
	defer os.RemoveAll(next) // after a failure, so that nobody takes it for the node's data
	if err := r.writeDataDir(next, record, sources, log); err != nil {
		return err
	}

	isDisposable := requireEmptyDir(data) == nil || r.record != nil && r.isSaved(r.record.Backup)
	aside, err := r.moveDataAside()
	if err != nil {
		return err
	}
	if err := renameDurably(next, data); err != nil {
		return err
	}
	r.record = record
	if isDisposable {
		return os.RemoveAll(aside)
	}
	r.setAside = cmp.Or(r.setAside, aside)
	return nil
}

// isSaved reports whether a log that this recovery has restored is empty, or lies beside the data
// directory as a backup too.
func (r *recoverer) isSaved(restored *recovery.Head) bool {
	if restored == nil {
		return true
	}
	_, err := readBackupCheckpoint(r.backupPath(restored))
	return err == nil
}

// writeDataDir writes the directory that replaceDataDir puts in place.
func (r *recoverer) writeDataDir(dir string, record *recovery.Record, sources []*source, log *source) (err error) {
	own := r.ownDirectory()
	b, inForce := openedBackup{dir: r.cfg.Data}, []*hotline.SignedDirectory{own}
	if log != nil {
		b = *log.backup
		inForce = append(inForce, cmp.Or(log.state.Directory(own.Party), own)) // until it has taken own
	} else if b.state, err = ledger.New().Snapshot(); err != nil {
		return err
	}
	suspensions := r.suspensionsIn(sources, inForce...)
	if b.state, err = ledger.WithSuspensions(b.state, suspensions); err != nil {
		return err
	}
	record.Suspended = nil
	for _, x := range suspensions {
		record.Suspended = append(record.Suspended, x.Officer)
	}

	if err := b.writeTo(dir, raftServerByName(own, r.cfg.Node), r.log); err != nil {
		return err
	}
	if err := keyring.SaveSuspended(dir, own.Number, suspensions); err != nil {
		return err
	}
	withAddresses := []string{r.cfg.Data}
	for _, s := range sources {
		withAddresses = append(withAddresses, s.dir)
	}
	if err := pager.GatherAddresses(dir, withAddresses); err != nil {
		return err
	}
	if log != nil {
		if err := carryFiles(dir, sources); err != nil {
			return err
		}
	}
	return record.Write(filepath.Join(dir, recovery.File))
}

// moveDataAside renames the data directory, if there is one, and returns its new path.
func (r *recoverer) moveDataAside() (string, error) {
	aside := r.aside
	err := os.Rename(filepath.Clean(r.cfg.Data), aside)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", nil
	case errors.Is(err, syscall.EBUSY):
		return "", fmt.Errorf("%w: a mount point cannot be set aside: "+
			"move the data into a folder on that volume, and set data in the configuration to it", err)
	case err != nil:
		return "", err
	}
	r.aside = r.newAsidePath()
	return aside, nil
}

// newAsidePath returns a path beside the data directory that is not in use.
func (r *recoverer) newAsidePath() string {
	for at := time.Now().UTC(); ; at = at.Add(time.Millisecond) {
		path := filepath.Clean(r.cfg.Data) + ".before-" + at.Format("20060102T150405.000Z")
		if _, err := os.Lstat(path); err != nil {
			return path
		}
	}
}

// collectHeadsFromPeers runs the node until each party with nodes has said which head of our log it
// holds. The answers stay valid, because nothing is signed before the recovery ends.
func (r *recoverer) collectHeadsFromPeers(ctx context.Context, o recovery.Order) error {
	cfg := *r.cfg
	cfg.Pages, cfg.Sensors, cfg.Record, cfg.Envelopes = nil, nil, config.Record{}, config.Envelopes{}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	failed := make(chan error, 1)
	n, err := Open(&cfg, Options{Passphrase: r.opt.Passphrase, Listen: r.opt.Listen, Logger: r.log, Fatal: func(err error) {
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
