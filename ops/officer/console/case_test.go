package console

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/testnet/quick"
)

// casePathOf returns the path of the case of a statement.
func casePathOf(st *hotline.Statement) string { return "/case/hotline/" + st.InCase().Key() }

// Lacks fails the test for each text that the answer has.
func (s *shown) Lacks(texts ...string) *shown {
	s.Helper()
	for _, text := range texts {
		if strings.Contains(s.Text, text) {
			s.Errorf("%s (%d) has %q:\n%s", s.Path, s.Status, text, s.Text)
		}
	}
	return s
}

// Promise: a case shows its next step. It shows as closed once the final report is acknowledged,
// also when the ledger has forgotten it, and opens again with a later supplement.
func TestCaseFromWarningToClosed(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	alert := b.XB.Alert(at, b.XB.Detection(at), []hotline.Party{"XA"})
	report := func(k hotline.Kind, body hotline.Body) *hotline.Statement {
		at += 1000
		st := b.XB.By(b.XB.Header(k, at, hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()),
			hotlinetest.Precedence(hotline.Routine)), body, "O1", "R1")
		b.Group.Take(st)
		return st
	}
	acknowledge := func(st *hotline.Statement) {
		ack := b.XA.Acknowledgement(at, st)
		b.Group.Take(ack)
		b.Group.Receipt(ack.ID)
	}
	b.Group.Take(alert)
	page := b.Browser.Get(casePathOf(alert)).Has("XB warns", "Next step", "verified", "Waiting for XB").
		Lacks("\ufffd")
	sheet := b.Browser.Get(page.Link("/acknowledge/"))
	b.Browser.Post(sheet.Link("/sheet/")).Has("Read by XA-L1", "Waiting for XB").Lacks(`href="/acknowledge/`)

	ended := hotlinetest.Facts()
	ended.State = 3
	final := report(hotline.KindFinal, &hotline.Final{Facts: ended, Text: "It is over.", Cause: "A weak password"})
	b.Browser.Get(casePathOf(alert)).Has("It is over.", "A weak password").Lacks("This case is closed")
	b.Group.Receipt(b.Group.Signed()[0].ID)
	acknowledge(final)
	b.Browser.Get(casePathOf(alert)).Has("This case is closed")
	b.Pass(hotline.SettledMemory + time.Hour)
	at = b.Time()
	b.Group.Take(b.XA.Ladder(at, 1), b.XA.Ladder(at, 2)) // the ledger forgets only when it works
	if b.Group.Show(alert.ID).Case != nil {
		t.Fatal("the ledger still knows the case")
	}
	b.Browser.Get(casePathOf(alert)).Has("This case is closed")
	b.Until("/cases?show=ended", ">Closed, end not confirmed</b>").Has(">IMMEDIATE</b>")
	b.Browser.Get("/cases?show=open").Has("No case matches")

	acknowledge(report(hotline.KindSupplement, &hotline.Supplement{Facts: hotlinetest.Facts()}))
	b.Browser.Get(casePathOf(alert)).Has("Follow-up from XB").Lacks("This case is closed", "Supplement")
}

// Promise: the list of cases can be paged to its end, says what it leaves out, and keeps its
// filter.
func TestCasesArePaged(t *testing.T) {
	t.Parallel()
	const casesPerView = 30
	b := newBed(t, "L1")
	b.Until("/cases", "There is no case yet")
	for n := range casesPerView + 2 {
		b.Group.Take(b.XB.By(b.XB.Header(hotline.KindInformation, hotlinetest.Epoch+hotline.Time(n), hotlinetest.To("XA")),
			&hotline.Information{Text: fmt.Sprintf("Notice %d.", n)}, "O1"))
	}
	b.Until("/cases?party=XB", "1–30 of 32").Has("Notice 31.", `href="/cases?party=XB&amp;skip=30"`).Lacks("Notice 1.")
	for _, skip := range []string{"30", "9223372036854775807"} {
		b.Browser.Get("/cases?skip="+skip).Has("31–32 of 32", "Notice 0.").Lacks(`rel="next"`)
	}
	b.Browser.Get("/cases?party=XC").Has("No case matches")
	b.Browser.Get("/cases?status=EXERCISE").Has("No case matches")
}

