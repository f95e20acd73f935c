package sensor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/input/reading/values"
)

// plainly reads one object with encoding/json alone. twice reports a name that occurs twice in the
// object or in its member "alert".
func plainly(data []byte) (m map[string]any, twice bool, err error) {
	if !json.Valid(data) {
		return nil, false, errors.New("not JSON")
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&m); err != nil || m == nil {
		return nil, false, errors.New("not an object")
	}
	twice = repeats(json.NewDecoder(bytes.NewReader(data)), true)
	return m, twice, nil
}

// repeats reports whether a name occurs twice in the next object, or, with deep, in one of the
// objects in it.
func repeats(d *json.Decoder, deep bool) bool {
	names, found := make(map[string]bool), false
	if t, _ := d.Token(); t != json.Delim('{') {
		return false
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return true
		}
		found = found || names[name.(string)]
		names[name.(string)] = true
		var value json.RawMessage
		if err := d.Decode(&value); err != nil {
			return true
		}
		if deep && name == "alert" {
			found = repeats(json.NewDecoder(bytes.NewReader(value)), false) || found
		}
	}
	return found
}

// FuzzObjects: the reader accepts the objects that encoding/json accepts, and reads the same wanted
// members.
func FuzzObjects(f *testing.F) {
	for _, seed := range []string{
		`{}`, ` { "a" : 1 , "b" : [ 1.5e-3 , "x" , { } , null ] } `, `{"a":"\u0061\ud800\n"}`, `{"a":1,"\u0061":2}`, `{"a":01}`, `{"a":-}`, `{"a":"\x"}`,
		"{\"a\":\"\xff\"}", "{\"a\":\"\x01\"}", `{"b":1,"b":2}`, `{"a":1}x`, `{"a":1,}`, `[1]`, `{"a":tru}`, `{"é":"ü"}`, `{"a":18446744073709551616}`,
	} {
		f.Add([]byte(seed))
	}
	var o objectReader
	f.Fuzz(func(t *testing.T, data []byte) {
		var a jsonMember
		err := o.read(data, memberTargets{"a": &a})
		want, _, plainErr := plainly(data)
		if plainErr != nil {
			if err == nil {
				t.Fatalf("%q is accepted, encoding/json says %v", data, plainErr)
			}
			return
		}
		got, wanted := any(nil), want["a"]
		if err != nil {
			// a name that occurs twice, a lone surrogate, or nesting beyond the limit of the
			// library
			return
		}
		if a.kind != 0 {
			d := json.NewDecoder(bytes.NewReader(a.raw))
			d.UseNumber()
			if err := d.Decode(&got); err != nil {
				t.Fatal(err)
			}
		}
		if !reflect.DeepEqual(got, wanted) {
			t.Fatalf("%q: a is %v, want %v", data, got, wanted)
		}
		if text, err := a.stringValue(); a.kind == '"' && (err != nil || text != got) {
			t.Fatalf("%q: a is the text %q (%v), want %q", data, text, err, got)
		}
	})
}

// errTwice marks a line in which two readers could read different things.
var errTwice = errors.New("a name stands twice")

// plainAlert returns the content of a line, read with encoding/json alone. Its error is errNothing
// or another one, as that of eveDecoder.decode.
func plainAlert(raw []byte) (map[string]any, map[string]any, error) {
	m, twice, err := plainly(raw)
	if err != nil {
		return nil, nil, err
	}
	if twice {
		return nil, nil, errTwice
	}
	event, ok := m["event_type"].(string)
	if !ok || event == "" {
		return nil, nil, errors.New("no event type")
	}
	if event != "alert" {
		return nil, nil, errNothing
	}
	alert, _ := m["alert"].(map[string]any)
	for _, name := range []string{"timestamp", "proto", "src_ip", "dest_ip"} {
		if _, ok := m[name].(string); !ok && m[name] != nil {
			return nil, nil, errors.New("no text: " + name)
		}
	}
	return m, alert, nil
}

// plainNumber returns the digits of a whole number that a line may write as 22, 22.0 or "22".
func plainNumber(v any) string {
	if v == nil {
		return "0"
	}
	whole, _, _ := strings.Cut(strings.Trim(fmt.Sprint(v), " "), ".")
	n, err := strconv.ParseUint(cmp.Or(whole, "0"), 10, 64)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(n)
}

