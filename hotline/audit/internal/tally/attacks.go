package tally

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/judge"
)

// A report follows the purpose of the convention, which is that attacks end. So it orders cases by
// what their victims say, and never by who was late: an evader is not late (SPEC §10.8 rule 8).

// Course says how an attack stands, by the word of the parties. The order is that of a report.
type Course uint8

const (
	Continuing  Course = iota // a victim last said that the traffic continues
	Unconfirmed               // a request to stop was declined, or its asker has confirmed no end
	EndedUnread               // the asker has confirmed the end, and later sent sealed messages
	Ended                     // the asker has confirmed the end
	OnlyWarned                // no request to stop stands
)

// Limits on the attacks of a report, which counts what it leaves out.
const (
	maxAttacksOfParty = 10 // in one group; so that no party's cases push out those of another
	maxAttacks        = 40 // in one group
	maxTold           = 8  // inquiries of one attack, or of one step of its trail
	maxTrail          = 4  // steps by which a request is passed on
	maxPassedOn       = 1 << 14
)

// Attack is one case, with the cases in which its requests were passed on.
type Attack struct {
	Case     string
	Status   hotline.Status
	Course   Course
	Began    hotline.Time
	Warnings []judge.Act
	Trails   []*Trail // the most pressing ones, in the order in which they were made
	Words    []judge.Word
	More     int // inquiries and words that are left out

	speaker hotline.Party
}

// Trail is an inquiry, and those by which its addressee passed it on.
type Trail struct {
	*judge.Inquiry
	Course  Course
	Further []*Trail
	Again   bool // its asker had asked the same party to stop before
	Whole   bool // there is no inquiry but those in Further
}

// AttackGroup holds the attacks of one status and course.
type AttackGroup struct {
	Status  hotline.Status
	Course  Course
	Attacks []*Attack // oldest first
	More    uint64
}

type groupKey struct {
	status hotline.Status
	course Course
}

// attackLister chooses the attacks to show.
type attackLister struct {
	report    *judge.Report
	selection judge.Selection
	passedOn  map[passedKey][]*judge.Story // cases that are not yet part of a trail
	kept      map[groupKey]map[hotline.Party][]*Attack
	all       map[groupKey]uint64
}

// passedKey names an inquiry at the party that passes it on.
type passedKey struct {
	inquiry hotline.ID
	by      hotline.Party
	status  hotline.Status
}

// passes returns what a case passes on, if it does.
func passes(s *judge.Story) (key passedKey, ok bool) {
	if len(s.Warnings) > 0 || s.Inquiries[0].Origin.IsZero() {
		return key, false
	}
	q := s.Inquiries[0]
	// An inquiry that another party makes in that case is its own matter.
	return passedKey{q.Origin, q.Asker, q.Status},
		!slices.ContainsFunc(s.Inquiries, func(x *judge.Inquiry) bool { return x.Asker != q.Asker })
}

// ListAttacks returns the selected attacks in the order of a report.
func ListAttacks(r *judge.Report) ([]AttackGroup, error) {
	l := &attackLister{report: r, selection: r.Selection(), passedOn: map[passedKey][]*judge.Story{},
		kept: map[groupKey]map[hotline.Party][]*Attack{}, all: map[groupKey]uint64{}}
	held := map[string]bool{}
	for s, err := range r.Stories() {
		if err != nil {
			return nil, err
		}
		if key, ok := passes(&s); ok && len(held) < maxPassedOn && len(s.Inquiries) <= maxTold &&
			len(l.passedOn[key]) < maxTold {
			l.passedOn[key], held[s.Case] = append(l.passedOn[key], &s), true
		}
	}
	for s, err := range r.Stories() {
		if err != nil {
			return nil, err
		}
		if !held[s.Case] {
			l.add(&s)
		}
	}
	// What passes on an inquiry that is not shown stands by itself, and may begin a trail.
	for _, key := range slices.SortedFunc(maps.Keys(l.passedOn), func(a, b passedKey) int {
		x, y := l.passedOn[a][0], l.passedOn[b][0]
		return cmp.Or(cmp.Compare(x.Inquiries[0].Time, y.Inquiries[0].Time), cmp.Compare(x.Case, y.Case))
	}) {
		for _, s := range l.take(key) {
			l.add(s)
		}
	}
	return l.groups(), nil
}

func (l *attackLister) take(key passedKey) []*judge.Story {
	defer delete(l.passedOn, key)
	return l.passedOn[key]
}

