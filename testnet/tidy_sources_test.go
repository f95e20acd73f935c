// The rule for formats of feeds that the officer's side must know.
package testnet_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"example.org/hotline/ops/sensor"
)

// ownSensors are the formats in which no other team reports.
var ownSensors = []string{sensor.SourceSuricata, sensor.SourceNfdump, sensor.SourceZeek}

var threatReportsList = regexp.MustCompile(`(?i)threatReports += \[\]string\{[^}]*\}`)

// checkThreatReports demands a decision for each format. One that is missing from threatReports
// would let an address leave under a wider label than another report gave it.
func checkThreatReports(r *repository) []string {
	var list string
	for _, f := range r.files {
		if strings.HasPrefix(f.path, "ops/officer/") && !f.isTest() {
			list += strings.ToLower(string(threatReportsList.Find(f.text)))
		}
	}
	var breaches []string
	for _, source := range sensor.Sources() {
		if strings.Contains(list, source) == slices.Contains(ownSensors, source) {
			breaches = append(breaches,
				fmt.Sprintf("format %s: list it in either threatReports of ops/officer or ownSensors", source))
		}
	}
	return breaches
}
