package sensor

import (
	"fmt"
	"io"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading"
)

// paste reads a feed as a desk reads a file of observations. It returns nil if the text is refused.
func paste(t *testing.T, name, text string) *reading.Result {
	if name != "" && !strings.ContainsRune(text, 0) {
		text += "\n#! file " + name
	}
	territory := territoryXA(t)
	read, _ := reading.Read(reading.Context{Now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
		IsSource: func(a netip.Addr) bool { return territory.overlaps(netip.PrefixFrom(a, a.BitLen())) }}, text)
	return read
}

// comparePasted fails if a pasted feed gives a row whose roles are not those of the feed's hits,
// and nobody is asked. It returns how many rows agree.
func comparePasted(t *testing.T, r Report, name, text string) (agreed int) {
	t.Helper()
	read := paste(t, name, text)
	if read == nil || read.Status != "" || len(r.Hits) == 0 || r.Broken > 0 {
		return 0
	}
	var rows []hotline.TrafficRow
	for _, h := range r.Hits {
		rows = append(rows, h.Traffic().Rows...)
	}
	for _, got := range read.Rows {
		if slices.ContainsFunc(rows, func(want hotline.TrafficRow) bool {
			return got.Source == want.Source && got.Target == want.Target
		}) {
			agreed++
		} else if got.Open == nil {
			t.Errorf("%s %q: pasted it says %v, and as a feed %v", name, text, got.TrafficRow, rows)
		}
	}
	return agreed
}

// samplesBySource returns records of every format, with placeholders for addresses and times.
func samplesBySource(t *testing.T) map[string][]string {
	t.Helper()
	const (
		victim = `"classification.type":"ddos","classification.identifier":"amplification-ddos-victim"}`
		byRule = eveAlertStart + `"alert":{"signature":"x","source":{"ip":"$B"},"target":{"ip":"$A"}}}`
	)
	eve, err := os.ReadFile(sampleFeed)
	if err != nil {
		t.Fatal(err)
	}
	samples := map[string][]string{
		SourceSuricata: append(strings.Split(string(eve), "\n"), byRule, `{"event":`+byRule+`}`,
			fmt.Sprintf(`{"source":{"ip":"$A"},"destination":{"ip":"$B"},"event":{"original":%q}}`, byRule)),
		SourceIntelMQ: {intelMQLine("scanner", "x", "$A", "$B", ""), intelMQStart + victim,
			`{"time":{"source":"$TZ"},"source":{"ip":"$A"},"classification":{"type":"dos","identifier":"victim"}}`},
		SourceNfdump: {flowLine("$A", "$B", 6, 40000, 502, "......S.", 1, 40),
			strings.Replace(flowLine("100.64.0.5", "$B", 6, 5000, 22, "......S.", 1, 40), "{", `{"src4_xlt_ip":"$A",`, 1)},
		SourceZeek: {zeekHeader + zeekRow, `{"ts":"$TZ","note":"HTTP::SQL_Injection_Victim","src":"$A"}`,
			zeekHeader + "1772595067.0\t$A\t51877\t$B\t443\ttcp\tFTP::Site_Exec_Success\tx\t$B\t$A\t443"},
		SourceShadowserver: {"timestamp,src_ip,dst_ip,infection\n$T,$A,$B,ssh-brute-force",
			"timestamp,src_ip,dst_ip,infection\n$T,$A,$B,ddos-amplification"},
		SourceXARF: {xarfDoc, xarfStart + `"type":"ddos_amplification"}`},
	}
	for _, text := range sampleReports() {
		samples[SourceSTIX], samples[SourceMISP] = append(samples[SourceSTIX], text), append(samples[SourceMISP], text)
	}
	return samples
}

// Promise: a record names the same attacker and victim whether it is pasted or read as a feed, or a
// person is asked. readNamed compares the samples of the other tests too.
func TestPastedRecordsKeepTheirRoles(t *testing.T) {
	t.Parallel()
	samples := samplesBySource(t)
	for _, source := range Sources() {
		hits, agreed := 0, 0
		for _, text := range samples[source] {
			text = withAddresses.Replace(longAddresses.Replace(text))
			r, _ := Read(source, strings.NewReader(text), territoryXA(t), Options{Sweep: 1})
			hits, agreed = hits+len(r.Hits), agreed+comparePasted(t, r, "", text)
		}
		// Pasted, STIX and MISP give no rows.
		if hits == 0 || agreed == 0 && source != SourceSTIX && source != SourceMISP {
			t.Errorf("%s: the samples give %d hits, and %d pasted rows agree", source, hits, agreed)
		}
	}
}

