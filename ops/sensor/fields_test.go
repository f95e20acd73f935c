package sensor

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

const (
	eveAlertStart = `{"timestamp":"2026-03-04T09:26:53Z","event_type":"alert","src_ip":"$A","dest_ip":"$B","proto":"TCP",`
	xarfStart     = `{"xarf_version":"4.2.0","timestamp":"$TZ","source_identifier":"$A","destination_ip":"$B",`
	intelMQStart  = `{"time.source":"$TZ","source.ip":"$A","destination.ip":"$B",`
)

// Promise: a label stays on the hit, wherever in a record it is.
func TestLabelAnywhereInARecord(t *testing.T) {
	t.Parallel()
	const (
		red     = `"object_marking_refs":["marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"]`
		address = `{"type":"bundle","objects":[{"type":"ipv4-addr","id":"a","value":"$A"`
		event   = `{"Event":{"info":"x","Attribute":[{"type":"ip-src","value":"$A"}],`
	)
	for _, c := range [][2]string{
		{SourceSuricata, eveAlertStart + `"alert":{"signature":"MISP e12 [malware,tlp:red] To IP"}}`},
		{SourceSuricata, eveAlertStart + `"alert":{"signature":"x","metadata":{"tlp":["red"]}}}`},
		{SourceSuricata, eveAlertStart + `"alert":{"signature":"x","metadata":{"tag":["TLP_RED"]}}}`},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","tlp":"GREEN","extra.tlp":"Red"}`},
		{SourceXARF, xarfStart + `"type":"ddos","evidence":[{"description":"flows\nTLP:RED"}]}`},
		{SourceZeek, `{"ts":"$TZ","note":"Scan::Port_Scan","src":"$A","sub":"tlp:red"}`},
		{SourceSTIX, address + `,"x_tlp":"red"}]}`},
		{SourceSTIX, address + `},{"type":"infrastructure","id":"i",` + red + `},` +
			`{"type":"relationship","id":"r","relationship_type":"consists-of","source_ref":"i","target_ref":"a"}]}`},
		{SourceSTIX, address + `},{"type":"relationship","id":"r","relationship_type":"related-to","source_ref":"a",` + red + `}]}`},
		{SourceSTIX, `{"type":"bundle","objects":[{"type":"indicator","id":"i","pattern":"[ipv4-addr:value = '$A']"},` +
			`{"type":"sighting","id":"s","sighting_of_ref":"i",` + red + `}]}`},
		{SourceMISP, event + `"EventReport":[{"name":"TLP:RED report"}]}}`},
		{SourceMISP, event + `"Note":[{"note":"now TLP:RED"}]}}`},
	} {
		if got := meaning(t, c[0], "a.json", c[1]); !strings.Contains(got, "TLP:RED") {
			t.Errorf("%s: %s", c[1], got)
		}
	}
}

// Promise: what a record says about period, count, roles and addresses is on its hit, and a record
// that could have been an attack is not skipped without a reason.
func TestFieldsOfRecordsAreUsed(t *testing.T) {
	t.Parallel()
	const flow = `{"type":"%s","first":"2026-03-04T09:26:53","proto":6,"tcp_flags":"......S.","src4_addr":"100.64.0.5",` +
		`"src_port":5000,"src4_xlt_ip":"$A","src_xlt_port":40112,"dst4_addr":"%s","dst_port":22}` + "\n"
	for _, c := range [][3]string{
		{SourceXARF, xarfStart + `"type":"ddos","first_seen":"2026-03-03T08:00:00Z","last_seen":"2026-03-03T09:00:00Z"}`,
			"2026-03-03T08:00:00.000Z/2026-03-03T09:00:00.000Z A -> B"},
		{SourceXARF, xarfStart + `"type":"ddos","first_seen":"2026-03-04T08:00:00Z"}`, "08:00:00.000Z/2026-03-04T09:26:53.000Z"},
		{SourceXARF, xarfStart + `"type":"ddos","last_seen":"2026-03-04T08:00:00Z","first_seen":"$TZ"}`, "last_seen is before"},
		{SourceXARF, xarfStart + `"type":"ddos_amplification"}`, "abused reflectors"},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","extra.count":500}`, "A -> B x500"},
		{SourceIntelMQ, intelMQStart + `"classification.type":"ddos","classification.identifier":"amplification-ddos-victim"}`, "* -> A"},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","comment":"TLP:PURPLE"}`, NoteUnknownMarking},
		{SourceIntelMQ, `{"time.source":"$TZ","classification.type":"ddos","destination.ip":"$A"}`, "1 events name a destination and no source"},
		{SourceSuricata, eveAlertStart + `"direction":"to_client","alert":{"signature":"x"}}`, "may be the victim"},
		{SourceNfdump, fmt.Sprintf(flow+flow, "FLOW", "$B", "FLOW", "203.0.113.10"), "A:40112 -> B:22"},
		{SourceNfdump, fmt.Sprintf(flow, "EVENT", "$B"), "1 records are a firewall's events"},
	} {
		r := readFrom(t, c[0], strings.NewReader(withAddresses.Replace(c[1])), mustPrefixes(t, "198.51.100.0/24"), Options{Sweep: 2})
		got := fmt.Sprint(r.Problems)
		for _, h := range r.Hits {
			got += fmt.Sprint(h.Notes)
		}
		if got = inShort.Replace(got); !strings.Contains(got, c[2]) {
			t.Errorf("%s: %s, want %s", c[1], got, c[2])
		}
	}
}

func partiesOfTarget(addr netip.Addr) string {
	return map[string]string{"203.0.113.9": "XB", "203.0.113.10": "XC"}[addr.String()]
}

// Promise: the sample of a wide scan has a target of each party whose networks are known.
func TestSampleKeepsEachParty(t *testing.T) {
	t.Parallel()
	var feed strings.Builder
	for i := range 80 {
		target := fmt.Sprintf("100.%d.0.1", 128+i)
		if i == 40 || i == 41 {
			target = fmt.Sprint("203.0.113.", i-31)
		}
		feed.WriteString(strings.Replace(eveAlertStart, "$B", target, 1) + `"alert":{"signature":"x"}}` + "\n")
	}
	text, parties := withAddresses.Replace(feed.String()), new(Parties)
	parties.table.Add(netip.MustParsePrefix("203.0.113.9/32"), "XB")
	parties.table.Add(netip.MustParsePrefix("203.0.113.10/32"), "XC")
	for name, opt := range map[string]Options{"Parties": {Parties: parties}, "PartiesOf": {PartiesOf: partiesOfTarget}} {
		in := strings.NewReader(text)
		var targets []string
		for _, row := range readFrom(t, SourceSuricata, in, mustPrefixes(t, "198.51.100.0/24"), opt).Hits[0].Traffic().Rows {
			targets = append(targets, row.Target)
		}
		if !slices.Contains(targets, "203.0.113.9") || !slices.Contains(targets, "203.0.113.10") {
			t.Errorf("%s: %v", name, targets)
		}
	}
}
