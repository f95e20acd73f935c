package indicators

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/strict"
)

// Paste reads observations as people paste them: lines such as "2026-01-31 03:31:07 TCP
// 198.51.100.77:51877 -> 203.0.113.60:443", bare addresses, or a table with a header. Addresses may
// be defanged.
type Paste struct {
	// At is the default time, given to each pasted row that has no time of its own.
	At time.Time
	// Now is the current time. A pasted time without a day or a year means the latest such time
	// that is not after Now.
	Now time.Time
	// IsSource reports whether an address that appears alone on a line is a source. If it is nil,
	// all such addresses are targets.
	IsSource func(netip.Addr) bool

	// Traffic holds the rows that Read has parsed so far. Read also fills the fields below.
	Traffic hotline.Traffic
	Undated int // Undated counts the rows that had no time and were given At.
	Unzoned int // Unzoned counts the times without an offset, which were read as UTC.
	// Unneeded names the table columns that were ignored, because a row has no field for them.
	Unneeded []string
}

// PasteError names the part of a line that Paste cannot read.
type PasteError struct {
	Line      int
	Text      string
	Ambiguous bool // Ambiguous is set if Text is a date whose day and month could be swapped.
}

func (e *PasteError) Error() string { return fmt.Sprintf("line %d: cannot read %q", e.Line, e.Text) }

func newPasteError(text string) *PasteError { return &PasteError{Text: strings.TrimSpace(text)} }

// Read adds the rows of a text. If a line cannot be read, the error is a *PasteError.
func (p *Paste) Read(text string) error {
	plain, err := strict.Text([]byte(text))
	if err != nil {
		return err
	}
	lines := strings.Split(invisible.Replace(norm.NFKC.String(string(plain))), "\n")
	table, start := findTable(lines)
	for i := start; i < len(lines); i++ {
		var wrong *PasteError
		switch line := lines[i]; {
		case !strings.ContainsFunc(line, isNotTableFiller), strings.HasPrefix(strings.TrimSpace(line), "#"):
		case table != nil:
			wrong = p.readRecord(table, line)
		default:
			wrong = p.readLine(strings.TrimSpace(line))
		}
		if wrong != nil {
			wrong.Line = i + 1
			return wrong
		}
	}
	return nil
}

// invisible removes the zero-width and directional characters that text copied from a web page or a
// chat may contain.
var invisible = strings.NewReplacer("\u200b", "", "\u200e", "", "\u200f", "", "\u2060", "", "\u2066", "",
	"\u2067", "", "\u2068", "", "\u2069", "", "\ufeff", "", "\u00ad", "")

// isNotTableFiller is false for the spaces and punctuation that make up an empty table row or a
// horizontal rule.
func isNotTableFiller(r rune) bool { return !strings.ContainsRune(" \t,;|\"-+=:\x1a", r) }

var (
	forward   = regexp.MustCompile(`[-=–—]*>+|[→⇒⟶➔➜]|(?i)\bto\b`)
	backward  = regexp.MustCompile(`<[-=–—]+|[←⇐⟵]`)
	namedPart = regexp.MustCompile(`\b([A-Za-z_.]+)=(\S+)`)
	countWord = regexp.MustCompile(`^(?:[x×](\d+)|(\d+)[x×])$`)
	protocols = []string{"TCP", "UDP", "ICMP", "ICMPV6", "IPV6-ICMP", "SCTP", "GRE", "ESP", "AH", "QUIC"}
	fillers   = []string{"observed", "from", "at", "on", "port", "-", "*", "•", ":"}
)

const arrow = "\x00" // arrow is the placeholder that replaces every kind of arrow in a line.

