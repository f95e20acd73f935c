package browser_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

const (
	hostileText = `</q><script>alert(1)</script><img src=x onerror=alert(1)> ✓ XA 00:00`
	ultimatum   = "or we will take countermeasures."
	arabicText  = "رصدنا الحركة من 2001:db8:a::/48 ومن 198.51.100[.]45 ونطلب وقفها فورا."
)

// quarrel plays a case of more than 30 statements among three states, with a correction, a dispute
// and an ultimatum. It returns the id of the case.
func (b *bed) quarrel(t *testing.T) string {
	id := b.hotline("XA-O1", "detect", "--text", "A server of ours attacks hospitals.", "--precedence", "FLASH")
	b.hotline("XA-O1", "assess", id, "--verdict", "notifiable", "--notify", "XB,XC", "--nature", "attack",
		"--category", "critical-infrastructure", "--relation", "origin", "--state", "ongoing",
		"--title", "Flood on <b>hospitals</b>", "--answer", strings.Repeat(",yes", len(network.DemoQuestions()))[1:],
		"--indicator", "198.51.100.77", "--indicator", "198.51.100.78")
	released := func(args ...string) string {
		draft := b.hotline("XA-O1", append(args, "--releaser", "XA-R1")...)
		b.hotline("XA-R1", "release", draft, "--yes")
		return draft
	}
	alert := released("send", "alert", id, "--text", "Block these sources.")
	b.holds(b.Party("XB"), alert)
	b.hotline("XB-L1", "ack", alert)
	b.hotline("XB-A1", "send", "dispute", alert, "--text", "The second address is a clinic of ours, and no attacker.")
	released("send", "supplement", alert, "--text", "One address was wrong.", "--wrong", "198.51.100.78")
	b.holds(b.Party("XC"), alert)
	in, err := strict.ID(id)
	if err != nil {
		t.Fatal(err)
	}
	texts := []string{hostileText, arabicText, strings.Repeat("W", 900), "We are investigating.",
		"Мы всё ещё видим этот трафик и просим прислать журналы за последние два часа.", "我们仍然看到该流量，请尽快处理。",
		strings.Repeat("Our providers have been told, and will report within the hour. ", 6)}
	for n := range 21 {
		from, to := []string{"XA-L1", "XB-L1", "XC-L1"}[n%3], []hotline.Party{"XA"}
		if n%3 == 0 {
			to = []hotline.Party{"XB", "XC"}
		}
		st, _, err := b.officer(from).Say(t.Context(), network.Letter{Kind: hotline.KindText, Precedence: hotline.Priority,
			To: to, Case: &hotline.CaseID{Party: "XA", ID: in}, Body: &hotline.Note{Text: texts[n%len(texts)]}})
		if err != nil {
			t.Fatal(err)
		}
		if b.holds(b.Party(to[0]), st.ID.String()); n < 3 {
			b.hotline(string(to[0])+"-L1", "ack", st.ID.String())
		}
	}
	b.holds(b.Party("XA"), b.hotline("XB-A1", "send", "consult", "--to", "XA", "--case", alert, "--tlp", "RED",
		"--precedence", "FLASH", "--text", "The traffic has gone on for three hours. Stop it by 06:00 UTC, "+ultimatum))
	return id
}

