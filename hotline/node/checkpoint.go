package node

import (
	"bytes"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/hotline/store"
)

// The leader makes checkpoints and asks other parties to cosign them (SPEC §7.5, §7.8). No
// statement waits for a checkpoint.

const (
	// checkpointPause is the shortest time between two checkpoints.
	checkpointPause = time.Second
	// checkpointRetry is the first pause before witnesses are asked again for a missing
	// cosignature. The pause doubles up to checkpointRetryMax until a new checkpoint is made.
	checkpointRetry    = 2 * time.Second
	checkpointRetryMax = 10 * time.Minute
	// witnessWait bounds the wait for the witnesses in one round. A witness that is away delays
	// neither the other cosignatures nor the next checkpoint.
	witnessWait = 3 * time.Second
	// cosignedFile is the name of the file with the newest cosigned checkpoint.
	cosignedFile = "cosigned"
)

// gathered holds the newest checkpoint of the own log with its cosignatures, and the newest anchor.
type gathered struct {
	path string

	mu    sync.Mutex
	made  time.Time // time of this node's last checkpoint; zero: none
	note  []byte    // checkpoint with cosignatures; nil: none
	size  uint64
	count int  // witnesses that have cosigned
	held  bool // a newer note with fewer witnesses was held back once

	anchor  *hotline.Anchor // newest; nil: none
	offered time.Time       // time at which the anchor was last put into a command
}

func openGathered(data string) (*gathered, error) {
	g := &gathered{path: filepath.Join(data, cosignedFile)}
	b, err := os.ReadFile(g.path)
	if os.IsNotExist(err) {
		return g, nil
	}
	if err != nil {
		return nil, err
	}
	if c, err := tlog.ClaimedCheckpoint(b); err == nil { // each reader verifies the signatures
		g.note, g.size = b, c.Size
	}
	return g, nil
}

// take keeps a newer note, or one with more cosignatures. A newer note with fewer witnesses is held
// back once: the missing witnesses are asked again soon. After that the newer note counts, so a
// witness that is away or has left delays no checkpoint for long.
func (g *gathered) take(note []byte, size uint64, count, missing int) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if count == 0 || g.size == size && count <= g.count {
		return nil
	}
	if count < g.count && missing > 0 && !g.held {
		g.held = true
		return nil
	}
	g.note, g.size, g.count, g.held = note, size, count, false
	return store.Replace(g.path, note, false)
}

func (g *gathered) newest() []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	return bytes.Clone(g.note)
}

// round is one checkpoint with the answers of the witnesses.
type round struct {
	checkpoint tlog.Checkpoint
	note       []byte
	lines      map[hotline.Party][]byte
	over       map[hotline.Party]bool // witnesses that will never cosign this checkpoint
	missing    int                    // witnesses without an answer yet
}

// asking holds the leader's progress with checkpoints.
type asking struct {
	round *round // nil: no checkpoint yet
	// size of the log at the last entry that called for a checkpoint and got one
	covered uint64
	old     map[hotline.Party]uint64 // size that each witness has cosigned last, as far as known
	wait    time.Duration            // pause before missing witnesses are asked again
	retry   time.Time                // time of that question
	// time at which a busy log has its newest checkpoint cosigned again
	refresh time.Time
}

// keepCheckpoints runs while this node leads. Each change of the log wakes the loop, so a.retry
// holds the time of the next question: otherwise a log that witnesses much would put off its own
// witnesses for ever. While no witness is missing, no question is sent and no file is written.
func (n *Node) keepCheckpoints(ctx context.Context) {
	a := &asking{old: map[hotline.Party]uint64{}, refresh: time.Now().Add(hotline.AnchorRefresh),
		wait: checkpointRetry, retry: time.Now().Add(checkpointRetry)}
	for ctx.Err() == nil {
		grown := n.store.Grown()
		made := n.nextRound(a)
		n.recordWitnessed(ctx)
		if made {
			n.ask(ctx, a.round, a.old)
			sleep.For(ctx, checkpointPause)
			continue
		}
		n.askAgain(ctx, a)
		due := time.NewTimer(min(time.Until(a.retry), time.Until(a.refresh)))
		select {
		case <-grown:
		case <-due.C:
		case <-ctx.Done():
		}
		due.Stop()
	}
}

