package console

import (
	"fmt"
	"html"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/party/config"
)

// draftRequest has XA-O1 draft a FLASH request to XB for XA-R1.
func (m *mobileBed) draftRequest() hotline.ID {
	h := m.XA.Header(hotline.KindInquiry, m.Time(), hotlinetest.To("XB"), hotlinetest.Precedence(hotline.Flash))
	return m.submitDraft(h, &hotline.Inquiry{Questions: []string{secret}})
}

// callDirector has XA-L1 call the duty director to the case of a statement.
func (b *bed) callDirector(about *hotline.Statement) {
	call := officer.NewNote{Case: *about.InCase(), Status: hotline.Actual, Act: hotline.NoteCalls}
	_, err := b.session(b.Group, "L1").Signer().Note(b.Context(), call)
	b.must(err)
}

// until opens the site again until one of its screens has all texts.
func (p *telephone) until(screen string, texts ...string) (a *answered) {
	p.Helper()
	p.Group.Await(fmt.Sprintf("a screen %q with %q", screen, texts), func() bool {
		p.catchUp()
		if a = p.open().Is(http.StatusOK); screen != "" {
			a = p.view(screen)
		}
		return a.plain().hasAll(texts)
	})
	return a
}

// plain returns a screen without its escapes, and without the marks around names.
func (s *shown) plain() *shown {
	text := strings.NewReplacer("<bdi>", "", "</bdi>", "").Replace(s.Text)
	return &shown{TB: s.TB, Path: s.Path, Text: codebook.WithoutIsolates(html.UnescapeString(text))}
}

// part returns the element of a screen that has an id, up to the end of its section.
func (a *answered) part(id string) *shown {
	a.Helper()
	_, rest, _ := strings.Cut(a.plain().Has(`id="`+id+`"`).Text, `id="`+id+`"`)
	text, _, _ := strings.Cut(rest, "</section>")
	return &shown{TB: a.TB, Path: id, Text: text}
}

// inOrder fails the test unless a screen has the texts in this order.
func (a *answered) inOrder(texts ...string) {
	a.Helper()
	rest := a.Text
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			a.Fatalf("want %q in this order:\n%s", texts, a.Text)
		}
	}
}

// receiveQuestion has XB ask XA and XC an IMMEDIATE question.
func (b *bed) receiveQuestion() *hotline.Statement {
	asks := &hotline.Question{Matter: 4, Text: "Do we act?", Options: []string{"Act", "Wait"},
		Closes: b.Time() + 40*60_000, Share: hotline.Share{Num: 2, Den: 3}}
	h := b.XB.Header(hotline.KindQuestion, b.Time(), hotlinetest.To("XA", "XC"), hotlinetest.Precedence(hotline.Immediate))
	question := b.XB.By(h, asks, "A1")
	b.Group.Take(question)
	return question
}

// Promise: a telephone shows a question within its label, but nothing that depends on a stricter
// position.
func TestTelephoneDoesNotCountAStricterPosition(t *testing.T) {
	for label, isCounted := range map[hotline.TLP]bool{hotline.TLPAmber: true, hotline.TLPRed: false} {
		t.Run(label.String(), func(t *testing.T) {
			t.Parallel()
			xc := hotlinetest.NewParty("XC", "console")
			p := newParties(t, hotline.Suite2, xc).withMobile("A1", "").pair()
			question := p.receiveQuestion()
			h := xc.Header(hotline.KindPosition, p.Time(), hotlinetest.To("XA", "XB"), hotlinetest.In(*question.InCase()),
				hotlinetest.Re(question.ID))
			h.TLP = label
			p.Group.Take(p.XA.Acknowledgement(p.Time(), question), xc.By(h, &hotline.Position{Choice: 1, Confidence: 1}, "A1"))
			p.Until("/", "1 for")
			list := p.view(p.until("list", "Do we act?").attribute(`data-screen="(` + question.ID.String() + `[^"]+)"`))
			if strings.Contains(list.Text, "1 for") != isCounted || strings.Contains(list.Text, "withheld") == isCounted {
				t.Errorf("the question:\n%s", list.Text)
			}
		})
	}
}

