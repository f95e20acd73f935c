package main

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/gaissmai/bart"
)

// partyNetworks holds the codes of the parties that list each network.
type partyNetworks struct{ bart.Table[string] }

func (n *partyNetworks) partiesOf(addr netip.Addr) (codes string) {
	for _, more := range n.Supernets(netip.PrefixFrom(addr, addr.BitLen())) {
		codes += more
	}
	return codes
}

// readPartyNetworks fetches the parties' lists. A reporter may not read them, and a failure must
// not hold up the hits.
func (s *session) readPartyNetworks(ctx context.Context) *partyNetworks {
	table := new(partyNetworks)
	if !s.Profile().MayTriage() {
		return table
	}
	lists, err := s.Reader().Networks(ctx)
	for party, list := range lists {
		networks, unread := list.Networks.Prefixes()
		if unread != nil {
			err = unread
		}
		for _, network := range networks {
			codes, _ := table.Get(network)
			table.Insert(network, codes+string(party))
		}
	}
	if err != nil {
		s.printWarning(fmt.Errorf("cannot read the parties' networks, so the rows of a wide scan may miss a party: %w", err))
	}
	return table
}
