package node

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/recovery"
)

// Each tender and each receipt proves a head of this party's log to a peer, and each hello carries
// the newest one back (SPEC §7.5). If the log of a node does not extend such a head, it has lost
// entries that the party has signed. The node then signs and writes nothing: otherwise it would
// make a second history.

const restoredFile = recovery.RestoredFile

// heads holds the heads of this party's log that peers have proven.
type heads struct {
	restored        string // path of restoredFile
	restoredAtStart bool
	recovery        *recovery.Record // as at the start; nil if there is none

	mu       sync.Mutex
	newest   map[hotline.Party]*provenHead
	waiting  bool      // the node was restored, and some peer has not answered yet
	since    time.Time // time since which nothing may be signed; zero: the node may sign
	told     bool      // the daemon's log says that nothing is signed
	answered map[hotline.Party]bool
}

// provenHead is a head with the signature of this party's log key.
type provenHead struct {
	recovery.Head
	fits bool // the own log extends this head
}

func newHeads(data string) (*heads, error) {
	h := &heads{restored: filepath.Join(data, restoredFile), newest: map[hotline.Party]*provenHead{},
		answered: map[hotline.Party]bool{}}
	_, err := os.Stat(h.restored)
	if h.waiting = err == nil; err != nil && !os.IsNotExist(err) {
		return nil, fmt.Errorf("mark of a restored node: %w", err)
	}
	h.restoredAtStart = h.waiting
	h.recovery, err = recovery.In(data)
	return h, err
}

// helloWait bounds the wait of a hello for a complete log. After a restart the wait is as long as
// an election. A restored peer needs the head now: the next hello would be too late.
const helloWait = 3 * time.Second

// holdsAll waits until this node holds all entries that its group had at the time of the call, and
// returns false after helloWait. Only the leader knows their number: the log of a node that was
// away ends anywhere, and a replay passes through every size.
func (n *Node) holdsAll(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, helloWait)
	defer cancel()
	if !n.awaitReady(ctx) {
		return false
	}
	t := n.askLeader(ctx, &groupRequest{Size: true})
	if t.Code != "" {
		return false
	}
	return n.store.Await(ctx, max(t.Index, n.store.Size()))
}

// addPeerHead puts the newest head of the peer's log that this node can prove into a hello. It
// returns false if this node knows a newer head without a proof.
func (n *Node) addPeerHead(of hotline.Party, h *link.Hello) (sure bool) {
	var known ledger.Head
	var cosigned ledger.Cosigned
	var log []keys.Public
	var convention hotline.ID
	n.store.View(func(s *ledger.State) {
		if p := s.Pair(of); p != nil {
			known = p.Head
		}
		cosigned, log, convention = s.Cosigned(of), s.LogKeys(of), s.ConventionID()
	})
	if n.store.Complete() != nil {
		return false
	}
	newer := cosigned.Generation > known.Generation || cosigned.Generation == known.Generation &&
		cosigned.Size > known.Size
	if newer {
		generation, c, err := signedCheckpoint(of, cosigned.Note, log)
		if err == nil {
			h.Head = &hotline.PeerHead{Origin: tlog.Origin(string(of), generation), Size: c.Size, Root: c.Root}
			h.Checkpoint = cosigned.Note
			return true
		}
	}
	if known.Size == 0 {
		return !newer
	}
	raw, leaf, err := n.evidence(known.Entry)
	if err != nil {
		n.log.Warn("the newest head of a peer cannot be proven", "peer", of, "entry", known.Entry, "why", err)
		return false
	}
	root, err := verifyHead(raw, leaf, convention, log)
	if err != nil {
		return false // the log key has left the remembered directories
	}
	h.Head = &hotline.PeerHead{Origin: tlog.Origin(string(of), known.Generation), Size: known.Size, Root: root}
	h.Proof = &link.HeadProof{Leaf: leaf, Receipt: raw}
	return !newer
}

// signedCheckpoint reads a checkpoint of p's log, signed with one of these keys.
func signedCheckpoint(p hotline.Party, note []byte,
	log []keys.Public) (generation uint64, c tlog.Checkpoint, err error) {
	w := hotline.WitnessedHead{Party: p, Checkpoint: note}
	if generation, c, err = w.Head(); err != nil {
		return 0, c, err
	}
	err = hotline.Refuse(hotline.CodeUnknownKey, "no log key of %s is known", p)
	for _, key := range log {
		if _, err = tlog.ParseCheckpoint(note, c.Origin, key); err == nil {
			return generation, c, nil
		}
	}
	return 0, c, err
}

func verifyHead(raw []byte, leaf tlog.Hash, convention hotline.ID, log []keys.Public) (root tlog.Hash, err error) {
	rc, err := hotline.ParseReceipt(raw)
	if err != nil {
		return root, err
	}
	err = hotline.Refuse(hotline.CodeUnknownKey, "no log key of %s is known", rc.Party)
	for _, key := range log {
		if root, err = rc.Verify(leaf, convention, key); err == nil {
			return root, nil
		}
	}
	return root, err
}