// Promise: the party that asked is led from the reply to a confirmation, with one button.
func TestCaseAsksToConfirmTheEnd(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	h := b.XA.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XB"))
	h.Requests = []hotline.Request{hotline.RequestStop}
	inquiry := b.XA.By(h, &hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	h = b.XB.Header(hotline.KindReply, hotlinetest.Epoch+1, hotlinetest.To("XA"), hotlinetest.In(*inquiry.InCase()),
		hotlinetest.Re(inquiry.ID), hotlinetest.Disposes(hotline.Conclusive))
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	b.Group.Take(inquiry)
	b.Group.Take(b.XB.By(h, &hotline.Words{Text: "The host is offline."}, "O1", "R1"))
	page := b.Browser.Get(casePathOf(inquiry)).Has("Please stop the traffic.", "We have done this.", "Has the traffic ended")
	sheet := b.Browser.Post("/traffic/hotline", append(page.hiddenFields("/traffic/hotline"), "traffic", "ended")...)
	b.Browser.Post(sheet.Link("/sheet/")).Has("We tell XB that the traffic has ended").
		Lacks("Has the traffic ended")
}

// hiddenFields returns the hidden fields of the form with an action, as names and values.
func (s *shown) hiddenFields(action string) (list []string) {
	s.Helper()
	_, form, found := strings.Cut(s.Text, `action="`+action+`"`)
	if !found {
		s.Fatalf("%s has no form for %s:\n%s", s.Path, action, s.Text)
	}
	form, _, _ = strings.Cut(form, "</form>")
	for _, m := range regexp.MustCompile(`type="hidden" name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(form, -1) {
		list = append(list, m[1], html.UnescapeString(m[2]))
	}
	return list
}

// Promise: what was seen leaves the case in each format, and a spreadsheet runs none of it. A
// report for a provider names its reporter.
func TestCaseExportsWhatWasSeen(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "L1", "hotline")
	body := hotlinetest.AlertBody()
	body.Facts.Indicators = []string{"=1+1", "a;@SUM(A1)", "bad.example"}
	body.Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{First: hotlinetest.Epoch, Protocol: "TCP",
		Source: "198.51.100.77", SourcePort: 51877, Target: "203.0.113.60", TargetPort: 443}}}
	alert := b.XB.By(b.XB.Header(hotline.KindAlert, hotlinetest.Epoch, hotlinetest.To("XA"),
		hotlinetest.In(*b.XB.Detection(hotlinetest.Epoch).InCase())), body, "O1", "R1")
	b.Group.Take(alert)
	page, export := b.Browser.Get(casePathOf(alert)).Has("203.0.113.60:443"), "/export/hotline/"+alert.ID.String()+"/"
	b.Browser.Get(page.Link(export+"csv")).Has(",TCP,198.51.100.77,51877,203.0.113.60,443,,,ACTUAL,TLP:AMBER,XB,added,",
		",'=1+1,", ",a;'@SUM(A1),")
	b.Browser.Get(page.Link(export+"stix")).Has(`"bundle"`, "bad.example")
	b.Browser.Get(page.Link(export+"misp")).Has(`"Event"`, "198.51.100.77")
	b.Browser.Get(page.Lacks("must name our team").Link(export+"xarf")).Has("must name our team", "set reporter")
	b.Console.Sessions[0].Settings.Reporter = "CERT XA <abuse@cert.example>"
	b.Browser.Get(page.Link(export+"xarf")).Has("198.51.100.77", "abuse@cert.example").Lacks("203.0.113.60")
	if s := b.Browser.Get(export + "exe"); s.Status != 404 {
		t.Errorf("an unknown format gets status %d", s.Status)
	}
}

// Promise: a case names the way of a statement only where a third party signed that it passed the
// statement on.
func TestCaseNamesThePartyThatPassedOn(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	alert := b.XB.Alert(hotlinetest.Epoch+1000, b.XB.Detection(hotlinetest.Epoch), []hotline.Party{"XA"})
	b.Group.Take(alert)
	answer := b.XA.Acknowledgement(hotlinetest.Epoch+2000, alert)
	b.Group.Take(answer)
	entry := fmt.Sprintf("entry %d of the log", b.Group.Receipt(answer.ID))
	place := b.Until("/cases", "Use of ICTs").Link("/case/")
	if view := b.Until(place, entry); strings.Contains(view.Text, "<dt>way</dt>") {
		t.Errorf("the way of a statement on the line is shown:\n%s", view.Text)
	}
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Show != nil && r.Show.Item.ID == answer.ID {
			r.Show.PassedOn = []desk.PassedOnView{{By: "XC", To: "XB", Time: hotlinetest.Epoch + 3000}}
		}
	})
	b.Until(place, "<dt>way</dt>").Has("XC signed at", "passed this on to XB")
}

// Promise: the desk shows a question with the positions on it, the words of each chosen option, the
// party that proves each, and the silent parties.
func TestCaseCountsPositions(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	at := hotlinetest.Epoch + 10_000
	asks := &hotline.Question{Matter: 4, Text: "Do we meet in March?", Options: []string{"In March", "Later"},
		Closes: at + 1e9, Share: hotline.Share{Num: 1, Den: 2}}
	question := b.XB.By(b.XB.Header(hotline.KindQuestion, at, hotlinetest.To("XA")), asks, "A1")
	b.Group.Take(question)
	b.Until("/cases", "Do we meet in March?")
	b.Until(b.Until("/cases", "Do we meet in March?").Link("/case/"),
		"no position").Has("Open: 0 for", "positions can still come")
	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindPosition, at+1000, hotlinetest.To("XB"),
		hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID)),
		&hotline.Position{Choice: 2, Confidence: 3, Text: "We need time."}, "A1"))
	b.Until(b.Until("/cases", "Do we meet in March?").Link("/case/"), "We need time.").Has("2: “Later”",
		"Open: 0 for", "Take a position")
	b.Until("/statement/hotline/"+question.ID.String(), "option 2, confidence: high").Has("no proof here that another party logged the position in time")
}

// Promise: the case doesn't call a party silent while our question waits for its receipt.
func TestCaseShowsUndeliveredQuestion(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	at := hotlinetest.Epoch + 10_000
	asks := &hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"}, Closes: at + 1e9,
		Share: hotline.Share{Num: 1, Den: 2}}
	question := b.XA.By(b.XA.Header(hotline.KindQuestion, at, hotlinetest.To("XB")), asks, "A1")
	b.Group.Take(question)
	for _, place := range []string{b.Until("/cases", "Do we meet?").Link("/case/"), "/statement/hotline/" + question.ID.String()} {
		b.Until(place, "Open: ").Has("unconfirmed", "no proof here that the question arrived")
	}
}

// Promise: a long case shows the whole result of a question, also if the positions are older than
// the statements that the view shows.
func TestLongCaseCountsEveryPosition(t *testing.T) {
	quick.Omit(t, "signs hundreds of statements")
	t.Parallel()
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	in := func(kind hotline.Kind, opening *hotline.Statement, body hotline.Body, post string, o ...hotlinetest.Option) *hotline.Statement {
		at++
		return b.XB.By(b.XB.Header(kind, at, append(o, hotlinetest.To("XA"), hotlinetest.In(*opening.InCase()))...), body, post)
	}
	opening := b.XB.By(b.XB.Header(hotline.KindInquiry, at, hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}}, "O1", "R1")
	asks := &hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"},
		Closes: at + 1e9, Share: hotline.Share{Num: 1, Den: 2}}
	question := in(hotline.KindQuestion, opening, asks, "A1")
	b.Group.Take(opening)
	b.Group.Take(in(hotline.KindPosition, opening, &hotline.Position{Choice: 1, Confidence: 3}, "A1", hotlinetest.Re(question.ID)))
	for range query.ConversationPage - 1 {
		b.Group.Take(in(hotline.KindText, opening, &hotline.Note{Text: "More."}, "L1"))
	}
	b.Group.Take(question) // arrives by another route
	s := b.Until(b.Until("/cases", "Is this yours?").Link("/case/"), "Do we meet?").Has("Open: 1 for")
	b.Browser.Get(s.Path+"?skip=200").Has("Show newer messages: 200", "Is this yours?")
	if s.Has("Show older messages: 2"); strings.Contains(s.Text, "/write/hotline/position") {
		t.Error("a liaison officer gets a button for the position of an authority")
	}
}

// Promise: each view that shows a retracted alert marks it.
func TestRetractedAlertIsMarked(t *testing.T) {
	t.Parallel()
	const mark = `<strong class="tag">RETRACTED</strong>`
	b := newBed(t, "L1")
	at := hotlinetest.Epoch + 10_000
	alert := b.XB.Alert(at+1000, b.XB.Detection(at), []hotline.Party{"XA"})
	b.Group.Take(alert)
	if text := b.Until("/cases", "Use of ICTs").Text; strings.Contains(text, "Retracted") {
		t.Errorf("a valid alert is marked:\n%s", text)
	}
	h := b.XB.Header(hotline.KindRetract, at+2000, hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
	h.Re, h.Reason = &alert.ID, hotline.RetractReasons[0]
	retraction := b.XB.By(h, &hotline.Note{Text: "Wrong."}, "O1", "R1")
	b.Group.Take(retraction)
	b.Until(b.Until("/cases", ">Retracted</b>").Link("/case/"), "</b> "+mark)
	b.Browser.Get("/statement/hotline/"+alert.ID.String()).Has(mark, "RETRACTED by its author")
	if page := b.Browser.Get(casePathOf(alert)); strings.Count(page.Text, `href="/acknowledge/`) != 2 {
		t.Errorf("want a button at each of two messages:\n%s", page.Text)
	}
	named := `Case: <a href="` + casePathOf(alert) + `">`
	now := b.Until("/", `class="also"`, mark, "Wrong.")
	if n := strings.Count(now.Text, `class="card alarm`); n != 1 {
		t.Errorf("%d cards for one case", n)
	}
	b.Browser.Get(now.Link("/review/hotline/")).Has("Wrong.")
	b.Browser.Get("/acknowledge/hotline/" + retraction.ID.String()).Has(named)
	b.Browser.Get("/acknowledge/hotline/" + alert.ID.String()).Has(mark)
}

// Promise: a case says so when the group has more open duties than it lists.
func TestCaseSaysThatDutiesAreMissing(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	alert := b.XB.Alert(hotlinetest.Epoch+1000, b.XB.Detection(hotlinetest.Epoch), []hotline.Party{"XA"})
	b.Group.Take(alert)
	b.Browser.Get(casePathOf(alert)).Lacks("Duties left out")
	// A released node lists no more duties than fit its status.
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Duties != nil {
			return hotline.Refuse(hotline.CodeMalformed, "an unknown request")
		}
		return nil
	})
	b.Group.AlterStatus(func(v *desk.StatusView) { v.MoreDuties = 37 })
	b.Browser.Get(casePathOf(alert)).Has("Duties left out, in all cases: 37.")
}

