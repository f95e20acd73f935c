// Package witness lets parties vouch for each other's logs (CORE §7.8). A checkpoint is the signed
// size and root hash of a log. A witness adds its own signature (it cosigns) if the checkpoint
// extends the last one that it saw. The log's owner then cannot rewrite those entries unnoticed.
//
// A [Collector] runs on the leader. When our log has grown, it makes a checkpoint and asks the
// witnesses to cosign it. It keeps their answers in the file "cosigned", not in the ledger. No
// statement waits for a witness.
//
// A [Witness] cosigns the checkpoints of other parties, and saves evidence of forks. It first
// commits each checkpoint through Raft, so that all our nodes remember it. The ledger checks the
// consistency proof while it applies that command. An earlier check would not do: two checkpoints
// can both extend the last one, and still contradict each other. Only once an hour does a log entry
// record the newest checkpoints. With an entry for each, two idle logs would write about each other
// for ever.
//
// A [HeadCache] gives every node a copy of the leader's newest cosigned checkpoint, for the status,
// for proofs to outsiders, and for the public record over HTTP. It never goes back to an older one.
// It compares the root with this node's files first, so the node can prove each entry under it.
// [PublicRecord] serves that checkpoint, and the hash tiles under it, to anyone.
//
// A party may also use witnesses outside the convention. [Outside] submits checkpoints to them,
// and [Kept] holds the newest that they have cosigned. It goes only into exports, and into proofs
// that ask for it. Otherwise the node would have to wait for a stranger's server, or name signers
// that other parties cannot verify.
package witness

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
)

// cosignPause limits how often we commit a checkpoint of one peer's log. Honest peers ask less
// often.
const cosignPause = 500 * time.Millisecond

// recordPause is the shortest wait after a failed attempt to record the cosigned heads. While the
// group's clocks disagree, the log's time stands still, and the ledger may refuse the entry as too
// early. Each refusal wakes the collector, which would otherwise propose the entry again at once.
const recordPause = time.Minute

// Witness cosigns checkpoints of other parties' logs. The group commits each checkpoint before the
// cosignature is sent, so no node of ours can later cosign a conflicting one.
type Witness struct {
	Docs    *keyring.Documents
	Keys    *keyring.Keyring
	Group   *group.Group
	Store   *store.Store
	Log     *slog.Logger
	Now     func() hotline.Time
	MaySign func() error
	Verify  func(*ledger.Command) error

	dir string // directory for evidence of forks

	recordAfter time.Time // when recordPause ends; only CommitCosignedHeads uses it

	mu     sync.Mutex
	last   map[hotline.Party]time.Time // when we last committed a checkpoint of each peer
	forks  []string                    // names of the saved forks, each starting with the party
	proven []string                    // the saved forks that have a proof file
}

// LoadSavedForks loads the list of forks that were saved in the data directory. Call it first.
func (w *Witness) LoadSavedForks(data string) {
	w.dir, w.last = filepath.Join(data, forksDir), map[hotline.Party]time.Time{}
	w.forks, w.proven = w.listForks(refusedSuffix), w.listForks(proofSuffix)
}

// PeerHead returns the newest head of a peer's log that we cosigned, or nil. A statement that cites
// this head is provably later than it, which lets an auditor order the entries of the two logs.
func PeerHead(s *ledger.State, p hotline.Party) *hotline.PeerHead {
	c := s.Cosigned(p)
	if c.Size == 0 {
		return nil
	}
	return &hotline.PeerHead{Origin: tlog.Origin(string(p), c.Generation), Size: c.Size, Root: c.Root}
}

// commitCheckpoint verifies the peer's checkpoint in c, commits it unless that was done before, and
// returns it.
func (w *Witness) commitCheckpoint(ctx context.Context, c *ledger.Command) (head ledger.Cosigned, err error) {
	if err := w.MaySign(); err != nil {
		return head, err
	}
	if err := w.Verify(c); err != nil {
		return head, err
	}
	var known ledger.Cosigned
	w.Store.View(func(s *ledger.State) {
		head, err = s.MayCosign(c)
		known = s.Cosigned(c.Peer)
	})
	if err != nil || known.Generation == head.Generation && known.Size == head.Size {
		return head, err // this checkpoint is committed already
	}
	if !w.tryTakeCosignRateSlot(c.Peer) {
		return head, hotline.Refuse(hotline.CodeBusy, "a checkpoint of this log was cosigned just now")
	}
	return head, w.Group.Commit(ctx, c).Err()
}

func (w *Witness) tryTakeCosignRateSlot(p hotline.Party) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.last[p]) < cosignPause {
		return false
	}
	w.last[p] = time.Now()
	return true
}

// Cosign commits the checkpoint in a peer's request, and returns one signature line for each of our
// witness keys.
func (w *Witness) Cosign(ctx context.Context, from hotline.Party, raw []byte) (lines []byte, err error) {
	head, err := w.commitCheckpoint(ctx, &ledger.Command{Type: ledger.Cosign, Peer: from, Extension: raw})
	if err != nil {
		return nil, err
	}
	c := tlog.Checkpoint{Origin: tlog.Origin(string(head.Party), head.Generation), Size: head.Size, Root: head.Root}
	d := w.Docs.OwnDirectory()
	for _, k := range []keys.Signer{w.Keys.Signer(keys.PurposeWitness, d.Witness),
		w.Keys.Signer(keys.PurposeWitnessPQ, d.WitnessPQ)} {
		line, err := tlog.Cosign(c, tlog.WitnessName(string(w.Docs.Party)), uint64(w.Now()/1000), k)
		if err != nil {
			return nil, err
		}
		lines = append(lines, line...)
	}
	return lines, nil
}

// CommitCosignedHeads appends an entry to our log that lists the peers' checkpoints we have
// cosigned, if such an entry is due. It must not be called concurrently.
func (w *Witness) CommitCosignedHeads(ctx context.Context) {
	var heads *hotline.Witnessed
	w.Store.View(func(s *ledger.State) { heads = s.ToWitness(max(w.Now(), s.Time())) })
	if heads == nil || time.Now().Before(w.recordAfter) || w.MaySign() != nil {
		return
	}
	err := w.Group.ProposeAllowingDuplicate(ctx, &ledger.Command{Type: ledger.Witness, Witnessed: heads})
	if err != nil && ctx.Err() == nil {
		w.recordAfter = time.Now().Add(recordPause)
		w.Log.Warn("the cosigned heads could not be recorded yet", "why", err)
	}
}
