package browser_test

import (
	"bytes"
	"errors"
	"image"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/network"
)

const telephoneWidth, telephoneHeight = 390, 780

// Promise: two officers pair their telephones, try them, and lock their desks. A FLASH is then
// released in four taps and acknowledged in four, counting both uses of the passkey. The sender
// sees the officer's name, the desks are still locked, and the telephone keeps nothing.
func TestMobileDesk(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	site := b.setUpMobile("XB-L1")
	desk := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{})
	phone := b.pairTelephone(desk)
	desk.click(`form[action="/lock"] button`)
	desk.see(`#mobile-lock-hotline`)

	b.releaseFromTelephone(t, "A hijacked server of ours attacks your hospital portal.")
	desk.see(`#view[data-ring="flash"]`)
	phone.must(phone.Goto(site.Address + "/?language=ar"))
	phone.tap("#open")
	phone.see("#acknowledge")
	phone.inspectNarrow("mobile-read-ar")

	phone.must(phone.Goto(site.Address))
	phone.inspectNarrow("mobile-door")
	phone.countTaps()
	phone.tap("#open")
	phone.see(`article:has-text("hospital portal"):has-text("198.51.100.77")`)
	phone.inspectNarrow("mobile-read")
	phone.illustrateNarrow("telephone-read")
	phone.tap("#acknowledge")
	phone.see(`#notice:has-text("acknowledged")`)
	if taps := eval[int](phone, "taps"); taps > 4 {
		t.Errorf("%d taps", taps)
	}
	phone.inspectNarrow("mobile-done")
	phone.illustrateNarrow("telephone-done")
	if kept := eval[int](phone, `Promise.all([indexedDB.databases(), caches.keys(), navigator.serviceWorker.getRegistrations()])
		.then((all) => all.flat().length + localStorage.length + sessionStorage.length + document.cookie.length)`); kept != 0 {
		t.Errorf("the telephone keeps %d things", kept)
	}

	sender := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{})
	sender.open("/cases")
	sender.click(`main a[href^="/case/"]`)
	sender.see(`main:has-text("XB-L1")`)
	desk.see(silent + ` #mobile-lock-hotline`)
	desk.open("/mobile")
	desk.see(`.telephone a[href^="/statement/"]`)
	desk.inspect("mobile-desk")

	phone.must(phone.Goto(site.Address))
	phone.tap("#open")
	phone.inspectNarrow("mobile-attacks")
	phone.tap("#attacks button")
	phone.see(`#attack ~ .numbers a[href="tel:+0000100"]`)
	phone.see(`#director ~ article:has-text("198.51.100.77")`)
	phone.inspectNarrow("mobile-attack")
	phone.tap(`[data-screen="list"]`)
	phone.tap(`[data-screen="again"]`)
	phone.inspectNarrow("mobile-again")
	phone.tap(`#again button`)
	phone.see(`#listed:has-text("198.51.100.77")`)
	phone.inspectNarrow("mobile-reread")
	phone.survivesFaults(site.Address)

	b.flash(t, "A colleague is faster.")
	phone.tap(`#rings button`)
	phone.see(`article:has-text("A colleague is faster.")`)
	b.hotline("XB-L2", "ack", eval[string](phone, `document.querySelector('.says').innerText.match(/[0-9a-f]{8,}/)[0]`))
	phone.see(`#notice:has-text("XB-L2")`)
	phone.sound()
	desk.sound()

	if err := b.Party("XB").Nodes[0].Kill(); err != nil {
		t.Fatal(err)
	}
	phone.see(`#lost ~ .numbers a[href="tel:+0000100"]`)
	phone.inspectNarrow("mobile-lost")
	desk.click(`#mobile-lock-hotline button`)
	phone.see("#open")
	phone.gone("#screen *")
}

// releaseFromTelephone has XA's operator draft a FLASH, and its releaser release that from home.
func (b *bed) releaseFromTelephone(t *testing.T, text string) {
	site := b.setUpMobile("XA-R1")
	desk := b.enter(t, "XA-R1", b.console("XA-R1"), browser.Look{})
	phone := b.pairTelephone(desk)
	desk.write("#release-passphrase-hotline-0", b.passphrase("XA-R1"))
	desk.inspect("mobile-allow-release")
	desk.click(`button[value="allow-release"]`)
	desk.see(`button[value="forbid-release"]`)
	desk.click(`form[action="/lock"] button`)
	desk.see(`#mobile-lock-hotline`)

	b.draftWarning(text)
	b.awaitPage("XA-R1")
	desk.see(`#view[data-ring="flash"]`)
	phone.must(phone.Goto(site.Address))
	phone.countTaps()
	phone.tap("#open")
	phone.see(`article:has-text("` + text + `"):has-text("198.51.100.77")`)
	phone.inspectNarrow("mobile-release")
	phone.tap("#release")
	phone.see(`#notice:has-text("released")`)
	if taps := eval[int](phone, "taps"); taps > 4 {
		t.Errorf("%d taps to release", taps)
	}
	phone.inspectNarrow("mobile-released")
	desk.see(silent + ` #mobile-lock-hotline`)
}

// awaitPage waits for a FLASH page to an officer.
func (b *bed) awaitPage(officer string) {
	b.Helper()
	for limit := time.After(3 * time.Minute); ; {
		select {
		case page := <-b.pages:
			if regexp.MustCompile(`"targets": ?\[[^]]*"`+officer+`"`).Match(page) && bytes.Contains(page, []byte("FLASH")) {
				return
			}
		case <-limit:
			b.Fatalf("nobody pages %s", officer)
		}
	}
}

