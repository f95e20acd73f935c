package assign

import (
	"slices"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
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
func (r *lineRecord) readNames() {
	hasFrom := slices.ContainsFunc(r.tokens, func(t token) bool { return t.text == "from" })
	for i := range r.tokens {
		t := &r.tokens[i]
		if t.kind != addressToken && t.kind != numberToken {
			continue
		}
		last := i - 1
		if t.kind == addressToken && values.HasWord("user for", r.at(last).text) && r.at(i+1).text == "from" {
			t.nested = true // a login name, which the attacker chose
			continue
		}
		if t.Glued && r.at(last).kind == wordToken && !r.names.Kind(r.at(last).text).IsAddress() {
			last-- // the name of an interface
		}
		f, n := r.nameBefore(last)
		if t.kind == numberToken {
			r.readNamedNumber(f, i, n)
			continue
		}
		for (f == field.Other || f == field.Address) && r.at(last).kind == wordToken && values.HasWord(between, r.at(last).text) {
			last--
			f, n = r.nameBefore(last)
		}
		word := r.at(last)
		switch {
		case word.text == "attacking" && last == i-1: // a verb here, unlike in "Attacking IP"
		case f == field.Target && r.isAlone(t) && strings.HasPrefix(r.at(last-n+1).text, "server"): // It may be the offender.
		case f == field.Source || f == field.Target:
			t.role = f
			r.use(last-n+1, last+1)
			if before := r.at(last - 1); word.text == "to" && !hasFrom && before.kind == addressToken && before.role == field.Other &&
				!before.Glued && before.Port != 0 && t.Port != 0 {
				before.role = field.Source
			}
		case hasFrom && values.HasWord("on against", word.text):
			t.role = field.Target
		}
		if next := r.at(i + 1); t.role == field.Other && next.nested && next.kind == wordToken &&
			values.HasPrefixFold(r.words[next.from:], next.text+")") {
			if f := r.names.Kind(next.text); (f == field.Source || f == field.Target) && !values.HasWord("from to", next.text) {
				t.role, next.kind = f, usedToken // as in "198.51.100.77 (attacker)"
			}
		}
	}
}

// isAlone reports whether the line has no other address than this.
func (r *lineRecord) isAlone(one *token) bool {
	return !slices.ContainsFunc(r.tokens, func(t token) bool { return t.kind == addressToken && t.Addr != one.Addr })
}

// nameBefore returns the meaning of the longest name that ends with the token at last, and the
// number of its words.
func (r *lineRecord) nameBefore(last int) (f field.Kind, words int) {
	name := ""
	for n := 1; n <= 3 && r.at(last-n+1).kind == wordToken; n++ {
		name = strings.TrimSpace(r.at(last-n+1).text + " " + name)
		if longer := r.names.Kind(name); longer != field.Other && !(longer.IsAddress() && f.IsPort()) {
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
func (r *lineRecord) readNamedNumber(f field.Kind, i, n int) {
	t, before := &r.tokens[i], r.at(i-n-1)
	if values.IsProtocol(before.text) {
		before = r.at(i - n - 2)
	}
	port, isPort := values.Port(t.text)
	switch {
	case f == field.Port && isPort && before.kind == addressToken && before.Port == 0:
		// A scanner's log means the port that was tried.
		before.Port, before.portInDoubt = port, port < values.FirstClientPort && before.role != field.Target && r.isAlone(before)
	case f == field.Port && isPort && values.HasWord("on to against", before.text) && r.TargetPort == 0:
		r.TargetPort = port
	case f.IsPort() && isPort && !r.Has(f), (f == field.Count && (before.kind != wordToken || r.at(i-n).text != "count") || f == field.Protocol && field.IsIPProtocol(t.text)) && !r.Has(f):
		if used, _ := r.Set(f, t.text, nil); !used {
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
func (r *lineRecord) withNamedEnd(known values.Mention) []values.Mention {
	m := namedEnd().FindStringSubmatchIndex(r.words)
	if m == nil || m[0] != known.To-1 && m[1] != known.From+1 {
		return []values.Mention{known}
	}
	from, to := max(m[2], m[4]), max(m[3], m[5])
	name := r.words[from:to]
	i := strings.LastIndexAny(name, ".:")
	other, _ := values.ParseRun("*:" + name[i+1:])
	// Only tcpdump puts a dot before a port. A single word before a colon may name any value.
	isDump := known.Port != 0 && strings.Contains(r.words[m[0]:m[1]], " > ")
	if other.Port == 0 || other.Broken || !isDump && (name[i] == '.' || !strings.Contains(name, ".")) {
		r.unusedValues = append(r.unusedValues, name)
		return []values.Mention{known}
	}
	r.unusedValues, r.Wordy = append(r.unusedValues, name[:i]), true
	r.words = r.words[:from] + strings.Repeat("\x00", len(name)) + r.words[to:]
	if other.From, other.To = from, to; from < known.From {
		return []values.Mention{other, known}
	}
	return []values.Mention{known, other}
}

// neighbour returns the index of the address next to the token at i in one direction, or -1.
// Ports, protocols, interfaces and a host name with the address in brackets may come between.
func (r *lineRecord) neighbour(i, step int) int {
	for j, words := i+step, 0; 0 <= j && j < len(r.tokens) && words <= 1; j += step {
		switch t := &r.tokens[j]; {
		case t.kind == addressToken && (step > 0 || !t.nested || r.at(j-1).kind != addressToken):
			if words == 0 || t.Glued || t.nested {
				return j
			}
			return -1
		case t.kind == arrowToken, t.kind == stampToken:
			return -1
		case t.kind == wordToken && !values.IsProtocol(t.text) && !t.nested:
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
		left, right := field.Source, field.Target
		if back := strings.ContainsAny(t.text, "<←⇐⟵↔"); back && strings.ContainsAny(t.text, forwardHeads) ||
			mayLookReversed(t.text, r.words) {
			r.TwoWay = true
			continue
		} else if back {
			left, right = right, left
		}
		for step, role := range map[int]field.Kind{-1: left, 1: right} {
			if j := r.neighbour(i, step); j >= 0 {
				// An address between two arrows is a relay, which a row cannot describe.
				r.TwoWay = r.TwoWay || r.tokens[j].role != field.Other && r.tokens[j].role != role
				r.tokens[j].role = role
				r.extendRole(j, step)
			}
		}
	}
	for i, t := range r.tokens {
		if t.kind == addressToken && t.role != field.Other {
			r.extendRole(i, 1)
		}
	}
}

// mayLookReversed reports whether an arrow may point the other way on a screen. Beside Arabic or
// Hebrew, addresses can run from right to left. Screens then turn ">" round, but no sign like "→".
func mayLookReversed(arrow, line string) bool {
	return !strings.ContainsAny(arrow, "<>") &&
		strings.ContainsFunc(line, func(r rune) bool { return unicode.In(r, unicode.Arabic, unicode.Hebrew) })
}

// extendRole gives the role of the address at i to the others of its list.
func (r *lineRecord) extendRole(i, step int) {
	for j := i + step; ; j += step {
		t, from := r.at(j), r.at(i)
		a, b := min(from.Mention.To, t.Mention.To), max(from.Mention.From, t.Mention.From)
		switch {
		case t.kind == wordToken && values.HasWord(listWords, t.text):
		case t.kind != addressToken || t.role != field.Other || t.nested != from.nested:
			return
		case step < 0 && r.at(j-1).kind == stampToken && r.wordsBetween(a, b) == "" && t.Port == 0 && from.Port != 0:
			return // the machine that wrote the line
		default:
			t.role, i = from.role, j
		}
	}
}

func (r *lineRecord) wordsBetween(from, to int) string { return strings.TrimSpace(r.words[from:to]) }
