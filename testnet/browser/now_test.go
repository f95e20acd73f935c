package browser_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// draftWarning has XA's operator draft a FLASH warning of a new case to XB. It returns the id of
// the draft.
func (b *bed) draftWarning(text string, more ...string) string {
	b.Helper()
	seen := time.Now().UTC().Add(-time.Minute).Format(time.DateTime)
	out := b.output("XA-O1", append([]string{"warn", "--yes", "--to", "XB", "--precedence", "FLASH",
		"--releaser", "XA-R1", "--text", text, "--detected", time.Now().UTC().Format(time.RFC3339Nano),
		"--observation", seen + " TCP 198.51.100.77:51877 -> 203.0.113.60:443", "--target", "203.0.113.0/24",
		"--observation", seen + " TCP 198.51.100.77:52010 -> 203.0.113.61:443",
		"--answer", "yes,yes,yes,yes", "--nature", "attack", "--category", "critical-infrastructure",
		"--relation", "origin", "--state", "ongoing", "--sector", "health",
		"--advice", "block-source,check-targets", "--taken", "provider-told"}, more...)...)
	id := regexp.MustCompile(`"draft": ?"([0-9a-f]+)"`).FindStringSubmatch(out)
	if id == nil {
		b.Fatalf("no draft in %s", out)
	}
	return id[1]
}

// Promise: a draft rings at its releaser, who releases it in two actions. The warning then rings at
// both liaison officers with its addresses and advice. One acknowledges it in two actions and is in
// the case; the other's desk falls silent and says who answered.
func (b *bed) releaseAndAcknowledge(t *testing.T) {
	b.task(t, effort{actions: 4, screens: 4}, func(a *attempt) {
		releaser, liaison, other := a.desk("XA-R1"), a.desk("XB-L1"), a.desk("XB-L2")
		words := "A hijacked server of ours attacks your hospital portal (" + a.Name() + ")."
		b.draftWarning(words)
		releaser.see(rings + `:has-text("Our warning to XB")`)
		releaser.picture("now-draft")
		releaser.activate(`.alarm #act`)
		releaser.activate(`form[action^="/sheet/"] #act`)
		begin := time.Now()
		liaison.see(rings + `:has-text("XA warns: attack on your health sector, ongoing")`)
		other.see(rings)
		a.Logf("both desks ring %v after the release", time.Since(begin))
		releaser.see(silent)
		for _, text := range []string{words, "198.51.100.77:51877", "203.0.113.61:443", "Block traffic from the source."} {
			liaison.see(fmt.Sprintf(`.alarm:has-text(%q)`, text))
		}
		liaison.picture("now-flash")
		liaison.activate(`.alarm #act`)
		liaison.activate(`form[action^="/sheet/"] #act`)
		liaison.see(fmt.Sprintf(`%s[data-path^="/case/"] main:has-text(%q)`, silent, words))
		other.see(silent + ` #answers:has-text("XB-L1")`)
		other.gone(`#answers li:has-text("XB-L1") ~ li:has-text("XB-L1")`)
		releaser.see(`.steps .acknowledged`)
		releaser.picture("statement")
		other.picture("now-ordinary")
	})
}

// Promise: a draft that its author withdraws stops ringing at the releaser.
func (b *bed) withdrawDraft(t *testing.T) {
	releaser := b.enter(t, "XA-R1", b.console("XA-R1"), browser.Look{})
	draft := b.draftWarning("A warning that is not sent.")
	releaser.see(rings)
	b.hotline("XA-O1", "withdraw", draft)
	begin := time.Now()
	releaser.see(silent)
	t.Logf("the desk falls silent %v after the withdrawal", time.Since(begin))
}

// whyButtonIsHidden is empty if the page shows both its top and the button of its first alarm.
const whyButtonIsHidden = `(() => {
	const button = document.getElementById('act'), r = button.getBoundingClientRect();
	const top = document.elementFromPoint(r.x + r.width / 2, r.bottom - 2);
	if (scrollY === 0 && r.bottom <= innerHeight && top === button) return '';
	return 'scrolled by ' + scrollY + ', it ends at ' + r.bottom + ' under ' + top?.outerHTML.slice(0, 200);
})()`

