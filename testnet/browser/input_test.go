package browser_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// useFirstControl ticks or types into the first field of a view that an officer can use, or else
// into the search box. It leaves a function inputStays, which reports whether that input is there.
const useFirstControl = `(() => {
	document.querySelectorAll('main details:not(.thread *)').forEach((e) => { e.open = true; });
	const controls = [...document.querySelectorAll('main :is(textarea, input:is(:not([type]), [type=text], [type=checkbox]))')];
	const e = controls.find((x) => x.checkVisibility() && !x.disabled && !x.checked) ?? document.getElementById('search');
	e.focus();
	if (e.type === 'checkbox') e.click();
	else document.execCommand('insertText', false, 'Half a word');
	const { value, checked } = e;
	window.inputStays = () => e.isConnected && e.value === value && e.checked === checked;
	return e.name || e.id;
})()`

// isInWindow reports whether the beginning of an element is in the window.
const isInWindow = `[...document.querySelectorAll(%q)].some((e) => {
	const r = e.getBoundingClientRect();
	return r.height > 0 && r.top > -1 && r.top + 20 < innerHeight;
})`

// floodOn has XA ask XB and XC to stop a flood. It returns the requests by their addressees.
func (b *bed) floodOn() map[string]string {
	b.Helper()
	var log strings.Builder
	log.WriteString("timestamp,protocol,src_ip,src_port,dst_ip,dst_port\n")
	for party, network := range map[string]string{"XB": "203.0.113", "XC": "192.0.2"} {
		b.holds(b.Party("XA"), b.hotline(party+"-O1", "networks", "send", b.writeFile(network+".0/24\n"), "--to", "XA"))
		for n := range 20 {
			fmt.Fprintf(&log, "%s,tcp,%s.7,%d,198.51.100.80,443\n", time.Now().UTC().Format(time.RFC3339), network, 2000+n)
		}
	}
	draft := b.hotline("XA-O1", "inquire", "--by-state", "--victim", "198.51.100.80", "--min-count", "2", "--precedence", "IMMEDIATE",
		"--request", "stop", "--question", "Please stop it.", "--observations", b.writeFile(log.String()), "--releaser", "XA-R1")
	b.output("XA-R1", "release", draft, "--yes")
	requests := map[string]string{}
	for _, party := range []string{"XB", "XC"} {
		requests[party] = b.acknowledged(party, b.awaitFirst(party, "inquiry"))
	}
	return requests
}

// Promise: a FLASH appears on every view of the desk while a field or a box is in use, and the
// input stays. On Now a tick stays with its state, also when the flood moves to another section.
func TestFlashAppearsWhileTyping(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 3, Nodes: 1, Territory: network.SampleTerritory, Sensor: true, Suite: hotline.Suite3})
	requests := b.floodOn()
	b.reportHits("ET SCAN Potential SSH Scan OUTBOUND", "192.0.2.1", 2)
	p := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{Width: 1280, Height: 500})

	p.click(`#their-turn input[name=state][value^="XB/"]`)
	b.send("XC", "XA", "reply", requests["XC"], "--outcome", "stop=refused", "--ground", "law-forbids")
	p.see(`#our-turn .states input[value^="XB/"]:checked`)
	p.see(`#our-turn .states input[value^="XC/"]:not(:checked)`)

	isForm := func(path string) bool { return strings.HasPrefix(path, "/write/") }
	paths := p.walk("/", func(path string) bool { return !isForm(path) })
	for _, path := range append(paths, "/report", "/write/hotline/inquiry", "/search?q=stop") {
		p.open(path)
		p.see(silent)
		control := eval[string](p, useFirstControl)
		t.Logf("%s: %s", path, control)
		flash := b.hotline("XB-L1", "send", "text", "--to", "XA", "--precedence", "FLASH", "--text", "Power stations are under attack.")
		// It appears as a card, as a bar, or as a message of the conversation.
		signs := `#view[data-alarm="` + flash + `"] :is(.alarm.danger, .toast.waits.bad, #m-` + flash[:12] + `)`
		p.see(signs)
		p.see(`#view:not([aria-busy])`)
		if !eval[bool](p, fmt.Sprintf(isInWindow, signs)) {
			t.Errorf("%s: the FLASH is outside the window", path)
		}
		if !eval[bool](p, "inputStays()") {
			t.Errorf("%s: the input in %q is lost", path, control)
		}
		b.hotline("XA-L1", "ack", flash)
		p.see(silent)
	}
	p.sound()
}

