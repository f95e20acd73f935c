// Package reading finds out what observed traffic a text describes, and how sure that is. It holds
// the rules that pasted text and the feeds of sensors share: tables, times, addresses and labels.
//
// [Read] works in three steps.
//
//  1. A record is split into fields by its syntax: a table, JSON, CEF, LEEF, pairs or positions.
//  2. The fields get their roles from a person's mapping, from a known format (formats.go), or from
//     their names if each role has one candidate (certainty.go). Vendors give one name opposite
//     meanings, so anything else becomes a [Question]. It proposes the likely roles (question.go),
//     which only a person can confirm: a false row is signed for ever.
//  3. One judge makes rows. It supplies what is absent from the territory and the clock, and marks
//     that as a [Guess]. What is there and was not understood, it leaves out (unread.go). Where two
//     readings remain, the row has a [Problem]. Prose around records gives no row (prose.go).
//
// A person settles questions and problems with corrections, which are lines of the text.
// [Offers] finds those that fit, and [NewBox] shows at a desk what was read.
package reading

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

// Context is what the judge knows besides the text.
type Context struct {
	// Now is the current time. A time without a day or a year is the latest such time up to Now.
	Now time.Time
	// Detected is the time of a row that has none. If it is zero, such a row gets the earliest time
	// of the other rows, or else Now.
	Detected time.Time
	// IsSource reports whether an address is on the side from which the traffic is expected. It is
	// nil if no territory is known.
	IsSource func(netip.Addr) bool
	// Inbound is set if the traffic is expected to enter the territory. An address by itself is
	// then a source, if IsSource is nil.
	Inbound bool
}

// Guess is a set of things about a row that its line does not state.
type Guess uint16

const (
	GuessedRoles  Guess = 1 << iota // source and target follow from order or territory
	GuessedPort                     // a bare number was taken as a port
	GuessedZone                     // the time has no zone
	GuessedDay                      // the time has no day, or no year
	NoTime                          // the row has the time of detection
	NoSeconds                       // the time ends at the minute
	AgainstBorder                   // the stated direction is the opposite of the expected one
)

// Row is an observation with what is uncertain about it.
type Row struct {
	hotline.TrafficRow
	Line    int
	Key     string // names the row in a correction
	Guessed Guess
	Open    *Problem // what a person must settle, or nil
	// Unread has the causes for which the row lacks a time or a port that the text may have. A desk
	// asks about them, and a script goes on.
	Unread []*Problem

	answer  bool // the line shows an answer, and nobody has said which end is the source
	swapped bool // a person has reversed the direction of the line
}

// Result is what texts say.
type Result struct {
	Rows    []Row
	Omitted uint64
	Marks
	// Fields names the columns for which a row has no place.
	Fields []string
	// Unused holds the addresses, times and numbers that are in no row.
	Unused []string
	// Skipped holds the numbers of the lines with text that gave no row.
	Skipped []int
	// Attached names the parts of a mail that were not read, because they are not text.
	Attached []string
	// Unzoned is set if a time has no certain zone but the one that a correction may give.
	Unzoned bool
	// Corrected is set if the text has a correction.
	Corrected bool
	// Unassigned asks about the first record that gave no row because its fields have no certain
	// roles. Nothing may be signed while it is set.
	Unassigned *Question
	// Assigned shows a record that a person's mapping has read, so that they can change it.
	Assigned *Question

	matched map[string]bool // for each field in a script's mapping, whether a record has it
	// mappingsFirst is set if a script's mapping is for lines that would be read without it.
	mappingsFirst bool
	judges        []*judge // one for each text
}

// Traffic returns the rows as a statement holds them.
func (r *Result) Traffic() hotline.Traffic {
	t := hotline.Traffic{Omitted: r.Omitted}
	for _, row := range r.Rows {
		t.Rows = append(t.Rows, row.TrafficRow)
	}
	return t
}

// With returns the rows that have one of these guesses.
func (r *Result) With(g Guess) []Row {
	return slices.DeleteFunc(slices.Clone(r.Rows), func(row Row) bool { return row.Guessed&g == 0 })
}

// FirstOpen returns the first row that a person must settle, or nil.
func (r *Result) FirstOpen() *Row {
	if i := slices.IndexFunc(r.Rows, func(row Row) bool { return row.Open != nil }); i >= 0 {
		return &r.Rows[i]
	}
	return nil
}

