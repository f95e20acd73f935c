package sensor

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/values"
)

// noteCase is a feed with one hit, which has a note or lacks it.
type noteCase struct {
	source, text string
	noted        bool
}

func checkNote(t *testing.T, note string, cases []noteCase) {
	t.Helper()
	for _, c := range cases {
		text := strings.NewReplacer("$A", "198.51.100.7", "$B", "203.0.113.9").Replace(c.text)
		r, rows := readNamed(t, c.source, "feed", text+"\n")
		if len(r.Hits) != 1 || slices.Contains(r.Hits[0].Notes, note) != c.noted {
			t.Errorf("%.600s\ngives %s, %+v; want the note: %v", text, rows, r.Hits, c.noted)
		}
	}
}

// Promise: every feed that shows an answer says that its source may be the victim.
func TestEveryFeedNotesAnswers(t *testing.T) {
	t.Parallel()
	eve := func(members string) string { return eveAlertStart + members + `,"alert":{"signature":"x"}}` }
	netflow := func(relation, value string) string {
		return `{"Event":{"info":"r","Object":[{"name":"netflow","Attribute":[` +
			`{"type":"ip-src","object_relation":"ip-src","value":"$A"},{"type":"ip-dst","object_relation":"ip-dst","value":"$B"},` +
			`{"type":"text","object_relation":"` + relation + `","value":"` + value + `"}]}]}}`
	}
	traffic := func(extensions string) string {
		return `{"type":"bundle","objects":[{"type":"ipv4-addr","id":"a","value":"$A"},{"type":"ipv4-addr","id":"b","value":"$B"},` +
			`{"type":"network-traffic","id":"n","src_ref":"a","dst_ref":"b","extensions":` + extensions + `}]}`
	}
	checkNote(t, values.AnswerNote, []noteCase{
		{SourceSuricata, eve(`"flow":{"src_ip":"$B"}`), true},
		{SourceSuricata, eve(`"src_port":80,"dest_port":40112`), true},
		{SourceSuricata, eve(`"src_port":80,"dest_port":40112,"flow":{"src_ip":"$A"}`), false},
		{SourceSuricata, eve(`"src_port":80,"dest_port":40112,"direction":"to_server"`), false},
		{SourceSuricata, strings.Replace(eve(`"icmp_type":0`), "TCP", "ICMP", 1), true},
		{SourceSuricata, strings.Replace(eve(`"icmp_type":8`), "TCP", "ICMP", 1), false},
		{SourceMISP, netflow("tcp-flags", "SA"), true},
		{SourceMISP, netflow("tcp-flags", "S"), false},
		{SourceMISP, netflow("icmp-type", "3"), true},
		{SourceSTIX, traffic(`{"tcp-ext":{"src_flags_hex":"00000012"}}`), true},
		{SourceSTIX, traffic(`{"tcp-ext":{"src_flags_hex":"00000002"}}`), false},
		{SourceSTIX, traffic(`{"icmp-ext":{"icmp_type_hex":"00"}}`), true},
		{SourceSTIX, traffic(`[]`), false},
	})
}

// Promise: every feed notes a label of an unknown colour, wherever a known one would count.
func TestEveryFeedNotesUnknownLabels(t *testing.T) {
	t.Parallel()
	const (
		address   = `"type":"ip-src","value":"$A"`
		indicator = `{"type":"indicator","id":"i","pattern":"[ipv4-addr:value = '$A']",`
		tag       = `"Tag":[{"name":"tlp:$C"}]`
	)
	for _, c := range [][2]string{
		{SourceMISP, `{"Event":{"info":"r",` + tag + `,"Attribute":[{` + address + `}]}}`},
		{SourceMISP, `{"Event":{"info":"r","Attribute":[{` + address + `,` + tag + `}]}}`},
		{SourceMISP, `{"Event":{"info":"r","Object":[{"name":"o",` + tag + `,"Attribute":[{` + address + `}]}]}}`},
		{SourceMISP, `{"Event":{"info":"r","EventReport":[{"content":"tlp:$C"}],"Attribute":[{` + address + `}]}}`},
		{SourceSTIX, indicator + `"labels":["tlp:$C"]}`},
		{SourceSTIX, `{"type":"bundle","objects":[` + indicator + `"object_marking_refs":["m"]},` +
			`{"type":"marking-definition","id":"m","definition":{"tlp":"$C"}}]}`},
		{SourceSuricata, eveAlertStart + `"payload":"` + strings.Repeat("x", 9000) + `","alert":{"signature":"tlp:$C"}}`},
	} {
		for colour, noted := range map[string]bool{"ex:chr": true, "black": true, "green": false} {
			checkNote(t, NoteUnknownMarking, []noteCase{{c[0], strings.ReplaceAll(c[1], "$C", colour), noted}})
		}
	}
}
