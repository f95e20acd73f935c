package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

func entry(index int, k hotline.Kind, text string) *words.Entry {
	return &words.Entry{Body: &hotline.Note{Text: text},
		Statement: &hotline.Statement{Header: hotline.Header{Kind: k, From: "XB", To: []hotline.Party{"XA"}}},
		Record:    &desk.ShowView{Item: desk.InboxItem{Index: uint64(index), Time: hotline.Time(1 + index*60_000)}}}
}

// Promise: each statement that the desk has read is printed, and the brief counts the others.
func TestAFloodIsCounted(t *testing.T) {
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	c.Entries = append(c.Entries, entry(0, hotline.KindDispute, "We object."), entry(1, hotline.KindAlert, "Do not restart."))
	c.Entries[1].Retracted = true
	for n := 2; n < 200; n++ {
		c.Entries = append(c.Entries, entry(n, hotline.KindText, fmt.Sprintf("Message %d.", n)))
	}
	var page strings.Builder
	r := &board.Report{TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}, MoreStatements: 50}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	brief, record, _ := strings.Cut(page.String(), `id="record"`)
	if shown := strings.Count(record, "<q "); shown != len(c.Entries) {
		t.Errorf("the record has %d of %d statements", shown, len(c.Entries))
	}
	wantMatch(t, brief, `id="left-out".*statements: 50<`)
	for _, want := range []string{"We object.", "Do not restart.", "Message 199."} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("no %q in:\n%s", want, &page)
		}
	}
}

// Promise: a coded reply is printed once, with the state to which the trail leads.
func TestCodedReplyIsPrintedOnce(t *testing.T) {
	e := entry(0, hotline.KindReply, "")
	e.Header.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultLeadsOn}}
	e.Body = &hotline.Reply{Language: "fr", LeadsTo: "XC",
		Text: prose.OutcomesAsText(codebook.Open(codebook.French), e.Header.Outcomes, 0)}
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	c.Entries = append(c.Entries, e)
	var page strings.Builder
	r := &board.Report{TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	if _, got, _ := strings.Cut(page.String(), `id="said"`); !strings.Contains(got, "XC") || strings.Count(got, "stop the traffic") != 1 ||
		strings.Contains(got, "<q ") {
		t.Errorf("the page is:\n%s", got)
	}
}