// Cause says why a text cannot be taken as it is.
type Cause int

const (
	Unreadable     Cause = iota
	DayOrMonth           // day and month could be swapped
	Direction            // nothing says which address is the source
	UnknownZone          // the zone has several meanings, or none
	PeriodOrOffset       // as in 03:00-05:00
	EndBeforeStart
	Misaligned    // the cells do not match the header
	MailEncoding  // a part of a mail is damaged, or in an unknown encoding
	MailParts     // a mail has too many parts, or levels of them
	TooManyRows   // the texts give more than maxRows
	UnknownDate   // as in 09 Mar 26
	TimeElsewhere // the row lacks a day or a time, and another line has one
	WrongMapping  // a mapping is malformed, or does not fit the records
	PortSide      // nothing says whose a port is
)

// Problem names the part of a line that cannot be read without guessing.
type Problem struct {
	Line  int
	Text  string
	Cause Cause
}

func (p *Problem) Error() string {
	return fmt.Sprintf([]string{
		Unreadable:     "cannot read %q",
		DayOrMonth:     "day and month of %q could be swapped: save dates as YYYY-MM-DD",
		Direction:      "%q does not say which address is the source",
		UnknownZone:    "%q is no certain time zone: write its offset, such as +03:00",
		PeriodOrOffset: "%q may be a period or a time with an offset",
		EndBeforeStart: "%q ends before it starts",
		Misaligned:     "the cells of %q do not match the header",
		MailEncoding:   "the mail's encoding is damaged or unknown at %q",
		MailParts:      "the mail has too many parts at %q",
		TooManyRows:    "the text has too many rows at %q: keep only those that matter",
		UnknownDate:    "%q is no certain date: save dates as YYYY-MM-DD",
		TimeElsewhere:  "the time %q is in another line than the row",
		WrongMapping:   "the mapping does not fit at %q",
		PortSide:       "nothing says whose the port %s is",
	}[p.Cause], p.Text)
}

// maxRows limits the rows of the texts of one Read. A statement holds far fewer, and counts the
// rest.
const maxRows = 40_000

// maxQuoted limits the text that a problem or a note quotes, in characters.
const maxQuoted = 120

func problem(cause Cause, text string) *Problem { return &Problem{Text: shorten(text), Cause: cause} }

func shorten(text string) string {
	if runes := []rune(strings.TrimSpace(text)); len(runes) > maxQuoted {
		return string(runes[:maxQuoted]) + "…"
	}
	return strings.TrimSpace(text)
}

// maxNamed limits each list of what was not used. An ellipsis stands for the rest.
const maxNamed = 24

func addName(list *[]string, name string) {
	switch name = shorten(name); {
	case name == "" || len(*list) > maxNamed || slices.Contains(*list, name):
	case len(*list) == maxNamed:
		*list = append(*list, "…")
	default:
		*list = append(*list, name)
	}
}

// Read returns the observations in texts. The error is a *Problem for a line that cannot be read at
// all, or says that a text is in no known encoding.
func Read(c Context, texts ...string) (*Result, error) {
	result, err := readTexts(c, texts, false)
	if wrong, ok := errors.AsType[*Problem](err); ok && wrong.Cause == WrongMapping && wrong.Line == 0 {
		// The script may be older than the format of its lines.
		if again, err := readTexts(c, texts, true); err == nil {
			return again, nil
		}
	}
	return result, err
}

func readTexts(c Context, texts []string, mappingsFirst bool) (*Result, error) {
	result := &Result{matched: map[string]bool{}, mappingsFirst: mappingsFirst}
	for _, text := range texts {
		d, err := readDocument(text, result)
		if err != nil {
			return nil, err
		}
		j := &judge{Context: c, document: d}
		if wrong := j.addRows(); wrong != nil {
			return nil, wrong
		}
		result.judges = append(result.judges, j)
	}
	for _, key := range slices.Sorted(maps.Keys(result.matched)) {
		if !result.matched[key] && result.Unassigned == nil {
			return nil, problem(WrongMapping, key)
		}
	}
	result.dateUndatedRows(c)
	return result, nil
}
