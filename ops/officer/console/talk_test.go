package console

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// newestHeader returns the header of the newest statement in the log.
func (b *bed) newestHeader() *hotline.Header {
	b.Helper()
	st, err := hotline.Parse(b.Group.Show(b.Group.Signed()[0].ID).Raw)
	if err != nil {
		b.Fatal(err)
	}
	return &st.Header
}

// Promise: a text stays in the conversation after it is acknowledged. A reply is signed with one
// button, names the text, and leaves once however often the button is pressed.
func TestStandingConversation(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	const place = "/state/hotline/XB"
	text := b.XB.Text(hotlinetest.Epoch, "XA", "Is <b>all</b> quiet?")
	b.Group.Take(text)
	b.Until("/states", "Not acknowledged").Has("Is &lt;b&gt;all")
	sheet := b.Browser.Get(b.Browser.Get(place).Has("Writing back does not acknowledge").Link("/acknowledge/"))
	page := b.Browser.Post(sheet.Link("/sheet/")).Has("Is &lt;b&gt;all", "Read by XA-L1").
		Lacks("<b>all", "Writing back does not")
	form := append(b.Browser.Get(page.Link(place+"?re=")).Has("About:").hiddenFields("/talk/hotline"),
		"text", "All is quiet.", "precedence", "ROUTINE")
	for range 2 {
		b.Browser.Post("/talk/hotline", form...).Has("All is quiet.", "Not delivered yet")
	}
	if h := b.newestHeader(); len(b.Group.Signed()) != 2 || *h.Re != text.ID || h.Precedence != hotline.Routine {
		t.Errorf("%d statements were sent, the last with the header %+v", len(b.Group.Signed()), h)
	}
	b.Group.Receipt(b.Group.Signed()[0].ID)
	b.Browser.Get(place).Has("Delivered").Lacks("Not delivered yet")
	if s := b.Browser.Get("/state/hotline/XZ"); s.Status != 404 {
		t.Errorf("a state outside the convention gets status %d", s.Status)
	}
}

// Promise: a text in a case has the case's status and strictest label. A refused text is kept, and
// a locked desk signs nothing without the passphrase.
func TestTextInACase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	drill := hotlinetest.Status(hotline.Exercise)
	alert := b.XB.Alert(hotlinetest.Epoch, b.XB.Detection(hotlinetest.Epoch, drill), []hotline.Party{"XA"}, drill)
	b.Group.Take(alert)
	b.Group.Take(b.XB.Text(hotlinetest.Epoch+1, "XA", "For your eyes.", drill, hotlinetest.In(*alert.InCase()),
		func(h *hotline.Header) { h.TLP = hotline.TLPRed }))
	b.Group.Take(b.XB.Text(hotlinetest.Epoch+2, "XA", "And this.", drill, hotlinetest.In(*alert.InCase())))
	form := append(b.Browser.Get(casePathOf(alert)).hiddenFields("/talk/hotline"), "text")

	long := "Too long. " + strings.Repeat("x", hotline.MaxText)
	if s := b.Browser.Post("/talk/hotline", append(form, long)...).Has(long); s.Status != 422 {
		t.Errorf("a text that is too long gets status %d", s.Status)
	}
	b.Browser.Post("/lock")
	sheet := b.Browser.Post("/talk/hotline", append(form, "Understood.")...).Has("Passphrase", "Understood.")
	if n := len(b.Group.Signed()); n != 0 {
		t.Fatalf("%d statements were sent", n)
	}
	if s := b.Browser.Post(sheet.Link("/sheet/"), "passphrase", passphrase).Has("Understood."); s.Path != casePathOf(alert) {
		t.Errorf("signing leads to %s", s.Path)
	}
	if h := b.newestHeader(); h.Status != hotline.Exercise || h.TLP != hotline.TLPRed || *h.Case != *alert.InCase() {
		t.Errorf("the text has the header %+v", h)
	}
}

// Promise: among 192 states, those that need attention come first, and every state is one click
// away.
func TestManyStates(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	var peers []desk.PeerView
	for n := range 192 {
		peers = append(peers, desk.PeerView{Party: hotline.Party(fmt.Sprintf("%c%c", 'A'+n/26, 'A'+n%26)), Link: desk.LinkUp})
	}
	peers[100].Link = desk.LinkDown
	b.Group.AlterStatus(func(v *desk.StatusView) { v.Peers = peers })
	active, all, _ := strings.Cut(b.Until("/states", "/state/hotline/DW").Has("Going on now").Text, `id="all"`)
	if n := strings.Count(active, `href="/state/`); n != 1 || !strings.Contains(active, "/state/hotline/DW") {
		t.Errorf("%d states need attention:\n%s", n, active)
	}
	if n := strings.Count(all, `href="/state/`); n != len(peers) {
		t.Errorf("%d states are listed", n)
	}
}

// Promise: one button tests a line, once however often it is pressed, and every desk follows the
// result. A locked desk asks for the passphrase first.
func TestLineTestShowsItsResult(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	action := b.Until("/system", "XB").Link("/test/")
	for range 2 {
		b.Browser.Post(action, "to", "XB")
	}
	if h := b.newestHeader(); len(b.Group.Signed()) != 1 || h.Status != hotline.Test || h.Precedence != hotline.Routine {
		t.Fatalf("%d statements were sent, the last with the header %+v", len(b.Group.Signed()), h)
	}
	b.Until("/system", "Not delivered yet")
	b.Group.Receipt(b.Group.Signed()[0].ID)
	b.Until("/system", "Delivered")

	colleague := b.Colleague("O1").Browser
	colleague.Post("/lock")
	sheet := colleague.Post(action, "to", "XB").Has("Passphrase")
	if s := colleague.Post(sheet.Link("/sheet/"), "passphrase", passphrase); s.Path != "/system" {
		t.Errorf("signing leads to %s", s.Path)
	}
	b.Until("/system", "Not delivered yet")
}
