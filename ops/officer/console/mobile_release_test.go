package console

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/quick"
)

const releaseSetting = "mobile.release = true\n"

// newReleaserBed returns the telephone of XA-R1, which may release.
func newReleaserBed(t *testing.T) *telephone {
	t.Helper()
	t.Parallel()
	p := newParties(t, hotline.Suite2, hotlinetest.NewParty("XC", "console")).withMobile("R1", releaseSetting).pair()
	p.allowRelease(passphrase).Has(`value="forbid-release"`)
	return p
}

func (p *telephone) allowRelease(passphrase string) *shown {
	return p.Browser.Post("/mobile/hotline", "do", "allow-release", "telephone", base64url(p.ID), "passphrase", passphrase)
}

// submitDraft has XA-O1 sign a statement that then waits for XA-R1.
func (m *mobileBed) submitDraft(h hotline.Header, body hotline.Body) hotline.ID {
	m.Helper()
	h.Authors = []keys.ID{m.XA.Officer("O1").Public().ID(), m.XA.Officer("R1").Public().ID()}
	payload := m.XA.Seal(&h, hotline.MustMarshal(body))
	raw, err := hotline.Sign(h, payload, m.XA.Officer("O1"))
	m.must(err)
	st, err := hotline.Parse(raw)
	m.must(err)
	m.Group.Ask(&desk.Request{Draft: &desk.DraftRequest{Statement: raw}})
	m.catchUp()
	return st.ID
}

// openCase logs a detection of an attack on 203.0.113.60, and the assessment that XB is its victim.
func (m *mobileBed) openCase(label hotline.TLP) (assessment *hotline.Statement) {
	m.Helper()
	m.Pass(time.Second)
	h := m.XA.Detection(m.Time()).Header
	h.TLP = label
	rows := []hotline.TrafficRow{{First: m.Time() - 1000, Source: "198.51.100.77", Target: "203.0.113.60"}}
	detection := m.XA.By(h, &hotline.Detection{Traffic: &hotline.Traffic{Rows: rows}}, "O1")
	assessment = m.XA.Assessment(m.Time(), detection, []hotline.Party{"XB"})
	m.Group.Take(detection, assessment)
	return assessment
}

func (m *mobileBed) alertHeader(assessment *hotline.Statement, to hotline.Party) hotline.Header {
	return m.XA.FlashAlert(m.Time(), assessment, []hotline.Party{to}).Header
}

// draftFlash drafts a FLASH warning to XB in a new case.
func (m *mobileBed) draftFlash(text string) hotline.ID {
	m.Helper()
	return m.submitDraft(m.alertHeader(m.openCase(hotline.TLPAmber), "XB"), &hotline.Alert{Facts: hotlinetest.Facts(), Text: text})
}

// openTask opens the site, and then the screen of a statement or draft that waits.
func (p *telephone) openTask(id hotline.ID) *answered {
	p.Helper()
	p.open().Is(http.StatusOK)
	return p.view(p.view("list").attribute(`data-screen="(` + id.String() + `[^"]+)"`)).Is(http.StatusOK)
}

// Promise: a releaser reads a whole draft on the telephone, with the cautions of the desk, and
// releases it while the desk stays locked. The desk lists the act.
func TestTelephoneReleasesAtALockedDesk(t *testing.T) {
	p := newReleaserBed(t)
	p.Browser.Post("/lock").Has("sign and release")
	id := p.draftFlash(secret)
	read := p.open().Is(http.StatusOK)
	read.Has(secret, "FLASH", "I, XA-R1, release")
	atDesk := p.Browser.Get("/release/hotline/" + id.String()).Has("data-code")
	for _, part := range strings.Split(atDesk.Text, `data-code="`)[1:] {
		code, _, _ := strings.Cut(part, `"`)
		read.Has(`data-code="` + code + `"`)
	}
	p.signedNothing()
	p.press(read, "release").Is(http.StatusOK).Has("You have released", "0 0100").Lacks(`id="rings"`)
	if signed := p.Group.Signed(); len(signed) != 1 || signed[0].ID != id || !p.Console.site.Lock.IsLocked() {
		t.Errorf("signed: %v; the desk is locked: %v", signed, p.Console.site.Lock.IsLocked())
	}
	p.Browser.Get("/mobile").Has(id.String() + `">Sign and release`)
}

