package sensor

import (
	"strings"
	"testing"
)

// Promise: the victims of Zeek's notice of password guessing reach its hit.
func TestSampledServersAreTargets(t *testing.T) {
	t.Parallel()
	const (
		sub  = "Sampled servers:  203.0.113.60, 203.0.113.61, 203.0.113.60"
		row  = "attack observed 2026-03-04T03:31:07.000Z 198.51.100.77 -> 203.0.113."
		head = "#fields\tts\tnote\tsub\tsrc\tdst\n1772595067.0\tSSH::Password_Guessing\t"
	)
	for _, text := range []string{head + sub + "\t198.51.100.77\t-\n", head + sub + "\t198.51.100.77\t203.0.113.60\n",
		`{"ts":1772595067.0,"note":"SSH::Password_Guessing","sub":"` + sub + `","src":"198.51.100.77"}`} {
		r, got := readNamed(t, SourceZeek, "notice.log", text)
		if got != row+"60 x1; "+row+"61 x1" || !strings.Contains(strings.Join(r.Hits[0].Notes, " "), "only a sample") {
			t.Errorf("%s\ngives %s\n%+v", text, got, r.Hits)
		}
	}
	if _, got := readNamed(t, SourceZeek, "notice.log", head+sub+", 203.0.1\t198.51.100.77\t-\n"); !strings.Contains(got, `"203.0.1"`) {
		t.Errorf("the damaged address is not named: %s", got)
	}
}

// Promise: the end and the number of the events in a report reach the row. A number that stands for
// several pairs of addresses is given to none of them.
func TestReportsKeepPeriodAndCount(t *testing.T) {
	t.Parallel()
	const (
		first, last = `"2026-03-04T03:31:07Z"`, `"2026-03-04T04:00:00Z"`
		period      = "attack observed 2026-03-04T03:31:07.000Z/2026-03-04T04:00:00.000Z 198.51.100.77 -> 203.0.113."
		failures    = `,{"object_relation":"failures","type":"counter","value":"40"}`
		seen        = `"first_seen":` + first + `,"last_seen":` + last + `,`
	)
	misp := func(object, source, more string) string {
		return `{"Event":{"info":"x","Object":[{"name":"fail2ban",` + object + `"Attribute":[{` + source +
			`"object_relation":"banned-ip","type":"ip-src","value":"198.51.100.77"},` +
			`{"object_relation":"victim","type":"ip-dst","value":"203.0.113.60"}` + more + `]}]}}`
	}
	stix := func(data, traffic string) string {
		return `{"type":"bundle","objects":[{"type":"ipv4-addr","id":"a","value":"198.51.100.77"},` +
			`{"type":"ipv4-addr","id":"b","value":"203.0.113.60"},` +
			`{"type":"network-traffic","id":"t",` + traffic + `"src_ref":"a","dst_ref":"b"},` +
			`{"type":"observed-data","id":"d",` + data + `"number_observed":40,"object_refs":["a","b","t"]}]}`
	}
	for _, c := range [][3]string{
		{SourceMISP, misp(seen, "", failures), period + "60 x40"},
		{SourceMISP, misp("", seen, failures), period + "60 x40"},
		{SourceMISP, misp("", "", `,{"object_relation":"first-packet-seen","type":"datetime","value":`+first+`},`+
			`{"object_relation":"last-packet-seen","type":"datetime","value":`+last+`},`+
			`{"object_relation":"count","type":"counter","value":40},`+
			`{"object_relation":"src-bytes-count","type":"counter","value":9000}`), period + "60 x40"},
		{SourceMISP, misp(`"last_seen":`+last+`,`, "", ""),
			"attack observed 2026-03-04T04:00:00.000Z 198.51.100.77 -> 203.0.113.60 x1"},
		{SourceMISP, misp(seen, "", failures+`,{"object_relation":"victim","type":"ip-dst","value":"203.0.113.61"}`),
			period + "60 x1; " + period + "61 x1"},
		{SourceSTIX, stix(`"first_observed":`+first+`,"last_observed":`+last+`,`, ""), period + "60 x40"},
		{SourceSTIX, stix("", `"start":`+first+`,"end":`+last+`,`), period + "60 x40"},
	} {
		if _, got := readNamed(t, c[0], "report.json", c[1]); got != c[2] {
			t.Errorf("%s\n got %s\nwant %s", c[1], got, c[2])
		}
	}
}

// Promise: an IntelMQ event without a type, which is optional, gives a hit of an unknown type.
func TestIntelMQEventWithoutType(t *testing.T) {
	t.Parallel()
	for _, event := range []string{`{"time.source":"2026-03-04T03:31:07Z","source.ip":"198.51.100.77"}`,
		`{"time":{"source":"2026-03-04T03:31:07Z"},"source":{"ip":"198.51.100.77"}}`} {
		if r, got := readNamed(t, SourceIntelMQ, "events", event); len(r.Hits) != 1 || r.Hits[0].Signatures[0] != unknownIncident {
			t.Errorf("%s gives %s", event, got)
		}
	}
}

// Promise: a decoder gets a cell of JSON as it gets one of a table, also if it has not declared it.
func TestUndeclaredCell(t *testing.T) {
	t.Parallel()
	table := newTable(nil, "a")
	for _, c := range [][2]string{{`{"a":"x","b":"y"}`, "xy"}, {`{"b":"z"}`, "z"}} {
		if err := table.parseRecord([]byte(c[0])); err != nil || table.cellText("a")+table.cellText("b", "c") != c[1] {
			t.Errorf("%s is misread: %v", c[0], err)
		}
	}
}