// Promise: one action gives the page of a case or of the night. In every language, its brief
// fills less than an A4 sheet and its record begins on a new one. It bears the strictest label,
// shows others' words as text, and leaves out nothing. The command writes the same page.
func TestReport(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 3, Nodes: 1, Suite: hotline.Suite3})
	id := b.quarrel(t)
	for name, path := range map[string]string{"Case": "/case/hotline/XA/" + id, "Night": "/shift"} {
		t.Run(name, func(t *testing.T) {
			b.task(t, effort{actions: 1, screens: 1}, func(a *attempt) {
				u := a.desk("XA-O1")
				u.open(path)
				u.activate(`a[href^="/print/"]`)
				u.must(u.FollowNewTab())
				u.checkReport()
				if a.keyboard {
					return
				}
				for _, l := range codebook.Languages {
					u.click(fmt.Sprintf(`nav a[href="?in=%s"][lang=%[1]s]`, l))
					u.see(fmt.Sprintf(`html[lang=%s] #label`, l))
					u.briefFitsOneSheet(fmt.Sprintf("report-%s-%s", strings.ToLower(name), l))
				}
			})
		})
	}
	t.Run("Desk", func(t *testing.T) {
		p := b.enter(t, "XA-L1", b.console("XA-L1"), browser.Look{})
		for _, path := range []string{"/cases", "/shift"} {
			p.open(path)
			p.see(`:is(.rows, .situations) .badge:text-is("DISPUTED by XB")`)
		}
		p.see(`textarea:has-text("DISPUTED by XB")`)
		p.looks([]string{"/case/hotline/XA/" + id})
	})
	t.Run("Command", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "report.html")
		b.output("XA-O1", "show", id, "--report", file)
		opened, err := b.Browser.Open("report", browser.Look{URL: "file://" + file, Width: 320, Height: 800})
		if err != nil {
			t.Fatal(err)
		}
		p := &page{Page: opened, t: t}
		p.checkReport()
		if list := eval[[]string](p, wide); len(list) > 0 {
			t.Errorf("the page is wider than a telephone: %s", strings.Join(list, "\n"))
		}
		p.accessible("report")
		p.sound()
	})
	t.Run("Stories", b.stories)
}

func (p *page) checkReport() {
	p.t.Helper()
	for selector, wanted := range map[string][]string{
		"#label":          {"TLP:RED"},
		"#record > thead": {"TLP:RED"},
		"main":            {"Flood on <b>hospitals</b>", ultimatum},
		"#marked":         {"DISPUTED by XB"},
		"#decide":         {"Acknowledge (XB) · call for consultations"},
		"#said":           {"Block these sources.", "a clinic of ours", "corrected later", "✓ XB", hostileText, strings.Repeat("W", 900)},
	} {
		got, err := p.Text(selector)
		p.must(err)
		for _, want := range wanted {
			if !strings.Contains(got, want) {
				p.t.Errorf("%s lacks %q:\n%s", selector, want, got)
			}
		}
	}
	if got, err := p.Text("main"); err != nil || strings.Contains(got, "RETRACTED") {
		p.t.Errorf("a warning that was only corrected is called retracted (%v):\n%s", err, got)
	}
	if eval[bool](p, `document.getElementById('left-out') !== null`) {
		p.t.Error("the report leaves something out")
	}
	if n := eval[int](p, `document.querySelectorAll('main script, main img, h1 b').length`); n > 0 {
		p.t.Errorf("%d elements came from another party's text", n)
	}
}

var pdfPage = regexp.MustCompile(`/Type\s*/Page\b`)

func (p *page) briefFitsOneSheet(name string) {
	p.t.Helper()
	if sheets := p.printBrief(name); sheets != 1 {
		p.t.Errorf("the brief of %s prints on %d sheets", name, sheets)
	}
}

// printBrief prints the page with its record and without, and returns the sheets of the brief. With
// -screens DIR it keeps the whole print and a picture.
func (p *page) printBrief(name string) int {
	p.t.Helper()
	dir := *screens
	if dir == "" {
		dir = p.t.TempDir()
	} else {
		p.must(p.Shot(filepath.Join(dir, name+".png")))
	}
	whole := p.printedSheets(filepath.Join(dir, name+".pdf"))
	p.must(p.Eval(`document.getElementById('record').hidden = true`, nil))
	brief := p.printedSheets(filepath.Join(p.t.TempDir(), "brief.pdf"))
	p.must(p.Eval(`document.getElementById('record').hidden = false`, nil))
	if whole <= brief {
		p.t.Errorf("%s prints on %d sheets, and its brief on %d", name, whole, brief)
	}
	return brief
}

func (p *page) printedSheets(path string) int {
	p.t.Helper()
	p.must(p.Print(path))
	printed, err := os.ReadFile(path)
	p.must(err)
	return len(pdfPage.FindAll(printed, -1))
}
