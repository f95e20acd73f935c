package tally

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/casefile"
)

// Standings is the table of the parties for one status. It has the same columns for each, in which
// what a party did shows as plainly as what it failed to do.
type Standings struct {
	Status string
	Rows   []Standing // by party
}

// Standing is the row of one party.
type Standing struct {
	Party  hotline.Party
	Counts [len(StandingColumns)]uint64
}

// StandingColumns names the columns: deadlines, warnings, and the attacks that the party was asked
// to stop, by its answer and by the asker's last word.
var StandingColumns = [...]string{"met", StandingMissed: "missed", "alleged", "warnings", "asked", "done", "refused",
	"other", "open", "withdrawn", "ended", "continues"}

const (
	standingMet = iota
	// StandingMissed is the only column of faults that the logs prove.
	StandingMissed
	standingAlleged
	standingWarnings
	standingAsked
	standingDone
	standingRefused
	standingOther
	standingOpen
	standingWithdrawn
	standingEnded
	standingContinues
)

// CountStandings returns a table for each status that occurs, and at least one.
func CountStandings(r *audit.Report, c *Conduct) (list []Standings, _ error) {
	tables := map[string]map[hotline.Party]*Standing{}
	add := func(status string, p hotline.Party, column int, n uint64) {
		if status = cmp.Or(status, hotline.Actual.String()); tables[status] == nil {
			tables[status] = map[hotline.Party]*Standing{}
		}
		if tables[status][p] == nil {
			tables[status][p] = new(Standing)
		}
		tables[status][p].Counts[column] += n
	}
	for _, p := range c.Parties {
		for _, f := range AllFindings(&p) {
			if column, ok := columnOfFinding(&f); ok {
				add(f.Status, p.Party, column, f.Count)
			}
		}
	}
	for a, err := range r.Attacks() {
		if err != nil {
			return nil, err
		}
		for _, column := range columnsOfRequest(&a) {
			add(a.Status.String(), a.To, column, 1)
		}
	}
	if len(tables) == 0 {
		tables[hotline.Actual.String()] = nil
	}
	for _, status := range slices.SortedFunc(maps.Keys(tables), CompareActualFirst) {
		t := Standings{Status: status}
		for _, p := range c.Parties {
			row := *cmp.Or(tables[status][p.Party], new(Standing))
			row.Party = p.Party
			t.Rows = append(t.Rows, row)
		}
		list = append(list, t)
	}
	return list, nil
}

// Gaps lists the findings that say that the evidence about a party is not whole.
var Gaps = []FindingCode{LostLog, NoExport, PartialExport, StaleExport, NotJudged}

// HasGaps reports whether the logs of a party were not given whole, or it keeps none.
func HasGaps(p *PartyConduct) bool {
	return slices.ContainsFunc(p.Findings, func(f Finding) bool { return f.Code == NoLog || slices.Contains(Gaps, f.Code) })
}

// IsProvedLapse reports whether a finding is a missed deadline that its party's signatures prove.
func IsProvedLapse(f *Finding) bool { return f.Source != "" && f.Source != OthersWord }

func columnOfFinding(f *Finding) (column int, ok bool) {
	switch {
	case f.Code == InTime:
		return standingMet, true
	case IsProvedLapse(f):
		return StandingMissed, true
	case f.Source == OthersWord:
		return standingAlleged, true
	}
	return standingWarnings, f.Code == Warned
}

func columnsOfRequest(a *audit.Attack) []int {
	if !a.Requested() {
		return nil
	}
	answer := standingOther
	switch a.Reply {
	case "", casefile.NoResult:
		answer = standingOpen
		if !a.Request.Stands {
			answer = standingWithdrawn
		}
	case casefile.SaidStopped:
		answer = standingDone
	case casefile.Declined:
		answer = standingRefused
	}
	switch {
	case a.LastSaidContinues():
		return []int{standingAsked, answer, standingContinues}
	case a.Request.Ended != 0:
		return []int{standingAsked, answer, standingEnded}
	}
	return []int{standingAsked, answer}
}
