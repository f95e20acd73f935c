package console

import (
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// send sends a request with changed headers and returns the status.
func (x *browser) send(method, path string, headers map[string]string) int {
	x.Helper()
	r, err := http.NewRequest(method, x.base+path, nil)
	if err != nil {
		x.Fatal(err)
	}
	for name, value := range headers {
		r.Header.Set(name, value)
	}
	r.Host = headers["Host"]
	answer, err := x.Client.Do(r)
	if err != nil {
		x.Fatal(err)
	}
	defer answer.Body.Close()
	return answer.StatusCode
}

// TestOnlyTheOfficersBrowserComesIn: other local users, other sites and other host names for this
// address get neither a page nor a signature.
func TestOnlyTheOfficersBrowserComesIn(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert)
	sheet := b.Browser.Get(b.Until("/", "XB warns").Link("/acknowledge/")).Link("/sheet/")
	stranger := b.newBrowser()
	for _, c := range []struct {
		name         string
		by           *browser
		method, path string
		headers      map[string]string
		want         int
	}{
		{"without the cookie", stranger, "GET", "/", nil, http.StatusForbidden},
		{"without the cookie", stranger, "GET", "/events", nil, http.StatusForbidden},
		{"without the cookie", stranger, "GET", "/files/console.js", nil, http.StatusForbidden},
		{"without the cookie", stranger, "POST", sheet, nil, http.StatusForbidden},
		{"with a wrong cookie", stranger, "GET", "/", map[string]string{"Cookie": "hotline=x"}, http.StatusForbidden},
		{"with a wrong token", stranger, "GET", "/enter?token=x", nil, http.StatusForbidden},
		{"without a token", stranger, "GET", "/enter", nil, http.StatusForbidden},
		{"a form of another site", b.Browser, "POST", sheet, map[string]string{"Sec-Fetch-Site": "cross-site"}, http.StatusForbidden},
		{"a form of another port", b.Browser, "POST", sheet, map[string]string{"Sec-Fetch-Site": "same-site"}, http.StatusForbidden},
		{"a form of an old browser", b.Browser, "POST", sheet, map[string]string{"Origin": "http://127.0.0.1:1"}, http.StatusForbidden},
		{"a link of another site", b.Browser, "GET", "/board", map[string]string{"Sec-Fetch-Site": "cross-site"}, http.StatusForbidden},
		{"another name of this address", b.Browser, "GET", "/", map[string]string{"Host": "rebound.example"},
			http.StatusMisdirectedRequest},
		{"the bare address", b.Browser, "POST", sheet, map[string]string{"Host": b.Console.listeners[0].Addr().String()},
			http.StatusMisdirectedRequest},
		{"the officer", b.Browser, "GET", "/", map[string]string{"Sec-Fetch-Site": "same-origin"}, http.StatusOK},
	} {
		if got := c.by.send(c.method, c.path, c.headers); got != c.want {
			t.Errorf("%s %s %s: %d, want %d", c.name, c.method, c.path, got, c.want)
		}
	}
	if len(b.Group.Signed()) != 0 {
		t.Error("something was signed")
	}
}

// TestEntryOpensOnce: the entry file can be read by the officer alone, a token opens once, and the
// file then holds another one.
func TestEntryOpensOnce(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	file, err := os.Stat(b.Console.Entry())
	if err != nil || file.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", file.Mode(), err)
	}
	entry, err := os.ReadFile(b.Console.Entry())
	if err != nil {
		t.Fatal(err)
	}
	token := string(regexp.MustCompile(`token=(\w+)`).FindSubmatch(entry)[1])
	if got := b.newBrowser().send("GET", "/enter?token="+token, nil); got != http.StatusOK {
		t.Errorf("the token gives %d", got)
	}
	if got := b.newBrowser().send("GET", "/enter?token="+token, nil); got != http.StatusForbidden {
		t.Errorf("the used token gives %d", got)
	}
	b.enter().Get("/board").Has("XA-L1")
}

