package assign

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// readText keeps what a line without a row says about the rows.
func (d *reader) readText(line string) {
	d.heading = field.Other
	d.Skip(d.line)
	d.Prose.Way |= field.WaysInText(line)
	text := d.NoteUnusedAddresses(line)
	if strings.Contains(text, "/") && strings.Contains(text, ".") {
		text = link().ReplaceAllString(text, " ")
	}
	stamps, rest, _ := values.FindStamps(text) // A sentence may hold anything.
	if len(stamps) == 0 && d.Prose.UnreadDate == "" {
		d.Prose.UnreadDate = values.UnreadDayIn(rest)
	}
	if len(stamps) == 0 && (values.IsAboutTime(rest) || values.ContainsFold(rest, "log", "year")) {
		for _, year := range values.Years(rest) {
			values.AddName(&d.Prose.UnreadYears, year)
		}
	}
	if !d.readZoneInWords(rest) {
		if z := values.ZoneInText(rest); z.Text != "" {
			d.addZone(z)
		}
	}
	var r field.Facts
	r.AddStamps(text, stamps)
	d.keepStamps(&r, d.line)
}

var link = lazy.Regexp(`(?:://|\.\pL+/)\S*`)

func (d *reader) keepStamps(r *field.Facts, line int) {
	if !r.First.IsZero() || r.Day.Month != 0 {
		d.addStamp(LineStamp{Line: line, First: r.First, Last: r.Last, Day: values.Stamp{Date: cmp.Or(r.First.Date, r.Day)}})
	}
}

func (d *reader) addZone(z values.Zone) { d.Prose.Zones = append(d.Prose.Zones, LineZone{d.line, z}) }

func (d *reader) addStamp(s LineStamp) {
	if n := len(d.Prose.Stamps); n > 0 && s.First.HasClock && s.Last.IsZero() {
		// The end of a period may stand two lines below its start.
		start := &d.Prose.Stamps[n-1]
		if start.First.HasClock && start.Last.IsZero() && start.Line == s.Line-2 && field.JoinsPeriod(d.textOf(start.Line+1)) {
			start.Last = s.First
			return
		}
	}
	name, _, isValue := strings.Cut(d.textOf(s.Line), ": ")
	s.OfOther = isValue && s.Day.Year != 0 && strings.Count(name, " ") <= 2 && field.Named(name) != field.First
	d.Prose.Stamps = append(d.Prose.Stamps, s)
}

// readAside lists the addresses in lines that can hold no record.
func (d *reader) readAside(p split.Part) {
	if p.Shape == split.MailHeader {
		d.readTimeOfSending(p.Text)
		d.readSenders(p)
	}
	for line := p.Line; line <= p.Last; line++ {
		d.NoteUnusedAddresses(d.textOf(line))
		d.Asides[line] = true
		if p.Shape != split.MailHeader { // Nobody expects a row of those.
			d.Skip(line)
		}
	}
}

// readTimeOfSending keeps the time in a header, which is not the time of the attack but limits it.
func (d *reader) readTimeOfSending(header string) {
	_, rest := values.FindAddresses(header)
	if stamps, _, _ := values.FindStamps(rest); len(stamps) > 0 && stamps[0].Year != 0 && !stamps[0].Either &&
		!values.HasPrefixFold(header, "subject") {
		d.Prose.Sent = stamps[0]
	}
}

// maxSenders limits the questions about the headers of one text. The first are the receiver's own,
// so an attacker cannot push them out.
const maxSenders = 16

// readSenders notes where a mail begins, and the addresses in a header Received.
func (d *reader) readSenders(header split.Part) {
	if !split.IsOnlyInMails(header.Text) {
		return
	}
	d.Mail.Line = cmp.Or(d.Mail.Line, header.Line)
	from := split.ReceivedFrom(header.Text)
	found, _ := values.FindAddresses(from)
	for _, m := range found {
		isKnown := slices.ContainsFunc(d.Mail.Senders, func(r *Record) bool { return r.Sources[0].Addr == m.Addr })
		if m.Broken || !ipaddr.IsPublic(m.Addr) || isKnown || len(d.Mail.Senders) == maxSenders {
			continue
		}
		r := &Record{Line: header.Line, Text: from}
		r.Sources = []values.End{m.End}
		if i := strings.LastIndexByte(header.Text, ';'); i >= 0 {
			stamps, _, _ := values.FindStamps(header.Text[i:])
			r.AddStamps(header.Text[i:], stamps)
		}
		d.Mail.Senders = append(d.Mail.Senders, r)
	}
}
