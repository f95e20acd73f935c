package judge

import (
	"iter"
	"slices"
	"sort"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Attack is a [casefile.Attack] in the selected period, as it stood when that ended. Silence ends
// none (SPEC §10.8 rule 10).
type Attack struct {
	Word
	Case   string // as PARTY/ID
	Status hotline.Status
	Began  hotline.Time
	// Selected is set if it is of the selected case, and went on at some time in the period.
	Selected bool
	Warned   bool // To sent its first warning that stands in the period
	Reported bool // only a third state's report began it
	PassedOn bool // Victim only passes on another state's request

	// Before and Request say how the request to stop stood when the period began and ended.
	Before, Request Stand
	Reply           casefile.Answer // that counts, or ""
	// RepliedSince is set if that reply came after the victim's last word.
	RepliedSince bool
	LastClaim    casefile.ChangeKind // see casefile.History
	// Changes counts those of the period.
	Changes [casefile.ChangeContradiction + 1]uint64
}

// Stand is how a request to stop stands at one time.
type Stand struct {
	Stands bool // it was made, and is not retracted
	// Since is when it was first made, or when the traffic came back after a confirmed end.
	Since hotline.Time
	// Ended is when the victim confirmed the end, or 0. If the request was passed on, that is the
	// victim at the beginning of the trail.
	Ended hotline.Time
}

// Open reports whether the request waits for its victim to confirm the end.
func (s Stand) Open() bool { return s.Stands && s.Ended == 0 }

// Requested reports whether a request to stop was open at some time in the period.
func (a *Attack) Requested() bool {
	return a.Before.Open() || a.Request.Open() || a.Changes[casefile.ChangeAsked]+a.Changes[casefile.ChangeRelapse] > 0
}

// LeftContinuing reports whether the victim has withdrawn its request after it said that the
// traffic continues, and has neither asked anew nor spoken since.
func (a *Attack) LeftContinuing() bool {
	return a.ContinuesWithdrawn && !a.Request.Open() && !a.PassedOn
}

// Attacks yields the selected attacks.
func (r *Report) Attacks() iter.Seq2[Attack, error] {
	return withAttacks(r, func(_ *periodFile, all []Attack) []Attack {
		return slices.DeleteFunc(all, func(a Attack) bool { return !a.Selected })
	})
}

// withAttacks yields what read makes of each case and all its attacks, whatever is selected.
func withAttacks[T any](r *Report, read func(*periodFile, []Attack) []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		origins, err := r.findOrigins()
		if err != nil {
			yield(*new(T), err)
			return
		}
		fromCases(r, func(rows caseRows) []T {
			p := rows.inPeriod(r.selection)
			if p == nil {
				return nil
			}
			return read(p, p.attacks(origins))
		})(yield)
	}
}

// periodFile is a case at both ends of the selected period.
type periodFile struct {
	selection   Selection
	rows        caseRows // until the period ends
	file        *casefile.File
	openAtStart map[route]bool
	atStart     map[route]Stand
}

// inPeriod returns nil if the case began after the period.
func (rows caseRows) inPeriod(s Selection) *periodFile {
	if s.Until != 0 {
		rows = rows.before(s.Until)
	}
	if len(rows) == 0 {
		return nil
	}
	p := &periodFile{selection: s, rows: rows, file: rows.accepted()}
	if earlier := rows.before(s.From); len(earlier) > 0 {
		f := earlier.accepted()
		p.openAtStart, p.atStart = map[route]bool{}, map[route]Stand{}
		for _, a := range f.Attacks() {
			pair := route{a.Victim, a.Other}
			p.openAtStart[pair], p.atStart[pair] = a.GoesOn(), standOf(&a)
		}
	}
	return p
}

func (rows caseRows) before(t hotline.Time) caseRows {
	return rows[:sort.Search(len(rows), func(i int) bool { return rows[i].Time >= t })]
}

// standOf counts an end beside unread messages. Otherwise to disclose those would grant the
// all-clear.
func standOf(a *casefile.Attack) Stand {
	s := Stand{Stands: a.Stop != nil, Since: a.Since}
	if a.Says == hotline.TrafficEnded && a.Claim.Kind == casefile.ChangeEnded {
		s.Ended = a.Claim.Statement.Time
	}
	return s
}

func (p *periodFile) attacks(origins origins) (list []Attack) {
	inPeriod := func(x *casefile.Statement) bool { return x != nil && x.Time >= p.selection.From }
	for _, x := range p.file.Attacks() {
		pair := route{x.Victim, x.Other}
		a := Attack{Word: p.word(&x), Case: p.rows[0].Case, Status: x.Began.Status, Began: x.Began.Time,
			Reported: x.Report != nil, PassedOn: x.PassedOn, Before: p.atStart[pair], Request: standOf(&x),
			LastClaim: x.Claim.Kind, Reply: x.LastAnswer, RepliedSince: x.Reply != nil && !x.Disputed,
			Warned: inPeriod(p.file.Alert(x.Other, x.Victim))}
		for _, c := range x.Changes {
			if inPeriod(c.Statement) {
				a.Changes[c.Kind]++
			}
		}
		a.Selected = x.GoesOn() || p.openAtStart[pair] || inPeriod(x.Began) || a.Requested()
		if a.PassedOn {
			origins.follow(&a, addressed{p.file.Origin(x.Victim), x.Victim})
		}
		a.Selected = a.Selected && (p.selection.Case == "" || p.selection.Case == a.Case)
		list = append(list, a)
	}
	return list
}
