// Package spared knows the values that an export does not mark for blocking, because a block would
// harm the team that uses the export more than the attacker. They are the hotline's own nodes, the
// servers and names that the DNS depends on, other members' networks, and whatever that team has
// listed. An honest report can name such values: in a reflection attack, the traffic really comes
// from innocent servers. Start with [List].
package spared

import (
	"cmp"
	"crypto/sha256"
	"net/netip"
	"slices"
	"sort"
	"strings"

	"go4.org/netipx"
	"golang.org/x/net/publicsuffix"
)

// Reason says why a value is spared. It is empty for one that is not.
type Reason string

// The reasons.
const (
	Node   Reason = "node"     // the address of a member's node
	DNS    Reason = "dns"      // a root server, or a large public resolver
	Suffix Reason = "suffix"   // a public suffix, such as co.uk
	Member Reason = "member"   // a warning gives another member's network as its origin
	Listed Reason = "own-list" // the reader's list names it
)

// Value is a value of a report that is spared, wholly or in part.
type Value struct {
	Text string
	Why  Reason
	// InPart is set for a network of which the rest is blocked.
	InPart bool
	// Below is the name that a block of this domain would hit, if the domain is not listed itself.
	Below string
	// Parties holds the codes of the members that list the network, if Why is Member.
	Parties string
}

// Foreign is an origin network of a warning, of which members other than its author list a part as
// their own.
type Foreign struct {
	Network netip.Prefix
	Parties []string
	Listed  []netip.Prefix // the part of Network that they list
}

// NewForeign returns a Foreign of limited size, because the bridge stores it. A network that the
// lists split into too many parts counts as listed whole.
func NewForeign(network netip.Prefix, parties []string, listed []netip.Prefix) Foreign {
	if len(listed) > maxRest {
		listed = []netip.Prefix{network}
	}
	return Foreign{Network: network, Parties: parties, Listed: listed}
}

// dnsServers holds the root servers A to M, and then the public resolvers of Google, Cloudflare,
// Quad9, OpenDNS, AdGuard, Yandex, Alibaba, Tencent and 114DNS. An operator has a line for each of
// its services, such as one that filters malware.
var dnsServers = parseAddresses(`
	198.41.0.4 2001:503:ba3e::2:30   170.247.170.2 2801:1b8:10::b   192.33.4.12 2001:500:2::c
	199.7.91.13 2001:500:2d::d       192.203.230.10 2001:500:a8::e  192.5.5.241 2001:500:2f::f
	192.112.36.4 2001:500:12::d0d    198.97.190.53 2001:500:1::53   192.36.148.17 2001:7fe::53
	192.58.128.30 2001:503:c27::2:30 193.0.14.129 2001:7fd::1       199.7.83.42 2001:500:9f::42
	202.12.27.33 2001:dc3::35

	8.8.8.8 8.8.4.4 2001:4860:4860::8888 2001:4860:4860::8844
	2001:4860:4860::64 2001:4860:4860::6464

	1.1.1.1 1.0.0.1 2606:4700:4700::1111 2606:4700:4700::1001
	1.1.1.2 1.0.0.2 2606:4700:4700::1112 2606:4700:4700::1002
	1.1.1.3 1.0.0.3 2606:4700:4700::1113 2606:4700:4700::1003

	9.9.9.9  149.112.112.112 2620:fe::fe 2620:fe::9
	9.9.9.10 149.112.112.10  2620:fe::10 2620:fe::fe:10
	9.9.9.11 149.112.112.11  2620:fe::11 2620:fe::fe:11

	208.67.222.222 208.67.220.220 2620:119:35::35  2620:119:53::53
	208.67.222.123 208.67.220.123 2620:119:35::123 2620:119:53::123

	94.140.14.14  94.140.15.15  2a10:50c0::ad1:ff  2a10:50c0::ad2:ff
	94.140.14.15  94.140.15.16  2a10:50c0::bad1:ff 2a10:50c0::bad2:ff
	94.140.14.140 94.140.14.141 2a10:50c0::1:ff    2a10:50c0::2:ff

	77.88.8.8  77.88.8.1 2a02:6b8::feed:ff  2a02:6b8:0:1::feed:ff
	77.88.8.88 77.88.8.2 2a02:6b8::feed:bad 2a02:6b8:0:1::feed:bad
	77.88.8.7  77.88.8.3 2a02:6b8::feed:a11 2a02:6b8:0:1::feed:a11

	223.5.5.5 223.6.6.6 2400:3200::1 2400:3200:baba::1
	119.29.29.29 114.114.114.114 114.114.115.115`)

// dnsNames holds the domains under which the root servers and the largest resolvers are reached.
var dnsNames = []string{"root-servers.net", "dns.google", "cloudflare-dns.com", "dns.quad9.net"}

func parseAddresses(text string) (list []netip.Addr) {
	for word := range strings.FieldsSeq(text) {
		list = append(list, netip.MustParseAddr(word))
	}
	return list
}

// List holds the addresses, domains and other values that the team which uses an export has chosen
// never to block. A nil List is empty, so only the built-in rules apply.
type List struct {
	err     error
	path    string // of its file, or ""
	digest  [sha256.Size]byte
	isMISP  bool
	skipped int
	// networks and forcedNetworks are sorted, and their ranges do not overlap.
	networks, forcedNetworks []netipx.IPRange
	domains                  map[string]bool // each with the names below it
	exact, forced            map[string]bool
	below                    map[string]string // for each domain above a listed name, one such name
}

var empty = new(List)