// Promise: the routine parts of a correction push neither a request nor the officers' own words off
// the page.
func TestACorrectionLeavesRoom(t *testing.T) {
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	var list []casefile.Statement
	add := func(k hotline.Kind, text string, issued hotline.Time, re *hotline.ID) *words.Entry {
		e := entry(len(list), k, text)
		e.ID, e.Header.Issued, e.Header.Re, e.Header.Status = hotline.ID{byte(len(list) + 1)}, issued, re, hotline.Actual
		c.Entries, list = append(c.Entries, e), append(list, casefile.Of(e.Statement, e.Time(), nil))
		return e
	}
	add(hotline.KindInquiry, "Stop it.", 1, nil).Header.Requests = []hotline.Request{hotline.RequestStop}
	add(hotline.KindSupplement, "A typing error.", 9, nil)
	for range 60 {
		add(hotline.KindRetract, "Corrected.", 9, &add(hotline.KindProgress, "Wrong.", 2, nil).ID)
	}
	c.File = casefile.New(c.ID, list)
	var page strings.Builder
	r := &board.Report{TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	if got := page.String(); !strings.Contains(got, "Stop it.") || !strings.Contains(got, "A typing error.") {
		t.Errorf("the page is:\n%s", got)
	}
}

// Promise: after a correction the page has the state that the officer gave, and calls no source
// retracted that still stands.
func TestCorrectionHasTheLastWord(t *testing.T) {
	const ongoing, ended, source = 1, 3, "198.51.100.42"
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	var list []casefile.Statement
	add := func(k hotline.Kind, issued hotline.Time, re *hotline.ID, body hotline.Body) *hotline.ID {
		e := entry(len(list), k, "")
		e.ID, e.Header.Issued, e.Header.Re, e.Header.Status = hotline.ID{byte(len(list) + 1)}, issued, re, hotline.Actual
		list = append(list, casefile.Of(e.Statement, e.Time(), body))
		return &e.ID
	}
	alert := &hotline.Alert{Facts: hotline.Facts{State: ended}}
	first := add(hotline.KindAlert, 1, nil, alert)
	add(hotline.KindSupplement, 9, first, &hotline.Supplement{Facts: hotline.Facts{State: ongoing}})
	add(hotline.KindAlert, 8, nil, alert)
	add(hotline.KindRetract, 9, first, nil)
	c.File = casefile.New(c.ID, list)
	c.Addresses = []indicators.Listing{{State: indicators.Added, Row: hotline.TrafficRow{Source: source}},
		{State: indicators.Retracted, Row: hotline.TrafficRow{Source: source, Target: "203.0.113.91"}}}
	var page strings.Builder
	err := Write(&page, &board.Report{Party: "XA", TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}, codebook.Open(codebook.English))
	if got := page.String(); err != nil || !strings.Contains(got, "ongoing") || strings.Count(got, source) != 1 {
		t.Errorf("%v:\n%s", err, got)
	}
}

// Promise: a state that has followed a trail is not presented as the one that declined.
func TestRefusalMayComeFromTheTrail(t *testing.T) {
	for interim, want := range map[hotline.Result]string{hotline.ResultNotFound: "declined.",
		hotline.ResultLeadsOn: "leads to another state, and reported a refusal."} {
		q := entry(0, hotline.KindInquiry, "")
		q.ID, q.Header.Status, q.Header.Requests = hotline.ID{9}, hotline.Actual, []hotline.Request{hotline.RequestStop}
		list := []casefile.Statement{casefile.Of(q.Statement, q.Time(), nil)}
		for i, result := range []hotline.Result{interim, hotline.ResultRefused} {
			h := hotline.Header{Kind: hotline.KindReply, From: "XA", To: []hotline.Party{"XB"}, Re: &q.ID,
				Status: hotline.Actual, Issued: hotline.Time(i + 1),
				Outcomes: []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}}
			list = append(list, casefile.Of(&hotline.Statement{ID: hotline.ID{byte(i + 1)}, Header: h}, h.Issued, nil))
		}
		c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
		c.Entries, c.File = append(c.Entries, q), casefile.New(c.ID, list)
		var page strings.Builder
		r := &board.Report{Party: "XB", TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
		if err := Write(&page, r, codebook.Open(codebook.English)); err != nil || !strings.Contains(page.String(), want) {
			t.Errorf("no %q, error %v:\n%s", want, err, &page)
		}
	}
}

// Promise: what one victim was told is not said of another.
func TestEachVictimKeepsItsOwnFacts(t *testing.T) {
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	facts := func(sector, state string) hotline.Facts {
		return hotline.Facts{Sectors: []uint16{uint16(codeOf("sector", sector))}, State: codeOf("state", state)}
	}
	c.File = casefile.New(c.ID, []casefile.Statement{
		{ID: hotline.ID{1}, Kind: hotline.KindAlert, From: "XA", To: []hotline.Party{"XB", "XC"}, Time: 1,
			Body: &hotline.Alert{Facts: facts("health", "ongoing")}},
		{ID: hotline.ID{2}, Kind: hotline.KindFinal, From: "XA", To: []hotline.Party{"XC"}, Time: 2,
			Body: &hotline.Final{Facts: facts("energy", "ended")}}})
	c.Words = c.File.Words("XA")
	var page strings.Builder
	r := &board.Report{Party: "XA", TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	text := codebook.WithoutIsolates(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page.String(), ""))
	for _, want := range []string{`health[^.]* of XB\.`, `energy[^.]* of XC\.`, `XB: XA [^.]*ongoing`, `XC: XA [^.]*ended`} {
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("no %s in:\n%s", want, text)
		}
	}
}

// warnedCase returns the report of a case in which XB has warned XA, and then written some
// messages. XA has some deadlines of one sort.
func warnedCase(messages, deadlines int, p hotline.Precedence) *board.Report {
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	warning := entry(0, hotline.KindAlert, "")
	warning.Body = &hotline.Alert{Text: strings.Repeat("The pumps get false commands. ", 5) + "Do not restart them."}
	c.Entries = append(c.Entries, warning)
	for n := range messages {
		c.Entries = append(c.Entries, entry(n+1, hotline.KindDispute, fmt.Sprintf("Objection %d.", n)))
	}
	r := &board.Report{TLP: hotline.TLPAmber, Made: 1, Cases: []board.ReportCase{{Case: c}}}
	for n := range deadlines {
		r.Open.Waits = append(r.Open.Waits, board.Task{Count: 1, DutyView: desk.DutyView{Class: hotline.DutyAwaitReply,
			Peer: hotline.Party(fmt.Sprintf("Y%c", 'A'+n)), Status: hotline.Actual, Precedence: p, Deadline: 2000}})
	}
	return r
}

