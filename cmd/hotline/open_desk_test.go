package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"html"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/network"
)

// openDesk is a network of parties, with every screen of one officer.
type openDesk struct {
	*testing.T
	*scene
	officer string
	session *officer.Session
	console *console.Console
	frames  string // the file into which the watch draws

	site  *desktest.MobileSite
	phone *http.Client
	token string
}

// newOpenDesk starts a network, of two parties unless changes say otherwise.
func newOpenDesk(t *testing.T, changes ...func(*network.Options)) *openDesk {
	d := &openDesk{T: t, scene: new(scene)}
	terms, _ := hotline.Profile("crisis")
	dir := t.TempDir()
	t.Cleanup(func() { d.must(d.close()) })
	o := network.Options{Dir: dir, Parties: 2, Nodes: 1, Terms: terms, Suite: hotline.Suite3}
	for _, change := range changes {
		change(&o)
	}
	d.must(d.start(t, o))
	return d
}

func (d *openDesk) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// await polls until done says so, and returns the text that it has then.
func (d *openDesk) await(what string, done func() (string, bool)) string {
	d.Helper()
	for limit := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
		text, ok := done()
		if ok {
			return text
		}
		if time.Now().After(limit) {
			d.Fatalf("waited in vain for %s:\n%s", what, text)
		}
	}
}

func (d *openDesk) home(name string) string {
	return d.net.Party(hotline.Party(name[:2])).Officer(name[3:]).Home
}

// execute runs a command as an officer. The command "look" runs look.
func (d *openDesk) execute(ctx context.Context, name string, look func(context.Context, *cli.Session), args ...string) (string, error) {
	var out, complaints strings.Builder
	a := &cli.App{In: strings.NewReader("yes\n"), Out: &out, Err: &complaints, Clock: time.Now}
	root := newRootCmdOf(a)
	root.AddCommand(&cobra.Command{Use: "look", RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		look(ctx, s)
		return nil
	})})
	root.SetArgs(append([]string{"--home", d.home(name), "--lang", "en"}, args...))
	err := root.ExecuteContext(ctx)
	return codebook.WithoutIsolates(out.String()), err
}

func (d *openDesk) run(name string, args ...string) string {
	d.Helper()
	out, err := d.execute(d.Context(), name, nil, args...)
	if err != nil {
		d.Fatalf("%s: hotline %q: %v", name, args, err)
	}
	return out
}

// sign runs a command that signs, and returns the id of its statement or draft.
func (d *openDesk) sign(name string, args ...string) string {
	d.Helper()
	result := regexp.MustCompile(`"related": "\w+"`).ReplaceAllString(d.run(name, append(args, "--json")...), "")
	return regexp.MustCompile(`[0-9a-f]{64}`).FindString(result)
}

// release has two officers of one party sign a statement, and the other party acknowledge it.
func (d *openDesk) release(from, to string, args ...string) string {
	d.Helper()
	id := d.sign(from+"-O1", append(args, "--releaser", from+"-R1")...)
	d.run(from+"-R1", "release", id, "--yes")
	return d.acknowledge(to, id)
}

// acknowledge has a party acknowledge a statement, and waits until the other party knows that.
func (d *openDesk) acknowledge(party, id string) string {
	d.Helper()
	from := d.arrives(party, id).From
	d.arrives(string(from), d.sign(party+"-L1", "ack", id))
	return id
}

// arrives waits until a party's log has a statement.
func (d *openDesk) arrives(at, id string) (it desk.InboxItem) {
	d.Helper()
	d.await(id+" at "+at, func() (string, bool) {
		r, err := d.net.Party(hotline.Party(at)).Officer("L1").Ask(d.Context(), &desk.Request{Show: &desk.ShowRequest{ID: id}})
		if err == nil {
			it = r.Show.Item
		}
		return "", err == nil
	})
	return it
}

// open opens the session from which list reads.
func (d *openDesk) open(name string) {
	s, err := officer.Open(d.Context(), officer.Options{Home: d.home(name)})
	d.must(err)
	d.Cleanup(s.Close)
	d.officer, d.session = name, s
}

// sitDown starts an officer's console and watch, and pairs a telephone.
func (d *openDesk) sitDown(name string) {
	d.site = desktest.NewMobileSite(d, time.Now())
	settings := filepath.Join(d.home(name), home.SettingsFile)
	old, err := os.ReadFile(settings)
	d.must(err)
	d.must(os.WriteFile(settings, append([]byte(d.site.Settings), old...), 0o600))
	d.open(name)
	d.console, err = console.Open(console.Options{Home: d.home(name), Sessions: []*officer.Session{d.session},
		Language: codebook.English, Lock: time.Hour, Now: time.Now, ByAddress: true})
	d.must(err)
	frames, err := os.Create(filepath.Join(d.TempDir(), "frames"))
	d.must(err)
	d.frames = frames.Name()

	var wg sync.WaitGroup
	d.Cleanup(func() {
		wg.Wait()
		d.must(frames.Close())
	})
	report := func(err error) {
		if err != nil {
			d.Error(err)
		}
	}
	wg.Go(func() { report(d.console.Run(d.Context())) })
	wg.Go(func() {
		_, err := d.execute(d.Context(), name, func(ctx context.Context, s *cli.Session) {
			w := signing.NewWatch(s)
			w.NewScreen(frames)
			report(w.Run(ctx))
		}, "look")
		report(err)
	})
	d.pair()
	// A watch that is stopped while it connects reports an error, so no test may end before that.
	d.await("the first frame of the watch", func() (string, bool) {
		frame := d.watch()
		return frame, frame != ""
	})
}

