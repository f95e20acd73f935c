// Package assign is the reader's second step. It gives the values in the parts of a text their
// roles, and returns a [Document]: the records, and what the prose says about days and zones.
//
// Roles are certain if they come from a person's mapping (mapping.go), from a known format
// (formats.go, sensors.go), from names that allow one reading (certainty.go), or from the arrows
// and words of a free line (line*.go). Vendors give one name opposite meanings, so any other record
// is unassigned. Its [Question] has the likely roles, or leaves them open; only a person can
// confirm them, because a false row is signed for ever.
//
// If the text says which field is the source, whose a port is or which time is the event's, and the
// row has another, fix it here.
//
// The ends that are proposed for a web request follow its layout (request.go).
//
// An address that a client has only named is neither end (claims.go). A line of an unknown log may
// be about a server that its program has called, so it has a kind to ask about (kind.go).
//
// A single address is the source, unless its name says otherwise. A further one, such as sensor_ip,
// is used only if its name gives it a role. Quoted text, such as a request or a user agent, gives
// no count, protocol or port, because a client can forge it. The port 22,443 may be a list, so it
// is accepted only from Kibana or as a whole cell.
//
// A mapping applies to all rows of one layout, and leaves them out if it has neither source nor
// target. A role that it lacks still comes from a clear name, such as src_port beside src_ip.
//
// A field for the direction must agree with the roles. FortiGate's outgoing and to_server do;
// inbound and outbound are compared with our networks; any other value raises a question. So do
// these records, and the answer does not apply to others of their format:
//   - Caddy or Traefik behind a proxy: the forwarded client is the likely source.
//   - Windows event 4648, a logon to another machine: that machine is the likely target.
//   - Sysmon with Initiated false, unless the ports show the caller: both directions are offered,
//     because old versions call their own machine the source.
//   - n6 in the category dos-victim, and IDEA with a spoofed source: only a target is proposed.
package assign

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// MaxShownRecords is how many of the first records keep their fields, for a desk to show them.
const MaxShownRecords = 200

// reader makes a document of the parts of a text.
type reader struct {
	*Document
	splitter *split.Splitter
	mappings []*mapping             // of a person
	file     field.ShadowserverFile // what the name of the text's file says

	forwarded correction.Forwarded // a person's choice for a pasted text, or ""
	proxies   addressSet           // what has forwarded the sources of its records

	line         int
	offset       int        // how many lines of a stream come before Lines
	rows         int        // the most that the records can give
	places       int        // see maxPlaces
	heading      field.Kind // the role that a line such as "Targets:" gives to the addresses below it
	hasDirection bool       // the table above has a column for the direction
	wrapped      bool       // the line is the value of a field
	form         form
	filled       *filling // the latest call of fill; only a stream needs it
}

// Read returns the records of a text, with the roles that are certain. room is the most rows that
// they may give.
func Read(text *split.Text, room int) (*Document, *values.Problem) {
	d, wrong := newReader(text)
	if wrong != nil {
		return nil, wrong
	}
	for p := range d.splitter.Parts(text.Lines) {
		d.line = p.Line
		wrong := d.read(p)
		if p.Last == len(text.Lines) {
			d.endForm()
		}
		if wrong = cmp.Or(d.form.wrong, wrong); wrong == nil && d.rows > room {
			wrong = values.NewProblem(values.TooManyRows, text.Lines[p.Line-1])
		}
		if wrong != nil {
			wrong.Line = p.Line
			return nil, wrong
		}
	}
	d.skipProxies()
	return d.Document, nil
}

func newReader(text *split.Text) (*reader, *values.Problem) {
	d := &reader{file: field.ShadowserverFileNamed(text.File), Document: &Document{Remarks: text.Remarks,
		Lines: text.Lines, Links: text.Links,
		Names: field.Names{}, Asides: map[int]bool{}, Matched: map[string]bool{}}}
	d.splitter = &split.Splitter{Names: d.Names}
	d.forwarded, d.proxies = text.Forwarded, addressSet{}
	for _, m := range text.Mappings {
		if wrong := d.readMapping(m.Text); wrong != nil {
			wrong.Line = m.Line
			return nil, wrong
		}
	}
	return d, nil
}

// textOf returns the line with a number, or "" if a stream has left it behind.
func (d *reader) textOf(line int) string {
	if line <= d.offset {
		return ""
	}
	return d.Lines[line-d.offset-1]
}