// nextRound makes a checkpoint if new entries call for one.
func (n *Node) nextRound(a *asking) bool {
	var weighty uint64
	n.store.View(func(s *ledger.State) { weighty = s.CheckpointSize() })
	if weighty <= a.covered {
		return false
	}
	c, note, err := n.prover.signCheckpoint()
	if err != nil {
		return false
	}
	a.round, a.covered, a.wait = &round{checkpoint: c, note: note, lines: map[hotline.Party][]byte{},
		over: map[hotline.Party]bool{}}, weighty, checkpointRetry
	a.retry, a.refresh = time.Now().Add(a.wait), time.Now().Add(hotline.AnchorRefresh)
	n.gathered.making()
	return true
}

// askAgain asks the missing witnesses after longer and longer pauses. While the log has work, it
// also asks all witnesses again, to get a fresh anchor (SPEC §7.13 rule 6).
func (n *Node) askAgain(ctx context.Context, a *asking) {
	now := time.Now()
	if !now.Before(a.refresh) {
		a.refresh = now.Add(hotline.AnchorRefresh)
		atWork := false
		n.store.View(func(s *ledger.State) { atWork = s.AtWork(n.now()) })
		if atWork && a.round != nil {
			n.renew(ctx, a.round, a.old)
		}
	}
	if !now.Before(a.retry) {
		if a.round != nil && a.round.missing > 0 {
			n.ask(ctx, a.round, a.old)
		}
		a.wait = min(a.wait*2, checkpointRetryMax)
		a.retry = now.Add(a.wait)
	}
}

// renew asks all witnesses again for a cosignature of the same checkpoint. The first cosignatures
// are kept: an earlier time proves more about the same tree.
func (n *Node) renew(ctx context.Context, r *round, old map[hotline.Party]uint64) {
	again := &round{checkpoint: r.checkpoint, note: r.note, lines: map[hotline.Party][]byte{}, over: r.over}
	n.ask(ctx, again, old)
	for p, lines := range again.lines {
		if r.lines[p] == nil {
			r.lines[p] = lines
			r.missing--
		}
	}
}

func (g *gathered) making() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.made = time.Now()
}

// witnesses returns the parties that cosign this log, in order (SPEC §7.8).
func (n *Node) witnesses() []hotline.Party {
	var list []hotline.Party
	n.store.View(func(s *ledger.State) {
		if c := s.Convention(n.now()); c != nil {
			list = c.WitnessesAmong(s.Self(), s.KeepsLog)
		}
	})
	return list
}

// ask asks all witnesses that have not cosigned, and counts those that are still missing. old holds
// the size that each witness has cosigned last, as far as known.
func (n *Node) ask(ctx context.Context, r *round, old map[hotline.Party]uint64) {
	ctx, cancel := context.WithTimeout(ctx, witnessWait)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	list := n.witnesses()
	// no witness any more
	maps.DeleteFunc(r.lines, func(p hotline.Party, _ []byte) bool { return !slices.Contains(list, p) })
	for _, p := range list {
		mu.Lock()
		from, done := old[p], r.lines[p] != nil || r.over[p]
		mu.Unlock()
		if done {
			continue
		}
		wg.Go(func() {
			lines, last, over := n.askWitness(ctx, p, r, from)
			mu.Lock()
			defer mu.Unlock()
			old[p] = last
			if lines != nil {
				r.lines[p] = lines
			}
			r.over[p] = over
		})
	}
	wg.Wait()
	n.gathered.offer(r, n.now())
	note, count := bytes.Clone(r.note), 0
	r.missing = 0
	for _, p := range list {
		note = append(note, r.lines[p]...)
		switch {
		case r.lines[p] != nil:
			count++
		case !r.over[p]:
			r.missing++
		}
	}
	if err := n.gathered.take(note, r.checkpoint.Size, count, r.missing); err != nil {
		n.log.Warn("the cosigned checkpoint cannot be written to its file", "why", err)
	}
}

