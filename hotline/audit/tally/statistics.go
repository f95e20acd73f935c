package tally

import (
	"cmp"
	"sort"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// Statistics holds counts and delays over all exports. It holds no text, and names no case,
// statement, person, node or log index, so parties may publish it (SPEC §10.5). Counts of different
// statuses are never added up.
type Statistics struct {
	From string `json:"from"` // UTC days of the first and the last shown entry, within a selected period
	To   string `json:"to"`
	// Conduct is the conclusion, without cases and times.
	Conduct      *Conduct           `json:"conduct,omitempty"`
	Logs         []LogCount         `json:"logs"`
	Observations []ObservationCount `json:"observations"`
	Statements   []StatementCount   `json:"statements"`
	Duties       []DutyCount        `json:"duties"`
	Lines        []LineCount        `json:"lines"`
	// Requests is nil if no inquiry holds a request.
	Requests *Requests `json:"requests,omitempty"`
	// More counts the events that the tables omit because of MaxGroups or MaxObservations.
	More uint64 `json:"more,omitempty"`
}

// The maximum size of published statistics, and the minimum samples that hide single delays.
const (
	MaxGroups = 1 << 13 // most rows in one table; a row has one party, kind, status and precedence
	// completed duties needed to publish a median and a share; fewer would reveal single delays
	MinSample = 5
	// completed duties needed to publish a 95th percentile; fewer would reveal the slowest one
	MinTail = 20
)

// LogCount says how many entries a log has, and how many of them the export shows.
type LogCount struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Kind       export.Kind   `json:"kind"`
	With       hotline.Party `json:"with,omitempty"`
	Entries    uint64        `json:"entries"`
	Shown      uint64        `json:"shown"`
	Witnesses  int           `json:"witnesses"` // number of independent witnesses
}

// ObservationCount is the number of observations with one code about one party, or about one of two
// parties.
type ObservationCount struct {
	Party  hotline.Party `json:"party"`
	Other  hotline.Party `json:"other,omitempty"`
	Class  audit.Class   `json:"class"`
	Code   audit.Code    `json:"code"`
	Status string        `json:"status,omitempty"`
	Count  uint64        `json:"count"`
}

// StatementCount counts statements, once for each addressee.
type StatementCount struct {
	From       hotline.Party `json:"from"`
	Kind       string        `json:"kind"`
	Status     string        `json:"status"`
	Precedence string        `json:"precedence"`
	Count      uint64        `json:"count"`
	// Received counts the statements that have a receipt, or that the receiver's log shows.
	Received uint64 `json:"received"`
	Rejected uint64 `json:"rejected"`
}

// DutyCount counts one party's duties of one class, status and precedence.
type DutyCount struct {
	Party      hotline.Party `json:"party"`
	Duty       string        `json:"duty"`
	Role       audit.Role    `json:"role"`
	Status     string        `json:"status,omitempty"`
	Precedence string        `json:"precedence,omitempty"`
	Count      uint64        `json:"count"`
	InTime     uint64        `json:"in_time"`
	Late       uint64        `json:"late"`
	NotDone    uint64        `json:"not_done"`
	Running    uint64        `json:"running"`
	// Other counts duties that were never overdue, and were withdrawn, lifted, not shown or not
	// judged.
	Other uint64 `json:"other"`
	// Figures is absent if fewer than MinSample duties were done.
	Figures *Figures `json:"figures,omitempty"`
}

// Figures summarize how long duties took from opening until done: a count, the share done in time,
// and percentiles.
type Figures struct {
	Done uint64 `json:"done"` // number of duties in these figures
	// share of duties done in time among all done or overdue ones
	OnTimePermille uint64 `json:"on_time_permille"`
	// Median is the median time until a duty was done, in milliseconds, by nearest rank.
	Median hotline.Time `json:"median"`
	// Percentile95 is absent if fewer than MinTail duties were done.
	Percentile95 *hotline.Time `json:"percentile_95,omitempty"`
}