func pageOf(t *testing.T, r *board.Report) string {
	t.Helper()
	var page strings.Builder
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	_, main, _ := strings.Cut(page.String(), "<main>")
	return main
}

// Promise: no number of newer grave statements pushes the warning's own words off the page. The
// page has them even if the warning came before the watch began, or before the part that was read.
func TestWarningKeepsItsWords(t *testing.T) {
	for _, since := range []hotline.Time{0, 100} {
		r := warnedCase(90, 12, hotline.Flash)
		r.Since = since
		if got := pageOf(t, r); !strings.Contains(got, "Do not restart them.") {
			t.Errorf("since %d, the page is:\n%s", since, got)
		}
	}
	r := warnedCase(90, 0, 0)
	c := &r.Cases[0]
	c.Opening, c.Entries, c.Older = c.Entries[0], c.Entries[1:], 1
	c.Opening.ID = hotline.ID{1}
	if got := pageOf(t, r); !strings.Contains(got, "Do not restart them.") {
		t.Errorf("the page of a long case is:\n%s", got)
	}
}

// Promise: however long the report is, it has each deadline, and it claims to lack nothing.
func TestNothingIsLeftOutToFit(t *testing.T) {
	r := warnedCase(90, 26, hotline.Routine)
	page := pageOf(t, r)
	for _, task := range r.Open.Waits {
		wantMatch(t, textOf(page, "wait"), string(task.Peer))
	}
	if strings.Count(page, "Objection ") != 90 || strings.Contains(page, `id="left-out"`) {
		t.Errorf("the page is:\n%s", page)
	}
}

// attack is a case in which XB asks XA to stop the traffic, as XB's desk has it.
type attack struct {
	*board.Case
	list []casefile.Statement
}

func newAttack(n int, title string) *attack {
	a := &attack{Case: &board.Case{CaseSummary: words.CaseSummary{ID: hotline.CaseID{Party: "XB", ID: hotline.ID{byte(n), 1}},
		State: words.CaseSettled, Status: hotline.Actual, Precedence: hotline.Priority, Parties: []hotline.Party{"XA"}},
		Movers: []hotline.Party{"XB"}, Move: words.CaseAction{Do: "confirm"}}}
	a.ask(title)
	return a
}

func (a *attack) add(h hotline.Header, body hotline.Body) {
	e := entry(len(a.list), h.Kind, "")
	h.Status, h.Issued, h.Case = hotline.Actual, e.Time(), &a.ID
	e.ID, e.Header, e.Body = hotline.ID{a.ID.ID[0], byte(len(a.list) + 1)}, h, body
	a.Entries, a.list = append(a.Entries, e), append(a.list, casefile.Of(e.Statement, e.Time(), body))
}

func (a *attack) ask(title string) {
	a.add(hotline.Header{Kind: hotline.KindInquiry, From: "XB", To: []hotline.Party{"XA"},
		Requests: []hotline.Request{hotline.RequestStop}}, &hotline.Inquiry{Questions: []string{title}})
}

// answer replies to the newest statement. A refusal asks for a legal request.
func (a *attack) answer(result hotline.Result) {
	body := new(hotline.Reply)
	if result == hotline.ResultRefused {
		body.Ground = 1
	}
	a.add(hotline.Header{Kind: hotline.KindReply, From: "XA", To: []hotline.Party{"XB"}, Re: &a.Entries[len(a.list)-1].ID,
		Disposition: hotline.Conclusive, Outcomes: []hotline.Outcome{{Request: hotline.RequestStop, Result: result}}}, body)
}

func (a *attack) confirm(says hotline.Confirmation) {
	a.add(hotline.Header{Kind: hotline.KindInformation, From: "XB", To: []hotline.Party{"XA"}, Re: &a.Entries[0].ID,
		Confirms: says}, new(hotline.Information))
}

func (a *attack) inReport() board.ReportCase {
	a.File = casefile.New(a.ID, a.list)
	a.Words, a.Attacks, a.Continues = a.File.Words("XB"), a.File.Attacks(), nil
	if len(a.Words) > 0 && a.Words[0].Says == hotline.TrafficContinues {
		a.Continues = []hotline.Party{a.Words[0].Victim}
		a.State = words.CaseOpen
	}
	row := board.AttackRow{CaseSummary: a.CaseSummary, First: a.Attacks[0], Victims: []hotline.Party{"XB"}, Header: &a.Entries[0].Header,
		Body: a.Entries[0].Body, Movers: a.Attacks[0].Movers, Move: words.CaseAction{Do: string(a.Attacks[0].Move)}}
	a.AttackRows = []board.AttackRow{row}
	return board.ReportCase{Case: a.Case, Opening: a.Entries[0], Rows: a.AttackRows}
}

