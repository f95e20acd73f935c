package console

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/quick"
)

// signButton is the button that signs an act, on a page that the officer has read.
type signButton struct {
	desk *bed
	path string
	form []string
}

func (s signButton) press() *shown { return s.desk.Browser.Post(s.path, s.form...) }

var sheetPath = regexp.MustCompile(`^/sheet/\w+`)

func buttonOf(desk *bed, review *shown, form ...string) signButton {
	return signButton{desk, sheetPath.FindString(review.Link("/sheet/")), form}
}

// signedAct is an act at one entrance, with what it does at each point of signing.
type signedAct struct {
	post  string
	show  func(b *bed) signButton
	signs int // how many statements and drafts it submits
	// change alters the words or ticks of a post. It is nil if the page has none.
	change func(form []string) []string
	// staysFresh is set if age is no obstacle, because the statements are made at the press.
	staysFresh bool
	// resends is set if a second press after a refusal submits the same bytes, however late.
	resends bool
	// overtake lets a colleague report the same event. It is nil if the act reports none.
	overtake func(b *bed)
}

var wormWarning = slices.Concat([]string{"to", "XB", "text", "A worm."}, allYes)

func reviewWarning(b *bed) signButton {
	return buttonOf(b, b.Browser.Post("/warn/hotline", append([]string{"do", "review"}, wormWarning...)...))
}

func signedActs() map[string]signedAct {
	withOtherText := func(form []string) []string { return append([]string{"text", "Other words."}, form...) }
	detectFirst := func(b *bed) {
		h := b.XA.Header(hotline.KindDetection, b.Time(), hotlinetest.Detected(b.Time()))
		b.Group.Take(b.XA.By(h, &hotline.Detection{Text: "A worm, too."}, "O2"))
	}
	reviewRequest := func(b *bed) signButton {
		return buttonOf(b, b.Browser.Post("/write/hotline/inquiry", "do", "review", "to", "XB", "question", "Is it yours?",
			"releaser", "XA-R1"))
	}
	release := func(b *bed, ticks ...string) signButton {
		releaser := b.Colleague("R1")
		return buttonOf(releaser, releaser.Browser.Get("/release/hotline/"+b.Group.Drafts()[0].ID.String()), ticks...)
	}
	bothStates := []string{"to", "XB", "to", "XC"}
	return map[string]signedAct{
		"a form": {post: "O1", show: reviewRequest, signs: 1, resends: true,
			overtake: func(b *bed) { reviewRequest(b.Colleague("O2")).press() }},
		"a message in its box": {post: "L1", signs: 1, staysFresh: true, resends: true, show: func(b *bed) signButton {
			box := b.Browser.Get("/state/hotline/XB").hiddenFields("/talk/hotline")
			return signButton{b, "/talk/hotline", append(box, "text", "All is quiet.")}
		}},
		"an acknowledgement": {post: "L1", signs: 1, resends: true, show: func(b *bed) signButton {
			alert := b.alert()
			b.Group.Take(alert)
			return buttonOf(b, b.Browser.Get("/acknowledge/hotline/"+alert.ID.String()))
		}},
		"the acknowledgement of an end": {post: "L1", signs: 1, staysFresh: true, resends: true, show: func(b *bed) signButton {
			_, ended := b.receiveEndOfAttack()
			return signButton{b, "/acknowledge/hotline/" + ended.ID.String(), nil}
		}},
		"acknowledgements together": {post: "L1", signs: 2, staysFresh: true, show: func(b *bed) signButton {
			b.Group.Take(b.XB.Text(hotlinetest.Epoch, "XA", "One."), b.XB.Text(hotlinetest.Epoch+1, "XA", "Two."))
			return buttonOf(b, b.Browser.Get("/review/hotline/XB"))
		}},
		"a proposed final report": {post: "O1", signs: 1, resends: true, change: withOtherText, show: func(b *bed) signButton {
			alert, _ := b.receiveEndOfAttack()
			return buttonOf(b, b.Browser.Get("/write/hotline/final?proposed&about="+alert.ID.String()))
		}},
		"a release": {post: "O1", signs: 1, resends: true, show: func(b *bed) signButton {
			reviewRequest(b).press()
			return release(b)
		}},
		"a warning in its review": {post: "O1", show: reviewWarning, signs: 3, overtake: detectFirst},
		"a warning in its form": {post: "O1", signs: 3, change: withOtherText, overtake: detectFirst, show: func(b *bed) signButton {
			key := b.Browser.Post("/warn/hotline", wormWarning...).Has(`id="sign"`).signKey()
			return signButton{b, "/warn/hotline", append([]string{"sign", key}, wormWarning...)}
		}},
		"a flood": {post: "O1", signs: 2, change: func(form []string) []string { return form[:2] },
			show: func(b *bed) signButton { return buttonOf(b, b.reviewFlood(), bothStates...) }},
		"the release of a flood": {post: "O1", signs: 2, show: func(b *bed) signButton {
			buttonOf(b, b.reviewFlood(), bothStates...).press()
			return release(b, bothStates...)
		}},
		"a rota": {post: "A1", signs: 1, resends: true, show: func(b *bed) signButton {
			return buttonOf(b, b.turns(0, "officer", "XA-L1", "officer", "XA-L2"))
		}},
	}
}

