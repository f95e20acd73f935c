package officer_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/report"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/quick"
)

var elevenStates = []hotline.Party{"XB", "XC", "XD", "XE", "XF", "XG", "XH", "XI", "XJ", "XK", "XL"}

// newTwelveParties returns a function that makes desks of XA in a convention with elevenStates.
func newTwelveParties(t *testing.T) func(*testing.T) *memoryDesk {
	parties, documents := map[hotline.Party]*hotlinetest.Party{}, new(ceremony.Documents)
	var all []*hotlinetest.Party
	for _, code := range append([]hotline.Party{"XA"}, elevenStates...) {
		parties[code] = hotlinetest.NewParty(code, "memory")
		all = append(all, parties[code])
	}
	add := func(raw []byte) {
		if err := documents.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	add(desktest.Convene(hotline.Suite3, all...).Raw)
	for _, p := range all {
		add(p.Directory(1).Raw)
	}
	return func(t *testing.T) *memoryDesk {
		d := newMemoryDesk(t)
		d.parties, d.session.Documents = parties, documents
		return d
	}
}

// parts returns the English brief and record of a report, without their markup.
func (d *memoryDesk) parts(r *board.Report, err error) (brief, record string) {
	d.Helper()
	d.must(err)
	var page strings.Builder
	d.must(report.Write(&page, r, inEnglish().Book))
	_, main, _ := strings.Cut(page.String(), "<main>")
	brief, record, _ = strings.Cut(main, `id="record"`)
	plain := func(s string) string {
		return codebook.WithoutIsolates(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(s, ""))
	}
	return plain(brief), plain(record)
}

func (d *memoryDesk) greet(from hotline.Party, in *hotline.Statement, text string) {
	d.say(from, "XA", hotline.KindText, &hotline.Note{Text: text}, inCaseOf(in))
}

// answerBody gives a refusal the ground that it needs.
func answerBody(text string, result hotline.Result) hotline.Body {
	if result == hotline.ResultRefused {
		return &hotline.Reply{Text: text, Ground: 1}
	}
	return &hotline.Words{Text: text}
}

func (d *memoryDesk) retract(st *hotline.Statement) {
	d.say(st.Header.From, st.Header.To[0], hotline.KindRetract, &hotline.Words{Text: "Wrong."}, inCaseOf(st),
		hotlinetest.Re(st.ID), hotlinetest.Reason("mistaken"))
}

// randomCase is a case in which XA asks some states, with the test's own notes of what they said.
// Each text begins with a mark of the case, and is longer than the brief quotes.
type randomCase struct {
	*memoryDesk
	random  *rand.Rand
	name    string
	opening *hotline.Statement
	states  []hotline.Party
	written []string
	// answers holds the texts of the answers that stand, by state and request, the newest last.
	answers map[string][]string
}

func (c *randomCase) newText() string {
	text := fmt.Sprintf("%s-%d begins. %sAnd %[1]s-%[2]d ends.", c.name, len(c.written), strings.Repeat("So it is. ", 25))
	c.written = append(c.written, text)
	return text
}

func openRandomCase(d *memoryDesk, random *rand.Rand, name string) *randomCase {
	c := &randomCase{memoryDesk: d, random: random, name: name, states: elevenStates[:1+random.IntN(len(elevenStates))],
		answers: map[string][]string{}}
	c.opening = d.say("XA", "XB", hotline.KindInquiry, &hotline.Inquiry{Questions: []string{c.newText()}}, toStop,
		hotlinetest.To(c.states...))
	return c
}

// step lets one state greet, or asks it something and lets it answer. It may retract that answer.
func (c *randomCase) step() {
	state := c.states[c.random.IntN(len(c.states))]
	var request *hotline.Statement
	var result hotline.Result
	kind, answer := hotline.KindReply, hotlinetest.Disposes(hotline.Conclusive)
	switch c.random.IntN(5) {
	case 0:
		request = c.say("XA", state, hotline.KindInquiry, &hotline.Inquiry{Questions: []string{c.newText()}}, toStop, inCaseOf(c.opening))
		results := []hotline.Result{hotline.ResultDone, hotline.ResultRefused, hotline.ResultNotFound}
		result = results[c.random.IntN(len(results))]
		answer = answering(request, result)
	case 1:
		request = c.say("XA", state, hotline.KindConsult, &hotline.Consult{Subject: c.newText()}, inCaseOf(c.opening))
	case 2:
		request = c.say("XA", state, hotline.KindAssistanceRequest, &hotline.AssistanceRequest{Forms: []uint16{1}, Text: c.newText()},
			inCaseOf(c.opening))
		kind, answer = hotline.KindAssistanceResponse, hotlinetest.Disposes(hotline.Denied)
	default:
		c.greet(state, c.opening, c.newText())
		return
	}
	text := c.newText()
	st := c.say(state, "XA", kind, answerBody(text, result), inCaseOf(request), hotlinetest.Re(request.ID), answer)
	if c.random.IntN(6) == 0 {
		c.retract(st)
		return
	}
	topic := string(state) + request.Header.Kind.String()
	c.answers[topic] = append(c.answers[topic], text)
}

func (c *randomCase) lastAnswers() (texts []string) {
	for _, list := range c.answers {
		texts = append(texts, list[len(list)-1])
	}
	slices.Sort(texts)
	return texts
}

func (d *memoryDesk) wantAll(part, text string, wanted ...string) {
	d.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			d.Fatalf("%s lacks %q:\n%s", part, want, text)
		}
	}
}

