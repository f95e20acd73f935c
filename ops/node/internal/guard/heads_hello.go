package guard

import (
	"cmp"
	"context"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/party/recovery"
)

// AnswerHello answers a peer's greeting. It refuses a peer with another convention, since the peer
// belongs to another network.
func (g *Heads) AnswerHello(from hotline.Party, received *link.Hello) *link.Answer {
	if received.Convention != g.conventionID() {
		return &link.Answer{Code: hotline.CodeConvention, Text: "the peer has another convention"}
	}
	g.recordOwnHeadFromHello(from, received)
	var held link.Hello
	g.addPeerHeadToHello(from, &held)
	return &link.Answer{Time: g.Now(), Head: held.Head}
}

// conventionID returns the id of our convention, from the documents folder while the log is empty.
func (g *Heads) conventionID() (id hotline.ID) {
	g.Store.View(func(s *ledger.State) { id = s.ConventionID() })
	return cmp.Or(id, g.Docs.Folder.Conventions[0].ID)
}

// NewHello returns this node's hello for a new connection. Until the ledger holds documents, the
// hello names those of the documents folder.
func (g *Heads) NewHello(ctx context.Context, to hotline.Party) *link.Hello {
	h := &link.Hello{Nonce: g.nonce, Convention: g.conventionID(), Directory: g.Docs.OwnDirectory().Number,
		ConventionVersion: uint64(cmp.Or(len(g.Docs.ConventionsInLedger()), len(g.Docs.Folder.Conventions)))}
	complete := g.Group.AwaitLog(ctx)
	sure := g.addPeerHeadToHello(to, h)
	h.Unsure = !complete || !sure
	return h
}

// recordOwnHeadFromHello remembers the head of our log in a peer's hello. It ignores a head without
// a valid proof, or any peer could stop us from signing.
func (g *Heads) recordOwnHeadFromHello(from hotline.Party, hello *link.Hello) {
	var head *provenHead
	if hello.Head != nil && (hello.Proof != nil || len(hello.Checkpoint) > 0) {
		h, err := g.verifyHello(hello)
		if err != nil {
			g.Count("bad-head", from)
			g.Log.Warn("a peer's hello has a head of this log without a valid proof", "peer", from, "why", err)
			return
		}
		head = h
	}
	g.mu.Lock()
	if head != nil {
		g.keep(from, head)
	}
	switch {
	case !hello.Unsure:
		g.answered[from], g.headless[from] = true, false
	case !g.answered[from]:
		g.headless[from] = g.newest[from] == nil
	}
	g.mu.Unlock()
	g.saveFirstUnmatched()
	g.resumeSigningIfReady()
}

func (g *Heads) verifyHello(hello *link.Hello) (*provenHead, error) {
	party, generation, ok := hotline.SplitOrigin(hello.Head.Origin)
	if !ok || party != g.Docs.Party {
		return nil, hotline.Refuse(hotline.CodeReceipt, "the head is of another party's log")
	}
	h := recovery.Head{Generation: generation, Size: hello.Head.Size, Root: hello.Head.Root[:],
		Checkpoint: hello.Checkpoint}
	if hello.Proof != nil {
		h.Receipt, h.Leaf = hello.Proof.Receipt, hello.Proof.Leaf[:]
	}
	return g.prove(&h)
}

// peerHeads holds the two heads of a peer's log that our ledger keeps, and what verifies them.
type peerHeads struct {
	peer       hotline.Party
	logged     ledger.Head // of its newest tender or receipt in our log
	cosigned   ledger.Cosigned
	logKeys    []keys.Public
	convention hotline.ID
}

func (g *Heads) headsOf(peer hotline.Party) *peerHeads {
	x := &peerHeads{peer: peer}
	g.Store.View(func(s *ledger.State) {
		if p := s.Pair(peer); p != nil {
			x.logged = p.Head
		}
		x.cosigned, x.logKeys, x.convention = s.Cosigned(peer), s.LogKeys(peer), s.ConventionID()
	})
	return x
}

// addPeerHeadToHello adds to a hello the newest head of the peer's log that this node can prove. It
// returns false if there may be a newer head that this node cannot prove.
func (g *Heads) addPeerHeadToHello(peer hotline.Party, h *link.Hello) (isNewest bool) {
	x := g.headsOf(peer)
	if g.Store.Complete() != nil {
		return false
	}
	cosignedIsNewer := x.cosigned.Generation > x.logged.Generation ||
		x.cosigned.Generation == x.logged.Generation && x.cosigned.Size > x.logged.Size
	if cosignedIsNewer && x.addCosignedHead(h) {
		return true
	}
	return (x.logged.Size == 0 || g.addLoggedHead(x, h)) && !cosignedIsNewer
}

