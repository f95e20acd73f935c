package card

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

// ContactsFile is the name of the file of telephone numbers in the home directory. It holds
// people's numbers and is never published.
const ContactsFile = "contacts.toml"

// receivedFile is the name of the file that stores the telephone numbers received from other
// parties.
const receivedFile = "contacts-received.toml"

// Label is that of the cards and the file with other parties' numbers. Hotline sends numbers under
// it too.
const Label = hotline.TLPAmber

// Limits of a contacts file. A card holds as many numbers as fit on one A4 page.
const (
	maxContacts  = 1 << 18 // size limit of the contacts file, in bytes
	maxPerParty  = hotline.MaxContactPoints
	maxCardField = hotline.MaxContactText
	cardWidth    = 80 // width of the printed card, in columns
)

// Contact is one way to reach a party when its daemon does not answer.
type Contact struct {
	Party string `toml:"party"`
	// Office names an office such as "duty desk" or "director", never a person.
	Office string `toml:"office"`
	// a phone number such as +00 0 0100, or a radio call sign
	Number string `toml:"number"`
	// hours when the contact is reachable; omitted means always
	Hours string `toml:"hours,omitempty"`
	// spoken languages such as en or fr, the best first
	Languages []string `toml:"languages,omitempty"`
	// when the number was last tested successfully
	Tried time.Time `toml:"tried,omitzero"`
	// "diplomatic" or "technical"; omitted means both seats
	Seat hotline.Seats `toml:"seat,omitempty"`
}

// Line formats the contact for display.
func (c *Contact) Line() string {
	line := c.Office + ": " + c.Number
	if c.Seat != 0 {
		line = c.Office + ", " + c.Seat.String() + ": " + c.Number
	}
	if c.Hours != "" {
		line += ", " + c.Hours
	}
	if len(c.Languages) > 0 {
		line += " (" + formatLanguages(c.Languages) + ")"
	}
	return line
}

func formatLanguages(languages []string) string { return strings.Join(languages, ", ") }

// ParseContacts reads a file of telephone numbers.
func ParseContacts(text []byte) ([]Contact, error) {
	var file contactList
	if _, err := strict.Read(text, maxContacts, &file); err != nil {
		return nil, err
	}
	count := map[string]int{}
	for i := range file.Contact {
		c := &file.Contact[i]
		c.Party = strict.Party(c.Party)
		for _, field := range []*string{&c.Office, &c.Number, &c.Hours} {
			*field = strict.Bare(*field)
		}
		if count[c.Party]++; count[c.Party] > maxPerParty {
			return nil, fmt.Errorf("more than %d contacts of %s", maxPerParty, c.Party)
		}
		if !hotline.Party(c.Party).Valid() || c.Office == "" || c.Number == "" {
			return nil, fmt.Errorf("contact %d: party, office and number must be there", i+1)
		}
		for _, field := range []string{c.Office, c.Number, c.Hours + formatLanguages(c.Languages)} {
			// The hours and the languages share one line of the card, so they must fit it together.
			if len([]rune(field)) > maxCardField || field != prose.OneLine(field) {
				return nil, fmt.Errorf("contact %d: %q is over %d characters, or holds one that cannot be printed",
					i+1, field, maxCardField)
			}
		}
	}
	return file.Contact, nil
}

// contactList is the TOML structure of ContactsFile and of receivedFile.
type contactList struct {
	Contact []Contact `toml:"contact"`
}

// readContactsFile reads a file of numbers in an officer's home directory. A missing file has none.
func readContactsFile(home, name string) ([]Contact, error) {
	path := filepath.Join(home, name)
	text, err := chain.ReadFile(path, maxContacts)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var list []Contact
	if err == nil {
		list, err = ParseContacts(text)
	}
	if err != nil {
		return nil, fault.Refuse(fault.CodeFile, "correct the file", "%s: %v", path, err)
	}
	return list, nil
}

