package render

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// No signature shows that a head which a statement names is false, so no text blames the
// statement's sender alone (SPEC §10.2 rule 9).

// describeNamedLog says who may be at fault if a statement of sender contradicts a log.
func (w translator) describeNamedLog(sender string, named audit.NamedLog) string {
	key := codebook.Key("audit.head-either")
	if named.Forked {
		key = "audit.head-forked"
	}
	return w.book.Text(key, "party", sender, "other", printableParty(named.Owner))
}

// describeNamedLogs tells of the logs that the statements of p contradict.
func (w translator) describeNamedLogs(p hotline.Party, f *tally.Finding) (list []findingText) {
	sender := printableParty(p)
	if tally.RestsOnReplacedKey(f) {
		sender = w.book.Text("audit.or-key-holder", "party", sender, "others", w.partyNames(f.Others))
	}
	for _, named := range tally.NamedLogs(f) {
		list = append(list, findingText{Text: w.describeNamedLog(sender, named), Withholds: true})
	}
	return list
}

// contradictionLead names both sides of each contradiction that no fork explains, or returns "".
func (w translator) contradictionLead(c *tally.Conduct) string {
	var parties []hotline.Party
	for _, p := range c.Parties {
		for _, f := range p.Findings {
			for _, named := range tally.NamedLogs(&f) {
				if !named.Forked {
					parties = append(parties, p.Party, named.Owner)
				}
			}
		}
	}
	if parties == nil {
		return ""
	}
	slices.Sort(parties)
	return w.book.Text("audit.lead-contradiction", "parties", w.partyNames(slices.Compact(parties)))
}

// otherSuspect returns the party that may be at fault in place of that of an observation, or "".
func otherSuspect(o *audit.Observation) hotline.Party {
	return cmp.Or(o.Other, audit.NamedLogOf(o).Owner)
}

// explainHead returns the sentence for an observation about a false head, or "" for any other.
func (w translator) explainHead(o *audit.Observation) string {
	named := audit.NamedLogOf(o)
	if named.Owner == "" {
		return ""
	}
	return w.describeNamedLog(printableParty(o.Party), named)
}
