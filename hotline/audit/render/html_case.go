package render

import (
	"cmp"
	"html/template"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/timeline"
)

// Limits on the cases in the HTML report.
const (
	maxKnownCases = 1 << 14
	MaxCaseRows   = 200
	MaxLanes      = 8 // most parties that get their own column in a case's table
)

// caseTable is the story of one case: a row for each act in the order of time, a column for each
// party. Receipts and acknowledgements are in the row of their statement.
type caseTable struct {
	Number    int
	Name      string // the case, as PARTY/ID
	Status    string
	Overdue   bool
	First     hotline.Time
	Last      hotline.Time
	Lanes     []hotline.Party
	LanesMore int
	Rows      []*caseRow
	More      uint64       // number of rows that are omitted
	Unproven  bool         // some row's time rests only on one party's own clock
	Within    hotline.Time // widest proven time span among the rows that have one
	Said      []quotation
	Requests  []audit.RequestState
	Timeline  template.HTML

	rank   int                 // its place among the cases of the attacks
	lapses []timeline.Act      // the missed deadlines that the logs prove
	sent   map[string]*caseRow // rows of sent statements, by statement id
	hidden map[hotline.Party]bool
}

// passageKey identifies a relayed statement by its id and addressee.
type passageKey struct {
	statement string
	to        hotline.Party
}

// caseRow is one row in the table of a case: a statement or a missed deadline.
type caseRow struct {
	Time     hotline.Time
	NewDay   bool // NewDay is set on the first row of each day.
	Unproven bool // no signature of another party bounds the time
	Late     bool
	Lane     int               // the column of the party that acts
	Cells    [][]template.HTML // the row's cells, one per party column

	by    hotline.Party
	kind  string // of the statement
	order int
	said  map[hotline.Party][]template.HTML
}

// fillCases chooses the cases that the report shows, and fills the table of each with its events.
func (p *htmlReport) fillCases() error {
	known, beyond, err := p.collectCases()
	if err != nil {
		return err
	}
	shown := p.chooseCases(known)
	p.CasesMore = uint64(len(known)-len(p.Cases)) + beyond
	for s, err := range p.Statements() {
		if err != nil {
			return err
		}
		if c := shown[s.Case]; c != nil && !slices.Contains(replyKinds, s.Kind) {
			p.addStatement(c, &s)
		}
	}
	for e, err := range p.Chronology() {
		if err != nil {
			return err
		}
		if c := shown[e.Case]; c != nil && slices.Contains(localKinds, e.Kind) && e.Type == "sent" {
			row := c.addRow(e.Time, e.Party)
			p.recordProvenTimeSpan(c, row, e.Party, e.Generation, e.Entry)
			words := []rendered{p.tr.renderCode("kind", e.Kind)}
			if e.Verdict != 0 {
				words = append(words, p.tr.renderCode("verdict", e.Verdict))
			}
			c.addLineToPartyCell(row, e.Party, p.tr.joinAsList(words...))
			p.addFirstSight(c, row, e.Party, e.Detected)
			if row != nil {
				c.sent[e.Statement], row.kind = row, e.Kind
				row.order -= MaxCaseRows // before the alert of the same moment
			}
		}
	}
	return p.fillQuotations(shown)
}

// chooseCases fills p.Cases in the order of the attacks, and returns them by name. Of other cases,
// those with a late duty come first.
func (p *htmlReport) chooseCases(known []*caseTable) map[string]*caseTable {
	var attacks []*attackText
	ranks := map[string]int{}
	for _, g := range p.Conclusion.Attacks {
		for _, a := range g.Attacks {
			attacks = append(attacks, a)
			for _, name := range a.cases {
				ranks[name] = cmp.Or(ranks[name], len(ranks)+1)
			}
		}
	}
	for _, c := range known {
		c.rank = cmp.Or(ranks[c.Name], len(ranks)+1)
	}
	slices.SortFunc(known, func(a, b *caseTable) int {
		return cmp.Or(tally.CompareActualFirst(a.Status, b.Status), cmp.Compare(a.rank, b.rank),
			-tally.CompareBool(a.Overdue, b.Overdue), cmp.Compare(a.First, b.First), cmp.Compare(a.Name, b.Name))
	})
	p.Cases = known[:min(len(known), MaxPageCases)]
	shown := map[string]*caseTable{}
	for i, c := range p.Cases {
		c.Number, c.sent, c.hidden = i+1, map[string]*caseRow{}, map[hotline.Party]bool{}
		shown[c.Name] = c
	}
	for _, a := range attacks {
		if c := shown[a.Case]; c != nil {
			a.Number = c.Number
		}
	}
	return shown
}

