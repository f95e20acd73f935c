package reading

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"
)

// A correction is a line that a person, or the desk for them, adds to a pasted text. The text
// itself stays as it was, so deleting the line undoes the correction. Of two, the later counts.
const correctionPrefix = "#!"

// The corrections for dates such as 03/04/2026.
const (
	DayFirst   = correctionPrefix + " day first"
	MonthFirst = correctionPrefix + " month first"
)

// The corrections for a port whose side the text does not state.
const (
	PortOfSource = correctionPrefix + " port source"
	PortOfTarget = correctionPrefix + " port target"
	WithoutPort  = correctionPrefix + " no port"
)

// WithoutTime is the correction that leaves out each time that is in doubt.
const WithoutTime = correctionPrefix + " no time"

// skipPrefix begins the correction that leaves out the line with some number.
const skipPrefix = correctionPrefix + " skip "

// SetDate returns the correction that gives a day such as 2026-01-31 to the times that have none,
// and its year to those that lack only that.
func SetDate(day string) string { return correctionPrefix + " date " + day }

// IsDate reports whether [SetDate] takes a text.
func IsDate(text string) bool {
	at, err := time.Parse(time.DateOnly, text)
	return err == nil && isInRange(at)
}

// filePrefix begins the correction that names the file from which a text comes.
const filePrefix = correctionPrefix + " file "

// SetZone returns the correction that gives a zone to the times that have no certain one.
func SetZone(zone string) string { return correctionPrefix + " zone " + zone }

// UseTime returns the correction that gives the time of a problem [TimeElsewhere] to its rows.
func (p *Problem) UseTime() string { return correctionPrefix + " use " + p.Text }

// IgnoreTime returns the opposite of [Problem.UseTime].
func (p *Problem) IgnoreTime() string { return correctionPrefix + " ignore " + p.Text }

// Drop returns the correction that leaves the row out.
func (r *Row) Drop() string { return correctionPrefix + " drop " + r.Key }

// Direction returns the row's addresses with an arrow between them, as they are or swapped.
func (r *Row) Direction(swapped bool) string {
	if swapped {
		return direction(r.Target, r.Source)
	}
	return direction(r.Source, r.Target)
}

// Confirm returns the correction that keeps the direction between the row's addresses.
func (r *Row) Confirm() string { return correctionPrefix + " direction " + r.Direction(false) }

// Swap returns the correction that reverses the direction between the row's addresses.
func (r *Row) Swap() string { return correctionPrefix + " direction " + r.Direction(true) }

// Correct returns a pasted text that ends with the lines of a correction. A zone, a date or a
// mapping replaces the one chosen before.
func Correct(text, correction string) string {
	lines := strings.Split(strings.TrimRight(text, "\r\n"), "\n")
	for added := range strings.SplitSeq(strings.ReplaceAll(correction, "\r", ""), "\n") {
		_, layout, isMapping := strings.Cut(added, ",layout=")
		both := func(line, prefix string) bool {
			return strings.HasPrefix(line, prefix) && strings.HasPrefix(added, prefix)
		}
		lines = append(slices.DeleteFunc(lines, func(line string) bool {
			return line == added || both(line, SetZone("")) || both(line, SetDate("")) ||
				isMapping && both(line, mapPrefix) && strings.HasSuffix(line, layout)
		}), added)
	}
	return strings.Join(lines, "\n")
}

func direction(source, target string) string {
	return cmp.Or(source, "*") + " -> " + cmp.Or(target, "*")
}

// rowKey names a row by its content, so that a correction still fits after lines were added.
func rowKey(content string) string {
	sum := sha256.Sum256([]byte(content))
	return hex.EncodeToString(sum[:5])
}

type corrections struct {
	zone       zone
	order      dateOrder
	day        date
	noTime     bool
	port       field // the side of a port that has none; portField leaves it out
	directions map[string]bool
	dropped    map[string]bool
	times      map[string]bool // whether a time in another line is that of the rows
	undated    []string        // the notes of a statement whose rows were copied
}

func (c *corrections) read(line string) *Problem {
	if c.dropped == nil {
		c.directions, c.dropped, c.times = map[string]bool{}, map[string]bool{}, map[string]bool{}
	}
	words := strings.Fields(strings.TrimPrefix(line, correctionPrefix))
	switch plain := correctionPrefix + " " + strings.Join(words, " "); {
	case plain == DayFirst:
		c.order = dayFirst
	case plain == MonthFirst:
		c.order = monthFirst
	case plain == WithoutTime:
		c.noTime = true
	case plain == WithoutPort:
		c.port = portField
	case plain == PortOfSource:
		c.port = sourcePortField
	case plain == PortOfTarget:
		c.port = targetPortField
	case len(words) == 2 && words[0] == "date" && IsDate(words[1]):
		c.day, _ = parseDate(words[1])
	case len(words) == 2 && words[0] == "zone":
		if !IsZone(words[1]) {
			return problem(UnknownZone, words[1])
		}
		c.zone = zoneAtStart(words[1])
	case strings.HasPrefix(line, mapPrefix), strings.HasPrefix(line, skipPrefix) && len(words) == 2 && number(words[1]) > 0:
		// These were read before the records.
	case len(words) > 0 && hasWord("use ignore", words[0]):
		c.times[strings.Join(words[1:], " ")] = words[0] == "use"
	case len(words) == 2 && words[0] == "drop":
		c.dropped[words[1]] = true
	case len(words) == 4 && words[0] == "direction" && words[2] == "->":
		c.directions[direction(words[3], words[1])], c.directions[direction(words[1], words[3])] = false, true
	default:
		return problem(Unreadable, line)
	}
	return nil
}