// Promise: however many parties speak, the brief of a case has each party's last answers, also
// behind a later greeting. Its record has every text uncut, and neither has anything of another
// case. The record of a period has the last answers of each case, even those from before it began.
func TestReportHasEveryLastAnswer(t *testing.T) {
	quick.Omit(t, "it signs about a thousand statements")
	newDesk := newTwelveParties(t)
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			d, random := newDesk(t), rand.New(rand.NewPCG(seed, 0))
			cases := []*randomCase{openRandomCase(d, random, "Alder"), openRandomCase(d, random, "Birch")}
			for range 10 + random.IntN(60) {
				cases[random.IntN(len(cases))].step()
			}
			since := d.now + 1
			for _, c := range cases {
				c.greet(c.states[0], c.opening, c.newText())
			}
			_, ofPeriod := d.parts(d.session.Reader().PeriodReport(t.Context(), since, false))
			for n, c := range cases {
				brief, record := d.parts(d.session.Reader().CaseReport(t.Context(), *c.opening.InCase(), false))
				for _, text := range c.lastAnswers() {
					d.wantAll("the brief", brief, text[:strings.Index(text, ".")])
				}
				d.wantAll("the record", record, c.written...)
				d.wantAll("the record of the period", ofPeriod, c.lastAnswers()...)
				if other := cases[1-n].name; strings.Contains(brief+record, other) {
					t.Errorf("the report of %s tells of %s:\n%s%s", c.name, other, brief, record)
				}
				if strings.Contains(brief, " ends.") {
					t.Errorf("the brief has a whole long text:\n%s", brief)
				}
			}
		})
	}
}

// Promise: a refusal stays in the brief, under its own label, when more messages have followed it
// than a desk reads. The brief says that it lacks some.
func TestRefusalOutlastsTheLimitOnReading(t *testing.T) {
	quick.Omit(t, "it signs 200 statements")
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	call := d.say("XA", "XB", hotline.KindConsult, &hotline.Consult{Subject: "Let us meet."}, inCaseOf(request))
	d.say("XB", "XA", hotline.KindReply, &hotline.Words{Text: "We will not meet."}, inCaseOf(call), hotlinetest.Re(call.ID),
		hotlinetest.Disposes(hotline.Conclusive), withLabel(hotline.TLPRed))
	for range 200 {
		d.greet("XB", request, "Good morning.")
	}
	r, err := d.session.Reader().CaseReport(t.Context(), *request.InCase(), false)
	brief, record := d.parts(r, err)
	d.wantAll("the brief", brief, "TLP:RED", "We will not meet.", inEnglish().Text("report.left-out"))
	d.wantAll("the record", record, "TLP:RED", "We will not meet.")
}

