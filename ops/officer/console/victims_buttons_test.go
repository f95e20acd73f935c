package console

import (
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

// receiveFlashOf has XB warn us of some sources, in the case of its detection.
func (b *bed) receiveFlashOf(detection *hotline.Statement, sources ...string) *hotline.Statement {
	b.Pass(time.Second)
	body := &hotline.Alert{Facts: hotlinetest.Facts(), Text: "A worm.", Traffic: new(hotline.Traffic)}
	for _, s := range sources {
		body.Traffic.Rows = append(body.Traffic.Rows, hotline.TrafficRow{First: start, Source: s, Target: "203.0.113.44"})
	}
	alert := b.XB.By(b.XB.FlashAlert(b.Time(), detection, []hotline.Party{"XA"}).Header, body, "R1")
	b.Group.Take(alert)
	return alert
}

// Promise: a warned victim needs no form. Its complaint is as urgent as the attack, by button and
// in the message box. It is asked about an address that was taken back, and adds new ones to the
// open attack.
func TestVictimNeedsNoForm(t *testing.T) {
	t.Parallel()
	const right, wrong, further = "198.51.100.11", "198.51.100.22", "198.51.100.33"
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	detection := b.XB.Detection(b.Time())
	first := b.receiveFlashOf(detection, right, wrong)
	alert := b.receiveFlashOf(detection, right)
	press := func(word string, more ...string) *shown {
		return b.Browser.Post("/traffic/hotline", append(more, "traffic", word, "to", "XB", "case", alert.ID.String(), "releaser", "XA-R1")...)
	}
	sign := func(page *shown) {
		b.Pass(time.Second)
		if strings.HasPrefix(page.Path, "/sheet/") {
			b.Browser.Post(page.Path, "passphrase", passphrase)
		}
	}
	sign(press("continues"))
	sign(b.Browser.Post("/talk/hotline", "to", "XB", "case", alert.ID.String(), "text", casefile.Phrase(hotline.TrafficContinues)))
	signed := b.Group.Signed()
	isComplaint := func(it desk.InboxItem) bool {
		return it.Kind == hotline.KindInformation && it.Precedence == hotline.Flash
	}
	if len(signed) != 2 || !isComplaint(signed[0]) || !isComplaint(signed[1]) {
		t.Errorf("signed: %+v", signed)
	}
	press("stop").Has(codebook.Open(codebook.English).Fact("request", int(hotline.RequestStop)), "XA-R1")
	logs := codebook.Open(codebook.English).Fact("request", int(hotline.RequestPreserve))
	press("stop").Lacks(logs)
	press("stop", "preserve", "yes").Has(logs)
	press("perhaps").isNotFound()

	h := b.XB.Header(hotline.KindRetract, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()), hotlinetest.Re(first.ID),
		hotlinetest.Reason("mistaken"))
	b.Group.Take(b.XB.By(h, &hotline.Words{Text: "Wrong."}, "O1", "R1"))
	press("continues").Has(`name="still-seen"`, `value="`+wrong+`"`)
	press("continues", "still-seen", wrong).Has(wrong, "/sheet/")
	press("continues", "still-seen", further).Lacks("/sheet/")

	b.catchUp()
	rows := right + " -> 203.0.113.44\n" + further + " -> 203.0.113.44"
	attack := b.Browser.Post("/report/hotline", "observation", rows).attribute(`name="add" value="(\w+)"`)
	b.Browser.Post("/report/hotline", "observation", rows, "add", strings.Repeat("0", 64)).isNotFound()
	b.Browser.Post("/report/hotline", "observation", rows, "add", attack).Has(further, `value="continues"`)
	b.Browser.Get("/report/hotline").Lacks(further)
}

// Promise: of two requests in a case, each has a button that names it. "We have stopped it" leads
// straight to the review, or to the form if an answer is missing.
func TestStoppedLeadsToTheReview(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	ask := func(request hotline.Request, options ...hotlinetest.Option) *hotline.Statement {
		b.Pass(time.Second)
		h := b.XB.Header(hotline.KindInquiry, b.Time(), append(options, hotlinetest.To("XA"), hotlinetest.Status(hotline.Exercise))...)
		h.Requests = []hotline.Request{request}
		st := b.XB.By(h, &hotline.Inquiry{Questions: []string{"Can you?"}}, "O1", "R1")
		b.Group.Take(st)
		return st
	}
	stop := ask(hotline.RequestStop)
	logs := ask(hotline.RequestPreserve, hotlinetest.In(*stop.InCase()))
	b.catchUp()
	b.Browser.Get(b.Console.site.Sessions.Current()[0].CaseURL(*stop.InCase())).Has("XB · "+b.Now().UTC().Format(time.TimeOnly), "proposed=stopped")
	for request, want := range map[hotline.ID]string{stop.ID: "/sheet/", logs.ID: "/write/"} {
		if page := b.Browser.Get("/write/hotline/reply?proposed=stopped&about=" + request.String()); !strings.HasPrefix(page.Path, want) {
			t.Errorf("led to %s, want %s", page.Path, want)
		}
	}
}

// Promise: a liaison is not sent to a colleague for a word that its own buttons say.
func TestLiaisonNeedsNoColleagueToConfirm(t *testing.T) {
	after(t, (*play).ask, []string{"XA reply=done"}, func(p *play) {
		p.desks["XB"].liaison.shows(p.cases["XB"], "step-confirm", `value="continues"`, "!This needs a colleague")
	})
}

// Promise: the message with which a victim adds a source shows it without a click.
func TestAddedSourceShowsInItsMessage(t *testing.T) {
	after(t, (*play).ask, []string{"XB add=continues"}, func(p *play) {
		id := p.newest("XA", hotline.KindInformation).ID
		message := p.desks["XA"].open(p.cases["XA"], nil).first("id=m-" + id.Short())
		visible, _, _ := strings.Cut(message.text(), message.first("summary").text())
		p.wantAll("the message", visible, []string{p.lastHost()})
	})
}

// Promise: "We stopped it" says so in words too, while another request is still open.
func TestStoppedSaysSoBesideAnOpenRequest(t *testing.T) {
	t.Parallel()
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	h := b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA"), hotlinetest.Status(hotline.Exercise))
	h.Requests = []hotline.Request{hotline.RequestStop, hotline.RequestPreserve}
	request := b.XB.By(h, &hotline.Inquiry{Questions: []string{"Can you?"}}, "O1", "R1")
	b.Group.Take(request)
	b.Browser.Get("/write/hotline/reply?proposed=stopped&about="+request.ID.String()).
		Has("/sheet/", casefile.PhraseStopped, prose.English("disposition.interim")).Lacks("We are investigating.")
}
