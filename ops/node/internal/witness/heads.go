package witness

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// cosignedLate is how long an entry may lack a cosignature before status raises an alarm. It leaves
// time for several retries of an unreachable witness.
const cosignedLate = 3 * checkpointRetryMax

// maxUnwitnessed limits the search for the first entry that still needs a cosigned checkpoint. It
// can be small, because the log has no long stretches of entries that need none.
const maxUnwitnessed = 64

// Head is a checkpoint of our log with its cosignatures.
type Head struct {
	Note       []byte
	Checkpoint tlog.Checkpoint
	key        keys.Public // our log key at the time Note was cached
}

// HeadCache holds the newest cosigned checkpoint of our log, for status, proofs and the record
// service. It asks the leader at most once per hotline.RecordFresh.
type HeadCache struct {
	Context   context.Context // ends when the node closes
	Store     *store.Store
	Log       *slog.Logger
	Now       func() hotline.Time
	Collector *Collector
	Group     *group.Group
	Keys      *keyring.Keyring
	Docs      *keyring.Documents

	// refreshing is set by the one caller that is fetching a newer checkpoint, who closes it after.
	refreshing atomic.Pointer[chan struct{}]
	refreshed  time.Time // time of the last fetch; only that caller uses it
	newest     atomic.Pointer[Head]
}

// Newest returns the newest cosigned checkpoint of our log, or nil. Its root has been checked
// against this node's files, and it is never older than an earlier result. One caller at a time
// refreshes the cache; concurrent callers get the cached value.
func (hc *HeadCache) Newest() *Head {
	done := make(chan struct{})
	if !hc.refreshing.CompareAndSwap(nil, &done) {
		if fetch := hc.refreshing.Load(); fetch != nil && hc.newest.Load() == nil {
			<-*fetch // nothing is cached, so wait for the fetch in progress
		}
		return hc.newest.Load()
	}
	defer close(done)
	defer hc.refreshing.Store(nil)
	was, key := hc.newest.Load(), hc.Keys.LogKey().Public()
	fresh := time.Since(hc.refreshed) < hotline.RecordFresh && (was == nil || was.key == key)
	if fresh || hc.Store.Complete() != nil {
		return was
	}
	note := hc.FetchCosignedUpTo(hc.Context, hc.Store.Size())
	hc.refreshed = time.Now()
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil || was != nil && was.Checkpoint.Origin == c.Origin && was.Checkpoint.Size > c.Size {
		return was
	}
	is := &Head{note, c, key}
	hc.newest.Store(is)
	return is
}

// CosignersView lists the witnesses that cosigned our newest checkpoint, or returns nil if none has
// yet.
func (hc *HeadCache) CosignersView() *desk.CosignedView {
	h := hc.Newest()
	if h == nil {
		return nil
	}
	var c *hotline.SignedConvention
	hc.Store.View(func(s *ledger.State) { c = s.Convention(hc.Now()) })
	list, _, err := hotline.CosignedBy(h.Note, h.Checkpoint, hc.peerDirectories())
	if err != nil {
		hc.Log.Warn("the gathered cosignatures cannot be read", "why", err)
	}
	v := &desk.CosignedView{Size: h.Checkpoint.Size}
	for _, w := range list {
		v.By = append(v.By, desk.WitnessView{Party: w.Party, At: hotline.Time(w.Seconds * 1000),
			Observer: c != nil && c.Observes(w.Party)})
	}
	return v
}

// peerDirectories returns all directories of the other parties, because a witness may have replaced
// its keys since it cosigned.
func (hc *HeadCache) peerDirectories() (list []*hotline.SignedDirectory) {
	hc.Store.View(func(s *ledger.State) {
		for _, p := range s.Peers() {
			list = append(list, s.Directories(p)...)
		}
	})
	return list
}

// MissingCosignatureAlarm returns an alarm text if an entry has lacked a cosignature for too long,
// and "" otherwise. It uses only local data, so call it only on the leader, which collects the
// cosignatures.
func (hc *HeadCache) MissingCosignatureAlarm() string {
	size := uint64(hc.Collector.Stats().Size)
	if h := hc.newest.Load(); h != nil {
		size = max(size, h.Checkpoint.Size)
	}
	if len(hc.Collector.assignedWitnesses()) == 0 || hc.Store.Complete() != nil {
		return ""
	}
	if i, age := hc.firstUncovered(size); age > cosignedLate {
		return fmt.Sprintf("no witness has cosigned entry %d or any behind it for %s", i, age.Truncate(time.Minute))
	}
	return ""
}

// firstUncovered returns the first entry that needs a checkpoint and is not under one of this size,
// and its age. The age is 0 if there is no such entry, or if it cannot be read.
func (hc *HeadCache) firstUncovered(size uint64) (index uint64, age time.Duration) {
	var needed uint64
	hc.Store.View(func(s *ledger.State) { needed = s.CheckpointSize() })
	for i := size; i < min(needed, size+maxUnwitnessed); i++ {
		raw, err := hc.Store.Entry(i)
		if err != nil {
			break
		}
		if e, _, err := hotline.DecodeEntry(raw); err == nil && ledger.CallsForCheckpoint(e.Type) {
			return i, time.Duration(hc.Now()-e.Time) * time.Millisecond
		}
	}
	return 0, 0
}

// FetchCosignedUpTo returns the newest cosigned checkpoint that covers at most size entries of our
// log, or nil. It prefers the leader's, and falls back to the one this node saved when it last led.
func (hc *HeadCache) FetchCosignedUpTo(ctx context.Context, size uint64) []byte {
	ctx, cancel := context.WithTimeout(ctx, group.GateTimeout)
	defer cancel()
	reply := hc.Group.AskLeader(ctx, &group.Request{Cosigned: true})
	return hc.firstUsable(size, reply.Cosigned, hc.Collector.Newest())
}

// firstUsable returns the first note that is a checkpoint of at most size entries of our log.
func (hc *HeadCache) firstUsable(size uint64, notes ...[]byte) []byte {
	for _, note := range notes {
		c, err := tlog.ClaimedCheckpoint(note)
		if err != nil || c.Origin == "" || c.Size > size {
			continue
		}
		var origin string
		hc.Store.View(func(s *ledger.State) { origin = tlog.Origin(string(s.Self()), s.Generation()) })
		if c, note, err = hc.resignWithCurrentKey(note, origin); err != nil {
			continue
		}
		if root, err := hc.Store.RootAt(c.Size); err == nil && root == c.Root {
			return note
		}
	}
	return nil
}

// resignWithCurrentKey verifies a cosigned checkpoint of our log and, if a retired log key signed
// it, signs it again with the current one. The cosignatures stay valid, because they cover only the
// checkpoint.
func (hc *HeadCache) resignWithCurrentKey(note []byte, origin string) (c tlog.Checkpoint, signed []byte, err error) {
	current := hc.Keys.LogKey()
	if c, err = tlog.ParseCheckpoint(note, origin, current.Public()); err == nil {
		return c, note, nil
	}
	for _, retired := range hc.Docs.LogKeys() {
		if c, err = tlog.ParseCheckpoint(note, origin, retired); err != nil {
			continue
		}
		_, lines, _ := bytes.Cut(note, []byte("\n\n"))
		// skip our own signature, which is the first line
		_, cosignatures, _ := bytes.Cut(lines, []byte("\n"))
		signed, err = tlog.SignCheckpoint(c, current)
		return c, append(signed, cosignatures...), err
	}
	return c, nil, err
}
