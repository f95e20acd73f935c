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

// Victims is a proposal of whose each observed target is. It rests on what the parties claim, so an
// officer confirms it.
//
// To act on it, fill an assessment and an alert for each party of Proposed: [Composer.Fill] gives
// each its rows from the case. If the officer decides on a target of Unassigned, or against a
// proposal, give the address as the answer "target" of that party's assessment.
type Victims struct {
	Proposed   []Victim // sorted by party
	Unassigned []UnassignedRow
}

// Victim is a party with the rows whose targets it alone claims, and the rows without a target.
type Victim struct {
	Party   hotline.Party
	Traffic hotline.Traffic
}

// UnassignedRow is a row whose target is proposed to no one.
type UnassignedRow struct {
	Row hotline.TrafficRow
	// Claimants is empty if no party lists the target. It holds several parties if the target is
	// contested, and our own if the target is in our territory.
	Claimants []hotline.Party
}

// Victims splits observations by the parties' lists of networks. hit is the hit that they come
// from, or nil: the targets of an adopted inquiry are the asker's.
func (s *Reader) Victims(ctx context.Context, t hotline.Traffic, hit *hotline.Hit) (*Victims, error) {
	c, err := s.claims(ctx)
	if err != nil {
		return nil, err
	}
	c.settleAsker(hit, t)
	v, parties := new(Victims), map[hotline.Party]bool{}
	for _, row := range t.Rows {
		switch owners := c.of(addressOf(row.Target)); {
		case row.Target == "":
		case len(owners) == 1 && owners[0] != s.Party():
			parties[owners[0]] = true
		default:
			v.Unassigned = append(v.Unassigned, UnassignedRow{row, owners})
		}
	}
	for _, p := range slices.Sorted(maps.Keys(parties)) {
		v.Proposed = append(v.Proposed, Victim{p, filterRows(t, func(target netip.Addr) bool {
			return c.only(target, p)
		})})
	}
	return v, nil
}

// claims knows which parties say that an address is theirs.
type claims struct {
	lists bart.Table[[]hotline.Party]
	// Addresses whose party an officer or the victim has named. They override the lists.
	settled map[netip.Addr][]hotline.Party
}

func (s *Reader) claims(ctx context.Context) (*claims, error) {
	lists, err := s.Networks(ctx)
	if err != nil {
		return nil, err
	}
	c := &claims{settled: map[netip.Addr][]hotline.Party{}}
	for party, list := range lists {
		networks, err := list.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		c.list(party, networks)
	}
	c.list(s.Party(), s.territory())
	return c, nil
}

// settleAsker gives the targets of an adopted inquiry to the party that asked: it sent them, and
// they go to no one else unasked. t may have more rows than the hit holds, but a row that an
// officer added follows the lists if they know its target.
func (c *claims) settleAsker(hit *hotline.Hit, t hotline.Traffic) {
	if hit == nil || hit.Source != sensor.SourceInquiry {
		return
	}
	asker := hotline.Party(hit.Sensor)
	c.settle(asker, hit.Traffic())
	for _, text := range hit.To {
		c.settled[addressOf(text)] = []hotline.Party{asker}
	}
	if hit.ToTotal > uint(len(hit.To)) {
		c.settle(asker, filterRows(t, func(target netip.Addr) bool { return len(c.of(target)) == 0 }))
	}
}

// territory returns our own networks. The settings were checked when they were read.
func (p Profile) territory() (list []netip.Prefix) {
	for _, text := range p.Settings.Prefixes {
		if network, err := sensor.ParsePrefix(text); err == nil {
			list = append(list, network)
		}
	}
	return list
}

func (c *claims) list(party hotline.Party, networks []netip.Prefix) {
	for _, network := range networks {
		c.lists.Modify(network, func(parties []hotline.Party, _ bool) ([]hotline.Party, bool) {
			return append(parties, party), false
		})
	}
}

// settle records that the targets of t are the party's.
func (c *claims) settle(party hotline.Party, t hotline.Traffic) {
	for _, row := range t.Rows {
		if target := addressOf(row.Target); target.IsValid() {
			c.settled[target] = []hotline.Party{party}
		}
	}
}

// of returns the parties that claim an address, sorted. A narrower network does not beat a wider
// one, or any party could take another's addresses by listing them singly.
func (c *claims) of(addr netip.Addr) (parties []hotline.Party) {
	if settled, ok := c.settled[addr]; ok || !addr.IsValid() {
		return settled
	}
	for _, more := range c.lists.Supernets(netip.PrefixFrom(addr, addr.BitLen())) {
		parties = append(parties, more...)
	}
	return uniqueSortedParties(parties)
}

// only reports whether p, and no other party, claims an address.
func (c *claims) only(addr netip.Addr, p hotline.Party) bool {
	return slices.Equal(c.of(addr), []hotline.Party{p})
}

// addressOf returns the address of a valid row, or the zero value if the row has none.
func addressOf(text string) netip.Addr {
	addr, _ := netip.ParseAddr(text)
	return addr
}

// filterRows returns the rows without a target, and those whose target keep accepts. The rows that
// a sample left out may be anyone's, so their number stays unless no row does.
func filterRows(t hotline.Traffic, keep func(target netip.Addr) bool) hotline.Traffic {
	had := len(t.Rows)
	t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), func(r hotline.TrafficRow) bool {
		return r.Target != "" && !keep(addressOf(r.Target))
	})
	if had > 0 && len(t.Rows) == 0 {
		return hotline.Traffic{}
	}
	return t
}
