package judge

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/internal/standing"
)

// A duty is not done by a statement that its author takes back (SPEC §10.6 rule 8). The ledger
// keeps such a duty closed, so no replay tells of that.

// RetractedAnswer is the answer or report that ended a duty, and was retracted with nothing in its
// place.
type RetractedAnswer struct {
	Statement  string       `json:"statement"`  // its id, in hexadecimal
	Retraction string       `json:"retraction"` // the id of the retraction
	Time       hotline.Time `json:"time"`       // of the retraction, by the log of its sender
}

// answerRow is a verdict that an answer or report ended, or a gap in its case.
type answerRow struct {
	Case    string
	Verdict *Verdict
	Gap     gapKey
	Answer  RetractedAnswer
}

type gapKey struct {
	Statement hotline.ID
	From, To  hotline.Party
	Duty      hotline.Duty
}

func compareAnswerRows(a, b *answerRow) int { return cmp.Compare(a.Case, b.Case) }

// markRetractedAnswers moves the verdicts in rows to settled, and sets Retracted where it applies.
func (r *Report) markRetractedAnswers(rows *spill.Sorter[answerRow], settled *spill.Sorter[Verdict]) error {
	for acts, err := range r.acts.EqualRuns() {
		if err != nil {
			return err
		}
		if err := addGaps(rows, acts); err != nil {
			return err
		}
	}
	for same, err := range rows.EqualRuns() {
		if err != nil {
			return err
		}
		gaps := map[gapKey]*RetractedAnswer{}
		for _, row := range same {
			if row.Verdict == nil {
				gaps[row.Gap] = &row.Answer
			}
		}
		for _, row := range same {
			if v := row.Verdict; v != nil {
				v.Retracted = gaps[gapKey{v.DoneBy, v.Party, v.Peer, OwedDutyClass(v)}]
				if err := settled.Add(v); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// addGaps adds a row for each duty that a retraction in one case leaves undone.
func addGaps(rows *spill.Sorter[answerRow], acts []*actRow) error {
	if !slices.ContainsFunc(acts, func(x *actRow) bool { return x.Kind == hotline.KindRetract }) {
		return nil
	}
	var list []standing.Statement
	seen := map[requestRowKey]bool{}
	for _, x := range sortedByTime(acts) {
		if key := (requestRowKey{x.ID, x.From, x.To}); !x.Aside && !seen[key] {
			seen[key] = true
			list = append(list, standing.Statement{ID: x.ID, Re: x.Re, Kind: x.Kind, From: x.From, To: x.To,
				Time: x.Time, Disposition: x.Disposition})
		}
	}
	for _, g := range standing.Gaps(list) {
		x := g.Retracted
		for _, duty := range g.Duties {
			if err := rows.Add(&answerRow{Case: acts[0].Case, Gap: gapKey{x.ID, x.From, x.To, duty},
				Answer: RetractedAnswer{x.ID.String(), g.Retraction.ID.String(), g.Retraction.Time}}); err != nil {
				return err
			}
		}
	}
	return nil
}

// reopenIfRetracted gives a duty the outcome that it has without its retracted answer. Overdue
// stays the word of the log.
func (r *Report) reopenIfRetracted(v *Verdict) {
	if v.Retracted == nil {
		return
	}
	end := v.Retracted.Time
	for i := range r.Logs {
		if l := &r.Logs[i]; l.Party == v.Log {
			end = max(end, l.Last)
		}
	}
	if v.Outcome = NotDone; !v.Overdue && end < v.Due {
		v.Outcome = Running
	}
	v.Ended, v.Entry, v.Provable = 0, 0, nil
}