// collectCases returns a table for each case in the chronology, up to maxKnownCases, and the number
// of entries in further cases.
func (p *htmlReport) collectCases() (list []*caseTable, omittedEntries uint64, err error) {
	at := map[string]*caseTable{}
	p.passed = map[passageKey]*audit.Event{}
	for e, err := range p.Chronology() {
		if err != nil {
			return nil, 0, err
		}
		if x := e.Passage; x != nil && len(p.passed) < maxKnownCases {
			p.passed[passageKey{x.Statement, x.To}] = &e
		}
		if e.Case == "" {
			continue
		}
		c := at[e.Case]
		if c == nil {
			if len(at) >= maxKnownCases {
				omittedEntries++
				continue
			}
			c = &caseTable{Name: e.Case, First: e.Time}
			at[e.Case] = c
			list = append(list, c)
		}
		c.Status = cmp.Or(c.Status, e.Status)
		c.Overdue = c.Overdue || e.Type == "overdue"
		c.Last = e.Time
	}
	return list, omittedEntries, nil
}

var (
	// replyKinds are the kinds of statement that get no row, because they appear in the row of
	// another statement or of a late duty.
	replyKinds = []string{hotline.KindAcknowledgement.String(), hotline.KindReject.String(),
		hotline.KindEscalation.String(), hotline.KindNonDelivery.String()}
	// localKinds are the kinds of statement that are never sent to another party.
	localKinds = []string{hotline.KindDetection.String(), hotline.KindAssessment.String(),
		hotline.KindRatification.String()}
)

// addStatement adds the delivery of a statement to one addressee to the case's table.
func (p *htmlReport) addStatement(c *caseTable, s *audit.Statement) {
	row := c.sent[s.ID]
	if row == nil {
		if row = c.addRow(s.Tendered, s.From); row == nil {
			return
		}
		c.sent[s.ID], row.kind = row, s.Kind
		p.recordProvenTimeSpan(c, row, s.From, s.Generation, s.TenderedAs)
		c.addLineToPartyCell(row, s.From,
			p.tr.joinAsList(p.tr.renderCode("kind", s.Kind), p.tr.renderCode("precedence", s.Precedence)))
		if s.Kind == hotline.KindAssistanceResponse.String() {
			c.addLineToPartyCell(row, s.From, p.tr.joinAsList(p.tr.renderCode("disposition", s.Disposition.String())))
		}
		if slices.Contains(warningKinds, s.Kind) {
			p.addFirstSight(c, row, s.From, s.Detected)
		}
	}
	if e := p.passed[passageKey{s.ID, s.To}]; e != nil {
		c.addLineToPartyCell(row, s.To,
			p.tr.translateAuditText("passed-on", "party", e.Peer, "time", timeOfDay(e.Passage.Signed)))
	}
	switch {
	case s.Rejected != "":
		c.addLineToPartyCell(row, s.To,
			p.tr.translateAuditText("unaccepted", "reason", p.tr.renderCode("refusal", s.Rejected)))
		return
	case s.Received == 0:
		c.addLineToPartyCell(row, s.To, p.tr.translateAuditText("unreceived"))
	default:
		c.addLineToPartyCell(row, s.To,
			p.tr.translateAuditText("got", "span", p.timeSinceTender(s, s.Received)))
	}
	if s.Acknowledged != 0 {
		c.addLineToPartyCell(row, s.To,
			p.tr.translateAuditText("had", "span", p.timeSinceTender(s, s.Acknowledged)))
	}
}

// timeSinceTender renders the time until a moment of the addressee's clock.
func (p *htmlReport) timeSinceTender(s *audit.Statement, at hotline.Time) rendered {
	differed := p.ClocksDiffered(s.Tendered, at, s.From, s.To)
	return p.tr.markUncertain(p.tr.renderDurationRoundedUp(at-s.Tendered), differed)
}

