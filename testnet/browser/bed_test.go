package browser_test

import (
	"bufio"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "node" {
		if err := network.RunNode(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// bed is the test fixture: a network of daemons, with consoles and a browser for its officers.
type bed struct {
	testing.TB
	*network.Network
	Browser *browser.Browser
	program string            // hotline
	entries map[string]string // the entry file of each running console, by officer
	desk    int               // process of the console that was started last
	pages   chan []byte       // the first pages that the nodes have sent
}

// terms returns time limits long enough that none expires during a test.
func terms() hotline.Terms {
	t := network.DemoTerms()
	long := (30 * time.Minute).Milliseconds()
	t.Assess, t.LineTest, t.LineReply = long, time.Minute.Milliseconds(), long
	t.Alert = hotline.Durations{long, long, long, long}
	t.AlertCap, t.Final = 2*long, (720 * time.Hour).Milliseconds()
	t.Acknowledge, t.NonDelivery = t.Alert, t.Alert
	return t
}

// newBed returns a ready network of two parties with three nodes each. XB has a sensor.
func newBed(t *testing.T) *bed {
	t.Helper()
	return newBedOf(t, network.Options{Parties: 2, Nodes: 3, Territory: network.SampleTerritory, Sensor: true,
		Suite: hotline.Suite3})
}

// newBedOf returns a ready network by options without a directory. Their terms default to terms().
func newBedOf(t testing.TB, o network.Options) *bed {
	t.Helper()
	chromium := start(t)
	b := newStoppedBed(t, o)
	b.Browser = chromium
	b.startNodes()
	return b
}

// newStoppedBed returns a network whose nodes have not run yet, without a browser.
func newStoppedBed(t testing.TB, o network.Options) *bed {
	t.Helper()
	b := &bed{TB: t, entries: map[string]string{}}
	dir := t.TempDir()
	b.program = filepath.Join(dir, "hotline")
	if out, err := exec.Command("go", "build", "-o", b.program, "example.org/hotline/cmd/hotline").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var err error
	o.Dir = filepath.Join(dir, "network")
	if o.Terms.Profile == "" {
		o.Terms = terms()
	}
	b.Network, err = network.New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := b.Close(); err != nil {
			t.Error(err)
		}
	})
	b.addPager()
	return b
}

func (b *bed) startNodes() {
	b.Helper()
	if err := b.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	if err := b.Ready(b.Context()); err != nil {
		b.Fatalf("%v\n%s", err, b.Tails())
	}
	b.connectOfficers()
}

// connectOfficers has the desks that a warning needs connect once. Until then, none says "Ready".
func (b *bed) connectOfficers() {
	b.Helper()
	for _, p := range b.Parties {
		for _, post := range []string{"L1", "L2", "O1", "R1"} {
			if _, err := p.Officer(post).Status(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
	}
}

// addPager gives each node a paging channel, without which its desks would say "Not ready".
func (b *bed) addPager() {
	b.Helper()
	b.pages = make(chan []byte, 100)
	pager := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		page, _ := io.ReadAll(r.Body) // whoever waits for a page that is cut short fails
		select {
		case b.pages <- page:
		default:
		}
	}))
	b.Cleanup(pager.Close)
	secret := filepath.Join(b.TempDir(), "page-secret")
	if err := os.WriteFile(secret, []byte("whsec_"+(rand.Text() + rand.Text())[:44]), 0o600); err != nil {
		b.Fatal(err)
	}
	channel := fmt.Sprintf("\n[[page]]\nname = 'pager'\nkind = 'webhook'\nurl = %q\nsecret = %q\n",
		pager.URL, "file:"+secret)
	for _, p := range b.Parties {
		for _, n := range p.Nodes {
			path := filepath.Join(filepath.Dir(n.Log), "hotlined.toml")
			settings, err := os.ReadFile(path)
			if err == nil {
				err = os.WriteFile(path, []byte(strings.Replace(string(settings), "page = []\n", "", 1)+channel), 0o600)
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	}
}

// officer returns the officer with a role name, such as XA-L1.
func (b *bed) officer(name string) *network.Officer {
	b.Helper()
	party, post, _ := strings.Cut(name, "-")
	o := b.Party(hotline.Party(party)).Officer(post)
	if o == nil {
		b.Fatalf("no officer %s", name)
	}
	return o
}

// hotline runs a command of an officer, and returns the first id of its JSON.
func (b *bed) hotline(name string, args ...string) string {
	b.Helper()
	return ids.FindString(b.output(name, args...))
}

// output runs a command of an officer, and returns its JSON.
func (b *bed) output(name string, args ...string) string {
	b.Helper()
	out, err := exec.Command(b.program, append([]string{"--home", b.officer(name).Home, "--json"}, args...)...).Output()
	if err != nil {
		var failed *exec.ExitError
		if errors.As(err, &failed) {
			err = fmt.Errorf("%w: %s", err, failed.Stderr)
		}
		b.Fatalf("%s: hotline %s: %v", name, strings.Join(args, " "), err)
	}
	return string(out)
}

// console returns the path of the entry file of an officer's console. The first call starts the
// console, which runs until the test of the bed ends.
func (b *bed) console(name string) string {
	b.Helper()
	if entry, ok := b.entries[name]; ok {
		return entry
	}
	cmd := exec.Command(b.program, "--home", b.officer(name).Home, "console", "--no-browser")
	var complaints strings.Builder
	cmd.Stderr = &complaints
	out, err := cmd.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have ended
		if err := cmd.Wait(); err != nil {
			b.Errorf("console of %s: %v\n%s", name, err, complaints.String())
		}
	})
	b.desk = cmd.Process.Pid
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		b.Fatalf("console of %s: %v\n%s", name, err, complaints.String())
	}
	b.entries[name] = strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(line), "open "), " in your browser")
	return b.entries[name]
}

