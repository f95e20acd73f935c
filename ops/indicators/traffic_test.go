package indicators

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// readBack exports a report and returns the export with the distinct findings in it.
func readBack(t *testing.T, format string, r *Report) (export string, findings []string) {
	t.Helper()
	data, err := Write(format, r)
	if err != nil {
		t.Fatal(err)
	}
	c, err := Read(format, bytes.NewReader(data))
	if err != nil || len(c.Problems) > 0 {
		t.Fatal(err, c)
	}
	for _, f := range c.Findings {
		findings = append(findings, fmt.Sprintf("%s>%s:%d %s %s", f.From, f.To, f.Port, f.Protocol, f.At.Format(time.StampMilli)))
	}
	return string(data), findings
}

// Promise: both formats carry the observations and the facts of suite 3.
func TestExportsCarryObservationsAndFacts(t *testing.T) {
	r := observed(t, hotline.Actual, hotline.Facts{Title: "Flood", Incident: 17, Severity: 3, Ticket: "XB#4711",
		Typed: []hotline.Indicator{{Type: 9, Value: "invoice.zip"}}, Advice: []uint16{1}, Taken: []uint16{4}}, attackRow, attackRow)
	r.Traffic.Omitted = 40
	for format, own := range map[string][]string{
		STIX: {`"src_port": 51877`, `"number_observed": 12`, `[file:name = 'invoice.zip']`, `"severity:high"`},
		MISP: {`"value": "51877"`, `"network-connection"`, `"type": "filename"`, `"threat_level_id": "1"`},
	} {
		export, findings := readBack(t, format, r)
		for _, want := range append(own, "of XB: Flood", `rsit:availability=\"ddos\"`, "XB#4711", "left out: 40",
			"Block traffic from the source.", "We have blocked the traffic.") {
			if !strings.Contains(export, want) {
				t.Errorf("%s lacks %s", format, want)
			}
		}
		if want := "198.51.100.77>203.0.113.60:443 TCP Jan 31 03:31:07.250"; !slices.Equal(findings, []string{want}) {
			t.Errorf("%s is read as %q", format, findings)
		}
	}
}

// Promise: a target is never blocked or read back as an attacker, however else the statement names
// it.
func TestTargetsAreNeverBlocked(t *testing.T) {
	facts := hotline.Facts{Indicators: []string{"203.0.113[.]60", "203.0.113.60:443", "http://203.0.113.60/a"},
		Networks: []string{"203.0.113.0/24"}, Typed: []hotline.Indicator{{Type: 1, Value: "203.0.113.61"}}}
	r := observed(t, hotline.Actual, facts, attackRow, "03:31:08.000Z * -> 203.0.113.61:22",
		"03:31:09.000Z TCP 203.0.113.60:443 -> 203.0.113.61:22")
	for _, format := range []string{STIX, MISP} {
		export, findings := readBack(t, format, r)
		if len(findings) != 1 || !strings.HasPrefix(findings[0], "198.51.100.77>") || strings.Count(export, `"pattern"`) > 1 ||
			strings.Count(export, `"to_ids": true`) > 1 {
			t.Errorf("%s is read as %q:\n%s", format, findings, export)
		}
	}
	if len(r.IndicatorsCoveringVictims()) != 5 {
		t.Errorf("withheld: %q", r.IndicatorsCoveringVictims())
	}
}

// Promise: the observations of an exercise or of a retracted statement raise no hit.
func TestVoidObservationsRaiseNothing(t *testing.T) {
	retracted := observed(t, hotline.Actual, hotline.Facts{}, attackRow)
	retracted.Retracted = retracted.Time
	for _, r := range []*Report{retracted, observed(t, hotline.Exercise, hotline.Facts{}, attackRow)} {
		for _, format := range []string{STIX, MISP} {
			if _, findings := readBack(t, format, r); findings != nil {
				t.Errorf("%s %s: %q", format, r.title(), findings)
			}
		}
	}
}

// Promise: untidy indicators get their type and their one form; uncertain ones get none.
func TestTyped(t *testing.T) {
	got := fmt.Sprint(ExtractTyped([]string{"198.51.100[.]7, 198.51.100.0/25", "198.51.100.7", "hxxp://Bad[.]example/x", "cve-2024-3400",
		"domain: invoice.zip", "a[at]example.org", strings.Repeat("AB", 16), "run.exe", "203.0.113.5 (victim)", "ET SCAN", "10.0.0.1"}))
	want := "[address 198.51.100.7 network 198.51.100.0/25 url http://bad.example/x cve CVE-2024-3400 domain invoice.zip " +
		"email a@example.org md5 " + strings.Repeat("ab", 16) + " file-name run.exe]"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
