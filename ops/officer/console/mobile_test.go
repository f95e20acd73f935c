package console

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/desktest"
)

func newMobileBed(t *testing.T) *mobileBed {
	t.Helper()
	t.Parallel()
	return newParties(t, hotline.Suite2).withMobile("L1", "")
}

// ring logs a FLASH of XB with a label, and waits until the desk has it.
func (m *mobileBed) ring(text string, label hotline.TLP) *hotline.Statement {
	m.Helper()
	st := m.XB.Text(m.Time(), "XA", text, hotlinetest.Precedence(hotline.Flash), func(h *hotline.Header) { h.TLP = label })
	m.Group.Take(st)
	m.Until("/", st.ID.String())
	return st
}

// Promise: a paired telephone shows a whole warning, and has the officer's key acknowledge it while
// the desk stays locked. It then offers the numbers and the director, and the desk lists both acts.
func TestTelephoneAcknowledgesAtALockedDesk(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.Group.Take(m.XA.By(m.XA.Header(hotline.KindLadder, m.Time()), m.XA.Rungs(1), "A1"))
	m.Browser.Post("/lock", "back", "/").Has(`id="mobile-lock-hotline"`)
	alert := m.alert()
	m.Group.Take(alert)
	m.Until("/", `data-ring="flash"`)

	read := p.open().Is(http.StatusOK)
	read.Has("XB warns", "FLASH", "ACTUAL", "Use of ICTs against a control network", "TLP:AMBER", `class="left"`)
	m.signedNothing()
	done := p.press(read, "acknowledge").Is(http.StatusOK)
	done.Has(`id="notice"`, `href="tel:&#43;0000100"`, "&lt;b&gt;desk").Lacks(`id="also-rings"`, "0200")
	done.Lacks("· Acknowledgement")
	signed := m.Group.Signed()
	if len(signed) != 1 || *signed[0].Re != alert.ID {
		t.Fatalf("signed: %v", signed)
	}
	ack, err := hotline.Parse(m.Group.Show(signed[0].ID).Raw)
	m.must(err)
	if ack.Header.Authors[0] != m.XA.Officer("L1").Public().ID() || !m.Console.site.Lock.IsLocked() {
		t.Errorf("signed by %s; the desk is locked: %v", ack.Header.Authors[0], m.Console.site.Lock.IsLocked())
	}
	p.press(done, "director").Is(http.StatusOK).Has(`id="notice"`, "XA-A1", "0200 ext. 5").Lacks("tel:0200")
	m.Browser.Get("/mobile").Has("&lt;i&gt;Mine", alert.ID.String()+`">Acknowledge`, ">Call the duty director")
}

// Promise: one signature covers the statements that were on the screen, and none that came later
// or that the label keeps from the telephone.
func TestTelephoneSignsOnlyWhatItShowed(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	texts := map[hotline.ID]string{}
	add := func(text string, label hotline.TLP) {
		st := m.XB.Text(m.Time(), "XA", text, hotlinetest.Precedence(hotline.Flash), func(h *hotline.Header) { h.TLP = label })
		m.Group.Take(st)
		texts[st.ID] = text
	}
	for n := range 14 {
		add(fmt.Sprintf("Wave %d.", n), []hotline.TLP{hotline.TLPAmber, hotline.TLPRed}[n%2])
	}
	m.Until("/", "in all: 14")
	read := p.open().Is(http.StatusOK)
	read.Has("in all: 14", "withheld")
	add("Too late.", hotline.TLPAmber)
	m.Until("/", "in all: 15")
	p.view("").Lacks("Too late.").Has(read.challengeOf("acknowledge"))
	p.press(read, "acknowledge").Is(http.StatusOK).Has(`id="also-rings"`)
	signed := m.Group.Signed()
	if shown := strings.Count(read.Text, "<blockquote"); len(signed) != shown || shown < 2 {
		t.Errorf("%d statements were shown, and %d acknowledged", shown, len(signed))
	}
	for _, it := range signed {
		read.Has(texts[*it.Re])
	}
	if regexp.MustCompile(`Wave \d?[13579]\.`).MatchString(read.Text) {
		t.Errorf("a RED text is shown:\n%s", read.Text)
	}
}

