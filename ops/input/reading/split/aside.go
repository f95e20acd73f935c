package split

import (
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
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

// aside returns the part at index i and how many lines it has, if that is no record. Otherwise n
// is 0.
func (s *Splitter) aside(lines []string, i int) (p Part, n int) {
	line, next := strings.TrimSpace(lines[i]), lines[i+1:]
	p.Shape = Aside
	switch s.inWhois = len(line) <= maxHeader && s.isWhois(lines[i]); {
	case len(line) > maxHeader:
	case s.inWhois, typedCommand().MatchString(line):
		n = 1
	case totalsHeader().MatchString(line):
		for n = 1; n <= len(next) && next[n-1] != "" && len(next[n-1]) <= maxHeader && values.IsDigit(next[n-1][0]); n++ {
			if found, _ := values.FindAddresses(next[n-1]); len(found) > 0 {
				break
			}
		}
	case isMailHeader(lines, i):
		for n = 1; n <= len(next) && traceHeader().MatchString(line) && len(line) <= maxHeader && isFolded(lines[i], next[n-1]); n++ {
			line += " " + strings.TrimSpace(next[n-1])
		}
		p.Shape, p.Text = MailHeader, line
	}
	for _, text := range lines[i : i+n] {
		p.Marks.ReadTitle(strings.TrimSpace(text))
	}
	return p, n
}

// isFolded reports whether a line goes on with the header in the first.
func isFolded(first, line string) bool {
	indent := func(s string) int { return len(s) - len(strings.TrimLeft(s, " \t")) }
	return indent(line) > indent(first) && strings.TrimSpace(line) != ""
}

// isWhois reports whether a line belongs to the answer of a registry. An object goes on to the next
// empty line, or to a line that states something about the traffic.
func (s *Splitter) isWhois(line string) bool {
	text := strings.TrimSpace(line)
	key, value, named := strings.Cut(text, ":")
	switch key = strings.ToLower(key); {
	case strings.HasPrefix(text, "% "), named && values.HasWord(whoisKeys, key) && !strings.Contains(value, ">"):
		return true
	case strings.Contains(text, " - ") && addressRange().MatchString(text) && !s.Names.Kind(key).IsEnd():
		return true
	case !s.inWhois || !named || values.IsDigit(text[0]) || strings.Contains(key, " "):
		return false
	}
	f := s.Names.Kind(key)
	return f == field.Other || f == field.Status && !new(values.Marks).ReadStatus(value) || f.IsAddress() && !isWholeAddress(value)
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
	return is(i) || values.HasPrefixFold(strings.TrimSpace(lines[i]), "date:") && (is(i-1) || is(i+1))
}

// receivedFrom matches the part of a header Received that names the machine which sent the mail.
var receivedFrom = lazy.Regexp(`(?i)^(?:x-)?(received: from .*?)(?: by |;|$)`)

// ReceivedFrom returns the start of a header Received, up to the name of the receiver. It returns
// "" for any other header.
func ReceivedFrom(header string) string {
	if m := receivedFrom().FindStringSubmatch(header); m != nil {
		return m[1]
	}
	return ""
}

// IsOnlyInMails reports whether a header shows that a mail follows. A web request also has headers
// that begin with "X-", and decoding puts that before most names.
func IsOnlyInMails(header string) bool {
	return ReceivedFrom(header) != "" || mailHeader().MatchString(strings.TrimPrefix(header, "X-"))
}

// proseWords are common in letters and rare in logs.
const proseWords = "the your our we you has have been please this that was were which its my " +
	"ihr ihre ihrem wir unser unsere unseren der die das wurde nous votre vos notre nos le les nuestro nuestra el los su"

// IsProse reports whether a line is a sentence of a letter.
func IsProse(line string) bool {
	n := 0
	for word := range strings.FieldsSeq(strings.ToLower(line)) {
		if values.HasWord(proseWords, word) {
			n++
		}
	}
	if n < 2 {
		return false
	}
	stamps, _, _ := values.FindStamps(line)
	return len(stamps) == 0 || strings.ContainsFunc(line[:stamps[0].From], values.IsLetter) // A log begins with its time.
}
