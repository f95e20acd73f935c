package sensor

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// The tests of reports write "own.7" for an address in the territory and "far.7" for one outside.
var (
	longAddresses  = strings.NewReplacer("own.", "198.51.100.", "far.", "203.0.113.")
	shortAddresses = strings.NewReplacer("198.51.100.", "own.", "203.0.113.", "far.")
)

// outcome describes each hit, each address without a hit, and each problem.
func outcome(r Report) string {
	var lines []string
	for _, h := range r.Hits {
		line := h.Direction.String() + " " + strings.Join(h.From, ",")
		if len(h.To) > 0 {
			line += ">" + strings.Join(h.To, ",")
		}
		if h.Port != 0 {
			line += fmt.Sprint(":", h.Port)
		}
		if label, _, _ := strings.Cut(h.Signatures[0], " "); strings.HasPrefix(label, "TLP:") {
			line += " " + label
		}
		lines = append(lines, line)
	}
	for _, o := range r.Omitted {
		for _, word := range strings.Fields("network victim to_ids withdrawn older exercise " +
			"harmless proposed excluded mentioned expired") {
			if strings.Contains(o.Reason, word) {
				lines = append(lines, word+" "+o.Address)
			}
		}
	}
	for _, p := range r.Problems {
		lines = append(lines, p.Text)
	}
	return shortAddresses.Replace(strings.Join(lines, "; "))
}

func readReport(t testing.TB, format, text string) Report {
	t.Helper()
	in := strings.NewReader(longAddresses.Replace(text))
	return readFrom(t, format, in, mustPrefixes(t, "198.51.100.0/24"), Options{})
}

// Promise: the sample reports keep their labels, roles and addresses.
func TestSampleReports(t *testing.T) {
	t.Parallel()
	samples, reports := sampleReports(), map[string]Report{}
	for name, want := range map[string]string{
		"stix-tlp-by-id":              "outbound own.11 TLP:RED; outbound own.12 TLP:AMBER",
		"stix-tlp-as-statement":       "outbound own.14 TLP:AMBER+STRICT; outbound own.15 TLP:AMBER+STRICT",
		"stix-tlp-two":                "outbound own.13 TLP:RED",
		"misp-tlp-two":                "outbound own.18 TLP:RED",
		"misp-tlp-of-attribute":       "outbound own.16 TLP:RED; outbound own.17 TLP:GREEN",
		"misp-attribute-search":       "outbound own.19 TLP:AMBER+STRICT",
		"misp-victim":                 "foreign far.21 TLP:AMBER; victim own.21",
		"misp-network-traffic":        "inbound far.24>own.24:22 TLP:AMBER",
		"stix-two-sources-one-target": "inbound far.22>own.22; inbound far.23>own.22",
		"misp-ddos-three-sources": "outbound own.25>far.25:443 TLP:AMBER; " +
			"outbound own.26>far.25:443 TLP:AMBER; foreign 192.0.2.27>far.25:443 TLP:AMBER",
		"misp-domain-ip":       "outbound own.28 TLP:AMBER",
		"stix-resolves-to":     "outbound own.29; outbound own.30",
		"stix-addresses-alone": "outbound own.31 TLP:AMBER",
		"misp-time-in-object":  "outbound own.34>far.34:502 TLP:AMBER",
		"stix-withdrawn":       "withdrawn own.35; expired own.36",
		"misp-exercise":        "exercise own.37",
		"stix-network":         "network own.32/28",
		"misp-object-search":   "outbound own.33",
		"misp-nothing-found":   "",
	} {
		reports[name] = readReport(t, name[:4], samples[name])
		if got := outcome(reports[name]); got != want {
			t.Errorf("%s\n got %s\nwant %s", name, got, want)
		}
	}
	for name, want := range map[string]string{"stix-comma-at-end": "line 3 ", "stix-1": "STIX 1 in XML"} {
		_, err := Read(SourceSTIX, strings.NewReader(samples[name]), nil, Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", name, err, want)
		}
	}
	if t.Failed() {
		return
	}
	h := reports["misp-attribute-search"].Hits[0]
	if h.Sensor != "Team of XB" || h.Signatures[0] != "TLP:AMBER+STRICT Servers of a loader" {
		t.Errorf("author and title of a search: %+v", h)
	}
	if h = reports["misp-time-in-object"].Hits[0]; h.First != time.Date(2026, 3, 1, 22, 15, 0, 0, time.UTC).UnixMilli() {
		t.Errorf("time in the object: %v", time.UnixMilli(h.First).UTC())
	}
	if h = reports["stix-addresses-alone"].Hits[0]; h.Evidence != hotline.HitListed || !noted(h, "no time at all") {
		t.Errorf("address alone: %+v", h)
	}
	if o := reports["stix-network"].Omitted[0]; !o.Own {
		t.Errorf("network in the territory: %+v", o)
	}
}

