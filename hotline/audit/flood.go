package audit

import (
	"cmp"
	"iter"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
)

// A flood begins when FloodSize statements of one party await acknowledgement, and ends when fewer
// than floodEnd do (SPEC §10.6). The hysteresis keeps a fluctuating backlog from counting as many
// floods.
const (
	FloodSize = 50
	floodEnd  = 10
)

// Flood is a period in which very many statements of one sender and status awaited a party's
// acknowledgement, according to that party's log. It changes no verdict: the reader decides what it
// excuses.
type Flood struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	From       hotline.Party `json:"from"`
	Status     string        `json:"status"`
	Began      hotline.Time  `json:"began"`
	// when the flood ended; 0 if it outlasts the log
	Ended hotline.Time `json:"ended,omitempty"`
	Peak  uint64       `json:"peak"` // most statements waiting at one time
	// Missed counts the deadlines that Party missed during the flood. Others counts those among
	// them that it owed to anyone but the flood's sender.
	Missed uint64 `json:"missed"`
	Others uint64 `json:"others"`
}

// ackBacklogChange is the moment at which a statement starts or stops waiting for acknowledgement.
type ackBacklogChange struct {
	Party, From hotline.Party
	Generation  uint64
	Status      string
	Time        hotline.Time
	Step        int64 // change in the number of waiting statements: 1 or -1
}

func compareByPartiesAndStatus(a, b *ackBacklogChange) int {
	return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Generation, b.Generation),
		cmp.Compare(a.From, b.From), cmp.Compare(a.Status, b.Status))
}

func compareByBacklogThenTime(a, b *ackBacklogChange) int {
	return cmp.Or(compareByPartiesAndStatus(a, b), cmp.Compare(a.Time, b.Time), cmp.Compare(b.Step, a.Step))
}

// addAckBacklogChanges adds the start and end of each acknowledgement duty in list. A statement to
// two seats counts once, until both have answered.
func addAckBacklogChanges(edges *spill.Sorter[ackBacklogChange], list []*Verdict) error {
	var waits []Verdict
	for _, v := range list {
		if v.Class != hotline.DutyAcknowledge || v.Opened == 0 || v.Outcome == Hidden || v.Outcome == Unjudged {
			continue
		}
		i := slices.IndexFunc(waits, func(w Verdict) bool {
			return w.Subject == v.Subject && w.Log == v.Log && w.Generation == v.Generation
		})
		if i < 0 {
			waits = append(waits, *v)
		} else if v.Ended == 0 || waits[i].Ended != 0 && v.Ended > waits[i].Ended {
			waits[i].Ended = v.Ended
		}
	}
	for _, w := range waits {
		if err := edges.Add(&ackBacklogChange{w.Log, w.Peer, w.Generation, w.Status, w.Opened, 1}); err != nil {
			return err
		}
		if w.Ended == 0 {
			continue
		}
		if err := edges.Add(&ackBacklogChange{w.Log, w.Peer, w.Generation, w.Status, w.Ended, -1}); err != nil {
			return err
		}
	}
	return nil
}

// findFloods fills Report.Floods, and counts the deadlines missed during each flood.
func findFloods(r *Report, backlogChanges *spill.Sorter[ackBacklogChange]) error {
	var before ackBacklogChange
	var waiting int64
	var open *Flood
	for e, err := range backlogChanges.All() {
		if err != nil {
			return err
		}
		if compareByPartiesAndStatus(&before, &e) != 0 {
			waiting, open = 0, nil
		}
		before, waiting = e, waiting+e.Step
		if open == nil && waiting >= FloodSize {
			r.Floods = append(r.Floods,
				Flood{Party: e.Party, Generation: e.Generation, From: e.From, Status: e.Status, Began: e.Time})
			open = &r.Floods[len(r.Floods)-1]
		}
		switch {
		case open == nil:
		case waiting < floodEnd:
			open.Ended, open = e.Time, nil
		default:
			open.Peak = max(open.Peak, uint64(waiting))
		}
	}
	if len(r.Floods) == 0 {
		return nil
	}
	slices.SortStableFunc(r.Floods, func(a, b Flood) int { return cmp.Compare(a.Began, b.Began) })
	for v, err := range r.Verdicts() {
		if err != nil {
			return err
		}
		if f := r.findFloodAtDeadline(&v); f != nil {
			if f.Missed++; v.Peer != f.From {
				f.Others++
			}
		}
	}
	return nil
}

// findFloodAtDeadline returns the flood during which a party missed a deadline, or nil. An
// acknowledgement counts if any part of its term fell into the flood. The flood of the duty's own
// peer comes first.
func (r *Report) findFloodAtDeadline(v *Verdict) (found *Flood) {
	if !v.Overdue || v.Role != Owed {
		return nil
	}
	from := v.Due
	if v.Class == hotline.DutyAcknowledge && v.Opened != 0 {
		from = v.Opened
	}
	for i := range r.Floods {
		f := &r.Floods[i]
		during := f.Party == v.Log && f.Generation == v.Generation && f.Began <= v.Due &&
			(f.Ended == 0 || from <= f.Ended)
		if during && (found == nil || found.From != v.Peer && f.From == v.Peer) {
			found = f
		}
	}
	return found
}

// VerdictsAnnotatedWithFloods is Verdicts with Verdict.Flood set. Dossiers must not use it, because
// their files are compared with those that earlier versions wrote.
func (r *Report) VerdictsAnnotatedWithFloods() iter.Seq2[Verdict, error] {
	return func(yield func(Verdict, error) bool) {
		for v, err := range r.Verdicts() {
			if v.Flood = r.findFloodAtDeadline(&v); !yield(v, err) {
				return
			}
		}
	}
}
