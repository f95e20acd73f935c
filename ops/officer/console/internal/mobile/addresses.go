package mobile

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/words"
)

const (
	// maxListed limits each list of addresses on a screen.
	maxListed = 20
	// addressTimeout limits the wait for a case. A slow node then costs its addresses, and not the
	// button.
	addressTimeout = 8 * time.Second
)

// caseAddresses is how the addresses of a case stand, as far as the label allows.
type caseAddresses struct {
	status   hotline.Status
	listings []indicators.Listing
	others   cases.Elsewhere // the other attacks that list them
	withheld bool            // some are above the label
	unread   bool            // some or all could not be read
}

// readAddresses returns those of a case, or nil outside a case.
func (s *Site) readAddresses(ctx context.Context, state *State, in *hotline.CaseID) *caseAddresses {
	if in == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, addressTimeout)
	defer cancel()
	c, err := state.Reader().Case(ctx, &state.Cases, *in, 0)
	if err != nil {
		return &caseAddresses{unread: true}
	}
	isAbove := func(l indicators.Listing) bool { return !s.mayShow(l.TLP) }
	all := cases.ListingsWithLists(c.File, c.Addresses)
	a := &caseAddresses{status: c.Status, listings: slices.DeleteFunc(slices.Clone(all), isAbove), unread: c.AddressesCut}
	a.withheld = len(a.listings) < len(all)

	// Advice to keep an address blocked would tell that a stricter attack lists it. So such attacks
	// are not compared, and the advice says that some were not.
	others := cases.OtherAttacks(c.ID, c.Status, state.Attacks)
	compared := slices.DeleteFunc(slices.Clone(others), func(x board.AttackRow) bool {
		return !s.mayShow(x.TLP) || x.Listings != nil && slices.ContainsFunc(x.Listings.Addresses(), isAbove)
	})
	a.others = cases.ElsewhereOf(c.ID, c.Status, a.listings, compared, state.UnreadCases)
	a.others.Incomplete = a.others.Incomplete || len(compared) < len(others) || a.withheld || !state.IsRead(board.AttacksPart)
	return a
}

// shownAddresses is the data of the template "addresses".
type shownAddresses struct {
	Status           hotline.Status
	Label            hotline.TLP
	TakenBack        AddressList
	Advice           []string
	Listed           []AddressList
	Withheld, Unread bool
}

// layOutAddresses puts what no longer holds apart from the rest, because somebody must act on it.
func (s *Site) layOutAddresses(f *words.Formatter, a *caseAddresses) *shownAddresses {
	if a == nil {
		return nil
	}
	shown := &shownAddresses{Status: a.status, Withheld: a.withheld, Unread: a.unread,
		Advice: a.others.Advice(f, a.listings)}
	for _, l := range a.listings {
		shown.Label = hotline.StrictestTLP(shown.Label, l.TLP)
	}
	for _, list := range s.desk.Addresses(f.Book, a.listings) {
		holding := AddressList{Heading: list.Heading}
		for _, v := range list.Values {
			switch {
			case v.Mark == "":
				holding.add(v)
			case !list.AreTargets: // nobody has blocked a target
				shown.TakenBack.add(v)
			}
		}
		if holding.Values != nil {
			shown.Listed = append(shown.Listed, holding)
		}
	}
	return shown
}

func (l *AddressList) add(v Address) {
	if len(l.Values) == maxListed {
		l.More++
		return
	}
	l.Values = append(l.Values, v)
}