// Promise: a telephone releases only if the ministry and the releaser have both allowed it, also
// from a screen that is open already. The draft's author cannot release it.
func TestReleaseNeedsBothPermissions(t *testing.T) {
	p := newReleaserBed(t)
	id := p.draftFlash(secret)
	refused := func(x *telephone) {
		t.Helper()
		x.catchUp()
		x.openTask(id).Has(`id="needs-desk"`).Lacks("data-challenge")
	}

	onlyPaired := p.pair()
	onlyPaired.allowRelease("wrong").Has(`class="trouble"`)
	refused(onlyPaired)

	// The list of the first console allows its telephone, but these settings do not.
	off := p.withMobile("R1", "", func(s *officer.Session) { s.Settings.Home = p.home })
	off.Browser.Get("/mobile").Lacks("allow-release", "forbid-release")
	same := *p
	same.mobileBed, same.Origin = off, off.Address
	refused(&same)
	onlyPaired.mobileBed = off
	onlyPaired.allowRelease(passphrase).Has(`class="trouble"`)

	key := p.open().Is(http.StatusOK).challengeOf("release")
	author := p.withMobile("O1", releaseSetting).pair()
	author.allowRelease(passphrase).Has(`class="trouble"`)
	author.catchUp()
	author.open().Is(http.StatusOK).Lacks("data-challenge")
	author.view(p.view("list").attribute(`data-screen="(` + id.String() + `[^"]+)"`)).Lacks(`id="release"`)
	author.post("/act", author.Assert(key)).Is(http.StatusConflict)

	read := p.openTask(id)
	p.Browser.Post("/mobile/hotline", "do", "forbid-release", "telephone", base64url(p.ID))
	p.press(read, "release").Has(`id="needs-desk"`)
	p.signedNothing()
}

// Promise: a passkey's answer releases the draft on its screen, once, and only while that waits.
func TestTelephoneReleasesOnlyWhatItShowed(t *testing.T) {
	p := newReleaserBed(t)
	first, second, withdrawn := p.draftFlash("The first."), p.draftFlash("The second."), p.draftFlash("The third.")

	read := p.openTask(withdrawn)
	p.Browser.Post("/withdraw/hotline/" + withdrawn.String())
	p.press(read, "release").Has("no longer waits").Lacks("You have released")

	forFirst := p.Assert(p.openTask(first).challengeOf("release"))
	read = p.view(p.view("list").attribute(`data-screen="(` + second.String() + `[^"]+)"`))
	p.post("/act", forFirst).Is(http.StatusConflict)
	p.post("/act", object{"challenge": read.challengeOf("release"), "answer": forFirst["answer"]}).Is(http.StatusForbidden)
	p.signedNothing()

	right := p.Assert(read.challengeOf("release"))
	p.post("/act", right).Is(http.StatusOK)
	p.post("/act", right).Is(http.StatusConflict)
	if signed := p.Group.Signed(); len(signed) != 1 || signed[0].ID != second {
		t.Errorf("signed: %v", signed)
	}
}

// Promise: a caution that arises while the releaser reads is shown before anything is signed.
func TestTelephoneShowsANewCautionFirst(t *testing.T) {
	p := newReleaserBed(t)
	assessment, body := p.openCase(hotline.TLPAmber), &hotline.Alert{Facts: hotlinetest.Facts(), Text: secret}
	read := p.openTask(p.submitDraft(p.alertHeader(assessment, "XB"), body))
	read.Lacks(`data-code="repeated"`)
	p.Pass(time.Second)
	p.Group.Take(p.XA.By(p.alertHeader(assessment, "XB"), body, "O2", "R1"))
	again := p.press(read, "release")
	again.Has(`data-code="repeated"`)
	p.signedNothing()
	p.press(again, "release").Has("You have released")
}

