package view

import (
	"strconv"
	"strings"

	"example.org/hotline/hotline"
)

// addTallies adds the faults found in each tally, the result that the asking party announced. A
// reader who lacks that party's log also gets the announced result.
func (p *Fields) addTallies(n *hotline.Count, now hotline.Time) {
	asker := string(n.From)
	if n.Digest != "" && !n.Partial && len(n.Tallies) == 0 && now >= n.Closes {
		p.addLabelledRow("count", p.Say("tally-due", "command", "hotline send tally "+n.Question[:12]))
	}
	for _, t := range n.Tallies {
		if n.Partial {
			result := p.Say("share-missed")
			if t.Reached {
				result = p.Say("share-reached")
			}
			if len(n.Tallies) > 1 {
				// If the asker has published several counts of the votes, name each one's claim
				// here: Formatter.VoteSummary shows only the first.
				result = p.formatAskersTally(n, &t) + "\n" + result
			}
			p.addLabelledRow("count", result)
			p.addOptions(t.Options)
		}
		if len(t.LeftOut) > 0 {
			p.addLabelledRow("count", p.Say("tally-left-out", "party", asker, "parties", JoinParties(t.LeftOut)))
		}
		if len(t.Unfounded) > 0 {
			p.addLabelledRow("count", p.Say("tally-unfounded", "party", asker, "parties", JoinParties(t.Unfounded)))
		}
	}
}

// formatCountFromAsker is like VoteSummary, for a party that sees only its own position and the
// asking party's tally.
func (p *Formatter) formatCountFromAsker(n *hotline.Count) string {
	if len(n.Tallies) == 0 {
		return p.Say("tally-awaited", "party", string(n.From), "need", strconv.Itoa(n.Needed),
			"parties", strconv.Itoa(n.Parties))
	}
	return p.formatAskersTally(n, &n.Tallies[0])
}

func (p *Formatter) formatAskersTally(n *hotline.Count, t *hotline.TallyCheck) string {
	return p.Say("tally-claim", "party", string(n.From), "count", strconv.Itoa(t.For),
		"parties", strconv.Itoa(n.Parties), "need", strconv.Itoa(n.Needed))
}

// formatTally returns a line for each option that a party chose.
func (p *Fields) formatTally(rows []hotline.TallyRow) string {
	var lines []string
	for option := 1; option <= hotline.MaxOptions; option++ {
		var parties []hotline.Party
		for _, row := range rows {
			if int(row.Choice) == option {
				parties = append(parties, row.Party)
			}
		}
		if len(parties) > 0 {
			lines = append(lines, strconv.Itoa(option)+": "+p.Parties(parties))
		}
	}
	return strings.Join(lines, "\n")
}
