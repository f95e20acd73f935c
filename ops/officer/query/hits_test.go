package query

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/sensor"
)

// Promise: an address that another team has sent under RED stays RED, in whichever format it came.
func TestAnyTeamsLabelTightensAReport(t *testing.T) {
	for _, source := range []string{"misp", "xarf", "shadowserver", "intelmq"} {
		from := []string{"198.51.100.77"}
		hits := []hotline.Hit{{Source: source, From: from, Signatures: []string{"TLP:RED scanner"}},
			{Source: "stix", From: from, Signatures: []string{"TLP:GREEN scanner"}}}
		if tightenTLPByAddress(hits); history.HitLabel(&hits[1]) != hotline.TLPRed {
			t.Errorf("beside a RED hit of %s, the label is %v", source, history.HitLabel(&hits[1]))
		}
	}
}

// Promise: somebody has decided for each format whether other teams report in it. One that is
// missing from threatReports would let an address leave under a wider label than a report gave it.
func TestEveryFormatOfReportsKeepsItsLabels(t *testing.T) {
	ownSensors := []string{sensor.SourceSuricata, sensor.SourceNfdump, sensor.SourceZeek}
	for _, source := range sensor.Sources() {
		if slices.Contains(threatReports, source) == slices.Contains(ownSensors, source) {
			t.Errorf("format %s: list it in either threatReports or ownSensors", source)
		}
	}
}
