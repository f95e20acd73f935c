package assign

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file reads a line outside a table. One without a known format or named fields is a row that
// a person typed, a sentence, or a line of an unknown log. Arrows and words such as "from" give its
// addresses their roles.

const forwardHeads = ">→⇒⟶➔➜↔"

func (d *reader) readLine(line string) *values.Problem {
	if p, n := d.splitter.JSON([]string{line}); n > 0 {
		return d.read(p)
	}
	pairs := split.Pairs(line, d.Names)
	v, format := splitFormat(line)
	// A format's pattern must not match within the value of a field.
	if v != nil && pairs != nil && !strings.HasPrefix(pairs.Around, v.Around) {
		v = nil
	}
	if v == nil { // A format knows where its client's text is.
		if own := d.withoutClaims(line); own != line {
			line, pairs = own, split.Pairs(own, d.Names)
		}
	}
	if pairs != nil && v == nil {
		return d.readFields(pairs)
	} else if d.isOverruled(line) {
		if done, wrong := d.readMapped(d.numbered(line), d.line); done {
			return wrong
		}
	}
	if v != nil {
		return d.readFormatted(v, format)
	}
	r, wrong := parseLine(line, d.Names)
	if len(d.mappings) > 0 && (wrong != nil || r.Wordy || len(r.Plain) > 0 || r.Unassigned) {
		if done, wrong := d.readMapped(d.numbered(line), d.line); done {
			return wrong
		}
	}
	switch {
	case wrong != nil && (split.IsProse(line) || isSentenceWithoutTime(line)):
		wrong.Line, d.Prose.Unreadable = d.line, cmp.Or(d.Prose.Unreadable, wrong)
		d.readText(line)
		return nil
	case wrong != nil:
		return wrong
	case !r.HasAddress():
		d.readText(line)
		return nil
	case r.Wordy:
		d.heading, r.Prose = field.Other, split.IsProse(line)
		if (r.Prose || !r.First.HasClock || values.ContainsFold(line, "zone")) && d.readZoneInWords(r.words) {
			r.Zone = values.Zone{}
		}
	case d.heading.IsAddress() && len(r.Sources)+len(r.Targets) == 0 && !r.TwoWay:
		r.Plain, *r.Ends(d.heading) = nil, r.Plain
	}
	if d.hasDirection && !r.hasArrow() {
		r.Way |= field.Unclear // The line may be a row whose cells could not be told apart.
	}
	isConnection := r.hasArrow() && len(r.Sources)+len(r.Targets)+len(r.Plain) > 1
	if !r.Prose && !isConnection {
		r.Kind = kindOfLine(r.Record, line)
	}
	d.add(r.Record, line)
	d.NoteUnusedAddresses(strings.Join(r.aside, " "))
	for _, text := range r.unusedValues {
		values.AddName(&d.Unused, text)
	}
	if !r.First.HasClock && r.Wordy { // a sentence, which may speak of the rows around it
		d.keepStamps(&r.Facts, d.line)
	} else if r.Wordy && r.First.Month != 0 {
		d.addStamp(LineStamp{Line: d.line, Day: values.Stamp{Date: r.First.Date}, OfRow: true})
	}
	if r.Wordy && values.IsAboutTime(r.words) && r.Zone.Text != "" {
		d.addZone(r.Zone)
	}
	r.doubtWholeDay()
	return nil
}

var (
	numberAfterDay  = lazy.Regexp(`^[ ,T@]+(?:(?:at|um|à|a las) )?(\d[\w.]*)`)
	numberBeforeDay = lazy.Regexp(`\b\d+[.\pL][\w.]*\b[ ,]+(?:on )?$`)
	halfOfDay       = lazy.Regexp(`(?i)^ ?(?:[ap]\.?m\b\.?|h\b|uhr\b)`)
)

// doubtWholeDay marks a day without a time as unread if a number beside it was of no use. That may
// be its time, in a zone that makes it another day. So the zone that follows stays with the day.
func (r *lineRecord) doubtWholeDay() {
	if r.First.HasClock || r.Day.Month == 0 || len(r.stamps) != 1 {
		return
	}
	before, after := r.words[:r.stamps[0].From], r.words[r.stamps[0].To:]
	text := numberBeforeDay().FindString(before) + r.Day.Text
	if m := numberAfterDay().FindStringSubmatch(after); m != nil && (r.Count == 0 || m[1] != strconv.FormatUint(r.Count, 10)) {
		text += m[0]
		after = halfOfDay().ReplaceAllString(after[len(m[0]):], "")
	}
	// Two letters are more often a country, and a dash may begin the next part of the line.
	if z := values.ZoneAtStart(strings.TrimLeft(after, " (")); len(z.Text) > len("PT") && z.Text[0] != '-' {
		r.Zone = cmp.Or(r.Zone, z)
	}
	if text != r.Day.Text {
		r.Day = values.Date{Text: text, Unread: true}
	}
}

