package values

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
)

// End is one end of a connection. Its address is invalid if the text withholds it, as in "*:22" or
// "203.0.113.x".
type End struct {
	Addr netip.Addr
	Port uint16
}

func (e End) Address() string {
	if !e.Addr.IsValid() || e.Addr.IsUnspecified() {
		return ""
	}
	return e.Addr.String()
}

// Mention is an address in a text.
type Mention struct {
	End
	From, To int
	Slash    string // the number after a slash: a port, or the length of a network
	service  uint16 // the port that a name after a slash stands for, unless it is a path
	Glued    bool   // it is the tail of a word, as in "inside:203.0.113.60" or a URL
	Broken   bool   // it looks like an address, and is none
}

var (
	dotted     = lazy.Regexp(`^((?:[\dxX*]{1,4}\.){3}[\dxX*]{1,4}|\*)(?:([.:])(\w+))?([.:].*)?$`)
	hexGroups  = lazy.Regexp(`^[0-9a-fA-F:.]+(?:%\w+)?$`)
	hardware   = lazy.Regexp(`^(?:[0-9a-fA-F]{2}:){5,}[0-9a-fA-F]{2}$`)
	portAfter  = lazy.Regexp(`^(?:\]:|#|\]? ?\(|\[)(\d{1,5})\b[)\]]?`)
	slashAfter = lazy.Regexp(`^/(\d{1,5})\b(\.\d)?`)
	nameAfter  = lazy.Regexp(`^[/(]([a-z][a-z\d]+)(?:[ ),]|$)`)
)

// FindAddresses returns the addresses in a text, and the text without them and without hardware
// addresses.
func FindAddresses(text string) (list []Mention, rest string) {
	if !MayBeAddress(text) {
		return nil, text
	}
	left, done := []byte(text), 0
	for from, to := nextRun(text, 0); from < to; from, to = nextRun(text, to) {
		word := text[from:to]
		if from < done || !MayBeAddress(word) {
			continue
		}
		m, ok := ParseRun(word)
		if label, tail, _ := strings.Cut(word, ":"); !ok && !hexGroups().MatchString(label) {
			m, ok = ParseRun(tail)
			m.From, m.To, m.Glued, word = m.From+len(label)+1, m.To+len(label)+1, true, tail
		}
		if strings.Count(word, ":") > 4 && hardware().MatchString(strings.TrimRight(word, ".:")) {
			Blank(left, to-len(word), to)
			continue
		} else if !ok {
			continue
		}
		m.From, m.To = m.From+from, m.To+from
		if m.Port == 0 && restOfName().MatchString(text[min(m.From+len(m.Addr.String()), m.To):]) {
			continue
		}
		if isVersion(text, m) {
			Blank(left, m.From, m.To)
			continue
		}
		m.Glued = m.Glued || m.From > 1 && strings.Contains("/@", text[m.From-1:m.From]) && text[m.From-2] != ' '
		m.readSuffix(text)
		list, done = append(list, m), m.To
		Blank(left, m.From, m.To)
	}
	return list, string(left)
}

// PlainAddress spares the search to a text that is one address and nothing else. It fails for the
// forms that only [FindAddresses] can judge, such as eight bytes of a hardware address.
func PlainAddress(text string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(text)
	isPlain := err == nil && (addr.Is4() ||
		!strings.ContainsAny(text, ".%") && strings.ContainsAny(text, "0123456789") && len(text) != len("00:11:22:33:44:55:66:77"))
	return addr.Unmap(), isPlain
}

// MayBeAddress is a quick test that spares most texts the search for addresses.
func MayBeAddress(text string) bool {
	return len(text) > 1 && (strings.Count(text, ".") > 1 || strings.Count(text, ":") > 4 ||
		strings.Contains(text, "::") || strings.Contains(text, "*:"))
}

// nextRun returns the next word from i on that has only the characters of addresses and ports.
func nextRun(text string, i int) (from, to int) {
	opens := func(c byte) bool { return IsAlphanumeric(c) || c == '_' || c == '*' }
	for from = i; from < len(text) && !opens(text[from]) && !strings.HasPrefix(text[from:], "::"); {
		from++
	}
	for to = from; to < len(text) && (opens(text[to]) || text[to] == '.' || text[to] == ':' || text[to] == '%'); {
		to++
	}
	return from, to
}

// restOfName matches what makes the four numbers before it the start of a host's name, as in
// 9.2.0.192.in-addr.arpa. With a single label, that may be tcpdump's name for a port.
var restOfName = lazy.Regexp(`^\.[A-Za-z][\w-]*\.[A-Za-z\d]`)

var browser = lazy.Regexp(`(?:Chrome|Chromium|CriOS|Edg[A-Za-z]*|OPR|Opera|Firefox|Safari|Vivaldi|Version|Browser)/$`)

// isVersion reports whether what looks like an address is a browser's version: Chrome/120.0.0.0.
func isVersion(text string, m Mention) bool {
	return m.From > 0 && text[m.From-1] == '/' && browser().MatchString(text[max(m.From-16, 0):m.From])
}