// TestHostileTextStaysText: script, markup and characters that turn or hide text are inert in each
// field that another party controls.
func TestHostileTextStaysText(t *testing.T) {
	t.Parallel()
	const script, turned = `"><script>alert(1)</script><img src=x onerror=alert(1)>`, "\u202etxet\u0007"
	b := newFaultyBed(t, "L1", "hotline")
	at := hotlinetest.Epoch + 30_000
	facts := hotlinetest.Facts()
	facts.Indicators, facts.Networks, facts.Measures = []string{script}, []string{"198.51.100.0/24"}, script
	seen := b.XB.Detection(at)
	alert := b.XB.By(b.XB.Header(hotline.KindAlert, at, hotlinetest.In(hotlinetest.CaseOf(seen)),
		hotlinetest.Re(seen.ID), hotlinetest.To("XA")),
		&hotline.Alert{Facts: facts, Language: "en", Text: script + "\njavascript:alert(1)"}, "O1", "R1")
	b.Group.AlterStatus(func(v *desk.StatusView) {
		v.Alarms, v.Leader, v.Voters = []string{script + turned}, script+turned, []string{script + turned}
	})
	b.Group.Take(alert)
	alarm := b.Until("/", "XB warns")
	id := "/hotline/" + alert.ID.String()
	views := []*shown{alarm, b.Browser.Get("/system"), b.Browser.Get("/statement" + id),
		b.Browser.Get("/acknowledge" + id), b.Until("/cases", "alert"),
		b.Browser.Get("/case/hotline/" + alert.InCase().Key()), b.Browser.Get("/shift"),
		b.Browser.Get("/statement/" + strings.ReplaceAll(script, "/", "")),
		b.Browser.Get("/case/hotline/XB/%E2%80%AE%07")}
	for _, v := range views {
		if strings.Contains(v.Text, "<script>") || strings.Contains(v.Text, "<img") || strings.ContainsAny(v.Text, turned[:3]+"\u0007") {
			t.Errorf("%s is not inert:\n%s", v.Path, v.Text)
		}
	}
	alarm.Has("&lt;script&gt;")
	views[1].Has("⟨U+202E⟩", "⟨U+0007⟩")
}

// Promise: the secret of one convention's key does not unlock the key of another, and the field
// says whose secret it wants.
func TestLockOpensForOneConvention(t *testing.T) {
	t.Parallel()
	b := newBedOf(t, "L1", "cyber", "nuclear")
	alert := b.alert()
	b.Group.Take(alert)
	b.Second.Take(alert)
	sheets := map[string]string{}
	for _, name := range []string{"cyber", "nuclear"} {
		link := "/acknowledge/" + name + "/"
		sheets[name] = b.Browser.Get(b.Until("/board", link).Link(link)).Link("/sheet/")
	}
	b.Browser.Post("/lock", "back", "/board")
	b.Browser.Post(sheets["cyber"], "passphrase", passphrase).Has(`data-path="/case/`)
	if b.Browser.Post(sheets["nuclear"], "passphrase", "wrong"); len(b.Second.Signed()) != 0 {
		t.Fatal("the second convention's key signed without its passphrase")
	}
	b.Browser.Get(sheets["nuclear"]).Has(`nuclear</span></label>`)
	b.Browser.Post(sheets["nuclear"], "passphrase", passphrase).Has(`data-path="/case/`)
}

// TestLockAsksForThePassphrase: after a while without a signature, or on demand, a signature needs
// the passphrase.
func TestLockAsksForThePassphrase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.Group.Take(b.alert())
	sheet := b.Browser.Get(b.Until("/", "XB warns").Link("/acknowledge/")).Link("/sheet/")
	b.Browser.Post("/lock", "back", "/board")
	b.Browser.Get(sheet).Has(`type="password"`)
	if s := b.Browser.Post(sheet, "passphrase", "wrong").Has("passphrase"); s.Status != http.StatusUnprocessableEntity ||
		len(b.Group.Signed()) != 0 {
		t.Errorf("%d, %d sent", s.Status, len(b.Group.Signed()))
	}
	b.Browser.Post(sheet, "passphrase", passphrase).Has(`data-path="/case/`)
	if b.Console.site.Lock.IsLocked() {
		t.Error("the passphrase does not open the lock")
	}
	b.Pass(b.Console.Lock)
	if !b.Console.site.Lock.IsLocked() {
		t.Error("the lock stays open without use")
	}
}