// textOf returns the words of one section of a page.
func textOf(page, id string) string {
	_, rest, _ := strings.Cut(page, `<section id="`+id+`">`)
	rest, _, _ = strings.Cut(rest, "</section>")
	return codebook.WithoutIsolates(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(rest, ""))
}

func wantMatch(t *testing.T, text, pattern string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(text) {
		t.Errorf("no %s in:\n%s", pattern, text)
	}
}

// Promise: the brief of a busy day has each case, and each decision that a refusal calls for before
// them. It uses no number that its table does not explain.
func TestBusyDayHasEachCase(t *testing.T) {
	const cases, declined = 24, 3
	r := &board.Report{Party: "XB", TLP: hotline.TLPAmber, Since: 1, Made: 2}
	for n := range cases {
		a := newAttack(n, fmt.Sprintf("Target %d.", n))
		if a.State = words.CaseOpen; n >= cases-declined {
			a.answer(hotline.ResultRefused)
		}
		r.Cases = append(r.Cases, a.inReport())
	}
	page, number := pageOf(t, r), regexp.MustCompile(`\[\d+\]`)
	list := textOf(page, "attacks")
	listed := number.FindAllString(list, -1)
	if len(listed) != cases || strings.Count(list, "Declines") != declined ||
		strings.Count(textOf(page, "decide"), "legal assistance") != declined {
		t.Errorf("the page has:\n%s%s", textOf(page, "decide"), list)
	}
	wantMatch(t, page, `id="decide".*id="attacks".*id="record"`)
	for _, n := range number.FindAllString(page, -1) {
		if !slices.Contains(listed, n) {
			t.Errorf("%s is used and not listed", n)
		}
	}
}

// Promise: an attack that came back and was refused does not read as if it was stopped in the end.
func TestSecondRequestIsToldLast(t *testing.T) {
	a := newAttack(0, "Stop it.")
	a.answer(hotline.ResultDone)
	a.confirm(hotline.TrafficEnded)
	a.ask("It is back.")
	a.answer(hotline.ResultRefused)
	got := textOf(pageOf(t, &board.Report{Party: "XB", TLP: hotline.TLPAmber, Cases: []board.ReportCase{a.inReport()}}), "happened")
	wantMatch(t, got, `XA: Declines.*has done so\..*asked XA again to stop the traffic; XA declined\.`)
	if strings.Contains(got, "No word") {
		t.Errorf("the victim is called silent:\n%s", got)
	}
}

// Promise: a declined request to stop stands in the table of attacks with its ground, and before
// the next move. The case is open, and a legal request is ours to decide, until the traffic has
// ended.
func TestRefusalIsSeen(t *testing.T) {
	a := newAttack(1, "Hospital portal")
	a.answer(hotline.ResultRefused)
	ended := newAttack(0, "Water works")
	ended.answer(hotline.ResultDone)
	ended.confirm(hotline.TrafficEnded)
	closed := ended.inReport()
	closed.State, closed.Movers = words.CaseClosed, nil
	r := &board.Report{Party: "XB", TLP: hotline.TLPAmber, Since: 1, Made: 2, Cases: []board.ReportCase{closed, a.inReport()}}
	page := pageOf(t, r)
	wantMatch(t, textOf(page, "attacks"),
		`\[1\][^\n]*Hospital[^\n]*\nXA +Declines [\d:]+[^\n]*legal assistance[^\n]*Our turn.*\[2\][^\n]*Water[^\n]*\nXA [^\n]*has ended`)
	wantMatch(t, textOf(page, "decide"), `\[1\] Decide whether to send XA a formal request for legal assistance`)
	r.Since, r.Cases = 0, r.Cases[1:]
	page = pageOf(t, r)
	wantMatch(t, textOf(page, "attacks"), `XA +Declines [\d:]+.*legal assistance.*Our turn`)
	wantMatch(t, textOf(page, "decide"), `legal assistance`)
	a.confirm(hotline.TrafficEnded)
	r.Cases[0] = a.inReport()
	if got := textOf(pageOf(t, r), "decide"); strings.Contains(got, "legal") {
		t.Errorf("after the end: %s", got)
	}
}