// Promise: after a flood has ended, the report of the night still has each state's answer, under
// the strictest label of them. It prints our request to all of them once.
func TestEndedFloodKeepsItsAnswers(t *testing.T) {
	d := newMemoryDesk(t)
	flood := d.askTogether("XB", "XC")
	results := []hotline.Result{hotline.ResultRefused, hotline.ResultDone}
	for n, request := range flood {
		state := request.Header.To[0]
		d.say(state, "XA", hotline.KindReply, answerBody("The answer of "+string(state), results[n]), answering(request, results[n]))
		d.tell(request, hotline.TrafficEnded)
		d.greet(state, request, "Good morning.")
	}
	d.say("XB", "XA", hotline.KindText, &hotline.Note{Text: "A secret."}, inCaseOf(flood[0]), withLabel(hotline.TLPRed))
	d.greet("XC", flood[1], "Good night.")
	brief, record := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantAll("the brief", brief, "TLP:RED", inEnglish().Text("situation.said-declined"), inEnglish().Text("situation.said-stopped"))
	d.wantAll("the record", record, "The answer of XB", "The answer of XC", "A secret.")
	if n := strings.Count(record, "Can you stop it?"); n != 1 {
		t.Errorf("the record has our request %d times:\n%s", n, record)
	}
}

// Promise: a state that has answered does not look silent once we have corrected our request.
func TestAnswerOutlastsACorrectedRequest(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource, secondSource)
	d.say("XB", "XA", hotline.KindReply, &hotline.Words{Text: "One is innocent."}, inCaseOf(request), hotlinetest.Re(request.ID),
		hotlinetest.Disposes(hotline.Interim))
	again := d.say("XA", "XB", hotline.KindInquiry, inquiryAbout(firstSource), toStop, inCaseOf(request))
	d.say("XA", "XB", hotline.KindRetract, &hotline.Words{Text: "Wrong."}, inCaseOf(request), hotlinetest.Re(request.ID),
		hotlinetest.Reason("mistaken"), func(h *hotline.Header) { h.Issued = again.Header.Issued })
	brief, _ := d.parts(d.session.Reader().CaseReport(t.Context(), *request.InCase(), false))
	d.wantAll("the brief of the case", brief, "One is innocent.")
	brief, _ = d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantAll("the brief of the period", brief, inEnglish().Text("situation.said-interim"))
}

// Promise: the report takes the rows that did not fit for no sources, and names those that did.
func TestFloodsSourcesAreCounted(t *testing.T) {
	d := newMemoryDesk(t)
	body := inquiryAbout(firstSource, secondSource)
	body.Traffic.Omitted = 1999
	request := d.say("XB", "XA", hotline.KindInquiry, body, toStop)
	_, record := d.parts(d.session.Reader().CaseReport(t.Context(), *request.InCase(), false))
	d.wantAll("the record", record, codebook.WithoutIsolates(inEnglish().Text("situation.at-least", "count", "2")), attacked,
		secondSource)
	if strings.Contains(record, "2001") {
		t.Errorf("the record counts rows as sources:\n%s", record)
	}
}