// page is the page of an officer. Each failed step ends the test.
type page struct {
	*browser.Page
	t    testing.TB
	keys int // pressed so far
}

// enter opens the console of an officer in the browser, through its entry file.
func (b *bed) enter(t testing.TB, name, entry string, l browser.Look) *page {
	t.Helper()
	if l.Width == 0 {
		l.Width, l.Height = 1280, 800
	}
	l.URL = "file://" + entry
	p, err := b.Browser.Open(name, l)
	if err != nil {
		t.Fatal(err)
	}
	// An open page would refresh itself during all later tests.
	t.Cleanup(func() { _ = p.Close() })
	x := &page{Page: p, t: t}
	x.see("#view")
	// A test that imports the page's script while the page still arrives would start it too early.
	x.must(x.Eval(`document.readyState === 'loading' && new Promise((done) => addEventListener('DOMContentLoaded', () => done()))`, nil))
	return x
}

// must fails the test on an error, and saves a screenshot.
func (p *page) must(err error) {
	p.t.Helper()
	if err == nil {
		return
	}
	text, _ := p.Text("body")
	if len(text) > 3000 {
		text = text[:3000]
	}
	address, _ := p.Address()
	p.t.Fatalf("%v\nat %s the page reads:\n%s", err, address, text)
}

func (p *page) see(selector string) { p.t.Helper(); p.must(p.See(selector)) }

func (p *page) gone(selector string) { p.t.Helper(); p.must(p.Gone(selector)) }

func (p *page) click(selector string) { p.t.Helper(); p.must(p.Click(selector)) }

// eval returns the value of an expression.
func eval[V any](p *page, expression string) (value V) {
	p.t.Helper()
	p.must(p.Eval(expression, &value))
	return value
}

// press presses keys one after the other.
func (p *page) press(keys ...string) {
	p.t.Helper()
	for _, key := range keys {
		p.keys++
		p.must(p.Press(key))
	}
}

// reach moves the focus to an element by keyboard.
func (p *page) reach(selector string) {
	p.t.Helper()
	p.see(selector)
	keys, err := p.FocusByKeyboard(selector)
	p.must(err)
	p.keys += keys
}

// write types a text into a field, by keyboard.
func (p *page) write(selector, text string) {
	p.t.Helper()
	p.reach(selector)
	p.must(p.Type(text))
}

// sound fails the test if a script or a file of the page has failed.
func (p *page) sound() {
	p.t.Helper()
	faults, err := p.Faults()
	p.must(err)
	for _, f := range faults {
		p.t.Errorf("%s: %s", p.Name, f)
	}
}
