package history

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	"go4.org/netipx"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/indicators/spared"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/seq"
)

// Foreign returns those origin networks of a warning that are not its author's, but wholly or in
// part another member's. An officer who enters the attacked network there would otherwise make the
// victim block itself.
//
// The lists of the readers always count. A third member could list the whole internet, so its list
// does not count against the author's own, and not for a single address, which accuses one host.
func (o *Owners) Foreign(networks []string, author hotline.Party, readers ...hotline.Party) (list []spared.Foreign) {
	for _, text := range networks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			continue
		}
		parts := o.lists.Within(network)
		var parties []string
		var listed netipx.IPSetBuilder
		for _, party := range slices.Sorted(maps.Keys(parts)) {
			var theirs []netip.Prefix
			switch {
			case party == author:
			case slices.Contains(readers, party):
				theirs = parts[party]
			case !network.IsSingleIP():
				theirs = without(parts[party], parts[author])
			}
			if len(theirs) > 0 {
				parties = append(parties, string(party))
			}
			for _, part := range theirs {
				listed.AddPrefix(part)
			}
		}
		if parties != nil {
			set, _ := listed.IPSet() // it fails only for invalid prefixes
			list = append(list, spared.NewForeign(network, parties, set.Prefixes()))
		}
	}
	return list
}

// BlockedValuesOf returns the indicators and sources of a report that would make a party block its
// own addresses.
func (o *Owners) BlockedValuesOf(party hotline.Party, r *indicators.Report) []string {
	return blockedValues(r, func(network netip.Prefix) bool { return o.Covers(party, network) })
}

// WideIndicators returns the whole networks that the indicators of a report make its readers block.
// It leaves out those that BlockedValuesOf returns for one of the readers.
func (o *Owners) WideIndicators(r *indicators.Report, readers ...hotline.Party) []string {
	wide := blockedValues(r, func(network netip.Prefix) bool {
		isReaders := slices.ContainsFunc(readers, func(p hotline.Party) bool { return o.Covers(p, network) })
		return !network.IsSingleIP() && !isReaders
	})
	return seq.Map(indicators.Networks(wide), netip.Prefix.String)
}

// blockedValues returns the accepted addresses and networks among the indicators and sources of a
// report, except those that no export blocks: private ones, targets, and what is wholly spared.
func blockedValues(r *indicators.Report, accept func(netip.Prefix) bool) (list []string) {
	covering := indicators.Networks(r.IndicatorsCoveringVictims())
	for _, l := range indicators.Listings([]indicators.Report{*r}) {
		value := cmp.Or(l.Indicator, l.Row.Source)
		networks := indicators.Networks([]string{value})
		if len(networks) == 0 || !ipaddr.IsPublicNetwork(networks[0]) || !accept(networks[0]) {
			continue
		}
		isSpared := slices.ContainsFunc(l.Spared(), func(v spared.Value) bool { return !v.InPart })
		isTarget := slices.Contains(covering, networks[0]) ||
			slices.ContainsFunc(r.Traffic.Rows, func(row hotline.TrafficRow) bool { return row.Target == value })
		if !isSpared && !isTarget && !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// Covers reports whether the list of a party holds all of a network.
func (o *Owners) Covers(party hotline.Party, network netip.Prefix) bool {
	return len(without([]netip.Prefix{network}, o.lists.Within(network)[party])) == 0
}

// without returns the addresses of some networks that are in none of the others.
func without(networks, others []netip.Prefix) []netip.Prefix {
	var b netipx.IPSetBuilder
	for _, p := range networks {
		b.AddPrefix(p)
	}
	for _, p := range others {
		b.RemovePrefix(p)
	}
	set, _ := b.IPSet() // it fails only for invalid prefixes
	return set.Prefixes()
}
