package console

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/card"
)

// Promise: our undelivered FLASH rings and shows the peer's number as text, until an officer has
// telephoned. It then stays on Now with that officer's name.
func TestUndeliveredFlashRingsUntilTaken(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	home := b.Console.site.Sessions.Current()[0].Settings.Home
	contacts := "[[contact]]\nparty = 'XB'\noffice = '<b>desk'\nnumber = '+00 0 0100'\n"
	if err := os.WriteFile(filepath.Join(home, "contacts.toml"), []byte(contacts), 0o600); err != nil {
		t.Fatal(err)
	}
	b.Group.Take(b.XA.Text(start, "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	b.Pass(5 * time.Minute)
	now := b.Until("/", "0 0100").Has(`data-ring="flash"`, "Our statement has not reached XB", "I have telephoned XB")
	if regexp.MustCompile(`<b>desk`).MatchString(now.Text) {
		t.Error("the name of an office became markup")
	}
	form := regexp.MustCompile(`action="(/telephoned/[^"]+)"`).FindStringSubmatch(now.Text)
	if form == nil {
		t.Fatal("Now has no form to take the item")
	}
	b.Browser.Post(html.UnescapeString(form[1]))
	b.Browser.Get("/").Has(`data-ring=""`, "Our statement has not reached XB", "XA-O1 has telephoned XB")
}

// Promise: a passer-by at a locked desk cannot pause the reminders in the officer's name.
func TestLockedDeskRecordsNoCall(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Group.Take(b.XA.Text(start, "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	b.Pass(5 * time.Minute)
	action := func(text string) string {
		t.Helper()
		form := regexp.MustCompile(`action="(/telephoned/[^"]+)"`).FindStringSubmatch(text)
		if form == nil {
			t.Fatalf("no form to record the call in:\n%s", text)
		}
		return html.UnescapeString(form[1])
	}
	now := b.Until("/", "I have telephoned XB")
	b.Console.site.Lock.LockAllConventions()
	asked := b.Browser.Post(action(now.Text)).Has(`id="passphrase"`)
	asked = b.answerLock(asked, "a guess").Has(`id="passphrase"`)
	b.Browser.Get("/").Has(`data-ring="flash"`).Lacks("has telephoned")
	b.answerLock(asked, passphrase)
	b.Browser.Get("/").Has(`data-ring=""`, "XA-O1 has telephoned XB")
	if b.Console.site.Lock.IsLocked() {
		t.Error("the desk asks again for the passphrase that the officer has just typed")
	}
}

// Promise: a key that is suspended silences nothing: what its holder has taken rings again.
func TestSuspensionEndsATake(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Group.Take(b.XA.Text(start, "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	b.Pass(5 * time.Minute)
	b.Group.Ask(&desk.Request{Take: &desk.TakeRequest{Peer: "XB"}})
	b.Until("/", "XA-O2 has telephoned XB")
	b.suspend("XA-O2")
	// The status can change between a page's view and its frame, so the next page is checked.
	b.Until("/", `data-ring="flash"`)
	b.Browser.Get("/").Lacks("XA-O2 has telephoned XB")
}

// Promise: an old warning does not pass for a fresh one.
func TestNowSaysTheAgeOfAnOldStatement(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	issued := start - hotline.Time(3*time.Hour.Milliseconds())
	b.Group.Take(b.XB.Text(issued, "XA", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	b.Until("/", "The statement is dated 3 h before it arrived").Lacks("Act at once")
	b.Group.AlterStatus(func(v *desk.StatusView) { v.Clock = issued }) // it is our log that is ahead
	// The status can change between a page's view and its frame, so the next page is checked.
	b.Until("/", "Act at once")
	b.Browser.Get("/").Has("Act at once").Lacks("before it arrived")
}

// Promise: after the loss of our log, Now says whom to telephone, although no statement is known.
func TestNowAsksForCallsAfterARecovery(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "O1", "hotline")
	lost := desk.DutyView{Peer: "XB", Status: hotline.Actual, Precedence: hotline.Immediate, Opened: start}
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Attention != nil {
			r.Attention.Items = []desk.Item{{DutyRow: lost.Row(), Cause: "log-lost", Step: desk.StepTelephone, Who: []string{"XA-O1"}}}
		}
	})
	b.Pass(time.Minute)
	b.Until("/", "are no longer watched").Has(`id="our-turn"`, "Ask what they have received", "I have telephoned XB")
	b.Until("/shift", "- Our record was lost")
}

// Promise: a call about a late statement does not silence one that the card did not show yet.
func TestCallCoversOnlyWhatWasLate(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	b.Group.Take(b.XA.Text(start, "XB", "Another matter.", hotlinetest.Precedence(hotline.Immediate)),
		b.XA.Text(start, "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	b.Pass(5 * time.Minute)
	b.Group.Ask(&desk.Request{Take: &desk.TakeRequest{Peer: "XB"}})
	b.Pass(time.Hour)
	rings := map[hotline.Precedence]bool{}
	for _, it := range b.Group.Ask(&desk.Request{Status: &desk.StatusRequest{Attention: true}})[0].Attention.Items {
		if it.Step == desk.StepTelephone {
			rings[it.Duty.Precedence] = rings[it.Duty.Precedence] || it.Rings
		}
	}
	if rings[hotline.Flash] || !rings[hotline.Immediate] {
		t.Errorf("what rings: %v", rings)
	}
}

// Promise: the outage card of a desk has a party's newest number, although nobody has fetched it.
func TestNumbersReachTheOutageCard(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	home := b.Console.site.Sessions.Current()[0].Settings.Home
	for _, number := range []string{"+00 0 0100", "+00 0 0200"} {
		b.Pass(time.Second)
		b.Group.Take(b.XB.By(b.XB.Header(hotline.KindContacts, b.Time(), hotlinetest.To("XA")),
			&hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: number}}}, "L1"))
		b.Group.Await("a card with "+number, func() bool {
			deck, err := card.Open(home, b.Now())
			return err == nil && len(deck.Contacts) == 1 && deck.Contacts[0].Number == number
		})
	}
}

// Promise: the next shift learns of our unanswered FLASH outside any case.
func TestUnansweredFlashIsHandedOver(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	handedOver := func(pattern string) {
		t.Helper()
		b.catchUp()
		if n := len(regexp.MustCompile(pattern).FindAllString(b.Browser.Get("/shift").Text, -1)); n != 2 {
			t.Errorf("%s is there %d times, want it in the list and in the text", pattern, n)
		}
	}
	b.Group.Take(b.XA.Text(start, "XB", "Call us.", hotlinetest.Precedence(hotline.Flash)))
	handedOver(`XB \(ACTUAL, FLASH, by .*Call us`)
	b.Pass(time.Hour)
	b.Group.Ask(&desk.Request{Take: &desk.TakeRequest{Peer: "XB"}})
	b.Until("/", "XA-O2 has telephoned XB")
	handedOver(`FLASH, by .*OVERDUE.*XA-O2 has telephoned XB`)
}
