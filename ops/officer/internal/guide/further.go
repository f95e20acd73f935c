package guide

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/internal/form"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/internal/seq"
	"example.org/hotline/ops/officer/view"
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
	networks := seq.Union(told.Facts.Networks, plan.HostPrefixes(sources))
	b := &hotline.Alert{Facts: hotline.Facts{Title: told.Facts.Title, Networks: networks[:min(len(networks), hotline.MaxNetworks)]}}
	// Before suite 3 the rows are among the indicators.
	_, b.Facts.Indicators = hotline.SplitTraffic(told.Facts.Indicators)
	// The further party has no earlier report that this one could replace.
	b.Text = strings.TrimSpace(strings.TrimPrefix(view.TextOf(newest.Body), prose.Restatement()))
	readers := []hotline.Party{to}
	plan.NewAudience(c, owners, told.Traffic).Redact(b, readers, false)
	plan.Withhold(b, hotline.Traffic{}, (&history.Known{Case: c, Owners: owners}).Restricted(readers))
	setUnlessEmpty(a, schema.Title, b.Facts.Title)
	setUnlessEmpty(a, schema.Text, b.Text)
	a[schema.Indicator], a[schema.Network] = b.Facts.Indicators, b.Facts.Networks
	return a
}
