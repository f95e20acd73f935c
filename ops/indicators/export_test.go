package indicators

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// exported holds the properties of both formats that decide what a tool detects.
type exported struct {
	Objects []struct {
		Type, ID, Created, Modified, Pattern string
		Revoked                              bool
		Labels                               []string
	}
	Event struct {
		UUID, Timestamp string
		Tag             []struct{ Name string }
		Attribute       []struct {
			UUID, Type, Value, Timestamp string
			ToIDS                        bool `json:"to_ids"`
			Tag                          []struct{ Name string }
		}
	}
}

func export(t *testing.T, r *Report) (x exported) {
	t.Helper()
	for _, format := range []string{STIX, MISP} {
		data, err := Write(format, r)
		if err == nil {
			err = json.Unmarshal(data, &x)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return x
}

// Promise: an untidy or defanged indicator reaches other tools as the clean one would. What is not
// certain stays text.
func TestIndicatorsAreTyped(t *testing.T) {
	hash := strings.Repeat("ab", 32)
	for text, want := range map[string]string{
		"hXXps://cdn.example[.]org/b":                          "url https://cdn.example.org/b",
		"hxxps[://]files[.]example[.]org/a.bin":                "url https://files.example.org/a.bin",
		"HXXP[:]//Bücher.Example{.}org:81/A%zz":                "url http://xn--bcher-kva.example.org:81/A%zz",
		"fxp://198.51.100(.)7/a":                               "url ftp://198.51.100.7/a",
		"<https://example.org/a,b>":                            "url https://example.org/a,b",
		"https://example.org/?to=a,b.example.org":              "url https://example.org/?to=a,b.example.org",
		"example.org/login.php":                                "url example.org/login.php",
		"198.51.100.7:8080/gate.php":                           "url 198.51.100.7:8080/gate.php",
		"mail[dot]example[dot]org":                             "domain mail.example.org",
		"mail (DOT) example (DOT) org":                         "domain mail.example.org",
		"ns.example.org.":                                      "domain ns.example.org",
		"bücher.example.org":                                   "domain xn--bcher-kva.example.org",
		"\u200b\"_dmarc.example.org\"\u00a0":                   "domain _dmarc.example.org",
		"example[.]zip":                                        "domain example.zip",
		"example.com.py":                                       "domain example.com.py",
		"example.co.za example.onion":                          "domain example.co.za, domain example.onion",
		"billing[at]example[.]org":                             "email-src billing@example.org",
		"mailto:Billing@Example.org":                           "email-src Billing@example.org",
		"198.51.100[.]7:8443":                                  "ip-dst|port 198.51.100.7|8443",
		"[2001:db8:a::7]:443":                                  "ip-dst|port 2001:db8:a::7|443",
		"c2.example.org:443":                                   "hostname|port c2.example.org|443",
		"2001[:]db8[:]a[:][:]7":                                "ip-src 2001:db8:a::7",
		"１９８．５１．１００．７":                                         "ip-src 198.51.100.7",
		"198.51.100.8, 198.51.100.9":                           "ip-src 198.51.100.8, ip-src 198.51.100.9",
		"198.51.100.0/25,198.51.100.128/25;":                   "ip-src 198.51.100.0/25, ip-src 198.51.100.128/25",
		"198.51.100.10 (relay)":                                "ip-src 198.51.100.10",
		"IP: 198.51.100.10 (relay, Scanner)\nexample.org # c2": "ip-src 198.51.100.10, domain example.org",
		"sha256:" + hash:                                       "sha256 " + hash,
		"SHA-256 = " + strings.ToUpper(hash):                   "sha256 " + hash,
		"update.exe":                                           "filename update.exe",
		"invoice.pdf":                                          "filename invoice.pdf",
		"invoice.pdf[.]exe":                                    "filename invoice.pdf.exe",
		"198.51.100.16:53/udp":                                 "ip-dst|port 198.51.100.16|53",
		"[2001:db8:a::7]:22/TCP":                               "ip-dst|port 2001:db8:a::7|22",
		"tcp://c2.example.org:22":                              "hostname|port c2.example.org|22",

		"203.0.113.91 (cible, ne pas bloquer)": "", "203.0.113.91 (victime)": "", "203.0.113.91 (жертва)": "",
		"203.0.113.91 （受害者）": "", "203.0.113.91 (attacked)": "", "example.org # c2, ne pas bloquer": "",
		"203.0.113.91#victime": "", "203.0.113.91 (relay?)": "", "198.51.100.16/udp": "",
		"0.0.0.0/0": "", "128.0.0.0/2": "", "::/0": "", "2000::/3": "", "::ffff:0.0.0.0/96": "", "0.0.0.0": "",
		"127.0.0.1": "", "[::1]:80": "", "http://127.0.0.1/a": "", "10.0.0.5": "", "198.51.100.15/24": "",
		"invoice.zip": "", "install.sh": "", "Win32.Emotet": "", "file: command.com": "", "md5:" + hash: "",
		"198.51.100.10 (victim)": "", "203.0.113.5 -> 198.51.100.7": "", "scan of example.org": "",
		"198.51.100.0/33": "", "198.51.100.7:99999": "", "198.051.100.7": "", ",": "", "hxxq://example.org": "",
	} {
		r := &Report{TLP: hotline.TLPGreen, Indicators: []string{text}}
		x := export(t, r)
		var got []string
		for _, a := range x.Event.Attribute {
			if a.ToIDS {
				got = append(got, a.Type+" "+a.Value)
			}
		}
		if strings.Join(got, ", ") != want || len(x.Objects) != 3+len(got) {
			t.Errorf("%q: %q and %d STIX objects, want %q", text, got, len(x.Objects), want)
		}
		if untyped := FilterUnrecognised(r.Indicators); (len(untyped) == 1) != (want == "") {
			t.Errorf("%q: untyped: %q", text, untyped)
		}
	}
}

// Promise: a pattern matches what a sensor would see.
func TestPatterns(t *testing.T) {
	for text, want := range map[string]string{
		"update.exe":      "[file:name = 'update.exe']",
		"198.51.100.0/24": "[ipv4-addr:value ISSUBSET '198.51.100.0/24']",
		"example.org/a'b": `[url:value = 'http://example.org/a\'b' OR url:value = 'https://example.org/a\'b']`,
		"[2001:db8:a::7]:443": "[network-traffic:dst_ref.type = 'ipv6-addr' AND " +
			"network-traffic:dst_ref.value = '2001:db8:a::7' AND network-traffic:dst_port = 443]",
	} {
		if got := export(t, &Report{Indicators: []string{text}}).Objects[2].Pattern; got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

// Promise: a retracted report replaces the one that a tool has imported, and detects nothing. This
// holds also if the retraction's clock was behind.
func TestRetractedReportRevokesTheFirst(t *testing.T) {
	first := export(t, sample())
	for _, after := range []time.Duration{time.Hour, 0, -time.Minute} {
		r := sample()
		r.Retracted = r.Time.Add(after)
		x := export(t, r)
		for i, o := range x.Objects[2:] {
			was := first.Objects[2+i]
			if was.Revoked || !o.Revoked || o.ID != was.ID || o.Created != was.Created || o.Modified <= was.Modified {
				t.Errorf("%+v does not revoke %+v", o, was)
			}
		}
		if x.Event.UUID != first.Event.UUID || x.Event.Timestamp <= first.Event.Timestamp {
			t.Errorf("event %s of %s replaces nothing", x.Event.UUID, x.Event.Timestamp)
		}
		for i, a := range x.Event.Attribute {
			if was := first.Event.Attribute[i]; a.ToIDS || a.UUID != was.UUID || a.Timestamp <= was.Timestamp {
				t.Errorf("%+v does not replace %+v", a, was)
			}
		}
	}
}

// Promise: no tool finds anything to block in an exercise or a test, even if it ignores labels.
func TestIndicatorsOfADrillSaySo(t *testing.T) {
	isExercise := func(tag struct{ Name string }) bool { return strings.HasPrefix(tag.Name, "exercise:") }
	for status, labels := range map[hotline.Status][]string{
		hotline.Actual: nil, hotline.Exercise: {"exercise"}, hotline.Test: {"test"},
	} {
		st := &hotline.Statement{Header: hotline.Header{Kind: hotline.KindAlert, Status: status, From: "XA"}}
		facts := &hotline.Facts{Indicators: []string{"198.51.100.23"}, Networks: []string{"198.51.100.0/24"}}
		x, drill := export(t, Of(st, facts, "", "")), labels != nil
		for _, a := range x.Event.Attribute {
			if a.ToIDS == drill || slices.ContainsFunc(a.Tag, isExercise) != drill {
				t.Errorf("%s: %+v", status, a)
			}
		}
		indicators := 0
		for _, o := range x.Objects {
			if o.Type == "indicator" {
				indicators++
			}
		}
		if (indicators == 0) != drill {
			t.Errorf("%s: STIX has %d indicators", status, indicators)
		}
		if slices.ContainsFunc(x.Event.Tag, isExercise) != drill {
			t.Errorf("%s: the event has the tags %v", status, x.Event.Tag)
		}
	}
}
