package console

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// longQuestion names its subject only after the length at which titles are cut.
var longQuestion = strings.Repeat("Having heard all sides, and without prejudice, ", 6) + "do we ask Examplia to explain?"

// ballot is a question of XB to our party XA, which needs both votes and closes in an hour.
type ballot struct {
	*bed
	question *hotline.Statement
}

func newBallot(t *testing.T) *ballot {
	b := newBed(t, "A1")
	asks := &hotline.Question{Matter: 4, Text: longQuestion, Options: []string{"Ask it", "Wait"},
		Closes: b.Time() + hotline.Time(time.Hour.Milliseconds()), Share: hotline.Share{Num: 1, Den: 1}}
	question := b.XB.By(b.XB.Header(hotline.KindQuestion, b.Time(), hotlinetest.To("XA")), asks, "A1")
	b.Group.Take(question)
	return &ballot{b, question}
}

func (b *ballot) headerOfAsker(kind hotline.Kind) hotline.Header {
	b.Pass(time.Second)
	return b.XB.Header(kind, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*b.question.InCase()), hotlinetest.Re(b.question.ID))
}

func (b *ballot) askerChooses(option uint8) {
	b.Group.Take(b.XB.By(b.headerOfAsker(hotline.KindPosition), &hotline.Position{Choice: option, Confidence: 3}, "A1"))
}

func (b *ballot) askerRetracts() {
	h := b.headerOfAsker(hotline.KindRetract)
	h.Reason = hotline.RetractReasons[0]
	b.Group.Take(b.XB.By(h, &hotline.Note{Text: "Never mind."}, "O1", "R1"))
}

// brief returns the first part of the case's printed report.
func (b *ballot) brief() *shown {
	s := b.Browser.Get("/print/hotline/" + b.question.InCase().Key())
	s.Text, _, _ = strings.Cut(s.Text, `id="record"`)
	return s
}

// Promise: the case of a question and its report begin with the whole question. Once it has closed,
// they give its result, and keep that after a retraction. A replaced position is marked.
func TestClosedVoteShowsItsResult(t *testing.T) {
	t.Parallel()
	b := newBallot(t)
	b.askerChooses(2)
	b.askerChooses(1)
	b.Until(casePathOf(b.question), "Open: 1 for", "Take a position")
	page := b.Browser.Get(casePathOf(b.question))
	page.Text, _, _ = strings.Cut(page.Text, `id="standing"`)
	page.Has(longQuestion, `<rect class="for" width="1"`, `<line class="needed" x1="2"`)

	b.Pass(2 * time.Hour)
	b.Until(casePathOf(b.question), "share not reached").Lacks("Open:", "Take a position")
	b.brief().Has(longQuestion, "Ask it", "share not reached", "rests on the log of").
		Lacks("Open:", "· Open", "The case is open")
	night := b.Browser.Get("/print/hotline")
	if n := strings.Count(night.Text, "REPLACED by a later position"); n != 1 {
		t.Errorf("the record marks %d of two positions as replaced:\n%s", n, night.Text)
	}
	b.askerRetracts()
	b.Until(casePathOf(b.question), "after it closed").Has("share not reached")
	b.brief().Has("after it closed", "share not reached")
}

// Promise: a question that is retracted while it is open has no result, and asks for no position.
func TestRetractedQuestionHasNoResult(t *testing.T) {
	t.Parallel()
	b := newBallot(t)
	b.askerChooses(1)
	b.askerRetracts()
	for range 2 { // before and after the time at which it would have closed
		b.Until(casePathOf(b.question), "has no result").Lacks("Take a position", "Open:", "share not", `class="needed"`)
		b.brief().Has("has no result").Lacks("share not reached")
		b.Pass(2 * time.Hour)
	}
}

