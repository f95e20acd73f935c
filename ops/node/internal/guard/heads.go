package guard

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/recovery"
)

// The files heads*.go keep a node from forking its party's log, that is, from signing two different
// histories. That could happen after a restore from an old backup.
//
// A head is the size and root hash of a log at some moment. Each tender and receipt that we sign
// gives a peer a signed head of our log. Whenever two parties connect, each shows the newest head
// that it holds of the other's log, in a message called hello (CORE §7.5). If our log does not
// extend that head, this node lacks entries that our party has signed. [Heads.MaySign] then forbids
// it to sign or write anything, also after a restart (heads_saved.go).
//
// A node that has just gone back in time has not heard its peers yet. So a [Hold] delays its
// signatures for a moment whenever that may have happened.
//
// We do the same for our peers, with the heads that the ledger keeps (ledger.Head). A node that is
// behind its own leader says so in its hello, because it may not have the newest head yet.
//
// A head counts only with our party's signature, or any peer could silence us by inventing one. A
// head signed with a key that our log has since replaced does not stop us either, because a thief
// of the old key could have made it (heads_own_key.go).

// Heads collects the heads of our log that peers have proven, and decides whether the node may
// sign. Set the fields from Docs to Count, and then call LoadRecoveryState.
type Heads struct {
	Docs  *keyring.Documents
	Store *store.Store
	Group *group.Group
	Log   *slog.Logger
	Now   func() hotline.Time
	// Current reports whether the node has applied all commits that it knows of. Until then, a
	// proven head that our log lacks does not mean that entries were lost.
	Current func() bool
	Count   func(event string, from hotline.Party)

	Restored bool             // the node started from a backup
	Recovery *recovery.Record // the recovery record as read at the start, or nil

	data     string
	markPath string   // the file that marks a restored node
	nonce    [16]byte // identifies this process in its hello messages

	mu       sync.Mutex
	newest   map[hotline.Party][]*provenHead // see keep
	answered map[hotline.Party]bool
	headless map[hotline.Party]bool // its hellos have had field 9 and no head, or it answered by a file
	waiting  bool                   // the node was restored, and some peer has not answered yet
	since    time.Time              // when the node became unable to sign; zero while it can
	logged   bool                   // the inability to sign has been logged
	damaged  error                  // why savedFile could not be read, until every peer has answered

	keyFromFolder bool // see fromFolderFile

	saveMu     sync.Mutex  // guards savedFile and the fields below; lock it before mu
	saved      []savedHead // the heads that this process has last written
	hasFile    bool        // savedFile exists, perhaps damaged or without a head that counts
	saveFailed bool        // the last write failed, and that has been logged
}

// LoadRecoveryState reads from the data directory whether the node was restored or is recovering,
// and which heads its log has lacked.
func (g *Heads) LoadRecoveryState(dataDir string) error {
	g.data, g.markPath, g.nonce = dataDir, filepath.Join(dataDir, recovery.RestoredFile), [16]byte(group.Random(16))
	g.newest, g.answered = map[hotline.Party][]*provenHead{}, map[hotline.Party]bool{}
	g.headless = map[hotline.Party]bool{}
	_, err := os.Stat(g.markPath)
	if err != nil && !os.IsNotExist(err) {
		return fmt.Errorf("mark of a restored node: %w", err)
	}
	g.Restored, g.waiting = err == nil, err == nil
	_, err = os.Stat(filepath.Join(dataDir, fromFolderFile))
	g.keyFromFolder = !os.IsNotExist(err)
	g.damaged = g.loadSaved() // the node must still start, or it could page nobody
	g.Recovery, err = recovery.ReadFromDataDir(dataDir)
	return err
}

// provenHead is a head with the signature of this party's log key.
type provenHead struct {
	recovery.Head
	key     keys.Public
	fits    bool // our log extends this head
	excused bool // it does not, but has retired the key
}

// isUnmatched reports whether h binds a log of this generation, which is not known to extend it.
func (h *provenHead) isUnmatched(generation uint64) bool {
	return !h.fits && !h.excused && generation <= h.Generation
}

// compare orders heads from old to new. Of two with the same size a checkpoint counts as the newer,
// because a party that has cosigned one refuses a log that is closed at the other.
func (h *provenHead) compare(other *provenHead) int {
	return cmp.Or(cmp.Compare(h.Generation, other.Generation), cmp.Compare(h.Size, other.Size),
		cmp.Compare(len(h.Checkpoint), len(other.Checkpoint)), bytes.Compare(h.Root, other.Root))
}

// prove finds the log key of ours that has signed a head.
func (g *Heads) prove(h *recovery.Head) (*provenHead, error) {
	own, convention, logKeys := g.Docs.Party, g.Docs.Folder.Conventions[0].ID, g.Docs.LogKeys()
	for _, key := range logKeys {
		if h.Verify(own, convention, []keys.Public{key}) == nil {
			return &provenHead{Head: *h, key: key}, nil
		}
	}
	return nil, h.Verify(own, convention, logKeys)
}