// FuzzEVEFastPath defends the pre-filter and the decoder that is used again. Over any line they
// find an alert where encoding/json finds one, with the same content, and never one where it finds
// none. A broken line that is no alert may pass as sound.
func FuzzEVEFastPath(f *testing.F) {
	data, err := os.ReadFile(sampleFeed)
	if err != nil {
		f.Fatal(err)
	}
	for _, line := range strings.Split(string(data), "\n") {
		f.Add([]byte(line))
	}
	f.Add([]byte(`{"event_type":"\u0061lert","timestamp":"2026-11-20T10:00:00Z","src_ip":"192.0.2.1","dest_ip":"192.0.2.2","alert":{}}`))
	f.Add([]byte(`{"event\u005ftype":"alert","timestamp":"2026-11-20T10:00:00Z","src_ip":"192.0.2.1","dest_ip":"192.0.2.2"}`))
	f.Add([]byte(`{"event_type":"dns","x":"alert","event_type":"alert"}`))
	f.Add([]byte(`{"event_type":"flow","flow":{"alerted":false}}`))
	f.Add([]byte(`{"event_type":"alert","timestamp":"2026-11-20T10:00:00Z","src_ip":"192.0.2.1","dest_ip":"192.0.2.2","src_port":421.0,"dest_port":" 022","flow_id":"","alert":{}}`))
	opt := &Options{}
	if err := opt.Settle(); err != nil {
		f.Fatal(err)
	}
	d := newEVEDecoder(opt)
	f.Fuzz(func(t *testing.T, raw []byte) {
		raw = bytes.TrimSpace(raw)
		if len(raw) == 0 || len(raw) > MaxLine {
			return
		}
		o, err := d.decode(raw)
		m, alert, plainErr := plainAlert(raw)
		switch {
		case errors.Is(plainErr, errTwice):
		case errors.Is(err, errNothing):
			if plainErr == nil && text(m["src_ip"])+text(m["dest_ip"]) != "" {
				t.Fatalf("%q: an alert is overlooked", raw)
			}
		case plainErr != nil && err == nil:
			t.Fatalf("%q: an alert is made of what is none: %v", raw, plainErr)
		case errors.Is(plainErr, errNothing):
			t.Fatalf("%q: a sound line of another type is called broken: %v", raw, err)
		case err == nil:
			agree(t, raw, o, m, alert)
		case plainErr == nil && wellFormed(m, alert):
			t.Fatalf("%q: a sound alert is refused: %v", raw, err)
		}
	})
}

// agree compares an observation with the values that encoding/json reads.
func agree(t *testing.T, raw []byte, o *observation, m, alert map[string]any) {
	t.Helper()
	from, errFrom := parseAddress("", text(m["src_ip"]))
	to, errTo := parseAddress("", text(m["dest_ip"]))
	at, _, errAt := values.MachineTime(text(m["timestamp"]), time.UTC)
	if errFrom != nil || errTo != nil || errAt != nil || o.sender != from || o.addressee != to || !o.at.Equal(at) {
		t.Fatalf("%q: ends or time: %+v", raw, o)
	}
	if fmt.Sprint(o.flow) != plainNumber(m["flow_id"]) || fmt.Sprint(o.fromPort) != plainNumber(m["src_port"]) ||
		fmt.Sprint(o.destPort) != plainNumber(m["dest_port"]) ||
		o.sensor != sanitizeForDisplay(text(m["host"]), hotline.MaxHitName) {
		t.Fatalf("%q: numbers or host: %+v", raw, o)
	}
	want := sanitizeForDisplay(text(alert["signature"]), hotline.MaxHitText)
	if want == "" {
		want = fmt.Sprintf("rule %s:%s", plainNumber(alert["gid"]), plainNumber(alert["signature_id"]))
	}
	_, source := alert["source"].(map[string]any)
	_, target := alert["target"].(map[string]any)
	if o.signature != want || o.named != (source && target) || (o.notes&noteBlocked != 0) != (alert["action"] == "blocked") {
		t.Fatalf("%q: alert: %+v, want signature %q", raw, o, want)
	}
}

func text(v any) string {
	s, _ := v.(string)
	return s
}

