package form

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/seq"
)

// One text may have rows with different roles: an intruder connects to a hospital, and the hospital
// calls a control server. This file divides the rows, so that one answer is true of all that it
// settles, and finds the roles that follow for the others.

// Networks says whose the addresses are. The zero value knows of none.
type Networks struct {
	Self hotline.Party
	Of   func(netip.Addr) []hotline.Party
}

// side names the parties that list an address. It is "" if none does.
func (n Networks) side(address string) string {
	addr, err := netip.ParseAddr(address)
	if err != nil || n.Of == nil {
		return ""
	}
	return strings.Join(hotline.Strings(n.Of(addr)), ",")
}

// group is what the rows of one question have in common.
type group struct {
	isDoubted, isHarmless bool
	isNamed               bool   // the evidence names the target
	goesOn                bool   // the target is the source of another row
	from, to              string // the sides of the ends
	// only is the target, if the sides do not tell one direction from the other.
	only string
}

// openRow is a row whose roles the officer has not given.
type openRow struct {
	hotline.TrafficRow
	group
	isFromTarget bool // its source is the target of another row
	isFromUs     bool
	isSpokenOf   bool // see evidence.speaksOf
}

func (e *evidence) openRows(rows []hotline.TrafficRow, networks Networks) (open []openRow) {
	sources, targets := map[string]bool{}, map[string]bool{}
	for _, row := range rows {
		if row.Source != "" && row.Target != "" && !isFromServer(row) { // an answer begins nothing
			sources[row.Source], targets[row.Target] = true, true
		}
	}

	for _, row := range rows {
		if settled, _ := e.settles(row); settled || row.Target == "" || e.isOnKnownVictim(row) {
			continue
		}
		g := group{isDoubted: e.contradicts(row), goesOn: sources[row.Target],
			isNamed: e.indicators[row.Target] || e.calls.addresses[row.Target]}
		g.isHarmless = g.isDoubted && (row.TargetPort == dnsPort || e.sinkholes.about(row))
		if g.isHarmless && row.Source == "" {
			continue // it accuses nobody
		}
		if row.Source != "" { // a list of servers is one group
			g.from, g.to = networks.side(row.Source), networks.side(row.Target)
		}
		if row.Source != "" && g.from == g.to {
			g.only = row.Target
		}
		open = append(open, openRow{TrafficRow: row, group: g, isFromTarget: targets[row.Source],
			isFromUs: g.from != "" && g.from == string(networks.Self), isSpokenOf: e.speaksOf(row)})
	}
	return open
}

// askedEarlier puts first the row that is most likely a call. Its answer then shows who the victims
// are, and so settles the rows that go to them.
func askedEarlier(a, b openRow) int {
	prefer := func(x, y bool) int {
		switch {
		case x == y:
			return 0
		case x:
			return -1
		}
		return 1
	}
	return cmp.Or(prefer(a.isDoubted, b.isDoubted), prefer(!a.goesOn, !b.goesOn), prefer(!a.isHarmless, !b.isHarmless),
		prefer(a.isFromTarget, b.isFromTarget), prefer(a.isNamed, b.isNamed), prefer(a.isFromUs, b.isFromUs))
}

// addInbound finds the other rows that are attacks if the callers are victims: those to a caller,
// and those that enter the callers' networks. side is that of the callers.
func (d *EndsDoubt) addInbound(others []openRow, side string) {
	isCaller := seq.In(d.Callers)
	for _, row := range others {
		entersSide := side != "" && row.to == side && row.from != side
		switch {
		case row.Source == "" || row.isSpokenOf || isFromServer(row.TrafficRow):
		case isCaller(row.Target):
			d.inbound = append(d.inbound, row.TrafficRow)
		case entersSide && !row.isNamed && !row.isHarmless && !row.goesOn:
			d.inbound = append(d.inbound, row.TrafficRow)
			d.beside = append(d.beside, row.Target)
		}
	}
	d.beside = seq.Unique(d.beside)
}

// addOnward follows the rows that leave the called ends. To name a victim turns the rows that leave
// it, which would accuse their targets, unless those are named too.
func (d *EndsDoubt) addOnward(others []openRow) {
	next := map[string][]string{}
	for _, row := range others {
		next[row.Source] = append(next[row.Source], row.Target)
	}
	seen := map[string]bool{}
	for _, addr := range slices.Concat(d.Callers, d.Called) {
		seen[addr] = true
	}

	for queue := slices.Clone(d.Called); len(queue) > 0; queue = queue[1:] {
		for _, target := range next[queue[0]] {
			if !seen[target] {
				seen[target] = true
				d.onward, queue = append(d.onward, target), append(queue, target)
			}
		}
	}
}