// Promise: a list of subjects that is cut says so and offers the search. It still finds a subject
// behind a page of other statements.
func TestCutListOfSubjectsOffersTheSearch(t *testing.T) {
	const maxSubjects = 20
	quick.Omit(t, "signs hundreds of statements")
	t.Parallel()
	const picker, cut = "/write/hotline/assessment", `Search for the case, and continue from its page. <a href="/search">`
	b, at := newBed(t, "O1"), hotlinetest.Epoch
	assessed := func(at hotline.Time) *hotline.Statement { // a subject with a duty would always be listed
		st := b.XA.Detection(at)
		b.Group.Take(st, b.XA.Assessment(at, st, nil))
		return st
	}
	first := assessed(at)
	b.Browser.Get(picker).Has(first.ID.String()).Lacks(cut)
	for range hotline.MaxDeskInbox {
		b.Group.Take(b.XA.Text(at, "XB", "More.", hotlinetest.In(*first.InCase())))
	}
	b.Browser.Get(picker).Has(first.ID.String(), cut)
	for n := range hotline.Time(maxSubjects) {
		assessed(at + 1 + n)
	}
	if page := b.Browser.Get(picker).Has(cut).Lacks(first.ID.String()); strings.Count(page.Text, "?about=") != maxSubjects {
		t.Errorf("want %d subjects:\n%s", maxSubjects, page.Text)
	}
}

// Promise: a long case folds its beginning, and never a message that waits for an acknowledgement.
func TestLongCaseKeepsUnreadMessagesInSight(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert, b.XA.Acknowledgement(b.Time(), alert))
	for n := range 12 {
		st := b.XB.Text(b.Time(), "XA", fmt.Sprintf("Wave %d.", n), hotlinetest.In(*alert.InCase()))
		if b.Group.Take(st); n != 3 {
			b.Group.Take(b.XA.Acknowledgement(b.Time(), st))
		}
	}
	b.catchUp()
	page := b.Until("/case/hotline/"+alert.InCase().Key(), "Wave 11.", `id="earlier"`).Text
	_, thread, _ := strings.Cut(page, `id="earlier"`)
	folded, inSight, _ := strings.Cut(thread, `aria-live="polite"`)
	if !strings.Contains(folded, "Wave 2.") || !strings.Contains(inSight, "Wave 3.") || strings.Contains(inSight, "Wave 2.") {
		t.Errorf("folded:\n%s\nin sight:\n%s", folded, inSight)
	}
}