// Promise: above the ministry's label, or without a readable body, a telephone shows sender,
// urgency and deadline, and offers no signature.
func TestTelephoneKeepsToTheLabel(t *testing.T) {
	for _, c := range []struct {
		name, setting string
		label         hotline.TLP
		sealed, shown bool
	}{
		{name: "default", label: hotline.TLPAmberStrict},
		{name: "lowered", setting: "mobile.label = 'green'\n", label: hotline.TLPAmber},
		{name: "raised", setting: "mobile.label = 'TLP:RED'\n", label: hotline.TLPRed, shown: true},
		{name: "unreadable", label: hotline.TLPClear, sealed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newParties(t, hotline.Suite2).withMobile("L1", c.setting)
			p := m.pair()
			m.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
				if c.sealed && r.Show != nil {
					r.Show.Body = nil
				}
			})
			m.ring(secret, c.label)
			read := p.open().Is(http.StatusOK)
			read.Has("XB", "FLASH", `class="left"`)
			if c.shown {
				read.Has(secret, "data-challenge")
			} else {
				read.Has("withheld").Lacks(secret, "data-challenge")
			}
			if list := p.view("list").Has("XB", "FLASH"); strings.Contains(list.Text, secret) != c.shown {
				t.Errorf("the list:\n%s", list.Text)
			}
		})
	}
}

// signingAct is one of the two buttons that make a statement. The same guards hold for both.
type signingAct struct {
	button, post string
	ring         func(m *mobileBed, text string) // makes something wait for the button
}

var signingActs = []signingAct{
	{"acknowledge", "L1", func(m *mobileBed, text string) { m.ring(text, hotline.TLPAmber) }},
	{"release", "R1", func(m *mobileBed, text string) { m.draftFlash(text) }},
}

// pair returns a telephone that may do the act.
func (act signingAct) pair(m *mobileBed) *telephone {
	p := m.pair()
	if act.button == "release" {
		p.allowRelease(passphrase)
	}
	return p
}

// Promise: only a fresh, verified answer of a paired passkey for this site reads or signs anything.
func TestTelephoneRefusesOtherAnswers(t *testing.T) {
	for _, act := range signingActs {
		t.Run(act.button, func(t *testing.T) { act.refusesOtherAnswers(t) })
	}
}

func (act signingAct) refusesOtherAnswers(t *testing.T) {
	t.Parallel()
	m := newParties(t, hotline.Suite2).withMobile(act.post, releaseSetting)
	p, second, colleague := act.pair(m), act.pair(m), m.withMobile("L2", "").pair()
	act.ring(m, "The other.")
	act.ring(m, secret)

	// Without a passkey
	p.view("list").Is(http.StatusUnauthorized)
	p.post("/act", nil).Is(http.StatusUnauthorized)
	p.post("/open", object{"challenge": p.post("/challenge", nil).Challenge}).Is(http.StatusForbidden)

	opening := p.Assert(p.post("/challenge", nil).Challenge)
	read := p.post("/open", opening).Is(http.StatusOK)
	for name, change := range map[string]func(*telephone){
		"another officer's passkey": func(x *telephone) { x.ID, x.Key = colleague.ID, colleague.Key },
		"another key for our id":    func(x *telephone) { x.Key = colleague.Key },
		"another origin":            func(x *telephone) { x.Origin = "https://on-call.example" },
		"another port":              func(x *telephone) { x.Origin = colleague.Address },
		"no user verification":      func(x *telephone) { x.Flags = desktest.UserPresent },
	} {
		t.Log(name)
		x := *p
		change(&x)
		x.open().Is(http.StatusForbidden)
		x.press(read, act.button).Is(http.StatusForbidden)
	}
	second.token = p.token
	second.press(read, act.button).Is(http.StatusForbidden)

	// Replayed, made up, or made for something else
	p.post("/open", opening).Is(http.StatusForbidden)
	p.post("/open", p.Assert(base64url(bytes.Repeat([]byte{1}, 66)))).Is(http.StatusForbidden)
	p.post("/open", p.Assert(read.challengeOf(act.button))).Is(http.StatusForbidden)
	p.post("/act", opening).Is(http.StatusConflict)
	forFirst := p.Assert(read.challengeOf(act.button))
	other := p.view(p.view("list").attribute(`(?s).*data-screen="([0-9a-f]{16}[^"]+)"`)).Is(http.StatusOK)
	if strings.Contains(other.Text, secret) == strings.Contains(read.Text, secret) {
		t.Fatal("both screens show the same statement")
	}
	p.post("/act", forFirst).Is(http.StatusConflict)
	p.post("/act", object{"challenge": other.challengeOf(act.button), "answer": forFirst["answer"]}).Is(http.StatusForbidden)
	m.signedNothing()

	right := p.Assert(other.challengeOf(act.button))
	p.post("/act", right).Is(http.StatusOK)
	p.post("/act", right).Is(http.StatusConflict)

	// Late
	late := p.Assert(p.post("/challenge", nil).Challenge)
	m.Pass(5 * time.Minute)
	p.view("list").Is(http.StatusUnauthorized)
	m.Pass(time.Minute)
	p.post("/open", late).Is(http.StatusForbidden)
	if signed := m.Group.Signed(); len(signed) != 1 {
		t.Errorf("signed: %v", signed)
	}
}

