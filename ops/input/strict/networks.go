package strict

import (
	"fmt"
	"net"
	"net/netip"
	"strings"

	"go4.org/netipx"
)

// Network parses a network such as 198.51.100.0/24 or 2001:db8::/32. Host bits, or an IPv4 network
// in IPv6 form, give an error that shows the right form.
func Network(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(strings.ReplaceAll(Plain(text), " ", ""))
	switch {
	case err != nil:
		return p, fmt.Errorf("%q is not in CIDR notation: write it like 198.51.100.0/24", text)
	case p.Addr().Is4In6():
		return p, fmt.Errorf("%q is an IPv4 network in IPv6 clothes: write it in IPv4", text)
	case p.Masked() != p:
		return p, fmt.Errorf("%q has bits set behind its length: write %s", text, p.Masked())
	}
	return p, nil
}

// dashes turns the dashes that word processors substitute for a hyphen back into hyphens.
var dashes = strings.NewReplacer("–", "-", "—", "-", "‐", "-", "‑", "-", "−", "-")

// Networks reads one entry of a list of networks: a network in CIDR notation or with a netmask, a
// single address, or a range such as 203.0.113.0-203.0.113.191, which may take several networks.
func Networks(text string) ([]netip.Prefix, error) {
	entry := dashes.Replace(Plain(text))
	if from, to, isRange := strings.Cut(entry, "-"); isRange {
		first, firstOK := parseAddress(from)
		last, lastOK := parseAddress(to)
		if r := netipx.IPRangeFrom(first, last); r.IsValid() {
			return r.Prefixes(), nil
		} else if firstOK && lastOK {
			return nil, fmt.Errorf("%q is not a range: write the lower address first, and both in one IP version", text)
		}
	}
	if addr, ok := parseAddress(entry); ok {
		return []netip.Prefix{netip.PrefixFrom(addr, addr.BitLen())}, nil
	}
	if fields := strings.Fields(strings.Replace(entry, "/", " ", 1)); len(fields) == 2 {
		// The mask 0.0.0.0 is refused, because it is ambiguous: as a router's wildcard mask it
		// means a single address.
		if ones, _ := net.IPMask(net.ParseIP(fields[1]).To4()).Size(); ones > 0 && !strings.Contains(fields[0], ":") {
			entry = fmt.Sprintf("%s/%d", fields[0], ones)
		}
	}
	if _, err := netip.ParsePrefix(strings.ReplaceAll(entry, " ", "")); err != nil {
		return nil, fmt.Errorf("%.80q is not one network: write it like 198.51.100.0/24, 198.51.100.7 or 198.51.100.0-198.51.100.99", text)
	}
	p, err := Network(entry)
	if err != nil {
		return nil, err
	}
	return []netip.Prefix{p}, nil
}

func parseAddress(text string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(strings.TrimSpace(text))
	if err != nil || addr.Zone() != "" {
		return netip.Addr{}, false
	}
	return addr.Unmap(), true
}