// LineCount counts the line tests of one direction, according to the log of the tests' sender.
type LineCount struct {
	From      hotline.Party `json:"from"`
	To        hotline.Party `json:"to"`
	Status    string        `json:"status"`
	Tests     uint64        `json:"tests"`
	Answered  uint64        `json:"answered"`
	Missed    uint64        `json:"missed"`
	MostInRow uint64        `json:"most_missed_in_a_row"`
	// Availability is the permille of answered tests among the answered and missed ones; absent
	// without any.
	Availability *uint64 `json:"availability_permille,omitempty"`

	row uint64
}

// NewStatistics counts the events of the report. Delays are sorted in temporary files, so memory
// does not grow with the logs.
func NewStatistics(r *audit.Report) (s *Statistics, err error) {
	s = &Statistics{Logs: []LogCount{}, Observations: countObservations(r), More: r.MoreProtocol + r.MoreTerms}
	for _, l := range r.Logs {
		n := len(l.Outside)
		for _, w := range l.Witnesses {
			if w.Independent {
				n++
			}
		}
		s.Logs = append(s.Logs, LogCount{l.Party, l.Generation, l.Kind, l.With, l.Size, l.Shown, n})
	}
	first, last := r.TimeSpan()
	if period := r.Selection(); period.Overlaps(first, last) {
		first, last = max(first, period.From), min(last, cmp.Or(period.Until, hotline.LastTime)-1)
	} else {
		first, last = cmp.Or(period.From, period.Until-1), cmp.Or(period.Until, period.From+1)-1
	}
	s.From, s.To = audit.FormatDay(first), audit.FormatDay(last)
	for _, count := range []func(*audit.Report, *Statistics) error{countStatements, countDuties, addLineTestCounts} {
		if err := count(r, s); err != nil {
			return nil, err
		}
	}
	if s.Conduct, err = NewConduct(r); err != nil {
		return nil, err
	}
	s.Conduct.removeCases()
	s.Conduct.removeTimes()
	if s.Requests, err = CountRequests(r, 0, hotline.LastTime+1, MaxGroups); err != nil {
		return nil, err
	}
	return s, nil
}

func countObservations(r *audit.Report) []ObservationCount {
	groups := Groups[ObservationCount]{}
	for i := range r.Observations {
		o := &r.Observations[i]
		if g, _ := groups.GetOrAdd(ObservationCount{Party: o.Party, Other: o.Other, Class: o.Class,
			Code: o.Code, Status: o.Status}); g != nil {
			g.Count++
		}
	}
	return groups.Sorted(func(a, b ObservationCount) int {
		return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Other, b.Other), cmp.Compare(a.Code, b.Code),
			CompareActualFirst(a.Status, b.Status))
	})
}

func countStatements(r *audit.Report, s *Statistics) error {
	groups := Groups[StatementCount]{}
	for v, err := range r.Statements() {
		if err != nil {
			return err
		}
		g, _ := groups.GetOrAdd(StatementCount{From: v.From, Kind: v.Kind, Status: v.Status, Precedence: v.Precedence})
		if g == nil {
			s.More++
			continue
		}
		g.Count++
		if v.Received != 0 && v.Rejected == "" {
			g.Received++
		}
		if v.Rejected != "" {
			g.Rejected++
		}
	}
	s.Statements = groups.Sorted(func(a, b StatementCount) int {
		return cmp.Or(CompareActualFirst(a.Status, b.Status), cmp.Compare(a.From, b.From),
			strings.Compare(a.Kind, b.Kind),
			comparePrecedence(a.Precedence, b.Precedence))
	})
	return nil
}