// readLine reads a line outside a table.
func (p *Paste) readLine(line string) *PasteError {
	if t, rest := hotline.SplitTraffic([]string{line}); len(rest) == 0 {
		p.Traffic.Rows, p.Traffic.Omitted = append(p.Traffic.Rows, t.Rows...), p.Traffic.Omitted+t.Omitted
		return nil
	}
	var row hotline.TrafficRow
	rest, wrong := p.extractTimes(&row, Refang(line))
	if wrong != nil {
		return wrong
	}
	for _, m := range namedPart.FindAllStringSubmatch(rest, -1) {
		if wrong := p.setField(&row, columnForHeader(m[1]), strings.Trim(m[2], `,;"`)); wrong != nil {
			return newPasteError(m[0])
		}
	}
	rest = namedPart.ReplaceAllString(rest, " ")
	reversed := backward.MatchString(rest)
	if reversed && forward.MatchString(rest) {
		// An arrow that points both ways does not say which address is the source.
		return newPasteError(line)
	}
	rest = forward.ReplaceAllString(backward.ReplaceAllString(rest, " "+arrow+" "), " "+arrow+" ")
	ends, arrowAt, wrong := parseTrafficTokens(&row, rest)
	if wrong != nil {
		return wrong
	}
	if row.Source+row.Target != "" {
		// The row's addresses came from name=value fields, so a further, unnamed address would be
		// ambiguous.
		if len(ends) > 0 {
			return newPasteError(line)
		}
		return p.addRow(row, line)
	}
	return p.addRowsForAddresses(row, ends, arrowAt, reversed, line)
}

// parseTrafficTokens sets the protocol and the count of a row. It returns the addresses, and how
// many of them come before the arrow, or -1 if there is no arrow.
func parseTrafficTokens(row *hotline.TrafficRow,
	text string) (addrs []netip.AddrPort, addrsBeforeArrow int, wrong *PasteError) {
	addrsBeforeArrow = -1
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t,;|\"'`(){}", r) })
	for _, word := range words {
		if rest, protocol, ok := strings.Cut(word, "/"); ok && isProtocol(protocol) {
			// The word is a port with its protocol, such as 443/tcp.
			word, row.Protocol = rest, strings.ToUpper(protocol)
		}
		end, isEnd := parseEndpoint(word)
		n, notNumber := strconv.ParseUint(word, 10, 53)
		last := len(addrs) - 1
		switch count := countWord.FindStringSubmatch(word); {
		case isEnd:
			addrs = append(addrs, end)
		case word == arrow && addrsBeforeArrow < 0:
			addrsBeforeArrow = len(addrs)
		case isProtocol(word) && row.Protocol == "":
			row.Protocol = strings.ToUpper(word)
		case count != nil && row.Count == 0:
			if row.Count, notNumber = strconv.ParseUint(count[1]+count[2], 10, 53); notNumber != nil {
				return nil, 0, newPasteError(word)
			}
		case notNumber == nil && last >= 0 && addrsBeforeArrow != len(addrs) && addrs[last].Port() == 0 && n <= 0xffff:
			addrs[last] = netip.AddrPortFrom(addrs[last].Addr(), uint16(n))
		case notNumber == nil && last == 1 && addrs[0].Port() != 0 && addrs[1].Port() != 0 && row.Count == 0:
			row.Count = n
		case !slices.Contains(fillers, strings.ToLower(word)):
			return nil, 0, newPasteError(strings.ReplaceAll(word, arrow, "->"))
		}
	}
	return addrs, addrsBeforeArrow, nil
}

func isProtocol(word string) bool { return slices.Contains(protocols, strings.ToUpper(word)) }

// addRowsForAddresses adds the rows of one line. Two addresses are source and target if anything
// else on the line describes a connection. Otherwise the line is a list of addresses.
func (p *Paste) addRowsForAddresses(row hotline.TrafficRow, ends []netip.AddrPort, arrowAt int, reversed bool,
	line string) *PasteError {
	if arrowAt < 0 && len(ends) == 2 && (row != hotline.TrafficRow{} || p.isSourceTargetPair(ends)) {
		arrowAt = 1
	}
	var pairs [][2]netip.AddrPort
	if arrowAt < 0 {
		for _, end := range ends {
			if p.IsSource != nil && p.IsSource(end.Addr()) {
				pairs = append(pairs, [2]netip.AddrPort{0: end})
			} else {
				pairs = append(pairs, [2]netip.AddrPort{1: end})
			}
		}
	} else if sources, targets := ends[:arrowAt], ends[arrowAt:]; reversed {
		pairs = pairSourcesWithTargets(targets, sources)
	} else {
		pairs = pairSourcesWithTargets(sources, targets)
	}
	if len(pairs) == 0 {
		return newPasteError(line)
	}
	for _, pair := range pairs {
		row.Source, row.SourcePort = formatAddress(pair[0].Addr()), pair[0].Port()
		row.Target, row.TargetPort = formatAddress(pair[1].Addr()), pair[1].Port()
		if wrong := p.addRow(row, line); wrong != nil {
			return wrong
		}
	}
	return nil
}

