package indicators

import (
	"cmp"
	"net"
	"net/mail"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/width"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
)

// observable is one value of an indicator, typed for STIX and MISP.
type observable struct {
	value    string
	pattern  string // the STIX pattern; empty for plain text
	kind     string // MISP attribute type
	category string // MISP category
	remark   string // what the author wrote after the value
	row      string // the row or the network that the value is taken from, or ""
}

// key names what decides whether the value still stands; see droppedValues.
func (o observable) key() string { return cmp.Or(o.row, o.value) }

const (
	networkActivity = "Network activity"
	payloadDelivery = "Payload delivery"
)

var (
	// listItem matches the first item of a list: an optional label, a value, an optional remark.
	listItem = lazy.Regexp(`(?i)^(?:(md5|sha-?(?:1|256|512)|hash|ip(?:v[46])?|url|domain|host(?:name)?|` +
		`e-?mail|mailto|file(?:name)?)(?: ?[:=] ?| ))?(\S+)(?:\s+(?:\(([^()]*)\)|(?:#|//) ?(.*)))?[\s,;]*`)
	// accusation matches a remark that says the value belongs to the attacker, such as "c2". Any
	// other remark keeps the value from being blocked, because it might mean "victim" in some
	// language.
	accusation = lazy.Regexp(`(?i)^(relay|proxy|attacker|(attack )?source|origin|scanner|bot(net)?|` +
		`malicious|malware|ransomware|phishing|spam|dropper|loader|payload|implant|backdoor|web ?shell|` +
		`c2|c&c|cnc|command[ -]and[ -]control)( (server|host|domain|site|page|url|sender|node|file))?$`)
	// withTransport matches a host and a port with their protocol: host:53/udp or udp://host:53.
	withTransport = lazy.Regexp(`(?i)^(?:(tcp|udp|sctp)://([^/]+)/?|([^/]+)/(tcp|udp|sctp)(?:/\d+)?)$`)
	hexOnly       = lazy.Regexp(`^[0-9a-fA-F]+$`)
	hostname      = lazy.Regexp(`^([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{1,62}$`)
	fileName      = lazy.Regexp(`(?i)^[\pL\pN_][\pL\pN_.+~-]*\.(exe|dll|sys|scr|msi|bat|cmd|ps1|vb[se]|js|hta|lnk|` +
		`jar|apk|elf|bin|iso|img|rar|7z|gz|tgz|tar|pdf|rtf|(doc|xls|ppt)[xm]?|php|aspx?|jsp|html?|txt|dat|tmp)$`)
	// toASCII converts international domain names to ASCII. It accepts underscores, which occur in
	// names that malware resolves.
	toASCII = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))

	hashNames = map[int]string{32: "MD5", 40: "SHA-1", 64: "SHA-256", 128: "SHA-512"}
	// unlistedTLDs are in use, but not in the ICANN section of the public suffix list.
	unlistedTLDs = []string{"example", "test", "invalid", "local", "internal", "i2p", "bit"}
	// ambiguousTLDs are common file extensions too.
	ambiguousTLDs = []string{"zip", "mov", "sh", "py", "so", "md", "ps", "one", "cab", "pub", "java"}
)

// parseObservables returns the values in an indicator. Unless it recognises every part, it returns
// the whole as plain text: an address in a sentence may be the victim's.
func parseObservables(text string) []observable {
	tidy := width.Fold.String(strict.Bare(strings.Join(strings.Fields(text), " ")))
	rest := ipaddr.Refang(tidy)
	defanged := rest != tidy
	var all []observable
	for {
		m := listItem().FindStringSubmatch(rest)
		var found []observable
		if m != nil && remarkAllowsBlocklisting(m[3]+m[4]) {
			found = parseWordObservables(m[2], strings.ToLower(m[1]), defanged)
		}
		if found == nil || slices.ContainsFunc(found, observable.isUnsafeToBlock) {
			return []observable{{value: text, kind: "text", category: "Other"}}
		}
		for _, o := range found {
			o.remark = strings.TrimSpace(o.remark + " " + m[3] + m[4])
			all = append(all, o)
		}
		if rest = rest[len(m[0]):]; rest == "" {
			return all
		}
	}
}

// remarkAllowsBlocklisting reports whether the remark after an indicator is empty, or consists only
// of attacker roles such as "c2" or "scanner".
func remarkAllowsBlocklisting(authorRemark string) bool {
	for part := range strings.SplitSeq(authorRemark, ",") {
		if part = strings.Trim(part, " ;"); part != "" && !accusation().MatchString(part) {
			return false
		}
	}
	return true
}

// The prefix lengths of the widest networks that a tool is told to block.
const (
	widestIPv4 = 12
	widestIPv6 = 28
)

