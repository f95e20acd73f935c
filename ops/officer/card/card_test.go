package card

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

// a4Lines is the number of lines of 12 points on an A4 page with margins of 15 mm.
const a4Lines = 63

func deckOf(t *testing.T, contacts ...Contact) *Deck {
	t.Helper()
	a, b := hotlinetest.NewParty("XA", "card"), hotlinetest.NewParty("XB", "card")
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b).Raw, a.Directory(1).Raw, b.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	return &Deck{Self: "XA", Docs: docs, Contacts: contacts, Now: hotlinetest.Epoch + 200*24*3600*1000}
}

// TestCardsFitOnePage: the fullest contacts file that is accepted leaves every card on one A4 page.
func TestCardsFitOnePage(t *testing.T) {
	var text strings.Builder
	for _, p := range []string{"XA", "XB"} {
		for range maxPerParty {
			long, half := strings.Repeat("x", maxCardField), strings.Repeat("x", maxCardField/2)
			fmt.Fprintf(&text, "[[contact]]\nparty = %q\noffice = %q\nnumber = %q\nhours = %q\nlanguages = [%q]\n",
				p, long, long, half, half)
		}
	}
	contacts, err := ParseContacts([]byte(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	cards, err := deckOf(t, contacts...).Pick(nil)
	if err != nil || len(cards) != 2 {
		t.Fatalf("%d cards, %v", len(cards), err)
	}
	for _, c := range cards {
		if len(c.Lines) > a4Lines {
			t.Errorf("%s: %d lines, a page has %d", c.Title, len(c.Lines), a4Lines)
		}
		for _, line := range c.Lines {
			if prose.Width(line) > cardWidth {
				t.Errorf("%s: %d columns: %s", c.Title, prose.Width(line), line)
			}
		}
	}
}

// Promise: the outage card lists numbers in file order, marks those not tested recently, and names
// only current officers as authorised.
func TestOutageCardNamesWhomToCall(t *testing.T) {
	at := func(day int) time.Time { return time.UnixMilli(int64(hotlinetest.Epoch)).UTC().AddDate(0, 0, day) }
	d := deckOf(t, Contact{Party: "XB", Office: "duty desk", Number: "+00 0 0100", Tried: at(199)},
		Contact{Party: "XA", Office: "technician", Number: "+00 0 0001", Tried: at(199)},
		Contact{Party: "XB", Office: "director", Number: "+00 0 0101", Hours: "07 to 19 UTC", Tried: at(3)},
		Contact{Party: "XB", Office: "embassy", Number: "+00 0 0102", Tried: time.Time{}})
	text := strings.Join(d.plainTextOutageCard("XB").Lines, "\n")
	want := `   [ ] duty desk: +00 0 0100
   [ ] director: +00 0 0101, 07 to 19 UTC
       LAST TRIED 2026-01-04: try it today.
   [ ] embassy: +00 0 0102
       NEVER TRIED: try it today.
   Who may speak for XB, by its directory 1 (contacts confirmed -):
     liaison XB-L1, XB-L2
     releaser XB-R1, XB-R2
     authority XB-A1
`
	if !strings.Contains(text, want) || !strings.HasSuffix(text, "   [ ] technician: +00 0 0001") {
		t.Errorf("the card is\n%s", text)
	}
	if text := strings.Join(deckOf(t).plainTextOutageCard("XB").Lines, "\n"); !strings.Contains(text, "NO NUMBER of XB is in contacts.toml") {
		t.Errorf("without numbers the card is\n%s", text)
	}
}

// Promise: a bad entry in the contacts file is refused with its position, not discovered during a
// call.
func TestContactsAreStrict(t *testing.T) {
	good := "[[contact]]\nparty = \"XB\"\noffice = \"desk\"\nnumber = \"+00 0 0100\"\n"
	for name, c := range map[string]struct{ text, want string }{
		"unknown key": {good + "phone = \"1\"\n", `line 5: unknown key "contact.phone"`},
		"no number":   {strings.Replace(good, "number = \"+00 0 0100\"", "", 1), "contact 1: party, office and number must be there"},
		"no party":    {strings.Replace(good, "XB", "", 1), "contact 1: party"},
		"too many":    {strings.Repeat(good, maxPerParty+1), "more than 4 contacts of XB"},
		"too long":    {strings.Replace(good, "desk", strings.Repeat("d", maxCardField+1), 1), "is over 40 characters"},
		"control":     {strings.Replace(good, "desk", "de\\u001bsk", 1), "cannot be printed"},
	} {
		if _, err := ParseContacts([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	untidy, err := ParseContacts([]byte(strings.NewReplacer("XB", "\u00a0xb ", "+00 0", "+00\u00a00").Replace(good)))
	if err != nil || untidy[0].Party != "XB" || untidy[0].Number != "+00 0 0100" {
		t.Errorf("%+v, %v: want the contact of XB", untidy, err)
	}
	if _, err := deckOf(t).Pick([]string{"XA"}); hotline.CodeOf(err) == "" && err == nil {
		t.Error("there is an outage card of the own party")
	}
}

// Promise: a log that no longer holds a party's numbers, as after a recovery, erases none from the
// cards.
func TestFetchKeepsNumbersThatTheLogLacks(t *testing.T) {
	home := t.TempDir()
	sent := func(number string) *hotline.Contacts {
		return &hotline.Contacts{Points: []hotline.ContactPoint{{Office: "desk", Number: number}}}
	}
	for _, found := range []map[hotline.Party]*hotline.Contacts{{"XB": sent("1"), "XC": sent("2")}, {"XB": sent("3")}} {
		if _, err := Keep(home, found); err != nil {
			t.Fatal(err)
		}
	}
	list, err := readOwnAndReceivedContacts(home)
	if err != nil || len(list) != 2 || list[0].Number != "3" || list[1].Number != "2" {
		t.Errorf("%+v, %v", list, err)
	}
}