// Promise: an edited handover says when it lacks news, also after a reload, and the officer can get
// the new proposal.
func TestEditedHandoverSaysThatItLacksNews(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	p := b.enter(t, "XA-L1", b.console("XA-L1"), browser.Look{Width: 1280, Height: 800})
	const notice, box = `[data-proposal]:not([hidden])`, `#text-hotline`
	textHas := func(words string) bool {
		return eval[bool](p, fmt.Sprintf(`document.querySelector(%q).value.includes(%q)`, box, words))
	}
	p.open("/shift")
	p.see(`[data-proposal][hidden] ~ .field ` + box)
	p.click(box)
	eval[bool](p, `document.execCommand('insertText', false, 'My own line.')`)
	p.gone(notice)

	b.hotline("XB-L1", "send", "text", "--to", "XA", "--precedence", "ROUTINE", "--text", "Our number changes.")
	p.see(notice)
	p.open("/shift")
	p.see(notice)
	if !textHas("My own line.") {
		t.Error("the edited text is lost")
	}
	p.click(`[data-afresh]`)
	p.gone(notice)
	if textHas("My own line.") || !textHas("Our number changes.") {
		t.Error("the box does not hold the new proposal")
	}
	p.sound()
}

// Promise: after an alarm has taken the officer from a form, one link leads back to it, with what
// was typed and ticked. That holds also for a form that the console does not store.
func TestWayBackFromAnAlarm(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Sensor: true, Suite: hotline.Suite3})
	b.reportHits("ET SCAN Potential SSH Scan OUTBOUND", "192.0.2.1", 2)
	p := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{Width: 1280, Height: 800})
	const wayBack, question, tick = `#way-back:not([hidden]) a`, `#form textarea[name=question]`, `#triage tbody input`
	flash := func() string {
		return b.hotline("XB-L1", "send", "text", "--to", "XA", "--precedence", "FLASH", "--text", "Power stations are under attack.")
	}
	goBack := func(alarm string) {
		p.see(rings)
		b.hotline("XA-L1", "ack", alarm)
		p.see(silent)
		p.click(`#nav-cases`)
		p.see(`.view-cases`)
		p.click(wayBack)
		p.gone(wayBack)
	}

	// The officer has come back to a stored form, and not typed since. So the alarm opens Now.
	p.open("/write/hotline/inquiry")
	p.write(question, "Half a question")
	p.see(question + `:has-text("Half a question")`)
	p.open("/write/hotline/inquiry")
	goBack(flash())
	p.see(question + `:has-text("Half a question")`)

	// The officer is ticking boxes, and follows the notice of the alarm.
	p.open("/hits")
	p.click(tick)
	alarm := flash()
	p.click(`.toast.waits a`)
	goBack(alarm)
	p.see(tick + `:checked`)
	p.sound()
}

// Promise: a screen reader hears each new FLASH wherever the focus is, also the second of two that
// read alike. The live region is there before its words, or they would not be spoken.
func TestScreenReaderHearsEachFlash(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	p := b.enter(t, "XA-L1", b.console("XA-L1"), browser.Look{Width: 1280, Height: 800})
	p.write(`#search`, "half a word")
	eval[bool](p, `(() => {
		let count = 0;
		const observer = new MutationObserver((changes) => {
			count += changes.filter((c) => [...c.addedNodes].some((e) => e.textContent.includes('FLASH'))).length;
			document.body.dataset.heard = count;
		});
		for (const region of document.querySelectorAll('[role=alert]')) {
			if (region.checkVisibility()) observer.observe(region, { childList: true, subtree: true });
		}
		return true;
	})()`)
	for _, count := range []string{"1", "2"} {
		b.hotline("XB-L1", "send", "text", "--to", "XA", "--precedence", "FLASH", "--text", "Attack "+count+".")
		p.see(`body[data-heard="` + count + `"] #search:focus`)
	}
	p.sound()
}
