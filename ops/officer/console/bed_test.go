package console

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/config"
	_ "example.org/hotline/testnet/quick"
)

// bed is the test fixture: a console of XA over a real group, with a logged-in browser. XB is
// another party.
type bed struct {
	testing.TB
	XA, XB  *hotlinetest.Party
	further []*hotlinetest.Party
	Group   *fakeGroup
	Second  *fakeGroup // group under a second convention; nil means there is none
	Console *Console
	Browser *browser
	closed  []error     // errors of conventions that failed to open
	clock   *stillClock // of the groups
	profile string      // further lines of each officer's settings
	// configure changes the configuration of each group that is started. It may be nil.
	configure func(*config.Config)
	wrongBy   atomic.Int64 // how far the console's clock is ahead, in nanoseconds
	// viewsAhead is added to the time of the views, but not to that of the sessions.
	viewsAhead atomic.Int64
}

// stillClock is a clock that moves only when a test says so.
type stillClock struct{ passed atomic.Int64 }

// start is the time at which each test begins.
const start = hotlinetest.Epoch + 60_000

func (c *stillClock) now() time.Time {
	return time.UnixMilli(int64(start)).Add(time.Duration(c.passed.Load()))
}

// passphrase opens the officer's key in a bed.
const passphrase = "only for tests"

// patience is the timeout for a test that hangs. Nothing asserts on it.
const patience = 3 * time.Minute

// newBed starts a console for a post of XA, as L1.
func newBed(t testing.TB, post string) *bed {
	t.Helper()
	return newBedOf(t, post, "hotline")
}

// newBedOf starts a console for one or two instruments.
func newBedOf(t testing.TB, post string, instruments ...string) *bed {
	t.Helper()
	return newBedUnder(t, hotline.Suite2, post, instruments...)
}

// newBedUnder is newBedOf for a convention of any suite.
func newBedUnder(t testing.TB, suite uint64, post string, instruments ...string) *bed {
	t.Helper()
	return newParties(t, suite).open(post, false, instruments...)
}

// newFaultyBed is newBedOf with a relay before each group, for Refuse and Alter.
func newFaultyBed(t testing.TB, post string, instruments ...string) *bed {
	t.Helper()
	return newParties(t, hotline.Suite2).open(post, true, instruments...)
}

// newParties returns a bed that has only its parties and their convention so far.
func newParties(t testing.TB, suite uint64, further ...*hotlinetest.Party) *bed {
	b := &bed{TB: t, XA: hotlinetest.NewParty("XA", "console"), XB: hotlinetest.NewParty("XB", "console"), clock: new(stillClock)}
	b.further = further
	all := append([]*hotlinetest.Party{b.XA, b.XB}, further...)
	draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), all...)
	draft.Terms.LineTest, draft.Terms.WatchTest = 0, 0 // nobody would answer them
	if draft.Suite = suite; suite >= hotline.Suite3 {
		draft.Translations = []hotline.Translation{{Language: "ru", Always: []string{"больница", "реактор"},
			Questions: []string{"Первый вопрос?", "Второй вопрос?", "Третий вопрос?", "Четвёртый вопрос?"}}}
	}
	hotlinetest.Amend(nil, draft, all...)
	return b
}

// open starts a group for each instrument, and the console.
func (b *bed) open(post string, relayed bool, instruments ...string) *bed {
	b.Helper()
	var sessions []*officer.Session
	for i, name := range instruments {
		g := b.startGroup()
		if relayed {
			g.relay = g.startRelay("XA-1")
		}
		if i == 0 {
			b.Group = g
		} else {
			b.Second = g
		}
		s := b.session(g, post)
		s.Settings.Name = name
		sessions = append(sessions, s)
	}
	b.run(sessions...)
	return b
}

// run serves the console of these sessions until the test ends.
func (b *bed) run(sessions ...*officer.Session) {
	b.Helper()
	c, err := Open(Options{Home: b.TempDir(), Sessions: sessions, Closed: b.closed, Language: codebook.English, Lock: time.Hour,
		Now:  func() time.Time { return b.Now().Add(time.Duration(b.viewsAhead.Load())) },
		Warn: func(err error) { b.Error(err) }})
	if err != nil {
		b.Fatal(err)
	}
	b.Console = c
	b.serve(c)
	b.Browser = b.enter()
}

// serve runs a console until the test ends.
func (b *bed) serve(c *Console) {
	ctx, cancel := context.WithCancel(b.Context())
	ended := make(chan error)
	go func() { ended <- c.Run(ctx) }()
	b.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			b.Error(err)
		}
	})
}

// Now returns the time of the console.
func (b *bed) Now() time.Time { return b.clock.now().Add(time.Duration(b.wrongBy.Load())) }

// Time returns the time of the groups.
func (b *bed) Time() hotline.Time { return hotline.Time(b.clock.now().UnixMilli()) }

// Pass sets all clocks forward.
func (b *bed) Pass(d time.Duration) { b.clock.passed.Add(int64(d)) }

// Refresh makes the console fetch the status now, as it does from time to time without an event.
func (b *bed) Refresh() {
	for _, i := range b.Console.site.Sessions.Current() {
		i.ScheduleRefresh()
	}
}

