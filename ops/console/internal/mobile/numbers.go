package mobile

import (
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/elapsed"
	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

type partyNumbers struct {
	Party    string
	Open     bool // shown without a tap
	Contacts []card.Contact
}

// numbersFor returns the numbers of the parties that a screen names, and then ours. Without a
// group it adds all others, because nobody knows who is trying to reach us.
func (s *Site) numbersFor(f *view.Formatter, state *State, x *screen) (list []partyNumbers) {
	all := x.isNumbers || !state.hasGroup()
	if x.call == nil && !all {
		return nil
	}
	contacts := s.numbers.read(state.Session.Session, s.warn)
	parties := slices.DeleteFunc(slices.Clone(x.call), func(p hotline.Party) bool { return p == "" || p == state.Party() })
	parties = append(parties, state.Party())
	if all {
		for _, c := range contacts {
			parties = append(parties, hotline.Party(c.Party))
		}
	}
	for n, party := range parties {
		if slices.Contains(parties[:n], party) {
			continue
		}
		of := slices.DeleteFunc(slices.Clone(contacts), func(c card.Contact) bool { return c.Party != string(party) })
		if len(of) > 0 || slices.Contains(x.call, party) || len(contacts) == 0 && all {
			list = append(list, partyNumbers{f.PartyName(party), len(list) < 3, of})
		}
	}
	return list
}

// numberCache holds the numbers of the outage cards. They come from files, so they are there
// when the group is not.
type numberCache struct {
	mu       sync.Mutex
	contacts []card.Contact
	readAt   time.Time
	fault    string // the last one that was reported
}

func (c *numberCache) read(s *officer.Session, warn func(error)) []card.Contact {
	c.mu.Lock()
	defer c.mu.Unlock()
	if elapsed.Between(c.readAt, s.Now()).Abs() < time.Minute {
		return c.contacts
	}
	c.readAt = s.Now()
	deck, err := card.Open(s.Settings.Home, s.Now())
	if err == nil {
		c.contacts = deck.Contacts
	} else if err.Error() != c.fault {
		c.fault = err.Error()
		warn(err)
	}
	return c.contacts
}
