package render

import (
	"cmp"
	"html/template"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
)

// After its conclusion, the HTML report says who warned whom, and what the logs leave open. The rows
// are counts, so that stays short however long the logs are.

// warningRow counts the alerts of one status from one party to another.
type warningRow struct {
	Status   string
	From, To hotline.Party
	Count    uint64
	First    hotline.Time // time of the first alert

	received, acknowledged stageCount
	noReceipt              bool // an alert is not shown as received, acknowledged or rejected
}

// stageCount counts the alerts that reached a stage.
type stageCount struct {
	count          uint64
	longest        hotline.Time
	clocksDiffered bool
}

// add counts an alert that reached the stage at a time of its addressee's clock.
func (c *stageCount) add(r *audit.Report, s *audit.Statement, at hotline.Time) {
	c.count++
	c.longest = max(c.longest, at-s.Tendered)
	c.clocksDiffered = c.clocksDiffered || r.ClocksDiffered(s.Tendered, at, s.From, s.To)
}

// Received renders how many alerts of a row have a receipt. It says "no" only if all were rejected,
// except in a dossier whose alerts were acknowledged: that page stays as earlier releases wrote it.
func (p *htmlReport) Received(row warningRow) template.HTML {
	if row.received.count == 0 && (row.noReceipt || row.acknowledged.count > 0 && !p.InDossier()) {
		return p.tr.translateAuditText("unreceived")
	}
	return p.tr.renderStage(row.received, row.Count)
}

// Acknowledged renders how many alerts of a row a person has acknowledged.
func (p *htmlReport) Acknowledged(row warningRow) template.HTML {
	if row.acknowledged.count == 0 && row.noReceipt {
		return p.tr.translateCode("outcome", audit.Hidden)
	}
	return p.tr.renderStage(row.acknowledged, row.Count)
}

// HasWarningWithNoReceipt reports whether the table's title must not say that a party was warned.
func (p *htmlReport) HasWarningWithNoReceipt() bool {
	return slices.ContainsFunc(p.Warnings, func(row warningRow) bool { return row.noReceipt })
}

// renderStage renders how many of total alerts reached a stage, and the longest time that took.
func (w translator) renderStage(c stageCount, total uint64) template.HTML {
	if c.count == 0 {
		return w.translateText("say", "no")
	}
	span := w.markUncertain(w.renderDurationRoundedUp(c.longest), c.clocksDiffered)
	within := w.translateAuditText("within", "span", span)
	if total == 1 {
		return within
	}
	return w.translateAuditText("share", "count", c.count, "total", total) + " " + within
}

// unprovenTiming counts duties for which the signatures do not settle whether they were done in
// time.
type unprovenTiming struct {
	Text       string // a key in the codebook's group "audit"
	Status     string
	Party, Log hotline.Party
	Duty       string
	Count      uint64
}

// These codebook keys name the ways in which the logs can leave open whether a duty was late.
const (
	// Only the waiting party's log declares the duty overdue, and no log of the owing party shows
	// it.
	oneSided = "one-sided"
	disputed = "disputed" // the two parties' logs disagree about the lateness
	ownWord  = "own-word" // no signature of another party confirms that the duty was done in time
)

// summary collects the rows of the HTML report's summary: warnings and open questions.
type summary struct {
	warned    tally.Groups[warningRow]
	questions tally.Groups[unprovenTiming]
	more      uint64 // events dropped because a table was full
}

// warningKinds are the kinds of statement that warn another party.
var warningKinds = []string{hotline.KindAlert.String(), hotline.KindAutomaticAlert.String()}

// fillSummary fills the summary, the table of duties, and the late duties of each case.
func (p *htmlReport) fillSummary() error {
	s := &summary{}
	for w, err := range p.Statements() {
		if err != nil {
			return err
		}
		if slices.Contains(warningKinds, w.Kind) {
			s.addWarning(p.Report, &w)
		}
	}
	cases := map[string]*caseTable{}
	for _, c := range p.Cases {
		cases[c.Name] = c
	}
	var rest []audit.Verdict // duties that are not late
	for v, err := range p.Verdicts() {
		if err != nil {
			return err
		}
		s.addVerdict(&v)
		if c := cases[v.Case]; c != nil {
			c.addMissedDeadline(&v, p.tr)
		}
		switch {
		case v.Role == audit.Clock && !v.Overdue:
			// skip delivery and line timers that never expired
		case v.Overdue && len(p.Duties) < tally.MaxTableRows:
			p.Duties = append(p.Duties, v)
		case !v.Overdue && len(rest) < tally.MaxTableRows:
			rest = append(rest, v)
		default:
			p.DutiesMore++
		}
	}
	room := min(len(rest), tally.MaxTableRows-len(p.Duties))
	p.DutiesMore += uint64(len(rest) - room)
	p.Duties = append(p.Duties, rest[:room]...)
	s.storeSortedRowsInReport(p)
	for _, c := range p.Cases {
		c.sortAndLayOut()
	}
	return nil
}