// receiveEndOfAttack logs our warning to XB, its question and our reply, and then its bare report
// that the traffic has ended.
func (b *bed) receiveEndOfAttack() (alert, ended *hotline.Statement) {
	alert = b.advisingAlert(b.XA, "XB")
	inCase := []hotlinetest.Option{hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()), hotlinetest.Precedence(hotline.Routine)}
	h := b.XB.Header(hotline.KindInquiry, b.Time(), inCase...)
	asked := b.XB.By(h, &hotline.Inquiry{Questions: []string{"Can you stop it?"}}, "O1", "R1")
	h = b.XA.Header(hotline.KindReply, b.Time(), hotlinetest.To("XB"), hotlinetest.In(*alert.InCase()),
		hotlinetest.Re(asked.ID), hotlinetest.Disposes(hotline.Conclusive))
	reply := b.XA.By(h, &hotline.Words{Text: "We have stopped it."}, "O1", "R1")
	h = b.XB.Header(hotline.KindInformation, b.Time()+1, inCase...)
	h.Re, h.Confirms = &asked.ID, hotline.TrafficEnded
	text := prose.OutcomesAsText(codebook.Open(codebook.English), nil, h.Confirms)
	ended = b.XB.By(h, &hotline.Information{Text: text, Language: "en"}, "O1")
	b.Group.Take(alert, asked, reply, ended)
	return alert, ended
}

// reviewFlood gives the desk a log with a source in XB and one in XC, and returns its review.
func (b *bed) reviewFlood() *shown {
	b.Helper()
	var log strings.Builder
	for _, party := range []hotline.Party{"XB", "XC"} {
		at := b.Now().Add(-time.Minute).UTC().Format("02/Jan/2006:15:04:05 -0700")
		log.WriteString(strings.Repeat(floodHosts[party]+" - - ["+at+"] \"GET / HTTP/1.1\" 200 5 \"-\" \"curl\"\n", 4))
	}
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("log", "access.log")
	b.must(err)
	_, err = io.WriteString(file, log.String())
	b.must(errors.Join(err, form.Close()))
	b.Browser.read(b.Browser.Client.Post(b.Browser.base+"/flood/hotline/log", form.FormDataContentType(), &body))
	answers := []string{"do", "review", "server", floodTarget, "other-min-count", "3", "status", "ACTUAL", "releaser", "XA-R1"}
	b.Browser.Post("/flood/hotline", answers...) // shows the counts
	return b.Browser.Post("/flood/hotline", answers...)
}

// receiveNetworks delivers a party's list, which has the 256 addresses around a host.
func (b *bed) receiveNetworks(p *hotlinetest.Party, host string) {
	b.Helper()
	text := netip.MustParsePrefix(host+"/24").Masked().String() + "\n"
	list := &hotline.Networks{List: sha256.Sum256([]byte(text)), Part: 1, Parts: 1, Networks: hotline.NetworkText(text)}
	st := p.By(p.Header(hotline.KindNetworks, hotlinetest.Epoch, hotlinetest.To("XA")), list, "O1")
	journal := hotlinetest.NewJournal(p, hotlinetest.Epoch)
	if p == b.XB {
		journal = b.Group.peer
	}
	journal.Voters = 1
	d := journal.Send(st, b.Time())
	delivery := &hotline.Delivery{Statement: st.Raw, Sender: d.Sender, Tender: d.Tender}
	if a := b.Group.node.Deliver(b.Context(), st.Header.From, p.Name("1"), delivery); a.Code != "" {
		b.Fatal(a.Text)
	}
}

// floodHosts has a public address for each state that a flood comes from.
var floodHosts = map[hotline.Party]string{"XB": "100.20.0.1", "XC": "100.30.0.1"}

// submissions notes the statements and drafts that desks submit, and refuses them on demand.
type submissions struct {
	mu             sync.Mutex
	isRefusing     bool
	taken, refused []string
}

func (s *submissions) note(r *desk.Request) error {
	var raw []byte
	switch {
	case r.Submit != nil:
		raw = r.Submit.Statement
	case r.Draft != nil:
		raw = r.Draft.Statement
	default:
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isRefusing {
		s.refused = append(s.refused, string(raw))
		return hotline.Refuse(hotline.CodeTooLarge, "no room")
	}
	s.taken = append(s.taken, string(raw))
	return nil
}

func (s *submissions) refuse(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isRefusing = on
}

func (s *submissions) expect(t *testing.T, when string, count int, page *shown) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.taken) != count {
		t.Fatalf("%s: %d submissions, want %d, at %s:\n%s", when, len(s.taken), count, page.Path, page.Text)
	}
}