// Err returns why the list could not be read. An export must then fail, or it would block what the
// reader has listed.
func (l *List) Err() error {
	if l == nil {
		return nil
	}
	return l.err
}

// Path returns the file from which the list was read, or "".
func (l *List) Path() string { return cmp.Or(l, empty).path }

// Digest identifies the content from which the list was parsed.
func (l *List) Digest() [sha256.Size]byte { return cmp.Or(l, empty).digest }

// Skipped counts the entries of a MISP warning list that could not be used.
func (l *List) Skipped() int { return cmp.Or(l, empty).skipped }

// maxRest limits the prefixes into which a network is split to leave out its spared addresses. A
// network that needs more is spared as a whole.
const maxRest = 1024

// Network returns why an address or a network is spared, and the prefixes of it that are still to
// be blocked. Otherwise one spared address would protect every attacker in the same network.
// members holds what other members list of the network; see [Foreign].
func (l *List) Network(p netip.Prefix, nodes []netip.Addr, members ...netip.Prefix) (why Reason, rest []netip.Prefix) {
	if l == nil {
		l = empty
	}
	var theirs []netipx.IPRange
	for _, network := range members {
		theirs = append(theirs, netipx.RangeOfPrefix(network))
	}
	forced := overlapping(l.forcedNetworks, p)
	var holes netipx.IPSetBuilder
	for _, x := range []struct {
		why    Reason
		ranges []netipx.IPRange
	}{{Listed, overlapping(l.networks, p)}, {DNS, within(dnsServers, p)}, {Node, within(nodes, p)}, {Member, theirs}} {
		if ranges := subtract(x.ranges, forced, p); ranges != nil {
			why = x.why
			holes.AddSet(ranges)
		}
	}
	if why == "" {
		return "", nil
	}
	set, _ := holes.IPSet() // it fails only for invalid ranges
	if left := subtract([]netipx.IPRange{netipx.RangeOfPrefix(p)}, set.Ranges(), p); left != nil {
		rest = left.Prefixes()
	}
	if len(rest) > maxRest {
		return why, nil
	}
	return why, rest
}

// subtract returns the addresses of p that are in ranges and not in without, or nil for none.
func subtract(ranges, without []netipx.IPRange, p netip.Prefix) *netipx.IPSet {
	if len(ranges) == 0 {
		return nil
	}
	var b, only netipx.IPSetBuilder
	for _, r := range ranges {
		b.AddRange(r)
	}
	for _, r := range without {
		b.RemoveRange(r)
	}
	only.AddPrefix(p)
	limit, _ := only.IPSet()
	b.Intersect(limit)
	set, _ := b.IPSet()
	if len(set.Ranges()) == 0 {
		return nil
	}
	return set
}

// overlapping returns the part of a sorted list that overlaps p.
func overlapping(sorted []netipx.IPRange, p netip.Prefix) []netipx.IPRange {
	r := netipx.RangeOfPrefix(p)
	from := sort.Search(len(sorted), func(i int) bool { return !sorted[i].To().Less(r.From()) })
	to := sort.Search(len(sorted), func(i int) bool { return r.To().Less(sorted[i].From()) })
	return sorted[from:to]
}

func within(addresses []netip.Addr, p netip.Prefix) (list []netipx.IPRange) {
	for _, a := range addresses {
		if p.Contains(a) {
			list = append(list, netipx.IPRangeFrom(a, a))
		}
	}
	return list
}

// Domain returns why a domain is spared. name is in ASCII and in lower case.
func (l *List) Domain(name string) Reason {
	if l == nil {
		l = empty
	}
	if l.forced[name] {
		return ""
	}
	if isPublicSuffix(name) {
		return Suffix
	}
	for parent := name; parent != ""; _, parent, _ = strings.Cut(parent, ".") {
		switch {
		case slices.Contains(dnsNames, parent):
			return DNS
		case l.domains[parent]:
			return Listed
		}
	}
	return l.Other(name)
}

// isPublicSuffix reports whether strangers share the names below a domain, as with co.uk and
// github.io.
func isPublicSuffix(name string) bool {
	suffix, icann := publicsuffix.PublicSuffix(name)
	if icann && suffix == name || hasWildcardRule(name) {
		return true
	}
	// A private rule such as *.compute-1.amazonaws.com makes a suffix of each rented server, and an
	// attacker's server must still be blocked.
	_, parent, _ := strings.Cut(name, ".")
	return suffix == name && !hasWildcardRule(parent)
}

// hasWildcardRule reports whether every name directly below a domain is a public suffix.
func hasWildcardRule(name string) bool {
	child := "_any." + name // no rule names this label
	suffix, _ := publicsuffix.PublicSuffix(child)
	return suffix == child
}

// Below returns a built-in or listed name that lies below a domain, or "". DNS filters block such a
// name together with the domain, so why says that the domain is spared too. It is empty if the name
// is only on a MISP warning list: such a list has single hosts of many large providers, and its
// user could not force a block.
func (l *List) Below(domain string) (name string, why Reason) {
	l = cmp.Or(l, empty)
	if l.forced[domain] {
		return "", ""
	}
	for _, name := range dnsNames {
		if strings.HasSuffix(name, "."+domain) && !l.forced[name] {
			return name, DNS
		}
	}
	name = l.below[domain]
	if name == "" || l.isMISP {
		return name, ""
	}
	return name, Listed
}

// Other returns why any other value is spared, such as a hash. Only a MISP warning list of strings
// can name one.
func (l *List) Other(value string) Reason {
	if l != nil && l.exact[strings.ToLower(value)] {
		return Listed
	}
	return ""
}
