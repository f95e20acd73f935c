package bridge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/indicators"
)

// caseRecord is the feed's stored copy of the statements of one case, from which it builds the
// case's MISP event.
type caseRecord struct {
	Case     string              `json:"case"`
	Modified int64               `json:"modified"` // Unix seconds; 0 until the record is published
	Reports  []indicators.Report `json:"reports"`
	// the ids of the entries in Reports that come from alerts
	Alerts      []string     `json:"alerts,omitempty"`
	Retractions []retraction `json:"retractions,omitempty"`
	Truncated   bool         `json:"truncated,omitempty"`
	// Withdrawn has the ids of the entries in Reports that were once above a lowered ceiling.
	Withdrawn []string `json:"withdrawn,omitempty"`
	// EndConfirmedIn has the ids of the statements in which the victims have confirmed the end.
	EndConfirmedIn []string `json:"end_confirmed_in,omitempty"`
	// Event is the file that was published with the timestamp Modified. Older records lack it.
	Event string `json:"event,omitempty"`
}

// retraction records that a report was retracted. It is stored separately because it can arrive
// before the report.
type retraction struct {
	Party string    `json:"party"`
	Of    string    `json:"of"`
	Time  time.Time `json:"time"`
}

// maxReports limits one party's statements in a MISP event, because each new statement rewrites the
// whole event.
const maxReports = 128

// addStatement adds a statement to the feed's stored copy of its case, and reports whether that
// changes the copy.
func (r *caseRecord) addStatement(it *outgoingStatement) (changed bool) {
	e := it.event
	report := &indicators.Report{ID: e.ID.String(), Party: string(e.From), Time: e.Time.Std(),
		TLP: e.TLP, Title: fmt.Sprintf("%s %s of %s", e.Kind, e.ID.Short(), e.From), Text: it.unreadable}
	if it.statement != nil {
		report = it.statement.Report()
	}
	if e.Kind == hotline.KindRetract || e.Kind == hotline.KindAcknowledgement {
		// Retractions and acknowledgements copy the precedence of the statement that they refer to.
		// Drop that label, or it would outlive the retraction of that statement.
		report.Labels = slices.DeleteFunc(report.Labels,
			func(l string) bool { return strings.HasPrefix(l, "precedence:") })
	}
	changed = r.addRetraction(e, report.Time)
	ofParty := 0
	for i := range r.Reports {
		if r.Reports[i].ID == report.ID {
			return changed
		}
		if r.Reports[i].Party == report.Party {
			ofParty++
		}
	}
	switch {
	case e.Kind == hotline.KindAcknowledgement && report.Text == "":
		return false
	case ofParty >= maxReports:
		changed, r.Truncated = changed || !r.Truncated, true
		return changed
	case casefile.IsAlert(e.Kind):
		r.Alerts = append(r.Alerts, report.ID)
	}
	r.Reports = append(r.Reports, *report)
	return true
}

// addRetraction reports whether e is a retraction that the record lacked.
func (r *caseRecord) addRetraction(e *client.Event, at time.Time) (added bool) {
	if added = e.Kind == hotline.KindRetract && e.Re != nil && r.retractedAt(string(e.From), e.Re.String()).IsZero(); added {
		r.Retractions = append(r.Retractions, retraction{string(e.From), e.Re.String(), at})
	}
	return added
}

// withdrawAbove erases the content of the reports above a ceiling. A raised ceiling must not bring
// them back, because the feed may have missed their corrections meanwhile.
func (r *caseRecord) withdrawAbove(c tlpCeiling) (changed bool) {
	for i, x := range r.Reports {
		if !c.allows(x.TLP) && !slices.Contains(r.Withdrawn, x.ID) {
			r.Reports[i] = indicators.Report{ID: x.ID, Party: x.Party, Time: x.Time, TLP: x.TLP, Kind: x.Kind, To: x.To}
			r.Withdrawn, changed = append(r.Withdrawn, x.ID), true
		}
	}
	return changed
}

// retractedAt returns when a party retracted a statement, or zero.
func (r *caseRecord) retractedAt(party, id string) time.Time {
	if i := slices.IndexFunc(r.Retractions, func(x retraction) bool { return x.Party == party && x.Of == id }); i >= 0 {
		return r.Retractions[i].Time
	}
	return time.Time{}
}

// currentReports returns the reports that are not withdrawn, with the retracted ones marked. A
// party that retracts all its alerts also takes back the indicators that its other statements
// repeat.
func (r *caseRecord) currentReports() []indicators.Report {
	list := slices.Clone(r.Reports)
	for i := range list {
		x := &list[i]
		if x.Retracted = r.retractedAt(x.Party, x.ID); slices.Contains(r.Alerts, x.ID) {
			x.Kind = cmp.Or(x.Kind, hotline.KindAlert) // older records have no kinds
		}
	}
	indicators.RetractWithAlerts(list)
	list = slices.DeleteFunc(list, func(x indicators.Report) bool { return slices.Contains(r.Withdrawn, x.ID) })
	if r.Truncated && len(list) > 0 {
		list = append(list, indicators.Report{TLP: list[0].TLP, Title: "bridge", Text: fmt.Sprintf(
			"This event holds only the first %d statements of each party. Hotline has the rest.", maxReports)})
	}
	return list
}
