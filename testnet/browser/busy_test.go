package browser_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// belowTheFold returns those of some selectors whose first element ends outside the first screen.
const belowTheFold = `%s.filter((s) => !(document.querySelector(s)?.getBoundingClientRect().bottom + scrollY <= innerHeight))`

// Promise: in a case of over 20 statements, the next action is on the first screen of a laptop and
// of a telephone, also in Arabic. A form that a button opens has the focus, and is in sight. So is
// a message that was just sent.
func (b *bed) busyCase(t *testing.T) {
	alert := b.warn("XB", "health", "ddos", "Flood on a patient portal", "198.51.100.21", "198.51.100.22")
	asked := b.send("XB", "XA", "inquire", "--to", "XA", "--case", alert, "--request", "stop", "--question", "When will it stop?")
	b.send("XA", "XB", "reply", asked, "--outcome", "stop=done")
	for n := range 5 {
		b.says("XB", alert, fmt.Sprintf("Server %d of the portal is still unreachable.", n+1))
	}
	b.acknowledged("XA", b.hotline("XB-O1", "confirm", asked, "--traffic", "continues"))
	for _, officer := range []string{"XA-O1", "XB-O1"} {
		p := b.enter(t, officer, b.console(officer), browser.Look{})
		const row = `.situation:has([data-said=continues]) a:has-text("Flood on a patient portal")`
		p.see(row)
		path, err := p.Attribute(row, "href")
		p.must(err)
		action := map[string]string{"XA-O1": `"#next .button"`, "XB-O1": `".victim [value=ended]"`}[officer]
		for _, l := range []codebook.Language{codebook.Arabic, codebook.English} {
			p.read(l)
			for width, wanted := range map[int]string{390: "[" + action + "]", 1366: "[" + action + `, "#send"]`} {
				name := fmt.Sprintf("busy-%s-%s-%d", officer, l, width)
				p.must(p.Size(width, 768))
				p.open("/")
				p.picture(name + "-now")
				p.open(path)
				p.see("#timeline")
				if hidden := eval[[]string](p, fmt.Sprintf(belowTheFold, wanted)); len(hidden) > 0 {
					t.Errorf("%s: not on the first screen: %q", name, hidden)
				}
				if *screens != "" {
					p.inspect(name)
				}
			}
		}
		if officer == "XA-O1" {
			p.formsOpenInSight(path)
			p.open(path)
			const words = "We are looking again."
			p.write("#text", words)
			p.must(p.Eval(`scrollTo(0, 0)`, nil))
			p.click("#send")
			b.acknowledged("XB", p.idOf(bubble(words)))
			if !p.isInSight("#thread > .thread > li:last-child") {
				t.Error("the message that was just sent is out of sight")
			}
		}
		p.sound()
	}
	b.acknowledged("XA", b.hotline("XB-O1", "confirm", asked, "--traffic", "ended"))
}

// isInSight reports whether the top of an element is on the screen, and nothing covers it.
func (p *page) isInSight(selector string) bool {
	p.t.Helper()
	return eval[bool](p, fmt.Sprintf(`{
		const e = document.querySelector(%q), r = e.getBoundingClientRect();
		e.contains(document.elementFromPoint(r.x + r.width / 2, r.top + 10)) }`, selector))
}

// formsOpenInSight opens the forms that stand below the conversation of the case at path, on a
// telephone and on a laptop.
func (p *page) formsOpenInSight(path string) {
	p.t.Helper()
	for _, width := range []int{390, 1366} {
		p.must(p.Size(width, 768))
		for button, focused := range map[string]string{"#correct-address": "#report", "#do-supplement": "#report #text",
			"#next .button": ".composer #text", "#thread > .thread .reply": ".composer #text"} {
			p.open(path)
			p.click(button)
			p.see("#view:not([aria-busy]) " + focused + ":focus")
			if !p.isInSight(focused) {
				p.t.Errorf("at a width of %d, the form of %s opens out of sight", width, button)
			}
			p.picture(fmt.Sprintf("busy-%s-%d", fileName(button), width))
		}
	}
}

// leastGapBelowButtons returns the least room between a button of an attack and the end of its row.
const leastGapBelowButtons = `Math.min(...[...document.querySelectorAll('.situation .button')].map(
	(e) => e.closest('li').getBoundingClientRect().bottom - e.getBoundingClientRect().bottom))`

