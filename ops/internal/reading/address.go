package reading

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// refangs undo the usual ways of defanging an address, such as "[.]" for a dot.
var refangs = []struct {
	pattern lazy.Pattern
	with    string
	signs   string // each match has one of these, apart from spaces
}{
	{lazy.Regexp(`(?i) ?[\[({] ?(\.|dot) ?[\])}] ?`), ".", "[. (. {. [dot (dot {dot"},
	{lazy.Regexp(`(?i) ?[\[({] ?(@|at) ?[\])}] ?`), "@", "[@ (@ {@ [at (at {at"},
	{lazy.Regexp(`[\[({](://|:|/)[\])}]`), "$1", "[: (: {: [/ (/ {/"},
	{lazy.Regexp(`(?i)\bh(?:xx|xt|tx|\*\*|__|\[(?:tt|xx)\])p(s?)://`), "http$1://", "hx htx h* h_ h["},
	{lazy.Regexp(`(?i)\bfxp(s?)://`), "ftp$1://", "fxp"},
	{lazy.Regexp(`(\w)\\\.(\w)`), "$1.$2", "\\."},
}

// Refang returns text with its defanged addresses, names and URLs in their usual form.
func Refang(text string) string {
	if !strings.ContainsAny(text, `[({\`) && !strings.Contains(text, "://") {
		return text
	}
	tight := strings.ToLower(strings.ReplaceAll(text, " ", ""))
	for _, r := range refangs {
		if containsFold(tight, strings.Fields(r.signs)...) {
			text = r.pattern().ReplaceAllString(text, r.with)
		}
	}
	return text
}

// end is one end of a connection. Its address is invalid if the text withholds it, as in "*:22" or
// "203.0.113.x".
type end struct {
	addr netip.Addr
	port uint16
}

func (e end) address() string {
	if !e.addr.IsValid() || e.addr.IsUnspecified() {
		return ""
	}
	return e.addr.String()
}

// mention is an address in a text.
type mention struct {
	end
	from, to int
	slash    string // the number after a slash: a port, or the length of a network
	service  uint16 // the port that a name after a slash stands for, unless it is a path
	glued    bool   // it is the tail of a word, as in "inside:203.0.113.60" or a URL
	broken   bool   // it looks like an address, and is none
}

var (
	dotted     = lazy.Regexp(`^((?:[\dxX*]{1,4}\.){3}[\dxX*]{1,4}|\*)(?:([.:])(\w+))?([.:].*)?$`)
	hexGroups  = lazy.Regexp(`^[0-9a-fA-F:.]+(?:%\w+)?$`)
	hardware   = lazy.Regexp(`^(?:[0-9a-fA-F]{2}:){5,}[0-9a-fA-F]{2}$`)
	portAfter  = lazy.Regexp(`^(?:\]:|#|\]? ?\(|\[)(\d{1,5})\b[)\]]?`)
	slashAfter = lazy.Regexp(`^/(\d{1,5})\b(\.\d)?`)
	nameAfter  = lazy.Regexp(`^[/(]([a-z][a-z\d]+)(?:[ ),]|$)`)
)

// findAddresses returns the addresses in a text, and the text without them and without hardware
// addresses.
func findAddresses(text string) (list []mention, rest string) {
	if !mayBeAddress(text) {
		return nil, text
	}
	left, done := []byte(text), 0
	for from, to := nextRun(text, 0); from < to; from, to = nextRun(text, to) {
		word := text[from:to]
		if from < done || !mayBeAddress(word) {
			continue
		}
		m, ok := parseRun(word)
		if label, tail, _ := strings.Cut(word, ":"); !ok && !hexGroups().MatchString(label) {
			m, ok = parseRun(tail)
			m.from, m.to, m.glued, word = m.from+len(label)+1, m.to+len(label)+1, true, tail
		}
		if strings.Count(word, ":") > 4 && hardware().MatchString(strings.TrimRight(word, ".:")) {
			blank(left, to-len(word), to)
			continue
		} else if !ok {
			continue
		}
		m.from, m.to = m.from+from, m.to+from
		if isVersion(text, m) {
			blank(left, m.from, m.to)
			continue
		}
		m.glued = m.glued || m.from > 1 && strings.Contains("/@", text[m.from-1:m.from]) && text[m.from-2] != ' '
		m.readSuffix(text)
		list, done = append(list, m), m.to
		blank(left, m.from, m.to)
	}
	return list, string(left)
}

func mayBeAddress(text string) bool {
	return len(text) > 1 && (strings.Count(text, ".") > 1 || strings.Count(text, ":") > 4 ||
		strings.Contains(text, "::") || strings.Contains(text, "*:"))
}

// nextRun returns the next word from i on that has only the characters of addresses and ports.
func nextRun(text string, i int) (from, to int) {
	opens := func(c byte) bool { return isAlphanumeric(c) || c == '_' || c == '*' }
	for from = i; from < len(text) && !opens(text[from]) && !strings.HasPrefix(text[from:], "::"); {
		from++
	}
	for to = from; to < len(text) && (opens(text[to]) || text[to] == '.' || text[to] == ':' || text[to] == '%'); {
		to++
	}
	return from, to
}

var browser = lazy.Regexp(`(?:Chrome|Chromium|CriOS|Edg[A-Za-z]*|OPR|Opera|Firefox|Safari|Vivaldi|Version|Browser)/$`)

// isVersion reports whether what looks like an address is a browser's version: Chrome/120.0.0.0.
func isVersion(text string, m mention) bool {
	return m.from > 0 && text[m.from-1] == '/' && browser().MatchString(text[max(m.from-16, 0):m.from])
}

// readSuffix reads a port that follows an address in other ways than after a colon or a dot.
func (m *mention) readSuffix(text string) {
	after := text[m.to:min(m.to+maxQuoted, len(text))]
	if m.port != 0 || !strings.ContainsAny(after[:min(len(after), 2)], "]#([/-") {
		return
	}
	if p := portAfter().FindStringSubmatch(after); p != nil &&
		strings.ContainsAny(p[0], "([") == strings.ContainsAny(p[0][1:], ")]") {
		m.to += len(p[0])
		m.setPort(p[1])
	} else if p := slashAfter().FindStringSubmatch(after); p != nil && p[2] == "" {
		m.slash, m.to = p[1], m.to+len(p[0])
	} else if p := nameAfter().FindStringSubmatch(after); p != nil && after[0] == '(' {
		m.port = services[p[1]]
	} else if p != nil && !strings.HasSuffix(text[:m.from], "//") {
		m.service = services[p[1]]
	} else if len(after) > 1 && after[0] == '-' && isDigit(after[1]) { // a range of addresses
		_, m.to = nextRun(text, m.to)
		m.broken = true
	}
}

func (m *mention) setPort(digits string) {
	n, err := strconv.ParseUint(digits, 10, 16)
	m.port, m.broken = uint16(n), m.broken || err != nil
}

// parseRun reads a word as an address with its port.
func parseRun(word string) (m mention, ok bool) {
	if !strings.HasSuffix(word, "::") {
		word = strings.TrimRight(word, ".:")
	}
	if m.to = len(word); hasPrefixFold(word, "::ffff:") && strings.Contains(word, ".") {
		word = word[len("::ffff:"):]
	}
	if addr, err := netip.ParseAddr(word); err == nil && addr.Is4() {
		m.addr = addr
		return m, true
	} else if p := dotted().FindStringSubmatch(word); p != nil {
		if p[2] == "." && strings.HasPrefix(p[4], ".") || p[1] == "*" && p[2] != ":" {
			return m, false // a host name or an object identifier
		}
		addr, err := netip.ParseAddr(p[1])
		m.addr, m.broken = addr, err != nil && !strings.ContainsAny(p[1], "xX*")
		if p[3] != "" && isDigit(p[3][0]) {
			m.setPort(p[3])
		} else {
			m.port = services[strings.ToLower(p[3])]
		}
		return m, true
	}
	host, port := word, ""
	if i := strings.LastIndexByte(word, '.'); i > 0 && strings.Count(word, ".")%3 == 1 {
		host, port = word[:i], word[i+1:] // as tcpdump and nfdump write it
	} else if strings.Count(word, ":") == 8 && !strings.Contains(word, "::") {
		i := strings.LastIndexByte(word, ':')
		host, port = word[:i], word[i+1:] // as Suricata writes it
	}
	if !hexGroups().MatchString(host) || !strings.ContainsAny(host, "0123456789") ||
		!strings.Contains(host, "::") && strings.Count(host, ":") < 6 {
		// nfdump shortens an address with two dots, unless it runs with -6.
		m.broken = strings.Contains(host, "..") && strings.Contains(host, ":") && hexGroups().MatchString(host)
		return m, m.broken
	}
	addr, err := netip.ParseAddr(host)
	m.addr, m.broken = addr.Unmap().WithZone(""), err != nil
	if port != "" && isDigit(port[0]) {
		m.setPort(port)
	} else {
		m.port = services[port]
	}
	return m, true
}

// isNetwork reports whether the number after the slash can be the length of a network.
func (m *mention) isNetwork() bool { return m.slash != "" && number(m.slash) < m.addr.BitLen() }

// settleSlashes decides for a line whether numbers after slashes are ports, as Cisco writes them.
func settleSlashes(list []mention) {
	ports := false
	for _, m := range list {
		// Where a line has both ends in this form, an interface before one shows whose log it is.
		ports = ports || m.slash != "" && (number(m.slash) > m.addr.BitLen() || m.glued && len(list) > 1)
	}
	for i := range list {
		if m := &list[i]; m.slash != "" && ports {
			m.setPort(m.slash)
		} else if m.service != 0 && ports {
			m.port = m.service
		} else if m.isNetwork() {
			m.broken = true
		}
	}
}

// Address reads a cell that holds an address, defanged or not.
func Address(text string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		addr, err = netip.ParseAddr(Refang(text))
	}
	return addr.Unmap().WithZone(""), err == nil
}

