package witness

import (
	"bytes"
	"cmp"
	"context"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
)

const (
	// checkpointPause is the shortest time between two checkpoints.
	checkpointPause = time.Second
	// checkpointRetry is the first pause before witnesses are asked again for a missing
	// cosignature. The pause doubles up to checkpointRetryMax until a new checkpoint is made.
	checkpointRetry    = 2 * time.Second
	checkpointRetryMax = 10 * time.Minute
	// witnessTimeout limits one round of requests, so that an unreachable witness delays neither
	// the other cosignatures nor the next checkpoint.
	witnessTimeout = 3 * time.Second
	// roundBytes estimates the traffic of one round of cosigning: a checkpoint, its cosignatures,
	// and statements that are sent ahead of them.
	roundBytes = 32 << 10
	// cosignedFile is the name of the file with the newest cosigned checkpoint.
	cosignedFile = "cosigned"
)

// Collector signs checkpoints of our log while this node leads, and asks other parties to cosign
// them (CORE §7.5, §7.8, SPEC §7.5). It keeps the newest result and the newest anchor.
// Statements never wait for it.
type Collector struct {
	Store  *store.Store
	Log    *slog.Logger
	Now    func() hotline.Time
	Sign   func() (tlog.Checkpoint, []byte, error) // signs a checkpoint of the whole log
	Line   *link.Line
	Roster *endpoint.RosterTracker
	// MaySign fails while our log may have forked. No witness is asked then, not even for a
	// checkpoint that is signed already: a witness that cosigned the fork would refuse the right
	// log.
	MaySign func() error
	// logs the peers' checkpoints that we cosigned; called whenever the log grows
	CommitCosignedHeads func(context.Context)
	Answers             *prometheus.CounterVec
	Outside             *Outside // gets each checkpoint; may be nil

	path string

	mu    sync.Mutex
	made  time.Time // when this node last signed a checkpoint; zero if never
	note  []byte    // newest checkpoint with its cosignatures, or nil
	size  uint64
	count int  // number of witnesses that cosigned the newest checkpoint
	held  bool // a newer checkpoint with fewer cosignatures has been skipped once

	anchor  *hotline.Anchor // the newest anchor, or nil
	offered time.Time       // when the anchor was last attached to a command

	// disputes holds the witnesses that have claimed another history of our log in this term, and
	// have cosigned nothing since.
	disputes map[hotline.Party]bool
}

// LoadSavedCheckpoint loads the cosigned checkpoint that was saved in the data directory. Call it
// first.
func (co *Collector) LoadSavedCheckpoint(data string) error {
	co.path = filepath.Join(data, cosignedFile)
	b, err := os.ReadFile(co.path)
	if os.IsNotExist(err) {
		return nil
	}
	if c, err := tlog.ClaimedCheckpoint(b); err == nil {
		// The checkpoint's signatures are not verified here, but wherever it is used.
		co.note, co.size = b, c.Size
	}
	return err
}

// saveCheckpointIfBetter stores a cosigned checkpoint if it is newer or has more cosignatures than
// the stored one. A newer one with fewer witnesses is skipped once, because the missing ones are
// retried soon. The next time it is accepted, so an absent witness cannot delay checkpoints for
// long.
func (co *Collector) saveCheckpointIfBetter(note []byte, size uint64, count, missing int) error {
	co.mu.Lock()
	defer co.mu.Unlock()
	if count == 0 || co.size == size && count <= co.count {
		return nil
	}
	if count < co.count && missing > 0 && !co.held {
		co.held = true
		return nil
	}
	co.note, co.size, co.count, co.held = note, size, count, false
	return keys.ReplaceUnsynced(co.path, note, 0o600)
}

// Newest returns the newest cosigned checkpoint that this node has collected, or nil.
func (co *Collector) Newest() (cosignedCheckpoint []byte) {
	co.mu.Lock()
	defer co.mu.Unlock()
	return bytes.Clone(co.note)
}

// cosigningRound tracks which witnesses have cosigned one checkpoint.
type cosigningRound struct {
	checkpoint tlog.Checkpoint
	note       []byte
	lines      map[hotline.Party][]byte
	refused    map[hotline.Party]bool // witnesses that will never cosign this checkpoint
	missing    int                    // number of witnesses that have not answered yet
}

// witnessSchedule tracks the current round, and when the leader must next contact the witnesses.
type witnessSchedule struct {
	round *cosigningRound // the current round of collecting cosignatures; nil before the first
	// covered is the log size that needed a checkpoint when the last one was signed.
	covered uint64
	old     map[hotline.Party]uint64 // the log size that each witness last cosigned, if known
	wait    time.Duration            // current backoff for retrying missing witnesses
	retry   time.Time                // time of the next retry
	// when to renew the cosignatures, if the log is in active use
	refresh time.Time
}

