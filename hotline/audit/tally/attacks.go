package tally

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// A report follows the purpose of the convention, which is that attacks end. So it orders cases by
// what their victims say, and never by who was late: an evader is not late (SPEC §10.8 rule 8).

// Course says how an attack stands, by the word of the parties. The order is that of a report.
type Course uint8

const (
	Continuing  Course = iota // a victim last said that the traffic continues
	Unconfirmed               // the victim has asked to stop, and confirmed no end
	Relayed                   // the asker only passes on the request of a victim in another case
	EndedUnread               // the asker has confirmed the end, and later sent sealed messages
	Ended                     // the asker has confirmed the end
	OnlyWarned                // no request to stop stands, and none was declined
)

// Limits on the attacks of a report, which counts what it leaves out.
const (
	maxAttacksOfParty = 10 // in one group; so that no party's cases push out those of another
	maxAttacks        = 40 // in one group
	maxTold           = 8  // inquiries of one attack, or of one step of its trail
	maxTrail          = 4  // steps by which a request is passed on
	maxPassedOn       = 1 << 14
)

// Attack holds the attacks of one case that stand alike, with the cases in which their requests
// were passed on.
type Attack struct {
	Case     string
	Status   hotline.Status
	Course   Course
	Began    hotline.Time
	Warnings []audit.Act
	Trails   []*Trail     // the most pressing ones, in the order in which they were made
	Reports  []audit.Word // the pairs that only a third state's report concerns
	Words    []audit.Word
	More     int // inquiries and words that are left out

	speaker hotline.Party
	urgency hotline.Precedence
	pairs   []Pair
}

// Pair names the parties to an attack. Victim is the one that has asked, or was warned.
type Pair struct{ Victim, Other hotline.Party }

// PairCount is a number of attacks between two parties.
type PairCount struct {
	Pair
	Count uint64
}

// Trail is an inquiry, and those by which its addressee passed it on.
type Trail struct {
	*audit.Inquiry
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
	// MoreByPair counts the attacks of More again, the largest count first. A case with several
	// pairs counts for each.
	MoreByPair []PairCount
}

type groupKey struct {
	status hotline.Status
	course Course
}

// attackLister chooses the attacks to show.
type attackLister struct {
	report    *audit.Report
	selection audit.Selection
	passedOn  map[passedKey][]*audit.Story // cases that are not yet part of a trail
	kept      map[groupKey]map[hotline.Party][]*Attack
	all       map[groupKey]uint64
	byPair    map[groupKey]map[Pair]uint64
}

// passedKey names an inquiry at the party that passes it on.
type passedKey struct {
	inquiry hotline.ID
	by      hotline.Party
	status  hotline.Status
}

// passes returns what a case passes on, if it does.
func passes(s *audit.Story) (key passedKey, ok bool) {
	if len(s.Warnings) > 0 || len(s.Inquiries) == 0 || s.Inquiries[0].Origin.IsZero() {
		return key, false
	}
	q := s.Inquiries[0]
	// An inquiry that another party makes in that case is its own matter.
	return passedKey{q.Origin, q.Asker, q.Status},
		!slices.ContainsFunc(s.Inquiries, func(x *audit.Inquiry) bool { return x.Asker != q.Asker })
}

