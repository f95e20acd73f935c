package sensor

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// UnlistedRules is the note of a hit that matched more than hotline.MaxHitSignatures rules.
const UnlistedRules = "more rules or reports matched than are listed: the feed has all of them"

// RulesOfHit returns all rules of a hit on one line, and an ellipsis for those that it had no room
// for. They are sorted, so that hits with the same rules have the same text in every list of hits.
func RulesOfHit(h *hotline.Hit) string {
	rules := slices.Sorted(slices.Values(h.Signatures))
	if slices.Contains(h.Notes, UnlistedRules) {
		rules = append(rules, "…")
	}
	return strings.Join(rules, " | ")
}