// Promise: the report of a case has only that case's items, and that of a period has all. Neither
// says that nothing is to be decided while something is.
func TestReportOfACaseHasOnlyItsItems(t *testing.T) {
	d := newMemoryDesk(t)
	settled := d.ask("XA", "XB", firstSource)
	d.tell(settled, hotline.TrafficEnded)
	call := d.say("XC", "XA", hotline.KindConsult, &hotline.Consult{Subject: "Let us meet."}, withLabel(hotline.TLPRed))
	d.status.Triage = 7
	d.status.Duties = []desk.DutyView{{Class: hotline.DutyConsult, Subject: call.ID, Case: call.InCase(), Peer: "XC",
		Status: hotline.Actual, Precedence: hotline.Flash, Opened: d.now, Deadline: d.now + 60_000}}
	calm, hits := inEnglish().Text("report.nothing"), codebook.WithoutIsolates(inEnglish().Text("console.shift-hits", "count", "7"))

	brief, record := d.parts(d.session.Reader().CaseReport(t.Context(), *settled.InCase(), false))
	d.wantAll("the brief of the settled case", brief, calm)
	for _, foreign := range []string{"XC", "TLP:RED", hits} {
		if strings.Contains(brief+record, foreign) {
			t.Errorf("the report of the settled case has %q:\n%s%s", foreign, brief, record)
		}
	}
	brief, _ = d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantAll("the brief of the period", brief, "XC", "TLP:RED", hits)
	if strings.Contains(brief, calm) {
		t.Errorf("the brief of the period is calm:\n%s", brief)
	}
}

// Promise: if the traffic continues after a state's final reply, no deadline runs. The brief then
// lists asking again among what we must do, or each side would wait for the other.
func TestBriefAsksAgainIfNoReplyIsOwed(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	d.say("XB", "XA", hotline.KindReply, answerBody("Cut off.", hotline.ResultDone), answering(request, hotline.ResultDone))
	d.tell(request, hotline.TrafficContinues)
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	decisions, _, _ := strings.Cut(brief, inEnglish().Text("report.attack-what"))
	d.wantAll("the decisions", decisions, inEnglish().Text("console.attack-no-deadline", "party", "XB"))
}

// Promise: in Arabic, the state that speaks is isolated from the state named before it. Otherwise
// the two codes change places, and the victim seems to refuse.
func TestArabicBriefKeepsItsSpeakersApart(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XA", "XB", firstSource)
	d.say("XB", "XA", hotline.KindReply, answerBody("No.", hotline.ResultRefused), answering(request, hotline.ResultRefused))
	r, err := d.session.Reader().CaseReport(t.Context(), *request.InCase(), false)
	d.must(err)
	var page strings.Builder
	d.must(report.Write(&page, r, codebook.Open(codebook.Arabic)))
	d.wantAll("the page", page.String(), "\u2069 · \u2068XB\u2069: ")
}

// Promise: a line with a time says what was said at that time. A changed word has a line of its
// own, with its author's reasons, also after a later greeting.
func TestChangedWordHasItsOwnTime(t *testing.T) {
	const reason = "An intruder began it."
	d := newMemoryDesk(t)
	facts := hotline.Facts{Nature: casefile.NatureAccident, Category: 5, Relation: 1, Actor: 1, State: 1, Title: "A scan"}
	warning := d.say("XB", "XA", hotline.KindAlert, &hotline.Alert{Facts: facts, Text: "Look."},
		hotlinetest.In(hotline.CaseID{Party: "XB", ID: hotline.ID{1}}), hotlinetest.Re(hotline.ID{1}), hotlinetest.Detected(d.now))
	facts.Nature = casefile.NatureAttack
	d.now += 7 * 60_000
	d.say("XB", "XA", hotline.KindSupplement, &hotline.Supplement{Facts: facts, Text: reason}, inCaseOf(warning),
		hotlinetest.Re(warning.ID))
	want := []string{inEnglish().Text("situation.said-warns-incident"), "An attack", "Before: an accident", reason}
	d.wantAll("the status", d.statusText(), want...)
	d.wantMatch(d.statusText(), `incident \(\S+T01:00:.*An attack \(\S+T01:07:`)
	d.greet("XB", warning, "Good morning.")
	d.wantAll("the status after a greeting", d.statusText(), want...)
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantAll("the brief of the period", brief, want...)
	brief, _ = d.parts(d.session.Reader().CaseReport(t.Context(), *warning.InCase(), false))
	d.wantMatch(brief, `:00, XB warned XA of this: accident.*:07, XB wrote to XA about this: attack`)
}