// lineRecord is a record while its line is read.
type lineRecord struct {
	*Record
	names  field.Names
	tokens []token
	stamps []values.Stamp
	beyond token    // see at
	words  string   // the line without its addresses and times
	aside  []string // the parts that are not about the row itself

	unusedValues []string
	// doubtful is set if a number or a time was read in a way that only a typed row allows.
	doubtful bool
}

// parseLine reads a line by its arrows and its words.
func parseLine(line string, names field.Names) (*lineRecord, *values.Problem) {
	r, whole := &lineRecord{Record: new(Record), names: names}, line
	line, wrong := values.WithWholePorts(values.WithWholeCounts(r.withoutQuotations(line)))
	if wrong != nil {
		return nil, wrong
	}
	found, rest := values.FindAddresses(line)
	values.SettleSlashes(found)
	stamps, rest, wrong := values.FindStamps(rest)
	if wrong != nil {
		return nil, wrong
	}
	if r.words = rest; len(found) == 1 {
		found = r.withNamedEnd(found[0])
	}
	r.stamps = stamps
	r.tokenize(found, stamps)
	if len(stamps) == 0 {
		stamps = r.takeUnixTimes()
	}
	r.unusedValues = append(r.unusedValues, r.AddStamps(line, stamps)...)
	r.doubtful = r.doubtful || slices.ContainsFunc(stamps, func(s values.Stamp) bool { return s != r.Last && !s.Agrees(r.Start()) })
	r.readSyslogHost(line)
	r.readNames()
	r.readArrows()
	r.readCollectorsPrefix(line)
	r.readNumbers()
	r.readProtocol()
	r.Zone = cmp.Or(r.Zone, values.ZoneOfLine(rest, r.First.HasClock))
	wrong = r.collect(line)
	if day := r.First.Text; r.Logged && r.First.Order == values.DayFirst && len(day) == len("26/01/31") && day[5] == '/' {
		r.First.Date = values.Date{Text: day, Unread: true} // Some programs put the year first.
	}
	r.Unassigned = !r.isOnlyReading(whole)
	return r, wrong
}

// isOnlyReading reports whether a line of an unknown log leaves no doubt: it has one address, or
// says of each what it is. The judge decides about typed rows and sentences.
func (r *lineRecord) isOnlyReading(line string) bool {
	if len(r.Plain) > 0 && values.ContainsFold(line, "</", `":`) {
		return false // A piece of XML or JSON may have any address.
	} else if !r.Logged {
		return r.Wordy || len(r.Plain) < 2 || len(r.unusedValues) == 0
	}
	isList := strings.Contains(r.words, "\x00, \x00") || strings.Contains(r.words, "\x00 and \x00")
	return !r.doubtful && r.Guessed&values.GuessedPort == 0 && len(r.spare) == 0 &&
		(len(r.Plain) == 0 || len(r.Plain)+len(r.Sources)+len(r.Targets) == 1 && split.Cells(line) == nil) &&
		(isList || len(r.Sources) < 2 && len(r.Targets) < 2)
}

// readSyslogHost keeps the machine that wrote a line of syslog out of its row, and an agent
// that names the file which it watches, as in "203.0.113.60->/var/log/secure".
func (r *lineRecord) readSyslogHost(line string) {
	i := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken })
	if i < 0 {
		return
	}
	host := r.at(i)
	if after := r.words[host.To:]; host.Port == 0 && (r.at(i-1).kind == stampToken && syslogTag().MatchString(after) ||
		strings.HasPrefix(after, "->/")) {
		host.kind = usedToken
		r.setAside(line[host.Mention.From:host.Mention.To])
	}
}

// readCollectorsPrefix keeps an address out of the row if it stands before both ends of an arrow.
// A collector of logs writes the device's address there, in a layout of its own.
func (r *lineRecord) readCollectorsPrefix(line string) {
	has := func(role field.Kind) bool {
		return slices.ContainsFunc(r.tokens, func(t token) bool { return t.kind == addressToken && t.role == role })
	}
	i := slices.IndexFunc(r.tokens, func(t token) bool { return t.kind == addressToken })
	host := r.at(i)
	isBeforeWords := r.at(i+1).kind == wordToken || r.at(i+1).kind == stampToken
	if i >= 0 && host.role == field.Other && host.Port == 0 && isBeforeWords && r.First.HasClock && r.hasArrow() &&
		has(field.Source) && has(field.Target) {
		host.kind = usedToken
		r.setAside(line[host.Mention.From:host.Mention.To])
	}
}

