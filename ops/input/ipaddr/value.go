// Package ipaddr reads IP addresses, whatever their port or spelling, and says whose they are.
// Start with [Parse].
//
//   - [Refang] restores an address, name or URL that its author has defanged (defang.go).
//   - [Parse] and [Of] read the address in one value (value.go), and [In] finds those in free text
//     (text.go).
//   - [IsPublic] says whether an address means the same to every party (scope.go).
//   - [Networks] tells which parties list it as theirs (networks.go).
package ipaddr

import (
	"net/netip"
	"net/url"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// Single returns an address as a network of one.
func Single(a netip.Addr) netip.Prefix {
	a = a.Unmap().WithZone("")
	return netip.PrefixFrom(a, a.BitLen())
}

// Parse reads an address, an address with a port, or a network, also if it is defanged.
// Any other text gives an invalid prefix.
func Parse(text string) (net netip.Prefix, port uint16) {
	text = Refang(strings.TrimSpace(text))
	if a, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
		return Single(a), 0
	}
	if a, err := netip.ParseAddrPort(text); err == nil {
		return Single(a.Addr()), a.Port()
	}
	p, err := netip.ParsePrefix(text)
	switch {
	case err != nil:
		return netip.Prefix{}, 0
	case p.IsSingleIP():
		return Single(p.Addr()), 0
	}
	return p.Masked(), 0
}

// Of returns the address or network that a value stands for, or the zero prefix. It takes what
// Parse takes, a URL, and MISP's form address|port.
func Of(hostOrURL string) netip.Prefix {
	hostOrURL, _, _ = strings.Cut(hostOrURL, "|")
	if net, _ := Parse(hostOrURL); net.IsValid() {
		return net
	}
	hostOrURL = Refang(strings.TrimSpace(hostOrURL))
	if _, rest, ok := strings.Cut(hostOrURL, "://"); ok {
		hostOrURL = rest
	}
	if i := strings.IndexAny(hostOrURL, "/?#"); i >= 0 {
		hostOrURL = hostOrURL[:i]
	}
	u, err := url.Parse("//" + hostOrURL)
	if err != nil {
		return netip.Prefix{}
	}
	net, _ := Parse(u.Hostname())
	return net
}

// Text spells a network, and a network of one as its address.
func Text(p netip.Prefix) string {
	if p.IsSingleIP() {
		return p.Addr().String()
	}
	return p.String()
}

// Plain spells an indicator in one way. It keeps a port.
func Plain(value string) string {
	if p, port := Parse(value); p.IsSingleIP() && port == 0 {
		return Text(p)
	}
	return strings.ToLower(Refang(strings.TrimSpace(value)))
}

// WithoutPort returns the address in address:port, and any other word as it is.
func WithoutPort(word string) string {
	if end, err := netip.ParseAddrPort(word); err == nil {
		return end.Addr().String()
	}
	return word
}

// addressLike and address6Like match what may be an address in a text, defanged or not.
var addressLike = lazy.Regexp(`(?i)\d{1,3}(?:` + AnyDot + `\d{1,3}){3}`)

var address6Like = lazy.Regexp(`(?i)[0-9a-f]{0,4}(?:` + AnyColon + `[0-9a-f]{0,5}){2,}`)

var leadingZeros = lazy.Regexp(`(^|\.)0+(\d)`)

// Replace returns text with each IP address for which hide is true replaced by with. It
// also finds addresses that are defanged or have a port.
func Replace(text, with string, hide func(netip.Addr) bool) string {
	replace := func(match string) string {
		// A colon may join an IPv6 address to a label before it or a port after it.
		plain := leadingZeros().ReplaceAllString(Refang(match), "$1$2")
		_, unlabelled, _ := strings.Cut(plain, ":")
		for _, s := range []string{plain, unlabelled} {
			for _, s := range []string{s, s[:max(0, strings.LastIndexByte(s, ':'))]} {
				if addr, err := netip.ParseAddr(s); err == nil && hide(addr.Unmap()) {
					return with
				}
			}
		}
		return match
	}
	return address6Like().ReplaceAllStringFunc(addressLike().ReplaceAllStringFunc(text, replace), replace)
}
