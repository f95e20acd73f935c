package console

import (
	"crypto/tls"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/desktest"
)

// catchUp has the console fetch all that its pages show.
func (b *bed) catchUp() {
	if b.Console == nil { // the bed has only a group so far
		return
	}
	for _, i := range b.Console.site.Sessions.Current() {
		i.Refresh(b.Context())
		i.RefreshBackgroundData(b.Context())
	}
}

// Promise: a site is calm only if every convention of its console is, as of this minute. It says
// that another one rings, and nothing more about it. The two have different icons, and the desk
// warns that they share a name.
func TestTelephoneIsCalmOnlyWithTheWholeConsole(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite2)
	b.Group, b.Second = b.startGroup(), b.startGroup()
	open := func(g *fakeGroup, name string) (*desktest.MobileSite, *officer.Session) {
		site := desktest.NewMobileSite(t, b.Now())
		b.profile = site.Settings
		s := b.session(g, "L1")
		s.Settings.Name = name
		return site, s
	}
	firstSite, first := open(b.Group, "first")
	secondSite, second := open(b.Second, "second")
	b.run(first, second)
	m, other := b.atSite(firstSite, first), b.atSite(secondSite, second)
	name := func(m *mobileBed) string {
		return m.fetch(http.MethodGet, "/manifest.json", "", nil).Lacks("first", "second").attribute(`"name": "([^"]+)"`)
	}
	if name(m) == name(other) {
		t.Errorf("both icons are called %s", name(m))
	}
	b.Browser.Get("/mobile").Has(`data-code="mobile.shared-host"`)

	p := m.pair()
	b.catchUp()
	p.open().Is(http.StatusOK).Has(`id="calm"`)
	b.wrongBy.Store(int64(2 * time.Minute)) // as after the machine has slept
	if list := p.view("list"); b.Now().Sub(b.Console.site.Sessions.Current()[0].CurrentStatus().At) > time.Minute {
		list.Has(`id="incomplete"`).Lacks(`id="calm"`)
	}
	b.wrongBy.Store(0)

	st := b.XB.Text(b.Time(), "XA", secret, hotlinetest.Precedence(hotline.Flash))
	b.Second.Take(st)
	b.Until("/", st.ID.String())
	p.view("list").Has(`id="elsewhere"`).Lacks(`id="calm"`, secret, "XB", "FLASH")
	p.view("trial").Has(`id="elsewhere"`)
}

// Promise: a correction is one card on the telephone, as at the desk, and one tap acknowledges all
// its statements.
func TestCorrectionIsOneCardOnTheTelephone(t *testing.T) {
	t.Parallel()
	m := newParties(t, hotline.Suite3).withMobile("L1", "")
	p := m.pair()
	c := &playedCase{caseGame: &caseGame{bed: m.bed, dice: rand.New(rand.NewPCG(1, 0))}, name: "Worm", origin: m.XB, victim: m.XA}
	c.detection = m.XB.Detection(c.tick())
	c.id = *c.detection.InCase()
	c.warn()
	m.Until("/", c.moves[0].ID.String())
	p.press(p.open(), "acknowledge").Is(http.StatusOK)
	listed := c.listed()
	c.correctInOneAct(listed[0], listed[1:])
	// The desk may know the correction before it has the duty for its last part.
	m.Console.site.Sessions.Current()[0].Refresh(t.Context())
	m.Until("/", "Correction from XB")

	read := p.open().Is(http.StatusOK)
	card, folded, _ := strings.Cut(read.Text, `<details id="parts">`)
	if !strings.Contains(card, "Correction from XB") || !strings.Contains(card, listed[0]) || !strings.Contains(card, "Worm") ||
		strings.Contains(card, "Retraction") || strings.Count(folded, "<article") != 3 {
		t.Errorf("the correction:\n%s", read.Text)
	}
	p.press(read, "acknowledge").Is(http.StatusOK).Lacks(`id="also-rings"`).Has(`id="taken-back"`)
	again := p.view("again").Has("Correction from XB").Lacks("Retraction")
	p.view(again.attribute(`data-screen="(again-[^"]+)"`)).part("taken-back").Has(listed[0], "Unblock")
	if signed := m.Group.Signed(); len(signed) != 4 {
		t.Errorf("signed: %v", signed)
	}
}

// Promise: in a later visit, an attack still has its warning, its numbers and the call for the
// director. Above the label it has only the last two.
func TestAttackKeepsItsNumbersOnTheTelephone(t *testing.T) {
	for label, shown := range map[string]bool{"AMBER": true, "GREEN": false} {
		t.Run(label, func(t *testing.T) {
			t.Parallel()
			m := newParties(t, hotline.Suite2).withMobile("L1", "mobile.label = '"+label+"'\n")
			p, alert := m.pair(), m.alert()
			m.Group.Take(m.XA.By(m.XA.Header(hotline.KindLadder, m.Time()), m.XA.Rungs(1), "A1"), alert)
			m.Browser.Post(m.Browser.Get("/acknowledge/hotline/" + alert.ID.String()).Link("/sheet/"))
			m.Pass(6 * time.Minute)
			m.Until("/", `id="attack-`)

			list := p.open().Is(http.StatusOK)
			attack := p.view(list.Lacks(`id="calm"`).attribute(`data-screen="(attack-[^"]+)"`))
			for _, screen := range []*answered{list, attack} {
				if strings.Contains(screen.Text, said("warns")) != shown {
					t.Errorf("the attack:\n%s", screen.Text)
				}
			}
			if strings.Contains(attack.Text, "<blockquote") != shown {
				t.Errorf("the warning:\n%s", attack.Text)
			}
			attack.Has("0 0100")
			p.press(attack, "director").Is(http.StatusOK).Has(`id="notice"`, "XA-A1")
			p.view("numbers").Has("0 0100", "0200 ext. 5")
		})
	}
}