// Promise: on a small telephone, the button of a long FLASH is on the first screen in every
// language, and nothing covers it. In a low window its focus does not scroll the headline away.
// Markup in the warning stays text. The alarm can be acknowledged with script off.
func (b *bed) smallScreen(t *testing.T) {
	const markup = `"><img src=x onerror=alert(1)><script>alert(1)</script>`
	draft := b.draftWarning(markup+strings.Repeat(" The attack goes on.", 40), "--title", markup,
		"--indicator", markup, "--incident", "unauthorised-information-modification")
	b.hotline("XA-R1", "release", draft, "--yes")
	p := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{Width: 360, Height: 640})
	p.see(rings)
	for _, l := range codebook.Languages {
		p.read(l)
		p.must(p.Goto(p.origin())) // A fresh document also shows that the sound is off.
		if why := eval[string](p, whyButtonIsHidden); why != "" {
			t.Errorf("in %s the button is not on the first screen: %s", l, why)
		}
		p.picture("now-flash-360-" + string(l))
	}
	if eval[bool](p, `Boolean(document.querySelector('main img, main script'))`) {
		t.Error("markup of the other party became part of the page")
	}
	p.sound()
	p = b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{Width: 1280, Height: 480})
	p.see(`.alarm #act:focus`)
	if why := eval[string](p, whyButtonIsHidden); why != "" {
		t.Errorf("in a low window the button is not on the first screen: %s", why)
	}
	p.picture("now-flash-low")
	p = b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{NoScript: true})
	p.click(`.alarm #act`)
	p.click(`form[action^="/sheet/"] #act`)
	p.see(silent + `[data-path^="/case/"]`)
}

// recordWaking makes a page record its tones and notifications in window.waking, and pretend that
// the officer looks elsewhere.
const recordWaking = `(() => {
	window.waking = [];
	const start = OscillatorNode.prototype.start;
	OscillatorNode.prototype.start = function (at) { waking.push(this.frequency.value + ' Hz'); document.body.dataset.woken = waking; start.call(this, at); };
	window.Notification = class { static permission = 'granted'; constructor(_, o) { waking.push(o.body); } close() {} };
	document.hasFocus = () => false;
})()`

// Promise: a ROUTINE statement chimes, is a row, and leaves the officer where they are. A FLASH has
// its own tune, notifies the desktop, and comes to the screen. A renewed page keeps typed text and
// focus.
func (b *bed) routineAndFlash(t *testing.T) {
	p := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{})
	p.click(`#nav-system`)
	p.see(`.view-system`)
	p.see(`#sound-on`)
	p.must(p.Eval(recordWaking, nil))
	p.write(`#search`, "half a wo")
	routine := b.hotline("XA-L1", "send", "text", "--to", "XB", "--precedence", "ROUTINE",
		"--text", "Our lines are tested on Monday.")
	p.see(`body[data-woken*="523 Hz"] #view[data-ring="chime"][data-path="/system"] .waits`)
	if !eval[bool](p, `document.activeElement.id === 'search' && document.activeElement.value === 'half a wo'`) {
		t.Error("the renewed page has lost the focus or the typed text")
	}
	p.click(`.waits a`)
	p.see(`#our-turn:has-text("Our lines are tested on Monday.")`)
	p.gone(`.alarm`)
	p.click(`#nav-system`)
	p.see(`.view-system`)
	b.flash(t, "Power stations of yours are under attack.")
	p.see(`body[data-woken*="880 Hz"] ` + rings)
	if woken := eval[string](p, `waking.join()`); !strings.Contains(woken, "FLASH from XA waits.") {
		t.Errorf("no notification among %s", woken)
	}
	p.acknowledge()
	b.hotline("XB-L1", "ack", routine)
	p.see(silent)
	p.sound()
}

// Promise: in Firefox too, a FLASH comes to the screen and is acknowledged in two clicks.
func (b *bed) firefox(t *testing.T) {
	need(t, browser.MissingFirefox())
	p := b.enter(t, "firefox", b.console("XB-L1"), browser.Look{Firefox: true})
	p.click(`#nav-system`)
	p.see(`.view-system`)
	b.flash(t, "Read this in another browser.")
	p.see(rings + ` blockquote`)
	if !eval[bool](p, `document.querySelector('.alarm').innerText.includes('Read this in another browser.')`) {
		t.Error("the alarm lacks its words")
	}
	p.picture("now-firefox")
	p.click(`.alarm #act`)
	p.click(`form[action^="/sheet/"] #act`)
	p.see(silent)
	p.sound()
	clickOnSlowPage(p)
}

