package audit_test

import (
	"fmt"
	"html"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// attackPlay is a random case in which XA attacks XB. It keeps its own account of what XB said.
type attackPlay struct {
	attacker, victim *peer
	opening, request *hotline.Statement // request is nil until XB has asked to stop
	messages         []victimMessage    // those that stand, the oldest first
	story            []string
}

type victimMessage struct {
	*hotline.Statement
	says hotline.Confirmation // or 0
}

func playAttack(t *testing.T, random *rand.Rand) *attackPlay {
	_, a, b, _ := newTrio(t, terms())
	p := &attackPlay{attacker: a, victim: b}
	if random.IntN(3) == 0 {
		p.opening = a.warns(b)
	} else {
		p.opening = b.askToStop("XA")
		p.request = p.opening
		a.replyWith(p.request, hotline.ResultDone)
		if random.IntN(4) > 0 { // an end is what the rest of the story may contradict
			p.note("confirms", b.confirm(p.request, hotline.TrafficEnded), hotline.TrafficEnded)
		}
	}
	for range 1 + random.IntN(5) {
		says := []hotline.Confirmation{hotline.TrafficEnded, hotline.TrafficContinues}[random.IntN(2)]
		switch step := random.IntN(7); {
		case step < 2 && p.request != nil:
			p.note("confirms", b.confirm(p.request, says), says)
		case step == 2:
			p.askAgain()
		case step == 3:
			p.write("Thank you.", 0)
		case step == 4 && len(p.messages) > 0:
			n := random.IntN(len(p.messages))
			b.takeBack(p.messages[n].Statement)
			p.story = append(p.story, fmt.Sprintf("retracts message %d", n))
			p.messages = slices.Delete(p.messages, n, n+1)
		default:
			p.write(casefile.Phrase(says), says)
		}
	}
	return p
}

func (p *attackPlay) note(act string, st *hotline.Statement, says hotline.Confirmation) {
	p.messages = append(p.messages, victimMessage{st, says})
	p.story = append(p.story, fmt.Sprintf("%s %v", act, says))
}

func (p *attackPlay) write(text string, says hotline.Confirmation) {
	h := p.victim.about(hotline.KindInformation, p.opening, "XA")
	p.note("writes", p.victim.tell(h, &hotline.Information{Text: text}, "O1"), says)
}

func (p *attackPlay) askAgain() {
	h := p.victim.about(hotline.KindInquiry, p.opening, "XA")
	h.Requests = []hotline.Request{hotline.RequestStop}
	p.request = p.victim.tell(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	p.attacker.replyWith(p.request, hotline.ResultDone)
	p.story = append(p.story, "asks to stop")
}

// newestWord returns the victim's newest message about the traffic, or the zero value.
func (p *attackPlay) newestWord() victimMessage {
	for _, m := range slices.Backward(p.messages) {
		if m.says != 0 {
			return m
		}
	}
	return victimMessage{}
}

// disclose chooses bodies, some without their text. read tells whose text is shown.
func (p *attackPlay) disclose(t *testing.T, random *rand.Rand) (files []string, read map[hotline.ID]bool) {
	read = map[hotline.ID]bool{}
	for _, m := range p.messages {
		switch random.IntN(4) {
		case 0:
		case 1:
			files = append(files, withoutText(t, p.attacker.disclosureOf(m.Statement)))
		default:
			files = append(files, p.attacker.disclosureOf(m.Statement))
			read[m.ID] = true
		}
	}
	return files, read
}

func withoutText(t *testing.T, file string) string {
	d, _, _, err := export.ReadDisclosure(file)
	if err == nil {
		d, err = d.Without([]hotline.BodyPart{hotline.PartText}, false)
	}
	if err != nil || os.WriteFile(file, d.Encode(), 0o600) != nil {
		t.Fatalf("cannot withhold the text of %s: %v", file, err)
	}
	return file
}

// Promise: whichever bodies are disclosed, an audit shows no end that the victim's newest word
// contradicts, unless it says what it could not read. A body lifts only the doubt of being unread,
// and a text that uses one bears its label.
func TestAuditShowsNoEndThatTheVictimContradicts(t *testing.T) {
	t.Parallel()
	for seed := range uint64(32) {
		random := rand.New(rand.NewPCG(seed, 0))
		p := playAttack(t, random)
		dirs := []string{p.attacker.export(), p.victim.export()}
		r, inCase := audited(t, dirs...), audit.Selection{Case: p.opening.InCase().Key()}
		clearOnRecord := true
		for _, party := range conductIn(t, r, inCase).Parties {
			for _, f := range slices.Concat(party.Findings, party.AttackFindings) {
				clearOnRecord = clearOnRecord && (!f.Withholds || f.Code == "unread-messages")
			}
		}
		p.check(t, r, nil)
		for range 4 {
			files, read := p.disclose(t, random)
			if files == nil {
				continue
			}
			if err := r.AddDisclosedBodies(dirs, files); err != nil {
				t.Fatal(err)
			}
			if !clearOnRecord && conductIn(t, r, inCase).AllClear {
				t.Error("a body grants the all-clear")
			}
			if text := p.check(t, r, read); !strings.HasPrefix(text, "TLP:") {
				t.Errorf("the text has no label:\n%s", text)
			}
		}
		if t.Failed() {
			t.Fatalf("seed %d: XB %s", seed, strings.Join(p.story, "; "))
		}
	}
}

// check compares the conclusion of a report with the victim's newest word, and returns it.
func (p *attackPlay) check(t *testing.T, r *audit.Report, read map[hotline.ID]bool) string {
	t.Helper()
	book, text, word := codebook.Open(codebook.English), conclusionOf(t, r), p.newestWord()
	if word.says != hotline.TrafficContinues {
		return text
	}
	says := func(key codebook.Key, slots ...string) bool { return strings.Contains(text, book.Text(key, slots...)) }
	showsEnd := says("audit.last-word", "asker", "XB", "party", "XA", "words", book.Word("confirmation", "ended"))
	known := word.Header.Confirms != 0 || read[word.ID]
	switch {
	case says("audit.attacks-ended"):
		t.Errorf("the attack is among those that have ended:\n%s", text)
	case !known:
		if showsEnd && !(says("audit.note-sealed-later") && says("audit.attacks-ended-unread")) {
			t.Errorf("an end is shown without a word on the sealed messages:\n%s", text)
		}
	case showsEnd || !says("audit.attacks-continuing") || !says("audit.note-continues"):
		t.Errorf("the victim's word is known, and not told:\n%s", text)
	}
	if known && p.request != nil && conductIn(t, r, audit.Selection{Case: p.opening.InCase().Key()}).AllClear {
		t.Errorf("the all-clear is given against the victim's word:\n%s", text)
	}
	return text
}

// Promise: no text of a dossier gives the all-clear beside a victim's complaint, even a sealed one.
// It counts the sealed messages, and a disclosed end undoes nothing.
func TestDossierHeedsThePhraseThatItPrints(t *testing.T) {
	t.Parallel()
	_, a, b, _ := newTrio(t, terms())
	q := b.askToStop("XA")
	a.replyWith(q, hotline.ResultDone)
	b.confirm(q, hotline.TrafficEnded)
	phrase := func(says hotline.Confirmation) string {
		note := &hotline.Note{Text: casefile.Phrase(says)}
		h := b.about(hotline.KindText, q, "XA")
		h.Re = nil
		return a.disclosureOf(b.tell(h, note, "O1"))
	}
	continues, ended := phrase(hotline.TrafficContinues), phrase(hotline.TrafficEnded)
	allClear := codebook.Open(codebook.English).Text("audit.kept")
	if c := conductIn(t, audited(t, a.export(), b.export()), audit.Selection{Case: q.InCase().Key()}); c.AllClear {
		t.Error("all_clear is set beside sealed messages of the victim")
	}
	for _, c := range []struct {
		bodies []string
		want   string
	}{
		{nil, "sealed messages of XB to XA: 2."},
		{[]string{ended}, "sealed messages of XB to XA: 1."},
		{[]string{continues}, "In a disclosed message, XB told XA that the traffic continues."},
		{[]string{continues, ended}, "XB says that the traffic has ended. That counts as no end"},
	} {
		out, sum := dossierOf(t, *q.InCase(), []string{a.export(), b.export()}, c.bodies...)
		wantText(t, html.UnescapeString(string(mustRead(t, out, sum.Page))), c.want)
		for _, name := range []string{sum.Page, "observations.txt"} {
			if text := string(mustRead(t, out, name)); strings.Contains(text, allClear) ||
				strings.Contains(text, "Nothing to observe") {
				t.Errorf("%d bodies: the all-clear in %s is wrong:\n%.3000s", len(c.bodies), name, text)
			}
		}
		if checked, err := dossier.Check(t.Context(), out, audit.Options{TempDir: t.TempDir()}); err != nil || *checked != *sum ||
			sum.Exit != audit.ExitClean {
			t.Errorf("%+v, %v", checked, err)
		}
	}
}

// Promise: wherever a report says that a party declined, it gives the ground as that party's claim,
// or says that the ground is sealed.
func TestRefusalComesWithItsGround(t *testing.T) {
	t.Parallel()
	w, a, b, c := newTrio(t, terms())
	onward := a.say(a.passOn(b.askToStop("XA"), "XC"))
	c.acknowledge(onward)
	c.answerLater(onward, hotline.Conclusive, hotline.ResultRefused)
	dirs := w.exports()
	r := audited(t, dirs...)
	const places = 3 // the attack, and the sections of XA and XC
	if text := conclusionOf(t, r); strings.Count(text, "The ground for declining is sealed.") != places {
		t.Errorf("without the body:\n%s", text)
	}
	if err := r.AddDisclosedBodies(dirs, []string{withoutText(t, a.disclosureOf(sentOf(t, c, hotline.KindReply)))}); err != nil {
		t.Fatal(err)
	}
	claim := "XC gives this ground: “" + codebook.Open(codebook.English).Fact("ground", 1) + "”"
	if text := conclusionOf(t, r); strings.Count(text, claim) != places || strings.Contains(text, "is sealed") {
		t.Errorf("with the body:\n%s", text)
	}
}

// Promise: an attack that came back and was refused is told in its order. The first end is neither
// counted nor in the headline.
func TestAttackThatCameBackIsToldInOrder(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	q := b.askToStop("XA")
	a.answerLater(q, hotline.Conclusive, hotline.ResultDone)
	b.confirm(q, hotline.TrafficEnded)
	w.pass(minute)
	h := b.about(hotline.KindInquiry, q, "XA")
	h.Requests = q.Header.Requests
	again := b.tell(h, &hotline.Inquiry{Questions: []string{"It is back."}}, "O1", "R1")
	a.answerLater(again, hotline.Conclusive, hotline.ResultRefused)
	r := audited(t, w.exports()...)
	if n := strings.Count(pageOf(t, r), `class="ended" x1=`); n != 1 {
		t.Errorf("the band of the end runs through %d columns, and must stop at the new request", n)
	}
	text := conclusionOf(t, r)
	inOrder := regexp.MustCompile(`(?s)We have done this.*not its last word.*XB asked XA again.*We decline.* 0 +0 +0 +the asker says: ended`)
	if !inOrder.MatchString(text) || strings.Contains(text, codebook.Open(codebook.English).Text("audit.note-sealed-later")) {
		t.Errorf("the report is:\n%s", text)
	}
}

// Promise: where a victim says that an attack continues, there is no all-clear, though it has asked
// for nothing.
func TestHeadlineBeginsWithTheVictimsWord(t *testing.T) {
	t.Parallel()
	w, a, b, _ := newTrio(t, terms())
	h := b.about(hotline.KindInformation, a.warns(b), "XA")
	phrase := b.tell(h, &hotline.Information{Text: casefile.Phrase(hotline.TrafficContinues)}, "O1")
	dirs := w.exports()
	r := audited(t, dirs...)
	if err := r.AddDisclosedBodies(dirs, []string{a.disclosureOf(phrase)}); err != nil {
		t.Fatal(err)
	}
	text, continues := conclusionOf(t, r), codebook.Open(codebook.English).Text("audit.note-continues")
	if conductIn(t, r, audit.Selection{}).AllClear || strings.Count(text, continues) != 1 {
		t.Errorf("the report is:\n%s", text)
	}
}