// Promise: each piece of a victim's news stops a release once, also if the screen tells of another.
func TestTelephoneStopsForFurtherNews(t *testing.T) {
	quick.Omit(t, "a desk with a telephone")
	t.Parallel()
	p := newParties(t, hotline.Suite3).withMobile("R1", releaseSetting).pair()
	p.allowRelease(passphrase)
	h := p.XB.Header(hotline.KindInquiry, p.Time(), hotlinetest.To("XA"))
	h.Requests = []hotline.Request{hotline.RequestStop}
	q := p.XB.By(h, &hotline.Inquiry{Questions: []string{"Stop it."}}, "O1", "R1")
	p.Group.Take(q)
	inCase := hotlinetest.In(*q.InCase())
	add := func(source string) {
		p.Pass(time.Second)
		traffic := &hotline.Traffic{Rows: []hotline.TrafficRow{{First: p.Time(), Source: source}}}
		p.Group.Take(p.XB.By(p.XB.Header(hotline.KindInformation, p.Time(), hotlinetest.To("XA"), inCase),
			&hotline.Information{Text: "One more.", Traffic: traffic}, "O1"))
	}
	h = p.XA.Header(hotline.KindReply, p.Time(), hotlinetest.To("XB"), inCase, hotlinetest.Re(q.ID),
		hotlinetest.Disposes(hotline.Conclusive))
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	draft := p.submitDraft(h, &hotline.Reply{Text: "Done."})
	add(firstHost)
	read := p.openTask(draft)
	read.Has(`data-code="victim-news"`)
	add(secondHost)
	again := p.press(read, "release")
	again.Has(secondHost)
	p.signedNothing()
	p.press(again, "release").Has("You have released")
}

// Promise: a draft goes to a desk if it or its case is above the label, if it has a file or an
// address that needs consent, or if it is one of several that make one act.
func TestSomeDraftsNeedADesk(t *testing.T) {
	p := newReleaserBed(t)
	alert := func(text string) *hotline.Alert { return &hotline.Alert{Facts: hotlinetest.Facts(), Text: text} }
	for _, c := range []struct {
		says  string
		draft func() hotline.ID
	}{
		{"The label", func() hotline.ID {
			h := p.alertHeader(p.openCase(hotline.TLPAmber), "XB")
			h.TLP = hotline.TLPAmberStrict
			return p.submitDraft(h, alert(secret))
		}},
		{"The label", func() hotline.ID {
			return p.submitDraft(p.alertHeader(p.openCase(hotline.TLPRed), "XB"), alert("Wider."))
		}},
		{"has a file", func() hotline.ID {
			h := p.XA.Header(hotline.KindEvidence, p.Time(), hotlinetest.To("XB"), hotlinetest.In(*p.openCase(hotline.TLPAmber).InCase()))
			file := &hotline.File{Name: "capture", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber}
			return p.submitDraft(h, &hotline.Evidence{Obtained: 1, Text: "A copy.", File: file})
		}},
		{"an address", func() hotline.ID {
			return p.submitDraft(p.alertHeader(p.openCase(hotline.TLPAmber), "XC"), alert("It hit 203.0.113.60."))
		}},
		{"other drafts", func() hotline.ID {
			assessment := p.openCase(hotline.TLPAmber)
			p.submitDraft(p.alertHeader(assessment, "XB"), alert("To both."))
			return p.submitDraft(p.alertHeader(assessment, "XC"), alert("To both."))
		}},
	} {
		id := c.draft()
		p.openTask(id).Has(`id="needs-desk"`, c.says).Lacks("data-challenge", secret, "198.51.100.77")
		p.view("list").Lacks(secret)
		p.Browser.Post("/withdraw/hotline/" + id.String())
	}
	p.signedNothing()
}
