package ipaddr

import (
	"net/netip"
	"strings"
)

// The check before signing reads whole logs with this file, for which a regular expression is too
// slow.

// assigned holds the public IPv6 addresses.
var assigned = netip.MustParsePrefix("2000::/3")

// In returns the addresses in free text. The last group of an IPv6 address could be a port there,
// so it returns both readings, unless the text is nothing but that address.
func In(text string) []netip.Addr {
	const longestAlone = 64
	if len(text) <= longestAlone && strings.Count(text, ":") > 1 {
		if p, _ := Parse(text); p.IsSingleIP() {
			return []netip.Addr{p.Addr()}
		}
	}
	text = Refang(text)
	return append(in4(text, "."), in6(text)...)
}

// InName returns the IPv4 addresses as the names of files and hosts write them: 198-51-100-7.
func InName(text string) []netip.Addr { return in4(text, "-_") }

func in4(text, separators string) (list []netip.Addr) {
	for i := 0; i < len(text); i++ {
		if !isDigit(text[i]) {
			continue
		}
		if addr, length := leadingAddress(text[i:], separators); length > 0 {
			list, i = append(list, addr), i+length
		} else if beginsWithDate(text[i:]) {
			i += len(date)
		} else {
			i += leadingDigits(text[i:])
		}
	}
	return list
}

// leadingAddress returns the IPv4 address at the start of a text, and its length or zero.
func leadingAddress(text, separators string) (addr netip.Addr, length int) {
	var octets [4]byte
	for i := range octets {
		if i > 0 {
			if length == len(text) || strings.IndexByte(separators, text[length]) < 0 {
				return addr, 0
			}
			length++
		}
		n, value := leadingDigits(text[length:]), 0
		if n == 0 || n > 3 {
			return addr, 0
		}
		for _, digit := range text[length : length+n] {
			value = 10*value + int(digit-'0')
		}
		if value > 255 {
			return addr, 0
		}
		octets[i], length = byte(value), length+n
	}
	return netip.AddrFrom4(octets), length
}

const date = "2006-01-02"

// beginsWithDate keeps the month and the day in a file's name from beginning an address.
func beginsWithDate(text string) bool {
	return len(text) >= len(date) && leadingDigits(text) == 4 && text[4] == '-' &&
		leadingDigits(text[5:]) == 2 && text[7] == '-' && leadingDigits(text[8:]) == 2
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func leadingDigits(text string) (n int) {
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	return n
}

func hasColonsOfAddress(text string) bool {
	return strings.Contains(text, "::") || strings.Count(text, ":") >= 7
}

// isInUse tells an address from a part of one, or from a word with colons.
func isInUse(addr netip.Addr) bool {
	return addr.Is4() || assigned.Contains(addr) || addr.IsPrivate() || addr.IsLinkLocalUnicast()
}

func in6(text string) (list []netip.Addr) {
	const longestGroup = 4
	if !hasColonsOfAddress(text) {
		return nil
	}
	endsAddress := func(r rune) bool { return !('0' <= r && r <= ':' || 'a' <= r|0x20 && r|0x20 <= 'f') }
	for run := range strings.FieldsFuncSeq(text, endsAddress) {
		if !hasColonsOfAddress(run) {
			continue
		}
		// A word may touch the address, and a colon may join it to a label before it or a port
		// after it.
		first, unlabelled, _ := strings.Cut(run, ":")
		for _, s := range []string{run[max(0, len(first)-longestGroup):], unlabelled} {
			for _, s := range []string{s, s[:max(0, strings.LastIndexByte(s, ':'))]} {
				if addr, err := netip.ParseAddr(s); err == nil && isInUse(addr.Unmap()) {
					list = append(list, addr.Unmap())
				}
			}
		}
	}
	return list
}
