package assign

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// This file reads the ports, counts and protocol that have no name in a line.

var countWord = lazy.Regexp(`^(?:[x×](\d+)(?:\.0+)?|(\d+)(?:\.0+)?[x×])$`)

// readNumbers reads ports and counts that have no name.
func (r *lineRecord) readNumbers() {
	var bare []*token
	hasArrow := r.hasArrow()
	for i := range r.tokens {
		t, before, after := &r.tokens[i], r.at(i-1), r.at(i+1)
		if t.kind != numberToken && !strings.ContainsAny(t.text, "x×") {
			continue
		}
		port, isPort := values.Port(t.text)
		isPort = isPort && t.kind == numberToken && !strings.Contains(t.text, ".")
		switch m := countWord().FindStringSubmatch(t.text); {
		case m != nil && r.Count == 0 && (before.kind != wordToken || values.IsProtocol(before.text)) && r.standsAlone(i):
			r.Count, _ = values.ParseWholeNumber(m[1]+m[2], 53)
		case t.kind != numberToken, values.HasWord(values.OtherUnits, after.text):
			continue
		case r.Count == 0 && r.readCount(i):
		case isPort && before.kind == addressToken && r.at(i-2).kind == addressToken && r.at(i-2).Port|before.Port == 0 &&
			after.kind == numberToken && !hasArrow:
			// Firewalls that write columns without a header put both ports after both addresses.
			second, ok := values.Port(after.text)
			if !ok {
				continue
			}
			r.at(i-2).Port, before.Port, after.kind = port, second, usedToken
			r.Guessed |= values.GuessedPort
		case isPort && before.kind == addressToken && before.Port == 0:
			if before.Port = port; !r.isJoined(t, after) {
				bare = append(bare, t)
			}
		case isPort && r.TargetPort == 0 && (r.isJoined(t, after) && values.IsProtocol(after.text) ||
			r.isJoined(before, t) && values.IsProtocol(before.text)):
			r.Port = cmp.Or(r.Port, port)
		default:
			continue
		}
		t.kind = usedToken
	}
	if r.doubtful = r.doubtful || len(bare) == 1 || len(bare) > 1 && !hasArrow; len(bare) == 1 {
		r.Guessed |= values.GuessedPort
	}
}

// standsAlone reports whether the token at index i is no name, and no piece of one, as in \x16.
func (r *lineRecord) standsAlone(i int) bool {
	from := r.tokens[i].from
	return !r.isName(i) && (from == 0 || !strings.Contains(`\/<=%-.`, r.words[from-1:from])) &&
		!(r.tokens[i].nested && r.words[from] == 'X') // a browser's "(X11; Linux)"
}

// readCount reports whether a count such as "12,345 attempts" begins at index i, and takes it.
func (r *lineRecord) readCount(i int) bool {
	const mostGroups = 6 // of a number with 53 bits
	digits, unit := r.tokens[i].text, i+1
	for next := r.at(unit); unit-i < mostGroups && next.kind == numberToken && len(next.text) == 3 &&
		r.isJoinedBy(',', r.at(unit-1), next); {
		digits, unit, next = digits+","+next.text, unit+1, r.at(unit+1)
	}
	if !values.HasWord(values.CountUnits, r.at(unit).text) {
		return false
	}
	n, ok := values.ParseWholeNumber(digits, 53)
	if !ok {
		return false
	}
	r.Count = n
	r.use(i, unit+1)
	return true
}

// isJoined reports whether only a slash separates two tokens, as in 443/tcp.
func (r *lineRecord) isJoined(a, b *token) bool { return r.isJoinedBy('/', a, b) }

func (r *lineRecord) isJoinedBy(sign byte, a, b *token) bool {
	end := a.from + len(a.text)
	return a.text != "" && b.from == end+1 && end < len(r.words) && r.words[end] == sign
}

func (r *lineRecord) hasArrow() bool {
	return slices.ContainsFunc(r.tokens, func(t token) bool { return t.kind == arrowToken })
}

// readProtocol takes the protocol that the line names. With two, it has none.
func (r *lineRecord) readProtocol() {
	var named []string
	for i := range r.tokens {
		if t := &r.tokens[i]; t.kind == wordToken && values.IsProtocol(t.text) && !r.isName(i) {
			t.kind, named = usedToken, append(named, values.Protocol(t.text))
		}
	}
	if strings.Contains(r.words, "\x00: Flags") || r.hasArrow() && strings.Contains(r.words, ": Flags [") { // tcpdump
		named = append(named, "TCP")
	}
	if named = slices.Compact(named); len(named) == 1 {
		r.Protocol = cmp.Or(r.Protocol, named[0])
	} else if r.Protocol == "" {
		r.unusedValues = append(r.unusedValues, named...)
	}
}