// Promise: pairing needs the passphrase even at an unlocked desk, and its code works once, for a
// few minutes, with a verified user, and not after the desk is locked.
func TestPairingCodeWorksOnce(t *testing.T) {
	m := newMobileBed(t)
	m.Browser.Post("/mobile/hotline", "do", "pair", "passphrase", "wrong").Has(`class="trouble"`).Lacks(`class="qr"`)
	for name, spoil := range map[string]func(p *telephone, code, challenge string){
		"used": func(p *telephone, code, challenge string) {
			first := m.newTelephone()
			first.post("/pair", object{"code": code, "answer": first.Create(challenge)}).Is(http.StatusOK)
		},
		"late":     func(*telephone, string, string) { m.Pass(6 * time.Minute) },
		"replaced": func(*telephone, string, string) { m.newCode() },
		"locked":   func(*telephone, string, string) { m.Browser.Post("/lock") },
		"locked by itself": func(p *telephone, _, _ string) {
			m.Console.site.Lock.UnlockForConvention("hotline")
			m.Pass(59 * time.Minute)
			code := m.newCode()
			m.Pass(2 * time.Minute)
			p.post("/pairing", object{"code": code}).Is(http.StatusForbidden)
			m.Browser.Get("/mobile").Lacks(`class="qr"`)
		},
		"unverified": func(p *telephone, _, _ string) { p.Flags = desktest.UserPresent },
		"false site": func(p *telephone, _, _ string) { p.Origin = "https://on-call.example" },
	} {
		t.Log(name)
		p, code := m.newTelephone(), m.newCode()
		challenge := p.post("/pairing", object{"code": code}).Is(http.StatusOK).Challenge
		spoil(p, code, challenge)
		p.post("/pair", object{"code": code, "answer": p.Create(challenge)}).Is(http.StatusForbidden)
		p.post("/pairing", object{"code": code}).Is(http.StatusForbidden).Lacks("XA")
		p.Flags, p.Origin = desktest.UserPresent|desktest.UserVerified, m.Address
		p.open().Is(http.StatusForbidden)
	}
	m.Browser.Post("/lock")
	m.pair()
	if !m.Console.site.Lock.IsLocked() {
		t.Error("pairing has unlocked the desk")
	}
}