// Run signs checkpoints and collects cosignatures until ctx ends. Call it while this node leads.
//
// Every new entry wakes the loop, so retries are scheduled by absolute time; a timer that restarted
// on each wakeup would never fire in a busy log. While no witness is missing, Run sends no request
// and writes no file.
func (co *Collector) Run(ctx context.Context) {
	a := &witnessSchedule{old: map[hotline.Party]uint64{}, refresh: time.Now().Add(hotline.AnchorRefresh),
		wait: checkpointRetry, retry: time.Now().Add(checkpointRetry)}
	defer co.forgetDisputes()
	for ctx.Err() == nil {
		grown := co.Store.Grown()
		made := co.startCosigningRound(a)
		co.CommitCosignedHeads(ctx)
		if made {
			co.askWitnesses(ctx, a.round, a.old)
			timing.Sleep(ctx, checkpointPause)
			continue
		}
		co.retryWitnesses(ctx, a)
		due := time.NewTimer(min(time.Until(a.retry), time.Until(a.refresh)))
		select {
		case <-grown:
		case <-due.C:
		case <-ctx.Done():
		}
		due.Stop()
	}
}

// startCosigningRound signs a new checkpoint for the witnesses if an entry since the last
// checkpoint needs one. It reports whether it did.
func (co *Collector) startCosigningRound(schedule *witnessSchedule) (started bool) {
	var needed uint64
	co.Store.View(func(s *ledger.State) { needed = s.CheckpointSize() })
	if needed <= schedule.covered {
		return false
	}
	c, note, err := co.Sign()
	if err != nil {
		return false
	}
	schedule.round, schedule.covered, schedule.wait = &cosigningRound{checkpoint: c, note: note,
		lines:   map[hotline.Party][]byte{},
		refused: map[hotline.Party]bool{}}, needed, checkpointRetry
	schedule.retry, schedule.refresh = time.Now().Add(schedule.wait), time.Now().Add(hotline.AnchorRefresh)
	co.markCheckpointMadeNow()
	return true
}

// retryWitnesses asks the missing witnesses again, with exponential backoff. While the log is in
// active use, it also periodically asks all witnesses, to get a fresh anchor (SPEC §7.13 rule 6).
func (co *Collector) retryWitnesses(ctx context.Context, a *witnessSchedule) {
	now := time.Now()
	if !now.Before(a.refresh) {
		a.refresh = now.Add(hotline.AnchorRefresh)
		atWork := false
		co.Store.View(func(s *ledger.State) { atWork = s.AtWork(co.Now()) })
		if atWork && a.round != nil {
			co.renewCosignatures(ctx, a.round, a.old)
		}
	}
	if !now.Before(a.retry) {
		if a.round != nil && a.round.missing > 0 {
			co.askWitnesses(ctx, a.round, a.old)
		}
		a.wait = min(a.wait*2, checkpointRetryMax)
		a.retry = now.Add(a.wait)
	}
}

// renewCosignatures asks all witnesses again for a cosignature of the same checkpoint. The first
// cosignatures are kept: an earlier time proves more about the same tree.
func (co *Collector) renewCosignatures(ctx context.Context, r *cosigningRound, old map[hotline.Party]uint64) {
	again := &cosigningRound{checkpoint: r.checkpoint, note: r.note, lines: map[hotline.Party][]byte{},
		refused: r.refused}
	co.askWitnesses(ctx, again, old)
	for p, lines := range again.lines {
		if r.lines[p] == nil {
			r.lines[p] = lines
			r.missing--
		}
	}
}

func (co *Collector) markCheckpointMadeNow() {
	co.mu.Lock()
	defer co.mu.Unlock()
	co.made = time.Now()
}

// assignedWitnesses returns the parties that the convention assigns to cosign our log (CORE §7.8).
func (co *Collector) assignedWitnesses() []hotline.Party {
	var list []hotline.Party
	co.Store.View(func(s *ledger.State) {
		if c := s.Convention(co.Now()); c != nil {
			list = c.WitnessesAmong(s.Self(), s.KeepsLog)
		}
	})
	return list
}

// roundTimeout returns witnessTimeout, plus the time for a round's bytes if the lines to all
// witnesses are narrow. The best line counts, so that no witness can delay the others.
func (co *Collector) roundTimeout(witnesses []hotline.Party) time.Duration {
	var times []time.Duration
	for _, p := range witnesses {
		if needs, connected := co.Line.TransferTime(p, roundBytes); connected {
			times = append(times, needs)
		}
	}
	if len(times) == 0 {
		return witnessTimeout
	}
	return witnessTimeout + slices.Min(times)
}

