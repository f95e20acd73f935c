package reading

import (
	"cmp"
	"iter"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline/lazy"
)

// This file reads a line outside a table. One without a known format or named fields is a row that
// a person typed, a sentence, or a line of an unknown log. Arrows and words such as "from" give its
// addresses their roles.

const forwardHeads = ">→⇒⟶➔➜↔"

var (
	forwardArrow = lazy.Regexp(`^(?:[-=–—]*>+|[→⇒⟶➔➜])$`)
	periodGap    = lazy.Regexp(`(?i)^\s*(?:[-–—/~]|\.\.|to|until|till|through|and|bis|à|et|до)\s*` +
		`(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?$`)
)

func isLetter(r rune) bool { return unicode.IsLetter(r) }

func (d *document) readLine(line string) *Problem {
	if n, wrong := d.readJSON([]string{line}); n > 0 {
		return wrong
	}
	pairs := d.splitPairs(line)
	v, format := splitFormat(line)
	// A format's pattern must not match within the value of a field.
	if pairs != nil && (v == nil || !strings.HasPrefix(pairs.around, v.around)) {
		return d.readFields(pairs)
	} else if d.isOverruled(line) {
		if done, wrong := d.readMapped(splitPositions(line)); done {
			return wrong
		}
	}
	if v != nil {
		return d.readFormatted(v, format)
	}
	r, wrong := d.parseLine(line)
	if len(d.mappings) > 0 && (wrong != nil || r.wordy || len(r.plain) > 0 || r.unassigned) {
		if done, wrong := d.readMapped(splitPositions(line)); done {
			return wrong
		}
	}
	switch {
	case wrong != nil && (isProse(line) || isSentenceWithoutTime(line)):
		wrong.Line, d.unreadProse = d.line, cmp.Or(d.unreadProse, wrong)
		d.readText(line)
		return nil
	case wrong != nil:
		return wrong
	case !r.hasAddress():
		d.readText(line)
		return nil
	case r.wordy:
		d.heading, r.prose = otherField, isProse(line)
		if (r.prose || !r.first.hasClock || containsFold(line, "zone")) && d.readZoneInWords(r.words) {
			r.zone = zone{}
		}
	case d.heading.isAddress() && len(r.sources)+len(r.targets) == 0 && !r.twoWay:
		r.plain, *r.ends(d.heading) = nil, r.plain
	}
	if d.table != nil && slices.Contains(d.table.fields, directionField) && !r.hasArrow() {
		r.way |= unclear // The line may be a row whose cells could not be told apart.
	}
	d.add(r.record, line)
	d.noteUnusedAddresses(strings.Join(r.aside, " "))
	for _, text := range r.unusedValues {
		addName(&d.Unused, text)
	}
	if !r.first.hasClock && r.wordy { // a sentence, which may speak of the rows around it
		d.keepStamps(r.record, d.line)
	} else if r.wordy && r.first.month != 0 {
		d.stamps = append(d.stamps, lineStamp{line: d.line, day: stamp{date: r.first.date}, ofRow: true})
	}
	if r.wordy && isAboutTime(r.words) && r.zone.text != "" {
		d.zones = append(d.zones, lineZone{d.line, r.zone})
	}
	return nil
}

// lineRecord is a record while its line is read.
type lineRecord struct {
	*record
	tokens []token
	beyond token    // see at
	words  string   // the line without its addresses and times
	aside  []string // the parts that are not about the row itself

	unusedValues []string
	// doubtful is set if a number or a time was read in a way that only a typed row allows.
	doubtful bool
}

type tokenKind uint8

const (
	wordToken tokenKind = iota
	numberToken
	addressToken
	stampToken
	arrowToken
	usedToken
)

type token struct {
	kind   tokenKind
	text   string // in lower case
	from   int
	nested bool // it is within brackets or quotes

	mention
	role        field
	portInDoubt bool // only in a typed row is the port surely this address's own
}

func (d *document) parseLine(line string) (*lineRecord, *Problem) {
	r, whole := &lineRecord{record: new(record)}, line
	line, wrong := withWholePorts(r.withoutQuotations(d, line))
	if wrong != nil {
		return nil, wrong
	}
	found, rest := findAddresses(line)
	settleSlashes(found)
	stamps, rest, wrong := findStamps(rest)
	if wrong != nil {
		return nil, wrong
	}
	if r.words = rest; len(found) == 1 {
		found = r.withNamedEnd(found[0])
	}
	r.tokenize(found, stamps)
	if len(stamps) == 0 {
		stamps = r.takeUnixTimes()
	}
	r.unusedValues = append(r.unusedValues, r.addStamps(line, stamps)...)
	r.doubtful = r.doubtful || slices.ContainsFunc(stamps, func(s stamp) bool { return s != r.last && !s.agrees(r.start()) })
	r.readSyslogHost(line)
	r.readNames(d)
	r.readArrows()
	r.readNumbers()
	r.readProtocol()
	r.zone = cmp.Or(r.zone, zoneOfLine(rest, r.first.hasClock))
	wrong = r.collect(line)
	if day := r.first.text; r.logged && r.first.order == dayFirst && len(day) == len("26/01/31") && day[5] == '/' {
		r.first.date = date{text: day, unread: true} // Some programs put the year first.
	}
	r.unassigned = !r.isOnlyReading(whole)
	return r, wrong
}

