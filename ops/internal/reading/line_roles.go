package reading

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file tells source from target in a line, by its words and arrows.

const (
	// between holds the words that may stand between a role and its address.
	between = "the our your their a an its host hosts server servers address addresses ip ips system machine " +
		"following is was are tcp udp"
	listWords = "and or et y und и"
	// harmless holds the words that a typed row may have.
	harmless = "observed seen from to at on port ports ip and"
)

// readNames gives addresses and numbers the meaning of the words before them.
func (r *lineRecord) readNames(d *document) {
	hasFrom := slices.ContainsFunc(r.tokens, func(t token) bool { return t.text == "from" })
	for i := range r.tokens {
		t := &r.tokens[i]
		if t.kind != addressToken && t.kind != numberToken {
			continue
		}
		last := i - 1
		if t.kind == addressToken && hasWord("user for", r.at(last).text) && r.at(i+1).text == "from" {
			t.nested = true // a login name, which the attacker chose
			continue
		}
		if t.glued && r.at(last).kind == wordToken && !d.fieldNamed(r.at(last).text).isAddress() {
			last-- // the name of an interface
		}
		f, n := r.nameBefore(d, last)
		if t.kind == numberToken {
			r.readNamedNumber(f, i, n)
			continue
		}
		for (f == otherField || f == addressField) && r.at(last).kind == wordToken && hasWord(between, r.at(last).text) {
			last--
			f, n = r.nameBefore(d, last)
		}
		word := r.at(last)
		switch {
		case word.text == "attacking" && last == i-1: // a verb here, unlike in "Attacking IP"
		case f == targetField && r.isAlone(t) && strings.HasPrefix(r.at(last-n+1).text, "server"): // It may be the offender.
		case f == sourceField || f == targetField:
			t.role = f
			r.use(last-n+1, last+1)
			if before := r.at(last - 1); word.text == "to" && !hasFrom && before.kind == addressToken && before.role == otherField &&
				!before.glued && before.port != 0 && t.port != 0 {
				before.role = sourceField
			}
		case hasFrom && hasWord("on against", word.text):
			t.role = targetField
		}
		if next := r.at(i + 1); t.role == otherField && next.nested && next.kind == wordToken &&
			hasPrefixFold(r.words[next.from:], next.text+")") {
			if f := d.fieldNamed(next.text); (f == sourceField || f == targetField) && !hasWord("from to", next.text) {
				t.role, next.kind = f, usedToken // as in "198.51.100.77 (attacker)"
			}
		}
	}
}

// isAlone reports whether the line has no other address than this.
func (r *lineRecord) isAlone(one *token) bool {
	return !slices.ContainsFunc(r.tokens, func(t token) bool { return t.kind == addressToken && t.addr != one.addr })
}

// nameBefore returns the meaning of the longest name that ends with the token at last, and the
// number of its words.
func (r *lineRecord) nameBefore(d *document, last int) (f field, words int) {
	name := ""
	for n := 1; n <= 3 && r.at(last-n+1).kind == wordToken; n++ {
		name = strings.TrimSpace(r.at(last-n+1).text + " " + name)
		if longer := d.fieldNamed(name); longer != otherField && !(longer.isAddress() && f.isPort()) {
			f, words = longer, n
		} else if n == 1 && name != "number" {
			break
		}
	}
	return f, words
}

func (r *lineRecord) use(from, to int) {
	for i := from; i < to; i++ {
		r.tokens[i].kind = usedToken
	}
}

// readNamedNumber reads the number at index i, after a name of n words.
func (r *lineRecord) readNamedNumber(f field, i, n int) {
	t, before := &r.tokens[i], r.at(i-n-1)
	if isProtocol(before.text) {
		before = r.at(i - n - 2)
	}
	port, isPort := Port(t.text)
	switch {
	case f == portField && isPort && before.kind == addressToken && before.port == 0:
		// A scanner's log means the port that was tried.
		before.port, before.portInDoubt = port, port < firstClientPort && before.role != targetField && r.isAlone(before)
	case f == portField && isPort && hasWord("on to against", before.text) && r.targetPort == 0:
		r.targetPort = port
	case f.isPort() && isPort && !r.has(f), (f == countField && (before.kind != wordToken || r.at(i-n).text != "count") || f == protocolField && isIPProtocol(t.text)) && !r.has(f):
		if used, _ := r.set(f, t.text, nil); !used {
			return
		}
	default:
		return
	}
	r.use(i-n, i+1)
}