func (d *openDesk) read(r *http.Response, err error) string {
	d.Helper()
	d.must(err)
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	d.must(err)
	return string(text)
}

// browse gets a page of the console, or posts a form to it.
func (d *openDesk) browse(path string, form url.Values) string {
	d.Helper()
	address, user, password := d.console.Login()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	q, err := http.NewRequestWithContext(d.Context(), method, address+path, strings.NewReader(form.Encode()))
	d.must(err)
	q.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	q.SetBasicAuth(user, password)
	return plainText(d.read(http.DefaultClient.Do(q)))
}

func plainText(page string) string {
	page = strings.NewReplacer("<bdi>", "", "</bdi>", "").Replace(page)
	return codebook.WithoutIsolates(html.UnescapeString(page))
}

// call sends what the script of a telephone sends, no faster than the site allows.
func (d *openDesk) call(path string, body desktest.Object) (reply struct{ Challenge, Token, HTML string }) {
	d.Helper()
	raw, err := json.Marshal(body)
	d.must(err)
	text := d.await("an answer to "+path, func() (string, bool) {
		q, err := http.NewRequestWithContext(d.Context(), http.MethodPost, d.site.Address+path, bytes.NewReader(raw))
		d.must(err)
		q.Header.Set("Authorization", "Bearer "+d.token)
		r, err := d.phone.Do(q)
		if err != nil {
			return err.Error(), false // the port opens after the console has started
		}
		return d.read(r, nil), r.StatusCode == http.StatusOK
	})
	d.must(json.Unmarshal([]byte(text), &reply))
	return reply
}

func (d *openDesk) pair() {
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: d.site.Roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, d.site.Listen)
		}}
	d.Cleanup(transport.CloseIdleConnections)
	d.phone = &http.Client{Transport: transport}
	pattern := regexp.MustCompile(`#([A-Z2-7]{26})<`)
	page := d.await("a code", func() (string, bool) {
		page := d.browse("mobile/"+d.session.Settings.Instrument(),
			url.Values{"do": {"pair"}, "name": {"Mine"}, "passphrase": {network.Passphrase}})
		return page, pattern.MatchString(page)
	})
	code, key := pattern.FindStringSubmatch(page)[1], desktest.NewPasskey(d.site)
	d.call("/pair", desktest.Object{"code": code, "answer": key.Create(d.call("/pairing", desktest.Object{"code": code}).Challenge)})
	d.token = d.call("/open", key.Assert(d.call("/challenge", nil).Challenge)).Token
}

// listedItem is an item of the list of what is open, with the names of its kind and section.
type listedItem struct {
	kind, section string
	TLP           hotline.TLP
	Task          *board.Task
}

// list returns what is open now, as the list will have it after some time.
func (d *openDesk) list(after time.Duration) (items []listedItem) {
	var o board.Overview
	d.must(d.session.Reader().ReadBoard(d.Context(), &o, cases.BoardRequest{Parts: board.AllParts, Unsent: flood.UnsentOf(d.session)}))
	for _, it := range o.List(o.Status.Clock + hotline.Time(after.Milliseconds())).Items {
		items = append(items, listedItem{it.Kind.String(), it.Section.String(), it.TLP, it.Task})
	}
	return items
}

// between returns the part of a page between two texts.
func between(page, first, last string) string {
	_, page, _ = strings.Cut(page, first)
	page, _, _ = strings.Cut(page, last)
	return page
}

// now leaves out the line which says whom a FLASH would wake.
func (d *openDesk) now() string { return between(d.browse("", nil), "<main", `id="lines-`) }

func (d *openDesk) shift() string {
	list, _, _ := strings.Cut(between(d.browse("shift", nil), `id="open-`, `id="posts-`), "<form class=\"card\"")
	return list
}

func (d *openDesk) handoverText() string {
	return between(d.browse("shift", nil), "<textarea", "</textarea>")
}

// telephone leaves out the line which says who is on call.
func (d *openDesk) telephone() string {
	return between(plainText(d.call("/view", desktest.Object{"screen": "list"}).HTML), "</header>", `id="on-call"`)
}

func (d *openDesk) status() string { return d.run(d.officer, "status") }

// watch returns the newest frame.
func (d *openDesk) watch() string {
	all, err := os.ReadFile(d.frames)
	d.must(err)
	return codebook.WithoutIsolates(string(all[max(0, bytes.LastIndex(all, []byte("\x1b[H"))):]))
}

func (d *openDesk) handover() string {
	out, err := d.execute(d.Context(), d.officer, func(ctx context.Context, s *cli.Session) {
		viewing.WriteMarksAtHandover(ctx, s, s.NewPrinter(s.Out), hotline.KindHandover)
	}, "look")
	d.must(err)
	return out
}

func (d *openDesk) report() string {
	file := filepath.Join(d.TempDir(), "report.html")
	d.run(d.officer, "status", "--report", file)
	page, err := os.ReadFile(file)
	d.must(err)
	return between(plainText(string(page)), "<body", "</body>")
}
