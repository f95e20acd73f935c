package audit

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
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

// answerRow is a verdict that an alert, answer or report ended, or a gap in its case.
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

// markRetractedAnswers moves the verdicts in rows to settled, and sets Retracted and Unreadable.
func markRetractedAnswers(r *Report, rows *spill.Sorter[answerRow], settled *spill.Sorter[Verdict]) error {
	for row, err := range fromCases(r, gapsOfCase) {
		if err == nil {
			err = rows.Add(&row)
		}
		if err != nil {
			return err
		}
	}
	for same, err := range rows.EqualRuns() {
		if err != nil {
			return err
		}
		gaps, unreadable := map[gapKey]*RetractedAnswer{}, map[hotline.Party]hotline.Party{}
		for _, row := range same {
			if g := row.Gap; g.Duty == hotline.DutyAlert {
				unreadable[g.From] = cmp.Or(unreadable[g.From], g.To)
			} else if row.Verdict == nil {
				gaps[row.Gap] = &row.Answer
			}
		}
		for _, row := range same {
			if v := row.Verdict; v != nil {
				v.Retracted = gaps[gapKey{v.DoneBy, v.Party, v.Peer, OwedDutyClass(v)}]
				if v.Class == hotline.DutyAlert {
					v.Unreadable = unreadable[v.Party]
				}
				if err := settled.Add(v); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// gapsOfCase returns a row for each duty that a retraction leaves undone, and for each party that
// could read no warning.
func gapsOfCase(rows caseRows) (list []answerRow) {
	f := rows.file(func(x *caseRow) bool { return x.Tendered && !x.Aside })
	for _, g := range f.Gaps() {
		x := g.Retracted
		for _, duty := range g.Duties {
			list = append(list, answerRow{Case: rows[0].Case, Gap: gapKey{x.ID, x.From, g.To, duty},
				Answer: RetractedAnswer{x.ID.String(), g.Retraction.ID.String(), g.Retraction.Time}})
		}
	}
	for _, w := range f.Warnings() {
		if !w.Read {
			list = append(list, answerRow{Case: rows[0].Case, Gap: gapKey{w.Unread.ID, w.Unread.From, w.To, hotline.DutyAlert}})
		}
	}
	return list
}

// reopenIfRetracted gives a duty the outcome that it has without its retracted answer. Overdue
// stays the word of the log.
func (r *Report) reopenIfRetracted(v *Verdict) {
	if v.Retracted == nil {
		return
	}
	end := max(v.Retracted.Time, r.endOfLog(v.Log))
	if v.Outcome = NotDone; !v.Overdue && end < v.Due {
		v.Outcome = Running
	}
	v.Ended, v.Entry, v.Provable = 0, 0, nil
}