func (s *summary) addWarning(r *audit.Report, sentWarning *audit.Statement) {
	g, _ := s.warned.GetOrAdd(warningRow{Status: sentWarning.Status, From: sentWarning.From, To: sentWarning.To})
	if g == nil {
		s.more++
		return
	}
	g.Count++
	if g.First == 0 || sentWarning.Tendered < g.First {
		g.First = sentWarning.Tendered
	}
	if sentWarning.Received != 0 && sentWarning.Rejected == "" {
		g.received.add(r, sentWarning, sentWarning.Received)
	}
	if sentWarning.Acknowledged != 0 {
		g.acknowledged.add(r, sentWarning, sentWarning.Acknowledged)
	}
	if sentWarning.Received == 0 && sentWarning.Acknowledged == 0 && sentWarning.Rejected == "" {
		g.noReceipt = true
	}
}

func (s *summary) addVerdict(v *audit.Verdict) {
	switch {
	case v.Role == audit.Clock || v.Admitted != nil:
	case v.Role == audit.Provisional:
		if v.Overdue {
			s.countUnprovenTiming(oneSided, v, v.Log)
		}
	case !v.Overdue && v.Awaited != nil && v.Awaited.Overdue:
		s.countUnprovenTiming(disputed, v, v.Awaited.Party)
	case v.Outcome == audit.InTime && (v.Provable == nil || v.Provable.Before == 0 || v.Provable.Before > v.Due):
		s.countUnprovenTiming(ownWord, v, v.Log)
	}
}

func (s *summary) countUnprovenTiming(codebookKey string, v *audit.Verdict, logOwner hotline.Party) {
	if g, _ := s.questions.GetOrAdd(unprovenTiming{Text: codebookKey, Status: v.Status, Party: v.Party, Log: logOwner,
		Duty: v.Duty}); g != nil {
		g.Count++
	} else {
		s.more++
	}
}

// storeSortedRowsInReport sorts the summary's rows and stores them in the HTML report.
func (s *summary) storeSortedRowsInReport(p *htmlReport) {
	p.Warnings = s.warned.Sorted(func(a, b warningRow) int {
		return cmp.Or(tally.CompareActualFirst(a.Status, b.Status), cmp.Compare(a.First, b.First),
			cmp.Compare(a.From, b.From),
			cmp.Compare(a.To, b.To))
	})
	p.Questions = s.questions.Sorted(func(a, b unprovenTiming) int {
		return cmp.Or(tally.CompareActualFirst(a.Status, b.Status), cmp.Compare(a.Text, b.Text),
			cmp.Compare(a.Party, b.Party),
			cmp.Compare(a.Log, b.Log), cmp.Compare(a.Duty, b.Duty))
	})
	p.GroupsMore = s.more + truncateList(&p.Warnings, MaxPageGroups) + truncateList(&p.Questions, maxPageQuestions)
}

// truncateList cuts a list down to the given length, and returns how many values it dropped.
func truncateList[T any](list *[]T, limit int) (dropped uint64) {
	n := min(len(*list), limit)
	more := uint64(len(*list) - n)
	*list = (*list)[:n]
	return more
}

// caveatRow is one kind of caveat with the parties that it applies to.
type caveatRow struct {
	Question audit.CaveatKind
	Parties  []hotline.Party
}

// CaveatsByKind returns the report's caveats, grouped by kind.
func (p *htmlReport) CaveatsByKind() (list []caveatRow) {
	for _, l := range p.AllCaveats() {
		i := slices.IndexFunc(list, func(x caveatRow) bool { return x.Question == l.Question })
		if i < 0 {
			i, list = len(list), append(list, caveatRow{Question: l.Question})
		}
		if !slices.Contains(list[i].Parties, l.Party) {
			list[i].Parties = append(list[i].Parties, l.Party)
		}
	}
	for i := range list {
		slices.Sort(list[i].Parties)
	}
	slices.SortFunc(list, func(a, b caveatRow) int { return cmp.Compare(a.Question, b.Question) })
	return list
}

// lineOutage counts the line tests of one direction, according to the log of their sender.
type lineOutage struct {
	From, To      hotline.Party
	Tests, Missed uint64
	// The longest outage: the time of its first unanswered test, and how long it lasted until a
	// test was answered or the log ended.
	Since, Length hotline.Time

	since hotline.Time
}

// fillLineTestTable fills the table of line tests.
func (p *htmlReport) fillLineTestTable() error {
	lines := tally.Groups[lineOutage]{}
	for t, err := range p.LineTests() {
		if err != nil {
			return err
		}
		g, _ := lines.GetOrAdd(lineOutage{From: t.From, To: t.To})
		if g == nil {
			p.GroupsMore++
			continue
		}
		g.Tests++
		if t.Missed && t.Answered == 0 {
			g.Missed++
			g.since = cmp.Or(g.since, t.Sent)
		}
		if g.since != 0 && t.Sent-g.since >= g.Length {
			g.Since, g.Length = g.since, t.Sent-g.since
		}
		if t.Answered != 0 {
			g.since = 0
		}
	}
	p.Lines = lines.Sorted(func(a, b lineOutage) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	p.GroupsMore += truncateList(&p.Lines, MaxPageGroups)
	return nil
}
