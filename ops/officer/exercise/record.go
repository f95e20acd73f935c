package exercise

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// Record holds one party's view of an exercise, from its ledger. Every time is a ledger's time; 0
// means that this ledger does not hold it.
type Record struct {
	Party hotline.Party  // owner of the ledger
	Case  hotline.CaseID // the first of Cases
	Cases []hotline.CaseID
	// T0 is the time from which the script counts. With injects, that is when our party could
	// begin: the window was open, we had joined, and the consent was there. Otherwise it is the
	// time of detection, or of the first statement.
	T0       hotline.Time
	Detected hotline.Time // from the header of the detection or of a later statement
	Adopted  hotline.Time // when the detection was logged
	Assessed hotline.Time // when the first assessment was logged
	Now      hotline.Time // the current time by the clock of the node that was asked
	// Closed is when the exercise was stopped or ended, or its window closed; 0 before that.
	Closed     hotline.Time
	IsStopped  bool        // a party has stopped or ended it before its window closed
	Statements []Statement // in the order of the ledger
	IsPartial  bool        // some statements were not read
}

// Statement is a statement from a party's log that may belong to the exercise, with the step that
// it names.
type Statement struct {
	ID hotline.ID
	// prefix of the script's digest, from the "[drill …]" mark in the text; "" without a mark
	Script     string
	Step       string // the script step named by the statement's mark
	Kind       hotline.Kind
	From       hotline.Party
	By         string // the officer who has signed it
	To         []hotline.Party
	Case       *hotline.CaseID
	Re         *hotline.ID
	Precedence hotline.Precedence
	Interim    bool
	SaysEnded  bool // a victim says in it that the traffic has ended
	IsAfterEnd bool // it came after the signal to stop or to end, and so only tidies up
	// At is when the sender's ledger recorded the statement.
	At       hotline.Time
	Received map[hotline.Party]hotline.Time // when each addressee's ledger recorded the statement
}

// NewRecord returns the record of some statements, which are in the order of the log.
func NewRecord(p *home.Profile, now hotline.Time, entries []*history.Entry) *Record {
	r := &Record{Party: p.Party(), Now: now}
	for _, e := range entries {
		if e.Statement == nil {
			r.IsPartial = true
			continue
		}
		r.add(p, e)
	}
	if r.Cases != nil {
		r.Case = r.Cases[0]
	}
	return r
}

func (r *Record) add(p *home.Profile, e *history.Entry) {
	h := &e.Statement.Header
	x := Statement{ID: e.ID, Kind: h.Kind, From: h.From, By: p.AuthorName(e.Statement), To: h.To, Case: e.Case,
		Re: h.Re, Precedence: h.Precedence, Interim: h.Disposition == hotline.Interim,
		SaysEnded: cmp.Or(h.Confirms, casefile.PhraseIn(h.Kind, e.Body)) == hotline.TrafficEnded,
		At:        e.Time, Received: map[hotline.Party]hotline.Time{}}
	x.Script, x.Step, _ = ReadMark(history.TextOf(e.Body))
	if e.Direction == desk.Received {
		x.Received[r.Party] = e.Time
		if e.Record.Tender != nil {
			x.At = e.Record.Tender.Time
		}
	} else {
		for _, receipt := range e.Record.Receipts {
			x.Received[receipt.Party] = receipt.Time
		}
	}
	r.Statements = append(r.Statements, x)
	if e.Case != nil && !slices.Contains(r.Cases, *e.Case) {
		r.Cases = append(r.Cases, *e.Case)
	}

	r.T0 = cmp.Or(r.T0, h.Detected, x.At)
	r.Detected = cmp.Or(r.Detected, h.Detected)
	switch {
	case h.Kind == hotline.KindDetection && r.Adopted == 0:
		r.Adopted = e.Time
	case h.Kind == hotline.KindAssessment && r.Assessed == 0:
		r.Assessed = e.Time
	case h.From != r.Party && r.Assessed == 0:
		r.Assessed = h.Assessed
	}
}

// Played returns the record up to the signal to stop or to end, if there was one.
func (r *Record) Played() *Record {
	played := *r
	if r.IsStopped {
		played.Now = r.Closed
	}
	played.Statements = slices.DeleteFunc(slices.Clone(r.Statements), func(st Statement) bool { return st.IsAfterEnd })
	return &played
}

// Matches holds the statement of each step that has one, by the step's id.
type Matches map[string]*Statement

// Match finds the statement of each step. That is the one with the step's mark, or else the first
// that an officer has sent without a mark and that fits the step. One statement meets one step,
// unless it goes to the addressees of several.
func (r *Record) Match(s *Script) Matches {
	found := Matches{}
	for i := range s.Steps {
		x := &s.Steps[i]
		isMarked := func(st Statement) bool { return st.Script == s.Short() && st.Step == x.ID && st.does(x) }
		n := slices.IndexFunc(r.Statements, isMarked)
		if n < 0 {
			n = slices.IndexFunc(r.Statements, func(st Statement) bool { return r.fits(s, found, x, &st) })
		}
		if n >= 0 {
			found[x.ID] = &r.Statements[n]
		}
	}
	return found
}

// does reports whether a statement has the author and the kind that a step asks for.
func (st *Statement) does(x *Step) bool {
	isOfKind := st.Kind == x.Do.Kind()
	if x.Do == Confirm { // a message can say it too
		isOfKind = st.SaysEnded
	}
	return isOfKind && st.From == x.Party && !st.Interim
}

// fits reports whether a statement meets a step whose mark it lacks.
func (r *Record) fits(s *Script, found Matches, x *Step, st *Statement) bool {
	if !st.does(x) {
		return false
	}
	of := found[x.Of]
	if x.Do == Acknowledge || x.Do == Reply {
		return of != nil && st.Re != nil && *st.Re == of.ID
	}
	isOfOtherStep := st.Script != "" && !(x.ByHand && st.Script == s.Short())
	if to := s.To(x); isOfOtherStep || to != nil && !overlap(to, st.To) {
		return false
	}
	for id, taken := range found {
		if taken.ID == st.ID && (st.To == nil || overlap(s.To(x), s.To(s.Step(id)))) {
			return false
		}
	}

	// Officers may begin a new case where the script goes on in one, but a report needs its alert.
	needsCase := of != nil && !actions[x.Do].opens
	if needsCase && (st.Case == nil || of.Case == nil || *st.Case != *of.Case) {
		return false
	}
	return of == nil || r.indexOf(st.ID) > r.indexOf(of.ID)
}

func (r *Record) indexOf(id hotline.ID) int {
	return slices.IndexFunc(r.Statements, func(st Statement) bool { return st.ID == id })
}

func overlap(a, b []hotline.Party) bool {
	return slices.ContainsFunc(a, func(p hotline.Party) bool { return slices.Contains(b, p) })
}
