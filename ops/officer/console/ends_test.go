package console

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/quick"
)

// The codes of Facts.State.
const markOngoing, markEnded = 1, 3

// wordAttack finds "attack" and "attacker" in each language, with the words around them.
var wordAttack = regexp.MustCompile(`(?i).{0,40}(attack|attaqu|ataque|ataca|атак|攻击|هجوم|هجمات|مهاجم).{0,40}`)

// receiveFinal has XB send us the final report on its warning.
func (b *bed) receiveFinal(alert *hotline.Statement, mark uint8) *hotline.Statement {
	b.Pass(time.Second)
	facts := hotlinetest.Facts()
	facts.State = mark
	h := b.XB.Header(hotline.KindFinal, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
	final := b.XB.By(h, &hotline.Final{Facts: facts, Text: "The server is off."}, "O1", "R1")
	b.Group.Take(final)
	return final
}

// acknowledgeAndDeliver leaves no duty of a statement.
func (b *bed) acknowledgeAndDeliver(st *hotline.Statement) {
	ack := b.XA.Acknowledgement(b.Time(), st)
	b.Group.Take(ack)
	b.Group.Receipt(ack.ID)
}

// Promise: no screen of either state calls an accident an attack, in any language. Only the way to
// report a new attack has that word.
func TestNoHeadingCallsAnAccidentAnAttack(t *testing.T) {
	quick.Omit(t, "many screens in six languages")
	t.Parallel()
	markup := regexp.MustCompile(`<[^>]*>`)
	for _, origin := range []string{"XA", "XB"} {
		m := newParties(t, hotline.Suite3).withMobile("L1", "").pair()
		from, to := m.XB, hotline.Party("XA")
		if origin == "XA" {
			from, to = m.XA, "XB"
		}
		var alert *hotline.Statement
		for range 2 { // the page of each names the other
			m.Pass(time.Second)
			facts := hotlinetest.Facts()
			facts.Nature, facts.Category = casefile.NatureAccident, 5
			rows := []hotline.TrafficRow{{First: start, Source: "198.51.100.3", Target: "203.0.113.44"}}
			body := &hotline.Alert{Facts: facts, Text: "A faulty update.", Traffic: &hotline.Traffic{Rows: rows}}
			detection := from.Detection(m.Time())
			alert = from.By(from.FlashAlert(m.Time(), detection, []hotline.Party{to}).Header, body, "R1")
			if origin == "XA" {
				h := from.Assessment(m.Time(), detection, []hotline.Party{to}).Header
				m.Group.Take(detection, from.By(h, &hotline.Assessment{Facts: facts}, "O1"), alert)
			} else {
				m.Group.Take(alert, m.XA.Acknowledgement(m.Time(), alert))
			}
		}
		m.catchUp()
		m.Until(casePathOf(alert), `id="elsewhere"`)
		m.until("list", `id="attacks"`)

		for _, language := range codebook.Languages {
			m.Browser.Post("/language", "language", string(language))
			screens := map[string]string{"the telephone": m.view("list").Text}
			for _, path := range []string{"/", "/shift", "/cases", casePathOf(alert), "/print/hotline",
				"/print/hotline/" + alert.InCase().Key()} {
				screens[path] = m.Browser.Get(path).Text
			}
			for name, page := range screens {
				if _, main, ok := strings.Cut(page, "<main"); ok {
					page, _, _ = strings.Cut(main, "</main>")
				}
				if _, body, ok := strings.Cut(page, "</style>"); ok {
					page = body
				}
				for _, found := range wordAttack.FindAllString(markup.ReplaceAllString(page, "\n"), -1) {
					t.Errorf("from %s, %s in %s: %s", origin, name, language, found)
				}
			}
		}
	}
}

// Promise: the counts of what was not read, and the headings of the door, cannot know what a state
// calls an event. They call none an attack.
func TestNoCountCallsAnEventAnAttack(t *testing.T) {
	for _, key := range []codebook.Key{"console.attacks", "console.attacks-unread", "console.cases-unread", "report.left-attacks",
		"report.part", "mobile.attack-at-desk", "mobile.do-attack", "write.attack-over", "write.attack-add",
		"write.attack-over-unread", "write.listing-advice-elsewhere", "write.listing-advice-unchecked"} {
		for _, language := range codebook.Languages {
			text := codebook.Open(language).Text(key, "count", "1", "party", "XB", "label", "RED", "list", "a")
			if wordAttack.MatchString(text) {
				t.Errorf("%s in %s: %s", key, language, text)
			}
		}
	}
}

// Promise: a closed case is green only once its victim has said that the traffic has ended. Until
// then, its page asks the victim.
func TestOriginsWordAloneIsNotGreen(t *testing.T) {
	t.Parallel()
	const green, question = `class="badge good"`, `id="ask-end-XB"`
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	alert := b.receiveFlashOf(b.XB.Detection(b.Time()), "198.51.100.3")
	b.acknowledgeAndDeliver(alert)
	b.acknowledgeAndDeliver(b.receiveFinal(alert, markEnded))
	b.catchUp()

	b.Browser.Get(casePathOf(alert)).Has("standing closed", question).Lacks(green, "closed confirmed")
	b.Until("/cases?show=ended", casePathOf(alert)).Lacks(green)

	b.Pass(time.Second)
	review := b.Browser.Post("/traffic/hotline", "traffic", "ended", "to", "XB", "case", alert.ID.String())
	b.Browser.Post(review.Path, "passphrase", passphrase)
	word := b.Group.Signed()[0]
	b.Group.Receipt(word.ID)
	st, err := hotline.Parse(b.Group.Show(word.ID).Raw)
	b.must(err)
	b.Group.Take(b.XB.Acknowledgement(b.Time(), st))
	b.catchUp()

	b.Browser.Get(casePathOf(alert)).Has(green, "closed confirmed").Lacks(question)
	b.Until("/cases?show=ended", casePathOf(alert), green)
}

// Promise: each review of an acknowledgement asks the victim about a report that says "ended". An
// answer signs the acknowledgement alone, and leads to a review of its own.
func TestAcknowledgementOfAnEndAsksTheVictim(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		review func(final *hotline.Statement) string
		says   hotline.Confirmation
	}{
		"one statement": {func(st *hotline.Statement) string { return "/acknowledge/hotline/" + st.ID.String() }, hotline.TrafficEnded},
		"its case":      {func(st *hotline.Statement) string { return "/review/hotline/" + st.InCase().Key() }, hotline.TrafficContinues},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
			alert := b.receiveFlashOf(b.XB.Detection(b.Time()), "198.51.100.3")
			b.acknowledgeAndDeliver(alert)
			button := `name="` + c.says.String() + `" value="`

			unended := b.receiveFinal(alert, markOngoing)
			b.Browser.Get(c.review(unended)).Has("/sheet/").Lacks(button)
			b.acknowledgeAndDeliver(unended)

			final := b.receiveFinal(alert, markEnded)
			review := b.Browser.Get(c.review(final)).Has(prose.English("console.step-ended"), prose.English("console.step-continues"))
			b.Pass(time.Second)
			next := b.Browser.Post(review.Path, c.says.String(), review.attribute(button+`([^"]+)"`), "passphrase", passphrase)
			if signed := b.Group.Signed(); len(signed) != 1 || *signed[0].Re != final.ID {
				t.Fatalf("signed before the answer was reviewed: %+v", signed)
			}

			b.Browser.Post(next.Has(casefile.Phrase(c.says)).Path)
			f, err := b.Console.site.Sessions.Current()[0].Reader().FileOfCase(t.Context(), *alert.InCase())
			b.must(err)
			if got := f.Between("XA", "XB").Says; got != c.says {
				t.Errorf("we say %s", got)
			}
			b.Browser.Get(casePathOf(alert)).Lacks(`id="ask-end-XB"`)
		})
	}
}