// Promise: an adviser's finding stays in the row of an attack on both sides, under its label,
// whatever the adviser sends later.
func TestFindingStaysInTheRow(t *testing.T) {
	const text = "The refusal was not justified."
	for _, sides := range [][2]hotline.Party{{"XA", "XB"}, {"XB", "XA"}} {
		d := newMemoryDesk(t)
		request := d.ask(sides[0], sides[1], firstSource)
		finding := d.say("XC", "XA", hotline.KindFinding, &hotline.Finding{Confidence: 1, Text: text}, inCaseOf(request),
			hotlinetest.To("XA", "XB"), withLabel(hotline.TLPRed))
		d.say("XC", "XA", hotline.KindEvidence, listBody, inCaseOf(request))
		d.wantAll("the status", d.statusText(), "TLP:RED", codebook.Sentence(inEnglish().KindName(hotline.KindFinding)), text)
		brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
		d.wantAll("the brief of the period", brief, "TLP:RED", text)
		d.retract(finding)
		if got := d.statusText(); strings.Contains(got, text) {
			t.Errorf("a retracted finding is shown:\n%s", got)
		}
	}
}

// Promise: on either side, neither a greeting nor a reply hides the most urgent message, and the
// table counts the others.
func TestGreetingHidesNoThreat(t *testing.T) {
	for _, sides := range [][2]hotline.Party{{"XA", "XB"}, {"XB", "XA"}} {
		d := newMemoryDesk(t)
		request := d.ask(sides[0], sides[1], firstSource)
		write := func(text string, urgency hotline.Precedence) {
			d.say(sides[1], sides[0], hotline.KindText, &hotline.Note{Text: text}, inCaseOf(request), hotlinetest.Precedence(urgency))
		}
		write("A threat.", hotline.Flash)
		write("Are you there?", hotline.Immediate)
		write("Good morning.", hotline.Priority)
		brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
		for _, screen := range []string{brief, d.statusText()} {
			d.wantMatch(screen, `FLASH.*A threat.*Good morning`)
			d.wantMatch(screen, `Further messages: 1`)
		}
		d.answer(request, hotline.ResultDone)
		d.wantMatch(d.statusText(), `FLASH.*Further messages: 2.*A threat`)
	}
}

// Promise: the table tells the accused state of an adviser's admission until its finding arrives.
// The finding for one state does not replace that for the other.
func TestTableNamesAnAdviserBeforeItsFinding(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XB", "XA", firstSource)
	theirs := d.say("XB", "XA", hotline.KindAdmission, &hotline.Admission{Adviser: "XC", Text: "May XA refuse?"}, inCaseOf(request),
		hotlinetest.To("XA", "XC"))
	admits := codebook.WithoutIsolates(inEnglish().Text("situation.said-admits", "party", "XC"))
	d.wantAll("the status", d.statusText(), admits, "May XA refuse?")
	ours := d.say("XA", "XB", hotline.KindAdmission, &hotline.Admission{Adviser: "XC", Text: "Must we act?"}, inCaseOf(request),
		hotlinetest.To("XB", "XC"))
	for text, admission := range map[string]*hotline.Statement{"It may.": theirs, "You need not.": ours} {
		d.say("XC", "XA", hotline.KindFinding, &hotline.Finding{Confidence: 1, Text: text}, inCaseOf(request), hotlinetest.Re(admission.ID))
	}
	text := d.statusText()
	d.wantMatch(text, `May XA refuse\?"\s+XC[^\n]*\s+"It may.*Must we act\?"\s+XC[^\n]*\s+"You need not`)
	if strings.Contains(text, admits) {
		t.Errorf("after the findings:\n%s", text)
	}
}

// Promise: the next shift and the minister learn that a notice covers a part of an attack.
func TestTableNamesAMatchingNotice(t *testing.T) {
	d := newMemoryDesk(t)
	d.say("XB", "XA", hotline.KindAdvanceNotice, &hotline.AdvanceNotice{Activity: 1, From: hotlinetest.Epoch,
		Until: d.now + 3_600_000, Networks: []string{"198.51.100.0/28"}, Text: "A survey."})
	d.ask("XA", "XB", firstSource, secondSource)
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	d.wantMatch(brief, `They say.*Sources that match: 1 of 2.*What happened`)
}

