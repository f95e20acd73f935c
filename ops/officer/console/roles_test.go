package console

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/history"
)

const encryptorHash = "5d41402abc4b2a76b9719d911017c5925d41402abc4b2a76b9719d911017c592"

// firewallLine returns a firewall's line about a connection that it has let through.
func firewallLine(from, to string, port int) string {
	return fmt.Sprintf("2026-01-01T00:00:00Z fw kernel: ACCEPT IN=eth0 OUT= SRC=%s DST=%s PROTO=TCP SPT=50731 DPT=%d\n", from, to, port)
}

// Promise: in a mail with an intruder's line and a call to a control server, one true answer leads
// to a request that accuses neither hospital.
func TestMixedMailAccusesNoVictim(t *testing.T) {
	t.Parallel()
	const intruder, server, hospital, clinic = "203.0.113.77", "203.0.113.80", "198.51.100.60", "198.51.100.70"
	b := newDoorBed(t, true)
	lines := firewallLine(intruder, hospital, 443) + firewallLine(intruder, clinic, 443) + firewallLine(hospital, server, 8443)
	for _, words := range []string{"C2 domain: cdn[.]bad[.]example\n", "Our wards are encrypted.\n"} {
		door := b.Browser.submit(b.Browser.Get("/report"), "observation", lines+words, "attacker", "", "victim", "")
		door = b.Browser.press(door, "ends-control").Has(`value="inquiry" data-proposed`).Lacks(`id="q-ends"`)
		_, body := b.signForm(b.Browser.press(door, "begin-inquiry"), hotline.KindInquiry, "XB", "XA")

		if got := casefile.Listed(body); !slices.Equal(got, []string{intruder, server}) || len(history.TrafficOf(body).Rows) != 3 {
			t.Errorf("%sthe request accuses %q in %v", words, got, history.TrafficOf(body).Rows)
		}
	}
}

// Promise: before an officer accuses a state, the door and the review link to its report of an
// accident, and to another case with the same hash. Neither changes the proposed act.
func TestOtherCasesAreShownBeforeSigning(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	const remark = `data-code="other-case"`
	row := firewallLine(hosts["XB"], hosts["XA"], 443)
	door := func(text, indicator string) *shown {
		return b.Browser.Post("/report/hotline", "observation", text, "indicator", indicator)
	}
	review := func(door *shown) *shown {
		form := b.Browser.press(door, "begin-inquiry")
		return b.Browser.submit(form, "do", "review", "releaser", "XA-R1").Has(`action="/sheet/`)
	}
	door(row, encryptorHash).Lacks(remark)

	h := b.XB.Header(hotline.KindAlert, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*b.XB.Detection(b.Time()).InCase()))
	facts := hotlinetest.Facts()
	facts.Nature, facts.Networks, facts.Indicators = casefile.NatureAccident, []string{"203.0.113.88/32"}, []string{encryptorHash}
	report := b.XB.By(h, &hotline.Alert{Facts: facts, Text: "A test went wrong."}, "O1", "R1")
	b.Group.Take(report)
	b.Pass(time.Minute)
	link := `href="/statement/hotline/` + report.ID.String()
	review(door(row, "").Has(remark, link, "reported an accident", `value="inquiry" data-proposed`)).Has(remark, link)

	other := firewallLine(hosts["XC"], hosts["XA"], 443)
	door(other, "").Lacks(remark)
	review(door(other, strings.ToUpper(encryptorHash)).Has(remark, link)).Has(remark, link).Lacks("reported an accident")

	h = b.XB.Header(hotline.KindRetract, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*report.InCase()),
		hotlinetest.Re(report.ID), hotlinetest.Reason("mistaken"))
	b.Group.Take(b.XB.By(h, &hotline.Words{Text: "Not ours."}, "O1", "R1"))
	door(row, encryptorHash).Lacks(remark)
}