// wellFormed reports whether a reader must take each value of an alert.
func wellFormed(m, alert map[string]any) bool {
	whole := func(v any, most uint64) bool {
		n, ok := v.(json.Number)
		if !ok {
			return v == nil
		}
		u, err := strconv.ParseUint(n.String(), 10, 64)
		return err == nil && u <= most
	}
	word := func(v any) bool { _, ok := v.(string); return ok || v == nil }
	_, errFrom := parseAddress("", text(m["src_ip"]))
	_, errTo := parseAddress("", text(m["dest_ip"]))
	_, _, errAt := values.MachineTime(text(m["timestamp"]), time.UTC)
	return errFrom == nil && errTo == nil && errAt == nil && alert != nil && alert["source"] == nil && alert["target"] == nil &&
		whole(m["flow_id"], math.MaxUint64) && whole(m["src_port"], math.MaxUint16) && whole(m["dest_port"], math.MaxUint16) &&
		whole(alert["gid"], math.MaxUint64) && whole(alert["signature_id"], math.MaxUint64) &&
		word(alert["action"]) && word(alert["signature"]) && word(alert["category"])
}

// readAnyBytes checks that a reader's counts add up, and that its hits are valid. It may refuse a
// feed only if that looks like an archive.
func readAnyBytes(t *testing.T, source string, feed []byte, territory *Prefixes, opt Options) {
	t.Helper()
	isPacked := packed.FormatOf(feed) != packed.Plain || bytes.Contains(feed, []byte("ustar")) ||
		rejectUnsupportedArchive(feed) != nil
	r, err := Read(source, bytes.NewReader(feed), territory, opt)
	if err != nil && !isPacked {
		t.Fatal(err)
	}
	checkReport(t, r)
}

// FuzzReadIntelMQ and FuzzReadNfdump defend the readers against any input.
func FuzzReadIntelMQ(f *testing.F) {
	f.Add([]byte(intelMQLine("scanner", "x", "198.51.100.23", "192.0.2.17", "")))
	f.Add([]byte(intelMQLine("ddos", "dns-amplification", "198.51.100.23", "", `,"source.port":53`)))
	territory := territoryXA(f)
	f.Fuzz(func(t *testing.T, feed []byte) {
		readAnyBytes(t, SourceIntelMQ, feed, territory, Options{MaxHits: 3})
	})
}

func FuzzReadNfdump(f *testing.F) {
	f.Add([]byte("[" + flowLine("198.51.100.1", "192.0.2.1", 6, 40000, 502, "......S.", 1, 40) + "]"))
	f.Add([]byte(flowLine("198.51.100.1", "192.0.2.1", 17, 53, 4000, "", 1, 1400)))
	territory := territoryXA(f)
	f.Fuzz(func(t *testing.T, feed []byte) {
		readAnyBytes(t, SourceNfdump, feed, territory, Options{MaxHits: 3, Sweep: 1, Reflectors: 1})
	})
}

func intelMQLine(kind, identifier, from, to, more string) string {
	return fmt.Sprintf(`{"feed.name":"f","classification.type":%q,"classification.identifier":%q,"time.source":"2026-01-01T00:00:05+00:00",`+
		`"source.ip":%q,"destination.ip":%q,"protocol.transport":"udp"%s}`+"\n", kind, identifier, from, to, more)
}

func flowLine(from, to string, proto, fromPort, toPort int, flags string, packets, size int) string {
	return fmt.Sprintf(`{"type":"FLOW","first":"2026-11-21T22:16:05.611","last":"2026-11-21T22:16:05.616","received":"2026-11-21T22:16:34.470",`+
		`"in_packets":%d,"in_bytes":%d,"proto":%d,"tcp_flags":%q,"src_port":%d,"dst_port":%d,"src4_addr":%q,"dst4_addr":%q}`+"\n",
		packets, size, proto, flags, fromPort, toPort, from, to)
}