// embeddedIPv4 holds the IPv6 networks that stand for IPv4 addresses, such as that of NAT64. To
// block one of them may be to block all of IPv4.
var embeddedIPv4 = netip.MustParsePrefix("::/8")

// network returns the address or the network in a value. It is invalid if there is none.
func (o observable) network() netip.Prefix {
	if o.category != networkActivity {
		return netip.Prefix{}
	}
	return ipaddr.Of(o.value)
}

// isUnsafeToBlock reports whether blocking the value would cut the recipient off from a large part
// of the Internet, or from its internal hosts.
func (o observable) isUnsafeToBlock() bool {
	p := o.network()
	return p.IsValid() && (!ipaddr.IsPublicNetwork(p) || embeddedIPv4.Overlaps(p) ||
		p.Bits() < widestIPv4 || p.Addr().Is6() && p.Bits() < widestIPv6)
}

// parseWordObservables returns the values in a text without spaces, or nil.
func parseWordObservables(word, precedingCaption string, defanged bool) []observable {
	word = strings.TrimRight(word, ",;")
	if !strings.Contains(word, "?") { // a URL's query may hold a list of its own
		var all []observable
		parts := strings.FieldsFunc(word, func(r rune) bool { return r == ',' || r == ';' })
		for _, part := range parts {
			if o, ok := parseObservable(part, precedingCaption, defanged); ok {
				all = append(all, o)
			}
		}
		if len(all) == len(parts) {
			return all
		}
	}
	if o, ok := parseObservable(word, precedingCaption, defanged); ok {
		return []observable{o}
	}
	return nil
}

// parseObservable determines the type of one value. label is the word that the author put before
// it, in lower case.
func parseObservable(v, label string, defanged bool) (observable, bool) {
	if strings.IndexAny(v, "\"'`<“‘«") == 0 {
		v = strings.Trim(v, "\"'`<>“”‘’«»")
	}
	label = strings.ReplaceAll(label, "-", "")
	if name, ok := hashNames[len(v)]; ok && hexOnly().MatchString(v) {
		kind := strings.ToLower(strings.ReplaceAll(name, "-", ""))
		if name != "MD5" {
			name = quoteSTIXString(name)
		}
		return newObservable("file:hashes."+name, kind, payloadDelivery, strings.ToLower(v)),
			label == "" || label == "hash" || label == kind
	}
	if fileName().MatchString(v) {
		return newObservable("file:name", "filename", payloadDelivery, v), true
	}
	if strings.HasPrefix(label, "file") {
		return observable{}, false
	}
	if p, err := netip.ParsePrefix(v); err == nil {
		if p != p.Masked() {
			// An address with host bits is ambiguous: the author may mean the host or its whole
			// network.
			return observable{}, false
		}
		v = p.String()
		pattern := "[" + stixAddressType(p.Addr()) + ":value ISSUBSET " + quoteSTIXString(v) + "]"
		return observable{value: v, pattern: pattern, kind: "ip-src", category: networkActivity}, true
	}
	if host, kind := parseHost(v, defanged || label != ""); kind == domainType {
		return newObservable(kind+":value", "domain", networkActivity, host), true
	} else if kind != "" {
		return newObservable(kind+":value", "ip-src", networkActivity, host), true
	}
	if m := withTransport().FindStringSubmatch(v); m != nil {
		o, ok := parseHostPort(m[2] + m[3])
		o.remark = strings.ToLower(m[1] + m[4])
		return o, ok
	}
	if o, ok := parseHostPort(v); ok {
		return o, true
	}
	if o, ok := parseURL(v); ok {
		return o, true
	}
	return parseEmailAddress(v)
}

const domainType = "domain-name"

// parseHost returns an address or a domain in canonical form with its STIX type, or "". A name that
// could be a file name is rejected unless allowFileLikeName is set.
func parseHost(v string, allowFileLikeName bool) (host, stixType string) {
	v, rooted := strings.CutSuffix(v, ".")
	if a, err := netip.ParseAddr(strings.Trim(v, "[]")); err == nil && a.Zone() == "" {
		return a.Unmap().String(), stixAddressType(a.Unmap())
	}
	host, err := toASCII.ToASCII(v)
	if err != nil || len(host) > 253 || !hostname().MatchString(host) {
		return "", ""
	}
	if isDomain, _ := TopLevelDomain(host[strings.LastIndexByte(host, '.')+1:]); !isDomain {
		return "", ""
	}
	suffix, _ := publicsuffix.PublicSuffix(host)
	if slices.Contains(ambiguousTLDs, suffix) && !allowFileLikeName && !rooted && !strings.HasPrefix(host, "www.") {
		return "", ""
	}
	return host, domainType
}

