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
	"example.org/hotline/ops/officer/view"
)

func entry(index int, k hotline.Kind, text string) *view.Entry {
	return &view.Entry{Body: &hotline.Note{Text: text},
		Statement: &hotline.Statement{Header: hotline.Header{Kind: k, From: "XB", To: []hotline.Party{"XA"}}},
		Record:    &desk.ShowView{Item: desk.InboxItem{Index: uint64(index), Time: hotline.Time(1 + index*60_000)}}}
}

// Promise: a flood of messages pushes neither an objection nor a corrected warning off the page,
// and each statement is either shown or counted.
func TestAFloodIsCounted(t *testing.T) {
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
	c.Entries = append(c.Entries, entry(0, hotline.KindDispute, "We object."), entry(1, hotline.KindAlert, "Do not restart."))
	c.Entries[1].Retracted = true
	for n := 2; n < 200; n++ {
		c.Entries = append(c.Entries, entry(n, hotline.KindText, fmt.Sprintf("Message %d.", n)))
	}
	var page strings.Builder
	r := &view.Report{TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}, MoreStatements: 50}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	shown := strings.Count(page.String(), "<q ")
	for _, want := range []string{"We object.", "Do not restart.", "Message 199.", fmt.Sprintf("statements: %d<", 250-shown)} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("no %q in:\n%s", want, &page)
		}
	}
}

// Promise: a shortened text never ends in a part of an address, which would be another address.
func TestNoAddressIsCut(t *testing.T) {
	const address = "198.51.100.177"
	for width := 5.0; width < 30; width += 0.5 {
		p := new(page)
		got := p.shorten("", strings.Repeat(address+" ", 20), width, 1)
		if rest := strings.ReplaceAll(got, address, ""); strings.Trim(rest, " ") != "…" || p.left.texts != 1 {
			t.Errorf("%v em: %q, %d counted", width, got, p.left.texts)
		}
	}
}

// Promise: a coded reply is printed once, with the state to which the trail leads.
func TestCodedReplyIsPrintedOnce(t *testing.T) {
	e := entry(0, hotline.KindReply, "")
	e.Header.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultLeadsOn}}
	e.Body = &hotline.Reply{Language: "fr", LeadsTo: "XC",
		Text: view.OutcomesAsText(codebook.Open(codebook.French), e.Header.Outcomes, 0)}
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
	c.Entries = append(c.Entries, e)
	var page strings.Builder
	r := &view.Report{TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}}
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
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
	var list []casefile.Statement
	add := func(k hotline.Kind, text string, issued hotline.Time, re *hotline.ID) *view.Entry {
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
	r := &view.Report{TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}}
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil {
		t.Fatal(err)
	}
	if got := page.String(); !strings.Contains(got, "Stop it.") || !strings.Contains(got, "A typing error.") {
		t.Errorf("the page is:\n%s", got)
	}
}

// Promise: neither tests nor distant deadlines push an overdue FLASH off a crowded page.
func TestOverdueWarningStaysOnThePage(t *testing.T) {
	r := &view.Report{TLP: hotline.TLPAmber, Since: 1, Made: 1000}
	for n := range 21 {
		d := desk.DutyView{Class: hotline.DutyAcknowledge, Peer: "XB", Case: &hotline.CaseID{ID: hotline.ID{byte(n)}},
			Status: hotline.Actual, Precedence: hotline.Flash, Deadline: 2000}
		if n < 10 {
			d.Status, d.Deadline = hotline.Test, 1
		} else if n == 20 {
			d.Peer, d.Deadline = "XC", 500
		}
		r.Ours = append(r.Ours, view.Task{DutyView: d, Count: 1})
	}
	var page strings.Builder
	if err := Write(&page, r, codebook.Open(codebook.English)); err != nil || !strings.Contains(page.String(), "XC") {
		t.Errorf("%v:\n%s", err, &page)
	}
}

// Promise: after a correction the page has the state that the officer gave, and calls no source
// retracted that still stands.
func TestCorrectionHasTheLastWord(t *testing.T) {
	const ongoing, ended, source = 1, 3, "198.51.100.42"
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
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
	err := Write(&page, &view.Report{Party: "XA", TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}}, codebook.Open(codebook.English))
	if got := page.String(); err != nil || !strings.Contains(got, "ongoing") || strings.Count(got, source) != 1 {
		t.Errorf("%v:\n%s", err, got)
	}
}

