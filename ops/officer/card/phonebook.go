package card

import (
	"context"
	"errors"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// phoneBookMaxAge is how long a PhoneBook reuses what it has read.
const phoneBookMaxAge = time.Minute

// PhoneBook finds the numbers of the parties that an officer has to telephone. The zero value is
// ready to use, by one goroutine.
type PhoneBook struct {
	contacts []Contact
	err      error
	readAt   time.Time
}

// Numbers returns a line for each number of the parties: those in the officer's own file, and then
// the newest that the party has sent. After an error, it still returns those that it could read.
func (b *PhoneBook) Numbers(ctx context.Context, s *officer.Session,
	parties []hotline.Party) (map[hotline.Party][]string, error) {
	numbers := map[hotline.Party][]string{}
	for _, p := range parties {
		numbers[p] = nil
	}
	if len(numbers) == 0 {
		return nil, nil
	}
	if s.Now().Sub(b.readAt).Abs() >= phoneBookMaxAge {
		b.contacts, b.err = readAllContacts(ctx, s)
		b.readAt = s.Now()
	}
	for _, c := range b.contacts {
		if lines, wanted := numbers[hotline.Party(c.Party)]; wanted {
			numbers[hotline.Party(c.Party)] = append(lines, c.Line())
		}
	}
	return numbers, b.err
}

func readAllContacts(ctx context.Context, s *officer.Session) ([]Contact, error) {
	own, ownErr := readContactsFile(s.Settings.Home, ContactsFile)
	sent, sentErr := s.Reader().Contacts(ctx)
	if hotline.CodeOf(sentErr) == hotline.CodeDenied {
		sentErr = nil // this role reads no bodies
	}
	received, keptErr := withKept(s.Settings.Home, sent)
	return withReceived(own, received), errors.Join(ownErr, keptErr, sentErr)
}
