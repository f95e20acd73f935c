package reading

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file tells records from what surrounds them: sentences, the headers of a mail, the answer of
// a registry, and a terminal's commands. The addresses in those are listed, and stop nothing.

var (
	// typedCommand matches a shell's prompt, or the call of a program that filters traffic.
	typedCommand = lazy.Regexp(`^(?:(?:\[\S+@\S+ \S+\]|\S+@\S+)[$#] |\$ |(?:sudo )?(?:nfdump|tcpdump|tshark|z?grep) -)`)
	// totalsHeader matches the header of a table in which nfdump sums by anything but an address.
	totalsHeader = lazy.Regexp(`^(?:flows,bytes,packets\b|Date first seen .* (?:Port|Protocol|AS|Tos|If) +Flows\(%\))`)

	// traceHeader matches the headers that mail servers add, which they fold over several lines.
	traceHeader = lazy.Regexp(`(?i)^(?:received(?:-spf)?|authentication-results(?:-original)?|dkim-signature|(?:x|arc)-[\w-]+):(?: |$)`)
	mailHeader  = lazy.Regexp(`(?i)^(?:(?:from|to|cc|reply-to|return-path|delivered-to|de|von): .*@|` +
		`(?:subject|objet|asunto|betreff|тема|message-id|sent): )`)
	quoteOpener = lazy.Regexp(`(?i)\b(?:wrote|a écrit|escribió) ?:$`)

	// addressRange matches the line in which any registry names a block of addresses.
	addressRange = lazy.Regexp(`^[\pL\d .\[\]-]{1,32}[:\]]\s+\d+\.\d+\.\d+\.\d+ - \d+\.\d+\.\d+\.(?:255|127|63|191)(?: \(.*\))?$`)
)

// whoisKeys begin the objects of the regional registries, or occur nowhere else.
const whoisKeys = "inetnum inet6num route route6 netrange cidr netname nethandle aut-num as-block organisation irt person role " +
	"mntner nic-hdl nic-hdl-br mnt-by admin-c tech-c abuse-c abuse-mailbox last-modified orgname orgid custname regdate " +
	"orgabusehandle orgtechhandle orgnochandle ownerid inetrev nserver"

// skipAsides skips what is no record from the line at index i on, and returns how many lines that was.
func (d *document) skipAsides(lines []string, i int) (n int) {
	line, next := strings.TrimSpace(lines[i]), lines[i+1:]
	switch d.inWhois = len(line) <= maxHeader && d.isWhois(lines[i]); {
	case len(line) > maxHeader:
	case d.inWhois, typedCommand().MatchString(line):
		n = 1
	case totalsHeader().MatchString(line):
		for n = 1; n <= len(next) && next[n-1] != "" && len(next[n-1]) <= maxHeader && isDigit(next[n-1][0]); n++ {
			if found, _ := findAddresses(next[n-1]); len(found) > 0 {
				break
			}
		}
	case isMailHeader(lines, i):
		for n = 1; n <= len(next) && traceHeader().MatchString(line) && len(line) <= maxHeader && isFolded(lines[i], next[n-1]); n++ {
			line += " " + strings.TrimSpace(next[n-1])
		}
		d.readTimeOfSending(line)
	}
	for k, text := range lines[i : i+n] {
		d.ReadTitle(strings.TrimSpace(text))
		d.noteUnusedAddresses(text)
		d.Skipped, d.asides[d.line+k] = append(d.Skipped, d.line+k), true
	}
	return n
}

// isFolded reports whether a line goes on with the header in the first.
func isFolded(first, line string) bool {
	indent := func(s string) int { return len(s) - len(strings.TrimLeft(s, " \t")) }
	return indent(line) > indent(first) && strings.TrimSpace(line) != ""
}

// isWhois reports whether a line belongs to the answer of a registry. An object goes on to the next
// empty line, or to a line that states something about the traffic.
func (d *document) isWhois(line string) bool {
	text := strings.TrimSpace(line)
	key, value, named := strings.Cut(text, ":")
	switch key = strings.ToLower(key); {
	case strings.HasPrefix(text, "% "), named && hasWord(whoisKeys, key) && !strings.Contains(value, ">"):
		return true
	case strings.Contains(text, " - ") && addressRange().MatchString(text) && !d.fieldNamed(key).isEnd():
		return true
	case !d.inWhois || !named || isDigit(text[0]) || strings.Contains(key, " "):
		return false
	}
	f := d.fieldNamed(key)
	return f == otherField || f == statusField && !new(Marks).ReadStatus(value) || f.isAddress() && !isWholeAddress(value)
}

