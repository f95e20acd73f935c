package pager

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// routesFor returns the officers of a page with the channels to try for them.
func (pg *Pager) routesFor(p *openPage) []hotline.PageRoute {
	if p.onlyOver != "" {
		var routes []hotline.PageRoute
		for _, officer := range p.Page.Targets {
			routes = append(routes, hotline.PageRoute{Targets: []string{officer}, Channels: []string{p.onlyOver}})
		}
		return routes
	}
	if p.substitutes != nil || len(p.Page.Targets) == 0 {
		return []hotline.PageRoute{{Targets: p.Page.Targets, Channels: pg.Channels.Names()}}
	}
	paged := p.stillListed(p.Page.Targets)
	routes := pg.groupOfficersByChannels(paged)
	if p.withoutSpares {
		for i := range routes {
			if own := pg.ownChannels(routes[i]); len(own) > 0 {
				routes[i].Channels = own
			}
		}
	}
	// The ledger wants every target in a route. One who is not paged joins a colleague's, whose
	// message leaves it out.
	for _, name := range p.Page.Targets {
		if !slices.Contains(paged, name) {
			routes[0].Targets = append(routes[0].Targets, name)
		}
	}
	return routes
}

// groupOfficersByChannels groups officers by the channels to try for them: those of the ladder in
// its order, then the node's other channels, so that one dead channel cannot silence a page. If the
// ladder names no channel that reaches an officer from this node, the node's own order is used.
//
// An officer gets a separate route if one of the channels treats that officer differently from
// others. Otherwise a message that reached one officer would end the attempts for the rest.
func (pg *Pager) groupOfficersByChannels(officers []string) []hotline.PageRoute {
	orders := make([][]string, len(officers))
	pg.Store.View(func(s *ledger.State) {
		for i, target := range officers {
			orders[i] = s.Channels(target)
		}
	})
	here := pg.Channels.Names()
	var routes []hotline.PageRoute
	// index of each route that several officers may share, by its list of channels
	shared := map[string]int{}
	for k, target := range officers {
		order := orders[k]
		if !slices.ContainsFunc(order, func(name string) bool { return pg.Channels.Reaches(name, target) }) {
			if len(order) > 0 {
				pg.Log.Error("none of the page channels that the ladder names reaches the officer from this node",
					"officer", target, "channels", order)
			}
			order = here
		}
		named := strings.Join(order, " ")
		order = pg.withFallbackChannels(order, target)
		key := named + "; " + strings.Join(order, " ")
		if slices.ContainsFunc(order, func(name string) bool {
			return pg.Channels.HasAddress(name, target) || slices.Contains(here, name) &&
				!pg.Channels.Reaches(name, target)
		}) {
			key = target
		}
		i, ok := shared[key]
		if !ok {
			i, shared[key] = len(routes), len(routes)
			routes = append(routes, hotline.PageRoute{Channels: order})
		}
		routes[i].Targets = append(routes[i].Targets, target)
	}
	return routes
}

// withFallbackChannels returns preferred, followed by the node's other channels that reach the
// officer.
func (pg *Pager) withFallbackChannels(preferred []string, officer string) []string {
	all := slices.Clone(preferred)
	for _, name := range pg.Channels.Names() {
		if !slices.Contains(all, name) && pg.Channels.Reaches(name, officer) {
			all = append(all, name)
		}
	}
	if len(all) > hotline.MaxChannels {
		// The ledger would refuse the route. A node has no more channels than a route may name.
		all = slices.DeleteFunc(all, func(name string) bool { return !pg.Channels.Reaches(name, officer) })
	}
	return all
}