// maxUnmatched limits the heads of one peer under one key that wait beside its newest.
const maxUnmatched = 3

// keep remembers a head. Of each peer and key, the newest head stays, and so do the oldest that our
// log is not known to extend: the newest may be of our fork. The heads of one key hide none of
// another. The caller holds g.mu.
func (g *Heads) keep(from hotline.Party, h *provenHead) {
	list, sameKey := []*provenHead{}, []*provenHead{h}
	for _, old := range g.newest[from] {
		switch {
		case old.key != h.key:
			list = append(list, old)
		case old.compare(h) == 0:
			return
		default:
			sameKey = append(sameKey, old)
		}
	}

	slices.SortFunc(sameKey, (*provenHead).compare)
	newest, older := sameKey[len(sameKey)-1], sameKey[:len(sameKey)-1]
	older = slices.DeleteFunc(older, func(old *provenHead) bool { return !old.isUnmatched(newest.Generation) })
	g.newest[from] = append(append(list, older[:min(len(older), maxUnmatched)]...), newest)
}

// MaySign returns nil if this node may sign and write. While the log is replaying after a start,
// the error has CodeBusy and the caller should retry.
func (g *Heads) MaySign() error {
	if g.Recovery.InProgress() {
		return hotline.Refuse(hotline.CodeBehind, "%s", g.Recovery.DescribeProgress())
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.checkLogExtendsHeads(); err != nil {
		if !g.Current() {
			return hotline.Refuse(hotline.CodeBusy, "this node is still reading its group's log: ask again in a moment")
		}
		return err
	}
	if !g.waiting {
		return g.checkDamage()
	}
	silent := g.unansweredPeers()
	var nodeless []hotline.Party
	g.Store.View(func(s *ledger.State) {
		nodeless = slices.DeleteFunc(slices.Clone(silent), s.KeepsLog)
	})
	headless := slices.DeleteFunc(slices.Clone(silent), func(p hotline.Party) bool { return !g.headless[p] })
	forged := slices.DeleteFunc(slices.Clone(silent), func(p hotline.Party) bool { return !g.showsForgery(p) })
	return waitingForPeersError(silent, nodeless, headless, forged)
}

// Behind returns an error with CodeBehind if a peer has proven entries that this node's log lacks.
// A node that only waits for its peers, or is recovering, is not behind. Otherwise a peer could
// turn our desks away by staying silent.
func (g *Heads) Behind() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.checkLogExtendsHeads(); hotline.CodeOf(err) == hotline.CodeBehind {
		return err
	}
	return nil
}

// IsUnconfirmed reports whether this node's log comes from a backup or a recovery, and has not been
// fit for signing since.
func (g *Heads) IsUnconfirmed() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.waiting || g.Recovery.InProgress()
}

// waitingForPeersError returns the refusal of a restored node that still waits for its peers'
// heads. Parties without nodes can never answer, and another program need not, so the text says how
// a person ends the wait for them.
func waitingForPeersError(silent, nodeless, headless, forged []hotline.Party) error {
	text := fmt.Sprintf("restored from a backup: nothing is signed before %v have said which head of this log they hold", silent)
	if len(nodeless) > 0 {
		text += fmt.Sprintf("; %v have no nodes and cannot say it: if this log gave them nothing after the backup, stop the node and run hotlined restore --confirm-without-peers", nodeless)
	}
	if len(headless) > 0 {
		text += fmt.Sprintf("; %v answer without naming one: if that lasts, stop the node and run hotlined recover --from BACKUP", headless)
	}
	if len(forged) > 0 {
		text += fmt.Sprintf("; %v name one that a retired key has forged: stop the node and run hotlined recover --from BACKUP", forged)
	}
	return hotline.Refuse(hotline.CodeBehind, "%s", text)
}

// checkLogExtendsHeads returns an error if this node's log does not extend a proven head. The
// caller holds g.mu.
func (g *Heads) checkLogExtendsHeads() error {
	// One view gives all three: a replay must not pair an early size with a later directory.
	var generation, size uint64
	var inForce *hotline.SignedDirectory
	g.Store.View(func(s *ledger.State) { generation, size, inForce = s.Generation(), s.Size(), s.Directory(s.Self()) })
	if size == 0 { // an empty log will start with the generation of our directory
		generation = g.Docs.OwnDirectoryInFolder().Generation
	}
	isOpen := func(h *provenHead) bool { return h.isUnmatched(generation) }
	var unchecked []hotline.Party // mostly none, and this runs for every signature and commit
	for p, list := range g.newest {
		if slices.ContainsFunc(list, isOpen) {
			unchecked = append(unchecked, p)
		}
	}
	slices.Sort(unchecked)
	for _, p := range unchecked {
		for _, h := range g.newest[p] {
			if !isOpen(h) {
				continue
			}
			switch err := g.compare(p, h, generation, size); {
			case err == nil:
				h.fits = true
			case hotline.CodeOf(err) == hotline.CodeBehind && g.isRetired(h.key, inForce):
				h.excused = true
			default:
				return err
			}
		}
	}
	return nil
}

