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
	// Omitted says what else the key lacks, and Words has the words among that.
	Omitted Omission
	Words   []string

	line      string
	done      int // the key has the line up to here
	searched  int // see addressAt
	values    []span
	addresses []netip.Addr

	member    string // in JSON: the latest name
	endOfText int    // where the latest quoted text closes
	// isClients has the names in JSON that were met, and whether a client may have written the
	// value.
	isClients map[string]bool
}

type span struct{ from, to int }

// Omission is a set of texts that a skeleton treats as values, besides numbers and addresses.
type Omission uint8

const (
	// OmitQuotations is for quoted text, unless it may begin or end with an address. In JSON, it is
	// only for a client's text.
	OmitQuotations Omission = 1 << iota
	// OmitWords is for identifiers, and the users in a log of sshd.
	OmitWords

	OmitAll = OmitQuotations | OmitWords
)

// These bytes stand for values in a key. A line that holds one of them has no skeleton.
const (
	numberMark     = iota + 1
	longNumberMark // with its length, because ten digits may be a time
	addressMark    // with its family, and the first of the line's addresses that equals it
	quotationMark
	identifierMark
	userMark
)

// Read takes the skeleton of a line, and reports whether it has one.
func (s *Skeleton) Read(line string, omit Omission) bool {
	*s = Skeleton{Key: s.Key[:0], Words: s.Words[:0], line: line, values: s.values[:0], addresses: s.addresses[:0],
		endOfText: -1, isClients: s.isClients}
	isJSON := strings.HasSuffix(line, "}") && strings.Contains(line, `{"`)
	omitsQuotations, omitsWords := omit&OmitQuotations != 0, omit&OmitWords != 0
	omitsUsers := omitsWords && strings.Contains(line, "sshd")

	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case isInAddress[c] && i >= s.searched && !values.IsWordBefore(line, i) && s.takeAddress(i):
			i = s.done - 1
		case isInWord[c]:
			i = s.readWord(i, omitsWords, omitsUsers) - 1
		case c == '}' && i > s.endOfText:
			s.member = ""
		case c == '"' && omitsQuotations && i > s.endOfText:
			if isJSON {
				s.readString(i)
			} else {
				s.readQuotation(i)
			}
			i = max(i, s.done-1)
		case c <= userMark:
			return false
		}
	}
	s.Key = append(s.Key, line[s.done:]...)
	return len(line) <= MaxLine
}

// take puts marks into the key in place of a value.
func (s *Skeleton) take(from, to int, marks ...byte) {
	s.Key = append(s.Key, s.line[s.done:from]...)
	s.Key = append(s.Key, marks...)
	s.values = append(s.values, span{from, to})
	s.done = to
}

// takeAddress takes the address at index i, and reports whether there is one.
func (s *Skeleton) takeAddress(i int) bool {
	const mostAddresses = 32
	addr, end, searched := addressAt(s.line, i)
	s.searched = searched
	if !addr.IsValid() || len(s.addresses) == mostAddresses {
		return false
	}
	s.addresses = append(s.addresses, addr)
	s.take(i, end, addressMark, familyOf(addr), byte(slices.Index(s.addresses, addr)))
	return true
}

// readWord takes the values among the letters and digits from index i on, and returns their end.
func (s *Skeleton) readWord(i int, omitsIdentifiers, omitsUsers bool) (end int) {
	line := s.line
	for end = i + 1; end < len(line) && isInWord[line[end]]; {
		end++
	}
	beginsWord := !values.IsWordBefore(line, i) // An address may end within one.

	if omitsUsers && beginsWord && s.takeWord(i, endOfUser(line, i), userMark) {
		return s.done
	}
	if omitsIdentifiers && beginsWord && s.takeWord(i, endOfIdentifier(line, i, end), identifierMark) {
		return s.done
	}

	// Other digits belong to a name, such as c6a2.
	if beginsWord && values.IsDigit(line[i]) {
		i = s.takeNumber(i)
	}
	for ; i+1 < end; i++ {
		if line[i] == 'T' && values.IsDigit(line[i+1]) {
			i = s.takeNumber(i+1) - 1
		}
	}
	return end
}

// takeWord takes a word, unless its end is 0.
func (s *Skeleton) takeWord(from, to int, mark byte) (taken bool) {
	if to == 0 {
		return false
	}
	s.take(from, to, mark)
	s.Words = append(s.Words, s.line[from:to])
	s.Omitted |= OmitWords
	return true
}

// takeNumber takes the digits from index i on, and returns their end.
func (s *Skeleton) takeNumber(i int) (end int) {
	const longNumber = 10
	for end = i + 1; end < len(s.line) && values.IsDigit(s.line[end]); {
		end++
	}
	if end-i < longNumber {
		s.take(i, end, numberMark)
	} else {
		s.take(i, end, longNumberMark, byte(end-i))
	}
	return end
}

// readQuotation takes the text that opens at index i, unless it may hold an address.
func (s *Skeleton) readQuotation(i int) {
	n := strings.IndexByte(s.line[i+1:], '"')
	s.endOfText = i + 1 + n
	if n > 1 && !mayHoldAddress(s.line[i+1:s.endOfText]) {
		s.take(i+1, s.endOfText, quotationMark)
		s.Omitted |= OmitQuotations
	}
}

// readString notes the name in JSON that opens at index i, or takes a client's text there.
func (s *Skeleton) readString(i int) {
	line := s.line
	s.endOfText = i + 1 + strings.IndexByte(line[i+1:], '"')
	if s.endOfText == i || line[s.endOfText-1] == '\\' { // Few strings need the slower search.
		s.endOfText = max(endOfValue(line, i)-1, i+1)
	}

	text := line[i+1 : s.endOfText]
	if strings.HasPrefix(strings.TrimLeft(line[s.endOfText+1:], " "), ":") {
		s.member = text
	} else if s.mayBeClients(s.member) && isClientMember(s.member, text) {
		s.take(i+1, s.endOfText, quotationMark)
		s.Omitted |= OmitQuotations
	}
}

// mayBeClients spares most members the search among the names of a client's texts.
func (s *Skeleton) mayBeClients(name string) bool {
	const mostNames = 256
	is, known := s.isClients[name]
	if known || len(name) > maxName {
		return is || !known
	}
	if s.isClients == nil || len(s.isClients) == mostNames {
		s.isClients = map[string]bool{}
	}
	is = isClientMember(name, "")
	s.isClients[strings.Clone(name)] = is
	return is
}

var (
	isInAddress = setOf("0123456789abcdefABCDEF:.")
	isInWord    = setOf("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ")
)

func setOf(members string) (has [256]bool) {
	for _, c := range []byte(members) {
		has[c] = true
	}
	return has
}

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