func bundle(objects ...string) string {
	return `{"type":"bundle","objects":[` + strings.Join(objects, ",") + `]}`
}

func indicator(pattern, more string) string {
	return fmt.Sprintf(`{"type":"indicator","id":"i","created":"2026-03-02T10:00:00Z","pattern":%q%s}`, pattern, more)
}

func mispEvent(members string) string {
	return `{"Event":{"uuid":"e","info":"x","date":"2026-03-02",` + members + `}}`
}

func attribute(kind, value, more string) string {
	return fmt.Sprintf(`{"type":%q,"value":%q%s}`, kind, value, more)
}

func attributes(list ...string) string { return `"Attribute":[` + strings.Join(list, ",") + `]` }

func mispObject(name string, list ...string) string {
	return fmt.Sprintf(`"Object":[{"name":%q,%s}]`, name, attributes(list...))
}

const (
	ownOne     = "[ipv4-addr:value = 'own.1']"
	srcIs      = "network-traffic:src_ref.value"
	dstIs      = "network-traffic:dst_ref.value"
	markedRed  = `"marking-definition--5e57c739-391a-4eb3-b6be-7d15ca92d5ed"`
	ownAddress = `{"type":"ipv4-addr","id":"a","value":"own.1"}`
	farAddress = `{"type":"ipv4-addr","id":"b","value":"far.1"}`
	notForIDS  = `,"to_ids":false`
)

var patternCases = [][2]string{
	{"[" + srcIs + " IN ('far.1','far.2') AND " + dstIs + " IN ('own.1','own.2') AND network-traffic:dst_port = '22']",
		"inbound far.1>own.1,own.2:22; inbound far.2>own.1,own.2:22"},
	{"[" + srcIs + "='far.1' AND " + dstIs + "='own.1' OR " + srcIs + "='own.2' AND " + dstIs + "='far.2']",
		"inbound far.1>own.1; outbound own.2>far.2"},
	{"[" + srcIs + "='far.1' AND " + dstIs + "='own.1'] AND [" + srcIs + "='own.2' AND " + dstIs + "='far.2']",
		"inbound far.1>own.1; outbound own.2>far.2"},
	{"([" + srcIs + "='far.1'] FOLLOWEDBY [" + dstIs + "='own.1']) WITHIN 5 SECONDS", "inbound far.1>own.1"},
	{"[" + srcIs + "='own.1' OR " + dstIs + "='own.1']", "outbound own.1"},
	{"[" + srcIs + " ISSUBSET 'far.0/24' AND " + dstIs + "='own.1']", "victim own.1; network far.0/24"},
	{"[" + srcIs + "='a.example' AND " + dstIs + "='own.1']", "victim own.1"},
	{"[" + dstIs + "='own.1' AND " + dstIs + "='a.example' AND network-traffic:dst_port=443]", "outbound own.1"},
	{"[ipv4-addr:value NOT IN ('own.1') AND ipv4-addr:value = 'own.2/32']", "outbound own.2; excluded own.1"},
	{"[url:value = 'http://own.1:8080/a?b']", "outbound own.1"},
	{"[url:value = 'http://[2001:db8::1]/a']", "foreign 2001:db8::1"},
	{"[ipv4-addr:value LIKE 'own.%']", "network own.0/24"},
	{`[file:name = 'ipv4-addr:value = \'own.1\'']`, "mentioned own.1"},
	{"[ipv4-addr:value = 'own.1'", `a pattern cannot be read (it names own.1): byte 34: expected ], in "i"`},
	{"[" + strings.Repeat("("+srcIs+"='own.1' OR "+srcIs+"='own.1') AND ", 40) + "a:b=1]",
		`a pattern cannot be read (it names own.1, own.1, own.1, 77 more): it has too many combinations, in "i"`},
}

