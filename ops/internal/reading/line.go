package reading

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file reads a line outside a table: a row that a person typed, a sentence, or a line of a
// log. Named values count first, then arrows, then words such as "from".

const forwardHeads = ">→⇒⟶➔➜↔"

var (
	arrowPattern = regexp.MustCompile(`<?[-=–—]+>+|<[-=–—]+|<>|>+|[→⇒⟶➔➜←⇐⟵↔]`)
	forwardArrow = regexp.MustCompile(`^(?:[-=–—]*>+|[→⇒⟶➔➜])$`)
	namedValue   = regexp.MustCompile(`"?([A-Za-z_@][\w.-]*)(?:"\s*:\s*|=)("[^"]*"|'[^']*'|[^\s,;|>"][^\s;|"]*)?`)
	tokenPattern = regexp.MustCompile(`\x00+|` + arrowPattern.String() + `|×\d+|\d+×|[\pL\d_]+(?:[-.][\pL\d_]+)*|[()"]`)
	// ruleText matches the message of a Suricata or Snort rule, which is not about this packet.
	ruleText = regexp.MustCompile(`\[\*\*\].*\[\*\*\]|\[Classification:[^\]]*\]`)
	// otherPacket matches what a router adds about the packet after its translation, or about the
	// one within an ICMP error.
	otherPacket = regexp.MustCompile(`(?:, NAT |Original IP payload:).*`)
	// ciscoTranslation matches a line in which Cisco's ASA gives both names of one host.
	ciscoTranslation = regexp.MustCompile(`\b(?:Built|Teardown) (?:dynamic|static) (?:\w+ )?translation from `)
	// ciscoICMP matches the foreign, the global and the local address in a line of Cisco's ASA.
	ciscoICMP = regexp.MustCompile(`(Built inbound|Built outbound|Teardown) ICMP connection for ` +
		`faddr ([^\s/]+)/\d+(?: ?\([^)]*\))? gaddr ([^\s/]+)/\d+ laddr ([^\s/]+)/\d+`)
	periodGap = regexp.MustCompile(`(?i)^\s*(?:[-–—/~]|\.\.|to|until|till|through|and|bis|à|et|до)\s*` +
		`(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?$`)
)

func isLetter(r rune) bool { return unicode.IsLetter(r) }