// TestHostileLinesAreCountedAndSkipped defends the daemon against a feed that an attacker writes
// into: each hostile line costs one line, in every format, and the good lines around it are read.
func TestHostileLinesAreCountedAndSkipped(t *testing.T) {
	good := map[string]string{
		SourceSuricata: alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.5", "203.0.113.5", 22, "ET SCAN x", ""),
		SourceIntelMQ:  intelMQLine("scanner", "x", "198.51.100.5", "203.0.113.5", ""),
		SourceNfdump:   flowLine("198.51.100.5", "203.0.113.5", 6, 40000, 502, "......S.", 1, 40),
	}
	for source, line := range good {
		inner := strings.TrimSuffix(line, "}\n")
		hostile := map[string]string{
			"too long":         inner + `,"x":"` + strings.Repeat("A", MaxLine) + `"}`,
			"a control":        inner + ",\"x\":\"\x01\"}",
			"a number too big": strings.Replace(line, `_port":`, `_port":9`, 1),
		}
		for what, bad := range hostile {
			if source == SourceIntelMQ && what == "a number too big" {
				bad = inner + `,"source.port":65536}`
			}
			feed := line + strings.TrimSuffix(bad, "\n") + "\n" + line
			r := readFrom(t, source, strings.NewReader(feed), territoryXA(t), Options{Sweep: 1})
			if r.Lines != 3 || r.Broken != 1 || r.Events != 2 || len(r.Hits) != 1 {
				t.Errorf("%s, %s: %d lines, %d broken, %d events, %d hits: %+v", source, what, r.Lines,
					r.Broken, r.Events, len(r.Hits), r.Problems)
			}
		}
	}
}

// Promise: nfdump records are found in a one-line array, a pretty-printed array or a stream of
// objects. An unterminated string loses only its own record.
func TestRecordsAreFoundInAnyLayout(t *testing.T) {
	one := strings.TrimSpace(flowLine("198.51.100.5", "203.0.113.5", 6, 40000, 502, "......S.", 1, 40))
	pretty := strings.ReplaceAll(strings.ReplaceAll(one, ",", ",\n\t"), "{", "{\n\t")
	for name, feed := range map[string]string{
		"array": "[" + one + "," + one + "]", "pretty": "[\n" + pretty + ",\n" + pretty + "\n]\n", "lines": one + "\n" + one, "braces in a text": strings.Replace(one, `"type"`, `"x":"}{\"","type"`, 1) + one,
	} {
		if r := readFrom(t, SourceNfdump, strings.NewReader(feed), territoryXA(t), Options{Sweep: 1}); r.Lines != 2 ||
			r.Events != 2 || r.Broken != 0 {
			t.Errorf("%s: %+v", name, r)
		}
	}
	cut := "[" + one + ",\n{\"type\":\"FLOW,\n\"first\":1},\n" + one + "]"
	if r := readFrom(t, SourceNfdump, strings.NewReader(cut), territoryXA(t), Options{Sweep: 1}); r.Events != 2 || r.Broken == 0 {
		t.Errorf("a string without its end: %+v", r)
	}
}

// Promise: an attacker cannot hide an alert with duplicate JSON names. Suricata logs packet
// content, such as MQTT user properties, under names from the packet; the reader skips those. A
// duplicate of a name that we use is refused.
func TestNamesThatAnAttackerChoseHideNoAlert(t *testing.T) {
	line := strings.TrimSpace(alertLine("2026-01-01T00:00:05Z", 1, "198.51.100.7", "203.0.113.5", 1883, "ET SCAN x", ""))
	beside := func(text string) string {
		return strings.TrimSuffix(line, "}") + `,"mqtt":{"publish":{"properties":{` + text + `}}}}`
	}
	many := make([]string, 1000)
	for i := range many {
		many[i] = fmt.Sprintf(`"p%d":"x"`, i)
	}
	for name, raw := range map[string]string{"a name twice": beside(`"p":"1","p":"2"`), "many names": beside(strings.Join(many, ","))} {
		if r := read(t, strings.NewReader(raw), territoryXA(t), Options{}); r.Events != 1 || len(r.Hits) != 1 {
			t.Errorf("%s: the alert is lost: %d events, %v", name, r.Events, r.Problems)
		}
	}
	for name, raw := range map[string]string{
		"twice in the line":   strings.TrimSuffix(line, "}") + `,"src_ip":"203.0.113.9"}`,
		"twice in the alert":  strings.Replace(line, `"gid":1`, `"gid":1,"signature":"y"`, 1),
		"twice in the target": strings.Replace(line, `"gid":1`, `"gid":1,"source":{"ip":"198.51.100.7"},"target":{"ip":"203.0.113.5","ip":"203.0.113.6"}`, 1),
		"no JSON beside it":   beside(`"p":`),
	} {
		if r := read(t, strings.NewReader(raw), territoryXA(t), Options{}); r.Broken != 1 {
			t.Errorf("%s: taken", name)
		}
	}
}
