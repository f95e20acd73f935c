package indicators

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// sample returns an alert with indicators of every sort, and texts that mean something in JSON, in
// patterns and in HTML.
func sample() *Report {
	return &Report{ID: strings.Repeat("ab", 32), Party: "XA", Time: time.Date(2026, 12, 18, 3, 40, 0, 0, time.UTC),
		TLP:   hotline.TLPAmberStrict,
		Title: "Alert abababab of XA", Text: "We look into it. <b>'\"\\ \u2028 </b>", Language: "en",
		Labels: []string{"status:actual", "category:cybercrime"},
		Indicators: []string{"198.51.100.23", "198.51.100[.]23", "2001:DB8:a::7", "hxxps://host[.]example/a'b",
			"Mail.Example.org", "post@example.org",
			"D41D8CD98F00B204E9800998ECF8427E", "scheduled task \"upd\" <x>"},
		Networks: []string{"198.51.100.0/24", "2001:db8:a::/48"}}
}

// Promise: a bundle passes a third-party STIX 2.1 validator.
func TestBundleIsSoundSTIX(t *testing.T) {
	dir := filepath.Join("testdata", "checker")
	if _, err := os.Stat(filepath.Join(dir, "node_modules", "zod")); err != nil {
		if os.Getenv("HOTLINE_VERIFIER_REQUIRED") != "" {
			t.Fatalf("%v: install node and run npm ci in ops/indicators/%s", err, dir)
		}
		t.Skipf("%v: install node and run npm ci in ops/indicators/%s", err, dir)
	}
	traffic := observed(t, hotline.Actual, hotline.Facts{Ticket: "7", Incident: 17}, attackRow, "03:31:08.000Z * -> 2001:db8::1")
	for _, r := range []*Report{sample(), traffic, {ID: "00", Party: "XB", TLP: hotline.TLPClear, Title: "Alert", Time: time.Unix(1.8e9, 0)}} {
		data, err := Write(STIX, r)
		if err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), "node", filepath.Join(dir, "check.mjs"))
		cmd.Stdin = bytes.NewReader(data)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%v: %s\n%s", err, out, data)
		}
	}
}

// Promise: an event has the members that the MISP core format asks for, with their types.
func TestEventIsSoundMISP(t *testing.T) {
	data, err := Write(MISP, sample())
	if err != nil {
		t.Fatal(err)
	}
	var document struct{ Event map[string]any }
	if err := json.Unmarshal(data, &document); err != nil {
		t.Fatal(err)
	}
	check := func(place string, object map[string]any, texts, truths []string) {
		for _, name := range texts {
			if _, ok := object[name].(string); !ok {
				t.Errorf("%s.%s is %v, want a string", place, name, object[name])
			}
		}
		for _, name := range truths {
			if _, ok := object[name].(bool); !ok {
				t.Errorf("%s.%s is %v, want a truth value", place, name, object[name])
			}
		}
	}
	e := document.Event
	check("Event", e, []string{"uuid", "info", "date", "timestamp", "threat_level_id", "analysis", "distribution"}, []string{"published"})
	list, _ := e["Attribute"].([]any)
	if len(list) != 10 {
		t.Errorf("%d attributes", len(list))
	}
	for _, a := range list {
		check("Attribute", a.(map[string]any), []string{"uuid", "type", "category", "distribution", "timestamp", "value", "comment"},
			[]string{"to_ids"})
	}
}

// Promise: nothing of an alert is lost on the way into either format, and texts stay as their
// author wrote them.
func TestWrittenReportsHoldEverything(t *testing.T) {
	r := sample()
	for _, format := range []string{STIX, MISP} {
		data, err := Write(format, r)
		if err != nil {
			t.Fatal(err)
		}
		again, _ := Write(format, r)
		if !bytes.Equal(data, again) {
			t.Errorf("%s: two writings differ", format)
		}
		var all []string
		var walk func(v any)
		walk = func(v any) {
			switch v := v.(type) {
			case string:
				all = append(all, v)
			case []any:
				for _, x := range v {
					walk(x)
				}
			case map[string]any:
				for _, x := range v {
					walk(x)
				}
			}
		}
		var v any
		if err := json.Unmarshal(data, &v); err != nil {
			t.Fatal(err)
		}
		walk(v)
		text := strings.Join(all, "\n")
		for _, want := range []string{r.Title, r.Text, r.Indicators[7], "198.51.100.23", "198.51.100.0/24",
			"2001:db8:a::7", "https://host.example/a", "mail.example.org",
			"post@example.org", "d41d8cd98f00b204e9800998ecf8427e", "cybercrime", "XA"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q", format, want)
			}
		}
		if !strings.Contains(strings.ToLower(text), "amber+strict") {
			t.Errorf("%s lacks the label", format)
		}
		c, err := Read(format, bytes.NewReader(data))
		if err != nil {
			t.Fatal(err)
		}
		var hosts []string
		for _, f := range c.Findings {
			hosts = append(hosts, f.From.String())
			if f.Label != "TLP:AMBER+STRICT" || f.Author != "XA" || !f.At.Equal(r.Time) {
				t.Errorf("%s: %+v", format, f)
			}
		}
		if !slices.Equal(hosts, []string{"198.51.100.23", "2001:db8:a::7"}) || len(c.Problems) != 0 || len(c.Omitted) != 2 {
			t.Errorf("%s is read as %v, %v", format, hosts, c.Problems)
		}
	}
}