// session opens the session of an officer with a key file, as the command does.
func (b *bed) session(g *fakeGroup, post string) *officer.Session {
	b.Helper()
	homeDir := b.TempDir()
	b.writeKey(homeDir, keys.PurposeOfficer, b.XA.Officer(post))
	settings := fmt.Sprintf("party = 'XA'\nofficer = %q\nkey = 'officer.key'\ndocuments = %q\nconvention = %q\n",
		b.XA.Name(post), b.writeDocuments(g.documents), b.XA.Convention.ID) + b.profile
	if g.relay != nil {
		settings += fmt.Sprintf("node = ['XA-1=%s']\n", g.relay.addr)
	}
	b.must(os.WriteFile(filepath.Join(homeDir, home.SettingsFile), []byte(settings), 0o600))
	s, err := officer.Open(b.Context(), officer.Options{Home: homeDir, Now: b.Now, Warn: func(err error) { b.Error(err) },
		Ask: func(string) ([]byte, error) { return []byte(passphrase), nil }})
	b.must(err)
	b.Cleanup(s.Close)
	return s
}

// browser is a browser of one user: it keeps cookies, and resolves localhost as browsers do.
type browser struct {
	testing.TB
	*http.Client
	base string // http://HOST
}

// newBrowser returns a browser without cookies.
func (b *bed) newBrowser() *browser {
	jar := new(jar)
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, b.Console.listeners[0].Addr().String())
	}
	transport := &http.Transport{DialContext: dial}
	b.Cleanup(transport.CloseIdleConnections)
	return &browser{b.TB, &http.Client{Transport: transport, Jar: jar}, "http://" + b.Console.auth.Host}
}

// Colleague starts a console of another officer of XA over the same group.
func (b *bed) Colleague(post string) *bed {
	b.Helper()
	other := &bed{TB: b.TB, XA: b.XA, XB: b.XB, Group: b.Group, clock: b.clock}
	other.run(other.session(b.Group, post))
	return other
}

// enter opens the entry file with a new browser.
func (b *bed) enter() *browser {
	b.Helper()
	file, err := os.ReadFile(b.Console.Entry())
	if err != nil {
		b.Fatal(err)
	}
	x := b.newBrowser()
	link := regexp.MustCompile(`href="([^"]+)"`).FindStringSubmatch(string(file))
	r, err := x.Client.Get(link[1])
	if err != nil {
		b.Fatal(err)
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		b.Fatalf("the entry file leads to %s", r.Status)
	}
	return x
}

// shown is an HTTP response as the browser received it.
type shown struct {
	testing.TB
	Status int
	Path   string // after all redirects
	Text   string

	// await fetches the page until it has more texts too. Only an answer of Until has it.
	await func(texts []string) *shown
}

// Get fetches a path.
func (x *browser) Get(path string) *shown {
	x.Helper()
	r, err := x.Client.Get(x.base + path)
	return x.read(r, err)
}

// Post sends a form, given as alternating names and values.
func (x *browser) Post(path string, form ...string) *shown {
	x.Helper()
	values := url.Values{}
	for i := 0; i < len(form); i += 2 {
		values.Add(form[i], form[i+1])
	}
	r, err := x.Client.PostForm(x.base+path, values)
	return x.read(r, err)
}

func (x *browser) read(r *http.Response, err error) *shown {
	x.Helper()
	if err != nil {
		x.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		x.Fatal(err)
	}
	return &shown{TB: x.TB, Status: r.StatusCode, Path: r.Request.URL.Path, Text: withoutLayout(string(text))}
}

// Has fails the test for each text that the answer lacks. After Until it waits for them, because
// the parts of a page follow the group's events one by one.
func (s *shown) Has(texts ...string) *shown {
	s.Helper()
	if s.await != nil && !s.hasAll(texts) {
		*s = *s.await(texts)
	}
	for _, text := range texts {
		if !strings.Contains(s.Text, text) {
			s.Errorf("%s (%d) lacks %q:\n%s", s.Path, s.Status, text, s.Text)
		}
	}
	return s
}

func (s *shown) hasAll(texts []string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(s.Text, text) })
}

// Link returns the path of the first link or form that leads to a path with this beginning.
func (s *shown) Link(start string) string {
	s.Helper()
	m := regexp.MustCompile(`(?:href|action)="(` + regexp.QuoteMeta(start) + `[^"]*)"`).FindStringSubmatch(s.Text)
	if m == nil {
		s.Fatalf("%s (%d) has no link to %s:\n%s", s.Path, s.Status, start, s.Text)
	}
	return m[1]
}

// Until fetches a path again after each change in the group, until the answer has all texts.
func (b *bed) Until(path string, texts ...string) *shown {
	b.Helper()
	window := b.Console.subscribers.Add()
	defer b.Console.subscribers.Remove(window)
	limit := time.After(patience)
	for {
		if s := b.Browser.Get(path); s.hasAll(texts) {
			s.await = func(more []string) *shown { return b.Until(path, slices.Concat(texts, more)...) }
			return s
		}
		select {
		case <-window:
		case <-limit:
			b.Browser.Get(path).Has(texts...)
			b.FailNow()
		}
	}
}

// jar keeps the cookies of one host.
type jar struct {
	mu   sync.Mutex
	list map[string]*http.Cookie
}

func (j *jar) SetCookies(_ *url.URL, cookies []*http.Cookie) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, c := range cookies {
		if j.list == nil {
			j.list = map[string]*http.Cookie{}
		}
		j.list[c.Name] = c
	}
}

func (j *jar) Cookies(*url.URL) []*http.Cookie {
	j.mu.Lock()
	defer j.mu.Unlock()
	var list []*http.Cookie
	for _, c := range j.list {
		list = append(list, c)
	}
	return list
}
