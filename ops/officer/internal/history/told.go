package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
)

// Assessments returns our NOTIFIABLE assessments that can be read, the newest first.
func (c *Case) Assessments() (list []*Entry) {
	for _, e := range slices.Backward(c.Ours(hotline.KindAssessment)) {
		if e.Verdict == hotline.Notifiable && e.Body != nil {
			list = append(list, e)
		}
	}
	return list
}

// AssessmentFor returns the newest of Assessments that names all the parties, or nil.
func (c *Case) AssessmentFor(parties ...hotline.Party) *Entry {
	for _, e := range c.Assessments() {
		if seq.Covers(e.Statement.Header.Notify, parties) {
			return e
		}
	}
	return nil
}

// Notified returns the parties that our assessments in force name.
func (c *Case) Notified() []hotline.Party { return c.File.Notified(c.Self) }

// Told is what our reports have told some parties so far. The next report begins with it.
type Told struct {
	Facts    hotline.Facts
	Traffic  hotline.Traffic
	TLP      hotline.TLP // the strictest label of all this
	Withheld bool        // stricter reports are left out
}

// Told returns what all the parties have been told, or nil if no report to them can be read. If
// an officer has chosen a label, it leaves out the follow-ups that are stricter than both that
// label and the alert. chosen is zero otherwise.
func (c *Case) Told(parties []hotline.Party, chosen hotline.TLP) *Told {
	withheld := false
	for _, e := range c.Alerts() {
		if seq.Covers(e.To, parties) {
			chosen = min(chosen, e.Label())
		}
	}
	var t *Told
	var reports []indicators.Report
	sent := c.sentReports()
	slices.SortStableFunc(sent, func(a, b report) int { return a.Time.Compare(b.Time) })
	for _, r := range sent {
		if r.Party != string(c.Self) || !casefile.IsReport(r.Kind) || !seq.Covers(r.To, parties) {
			continue
		}
		if !r.Retracted.IsZero() {
			if r.TLP >= chosen { // what it removed may stay removed
				reports = append(reports, r.Report)
			}
			continue
		}
		if r.TLP < chosen {
			withheld = true
			continue
		}
		reports = append(reports, r.Report)
		if facts := view.FactsOf(r.entry.Body); facts != nil {
			t = &Told{Facts: *facts, TLP: r.TLP, Traffic: cmp.Or(t, new(Told)).Traffic}
		} else if p, ok := r.entry.Body.(*hotline.Progress); ok && t != nil && p.State != t.Facts.State {
			t.Facts.State, t.TLP = p.State, hotline.StrictestTLP(t.TLP, r.TLP)
		}
		if t != nil && (len(r.Traffic.Rows) > 0 || r.Traffic.Omitted > 0) {
			t.Traffic.Omitted = r.Traffic.Omitted
		}
	}
	if t == nil {
		return nil
	}
	newest := t.TLP
	for _, l := range indicators.Listings(reports) {
		switch f := &t.Facts; {
		case l.State != indicators.Added:
		case l.Indicator+l.Network == "":
			t.Traffic.Rows = append(t.Traffic.Rows, l.Row)
		case l.Report.TLP >= newest:
			// The newest facts have it, unless an officer has emptied the list.
		case l.Network != "" && !slices.Contains(f.Networks, l.Network):
			f.Networks = append(slices.Clip(f.Networks), l.Network)
		case slices.Contains(l.Report.Indicators, l.Indicator) && !slices.Contains(f.Indicators, l.Indicator):
			f.Indicators = append(slices.Clip(f.Indicators), l.Indicator)
		}
	}
	t.Withheld = withheld
	labels := c.Labels()
	for _, value := range Words(t.Body()) {
		t.TLP = hotline.StrictestTLP(t.TLP, labels[value])
	}
	return t
}

// ReportedBy returns the rows that a party has reported, and not taken back.
func (c *Case) ReportedBy(p hotline.Party) (t hotline.Traffic) {
	for _, l := range indicators.Listings(c.ownReports(func(st *hotline.Statement) bool {
		return st.Header.From == p && casefile.IsReport(st.Header.Kind)
	})) {
		if l.State == indicators.Added && l.Indicator+l.Network == "" {
			t.Rows, t.Omitted = append(t.Rows, l.Row), max(t.Omitted, l.Report.Traffic.Omitted)
		}
	}
	return t
}

// Body returns the facts and rows as the body of a report.
func (t *Told) Body() hotline.Body { return &hotline.Supplement{Facts: t.Facts, Traffic: &t.Traffic} }