var stixCases = map[string][2]string{
	"granular marking": {indicator(ownOne, `,"labels":["tlp:green"],"granular_markings":[{"marking_ref":`+markedRed+`,"selectors":["pattern"]}]`),
		"outbound own.1 TLP:RED"},
	"marking of a report around a grouping, in a later bundle": {bundle(indicator(ownOne, ""), `{"type":"grouping","id":"g","object_refs":["i","r"]}`) +
		bundle(`{"type":"report","id":"r","object_refs":["g"],"object_marking_refs":[`+markedRed+`]}`), "outbound own.1 TLP:RED"},
	"statement": {bundle(indicator(ownOne, `,"object_marking_refs":["m"]`),
		`{"type":"marking-definition","id":"m","definition":{"statement":"Ours.\nTLP: Amber + Strict"}}`), "outbound own.1 TLP:AMBER+STRICT"},
	"definition with an id of its own": {bundle(indicator(ownOne, `,"object_marking_refs":["m"]`),
		`{"type":"marking-definition","id":"m","definition_type":"tlp","definition":{"tlp": "white"}}`), "outbound own.1 TLP:CLEAR"},
	"marking on the observable alone": {bundle(indicator(ownOne, `,"labels":["TLP:GREEN"]`),
		`{"type":"ipv4-addr","id":"a","value":"own.1","object_marking_refs":[`+markedRed+`]}`), "outbound own.1 TLP:RED"},
	"revoked, with its observable": {bundle(indicator(ownOne, `,"revoked":true`), ownAddress), "withdrawn own.1"},
	"revoked in an earlier bundle": {bundle(indicator(ownOne, `,"modified":"2026-03-03T00:00:00Z","revoked":true`)) + bundle(indicator(ownOne, "")),
		"withdrawn own.1"},
	"corrected": {bundle(indicator("[ipv4-addr:value='own.2']", `,"modified":"2026-03-03T00:00:00Z"`), indicator(ownOne, "")),
		"outbound own.2; older own.1"},
	"exercise":           {indicator(ownOne, `,"labels":["exercise"]`), "exercise own.1"},
	"test":               {indicator(ownOne, `,"labels":["Test"]`), "exercise own.1"},
	"no test":            {indicator(ownOne, `,"labels":["pentest","latest","targeted"]`), "outbound own.1"},
	"report of exercise": {bundle(indicator(ownOne, ""), `{"type":"report","id":"r","object_refs":["i"],"labels":["status:exercise"]}`), "exercise own.1"},
	"benign in 2.0":      {indicator(ownOne, `,"labels":["benign"]`), "harmless own.1"},
	"snort":              {indicator("alert tcp own.1 any -> any any", `,"pattern_type":"snort"`), "mentioned own.1"},
	"ends of traffic":    {bundle(ownAddress, farAddress, `{"type":"network-traffic","id":"t","src_ref":"b","dst_ref":"a","dst_port":"22"}`), "inbound far.1>own.1:22"},
	"only a target":      {bundle(ownAddress, `{"type":"network-traffic","id":"t","dst_ref":"a"}`), "victim own.1"},
	"targeted infrastructure": {bundle(ownAddress, `{"type":"relationship","id":"1","relationship_type":"consists-of","source_ref":"s","target_ref":"a"}`,
		`{"type":"relationship","id":"2","relationship_type":"targets","source_ref":"m","target_ref":"s"}`), "victim own.1"},
	"converted without to_ids": {bundle(ownAddress, `{"type":"network-traffic","id":"t","src_ref":"a"}`,
		`{"type":"observed-data","id":"o","object_refs":["t","a"],"labels":["misp:type=\"ip-src\""]}`), "to_ids own.1"},
	"converted ddos": {`{"type":"x-misp-object","id":"x","x_misp_name":"ddos","x_misp_attributes":[` +
		attribute("ip-src", "own.1", `,"to_ids":true`) + "," + attribute("ip-dst", "far.1", "") + `]}`, "outbound own.1>far.1"},
	"converted ddos, newer form": {`{"type":"misp-object","id":"x","name":"ddos","attributes":[` +
		attribute("ip-src", "far.1", `,"to_ids":true`) + "," + attribute("ip-dst", "own.1", "") + `]}`, "inbound far.1>own.1"},
	"converted attribute": {`{"type":"misp-attribute","id":"x","labels":["misp:type=\"ip-src\""],"value":"own.1","to_ids":true}`, "outbound own.1"},
	"unknown type":        {bundle(farAddress, `{"type":"x-relay","id":"x","hops":["first\nown.1","far.1"]}`), "foreign far.1; mentioned own.1"},
	"empty bundle":        {`{"type":"bundle","id":"b"}`, ""},
	"first page":          {`{"more":true,"objects":[` + ownAddress + `]}`, "outbound own.1; the file is one page of an answer: fetch the next page from the server too"},
	"stray element":       {bundle(ownAddress, `"own.2"`), "outbound own.1; element 2 of a list is no STIX object (it names own.2)"},
}