func (d *document) readLine(line string) *Problem {
	r, wrong := d.parseLine(line)
	switch {
	case wrong != nil:
		return wrong
	case !r.hasAddress(), ciscoTranslation.MatchString(line):
		d.readText(line)
		return nil
	case r.wordy:
		d.heading = otherField
	case d.heading.isAddress() && len(r.sources)+len(r.targets) == 0 && !r.twoWay:
		r.plain, *r.ends(d.heading) = nil, r.plain
	}
	if d.table != nil && slices.Contains(d.table.fields, directionField) && !r.hasArrow() {
		r.way |= unclear // The line may be a row whose cells could not be told apart.
	}
	d.add(r.record, line)
	d.noteUnusedAddresses(strings.Join(r.aside, " "))
	d.noteUnused(r.spare...)
	for _, name := range r.unusedNames {
		addName(&d.Fields, name)
	}
	for _, text := range r.unusedValues {
		addName(&d.Unused, text)
	}
	if !r.first.hasClock && r.wordy { // a sentence, which may speak of the rows around it
		d.keepStamps(&r.record, d.line)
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
	record
	tokens []token
	words  string   // the line without its addresses and times
	aside  []string // the parts that are not about the row itself
	spare  []end    // addresses that are in no row

	unusedNames, unusedValues []string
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
	role field
	weak bool // role comes from a word with other meanings, such as "on"
}

func (d *document) parseLine(line string) (*lineRecord, *Problem) {
	r := new(lineRecord)
	line = r.withoutCymruExtras(r.withoutClientsText(line))
	r.ownText = line
	if m := flagsAfterPorts.FindStringSubmatch(line); m != nil {
		r.packet.flags = flagsOfLetters(m[1])
	}
	r.readTranslations(line)
	line = ciscoICMP.ReplaceAllStringFunc(line, func(text string) string {
		m := ciscoICMP.FindStringSubmatch(text)
		arrow := map[string]string{"Built inbound": " -> ", "Built outbound": " <- ", "Teardown": " <-> "}[m[1]]
		return r.setAside(m[4]) + "ICMP " + m[2] + arrow + m[3] + " "
	})
	line = otherPacket.ReplaceAllStringFunc(ruleText.ReplaceAllStringFunc(line, r.setAside), r.setAside)
	line, wrong := withWholePorts(r.withoutQuotations(d, line))
	if wrong != nil {
		return nil, wrong
	}
	if line, wrong = r.readNamedValues(d, line); wrong != nil {
		return nil, wrong
	}
	found, rest := findAddresses(line)
	settleSlashes(found)
	stamps, rest, wrong := findStamps(rest)
	if wrong != nil {
		return nil, wrong
	}
	r.words = rest
	r.tokenize(found, stamps)
	if len(stamps) == 0 && !r.first.hasClock {
		stamps = r.takeUnixTimes()
	}
	r.unusedValues = append(r.unusedValues, r.addStamps(line, stamps)...)
	r.readNames(d)
	r.readArrows()
	r.readNumbers()
	r.readProtocol()
	r.readKnownLogs(line)
	r.readSyslogHost()
	if z := zoneOfTitle(rest); z.at != nil || isAboutTime(rest) && !r.first.hasClock {
		r.zone = cmp.Or(r.zone, z)
	}
	return r, r.collect(line)
}

// readNamedValues reads fields such as src=198.51.100.77, and returns the rest of the line.
func (r *lineRecord) readNamedValues(d *document, line string) (rest string, wrong *Problem) {
	left, repeated := []byte(line), false
	var unknown [][]int
	transip := strings.Contains(line, "transip=")
	if !strings.ContainsAny(line, `="`) {
		return line, nil
	}
	for _, m := range namedValue.FindAllStringSubmatchIndex(line, -1) {
		name, value := line[m[2]:m[3]], Cell(strings.TrimRight(line[max(m[4], 0):max(m[5], 0)], ",})"))
		if before, after, ok := strings.Cut(value, ","); ok && strings.Contains(after, "=") {
			// Commas separate the fields. The rest of the line is read with spaces in their place.
			return r.readNamedValuesAgain(d, line, m[4]+len(before))
		}
		f, used := d.fieldAmong(name, transip), false
		// After a second source come the reply or the packet within an ICMP message.
		if _, isAddress := Address(value); isAddress && f != addressField && f.isAddress() && r.has(f) {
			repeated = true
		}
		if value != "" && !repeated && (f == firstField || !r.has(f)) && !isURLParameter(line, m[2]) {
			used, wrong = r.set(f, strings.TrimRight(value, "]"), &d.Marks)
			if wrong != nil && (f.isAddress() || wrong.Cause != Unreadable || f.isPort() && isDigit(value[0])) {
				return "", wrong
			}
		}
		if f == firstField && !used && !r.first.hasClock {
			m[1] = m[3] + 1 // The time has spaces, so it is read with the rest of the line.
		}
		if used || f == firstField && !r.first.hasClock {
			copy(left[m[0]:m[1]], strings.Repeat(" ", m[1]-m[0]))
		} else {
			unknown = append(unknown, m)
		}
	}
	for _, m := range unknown {
		// Without a named address, the row may be within a field such as msg="…".
		if text := line[m[0]:m[1]]; r.hasAddress() || !strings.ContainsAny(text, ".:") {
			r.unusedNames, r.aside, r.wordy = append(r.unusedNames, line[m[2]:m[3]]), append(r.aside, text), true
			copy(left[m[0]:m[1]], strings.Repeat(" ", len(text)))
		}
	}
	return string(left), nil
}

func (r *lineRecord) readNamedValuesAgain(d *document, line string, comma int) (string, *Problem) {
	r.record = record{wordy: r.wordy, packet: r.packet, translations: r.translations, ownText: r.ownText}
	return r.readNamedValues(d, line[:comma]+strings.ReplaceAll(line[comma:], ",", " "))
}

// isURLParameter reports whether the name at i is a parameter of a URL, which the attacker chose.
func isURLParameter(line string, i int) bool { return i > 0 && (line[i-1] == '?' || line[i-1] == '&') }

func (r *lineRecord) tokenize(found []mention, stamps []stamp) {
	depth, quoted := 0, false
	angles, counted := 0, 0 // how many more "<" than ">" come before the byte at counted
	for _, at := range tokenPattern.FindAllStringIndex(r.words, -1) {
		t := token{text: strings.ToLower(r.words[at[0]:at[1]]), from: at[0], nested: depth > 0 || quoted}
		switch {
		case t.text == "(":
			depth++
		case t.text == ")":
			depth = max(depth-1, 0)
		case t.text == `"`:
			quoted = !quoted
		case t.text[0] == filler:
			t.kind = stampToken
			for ; len(found) > 0 && found[0].from < at[1]; found = found[1:] {
				t.kind, t.mention = addressToken, found[0]
			}
			for len(stamps) > 0 && stamps[0].from < at[0] {
				stamps = stamps[1:]
			}
			if t.kind == stampToken && (len(stamps) == 0 || stamps[0].from != at[0]) {
				t.kind = usedToken
			}
			r.tokens = append(r.tokens, t)
		default:
			before := r.words[counted:t.from]
			angles, counted = angles+strings.Count(before, "<")-strings.Count(before, ">"), t.from
			if t.text == ">" && angles > 0 {
				t.kind = usedToken // It closes a syslog priority or a mail address.
			} else if !isAlphanumeric(t.text[0]) && arrowPattern.MatchString(t.text) {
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
		return &token{kind: usedToken}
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
			stamps = append(stamps, s)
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
	case periodGap.MatchString(gap):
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
			if hasWord("port ports", r.at(i-1).text) && isDigit(t.text[0]) { // a range
				r.unusedValues = append(r.unusedValues, t.text)
			}
			r.wordy = r.wordy || !hasWord(harmless, t.text)
		case numberToken:
			if mistyped.MatchString(t.text) && (r.at(i-1).kind == arrowToken || r.at(i+1).kind == arrowToken ||
				hasWord("from to", r.at(i-1).text)) {
				return problem(Unreadable, t.text)
			}
			if r.at(i-1).kind != wordToken && i > 0 {
				numbers = append(numbers, t.text)
			}
		}
	}
	if !r.wordy {
		if i := slices.IndexFunc(numbers, mistyped.MatchString); i >= 0 {
			return problem(Unreadable, numbers[i])
		}
		r.unusedValues = append(r.unusedValues, numbers...)
	}
	named := [2]bool{r.has(sourceField), r.has(targetField)}
	r.named = r.hasAddress()
	firm := map[field]bool{}
	for _, t := range addresses {
		firm[t.role] = firm[t.role] || !t.weak
	}
	inOpen := r.hasAddress() || slices.ContainsFunc(addresses, func(t token) bool { return t.role != otherField || !t.nested && !t.glued })
	for _, t := range addresses {
		text := line[t.mention.from:t.mention.to]
		switch {
		case t.broken && (!r.wordy || t.role != otherField && !t.isNetwork() || len(addresses) == 1 && r.first.hasClock):
			return problem(Unreadable, text)
		case t.broken:
			r.unusedValues = append(r.unusedValues, text)
		case t.role == otherField && t.addr.IsUnspecified(): // a column that the log has left empty
		case t.role == sourceField && named[0], t.role == targetField && named[1], t.weak && firm[t.role],
			t.role == otherField && (t.nested || t.glued) && inOpen:
			r.spare = append(r.spare, t.end)
		case t.role == otherField || r.twoWay:
			r.plain = append(r.plain, t.end)
		default:
			*r.ends(t.role) = append(*r.ends(t.role), t.end)
			if t.weak {
				r.guessed |= GuessedRoles
			}
		}
	}
	return nil
}
