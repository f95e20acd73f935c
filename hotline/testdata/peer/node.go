package main

import (
	"errors"
	"fmt"
	"io/fs"
	"log"
	"sync"
)

// A node is a party at work. One lock guards it, and is never held while waiting for the network.
// Its methods expect the lock to be held, unless they take it themselves.
type node struct {
	mu  sync.Mutex
	me  *identity
	log *merkleLog

	// These follow from the log, so a restart is a replay.
	documents
	lastTime int64
	held     map[hash]bool // documents
	accepted map[hash]*incoming
	windows  map[string]*window  // by the origin of the sender's log
	proven   map[string]int64    // by origin: largest tree of a tender or receipt
	owed     map[int64]*incoming // by index: waits for a statement of our group
	outbox   map[hash]*outgoing
	cases    map[caseMember]bool
	lines    map[string]*line

	witnessed map[string]witnessedHead // by origin; has a file of its own
	cosigned  string                   // our newest checkpoint with cosignatures
	behind    bool                     // CORE §7.5 rule 8
	unheard   map[string]bool          // parties that a restored node waits for (rule 9)
}

type caseMember struct {
	caseID
	member string
}

func openNode(me *identity) (*node, error) {
	l, err := openLog()
	if err != nil {
		return nil, err
	}
	n := &node{
		me: me, log: l, documents: documents{directories: map[string][]*directory{}},
		held: map[hash]bool{}, accepted: map[hash]*incoming{}, windows: map[string]*window{},
		proven: map[string]int64{}, owed: map[int64]*incoming{}, outbox: map[hash]*outgoing{},
		cases: map[caseMember]bool{}, lines: map[string]*line{},
		witnessed: map[string]witnessedHead{},
	}
	if err := load(witnessedFile, &n.witnessed); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for i := range l.size() {
		if err := n.apply(i); err != nil {
			return nil, fmt.Errorf("entry %d: %w", i, err)
		}
	}
	return n, nil
}

// clock never goes back behind the last entry (CORE §7.2).
func (n *node) clock() int64 { return max(now(), n.lastTime) }

func (n *node) newEntry(typ uint64, sc scope, content any) entry {
	h := entryHead{Time: n.clock(), Salt: [16]byte(random(16)), Scope: sc}
	return entry{Type: typ, entryHead: h, Content: encode(content)}
}

func (n *node) commit(e entry) error {
	if n.waiting() {
		return refusal("behind")
	}
	if n.behind {
		return refusal("behind")
	}
	if err := n.log.append(encode(e)); err != nil {
		log.Fatal(err) // The entry may be on disk or not: going on could fork the log.
	}
	return n.apply(n.log.size() - 1)
}

func (n *node) apply(index int64) error {
	var e entry
	if err := decode(n.log.entries[index], &e); err != nil {
		return err
	}
	n.lastTime = e.Time
	switch e.Type {
	case entrySent:
		return n.applySent(index, e)
	case entryReceived:
		return n.applyReceived(index, e)
	case entryReceipted:
		return n.applyReceipted(e)
	case entryDocument:
		return n.applyDocument(e)
	}
	return nil
}

func (n *node) applyDocument(e entry) error {
	var d document
	if err := decode(e.Content, &d); err != nil {
		return err
	}
	s, err := parseStatement(d.Statement)
	if err != nil {
		return err
	}
	n.held[s.id()] = true
	if s.Kind == kindDirectory && s.From != n.me.Party && n.lines[s.From] == nil {
		n.lines[s.From] = &line{party: s.From, offered: map[*statement]bool{}}
	}
	return n.add(s)
}

func (n *node) applySent(index int64, e entry) error {
	se := senderEntry{entryHead: e.entryHead}
	if err := decode(e.Content, &se.Sent); err != nil {
		return err
	}
	s, err := parseStatement(se.Sent.Statement)
	if err != nil || len(s.To) == 0 {
		return err
	}
	se.Sent.Statement = nil
	p, err := parseDelivery(delivery{s.raw, encode(se), n.prove(index, e.Time, s.id(), nil)})
	if err != nil {
		return err
	}
	l, out := n.lines[s.To[0]], &outgoing{parcel: p}
	l.sequence++
	l.queue = append(l.queue, out)
	n.outbox[s.id()] = out
	n.noteCase(s)
	switch s.Kind {
	case kindLineTest:
		l.lastTest = e.Time
	case kindAcknowledgement:
		n.accepted[s.Re].acknowledged = true
	case kindLineReply, kindReject, kindUnreadable:
		delete(n.owed, s.Cause-1)
	}
	return nil
}

func (n *node) applyReceived(index int64, e entry) error {
	var r received
	if err := decode(e.Content, &r); err != nil {
		return err
	}
	p, err := parseDelivery(r.delivery)
	if err != nil {
		return err
	}
	in := &incoming{parcel: p, index: index, logged: e.entryHead, code: r.Code}
	n.window(p).use(p.sequenceFor(n.me.Party), in)
	n.noteProof(p.tender)
	if in.code == "" {
		n.accepted[p.id()] = in
		n.noteCase(p.statement)
		in.content, in.unreadable = p.read(n.me.Sealing)
		if out := n.outbox[p.Re]; out != nil {
			out.rejected = out.rejected || p.Kind == kindReject
			out.acknowledged = out.acknowledged || p.Kind == kindAcknowledgement
		}
	}
	if in.callsFor() != 0 {
		n.owed[index] = in
	}
	return nil
}

func (n *node) applyReceipted(e entry) error {
	var r receipted
	if err := decode(e.Content, &r); err != nil {
		return err
	}
	receipt, err := parseProof(r.Receipt)
	if err != nil {
		return err
	}
	n.outbox[r.Statement].receiptedIn = receipt.Generation
	n.noteProof(receipt)
	return nil
}

func (n *node) noteProof(p *proof) {
	o := origin(p.Party, p.Generation)
	n.proven[o] = max(n.proven[o], p.Index+1)
}

func (n *node) noteCase(s *statement) {
	if c := s.inCase(); c != nil {
		for _, party := range s.To {
			n.cases[caseMember{*c, party}] = true
		}
	}
}

// mayUseCase holds for the opener of a case, and those addressed in it (CORE §6.9).
func (n *node) mayUseCase(s *statement) bool {
	return s.Case == nil || s.Case.Party == s.From || n.cases[caseMember{*s.Case, s.From}]
}
