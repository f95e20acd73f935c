package sensor

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"example.org/hotline/hotline"
)

// Promise: events arrive in the forms in which other programs write them, with the same hits as
// from a clean feed.
func TestFeedsInTheFormsOfOtherPrograms(t *testing.T) {
	t.Parallel()
	event := func(flow int, from string) string {
		return strings.TrimSpace(alertLine("2026-11-20T10:00:00.1Z", flow, from, "203.0.113.87", 22, "XA LOCAL many logins", ""))
	}
	one, two := event(1, "198.51.100.23"), event(2, "198.51.100.24")
	pretty := strings.ReplaceAll(strings.ReplaceAll(one, ",", ",\n  "), "{", "{\n  ")
	flush := strings.ReplaceAll(strings.ReplaceAll(one, ",", ",\n"), "{", "{\n")
	quoted := func(text string) string { return fmt.Sprintf("%q", text) }
	for name, c := range map[string]struct {
		feed string
		hits int
	}{
		"an object as host, of Filebeat":        {strings.TrimSuffix(one, "}") + `,"host":{"name":"sensor-1"}}`, 1},
		"a prefix before each line":             {"@cee: " + one + "\nNov 20 10:00:00 gw suricata[4711]: " + two, 2},
		"an envelope of AWS Network Firewall":   {`{"firewall_name":"edge","event":` + one + `}`, 1},
		"an envelope of Logstash":               {`{"host":{"name":"s"},"message":` + quoted(one) + `}`, 1},
		"an envelope of Elastic":                {`{"event":{"original":` + quoted(one) + `}}`, 1},
		"one event over many lines":             {pretty + "\n" + two, 2},
		"the same without indentation":          {flush + "\n" + two, 2},
		"an array":                              {"[\n" + pretty + ",\n" + two + "\n]\n", 2},
		"an array on one line":                  {"[" + one + "," + two + "]", 2},
		"line ends of Windows, and blank lines": {one + "\r\n\r\n" + two + "\r\n", 2},
	} {
		r := read(t, strings.NewReader(c.feed), territoryXA(t), Options{})
		if r.Broken != 0 || len(r.Hits) != c.hits || r.Hits[0].Direction != hotline.HitOutbound {
			t.Errorf("%s: %d hits, want %d; %d broken: %+v", name, len(r.Hits), c.hits, r.Broken, r.Problems)
		}
	}
}

// Promise: a truncated line loses only itself, and is reported with its line number.
func TestCutLineCostsItself(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{"", "@cee: ", "Nov 20 10:00:00 gw suricata[7]: ", "[12.5] ", "2026-11-20T10:00:00Z "} {
		line := prefix + alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.23", "203.0.113.87", 22, "x", "")
		for at := len(prefix) + 1; at < len(line)-2; at++ {
			r := read(t, strings.NewReader(line+line[:at]+"\n"+line), territoryXA(t), Options{})
			if r.Events != 2 || r.Broken != 1 || r.Problems[0].Line != 2 {
				t.Errorf("%q: %d events, %d broken, %+v", line[:at], r.Events, r.Broken, r.Problems)
			}
		}
	}
}

// Promise: an event about a packet without addresses is nothing of interest, and no fault of the
// feed.
func TestEventWithoutAddressesIsSkipped(t *testing.T) {
	t.Parallel()
	empty := alertLine("2026-11-20T10:00:00.1Z", 1, "", "", 0, "SURICATA IPv4 truncated packet", "")
	absent := strings.Replace(strings.Replace(empty, `"src_ip":"",`, "", 1), `"dest_ip":"",`, "", 1)
	if r := read(t, strings.NewReader(empty+absent), territoryXA(t), Options{}); r.Skipped != 2 || r.Broken != 0 {
		t.Errorf("%d skipped, %d broken: %+v", r.Skipped, r.Broken, r.Problems)
	}
}

