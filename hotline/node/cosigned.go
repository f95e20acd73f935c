package node

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// This node's knowledge of the witnesses of its own log, for status, proofs and the public. The
// leader gathers the cosignatures (checkpoint.go). The other nodes ask the leader, at most once in
// hotline.RecordFresh.

// cosignedLate is the age of an entry without a cosignature at which status raises an alarm.
// Witnesses that were away are asked again after checkpointRetryMax at the latest.
const cosignedLate = 3 * checkpointRetryMax

// maxUnwitnessed bounds the entries that are read to find the first one that calls for a
// checkpoint. Entries that call for none come singly.
const maxUnwitnessed = 64

// ownHead is a checkpoint of the own log with its cosignatures.
type ownHead struct {
	note       []byte
	checkpoint tlog.Checkpoint
	key        keys.Public // the log key in force when it was taken
}

// ownHeads holds the newest cosigned checkpoint that this node has seen.
type ownHeads struct {
	looking sync.Mutex // held by the one caller that looks for a newer checkpoint
	looked  time.Time  // time of the last look; under looking
	newest  atomic.Pointer[ownHead]
}

// newestCosigned returns the newest cosigned checkpoint of the own log, or nil. The result never
// goes back to an older checkpoint, and its root was compared with this node's files. One caller at
// a time looks for a newer checkpoint, and the others get the last one.
func (n *Node) newestCosigned() *ownHead {
	k := &n.seen
	was := k.newest.Load()
	if was == nil {
		k.looking.Lock() // waits as long as the holder waits for the leader
	} else if !k.looking.TryLock() {
		return was
	}
	defer k.looking.Unlock()
	was, key := k.newest.Load(), n.ownDirectory().Log
	fresh := time.Since(k.looked) < hotline.RecordFresh && (was == nil || was.key == key)
	if fresh || n.store.Complete() != nil {
		return was
	}
	note := n.cosigned(n.ctx, n.store.Size())
	k.looked = time.Now()
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil || was != nil && was.checkpoint.Origin == c.Origin && was.checkpoint.Size > c.Size {
		return was
	}
	is := &ownHead{note, c, key}
	k.newest.Store(is)
	return is
}

// cosignedView lists the witnesses of the own log; nil: none yet.
func (n *Node) cosignedView() *desk.CosignedView {
	h := n.newestCosigned()
	if h == nil {
		return nil
	}
	var directories []*hotline.SignedDirectory
	var c *hotline.SignedConvention
	n.store.View(func(s *ledger.State) {
		c = s.Convention(n.now())
		for _, p := range s.Peers() { // a witness may have replaced its keys since it cosigned
			directories = append(directories, s.Directories(p)...)
		}
	})
	list, _, err := hotline.CosignedBy(h.note, h.checkpoint, directories)
	if err != nil {
		n.log.Warn("the gathered cosignatures cannot be read", "why", err)
	}
	v := &desk.CosignedView{Size: h.checkpoint.Size}
	for _, w := range list {
		v.By = append(v.By, desk.WitnessView{Party: w.Party, At: hotline.Time(w.Seconds * 1000),
			Observer: c != nil && c.Observes(w.Party)})
	}
	return v
}

// cosignedAlarm returns an alarm if an old entry of the log has no cosignature.
// Only the leader, which gathers them, judges this: a report must not wait for another node.
func (n *Node) cosignedAlarm() string {
	if !n.group.Leading.Load() {
		return ""
	}
	size := uint64(n.gathered.figures().size)
	if h := n.seen.newest.Load(); h != nil {
		size = max(size, h.checkpoint.Size)
	}
	var weighty uint64
	n.store.View(func(s *ledger.State) { weighty = s.CheckpointSize() })
	if weighty <= size || len(n.witnesses()) == 0 || n.store.Complete() != nil {
		return ""
	}
	for i := size; i < min(weighty, size+maxUnwitnessed); i++ {
		raw, err := n.store.Entry(i)
		if err != nil {
			return ""
		}
		e, _, err := hotline.DecodeEntry(raw)
		if err != nil || !ledger.CallsForCheckpoint(e.Type) {
			continue
		}
		if late := n.now() - e.Time; late > millis(cosignedLate) {
			return fmt.Sprintf("no witness has cosigned entry %d or any behind it for %s", i,
				(time.Duration(late) * time.Millisecond).Truncate(time.Minute))
		}
		return ""
	}
	return ""
}

// prove returns a proof that a statement is in the own log. The documents are enough to verify the
// proof (SPEC §7.9).
func (n *Node) prove(r *desk.ProofRequest, send func(*desk.Reply) error) error {
	i, err := n.find(r.ID)
	if err != nil {
		return err
	}
	raw, err := n.store.Entry(i)
	if err != nil {
		return err
	}
	v := &desk.ProofView{Index: i, Entry: raw}
	h := n.newestCosigned()
	if h == nil || h.checkpoint.Size <= i {
		if h != nil {
			v.Cosigned = h.checkpoint.Size
		}
		return send(&desk.Reply{Proof: v})
	}
	c := h.checkpoint
	p := &tlog.Proof{Index: i, Checkpoint: h.note}
	if p.Path, err = n.store.Inclusion(i, c.Size); err != nil {
		return err
	}
	if err := tlog.VerifyInclusion(c.Size, i, tlog.LeafHash(raw), p.Path, c.Root); err != nil {
		return err
	}
	v.Cosigned, v.Proof = c.Size, p.Encode()
	return send(&desk.Reply{Proof: v})
}
