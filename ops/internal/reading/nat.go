package reading

import (
	"cmp"
	"net/netip"
)

// This file handles address translation (NAT). Another state sees only the public address and port.

var carrierNAT = netip.MustParsePrefix("100.64.0.0/10")

func isPrivate(a netip.Addr) bool {
	return a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() || carrierNAT.Contains(a)
}

func isPublic(a netip.Addr) bool { return a.IsGlobalUnicast() && !isPrivate(a) }

// IsPublicNameOf reports whether translated is the address by which other states see addr.
func IsPublicNameOf(translated, addr netip.Addr) bool { return isPrivate(addr) && isPublic(translated) }

// PrivateSources returns the sources that mean nothing outside their own network.
func (r *Result) PrivateSources() (list []string) {
	for _, row := range r.Rows {
		if addr, err := netip.ParseAddr(row.Source); err == nil && isPrivate(addr) {
			addName(&list, row.Source)
		}
	}
	return list
}

// setTranslated gives a value to one of the fields for translated ends.
func (r *record) setTranslated(f field, value string) (used bool) {
	e := &r.natSource
	if f == natTargetField || f == natTargetPortField {
		e = &r.natTarget
	}
	if f == natSourcePortField || f == natTargetPortField {
		if port, ok := Port(value); ok {
			e.port, used = port, true
		}
	} else if list, _ := findAddresses(value); len(list) == 1 && !list[0].broken && !isPublic(e.addr) {
		e.addr, e.port, used = list[0].addr, cmp.Or(list[0].port, e.port), true
	}
	return used
}

// usePublicEnds replaces each private end of a record whose public one is known. The private port
// goes too, even if the public one is unknown: it would lead a provider to another customer.
func (j *judge) usePublicEnds(r *record) {
	replace := func(list []end, port *uint16, public end) {
		for i, e := range list {
			if IsPublicNameOf(public.addr, e.addr) {
				list[i], *port = public, 0
				addName(&j.Unused, e.address())
			} else if public.addr != e.addr && isPublic(public.addr) {
				addName(&j.Unused, public.address())
			}
		}
	}
	replace(r.sources, &r.sourcePort, r.natSource)
	replace(r.targets, &r.targetPort, r.natTarget)
}