// askWitness asks the nodes of one witness until one cosigns. over means that another question
// about this checkpoint is useless.
func (n *Node) askWitness(ctx context.Context, p hotline.Party, r *round,
	old uint64) (lines []byte, last uint64, over bool) {
	path := 0 // first node to ask
	for range len(n.roster.get().nodesOf(p)) + 2 {
		x := &tlog.Extension{Old: old, Note: r.note}
		if old > r.checkpoint.Size {
			n.log.Error("a witness has cosigned entries of this log that this node lacks", "witness",
				p, "cosigned", old, "here", r.checkpoint.Size)
			return nil, old, true
		}
		if old > 0 && old < r.checkpoint.Size {
			var err error
			if x.Proof, err = n.store.Consistency(old, r.checkpoint.Size); err != nil {
				n.log.Error("the log cannot be proven from its files", "why", err)
				return nil, old, false
			}
		}
		a, by, err := n.line.AskAny(ctx, p, path, false, &link.Question{Checkpoint: x.Encode()})
		if err != nil {
			break
		}
		n.metrics.cosignatures.WithLabelValues(string(p), orDone(a.Code)).Inc()
		switch a.Code {
		case "":
			if err := n.checkCosigned(p, r, a.Cosignature); err != nil {
				n.log.Warn("the answer of a witness holds no valid cosignature", "witness", p, "why", err)
				return nil, old, true
			}
			return a.Cosignature, r.checkpoint.Size, false
		case hotline.CodeConflict:
			if path, old = by, 0; a.Head != nil && a.Head.Origin == r.checkpoint.Origin {
				old = a.Head.Size
			}
		case hotline.CodeInconsistent, hotline.CodeMalformed:
			n.log.Error("a witness refuses a checkpoint of this log", "witness", p, "code", a.Code, "why", a.Text)
			return nil, old, true
		default:
			path = by + 1
		}
	}
	return nil, old, false
}

// checkCosigned returns an error unless an answer holds exactly the two lines of the witness.
func (n *Node) checkCosigned(p hotline.Party, r *round, lines []byte) error {
	var list []tlog.Cosigner
	n.store.View(func(s *ledger.State) {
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

// cosigned returns the newest cosigned checkpoint that fits a log of this size, or nil. The leader
// has the newest one. This node's own file dates from its last time as leader.
func (n *Node) cosigned(ctx context.Context, size uint64) []byte {
	ctx, cancel := context.WithTimeout(ctx, gateWait)
	defer cancel()
	for _, note := range [][]byte{n.askLeader(ctx, &groupRequest{Cosigned: true}).Cosigned, n.gathered.newest()} {
		c, err := tlog.ClaimedCheckpoint(note)
		if err != nil || c.Origin == "" || c.Size > size {
			continue
		}
		var origin string
		n.store.View(func(s *ledger.State) { origin = tlog.Origin(string(s.Self()), s.Generation()) })
		if c, note, err = n.underLogKey(note, origin); err != nil {
			continue
		}
		if root, err := n.store.RootAt(c.Size); err == nil && root == c.Root {
			return note
		}
	}
	return nil
}

// underLogKey verifies a cosigned checkpoint of our log, and returns it with the signature of the
// log key in force. Cosignatures cover the checkpoint alone, so they outlive a replaced log key.
func (n *Node) underLogKey(note []byte, origin string) (c tlog.Checkpoint, signed []byte, err error) {
	current := n.logKey()
	if c, err = tlog.ParseCheckpoint(note, origin, current.Public()); err == nil {
		return c, note, nil
	}
	for _, retired := range n.logKeys() {
		if c, err = tlog.ParseCheckpoint(note, origin, retired); err != nil {
			continue
		}
		_, lines, _ := bytes.Cut(note, []byte("\n\n"))
		_, cosignatures, _ := bytes.Cut(lines, []byte("\n")) // the log's own line comes first
		signed, err = tlog.SignCheckpoint(c, current)
		return c, append(signed, cosignatures...), err
	}
	return c, nil, err
}

// figures holds the values of the metrics.
type figures struct{ made, size, witnesses float64 }

func (g *gathered) figures() (f figures) {
	if g == nil {
		return f
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.made.IsZero() {
		f.made = float64(g.made.UnixMilli()) / 1000
	}
	f.size, f.witnesses = float64(g.size), float64(g.count)
	return f
}
