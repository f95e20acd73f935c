package guide

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// FactsForFurther returns the answers that tell a further party what our newest warning in a case
// has told others: its title, words, indicators and sources, as they stand after any correction.
// Other victims' addresses and restricted values are hidden. A warning whose label limits it to its
// addressees gives nothing, because words cannot be traced to their source.
func FactsForFurther(c *history.Case, owners *history.Owners, to hotline.Party) form.Answers {
	a, alerts := form.Answers{}, c.Alerts()
	if len(alerts) == 0 {
		return a
	}
	newest := alerts[len(alerts)-1]
	told := c.Told(newest.To, 0)
	if told == nil || !hotline.StrictestTLP(told.TLP, newest.Label(), hotline.TLPAmber).MayPassOn() {
		return a
	}
	sources := seq.Map(told.Traffic.Rows, func(row hotline.TrafficRow) string { return row.Source })
	networks := seq.Union(told.Facts.Networks, compose.HostPrefixes(sources))
	b := &hotline.Alert{Facts: hotline.Facts{Title: told.Facts.Title, Networks: networks[:min(len(networks), hotline.MaxNetworks)]}}
	// Before suite 3 the rows are among the indicators.
	_, b.Facts.Indicators = hotline.SplitTraffic(told.Facts.Indicators)
	b.Text = officersWords(c, newest)
	readers := []hotline.Party{to}
	compose.NewAudience(c, owners, told.Traffic).Redact(b, readers, false)
	compose.Withhold(b, hotline.Traffic{}, (&history.Known{Case: c, Owners: owners}).Restricted(readers))
	setUnlessEmpty(a, schema.Title, b.Facts.Title)
	setUnlessEmpty(a, schema.Text, b.Text)
	a[schema.Indicator], a[schema.Network] = b.Facts.Indicators, b.Facts.Networks
	return a
}

// officersWords returns the words that officers wrote for one of our alerts. A restatement calls
// itself a correction, which it is not for a further party. So its words come from the alert that
// it replaces, with the wrong values marked, and only if the restatement still says the same.
func officersWords(c *history.Case, alert *history.Entry) string {
	var wrong compose.TypedValues
	restated := map[hotline.ID]bool{}
	for _, correction := range c.File.Corrections() {
		values, _ := correction.Wrong() // without them, the comparison below fails
		wrong = append(wrong, values...)
		for _, x := range correction.Restatements {
			restated[x.ID] = true
		}
	}
	text := strings.TrimSpace(history.TextOf(alert.Body))
	if !restated[alert.ID] {
		return text
	}
	for _, e := range slices.Backward(c.Entries) {
		isReplaced := casefile.IsAlert(e.Kind) && e.From == c.Self && c.File.CorrectedBy(e.ID) != nil
		if !isReplaced || restated[e.ID] || !seq.Covers(e.To, alert.To) {
			continue
		}
		words := wrong.Mark(strings.TrimSpace(history.TextOf(e.Body)), hotline.MaxText)
		if strings.Contains(text, words) {
			return words
		}
	}
	return ""
}