// compare returns an error unless our log, of the given generation and size, extends a peer's head.
func (g *Heads) compare(p hotline.Party, h *provenHead, generation, size uint64) error {
	switch {
	case generation < h.Generation || size < h.Size:
		return hotline.Refuse(hotline.CodeBehind,
			"this log has %d entries of generation %d, but %s holds a signed head of %d entries of generation %d: nothing is signed here",
			size, generation, p, h.Size, h.Generation)
	case g.Store.Size() < h.Size:
		// Nothing is lost: the state came as a snapshot, and the files follow it.
		return hotline.Refuse(hotline.CodeBusy, "this node is still fetching its group's log: ask again in a moment")
	}
	if root, err := g.Store.RootAt(h.Size); err != nil || !slices.Equal(root[:], h.Root) {
		return hotline.Refuse(hotline.CodeBehind,
			"%s holds a signed head of %d entries that does not match this log: nothing is signed here", p, h.Size)
	}
	return nil
}

// largest returns the largest head that a peer has shown, or nil. Its key may be retired: the peer
// refuses a generation that cuts that head off all the same. The caller holds g.mu.
func (g *Heads) largest(p hotline.Party) (largest *provenHead) {
	for _, h := range g.newest[p] {
		if largest == nil || largest.compare(h) < 0 {
			largest = h
		}
	}
	return largest
}

// unansweredPeers lists the parties of the convention that have not said which head they hold. The
// caller holds g.mu.
func (g *Heads) unansweredPeers() (list []hotline.Party) {
	conventions := g.Docs.Conventions()
	for _, m := range conventions[len(conventions)-1].Parties {
		if m.Party != g.Docs.Party && (!g.answered[m.Party] || g.showsForgery(m.Party)) {
			list = append(list, m.Party)
		}
	}
	return list
}

// resumeSigningIfReady lets a restored node sign when each party of the convention has said which
// head it holds, and this node's log extends all of them.
func (g *Heads) resumeSigningIfReady() {
	if g.Store.Complete() != nil || g.Recovery.InProgress() {
		return
	}
	g.confirmKeyFromFolder()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.waiting || g.checkLogExtendsHeads() != nil || len(g.unansweredPeers()) > 0 {
		return
	}
	if err := os.Remove(g.markPath); err != nil && !os.IsNotExist(err) {
		g.Log.Error("the mark of a restored node cannot be removed; the next start will ask the peers again",
			"why", err)
	}
	g.waiting = false
	g.Log.Info("restored node: every peer has answered, none holds a newer head of this log")
}

// logDelay is how long a node must be unable to sign before that is logged. After a start, hellos
// arrive while the log is still replaying.
const logDelay = 5 * time.Second

// LogMaySignChanges logs when a node with a complete log has been unable to sign for a while, and
// when it can sign again. Call it regularly.
func (g *Heads) LogMaySignChanges() {
	err := g.MaySign()
	catchingUp := g.Store.Complete() != nil || hotline.CodeOf(err) == hotline.CodeBusy
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case catchingUp && g.logged: // no proof that the node may sign again
		return
	case catchingUp: // not worth logging
		g.since = time.Time{}
		return
	case err == nil:
		g.since = time.Time{}
	case g.since.IsZero():
		g.since = time.Now()
	}
	tell := err != nil && time.Since(g.since) >= logDelay
	if tell == g.logged {
		return
	}
	if g.logged = tell; tell {
		g.Log.Error("this node must not sign", "why", err)
		return
	}
	g.Log.Info("this node may sign again")
}

// CheckPreviousGenerationHeads returns an error if a peer holds a head of our log's previous
// generation beyond the point at which our directory closed that generation. Such a peer refuses
// the directory, and so every statement of the current generation.
func (g *Heads) CheckPreviousGenerationHeads() error {
	d := g.Docs.OwnDirectoryInLedger()
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range slices.Sorted(maps.Keys(g.newest)) {
		h := g.largest(p)
		if d != nil && !h.SurvivesGenerationChange(&d.Directory) {
			return fmt.Errorf("generation %d was closed at %d entries, but %s holds a signed head of %d and refuses generation %d",
				h.Generation, d.Closed.Size, p, h.Size, d.Generation)
		}
	}
	return nil
}
