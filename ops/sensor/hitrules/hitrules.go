// Package hitrules names the rules of a sensor's hit, alike in every list of hits.
package hitrules

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// Unlisted is the note of a hit that matched more than hotline.MaxHitSignatures rules.
const Unlisted = "more rules or reports matched than are listed: the feed has all of them"

// Text returns all rules of a hit on one line, and an ellipsis for those that it had no room for.
// They are sorted, so that hits with the same rules have the same text.
func Text(h *hotline.Hit) string {
	rules := slices.Sorted(slices.Values(h.Signatures))
	if slices.Contains(h.Notes, Unlisted) {
		rules = append(rules, "…")
	}
	return strings.Join(rules, " | ")
}
