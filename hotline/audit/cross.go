package audit

import (
	"fmt"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// proof is a place in another party's log, with that party's signature, found in this log.
type proof struct {
	Kind proofKind
	Own  uint64 // own entry that holds the signature
	// of the own entry; of a head in a statement: time of the sender's entry
	OwnTime    hotline.Time
	Statement  hotline.ID
	Party      hotline.Party // owner of the other log
	Generation uint64
	Index      uint64
	Time       hotline.Time // signed time of the other entry; of an anchor: time of the cosignature
	Sequence   uint64       // of a tender: the sequence towards this party
	Case       string       // PARTY/ID; "": no case, or a checkpoint
	Leaf, Root tlog.Hash    // Leaf is zero in a head and in an anchor
	// OwnUnproven and Unproven mean that no majority of clocks backed OwnTime, or Time.
	OwnUnproven, Unproven bool
	// of a head in a statement: its sender; of an anchor: the witness
	By hotline.Party
	// of a receipt: the own entry of the statement; of a head in a statement and of an anchor: the
	// sender's entry
	Stated   uint64
	Tendered tlog.Hash     // of a receipt: root of the tender under it
	What     hotline.Kind  // of a receipt: kind of the statement
	Rejected hotline.Code  // of a received statement: the code of its reject
	Seats    hotline.Seats // of an acknowledgement
}

type proofKind uint8

const (
	// a received statement with its tender, or an own tender for a tree that differs from the own
	// log
	tenderProof  proofKind = 1
	receiptProof proofKind = 2 // a receipt of an own statement
	headProof    proofKind = 3 // a checkpoint that the author of a statement knew
	// a checkpoint that this party cosigned, with the signature of its log
	witnessProof proofKind = 4
	anchorProof  proofKind = 5 // a cosignature in an anchor, of this log or of the sender's log
	// the own acknowledgement of a statement of this party; it names no place
	answerProof proofKind = 6
	shownEntry  proofKind = 7 // an entry that the export of this log shows; never kept
)

func (p *proof) log() logKey { return logKey{p.Party, p.Generation} }

// isHead reports whether the proof is a checkpoint, either named in a statement or cosigned.
func (p *proof) isHead() bool { return p.Kind == headProof || p.Kind == witnessProof }

// ofEntry reports whether the proof covers one entry with its leaf and time. A head and an anchor
// cover only a tree.
func (p *proof) ofEntry() bool { return p.Kind == tenderProof || p.Kind == receiptProof }

// keepProofs keeps the proofs that a verified entry holds about another log, and compares the two
// times.
func (j *judged) keepProofs(it *item) error {
	f := &it.facts
	if f.place == nil {
		switch c := it.content.(type) { // no worker could read the own entry before
		case *hotline.Received:
			j.exam.received(f, it.entry, c)
		case *hotline.Receipted:
			j.exam.receipted(f, it.index, it.entry, c)
		}
	}
	switch c := it.content.(type) {
	case *hotline.Witnessed:
		return j.keepWitnessed(it, c)
	case *hotline.Sent:
		if f.st == nil || f.st.Header.From != j.x.head.Party {
			// another party signed this content, so the entry proves neither time nor head
			return nil
		}
	}
	if err := j.keepHead(it); err != nil {
		return err
	}
	if err := j.keepAnchor(it); err != nil {
		return err
	}
	if f.place == nil {
		return j.keepAnswer(it)
	}
	p := j.proofOf(it)
	if c, ok := it.content.(*hotline.Received); ok {
		j.entitled(it, c)
	}
	proven := !p.Unproven && !p.OwnUnproven
	if p.Kind == receiptProof {
		if proven {
			j.contradicts(p.Statement, fact{f.proof.Party, f.proof.Index, f.proof.Time},
				fact{j.x.head.Party, p.Stated, f.sentTime})
		}
		if err := j.keepOwnTender(it); err != nil {
			return err
		}
	}
	if proven {
		j.contradicts(p.Statement, fact{j.x.head.Party, it.index, it.entry.Time}, fact{p.Party, p.Index, p.Time})
	}
	return j.proofs.add(&p)
}

// proofOf returns the proof of an entry in another log that a received or receipted entry holds.
func (j *judged) proofOf(it *item) proof {
	f := &it.facts
	p := proof{Own: it.index, OwnTime: it.entry.Time, Statement: f.proof.Statement, Party: f.place.party,
		Generation: f.place.generation, Index: f.place.index, Time: f.place.time, Leaf: f.place.leaf,
		Root: f.place.root}
	st := f.st
	if st == nil {
		st = f.own
	}
	p.Case = caseKey(st.InCase()) // the signed case; the entry's scope is only this log's claim
	switch c := it.content.(type) {
	case *hotline.Received:
		p.Kind, p.Sequence, p.Rejected = tenderProof, f.sender.Sent.SequenceFor(j.x.head.Party), c.Code
		p.OwnUnproven, p.Unproven = unproven(c.Marks), unproven(f.sender.Sent.Marks)
	case *hotline.Receipted:
		// A receipted entry has no mark: its time is unproven if it equals the last permitted time.
		p.Kind, p.Unproven = receiptProof, unproven(f.proof.Of.Marks)
		p.OwnUnproven = j.unproven(it)
		p.Stated, p.Tendered, p.What = f.proof.Of.Index, f.tendered, f.own.Header.Kind
	}
	return p
}

// keepOwnTender keeps a tender for the own statement if the tender belongs to another tree than
// this log's, and a log key of the own party signed it. Any log key counts, since the key may have
// changed. Without such a signature the tender proves nothing.
func (j *judged) keepOwnTender(it *item) error {
	f, t, self := &it.facts, it.entry.Parts.Tender, j.x.head.Party
	if t.Party != self || t.Generation != j.x.head.Generation || t.Index != f.proof.Of.Index ||
		f.tendered == (tlog.Hash{}) {
		return nil
	}
	k, err := j.marks.at(t.Index)
	if err != nil || k.root == f.tendered {
		return err
	}
	signed := func(d *hotline.SignedDirectory) bool { return t.VerifyRoot(f.tendered, j.x.convention, d.Log) == nil }
	if !slices.ContainsFunc(j.chain.directories[self], signed) {
		return nil
	}
	return j.proofs.add(&proof{Kind: tenderProof, Own: it.index, OwnTime: it.entry.Time,
		Statement: t.Statement, Party: self,
		Generation: t.Generation, Index: t.Index, Time: t.Time, Leaf: k.leaf, Root: f.tendered,
		Case: caseKey(f.own.InCase())})
}

// keepAnswer keeps an own acknowledgement for the comparison with the log of the statement's
// sender.
func (j *judged) keepAnswer(it *item) error {
	st := it.facts.st
	if _, ok := it.content.(*hotline.Sent); !ok || st == nil || st.Header.Kind != hotline.KindAcknowledgement {
		return nil
	}
	for _, to := range st.Header.To {
		if err := j.proofs.add(&proof{Kind: answerProof, Own: it.index, OwnTime: it.entry.Time,
			Statement: *st.Header.Re, Party: to, Seats: st.Header.Seats}); err != nil {
			return err
		}
	}
	return nil
}

// unproven reports whether the marks say that no majority of clocks backed the time.
func unproven(m hotline.Marks) bool { return m&hotline.MarkTimeUnproven != 0 }

// crossing compares the proofs of all logs with the logs.
type crossing struct {
	logs   []*judged
	report *Report
	list   listing           // observations of logs that were not given
	missed map[missed]uint64 // signatures of places that could not be judged
	forks  map[forkKey]*forkFound
	weave  *weave
	unseen *sorter[unseenPlace] // signed places of logs, or parts of logs, that were not given
	// heads in statements that their log cannot have had, and signatures that may prove the
	// contrary
	heads   *sorter[unseenPlace]
	closed  map[logKey]*closed
	forked  map[logKey]uint64 // lowest place at which two trees of a log differ
	order   order
	tenders *sorter[tendering]
	proofs  string // directory for proofs of forks; "": none are written
}

// newCrossing returns a crossing that writes proofs of forks to the directory proofs.
func newCrossing(r *Report, proofs string) *crossing {
	return &crossing{report: r, missed: map[missed]uint64{}, forks: map[forkKey]*forkFound{},
		closed: map[logKey]*closed{}, forked: map[logKey]uint64{}, order: newOrder(),
		unseen:  newSorter(r.dir, "unseen", compareUnseen),
		heads:   newSorter(r.dir, "heads", compareHeads),
		tenders: newSorter(r.dir, "tenders", compareTenderings), proofs: proofs}
}

func (c *crossing) close() {
	for _, j := range c.logs {
		j.close()
	}
}

// missed is the reason for unjudged places in one log that another log claims.
type missed struct {
	party      hotline.Party
	generation uint64
	// "": the places lie beyond the end of the export, whichever log claims them
	holder hotline.Party
}

// tell adds the limit that n such places set.
func (m missed) tell(r *Report, n uint64) {
	if m.holder == "" {
		r.limit(endsEarly, m.party, "%d places in the log of %s lie beyond the end of its export", n, m.party)
		return
	}
	r.limit(notGiven, m.party,
		"the log of %s (generation %d) was not given: %d signatures of it in the log of %s were verified by themselves, not against it",
		m.party, m.generation, n, m.holder)
}

// check judges the proofs of every log.
func (c *crossing) check() error {
	c.closings()
	for n, j := range c.logs {
		for p, err := range j.proofs.all() {
			if err != nil {
				return err
			}
			if err := c.proof(n, &p); err != nil {
				return err
			}
		}
	}
	if err := c.tellEarly(); err != nil {
		return err
	}
	if err := c.cosigned(); err != nil {
		return err
	}
	if err := c.versions(); err != nil {
		return err
	}
	if err := c.weave.finish(); err != nil {
		return err
	}
	if err := c.unseenPlaces(); err != nil {
		return err
	}
	c.tellOrder()
	if err := c.tellForks(); err != nil {
		// forks come first: other parties can cause many of the later observations, which must not
		// hide a fork
		return err
	}
	if err := c.tellClosings(); err != nil {
		return err
	}
	if err := c.tellHeads(); err != nil {
		return err
	}
	if err := c.tellRepeated(); err != nil {
		return err
	}
	c.tellClocks()
	c.views()
	for m, n := range c.missed {
		m.tell(c.report, n)
	}
	return nil
}

func (c *crossing) proof(holder int, p *proof) error {
	if p.Kind == answerProof {
		c.answered(c.logs[holder].x.head.Party, p)
		return nil
	}
	if err := c.knowledge(holder, p); err != nil {
		return err
	}
	if err := c.tendered(holder, p); err != nil {
		return err
	}
	c.closedBy(holder, p)
	found, seen := false, false
	for n, of := range c.logs {
		if of.x.head.Party != p.Party || of.x.head.Generation != p.Generation {
			continue
		}
		found = true
		if p.Index >= of.marks.size {
			if err := c.beyond(holder, p); err != nil {
				return err
			}
			continue
		}
		seen = true
		if err := c.against(holder, n, p); err != nil {
			return err
		}
	}
	if !found {
		c.missed[missed{p.Party, p.Generation, c.logs[holder].x.head.Party}]++
	}
	if !seen {
		if found {
			c.order.behind(holder, p)
			c.heldTooEarly(holder, p)
		}
		return c.unsee(holder, p)
	}
	return nil
}

// answered passes an acknowledgement to the sender's log, in case that log ends before the
// acknowledgement.
func (c *crossing) answered(by hotline.Party, p *proof) {
	for _, of := range c.logs {
		if of.x.head.Party == p.Party {
			of.teller.acknowledged(p.Statement, by, p.Seats, p.OwnTime)
		}
	}
}

// against compares one proof with one log.
func (c *crossing) against(holder, n int, p *proof) error {
	of, self := c.logs[n], c.logs[holder].x.head.Party
	k, err := of.marks.at(p.Index)
	if err != nil {
		return err
	}
	if k.root == p.Root {
		c.order.knows(holder, n, p)
		if err := c.sighting(holder, n, p, k); err != nil {
			return err
		}
	}
	switch {
	case p.isHead():
		return c.head(holder, n, p, k)
	case p.Kind == anchorProof:
		return c.anchor(holder, n, p, k)
	}
	if k.leaf != p.Leaf {
		code, what := TenderNotInLog, "tendered"
		if p.Kind == receiptProof {
			code, what = ReceiptNotInLog, "receipted"
		}
		of.observe(observe(code, p.Party, p.Index,
			fmt.Sprintf("%s signed that it %s statement %s in this place; another entry stands here (the signature is in entry %d of %s)",
				p.Party, what, p.Statement.Short(), p.Own, self)))
		if err := c.reused(of, self, p); err != nil {
			return err
		}
	}
	if k.leaf == p.Leaf && !k.shown && of.x.head.mustShow(self, p.Case) {
		of.observe(observe(NotShown, p.Party, p.Index,
			fmt.Sprintf("%s shows statement %s in this place as a hash: the export must show it in full, because it concerns the export's subject (entry %d of %s proves it)",
				p.Party, p.Statement.Short(), p.Own, self)))
	}
	if k.root != p.Root {
		if err := c.fork(holder, n, p); err != nil {
			return err
		}
	}
	c.named(of, self, p)
	if p.Kind == tenderProof && k.leaf == p.Leaf {
		of.teller.reached(p.Statement, self, p.OwnTime, p.Rejected)
	}
	return nil
}

// reused observes two statements with the same sequence number.
func (c *crossing) reused(of *judged, self hotline.Party, p *proof) error {
	s := of.sequences[self]
	if p.Kind != tenderProof || s == nil {
		return nil
	}
	if p.Sequence == 0 || p.Sequence > s.size {
		return nil
	}
	here, err := s.at(p.Sequence - 1)
	if err == nil && here.id != p.Statement {
		of.observe(observe(SequenceReused, p.Party, here.index,
			fmt.Sprintf("sequence %d to %s is statement %s here, and statement %s by the tender in entry %d of %s",
				p.Sequence, self, here.id.Short(), p.Statement.Short(), p.Own, self)))
	}
	return err
}