const hostAndPort = `([\w.-]*[A-Za-z][\w.-]*[.:][\w-]+)`

// namedEnd matches a host's name across an arrow from an address, for which fillers stand.
var namedEnd = lazy.Regexp(`\x00 *(?:[-=]*>|→| to ) *` + hostAndPort + `[.:,;]?(?: |$)|(?:^| )` + hostAndPort + ` *(?:[-=]*>|→) *\x00`)

// withNamedEnd returns the one address of a line, and the other end if that is a name with a port.
// A row has no place for the name.
func (r *lineRecord) withNamedEnd(known mention) []mention {
	m := namedEnd().FindStringSubmatchIndex(r.words)
	if m == nil || m[0] != known.to-1 && m[1] != known.from+1 {
		return []mention{known}
	}
	from, to := max(m[2], m[4]), max(m[3], m[5])
	name := r.words[from:to]
	i := strings.LastIndexAny(name, ".:")
	other, _ := parseRun("*:" + name[i+1:])
	// Only tcpdump puts a dot before a port. A single word before a colon may name any value.
	isDump := known.port != 0 && strings.Contains(r.words[m[0]:m[1]], " > ")
	if other.port == 0 || other.broken || !isDump && (name[i] == '.' || !strings.Contains(name, ".")) {
		r.unusedValues = append(r.unusedValues, name)
		return []mention{known}
	}
	r.unusedValues, r.wordy = append(r.unusedValues, name[:i]), true
	r.words = r.words[:from] + strings.Repeat("\x00", len(name)) + r.words[to:]
	if other.from, other.to = from, to; from < known.from {
		return []mention{other, known}
	}
	return []mention{known, other}
}

// neighbour returns the index of the address next to the token at i in one direction, or -1.
// Ports, protocols, interfaces and a host name with the address in brackets may come between.
func (r *lineRecord) neighbour(i, step int) int {
	for j, words := i+step, 0; 0 <= j && j < len(r.tokens) && words <= 1; j += step {
		switch t := &r.tokens[j]; {
		case t.kind == addressToken && (step > 0 || !t.nested || r.at(j-1).kind != addressToken):
			if words == 0 || t.glued || t.nested {
				return j
			}
			return -1
		case t.kind == arrowToken, t.kind == stampToken:
			return -1
		case t.kind == wordToken && !isProtocol(t.text) && !t.nested:
			words++
		}
	}
	return -1
}

// readArrows gives roles to the addresses on both sides of each arrow.
func (r *lineRecord) readArrows() {
	for i, t := range r.tokens {
		if t.kind != arrowToken {
			continue
		}
		left, right := sourceField, targetField
		if back := strings.ContainsAny(t.text, "<←⇐⟵↔"); back && strings.ContainsAny(t.text, forwardHeads) {
			r.twoWay = true
			continue
		} else if back {
			left, right = right, left
		}
		for step, role := range map[int]field{-1: left, 1: right} {
			if j := r.neighbour(i, step); j >= 0 {
				// An address between two arrows is a relay, which a row cannot describe.
				r.twoWay = r.twoWay || r.tokens[j].role != otherField && r.tokens[j].role != role
				r.tokens[j].role = role
				r.extendRole(j, step)
			}
		}
	}
	for i, t := range r.tokens {
		if t.kind == addressToken && t.role != otherField {
			r.extendRole(i, 1)
		}
	}
}

// extendRole gives the role of the address at i to the others of its list.
func (r *lineRecord) extendRole(i, step int) {
	for j := i + step; ; j += step {
		t, from := r.at(j), r.at(i)
		a, b := min(from.mention.to, t.mention.to), max(from.mention.from, t.mention.from)
		switch {
		case t.kind == wordToken && hasWord(listWords, t.text):
		case t.kind != addressToken || t.role != otherField || t.nested != from.nested:
			return
		case step < 0 && r.at(j-1).kind == stampToken && r.wordsBetween(a, b) == "" && t.port == 0 && from.port != 0:
			return // the machine that wrote the line
		default:
			t.role, i = from.role, j
		}
	}
}

func (r *lineRecord) wordsBetween(from, to int) string { return strings.TrimSpace(r.words[from:to]) }