// TopLevelDomain reports whether a host name can end in a label, and whether the names of files
// often do too.
func TopLevelDomain(label string) (isDomain, isExtension bool) {
	if label == "" || label[0] <= '9' {
		return false, false
	}
	label = strings.ToLower(label)
	if strings.ContainsFunc(label, func(r rune) bool { return r > unicode.MaxASCII }) {
		label, _ = toASCII.ToASCII(label) // what it cannot convert is in no list
	}
	_, isListed := publicsuffix.PublicSuffix("a.a." + label)
	return isListed || slices.Contains(unlistedTLDs, label), slices.Contains(ambiguousTLDs, label)
}

// parseHostPort parses host:port as a destination, since only a listener has a fixed port.
func parseHostPort(v string) (observable, bool) {
	host, port, err := net.SplitHostPort(v)
	number, notNumber := strconv.ParseUint(port, 10, 16)
	host, kind := parseHost(host, true)
	if err != nil || notNumber != nil || kind == "" {
		return observable{}, false
	}
	port = strconv.FormatUint(number, 10)
	o := observable{value: host + "|" + port, kind: "ip-dst|port", category: networkActivity}
	if kind == domainType {
		o.kind = "hostname|port"
	}
	o.pattern = "[network-traffic:dst_ref.type = " + quoteSTIXString(kind) + " AND network-traffic:dst_ref.value = " +
		quoteSTIXString(host) + " AND network-traffic:dst_port = " + port + "]"
	return o, true
}

// parseURL normalises scheme and host, and keeps the rest byte for byte.
func parseURL(v string) (observable, bool) {
	scheme, rest, hasScheme := strings.Cut(v, "://")
	if hasScheme = hasScheme && !strings.ContainsAny(scheme, "/?"); !hasScheme {
		scheme, rest = "http", v
	}
	end := strings.IndexAny(rest+"/", "/?#")
	authority, path := rest[:end], rest[end:]
	u, err := url.Parse(scheme + "://" + authority)
	if err != nil || u.Hostname() == "" || strings.Contains(u.Scheme, "xx") {
		return observable{}, false
	}
	host, kind := parseHost(u.Hostname(), hasScheme)
	badPrefix := kind != domainType && strings.Trim(path, "/0123456789.") == ""
	if !hasScheme && (kind == "" || path == "" || path[0] == '#' || u.User != nil || badPrefix) {
		return observable{}, false
	}
	if at := strings.LastIndex(authority, u.Hostname()); kind == domainType && at >= 0 {
		authority = authority[:at] + host + authority[at+len(u.Hostname()):]
	}
	if rest = authority + path; hasScheme {
		return newObservable("url:value", "url", networkActivity, u.Scheme+"://"+rest), true
	}
	// A URL in STIX needs a scheme.
	pattern := "[url:value = " + quoteSTIXString("http://"+rest) + " OR url:value = " +
		quoteSTIXString("https://"+rest) + "]"
	return observable{value: rest, pattern: pattern, kind: "url", category: networkActivity}, true
}

func parseEmailAddress(v string) (observable, bool) {
	if a, err := mail.ParseAddress(v); err != nil || a.Address != v {
		return observable{}, false
	}
	local, domain, _ := strings.Cut(v, "@")
	host, kind := parseHost(domain, true)
	return newObservable("email-addr:value", "email-src", payloadDelivery, local+"@"+host), kind == domainType
}

// newObservable returns an observable whose STIX pattern compares the property at stixPath with
// value.
func newObservable(stixPath, mispType, mispCategory, value string) observable {
	return observable{value: value, pattern: "[" + stixPath + " = " + quoteSTIXString(value) + "]",
		kind: mispType, category: mispCategory}
}

// quoteSTIXString returns a string literal of a STIX pattern.
func quoteSTIXString(s string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(s) + "'"
}

func stixAddressType(a netip.Addr) string {
	if a.Is4() {
		return "ipv4-addr"
	}
	return "ipv6-addr"
}

// FilterUnrecognised returns the indicators that an export holds as plain text, which no tool
// detects. The note that a time was not observed is meant as text.
func FilterUnrecognised(indicators []string) []string {
	return slices.DeleteFunc(slices.Clone(indicators), func(text string) bool {
		return parseObservables(text)[0].pattern != "" || values.IsRowNote(text)
	})
}

// Networks returns the addresses and networks that an export of the indicators would block. An
// address is a network of one.
func Networks(indicators []string) (list []netip.Prefix) {
	for _, text := range indicators {
		for _, o := range parseObservables(text) {
			if p := o.network(); p.IsValid() {
				list = append(list, p)
			}
		}
	}
	return list
}
