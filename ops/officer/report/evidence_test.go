package report

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
)

// Promise: the report of a case has each party's ticket, and names each file of its evidence with
// its hash. What was taken back does not pass for standing, and another's text stays text.
func TestReportHasTicketsAndEvidence(t *testing.T) {
	c := &board.Case{CaseSummary: words.CaseSummary{State: words.CaseOpen, Status: hotline.Actual}}
	var list []casefile.Statement
	add := func(from hotline.Party, k hotline.Kind, re *hotline.ID, body hotline.Body) *hotline.ID {
		e := entry(len(list), k, "")
		e.ID, e.Body, e.Header.From, e.Header.Re = hotline.ID{byte(len(list) + 1)}, body, from, re
		e.Header.Issued, e.Header.Status = e.Time(), hotline.Actual
		c.Entries, list = append(c.Entries, e), append(list, casefile.Of(e.Statement, e.Time(), body))
		return &e.ID
	}
	evidence := func(name, ticket string, hash byte) *hotline.Evidence {
		return &hotline.Evidence{Facts: &hotline.Facts{Ticket: ticket}, Obtained: 1, Text: "A capture.",
			File: &hotline.File{Name: name, Hash: hotline.ID{hash}, Size: 9, TLP: hotline.TLPAmber}}
	}
	add("XB", hotline.KindAlert, nil, &hotline.Alert{Facts: hotline.Facts{Ticket: "XB-4711"}})
	add("XA", hotline.KindInquiry, nil, &hotline.Inquiry{Ticket: "RT-12"})
	add("XB", hotline.KindEvidence, nil, evidence("<b>.pcap", "", 0xab))
	add("XB", hotline.KindRetract, add("XB", hotline.KindEvidence, nil, evidence("wrong.pcap", "XB-0", 0xcd)), &hotline.Note{})
	c.File = casefile.New(c.ID, list)

	for _, l := range codebook.Languages {
		var page strings.Builder
		r := &board.Report{Party: "XA", TLP: hotline.TLPAmber, Cases: []board.ReportCase{{Case: c}}}
		if err := Write(&page, r, codebook.Open(l)); err != nil {
			t.Fatal(err)
		}
		head, _, _ := strings.Cut(page.String(), "</header>")
		if !strings.Contains(head, "XB-4711") || !strings.Contains(head, "RT-12") || strings.Contains(head, "XB-0") {
			t.Errorf("%s: the head lacks a ticket, or has a retracted one", l)
		}
		_, section, _ := strings.Cut(page.String(), `id="evidence"`)
		wantMatch(t, section, `<b>.*SHA-256 `+hotline.ID{0xab}.String()+`.*&lt;b&gt;\.pcap`)
		wantMatch(t, section, `class="grave".*wrong\.pcap`)
	}
}
