package console

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/desktest"
)

// mobileBed is a bed whose console has a mobile desk.
type mobileBed struct {
	*bed
	*desktest.MobileSite
	home, instrument string
	client           *http.Client
}

// withMobile opens a console with a mobile desk and further settings. The first one starts the
// group.
func (b *bed) withMobile(post, settings string, changes ...func(*officer.Session)) *mobileBed {
	b.Helper()
	site := desktest.NewMobileSite(b, b.Now())
	if b.Group == nil {
		b.Group = b.startGroup()
		b.Group.relay = b.Group.startRelay("XA-1")
	}
	own := &bed{TB: b.TB, XA: b.XA, XB: b.XB, Group: b.Group, clock: b.clock, profile: site.Settings + settings}
	s := own.session(b.Group, post)
	b.must(os.WriteFile(filepath.Join(s.Settings.Home, "contacts.toml"), []byte(
		"[[contact]]\nparty = 'XB'\noffice = '<b>desk'\nnumber = '+00 0 0100'\n"+
			"[[contact]]\nparty = 'XA'\noffice = 'director'\nnumber = '0200 ext. 5'\n"), 0o600))
	for _, change := range changes {
		change(s)
	}
	own.run(s)
	return own.atSite(site, s)
}

// atSite waits until a running console serves the site of one of its sessions.
func (b *bed) atSite(site *desktest.MobileSite, s *officer.Session) *mobileBed {
	b.Helper()
	m := &mobileBed{bed: b, MobileSite: site, home: s.Settings.Home, instrument: s.Settings.Instrument()}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: site.Roots, Time: b.Now},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, site.Listen)
		}}
	b.Cleanup(transport.CloseIdleConnections)
	m.client = &http.Client{Transport: transport}
	b.Group.Await("an open port", func() bool {
		conn, err := net.Dial("tcp", site.Listen)
		return err == nil && conn.Close() == nil
	})
	for _, i := range b.Console.site.Sessions.Current() {
		b.Group.Await("a first status", func() bool { return i.CurrentStatus().Status != nil })
	}
	return m
}

// fetch sends a request to the mobile desk, no faster than its limit allows.
func (m *mobileBed) fetch(method, path, token string, body []byte) *shown {
	m.Helper()
	m.Pass(400 * time.Millisecond)
	q, err := http.NewRequestWithContext(m.Context(), method, m.Address+path, bytes.NewReader(body))
	m.must(err)
	q.Header.Set("Authorization", "Bearer "+token)
	r, err := m.client.Do(q)
	m.must(err)
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	m.must(err)
	if r.Header.Get("Set-Cookie") != "" || r.StatusCode == http.StatusOK && r.Header.Get("Cache-Control") != "no-store" {
		m.Errorf("%s leaves something on the telephone: %v", path, r.Header)
	}
	return &shown{TB: m.TB, Status: r.StatusCode, Path: path, Text: string(text)}
}

// telephone is the script of the page, with a passkey in software.
type telephone struct {
	*mobileBed
	desktest.Passkey
	token string
}

var base64url = base64.RawURLEncoding.EncodeToString

type object = map[string]any

func (m *mobileBed) newTelephone() *telephone {
	return &telephone{mobileBed: m, Passkey: desktest.NewPasskey(m.MobileSite)}
}

// answered is a reply to the script. Its Text is the screen, or else the whole reply.
type answered struct {
	*shown
	Challenge, Token, HTML string
}

func (p *telephone) post(path string, body object) *answered {
	p.Helper()
	raw, err := json.Marshal(body)
	p.must(err)
	a := new(answered)
	s := p.fetch(http.MethodPost, path, p.token, raw)
	p.must(json.Unmarshal([]byte(s.Text), a))
	a.shown = s
	a.Text = cmp.Or(a.HTML, a.Text)
	p.token = cmp.Or(a.Token, p.token)
	return a
}

// Is fails the test unless the reply has a status. A refusal must have no screen and no token.
func (a *answered) Is(status int) *answered {
	a.Helper()
	if a.Status != status || status != http.StatusOK && a.HTML+a.Token != "" {
		a.Fatalf("%s: status %d, want %d:\n%s", a.Path, a.Status, status, a.Text)
	}
	return a
}

// attribute returns the value that a pattern captures.
func (s *shown) attribute(pattern string) string {
	s.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(s.Text)
	if m == nil {
		s.Fatalf("%s has no %s:\n%s", s.Path, pattern, s.Text)
	}
	return m[1]
}

func (a *answered) challengeOf(button string) string {
	a.Helper()
	return a.attribute(`id="` + button + `"[^>]* data-challenge="([^"]+)"`)
}

func (m *mobileBed) newCode() string {
	m.Helper()
	return m.Browser.Post("/mobile/"+m.instrument, "do", "pair", "name", "<i>Mine", "passphrase", passphrase).
		Has(`<svg class="qr"`).attribute(`#([A-Z2-7]{26})<`)
}

// pair returns a paired telephone that has not opened the site yet.
func (m *mobileBed) pair() *telephone {
	m.Helper()
	p, code := m.newTelephone(), m.newCode()
	challenge := p.post("/pairing", object{"code": code}).Is(http.StatusOK).Challenge
	p.post("/pair", object{"code": code, "answer": p.Create(challenge)}).Is(http.StatusOK)
	p.token = ""
	return p
}

func (p *telephone) open() *answered {
	p.Helper()
	return p.post("/open", p.Assert(p.post("/challenge", nil).Challenge))
}

func (p *telephone) view(screen string) *answered {
	p.Helper()
	return p.post("/view", object{"screen": screen})
}

func (p *telephone) press(on *answered, button string) *answered {
	p.Helper()
	return p.post("/act", p.Assert(on.challengeOf(button)))
}

// signedNothing fails the test if a console has signed a statement.
func (m *mobileBed) signedNothing() {
	m.Helper()
	if signed := m.Group.Signed(); len(signed) > 0 {
		m.Fatalf("signed: %v", signed)
	}
}
