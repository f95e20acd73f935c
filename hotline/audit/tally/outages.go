package tally

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// One dead line is nobody's. A party is unreachable only if at least two others fail to reach it,
// none succeeds, and those two reach each other meanwhile (SPEC §10.8 rule 4). If the two had
// nothing to say to each other, the logs only suggest it.

const (
	// slowDelivery is the wait for a receipt from which a delivery counts as failing. Two parties
	// that have just come back themselves get as long to reach the third.
	slowDelivery hotline.Time = 30_000
	// contactLasts is how long before and after a contact two parties count as reaching each other.
	contactLasts hotline.Time = 60_000
	maxOutages                = 1 << 16
)

// outage is a time in which no other party reached one.
type outage struct {
	// The party was last reached at after, and again at before. from and until are the part of that
	// time which the others' logs prove.
	after, from, until, before hotline.Time
	by                         []hotline.Party
	proven                     bool // two of by reached each other
}

// outages holds the outages of each party, oldest first.
type outages map[hotline.Party][]outage

// around returns the outage of p that overlaps the time from first to last, or nil.
func (all outages) around(p hotline.Party, first, last hotline.Time) *outage {
	list := all[p]
	i, _ := slices.BinarySearchFunc(list, first, func(o outage, t hotline.Time) int { return cmp.Compare(o.before, t+1) })
	if i < len(list) && list[i].after < last {
		return &list[i]
	}
	return nil
}

// mayHideOutage reports whether more logs could prove that nobody reached addressee while sender
// failed to. That takes the whole logs of the sender and of a third party, if there is one.
func mayHideOutage(r *audit.Report, sender, addressee hotline.Party) bool {
	isWhole := func(p hotline.Party) bool {
		return slices.ContainsFunc(r.Logs, func(l audit.Log) bool { return l.Party == p && l.Kind == export.Full })
	}
	if !slices.ContainsFunc(r.Logs, func(l audit.Log) bool { return l.Party == addressee }) {
		return false // its section already says that its log is missing
	}
	hasThird := false
	for _, v := range r.ConventionVersions() {
		for _, m := range v.Parties {
			if p := m.Party; p != sender && p != addressee && !v.Observes(p) && r.KeepsLog(p) {
				if isWhole(p) {
					return !isWhole(sender)
				}
				hasThird = true
			}
		}
	}
	return hasThird
}

// attempt is one party's word that it reached another at Time or, if FailedUntil is set, that it
// failed to from then on.
type attempt struct {
	From, To          hotline.Party
	Time, FailedUntil hotline.Time
}

// attemptsOf returns what a timer for a delivery or a line test says. logEnds is the time of the
// last entry of its log.
func attemptsOf(v *audit.Verdict, logEnds hotline.Time) (list []attempt) {
	a := attempt{From: v.Log, To: v.Peer, Time: v.Opened}
	done := v.Outcome == audit.InTime || v.Outcome == audit.DoneLate
	switch {
	case v.Class != hotline.DutyDeliver && v.Class != hotline.DutyLineReply:
		return nil
	case v.Class == hotline.DutyLineReply && v.Outcome == audit.NotDone:
		a.FailedUntil = v.Due
	case done:
		list, a.FailedUntil = append(list, attempt{From: v.Log, To: v.Peer, Time: v.Ended}), v.Ended
	case v.Outcome == audit.NotDone || v.Outcome == audit.Running:
		a.FailedUntil = logEnds
	}
	if v.Overdue && a.FailedUntil > 0 || a.FailedUntil-v.Opened >= slowDelivery {
		list = append(list, a)
	}
	return list
}

