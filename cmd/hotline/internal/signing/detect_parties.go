package signing

import (
	"context"
	"fmt"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/input/ipaddr"
)

// readPartyNetworks fetches the parties' lists. A reporter may not read them, and a failure must
// not hold up the hits.
func readPartyNetworks(ctx context.Context, s *cli.Session) *ipaddr.Networks {
	table := new(ipaddr.Networks)
	if !s.Profile().MayTriage() {
		return table
	}
	lists, err := s.Reader().Networks(ctx)
	for party, list := range lists {
		prefixes, unread := list.Networks.Prefixes()
		if unread != nil {
			err = unread
		}
		for _, network := range prefixes {
			table.Add(network, party)
		}
	}
	if err != nil {
		s.PrintWarning(fmt.Errorf("cannot read the parties' networks, so the rows of a wide scan may miss a party: %w", err))
	}
	return table
}
