package write

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/query"
)

const (
	// conventionButton takes the paste to the convention that its value names.
	conventionButton = "convention"
	// claimsTimeout limits the wait for lists of networks, so that a slow group under one
	// convention holds up no warning under another.
	claimsTimeout = 3 * time.Second
)

// claim says that a state lists an address among its networks under a convention.
type claim struct {
	convention, address string
	party               hotline.Party
}

// claims is what the conventions of a desk know about some addresses.
type claims struct {
	here, elsewhere []claim
	listing         []hotline.Party // the states of this convention that have sent a list
	unread          []string        // the other conventions whose lists could not be read
}

// readClaims compares addresses with the networks under each convention. i is that of the form. It
// reads nothing at a desk that has only one.
func (r *request) readClaims(i *session.Session, addresses []string) (c claims) {
	if len(addresses) == 0 || !r.Site.HasSeveralConventions() {
		return c
	}
	ctx, cancel := context.WithTimeout(r.Context(), claimsTimeout)
	defer cancel()
	var reachable []*session.Session
	for _, in := range r.Sessions() {
		if in.Name != i.Name && in.CurrentStatus().Lost != nil {
			c.unread = append(c.unread, in.Name)
			continue
		}
		in.Reader().Expect(ctx, query.Needs{Networks: true})
		if in.Name == i.Name { // first, before a slow group has used up the time
			reachable = slices.Insert(reachable, 0, in)
		} else {
			reachable = append(reachable, in)
		}
	}
	for _, in := range reachable {
		found, listing, err := claimsUnder(ctx, in, addresses)
		switch {
		case in.Name == i.Name: // the door has its own note for a failure
			c.here, c.listing = found, listing
		case err != nil:
			c.unread = append(c.unread, in.Name)
		default:
			c.elsewhere = append(c.elsewhere, found...)
		}
	}
	return c
}

// claimsUnder returns the other states' claims under one convention, and the states that have a
// list.
func claimsUnder(ctx context.Context, in *session.Session, addresses []string) (found []claim, listing []hotline.Party, _ error) {
	owners, err := in.Log().ReadAddressOwners(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, m := range in.Convention().Parties {
		if owners.HasList(m.Party) {
			listing = append(listing, m.Party)
		}
	}
	for _, text := range addresses {
		addr, _ := netip.ParseAddr(text) // no list has the zero value
		for _, p := range owners.Of(addr) {
			if p != in.Party() {
				found = append(found, claim{in.Name, text, p})
			}
		}
	}
	return found, listing, nil
}

// rulesOut reports whether the lists show that none of the addresses is that of a state.
func (c *claims) rulesOut(p hotline.Party) bool {
	all := slices.Concat(c.here, c.elsewhere)
	if slices.ContainsFunc(all, func(x claim) bool { return x.party == p }) {
		return false
	}
	return len(all) > 0 || slices.Contains(c.listing, p)
}

// otherConvention is a further convention under which a state lists an end of the attack.
type otherConvention struct {
	Name, Sentence string
	MayGoOn        bool // the officer can take the paste there
	IsProposed     bool
}

// changeConvention takes the door's answers to the convention that the officer has chosen. An empty
// form replaces none that waits there.
func (r *request) changeConvention(from *session.UnsentForm) (*web.Response, error) {
	name := r.PostForm.Get(conventionButton)
	if from.About != "" || !slices.Contains(r.conventionsOpenToWarnings(), name) {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	to := *from
	to.Instrument = name
	if name != from.Instrument {
		if from.Answers.Text(schema.Observation) != "" {
			if err := r.Site.Unsent.Put(&to); err != nil {
				return nil, err
			}
		}
		r.deleteForm(from)
	}
	return web.Redirect(to.URL()), nil
}

// wouldTickWrongState reports whether the form of an act would tick the convention's only other
// state, although the lists rule it out. A form does that because there is no other choice, but at
// a desk with several conventions there is.
func (r *request) wouldTickWrongState(i *session.Session, a *guide.Attack, act hotline.Kind) bool {
	var choices []hotline.Party
	for _, m := range i.Convention().Parties {
		if m.Party != i.Party() && i.Convention().Carries(act, a.Status, i.Party(), m.Party) {
			choices = append(choices, m.Party)
		}
	}
	if len(choices) != 1 {
		return false
	}
	addresses := a.Targets.Addresses
	if act == hotline.KindInquiry {
		addresses = a.Sources.Addresses
	}
	if a.Unsure {
		addresses = slices.Concat(a.Sources.Addresses, a.Targets.Addresses)
	}
	c := r.readClaims(i, addresses)
	return c.rulesOut(choices[0])
}
