package indicators

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/ipvalue"
	"example.org/hotline/ops/internal/reading"
)

// Paste reads observations as people paste them: lines such as "2026-01-31 03:31:07 TCP
// 198.51.100.77:51877 -> 203.0.113.60:443", bare addresses, lines of logs, or a table with a
// header. Addresses may be defanged.
type Paste struct {
	// At is the default time, given to each pasted row that has no time of its own.
	At time.Time
	// Now is the current time. A pasted time without a day or a year means the latest such time
	// that is not after Now.
	Now time.Time
	// IsSource reports whether an address that appears alone on a line is a source. If it is nil,
	// all such addresses are targets.
	IsSource func(netip.Addr) bool

	// Traffic holds the rows that Read has parsed so far. Read also fills the fields below.
	Traffic hotline.Traffic
	Undated int // Undated counts the rows that had no time and were given At.
	Unzoned int // Unzoned counts the times without an offset, which were read as UTC.
	// Unneeded names the table columns that were ignored, because a row has no field for them.
	Unneeded []string
}

// PasteError names the part of a line that Paste cannot read.
type PasteError struct {
	Line      int
	Text      string
	Ambiguous bool // Ambiguous is set if Text is a date whose day and month could be swapped.
}

func (e *PasteError) Error() string { return fmt.Sprintf("line %d: cannot read %q", e.Line, e.Text) }

func newPasteError(p *reading.Problem) *PasteError {
	return &PasteError{Line: p.Line, Text: p.Text, Ambiguous: p.Cause == reading.DayOrMonth}
}

// Read adds the rows of a text. If a line cannot be read, or could be read in two ways, the error
// is a *PasteError.
func (p *Paste) Read(text string) error {
	read, err := reading.Read(reading.Context{Now: p.Now, Detected: p.At, IsSource: p.IsSource}, text)
	if wrong, ok := errors.AsType[*reading.Problem](err); ok {
		return newPasteError(wrong)
	} else if err != nil {
		return err
	}
	if q := read.Unassigned; q != nil {
		return &PasteError{Line: q.Line, Text: q.Text}
	} else if row := read.FirstOpen(); row != nil {
		return newPasteError(row.Open)
	}
	p.Traffic.Rows, p.Traffic.Omitted = append(p.Traffic.Rows, read.Traffic().Rows...), p.Traffic.Omitted+read.Omitted
	p.Undated += len(read.With(reading.NoTime))
	p.Unzoned += len(read.With(reading.GuessedZone))
	for _, name := range read.Fields {
		if !slices.Contains(p.Unneeded, name) {
			p.Unneeded = append(p.Unneeded, name)
		}
	}
	return nil
}

// Time reads a cell of a table that holds one time and nothing else. If it cannot, the error is a
// *PasteError.
func (p *Paste) Time(cell string) (time.Time, error) {
	at, guessed, wrong := reading.Time(cell, p.Now)
	if wrong != nil {
		return time.Time{}, newPasteError(wrong)
	}
	if guessed&reading.GuessedZone != 0 {
		p.Unzoned++
	}
	return at.UTC().Truncate(time.Millisecond), nil
}

// ReplaceAddresses returns text with each IP address for which hide is true replaced by with. It
// also finds addresses that are defanged or have a port.
func ReplaceAddresses(text, with string, hide func(netip.Addr) bool) string {
	return ipvalue.Replace(text, with, hide)
}
