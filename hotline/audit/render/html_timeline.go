package render

import (
	"html/template"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/timeline"
)

// TimelineStyle returns the style sheet of the timelines.
func (*htmlReport) TimelineStyle() template.CSS { return template.CSS(timeline.Style) } //nolint:gosec // our own file

// drawTimelines draws each case that the page shows. The audit's case files have no
// acknowledgements.
func (p *htmlReport) drawTimelines() error {
	cases := map[string]*caseTable{}
	for _, c := range p.Cases {
		cases[c.Name] = c
	}
	files, err := p.CaseFiles(func(name string) bool { return cases[name] != nil })
	if err != nil {
		return err
	}
	pictures := map[string]*timeline.Timeline{}
	for name, f := range files {
		pictures[name] = timeline.Of(f)
		pictures[name].AddRecords(f)
		if !p.InDossier() { // see clocks.go
			pictures[name].ClockDiffered = p.EitherClockDiffered
		}
	}
	for alert, err := range p.AlertsWithNoReceipt() {
		if err != nil {
			return err
		}
		if t := pictures[alert.Case]; t != nil {
			t.Mark(alert.ID, alert.To, timeline.NoReceipt)
		}
	}
	// What became of a statement counts even if it was sent outside the selected period.
	for s, err := range p.AllStatements() {
		if err != nil {
			return err
		}
		id, _ := export.ParseID(s.ID) // the audit wrote it
		switch t := pictures[s.Case]; {
		case t == nil:
		case s.Rejected != "" && s.Rejected != hotline.CodeDuplicate:
			t.Mark(id, s.To, timeline.Rejected)
		case s.Acknowledged != 0:
			t.Mark(id, s.To, timeline.Acknowledged)
		}
	}
	for name, t := range pictures {
		t.Acts = append(t.Acts, cases[name].lapses...)
		if cases[name].Timeline, err = t.Draw(p.tr.book); err != nil {
			return err
		}
	}
	return nil
}
