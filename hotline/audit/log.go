package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// judged is one log during the audit. One goroutine uses it; workers call only again.
type judged struct {
	x      *export
	exam   *examiner
	replay *ledger.Replay
	chain  *chain
	tree   tlog.Frontier

	marks     *array[mark]
	sequences map[hotline.Party]*array[sequenced]
	proofs    *spool[proof]
	teller    *teller
	docket    *docket
	sides     *sorter[side]                   // nil: Options.Cross is not set
	archives  map[hotline.Party]*shownArchive // of parties without a log
	log       Log

	cosignatures []cosignature // of the cosigned checkpoint
	// by party: the latest entry of its log that an entry of this log proves under a cosignature
	words map[hotline.Party]fact
	// cosignatures in anchors with a time before that of the last entry under them
	earlies map[earlyCosignature]bool
	latest  fact // the shown entry with the latest proven time

	observations []Observation
	clocks       []Observation // observations of contradicting times, not told yet
	clockList    listing       // of clocks
	list         listing
	more         map[Class]uint64
	lapses       map[lapse]int   // index of the observation of an open overdue duty
	reasoned     map[uint64]bool // "overdue" entries that have an observation with a reason
	overdues     overdues
	notJudged    []string
	limits       []limit        // of the same texts
	stopped      bool           // the replay has found a difference
	unopened     hotline.CaseID // an own case without the entry that opens it; zero: none
	unjudged     uint64
	voices       []voice
	asked        map[hotline.ID]bool // the questions among the voices
	known        map[author]bool     // keys in the state; cleared by each document
	statuses     statuses
	concerned    map[hotline.Party]bool // parties that a case export concerns
	earlier      []*judged              // exports of the same log that were read before
	tmp          string
}

// author is a key that a party uses.
type author struct {
	party hotline.Party
	key   keys.ID
}

// lapse identifies a duty.
type lapse struct {
	duty    hotline.Duty
	subject hotline.ID
	peer    hotline.Party
	seat    hotline.Seats // that owes the duty, or that is awaited; 0: the party as a whole
}

func newJudged(x *export, tmp string, rows *docketRows, others shown) *judged {
	h := x.head
	j := &judged{x: x, replay: ledger.NewReplay(h.part()), chain: newChain(h.Party),
		sequences: map[hotline.Party]*array[sequenced]{},
		more:      map[Class]uint64{}, lapses: map[lapse]int{}, reasoned: map[uint64]bool{},
		overdues: overdues{owed: map[lapse]bool{}}, known: map[author]bool{}, concerned: map[hotline.Party]bool{},
		tmp: tmp,
		log: Log{Dir: x.dir, Kind: h.Kind, Party: h.Party, With: h.With, Case: h.Case, Generation: h.Generation,
			Size: h.Size}}
	j.docket = newDocket(&x.head, rows)
	j.exam = &examiner{generation: h.Generation, convention: x.convention, ring: newRing(),
		sent: sentCache{at: map[uint64]*own{}}, again: j.again}
	j.marks, j.proofs, j.teller = newMarks(tmp), newSpool[proof](tmp, "proofs"), newTeller(j.chain, &h, tmp, others)
	return j
}

// again reads an own entry a second time and returns an error if its bytes differ from the first
// reading.
func (j *judged) again(index uint64) ([]byte, error) {
	k, err := j.marks.at(index)
	if err != nil {
		return nil, err
	}
	if !k.shown {
		return nil, fmt.Errorf("entry %d is not shown", index)
	}
	raw, err := j.x.src.entry(index, k.offset)
	if err != nil {
		return nil, err
	}
	if tlog.LeafHash(raw) != k.leaf {
		return nil, fmt.Errorf("entry %d changed while it was read", index)
	}
	return raw, nil
}

// read judges the log alone, before it is compared with others.
func (j *judged) read(ctx context.Context, workers int, progress func()) error {
	err := run(ctx, j.x.src, j.exam, workers, func(it *item) error {
		progress()
		return j.take(it)
	})
	if err != nil {
		return err
	}
	if err := j.checkHead(); err != nil {
		return err
	}
	if !j.stopped {
		if err := j.replay.End(); err != nil {
			j.differs(j.x.head.Size-1, err, nil)
		}
	}
	err = j.end()
	j.exam, j.replay = nil, nil // the rest of the audit needs neither
	return err
}

