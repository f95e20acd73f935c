package node

import "example.org/hotline/hotline/ready"

// listingDetails returns what a desk needs to list our nodes and officers.
func (n *Node) listingDetails() *ready.NodeDetails {
	d := &ready.NodeDetails{Lags: n.local.poller.Lags(), Channels: map[string][]ready.OfficerChannel{}}
	channels := n.local.channels
	for _, o := range n.roster.Get().Officers {
		for _, name := range channels.Names() {
			if !channels.Reaches(name, o.Name) {
				continue
			}
			d.Channels[o.Name] = append(d.Channels[o.Name], ready.OfficerChannel{
				Name:     name,
				Personal: channels.HasAddress(name, o.Name),
				Wakes:    !channels.Informs(name),
				Fails:    n.local.pager.Fails(name, o.Name),
			})
		}
	}
	return d
}
