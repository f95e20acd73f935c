package sensor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
)

// Promise: every reader keeps time, protocol, both ports and the target.
func TestEveryReaderKeepsRows(t *testing.T) {
	const want = "observed 2026-01-31T03:31:07.000Z TCP 198.51.100.77:51877 -> 203.0.113.60:443 x1"
	for _, c := range []struct{ source, feed string }{
		{SourceSuricata, `{"timestamp":"2026-01-31T04:31:07.000000+0100","event_type":"alert","src_ip":"198.51.100.77",` +
			`"src_port":51877,"dest_ip":"203.0.113.60","dest_port":443,"proto":"TCP","alert":{"signature":"x"}}`},
		// The rule matched the victim's answer.
		{SourceSuricata, `{"timestamp":"2026-01-31T03:31:07.000000+0000","event_type":"alert","dest_ip":"198.51.100.77",` +
			`"dest_port":51877,"src_ip":"203.0.113.60","src_port":443,"proto":"TCP","alert":{"signature":"x",` +
			`"source":{"ip":"198.51.100.77","port":51877},"target":{"ip":"203.0.113.60","port":443}}}`},
		{SourceIntelMQ, `{"time.source":"2026-01-31T03:31:07+00:00","classification.type":"scanner","source.ip":"198.51.100.77",` +
			`"source.port":51877,"destination.ip":"203.0.113.60","destination.port":443,"protocol.transport":"tcp"}`},
		{SourceNfdump, `{"type":"FLOW","first":"2026-01-31T03:31:07.000","proto":6,"tcp_flags":"......S.",` +
			`"src4_addr":"198.51.100.77","src_port":51877,"dst4_addr":"203.0.113.60","dst_port":443}`},
		{SourceMISP, `{"Event":{"info":"x","Object":[{"name":"network-connection","first_seen":"2026-01-31T03:31:07Z",` +
			`"Attribute":[{"type":"ip-src","object_relation":"ip-src","value":"198.51.100.77","to_ids":true},` +
			`{"type":"ip-dst","object_relation":"ip-dst","value":"203.0.113.60"},` +
			`{"type":"port","object_relation":"src-port","value":"51877"},` +
			`{"type":"port","object_relation":"dst-port","value":"443"},` +
			`{"type":"text","object_relation":"layer4-protocol","value":"TCP"}]}]}}`},
		{SourceSTIX, `{"type":"bundle","id":"bundle--1","objects":[{"type":"ipv4-addr","id":"a","value":"198.51.100.77"},` +
			`{"type":"ipv4-addr","id":"b","value":"203.0.113.60"},{"type":"network-traffic","id":"n","src_ref":"a",` +
			`"dst_ref":"b","src_port":51877,"dst_port":443,"protocols":["tcp"],"start":"2026-01-31T03:31:07Z"}]}`},
	} {
		opt := Options{}
		if c.source == SourceNfdump {
			opt.Sweep = 2
			c.feed += "\n" + strings.Replace(c.feed, "113.60", "113.61", 1)
		}
		r := readFrom(t, c.source, strings.NewReader(c.feed), mustPrefixes(t, "198.51.100.0/24"), opt)
		if len(r.Hits) != 1 || !strings.HasPrefix(r.Hits[0].Traffic().String(), want) {
			t.Errorf("%s: %+v", c.source, r)
		}
	}
}

// Promise: a quiet victim at the end of a flood is in the sample, which counts what it left out and
// survives a restart.
func TestSampleKeepsTheQuietVictim(t *testing.T) {
	var feed strings.Builder
	line := func(port int, to string) {
		fmt.Fprintf(&feed, `{"timestamp":"2026-01-31T03:31:07.000000+0000","event_type":"alert","src_ip":"198.51.100.77",`+
			`"src_port":%d,"dest_ip":%q,"dest_port":443,"proto":"TCP","alert":{"signature":"x"}}`+"\n", port, to)
	}
	for i := range 500 {
		line(1024+i, fmt.Sprint("203.0.113.", i/5))
	}
	line(9, "192.0.2.90")
	r := readFrom(t, SourceSuricata, strings.NewReader(feed.String()), mustPrefixes(t, "198.51.100.0/24"), Options{})
	got := r.Hits[0].Traffic()
	targets := map[string]bool{}
	for _, row := range got.Rows {
		targets[row.Target] = true
	}
	if got.Rows[1].Target != "192.0.2.90" || len(targets) != maxSampleRows || got.Omitted != 501-maxSampleRows {
		t.Errorf("%v", got)
	}
	var restored trafficSample
	if err := restored.parseAndInsertRows(strings.Split(hotline.Traffic{Rows: got.Rows}.String(), "\n")); err != nil {
		t.Fatal(err)
	}
	var again trafficSample
	if err := again.parseAndInsertRows(restored.formatRows()); err != nil ||
		!slices.Equal(again.toTraffic(&r.Hits[0]).Rows, got.Rows) {
		t.Errorf("%v, %v", again.toTraffic(&r.Hits[0]), err)
	}
}

// Promise: an adopted inquiry keeps its rows, and its targets are not taken for sources or rules.
func TestAdoptedInquiryKeepsRows(t *testing.T) {
	const row = "observed 2026-01-31T03:31:07.000Z TCP 198.51.100.77:51877 -> 203.0.113.60:443"
	q := &hotline.Inquiry{Indicators: []string{"scan", row}}
	h := FromInquiry("XB", hotline.ID{1}, 5, q, mustPrefixes(t))
	if h.Validate() != nil || h.Traffic().String() != row || !slices.Equal(h.From, []string{"198.51.100.77"}) ||
		!slices.Equal(h.To, []string{"203.0.113.60"}) || !slices.Equal(h.Signatures, []string{"scan"}) {
		t.Errorf("%+v", h)
	}
}