// Promise: the liaison who acknowledges a question is told, above the green bar, which colleague
// must answer it. The list and the desk go on naming that colleague.
func TestTelephoneNamesWhoMustAnswerAQuestion(t *testing.T) {
	t.Parallel()
	p := newParties(t, hotline.Suite2, hotlinetest.NewParty("XC", "console")).withMobile("L1", "").pair()
	p.receiveQuestion()
	done := p.press(p.until("", `id="acknowledge"`), "acknowledge")
	done.part("still").Has("XA-A1")
	done.inOrder(`id="still"`, `id="notice"`)
	p.view("list").part("for-colleague").Has("Do we act?", "XA-A1", "“Act”")
	p.Until("/", "This needs a colleague").plain().Has("This needs a colleague: XA-A1")
}

// followUp has XB list sources in a follow-up to its warning.
func (b *bed) followUp(alert *hotline.Statement, sources ...string) *hotline.Statement {
	b.Pass(time.Second)
	body := &hotline.Alert{Facts: hotlinetest.Facts(), Text: "One more.", Traffic: new(hotline.Traffic)}
	for _, s := range sources {
		body.Traffic.Rows = append(body.Traffic.Rows, hotline.TrafficRow{First: start, Source: s, Target: "203.0.113.44"})
	}
	h := b.XB.Header(hotline.KindSupplement, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()), hotlinetest.Re(alert.ID))
	st := b.XB.By(h, body, "O1", "R1")
	b.Group.Take(st)
	return st
}

func (b *bed) retractionOf(st *hotline.Statement) *hotline.Statement {
	b.Pass(time.Second)
	h := b.XB.Header(hotline.KindRetract, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*st.InCase()), hotlinetest.Re(st.ID),
		hotlinetest.Reason("mistaken"), hotlinetest.Status(st.Header.Status))
	retraction := b.XB.By(h, &hotline.Words{Text: "That was wrong."}, "O1", "R1")
	b.Group.Take(retraction)
	return retraction
}

// Promise: a retraction shows as taken back only what it takes back, and says what to unblock:
// before the acknowledgement, after it, and when it is read again.
func TestTelephoneSaysWhatToUnblock(t *testing.T) {
	const valid, wrong = "198.51.100.3", "198.51.100.5"
	p := newMobileBed(t).pair()
	alert := p.receiveFlashOf(p.XB.Detection(p.Time()), valid)
	more := p.followUp(alert, valid, wrong)
	p.Group.Take(p.XA.Acknowledgement(p.Time(), alert), p.XA.Acknowledgement(p.Time(), more))
	retraction := p.retractionOf(more)
	check := func(screen *answered) *answered {
		t.Helper()
		screen.part("taken-back").Has(wrong, "Unblock").Lacks(valid)
		screen.part("listed").Has(valid).Lacks(wrong)
		return screen
	}
	read := check(p.until("", "That was wrong.", `id="acknowledge"`))
	if strings.Count(read.Text, valid) != 1 {
		t.Errorf("the valid address is also among what is retracted:\n%s", read.Text)
	}
	check(p.press(read, "acknowledge"))
	check(p.view(p.view("again").attribute(`data-screen="(again-` + retraction.ID.String() + `)"`))).Lacks(`id="acknowledge"`)
}

// Promise: nobody is told to unblock an address while an attack that the telephone may not show
// could list it.
func TestTelephoneUnblocksNothingDuringAStricterAttack(t *testing.T) {
	const source = "198.51.100.3"
	p := newMobileBed(t).pair()
	first := p.receiveFlashOf(p.XB.Detection(p.Time()), source)
	p.Pass(time.Second)
	h := p.XB.FlashAlert(p.Time(), p.XB.Detection(p.Time()), []hotline.Party{"XA"}).Header
	h.TLP = hotline.TLPRed
	rows := []hotline.TrafficRow{{First: start, Source: source, Target: "203.0.113.44"}}
	red := p.XB.By(h, &hotline.Alert{Facts: hotlinetest.Facts(), Text: secret, Traffic: &hotline.Traffic{Rows: rows}}, "R1")
	p.Group.Take(red, p.XA.Acknowledgement(p.Time(), red), p.XA.Acknowledgement(p.Time(), first))
	p.retractionOf(first)
	p.until("", "That was wrong.", `id="acknowledge"`).part("taken-back").Has(source, "before you unblock").Lacks("Unblock", "Keep")
}