// takeUnixTimes returns the numbers that are seconds since 1970. After a word, such a number is
// more likely what that word names.
func (r *lineRecord) takeUnixTimes() (stamps []values.Stamp) {
	for i := range r.tokens {
		t, before := &r.tokens[i], r.at(i-1)
		if s, ok := values.UnixStamp(t.text); ok && (before.kind != wordToken || values.IsProtocol(before.text) ||
			values.HasWord("at time ts timestamp", before.text)) {
			s.From, s.To, t.kind = t.from, t.from+len(t.text), stampToken
			stamps, r.doubtful = append(stamps, s), r.doubtful || !values.HasWord("at time ts timestamp", before.text)
		}
	}
	return stamps
}

// collect sorts the addresses into the record, and notes what was of no use.
func (r *lineRecord) collect(line string) *values.Problem {
	var addresses []token
	var numbers []string
	for i, t := range r.tokens {
		switch t.kind {
		case addressToken:
			addresses = append(addresses, t)
		case wordToken:
			if values.HasWord("port ports tcp udp", r.at(i-1).text) && values.IsDigit(t.text[0]) { // a range
				r.unusedValues = append(r.unusedValues, t.text)
			}
			r.Wordy = r.Wordy || !values.HasWord(harmless, t.text)
		case numberToken:
			if strings.Contains(t.text, ".") && values.Mistyped().MatchString(t.text) && (r.at(i-1).kind == arrowToken || r.at(i+1).kind == arrowToken ||
				values.HasWord("from to", r.at(i-1).text)) {
				return values.NewProblem(values.Unreadable, t.text)
			}
			if n := len(addresses); values.HasWord("tcp udp", r.at(i-1).text) && n > 0 && addresses[n-1].Port == 0 { // perhaps its port
				r.unusedValues = append(r.unusedValues, t.text)
			} else if r.at(i-1).kind != wordToken && i > 0 {
				numbers = append(numbers, t.text)
			}
		}
	}
	if !r.Wordy {
		if i := slices.IndexFunc(numbers, values.Mistyped().MatchString); i >= 0 {
			return values.NewProblem(values.Unreadable, numbers[i])
		}
		r.unusedValues = append(r.unusedValues, numbers...)
	}
	r.Logged = r.Wordy && (r.First.HasClock || r.doubtful || strings.ContainsAny(r.words, "0123456789=|") ||
		slices.ContainsFunc(addresses, func(t token) bool { return t.Port != 0 }))
	// Logs repeat an address, as in "host [address]". Its mention with a role, or a port, counts.
	rank := func(t token) int { return 2*min(int(t.role), 1) + min(int(t.Port), 1) }
	best := map[netip.Addr]int{}
	for _, t := range addresses {
		best[t.Addr] = max(best[t.Addr], rank(t))
	}
	inOpen := slices.ContainsFunc(addresses, func(t token) bool { return t.role != field.Other || !t.nested && !t.Glued })
	for _, t := range addresses {
		text, isRepeated := line[t.Mention.From:t.Mention.To], rank(t) < best[t.Addr]
		if t.portInDoubt && r.Wordy && r.Port|r.TargetPort == 0 {
			r.Port, t.Port = t.Port, 0
		}
		switch {
		case t.Broken && (!r.Wordy || t.role != field.Other && !t.IsNetwork() || len(addresses) == 1 && r.First.HasClock):
			return values.NewProblem(values.Unreadable, text)
		case t.Broken, t.role == field.Other && inOpen && strings.HasSuffix(line[:t.Mention.From], "://"):
			r.unusedValues = append(r.unusedValues, text)
		case t.role == field.Other && (t.Addr.IsUnspecified() || r.Wordy && isRepeated):
		case t.role == field.Other && (t.nested || t.Glued) && inOpen:
			r.spare = append(r.spare, t.End)
		case t.role == field.Other || r.TwoWay:
			r.Plain = append(r.Plain, t.End)
		default:
			*r.Ends(t.role) = append(*r.Ends(t.role), t.End)
		}
	}
	r.Sources, r.Targets, r.Plain = slices.Compact(r.Sources), slices.Compact(r.Targets), slices.Compact(r.Plain)
	return nil
}

// isSentenceWithoutTime reports whether a line that gave no record is running text.
func isSentenceWithoutTime(line string) bool {
	_, rest := values.FindAddresses(line)
	words := slices.DeleteFunc(strings.Fields(strings.ToLower(rest)), func(word string) bool {
		return !strings.ContainsFunc(word, values.IsLetter) || values.HasWord(harmless, word) || values.IsProtocol(word)
	})
	return len(words) > 2 && !values.TimeOfDay().MatchString(rest)
}
