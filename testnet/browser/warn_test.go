package browser_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// sendNetworks tells XA which targets are in XB.
func (b *bed) sendNetworks(t *testing.T) {
	list := filepath.Join(t.TempDir(), "networks.txt")
	if err := os.WriteFile(list, []byte("100.20.0.0/16\n192.0.2.128/25\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.holds(b.Party("XA"), b.hotline("XB-O1", "networks", "send", list, "--to", "XA"))
}

// warningTasks runs the tasks of an operator of XA. In the first two, a releaser sends the alert.
func (b *bed) warningTasks(t *testing.T) {
	t.Run("FromHit", func(t *testing.T) { b.task(t, effort{actions: 11, screens: 5}, warnFromHit) })
	t.Run("WithoutHit", func(t *testing.T) { b.task(t, effort{actions: 15, screens: 5}, warnWithoutHit) })
	t.Run("UnknownLog", func(t *testing.T) { b.task(t, effort{actions: 15, screens: 6}, warnFromUnknownLog) })
	t.Run("Attacked", func(t *testing.T) { b.task(t, effort{actions: 5, screens: 4}, reportAttackOnUs) })
	t.Run("ControlServer", func(t *testing.T) { b.task(t, effort{actions: 6, screens: 5}, askAboutControlServer) })
	t.Run("Pasted", func(t *testing.T) { b.task(t, effort{actions: 5, screens: 3}, correctPastedCells) })
	t.Run("Fields", func(t *testing.T) { b.task(t, effort{actions: 9, screens: 3}, assignPastedFields) })
	t.Run("Zone", b.keepChosenZone)
	t.Run("Laptop", b.warnOnLaptop)
	t.Run("Triage", func(t *testing.T) { b.task(t, effort{actions: 6, screens: 2}, dismissScans) })
	t.Run("Form", func(t *testing.T) { b.task(t, effort{actions: 8, screens: 5}, signGenericForm) })
}

// reportHits puts a hit from each of some addresses of XA into its triage queue.
func (b *bed) reportHits(rule, target string, count int) {
	b.Helper()
	var lines strings.Builder
	for n := range count {
		fmt.Fprintf(&lines, `{"timestamp":%q,"event_type":"alert","src_ip":"198.51.100.%d","src_port":51877,`+
			`"dest_ip":%q,"dest_port":443,"proto":"TCP","alert":{"signature":%q}}`+"\n",
			time.Now().UTC().Format("2006-01-02T15:04:05.000000-0700"), 77+n, target, rule)
	}
	file := filepath.Join(b.TempDir(), "eve.json")
	if err := os.WriteFile(file, []byte(lines.String()), 0o600); err != nil {
		b.Fatal(err)
	}
	b.hotline("XA-O1", "detect", "--from", "suricata", file)
}

// Promise: a hit becomes a released FLASH with the officer's words, for the state that lists its
// target, and nothing is typed again.
func warnFromHit(a *attempt) {
	a.bed.reportHits("ET EXPLOIT <b>portal</b> "+a.Name(), "100.20.0.60", 1)
	operator := a.desk("XA-O1")
	operator.activate(`li:has-text("<b>portal</b>") a[href^="/report/"]`)
	operator.activate("#begin-alert[data-proposed]")
	operator.see(`[name=to][value=XB]:checked`)
	operator.fill("#f-text", "A hijacked server of ours attacks your hospital portal.")
	operator.finishWarning("100.20.0.60:443")
}

// Promise: pasted addresses do as well as a hit. A target that no list has goes to the state only
// when the officer says that it is theirs.
func warnWithoutHit(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", "198.51.100[.]9:4000 => 100.30.0[.]7:22")
	operator.see("#who-attacks")
	operator.activate("#q-act #begin-alert")
	operator.fill("#f-text", "Password guessing, by "+a.Name())
	operator.activate(`[name=target][value="100.30.0.7"]`)
	operator.finishWarning("100.30.0.7:22")
}

// Promise: when we are attacked, a pasted line becomes a request to stop, and nothing else is
// typed.
func reportAttackOnUs(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", time.Now().UTC().Format(time.RFC3339)+
		" fw kernel: DROP IN=eth0 OUT= SRC=100.20.0.9 DST=198.51.100.23 PROTO=TCP SPT=50731 DPT=22 SYN")
	operator.see(`#who-attacks:has-text("from 100.20.0.9 in the networks of XB on 198.51.100.23 in our networks")`)
	operator.picture("door")
	operator.finishRequest(a.bed, "100.20.0.9:50731")
}

// Promise: the call of an infected computer costs one question more, and accuses the server.
func askAboutControlServer(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", time.Now().UTC().Format("01/02/2006-15:04:05.000000")+"  [**] [1:9000417:2] LOCAL implant [**] "+
		"[Classification: Malware Command and Control Activity Detected] [Priority: 1] {TCP} 198.51.100.23:50731 -> 100.20.0.88:443")
	operator.see("#q-ends")
	operator.picture("door-asks")
	operator.accessible("the question about the ends")
	operator.activate("#ends-control")
	operator.see(`#who-attacks:has-text("from 100.20.0.88")`)
	operator.picture("door-turned")
	operator.finishRequest(a.bed, "100.20.0.88:443")
}

