package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/ledger"
)

// Limits of the cases that a desk is told to read for its list of attacks. That of one peer applies
// only if they do not all fit.
const (
	maxLiveCases      = 24
	maxLiveCasesOfOne = 8
)

// liveCases finds the remembered cases in which an attack may go on. A desk cannot: after a last
// reply, or a third state's report, no duty leads it to the case.
//
// It opens no body of its own accord. Bodies can show that an attack has ended or resumed, so it
// names a case in doubt, and the desk reads them.
type liveCases struct {
	size, filesSize uint64 // of the log at the last look, and when the files were read
	seen            map[hotline.CaseID]liveCase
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
	place      int // how many cases of the peer come before it
}

// LiveCases returns the first cases in which an attack may go on, and counts the others.
func (b *Board) LiveCases() (ids []hotline.CaseID, more uint64) {
	b.reading.Lock()
	defer b.reading.Unlock()
	b.Store.View(func(s *ledger.State) { b.live.update(s, &b.cases) })
	return b.live.chosen, b.live.more
}

func (l *liveCases) update(s *ledger.State, read *cases) {
	if l.size == s.Size() && l.filesSize == read.size {
		return
	}
	var live []liveCase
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
		if c.peer != "" {
			live = append(live, c)
		}
	}
	l.size, l.filesSize, l.seen = s.Size(), read.size, seen
	l.chosen = chooseFairly(live)
	l.more = uint64(len(live) - len(l.chosen))
}

// judgeCase uses what the ledger remembers of a case, unless file has all its statements.
func judgeCase(k *ledger.Case, file *casefile.File, self hotline.Party) liveCase {
	c := liveCase{id: k.ID, newest: k.Known[len(k.Known)-1].Index, file: file, calm: true, status: k.Status,
		precedence: hotline.Routine}
	if file == nil || len(file.Statements) != len(k.Known) {
		var list []casefile.Statement
		for _, y := range remembered(k.Known, self) {
			list = append(list, describe(&y, k.Status))
		}
		file = casefile.New(k.ID, list)
	}
	// The ledger forgets a case when silence has ended its attacks.
	for _, a := range file.AttacksFor(casefile.Viewpoint{Self: self}, true) {
		if a.GoesOn() || a.MayResume {
			c.peer = cmp.Or(c.peer, a.Peer(self))
			c.calm = c.calm && (a.MayResume || a.IsCalmFor(self))
			c.precedence = min(c.precedence, a.Urgency, a.Last.Precedence)
		}
	}
	return c
}

// chooseFairly returns the most urgent cases of each peer, so that one cannot push out another's.
func chooseFairly(live []liveCase) (ids []hotline.CaseID) {
	calmLast := map[bool]int{true: 1}
	slices.SortFunc(live, func(a, b liveCase) int {
		return cmp.Or(cmp.Compare(a.status, b.status), calmLast[a.calm]-calmLast[b.calm],
			cmp.Compare(a.precedence, b.precedence), cmp.Compare(b.newest, a.newest))
	})
	var first []liveCase
	before := map[hotline.Party]int{}
	for _, c := range live {
		c.place = before[c.peer]
		before[c.peer]++
		if c.place < maxLiveCasesOfOne || len(live) <= maxLiveCases {
			first = append(first, c)
		}
	}
	slices.SortStableFunc(first, func(a, b liveCase) int { return cmp.Or(cmp.Compare(a.status, b.status), a.place-b.place) })
	for _, c := range first[:min(len(first), maxLiveCases)] {
		ids = append(ids, c.id)
	}
	return ids
}
