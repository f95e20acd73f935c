package words

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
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
	Cases []ReportCase // the gravest first
	Talk  []*Entry     // statements of the period outside any case, the oldest first
	// Open and Status are the parts of the list of what is open. In the report of one case, they
	// hold only the items of that case. To that of a period, the caller adds Open.Unsent.
	Open   Overview
	Status desk.StatusView
	// Ours holds that list's tasks for our party, and OwedByThem those for which it waits, the most
	// urgent first.
	Ours, Theirs []Task
	Notes        bool // the page shows our internal notes
	KeepsNotes   bool // the officer may read notes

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
func (r *Report) LeaveOut(rows []Attack) {
	r.MoreCases++
	for _, a := range rows {
		if a.Card != nil {
			r.MoreCases += len(a.Card.Rows) - 1
		}
		if a.First.GoesOn() {
			r.MoreAttacks++
		}
	}
}

// ReportCase is a case in a report.
type ReportCase struct {
	*Case
	Opening *Entry // the statement that gives the case its title; nil if it cannot be read
	// Further is the case in which we have passed on a request of this one, or nil.
	Further *casefile.File
	// Rank is the place of the case in the order of importance, from 0.
	Rank int
	// Rows holds its attacks, ended ones too. The report of one case has only those that go on.
	// In that of a period, the case of a card's first row stands for all cases of the card.
	Rows []Attack
	// Last holds each party's last answers, and what it has said since. In a long case, some of
	// them may be older than Entries.
	Last []*Entry
	// Together holds the other cases of the card that the case stands for. They have only their
	// summary, their Entries and Last.
	Together []ReportCase
}

// CaseTitle returns the title of the case whose subject is a statement. reader is the officer's
// party; body may be nil.
func (p *Formatter) CaseTitle(h *hotline.Header, body hotline.Body, reader hotline.Party) string {
	if h.Kind == hotline.KindInquiry && h.Case == nil && h.Re != nil && h.From == reader {
		// Otherwise it would have the title of the inquiry that it passes on.
		plain := *h
		plain.Re = nil
		return p.Text("console.case-passed-on", "parties", p.PartyNames(h.To), "title", p.CaseTitle(&plain, body, reader))
	}
	if d, ok := body.(*hotline.Detection); ok && d.Text == "" && d.Hit != nil {
		return p.Text("console.case-hit", "what", prose.Cut(prose.OneLine(d.Hit.Signatures[0]), titleColumns))
	}
	if title := history.TitleOf(body); title != "" {
		return title
	}
	if a, ok := body.(*hotline.Assessment); ok && a.Note != "" {
		return p.FirstWords(&hotline.Detection{Text: a.Note})
	}
	if q, ok := body.(*hotline.Inquiry); ok {
		// An inquiry about a sensor's hit begins with times, which make a poor title.
		if rows := history.TrafficOf(q).Rows; len(rows) > 0 && rows[0].Source != "" {
			return p.Text("console.case-traffic", "source", rows[0].Source)
		}
	}
	return cmp.Or(p.FirstWords(body), p.Headline(h, nil, reader))
}