// Promise: the victim is asked about a third state's "ended" too, and about a final report that
// follows a reply. Its answer then goes where it counts.
func TestEachReportOfAnEndCanBeAnswered(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		confirm := func(report *hotline.Statement) *casefile.Attack {
			review := xb.liaison.open("/review/hotline/"+report.InCase().Key(), nil)
			answer := xb.liaison.open(review.signButton().form().attr("action"),
				url.Values{"ended": {review.first("button", "name=ended").attr("value")}})
			xb.liaison.press(answer.signButton(), nil)
			time.Sleep(5 * time.Second)
			return xb.caseOf(report).File.Between("XB", report.Header.From)
		}

		report := xc.send(hotline.KindThirdPartyReport, nil, "to=XB", "concerned=XA", "text=A scan.", "state=ended",
			"observation="+rowFrom(firstHost))
		if a := confirm(report); a.Traffic != casefile.Ended {
			xb.Errorf("after a third state's report: %s", a.Traffic)
		}

		alert := xa.warn([]string{"XB"})[0]
		request := xb.send(hotline.KindInquiry, alert, "request=stop", "question=Stop it.")
		xa.send(hotline.KindReply, request, "outcome=stop=done")
		if a := confirm(xa.send(hotline.KindFinal, alert, "state=ended", "text=It is off.")); a.Traffic != casefile.Ended {
			xb.Errorf("after a reply: %s", a.Traffic)
		}
	})
}

