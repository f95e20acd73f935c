package history

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
)

// ReportOf returns the report of a statement, as if it were not retracted.
func ReportOf(st *hotline.Statement, body hotline.Body) *indicators.Report {
	text := TextOf(body)
	q, asks := body.(*hotline.Inquiry)
	if asks {
		text = strings.Join(q.Questions, "\n\n")
	}
	r := indicators.Of(st, cmp.Or(IncidentFactsOf(body), new(hotline.Facts)), text, LanguageOf(body))
	r.TLP, r.Traffic, r.PassOn = st.Label(), TrafficOf(body), asks && q.PassOn
	r.Confirms = cmp.Or(st.Header.Confirms, casefile.PhraseIn(st.Header.Kind, body))
	if FactsOf(body) != nil {
		r.Labels = append(r.Labels, schema.Labels(body)...) // codes beside the facts
	}
	return r
}

// report is a statement with its report.
type report struct {
	indicators.Report
	entry *Entry
}

// sentReports returns the reports of the statements with facts or rows that parties sent each
// other.
func (c *Case) sentReports() (list []report) {
	for _, e := range c.Entries {
		if len(e.To) == 0 || e.Body == nil || !Decides(e.Kind) || e.Kind == hotline.KindReply {
			continue
		}
		r := ReportOf(e.Statement, e.Body)
		if by := c.File.Withdrawal(c.File.Find(e.ID)); by != nil {
			r.Retracted = by.Signed().Std()
		}
		if IncidentFactsOf(e.Body) != nil || len(r.Traffic.Rows) > 0 || casefile.IsReport(e.Kind) {
			list = append(list, report{*r, e})
		}
	}
	return list
}

// Reports returns the reports of the case that accept admits, with the retracted ones marked. Our
// detection and assessments add only what no party was sent.
func (c *Case) Reports(accept func(*hotline.Statement) bool) []indicators.Report {
	list, background := c.ownReports(accept), c.Background()
	for i := range list {
		list[i].Background = background
	}
	return list
}

// ownReports is Reports without regard to other cases, or to what was said about the traffic.
func (c *Case) ownReports(accept func(*hotline.Statement) bool) (list []indicators.Report) {
	for _, r := range c.sentReports() {
		if accept(r.entry.Statement) {
			list = append(list, r.Report)
		}
	}
	for _, e := range c.Ours(hotline.KindDetection, hotline.KindAssessment) {
		if e.Body == nil || !accept(e.Statement) {
			continue
		}
		r := ReportOf(e.Statement, e.Body)
		r.Traffic.Rows, r.Indicators, r.Networks, r.Typed = slices.Clone(r.Traffic.Rows),
			slices.Clone(r.Indicators), slices.Clone(r.Networks), slices.Clone(r.Typed)
		for _, l := range indicators.Listings(list) {
			dropListing(r, &l)
		}
		if len(r.Traffic.Rows)+len(r.Indicators)+len(r.Networks)+len(r.Typed) > 0 {
			list = append(list, *r)
		}
	}
	return list
}

// dropListing removes what l lists from r. A row without its target is the same observation.
func dropListing(r *indicators.Report, l *indicators.Listing) {
	r.Traffic.Rows = slices.DeleteFunc(r.Traffic.Rows, func(row hotline.TrafficRow) bool {
		row.Target = cmp.Or(row.Target, l.Row.Target)
		return row == l.Row
	})
	r.Indicators = slices.DeleteFunc(r.Indicators, func(text string) bool { return text == l.Indicator })
	r.Typed = slices.DeleteFunc(r.Typed, func(x hotline.Indicator) bool { return x.Value == l.Indicator })
	r.Networks = slices.DeleteFunc(r.Networks, func(text string) bool { return text == l.Network })
}

// Addresses returns every observation, indicator and origin network that the case has ever held.
func (c *Case) Addresses() []indicators.Listing {
	return indicators.Listings(c.Reports(func(*hotline.Statement) bool { return true }))
}

// Standing returns our statements to other parties that can be read and still stand.
func (c *Case) Standing() (list []*Entry) {
	reports := c.sentReports()
	for _, e := range c.Entries {
		if e.From == c.Self && len(e.To) > 0 && e.Body != nil && casefile.Retractable(e.Kind) && !c.Retracted(e) &&
			!slices.ContainsFunc(reports, func(r report) bool { return r.entry == e && !r.Retracted.IsZero() }) {
			list = append(list, e)
		}
	}
	return list
}