// isMailHeader reports whether a line belongs to the head of a mail. "Date:" does so only next to
// such a line, since reports use that word too.
func isMailHeader(lines []string, i int) bool {
	is := func(i int) bool {
		if i < 0 || i >= len(lines) {
			return false
		}
		line := strings.TrimSpace(lines[i])
		return strings.Contains(line, ":") && (mailHeader().MatchString(line) || traceHeader().MatchString(line)) ||
			strings.HasSuffix(line, ":") && quoteOpener().MatchString(line[max(len(line)-16, 0):])
	}
	return is(i) || hasPrefixFold(strings.TrimSpace(lines[i]), "date:") && (is(i-1) || is(i+1))
}

// readTimeOfSending keeps the time in a header, which is not the time of the attack but limits it.
func (d *document) readTimeOfSending(header string) {
	_, rest := findAddresses(header)
	if stamps, _, _ := findStamps(rest); len(stamps) > 0 && stamps[0].year != 0 && !stamps[0].either &&
		!hasPrefixFold(header, "subject") {
		d.sent = stamps[0]
	}
}

// proseWords are common in letters and rare in logs.
const proseWords = "the your our we you has have been please this that was were which its my " +
	"ihr ihre ihrem wir unser unsere unseren der die das wurde nous votre vos notre nos le les nuestro nuestra el los su"

// isProse reports whether a line is a sentence of a letter.
func isProse(line string) bool {
	n := 0
	for word := range strings.FieldsSeq(strings.ToLower(line)) {
		if hasWord(proseWords, word) {
			n++
		}
	}
	if n < 2 {
		return false
	}
	stamps, _, _ := findStamps(line)
	return len(stamps) == 0 || strings.ContainsFunc(line[:stamps[0].from], isLetter) // A log begins with its time.
}

// isSentenceWithoutTime is [record.isSentence] for a line that gave no record.
func isSentenceWithoutTime(line string) bool {
	_, rest := findAddresses(line)
	words := slices.DeleteFunc(strings.Fields(strings.ToLower(rest)), func(word string) bool {
		return !strings.ContainsFunc(word, isLetter) || hasWord(harmless, word) || isProtocol(word)
	})
	return len(words) > 2 && !timeOfDay().MatchString(rest)
}

var timeOfDay = lazy.Regexp(`\d:\d\d`)

// isSentence reports whether a record comes from running text, such as a mail's first paragraph.
func (r *record) isSentence() bool {
	hasPort := func(e end) bool { return e.port != 0 }
	return r.wordy && !r.named && !r.first.hasClock && r.sourcePort == 0 && !slices.ContainsFunc(r.sources, hasPort) &&
		!slices.ContainsFunc(r.plain, hasPort) && len(strings.Fields(r.text)) > len(r.plain)+2
}

// content says what a text has besides prose.
type content struct {
	addresses bool // anything with an address, if only a list
	records   bool // a record with a time or a role
	times     bool // a record with a time
}

func contentOf(records []*record) (has content) {
	for _, r := range records {
		timed := r.first.hasClock || r.exact != nil || r.unassigned && timeOfDay().MatchString(r.text)
		if !r.isSentence() && (r.wordy || !r.prose) {
			has.addresses = true
			has.records = has.records || timed || r.unassigned || len(r.sources)+len(r.targets) > 0
			has.times = has.times || timed && !r.prose
		}
	}
	return has
}

// isAround reports whether a record is only prose around the real ones.
func (has content) isAround(r *record) bool {
	return r.prose && has.times || r.isSentence() && (has.records || has.addresses && len(r.sources)+len(r.targets) == 0)
}

// mayRepeat reports whether a record gives no row if another has its addresses.
func (has content) mayRepeat(r *record) bool {
	ends := slices.Concat(r.sources, r.targets, r.plain)
	return r.isSentence() && (has.addresses || !r.logged && r.day.month == 0) ||
		has.times && r.first.isZero() && r.day.month == 0 && len(ends) == 1 && ends[0].port|r.sourcePort|r.targetPort|r.port == 0
}