func (l *attackLister) add(s *judge.Story) {
	a := &Attack{Case: s.Case, Course: OnlyWarned, Began: hotline.LastTime}
	for _, w := range s.Warnings {
		if l.selection.Covers(w.Time, s.Case) {
			a.Warnings, a.Began = append(a.Warnings, w), min(a.Began, w.Time)
			a.Status, a.speaker = hotline.StatusByName(w.Status), cmp.Or(a.speaker, w.Party)
		}
	}
	for _, q := range s.Inquiries {
		if l.selection.Covers(q.Issued, s.Case) {
			a.Trails, a.Began = append(a.Trails, &Trail{Inquiry: q, Course: courseOf(q, s.Inquiries)}), min(a.Began, q.Time)
		}
	}
	slices.SortStableFunc(a.Trails, func(x, y *Trail) int { return cmp.Compare(x.Course, y.Course) })
	if len(a.Trails) > 0 {
		a.Status, a.Course, a.speaker = a.Trails[0].Status, a.Trails[0].Course, a.Trails[0].Asker
	} else if len(a.Warnings) == 0 {
		return
	}
	for _, w := range s.Words {
		switch {
		case w.Disclosed && !w.Asked:
			a.Course = Continuing
		case a.Course == Ended && w.Says == hotline.TrafficEnded:
			a.Course = EndedUnread
		}
	}
	a.More = max(0, len(a.Trails)-maxTold) + max(0, len(s.Words)-maxTold)
	a.Trails, a.Words = a.Trails[:min(len(a.Trails), maxTold)], s.Words[:min(len(s.Words), maxTold)]
	// A reader takes what is told last for the outcome.
	place := func(t *Trail) int { return slices.Index(s.Inquiries, t.Inquiry) }
	slices.SortFunc(a.Trails, func(x, y *Trail) int { return place(x) - place(y) })
	for _, t := range a.Trails {
		t.Again = slices.ContainsFunc(s.Inquiries[:place(t)], func(q *judge.Inquiry) bool {
			return q.Request == hotline.RequestStop && q.Asker == t.Asker && q.Asked == t.Asked
		})
		l.follow(t, maxTrail)
	}
	key := groupKey{a.Status, a.Course}
	if l.all[key]++; l.kept[key] == nil {
		l.kept[key] = map[hotline.Party][]*Attack{}
	}
	list := append(l.kept[key][a.speaker], a)
	slices.SortFunc(list, func(x, y *Attack) int { return compareAttacks(y, x) })
	l.kept[key][a.speaker] = list[:min(len(list), maxAttacksOfParty)]
}

func (l *attackLister) follow(t *Trail, steps int) {
	if steps == 0 {
		return
	}
	t.Whole = showsWholeTrail(l.report, &t.RequestState)
	for _, s := range l.take(passedKey{t.Inquiry.Inquiry, t.Asked, t.Status}) {
		for _, q := range s.Inquiries {
			next := &Trail{Inquiry: q, Course: courseOf(q, s.Inquiries)}
			t.Further = append(t.Further, next)
			l.follow(next, steps-1)
		}
	}
	slices.SortStableFunc(t.Further, func(a, b *Trail) int { return cmp.Compare(a.Time, b.Time) })
}

// courseOf returns how one inquiry of a case stands.
func courseOf(q *judge.Inquiry, all []*judge.Inquiry) Course {
	// An end that the asker confirms later speaks for this inquiry too, unless another party still
	// owes its answer.
	elsewhere := q.Result == hotline.ResultNotOurs || q.Result == hotline.ResultNotFound || q.Result == hotline.ResultLeadsOn
	ended := slices.ContainsFunc(all, func(x *judge.Inquiry) bool {
		return x.Asker == q.Asker && x.Confirms == hotline.TrafficEnded && !x.Withdrawn && x.Confirmed >= q.Time &&
			(x.Asked == q.Asked || elsewhere)
	})
	switch stop := q.Request == hotline.RequestStop; {
	case q.Continues:
		return Continuing
	case q.Withdrawn:
		return OnlyWarned
	case stop && (!ended || q.Result == hotline.ResultRefused):
		return Unconfirmed
	case ended:
		return Ended
	}
	return OnlyWarned
}

func compareAttacks(a, b *Attack) int {
	return cmp.Or(cmp.Compare(a.Began, b.Began), cmp.Compare(a.Case, b.Case))
}

// groups takes the newest attack of each party, then the second newest, until a group is full.
func (l *attackLister) groups() (list []AttackGroup) {
	for key, byParty := range l.kept {
		g := AttackGroup{Status: key.status, Course: key.course}
		for round := range maxAttacksOfParty {
			for _, p := range slices.Sorted(maps.Keys(byParty)) {
				if round < len(byParty[p]) && len(g.Attacks) < maxAttacks {
					g.Attacks = append(g.Attacks, byParty[p][round])
				}
			}
		}
		slices.SortFunc(g.Attacks, compareAttacks)
		g.More = l.all[key] - uint64(len(g.Attacks))
		list = append(list, g)
	}
	slices.SortFunc(list, func(a, b AttackGroup) int {
		return cmp.Or(CompareActualFirst(a.Status.String(), b.Status.String()), cmp.Compare(a.Course, b.Course))
	})
	return list
}
