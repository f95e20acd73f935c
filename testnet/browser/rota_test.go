package browser_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

var rotaRelease = flag.String("rota.release", "", "folder with testnet and hotline-audit of a release, for TestRota")

// Promise: from Shift, a first rota takes at most ten actions, and tonight's cover at most six. The
// next FLASH pages the stand-in first.
func TestRota(t *testing.T) {
	o := network.Options{Parties: 2, Nodes: 1, Suite: hotline.Suite3}
	if *rotaRelease != "" {
		o.Program = []string{filepath.Join(*rotaRelease, "testnet"), "node"}
	}
	b := newBedOf(t, o)
	atShift := func(a *attempt) *user { // Each of a task's two runs has a party of its own.
		u := a.desk(map[bool]string{false: "XB-A1", true: "XA-A1"}[a.keyboard])
		u.open("/shift")
		u.activate(`main a[href^="/rota/"]`)
		return u
	}
	// At about noon in this zone, no watch ends during the test.
	zone := fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12)
	b.task(t, effort{actions: 10, screens: 4}, func(a *attempt) {
		u := atShift(a)
		u.picture("rota-none")
		u.activate("#turns")
		u.activate(`[name=hours][value="12"]`)
		u.see("#rota-zone:valid") // proposed by the browser
		u.must(u.Eval(`document.getElementById('rota-zone').value = ''`, nil))
		u.fill("#rota-zone", zone)
		u.picture("rota-first-form")
		u.activate("#preview")
		u.picture("rota-first-review")
		u.activate("#act")
		u.see(`#on-call:has-text("-L1")`)
	})
	b.task(t, effort{actions: 6, screens: 4}, func(a *attempt) {
		u := atShift(a)
		u.activate(`.calendar [aria-current] .watch:first-of-type a`)
		u.activate(`[name=by][value$="-L2"]`)
		u.activate("#preview")
		u.activate("#act")
		u.see(`#on-call:has-text("-L2")`)
		u.see(`.calendar [aria-current] .covered`)
	})
	b.flash(t, "An attack during the cover.")
	if paged := b.firstPaged(t); !slices.Equal(paged, []string{"XB-L2"}) {
		t.Errorf("the first rung pages %v, want only the stand-in", paged)
	}
	t.Run("Views", b.rotaViews)
	t.Run("Files", func(t *testing.T) { b.filesAfterACover(t, zone) })
	if *rotaRelease != "" {
		export := filepath.Join(t.TempDir(), "export")
		b.output("XB-U1", "export", export)
		out, err := exec.Command(filepath.Join(*rotaRelease, "hotline-audit"), "replay", export).CombinedOutput()
		if err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	}
}

// firstPaged returns the officers of the next page for an acknowledgement.
func (b *bed) firstPaged(t *testing.T) []string {
	for limit := time.After(2 * time.Minute); ; {
		select {
		case raw := <-b.pages:
			var page struct {
				Duty    string
				Targets []string
			}
			if json.Unmarshal(raw, &page) == nil && page.Duty == "acknowledge" {
				return page.Targets
			}
		case <-limit:
			t.Fatal("nobody is paged")
		}
	}
}

