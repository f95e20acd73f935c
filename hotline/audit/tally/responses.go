package tally

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// PartyResponses says how soon a party responded to ACTUAL statements (SPEC §10.7 rule 18).
type PartyResponses struct {
	Party       hotline.Party `json:"party"`
	Acknowledge ResponseTime  `json:"acknowledge"`
	Answer      ResponseTime  `json:"answer"` // the first one to a request
}

// ResponseTime holds the times from the receipt of a statement to a response, in milliseconds.
type ResponseTime struct {
	Count uint64 `json:"count"`
	// Open counts those of Count without a response. Each has waited until its log ends.
	Open    uint64       `json:"still_open"`
	Median  hotline.Time `json:"median"` // by nearest rank
	Longest hotline.Time `json:"longest"`
}

// maxRememberedAnswers limits the memory of a responseCounter.
const maxRememberedAnswers = 1 << 20

// responseCounter times the duties with a deadline in [from, until).
type responseCounter struct {
	from, until hotline.Time
	rows        []PartyResponses
	rowOf       map[hotline.Party]int
	logEnds     map[logID]hotline.Time
	delays      *Delays // in two groups for each row
	// answers holds the answers that have ended a duty. An interim one opens another duty, which
	// must not count as a further request.
	answers map[hotline.ID]bool
}

func newResponseCounter(r *audit.Report, parties []Coverage, from, until hotline.Time) *responseCounter {
	c := &responseCounter{from: from, until: until, rowOf: map[hotline.Party]int{}, logEnds: endsOfLogs(r),
		delays: newDelays(r.TempDir()), answers: map[hotline.ID]bool{}}
	for i, p := range parties {
		c.rows = append(c.rows, PartyResponses{Party: p.Party})
		c.rowOf[p.Party] = i
	}
	return c
}

// add must get the duties in the order of their deadlines, also those before the period.
func (c *responseCounter) add(v *audit.Verdict) error {
	row, isListed := c.rowOf[v.Party]
	if !isListed || v.Status != hotline.Actual.String() || v.Due >= c.until {
		return nil
	}

	group := uint64(2 * row)
	switch audit.OwedDutyClass(v) {
	case hotline.DutyAcknowledge:
	case hotline.DutyReply, hotline.DutyAssist, hotline.DutyConsult:
		nextDue := v.Ended + (v.Due - v.Opened)
		if !v.DoneBy.IsZero() && nextDue >= c.from && len(c.answers) < maxRememberedAnswers {
			c.answers[v.DoneBy] = true
		}
		if c.answers[v.Subject] {
			return nil
		}
		group++
	default:
		return nil
	}
	if v.Due < c.from || v.Opened == 0 {
		return nil
	}

	times, ended := c.timesOf(group), v.Ended
	switch column := columnOf(v); {
	case column == columnNotDone || column == columnRunning:
		times.Open++
		if v.Outcome != audit.Lifted {
			ended = 0 // an answer that was retracted has ended nothing
		}
		ended = cmp.Or(ended, c.logEnds[logID{v.Log, v.Generation}])
	case ended == 0 || column != columnInTime && column != columnLate:
		return nil
	}
	times.Count++
	return c.delays.Add(group, max(0, ended-v.Opened))
}

func (c *responseCounter) timesOf(group uint64) *ResponseTime {
	if group%2 == 0 {
		return &c.rows[group/2].Acknowledge
	}
	return &c.rows[group/2].Answer
}

func (c *responseCounter) finish() ([]PartyResponses, error) {
	return c.rows, c.delays.Visit(1, []uint64{50, 100}, func(group uint64, values []hotline.Time) {
		times := c.timesOf(group)
		times.Median, times.Longest = values[0], values[1]
	})
}
