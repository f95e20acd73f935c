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
	countWord    = regexp.MustCompile(`^(?:[x×](\d+)|(\d+)[x×])$`)
	// ruleText matches the message of a Suricata or Snort rule, which is not about this packet.
	ruleText = regexp.MustCompile(`\[\*\*\].*\[\*\*\]|\[Classification:[^\]]*\]`)
	// otherPacket matches what a router adds about the packet after its translation, or about the
	// one within an ICMP error.
	otherPacket = regexp.MustCompile(`(?:, NAT |Original IP payload:).*`)
	// syslogTag matches the program's name that follows the host in a line of syslog.
	syslogTag = regexp.MustCompile(`^ +(?:: )?[%A-Za-z][\w./()-]*(?:\[\d+\])?: `)
	// ciscoTranslation matches a line in which Cisco's ASA gives both names of one host.
	ciscoTranslation = regexp.MustCompile(`\b(?:Built|Teardown) (?:dynamic|static) (?:\w+ )?translation from `)
	// ciscoICMP matches the foreign, the global and the local address in a line of Cisco's ASA.
	ciscoICMP = regexp.MustCompile(`(Built inbound|Built outbound|Teardown) ICMP connection for ` +
		`faddr ([^\s/]+)/\d+(?: ?\([^)]*\))? gaddr ([^\s/]+)/\d+ laddr ([^\s/]+)/\d+`)
	// accessLog matches the start of a web server's line, where the client comes first.
	accessLog = regexp.MustCompile(`(?:^|[ :])(\x00+) [^\s\x00]+ \S+ \[\x00+\]? "`)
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

// These words give a role to the address after them, though not for certain.
const (
	weakSourceWords = "by de desde depuis von от с"
	weakTargetWords = "on at against towards toward onto into attacks attacking attacked targeting targeted scanning " +
		"scanned hit hitting vers contre sur hacia contra nach auf gegen на к"
	// between holds the words that may stand between a role and its address.
	between = "the our your their a an its host hosts server servers address addresses ip ips system machine " +
		"following is was are invalid authenticating user root tcp udp"
	listWords = "and or et y und и"
	// harmless holds the words that a typed row may have.
	harmless = "observed seen from to at on port ports ip and"
)

// readNames gives addresses and numbers the meaning of the words before them.
func (r *lineRecord) readNames(d *document) {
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
		case f == sourceField || f == targetField:
			t.role = f
			r.use(last-n+1, last+1)
		case word.kind == wordToken && hasWord(weakSourceWords, word.text):
			t.role, t.weak = sourceField, true
		case word.kind == wordToken && hasWord(weakTargetWords, word.text):
			t.role, t.weak = targetField, true
		}
		// "attacking B" names a target, although the header "Attacking IP" names a source.
		if word.text == "attacking" && last == i-1 {
			t.role, t.weak = targetField, true
		}
		if next := r.at(i + 1); t.role == otherField && next.nested && next.kind == wordToken &&
			hasPrefixFold(r.words[next.from:], next.text+")") {
			if f := d.fieldNamed(next.text); (f == sourceField || f == targetField) && !hasWord("from to", next.text) {
				t.role, next.kind = f, usedToken // as in "198.51.100.77 (attacker)"
			}
		}
	}
}

// nameBefore returns the meaning of the longest name that ends with the token at last, and the
// number of its words.
func (r *lineRecord) nameBefore(d *document, last int) (f field, words int) {
	name := ""
	for n := 1; n <= 3 && r.at(last-n+1).kind == wordToken; n++ {
		name = strings.TrimSpace(r.at(last-n+1).text + " " + name)
		if longer := d.fieldNamed(name); longer != otherField && !(longer.isAddress() && f.isPort()) {
			f, words = longer, n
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
		before.port = port
	case f == portField && isPort && before.kind == wordToken && hasWord(weakTargetWords, before.text) && r.targetPort == 0:
		r.targetPort = port
	case f.isPort() && isPort && !r.has(f), (f == countField || f == protocolField) && !r.has(f):
		if used, _ := r.set(f, t.text, nil); !used {
			return
		}
	default:
		return
	}
	r.use(i-n, i+1)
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
				r.twoWay = r.twoWay || r.tokens[j].role != otherField && r.tokens[j].role != role && !r.tokens[j].weak
				r.tokens[j].role, r.tokens[j].weak = role, false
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
			t.role, t.weak, i = from.role, from.weak, j
		}
	}
}

func (r *lineRecord) wordsBetween(from, to int) string { return strings.TrimSpace(r.words[from:to]) }

const (
	countUnits = "times hits events attempts connections requests flows"
	otherUnits = "bytes byte packets packet pkts pps bps kb mb gb kbps mbps gbps ms s sec seconds minutes hours"
)