// findOutages returns the outages in the whole report, whatever it selects.
func findOutages(r *audit.Report) (outages, error) {
	whole, err := r.Selected(audit.Selection{})
	if err != nil {
		return nil, err
	}
	ends := endsOfLogs(r)
	s := &outageSweep{found: outages{}, reached: map[hotline.Party]hotline.Time{}, runs: map[hotline.Party]*failureRun{},
		failedUntil: map[[2]hotline.Party]hotline.Time{}}
	if len(ends) < 2 {
		return s.found, nil
	}
	attempts := spill.NewSorter(r.TempDir(), "attempts", func(a, b *attempt) int { return cmp.Compare(a.Time, b.Time) })
	for v, err := range whole.Verdicts() {
		if err != nil {
			return nil, err
		}
		for _, a := range attemptsOf(&v, ends[logID{v.Log, v.Generation}]) {
			if err := attempts.Add(&a); err != nil {
				return nil, err
			}
		}
	}
	for a, err := range attempts.All() {
		if err != nil {
			return nil, err
		}
		s.add(a)
	}
	for _, p := range slices.Sorted(maps.Keys(s.runs)) {
		s.endRun(p, hotline.LastTime)
	}
	return s.found, nil
}

// outageSweep goes through the attempts in the order of time.
type outageSweep struct {
	found   outages
	count   int
	reached map[hotline.Party]hotline.Time // when each party was last reached
	runs    map[hotline.Party]*failureRun
	// the end of the last failure between two parties, in either direction
	failedUntil map[[2]hotline.Party]hotline.Time
}

// failureRun holds the failures to reach one party since it was last reached.
type failureRun struct {
	failing  map[hotline.Party]period    // by the party that tried
	contacts map[[2]hotline.Party]period // first and last contact between two of those
}

type period struct{ first, last hotline.Time }

func (p period) extendedTo(first, last hotline.Time) period {
	return period{cmp.Or(p.first, first), max(p.last, last)}
}

func (s *outageSweep) add(a attempt) {
	pair := [2]hotline.Party{min(a.From, a.To), max(a.From, a.To)}
	if a.FailedUntil != 0 {
		s.failedUntil[pair] = max(s.failedUntil[pair], a.FailedUntil)
		if s.runs[a.To] == nil {
			s.runs[a.To] = &failureRun{map[hotline.Party]period{}, map[[2]hotline.Party]period{}}
		}
		failing := s.runs[a.To].failing
		failing[a.From] = failing[a.From].extendedTo(a.Time, a.FailedUntil)
		return
	}
	s.endRun(a.To, a.Time)
	s.reached[a.To] = a.Time
	for _, run := range s.runs {
		if run.failing[a.From].first != 0 && run.failing[a.To].first != 0 {
			run.contacts[pair] = run.contacts[pair].extendedTo(a.Time, a.Time)
		}
	}
}

// endRun ends the failures to reach p, because p was reached at t.
func (s *outageSweep) endRun(p hotline.Party, t hotline.Time) {
	run := s.runs[p]
	if run == nil {
		return
	}
	delete(s.runs, p)
	o := outage{after: s.reached[p], before: t}
	for pair, contact := range run.contacts {
		if both := run.bothFailing(pair, t); both.last >= contact.first+slowDelivery {
			o.proven = true
			o.include(pair, period{max(both.first, contact.first-contactLasts), min(both.last, contact.last+contactLasts)})
		}
	}
	for a := range run.failing {
		for b := range run.failing {
			pair := [2]hotline.Party{a, b}
			both := run.bothFailing(pair, t)
			if !o.proven && a < b && both.last >= both.first+slowDelivery && s.failedUntil[pair] <= both.first {
				o.include(pair, both)
			}
		}
	}
	if o.by != nil && s.count < maxOutages {
		s.found[p], s.count = append(s.found[p], o), s.count+1
	}
}

// bothFailing returns the time before t in which both of two parties failed.
func (r *failureRun) bothFailing(pair [2]hotline.Party, t hotline.Time) period {
	a, b := r.failing[pair[0]], r.failing[pair[1]]
	return period{max(a.first, b.first), min(a.last, b.last, t)}
}

func (o *outage) include(by [2]hotline.Party, p period) {
	o.from, o.until = min(cmp.Or(o.from, p.first), p.first), max(o.until, p.last)
	o.by = withParty(withParty(o.by, by[0]), by[1])
}

// withParty adds a party to a sorted list, unless it is there or empty.
func withParty(list []hotline.Party, p hotline.Party) []hotline.Party {
	if i, found := slices.BinarySearch(list, p); !found && p != "" {
		return slices.Insert(list, i, p)
	}
	return list
}