// Promise: noise never crowds out a hit that rings, in the quota, in memory or in the report.
func TestNoiseTakesNoPlace(t *testing.T) {
	t.Parallel()
	var feed strings.Builder
	for range MaxProblems {
		feed.WriteString(`{"event_type":"alert","timestamp"` + "\n")
	}
	for i := range 100 {
		feed.WriteString(alertLine("2026-11-20T10:00:00.1Z", i+1, fmt.Sprintf("203.0.113.%d", i), "198.51.100.5", 22, "ET SCAN x", ""))
	}
	feed.WriteString(alertLine("2026-11-20T10:00:00.2Z", 101, "198.51.100.23", "203.0.113.87", 22, "ET SCAN x", ""))
	r := read(t, strings.NewReader(feed.String()), territoryXA(t), Options{MaxHits: 10})
	if h := rings(t, Options{}, r.Hits); len(h) != 1 || h[0].From[0] != "198.51.100.23" {
		t.Errorf("%d hits ring", len(h))
	}
	if last := r.Problems[len(r.Problems)-1].Text; r.Refused != 90 || !strings.Contains(last, "90 events that ring nowhere are left out") {
		t.Errorf("%d refused, the report ends with %q", r.Refused, last)
	}
}

// Promise: a signature prefix matches regardless of surrounding spaces or asterisks.
func TestBeginningsAreTidied(t *testing.T) {
	t.Parallel()
	feed := alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.23", "203.0.113.87", 22, "ET  SCAN Potential SSH Scan", "")
	for _, text := range []string{"ET SCAN ", " ET SCAN", "ET  SCAN", "ET SCAN*", "ET SCAN *"} {
		if r := read(t, strings.NewReader(feed), territoryXA(t), Options{Signatures: []string{text}}); len(r.Hits) != 1 {
			t.Errorf("%q: the sensor is deaf", text)
		}
	}
	if err := (&Options{Ignore: []string{" * "}}).Settle(); err == nil {
		t.Error("a beginning without a word is accepted")
	}
}

// Promise: events of IntelMQ are read flat and nested, with a blank in the time, and the victim of
// a flood is the target.
func TestFormsOfIntelMQ(t *testing.T) {
	t.Parallel()
	nested := `{"time":{"source":"2026-11-20T10:00:02+00:00"},"feed":{"name":"honeypot"},"classification":{"identifier":"telnet","type":"scanner"},` +
		`"source":{"ip":"198.51.100.23","port":40000,"geolocation":{"cc":"XA"}},"destination":{"ip":"203.0.113.9","port":23},"protocol":{"transport":"tcp"}}`
	h := readFrom(t, SourceIntelMQ, strings.NewReader(nested), territoryXA(t), Options{}).Hits
	if len(h) != 1 || h[0].To[0] != "203.0.113.9" || h[0].Port != 23 || h[0].Sensor != "honeypot" || h[0].Hint == nil {
		t.Errorf("a nested event: %+v", h)
	}
	blank := strings.Replace(intelMQLine("scanner", "x", "198.51.100.23", "192.0.2.17", ""), "01T00", "01 00", 1)
	if h := readFrom(t, SourceIntelMQ, strings.NewReader(blank), territoryXA(t), Options{}).Hits; len(h) != 1 ||
		h[0].First != 1767225605000 {
		t.Errorf("a blank in the time: %+v", h)
	}
	victim := strings.Replace(intelMQLine("ddos", "amplification-ddos-victim", "198.51.100.77", "", `,"destination.port":389`), `"destination.ip":"",`, "", 1)
	h = readFrom(t, SourceIntelMQ, strings.NewReader(victim), territoryXA(t), Options{}).Hits
	if len(h) != 1 || h[0].Direction != hotline.HitInbound || h[0].Nature != hotline.HitAttack ||
		h[0].To[0] != "198.51.100.77" || !noted(h[0], "names no attacker") {
		t.Errorf("a victim: %+v", h)
	}
}

