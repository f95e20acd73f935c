package browser_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// floodLine is the line of one state in the table of a flood. They, We and Next are codes.
type floodLine struct {
	State, Sources string
	They, We, Next string
	Newer          string       // the code of the word in bold
	Due            hotline.Time // the deadline of Next, or 0
}

// floodLines returns the []floodLine of the page.
const floodLines = `[...document.querySelectorAll('.situation[id^=flood-] .states tbody tr')].map((row) => {
	const said = (notes) => [...row.querySelectorAll(notes)].map((e) => e.dataset.said).join(' ');
	return { State: row.querySelector('th bdi').innerText, Sources: row.querySelector('.number').innerText,
		They: said('.they .note'), We: said('.we .note'), Next: said('.then .note'), Newer: said(':is(.they, .we) .note:has(> b)'),
		Due: Number(row.querySelector('.then [data-until]')?.dataset.until ?? 0) };
})`

// sheetHeight is that of A4 without the report's margins, in CSS pixels.
const sheetHeight = (297 - 22) * 96 / 25.4

// Promise: in a night with a flood from three states, two more attacks, a vote and a notice, the
// first screen of a laptop shows each state of the flood with its last word and its deadline. Shift
// and the flood's page have the same lines, and the brief fits one A4 sheet in every
// language. With -guide the test renews the pictures of situations.
func TestNightOnOneScreen(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 6, Nodes: 1, Territory: network.SampleTerritory, Sensor: true,
		Suite: hotline.Suite3, Terms: hotlinetest.Terms("crisis"), Members: func(m []hotline.Member) { m[5].Adviser = true }})
	asked := b.floodFromThreeStates()
	b.send("XA", "XB", "reply", asked["XA"], "--outcome", "stop=done")
	b.send("XC", "XB", "reply", asked["XC"], "--disposition", "interim",
		"--text", "Nous avons saisi les deux fournisseurs. Réponse dans une heure.")
	b.send("XD", "XB", "reply", asked["XD"], "--outcome", "stop=refused", "--ground", "needs-legal-request")
	b.acknowledged("XC", b.hotline("XB-O1", "confirm", asked["XC"], "--traffic", "continues"))
	b.holds(b.Party("XA"), b.hotline("XB-O1", "confirm", asked["XA"], "--traffic", "ended"))
	b.answerRefusal(asked["XD"])
	b.restOfTheNight()
	want := []floodLine{
		{"XD", "550", "declined", "asks", "ours", "declined", 0},
		{"XC", "200", "interim", "continues", "await-reply", "continues", b.deadline("XB", hotline.DutyAwaitReply, asked["XC"])},
		{"XA", "40", "stopped", "ended", "await-acknowledgement", "ended", b.deadline("XB", hotline.DutyAwait, asked["XA"])},
	}

	p := b.enter(t, "XB-O1", b.console("XB-O1"), browser.Look{})
	checkLines := func(path string) {
		t.Helper()
		p.open(path)
		if got := eval[[]floodLine](p, floodLines); !slices.Equal(got, want) {
			t.Errorf("%s shows %+v, want %+v", path, got, want)
		}
	}
	const flood, height = ".situation[id^=flood-]", 768
	p.must(p.Size(1366, height))
	for _, l := range codebook.Languages {
		p.read(l)
		checkLines("/")
		p.see(silent + " #our-turn " + flood)
		p.see("#their-turn .situation:nth-child(4):last-child")
		end := p.bottomOf(flood + " .states")
		t.Logf("in %s the flood's last line ends at %d pixels, and its buttons at %d", l, end, p.bottomOf(flood))
		if end > height {
			t.Errorf("in %s the flood's last line is not on the first screen", l)
		}
	}
	page := eval[string](p, `document.querySelector('`+flood+` .row-title').pathname`)
	p.looks([]string{"/", page, "/shift"})
	p.read(codebook.English)
	checkLines(page)
	p.open("/")
	p.illustrate("now", p.bottomOf("#their-turn .situation:nth-child(2)"))
	p.illustratePart("situation", "#our-turn")

	for _, l := range codebook.Languages {
		p.must(p.Goto(p.origin() + "/print/hotline?in=" + string(l)))
		p.see("#attacks .live:nth-of-type(3)")
		sheets := eval[float64](p, `document.getElementById('brief').offsetHeight`) / sheetHeight
		printed := p.printBrief("night-" + string(l))
		t.Logf("in %s the brief is %.2f sheets long, and prints on %d", l, sheets, printed)
		if printed > 1 {
			t.Errorf("in %s the brief takes a second sheet", l)
		}
	}
	p.sound()

	p = b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{}) // who has a colleague to hand over to
	checkLines("/shift")
	p.illustrate("shift", p.bottomOf(flood+" + .situation"))
}

