package split

import (
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/values"
)

// Skeleton is a line without its numbers and addresses. Lines with the same Key differ only in
// those values, so the same fields lie between the same values.
type Skeleton struct {
	Key []byte
	// HasQuotations is set if the key lacks some quoted text too.
	HasQuotations bool

	line      string
	values    []span
	addresses []netip.Addr
}

type span struct{ from, to int }

// These bytes stand for values in a key. A line that holds one of them has no skeleton.
const (
	numberMark     = iota + 1
	longNumberMark // with its length, because ten digits may be a time
	addressMark    // with its family, and the first of the line's addresses that equals it
	quotationMark
)

// Read takes the skeleton of a line, and reports whether it has one. With withoutQuotations, quoted
// text is a value too, unless it may begin or end with an address. In JSON, only a client's text
// is.
func (s *Skeleton) Read(line string, withoutQuotations bool) bool {
	const longNumber, mostAddresses = 10, 32
	*s = Skeleton{Key: s.Key[:0], line: line, values: s.values[:0], addresses: s.addresses[:0]}
	quoted, done := false, 0
	isJSON := strings.HasSuffix(line, "}") && strings.Contains(line, `{"`)
	member, endOfText := "", -1 // in JSON: the latest name, and where the latest string closes
	take := func(from, to int, marks ...byte) {
		s.Key = append(append(s.Key, line[done:from]...), marks...)
		s.values, done = append(s.values, span{from, to}), to
	}
	for i, searched := 0, 0; i < len(line); i = max(i+1, done) {
		c := line[i]
		if isInAddress[c] && i >= searched && !values.IsWordBefore(line, i) {
			var addr netip.Addr
			var end int
			if addr, end, searched = addressAt(line, i); addr.IsValid() && len(s.addresses) < mostAddresses {
				s.addresses = append(s.addresses, addr)
				take(i, end, addressMark, familyOf(addr), byte(slices.Index(s.addresses, addr)))
				continue
			}
		}
		switch {
		case values.IsDigit(c) && (!values.IsWordBefore(line, i) || line[i-1] == 'T'): // not in a name, such as c6a2
			end := i + 1
			for end < len(line) && values.IsDigit(line[end]) {
				end++
			}
			if end-i < longNumber {
				take(i, end, numberMark)
			} else {
				take(i, end, longNumberMark, byte(end-i))
			}
		case c == '}' && i > endOfText:
			member = ""
		case c == '"' && withoutQuotations && isJSON:
			if i <= endOfText {
				continue
			}
			endOfText = max(endOfValue(line, i)-1, i+1)
			text := line[i+1 : endOfText]
			if strings.HasPrefix(strings.TrimLeft(line[endOfText+1:], " "), ":") {
				member = text
			} else if isClientMember(member, text) {
				take(i+1, endOfText, quotationMark)
				s.HasQuotations = true
			}
		case c == '"' && withoutQuotations:
			quoted = !quoted
			if n := strings.IndexByte(line[i+1:], '"'); quoted && n > 1 && !mayHoldAddress(line[i+1:i+1+n]) {
				take(i+1, i+1+n, quotationMark)
				s.HasQuotations = true
			}
		case c <= quotationMark:
			return false
		}
	}
	s.Key = append(s.Key, line[done:]...)
	return len(line) <= MaxLine
}

var isInAddress = func() (is [256]bool) {
	for _, c := range []byte("0123456789abcdefABCDEF:.") {
		is[c] = true
	}
	return is
}()

// addressAt returns the address that begins at index i, if any, and its end. No other begins before
// searched, except after a colon.
func addressAt(line string, i int) (addr netip.Addr, end, searched int) {
	const longest = len("ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.255")
	dots, colons, doubled := 0, 0, false
	for end = i; end < len(line) && end-i <= longest && isInAddress[line[end]]; end++ {
		if line[end] == '.' {
			dots++
		} else if line[end] == ':' && dots > 0 {
			break // A port follows.
		} else if line[end] == ':' {
			colons++
			doubled = doubled || end > i && line[end-1] == ':'
		}
	}
	if dots == 3 && colons == 0 || doubled || colons == 7 {
		addr, _ = netip.ParseAddr(line[i:end])
	}
	if dots >= 3 && colons > 0 { // as in "inside:203.0.113.60"
		return addr, end, i + 1
	}
	return addr, end, end
}

func familyOf(addr netip.Addr) byte {
	if addr.IsUnspecified() {
		return 0
	}
	return byte(addr.BitLen())
}

// mayHoldAddress reports whether a quoted text may be an address, a chain of them, or a list with
// one behind its name.
func mayHoldAddress(text string) bool {
	return mayBeginAddress(text) || Chain(text) != "" || hasNamedParts(text) && mayContainAddress(text)
}

// mayContainAddress is false for a text with too few dots and colons for any address.
func mayContainAddress(text string) bool {
	return strings.Count(text, ".") >= 3 || strings.Count(text, ":") >= 2
}

// mayBeginAddress is true for "198.51.100.7", "[::1]" and "fe80::1", and false for "DELETE /".
func mayBeginAddress(text string) bool {
	rest := strings.TrimLeft(text, "abcdefABCDEF")
	return rest != "" && (values.IsDigit(rest[0]) || rest[0] == ':' || rest[0] == '[')
}

// Place is where a text lies in every line of a skeleton.
type Place struct{ from, to position }

// position lies some bytes after the end of a value, or after the start of the line for value -1.
type position struct{ value, bytes int }

// Find returns the places at which the line has a text, without cutting a value in two.
func (s *Skeleton) Find(text string) (list []Place) {
	for from := 0; ; from++ {
		i := strings.Index(s.line[from:], text)
		if i < 0 {
			return list
		}
		from += i
		start, whole := s.positionOf(from)
		end, wholeToo := s.positionOf(from + len(text))
		if whole && wholeToo {
			list = append(list, Place{start, end})
		}
	}
}

func (s *Skeleton) positionOf(index int) (p position, outsideValues bool) {
	next, _ := slices.BinarySearchFunc(s.values, index+1, func(v span, to int) int { return v.to - to })
	p.value = next - 1
	p.bytes = index - s.indexOf(p)
	return p, next == len(s.values) || index <= s.values[next].from
}

func (s *Skeleton) indexOf(p position) int {
	if p.value < 0 {
		return p.bytes
	}
	return s.values[p.value].to + p.bytes
}

// TextAt returns the text that the line has at some places. It fails if they have different ones.
func (s *Skeleton) TextAt(places []Place) (text string, ok bool) {
	for i, p := range places {
		here := s.line[s.indexOf(p.from):s.indexOf(p.to)]
		if i > 0 && here != text {
			return "", false
		}
		text = here
	}
	return text, true
}

// finalValue returns the number or the address with which the line ends, or "".
func (s *Skeleton) finalValue() (text string, isAddress bool) {
	n := len(s.values)
	if n == 0 || s.values[n-1].to < len(s.line) {
		return "", false
	}
	text = s.line[s.values[n-1].from:]
	return text, strings.ContainsAny(text, ".:")
}

// IsWrapped reports whether the fields of a line go on in the next one.
func IsWrapped(line string, next []string) bool {
	_, n := unwrap(line, next)
	return n > 1
}