// evidence reads a peer's tender or receipt from an own entry, and rebuilds the leaf of the peer's
// log that it proves.
func (n *Node) evidence(entry uint64) (raw []byte, leaf tlog.Hash, err error) {
	b, err := n.store.Entry(entry)
	if err != nil {
		return nil, leaf, err
	}
	_, content, err := hotline.DecodeEntry(b)
	if err != nil {
		return nil, leaf, err
	}
	switch c := content.(type) {
	case *hotline.Received:
		s, err := hotline.ParseSenderEntry(c.Sender)
		if err != nil {
			return nil, leaf, err
		}
		leaf, err = s.Leaf(c.Statement)
		return c.Tender, leaf, err
	case *hotline.Receipted:
		leaf, err = n.receiversLeaf(c)
		return c.Receipt, leaf, err
	}
	return nil, leaf, hotline.Refuse(hotline.CodeNotFound, "entry %d holds neither tender nor receipt", entry)
}

// receiversLeaf rebuilds the leaf that a peer's receipt proves.
func (n *Node) receiversLeaf(c *hotline.Receipted) (leaf tlog.Hash, err error) {
	rc, err := hotline.ParseReceipt(c.Receipt)
	if err != nil {
		return leaf, err
	}
	st, e, content, err := n.store.Statement(c.Index)
	if err != nil {
		return leaf, err
	}
	sent, ok := content.(*hotline.Sent)
	if !ok || rc.Of == nil {
		return leaf, hotline.Refuse(hotline.CodeReceipt, "entry %d is no own statement", c.Index)
	}
	b, err := hotline.ReceivedEntry(rc.Party, st, hotline.MustMarshal(hotline.SenderEntryOf(e, sent)),
		c.Tender, rc.Time, rc.Of.Salt, "",
		rc.Of.Marks, rc.Voters)
	return tlog.LeafHash(b), err
}

// noteHead keeps the head of this party's log in a peer's hello. A head without a proof does not
// count, or any peer could stop a party.
func (n *Node) noteHead(from hotline.Party, hello *link.Hello) {
	var head *provenHead
	if hello.Head != nil && (hello.Proof != nil || len(hello.Checkpoint) > 0) {
		h, err := n.provenBy(hello)
		if err != nil {
			n.metrics.events.WithLabelValues("bad-head", string(from)).Inc()
			n.log.Warn("a peer's hello has a head of this log without a valid proof", "peer", from, "why", err)
			return
		}
		head = h
	}
	h := n.heads
	h.mu.Lock()
	if old := h.newest[from]; head != nil && (old == nil || old.Older(&head.Head)) {
		h.newest[from] = head
	}
	if !hello.Unsure {
		h.answered[from] = true
	}
	h.mu.Unlock()
	n.endWaiting()
}

// behindPatience is the time for which a node must lack a proven head before the daemon's log says
// so. After a start, hellos arrive while the group's log is still being replayed.
const behindPatience = 5 * time.Second

// sayMaySign writes to the daemon's log when a complete node has been unable to sign for a while,
// and when it can sign again. keepHistory calls it all the time.
func (n *Node) sayMaySign() {
	err := n.maySign()
	if n.store.Complete() != nil || hotline.CodeOf(err) == hotline.CodeBusy {
		err = nil // too early for a message
	}
	h := n.heads
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case err == nil:
		h.since = time.Time{}
	case h.since.IsZero():
		h.since = time.Now()
	}
	tell := err != nil && time.Since(h.since) >= behindPatience
	if tell == h.told {
		return
	}
	if h.told = tell; tell {
		n.log.Error("this node must not sign", "why", err)
		return
	}
	n.log.Info("this node may sign again")
}

func (n *Node) provenBy(hello *link.Hello) (*provenHead, error) {
	own := hotline.Party(n.cfg.Party)
	party, generation, ok := hotline.SplitOrigin(hello.Head.Origin)
	if !ok || party != own {
		return nil, hotline.Refuse(hotline.CodeReceipt, "the head is of another party's log")
	}
	h := recovery.Head{Generation: generation, Size: hello.Head.Size, Root: hello.Head.Root[:],
		Checkpoint: hello.Checkpoint}
	if hello.Proof != nil {
		h.Receipt, h.Leaf = hello.Proof.Receipt, hello.Proof.Leaf[:]
	}
	return &provenHead{Head: h}, h.Verify(own, n.docs.Conventions[0].ID, n.logKeys())
}