// floodFromThreeStates has XB ask three states to stop a flood. It returns the ids of the requests,
// which they have acknowledged.
func (b *bed) floodFromThreeStates() map[string]string {
	b.Helper()
	states := []struct {
		party, network, host string
		sources              int
		hasList              bool // its sources do not all fit into the request
	}{
		{"XA", "198.51.100.0/24", "198.51.100.1%02d", 40, false},
		{"XC", "192.0.2.0/24", "192.0.2.%d", 200, true},
		{"XD", "2001:db8:d::/48", "2001:db8:d:%d::1", 550, true},
	}
	var flows strings.Builder
	for _, s := range states {
		b.holds(b.Party("XB"), b.hotline(s.party+"-O1", "networks", "send", b.writeFile(s.network), "--to", "XB"))
		for n := range s.sources {
			fmt.Fprintf(&flows, "%s,tcp,%s,2000,203.0.113.60,443\n", fromNow(-5*time.Minute), fmt.Sprintf(s.host, n+1))
		}
	}
	log := b.writeFile("timestamp,protocol,src_ip,src_port,dst_ip,dst_port\n" + strings.Repeat(flows.String(), 12))
	drafts := b.output("XB-O1", "inquire", "--by-state", "--observations", log, "--victim", "203.0.113.60", "--min-count", "10",
		"--precedence", "FLASH", "--title", "City hospital: patient portal flooded", "--releaser", "XB-R1")
	b.output("XB-R1", "release", firstID("release", drafts), "--yes")
	asked := map[string]string{}
	for _, s := range states {
		asked[s.party] = b.acknowledged(s.party, b.awaitFirst(s.party, "inquiry"))
		if s.hasList {
			b.acknowledged(s.party, b.awaitFirst(s.party, "evidence"))
		}
	}
	return asked
}

// writeFile returns the path of a new file with a text.
func (b *bed) writeFile(text string) string {
	b.Helper()
	path := filepath.Join(b.TempDir(), "table.csv")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		b.Fatal(err)
	}
	return path
}

// awaitFirst waits until a party has received a statement of some kind, and returns its id.
func (b *bed) awaitFirst(party, kind string) (id string) {
	b.Helper()
	for id == "" {
		id = firstID("id", b.output(party+"-O1", "inbox", "--kind", kind))
	}
	return id
}

// firstID returns the first id that a field has in the JSON of a command, or "".
func firstID(field, output string) string {
	_, after, _ := strings.Cut(output, `"`+field+`":`)
	return ids.FindString(after)
}

// answerRefusal has XB ask for help, call for consultations and admit an adviser, all in the case
// that XD has refused.
func (b *bed) answerRefusal(refused string) {
	b.Helper()
	help := b.acknowledged("XE", b.hotline("XB-O1", "send", "assistance-request", "--case", refused, "--to", "XE",
		"--form", "technical", "--text", "Can you filter for us?"))
	b.acknowledged("XB", b.hotline("XE-O1", "send", "assistance-response", help, "--disposition", "approved",
		"--text", "Готовы с 18:00 UTC. Анонсируйте префикс через нас."))
	call := b.acknowledged("XC,XD,XE", b.hotline("XB-A1", "send", "consult", "--case", refused, "--to", "XC,XD,XE",
		"--text", "XD has declined to stop the flood of our city hospital.", "--proposed", fromNow(16*time.Hour)))
	b.send("XE", "XB", "reply", call, "--disposition", "final",
		"--text", "We propose another time for the consultations.\nМы согласны, но предлагаем 14:00 UTC.")
	b.send("XD", "XB", "reply", call, "--disposition", "final",
		"--text", "We will not take part in the consultations.\nنرفض المشاورات. لن نحضر")
	admission := b.hotline("XB-O1", "admit", refused, "--adviser", "XF", "--text", "Is XD entitled to refuse?",
		"--releaser", "XB-R1")
	b.holds(b.Party("XF"), b.hotline("XB-R1", "release", admission, "--yes"))
	b.acknowledged("XB", b.hotline("XF-A1", "finding", admission, "--confidence", "high",
		"--text", "On the record before me, XD has refused once, and has not answered the second request."))
}