// read adds what one part states.
func (d *reader) read(p split.Part) *values.Problem {
	if d.Marks.Add(p.Marks); p.Problem != nil {
		return p.Problem
	}
	if p.Leading.Number != 0 {
		defer d.applyLeading(p.Leading, len(d.Records))
	}
	switch p.Shape {
	case split.Rule:
		d.readRule(p)
	case split.Aside, split.MailHeader:
		d.readAside(p)
	case split.Correction:
		d.Corrected = true
		return d.Corrections.Read(p.Text)
	case split.UndatedNote:
		d.Undated = append(d.Undated, p.Text)
	case split.Copied:
		d.Omitted += p.Traffic.Omitted
		for _, row := range p.Traffic.Rows {
			d.add(&Record{Exact: &row}, p.Text)
		}
	case split.Header:
		d.readHead(p.Head)
	case split.Row:
		wrong := d.readFields(p.Records[0])
		if wrong != nil && p.MayBeProse && !strings.ContainsAny(wrong.Text, "0123456789") {
			return d.read(d.splitter.OutsideTable(p)) // a greeting, or a row of totals
		}
		return wrong
	case split.Tree:
		return d.readList(p.Records, p.Text)
	case split.Line, split.Prose:
		return d.readLoose(p)
	}
	return nil
}

// applyLeading gives the number before a line to its records, which begin at an index.
func (d *reader) applyLeading(l split.Leading, from int) {
	for _, r := range d.Records[from:] {
		if r.Line == d.line && r.Exact == nil && l.IsCount {
			r.Count = l.Number * min(max(r.Count, 1), 1<<20) // The product must fit into a row.
		} else if r.Line == d.line {
			r.Leading = l.Number
			values.AddName(&d.Unused, strconv.FormatUint(l.Number, 10))
		}
	}
}

// readRule ends a form that is complete, and with an empty line a list.
func (d *reader) readRule(p split.Part) {
	if r := d.form.record; r != nil && r.HasAddress() && r.First.HasClock {
		d.endForm()
	}
	if n := len(d.Records); n > 0 && d.Records[n-1].Line == p.Line-1 && p.Text == "" {
		d.heading = field.Other
	}
}

// readHead begins a table or a list.
func (d *reader) readHead(h *split.Head) {
	d.endForm()
	if len(h.Names) == 1 {
		d.heading, d.hasDirection = h.Kinds[0], false
		return
	}
	d.heading, d.hasDirection = field.Other, slices.Contains(h.Kinds, field.Direction)
	for i, f := range h.Kinds {
		if z, _ := values.ZoneOfName(h.Names[i]); z.Text != "" && (f == field.First || f == field.Last || h.Aligned) {
			d.addZone(z)
		} else if f == field.First {
			d.readZoneInName(h.Names[i])
		}
	}
}

// readLoose reads a line outside a table.
func (d *reader) readLoose(p split.Part) *values.Problem {
	if p.Misfit != "" {
		if r, wrong := parseLine(p.Misfit, d.Names); wrong == nil && len(r.Plain) > 0 && (r.First.HasClock || !r.Wordy) {
			return values.NewProblem(values.Misaligned, p.Misfit) // Only the columns could tell the roles.
		}
	}
	if p.Pair != nil {
		if used, wrong := d.readPair(p.Pair); used || wrong != nil {
			return wrong
		}
	}
	if p.Shape == split.Line {
		return d.readLine(p.Text)
	}
	d.readText(p.Text)
	return nil
}

func (d *reader) add(r *Record, text string) {
	d.endForm()
	r.Line, r.Text = cmp.Or(r.Line, d.line), text
	d.keep(r)
}

// repeated matches what rsyslog puts between the program's name and a message that came again.
var repeated = lazy.Regexp(`^message repeated (\d{1,9}) times: \[`)

func (d *reader) keep(r *Record) {
	if !d.applyForwarded(r) {
		d.Skip(r.Line)
		return
	}
	header, message, _ := strings.Cut(r.Text, ": ")
	if m := repeated().FindStringSubmatch(message); m != nil && r.Count == 0 && split.IsHeader(header) {
		r.Count = uint64(values.Number(m[1]))
	}
	own := cmp.Or(r.ownText, r.Text)
	r.Packet.ReadText(own)
	r.Way |= field.WaysInText(own)
	d.Expect(slices.Concat(r.Sources, r.Targets)...)
	d.NoteUnused(r.spare...)
	if len(d.Records) >= MaxShownRecords && !r.Unassigned {
		r.fields = nil // Nobody will see them, and they take more memory than the rest.
	}
	d.Records, d.rows = append(d.Records, r), d.rows+max(1, len(r.Sources), len(r.Targets), len(r.Plain))
}
