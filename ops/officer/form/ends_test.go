package form

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

const a, b = "198.51.100.23", "203.0.113.88"

var call = hotline.TrafficRow{First: 1, Source: a, SourcePort: 50731, Target: b, TargetPort: 443}

// Promise: the officer is asked where the facts contradict a row, and nowhere else. A sinkhole or a
// resolver is marked as one.
func TestWhenToAsk(t *testing.T) {
	lookup := call
	lookup.TargetPort = 53
	for _, c := range []struct {
		name string
		said EndsSaid
		row  hotline.TrafficRow
		text string
		want string
	}{
		{"a plain row", EndsSaid{}, call, "", ""},
		{"the type", EndsSaid{Incident: "c2-server"}, call, "", "asks"},
		{"an indicator", EndsSaid{Indicators: []string{"203.0.113[.]88:443"}}, call, "", "asks"},
		{"a wide indicator", EndsSaid{Indicators: []string{"203.0.113.0/24"}}, call, "", ""},
		{"the source as indicator", EndsSaid{Incident: "c2-server", Indicators: []string{a}}, call, "", ""},
		{"the class", EndsSaid{}, call, "ET CnC checkin " + b, "asks"},
		{"an encoded mail", EndsSaid{}, call, "Content-Transfer-Encoding: base64\n\n" +
			base64.StdEncoding.EncodeToString([]byte("This is a control server.")), "asks"},
		{"a word that a mail has wrapped", EndsSaid{}, call, "Content-Transfer-Encoding: quoted-printable\n\n" +
			"Un serveur de con=\ntr=C3=B4le.", "asks"},
		{"a heading", EndsSaid{}, call, "dst_ip,c2_status\n" + b + ",online", "asks"},
		{"another line's class", EndsSaid{}, call, "ET CnC checkin 192.0.2.1\nscan " + b, ""},
		{"a byte of an address", EndsSaid{}, call, "MAC=00:c2:0a c2-0a-11 fe80::c2 " + b, ""},
		{"the server's answer", EndsSaid{Incident: "c2-server"}, reversed(call), "", ""},
		{"an infected system", EndsSaid{Incident: "infected-system"}, call, "trojan " + b, ""},
		{"a sinkhole", EndsSaid{Incident: "c2-server"}, call, "Sinkhole " + b, "harmless"},
		{"a resolver", EndsSaid{}, lookup, "trojan " + b, "harmless"},
		{"an answered doubt", EndsSaid{Incident: "c2-server", Victims: []string{b}}, call, "", ""},
	} {
		got := ""
		if d := c.said.Doubt([]hotline.TrafficRow{c.row}, []string{c.text}, nil, Networks{}); d != nil && d.Suggested {
			got = map[bool]string{false: "asks", true: "harmless"}[d.Harmless]
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// Promise: a mail that calls an address a control server, in the words of any of our screens, makes
// the desk ask before it accuses the caller.
func TestOwnWordsForAControlServerAsk(t *testing.T) {
	for _, language := range codebook.Languages {
		book := codebook.Open(language)
		for _, text := range []string{book.Text("write.ends-control", "target", b), book.Text("incident." + controlServer)} {
			if d := (EndsSaid{}).Doubt([]hotline.TrafficRow{call}, []string{text}, nil, Networks{}); d == nil || !d.Suggested {
				t.Errorf("%s brings no question", text)
			}
		}
	}
}

// Promise: no word of a pasted text, and no port, takes an answer away from the officer. What looks
// harmless is said in the question, and the answers that accuse it come last.
func TestHintHidesNoAnswer(t *testing.T) {
	book := codebook.Open(codebook.English)
	tunnel := call
	tunnel.TargetPort = dnsPort
	for text, row := range map[string]hotline.TrafficRow{"C2 beacon. Please sinkhole " + b: call, "C2 over DNS": tunnel} {
		d := EndsSaid{}.Doubt([]hotline.TrafficRow{row}, []string{text}, nil, Networks{})
		var ids []string
		for _, x := range d.Answers(book, hotline.Suite3) {
			ids = append(ids, x.ID)
		}
		if want := []string{"caller", "neither", "control", "malware"}; !slices.Equal(ids, want) {
			t.Errorf("%s: the answers are %q, want %q", text, ids, want)
		}
		if !strings.Contains(d.Question(book), book.Text("say.ends-harmless", d.Slots()...)) {
			t.Errorf("%s: the question gives no hint: %s", text, d.Question(book))
		}
	}
}

// Promise: a turned hit is valid, accuses only the attacker's end, and does not turn back. The hit
// in triage stays as it is.
func TestTurnHit(t *testing.T) {
	for _, c := range []struct {
		said    EndsSaid
		row     hotline.TrafficRow
		origins []string
	}{
		{EndsSaid{Attackers: []string{b}}, reversed(call), []string{b}},
		{EndsSaid{Victims: []string{a}}, reversed(call), []string{b}},
		{EndsSaid{Victims: []string{b}}, call, []string{a}},
		{EndsSaid{Bystanders: []string{b}}, hotline.TrafficRow{First: 1, Target: a, TargetPort: 50731}, nil},
	} {
		h := &hotline.Hit{Key: hotline.ID{}.String(), Source: "suricata", First: 1, Last: 1, Count: 1, Protocol: "TCP",
			Direction: hotline.HitOutbound, Evidence: hotline.HitObserved, Signatures: []string{"beacon"},
			From: []string{a}, FromTotal: 1, To: []string{b}, ToTotal: 1, Port: 443, PortTotal: 1}
		err := h.SetTraffic(hotline.Traffic{Rows: []hotline.TrafficRow{call}})
		turned := h
		for i := 0; i < 2 && err == nil; i++ {
			turned, err = c.said.TurnHit(turned)
		}
		if err != nil || turned.Validate() != nil {
			t.Fatal(err, turned.Validate())
		}
		if rows := turned.Traffic().Rows; !slices.Equal(rows, []hotline.TrafficRow{c.row}) || !slices.Equal(OriginsOfHit(turned), c.origins) {
			t.Errorf("%+v gives %v from %v", c.said, rows, OriginsOfHit(turned))
		}
		if h.Traffic().Rows[0] != call {
			t.Errorf("%+v changes the sensor's hit", c.said)
		}
	}
}