// Promise: "Read again" has the newest ten statements that this officer has acknowledged in the
// last day, and counts the others. It has none of a colleague, and nothing above the label.
func TestTelephoneReadsAgain(t *testing.T) {
	p := newMobileBed(t).pair()
	receive := func(text, post string, label hotline.TLP) {
		p.Pass(time.Second)
		st := p.XB.Text(p.Time(), "XA", text, func(h *hotline.Header) { h.TLP = label })
		ack := p.XA.Acknowledgement(p.Time(), st)
		p.Group.Take(st, p.XA.By(ack.Header, new(hotline.Note), post))
	}
	receive("Yesterday.", "L1", hotline.TLPAmber)
	p.Pass(25 * time.Hour)
	for n := range 11 {
		receive(fmt.Sprintf("Number %d.", n), "L1", hotline.TLPAmber)
	}
	receive(secret, "L1", hotline.TLPRed)
	receive("For a colleague.", "L2", hotline.TLPAmber)
	list := p.until("again", "Number 10.")
	list.inOrder("Number 10.", "Number 2.", `data-more="2"`)
	list.Lacks("Yesterday.", "Number 1.", "For a colleague.", secret)
	p.view(list.attribute(`data-screen="(again-[^"]+)"`)).Has("withheld").Lacks(secret)
}

// Promise: the director who is called reads who calls, and about which attack. The caller is told
// first that the director needs a desk.
func TestTelephoneTellsTheDirectorWhoCalls(t *testing.T) {
	m := newMobileBed(t)
	caller, director := m.pair(), m.withMobile("A1", "").pair()
	m.Group.Take(m.XA.By(m.XA.Header(hotline.KindLadder, m.Time()), m.XA.Rungs(1), "A1"))
	m.receiveFlashOf(m.XB.Detection(m.Time()), "198.51.100.11")
	done := caller.press(caller.until("", `id="acknowledge"`), "acknowledge")
	done.inOrder("needs a desk", `id="director"`)
	caller.press(done, "director")
	call := director.until("", "XA-L1", `id="attack"`)
	call.part("alarm").Has("XA-L1", "A worm.")
	call.Has(`id="needs-desk"`, "0 0100")
}

// Promise: an officer who was paged learns that a colleague has dealt with it. Every screen names
// who is on call, and a screen about another state does not offer our own numbers.
func TestTelephoneSaysThatAPageIsOver(t *testing.T) {
	m := newMobileBed(t)
	p := m.pair()
	m.Group.Take(m.XA.By(m.XA.Header(hotline.KindLadder, m.Time()), m.XA.Watches(1, m.Time()), "A1"))
	st := m.ring(secret, hotline.TLPAmber)
	read := p.until("", `id="acknowledge"`, "duty director")
	read.part("on-call").Has("XA-L1", "XA-A1")
	m.Group.Take(m.XA.By(m.XA.Acknowledgement(m.Time(), st).Header, new(hotline.Note), "L2"))
	p.until("list", `id="page-over"`, "XA-L2 acknowledged")

	m.ring("Another.", hotline.TLPAmber)
	p.press(p.until("", `id="acknowledge"`), "acknowledge").Has("0 0100").Lacks("0200 ext. 5")
}