var mispCases = map[string][2]string{
	"other tags of TLP":  {mispEvent(`"Tag":[{"name":"TLP:Amber"},{"name":"tlp:ex:chr"}],` + attributes(attribute("ip-src", "own.1", ""))), "outbound own.1 TLP:AMBER"},
	"linked tag":         {mispEvent(attributes(attribute("ip-src", "own.1", `,"AttributeTag":[{"Tag":{"name":"tlp:red"}}]`))), "outbound own.1 TLP:RED"},
	"label in the title": {`{"info":"[TLP:RED] x","Tag":[{"name":"tlp:green"}],` + attributes(attribute("ip-src", "own.1", "")) + `}`, "outbound own.1 TLP:RED"},
	"label of the target": {mispEvent(mispObject("ddos", attribute("ip-src", "own.1", ""), attribute("ip-dst", "far.1", `,"Tag":[{"name":"tlp:red"}]`))),
		"outbound own.1>far.1 TLP:RED"},
	"one address, two labels": {mispEvent(attributes(attribute("ip-src", "own.1", `,"Tag":[{"name":"tlp:clear"}]`),
		attribute("ip-dst", "own.1", `,"Tag":[{"name":"tlp:red"}]`))), "outbound own.1 TLP:RED"},
	"flood without sources": {mispEvent(mispObject("ddos", attribute("ip-dst", "own.1", ""))), "victim own.1"},
	"targeting data": {mispEvent(attributes(attribute("target-machine", "own.1", ""), attribute("ip-dst", "own.1", ""),
		attribute("ip-dst", "own.2", `,"comment":"Victim IP"`), attribute("ip-dst", "own.3", `,"comment":"called by the victim"`))),
		"outbound own.3; victim own.1; victim own.2"},
	"a host calls a server": {mispEvent(mispObject("network-connection", attribute("ip-src", "own.1", notForIDS),
		attribute("ip-dst", "far.1", ""))),
		"foreign far.1; to_ids own.1"},
	"target without to_ids": {mispEvent(mispObject("ip-port", attribute("ip-src", "own.1", ""),
		attribute("ip-dst|port", "far.1|22", notForIDS))),
		"outbound own.1>far.1:22"},
	"deleted source": {mispEvent(mispObject("netflow", attribute("ip-src", "far.1", `,"deleted":true`), attribute("ip-dst", "own.1", ""))),
		"victim own.1; withdrawn far.1"},
	"deleted object": {mispEvent(`"Object":[{"name":"ip-port","deleted":"1",` + attributes(attribute("ip-dst", "own.1", "")) + `}]`), "withdrawn own.1"},
	"referred to as a target": {mispEvent(`"Object":[{"name":"file","Attribute":[],"ObjectReference":[{"relationship_type":"targets","referenced_uuid":"u"}]}],` +
		attributes(attribute("ip-dst", "own.1", `,"uuid":"u"`))), "victim own.1"},
	"retracted later": {mispEvent(`"timestamp":"1773662400",`+attributes(attribute("ip-src", "own.1", ""))) +
		mispEvent(`"timestamp":"1773662500",`+attributes(attribute("ip-src", "own.1", notForIDS))), "to_ids own.1"},
	"exercise on the attribute": {mispEvent(attributes(attribute("ip-src", "own.1", `,"Tag":[{"name":"exercise:cyber-europe=\"2026\""}]`))), "exercise own.1"},
	"other types": {mispEvent(attributes(attribute("url", "hxxp://own.1/a", ""), attribute("hostname|port", "own.2|80", ""),
		attribute("comment", "see own.3.", ""), attribute("domain", "a.example", ""))), "outbound own.1; outbound own.2; mentioned own.3"},
	"proposal": {mispEvent(`"Attribute":[],"ShadowAttribute":[` + attribute("ip-src", "own.1", "") + `]`), "proposed own.1"},
	"search for the attributes of an object": {`{"response":{` + attributes(
		attribute("ip-dst", "own.1", `,"object_id":"5","object_relation":"dst_ip","Event":{"id":"1","Tag":[{"name":"tlp:red"}]}`),
		attribute("ip-dst", "far.1", `,"object_id":"5","object_relation":"src_ip","Event":{"id":"1"}`),
		attribute("ip-dst", "own.2", `,"object_id":"6","object_relation":"ip-address","Event":{"id":"1"}`)) + `}}`,
		"inbound far.1>own.1 TLP:RED; victim own.2"},
	"list of attributes": {"[" + attribute("ip-src", "own.1", "") + "]", "outbound own.1"},
	"one attribute":      {`{"Attribute":` + attribute("ip-src", "own.1", "") + `}`, "outbound own.1"},
	"no attribute found": {`{"response":{"Attribute":[]}}`, ""},
	"index of events":    {`[{"id":"1","info":"x"}]`, `the event "x" is listed without attributes: export the whole event`},
}