// isOnlyReading reports whether a line of an unknown log leaves no doubt: it has one address, or
// says of each what it is. The judge decides about typed rows and sentences.
func (r *lineRecord) isOnlyReading(line string) bool {
	if len(r.plain) > 0 && containsFold(line, "</", `":`) {
		return false // A piece of XML or JSON may have any address.
	} else if !r.logged {
		return r.wordy || len(r.plain) < 2 || len(r.unusedValues) == 0
	}
	isList := strings.Contains(r.words, "\x00, \x00") || strings.Contains(r.words, "\x00 and \x00")
	return !r.doubtful && r.guessed&GuessedPort == 0 && len(r.spare) == 0 &&
		(len(r.plain) == 0 || len(r.plain)+len(r.sources)+len(r.targets) == 1 && splitCells(line) == nil) &&
		(isList || len(r.sources) < 2 && len(r.targets) < 2)
}

// readSyslogHost keeps the machine that wrote a line of syslog out of its row.
func (r *lineRecord) readSyslogHost(line string) {
	i := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken })
	if host := r.at(i); r.at(i-1).kind == stampToken && host.port == 0 && syslogTag().MatchString(r.words[host.mention.to:]) {
		host.kind = usedToken
		r.setAside(line[host.mention.from:host.mention.to])
	}
}

// lengthOfArrow returns the length of the arrow with which a text begins, or 0.
func lengthOfArrow(text string) int {
	const longest = 24
	text = text[:min(len(text), longest)]
	if r, n := utf8.DecodeRuneInString(text); r >= utf8.RuneSelf && strings.ContainsRune("→⇒⟶➔➜←⇐⟵↔", r) {
		return n
	}
	shaft, back := strings.CutPrefix(text, "<")
	head := strings.TrimLeft(shaft, "-=–—")
	if rest := strings.TrimLeft(head, ">"); rest != head || back && head != shaft {
		return len(text) - len(rest)
	}
	return 0
}

// tokensOf yields the start and the end of each word, arrow, bracket, quote and run of fillers.
func tokensOf(text string) iter.Seq2[int, int] {
	inWord := func(i int) int {
		if r, n := utf8.DecodeRuneInString(text[i:]); isLetter(r) || '0' <= r && r <= '9' || r == '_' || r == '×' {
			return n
		}
		return 0
	}
	return func(yield func(int, int) bool) {
		for from, to := 0, 0; from < len(text); from = max(to, from+1) {
			switch to = from; {
			case text[from] == ' ':
			case text[from] == filler:
				to = len(text) - len(strings.TrimLeft(text[from:], "\x00"))
			case strings.IndexByte(`()"`, text[from]) >= 0:
				to++
			case inWord(from) > 0:
				for n := inWord(to); n > 0; n = inWord(to) {
					if to += n; to < len(text) && (text[to] == '-' || text[to] == '.') && inWord(to+1) > 0 {
						to++
					}
				}
			default:
				to += lengthOfArrow(text[from:])
			}
			if to > from && !yield(from, to) {
				return
			}
		}
	}
}

func (r *lineRecord) tokenize(found []mention, stamps []stamp) {
	r.tokens = make([]token, 0, strings.Count(r.words, " ")+4)
	depth, quoted := 0, false
	angles, counted := 0, 0 // how many more "<" than ">" come before the byte at counted
	for from, to := range tokensOf(r.words) {
		t := token{text: strings.ToLower(r.words[from:to]), from: from, nested: depth > 0 || quoted}
		switch {
		case t.text == "(":
			depth++
		case t.text == ")":
			depth = max(depth-1, 0)
		case t.text == `"`:
			quoted = !quoted
		case t.text[0] == filler:
			t.kind = stampToken
			for ; len(found) > 0 && found[0].from < to; found = found[1:] {
				t.kind, t.mention = addressToken, found[0]
			}
			for len(stamps) > 0 && stamps[0].from < from {
				stamps = stamps[1:]
			}
			if t.kind == stampToken && (len(stamps) == 0 || stamps[0].from != from) {
				t.kind = usedToken
			}
			r.tokens = append(r.tokens, t)
		default:
			before := r.words[counted:t.from]
			angles, counted = angles+strings.Count(before, "<")-strings.Count(before, ">"), t.from
			if t.text == ">" && angles > 0 {
				t.kind = usedToken // It closes a syslog priority or a mail address.
			} else if !isAlphanumeric(t.text[0]) && lengthOfArrow(t.text) > 0 {
				t.kind = arrowToken
			} else if strings.Trim(t.text, "0123456789.") == "" {
				t.kind = numberToken
			}
			r.tokens = append(r.tokens, t)
		}
	}
}

// at returns the token at index i, or a used one beyond the ends of the line.
func (r *lineRecord) at(i int) *token {
	if i < 0 || i >= len(r.tokens) {
		r.beyond = token{kind: usedToken}
		return &r.beyond
	}
	return &r.tokens[i]
}