// Promise: the trial passes only for an officer whom a page can reach, and names the findings about
// that officer.
func TestTelephoneTrialNeedsAWayToWake(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite2)
	b.configure = func(c *config.Config) {
		c.Pages = []config.Page{{Name: "app", Kind: "command", Argv: []string{"/bin/true"}}}
		for _, post := range []string{"A1", "L1", "O1", "R1", "T1"} {
			c.Officers = append(c.Officers, config.Officer{Name: b.XA.Name(post), Addresses: map[string]string{"app": post}})
		}
	}
	b.Group = b.startGroup()
	b.Group.relay = b.Group.startRelay("XA-1")
	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindLadder, b.Time()), b.XA.Rungs(1), "A1"))
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Status != nil {
			r.Status.Alarms = nil // XB runs no node here
		}
	})
	for post, want := range map[string]string{"L1": "has passed", "L2": "An officer has no number", "R2": "No page can reach you"} {
		p := b.withMobile(post, "").pair()
		p.open()
		result := p.press(p.view("trial"), "trial").Has(want)
		if passed := strings.Contains(result.Text, "has passed"); passed != (post == "L1") {
			t.Errorf("the trial of %s has passed: %t", post, passed)
		}
	}
}

// Promise: after the telephones were stopped, only those that the officer ticks work again.
func TestStoppedTelephoneStaysOut(t *testing.T) {
	for _, do := range []string{"pair", "resume"} {
		t.Run(do, func(t *testing.T) {
			m := newMobileBed(t)
			lost, kept := m.pair(), m.pair()
			page := m.Browser.Post("/mobile/hotline", "do", "stop")
			page.Has(`name="keep" value="` + base64url(lost.ID) + `">`)
			form := []string{"do", do, "passphrase", passphrase, "keep", ""}
			if do == "resume" {
				m.Browser.Post("/mobile/hotline", form...).Has(`class="trouble"`).Lacks("Removed:")
			}
			m.Browser.Post("/mobile/hotline", append(form, "keep", base64url(kept.ID))...).Has("Removed:")
			lost.open().Is(http.StatusForbidden)
			kept.open().Is(http.StatusOK)
		})
	}
}

// Promise: a flood is released from a telephone after one review, which has the desk's table.
func TestTelephoneReleasesAFlood(t *testing.T) {
	p := newReleaserBed(t)
	p.receiveNetworks(p.XB, floodHosts["XB"])
	p.receiveNetworks(p.XA.Peer("XC"), floodHosts["XC"])
	drafter := p.Colleague("O1")
	buttonOf(drafter, drafter.reviewFlood(), "to", "XB", "to", "XC").press()
	read := p.until("", `id="release"`)
	read.part("flood").Has("XB", "XC", floodTarget)
	if len(p.Group.Drafts()) != 2 || strings.Count(read.Text, "<article") != 1 {
		t.Fatalf("want two drafts, and their words once:\n%s", read.Text)
	}
	p.press(read, "release").Has(`id="notice"`).Lacks(`id="failure"`, `id="rings"`)
	signed := slices.DeleteFunc(p.Group.Signed(), func(it desk.InboxItem) bool { return it.From != "XA" })
	if left := p.Group.Drafts(); len(left) != 0 || len(signed) != 2 {
		t.Errorf("%d drafts wait, and %d statements are signed", len(left), len(signed))
	}
}

// Promise: an exercise is marked on each screen that follows its acknowledgement, and its
// retraction unblocks no address that a real attack lists.
func TestTelephoneKeepsAnExerciseApart(t *testing.T) {
	const source = "198.51.100.77"
	p := newMobileBed(t).pair()
	actual := p.receiveFlashOf(p.XB.Detection(p.Time()), source)
	p.Pass(time.Second)
	exercise := hotlinetest.Status(hotline.Exercise)
	h := p.XB.FlashAlert(p.Time(), p.XB.Detection(p.Time(), exercise), []hotline.Party{"XA"}, exercise).Header
	rows := []hotline.TrafficRow{{First: start, Source: source, Target: "203.0.113.44"}}
	drill := p.XB.By(h, &hotline.Alert{Facts: hotlinetest.Facts(), Text: "A drill.", Traffic: &hotline.Traffic{Rows: rows}}, "R1")
	p.Group.Take(p.XA.Acknowledgement(p.Time(), actual), drill)
	done := p.press(p.until("", "A drill.", `id="acknowledge"`), "acknowledge")
	done.Lacks("responders").Has("This is an exercise.", "A drill.")
	done.part("listed").Has("EXERCISE")

	p.retractionOf(drill)
	done = p.press(p.until("", "That was wrong.", `id="acknowledge"`), "acknowledge")
	done.part("taken-back").Has("EXERCISE", "Keep "+source).Lacks("Unblock")
	p.Browser.Get("/shift").Has("Keep").Lacks("Unblock")
}

