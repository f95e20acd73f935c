package history

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/seq"
)

// UnreleasedReport is a report of ours that waits for its release.
type UnreleasedReport struct {
	Kind    hotline.Kind
	To      []hotline.Party
	Body    hotline.Body
	Written hotline.Time
	// Corrects is set if retractions leave with it. They cover only the reports that it knew.
	Corrects bool
}

// Outdates returns a statement that we have sent the addressees of a draft since it was written,
// and that its list would undo: a report with another list, or the retraction of one of its values.
// It returns nil if there is none. Only a retraction outdates an alert, and nothing a first alert.
func (c *Case) Outdates(d UnreleasedReport) *Entry {
	if !c.MayOutdate(d.Kind, d.To) {
		return nil
	}
	ours, retractions := listOf(d.Body), c.File.Retractions()
	for _, e := range slices.Backward(c.Entries) {
		switch {
		case e.From != c.Self || e.Time <= d.Written || !seq.Overlap(e.To, d.To):
		case slices.Contains(retractions, c.File.Find(e.ID)):
			if old := c.Find(*e.Re); old != nil && casefile.IsReport(old.Kind) && (old.Body == nil || ours.shares(listOf(old.Body))) {
				return e
			}
		case casefile.IsReport(e.Kind) && !casefile.IsAlert(d.Kind) && !c.Retracted(e):
			if d.Corrects || e.Body == nil || ours.differs(listOf(e.Body)) {
				return e
			}
		}
	}
	return nil
}

// MayOutdate reports whether a draft of a kind can go out of date at all. An alert can only if
// each of its addressees has one of ours that stands.
func (c *Case) MayOutdate(k hotline.Kind, to []hotline.Party) bool {
	var alerted []hotline.Party
	for _, e := range c.Alerts() {
		alerted = append(alerted, e.To...)
	}
	return casefile.IsReport(k) && (!casefile.IsAlert(k) || seq.Covers(alerted, to))
}

// reportList is what one report lists.
type reportList struct {
	rows     []hotline.TrafficRow
	values   []string // indicators and networks
	hasFacts bool
}

func listOf(b hotline.Body) reportList {
	l := reportList{rows: TrafficOf(b).Rows}
	if f := FactsOf(b); f != nil {
		l.values, l.hasFacts = slices.DeleteFunc(slices.Concat(f.Indicators, f.Networks), values.IsUndatedNote), true
		for _, x := range f.Typed {
			l.values = append(l.values, x.Value)
		}
	}
	return l
}

func (l reportList) shares(other reportList) bool {
	return seq.Overlap(l.rows, other.rows) || seq.Overlap(l.values, other.values)
}

// differs ignores what one of the reports is silent about: rows if it has none, and indicators if
// its kind has no facts.
func (l reportList) differs(other reportList) bool {
	return len(l.rows) > 0 && len(other.rows) > 0 && !sameSet(l.rows, other.rows) ||
		l.hasFacts && other.hasFacts && !sameSet(l.values, other.values)
}

func sameSet[T comparable](a, b []T) bool { return seq.Covers(a, b) && seq.Covers(b, a) }
