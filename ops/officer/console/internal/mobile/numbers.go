package mobile

import (
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/words"
)

type partyNumbers struct {
	Party    string
	IsOurs   bool
	Open     bool // shown without a tap
	Contacts []card.Contact
}

// Label returns that of the outage cards, from which the numbers come.
func (partyNumbers) Label() hotline.TLP { return card.Label }

// numbersFor returns the numbers of the parties that a screen names. Without a group it adds all
// others, because nobody knows who is trying to reach us. Our own numbers ring in offices that may
// be empty, so they come last and are folded.
func (s *Site) numbersFor(f *words.Formatter, state *State, x *screen) (list []partyNumbers) {
	all := x.isNumbers || !state.hasGroup()
	if x.call == nil && !all {
		return nil
	}
	contacts, self := s.numbers.read(state.Session.Session, s.warn), state.Party()
	of := func(p hotline.Party) []card.Contact {
		return slices.DeleteFunc(slices.Clone(contacts), func(c card.Contact) bool { return c.Party != string(p) })
	}
	parties := slices.Clone(x.call)
	if all {
		for _, c := range contacts {
			parties = append(parties, hotline.Party(c.Party))
		}
	}
	for n, party := range parties {
		if party != "" && party != self && !slices.Contains(parties[:n], party) {
			list = append(list, partyNumbers{Party: f.PartyName(party), Open: len(list) < 3, Contacts: of(party)})
		}
	}
	if slices.Contains(parties, self) && len(of(self)) > 0 || all && list == nil {
		list = append(list, partyNumbers{Party: f.PartyName(self), IsOurs: true, Open: len(contacts) == 0,
			Contacts: of(self)})
	}
	return list
}

// watch is an office, with the officers who hold it now.
type watch struct{ Office, Officers string }

// onCall returns whom the ladder names now, each officer under the first office that does.
func onCall(f *words.Formatter, state *State) (list []watch) {
	l := state.CachedStatus.Ladder
	if l == nil {
		return nil
	}
	var offices, seen []string
	officers := map[string][]string{}
	for _, r := range slices.Concat(l.Receiving, l.Owing) {
		names := rota.Without(l.OnCall(r.Targets, state.Time()+state.Drift), seen...)
		if len(names) > 0 && officers[r.Office] == nil {
			offices = append(offices, r.Office)
		}
		officers[r.Office] = append(officers[r.Office], names...)
		seen = append(seen, names...)
	}
	for _, office := range offices {
		list = append(list, watch{f.Word(codebook.Offices, office), state.Suspended().OnCall(f.Book, officers[office])})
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
	if timing.Between(c.readAt, s.Now()).Abs() < time.Minute {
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
