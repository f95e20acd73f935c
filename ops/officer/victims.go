package officer

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	"github.com/gaissmai/bart"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/sensor"
)

// Victims proposes which party owns each observed target address. It relies on the networks that
// parties claim for themselves, so an officer must confirm it.
//
// To act on it, fill an assessment and an alert for each party in Proposed: [Composer.Fill] gives
// each party its own observations from the case. To assign a target in Unassigned, or to override a
// proposal, give the address in the field "target" of that party's assessment.
type Victims struct {
	Proposed   []Victim // sorted by party
	Unassigned []UnassignedRow
}

// Victim is a party with the observations whose targets it alone claims, and those without a
// target.
type Victim struct {
	Party   hotline.Party
	Traffic hotline.Traffic
}

// UnassignedRow is an observation whose target could not be assigned to one other party.
type UnassignedRow struct {
	Row hotline.TrafficRow
	// Claimants is empty if no party lists the target. It holds several parties if the target is
	// contested, and our own if the target is in our territory.
	Claimants []hotline.Party
}

// GroupTrafficByVictim splits observations by the parties' lists of networks. sourceHit is the hit
// that they come from, or nil: the targets of an adopted inquiry are the asker's.
func (s *Reader) GroupTrafficByVictim(ctx context.Context, observations hotline.Traffic,
	sourceHit *hotline.Hit) (*Victims, error) {
	c, err := s.readAddressOwners(ctx)
	if err != nil {
		return nil, err
	}
	c.assignVictimsToInquirer(sourceHit, observations)
	v, parties := new(Victims), map[hotline.Party]bool{}
	for _, row := range observations.Rows {
		switch owners := c.ownersOf(parseAddrOrZero(row.Target)); {
		case row.Target == "":
		case len(owners) == 1 && owners[0] != s.Party():
			parties[owners[0]] = true
		default:
			v.Unassigned = append(v.Unassigned, UnassignedRow{row, owners})
		}
	}
	for _, p := range slices.Sorted(maps.Keys(parties)) {
		v.Proposed = append(v.Proposed, Victim{p, filterTrafficByTarget(observations, func(target netip.Addr) bool {
			return c.isOnlyClaimant(target, p)
		})})
	}
	return v, nil
}

// addressOwners records which parties say that an IP address is theirs.
type addressOwners struct {
	lists bart.Table[[]hotline.Party]
	// Addresses whose party an officer or the victim has named. They override the lists.
	settled map[netip.Addr][]hotline.Party
}

func (s *Reader) readAddressOwners(ctx context.Context) (*addressOwners, error) {
	lists, err := s.Networks(ctx)
	if err != nil {
		return nil, err
	}
	c := &addressOwners{settled: map[netip.Addr][]hotline.Party{}}
	for party, list := range lists {
		networks, err := list.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		c.addNetworks(party, networks)
	}
	c.addNetworks(s.Party(), s.ourNetworks())
	return c, nil
}

// assignVictimsToInquirer assigns the targets of an adopted inquiry to the party that sent it, so
// that they go to no one else by default. t may hold more observations than the hit; their targets
// go to that party only if no list of networks claims them.
func (c *addressOwners) assignVictimsToInquirer(hit *hotline.Hit, t hotline.Traffic) {
	if hit == nil || hit.Source != sensor.SourceInquiry {
		return
	}
	asker := hotline.Party(hit.Sensor)
	c.assignVictimAddresses(asker, hit.Traffic())
	for _, text := range hit.To {
		c.settled[parseAddrOrZero(text)] = []hotline.Party{asker}
	}
	if hit.ToTotal > uint(len(hit.To)) {
		c.assignVictimAddresses(asker, filterTrafficByTarget(t,
			func(target netip.Addr) bool { return len(c.ownersOf(target)) == 0 }))
	}
}

// ourNetworks returns our own networks. The settings were checked when they were read.
func (p Profile) ourNetworks() (list []netip.Prefix) {
	for _, text := range p.Settings.Prefixes {
		if network, err := sensor.ParsePrefix(text); err == nil {
			list = append(list, network)
		}
	}
	return list
}

func (c *addressOwners) addNetworks(party hotline.Party, networks []netip.Prefix) {
	for _, network := range networks {
		c.lists.Modify(network, func(parties []hotline.Party, _ bool) ([]hotline.Party, bool) {
			return append(parties, party), false
		})
	}
}

// assignVictimAddresses assigns every target address in t to owner, overriding the lists of
// networks.
func (c *addressOwners) assignVictimAddresses(owner hotline.Party, t hotline.Traffic) {
	for _, row := range t.Rows {
		if target := parseAddrOrZero(row.Target); target.IsValid() {
			c.settled[target] = []hotline.Party{owner}
		}
	}
}

// ownersOf returns the parties that claim an address, sorted. A narrower network does not beat a
// wider one, or any party could take another's addresses by listing them singly.
func (c *addressOwners) ownersOf(addr netip.Addr) (parties []hotline.Party) {
	if settled, ok := c.settled[addr]; ok || !addr.IsValid() {
		return settled
	}
	for _, more := range c.lists.Supernets(netip.PrefixFrom(addr, addr.BitLen())) {
		parties = append(parties, more...)
	}
	return uniqueSortedParties(parties)
}

// isOnlyClaimant reports whether p, and no other party, claims an address.
func (c *addressOwners) isOnlyClaimant(addr netip.Addr, p hotline.Party) bool {
	return slices.Equal(c.ownersOf(addr), []hotline.Party{p})
}

// parseAddrOrZero parses an IP address from an observation. It returns the zero value for "" or
// invalid text.
func parseAddrOrZero(text string) netip.Addr {
	addr, _ := netip.ParseAddr(text)
	return addr
}

// filterTrafficByTarget returns the observations that have no target, or whose target keep accepts.
// It keeps the count of omitted observations, which may concern any party, unless nothing else is
// left.
func filterTrafficByTarget(t hotline.Traffic, keep func(target netip.Addr) bool) hotline.Traffic {
	had := len(t.Rows)
	t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), func(r hotline.TrafficRow) bool {
		return r.Target != "" && !keep(parseAddrOrZero(r.Target))
	})
	if had > 0 && len(t.Rows) == 0 {
		return hotline.Traffic{}
	}
	return t
}
