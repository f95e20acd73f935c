package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// seenFromXB is a hit out of the networks of XB into those of XA.
func seenFromXB() hotline.Hit {
	return hotline.Hit{Key: strings.Repeat("ab", 32), Source: "suricata", First: int64(hotlinetest.Epoch),
		Last: int64(hotlinetest.Epoch) + 1000, Count: 100,
		Direction: hotline.HitInbound, From: []string{"203.0.113.7"}, FromTotal: 1, To: []string{"198.51.100.9"},
		ToTotal: 1, Protocol: "TCP", Port: 445, PortTotal: 1,
		Signatures: []string{"SMB service scan"}, Evidence: hotline.HitObserved, Nature: hotline.HitAttack,
		Hint: &hotline.HitHint{Table: hotline.HitParties, Countries: []string{"203.0.113.7=XB"}}}
}

// Promise: the board leads from an attack to the filled question to its party. The question holds
// no address of our networks, and nothing that the officer has taken out. The hit stays in triage,
// with the draft, until the question is released. No signature sends a question that its author
// takes back while the releaser reads it.
func TestBoardAsksThePartyOfAnAttack(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Group.Report(seenFromXB())
	const place = "/report/hotline?about="
	door := b.Browser.Get(b.Until("/board", "SMB service scan", place).Link(place)).Has("Ask XB")
	form := b.Browser.press(door, "begin-inquiry").Has("possible attacks (TCP port 445). Their number: 100.",
		"SMB service scan", "203.0.113.7/32")
	if _, questions, _ := strings.Cut(form.Text, `id="first"`); strings.Contains(questions, "198.51.100.9") {
		t.Error("the question names an address of the own networks")
	}
	sheet := b.Browser.Post("/write/hotline/inquiry", "do", "review", "about", seenFromXB().Key, "to",
		"XB", "question", "Is this yours?", "indicator", "", "network", "203.0.113.7/32",
		"releaser", "XA-R1").Has("Is this yours?", "203.0.113.7/32")
	if strings.Contains(sheet.Text, "SMB service scan") {
		t.Error("an indicator that the officer has taken out came back")
	}
	draft := b.Browser.Post(sheet.Link("/sheet/")).Has("waits for XA-R1")
	b.Group.holds(t, 1, 1)
	b.Until("/board", "Signature of XA-R1")
	b.Browser.Post(draft.Link("/withdraw/")) // the author takes the question back
	b.Group.holds(t, 1, 0)
	b.Until("/board", place)

	releaser := b.Colleague("R1")
	ask := func() (draft, sheet *shown) {
		sheet = b.Browser.Post("/write/hotline/inquiry", "do", "review", "about", seenFromXB().Key,
			"to", "XB", "question", "Is this yours?", "network", "203.0.113.7/32", "releaser", "XA-R1")
		draft = b.Browser.Post(sheet.Link("/sheet/"))
		return draft, releaser.Browser.Get(releaser.Browser.Get(draft.Path).Link("/release/")).Has("Is this yours?")
	}
	draft, sheet = ask()
	if n := strings.Count(sheet.Text, "Is this yours?"); n != 1 {
		t.Errorf("the sheet shows the question %d times", n)
	}
	b.Browser.Post(draft.Link("/withdraw/"))
	if got := releaser.Browser.Post(sheet.Link("/sheet/")); got.Status != 404 || len(b.Group.Signed()) != 0 {
		t.Errorf("%d: a question that was taken back is sent %d times", got.Status, len(b.Group.Signed()))
	}
	b.Group.holds(t, 1, 0)
	_, sheet = ask()
	releaser.Browser.Post(sheet.Link("/sheet/")).Has("In our log")
	b.Group.holds(t, 0, 0)
}

// holds checks the numbers of waiting hits and drafts.
func (g *fakeGroup) holds(t *testing.T, hits, drafts uint64) {
	t.Helper()
	if v := g.Status(); v.Triage != hits || v.Drafts != drafts {
		t.Errorf("%d hits and %d drafts wait, not %d and %d", v.Triage, v.Drafts, hits, drafts)
	}
}

// Promise: one button below an inquiry of another party makes it a detection of our party, which
// begins the duty to assess.
func TestInquiryBecomesADetection(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	st := b.XB.By(b.XB.Header(hotline.KindInquiry, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Inquiry{Questions: []string{"Is this yours?"}, Indicators: []string{"SMB service scan"},
			Networks: []string{"198.51.100.7/32"}}, "O1", "R1")
	b.Group.Take(st)
	view := b.Browser.Get("/statement/hotline/" + st.ID.String()).Has("Adopt as our own detection")
	b.Browser.Get(view.Link("/write/hotline/detection")).Has("198.51.100.7", "SMB service scan")
	sheet := b.Browser.Post("/write/hotline/detection", "do", "review", "about", st.ID.String(),
		"text", "").Has("XB reports this in its inquiry " + st.ID.Short())
	b.Browser.Post(sheet.Link("/sheet/")).Has("detection from XA")
}
