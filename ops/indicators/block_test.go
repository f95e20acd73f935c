package indicators

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// blockedIn returns the values that a tool blocks after it has read the export of a case, sorted.
func blockedIn(t *testing.T, format string, reports []Report) string {
	t.Helper()
	data, err := WriteCase(format, "XA/01", reports)
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		stixBundle
		mispDocument
	}
	var lines [][]string
	if format == CSV {
		lines, err = csv.NewReader(bytes.NewReader(data)).ReadAll()
	} else {
		err = json.Unmarshal(data, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	var values []string
	for n, line := range lines {
		if column := slices.Index(lines[0], "block"); n > 0 && column >= 0 {
			if cell := line[column]; cell != "" { // a firewall takes each cell as one value
				values = append(values, cell)
			}
			if strings.Contains(line[column], " ") {
				t.Errorf("one cell blocks %q", line[column])
			}
		}
	}
	for _, o := range file.Objects {
		if o.Type == "indicator" && !o.Revoked {
			values = append(values, o.Name)
		}
	}
	attributes := file.Event.Attributes
	for _, o := range file.Event.Objects {
		attributes = append(attributes, o.Attributes...)
	}
	for _, a := range attributes {
		if a.ToIDS {
			values = append(values, a.Value)
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), " ")
}

// Promise: MISP, STIX and CSV block the same values, whatever has become of a warning and its copy.
func TestAllFormatsBlockTheSame(t *testing.T) {
	const first, second, both = "198.51.100.10", "198.51.100.11", "198.51.100.10 198.51.100.11"
	later := copiedCase()[1].Time.Add(time.Minute)
	addRow := func(r *Report, source, target string) {
		r.Traffic.Rows = append(slices.Clip(r.Traffic.Rows), hotline.TrafficRow{Source: source, Target: target})
	}
	for _, x := range []struct {
		name, want string
		change     func(alert, request *Report)
	}{
		{"ordinary", both, func(_, _ *Report) {}},
		{"private source", both, func(a, _ *Report) { addRow(a, "10.0.0.1", "203.0.113.1") }},
		{"victim's network", both, func(a, _ *Report) { a.Networks = []string{"203.0.113.0/24"} }},
		{"indicators", both + " 198.51.100.80|4444 bad.example invoice.zip", func(a, _ *Report) {
			a.Indicators = []string{"198.51.100[.]80:4444, Bad.example (c2)", "a scheduled task"}
			a.Typed = []hotline.Indicator{{Type: 9, Value: "invoice.zip"}}
		}},
		{"source turns out to be a target", second, func(_, q *Report) { addRow(q, second, first) }},
		{"exercise", "", func(a, q *Report) { a.Labels, q.Labels = []string{"status:exercise"}, []string{"status:exercise"} }},
		{"copy retracted", both, func(_, q *Report) { q.Retracted = later }},
		{"original retracted", "", func(a, _ *Report) { a.Retracted = later }},
		{"disputed", both, func(a, q *Report) { a.Retracted, q.Confirms = later, hotline.TrafficContinues }},
		{"victim's own row", first, func(a, q *Report) {
			a.Retracted, q.Indicators = later, []string{first}
			addRow(q, first, "203.0.113.2")
		}},
	} {
		reports := copiedCase()
		reports[0].Indicators, reports[1].Indicators = nil, nil
		x.change(&reports[0], &reports[1])
		for _, format := range []string{MISP, STIX, CSV} {
			if got := blockedIn(t, format, reports); got != x.want {
				t.Errorf("%s: %s blocks %q, want %q", x.name, format, got, x.want)
			}
		}
	}
}

// Promise: when a warning is retracted, a newer version revokes each indicator of its copy.
func TestRetractionRevokesTheSourcesOfACopy(t *testing.T) {
	reports := copiedCase()
	request := reports[1]
	request.Indicators, request.Background = nil, reports
	before := export(t, &request)
	reports[0].Retracted = request.Time.Add(time.Minute)
	revoked := 0
	for i, o := range export(t, &request).Objects {
		if was := before.Objects[i]; o.Type == "indicator" && o.Revoked && o.ID == was.ID && o.Modified > was.Modified {
			revoked++
		}
	}
	if revoked != 2 {
		t.Errorf("%d of 2 sources are revoked", revoked)
	}
}

// Promise: a blocked source stays blocked when a supplement shows who controls it, but not when the
// supplement suggests that it is a victim.
func TestRelayStaysBlocked(t *testing.T) {
	const relay, victim, controller = "198.51.100.10", "203.0.113.1", "192.0.2.2"
	attack := hotline.TrafficRow{Source: relay, SourcePort: 5000, Target: victim, TargetPort: 443}
	for _, x := range []struct {
		name, source    string
		port            uint16
		indicator, want string
	}{
		{"relay", controller, 443, "", controller + " " + relay},
		{"relay as indicator", controller, 443, relay, controller + " " + relay},
		{"turned ends", victim, 443, "", ""},
		{"logged answer", controller, 5000, "", controller},
		{"server left as target", controller, 443, victim, controller},
		{"victim of nobody named", "", 443, "", ""},
	} {
		alert, request := copiedCase()[0], copiedCase()[1]
		alert.Indicators, alert.Traffic.Rows = strings.Fields(x.indicator), []hotline.TrafficRow{attack}
		supplement := alert
		supplement.ID, supplement.Kind, supplement.Time = "03", hotline.KindSupplement, alert.Time.Add(time.Second)
		supplement.Traffic.Rows = []hotline.TrafficRow{attack, {Source: x.source, Target: relay, TargetPort: x.port}}
		request.Indicators, request.Traffic = nil, supplement.Traffic
		for _, format := range []string{MISP, STIX, CSV} {
			reports := []Report{alert, supplement, request}
			for _, n := range []int{2, 3} {
				if got := blockedIn(t, format, reports[:n]); got != x.want {
					t.Errorf("%s: %s of %d reports blocks %q, want %q", x.name, format, n, got, x.want)
				}
			}
			reports[0].Retracted = request.Time.Add(time.Minute)
			RetractWithAlerts(reports)
			if got := blockedIn(t, format, reports); got != "" {
				t.Errorf("%s: %s blocks %q after the retraction", x.name, format, got)
			}
		}
	}
}

// Promise: an address that a request has copied both in a row and as an indicator is unblocked by a
// correction, unless the victim's "continues" may mean it.
func TestCopiedIndicatorFollowsItsRow(t *testing.T) {
	const wrong, right, both = "198.51.100.10", "198.51.100.11", "198.51.100.10 198.51.100.11"
	alert, request := copiedCase()[0], copiedCase()[1]
	rest := alert
	rest.ID, rest.Indicators, rest.Traffic.Rows = "03", nil, alert.Traffic.Rows[1:]
	alert.Indicators, request.Indicators = []string{wrong}, []string{"198.51.100[.]10"}
	alert.Retracted = request.Time.Add(time.Second)
	retraction := Report{ID: "04", Party: "XA", Kind: hotline.KindRetract, Time: alert.Retracted}
	continues := Report{ID: "05", Party: "XB", Kind: hotline.KindInformation, Time: request.Time.Add(time.Minute),
		Confirms: hotline.TrafficContinues}
	stillSeen := continues
	stillSeen.Traffic.Rows = alert.Traffic.Rows[:1]
	for name, x := range map[string]struct {
		later []Report
		want  string
	}{
		"before the correction": {[]Report{continues, rest, retraction}, both},
		"after it":              {[]Report{rest, retraction, continues}, right},
		"still seen":            {[]Report{rest, retraction, stillSeen}, both},
		"all is retracted":      {[]Report{retraction, continues}, both},
	} {
		for _, format := range []string{MISP, STIX, CSV} {
			if got := blockedIn(t, format, append([]Report{alert, request}, x.later...)); got != x.want {
				t.Errorf("%s: %s blocks %q, want %q", name, format, got, x.want)
			}
		}
	}
}