// services has the names that tcpdump and firewalls print in place of common ports.
var services = map[string]uint16{"ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25, "domain": 53, "dns": 53, "http": 80,
	"www": 80, "pop3": 110, "ntp": 123, "imap": 143, "snmp": 161, "bgp": 179, "ldap": 389, "https": 443,
	"isakmp": 500, "imaps": 993, "mysql": 3306, "rdp": 3389, "sip": 5060}

// protocolNumbers also has the letters of Azure's flow logs.
var protocolNumbers = map[string]string{"1": "ICMP", "6": "TCP", "17": "UDP", "47": "GRE", "50": "ESP", "51": "AH",
	"58": "IPV6-ICMP", "132": "SCTP", "T": "TCP", "U": "UDP"}

// Protocol returns the name of a protocol that is given by name or number.
func Protocol(text string) string {
	text = strings.ToUpper(strings.TrimRight(text, "."))
	if name, ok := protocolNumbers[text]; ok {
		return name
	}
	return text
}

func isProtocol(word string) bool {
	return hasWord("TCP UDP ICMP ICMP6 ICMPV6 IPV6-ICMP SCTP GRE ESP AH QUIC", strings.ToUpper(word))
}

// maxSampled limits the result of SampledServers. Zeek samples five.
const maxSampled = 64

// SampledServers returns the distinct victims that Zeek's notice of password guessing lists in its
// field "sub", and none for any other text.
func SampledServers(text string) (list []netip.Addr, err error) {
	names, ok := strings.CutPrefix(text, "Sampled servers:")
	if !ok {
		return nil, nil
	}
	for name := range strings.FieldsFuncSeq(names, func(r rune) bool { return r == ',' || r == ' ' }) {
		if addr, ok := Address(name); !ok {
			return nil, problem(Unreadable, name)
		} else if !slices.Contains(list, addr) && len(list) < maxSampled {
			list = append(list, addr)
		}
	}
	return list, nil
}