func countDuties(r *audit.Report, s *Statistics) error {
	delays := newDelays(r.TempDir())
	groups := Groups[DutyCount]{}
	for v, err := range r.Verdicts() {
		if err != nil {
			return err
		}
		if v.Role == audit.Clock {
			continue // timers are no duties of officers; line tests have their own table
		}
		g, n := groups.GetOrAdd(DutyCount{Party: v.Party, Duty: v.Duty, Role: v.Role, Status: v.Status,
			Precedence: v.Precedence})
		if g == nil {
			s.More++
			continue
		}
		g.add(&v)
		if (v.Outcome == audit.InTime || v.Outcome == audit.DoneLate) && v.Opened != 0 && v.Ended >= v.Opened {
			if err := delays.Add(n, v.Ended-v.Opened); err != nil {
				return err
			}
		}
	}
	err := delays.Visit(MinSample, []uint64{50, 95}, func(n uint64, values []hotline.Time) {
		g := groups.list[n]
		g.Figures = &Figures{Done: delays.Count(n), OnTimePermille: onTimePermille(g.InTime, g.Late, g.NotDone),
			Median: values[0]}
		if delays.Count(n) >= MinTail {
			g.Figures.Percentile95 = &values[1]
		}
	})
	s.Duties = groups.Sorted(func(a, b DutyCount) int {
		return cmp.Or(CompareActualFirst(a.Status, b.Status), cmp.Compare(a.Party, b.Party),
			strings.Compare(a.Duty, b.Duty),
			cmp.Compare(a.Role, b.Role), comparePrecedence(a.Precedence, b.Precedence))
	})
	return err
}

func (g *DutyCount) add(v *audit.Verdict) {
	g.Count++
	cells := [...]*uint64{columnInTime: &g.InTime, columnLate: &g.Late, columnNotDone: &g.NotDone,
		columnRunning: &g.Running, columnCancelled: &g.Other, columnNotShown: &g.Other}
	*cells[columnOf(v)]++
}

func addLineTestCounts(r *audit.Report, s *Statistics) error {
	groups := Groups[LineCount]{}
	for v, err := range r.LineTests() {
		if err != nil {
			return err
		}
		g, _ := groups.GetOrAdd(LineCount{From: v.From, To: v.To, Status: v.Status})
		if g == nil {
			s.More++
			continue
		}
		g.Tests++
		switch {
		case v.Answered != 0:
			g.Answered, g.row = g.Answered+1, 0
		case v.Missed:
			g.Missed, g.row = g.Missed+1, g.row+1
			g.MostInRow = max(g.MostInRow, g.row)
		}
	}
	for _, g := range groups.list {
		if n := g.Answered + g.Missed; n > 0 {
			g.Availability = new(g.Answered * 1000 / n)
		}
	}
	s.Lines = groups.Sorted(func(a, b LineCount) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To),
			CompareActualFirst(a.Status, b.Status))
	})
	return nil
}

// Groups holds one row per key, at most MaxGroups unless limit is set. A row starts as a copy of
// its key.
type Groups[T comparable] struct {
	at    map[T]uint64
	list  []*T
	limit uint64
}

// GetOrAdd returns the row for key and its position, adding a copy of key as a new row if needed.
// The row is nil if the limit is reached.
func (g *Groups[T]) GetOrAdd(key T) (row *T, position uint64) {
	if n, ok := g.at[key]; ok {
		return g.list[n], n
	}
	n := uint64(len(g.list))
	if n >= cmp.Or(g.limit, MaxGroups) {
		return nil, 0
	}
	if g.at == nil {
		g.at = map[T]uint64{}
	}
	g.at[key] = n
	g.list = append(g.list, &key)
	return g.list[n], n
}

// Sorted returns copies of the rows, in the order of compare. The result is never nil.
func (g *Groups[T]) Sorted(compare func(a, b T) int) []T {
	list := make([]T, 0, len(g.list))
	for _, v := range g.list {
		list = append(list, *v)
	}
	// The compiler would build all of slices.SortFunc again for each type of row.
	sort.Slice(list, func(i, j int) bool { return compare(list[i], list[j]) < 0 })
	return list
}

// CompareActualFirst puts ACTUAL first, then EXERCISE, then TEST, then no status.
func CompareActualFirst(a, b string) int {
	return cmp.Compare(hotline.StatusByName(a)-1, hotline.StatusByName(b)-1)
}

// comparePrecedence puts FLASH first.
func comparePrecedence(a, b string) int {
	return cmp.Compare(hotline.PrecedenceByName(a)-1, hotline.PrecedenceByName(b)-1)
}
