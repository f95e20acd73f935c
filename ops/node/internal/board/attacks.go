package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/ledger"
)

// Limits of the cases that a desk is told to read for its list of attacks. That of one peer applies
// only if they do not all fit. The cases that we have opened with a request have a limit of their
// own, because a flood makes one for each state.
const (
	maxLiveCases      = 24
	maxLiveCasesOfOne = 8
	maxLiveRequests   = 128
)

// One call of LiveCases decrypts at most maxDoubtsAtOnce cases, each of at most maxDoubtSize
// statements. Other cases in doubt (see liveCases) stay listed, for desks to read.
const (
	maxDoubtsAtOnce = 32
	maxDoubtSize    = 64
)

// liveCases finds the remembered cases in which an attack may go on. A desk cannot: after a last
// reply, or a third state's report, no duty leads it to the case.
//
// It judges by the headers. If only the bodies can tell whether an attack has ended, the case is
// "in doubt": it is listed, and the desk reads the bodies. But that is so after every final report,
// and a month of closed cases would fill the list. So if a small case is listed for no other
// reason, the node reads its bodies once and decides itself.
type liveCases struct {
	size, filesSize uint64 // of the log at the last look, and when the files were read
	seen            map[hotline.CaseID]liveCase
	hasDoubts       bool // some of seen may be in doubt
	chosen          []hotline.CaseID
	more            uint64
}

// liveCase is the verdict on a case, with what it was drawn from.
type liveCase struct {
	id     hotline.CaseID
	newest uint64         // index of its newest statement
	file   *casefile.File // as cases has it, or nil

	peer       hotline.Party // of an attack that may go on; "" if there is none
	calm       bool          // all such attacks are, or had ended
	status     hotline.Status
	precedence hotline.Precedence
	batch      casefile.Batch // zero unless we have opened the case with a request
	doubt      *ledger.Case   // set if all those attacks had ended, and the case is still to be read
	place      int            // how many cases of the peer, or of the batch, come before it
}

// LiveCases returns the first cases in which an attack may go on, and counts the others.
func (b *Board) LiveCases() (ids []hotline.CaseID, more uint64) {
	b.reading.Lock()
	defer b.reading.Unlock()
	var self hotline.Party
	var changed bool
	b.Store.View(func(s *ledger.State) { self, changed = s.Self(), b.live.update(s, &b.cases) })
	if b.live.settleDoubts(&b.cases, self) || changed {
		b.live.choose()
	}
	return b.live.chosen, b.live.more
}

// update judges the cases that have changed. It returns false if nothing is new since its last run.
func (l *liveCases) update(s *ledger.State, read *cases) bool {
	if l.size == s.Size() && l.filesSize == read.size {
		return false
	}
	seen := make(map[hotline.CaseID]liveCase, len(l.seen))
	for _, k := range s.Cases() {
		if len(k.Known) == 0 {
			continue
		}
		c, file := l.seen[k.ID], read.files[k.ID]
		if c.newest != k.Known[len(k.Known)-1].Index || c.file != file {
			c = judgeCase(k, file, s.Self())
		}
		seen[k.ID] = c
	}
	l.size, l.filesSize, l.seen = s.Size(), read.size, seen
	l.hasDoubts = true
	return true
}

// settleDoubts reads some of the cases in doubt, and reports whether there were any.
func (l *liveCases) settleDoubts(read *cases, self hotline.Party) bool {
	if !l.hasDoubts {
		return false
	}
	settled := 0
	for id, c := range l.seen {
		if c.doubt == nil || settled == maxDoubtsAtOnce {
			continue
		}
		if file, err := read.wholeFile(c.doubt); err == nil { // or else the desk tries
			c.judge(file, self)
		}
		c.doubt = nil
		l.seen[id] = c
		settled++
	}
	l.hasDoubts = settled == maxDoubtsAtOnce
	return settled > 0
}

// choose puts our own requests last, because an older desk reads only the first maxLiveCases.
func (l *liveCases) choose() {
	var others, requests []liveCase
	for _, c := range l.seen {
		switch {
		case c.peer == "":
		case c.batch == casefile.Batch{}:
			others = append(others, c)
		default:
			requests = append(requests, c)
		}
	}
	takeTurns(requests, func(c *liveCase) casefile.Batch { return c.batch })
	l.chosen = append(chooseFairly(others), firstIDs(requests, maxLiveRequests)...)
	l.more = uint64(len(others) + len(requests) - len(l.chosen))
}

// judgeCase uses what the ledger remembers of a case, unless file has all its statements.
func judgeCase(k *ledger.Case, file *casefile.File, self hotline.Party) liveCase {
	c := liveCase{id: k.ID, newest: k.Known[len(k.Known)-1].Index, file: file, status: k.Status}
	if file == nil || len(file.Statements) != len(k.Known) {
		var list []casefile.Statement
		for _, y := range remembered(k.Known, self) {
			list = append(list, describe(&y, k.Status))
		}
		file = casefile.New(k.ID, list)
	}
	if goesOn := c.judge(file, self); !goesOn && c.peer != "" && len(k.Known) <= maxDoubtSize {
		c.doubt = &ledger.Case{ID: k.ID, Status: k.Status, Known: remembered(k.Known, self)}
	}
	return c
}

// judge sets the verdict from the statements of the case, and reports whether they show an attack
// that goes on.
func (c *liveCase) judge(file *casefile.File, self hotline.Party) (goesOn bool) {
	c.peer, c.calm, c.precedence = "", true, hotline.Routine
	c.batch = file.Batch(self)
	// The ledger forgets a case when silence has ended its attacks.
	for _, a := range file.AttacksFor(casefile.Viewpoint{Self: self}, true) {
		if a.GoesOn() || a.MayResume {
			c.peer = cmp.Or(c.peer, a.Peer(self))
			c.calm = c.calm && (a.MayResume || a.IsCalmFor(self))
			c.precedence = min(c.precedence, a.Urgency, a.Last.Precedence)
			goesOn = goesOn || a.GoesOn()
		}
	}
	return goesOn
}

// chooseFairly returns the most urgent cases of each peer, so that one cannot push out another's.
func chooseFairly(live []liveCase) []hotline.CaseID {
	takeTurns(live, func(c *liveCase) hotline.Party { return c.peer })
	if len(live) > maxLiveCases {
		live = slices.DeleteFunc(live, func(c liveCase) bool { return c.place >= maxLiveCasesOfOne })
	}
	return firstIDs(live, maxLiveCases)
}

// takeTurns sorts cases so that the most urgent one of each group comes before any group's second.
// Real cases come before all others.
func takeTurns[K comparable](live []liveCase, groupOf func(*liveCase) K) {
	calmLast := map[bool]int{true: 1}
	slices.SortFunc(live, func(a, b liveCase) int {
		return cmp.Or(cmp.Compare(a.status, b.status), calmLast[a.calm]-calmLast[b.calm],
			cmp.Compare(a.precedence, b.precedence), cmp.Compare(b.newest, a.newest))
	})
	before := map[K]int{}
	for n := range live {
		group := groupOf(&live[n])
		live[n].place = before[group]
		before[group]++
	}
	slices.SortStableFunc(live, func(a, b liveCase) int { return cmp.Or(cmp.Compare(a.status, b.status), a.place-b.place) })
}

func firstIDs(live []liveCase, limit int) (ids []hotline.CaseID) {
	for _, c := range live[:min(len(live), limit)] {
		ids = append(ids, c.id)
	}
	return ids
}