// Promise: in the forms that platforms write, no address is lost, no victim is a source, and no
// label gets wider.
func TestFormsOfReports(t *testing.T) {
	t.Parallel()
	check := func(name, format, text, want string) {
		t.Run(name, func(t *testing.T) {
			if got := outcome(readReport(t, format, text)); got != want {
				t.Errorf("%s\n got %s\nwant %s", text, got, want)
			}
		})
	}
	for _, c := range patternCases {
		check("pattern", SourceSTIX, indicator(c[0], ""), c[1])
	}
	for name, c := range stixCases {
		check(name, SourceSTIX, c[0], c[1])
	}
	for name, c := range mispCases {
		check(name, SourceMISP, c[0], c[1])
	}
}

// Promise: a hit says that its indicator has just expired, or that a marking is undefined.
func TestHitStatesTheLimitsOfItsReport(t *testing.T) {
	t.Parallel()
	until := time.Now().Add(-48 * time.Hour).UTC().Format(time.RFC3339)
	r := readReport(t, SourceSTIX, indicator(ownOne, `,"object_marking_refs":["m"],"valid_until":"`+until+`"`))
	h := oneHit(t, r, "198.51.100.1")
	if !strings.Contains(h.Signatures[0], "expired on "+until[:10]) || !noted(h, "marking that it does not define") {
		t.Errorf("%+v", h)
	}
}

// Promise: a hit with a wider label does not replace a waiting one.
func TestLabelIsPartOfTheKey(t *testing.T) {
	t.Parallel()
	key := func(label string) string {
		r := readReport(t, SourceSTIX, indicator(ownOne, `,"labels":["`+label+`"]`))
		return oneHit(t, r, "198.51.100.1").Key
	}
	if key("tlp:red") == key("tlp:green") {
		t.Error("TLP:RED and TLP:GREEN share a key")
	}
}

// pack returns an archive of the files. Writes to a buffer cannot fail.
func pack(kind string, files ...string) string {
	var b bytes.Buffer
	switch kind {
	case "gzip":
		w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
		io.WriteString(w, files[0])
		w.Close()
	case "zip":
		w := zip.NewWriter(&b)
		for i, text := range files {
			f, _ := w.Create(fmt.Sprint(i, ".json"))
			io.WriteString(f, text)
		}
		w.Close()
	case "tar":
		w := tar.NewWriter(&b)
		w.WriteHeader(&tar.Header{Name: "a.json", Size: int64(len(files[0]))})
		io.WriteString(w, files[0])
		w.Close()
	}
	return b.String()
}

