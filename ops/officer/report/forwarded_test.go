package report

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/desktest"
)

// Promise: an adviser's report has each forwarded statement once, in the order of time. The
// parties to the case have those in their own record.
func TestAdvisersReportHasTheForwardedStatements(t *testing.T) {
	xa := hotlinetest.NewParty("XA", "report")
	desktest.Convene(hotline.Suite3, xa, hotlinetest.NewParty("XB", "report"))
	excerpt := func(at hotline.Time, words string) hotline.Excerpt {
		st := xa.Text(hotlinetest.Epoch+at, "XB", words)
		blind, body, err := st.OpenSealed(xa.Sealing)
		if err != nil {
			t.Fatal(err)
		}
		return hotline.Excerpt{Statement: st.Raw, Blind: blind[:], Body: body}
	}
	early, late := excerpt(1, "Early."), excerpt(2, "Late.")
	c := &board.ReportCase{Case: new(board.Case)}
	for n, excerpts := range [][]hotline.Excerpt{{late}, {early, late}} {
		e := entry(n, hotline.KindAdmission, "")
		e.Body = &hotline.Admission{Adviser: "XE", Text: "Advise us.", Excerpts: excerpts}
		c.Entries = append(c.Entries, e)
	}
	p := &page{Formatter: &words.Formatter{Book: codebook.Open(codebook.English)}, report: &board.Report{Party: "XE"}}
	if got := p.forwarded(c).Sayings; len(got) != 2 || got[0].Words != "Early." || got[1].Words != "Late." {
		t.Errorf("the adviser reads %+v", got)
	}
	p.report.Party = "XB"
	if got := p.forwarded(c).Sayings; got != nil {
		t.Errorf("a party reads %+v again", got)
	}
}