// Promise: with nothing ringing, Now sorts three attacks in which we must act from five in which we
// wait. No button touches the rule below its row, and only a table repeats the heading. A
// telephone's header is small. The brief of the day has the first five attacks on one sheet.
func TestBusyDesk(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 3, Nodes: 1, Suite: hotline.Suite3})
	ask := func(from hotline.Party, to, title string) string {
		return b.send(from, to, "inquire", "--to", to, "--request", "stop", "--precedence", "IMMEDIATE", "--title", title,
			"--question", "Please stop it.")
	}
	b.warn("XB,XC", "health", "ddos", "Flood on the patient portals of two states", "198.51.100.21")
	b.send("XB", "XA", "reply", ask("XA", "XB", "Password guessing at the water works"), "--outcome", "stop=refused",
		"--ground", "needs-legal-request")
	b.send("XA", "XC", "reply", ask("XC", "XA", "Scans of the railway's signal boxes"), "--outcome", "stop=done")
	ask("XB", "XA", "Ransomware spreads in a regional hospital")
	reported := b.acknowledged("XA", b.hotline("XC-O1", "send", "third-party-report", "--to", "XA", "--concerned", "XB", "--nature", "attack",
		"--category", "other", "--relation", "origin", "--state", "ongoing", "--title", "Hosts in XB probe your power grid"))
	p := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{})
	for _, l := range codebook.Languages {
		p.must(p.Goto(p.origin() + "/print/hotline?in=" + string(l)))
		p.see("#attacks .live:nth-of-type(5)")
		p.briefFitsOneSheet("five-attacks-report-" + string(l))
	}

	b.acknowledged("XC", b.hotline("XA-L1", "send", "text", "--to", "XC", "--case", reported,
		"--text", "We no longer see the harmful traffic."))
	ask("XA", "XC", "Flood on the tax office's portal")
	b.send("XC", "XA", "reply", ask("XA", "XC", "A control server for a banking trojan"), "--disposition", "interim",
		"--text", "We are working on it.")
	ask("XA", "XB", "Phishing of the port authority's staff")
	ask("XA", "XB", "Probes of the power grid's gateways")
	p.must(p.Goto(p.origin()))
	for _, l := range []codebook.Language{codebook.Arabic, codebook.English} {
		p.read(l)
		for _, width := range []int{390, 1366} {
			p.must(p.Size(width, 768))
			p.open("/")
			p.see(silent + " #our-turn .situations > li:nth-child(3):last-child")
			p.see("#their-turn .situations > li:nth-child(5):last-child")
			if gap := eval[float64](p, leastGapBelowButtons); gap < 10 {
				t.Errorf("in %s and at a width of %d, a button ends %v pixels above the next row", l, width, gap)
			}
			p.gone(fmt.Sprintf(`#our-turn .situation > :not(.states):has-text(%q)`, codebook.Open(l).Text("console.move-ours")))
			if header := eval[float64](p, `document.getElementById('main').offsetTop`); header > 87 {
				t.Errorf("in %s and at a width of %d, the header takes %v pixels", l, width, header)
			}
			p.picture(fmt.Sprintf("busy-desk-%s-%d", l, width))
		}
		p.open("/shift")
		p.picture(fmt.Sprintf("busy-desk-shift-%s", l))
	}
	p.open("/")
	p.inspect("busy-desk")
}

// Promise: after RED words were read, and typed into every field, the browser's profile has none of
// them. The headless shell keeps no history or sessions, so this takes the whole browser.
func (b *bed) profileKeepsNothing(t *testing.T) {
	program, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip(err)
	}
	const secret = "Quixotry"
	id := b.send("XA", "XB", "inquire", "--to", "XB", "--tlp", "RED", "--title", secret+"Title", "--question", secret+"Question")
	profile, path := t.TempDir(), "/case/hotline/XA/"+id
	p := b.enter(t, "XB-O1", b.console("XB-O1"), browser.Look{Profile: profile, Program: program})
	typeEverywhere := func(word string) {
		p.must(p.Eval(`document.querySelectorAll('details').forEach((e) => { e.open = true; })`, nil))
		const fields = `:is(textarea, input:is(:not([type]), [type=text], [type=search]))`
		for n := range eval[int](p, `document.querySelectorAll('`+fields+`').length`) {
			if eval[bool](p, fmt.Sprintf(`((e) => (e?.focus(), document.activeElement === e))(document.querySelectorAll('%s')[%d])`, fields, n)) {
				p.must(p.Type(secret + word))
			}
		}
	}
	for _, place := range []string{"/write/hotline/inquiry", "/state/hotline/XA", "/shift", path} {
		p.open(place)
		typeEverywhere("Typed")
	}
	p.see(`h1:has-text("` + secret + `Title")`)
	if title := eval[string](p, "document.title"); !strings.Contains(title, "XB-O1 · XB") {
		t.Errorf("the tab's title is %q", title)
	}
	p.click("#search")
	p.press("Control+a")
	p.must(p.Type(secret + "Question"))
	p.press("Enter")
	p.see(".matches mark")
	p.must(p.Goto(p.origin() + "/print" + strings.TrimPrefix(path, "/case")))
	typeEverywhere("Summary")
	p.click("#typed button")
	p.see(`body:has-text("` + secret + `Summary")`)
	p.must(p.Goto(p.origin() + path))
	typeEverywhere("Unsent")
	p.must(p.Close())

	wide := strings.Join(strings.Split(secret, ""), "\x00") // as UTF-16
	visited := false
	p.must(filepath.WalkDir(profile, func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(name)
		visited = visited || bytes.Contains(data, []byte(path))
		if bytes.Contains(data, []byte(secret)) || bytes.Contains(data, []byte(wide)) {
			t.Errorf("RED words are in %s", name)
		}
		return err
	}))
	if !visited {
		t.Error("the profile does not even hold the addresses, so it shows nothing")
	}
}