// askWitnesses concurrently asks every witness that has not cosigned the round's checkpoint, and
// saves the result. It updates cosignedSizes, the log size that each witness last cosigned.
func (co *Collector) askWitnesses(ctx context.Context, r *cosigningRound, cosignedSizes map[hotline.Party]uint64) {
	list := co.assignedWitnesses()
	ctx, cancel := context.WithTimeout(ctx, co.roundTimeout(list))
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	// Drop cosignatures of parties that are no longer our witnesses.
	maps.DeleteFunc(r.lines, func(p hotline.Party, _ []byte) bool { return !slices.Contains(list, p) })
	for _, p := range list {
		mu.Lock()
		from, done := cosignedSizes[p], r.lines[p] != nil || r.refused[p]
		mu.Unlock()
		if done {
			continue
		}
		wg.Go(func() {
			lines, last, refused := co.askWitness(ctx, p, r, from)
			mu.Lock()
			defer mu.Unlock()
			cosignedSizes[p] = last
			if lines != nil {
				r.lines[p] = lines
			}
			r.refused[p] = refused
		})
	}
	wg.Wait()
	co.updateAnchor(r, co.Now())
	note, count := bytes.Clone(r.note), 0
	r.missing = 0
	for _, p := range list {
		note = append(note, r.lines[p]...)
		switch {
		case r.lines[p] != nil:
			count++
		case !r.refused[p]:
			r.missing++
		}
	}
	co.Outside.offer(r.checkpoint, r.note, note[len(r.note):])
	if err := co.saveCheckpointIfBetter(note, r.checkpoint.Size, count, r.missing); err != nil {
		co.Log.Warn("the cosigned checkpoint cannot be written to its file", "why", err)
	}
}

// askWitness tries one witness's nodes until one cosigns. cosignedSize is the log size that the
// witness has cosigned. refused means that a retry for this checkpoint is pointless.
func (co *Collector) askWitness(ctx context.Context, p hotline.Party, r *cosigningRound,
	oldSize uint64) (cosignature []byte, cosignedSize uint64, refused bool) {
	path := 0 // index of the witness's node to try first
	for range len(co.Roster.Get().NodesOf(p)) + 2 {
		// The witness's own hello may have shown the fork since the last question.
		if co.MaySign() != nil {
			break
		}
		x := &tlog.Extension{Old: oldSize, Note: r.note}
		if oldSize > r.checkpoint.Size {
			co.Log.Error("a witness has cosigned entries of this log that this node lacks", "witness",
				p, "cosigned", oldSize, "here", r.checkpoint.Size)
			co.setDispute(p, true)
			return nil, 0, true // the size is only its word, so it is asked anew for the next checkpoint
		}
		if oldSize > 0 && oldSize < r.checkpoint.Size {
			var err error
			if x.Proof, err = co.Store.Consistency(oldSize, r.checkpoint.Size); err != nil {
				co.Log.Error("the log cannot be proven from its files", "why", err)
				return nil, oldSize, false
			}
		}
		a, by, err := co.Line.AskAny(ctx, p, path, false, &link.Question{Checkpoint: x.Encode()})
		if err != nil {
			break
		}
		co.Answers.WithLabelValues(string(p), cmp.Or(string(a.Code), "done")).Inc()
		switch a.Code {
		case "":
			if err := co.verifyCosignature(p, r, a.Cosignature); err != nil {
				co.Log.Warn("the answer of a witness holds no valid cosignature", "witness", p, "why", err)
				return nil, oldSize, true
			}
			co.setDispute(p, false)
			return a.Cosignature, r.checkpoint.Size, false
		case hotline.CodeConflict:
			if path, oldSize = by, 0; a.Head != nil && a.Head.Origin == r.checkpoint.Origin {
				oldSize = a.Head.Size
			}
		case hotline.CodeInconsistent, hotline.CodeMalformed:
			co.Log.Error("a witness refuses a checkpoint of this log", "witness", p, "code", a.Code, "why", a.Text)
			if a.Code == hotline.CodeInconsistent {
				co.setDispute(p, true)
			}
			return nil, oldSize, true
		default:
			path = by + 1
		}
	}
	return nil, oldSize, false
}

// verifyCosignature checks that lines holds exactly one valid signature by each of the witness's
// two keys.
func (co *Collector) verifyCosignature(p hotline.Party, r *cosigningRound, lines []byte) error {
	var list []tlog.Cosigner
	co.Store.View(func(s *ledger.State) {
		if d := s.Directory(p); d != nil {
			list = d.Cosigners()
		}
	})
	found, others, err := tlog.VerifyCosignatures(slices.Concat(r.note, lines), r.checkpoint, list)
	if err == nil && (len(found) != 2 || others != 0) {
		err = hotline.Refuse(hotline.CodeBadSignature,
			"want one line for each of the witness's two keys: the answer has %d, and %d other lines",
			len(found), others)
	}
	return err
}

// Stats holds the Collector's values for the Prometheus gauges.
type Stats struct {
	Made            float64 // when this node last signed a checkpoint, in Unix seconds; 0 if never
	Size, Witnesses float64 // size and number of witnesses of the newest cosigned checkpoint
}

// Stats returns the time of the last signed checkpoint, and the size and witness count of the
// newest cosigned one.
func (co *Collector) Stats() (f Stats) {
	co.mu.Lock()
	defer co.mu.Unlock()
	if !co.made.IsZero() {
		f.Made = float64(co.made.UnixMilli()) / 1000
	}
	f.Size, f.Witnesses = float64(co.size), float64(co.count)
	return f
}
