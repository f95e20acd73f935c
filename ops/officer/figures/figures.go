// Package figures works out how long our watch and the other states took to respond, in a period or
// in an exercise. [Read] computes the [Figures] once, and every output shows those.
//
// It reads the list of our own statements and not an export, because officers may not export, and
// an audit cannot see an end that was confirmed in a sealed message.
//
//	period.go    which days are meant
//	read.go      fetches the statements
//	waits.go     finds in them who waited for what, and how long
//	figures.go   counts the waits
//	exercise.go  adds the injects and expectations of an exercise
//	page*.go     puts the figures into words, for the terminal and as HTML; csv.go for spreadsheets
//
// A wait belongs to the period in which it began, and is followed to its end, also beyond that
// period. One without an end counts with its length so far. Otherwise a watch that ignored its
// worst cases would have the best figures.
package figures

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/seq"
)

// Measure names a sort of wait. "Our" and "their" say who had to act.
type Measure string

// The measures.
const (
	Warning              Measure = "warning" // from our detection, for each state to be warned
	Release              Measure = "release" // from the review of a draft to its entry in the log
	OurAcknowledgement   Measure = "our_acknowledgement"
	OurAnswer            Measure = "our_answer" // from a request to the first answer
	OurEnd               Measure = "our_end"    // from a request to stop to the last confirmed end
	TheirAcknowledgement Measure = "their_acknowledgement"
	TheirAnswer          Measure = "their_answer"
	TheirEnd             Measure = "their_end"
)

var (
	ours   = []Measure{Warning, Release, OurAcknowledgement, OurAnswer, OurEnd}
	theirs = []Measure{TheirAcknowledgement, TheirAnswer, TheirEnd}
)

// hasDeadline reports whether the convention can set a deadline for the wait.
func (m Measure) hasDeadline() bool { return m != Release && m != OurEnd && m != TheirEnd }

// Times sums up some waits. Count includes those that are late or still open.
type Times struct {
	Count   int          `json:"count"`
	Median  hotline.Time `json:"median_ms"` // by nearest rank
	Longest hotline.Time `json:"longest_ms"`
	Late    int          `json:"late"`
	Open    int          `json:"still_open"`
	// These two are set if the time is that of a wait which is still open, and so will grow.
	MedianIsOpen  bool `json:"median_is_open,omitempty"`
	LongestIsOpen bool `json:"longest_is_open,omitempty"`
}

// Row holds the times of each measure that has any.
type Row map[Measure]Times

// Group holds the times of one state, urgency, week, part of the day or officer.
type Group struct {
	Name  string `json:"name"`
	Times Row    `json:"times"`
	waits []wait
}

// Figures holds the response times of a period or of an exercise.
type Figures struct {
	Party   hotline.Party  `json:"party"`
	Officer string         `json:"officer"` // who asked for them
	Made    hotline.Time   `json:"made"`
	Status  hotline.Status `json:"status"`
	// IsPractice is set at a desk for practice.
	IsPractice bool `json:"practice,omitempty"`
	Period
	Times Row `json:"times"`

	// An exercise has none of these four.
	PeriodBefore Period `json:"period_before,omitzero"`
	Before       Row    `json:"times_before,omitzero"`
	// Earlier holds the waits that began before the period, and are still open.
	Earlier Row     `json:"still_open_from_earlier,omitzero"`
	ByWeek  []Group `json:"by_week,omitzero"` // named after the first day that is in the period

	ByState     []Group `json:"by_state"`
	ByUrgency   []Group `json:"by_urgency"`
	ByTimeOfDay []Group `json:"by_time_of_day"`
	// ByOfficer holds what each of our officers has signed. Only an authority gets it.
	ByOfficer []Group `json:"by_officer,omitzero"`

	Exercise *AfterAction `json:"exercise,omitempty"`

	IsPartial bool `json:"partial,omitempty"` // the desk reached a limit, and did not read all
	isStale   bool
	zone      *time.Location // tells day from night
}

// Day is from dayBegins o'clock until before nightBegins o'clock, and the rest is night.
const dayBegins, nightBegins = 8, 20

// count fills in the times of the waits that the figures are about.
func (f *Figures) count(waits []wait, byOfficer bool) {
	f.Times = rowOf(waits)
	f.ByState = groupBy(waits, func(w wait) string { return string(w.peer) })
	f.ByTimeOfDay = groupBy(waits, func(w wait) string {
		if hour := w.began.Std().In(f.zone).Hour(); hour >= dayBegins && hour < nightBegins {
			return "day"
		}
		return "night"
	})

	f.ByUrgency = groupBy(waits, func(w wait) string { return w.precedence.String() })
	slices.SortFunc(f.ByUrgency, func(a, b Group) int {
		return cmp.Compare(a.waits[0].precedence, b.waits[0].precedence)
	})
	if byOfficer {
		f.ByOfficer = groupBy(waits, func(w wait) string { return w.officer })
	}
}

// countPeriod is count for a period. all also holds waits that began outside it.
func (f *Figures) countPeriod(all []wait, byOfficer bool) {
	waits := beganIn(f.Period, all)
	f.count(waits, byOfficer)
	f.Before = rowOf(beganIn(f.PeriodBefore, all))
	f.Earlier = rowOf(seq.Filter(all, func(w wait) bool { return w.isOpen && w.began < f.From }))

	f.ByWeek = []Group{}
	for _, week := range f.weeksUntil(f.Made) {
		f.ByWeek = append(f.ByWeek, newGroup(dayOf(week.From), beganIn(week, waits)))
	}
}

func beganIn(p Period, waits []wait) []wait {
	return seq.Filter(waits, func(w wait) bool { return w.began >= p.From && w.began < p.Until })
}

// groupBy returns the groups in the order of their names. A wait without a name is in none.
func groupBy(waits []wait, nameOf func(wait) string) []Group {
	byName := map[string][]wait{}
	for _, w := range waits {
		if name := nameOf(w); name != "" {
			byName[name] = append(byName[name], w)
		}
	}

	groups := []Group{}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		groups = append(groups, newGroup(name, byName[name]))
	}
	return groups
}

func newGroup(name string, waits []wait) Group {
	return Group{Name: name, Times: rowOf(waits), waits: waits}
}

func rowOf(waits []wait) Row {
	row := Row{}
	for _, m := range slices.Concat(ours, theirs) {
		if list := seq.Filter(waits, func(w wait) bool { return w.measure == m }); len(list) > 0 {
			row[m] = timesOf(list)
		}
	}
	return row
}

// timesOf sorts the list, which must not be empty.
func timesOf(list []wait) Times {
	slices.SortStableFunc(list, func(a, b wait) int { return cmp.Compare(a.took, b.took) })
	median, longest := list[(len(list)-1)/2], list[len(list)-1]
	t := Times{Count: len(list), Median: median.took, MedianIsOpen: median.isOpen,
		Longest: longest.took, LongestIsOpen: longest.isOpen}
	for _, w := range list {
		if w.isLate {
			t.Late++
		}
		if w.isOpen {
			t.Open++
		}
	}
	return t
}

// total adds up some measures. The result has no median.
func (r Row) total(measures ...Measure) (sum Times) {
	for _, m := range measures {
		sum.Count += r[m].Count
		sum.Late += r[m].Late
		sum.Open += r[m].Open
		sum.Longest = max(sum.Longest, r[m].Longest)
	}
	return sum
}
