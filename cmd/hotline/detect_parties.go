package main

import (
	"context"
	"fmt"
	"io"
	"net/netip"

	"github.com/gaissmai/bart"

	"example.org/hotline/hotline"
)

// listedFeed is a sensor's file with the parties' lists of networks. With them, sensor.Read keeps a
// target of each party among the few rows of a hit.
type listedFeed struct {
	io.Reader
	lists *bart.Table[string]
}

func (f listedFeed) Unwrap() io.Reader { return f.Reader }

func (f listedFeed) PartiesOf(addr netip.Addr) (codes string) {
	for _, more := range f.lists.Supernets(netip.PrefixFrom(addr, addr.BitLen())) {
		codes += more
	}
	return codes
}

// readPartyNetworks returns the codes of the parties that list each network. A reporter may not
// read the lists, and a failure must not hold up the hits.
func (s *session) readPartyNetworks(ctx context.Context) *bart.Table[string] {
	table := new(bart.Table[string])
	if !s.Self.Has(hotline.Operator, hotline.Releaser, hotline.Authority) {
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