// isSourceTargetPair reports whether the first of two addresses has a port and satisfies
// IsSource, while the second does not satisfy IsSource.
func (p *Paste) isSourceTargetPair(ends []netip.AddrPort) bool {
	return ends[0].Port() != 0 && p.IsSource != nil && p.IsSource(ends[0].Addr()) && !p.IsSource(ends[1].Addr())
}

// pairSourcesWithTargets pairs one source with each target, or each source with one target. Given
// several of both it returns nil, because the pasted line does not say which belong together.
func pairSourcesWithTargets(sources, targets []netip.AddrPort) (pairs [][2]netip.AddrPort) {
	if len(sources) > 1 && len(targets) > 1 {
		return nil
	}
	at := func(list []netip.AddrPort, i int) netip.AddrPort {
		if len(list) == 0 {
			return netip.AddrPort{}
		}
		return list[min(i, len(list)-1)]
	}
	for i := range max(len(sources), len(targets)) {
		pairs = append(pairs, [2]netip.AddrPort{at(sources, i), at(targets, i)})
	}
	return pairs
}

func (p *Paste) addRow(row hotline.TrafficRow, line string) *PasteError {
	if row.First == 0 && row.Last == 0 {
		row.First = hotline.Time(p.At.UnixMilli())
		p.Undated++
	}
	if row.First = cmp.Or(row.First, row.Last); row.Last == row.First {
		row.Last = 0
	}
	if row.Validate() != nil {
		return newPasteError(line)
	}
	p.Traffic.Rows = append(p.Traffic.Rows, row)
	return nil
}

func formatAddress(addr netip.Addr) string {
	if !addr.IsValid() || addr.IsUnspecified() {
		return ""
	}
	return addr.Unmap().WithZone("").String()
}

// tcpdumpEnd matches an address with its port after a dot or a hash, as tcpdump and BIND print it.
var tcpdumpEnd = regexp.MustCompile(`^(.+)[.#](\d{1,5})$`)

// parseEndpoint reads an address, with a port or without.
func parseEndpoint(word string) (netip.AddrPort, bool) {
	for _, word := range []string{word, strings.TrimRight(word, ".:")} {
		if end, err := netip.ParseAddrPort(word); err == nil {
			return netip.AddrPortFrom(end.Addr().Unmap(), end.Port()), true
		}
		if host, err := netip.ParsePrefix(word); err == nil && host.IsSingleIP() {
			word = host.Addr().String()
		}
		if addr, err := netip.ParseAddr(strings.Trim(word, "[]")); err == nil {
			return netip.AddrPortFrom(addr.Unmap(), 0), true
		}
		if m := tcpdumpEnd.FindStringSubmatch(word); m != nil {
			addr, err := netip.ParseAddr(m[1])
			if port, tooLarge := strconv.ParseUint(m[2], 10, 16); err == nil && tooLarge == nil {
				return netip.AddrPortFrom(addr.Unmap(), uint16(port)), true
			}
		}
	}
	return netip.AddrPort{}, false
}

// addressLike and address6Like match what may be an address in a text, defanged or not.
var addressLike = regexp.MustCompile(`(?i)\d{1,3}(?:(?:\\?\.| ?[\[({] ?(?:\.|dot) ?[\])}] ?)\d{1,3}){3}`)

var address6Like = regexp.MustCompile(`(?i)[0-9a-f]{0,4}(?:(?::|[\[({]:[\])}])[0-9a-f]{0,5}){2,}`)

var leadingZeros = regexp.MustCompile(`(^|\.)0+(\d)`)

// ReplaceAddresses returns text with each IP address for which hide is true replaced by with. It
// also finds addresses that are defanged or have a port.
func ReplaceAddresses(text, with string, hide func(netip.Addr) bool) string {
	replace := func(match string) string {
		// A colon may join an IPv6 address to a label before it or a port after it.
		plain := leadingZeros.ReplaceAllString(Refang(match), "$1$2")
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
	return address6Like.ReplaceAllStringFunc(addressLike.ReplaceAllStringFunc(text, replace), replace)
}
