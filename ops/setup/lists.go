package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/sensor"
)

// listsSentFile saves a later run from opening a liaison's key only to find the lists sent.
const listsSentFile = "lists-sent"

// saveTelephone writes the party's file of numbers, unless the answer is empty or "none".
func (l *launch) saveTelephone(number string) error {
	if equalOrBothNone(number, "") {
		return nil
	}
	text := fmt.Appendf(nil, "# hotline card --help explains this file.\n[[contact]]\nparty = %q\noffice = \"duty desk\"\nnumber = %q\n",
		l.party, number)
	given, err := card.ParseContacts(text)
	if err != nil {
		return fmt.Errorf("telephone number: %w", err)
	}
	path := l.pathInFolder(card.ContactsFile)
	if err := createIfMissing(path, text); err != nil {
		return err
	}
	saved, err := card.OwnPoints(l.Dir, l.party)
	if err == nil && !slices.ContainsFunc(saved, func(p hotline.ContactPoint) bool { return p.Number == given[0].Number }) {
		return fmt.Errorf("--telephone: %s has other numbers: edit it, and run setup again", path)
	}
	return err
}

// handOutNumbers asks for the party's number if none is saved, and copies the file to the officers'
// homes that have none. It reports whether there is a number.
func (l *launch) handOutNumbers() (bool, error) {
	path := l.pathInFolder(card.ContactsFile)
	if there, _ := exists(path); !there {
		number, err := l.givenAnswerOrAsk(l.Given.Telephone, Question{Flag: "telephone", Usual: none, Optional: true,
			Text: "Telephone number at which other parties reach your duty desk, day and night. " +
				"It is sent to all of them, with your networks"})
		if err != nil || equalOrBothNone(number, "") {
			return false, err
		}
		if err := l.saveTelephone(number); err != nil {
			return false, err
		}
	}
	for _, o := range l.directoryFile.Officers {
		if name := roleNameFromPath(o.Key); !l.away[name] {
			if err := l.copyNumbers(l.pathInFolder(name)); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// copyNumbers copies the party's file of numbers, if there is one, to a home that has none.
func (f *folder) copyNumbers(home string) error {
	text, err := os.ReadFile(f.pathInFolder(card.ContactsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return createIfMissing(filepath.Join(home, card.ContactsFile), text)
}

// listTo returns what the convention looks at in the header of a list of numbers or networks.
func listTo(p hotline.Party) *hotline.Header {
	return &hotline.Header{Kind: hotline.KindContacts, Status: hotline.Actual, To: []hotline.Party{p}}
}

// sendLists sends the party's numbers and networks if every line works, and otherwise says how.
// Without a number it sends nothing, since nobody has agreed to that.
func (l *launch) sendLists(ctx context.Context, r *Result) error {
	v := l.docs.Convention()
	sent, err := exists(l.pathInFolder(listsSentFile))
	if err != nil || sent || v.Suite < hotline.Suite2 || v.Excludes(l.party, listTo(l.party)) != "" {
		l.People.Tell("    There is nothing to send.")
		return err
	}
	hasNumber, err := l.handOutNumbers()
	if err != nil {
		return err
	}
	if len(l.partiesWithoutDirectory()) > 0 {
		l.People.Tell("    Nothing is sent until every party's directory is here.")
		return nil
	}
	home, _ := l.homeOf(hotline.Liaison) // a home that cannot be read is as good as absent
	if !hasNumber || home == "" || r.Waits != "" || len(r.Tested) == 0 {
		l.People.Tell("    Nothing is sent from here: that takes a number, working lines and a liaison's key.")
		if !hasNumber || !l.desksSendLists {
			l.advise("Other parties need our telephone numbers and networks. When the lines work, a liaison sends them "+
				"(INSTALL.md, Numbers and networks):", "hotline --home HOME contacts send\nhotline --home HOME networks send")
		}
		return nil
	}
	return l.sendListsFrom(ctx, home)
}

func (l *launch) sendListsFrom(ctx context.Context, home string) error {
	points, err := card.OwnPoints(home, l.party)
	if err != nil {
		return err
	}
	networks, err := sensor.ReadNetworksOf(l.pathInFolder(NetworksFile), l.party)
	if err != nil {
		return err
	}
	s, err := l.openDesk(ctx, home)
	if err != nil {
		return err
	}
	defer s.Close()
	lists, err := officer.OwnLists{Contacts: points, Networks: networks}.Unsent(ctx, s)
	if err != nil {
		return err
	}
	if err := lists.Send(ctx, s); err != nil {
		return err
	}
	if len(lists.Contacts)+len(lists.Networks) == 0 {
		l.People.Tell("    There is nothing left to send.")
	} else {
		l.People.Tell("    Sent to all parties. Telephone numbers: %d; networks: %d.", len(lists.Contacts), len(lists.Networks))
	}
	return createIfMissing(l.pathInFolder(listsSentFile), nil)
}
