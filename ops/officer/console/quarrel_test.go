package console

import (
	"html"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Promise: an alarm shows its author's words at any rank, and says so if it cuts them short.
func TestEveryAlarmShowsItsWords(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	flash := hotlinetest.Precedence(hotline.Flash)
	const threat = " Stop within the hour, or we will take countermeasures."
	filler := strings.Repeat("We have seen it again. ", 8)
	long := b.XB.Text(hotlinetest.Epoch+2, "XA", strings.Repeat(filler, 5)+threat, flash)
	b.Group.Take(b.XB.Text(hotlinetest.Epoch, "XA", "One. "+filler+threat, flash),
		b.XB.Text(hotlinetest.Epoch+1, "XA", "Two. "+filler+threat, flash), long)
	b.Until("/", "One. "+filler+threat, "Two. "+filler+threat, "The text goes on.")
	b.Browser.Get("/acknowledge/hotline/" + long.ID.String()).Has(threat)
}

// Promise: an objection is to the warning, unless the authority chooses another statement.
func TestObjectionIsToTheWarning(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	alert := b.alert()
	b.Group.Take(alert, b.XB.Text(hotlinetest.Epoch+40_000, "XA", "Any news?", hotlinetest.In(*alert.InCase())))
	form := b.Browser.Get(casePathOf(alert)).Link("/write/hotline/dispute")
	if !strings.HasSuffix(form, alert.ID.String()) {
		t.Errorf("the objection is about %s", form)
	}
	b.Browser.Get(form).Has(`href="/write/hotline/dispute">Choose another`)
}

// Promise: whoever was late finds a way to say why.
func TestLatenessCanBeExplained(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert)
	b.Pass(11 * time.Minute)
	page := b.Until(casePathOf(alert), "Missed deadlines").Has("can put the reason on record: XA-O1")
	b.Browser.Get(html.UnescapeString(page.Link(casePathOf(alert) + "?write=text"))).Has(">Our answer was late.")
	operator := b.Colleague("O1").Browser
	operator.Get(operator.Get(casePathOf(alert)).Link("/write/hotline/late-reason?about=")).Has(`name="reason"`)
}

// Promise: the language of a desk is not signed as that of its officer's words, and a tag that the
// script contradicts is not repeated.
func TestLanguageIsNotGuessed(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	const path = "/write/hotline/text"
	if form := b.Browser.Get(path); strings.Contains(form.Text, `name="language" value="en"`) {
		t.Error("the form of a text proposes the language of the desk")
	}
	const russian = "Атака продолжается."
	theirs := b.XB.By(b.XB.Header(hotline.KindText, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Note{Language: "en", Text: russian}, "L1")
	b.Group.Take(theirs)
	b.Browser.Get("/statement/hotline/" + theirs.ID.String()).Has(`<blockquote dir="auto">` + russian).Lacks("(en)")
}

// Promise: an inquiry that the program wrote is read in the language of the desk, beside its signed
// words.
func TestWrittenInquiryIsTranslated(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	const key = "write.onward-question"
	signed := codebook.Open(codebook.English).Text(key)
	inquiry := b.XB.By(b.XB.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Inquiry{Language: "en", Questions: []string{signed}}, "O1", "R1")
	b.Group.Take(inquiry)
	b.Browser.Post("/language", "language", "ar")
	arabic := codebook.Open(codebook.Arabic)
	for _, path := range []string{casePathOf(inquiry), "/acknowledge/hotline/" + inquiry.ID.String()} {
		b.Browser.Get(path).Has(signed, arabic.Text(key), arabic.Text("console.translation"))
	}
	rows := (&words.Formatter{Book: arabic}).Fields().AddBody(&hotline.Inquiry{Questions: []string{signed}}).Rows
	if last := rows[len(rows)-1]; last.Value != arabic.Text(key) {
		t.Errorf("a terminal would show %+v", rows)
	}
}

// Promise: a missed deadline is in every list of cases and in the handover, also once it is made up
// for.
func TestMissedDeadlineIsHandedOver(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	b.Group.Take(alert)
	b.Pass(11 * time.Minute)
	b.Until(casePathOf(alert), "Missed deadlines")
	b.Browser.Post(b.Browser.Get("/acknowledge/hotline/" + alert.ID.String()).Link("/sheet/"))
	mark := (&words.Formatter{Book: codebook.Open(codebook.English)}).Mark(
		history.CaseMark{Kind: history.Missed, Party: "XA", Precedence: hotline.Flash})
	b.Until("/cases", mark)
	b.Until("/shift", mark+"</b>", "\n  "+mark)
}
