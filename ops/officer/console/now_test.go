package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer"
)

// Promise: a draft rings at the officer who has to sign it, and at no one else. It replaces the
// duty that it fulfils, so that its author is not asked to write it again.
func TestDraftRingsAtItsReleaser(t *testing.T) {
	t.Parallel()
	author := newBed(t, "O1")
	releaser := author.Colleague("R1")
	at := hotlinetest.Epoch + 30_000
	seen := author.XA.Detection(at)
	assessment := author.XA.Assessment(at, seen, []hotline.Party{"XB"}, hotlinetest.Precedence(hotline.Flash))
	alert := author.XA.Alert(at, assessment, []hotline.Party{"XB"})
	author.Group.Take(seen, assessment)
	author.Until("/", "/write/hotline/alert?about=")
	draft, err := hotline.Sign(alert.Header, alert.Payload, author.XA.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	author.Group.Ask(&desk.Request{Draft: &desk.DraftRequest{Statement: draft}})
	releaser.Until("/", "Our warning to XB").Has(`data-ring="flash"`, "in 15 min", `href="/release/hotline/`)
	if now := author.Until("/", "Signature of XA-R1").Has(`data-ring=""`); strings.Contains(now.Text, "/write/hotline/alert") {
		t.Error("the author is asked to write the alert again")
	}
	author.Browser.Post("/withdraw/hotline/" + alert.ID.String())
	releaser.Until("/", `data-ring=""`)
}

// Promise: each of two drafts for one duty has that duty's deadline, whoever is to sign it.
func TestSecondDraftHasTheDeadlineToo(t *testing.T) {
	t.Parallel()
	b, at, to := newBed(t, "O1"), hotlinetest.Epoch+30_000, []hotline.Party{"XB"}
	seen := b.XA.Detection(at)
	assessment := b.XA.Assessment(at, seen, to, hotlinetest.Precedence(hotline.Flash))
	b.Group.Take(seen, assessment)
	for _, releaser := range []string{"R1", "R2"} {
		alert := b.XA.By(b.XA.Alert(at, assessment, to).Header, &hotline.Alert{Facts: hotlinetest.Facts()}, "O1", releaser)
		draft, err := hotline.Sign(alert.Header, alert.Payload, b.XA.Officer("O1"))
		if err != nil {
			t.Fatal(err)
		}
		b.Group.Ask(&desk.Request{Draft: &desk.DraftRequest{Statement: draft}})
	}
	if now := b.Until("/", "Signature of XA-R2").Has("Signature of XA-R1"); strings.Count(now.Text, "in 15 min") != 2 {
		t.Errorf("the deadline is shown %d times", strings.Count(now.Text, "in 15 min"))
	}
}

// Promise: with 192 peers the drawing still names each line that has trouble, and stays small.
func TestLinesOfManyPeers(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Group.AlterStatus(func(v *desk.StatusView) {
		v.Peers = nil
		for n := range 192 {
			link := map[int]desk.LinkState{7: desk.LinkDown, 100: desk.LinkDown, 150: desk.LinkSilent}[n]
			if link == "" {
				link = desk.LinkUp
			}
			v.Peers = append(v.Peers,
				desk.PeerView{Party: hotline.Party(fmt.Sprintf("%c%c", 'Q'+n/26, 'A'+n%26)), Link: link})
		}
	})
	now := b.Until("/", ">189</text>").Has(">QH</text>", ">TW</text>", ">VU</text>")
	if n := strings.Count(now.Text, "<circle"); n != 5 {
		t.Errorf("the drawing has %d circles", n)
	}
}

// Promise: while something waits and no window with sound listens, the terminal says why and rings.
// A window that stops reporting, as a discarded tab does, no longer counts.
func TestTerminalRingsWhenNoWindowListens(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	var rings []string
	b.Until("/", "Nothing needs you")
	b.Console.Ring = func(line string) { rings = append(rings, line) }
	expect := func(after time.Duration, want ...string) {
		t.Helper()
		b.Pass(after)
		rings = nil
		if b.Console.ringIfNoBrowserListens(); !slices.Equal(rings, want) {
			t.Errorf("the terminal got %q, want %q", rings, want)
		}
	}
	const why = "FLASH from XB waits. No window with sound is open: open the console in your browser."
	expect(0)
	b.Group.Take(b.alert())
	b.Until("/", "XB warns")
	expect(0, why)
	expect(time.Second)
	expect(2*time.Second, "")
	window := b.Console.subscribers.Add()
	expect(3*time.Second, "") // The window is open, but has no sound.
	b.Browser.Post("/listening")
	expect(3 * time.Second)
	expect(listenerTimeout, why)
	b.Browser.Post("/listening")
	expect(0)
	b.Console.subscribers.Remove(window)
	expect(0, why)
}

// Promise: a console at 127.0.0.1 admits only its password, and only from its own pages. It sets no
// cookie, which the browser would also send to other ports.
func TestConsoleByAddress(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	c, err := Open(Options{Home: t.TempDir(), Sessions: []*officer.Session{b.Console.site.Sessions.Current()[0].Session},
		Language: codebook.English, Lock: time.Hour, Now: b.Now, ByAddress: true})
	if err != nil {
		t.Fatal(err)
	}
	b.serve(c)
	address, user, password := c.Login()
	for _, x := range []struct {
		password, path, header, value string
		want                          int
	}{
		{password, "", "", "", http.StatusOK},
		{"\u2068" + password + "\u2069", "", "", "", http.StatusOK}, // as a terminal copies it
		{"", "", "", "", http.StatusUnauthorized},
		{"wrong", "events", "", "", http.StatusUnauthorized},
		{"", "", "Cookie", "hotline=", http.StatusUnauthorized},
		{"", "enter?token=", "", "", http.StatusForbidden},
		{password, "", "Sec-Fetch-Site", "same-site", http.StatusForbidden},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address+x.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r.SetBasicAuth(user, x.password); x.header != "" {
			r.Header.Set(x.header, x.value)
		}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		if answer.Body.Close(); answer.StatusCode != x.want || len(answer.Cookies()) > 0 {
			t.Errorf("%+v: %s with cookies %v", x, answer.Status, answer.Cookies())
		}
	}
}

// Promise: a case takes one row and counts once, however many reports it owes, and a report that is
// due in days does not count as needing the officer now.
func TestNowShowsNextReportOfEachCase(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	at := hotlinetest.Epoch
	for _, precedence := range []hotline.Precedence{hotline.Flash, hotline.Immediate} { // only FLASH owes progress
		seen := b.XA.Detection(at, hotlinetest.Precedence(precedence))
		assessment := b.XA.Assessment(at, seen, []hotline.Party{"XB"})
		alert := b.XA.Alert(at, assessment, []hotline.Party{"XB"})
		b.Group.Take(seen, assessment, alert)
		b.Group.Receipt(alert.ID)
		b.Group.Take(b.XB.Acknowledgement(at, alert))
		if precedence == hotline.Immediate {
			b.Group.Take(b.XA.By(b.XA.Header(hotline.KindSupplement, at, hotlinetest.To("XB"), hotlinetest.In(*seen.InCase()),
				hotlinetest.Precedence(hotline.Routine)), &hotline.Supplement{Facts: hotlinetest.Facts()}, "O1", "R1"))
		}
	}
	theirs := b.alert()
	b.Group.Take(theirs, b.XA.Acknowledgement(at, theirs))
	b.catchUp()
	now := b.Browser.Get("/").Has(`Now</span> <span class="counter">1<`).Lacks("Follow-up:")
	ours, awaited, _ := strings.Cut(now.Text, `id="their-turn"`)
	if strings.Count(ours, `<li id="attack-`) != 2 || !strings.Contains(awaited, theirTurn) ||
		strings.Count(now.Text, `data-said="report-final"`) != 1 || !strings.Contains(ours, `data-said="report-progress"`) {
		t.Errorf("wrong rows in %s", now.Text)
	}
}

// Promise: Now offers the final report only once the warning has been acknowledged.
func TestNoFinalReportBeforeAcknowledgement(t *testing.T) {
	t.Parallel()
	b, at := newBed(t, "O1"), hotlinetest.Epoch
	seen := b.XA.Detection(at, hotlinetest.Precedence(hotline.Immediate))
	assessment := b.XA.Assessment(at, seen, []hotline.Party{"XB"})
	alert := b.XA.Alert(at, assessment, []hotline.Party{"XB"})
	supplement := b.XA.By(b.XA.Header(hotline.KindSupplement, at, hotlinetest.To("XB"), hotlinetest.In(*seen.InCase()),
		hotlinetest.Precedence(hotline.Routine)), &hotline.Supplement{Facts: hotlinetest.Facts()}, "O1", "R1")
	b.Group.Take(seen, assessment, alert, supplement)
	b.Group.Receipt(alert.ID)
	b.catchUp()
	const button = `href="/write/hotline/final?`
	b.Until("/", `id="attack-`).Lacks(button)
	b.Group.Take(b.XB.Acknowledgement(at, alert))
	b.Until("/", button)
}

// Promise: the list of our nodes marks the one that does not answer.
func TestSystemMarksSilentNode(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	silent := ready.NodeSilent.Finding("node XA-3 does not answer")
	silent.About = []string{"XA-3"}
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Status != nil {
			r.Status.Voters, r.Status.Alarms = []string{"XA-1", "XA-2", "XA-3"}, []string{silent.Text}
		}
		if r.Ready != nil {
			r.Ready.Findings = []ready.Finding{silent}
		}
	})
	b.Refresh()
	b.Until("/system", `XA-3</bdi> <b class="badge bad">Does not answer`).Has("A node does not answer.", "XA-2</bdi></li>")
}

