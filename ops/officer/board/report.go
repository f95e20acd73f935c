package board

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/words"
)

// Report is what a printed report says about one case, or about a period of the watch.
type Report struct {
	Party   hotline.Party
	Officer string
	Summary string // the officer's own words, printed above all else
	Made    hotline.Time
	Since   hotline.Time // when the period begins; 0 in the report of one case
	// TLP is the strictest label of all that the report draws on, and at least AMBER.
	TLP   hotline.TLP
	Cases []ReportCase   // the gravest first
	Talk  []*words.Entry // statements of the period outside any case, the oldest first
	// RowsUpTo works out the rows of the attacks anew, without the statements that are stricter
	// than a ceiling. Only the report of a period has it.
	RowsUpTo func(ceiling hotline.TLP) []AttackRow `json:"-"`
	// Open and Status are the parts of the list of what is open. In the report of one case, they
	// hold only the items of that case. To that of a period, the caller adds Open.Unsent.
	Open   Overview
	Status desk.StatusView
	// Ours holds that list's tasks for our party, and OwedByThem those for which it waits, the most
	// urgent first.
	Ours, Theirs []Task
	Notes        bool // the page shows our internal notes
	KeepsNotes   bool // the officer may read notes
	IsPractice   bool `json:"-"` // made at a desk for practice

	// Unproven holds the statements whose signatures do not verify.
	Unproven []hotline.ID
	// MoreCases, MoreStatements and MoreDuties count what was not fetched.
	MoreCases, MoreStatements, MoreDuties int
	// MoreAttacks counts the attacks that go on in those cases, and the live cases that were not
	// read.
	MoreAttacks int
	Incomplete  bool // more may be missing, which was not counted
	Stale       bool // no leader confirmed the answers
}

// LeaveOut counts a case that the report does not show, with the rows of its attacks.
func (r *Report) LeaveOut(rows []AttackRow) {
	r.MoreCases++
	for _, a := range rows {
		if a.Flood != nil {
			r.MoreCases += len(a.Flood.Rows) - 1
		}
		if a.First.GoesOn() {
			r.MoreAttacks++
		}
	}
}

// ReportCase is a case in a report.
type ReportCase struct {
	*Case
	Opening *words.Entry // the statement that gives the case its title; nil if it cannot be read
	// Further is the case in which we have passed on a request of this one, or nil.
	Further *casefile.File
	// Rank is the place of the case in the order of importance, from 0.
	Rank int
	// Rows holds its attacks, ended ones too. The report of one case has only those that go on.
	// In that of a period, the case of a flood's first row stands for all cases of the flood.
	Rows []AttackRow
	// Last holds each party's last answers, and what it has said since. In a long case, some of
	// them may be older than Entries.
	Last []*words.Entry
	// Together holds the other cases of the flood that the case stands for. They have only their
	// summary, their Entries and Last.
	Together []ReportCase
}