// ListAttacks returns the selected attacks in the order of a report.
func ListAttacks(r *audit.Report) ([]AttackGroup, error) {
	l := &attackLister{report: r, selection: r.Selection(), passedOn: map[passedKey][]*audit.Story{},
		kept: map[groupKey]map[hotline.Party][]*Attack{}, all: map[groupKey]uint64{},
		byPair: map[groupKey]map[Pair]uint64{}}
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

func (l *attackLister) take(key passedKey) []*audit.Story {
	defer delete(l.passedOn, key)
	return l.passedOn[key]
}

// add lists a case once for each way in which its attacks stand. So one victim's end never speaks
// for another.
func (l *attackLister) add(s *audit.Story) {
	parts := storyParts{story: s, selection: l.selection, attacks: map[[2]hotline.Party]*audit.Attack{}}
	for i := range s.Attacks {
		if x := &s.Attacks[i]; x.Selected {
			parts.addAttack(x)
		}
	}
	for _, w := range s.Warnings {
		if a := parts.of(w.To, w.Party, w.Time); a != nil {
			a.Warnings = append(a.Warnings, w)
			a.Status, a.speaker = cmp.Or(a.Status, hotline.StatusByName(w.Status)), cmp.Or(a.speaker, w.Party)
		}
	}
	for _, q := range s.Inquiries {
		if a := parts.of(q.Asker, q.Asked, q.Time); a != nil {
			t := &Trail{Inquiry: q, Course: OnlyWarned}
			if q.Continues || q.Request == hotline.RequestStop && !q.Withdrawn {
				t.Course = a.Course
			}
			a.Trails = append(a.Trails, t)
			a.Status, a.speaker = cmp.Or(a.Status, q.Status), cmp.Or(a.speaker, q.Asker)
		}
	}
	for _, a := range parts.byCourse {
		if a != nil {
			l.keep(a, s)
		}
	}
}

// storyParts sorts the statements of a case by the course of their attack.
type storyParts struct {
	story     *audit.Story
	selection audit.Selection
	attacks   map[[2]hotline.Party]*audit.Attack // the selected ones, by victim and other party
	byCourse  [OnlyWarned + 1]*Attack
}

func (p *storyParts) part(c Course, pair Pair, began hotline.Time) *Attack {
	if p.byCourse[c] == nil {
		p.byCourse[c] = &Attack{Case: p.story.Case, Course: c, Began: began, urgency: hotline.Routine}
	}
	a := p.byCourse[c]
	a.Began = min(a.Began, began)
	if !slices.Contains(a.pairs, pair) {
		a.pairs = append(a.pairs, pair)
	}
	return a
}

func (p *storyParts) addAttack(x *audit.Attack) {
	p.attacks[[2]hotline.Party{x.Victim, x.To}] = x
	a := p.part(courseOf(x), Pair{x.Victim, x.To}, x.Began)
	a.urgency = min(a.urgency, cmp.Or(x.Urgency, hotline.Routine))
	a.Status = x.Status
	if x.Asked {
		a.speaker = x.Victim
	} else {
		a.speaker = cmp.Or(a.speaker, x.To)
	}
	if x.Reported {
		a.Reports = append(a.Reports, x.Word)
	}
	if x.Remarkable() {
		a.Words = append(a.Words, x.Word)
	}
}

// of returns the part for a statement between two parties, or nil if that is not selected.
func (p *storyParts) of(victim, other hotline.Party, t hotline.Time) *Attack {
	if x := cmp.Or(p.attacks[[2]hotline.Party{victim, other}], p.attacks[[2]hotline.Party{other, victim}]); x != nil {
		return p.part(courseOf(x), Pair{x.Victim, x.To}, t)
	}
	if p.selection.Covers(t, p.story.Case) {
		return p.part(OnlyWarned, Pair{victim, other}, t)
	}
	return nil
}

// keep adds an attack to its group, within the limits.
func (l *attackLister) keep(a *Attack, s *audit.Story) {
	slices.SortStableFunc(a.Trails, func(x, y *Trail) int { return cmp.Compare(x.Course, y.Course) })
	a.More = max(0, len(a.Trails)-maxTold) + max(0, len(a.Words)-maxTold)
	a.Trails, a.Words = a.Trails[:min(len(a.Trails), maxTold)], a.Words[:min(len(a.Words), maxTold)]
	// A reader takes what is told last for the outcome.
	place := func(t *Trail) int { return slices.Index(s.Inquiries, t.Inquiry) }
	slices.SortFunc(a.Trails, func(x, y *Trail) int { return place(x) - place(y) })
	for _, t := range a.Trails {
		t.Again = slices.ContainsFunc(s.Inquiries[:place(t)], func(q *audit.Inquiry) bool {
			return q.Request == hotline.RequestStop && q.Asker == t.Asker && q.Asked == t.Asked
		})
		l.follow(t, maxTrail)
	}
	key := groupKey{a.Status, a.Course}
	if l.all[key]++; l.kept[key] == nil {
		l.kept[key], l.byPair[key] = map[hotline.Party][]*Attack{}, map[Pair]uint64{}
	}
	for _, pair := range a.pairs {
		l.byPair[key][pair]++
	}
	list := append(l.kept[key][a.speaker], a)
	slices.SortFunc(list, compareByImportance)
	l.kept[key][a.speaker] = list[:min(len(list), maxAttacksOfParty)]
}

func (l *attackLister) follow(t *Trail, steps int) {
	if steps == 0 {
		return
	}
	t.Whole = showsWholeTrail(l.report, t.Asked, t.Answered)
	for _, s := range l.take(passedKey{t.First, t.Asked, t.Status}) {
		for _, q := range s.Inquiries {
			next := &Trail{Inquiry: q, Course: Relayed}
			t.Further = append(t.Further, next)
			l.follow(next, steps-1)
		}
	}
	slices.SortStableFunc(t.Further, func(a, b *Trail) int { return cmp.Compare(a.Time, b.Time) })
}

func courseOf(a *audit.Attack) Course {
	switch {
	case a.PassedOn:
		return Relayed
	case a.Says == hotline.TrafficContinues || a.LeftContinuing():
		return Continuing
	case a.Request.Open() || a.LeftDeclined() && a.Says != hotline.TrafficEnded:
		return Unconfirmed
	case a.Says != hotline.TrafficEnded:
		return OnlyWarned
	case a.Unread > 0:
		return EndedUnread
	}
	return Ended
}

func compareAttacks(a, b *Attack) int {
	return cmp.Or(cmp.Compare(a.Began, b.Began), cmp.Compare(a.Case, b.Case))
}

// compareByImportance orders the attacks of one group by which a reader would miss most. While an
// attack has no end, that is the most urgent, and then the one that has lasted longest. Of the
// others it is the newest.
func compareByImportance(a, b *Attack) int {
	if a.Course == Continuing || a.Course == Unconfirmed {
		return cmp.Or(cmp.Compare(a.urgency, b.urgency), compareAttacks(a, b))
	}
	return compareAttacks(b, a)
}

// groups takes the most important attack of each party, then the second, until a group is full.
func (l *attackLister) groups() (list []AttackGroup) {
	for key, byParty := range l.kept {
		g := AttackGroup{Status: key.status, Course: key.course}
		for round := range maxAttacksOfParty {
			var next []*Attack
			for _, kept := range byParty {
				if round < len(kept) {
					next = append(next, kept[round])
				}
			}
			slices.SortFunc(next, compareByImportance)
			g.Attacks = append(g.Attacks, next[:min(len(next), maxAttacks-len(g.Attacks))]...)
		}
		slices.SortFunc(g.Attacks, compareAttacks)
		g.More = l.all[key] - uint64(len(g.Attacks))
		g.MoreByPair = countOmitted(l.byPair[key], g.Attacks)
		list = append(list, g)
	}
	slices.SortFunc(list, func(a, b AttackGroup) int {
		return cmp.Or(CompareActualFirst(a.Status.String(), b.Status.String()), cmp.Compare(a.Course, b.Course))
	})
	return list
}

// countOmitted subtracts the attacks that are shown from the counts of all, which it changes.
func countOmitted(all map[Pair]uint64, shown []*Attack) (list []PairCount) {
	for _, a := range shown {
		for _, pair := range a.pairs {
			all[pair]--
		}
	}
	for pair, count := range all {
		if count > 0 {
			list = append(list, PairCount{pair, count})
		}
	}
	slices.SortFunc(list, func(a, b PairCount) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Victim, b.Victim), cmp.Compare(a.Other, b.Other))
	})
	return list
}
