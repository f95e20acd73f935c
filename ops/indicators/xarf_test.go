package indicators

import (
	"encoding/base64"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/outside"
)

// observed returns the report of an inquiry with rows in their text form, as suites 1 and 2 send
// it.
func observed(t *testing.T, status hotline.Status, facts hotline.Facts, rows ...string) *Report {
	t.Helper()
	for _, row := range rows {
		facts.Indicators = append(facts.Indicators, "observed 2026-01-31T"+row)
	}
	r := Of(&hotline.Statement{Header: hotline.Header{Kind: hotline.KindInquiry, Status: status, From: "XB",
		TLP: hotline.TLPAmber, Issued: 1769831000000}}, &facts, "", "")
	if len(r.Traffic.Rows) != len(rows) {
		t.Fatalf("%d of %d rows were read", len(r.Traffic.Rows), len(rows))
	}
	r.Reporter = "CERT (XC), Desk 2 <abuse@Cert.example>"
	return r
}

const attackRow = "03:31:07.250Z TCP 198.51.100.77:51877 -> 203.0.113.60:443 x12"

func abuseReports(t *testing.T, r *Report) []map[string]any {
	t.Helper()
	data, err := Write(XARF, r)
	if err != nil {
		t.Fatal(err)
	}
	return outside.ValidateXARF(t, data)
}

// Promise: for every incident type, and however little a row says, each source gets one report that
// passes the published schema.
func TestXARFPassesItsSchema(t *testing.T) {
	types := map[any]bool{}
	for incident := range len(hotline.FactCodes["incident"]) + 1 {
		r := observed(t, hotline.Actual, hotline.Facts{Incident: uint8(incident), Severity: uint8(incident % 5)},
			"03:31:00.000Z 198.51.100.77 -> *", attackRow, "03:31:08.000Z GRE [2001:db8::7]:9 -> 2001:db8:1::1",
			"03:31:09.000Z ICMP 198.51.100.78 -> 203.0.113.60", "03:31:09.000Z * -> 203.0.113.61")
		r.PassOn = incident%2 == 0
		reports := abuseReports(t, r)
		x := reports[0]
		if len(reports) != 3 || x["source_port"] != 51877.0 || x["timestamp"] != "2026-01-31T03:31:07.250Z" {
			t.Fatalf("incident %d: %v", incident, reports)
		}
		types[x["type"]] = true
	}
	for _, want := range []string{"ddos", "login_attack", "port_scan", "botnet", "threat_intelligence"} {
		if !types[want] {
			t.Errorf("no report has the type %s", want)
		}
	}
}

// Promise: a control server is not reported as a bot, which is what the source of the type botnet
// is.
func TestXARFTellsAControlServerFromABot(t *testing.T) {
	want := map[string]string{"infected-system": "botnet", "c2-server": "threat_intelligence"}
	for incident := range len(hotline.FactCodes["incident"]) + 1 {
		r := observed(t, hotline.Actual, hotline.Facts{Incident: uint8(incident)}, attackRow)
		name, x := r.valueOfLabel("incident"), abuseReports(t, r)[0]
		if kind, ok := want[name]; ok && (x["type"] != kind || kind != "botnet" && x["threat_type"] != name) {
			t.Errorf("%s: type %v, threat_type %v", name, x["type"], x["threat_type"])
		}
		delete(want, name)
	}
	if len(want) > 0 {
		t.Errorf("not tried: %v", want)
	}
}

// Promise: the provider learns the victim's address only with the victim's permission, never reads
// the author's words, and can tell an exercise.
func TestXARFKeepsTheVictimOut(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		r := observed(t, hotline.Exercise, hotline.Facts{Title: "hospital", Measures: "hospital"}, attackRow)
		r.PassOn = allowed
		x := abuseReports(t, r)[0]
		rows, _ := base64.StdEncoding.DecodeString(x["evidence"].([]any)[0].(map[string]any)["payload"].(string))
		data, _ := Write(XARF, r)
		for _, text := range []string{string(data), string(rows)} {
			if strings.Contains(text, "203.0.113.60") != allowed || strings.Contains(text, "hospital") {
				t.Errorf("allowed is %v: %s", allowed, text)
			}
		}
		if !strings.HasPrefix(x["description"].(string), "EXERCISE") {
			t.Errorf("the exercise is not marked: %s", data)
		}
	}
}

// Promise: a reporter that the schema would reject is refused.
func TestXARFNeedsAReporter(t *testing.T) {
	r := observed(t, hotline.Actual, hotline.Facts{}, attackRow)
	for _, r.Reporter = range []string{"", "CERT", "abuse@cert.example", "CERT <abuse>", "CERT <a@b_c.example>",
		"CERT <a@cert.example>, <b@cert.example>"} {
		if _, err := Write(XARF, r); err == nil {
			t.Errorf("%q was accepted", r.Reporter)
		}
	}
}
