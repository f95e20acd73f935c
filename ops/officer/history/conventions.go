package history

import (
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// OtherConvention holds the other states' networks under a further convention of the officer. They
// serve advice only, and decide nothing in a statement.
type OtherConvention struct {
	Name   string
	Home   string  // the officer's folder for it
	Owners *Owners // nil if this machine has no copy of its lists
}

// Claim names the addresses that a state lists under another convention.
type Claim struct {
	Under     *OtherConvention
	Party     hotline.Party
	Addresses []string
}

// Describe says who lists the addresses, and where. list is how the caller quotes them.
func (c Claim) Describe(b *codebook.Book, party, list string) string {
	return b.Text("write.attack-other-convention", "instrument", c.Under.Name, "parties", party, "list", list)
}

// IsUnlisted reports whether no list of this convention has an address, whatever Settle has said.
func (o *Owners) IsUnlisted(addr netip.Addr) bool {
	return addr.IsValid() && len(o.lists.Parties(addr)) == 0
}

// ClaimsElsewhere returns who lists, under other conventions, the addresses that nobody lists here.
func (o *Owners) ClaimsElsewhere(addresses ...netip.Addr) (list []Claim) {
	for _, other := range o.Others {
		for _, addr := range addresses {
			if other.Owners == nil || !o.IsUnlisted(addr) {
				continue
			}
			for _, p := range other.Owners.Of(addr) {
				i := slices.IndexFunc(list, func(c Claim) bool { return c.Under == other && c.Party == p })
				if i < 0 {
					i, list = len(list), append(list, Claim{Under: other, Party: p})
				}
				if !slices.Contains(list[i].Addresses, addr.String()) {
					list[i].Addresses = append(list[i].Addresses, addr.String())
				}
			}
		}
	}
	return list
}

// BelongElsewhere reports whether there are addresses, and each is listed only under another
// convention, by a state that is not among parties.
func (o *Owners) BelongElsewhere(parties []hotline.Party, addresses ...netip.Addr) bool {
	for _, addr := range addresses {
		claims := o.ClaimsElsewhere(addr)
		if claims == nil || slices.ContainsFunc(claims, func(c Claim) bool { return slices.Contains(parties, c.Party) }) {
			return false
		}
	}
	return len(addresses) > 0
}
