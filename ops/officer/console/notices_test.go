package console

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

const hour = hotline.Time(time.Hour / time.Millisecond)

// scanNotice returns XB's notice of a scan during the first nine hours.
func (b *bed) scanNotice(network string, options ...hotlinetest.Option) *hotline.Statement {
	h := b.XB.Header(hotline.KindAdvanceNotice, b.Time(), append(options, hotlinetest.To("XA"))...)
	return b.XB.By(h, &hotline.AdvanceNotice{Activity: 1, From: hotlinetest.Epoch, Until: hotlinetest.Epoch + 9*hour,
		Networks: []string{network}}, "O1")
}

// Promise: the door and the review link to a standing notice that matches the traffic. It changes
// neither the proposed act nor what is signed.
func TestMatchingNoticeIsShownBeforeAnAccusation(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, true)
	const remark, row = `data-code="announced"`, "2026-01-01 00:30:00 UDP 203.0.113.88:4000 -> 198.51.100.23:123"
	door := func(text string) *shown { return b.Browser.Post("/report/hotline", "observation", text) }
	door(row).Lacks(remark)

	notice := b.scanNotice("203.0.113.88/32")
	b.Group.Take(notice, b.scanNotice("203.0.113.0/24", hotlinetest.Status(hotline.Exercise)))
	b.Pass(time.Hour / 2)
	link := `href="/statement/hotline/` + notice.ID.String()
	door(strings.Replace(row, ".88", ".89", 1)).Lacks(remark)
	door(strings.Replace(row, "2026-01-01", "2025-12-31", 1)).Lacks(remark)
	page := door(row).Has(remark, link, "1 of 1", `value="inquiry" data-proposed`).Lacks("came after", "in no list")
	form := b.Browser.press(page, "begin-inquiry")
	b.Browser.submit(form, "do", "review", "releaser", "XA-R1").Has(`action="/sheet/`, remark, link, "IMMEDIATE")

	h := b.XB.Header(hotline.KindRetract, b.Time(), hotlinetest.To("XA"), hotlinetest.In(hotlinetest.CaseOf(notice)),
		hotlinetest.Re(notice.ID), hotlinetest.Reason("mistaken"))
	b.Group.Take(b.XB.By(h, &hotline.Words{Text: "Called off."}, "O1", "R1"))
	door(row).Lacks(remark)
}

// Promise: an open vote and a running scan are open, and a scan that is over has ended. Cases, the
// page of a case and its report agree on that.
func TestRunningBusinessIsNoEndedCase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	scan := b.scanNotice("198.51.100.0/24")
	over := b.XB.By(b.XB.Header(hotline.KindAdvanceNotice, b.Time(), hotlinetest.To("XA")),
		&hotline.AdvanceNotice{Activity: 1, From: b.Time() - 2*hour, Until: b.Time() - hour}, "O1")
	vote := b.XB.By(b.XB.Header(hotline.KindQuestion, b.Time(), hotlinetest.To("XA")), &hotline.Question{Matter: 4,
		Text: "Do we meet?", Options: []string{"Yes", "No"}, Closes: b.Time() + hour, Share: hotline.Share{Num: 1, Den: 2}}, "A1")
	for _, st := range []*hotline.Statement{scan, over, vote} {
		b.Group.Take(st)
		if st.Header.Kind.Rules().OpensAck {
			b.acknowledgeAndDeliver(st)
		}
	}
	h := b.XA.Header(hotline.KindAdvanceNotice, b.Time(), hotlinetest.To("XB"))
	ours := b.XA.By(h, &hotline.AdvanceNotice{Activity: 1, From: b.Time(), Until: b.Time() + hour}, "O1")
	b.Group.Take(ours)
	b.Group.Receipt(ours.ID)
	if h.Kind.Rules().OpensAck {
		b.Group.Take(b.XB.Acknowledgement(b.Time(), ours))
	}
	b.catchUp()

	b.Until("/cases?show=ended", casePathOf(over)).Lacks(casePathOf(scan), casePathOf(vote))
	b.Until("/cases?show=open", casePathOf(scan), casePathOf(vote), casePathOf(ours)).Lacks(casePathOf(over))

	settled := prose.English("console.case-settled")
	for _, st := range []*hotline.Statement{scan, ours, vote} {
		b.Browser.Get(casePathOf(st)).Lacks(settled, prose.English("console.stands-unwarned"))
		b.Browser.Get("/print/hotline/" + st.InCase().Key()).Lacks(settled)
	}
	b.Browser.Get(casePathOf(over)).Has(settled)
	b.Browser.Get("/print/hotline/" + over.InCase().Key()).Has(settled)
}