// Promise: a telephone that is removed, stopped, or whose officer is suspended reads and signs
// nothing, not even from the screen that it has open.
func TestTelephoneLosesAccessAtOnce(t *testing.T) {
	for name, end := range map[string]func(*telephone){
		"removed": func(p *telephone) {
			p.Browser.Post("/mobile/hotline", "do", "remove", "telephone", base64url(p.ID)).Has("Removed:")
		},
		"stopped": func(p *telephone) {
			p.Browser.Post("/lock")
			p.Browser.Post("/mobile/hotline", "do", "stop").Lacks("mobile-lock")
			p.Browser.Post("/mobile/hotline", "do", "resume", "passphrase", "wrong")
		},
		"suspended": func(p *telephone) {
			p.suspend(p.Console.site.Sessions.Current()[0].Self.Name)
			p.Group.Await("a refused key", func() bool { return p.Console.site.Sessions.IsKeyRefused("hotline") })
		},
	} {
		for _, act := range signingActs {
			t.Run(name+" "+act.button, func(t *testing.T) {
				t.Parallel()
				b := newParties(t, hotline.Suite2)
				b.Group = b.startGroup() // without a relay, which would keep a suspended key's connection
				m := b.withMobile(act.post, releaseSetting)
				p := act.pair(m)
				act.ring(m, secret)
				read := p.open().Is(http.StatusOK)
				end(p)
				p.press(read, act.button).Is(http.StatusUnauthorized)
				p.view("").Is(http.StatusUnauthorized)
				p.open().Is(http.StatusForbidden)
				m.signedNothing()
				if name == "stopped" {
					m.Browser.Post("/mobile/hotline", "do", "resume", "passphrase", passphrase)
					p.open().Is(http.StatusOK).Has(secret)
				}
			})
		}
	}
}

// Promise: whoever can write the list of telephones cannot pair one, and the desk tells of the
// attempt. An editor's line ends and byte order mark do no harm.
func TestTelephoneAddedByHand(t *testing.T) {
	m := newMobileBed(t)
	p, added, other := m.pair(), m.newTelephone(), m.withMobile("L2", "")
	colleague := other.pair()
	path := filepath.Join(m.home, "telephones.json")
	original, err := os.ReadFile(path)
	m.must(err)
	theirs, err := os.ReadFile(filepath.Join(other.home, "telephones.json"))
	m.must(err)
	entry := fmt.Sprintf(`"telephones": [{"id": %q, "public_key": %q, "name": "x", "paired": 1},`, base64url(added.ID),
		base64.StdEncoding.EncodeToString(added.COSEKey()))
	edited := bytes.Replace(original, []byte(`"telephones": [`), []byte(entry), 1)
	if bytes.Equal(edited, original) || !json.Valid(edited) {
		t.Fatalf("the edit does not fit:\n%s", edited)
	}
	colleague.mobileBed, colleague.Origin = m, m.Address
	for _, text := range [][]byte{edited, theirs, original[:len(original)/2], nil} {
		m.must(os.WriteFile(path, text, 0o600))
		added.open().Is(http.StatusForbidden)
		colleague.open().Is(http.StatusForbidden)
		m.Browser.Get("/").Has(`id="mobile-fault-hotline"`)
	}
	m.must(os.WriteFile(path, append([]byte("\ufeff"), bytes.ReplaceAll(original, []byte("\n"), []byte("\r\n"))...), 0o600))
	p.open().Is(http.StatusOK)

	m.must(os.WriteFile(path, edited, 0o600))
	m.pair().open().Is(http.StatusOK)
	added.open().Is(http.StatusForbidden) // The new signature does not cover the addition.
}

// Promise: a colleague's acknowledgement ends the matter on the telephone, which names the
// colleague.
func TestColleagueEndsTheMatterOnTheTelephone(t *testing.T) {
	m := newMobileBed(t)
	p, colleague := m.pair(), m.Colleague("L2")
	st := m.ring(secret, hotline.TLPAmber)
	read := p.open().Is(http.StatusOK)
	slow := *p
	stale := slow.open().Is(http.StatusOK)
	colleague.Browser.Post(colleague.Browser.Get("/acknowledge/hotline/" + st.ID.String()).Path)
	m.Until("/", `data-ring=""`)
	p.view("").Has("XA-L2").Lacks(secret, read.challengeOf("acknowledge"), `id="rings"`)
	slow.press(stale, "acknowledge").Is(http.StatusOK).Has("XA-L2").Lacks("You have acknowledged")
	if signed := m.Group.Signed(); len(signed) != 1 {
		t.Errorf("signed: %v", signed)
	}
	m.Browser.Get("/mobile").Lacks(st.ID.String())
}