// Promise: the handover marks each message and each draft of an exercise.
func TestHandoverMarksAnExercise(t *testing.T) {
	m := newMobileBed(t)
	exercise := hotlinetest.Status(hotline.Exercise)
	text := m.XB.Text(m.Time(), "XA", "Shut it down.", exercise)
	m.Group.Take(text, m.XA.Acknowledgement(m.Time(), text))
	h := m.XA.Header(hotline.KindInquiry, m.Time(), hotlinetest.To("XB"), exercise)
	m.submitDraft(h, &hotline.Inquiry{Questions: []string{"Is it yours?"}})
	_, proposed, _ := strings.Cut(m.Until("/shift", "Shut it down.", "XA-R1").plain().Text, "<textarea")
	for line := range strings.Lines(proposed) {
		isOfExercise := strings.Contains(line, "Shut it down.") || strings.Contains(line, "XA-R1)")
		if isOfExercise && !strings.Contains(line, "EXERCISE") {
			t.Errorf("an unmarked line: %s", line)
		}
	}
	m.Until("/states", "Shut it down.").Has("EXERCISE")
}

// Promise: after a follow-up with a new address, the officer is told to have it acted on. An older
// retraction in the case does not come first.
func TestTelephoneNamesANewAddressAfterwards(t *testing.T) {
	p := newMobileBed(t).pair()
	alert := p.receiveFlashOf(p.XB.Detection(p.Time()), "198.51.100.3")
	wrong := p.followUp(alert, "198.51.100.3", "198.51.100.5")
	for _, st := range []*hotline.Statement{alert, wrong, p.retractionOf(wrong)} {
		p.Group.Take(p.XA.Acknowledgement(p.Time(), st))
	}
	p.followUp(alert, "198.51.100.3", "198.51.100.91")
	done := p.press(p.until("", "New in this report", `id="acknowledge"`), "acknowledge")
	done.part("still").Has("responders")
	done.inOrder(`id="notice"`, "New in this report", `id="taken-back"`)
}

// Promise: the officer who must answer an urgent request finds it before a colleague's vote, with
// its attack. An officer on call whose key is suspended is marked.
func TestTelephonePutsOurOwnTaskFirst(t *testing.T) {
	t.Parallel()
	p := newParties(t, hotline.Suite3, hotlinetest.NewParty("XC", "console")).withMobile("O1", "").pair()
	h := p.XB.Header(hotline.KindInquiry, p.Time(), hotlinetest.To("XA"), hotlinetest.Precedence(hotline.Immediate))
	h.Requests = []hotline.Request{hotline.RequestStop}
	rows := []hotline.TrafficRow{{First: start, Source: "203.0.113.44", Target: "198.51.100.3"}}
	request := p.XB.By(h, &hotline.Inquiry{Questions: []string{secret}, Traffic: &hotline.Traffic{Rows: rows}}, "O1", "R1")
	p.Group.Take(request, p.XA.Acknowledgement(p.Time(), request), p.XA.Acknowledgement(p.Time(), p.receiveQuestion()))
	list := p.until("list", `id="for-colleague"`, `id="attacks"`)
	list.inOrder("At a desk", "asks us to stop", `id="for-colleague"`)
	list.part("on-call").Has("XA-L2")
	list.inOrder("At a desk", "Case: <q", `id="for-colleague"`)
	p.openTask(request.ID).part("attack").Has("203.0.113.44", "Please stop it")
	p.suspend("XA-L2")
	p.until("list", "(key suspended)").part("on-call").Has("XA-L2 (key suspended)")
	p.Browser.Get("/system").Has("XA-L2 (key suspended)")
}
