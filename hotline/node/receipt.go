package node

import (
	"fmt"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// proof is the entry that a tender or receipt signs, with the terms of the signature.
type proof struct {
	*store.Leaf
	generation uint64
	convention hotline.ID
	self       hotline.Party
}

func (n *Node) proofOf(i uint64) (*proof, error) {
	if err := n.maySign(); err != nil {
		return nil, err
	}
	if err := n.store.Complete(); err != nil {
		return nil, hotline.Refuse(hotline.CodeBusy, "%v", err)
	}
	leaf, err := n.store.Leaf(i)
	if err != nil {
		return nil, err
	}
	p := &proof{Leaf: leaf}
	n.store.View(func(s *ledger.State) {
		p.generation, p.convention, p.self = s.Generation(), s.ConventionID(), s.Self()
	})
	return p, nil
}

// tenderFor signs that entry i holds an own statement. Each call returns the same bytes.
func (n *Node) tenderFor(i uint64) (d *parcel, err error) {
	p, err := n.proofOf(i)
	if err != nil {
		return nil, err
	}
	sent, ok := p.Content.(*hotline.Sent)
	if !ok {
		return nil, hotline.Refuse(hotline.CodeNotFound, "entry %d is no own statement", i)
	}
	st, err := p.Carried.ParseStatement()
	if err != nil {
		return nil, err
	}
	c := hotline.Claims{Party: p.self, Generation: p.generation, Statement: st.ID, Index: i,
		Time: p.Entry.Time, Voters: sent.Voters}
	tender, err := hotline.SignReceipt(c, p.convention, p.Root, p.Path, n.tenderKey(sent.Directory))
	if err != nil {
		return nil, err
	}
	return &parcel{statement: sent.Statement, sender: hotline.MustMarshal(hotline.SenderEntryOf(p.Entry, sent)),
		tender: tender}, nil
}

type parcel struct{ statement, sender, tender []byte }

// receiptFor signs that entry i holds an accepted statement of a peer. Each call returns the
// same bytes until the log key is replaced.
func (n *Node) receiptFor(i uint64) ([]byte, error) {
	p, err := n.proofOf(i)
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
	sender, err := p.Carried.ParseSender()
	if err != nil {
		return nil, err
	}
	tender, err := p.Carried.ParseTender()
	if err != nil {
		return nil, err
	}
	c := hotline.Claims{Party: p.self, Generation: p.generation, Statement: st.ID, Index: i,
		Time: p.Entry.Time, Voters: rec.Voters,
		Of: &hotline.Of{Party: st.Header.From, Generation: tender.Generation, Index: tender.Index,
			Sequence: sender.Sent.SequenceFor(p.self), Salt: p.Entry.Salt, Marks: rec.Marks}}
	return hotline.SignReceipt(c, p.convention, p.Root, p.Path, n.logKey())
}

// checkpoint signs the head of the log on this node.
func (n *Node) checkpoint() (c tlog.Checkpoint, note []byte, err error) {
	if err := n.maySign(); err != nil {
		return c, nil, err
	}
	if err := n.store.Complete(); err != nil {
		return c, nil, hotline.Refuse(hotline.CodeBusy, "%v", err)
	}
	n.store.View(func(s *ledger.State) {
		c = tlog.Checkpoint{Origin: tlog.Origin(string(s.Self()), s.Generation()), Size: s.Size(), Root: s.Root()}
	})
	if err := n.agree(c.Size, c.Root); err != nil {
		return c, nil, err
	}
	note, err = tlog.SignCheckpoint(c, n.logKey())
	return c, note, err
}

// agree returns an error unless the files have the root of the state, which is signed next.
func (n *Node) agree(size uint64, root tlog.Hash) error {
	files, err := n.store.RootAt(size)
	if err == nil && files != root {
		err = fmt.Errorf("files and state disagree on the root of size %d; restore this node from its group", size)
		n.fatal(err) // the process must stop: it could not prove its signatures
	}
	if err != nil {
		return hotline.Refuse(hotline.CodeInternal, "the root of size %d is not signed: %v", size, err)
	}
	return nil
}