// Promise: when our FLASH does not arrive, the telephone has the number and all that we must tell
// them, and ends the reminders.
func TestTelephoneSaysThatItHasTelephoned(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.Group.Take(m.XA.Text(m.Time(), "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	m.Group.Take(m.XA.Text(m.Time(), "XB", "A second matter.", hotlinetest.Precedence(hotline.Flash)))
	m.Pass(5 * time.Minute)
	m.Until("/", `data-ring="flash"`, "Call us.", "A second matter.")
	read := p.open().Is(http.StatusOK)
	read.Has("Our statement has not reached XB", "0 0100", `id="tell"`, "Call us.", "A second matter.").Lacks("also-rings")
	p.press(read, "telephoned").Is(http.StatusOK).Lacks(`id="rings"`)
	m.Browser.Get("/").Has(`data-ring=""`, "XA-L1 has telephoned XB")
}

// absentKey is a key in a token that can be taken out.
type absentKey struct {
	keys.Signer
	out atomic.Bool
}

func (k *absentKey) Sign(message []byte) ([]byte, error) {
	if k.out.Load() {
		return nil, errors.New("the token is gone")
	}
	return k.Signer.Sign(message)
}

// Promise: a trial sends nothing, and passes only if the key signs and the group answers. Without
// a group the telephone says so and has the numbers. A telephone can be removed without the key.
func TestTrialFindsWhatWouldFailAtNight(t *testing.T) {
	t.Parallel()
	token := new(absentKey)
	m := newParties(t, hotline.Suite2).withMobile("L1", "", func(s *officer.Session) { token.Signer, s.Key = s.Key, token })
	p := m.pair()
	m.catchUp()
	p.open().Is(http.StatusOK).Has(`id="calm"`).Lacks("No lawyer")
	m.fetch(http.MethodGet, "/", "", nil).Lacks("No lawyer")
	p.view("trial").Has("No lawyer")
	try := func() *shown { return p.press(p.view("trial"), "trial").Is(http.StatusOK).shown }

	token.out.Store(true)
	try().Has(`id="failure"`, "token is gone")
	token.out.Store(false)
	m.Group.Refuse(func(q *desk.Request) error {
		if q.Status == nil {
			return nil
		}
		return hotline.Refuse(hotline.CodeInternal, "the disk is gone")
	})
	m.Refresh()
	m.Until("/", "No new alarm")
	try().Has(`id="failure"`, `id="lost"`, "0 0100", "0200 ext. 5").Lacks(`id="calm"`)
	p.open().Is(http.StatusOK).Has(`id="lost"`, "0 0100").Lacks(`id="calm"`)
	m.Browser.Get("/shift").Has("Never tried")

	m.Group.Refuse(nil)
	// This group has no channel that pages.
	try().Has(`id="notice"`, `id="not-ready"`, "No telephone or pager").Lacks(`id="failure"`, "has passed", "When you are paged")
	m.Browser.Get("/shift").Has("Last trial:")
	m.signedNothing()

	token.out.Store(true)
	m.Browser.Post("/mobile/hotline", "do", "remove", "telephone", base64url(p.ID)).Has(`class="trouble"`)
	p.open().Is(http.StatusForbidden)
}

// Promise: desk and telephone warn three weeks before the certificate ends.
func TestCertificateEndIsAnnounced(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.wrongBy.Store(int64(68 * 24 * time.Hour))
	m.Browser.Get("/mobile").Lacks("mobile-certificate")
	m.wrongBy.Store(int64(70 * 24 * time.Hour))
	m.Browser.Get("/mobile").Has(`id="mobile-certificate-hotline"`)
	p.open().Is(http.StatusOK).Has("The certificate")
}

// Promise: a port that is taken and a certificate that has ended are shown, and the desk still
// rings.
func TestFaultOfTheMobileDeskLeavesTheDesk(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite2)
	b.Group = b.startGroup()
	site := desktest.NewMobileSite(t, b.Now().AddDate(-1, 0, 0))
	taken, err := net.Listen("tcp", site.Listen)
	b.must(err)
	defer taken.Close()
	b.profile = site.Settings
	var warnings atomic.Int64
	b.Console, err = Open(Options{Home: t.TempDir(), Sessions: []*officer.Session{b.session(b.Group, "L1")},
		Language: codebook.English, Lock: time.Hour, Now: b.Now, Warn: func(error) { warnings.Add(1) }})
	b.must(err)
	b.serve(b.Console)
	b.Browser = b.enter()
	b.Group.Take(b.alert())
	b.Until("/mobile", `data-ring="flash"`, `id="mobile-fault-hotline"`, "valid only from", "listen tcp")
	b.Group.Await("two warnings in the terminal", func() bool { return warnings.Load() == 2 })
}

// Promise: without the setting there is no site, so no port; the desk offers no pairing.
func TestNoMobileDeskWithoutTheSetting(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	if len(b.Console.site.Mobile) != 0 {
		t.Errorf("sites: %v", b.Console.site.Mobile)
	}
	b.Browser.Get("/mobile").Has("profile.toml").Lacks("passphrase")
	b.Browser.Post("/mobile/hotline", "do", "pair", "passphrase", passphrase).Lacks(`class="qr"`)
}

// Promise: the mobile listener has no route of the desk, even for a paired telephone. A stranger
// learns no name, meets limits, and does not keep the desk from ringing.
func TestStrangerAtTheMobilePort(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	p.open().Is(http.StatusOK)
	ofDesk := append(slices.Collect(maps.Keys(m.Console.routes())), "GET /events", "POST /listening", "GET /typed",
		"POST /typed", "GET /files/console.js", "GET /enter")
	for _, pattern := range ofDesk {
		method, path, _ := strings.Cut(regexp.MustCompile(`\{[a-z]+\}`).ReplaceAllString(pattern, "hotline"), " ")
		if path == "/{$}" {
			continue // each has a first page of its own
		}
		if s := m.fetch(method, path, p.token, nil); s.Status != http.StatusNotFound {
			t.Errorf("%s: status %d", pattern, s.Status)
		}
	}
	for _, route := range []string{"GET /", "GET /?language=ar", "GET /manifest.json", "GET /mobile.js", "POST /challenge",
		"POST /pairing", "POST /pair", "POST /open", "POST /view", "POST /act"} {
		method, path, _ := strings.Cut(route, " ")
		s := m.fetch(method, path, "", []byte("{}")).Lacks("XA-", "Mine", base64url(p.ID), m.XA.Convention.ID.Short())
		if regexp.MustCompile(`[ >]X[AB][ <]`).MatchString(s.Text) {
			t.Errorf("%s names a party:\n%s", route, s.Text)
		}
	}
	if s := m.fetch(http.MethodPost, "/open", "", []byte(`{"code":"`+strings.Repeat("A", 40<<10)+`"}`)); s.Status != http.StatusRequestEntityTooLarge {
		t.Errorf("a large body: status %d", s.Status)
	}

	// The clock stands still, so the rate runs out.
	for n := 0; ; n++ {
		r, err := m.client.Head(m.Address)
		m.must(err)
		m.must(r.Body.Close())
		if r.StatusCode == http.StatusTooManyRequests {
			break
		}
		if n > 100 {
			t.Fatal("no limit on requests")
		}
	}
	m.Pass(time.Minute)
	var last net.Conn
	for range 20 {
		conn, err := net.Dial("tcp", m.Listen)
		m.must(err)
		defer conn.Close()
		last = conn
	}
	// A connection within the limit would get an answer to this.
	_, _ = last.Write([]byte("GET / HTTP/1.1\r\n\r\n"))
	if n, _ := last.Read(make([]byte, 1)); n > 0 {
		t.Error("no limit on connections")
	}
	m.ring(secret, hotline.TLPAmber)
	m.Browser.Get("/").Has(`data-ring="flash"`)
}

// Promise: the telephone is never calm on the word of a node that lacks part of our log.
func TestTelephoneIsNotCalmAtANodeThatIsBehind(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.catchUp()
	p.open().Is(http.StatusOK).Has(`id="calm"`)
	m.Group.Alter(func(_ *desk.Request, r *desk.Reply) { r.Stale = desk.NewStale("XA-1", 0, 0) })
	m.Refresh()
	m.Until("/", "lacks part of our log")
	p.open().Is(http.StatusOK).Has(`id="lost"`).Lacks(`id="calm"`)
}