// Promise: reports are read in the layouts that platforms write.
func TestReportsAreReadInEachLayout(t *testing.T) {
	const (
		indicator = `{"type":"indicator","id":"indicator--1","name":"x","created":"2026-12-01T10:00:00Z","pattern":"[ipv4-addr:value = '198.51.100.23']"}`
		traffic   = `{"type":"observed-data","id":"observed-data--1","first_observed":"2026-12-01T10:00:00Z","objects":{"0":{"type":"ipv4-addr","value":"198.51.100.23"},` +
			`"1":{"type":"ipv4-addr","value":"203.0.113.9"},"2":{"type":"network-traffic","src_ref":"0","dst_ref":"1","dst_port":22,"protocols":["ipv4","tcp"]}}}`
		newer = `{"type":"bundle","objects":[{"type":"observed-data","id":"observed-data--1","first_observed":"2026-12-01T10:00:00Z","object_refs":["network-traffic--1","a","b"]},` +
			`{"type":"network-traffic","id":"network-traffic--1","src_ref":"a","dst_ref":"b","dst_port":22,"protocols":["tcp"]},` +
			`{"type":"ipv4-addr","id":"a","value":"198.51.100.23"},{"type":"ipv4-addr","id":"b","value":"203.0.113.9"}]}`
		attribute = `{"type":"ip-src","value":"198.51.100.23","to_ids":"1","timestamp":1764583200}`
		event     = `{"info":"x","date":"2026-12-01","Attribute":[` + attribute + `]}`
		object    = `{"info":"x","date":"2026-12-01","Attribute":[],"Object":[{"name":"network-connection","Attribute":[{"type":"ip-src","value":"198.51.100.23"},` +
			`{"type":"ip-dst","value":"203.0.113.9"},{"type":"port","object_relation":"dst-port","value":"22"},{"type":"text","object_relation":"layer4-protocol","value":"TCP"}]}]}`
	)
	for _, c := range []struct{ format, text, want string }{
		{STIX, indicator, "198.51.100.23"},
		{STIX, "\n[" + indicator + "]\n", "198.51.100.23"},
		{STIX, `{"more":false,"objects":[` + indicator + `]}`, "198.51.100.23"},
		{STIX, indicator + "\n" + indicator, "198.51.100.23 198.51.100.23"},
		{STIX, strings.Replace(indicator, "= '198.51.100.23'", "IN ('198.51.100.23', '198.51.100.24')", 1), "198.51.100.23 198.51.100.24"},
		{STIX, strings.Replace(indicator, "= '", "!= '", 1), ""},
		{STIX, strings.Replace(indicator, `"name"`, `"revoked":true,"name"`, 1), ""},
		{STIX, traffic, "198.51.100.23>203.0.113.9:22/TCP"},
		{STIX, newer, "198.51.100.23>203.0.113.9:22/TCP"},
		{MISP, event, "198.51.100.23"},
		{MISP, `{"Event":` + event + `}`, "198.51.100.23"},
		{MISP, `{"response":[{"Event":` + event + `},{"Event":` + event + `}]}`, "198.51.100.23 198.51.100.23"},
		{MISP, `[{"Event":` + event + `}]`, "198.51.100.23"},
		{MISP, strings.Replace(event, `"1"`, "false", 1), ""},
		{MISP, strings.Replace(strings.Replace(event, "ip-src", "ip-dst|port", 1), "100.23", "100.23|443", 1), "198.51.100.23"},
		{MISP, object, "198.51.100.23>203.0.113.9:22/TCP"},
	} {
		found, err := Read(c.format, strings.NewReader(c.text))
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		var got []string
		for _, f := range found.Findings {
			text := f.From.String()
			if f.To.IsValid() {
				text += ">" + f.To.String() + ":22/" + f.Protocol
			}
			if f.At.Year() < 2025 || f.Traffic != f.To.IsValid() || f.Traffic && f.Port != 22 {
				t.Errorf("%s: %+v", c.text, f)
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != c.want || len(found.Problems) > 0 {
			t.Errorf("%s is read as %v, want %s (%v)", c.text, got, c.want, found.Problems)
		}
	}
}

// Promise: a file that holds no report is refused with its cause.
func TestOtherFilesAreRefused(t *testing.T) {
	for _, format := range []string{STIX, MISP} {
		for _, text := range []string{"", "[{}]", "[]", "no JSON", `{"a":`, `"x"`, `{"event_type":"alert"}`} {
			if c, err := Read(format, strings.NewReader(text)); err == nil {
				t.Errorf("%s reads %q as %+v", format, text, c)
			}
		}
	}
}

// FuzzRead defends the desk against a report that makes the reader panic.
func FuzzRead(f *testing.F) {
	for _, format := range []string{STIX, MISP} {
		data, err := Write(format,
			&Report{Party: "XA", Time: time.Unix(1.8e9, 0), TLP: hotline.TLPRed, Indicators: []string{"198.51.100.23"}})
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, format := range []string{STIX, MISP} {
			c, err := Read(format, bytes.NewReader(data))
			if err != nil {
				continue
			}
			for _, found := range c.Findings {
				if !found.From.IsValid() {
					t.Fatalf("%+v", found)
				}
			}
		}
	})
}