// Promise: a state that has followed a trail is not presented as the one that declined.
func TestRefusalMayComeFromTheTrail(t *testing.T) {
	for interim, want := range map[hotline.Result]string{hotline.ResultNotFound: "reported a refusal.",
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
		c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
		c.Entries, c.File = append(c.Entries, q), casefile.New(c.ID, list)
		var page strings.Builder
		r := &view.Report{Party: "XB", TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}}
		if err := Write(&page, r, codebook.Open(codebook.English)); err != nil || !strings.Contains(page.String(), want) {
			t.Errorf("no %q, error %v:\n%s", want, err, &page)
		}
	}
}

// Promise: what one victim was told is not said of another.
func TestEachVictimKeepsItsOwnFacts(t *testing.T) {
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
	code := func(field, name string) uint8 { return uint8(slices.Index(hotline.FactCodes[field], name) + 1) }
	facts := func(sector, state string) hotline.Facts {
		return hotline.Facts{Sectors: []uint16{uint16(code("sector", sector))}, State: code("state", state)}
	}
	c.File = casefile.New(c.ID, []casefile.Statement{
		{ID: hotline.ID{1}, Kind: hotline.KindAlert, From: "XA", To: []hotline.Party{"XB", "XC"}, Time: 1,
			Body: &hotline.Alert{Facts: facts("health", "ongoing")}},
		{ID: hotline.ID{2}, Kind: hotline.KindFinal, From: "XA", To: []hotline.Party{"XC"}, Time: 2,
			Body: &hotline.Final{Facts: facts("energy", "ended")}}})
	c.Words = c.File.Words("XA")
	var page strings.Builder
	r := &view.Report{Party: "XA", TLP: hotline.TLPAmber, Cases: []view.ReportCase{{Case: c}}}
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

// warnedCase returns the report of a case in which XB has warned XA, and then written some messages.
// XA has some deadlines of one sort.
func warnedCase(messages, deadlines int, p hotline.Precedence) *view.Report {
	c := &view.Case{CaseSummary: view.CaseSummary{State: view.CaseOpen, Status: hotline.Actual}}
	warning := entry(0, hotline.KindAlert, "")
	warning.Body = &hotline.Alert{Text: strings.Repeat("The pumps get false commands. ", 5) + "Do not restart them."}
	c.Entries = append(c.Entries, warning)
	for n := range messages {
		c.Entries = append(c.Entries, entry(n+1, hotline.KindDispute, fmt.Sprintf("Objection %d.", n)))
	}
	r := &view.Report{TLP: hotline.TLPAmber, Made: 1, Cases: []view.ReportCase{{Case: c}}}
	for n := range deadlines {
		r.Theirs = append(r.Theirs, view.Task{Count: 1, DutyView: desk.DutyView{Class: hotline.DutyAwaitReply,
			Peer: hotline.Party(fmt.Sprintf("Y%c", 'A'+n)), Status: hotline.Actual, Precedence: p, Deadline: 2000}})
	}
	return r
}

func pageOf(t *testing.T, r *view.Report) string {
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

// Promise: a page with room leaves out no line of a list, and cuts no text.
func TestRoomIsUsed(t *testing.T) {
	r := warnedCase(1, 12, hotline.Flash)
	r.Cases[0].Entries[1].Body = &hotline.Note{Text: strings.Repeat("We object to this. ", 20)}
	if got := pageOf(t, r); strings.Contains(got, `id="left-out"`) {
		t.Errorf("the page is:\n%s", got)
	}
}

// Promise: a page that shows a routine deadline of another party has left out no statement.
func TestRoutineDeadlinesGoFirst(t *testing.T) {
	var shown, dropped bool
	for messages := 0; messages < 60; messages += 3 {
		got := pageOf(t, warnedCase(messages, 4, hotline.Routine))
		waits := strings.Contains(got, `id="wait"`)
		shown, dropped = shown || waits, dropped || !waits
		if waits && strings.Contains(got, "statements: ") {
			t.Fatalf("with %d messages, the page is:\n%s", messages, got)
		}
	}
	if !shown || !dropped {
		t.Errorf("shown on some page: %t, dropped from some page: %t", shown, dropped)
	}
}