// checkHead verifies the chain from the convention's root keys over the own directory and the log
// key to the checkpoint, and compares its root with the entries.
func (j *judged) checkHead() error {
	x := j.x
	d := j.chain.newest(x.head.Party)
	if d == nil {
		return unusable(x.dir, FileCheckpoint,
			"cannot be verified: the log holds no directory of %s proven by a convention", x.head.Party)
	}
	c, err := tlog.ParseCheckpoint(x.checkpoint, x.claimed.Origin, d.Log)
	if err != nil {
		return unusable(x.dir, FileCheckpoint, "%v", err)
	}
	if id := j.chain.conventions[0].ID; id != x.convention {
		return unusable(x.dir, FileHead, "names convention %s; the log holds %s", x.convention, id)
	}
	if c.Root != j.tree.Root() || c.Size != j.tree.Size {
		return unusable(x.dir, FileCheckpoint, "the entries do not lead to its root: one of the files was changed")
	}
	j.log.Root = hex.EncodeToString(c.Root[:])
	return j.checkWitnesses()
}

// take judges one leaf. A fault of the log becomes an observation; an error stops the audit.
func (j *judged) take(it *item) error {
	k, err := j.addMark(it)
	if err != nil {
		return err
	}
	if it.raw == nil {
		return j.hidden(it.index)
	}
	j.log.Shown++
	if it.err != nil {
		j.observe(observe(EntryMalformed, j.x.head.Party, it.index, "the entry cannot be read: "+it.err.Error()))
		j.stop(it.index)
		return nil
	}
	if it.index == 0 {
		if err := j.genesis(it); err != nil {
			return err
		}
	}
	j.span(it.entry.Time)
	j.noteConcerned(it)
	j.opens(it)
	verified := j.decide(it)
	if d, ok := it.content.(*hotline.Document); ok {
		j.addDocument(it.index, d)
	}
	if verified {
		if err := j.gather(it); err != nil {
			return err
		}
	}
	j.lapsed(it, verified)
	if err := j.follow(it, verified); err != nil {
		return err
	}
	if j.sides != nil {
		if err := j.keepSides(it, verified); err != nil {
			return err
		}
	}
	told, err := j.toldBefore(it.index, k)
	if err != nil {
		return err
	}
	return j.teller.tell(it, j.statusOf(it), verified, told)
}

// addMark adds the leaf to the tree, and returns its new mark.
func (j *judged) addMark(it *item) (mark, error) {
	j.tree.Append(it.hash)
	k := mark{leaf: it.hash, root: j.tree.Root(), offset: it.offset, shown: it.raw != nil}
	if it.entry != nil {
		k.time, k.unproven = it.entry.Time, j.unproven(it)
		if !k.unproven && k.time > j.latest.time {
			j.latest = fact{j.x.head.Party, it.index, k.time}
		}
	}
	return k, j.marks.add(k)
}

// noteConcerned adds the parties of an entry to the parties that a case export concerns.
func (j *judged) noteConcerned(it *item) {
	if j.x.head.Kind != Case || it.entry.Scope.Case == nil {
		return
	}
	for _, p := range concerns(it.entry, it.facts.st) {
		j.concerned[p] = true
	}
}

// addDocument adds a document to the chain. The replay refuses a document that does not prove
// itself; a stopped replay leaves this check to the chain.
func (j *judged) addDocument(index uint64, d *hotline.Document) {
	clear(j.known)
	if err := j.chain.add(d.Raw); err != nil && j.stopped {
		j.observe(observe(SignatureInvalid, j.x.head.Party, index, "the document does not prove itself: "+err.Error()))
	}
}

// gather keeps the facts of a verified entry for the comparison with other logs and archives, and
// for the counts of questions.
func (j *judged) gather(it *item) error {
	if err := j.number(it); err != nil {
		return err
	}
	j.missing(it)
	j.listen(it)
	return j.keepProofs(it)
}

// toldBefore reports whether another export of this log, read before, shows the entry in the same
// history (SPEC §10.5 rule 6).
func (j *judged) toldBefore(index uint64, k mark) (bool, error) {
	for _, e := range j.earlier {
		if index >= e.marks.size {
			continue
		}
		if m, err := e.marks.at(index); err != nil || m.shown && m.root == k.root {
			return err == nil, err
		}
	}
	return false, nil
}