// takeUnixTimes returns the numbers that are seconds since 1970. After a word, such a number is
// more likely what that word names.
func (r *lineRecord) takeUnixTimes() (stamps []stamp) {
	for i := range r.tokens {
		t, before := &r.tokens[i], r.at(i-1)
		if s, ok := unixStamp(t.text); ok && (before.kind != wordToken || isProtocol(before.text) ||
			hasWord("at time ts timestamp", before.text)) {
			s.from, s.to, t.kind = t.from, t.from+len(t.text), stampToken
			stamps, r.doubtful = append(stamps, s), r.doubtful || !hasWord("at time ts timestamp", before.text)
		}
	}
	return stamps
}

// addStamps takes the time or the period of a line from its stamps, and returns those left over.
func (r *record) addStamps(line string, stamps []stamp) (unused []string) {
	for i, s := range stamps {
		if i > 0 && s.hasClock && r.first == stamps[i-1] && r.last.isZero() && endsPeriod(r.first, s, line) {
			r.last = s
			continue
		}
		had := r.first
		if r.addStamp(firstField, s); !s.hasClock && r.day != s.date || s.hasClock && r.first != s {
			unused = append(unused, line[s.from:s.to])
		} else if r.first != had && had.to > 0 && had.to <= s.from {
			unused = append(unused, line[had.from:had.to])
		}
	}
	return unused
}

// endsPeriod reports whether the second of two times is the end of the first. Without a word
// between them it may be a duration, or the time of another machine.
func endsPeriod(first, second stamp, line string) bool {
	gap := line[first.to:second.from]
	switch {
	case periodGap().MatchString(gap):
		return true
	case strings.Trim(gap, " \t,;|\"") != "":
		return false
	case second.month == 0:
		return second.clock > first.clock && (first.month == 0 || !strings.Contains(line[second.from:second.to], "."))
	}
	return first.completeness() == second.completeness()
}

// collect sorts the addresses into the record, and notes what was of no use.
func (r *lineRecord) collect(line string) *Problem {
	var addresses []token
	var numbers []string
	for i, t := range r.tokens {
		switch t.kind {
		case addressToken:
			addresses = append(addresses, t)
		case wordToken:
			if hasWord("port ports tcp udp", r.at(i-1).text) && isDigit(t.text[0]) { // a range
				r.unusedValues = append(r.unusedValues, t.text)
			}
			r.wordy = r.wordy || !hasWord(harmless, t.text)
		case numberToken:
			if strings.Contains(t.text, ".") && mistyped().MatchString(t.text) && (r.at(i-1).kind == arrowToken || r.at(i+1).kind == arrowToken ||
				hasWord("from to", r.at(i-1).text)) {
				return problem(Unreadable, t.text)
			}
			if n := len(addresses); hasWord("tcp udp", r.at(i-1).text) && n > 0 && addresses[n-1].port == 0 { // perhaps its port
				r.unusedValues = append(r.unusedValues, t.text)
			} else if r.at(i-1).kind != wordToken && i > 0 {
				numbers = append(numbers, t.text)
			}
		}
	}
	if !r.wordy {
		if i := slices.IndexFunc(numbers, mistyped().MatchString); i >= 0 {
			return problem(Unreadable, numbers[i])
		}
		r.unusedValues = append(r.unusedValues, numbers...)
	}
	r.logged = r.wordy && (r.first.hasClock || r.doubtful || strings.ContainsAny(r.words, "0123456789=|") ||
		slices.ContainsFunc(addresses, func(t token) bool { return t.port != 0 }))
	// Logs repeat an address, as in "host [address]". Its mention with a role, or a port, counts.
	rank := func(t token) int { return 2*min(int(t.role), 1) + min(int(t.port), 1) }
	best := map[netip.Addr]int{}
	for _, t := range addresses {
		best[t.addr] = max(best[t.addr], rank(t))
	}
	inOpen := slices.ContainsFunc(addresses, func(t token) bool { return t.role != otherField || !t.nested && !t.glued })
	for _, t := range addresses {
		text, isRepeated := line[t.mention.from:t.mention.to], rank(t) < best[t.addr]
		if t.portInDoubt && r.wordy && r.port|r.targetPort == 0 {
			r.port, t.port = t.port, 0
		}
		switch {
		case t.broken && (!r.wordy || t.role != otherField && !t.isNetwork() || len(addresses) == 1 && r.first.hasClock):
			return problem(Unreadable, text)
		case t.broken, t.role == otherField && inOpen && strings.HasSuffix(line[:t.mention.from], "://"):
			r.unusedValues = append(r.unusedValues, text)
		case t.role == otherField && (t.addr.IsUnspecified() || r.wordy && isRepeated):
		case t.role == otherField && (t.nested || t.glued) && inOpen:
			r.spare = append(r.spare, t.end)
		case t.role == otherField || r.twoWay:
			r.plain = append(r.plain, t.end)
		default:
			*r.ends(t.role) = append(*r.ends(t.role), t.end)
		}
	}
	r.sources, r.targets, r.plain = slices.Compact(r.sources), slices.Compact(r.targets), slices.Compact(r.plain)
	return nil
}
