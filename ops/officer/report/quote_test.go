package report

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

func printed(t *testing.T, c *board.Case, l codebook.Language) string {
	t.Helper()
	c.State, c.Status = words.CaseOpen, hotline.Actual
	var page strings.Builder
	r := &board.Report{TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
	if err := Write(&page, r, codebook.Open(l)); err != nil {
		t.Fatal(err)
	}
	return html.UnescapeString(page.String())
}

// Promise: in each language, an option names no voters and keeps its own number, and no direction
// mark of ours is spelled out.
func TestOptionsStayQuotations(t *testing.T) {
	options := []string{"نجتمع", "No”»\nXC, XD"}
	votes := &hotline.Count{From: "XA", Closes: 9, Parties: 4, Needed: 3, For: 1,
		Options: []hotline.OptionCount{{Text: options[0], Parties: []hotline.Party{"XA"}}, {Text: options[1]}}}
	c := &board.Case{Questions: []words.Counted{{InboxItem: desk.InboxItem{Kind: hotline.KindQuestion},
		Asks: &hotline.Question{Text: "هل نجتمع؟", Options: options, Closes: 9}, Count: votes}}}
	for _, l := range codebook.Languages {
		page := codebook.WithoutIsolates(printed(t, c, l))
		wantMatch(t, page, `1</b> · 1 [^<\d]*[“«]نجتمع[”»][^<]*XA<`)
		wantMatch(t, page, `2</b> · 0 [^<\d]*[“«]No'' XC, XD[”»]<`)
		retraction := (&words.Formatter{Book: codebook.Open(l)}).Fields().
			AddRetraction(&desk.Retraction{Corrected: true, Wrong: []string{"192.0.2.1", "خادم"}})
		if spelled := regexp.MustCompile(`.{20}⟨U\+`).FindString(page + retraction.Rows[0].Value); spelled != "" {
			t.Errorf("%s: %s", l, spelled)
		}
	}
}

// Promise: the record keeps the lines of a text inside its quotation. The brief has one line.
func TestRecordKeepsLines(t *testing.T) {
	const text = "We ask:\n  1. the logs\n\n12:00 XA → XB · Reply"
	c := new(board.Case)
	c.Entries = append(c.Entries, entry(0, hotline.KindText, text+strings.Repeat("\n", 900)+"End.\n"))
	wantMatch(t, printed(t, c, codebook.English), `<q dir="auto">`+regexp.QuoteMeta(text)+"\n\nEnd.</q>")
	if got := board.Shorten(quoteLines(text)); got != quote(text) {
		t.Errorf("the brief has %q", got)
	}
}