// Promise: at every entrance, an act is signed as it was shown, by an officer who is there, and
// once. Changed words or ticks, a locked desk, an old page and a colleague's report all sign
// nothing, and a retry makes no second statement.
func TestEveryActIsSignedOneWay(t *testing.T) {
	quick.Omit(t, "a group for each act and each point")
	const tooLong = int64(16 * time.Minute)
	type point struct {
		applies bool
		check   func(*testing.T, *bed, signButton, *submissions)
	}
	for name, a := range signedActs() {
		// signOnPage goes on from a page that has refused to sign, as an officer would.
		signOnPage := func(s signButton, page *shown, more ...string) *shown {
			if strings.HasPrefix(s.path, "/sheet/") {
				more = append(more, s.form...)
			}
			return buttonOf(s.desk, page, more...).press()
		}
		points := map[string]point{
			"changed": {a.change != nil, func(t *testing.T, _ *bed, s signButton, got *submissions) {
				s.form = a.change(s.form)
				page := s.press()
				got.expect(t, "after a change", 0, page)
				if !strings.HasPrefix(page.Path, "/sheet/") || page.Path == s.path {
					t.Errorf("a change leads to %s, and to no new review", page.Path)
				}
			}},
			"locked": {true, func(t *testing.T, _ *bed, s signButton, got *submissions) {
				s.desk.Browser.Post("/lock")
				page := s.press().Has(`name="passphrase"`)
				got.expect(t, "at a locked desk", 0, page)
				if strings.Contains(page.Text, isLockedPage) { // a form is unlocked first, and leads to a review
					page = s.desk.answerLock(page, passphrase)
					got.expect(t, "after the unlocking", 0, page)
					s.desk.Browser.Post("/lock")
				}
				page = signOnPage(s, page, "passphrase", "a wrong one")
				got.expect(t, "with a wrong passphrase", 0, page)
				got.expect(t, "with the passphrase", a.signs, signOnPage(s, page, "passphrase", passphrase))
			}},
			"old": {true, func(t *testing.T, _ *bed, s signButton, got *submissions) {
				s.desk.wrongBy.Store(tooLong)
				want := 0
				if a.staysFresh {
					want = a.signs
				}
				got.expect(t, "on an old page", want, s.press())
			}},
			"repeated": {true, func(t *testing.T, _ *bed, s signButton, got *submissions) {
				first := s.press()
				got.expect(t, "after one press", a.signs, first)
				second := s.press()
				got.expect(t, "after two", a.signs, second)
				s.desk.wrongBy.Store(tooLong)
				got.expect(t, "after a late one", a.signs, s.press())
				if second.Path != first.Path && strings.HasPrefix(s.path, "/sheet/") {
					t.Errorf("the first press leads to %s, the second to %s", first.Path, second.Path)
				}
			}},
			"retried": {true, func(t *testing.T, _ *bed, s signButton, got *submissions) {
				got.refuse(true)
				got.expect(t, "while refused", 0, s.press().Has(`class="trouble"`))
				got.refuse(false)
				s.desk.wrongBy.Store(tooLong)
				want := 0
				if a.resends || a.staysFresh {
					want = a.signs
				}
				got.expect(t, "at a late retry", want, s.press())
				if a.resends && !slices.Equal(got.taken, got.refused) {
					t.Error("the retry has other bytes")
				}
			}},
			"overtaken": {a.overtake != nil, func(t *testing.T, b *bed, s signButton, got *submissions) {
				b.Group.Refuse(nil)
				a.overtake(b)
				b.Group.Refuse(got.note)
				page := s.press()
				got.expect(t, "after a colleague's report", 0, page)
				if page.Status != http.StatusUnprocessableEntity {
					t.Errorf("the page has the status %d", page.Status)
				}
				if !strings.Contains(page.Text, `id="signing"`) { // a warning is back at its form
					page = b.Browser.Get(reviewWarning(b).path)
				}
				got.expect(t, "once the officer knows", a.signs, signOnPage(s, page.Has(`data-code="repeated"`)))
			}},
		}
		for when, p := range points {
			if !p.applies {
				continue
			}
			t.Run(name+"/"+when, func(t *testing.T) {
				t.Parallel()
				xc := hotlinetest.NewParty("XC", "console")
				b := newParties(t, hotline.Suite3, xc).open(a.post, true, "hotline")
				b.receiveNetworks(b.XB, floodHosts["XB"])
				b.receiveNetworks(xc, floodHosts["XC"])
				button, got := a.show(b), new(submissions)
				b.Group.Refuse(got.note)
				p.check(t, b, button, got)
			})
		}
	}
}
