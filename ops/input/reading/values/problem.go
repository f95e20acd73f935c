package values

import (
	"fmt"
)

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
	TooManyRows   // the texts give more than MaxRows
	UnknownDate   // as in 09 Mar 26
	TimeElsewhere // the row lacks a day or a time, and another line has one
	WrongMapping  // a mapping is malformed, or does not fit the records
	PortSide      // nothing says whose a port is
	InMail        // the sender of a mail may have made up the address
	MayBeCalled   // the address may be that of a server which we called
	NoCount       // a count is no whole number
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
		InMail:         "the sender of the mail may have made up %q",
		MayBeCalled:    "%q may be about a server that was called",
		NoCount:        "the count %q is no whole number",
	}[p.Cause], p.Text)
}

// NewProblem returns a problem that quotes a text, and has no line yet.
func NewProblem(cause Cause, text string) *Problem {
	return &Problem{Text: Shorten(text), Cause: cause}
}

// CorrectionPrefix begins each line with which a person settles a problem.
const CorrectionPrefix = "#!"

// UseTime returns the correction that gives the time of a problem [TimeElsewhere] to its rows.
func (p *Problem) UseTime() string { return CorrectionPrefix + " use " + p.Text }

// IgnoreTime returns the opposite of [Problem.UseTime].
func (p *Problem) IgnoreTime() string { return CorrectionPrefix + " ignore " + p.Text }
