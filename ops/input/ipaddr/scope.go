package ipaddr

import (
	"net/netip"
	"slices"
)

// This file says which IP addresses are public, and so mean the same to every party. The networks
// for documentation (RFC 5737, RFC 3849) count as public, so that an exercise behaves like the real
// thing.

// private has the networks that every site may use for itself.
var private = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), // RFC 1918, like the next two
	netip.MustParsePrefix("172.16.0.0/12"),
	netip.MustParsePrefix("192.168.0.0/16"),
	netip.MustParsePrefix("100.64.0.0/10"),  // behind a carrier's NAT
	netip.MustParsePrefix("127.0.0.0/8"),    // loopback
	netip.MustParsePrefix("169.254.0.0/16"), // link-local
	netip.MustParsePrefix("240.0.0.0/4"),    // reserved, and used inside large data centres
	netip.MustParsePrefix("::1/128"),        // loopback
	netip.MustParsePrefix("fc00::/7"),       // unique local
	netip.MustParsePrefix("fe80::/10"),      // link-local
}

// notPublic adds the networks whose addresses name no single host.
var notPublic = append([]netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),   // "this network"
	netip.MustParsePrefix("224.0.0.0/4"), // multicast
	netip.MustParsePrefix("::/128"),      // unspecified
	netip.MustParsePrefix("ff00::/8"),    // multicast
}, private...)

// IsPublic reports whether addr names one host on the Internet.
func IsPublic(addr netip.Addr) bool { return addr.IsValid() && !contains(notPublic, addr) }

// IsPrivate reports whether addr names a host, but only inside its own network. A multicast or
// unspecified address is neither public nor private.
func IsPrivate(addr netip.Addr) bool { return contains(private, addr) }

// IsPublicNetwork reports whether every address of a network is public.
func IsPublicNetwork(network netip.Prefix) bool {
	return IsPublic(network.Addr()) && !slices.ContainsFunc(notPublic, network.Overlaps)
}

// IsPublicNameOf reports whether translated is the address by which other states see addr.
func IsPublicNameOf(translated, addr netip.Addr) bool { return IsPrivate(addr) && IsPublic(translated) }

func contains(networks []netip.Prefix, addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(addr) })
}
