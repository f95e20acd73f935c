package assign

import (
	"net/netip"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// Document is what a text states: its records, and what the prose says about them.
type Document struct {
	values.Remarks
	Records     []*Record
	Prose       Prose
	Corrections correction.Set
	Corrected   bool     // the text has a correction
	Omitted     uint64   // rows that a copied statement only counts
	Undated     []string // that statement's notes on rows without a time

	Assigned *Record         // the newest record that a person's mapping has read
	Matched  map[string]bool // for each field in a mapping without a layout, whether a record has it

	Mail Mail

	Lines  []string
	Links  []string     // as in split.Text
	Asides map[int]bool // the numbers of the lines that can hold no record, such as a mail's head
	Names  field.Names  // the words that were taken for names of fields

	isStream bool // its fields are numbered as in log.go
}

// Mail is what the headers of a mail say.
type Mail struct {
	Line int // of its first header, or 0 if the text has no mail
	// Senders has a record for each public address from which a server says that it got the mail.
	Senders []*Record
}

// Prose is what the text around the records says about their zone, their day or their time.
type Prose struct {
	Zones       []LineZone
	Stamps      []LineStamp
	UnreadDate  string          // what may be the day of the records, and was not understood
	UnreadYears []string        // the same for their year
	UnreadZone  string          // and for their zone
	Unreadable  *values.Problem // the first sentence that cannot be read; it matters only without records
	Way         field.Way       // the directions that belong to no record
	Sent        values.Stamp    // when the mail was sent
}

// LineZone is a zone that a line names.
type LineZone struct {
	Line int
	values.Zone
}

// LineStamp is a day, a time or a period in a line that gave no row of its own with it.
type LineStamp struct {
	Line             int
	First, Last, Day values.Stamp
	OfRow            bool // the day is that of a row, and only completes a time of day
	OfOther          bool // it is that of something else, as in "created: 2012-03-14"
}

// String returns the time as a correction names it.
func (s LineStamp) String() string {
	if !s.First.HasClock {
		return strings.Join(strings.Fields(s.Day.Text), " ")
	}
	return strings.Join(strings.Fields(s.Day.Text+time.Time{}.Add(s.First.Clock).Format(" 15:04:05 ")+s.First.Zone.Text), " ")
}

// Record is what one line, or one block of named values, states. The judge makes rows of it.
type Record struct {
	field.Facts
	Line int
	Text string
	// Unassigned is set if a person must give the roles. [Document.Ask] returns the likely ones.
	Unassigned bool
	// Further has the fields that a person has added to its source or its target.
	Further Assignment
	// Kind is set if the record does not prove that its source has connected. SeenKind is the name
	// of the kind that a person saw when they gave the roles.
	Kind     LineKind
	SeenKind string
	// Leading is a number before the line that may be its count.
	Leading uint64

	LoosePort  uint16              // a port under a name that is not known
	Connection string              // the number that a firewall has given it
	Exact      *hotline.TrafficRow // the row, if the line is in Hotline's own form
	Guessed    values.Guess
	ByFormat   bool // the format of a sensor has decided the ends
	Named      bool // its addresses come from fields such as src=
	Wordy      bool // the line has words that mean nothing here
	Logged     bool // it is wordy, and has a time or numbers too
	Prose      bool // it is a sentence about the traffic, with a time or ports
	TwoWay     bool // the line says that its order shows no direction
	InUTC      bool // its format defines the times so, unless the text or a person says otherwise
	// SourceIsChain is set if several sources are a chain of proxies, of which only one counts.
	SourceIsChain bool

	ownText   string       // text without what a client has written, if that is known
	spare     []values.End // addresses that are in no row
	formatted bool         // it is in one of lineFormats
	// fields is the record as it was split, for a person to give the roles. It is nil for a line
	// without names, whose words are then numbered.
	fields *split.Record
	layout *layout // of an unassigned record in a stream, if it is known
}

// IsFormatted reports whether a record is in a known format, or in Hotline's own form.
func (r *Record) IsFormatted() bool { return r.formatted || r.ByFormat || r.Exact != nil }

// Territory says on which side of the border an address is. Its fields are those of the judge's
// Context.
type Territory struct {
	IsSource func(netip.Addr) bool
	Inbound  bool
}

// Side returns 1 for an address where sources are expected, -1 for another, and 0 if that is not
// known.
func (t Territory) Side(addr netip.Addr) int {
	switch {
	case t.IsSource == nil || !addr.IsValid():
		return 0
	case t.IsSource(addr):
		return 1
	}
	return -1
}