// addFirstSight adds the time of detection that a party signed. The time of the row is when the
// party logged its statement, which may be much later.
func (p *htmlReport) addFirstSight(c *caseTable, row *caseRow, party hotline.Party, detected hotline.Time) {
	if detected != 0 {
		c.addLineToPartyCell(row, party,
			p.tr.translateAuditText("first-sight", "time", audit.FormatDay(detected)+" "+timeOfDay(detected)))
	}
}

// addMissedDeadline adds a late duty of the case at its deadline.
func (c *caseTable) addMissedDeadline(v *audit.Verdict, tr translator) {
	if !v.Overdue || v.Role == audit.Clock {
		return
	}
	duty, party := tr.renderCode("duty", v.Duty), v.Party
	var text template.HTML
	switch {
	case v.Automatic:
		text = tr.translateAuditText("overdue", "duty", duty, "outcome", rendered(tr.book.Text("audit.unreleased")))
	case v.Role == audit.Provisional && v.Admitted == nil:
		party, text = v.Log, tr.translateAuditText("in-vain", "party", v.Party, "duty", duty)
	case v.Outcome == audit.DoneLate:
		text = tr.translateAuditText("late-by", "span", tr.renderDelay(*v), "duty", duty)
	case audit.LeftUndone(v):
		text = tr.translateAuditText("undone", "duty", duty)
	default:
		text = tr.translateAuditText("overdue", "duty", duty, "outcome", tr.renderCode("outcome", v.Outcome))
	}
	row := c.addRow(v.Due, party)
	if row == nil {
		return
	}
	if row.Late = v.Role == audit.Owed || v.Admitted != nil; row.Late {
		c.lapses = append(c.lapses, timeline.Act{Time: v.Due, By: v.Party, Missed: audit.OwedDutyClass(v)})
	}
	c.addLineToPartyCell(row, party, text)
	if v.Shortened != nil {
		c.addLineToPartyCell(row, party, escapeCodebookText(tr.describeShortening(v.Party, v.Shortened)))
	}
	if v.Reason != "" {
		c.addLineToPartyCell(row, party,
			tr.translateAuditText("reason", "reason", tr.renderCode("reason", v.Reason)))
	}
}

// addRow appends a row to the case's table. It returns nil if the table is full.
func (c *caseTable) addRow(at hotline.Time, by hotline.Party) *caseRow {
	if len(c.Rows) >= MaxCaseRows {
		c.More++
		return nil
	}
	row := &caseRow{Time: at, by: by, order: len(c.Rows), said: map[hotline.Party][]template.HTML{}}
	c.Rows = append(c.Rows, row)
	return row
}

// addLineToPartyCell adds a line of text to a party's cell in a row of the case's table.
func (c *caseTable) addLineToPartyCell(row *caseRow, party hotline.Party, line template.HTML) {
	if row == nil {
		return
	}
	if !slices.Contains(c.Lanes, party) {
		if len(c.Lanes) >= MaxLanes {
			if len(c.hidden) < MaxPageGroups {
				c.hidden[party] = true
			}
			return
		}
		c.Lanes = append(c.Lanes, party)
	}
	row.said[party] = append(row.said[party], line)
}

// recordProvenTimeSpan records the length of the interval within which other parties' signatures
// prove that the entry of a table row was logged.
func (p *htmlReport) recordProvenTimeSpan(c *caseTable, row *caseRow, party hotline.Party, generation, entry uint64) {
	if row == nil {
		return
	}
	i, err := p.Interval(party, generation, entry)
	width, ok := i.Width()
	if err != nil || !ok {
		row.Unproven, c.Unproven = true, true
		return
	}
	c.Within = max(c.Within, hotline.Time(width.Milliseconds()))
}

// sortAndLayOut sorts the rows by time, and gives each party its column.
func (c *caseTable) sortAndLayOut() {
	slices.Sort(c.Lanes)
	slices.SortFunc(c.Rows, func(a, b *caseRow) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.by, b.by), cmp.Compare(a.order, b.order))
	})
	for i, row := range c.Rows {
		row.NewDay = i == 0 || audit.FormatDay(row.Time) != audit.FormatDay(c.Rows[i-1].Time)
		row.Lane = slices.Index(c.Lanes, row.by)
		for _, party := range c.Lanes {
			row.Cells = append(row.Cells, row.said[party])
		}
	}
	c.LanesMore = len(c.hidden)
}