// Promise: a packed file is read within a limit, or refused with its cause.
func TestPackedFiles(t *testing.T) {
	t.Parallel()
	one, two := longAddresses.Replace(ownAddress), longAddresses.Replace(farAddress)
	half := pack("gzip", strings.Repeat(" ", indicators.MaxDocument/2+1))
	locked := []byte(pack("zip", one))
	locked[bytes.Index(locked, []byte("PK\x01\x02"))+8] |= 1
	for _, c := range []struct{ source, data, want string }{
		{SourceSTIX, pack("gzip", one), "outbound own.1"},
		{SourceSTIX, pack("gzip", pack("tar", one)), "outbound own.1"},
		{SourceSTIX, pack("zip", one, two), "outbound own.1; foreign far.1"},
		{SourceSTIX, pack("zip", one, "<a/>"), `outbound own.1; "1.json": the file is XML`},
		{SourceSTIX, pack("zip", half, half), "the report is larger than 64 MiB"},
		{SourceSTIX, pack("gzip", one)[:30], "the packed file cannot be opened"},
		{SourceSTIX, string(locked), "the ZIP archive has a password"},
		{SourceSTIX, pack("gzip", pack("gzip", pack("gzip", pack("gzip", one)))), "the file is packed too many times"},
		{SourceMISP, "\xfd7zXZ\x00\x00", "the file is packed with xz"},
	} {
		r, err := Read(c.source, strings.NewReader(c.data), mustPrefixes(t, "198.51.100.0/24"), Options{})
		got := outcome(r)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

// Promise: Docker's log of Suricata gives the hits of the plain lines, also of split ones.
func TestSuricataInDocker(t *testing.T) {
	t.Parallel()
	short := alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.23", "203.0.113.87", 22, "x", "")
	long := alertLine("2026-11-20T10:00:00.1Z", 2, "198.51.100.24", "203.0.113.87", 22, "x", "")
	long = strings.TrimSuffix(long, "}\n") + `,"payload":"` + strings.Repeat("A", 40_000) + "\"}\n"
	var log bytes.Buffer
	for _, line := range []string{"i: suricata: Engine started.\n", short, long} {
		for piece := range slices.Chunk([]byte(line), 16384) {
			record := map[string]string{"log": string(piece), "stream": "stdout"}
			if err := json.NewEncoder(&log).Encode(record); err != nil {
				t.Fatal(err)
			}
		}
	}
	got := outcome(read(t, &log, territoryXA(t), Options{}))
	if want := "outbound own.23>far.87:22; outbound own.24>far.87:22"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// FuzzReports defends against a report that crashes the reader, or gives an invalid hit.
func FuzzReports(f *testing.F) {
	for _, c := range patternCases {
		f.Add(longAddresses.Replace(indicator(c[0], "")))
	}
	for _, cases := range []map[string][2]string{stixCases, mispCases} {
		for _, c := range cases {
			f.Add(longAddresses.Replace(c[0]))
		}
	}
	territory := mustPrefixes(f, "198.51.100.0/24")
	f.Fuzz(func(t *testing.T, text string) {
		for _, format := range []string{SourceSTIX, SourceMISP} {
			if r, err := Read(format, strings.NewReader(text), territory, Options{}); err == nil {
				checkReport(t, r)
			}
		}
	})
}

// Promise: a hit shows a label in a description and a port beside an address, and says when it
// lists only some of its reports.
func TestReportsKeepTheirDetails(t *testing.T) {
	t.Parallel()
	described := bundle(indicator("[ipv4-addr:value = 'own.1']", `,"description":"TLP:RED - do not share"`))
	if got := outcome(readReport(t, SourceSTIX, described)); got != "outbound own.1 TLP:RED" {
		t.Errorf("a label in a description: %s", got)
	}
	for _, kind := range []string{"ip-src|port", "ip-dst|port"} {
		h := readReport(t, SourceMISP, mispEvent(attributes(attribute(kind, "own.1|22", "")))).Hits[0]
		if !strings.Contains(h.Signatures[0], "port 22") {
			t.Errorf("%s: %+v", kind, h)
		}
	}
	var events string
	for i := range hotline.MaxHitSignatures + 1 {
		events += fmt.Sprintf(`{"info":"report %d","date":"2026-03-02",%s}`, i, attributes(attribute("ip-src", "own.1", "")))
		if h := readReport(t, SourceMISP, events).Hits[0]; noted(h, "than are listed") != (i == hotline.MaxHitSignatures) {
			t.Errorf("%d reports: %+v", i+1, h)
		}
	}
}