// Promise: a position that was written in time is not signed after the question has closed, since
// its time of issue would say that it may count. A later one gets a caution.
func TestPositionIsNotBackdated(t *testing.T) {
	t.Parallel()
	b := newBallot(t)
	b.Until(casePathOf(b.question), "Take a position")
	write := func() *shown {
		return b.Browser.Post("/write/hotline/position?about="+b.question.ID.String(), "do", "review",
			"choice", "1", "confidence", "high")
	}
	b.Pass(55 * time.Minute)
	sheet := write().Lacks("will not be counted")
	b.Pass(6 * time.Minute)
	for range 2 {
		b.Browser.Post(sheet.Link("/sheet/"), "passphrase", passphrase).Has("while you were reading").Lacks("will see this position")
	}
	if len(b.Group.Signed()) != 0 {
		t.Error("the position was signed")
	}
	write().Has("will not be counted")
}

// Promise: a question that is begun from a case says that it opens a case of its own.
func TestQuestionSaysThatItLeavesTheCase(t *testing.T) {
	t.Parallel()
	b := newBallot(t)
	b.Until(casePathOf(b.question), "Take a position")
	b.Browser.Get("/write/hotline/question?about=" + b.question.ID.String()).Has("opens a new case")
	b.Browser.Get("/write/hotline/question").Lacks("opens a new case")
}

// Promise: a vote leads with its verdict on every screen, and its report names the evidence.
func TestVoteLeadsWithItsVerdict(t *testing.T) {
	t.Parallel()
	b := newBallot(t)
	b.askerChooses(1)
	b.Group.Take(b.XB.By(b.headerOfAsker(hotline.KindEvidence), &hotline.Evidence{Obtained: 1, Text: "Our flow records."}, "O1", "R1"))
	b.askerChooses(1)
	const count = "1 for “Ask it”, and 2 are needed"
	b.Until("/", "Open: "+count, "1 for “Ask it”: XB", "No vote has reached us (1): XA")
	page := b.Browser.Get(casePathOf(b.question))
	_, page.Text, _ = strings.Cut(page.Text, `id="counts"`)
	page.Text, _, _ = strings.Cut(page.Text, longQuestion)
	page.Has("Open: " + count)
	b.Browser.Get("/print/hotline").Has("Open: " + count)

	b.Pass(2 * time.Hour)
	b.Until(casePathOf(b.question), "share not reached")
	b.brief().Has(`id="account"><p><b>Closed, share not reached: `+count, "Our flow records.")
}

// Promise: the form of a question proposes its options, and the review says how many votes are
// needed. A date alone ends a vote or a notice at the end of that day.
func TestQuestionIsProposedAndReviewed(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	b.Browser.Get("/write/hotline/question").Has("Yes\nNo\nAbstain</textarea>")
	ask := func(closes string) *shown {
		return b.Browser.Post("/write/hotline/question", "do", "review", "to", "XB", "matter", "other", "text", "Do we meet?",
			"option", "Yes\nNo\nAbstain", "share", "2/3", "closes", closes)
	}
	ask("2090-01-01").Has("/sheet/", "23:59")
	ask("2090-01-01 00:00").Has("/sheet/", "Abstain", "Votes needed for “Yes”: 2 of 2").Lacks("23:59")
	b = newBed(t, "O1")
	b.Browser.Post("/write/hotline/advance-notice", "do", "review", "to", "XB", "activity", "scan", "text", "A scan.",
		"begins", "2089-01-01", "until", "2090-01-01").Has("/sheet/", "23:59")
}

// Promise: a Persian word keeps its joiner on screens and on paper. In an address it is marked.
func TestPersianWordsStayWhole(t *testing.T) {
	t.Parallel()
	const word = "می\u200cخواهیم"
	b := newBallot(t)
	body := &hotline.Position{Choice: 1, Confidence: 3, Text: word + " https://نامه\u200cای.example/1"}
	b.Group.Take(b.XB.By(b.headerOfAsker(hotline.KindPosition), body, "A1"))
	for _, page := range []*shown{b.Until(casePathOf(b.question), "Open: 1 for"), b.Browser.Get("/print/hotline")} {
		page.Has(word).Lacks("نامه\u200cای")
	}
}