// finishRequest takes the door's proposal, signs the draft, and withdraws it.
func (u *user) finishRequest(b *bed, source string) {
	u.activate("#begin-inquiry[data-proposed]")
	u.see(`[name=request][value=stop]:checked`)
	u.picture("request")
	u.activate("#act")
	u.see(`.reading:has-text("Please stop the traffic") .traffic td:nth-child(2):has-text("` + source + `")`)
	u.activate(`form[action^="/sheet/"] #act`)
	u.see("#withdraw")
	action, err := u.Attribute("#withdraw form", "action")
	u.must(err)
	u.open("/") // the screen of a withdrawn draft cannot renew itself
	b.hotline("XA-O1", "withdraw", path.Base(action))
}

// Promise: a log of an unknown format with a likely reading costs one action more than a known one.
func warnFromUnknownLog(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", time.Now().UTC().Format(time.RFC3339)+",deny,100.30.0.8,198.51.100.10,22,40112,wan")
	operator.see(`.sample.proposed .source:has-text("198.51.100.10")`)
	operator.picture("likely")
	operator.activate("#rows-confirm")
	operator.gone("#rows-question")
	operator.activate("#begin-alert")
	operator.fill("#f-text", "Password guessing, by "+a.Name())
	operator.activate(`[name=target][value="100.30.0.8"]`)
	operator.finishWarning("100.30.0.8:22")
}

// Promise: cells from a spreadsheet keep their tabs, and are corrected in the table below them.
func correctPastedCells(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", "")
	eval[bool](operator.page, `document.execCommand('insertText', false, 'Time\tSource\tTarget\tPort\n' +
		'2026-01-31 12:00:00\t100.30.0.7\t198.51.100.9\t\n2026-01-31 12:05:00\t198.51.100.9\t100.30.0.8\t22')`)
	operator.see(`#pasted mark:has-text("2026-01-31 12:00:00")`)
	operator.picture("pasted")
	operator.accessible("pasted rows")
	operator.activate(`#pasted tr:first-child button:text("Swap")`)
	operator.activate(`#pasted tr:nth-child(2) button:text("Drop")`)
	operator.gone(`#pasted :text("100.30.0.8")`)
	operator.reach("#rows-zone")
	operator.press("ArrowDown") // the first offset
	operator.see(`#pasted tr:has-text("2026-02-01 00:00:00"):has([id$=source]:has-text("198.51.100.9"))`)
	if text := eval[string](operator.page, `document.getElementById('f-observation').value`); strings.Count(text, "\t") != 9 ||
		!strings.HasSuffix(text, "\n#! zone -12:00") {
		a.Errorf("the field holds %q", text)
	}
	operator.activate(`[name=do][value=clear]`)
	operator.gone("#pasted")
}

// Promise: the next form has the zone that was chosen for a pasted text, even if the cursor was in
// that text when the table changed.
func (b *bed) keepChosenZone(t *testing.T) {
	p := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{Width: 1280, Height: 800})
	p.open("/report")
	p.write("#f-observation", "2026-01-31 12:00:00 SRC=198.51.100.9 DST=100.30.0.7 PROTO=TCP SPT=51877 DPT=502")
	p.see("#rows-zone")
	eval[bool](p, `(document.getElementById('rows-zone').value = '+05:00',
		document.getElementById('rows-zone').dispatchEvent(new Event('input', { bubbles: true })))`)
	p.see(`#pasted tr:has-text("07:00:00")`)
	p.click("#begin-alert")
	p.see("#f-text")
	if text := eval[string](p, `document.getElementById('f-observation').value`); !strings.HasSuffix(text, "\n#! zone +05:00") {
		t.Errorf("the warning has the text %q", text)
	}
	p.click(`[name=do][value=clear]`)
	p.gone("#pasted")
}

// Promise: the officer points at the values of an unknown format, and sees the row that they give.
func assignPastedFields(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.fill("#f-observation", "2026-01-31T12:00:00Z,deny,100.30.0.7,192.0.2.9,wan,bad.example")
	operator.see("#rows-question")
	operator.activate(`.sample summary:has-text("192.0.2.9")`)
	operator.picture("fields")
	operator.accessible("fields")
	operator.activate(`.sample details[open] button:text("Source (attacker)")`)
	operator.see(`.sample .source:has-text("192.0.2.9")`)
	operator.activate(`.sample summary:has-text("100.30.0.7")`)
	operator.activate(`.sample details[open] button:text("Target (victim)")`)
	operator.see(`#pasted tr:has-text("100.30.0.7"):has([id$=source]:has-text("192.0.2.9"))`)
	operator.activate(`[name=rows-indicator][value="bad.example"]`)
	operator.see(`#rows-names:has([name=rows-ticked])`)
	operator.picture("marked")
	operator.activate(`[name=do][value=clear]`)
	operator.gone("#pasted")
}

