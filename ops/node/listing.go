package node

import "example.org/hotline/hotline/listing"

// listingDetails returns what a desk needs to list our nodes and officers.
func (n *Node) listingDetails() *listing.NodeDetails {
	d := &listing.NodeDetails{Lags: n.local.poller.Lags(), Channels: map[string][]listing.OfficerChannel{}}
	channels := n.local.channels
	for _, o := range n.roster.Get().Officers {
		for _, name := range channels.Names() {
			if !channels.Reaches(name, o.Name) {
				continue
			}
			d.Channels[o.Name] = append(d.Channels[o.Name], listing.OfficerChannel{
				Name:     name,
				Personal: channels.HasAddress(name, o.Name),
				Wakes:    !channels.Informs(name),
				Fails:    n.local.pager.Fails(name, o.Name),
			})
		}
	}
	return d
}