// endWaiting lets a restored node sign when each party of the convention has said which head it
// holds, and this node's log extends all of them.
func (n *Node) endWaiting() {
	h := n.heads
	if n.store.Complete() != nil || h.recovery.Unfinished() {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.waiting || len(n.silentPeers()) > 0 || n.checkHeads() != nil {
		return
	}
	if err := os.Remove(h.restored); err != nil && !os.IsNotExist(err) {
		n.log.Error("the mark of a restored node cannot be removed; the next start will ask the peers again",
			"why", err)
	}
	h.waiting = false
	n.log.Info("restored node: every peer has answered, none holds a newer head of this log")
}

// silentPeers lists the parties of the convention that have not said which head they hold. heads.mu
// is held.
func (n *Node) silentPeers() (list []hotline.Party) {
	conventions := n.docs.Conventions
	n.store.View(func(s *ledger.State) {
		if c := s.Conventions(); len(c) > len(conventions) {
			conventions = c
		}
	})
	for _, m := range conventions[len(conventions)-1].Parties {
		if m.Party != hotline.Party(n.cfg.Party) && !n.heads.answered[m.Party] {
			list = append(list, m.Party)
		}
	}
	return list
}

// checkHeads returns an error if this node's log does not extend a proven head. heads.mu is held.
func (n *Node) checkHeads() error {
	var generation, size uint64
	n.store.View(func(s *ledger.State) { generation, size = s.Generation(), s.Size() })
	if size == 0 { // the genesis will open the generation that the root key named
		generation = n.docs.Directory(hotline.Party(n.cfg.Party)).Generation
	}
	for _, p := range slices.Sorted(maps.Keys(n.heads.newest)) {
		h := n.heads.newest[p]
		switch {
		case h.fits || generation > h.Generation:
			continue
		case generation < h.Generation || size < h.Size:
			return hotline.Refuse(hotline.CodeBehind,
				"this log has %d entries of generation %d, but %s holds a signed head of %d entries of generation %d: nothing is signed here",
				size, generation, p, h.Size, h.Generation)
		case n.store.Size() < h.Size:
			return hotline.Refuse(hotline.CodeBehind,
				"the ledger files end before the head of %d entries that %s holds: nothing is signed here", h.Size, p)
		}
		if root, err := n.store.RootAt(h.Size); err != nil || !slices.Equal(root[:], h.Root) {
			return hotline.Refuse(hotline.CodeBehind,
				"%s holds a signed head of %d entries that does not match this log: nothing is signed here", p, h.Size)
		}
		h.fits = true
	}
	return nil
}

// closedEarly returns an error if a peer holds more of the previous generation than our directory
// closed. That peer refuses the directory, and so every statement of this generation.
func (n *Node) closedEarly() error {
	var d *hotline.SignedDirectory
	n.store.View(func(s *ledger.State) { d = s.Directory(s.Self()) })
	n.heads.mu.Lock()
	defer n.heads.mu.Unlock()
	for _, p := range slices.Sorted(maps.Keys(n.heads.newest)) {
		h := n.heads.newest[p]
		if d != nil && !h.Fits(&d.Directory) {
			return fmt.Errorf("generation %d was closed at %d entries, but %s holds a signed head of %d and refuses generation %d",
				h.Generation, d.Closed.Size, p, h.Size, d.Generation)
		}
	}
	return nil
}

// current reports whether this node has applied its group's log as far as it knows. Before, as
// after a start, a missing head proves nothing.
func (n *Node) current() bool {
	select {
	case <-n.ready:
		return n.member.Current()
	default:
		return false
	}
}

// isBehind reports whether this node's log lacks entries that the party has signed.
func (n *Node) isBehind() bool { return hotline.CodeOf(n.maySign()) == hotline.CodeBehind }

// maySign returns nil if this node may sign and write. The code of the error is busy after a start,
// while the log is being replayed: the asker asks again.
func (n *Node) maySign() error {
	h := n.heads
	if h.recovery.Unfinished() {
		return hotline.Refuse(hotline.CodeBehind, "%s", h.recovery.State())
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := n.checkHeads(); err != nil {
		if !n.current() {
			return hotline.Refuse(hotline.CodeBusy, "this node is still reading its group's log: ask again in a moment")
		}
		return err
	}
	if !h.waiting {
		return nil
	}
	silent := n.silentPeers()
	var mute []hotline.Party
	n.store.View(func(s *ledger.State) {
		mute = slices.DeleteFunc(slices.Clone(silent), s.KeepsLog)
	})
	return restoredWaits(silent, mute)
}

// restoredWaits names the parties for which a restored node waits. Those in mute have no nodes, so
// only a person can end the wait for them.
func restoredWaits(silent, mute []hotline.Party) error {
	text := fmt.Sprintf("restored from a backup: nothing is signed before %v have said which head of this log they hold", silent)
	if len(mute) > 0 {
		text += fmt.Sprintf("; %v have no nodes and cannot say it: if this log gave them nothing after the backup, stop the node and run hotlined restore --confirm-without-peers", mute)
	}
	return hotline.Refuse(hotline.CodeBehind, "%s", text)
}