// readSuffix reads a port that follows an address in other ways than after a colon or a dot.
func (m *Mention) readSuffix(text string) {
	after := text[m.To:min(m.To+MaxQuoted, len(text))]
	if m.Port != 0 || !strings.ContainsAny(after[:min(len(after), 2)], "]#([/-") {
		return
	}
	if p := portAfter().FindStringSubmatch(after); p != nil &&
		strings.ContainsAny(p[0], "([") == strings.ContainsAny(p[0][1:], ")]") {
		m.To += len(p[0])
		m.SetPort(p[1])
	} else if p := slashAfter().FindStringSubmatch(after); p != nil && p[2] == "" {
		m.Slash, m.To = p[1], m.To+len(p[0])
	} else if p := nameAfter().FindStringSubmatch(after); p != nil && after[0] == '(' {
		m.Port = Services[p[1]]
	} else if p != nil && !strings.HasSuffix(text[:m.From], "//") {
		m.service = Services[p[1]]
	} else if len(after) > 1 && after[0] == '-' && IsDigit(after[1]) { // a range of addresses
		_, m.To = nextRun(text, m.To)
		m.Broken = true
	}
}

// SetPort gives the address a port, or marks it as broken if the digits are none.
func (m *Mention) SetPort(digits string) {
	n, err := strconv.ParseUint(digits, 10, 16)
	m.Port, m.Broken = uint16(n), m.Broken || err != nil
}

// ParseRun reads a word as an address with its port.
func ParseRun(word string) (m Mention, ok bool) {
	if !strings.HasSuffix(word, "::") {
		word = strings.TrimRight(word, ".:")
	}
	if m.To = len(word); HasPrefixFold(word, "::ffff:") && strings.Contains(word, ".") {
		word = word[len("::ffff:"):]
	}
	if addr, err := netip.ParseAddr(word); err == nil && addr.Is4() {
		m.Addr = addr
		return m, true
	} else if p := dotted().FindStringSubmatch(word); p != nil {
		if p[2] == "." && strings.HasPrefix(p[4], ".") || p[1] == "*" && p[2] != ":" {
			return m, false // a host name or an object identifier
		}
		addr, err := netip.ParseAddr(p[1])
		m.Addr, m.Broken = addr, err != nil && !strings.ContainsAny(p[1], "xX*")
		if p[3] != "" && IsDigit(p[3][0]) {
			m.SetPort(p[3])
		} else {
			m.Port = Services[strings.ToLower(p[3])]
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
		m.Broken = strings.Contains(host, "..") && strings.Contains(host, ":") && hexGroups().MatchString(host)
		return m, m.Broken
	}
	addr, err := netip.ParseAddr(host)
	m.Addr, m.Broken = addr.Unmap().WithZone(""), err != nil
	if port != "" && IsDigit(port[0]) {
		m.SetPort(port)
	} else {
		m.Port = Services[port]
	}
	return m, true
}

// IsNetwork reports whether the number after the slash can be the length of a network.
func (m *Mention) IsNetwork() bool { return m.Slash != "" && Number(m.Slash) < m.Addr.BitLen() }

// SettleSlashes decides for a line whether numbers after slashes are ports, as Cisco writes them.
func SettleSlashes(list []Mention) {
	ports := false
	for _, m := range list {
		// Where a line has both ends in this form, an interface before one shows whose log it is.
		ports = ports || m.Slash != "" && (Number(m.Slash) > m.Addr.BitLen() || m.Glued && len(list) > 1)
	}
	for i := range list {
		if m := &list[i]; m.Slash != "" && ports {
			m.SetPort(m.Slash)
		} else if m.service != 0 && ports {
			m.Port = m.service
		} else if m.IsNetwork() {
			m.Broken = true
		}
	}
}

// Address reads a cell that holds an address, defanged or not.
func Address(text string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(text)
	if err != nil {
		addr, err = netip.ParseAddr(ipaddr.Refang(text))
	}
	return addr.Unmap().WithZone(""), err == nil
}

// Services has the names that tcpdump and firewalls print in place of common ports.
var Services = map[string]uint16{"ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25, "domain": 53, "dns": 53, "http": 80,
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

// IsProtocol reports whether a word names a protocol above IP.
func IsProtocol(word string) bool {
	return HasWord("TCP UDP ICMP ICMP6 ICMPV6 IPV6-ICMP SCTP GRE ESP AH QUIC", strings.ToUpper(word))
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
			return nil, NewProblem(Unreadable, name)
		} else if !slices.Contains(list, addr) && len(list) < maxSampled {
			list = append(list, addr)
		}
	}
	return list, nil
}

const (
	FirstUserPort      = 1024  // lower ports are reserved for services
	FirstClientPort    = 10000 // from here on, a port is more likely a client's than a service's
	FirstEphemeralPort = 32768 // from here on, systems give ports to their clients
)

// Mistyped matches a line that holds nothing but most of an address.
var Mistyped = lazy.Regexp(`^\d+(?:[.,]+\d+){2,}(?::\d+)?$`)

var besideAddress = lazy.Regexp(`(?i)^(?:[\x00\s,;\[\]]|and|\([^()\x00]*\)|(?:port:? ?)?\d{1,5}(?:/(?:tcp|udp))?$)*$`)

// IsBesideAddresses reports whether a value has only addresses. rest is the value without them.
func IsBesideAddresses(rest string) bool {
	return strings.Trim(rest, "\x00") == "" || besideAddress().MatchString(rest)
}