// unproven reports whether no majority of clocks backed the time of an entry. The entry's mark says
// so; an entry without marks is unproven if its time is the last permitted one (SPEC §6.1). After a
// difference the last permitted time is unknown, and every time without a mark counts as unproven.
func (j *judged) unproven(it *item) bool {
	switch c := it.content.(type) {
	case *hotline.Sent:
		return unproven(c.Marks)
	case *hotline.Received:
		return unproven(c.Marks)
	case *hotline.Brought:
		return unproven(c.Marks)
	}
	return j.stopped || it.index > 0 && j.replay.State().AtLimit(it.entry.Time)
}

// statusOf returns the status of the statement, duty or case that an entry concerns, or 0.
func (j *judged) statusOf(it *item) hotline.Status {
	if st := it.facts.st; st != nil {
		j.statuses.keep(st.ID, st.Header.Status)
		return st.Header.Status
	}
	if s := j.statuses.of(it); s != 0 || j.stopped {
		return s
	}
	if in := it.entry.Scope.Case; in != nil {
		if k := j.replay.State().Case(*in); k != nil {
			return k.Status
		}
	}
	return 0
}

func (j *judged) span(t hotline.Time) {
	if j.log.First == 0 {
		j.log.First = t
	}
	j.log.Last = t
}

func (j *judged) hidden(index uint64) error {
	if index == 0 {
		return unusable(j.x.dir, j.x.head.leaves(), "the genesis is not shown")
	}
	if j.stopped {
		return nil
	}
	if err := j.replay.Skip(index + 1); err != nil {
		j.observe(observe(NotShown, j.x.head.Party, index, err.Error()))
		j.stop(index)
	}
	return nil
}

func (j *judged) genesis(it *item) error {
	g, ok := it.content.(*hotline.Genesis)
	h := j.x.head
	if !ok {
		return unusable(j.x.dir, "", "entry 0 is no genesis")
	}
	if g.Party != h.Party || g.Generation != h.Generation || g.Convention != j.x.convention {
		return unusable(j.x.dir, FileHead, "names %s, generation %d, convention %s; the genesis %s, %d, %s",
			h.Party, h.Generation, h.Convention, g.Party, g.Generation, g.Convention)
	}
	return nil
}

// decide makes the entry's decision again, or after a difference only checks its signatures. It
// returns true if the signatures are valid.
func (j *judged) decide(it *item) bool {
	if j.stopped {
		j.unjudged++
		return j.verifyAlone(it)
	}
	if j.jumps(it) {
		return j.verifyAlone(it)
	}
	var refused error
	verified := false
	err := j.replay.Feed(it.index, it.entry, it.content, func(c *ledger.Command) error {
		if it.facts.st != nil {
			c.TakeStatement(it.facts.st)
		}
		verified = it.facts.verified && j.holds(&it.facts)
		if verified {
			return nil
		}
		refused = j.replay.State().Verify(c, j.exam.ownBefore(it.index))
		verified = refused == nil
		return refused
	})
	if err != nil {
		j.differs(it.index, err, refused)
		return verified || (refused == nil && j.verifyAlone(it))
	}
	j.log.Decided++
	return verified
}

func (j *judged) verifyAlone(it *item) bool {
	err := j.chain.verify(j.exam, it)
	if err == nil {
		return true
	}
	if hotline.CodeOf(err) != hotline.CodeNeed {
		j.observe(observe(codeOfRefusal(err), j.x.head.Party, it.index, err.Error()))
	}
	return false
}

// holds reports whether the state would verify the entry with the same keys as the worker did.
func (j *judged) holds(f *facts) bool {
	s := j.replay.State()
	if f.st != nil {
		for _, id := range f.st.Header.Authors[:f.st.Signed] {
			a := author{f.st.Header.From, id}
			if j.known[a] {
				continue
			}
			if _, ok := s.Key(a.party, a.key); !ok {
				return false
			}
			j.known[a] = true
		}
	}
	switch {
	case f.sender != nil:
		d := s.DirectoryNumber(f.st.Header.From, f.sender.Sent.Directory)
		return d != nil && d.Log == f.log && d.Generation == f.proof.Generation
	case f.proof != nil:
		return s.SignsLog(f.proof.Party, f.proof.Generation, f.log)
	}
	return true
}