// Promise: an end that its author has since gone back on is not put to the victim.
func TestOutdatedEndIsNotAskedAbout(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	alert := b.receiveFlashOf(b.XB.Detection(b.Time()), "198.51.100.3")
	path := "/acknowledge/hotline/" + b.receiveFinal(alert, markEnded).ID.String()
	b.Browser.Get(path).Has(`name="ended"`)
	b.receiveFinal(alert, markOngoing)
	b.Browser.Get(path).Has("/sheet/").Lacks(`name="ended"`)
}

// Promise: the telephone, which cannot sign the victim's answer, says that one is wanted.
func TestTelephoneAsksAboutAnEnd(t *testing.T) {
	p := newMobileBed(t).pair()
	alert := p.receiveFlashOf(p.XB.Detection(p.Time()), "198.51.100.3")
	p.acknowledgeAndDeliver(alert)
	p.receiveFinal(alert, markEnded)
	p.press(p.until("", "The server is off.", `id="acknowledge"`), "acknowledge").Has(`id="ask-end"`)
}

// Promise: a victim's word is marked as overtaken also if the newer one is acknowledged already,
// and no longer once that is retracted.
func TestAcknowledgedWordOvertakesToo(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	h := b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA"))
	h.Requests = []hotline.Request{hotline.RequestStop}
	request := b.XB.By(h, &hotline.Inquiry{Questions: []string{"A flood of packets."}}, "O1", "R1")
	b.Group.Take(request)
	b.acknowledgeAndDeliver(request)
	header := func(k hotline.Kind, more ...hotlinetest.Option) hotline.Header {
		b.Pass(time.Second)
		return b.XB.Header(k, b.Time(), append(more, hotlinetest.To("XA"), hotlinetest.In(*request.InCase()))...)
	}
	word := func(says hotline.Confirmation) *hotline.Statement {
		st := b.XB.By(header(hotline.KindInformation), &hotline.Information{Text: casefile.Phrase(says)}, "O1")
		b.Group.Take(st)
		return st
	}
	isOvertaken := func(st *hotline.Statement) bool {
		r := b.Console.site.Sessions.Current()[0].Reader()
		status, err := r.StatusWithAllDuties(t.Context())
		b.must(err)
		for _, task := range r.Agenda(t.Context(), status, nil).Alarms {
			if task.Subject == st.ID {
				return task.Overtaken
			}
		}
		t.Fatal("the word does not ring")
		return false
	}

	ended := word(hotline.TrafficEnded)
	if isOvertaken(ended) {
		t.Error("the only word is overtaken")
	}
	continues := word(hotline.TrafficContinues)
	b.acknowledgeAndDeliver(continues)
	if !isOvertaken(ended) {
		t.Error("the older word is not overtaken")
	}
	retraction := header(hotline.KindRetract, hotlinetest.Re(continues.ID), hotlinetest.Reason("mistaken"))
	b.Group.Take(b.XB.By(retraction, &hotline.Words{Text: "Wrong."}, "O1", "R1"))
	if isOvertaken(ended) {
		t.Error("a retracted word overtakes")
	}
}
