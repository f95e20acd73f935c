package query

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/internal/policy"
)

// Promise: an address that another team has sent under RED stays RED, in whichever format it came.
func TestAnyTeamsLabelTightensAReport(t *testing.T) {
	for _, source := range []string{"misp", "xarf", "shadowserver", "intelmq"} {
		from := []string{"198.51.100.77"}
		hits := []hotline.Hit{{Source: source, From: from, Signatures: []string{"TLP:RED scanner"}},
			{Source: "stix", From: from, Signatures: []string{"TLP:GREEN scanner"}}}
		if tightenTLPByAddress(hits); policy.HitLabel(&hits[1]) != hotline.TLPRed {
			t.Errorf("beside a RED hit of %s, the label is %v", source, policy.HitLabel(&hits[1]))
		}
	}
}
