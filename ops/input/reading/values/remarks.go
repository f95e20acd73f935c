package values

import (
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Remarks is what a person should know about a text besides its rows. Each step adds its own.
type Remarks struct {
	Marks
	Fields   []string // the columns for which a row has no place
	Unused   []string // the addresses, times and numbers that are in no row
	Skipped  []int    // the numbers of the lines with text that gave no row
	Attached []string // the parts of a mail that were not read, because they are not text
	// Places has each zone that was given as a place, with the offset that this machine's rules
	// gave it. A state can change its clocks at short notice, so the rules may be out of date.
	Places []string
	// HourTwice has those of the places in which a time may also mean the hour before or after,
	// because the clocks were put back.
	HourTwice []string

	expected map[netip.Addr]bool
}

// After returns the remarks about a text together with those about the texts before it.
func (r Remarks) After(before Remarks) Remarks {
	join := func(first, second []string) []string {
		first = slices.Clone(first)
		for _, name := range second {
			AddName(&first, name)
		}
		return first
	}
	before.Add(r.Marks)
	return Remarks{before.Marks, join(before.Fields, r.Fields), join(before.Unused, r.Unused),
		slices.Concat(before.Skipped, r.Skipped), join(before.Attached, r.Attached), join(before.Places, r.Places),
		join(before.HourTwice, r.HourTwice), r.expected}
}

// NotePlace notes the zone of a time, if that is a place and no fixed offset.
func (r *Remarks) NotePlace(t time.Time) {
	if place := t.Location().String(); strings.Contains(place, "/") && !strings.HasPrefix(place, "Etc/") {
		AddName(&r.Places, place+" "+t.Format("-07:00"))
		if isRepeated(t) {
			AddName(&r.HourTwice, place+" "+t.Format("2006-01-02 15:00 -07:00"))
		}
	}
}

// isRepeated reports whether the clocks of a place show the same at another moment too.
func isRepeated(t time.Time) bool {
	_, offset := t.Zone()
	for _, near := range []time.Duration{-2 * time.Hour, 2 * time.Hour} {
		_, other := t.Add(near).Zone()
		_, then := t.Add(time.Duration(offset-other) * time.Second).Zone()
		if other != offset && then == other {
			return true
		}
	}
	return false
}

// Skip notes a line that gave no row.
func (r *Remarks) Skip(line int) { r.Skipped = append(r.Skipped, line) }

// Expect names the ends of the newest record. A line often repeats its own addresses, which must
// not fill the list of unused ones.
func (r *Remarks) Expect(ends ...End) {
	r.expected = map[netip.Addr]bool{}
	for _, e := range ends {
		r.expected[e.Addr] = true
	}
}

// NoteUnused notes ends that are in no row.
func (r *Remarks) NoteUnused(ends ...End) {
	for _, e := range ends {
		if !r.expected[e.Addr] {
			AddName(&r.Unused, e.Address())
		}
	}
}

// NoteUnusedAddresses notes the addresses in a text, and returns the text without them.
func (r *Remarks) NoteUnusedAddresses(text string) (rest string) {
	found, rest := FindAddresses(text)
	for _, m := range found {
		if m.Broken || m.Slash != "" {
			AddName(&r.Unused, text[m.From:m.To])
		} else {
			r.NoteUnused(m.End)
		}
	}
	return rest
}

// maxNamed limits each list of what was not used. An ellipsis stands for the rest.
const maxNamed = 24

// AddName adds a name to a list of remarks, once.
func AddName(list *[]string, name string) {
	switch name = Shorten(name); {
	case name == "" || len(*list) > maxNamed || slices.Contains(*list, name):
	case len(*list) == maxNamed:
		*list = append(*list, "…")
	default:
		*list = append(*list, name)
	}
}