// Promise: the desk does not call us ready without saying whose desks have never connected.
func TestSystemNamesUnseenDesks(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Group.AlterStatus(func(v *desk.StatusView) { v.Alarms = nil }) // no group of one node is ready
	b.Until("/system", `id="unseen-desks"`).Has("XA-R1", `href="/system"><span class="dot warn">`).
		Lacks("A warning can arrive and leave now.", "XA-T1")
}

// Promise: the list of cases says so if it may call a case ended in which an attack goes on.
func TestCasesSayWhenSomeAreUnread(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	b.Browser.Get("/cases").Lacks(`id="unread"`)
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Attention != nil {
			r.Attention.HasLive, r.Attention.MoreLive = true, 2
		}
	})
	b.Refresh()
	b.Until("/cases", `id="unread"`)
}

// Promise: equally urgent cards are in the order of their deadlines, and an acknowledgement is
// "just done" for a minute.
func TestNowListsByDeadline(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	var texts []*hotline.Statement
	for _, words := range []string{"The older.", "The newer."} {
		st := b.XB.By(b.XB.Header(hotline.KindText, b.Time(), hotlinetest.To("XA"), hotlinetest.Precedence(hotline.Flash)),
			&hotline.Note{Text: words}, "L1")
		texts = append(texts, st)
		b.Group.Take(st)
		b.Pass(time.Second)
	}
	now := b.Until("/", "The older.", "The newer.")
	if strings.Index(now.Text, "The older.") > strings.Index(now.Text, "The newer.") {
		t.Error("the later deadline comes first")
	}
	b.Group.Take(b.XA.Acknowledgement(b.Time(), texts[0]))
	b.Until("/", "Just done")
	b.Pass(time.Minute)
	b.Browser.Get("/").Lacks("Just done")
}