// restOfTheNight gives XB two smaller attacks, a notice, and a vote that is still open.
func (b *bed) restOfTheNight() {
	b.Helper()
	event := b.hotline("XC-O1", "detect", "--text", "NTP", "--precedence", "IMMEDIATE")
	b.hotline("XC-O1", "assess", event, "--verdict", "notifiable", "--notify", "XB", "--answer", "yes,yes,yes,yes",
		"--nature", "accident", "--category", "critical-infrastructure", "--relation", "origin", "--state", "ongoing",
		"--title", "Un serveur de temps inonde votre réseau électrique", "--observation", "UDP 192.0.2.210:123 -> 203.0.113.10:123")
	alert := b.send("XC", "XB", "send", "alert", event, "--text", "Une erreur de configuration.")
	b.send("XC", "XB", "send", "supplement", alert, "--state", "ongoing", "--nature", "attack", "--category", "cybercrime",
		"--actor", "non-state", "--text", "Nous nous sommes trompés : ce n'est pas un accident.")

	asked := b.send("XB", "XA", "inquire", "--to", "XA", "--request", "stop,preserve-logs", "--precedence", "IMMEDIATE",
		"--title", "SSH break-in attempts at the water works", "--question", "Please stop it.",
		"--observation", "TCP 198.51.100.70:4000 -> 203.0.113.22:22")
	b.send("XA", "XB", "reply", asked, "--disposition", "interim", "--outcome", "preserve-logs=done",
		"--preserved-until", fromNow(90*24*time.Hour), "--text", "198.51.100.70 is our scanner, but it sends no SSH. It may be hijacked.")
	b.acknowledged("XB", b.hotline("XA-O1", "send", "advance-notice", "--to", "XB", "--activity", "scan",
		"--network", "198.51.100.64/28", "--begins", fromNow(0), "--until", fromNow(6*time.Hour),
		"--text", "Our national CERT surveys open NTP servers."))

	const voters = "XA,XC,XD,XE"
	question := b.hotline("XB-A1", "question", "ask", "--to", voters, "--matter", "joint-assessment",
		"--text", "Do the parties find that XD has failed to act against the flood of the city hospital of XB?",
		"--option", "Yes", "--option", "No", "--share", "2/3", "--closes", fromNow(150*time.Minute))
	evidence := b.hotline("XB-O1", "send", "evidence", question, "--to", voters, "--obtained", "sensors",
		"--text", "Packet capture of the flood", "--releaser", "XB-R1")
	b.hotline("XB-R1", "release", evidence, "--yes")
	for party, choice := range map[hotline.Party]string{"XA": "1", "XB": "1", "XC": "1", "XD": "2"} {
		b.holds(b.Party(party), question)
		b.holds(b.Party("XB"), b.hotline(string(party)+"-A1", "position", question, "--choice", choice, "--confidence", "high"))
	}
}

func fromNow(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }

// deadline returns that of an open duty in a case, as the party's node has it.
func (b *bed) deadline(party string, class hotline.Duty, caseID string) hotline.Time {
	b.Helper()
	status, err := b.officer(party + "-O1").Status(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	for _, d := range status.Duties {
		if d.Class == class && d.Case != nil && d.Case.ID.String() == caseID {
			return d.Deadline
		}
	}
	b.Fatalf("%s has no duty %s in %s", party, class, caseID)
	return 0
}

// bottomOf returns how far below the top of the page an element ends, in pixels.
func (p *page) bottomOf(selector string) int {
	p.t.Helper()
	return eval[int](p, fmt.Sprintf(`Math.ceil(document.querySelector(%q).getBoundingClientRect().bottom + scrollY)`, selector))
}