// readOwnAndReceivedContacts returns the telephone numbers in the officer's contacts file, followed
// by any additional ones received from other parties.
func readOwnAndReceivedContacts(home string) ([]Contact, error) {
	list, err := readContactsFile(home, ContactsFile)
	if err != nil {
		return nil, err
	}
	received, err := readContactsFile(home, receivedFile)
	if err != nil {
		return nil, err
	}
	if list = withReceived(list, received); list == nil {
		return nil, fault.Refuse(fault.CodeFile, "write it: hotline card --help shows its form",
			"contacts: %s holds no number", filepath.Join(home, ContactsFile))
	}
	return list, nil
}

// withReceived appends the received numbers that list lacks, as far as a party's card has room.
func withReceived(list, received []Contact) []Contact {
	for _, c := range received {
		of := slices.DeleteFunc(slices.Clone(list), func(o Contact) bool { return o.Party != c.Party })
		if len(of) < maxPerParty && !slices.ContainsFunc(of, func(o Contact) bool { return o.Number == c.Number }) {
			list = append(list, c)
		}
	}
	return list
}

// OwnPoints returns the entries of a party in the officer's own file, as contact points for other
// parties.
func OwnPoints(home string, p hotline.Party) (list []hotline.ContactPoint, err error) {
	all, err := readContactsFile(home, ContactsFile)
	if err != nil {
		return nil, err
	}
	for _, c := range all {
		if c.Party != string(p) {
			continue
		}
		point := hotline.ContactPoint{Office: c.Office, Number: c.Number, Hours: c.Hours,
			Languages: c.Languages, Seat: c.Seat}
		if !c.Tried.IsZero() {
			point.Tried = hotline.TimeOf(c.Tried)
		}
		list = append(list, point)
	}
	if list == nil {
		return nil, fault.Refuse(fault.CodeFile, "add them: hotline card --help shows the form",
			"%s has no numbers of %s", ContactsFile, p)
	}
	return list, nil
}

// keeping serialises Keep, which a console calls for each of its conventions.
var keeping sync.Mutex

// Keep stores the numbers that parties sent in the officer's home directory, where Open finds them.
// It returns them as they will appear on a card.
func Keep(home string, found map[hotline.Party]*hotline.Contacts) (list []Contact, err error) {
	keeping.Lock()
	defer keeping.Unlock()
	list, _ = withKept(home, found) // a damaged file is replaced
	text, err := toml.Marshal(contactList{list})
	if err != nil {
		return nil, fmt.Errorf("contacts: %w", err)
	}
	return list, ceremony.ReplaceDraft(filepath.Join(home, receivedFile), fmt.Appendf(nil, "# %s\n%s", Label, text))
}

// withKept returns the numbers that parties sent, and the stored ones of the other parties. The log
// lacks those after a recovery, or once their key is destroyed.
func withKept(home string, sent map[hotline.Party]*hotline.Contacts) ([]Contact, error) {
	kept, err := readContactsFile(home, receivedFile)
	kept = slices.DeleteFunc(kept, func(c Contact) bool { return sent[hotline.Party(c.Party)] != nil })
	return append(contactsOfPoints(sent), kept...), err
}

// contactsOfPoints returns the numbers that parties sent, cut to fit a card.
func contactsOfPoints(found map[hotline.Party]*hotline.Contacts) (list []Contact) {
	for _, p := range slices.Sorted(maps.Keys(found)) {
		for _, x := range found[p].Points {
			c := Contact{Party: string(p), Office: prose.OneLine(x.Office), Number: prose.OneLine(x.Number),
				Hours: prose.OneLine(x.Hours), Languages: x.Languages, Seat: x.Seat}
			for len(c.Languages) > 0 && len([]rune(c.Hours+formatLanguages(c.Languages))) > maxCardField {
				c.Languages = c.Languages[:len(c.Languages)-1]
			}
			if x.Tried != 0 {
				c.Tried = x.Tried.Std()
			}
			list = append(list, c)
		}
	}
	return list
}
