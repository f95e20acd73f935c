package witness

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// keptFile holds the newest checkpoint that an outside witness has cosigned.
	keptFile = "cosigned-outside"
	// outsideGrace is how long exports prefer an outdated checkpoint of outside witnesses to a
	// newer one that an independent party may have cosigned. An export has room for only one.
	outsideGrace = 24 * time.Hour
)

// Kept is this node's copy of the newest checkpoint that an outside witness has cosigned. It never
// expires, because the witness may never sign again. It is never submitted again either: a witness
// would take an old checkpoint for a fork.
//
// The copy may be damaged, or of a log that was lost. [HeadCache.FetchOutside] verifies it.
type Kept struct {
	log   *slog.Logger
	group *group.Group
	path  string

	mu   sync.Mutex
	note []byte

	writing sync.Mutex // held while the file is written, so that readers do not wait for the disk
	written []byte
}

// OpenKept reads the copy in the data directory. A file that cannot be read must not keep the node
// from starting, so it counts as absent.
func OpenKept(data string, g *group.Group, log *slog.Logger) *Kept {
	k := &Kept{log: log, group: g, path: filepath.Join(data, keptFile)}
	note, err := chain.ReadFile(k.path, tlog.MaxCheckpoint)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the checkpoint of the outside witnesses cannot be read", "why", err)
	}
	k.note, k.written = note, note
	return k
}

// Note returns the checkpoint with all its lines, or nil. The caller must not change it.
func (k *Kept) Note() []byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.note
}

func (k *Kept) set(note []byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.note = note
}

// Adopt keeps the checkpoint that the leader has sent.
func (k *Kept) Adopt(note []byte) {
	k.set(note)
	k.write()
}

// write saves the checkpoint if it has changed, and reports whether it has.
func (k *Kept) write() (changed bool) {
	k.writing.Lock()
	defer k.writing.Unlock()
	note := k.Note()
	if bytes.Equal(note, k.written) {
		return false
	}
	if err := keys.Replace(k.path, note, 0o600); err != nil {
		k.log.Warn("the checkpoint of the outside witnesses cannot be saved", "why", err)
		return true
	}
	k.written = note
	return true
}

// publish saves a changed checkpoint, and sends it to the other nodes, so that it outlives this
// one. A node that is down or of an older release misses it, and asks when it needs it.
func (k *Kept) publish(ctx context.Context) {
	if !k.write() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, group.GateTimeout)
	defer cancel()
	request := &group.Request{KeepOutside: k.Note()}
	var wg sync.WaitGroup
	for _, name := range k.group.OtherNodes() {
		wg.Go(func() { k.group.AskNode(ctx, name, request) })
	}
	wg.Wait()
}

// OutsideHead is a verified checkpoint of our log that outside witnesses have cosigned.
type OutsideHead struct {
	Head
	Keys []string // the verifier keys of those witnesses
}

// UsesOutside reports whether this node's settings name an outside witness.
func (hc *HeadCache) UsesOutside() bool { return hc.Collector.Outside.isConfigured() }

// FetchOutside returns a checkpoint of at most limit entries that an outside witness has cosigned,
// or nil. It asks the other nodes only if this node's copy has fewer than need entries, and returns
// the largest if none has enough.
func (hc *HeadCache) FetchOutside(ctx context.Context, need, limit uint64) *OutsideHead {
	if !hc.UsesOutside() {
		return nil
	}
	best := hc.verifyOutside(hc.Collector.Outside.Kept.Note(), limit)
	enough := func() bool { return best != nil && best.Checkpoint.Size >= need }
	if enough() {
		return best
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithTimeout(ctx, group.GateTimeout)
	defer cancel()
	others := hc.Group.OtherNodes()
	notes := make(chan []byte, len(others))
	for _, name := range others {
		wg.Go(func() { notes <- hc.Group.AskNode(ctx, name, &group.Request{Outside: true}).Cosigned })
	}
	for range others {
		h := hc.verifyOutside(<-notes, limit)
		if h != nil && (best == nil || h.Checkpoint.Size > best.Checkpoint.Size) {
			best = h
		}
		if enough() {
			break
		}
	}
	return best
}

// verifyOutside returns nil unless note is a checkpoint of at most limit entries of our log, with a
// line of a configured witness. It verifies the parties' lines too, because one damaged line would
// make a whole export unusable.
func (hc *HeadCache) verifyOutside(note []byte, limit uint64) *OutsideHead {
	note = hc.firstUsable(limit, note)
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil {
		return nil
	}
	if _, _, err := hotline.CosignedBy(note, c, hc.peerDirectories()); err != nil {
		return nil
	}
	h := &OutsideHead{Head: Head{Note: note, Checkpoint: c}}
	for _, s := range hc.Collector.Outside.servers {
		found, _, err := tlog.VerifyCosignatures(note, c, []tlog.Cosigner{s.Cosigner})
		if err != nil {
			return nil
		}
		if len(found) > 0 {
			h.Keys = append(h.Keys, s.verifierKey)
		}
	}
	if h.Keys == nil {
		return nil
	}
	return h
}

// FetchForExport is like FetchCosignedUpTo, but prefers a checkpoint that outside witnesses have
// cosigned. Of two parties neither is independent, so there it does so however old that one is.
func (hc *HeadCache) FetchForExport(ctx context.Context, size uint64) []byte {
	var need uint64
	var hasThirdParty bool
	hc.Store.View(func(s *ledger.State) {
		need = min(size, s.CheckpointSize())
		c := s.Convention(hc.Now())
		hasThirdParty = c != nil && len(c.Parties) > 2
	})
	outside := hc.FetchOutside(ctx, need, size)
	if outside == nil {
		return hc.FetchCosignedUpTo(ctx, size)
	}
	if _, age := hc.firstUncovered(outside.Checkpoint.Size); hasThirdParty && age > outsideGrace {
		note := hc.FetchCosignedUpTo(ctx, size)
		if c, err := tlog.ClaimedCheckpoint(note); err == nil && c.Size > outside.Checkpoint.Size {
			return note
		}
	}
	return outside.Note
}