// Promise: the rota's pages fit each window and meet WCAG 2.2 AA. Leaving a review keeps the form.
func (b *bed) rotaViews(t *testing.T) {
	const calendar = "/rota/hotline"
	liaison := b.enter(t, "XB-L2", b.console("XB-L2"), browser.Look{})
	liaison.see(rings)
	liaison.acknowledge()
	p := b.enter(t, "XB-A1", b.console("XB-A1"), browser.Look{})
	p.see(silent)
	p.open(calendar + "/table")
	day := time.Now().AddDate(0, 0, 90).Format(time.DateOnly)
	p.write("#rota-table", "Duty on "+day+"\nDay;On call;On leave\n"+day+";L1 O1;L2")
	p.click("#preview")
	p.click(`label:has-text("On call") [name=column]`)
	p.click("#preview")
	p.see(`#handover[aria-invalid="true"]`)
	faults, err := p.Faults() // The browser logs the status of each of the two questions.
	p.must(err)
	if len(faults) != 2 || strings.Count(strings.Join(faults, ""), "status of 422") != 2 {
		t.Errorf("the browser logs %q", faults)
	}
	p.inspect("rota-table-questions")
	p.must(p.Eval(`document.getElementById('handover').value = '08:00'`, nil))
	p.click("#preview")
	p.see(`.differences b:has-text("XB-O1"):not(:has-text("XB-L2"))`)
	p.signSlowly()
	p.see(`[data-code="has-unplanned"]`)
	p.click(`.calendar [aria-current] .watch:first-of-type a`)
	p.click(`[name=by][value="XB-L1"]`)
	p.click("#preview")
	p.see("#act")
	review := eval[string](p, "location.pathname")
	p.click("#back")
	p.see(`[name=by][value="XB-L1"]:checked`)
	p.looks([]string{calendar + "?skip=10", calendar + "/cover", calendar + "/turns", calendar + "/table", review})
	for _, name := range []string{"XA-A1", "XA-L1"} {
		p := b.enter(t, name, b.console(name), browser.Look{})
		p.open(calendar)
		p.inspect("rota-" + name)
		if *screens == "" {
			continue
		}
		p.must(p.Print(filepath.Join(*screens, "rota.pdf")))
		for _, l := range []codebook.Language{codebook.English, codebook.Arabic} {
			p.read(l)
			p.open(calendar)
			for _, width := range []int{390, 1366} {
				p.must(p.Size(width, 768))
				p.picture(fmt.Sprintf("rota-%s-%s-%d", name, l, width))
			}
		}
	}
}

// signSlowly holds the answer to a signature back until the signed review has been fetched again.
// One click must not lead to the page for a second one.
func (p *page) signSlowly() {
	p.see("#act")
	p.must(p.Eval(`{
		const fetchNow = window.fetch;
		let signed = false;
		window.fetch = async (url, options) => {
			const answer = await fetchNow(url, options);
			if (!options) {
				signed ||= (await answer.clone().text()).includes('id="outcome"');
				return answer;
			}
			new BroadcastChannel('hotline').postMessage('change');
			await new Promise((done) => document.addEventListener('view', () => signed && done()));
			window.toldTwice = Boolean(document.getElementById('outcome'));
			window.fetch = fetchNow;
			return answer;
		};
		null;
	}`, nil))
	p.click("#act")
	p.see(".calendar")
	if eval[bool](p, "window.toldTwice") {
		p.t.Error("after one click, the page says that this is signed already")
	}
}

// oldLadderFile has XB-L1 on call by day and XB-L2 by night.
const oldLadderFile = `party = "XB"
channels.pager.type = "webhook"
officer = [{name = "XB-L1", channels = ["pager"]}, {name = "XB-L2", channels = ["pager"]},
  {name = "XB-O1", channels = ["pager"]}, {name = "XB-A1", channels = ["pager"]}]
owing = [{permille = 500, office = "desk", targets = ["XB-O1"]}, {permille = 1000, office = "director", targets = ["XB-A1"]}]
receiving = [{permille = 0, office = "desk", targets = ["desk"]}, {permille = 1000, office = "director", targets = ["XB-A1"]}]
[[rota]]
name = "desk"
zone = %q
shift = [{days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"], from = "08:00", until = "20:00", officers = ["XB-L1"]},
  {days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"], from = "20:00", until = "08:00", officers = ["XB-L2"]}]
`

// Promise: a file with a later from keeps tonight's cover, and an old file says that it undoes it.
func (b *bed) filesAfterACover(t *testing.T, zone string) {
	run := func(verb, head string, options ...string) string {
		path := filepath.Join(t.TempDir(), "ladder.toml")
		if err := os.WriteFile(path, []byte(head+fmt.Sprintf(oldLadderFile, zone)), 0o600); err != nil {
			t.Fatal(err)
		}
		args := append([]string{"--home", b.officer("XB-A1").Home, "ladder", verb, path}, options...)
		out, err := exec.Command(b.program, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", verb, err, out)
		}
		return string(out)
	}
	const undone = "XB-L1 instead of XB-L2"
	later := "from = " + time.Now().AddDate(0, 1, 0).Format(time.DateOnly) + "T00:00:00Z\n"
	for _, verb := range []string{"check", "show", "submit"} {
		if out := run(verb, later); strings.Contains(out, undone) {
			t.Errorf("next month's file changes tonight:\n%s", out)
		}
	}
	if out := run("submit", "", "--yes"); strings.Count(out, undone) != 1 || !strings.Contains(out, "are dropped") ||
		!strings.Contains(out, "A COVER") {
		t.Errorf("the old file does not say what it undoes:\n%s", out)
	}
}