// WithOlderHead returns a hello with the other of the two heads that we hold of a peer's log, or
// nil if there is none to add. Show it to a peer with two histories: the newest head may be of the
// one that the peer has now, and then only the older one proves the fork to it.
func (g *Heads) WithOlderHead(peer hotline.Party, newest link.Hello) *link.Hello {
	x := g.headsOf(peer)
	if newest.Head == nil || x.logged.Generation != x.cosigned.Generation {
		return nil
	}

	h := newest
	h.Head, h.Proof, h.Checkpoint = nil, nil, nil
	if newest.Proof != nil {
		x.addCosignedHead(&h)
	} else {
		g.addLoggedHead(x, &h)
	}
	if h.Head == nil || *h.Head == *newest.Head {
		return nil
	}
	return &h
}

// addCosignedHead adds the checkpoint that we have cosigned, and reports whether it can be proven.
func (x *peerHeads) addCosignedHead(h *link.Hello) bool {
	generation, c, err := verifyCheckpoint(x.peer, x.cosigned.Note, x.logKeys)
	if err != nil {
		return false
	}
	h.Head = &hotline.PeerHead{Origin: tlog.Origin(string(x.peer), generation), Size: c.Size, Root: c.Root}
	h.Checkpoint = x.cosigned.Note
	return true
}

// addLoggedHead adds the head of the peer's tender or receipt, and reports whether it can be
// proven.
func (g *Heads) addLoggedHead(x *peerHeads, h *link.Hello) bool {
	raw, leaf, err := g.readPeerTenderOrReceipt(x.logged.Entry)
	if err != nil {
		g.Log.Warn("the newest head of a peer cannot be proven", "peer", x.peer, "entry", x.logged.Entry, "why", err)
		return false
	}
	root, err := verifyHead(raw, leaf, x.convention, x.logKeys)
	if err != nil {
		return false // signed with a log key that the ledger no longer remembers
	}
	h.Head = &hotline.PeerHead{Origin: tlog.Origin(string(x.peer), x.logged.Generation), Size: x.logged.Size, Root: root}
	h.Proof = &link.HeadProof{Leaf: leaf, Receipt: raw}
	return true
}

// verifyCheckpoint reads a checkpoint of p's log, signed with one of these keys.
func verifyCheckpoint(p hotline.Party, note []byte,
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

func verifyHead(signedHead []byte, leaf tlog.Hash, convention hotline.ID,
	logKeys []keys.Public) (root tlog.Hash, err error) {
	rc, err := hotline.ParseReceipt(signedHead)
	if err != nil {
		return root, err
	}
	err = hotline.Refuse(hotline.CodeUnknownKey, "no log key of %s is known", rc.Party)
	for _, key := range logKeys {
		if root, err = rc.Verify(leaf, convention, key); err == nil {
			return root, nil
		}
	}
	return root, err
}

// readPeerTenderOrReceipt reads a peer's tender or receipt from an entry of our log, and rebuilds
// the leaf of the peer's log that it proves.
func (g *Heads) readPeerTenderOrReceipt(entry uint64) (raw []byte, leaf tlog.Hash, err error) {
	_, content, err := store.ReadEntry(g.Store, entry)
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
		leaf, err = g.leafFromReceipt(c)
		return c.Receipt, leaf, err
	}
	return nil, leaf, hotline.Refuse(hotline.CodeNotFound, "entry %d holds neither tender nor receipt", entry)
}

// leafFromReceipt rebuilds the leaf that a peer's receipt proves.
func (g *Heads) leafFromReceipt(c *hotline.Receipted) (leaf tlog.Hash, err error) {
	rc, err := hotline.ParseReceipt(c.Receipt)
	if err != nil {
		return leaf, err
	}
	own, err := g.Store.Own(c.Index)
	if err != nil {
		return leaf, err
	}
	return leafOfReceipt(rc, own.Statement, own.Sender, c.Tender)
}

// leafOfReceipt rebuilds the receiver's leaf from its receipt and the delivery.
func leafOfReceipt(rc *hotline.Receipt, st *hotline.Statement, sender, tender []byte) (leaf tlog.Hash, err error) {
	if rc.Of == nil {
		return leaf, hotline.Refuse(hotline.CodeReceipt, "the receipt for %s is a tender", st.ID.Short())
	}
	b, err := hotline.ReceivedEntry(rc.Party, st, sender, tender, rc.Time, rc.Of.Salt, "", rc.Of.Marks, rc.Voters)
	return tlog.LeafHash(b), err
}