// Promise: the driver's click waits for a slow style sheet, and scrolls to its element.
func clickOnSlowPage(p *page) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow.css" {
			time.Sleep(300 * time.Millisecond)
			w.Header().Set("Content-Type", "text/css")
			fmt.Fprint(w, `button { margin-top: 3000px }`)
			return
		}
		fmt.Fprint(w, `<!doctype html><link rel="stylesheet" href="/slow.css">`+
			`<button id="far" onclick="this.id = 'clicked'">Go</button>`)
	}))
	defer server.Close()
	p.must(p.Goto(server.URL))
	p.click("#far")
	p.see("#clicked")
}

// Promise: a console that is opened by address and password does all that the other does. Until a
// window listens, its terminal rings.
func (b *bed) byAddress(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), b.program, "--home", b.officer("XB-L2").Home, "--json",
		"console", "--no-browser", "--by-address")
	out, outErr := cmd.StdoutPipe()
	terminal, terminalErr := cmd.StderrPipe()
	if err := errors.Join(outErr, terminalErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test kills it.
	var login struct{ Address, Password string }
	if err := json.NewDecoder(out).Decode(&login); err != nil {
		t.Fatal(err)
	}
	b.flash(t, "No window is open.")
	if said, err := bufio.NewReader(terminal).ReadString('\a'); !strings.Contains(said, "FLASH from XA waits.") {
		t.Fatalf("the terminal says %q, %v", said, err)
	}
	opened, err := b.Browser.Open("by-address",
		browser.Look{URL: login.Address, Password: login.Password, Width: 1280, Height: 800})
	p := &page{Page: opened, t: t}
	p.must(err)
	defer p.Close()
	p.acknowledge()
	b.flash(t, "The window is open now.")
	p.see(rings + `:has-text("The window is open now.")`)
	p.acknowledge()
	p.see(silent)
	p.checkLostConsole(cmd.Process)
}

// Promise: a window whose console has ended says so, rings and notifies the desktop, even if the
// officer has just typed. It no longer claims to be ready, and keeps the typed text.
func (p *page) checkLostConsole(console *os.Process) {
	p.see(`#sound-on`)
	p.open("/state/hotline/XA")
	p.write("#text", "Half a sentence")
	p.must(p.Eval(recordWaking, nil))
	p.must(console.Kill())
	p.see(`body[data-woken*="660 Hz"] #stopped:has-text("use its new window")`)
	p.see(`#disconnected`)
	if !eval[bool](p, `['#readiness', '#sound-on', '.clock'].every((s) => !document.querySelector(s).checkVisibility())
		&& document.title.includes('Disconnected') && waking.some((w) => w.includes('disconnected'))
		&& document.getElementById('text').value === 'Half a sentence'`) {
		p.t.Error("the window looks alive, did not notify the desktop, or has lost the text")
	}
	p.report("lost console", p.Axe)
	p.picture("lost-console")
}

// holdRenewals makes a page hear of changes only through its links and forms, until
// releaseRenewals is called. It also stops the page's clock, so that a quiet minute never ends.
const holdRenewals = `(() => {
	const { fetch } = window, held = new Promise((release) => { window.releaseRenewals = release; });
	window.fetch = (...args) => (args.length === 1 ? held.then(() => fetch(...args)) : fetch(...args));
	window.stoppedAt = Date.now();
	Date.now = () => stoppedAt;
})()`

// Promise: a new alarm sounds at once, although the officer has just touched the console: one that
// comes with the answer to a form, and one that comes below a more urgent alarm.
func TestNewAlarmSoundsAtOnce(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1})
	p := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{})
	p.click(`#nav-system`)
	p.see(`.view-system`)
	p.see(`#sound-on`)
	p.must(p.Eval(recordWaking, nil))
	p.must(p.Eval(holdRenewals, nil))
	b.flash(t, "Power stations of yours are under attack.")
	for !eval[bool](p, `fetch('/', {}).then((a) => a.text()).then((s) => s.includes('data-ring="flash"'))`) {
		time.Sleep(20 * time.Millisecond) // until the console has it
	}
	p.click(`form[action="/language"] button`)
	p.see(`body[data-woken*="880 Hz"] #view[data-ring="flash"][data-path="/system"]`)

	p.click(`.view-system h1`)
	p.must(p.Eval(`(() => { stoppedAt += 5000; waking.length = 0; document.body.dataset.woken = ''; releaseRenewals(); })()`, nil))
	b.hotline("XA-L1", "send", "text", "--to", "XB", "--precedence", "IMMEDIATE", "--text", "Water works too.")
	p.see(`body[data-woken*="Hz"]`)
	p.sound()
}