// Promise: an alert of Suricata gives the same time, ports and protocol pasted as in a feed,
// whatever a shipper has put around it.
func TestPastedAlertsEqualTheFeed(t *testing.T) {
	t.Parallel()
	for _, rule := range []string{"", `,"source":{"ip":"$B","port":22},"target":{"ip":"$A","port":40112}`} {
		alert := withAddresses.Replace(`{"timestamp":"$TZ","event_type":"alert","src_ip":"$A","src_port":40112,"dest_ip":"$B",` +
			`"dest_port":22,"proto":"TCP","flow":{"start":"2020-01-01T00:00:00Z"},"alert":{"signature":"x"` + rule + `}}`)
		for _, wrapper := range []string{`%s`, `{"event":%s}`, `{"message":%q}`, `{"MESSAGE":%q}`,
			`{"log":%q,"time":"2026-12-01T00:00:00Z"}`, `{"event":{"original":%q}}`} {
			text := fmt.Sprintf(wrapper, alert)
			r, err := Read(SourceSuricata, strings.NewReader(text), territoryXA(t), Options{})
			read := paste(t, "", text)
			if err != nil || len(r.Hits) != 1 || read == nil || len(read.Rows) != 1 {
				t.Fatalf("%s: %v, as a feed %+v, pasted %+v", text, err, r, read)
			}
			want := r.Hits[0].Traffic().Rows[0]
			if want.Count = 0; read.Rows[0].TrafficRow != want || read.FirstOpen() != nil {
				t.Errorf("%s: pasted %v, as a feed %v", text, read.Rows[0], want)
			}
		}
	}
}

// Promise: roles agree also in the recorded output of sensors.
func TestSharedRecordsKeepTheirRolesWhenPasted(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{SourceIntelMQ, "intelmq.ndjson"}, {SourceSuricata, "suricata-eve.ndjson"},
		{SourceZeek, "../pasted/zeek-responder-port.log"}, {SourceZeek, "../pasted/zeek-underscores.log"},
		{SourceZeek, "../pasted/zeek8-injection-victim.log"},
		{SourceShadowserver, "../pasted/2026-06-15-event4_honeypot_ddos_target-xa-geo.csv"},
		{SourceShadowserver, "../pasted/2026-06-15-event4_sinkhole_http_referer-xa-geo.csv"},
		{SourceShadowserver, "../pasted/2026-06-15-spam_url-xa-geo.csv"},
	} {
		f := shared(t, c[1])
		feed, err := io.ReadAll(f)
		if f.Close(); err != nil {
			t.Fatal(err)
		}
		records := []string{string(feed)}
		if strings.HasSuffix(c[1], ".ndjson") {
			records = strings.Split(string(feed), "\n")
		}
		for _, text := range records {
			readNamed(t, c[0], path.Base(c[1]), text)
		}
	}
}

// Promise: a report whose type only its file's name tells is not read against that type when it is
// pasted without the name.
func TestPastedReportsWithoutTheirName(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"event4_honeypot_ddos_amp", "timestamp,protocol,src_ip,src_port,dst_ip,dst_port,tag\n$T,udp,$A,80,$B,123,ntp"},
		{"event4_honeypot_ddos_amp", "timestamp,src_ip,src_geo,dst_ip\n$T,$A,XA,$B"},
		{"spam_url", "timestamp,ip,asn,geo,src_ip\n$T,$A,64496,XA,$B"},
		{"scan_ssh", "timestamp,ip,asn,geo\n$T,$B,64497,XB"},
		{"event4_sinkhole_http_referer", "timestamp,http_referer_ip,dst_ip\n$T,$A,$B"},
	} {
		text := withAddresses.Replace(c[1])
		r, _ := readNamed(t, SourceShadowserver, reportNamed(c[0]), text)
		if comparePasted(t, r, "", text); len(r.Hits) != 1 {
			t.Errorf("%s: %+v", c[0], r)
		}
	}
}

// Promise: a record that says that it is no real event gives no hit, and is marked when pasted.
// Words that an attacker can put into a record hide nothing.
func TestPastedRecordsKeepTheirStatus(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		source, text string
		real         bool
	}{
		{SourceXARF, xarfStart + `"type":"ddos","tags":["tlp:green","exercise"]}`, false},
		{SourceXARF, xarfStart + `"type":"ddos","tags":["hotline:status=test"]}`, false},
		{SourceXARF, xarfStart + `"type":"ddos","tags":["false-positive"]}`, false},
		{SourceXARF, xarfStart + `"type":"ddos","description":"TEST"}`, false},
		{SourceXARF, xarfStart + `"type":"ddos","status":"exercise"}`, false},
		{SourceXARF, xarfStart + `"type":"ddos","tags":["pentest"]}`, true},
		{SourceIntelMQ, intelMQStart + `"classification.type":"test"}`, false},
		{SourceIntelMQ, `{"time":{"source":"$TZ"},"source":{"ip":"$A"},"classification":{"type":"test"}}`, false},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","status":"EXERCISE"}`, false},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","status":"online","source.account":"test"}`, true},
		{SourceIntelMQ, intelMQStart + `"classification.type":"scanner","status":200}`, true},
		{SourceShadowserver, "timestamp,src_ip,dst_ip,Status\n$T,$A,$B,EXERCISE", false},
		{SourceShadowserver, "timestamp,src_ip,dst_ip,username\n$T,$A,$B,test", true},
		{SourceZeek, `{"ts":"$TZ","note":"Scan::Port_Scan","src":"$A","status":"retracted"}`, false},
		{SourceSuricata, eveAlertStart + `"status":"EXERCISE","alert":{"signature":"x"}}`, false},
		{SourceSuricata, eveAlertStart + `"http":{"status":"test"},"alert":{"signature":"x"}}`, true},
	} {
		text := withAddresses.Replace(c.text)
		r, _ := readNamed(t, c.source, participants, text)
		if status := paste(t, "", text).Status; (len(r.Hits) > 0) != c.real || (status == "") != c.real {
			t.Errorf("%s: %d hits, and pasted it is marked %q", c.text, len(r.Hits), status)
		}
	}
}