// countTaps counts clicks and uses of the passkey in the page's variable taps.
func (p *page) countTaps() {
	p.t.Helper()
	p.must(p.Eval(`{
		window.taps = 0;
		addEventListener('click', () => taps++);
		const get = navigator.credentials.get.bind(navigator.credentials);
		navigator.credentials.get = (options) => { taps++; return get(options); };
		0 }`, nil))
}

// survivesFaults checks that each failure of a passkey names its own cure, and that the buttons
// work afterwards without a reload. That includes a call which never ends, and ignores its signal.
func (p *page) survivesFaults(address string) {
	p.t.Helper()
	p.must(p.Goto(address))
	p.see("body[data-ready]")
	p.must(p.Eval(`{
		delete AbortSignal.timeout; // as in Safari before 16
		const get = navigator.credentials.get.bind(navigator.credentials);
		navigator.credentials.get = (options) => { const f = window.fault; window.fault = null; return (f ?? get)(options); };
		const later = setTimeout, now = Date.now;
		window.setTimeout = (f, ms) => later(f, window.hurried && ms >= 60000 ? 0 : ms);
		Date.now = () => now() + (window.passed ?? 0);
		0 }`, nil))
	for cure, fault := range map[string]string{
		"stuck":      `window.hurried = true; window.fault = () => new Promise(() => {})`,
		"cancelled":  `window.fault = () => Promise.reject(new DOMException('', 'NotAllowedError'))`,
		"distrusted": `window.fault = () => Promise.reject(new DOMException('TLS certificate errors', 'NotAllowedError'))`,
		"provider":   `window.fault = () => Promise.reject(new DOMException('', 'NotSupportedError'))`,
	} {
		p.must(p.Eval("{ "+fault+"; 0 }", nil))
		p.click("#open")
		p.see("body:not([aria-busy]) #trouble:not([hidden])")
		if !eval[bool](p, `{ window.hurried = false; const t = document.getElementById('trouble'); t.textContent === t.dataset.`+cure+` }`) {
			p.t.Errorf("not the cure %s: %s", cure, eval[string](p, `document.getElementById('trouble').textContent`))
		}
	}
	p.must(p.Eval(`{ window.fault = () => { document.body.dataset.asked = ''; return new Promise(() => {}); }; 0 }`, nil))
	p.click("#open")
	p.see("body[data-asked]")
	p.must(p.Eval(`window.passed = 3000`, nil))
	p.tap("#open")
	p.see("#screen header")
}

// passphrase returns that of an officer.
func (b *bed) passphrase(name string) string {
	b.Helper()
	settings, _, err := officer.Load(b.officer(name).Home)
	if err != nil {
		b.Fatal(err)
	}
	text, err := os.ReadFile(strings.TrimPrefix(settings.Passphrase, "file:"))
	if err != nil {
		b.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}

// setUpMobile does the technician's part for an officer.
func (b *bed) setUpMobile(name string) *desktest.MobileSite {
	b.Helper()
	site, home := desktest.NewMobileSite(b.TB, time.Now()), b.officer(name).Home
	path := filepath.Join(home, "profile.toml")
	settings, err := os.ReadFile(path)
	const contacts = "[[contact]]\nparty = 'XA'\noffice = 'duty desk'\nnumber = '+00 0 0100'\n" +
		"[[contact]]\nparty = 'XB'\noffice = 'duty director'\nnumber = '+00 0 0200'\n"
	if err := errors.Join(err, os.WriteFile(path, append([]byte(site.Settings+"mobile.release = true\n"), settings...), 0o600),
		os.WriteFile(filepath.Join(home, "contacts.toml"), []byte(contacts), 0o600)); err != nil {
		b.Fatal(err)
	}
	return site
}

// pairTelephone pairs a telephone at a desk, and runs its trial.
func (b *bed) pairTelephone(desk *page) *page {
	b.Helper()
	desk.click("#nav-shift")
	desk.click(`#on-call-hotline a`)
	desk.write("#name-hotline", "Duty telephone")
	desk.write("#passphrase-hotline", b.passphrase(desk.Name))
	desk.clickButton("Show the code")
	desk.see("svg.qr")
	desk.inspect("mobile-pairing")
	link, err := desk.Text("#pairing-hotline .pairing-link")
	desk.must(err)

	p, err := b.Browser.Open("telephone of "+desk.Name, browser.Look{URL: link, Width: telephoneWidth, Height: telephoneHeight, Telephone: true})
	desk.must(err)
	phone := &page{Page: p, t: b.TB}
	phone.tap("#pair")
	phone.see("#trial")
	phone.inspectNarrow("mobile-trial")
	phone.tap("#trial")
	phone.see(`#notice:has-text("passed")`)
	desk.gone("svg.qr")
	desk.see(`.telephone:has-text("Last trial")`)
	return phone
}

// tap presses a button of the mobile desk, and waits for what follows.
func (p *page) tap(selector string) {
	p.t.Helper()
	p.see("body[data-ready]")
	p.click(selector)
	p.see("body:not([aria-busy])")
	if trouble := eval[string](p, `document.getElementById('trouble').textContent`); trouble != "" {
		p.t.Fatalf("after %s: %s", selector, trouble)
	}
}

// inspectNarrow is inspect, and also fails if the page is wider than the telephone.
func (p *page) inspectNarrow(name string) {
	p.t.Helper()
	p.inspect(name)
	if width := eval[int](p, "document.documentElement.scrollWidth"); width > telephoneWidth {
		p.t.Errorf("%s is %d pixels wide", name, width)
	}
}

// illustrateNarrow is illustrate for the telephone.
func (p *page) illustrateNarrow(name string) {
	p.t.Helper()
	if *renewGuide {
		p.saveToGuide(name, image.Rect(0, 0, telephoneWidth, telephoneHeight))
	}
}
