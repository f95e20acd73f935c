package config

import (
	"strings"
	"testing"
)

const bySMS = smallest + `
[[page]]
name = "sms"
kind = "http"
preset = "Kannel"
url = "http://127.0.0.1:13013"
user = "hotline"
password = "file:password"

[[officer]]
name = "xa-o1"
language = "fr_CH"
addresses.sms = " +999 (55) 5-01.01 "
`

// Promise: names, languages and telephone numbers are read as people write them.
func TestOfficerIsReadAsTyped(t *testing.T) {
	c, err := Parse([]byte(bySMS))
	if err != nil {
		t.Fatal(err)
	}
	o := c.Officers[0]
	if number, err := c.Pages[0].NormalizeAddress(o.Addresses["sms"]); o.Name != "XA-O1" || o.Language != "fr" || number != "+9995550101" {
		t.Errorf("%+v, %q, %v", o, number, err)
	}
}

// Promise: a telephone's settings are read as people write them, and nothing that would change a
// SIP header gets through.
func TestTelephoneSettings(t *testing.T) {
	const byCall = smallest + `
[[page]]
name = "phone"
kind = "sip"
server = "pbx.example.org:5060"
transport = "udp"
#more
[[officer]]
name = "XA-O1"
addresses.phone = "4711"
`
	for typed, want := range map[string]string{"+999 (55) 5-01.01": "+9995550101", "*72": "*72",
		"sip:duty.o1@example.org": "duty.o1@example.org", "+999 (0) 555": "", "ask the desk": "", "1\r\nTo: 2": "",
		"1>;x": "", "1@a;transport=tcp": ""} {
		if got, err := (&Page{Kind: "sip"}).NormalizeAddress(typed); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: got %q, %v", typed, got, err)
		}
	}
	if _, err := Parse([]byte(strings.Replace(byCall, "addresses.phone", "#", 1))); err != nil {
		t.Errorf("hotlined address could not set the first number: %v", err)
	}
	for _, c := range [][3]string{{":5060", "", "server: "}, {"pbx.", "pbx>", "server: "},
		{`transport = "udp"`, "", "write tls, tcp, udp"}, {"#more", `ring = "5m"`, "ring: "},
		{"#more", `secret = "file:client.pem"`, "needs TLS"},
		{"#more", `ca = "ca.pem"`, "without TLS"}, {"#more", `from = "the desk"`, "from: write one number"},
		{"#more", "user = 'a b'\npassword = 'file:p'", "user: "}, {"#more", `to = ["1"]`, "to: has no meaning"}} {
		if _, err := Parse([]byte(strings.Replace(byCall, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v, want %q", c[1], err, c[2])
		}
	}
}

// Promise: a setting with which a page would be lost is refused at the start, with its cause.
func TestPagingMistakesAreRefused(t *testing.T) {
	const preset, number = `preset = "Kannel"`, " +999 (55) 5-01.01 "
	for _, c := range [][3]string{
		{number, "+999 (0) 555", "addresses.sms: write one telephone number"},
		{number, "+9995550101 +9995550102", "one telephone number"},
		{"addresses.sms", "addresses.text", `no [[page]] has the name "text"`},
		{"addresses.sms", "#", "to: 0 addresses"},
		{"fr_CH", "French", "language: "},
		{`url = "http://127.0.0.1:13013"`, "", "url: is no address"},
		{"13013", "13013/cgi-bin/sendsms", "write only the server"},
		{"127.0.0.1", "{address}", "url: is no address"},
		{"Kannel", "pigeon", "preset: "},
		{"Kannel", "matrix", "secret: missing"},
		{preset, "", "none holds {text}"},
		{preset, `body = "{Text}"`, "{Text} is not a placeholder"},
		{preset, `body = "{text}"`, "needs a Content-Type"},
		{preset, "body = '{\"a\": {text}}'\nheaders.Content-Type = 'application/json'", "not valid JSON"},
		{preset, `headers.X-Text = "{text}\nX-More: 1"`, "not a valid header"},
		{preset, `headers.X-Text = "{text}"`, "sends to no address"},
	} {
		if _, err := Parse([]byte(strings.Replace(bySMS, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: got %v, want %q", c[1], err, c[2])
		}
	}
}
