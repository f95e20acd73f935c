package technician

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/announce"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer/view"
)

const replacementHelp = "The command shows what changes. If you type your passphrase, it asks before it changes a list that a colleague sent."

// maxChanges limits the added entries of a list that are printed, and the removed ones.
const maxChanges = 16

// confirmReplacement shows how entries differ from the list that our party sent last. Each desk has
// its own copy of a list, and an old copy would undo a colleague's change. So a person at a
// terminal must agree to replace a colleague's list. A script is only told.
func confirmReplacement(ctx context.Context, s *cli.Session, kind hotline.Kind, entries []string) error {
	sent, _, err := announce.Sent(ctx, s.Session, kind)
	if err == nil && len(sent) == 0 {
		return nil
	}
	var author string
	var old []string
	if err == nil {
		author, old, err = readNewestList(ctx, s, sent)
	}
	changes := describeMissing("removed", old, entries) + describeMissing("added", entries, old)
	switch {
	case author == "":
		s.PrintWarning(fmt.Errorf("the list was not compared with the one sent before: %w", err))
		return nil
	case err != nil:
		changes = "  not compared: " + view.OneLine(err.Error()) + "\n"
	case changes == "":
		return nil
	}
	fmt.Fprintf(s.Err, "This replaces the list that %s sent at %s:\n%s", author, view.Clock(sent[0].Time), changes)
	if author == s.Self.Name || !s.IsAttended() {
		return nil
	}
	return s.PromptForYes("Your copy may be out of date. Send it all the same? [y/N] ")
}

// readNewestList returns the entries of the list with which sent begins. The author may be known
// even after an error: a technician sees who signed, but no content.
func readNewestList(ctx context.Context, s *cli.Session, sent []desk.InboxItem) (author string, entries []string, err error) {
	for _, it := range sent {
		v, st, body, err := s.Reader().Read(ctx, it.ID.String())
		if err != nil {
			return author, nil, err
		}
		author = s.Profile().AuthorName(st)
		switch body := body.(type) {
		case *hotline.Contacts:
			return author, contactLines(body.Points), nil
		case *hotline.Networks:
			entries = append(entries, strings.Fields(string(body.Networks))...)
			if body.Part == 1 { // parts are sent in order
				return author, entries, nil
			}
		default:
			return author, nil, errors.New(v.Unreadable)
		}
	}
	return author, nil, errors.New("its first part is missing")
}

func contactLines(points []hotline.ContactPoint) (lines []string) {
	for _, p := range points {
		c := card.Contact{Office: p.Office, Number: p.Number, Hours: p.Hours, Languages: p.Languages, Seat: p.Seat}
		lines = append(lines, c.Line())
	}
	return lines
}

// describeMissing returns a labelled line for each of the entries that others lacks.
func describeMissing(label string, entries, others []string) (text string) {
	others = slices.Sorted(slices.Values(others))
	missing := slices.DeleteFunc(slices.Clone(entries), func(entry string) bool {
		_, found := slices.BinarySearch(others, entry)
		return found
	})
	if more := len(missing) - maxChanges; more > 0 {
		missing = append(missing[:maxChanges], fmt.Sprintf("%d more", more))
	}
	for _, entry := range missing {
		text += "  " + label + ": " + view.OneLine(entry) + "\n"
	}
	return text
}