// Promise: records of nfdump 1.6 have their time to the millisecond, and a feed without TCP flags
// says that no sweep can be seen in it.
func TestFormsOfNfdump(t *testing.T) {
	t.Parallel()
	line := flowLine("198.51.100.5", "203.0.113.5", 6, 40000, 502, "......S.", 1, 40)
	old := strings.Replace(line, `"first":"2026-11-21T22:16:05.611"`, `"t_first":"2026-11-21T22:16:05.7"`, 1)
	r := readFrom(t, SourceNfdump, strings.NewReader(old), territoryXA(t), Options{Sweep: 1})
	if len(r.Hits) != 1 || r.Hits[0].First != 1795299365007 {
		t.Errorf("nfdump 1.6: %+v", r)
	}
	abroad := readFrom(t, SourceNfdump, strings.NewReader(line), territoryXA(t), Options{Sweep: 1, Zone: time.FixedZone("", 7200)})
	if abroad.NoOffset != 1 || abroad.Hits[0].First != 1795299365611-7200_000 || !noted(abroad.Hits[0], "the zone that was given") {
		t.Errorf("local times: %+v", abroad)
	}
	bare := strings.Replace(line, "......S.", "........", 1)
	r = readFrom(t, SourceNfdump, strings.NewReader(bare+bare), territoryXA(t), Options{Sweep: 1})
	if r.Skipped != 2 || len(r.Problems) != 1 || !strings.Contains(r.Problems[0].Text, "2 TCP records have no flags") {
		t.Errorf("without flags: %+v", r)
	}
}

// Promise: a feed gives the same hits in each encoding that shells and editors save, with numbers
// in the forms of other programs, and with texts in an old encoding.
func TestSavedFeedsGiveTheSameHits(t *testing.T) {
	line := map[string]string{
		SourceSuricata: alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.5", "203.0.113.5", 22, "ET SCAN x", ""),
		SourceIntelMQ:  intelMQLine("scanner", "x", "198.51.100.5", "203.0.113.5", `,"destination.port":22`),
		SourceNfdump:   flowLine("198.51.100.5", "203.0.113.5", 6, 40000, 22, "......S.", 1, 40),
	}
	wide := func(order binary.AppendByteOrder, text string) string {
		var b []byte
		for _, u := range utf16.Encode([]rune("\ufeff" + text)) {
			b = order.AppendUint16(b, u)
		}
		return string(b)
	}
	port := regexp.MustCompile(`(port": ?)22\b`)
	for source, text := range line {
		want := readFrom(t, source, strings.NewReader(text), territoryXA(t), Options{Sweep: 1}).Hits
		for name, form := range map[string]string{
			"byte order mark": "\ufeff" + text, "UTF-16": wide(binary.LittleEndian, text),
			"UTF-16, big end first": wide(binary.BigEndian, text), "CRLF": strings.ReplaceAll(text, "\n", "\r\n"),
			"port as text": port.ReplaceAllString(text, `$1"22"`), "protocol as text": strings.Replace(strings.Replace(text, `"proto":6`, `"proto":"6"`, 1), `{"`, `{ "`, 1), "port with a point": port.ReplaceAllString(text, "${1}22.0"),
			"Latin-1": strings.Replace(text, "{", "{\"label\":\"Z\xfcrich\",", 1),
		} {
			r := readFrom(t, source, strings.NewReader(form), territoryXA(t), Options{Sweep: 1})
			if len(want) != 1 || form == text || r.Broken != 0 || !reflect.DeepEqual(r.Hits, want) {
				t.Errorf("%s, %s: %+v, want %+v", source, name, r, want)
			}
		}
	}
	r := readFrom(t, SourceSuricata, strings.NewReader(strings.Replace(line[SourceSuricata], "ET SCAN x", "ET SCAN \xe9x", 1)),
		territoryXA(t), Options{})
	if len(r.Hits) != 1 || r.Hits[0].Signatures[0] != "ET SCAN ?x" {
		t.Errorf("a signature in Latin-1: %+v", r)
	}
}

// Promise: an alert line without the object "alert" does not inherit the previous line's rule.
func TestAlertWithoutARuleBorrowsNone(t *testing.T) {
	line := alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.5", "203.0.113.5", 22, "ET SCAN x", "")
	bare := `{"timestamp":"2026-11-20T10:00:01Z","event_type":"alert","src_ip":"198.51.100.6","dest_ip":"203.0.113.5","proto":"TCP"}` + "\n"
	alone, after := read(t, strings.NewReader(bare), territoryXA(t), Options{}),
		read(t, strings.NewReader(line+bare), territoryXA(t), Options{})
	if len(alone.Hits) != 1 || !reflect.DeepEqual(hitsFrom(after, "198.51.100.6"), alone.Hits) {
		t.Errorf("%+v, alone %+v", after.Hits, alone.Hits)
	}
}