// Promise: a state that takes an answer back does not look silent, nor as if an older answer stood.
// A reply to a retracted call leaves with it.
func TestRetractedAnswersStayInTheTable(t *testing.T) {
	d := newMemoryDesk(t)
	flood := d.askTogether("XB", "XC")
	retract := func(st *hotline.Statement, words string) {
		d.say(st.Header.From, st.Header.To[0], hotline.KindRetract, &hotline.Words{Text: words}, inCaseOf(st), hotlinetest.Re(st.ID),
			hotlinetest.Reason("mistaken"))
	}
	callAndReply := func(words string) (call, reply *hotline.Statement) {
		call = d.say("XA", "XB", hotline.KindConsult, &hotline.Consult{Subject: "Let us meet."}, inCaseOf(flood[0]))
		return call, d.say("XB", "XA", hotline.KindReply, &hotline.Words{Text: words}, inCaseOf(call), hotlinetest.Re(call.ID),
			hotlinetest.Disposes(hotline.Conclusive))
	}
	first, _ := callAndReply("On Monday.")
	retract(first, "Another day.")
	_, promise := callAndReply("On Friday.")
	retract(promise, "We will not come.")
	stopped := d.answer(flood[1], hotline.ResultDone)
	d.tell(flood[1], hotline.TrafficEnded)
	retract(stopped, "The court forbade it.")

	text := d.statusText()
	d.wantMatch(text, inLineOf("XC", `retracted[^\n]*\s+"The court forbade it`))
	d.wantMatch(text, `XB has retracted its answer[^\n]*\s+"We will not come`)
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	if text += brief; strings.Contains(text, "Monday") || strings.Contains(text, "Friday") {
		t.Errorf("an answer that no longer stands:\n%s", text)
	}
}

// Promise: a state that has taken its request back is not reported as one that has yet to speak.
func TestRetractedAttackAwaitsNoWord(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XB", "XA", firstSource)
	d.say("XB", "XA", hotline.KindRetract, &hotline.Words{Text: "Our mistake."}, inCaseOf(request), hotlinetest.Re(request.ID),
		hotlinetest.Reason("mistaken"))
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	f := inEnglish()
	if !strings.Contains(brief, f.Text("situation.said-nothing-stands")) || strings.Contains(brief, f.Text("situation.said-nothing")) {
		t.Errorf("the report:\n%s", brief)
	}
}

// Promise: the brief of a case quotes our last message once.
func TestOurMessageIsQuotedOnce(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XB", "XA", firstSource)
	d.say("XA", "XB", hotline.KindText, &hotline.Words{Text: "We look into it."}, inCaseOf(request))
	brief, _ := d.parts(d.session.Reader().CaseReport(t.Context(), *request.InCase(), false))
	if strings.Count(brief, "We look into it.") != 1 {
		t.Errorf("the report:\n%s", brief)
	}
}

// Promise: what we have written stays in the table when the other state writes after us.
func TestOurMessageOutlastsTheirs(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.ask("XB", "XA", firstSource)
	routine := hotlinetest.Precedence(hotline.Routine) // an urgent message always stays
	d.say("XA", "XB", hotline.KindText, &hotline.Words{Text: "Do not restart the pumps."}, inCaseOf(request), routine)
	d.say("XB", "XA", hotline.KindText, &hotline.Words{Text: "We hear you."}, inCaseOf(request), routine)
	d.wantAll("the status", d.statusText(), "Do not restart the pumps.", "We hear you.")
	brief, _ := d.parts(d.session.Reader().PeriodReport(t.Context(), 1, false))
	if strings.Contains(brief, inEnglish().Text("situation.said-nothing")) {
		t.Errorf("the report:\n%s", brief)
	}
}
