package ledger

import (
	"slices"

	"example.org/hotline/hotline"
)

// FillCases opens cases of a party until n are open. Signing as many statements would take minutes.
func (s *State) FillCases(opener hotline.Party, n int) {
	for i := 0; len(s.cases) < n; i++ {
		id := hotline.CaseID{Party: opener, ID: hotline.ID{1, byte(i), byte(i >> 8), byte(i >> 16)}}
		s.addCase(&Case{ID: id, Status: hotline.Actual, Precedence: hotline.Routine, Stage: Concerned, Duties: []*Duty{}})
	}
}

// FillUnanswered opens duties to acknowledge towards a peer until n are open.
func (s *State) FillUnanswered(p hotline.Party, n int) {
	s.getOrCreatePair(p)
	for i := 0; s.unacknowledged[p] < n; i++ {
		s.openDuty(&Duty{Class: hotline.DutyAcknowledge, Subject: hotline.ID{4, byte(i), byte(i >> 8)},
			Peer: p, Status: hotline.Actual, Precedence: hotline.Routine,
			Opened: s.time, Deadline: s.time + 1}, nil)
	}
}

// FillKnown adds statements of a peer to a case up to the limit.
func (s *State) FillKnown(id hotline.CaseID, from hotline.Party) {
	k := s.cases[id.Key()]
	for i := 0; k.countStatementsFrom(from) < hotline.MaxInCase; i++ {
		k.Known = append(k.Known, Known{ID: hotline.ID{2, byte(i), byte(i >> 8)}, Kind: hotline.KindText, From: from, Time: s.time})
	}
}

// FillOutbox tenders statements to p until n of them wait.
func (s *State) FillOutbox(p hotline.Party, n int) { s.FillOutboxWith(p, hotline.KindService, n) }

// FillOutboxWith is FillOutbox with statements of a kind.
func (s *State) FillOutboxWith(p hotline.Party, kind hotline.Kind, n int) {
	pair := s.getOrCreatePair(p)
	for i := 0; len(pair.Sent) < n; i++ {
		id := hotline.ID{3, byte(i), byte(i >> 8)}
		pair.Sent[id] = &Sent{ID: id, Kind: kind, Status: hotline.Actual, Precedence: hotline.Routine, Sequence: uint64(i) + 1}
	}
}

// Keys returns how many keys are remembered as in use.
func (s *State) Keys() int { return len(s.keyUses) }

// Pages returns how many pages are remembered, under way or to be repeated.
func (s *State) Pages() int { return len(s.pagings) }

// Answered returns how many answered asks are remembered, and how many wait to be
// forgotten.
func (s *State) Answered() (remembered, waiting int) {
	for _, a := range s.asks {
		if a.Answered != 0 {
			remembered++
		}
	}
	return remembered, len(s.closedAsks)
}

// FreeOutbox removes statements of FillOutbox from the outbox of p, as receipts would.
func (s *State) FreeOutbox(p hotline.Party, n int) {
	pair := s.getOrCreatePair(p)
	for id := range pair.Sent {
		if id[0] == 3 && n > 0 && pair.Sent[id].Index == 0 {
			delete(pair.Sent, id)
			n--
		}
	}
}

// FillAnswers opens n asks for rejects to p.
func (s *State) FillAnswers(p hotline.Party, n int) {
	for i := range n {
		a := &Ask{Kind: hotline.KindReject, Cause: 1<<20 + uint64(i), Re: hotline.ID{5, byte(i), byte(i >> 8)}, To: []hotline.Party{p},
			Status: hotline.Actual, Precedence: hotline.Routine, Reason: hotline.CodeBusy, Sequence: 1}
		s.addSigningRequest(a)
	}
}

// PossibleStates returns each state in which the ledger may be at t, after the replayed entries.
func (r *Replay) PossibleStates(t hotline.Time) []*State {
	r.addAlternatives(t)
	states := []*State{r.s}
	for _, alt := range r.alternatives {
		states = append(states, alt.s)
	}
	return states
}

// FillTold adds our statements to p to a case until it has n.
func (s *State) FillTold(id hotline.CaseID, p hotline.Party, n int, receipted bool) {
	told := Told{Party: p, Stage: ToldTendered}
	if receipted {
		told.Stage = ToldReceived
	}
	for k := s.cases[id.Key()]; len(k.Told) < n; {
		k.Told = append(k.Told, told)
	}
}

// FillCasesAt opens cases of ours, each with one statement to p, until there are n such cases.
func (s *State) FillCasesAt(p hotline.Party, n int, receipted bool) {
	for i := range n {
		if id := (hotline.CaseID{Party: s.self, ID: hotline.ID{6, byte(i), byte(i >> 8)}}); s.caseByID(&id) == nil {
			s.addCase(&Case{ID: id, Known: []Known{{From: s.self, To: []hotline.Party{p}, Time: s.time}}})
			s.FillTold(id, p, 1, receipted)
		}
	}
}

// ReceiptOutbox marks every statement to p as receipted.
func (s *State) ReceiptOutbox(p hotline.Party) {
	for _, sent := range s.pairs[p].Sent {
		sent.Receipted = true
	}
}

// FillDrafts replaces the waiting drafts by n copies of the first.
func (s *State) FillDrafts(n int) { s.working.Drafts = slices.Repeat(s.working.Drafts[:1], n) }

// FillNotes gives a case n notes of one officer, and an open call, so that they are never dropped.
func (s *State) FillNotes(id hotline.CaseID, n int, by string, at hotline.Time) {
	b := Notebook{Case: id, Call: new(DirectorCall), Notes: slices.Repeat([]KeptNote{{By: by, At: at}}, n)}
	s.notes = newNoteIndex(append(slices.Collect(s.notes.oldestFirst()), b))
}

// FillTriage makes the triage queue n hits long.
func (s *State) FillTriage(n int) { s.working.Hits = make([]hotline.Hit, n) }

// OwnFrom turns a function that reads raw log entries into one that reads our statements, as Verify
// needs.
func OwnFrom(entry func(index uint64) ([]byte, error)) func(uint64) (*Own, error) {
	return func(index uint64) (*Own, error) {
		raw, err := entry(index)
		if err != nil {
			return nil, err
		}
		return ReadOwn(raw)
	}
}

// Next is Feed for an entry that is not decoded yet.
func (r *Replay) Next(index uint64, raw []byte, verify func(*Command) error) error {
	e, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return &Difference{Index: index, Text: err.Error()}
	}
	return r.Feed(index, e, content, verify)
}