// Promise: a retraction shows what it takes back, unless that is above the label. Nobody is told to
// act on a retracted warning.
func TestRetractionNamesItsWarningOnTheTelephone(t *testing.T) {
	for label, shown := range map[hotline.TLP]bool{hotline.TLPAmber: true, hotline.TLPRed: false} {
		t.Run(label.String(), func(t *testing.T) {
			m := newMobileBed(t)
			p := m.pair()
			h := m.alert().Header
			h.TLP = label
			alert := m.XB.By(h, &hotline.Alert{Facts: hotlinetest.Facts(), Text: secret}, "O1", "R1")
			h = m.XB.Header(hotline.KindRetract, m.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()),
				hotlinetest.Re(alert.ID), hotlinetest.Reason("mistaken"))
			retraction := m.XB.By(h, &hotline.Words{Text: "Unblock it."}, "O1", "R1")
			m.Group.Take(alert, retraction)
			m.Until("/", "RETRACTED", "Unblock it.")
			if shown {
				p.press(p.openTask(alert.ID), "acknowledge").Has("You have acknowledged").Lacks("responders")
			}
			if read := p.openTask(retraction.ID).Has("Unblock it."); strings.Contains(read.Text, secret) != shown {
				t.Errorf("the retraction:\n%s", read.Text)
			}
		})
	}
}

// Promise: the title of a case does not stand under the weaker label of a message in it.
func TestTelephoneMarksAStricterTitle(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	h := m.alert().Header
	h.TLP = hotline.TLPAmber
	alert := m.XB.By(h, &hotline.Alert{Facts: hotlinetest.Facts(), Text: secret}, "O1", "R1")
	text := m.XB.Text(m.Time(), "XA", "Greetings.", hotlinetest.In(*alert.InCase()), hotlinetest.Precedence(hotline.Flash),
		func(h *hotline.Header) { h.TLP = hotline.TLPGreen })
	m.Group.Take(alert, text)
	m.Until("/", text.ID.String()) // its words reach the table before it is a task
	p.openTask(text.ID).Has("TLP:GREEN", secret, "TLP:AMBER")
}

// Promise: a FLASH shows on the screen of a ROUTINE message, whose button still signs only for
// that. A ROUTINE does not disturb the reader of a FLASH.
func TestFlashShowsOnAnOpenScreen(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	routine := m.XB.Text(m.Time(), "XA", "Greetings.", hotlinetest.Precedence(hotline.Routine))
	m.Group.Take(routine)
	m.Until("/", routine.ID.String())
	read := p.open().Is(http.StatusOK)
	read.Has("Greetings.").Lacks("FLASH")
	m.ring(secret, hotline.TLPAmber)
	p.view("").Has(`id="also-rings"`, "FLASH", read.challengeOf("acknowledge")).Lacks(secret)
	p.open().Has(secret).Lacks(`id="also-rings"`)
}

// Promise: above the label, the officer who must telephone gets the id of our statement, and none
// of its words.
func TestTelephoneDoesNotTellWhatIsAboveTheLabel(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	st := m.XA.Text(m.Time(), "XB", secret, hotlinetest.Precedence(hotline.Flash), func(h *hotline.Header) { h.TLP = hotline.TLPRed })
	m.Group.Take(st)
	m.Pass(5 * time.Minute)
	m.Until("/", `data-ring="flash"`)
	p.open().Has("0 0100", st.ID.Short(), `id="telephoned"`).Lacks(secret)
	p.view("list").Has("XB").Lacks(secret)
}

// Promise: the desk names each address that did not get in, with its cause, until a passkey gets in
// from there.
func TestDeskNamesWhoDidNotGetIn(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.Browser.Get("/shift").Lacks("mobile-doubt")
	dial := func(from string) net.Conn {
		conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).Dial("tcp", m.Listen)
		if err != nil && from != "127.0.0.1" {
			t.Skipf("this system has only one loopback address: %v", err)
		}
		m.must(err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	handshake := func(c *tls.Config) {
		c.ServerName, c.Time = desktest.MobileHost, m.Now
		if tls.Client(dial("127.0.0.1"), c).Handshake() == nil {
			t.Error("the handshake has passed")
		}
	}
	for cause, try := range map[string]func(){
		"network":     func() { dial("127.0.0.9") },
		"certificate": func() { handshake(&tls.Config{}) },
		"old-tls":     func() { handshake(&tls.Config{RootCAs: m.Roots, MaxVersion: tls.VersionTLS12}) },
		"plain":       func() { _, _ = io.WriteString(dial("127.0.0.1"), "GET / HTTP/1.1\r\n\r\n") },
		"name": func() {
			r, err := m.client.Get("https://" + desktest.MobileHost)
			m.must(err)
			m.must(r.Body.Close())
		},
		"passkey": func() { m.newTelephone().open().Is(http.StatusForbidden) },
		"code":    func() { p.post("/pairing", object{"code": "OLD"}).Is(http.StatusForbidden) },
	} {
		row := `data-code="mobile.rejected-` + cause + `"`
		m.Browser.Get("/mobile").Lacks(row)
		m.Pass(2 * time.Second) // The desk is redrawn only so often.
		try()
		m.Until("/mobile", row)
	}
	m.Browser.Get("/shift").Has("mobile-doubt")
	p.open().Is(http.StatusOK)
	if page := m.Browser.Get("/mobile").Has("127.0.0.9"); strings.Count(page.Text, "mobile.rejected-") != 1 {
		t.Errorf("after a telephone got in:\n%s", page.Text)
	}
}