// readNumbers reads ports and counts that have no name.
func (r *lineRecord) readNumbers() {
	var bare []*token
	hasArrow := r.hasArrow()
	for i := range r.tokens {
		t, before, after := &r.tokens[i], r.at(i-1), r.at(i+1)
		port, isPort := Port(t.text)
		isPort = isPort && t.kind == numberToken && !strings.Contains(t.text, ".")
		switch m := countWord.FindStringSubmatch(t.text); {
		case m != nil && r.count == 0 && (before.kind != wordToken || isProtocol(before.text)) && r.standsAlone(i):
			r.count, _ = parseWholeNumber(m[1]+m[2], 53)
		case t.kind != numberToken, hasWord(otherUnits, after.text):
			continue
		case r.count == 0 && r.readCount(i):
		case isPort && before.kind == addressToken && r.at(i-2).kind == addressToken && r.at(i-2).port|before.port == 0 &&
			after.kind == numberToken && !hasArrow:
			// Firewalls that write columns without a header put both ports after both addresses.
			second, ok := Port(after.text)
			if !ok {
				continue
			}
			r.at(i-2).port, before.port, after.kind = port, second, usedToken
			r.guessed |= GuessedPort
		case before.kind == addressToken && !r.isJoined(t, after) &&
			(r.port|r.sourcePort != 0 && r.targetPort != 0 || strings.HasPrefix(r.words[t.from+len(t.text):], ": ") &&
				r.wordsBetween(before.mention.to, t.from) == ":"):
			continue // Both ports have names, or this is a code, as in sshd's "from HOST: 11: Bye".
		case isPort && before.kind == addressToken && before.port == 0:
			if before.port = port; !r.isJoined(t, after) {
				bare = append(bare, t)
			}
		case isPort && r.targetPort == 0 && (r.isJoined(t, after) && isProtocol(after.text) ||
			r.isJoined(before, t) && isProtocol(before.text)):
			r.port = cmp.Or(r.port, port)
		default:
			continue
		}
		t.kind = usedToken
	}
	if len(bare) == 1 {
		r.guessed |= GuessedPort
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
	if !hasWord(countUnits, r.at(unit).text) {
		return false
	}
	n, ok := parseWholeNumber(digits, 53)
	if !ok {
		return false
	}
	r.count = n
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

// readProtocol takes the protocol that is nearest to the first address with a role.
func (r *lineRecord) readProtocol() {
	first := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken && t.role != otherField })
	named, distance := r.protocol != "", len(r.tokens)+1
	for i := range r.tokens {
		if t := &r.tokens[i]; t.kind == wordToken && isProtocol(t.text) && !r.isName(i) {
			if t.kind = usedToken; !named && max(i-first, first-i) < distance {
				r.protocol, distance = Protocol(t.text), max(i-first, first-i)
			}
		}
	}
}

var (
	windowsLog  = regexp.MustCompile(`\x00 (?:ALLOW|DROP) \w+ \x00+ \x00+ `)
	ciscoBuilt  = regexp.MustCompile(`(?i)\b(built inbound|built outbound|teardown) \w+ connection \d+ for `)
	ciscoCount  = regexp.MustCompile(`%\w+-\d-\w*ACCESSLOG.*, (\d+) packets?\b`)
	tcpdumpFlag = regexp.MustCompile(`\x00:? Flags(?: \[|\.)`)
)

// readKnownLogs knows the few logs in which the general rules find no roles, or the wrong ones.
func (r *lineRecord) readKnownLogs(line string) {
	var ends []*token
	for i, t := range r.tokens {
		if t.kind == addressToken && !t.nested {
			ends = append(ends, &r.tokens[i])
		}
	}
	setRoles := func(after int, roles ...field) {
		for _, t := range ends {
			if t.from >= after && len(roles) > 0 {
				t.role, t.weak, roles = roles[0], false, roles[1:]
			}
		}
	}
	if m := windowsLog.FindStringIndex(r.words); m != nil {
		setRoles(m[0], sourceField, targetField)
		r.guessed &^= GuessedPort
	} else if m := accessLog.FindStringSubmatchIndex(r.words); m != nil {
		for i := range r.tokens { // The client has written the rest.
			r.tokens[i].role, r.tokens[i].nested = otherField, true
		}
		setRoles(m[2], sourceField)
	} else if m := ciscoBuilt.FindStringSubmatchIndex(r.words); m != nil {
		// Cisco's ASA writes "for OUTSIDE to INSIDE", whichever end began the connection.
		switch strings.ToLower(line[m[2]:m[3]]) {
		case "built inbound":
			setRoles(m[1], sourceField, targetField)
		case "built outbound":
			setRoles(m[1], targetField, sourceField)
		default:
			setRoles(m[1], otherField, otherField)
			for _, t := range ends {
				t.glued, t.nested = false, t.from < m[1]
			}
		}
	} else if tcpdumpFlag.MatchString(r.words) {
		r.protocol = cmp.Or(r.protocol, "TCP")
	} else if m := ciscoCount.FindStringSubmatch(r.words); m != nil {
		r.count, _ = parseWholeNumber(m[1], 53)
	}
}

// readSyslogHost keeps the machine that wrote a line of syslog from becoming its source. It is the
// target if the line names only one other host, and not as the target.
func (r *lineRecord) readSyslogHost() {
	i := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken })
	host := r.at(i)
	if i < 0 || r.at(i-1).kind != stampToken || host.role != otherField || host.port != 0 ||
		!syslogTag.MatchString(r.words[host.mention.to:]) {
		return
	}
	var others []*token
	for j := i + 1; j < len(r.tokens); j++ {
		t := &r.tokens[j]
		if t.kind == addressToken && t.address() != "" && (t.role != otherField || !t.nested && !t.glued) {
			others = append(others, t)
		}
	}
	switch {
	case r.has(sourceField) && !r.has(targetField) && len(others) == 0:
	case !r.hasAddress() && len(others) == 1 && others[0].role != targetField:
		others[0].role = sourceField
	default:
		host.kind, r.spare = usedToken, append(r.spare, host.end)
	}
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