// Promise: the question that an old event raises is in sight, and so is the sign button, at both
// ends of the form on a small screen.
func (b *bed) warnOnLaptop(t *testing.T) {
	p := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{Width: 1280, Height: 600})
	p.open("/warn")
	p.write("#f-observation", "2026-01-31T12:00:00Z 198.51.100.9 -> 100.20.0.7:22")
	p.see(`.missing [href="#q-state"]`)
	p.click(`[name=state][value=ended]`)
	p.click(`[name=status][value=EXERCISE]`)
	for n := range network.DemoQuestions() {
		p.click(fmt.Sprintf("#answer-%d-yes", n))
	}
	p.see(`#sign:has-text("EXERCISE")`)
	p.open("/warn")
	for _, width := range widths {
		p.must(p.Size(width, 600))
		if !eval[bool](p, `['seen', 'topic-handling'].every((id) => {
			document.getElementById(id).scrollIntoView();
			const r = document.getElementById('sign').getBoundingClientRect();
			return document.elementFromPoint(r.x + r.width / 2, r.bottom - 2)?.id === 'sign';
		})`) {
			t.Errorf("at a width of %d the sign button leaves the screen", width)
		}
	}
	p.click("#left-open button")
	p.see(`[name=status][value=ACTUAL]:checked`)
}

// finishWarning answers the questions and signs. The releaser sends the alert, and XB reads target.
func (u *user) finishWarning(target string) {
	a := u.attempt
	u.activate(`[name=precedence][value=FLASH]`)
	for n := range network.DemoQuestions() {
		u.activate(fmt.Sprintf("#answer-%d-yes", n))
	}
	u.see(`#outlook:has(#sign):has-text("FLASH"):has-text("` + target + `"):has-text("our group sends this assessment to XB")`)
	u.picture("warn")
	u.activate("#sign")
	u.see(`#view[data-path^="/case/"]`)

	releaser := a.desk("XA-R1")
	releaser.activate(`main a[href^="/release/"]`)
	releaser.see(".signing")
	for _, width := range widths {
		releaser.must(releaser.Size(width, 800))
		if !eval[bool](releaser.page, `(scrollTo(0, 0), document.getElementById('act').getBoundingClientRect().bottom <= innerHeight)`) {
			releaser.t.Errorf("at a width of %d the releaser's button is below the screen", width)
		}
		releaser.picture(fmt.Sprint("release-", width))
	}
	releaser.activate(`form[action^="/sheet/"] #act`)

	liaison := a.desk("XB-L1")
	liaison.see("main >> text=" + target)
	liaison.acknowledge()
	liaison.see(silent)
}

// Promise: an operator filters the hits and dismisses all matches at once. The others stay, and a
// colleague sees the same.
func dismissScans(a *attempt) {
	scan, other := "SCAN "+a.Name(), "TROJAN "+a.Name()
	a.bed.reportHits(scan, "100.40.0.1", 12)
	a.bed.reportHits(other, "100.41.0.1", 1)
	operator := a.desk("XA-O1")
	operator.activate("#nav-hits")
	operator.fill("#filter", "100.40.0.0/24")
	operator.activate(`form:has(#filter) button`)
	operator.gone("text=" + other)
	operator.activate("#select-all")
	operator.see(`#selected:text-is("12")`)
	operator.picture("hits")
	operator.activate("#dismiss")
	operator.activate(`#act[value=dismiss]`)
	operator.see("text=Dismissed for all officers: 12")

	colleague := a.desk("XA-R1")
	colleague.open("/hits")
	colleague.see("text=" + other)
	colleague.gone("text=" + scan)
	a.bed.hotline("XA-R1", "triage", "dismiss", "--match", "trojan", "--yes")
}

// Promise: every kind of statement has a form under More, and a live update keeps the focus.
func signGenericForm(a *attempt) {
	operator := a.desk("XA-O1")
	operator.activate("#nav-more")
	const link = `main a[href="/write/hotline/detection"]`
	operator.reach(link)
	operator.renew()
	operator.see(link + ":focus")
	operator.activate(link)
	operator.activate(`a[href="/write/hotline/detection?about="]`)
	operator.fill("#f-text", "A control network answers strangers.")
	operator.activate(`[name=status][value=TEST]`)
	operator.see(`#shown:has-text("TEST"):has-text("answers strangers")`)
	operator.activate("#act")
	operator.activate(`form[action^="/sheet/"] #act`)
	operator.gone(`form[action^="/sheet/"]`)
}