// jumps observes a gap in the sequence numbers of a pair export: an own statement is missing that
// the export must show.
func (j *judged) jumps(it *item) bool {
	sent, ok := it.content.(*hotline.Sent)
	if !ok || j.x.head.Kind != Pair {
		return false
	}
	n, last := sent.SequenceFor(j.x.head.With), uint64(0)
	if s := j.sequences[j.x.head.With]; s != nil {
		last = s.size
	}
	if n <= last+1 {
		return false
	}
	j.observe(observe(NotShown, j.x.head.Party, it.index,
		fmt.Sprintf("the sequence to %s is %d after %d: the export does not show the statements between them",
			j.x.head.With, n, last)))
	j.stop(it.index)
	return true
}

// number keeps the statement of each sequence number. Only parties of a convention get a file, so a
// log cannot cause any number of files.
func (j *judged) number(it *item) error {
	sent, ok := it.content.(*hotline.Sent)
	if !ok || it.facts.st == nil {
		return nil
	}
	for _, q := range sent.Sequences {
		if !j.chain.member(q.To) {
			continue
		}
		s := j.sequences[q.To]
		if s == nil {
			s = newSequences(j.tmp)
			j.sequences[q.To] = s
		}
		if q.N != s.size+1 {
			continue
		}
		if err := s.add(sequenced{it.facts.st.ID, it.index}); err != nil {
			return err
		}
	}
	return nil
}

// differs observes a difference, and stops the replay.
func (j *judged) differs(index uint64, err, refused error) {
	var d *ledger.Difference
	text := err.Error()
	if errors.As(err, &d) {
		index, text = d.Index, d.Text
	} else {
		d = &ledger.Difference{Index: index}
	}
	j.observe(observe(codeOfDifference(d, refused), j.x.head.Party, index, text))
	j.stop(index)
}

func (j *judged) stop(index uint64) {
	if !j.stopped {
		j.stopped = true
		j.note(undecided, "the decisions of %s after entry %d were not made again: after a difference there is nothing to compare with; signatures, tree and proofs were checked",
			j.x.head.Party, index)
	}
}

// observe adds an observation to the list. Each class has its own bound, so many lapses do not hide
// a fork.
func (j *judged) observe(o Observation) {
	if !j.list.takes(&o) {
		j.more[o.Class]++
		return
	}
	j.observations = append(j.observations, o)
}

// follow passes the entry to the docket, with the changes of duties while decisions are made again.
func (j *judged) follow(it *item, verified bool) error {
	if j.stopped {
		return j.docket.take(it, verified, nil)
	}
	return j.docket.take(it, verified, j.replay.DutyChanges())
}

func (j *judged) end() error {
	j.closeLapses()
	if err := j.docket.end(j.stopped); err != nil {
		return err
	}
	j.log.Rungs = j.teller.rungs()
	switch h := &j.x.head; {
	case h.Kind == Case:
		j.note(showsPart, "%s shows the %d entries of %d that concern case %s%s: other cases and the lines are not shown, and neither is whether an entry of this case is hidden among them from which nothing shown had to follow",
			h.Party, j.log.Shown, j.log.Size, shortCase(h.Case), toWhom(h.With))
	case h.Kind == Pair:
		j.note(showsPart, "%s shows %s the %d entries of %d that concern both: entries of other parties are not shown, and neither is whether one that concerns both is hidden among them",
			j.x.head.Party, j.x.head.With, j.log.Shown, j.log.Size)
	}
	return nil
}

// toWhom returns the words for the only other party that sees a case, "" for none.
func toWhom(with hotline.Party) string {
	if with == "" {
		return ""
	}
	return " and " + string(with)
}

// close closes the temporary files. Files of the report stay readable.
func (j *judged) close() {
	j.marks.close()
	for _, s := range []interface{ finish() error }{j.proofs, j.teller.events, j.teller.rows,
		j.teller.ladder.rungs, j.teller.lines.tests} {
		_ = s.finish() // the reader of the file reports the error
	}
	for _, s := range j.sequences {
		s.close()
	}
}
