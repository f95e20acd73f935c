package report

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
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
	if got := page.String(); !strings.Contains(got, "XC") || strings.Count(got, "stop the traffic") != 1 ||
		strings.Contains(got, "<q ") {
		t.Errorf("the page is:\n%s", got)
	}
}
