package node

import (
	"fmt"
	"sync/atomic"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/keyring"
)

// prover signs the proofs about our log: tenders, receipts and checkpoints.
//
// Each statement gets its own tender and receipt. One proof for many statements would be faster,
// but would need a new format between parties.
type prover struct {
	store   *store.Store
	maySign func() error // may wait for guard.holdLimit
	keys    *keyring.Keyring
	fatal   func(error)

	// tenders holds the latest tenders of statements with several addressees, by index modulo its
	// length. Otherwise such a statement would be read, hashed and signed once for each of them.
	tenders [keptTenders]atomic.Pointer[keptTender]
}

const keptTenders = 64

type keptTender struct {
	index    uint64
	delivery hotline.Delivery
}

// checkCanSign returns an error if this node may not sign, or lacks part of its log.
func (pr *prover) checkCanSign() error {
	if err := pr.maySign(); err != nil {
		return err
	}
	if err := pr.store.Complete(); err != nil {
		return hotline.Refuse(hotline.CodeBusy, "%v", err)
	}
	return nil
}

// proof is a log entry with its inclusion proof, and the context needed to sign a tender or receipt
// for it.
type proof struct {
	*store.Leaf
	convention hotline.ID
}

func (pr *prover) inclusionProof(i uint64) (*proof, error) {
	if err := pr.checkCanSign(); err != nil {
		return nil, err
	}
	leaf, err := pr.store.Leaf(i)
	if err != nil {
		return nil, err
	}
	p := &proof{Leaf: leaf}
	pr.store.View(func(s *ledger.State) { p.convention = s.ConventionID() })
	return p, nil
}

// signTender returns our statement at entry i with a tender, the signed proof that it is in our
// log. Each call returns the same bytes.
func (pr *prover) signTender(i uint64) (*hotline.Delivery, error) {
	slot := &pr.tenders[i%keptTenders]
	if kept := slot.Load(); kept != nil && kept.index == i && pr.checkCanSign() == nil {
		return new(kept.delivery), nil
	}
	p, err := pr.inclusionProof(i)
	if err != nil {
		return nil, err
	}
	sent, ok := p.Content.(*hotline.Sent)
	if !ok {
		return nil, hotline.Refuse(hotline.CodeNotFound, "entry %d is not a statement of ours", i)
	}
	st, err := p.Carried.ParseStatement()
	if err != nil {
		return nil, err
	}
	c := pr.store.TenderClaims(i, p.Entry, sent, st.ID)
	tender, err := hotline.SignReceipt(c, p.convention, p.Root, p.Path, pr.keys.TenderKey(sent.Directory))
	if err != nil {
		return nil, err
	}
	d := hotline.Delivery{Statement: sent.Statement, Tender: tender,
		Sender: hotline.MustMarshal(hotline.SenderEntryOf(p.Entry, sent))}
	if len(sent.Sequences) > 1 {
		slot.Store(&keptTender{i, d})
	}
	return &d, nil
}

// signReceipt returns the signed proof that entry i holds a statement that we accepted from a peer.
// Each call returns the same bytes until the log key is replaced.
func (pr *prover) signReceipt(i uint64) ([]byte, error) {
	p, err := pr.inclusionProof(i)
	if err != nil {
		return nil, err
	}
	rec, ok := p.Content.(*hotline.Received)
	if !ok || rec.Code != "" {
		return nil, hotline.Refuse(hotline.CodeNotFound, "entry %d is no accepted statement of a peer", i)
	}
	st, err := p.Carried.ParseStatement()
	if err != nil {
		return nil, err
	}
	c, err := pr.store.ReceiptClaims(i, p.Entry, rec, st, p.Carried)
	if err != nil {
		return nil, err
	}
	return hotline.SignReceipt(c, p.convention, p.Root, p.Path, pr.keys.LogKey())
}

// signCheckpoint signs the current size and root hash of this node's log.
func (pr *prover) signCheckpoint() (c tlog.Checkpoint, note []byte, err error) {
	if err := pr.checkCanSign(); err != nil {
		return c, nil, err
	}
	pr.store.View(func(s *ledger.State) {
		c = tlog.Checkpoint{Origin: tlog.Origin(string(s.Self()), s.Generation()), Size: s.Size(), Root: s.Root()}
	})
	if err := pr.checkRootOnDisk(c.Size, c.Root); err != nil {
		return c, nil, err
	}
	note, err = tlog.SignCheckpoint(c, pr.keys.LogKey())
	return c, note, err
}

// checkRootOnDisk verifies that the log files have the root hash that the in-memory state is about
// to sign.
func (pr *prover) checkRootOnDisk(size uint64, root tlog.Hash) error {
	files, err := pr.store.RootAt(size)
	if err == nil && files != root {
		err = fmt.Errorf("files and state disagree on the root of size %d; restore this node from its group", size)
		pr.fatal(err) // with wrong files, the node could not prove what it signs
	}
	if err != nil {
		return hotline.Refuse(hotline.CodeInternal, "the root of size %d is not signed: %v", size, err)
	}
	return nil
}
