// Package correction writes and reads the lines that a person, or the desk for them, adds to a
// pasted text to settle a doubt. The text itself stays as it was, so deleting a line undoes the
// correction. Of two, the later counts. [Correct] adds such a line, and a [Set] reads them.
package correction

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline/spelling"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// Prefix begins each correction.
const Prefix = values.CorrectionPrefix

// The corrections for dates such as 03/04/2026.
const (
	DayFirst   = Prefix + " day first"
	MonthFirst = Prefix + " month first"
)

// The corrections for a port whose side the text does not state.
const (
	PortOfSource = Prefix + " port source"
	PortOfTarget = Prefix + " port target"
	WithoutPort  = Prefix + " no port"
)

// WithoutTime is the correction that leaves out each time that is in doubt.
const WithoutTime = Prefix + " no time"

// storedAsk says nothing. The texts in unsent forms of release 0.13 may have it.
const storedAsk = Prefix + " ask"

// Forwarded says which address is the source of a line in which a proxy has forwarded some.
type Forwarded string

// The choices for such lines.
const (
	Connected  Forwarded = "count" // the address that connected
	Last       Forwarded = "last"
	SecondLast Forwarded = "second-last"
	First      Forwarded = "first"
	Neither    Forwarded = "leave-out"
)

// ForwardedLines is the word for those lines in a correction.
const ForwardedLines = "forwarded"

// Correction returns the line that makes the choice.
func (f Forwarded) Correction() string { return Prefix + " " + string(f) + " " + ForwardedLines }

// ForwardedIn returns the choice that a line makes, or "".
func ForwardedIn(line string) Forwarded {
	rest, ok := strings.CutPrefix(strings.TrimSpace(line), Prefix)
	if !ok {
		return ""
	}
	words := strings.Fields(rest)
	if len(words) != 2 || words[1] != ForwardedLines {
		return ""
	}
	if f := Forwarded(words[0]); slices.Contains([]Forwarded{Connected, Last, SecondLast, First, Neither}, f) {
		return f
	}
	return ""
}

// kindPrefix begins the word for a kind of line in a correction.
const kindPrefix = "like:"

// CountKind returns the correction by which the lines of a kind are about an attacker.
func CountKind(name string) string { return Prefix + " count " + kindPrefix + name }

// LeaveOutKind returns the correction that leaves out the lines of a kind.
func LeaveOutKind(name string) string { return Prefix + " leave-out " + kindPrefix + name }

// IsAboutKind reports whether the words of a correction are those of one of these two.
func IsAboutKind(words []string) bool {
	return len(words) == 2 && values.HasWord("count leave-out", words[0]) && strings.HasPrefix(words[1], kindPrefix)
}

// LinksOffered is the line by which a terminal remembers that it has offered the text's links.
const LinksOffered = Prefix + " links offered"

// SkipPrefix begins the correction that leaves out the line with some number.
const SkipPrefix = Prefix + " skip "

// MapPrefix begins the correction that gives fields their roles.
const MapPrefix = Prefix + " map "

// SetDate returns the correction that gives a day such as 2026-01-31 to the times that have none,
// and its year to those that lack only that.
func SetDate(day string) string { return Prefix + " date " + spelling.Plain(day) }

// IsDate reports whether [SetDate] takes a text.
func IsDate(text string) bool {
	at, err := time.Parse(time.DateOnly, spelling.Plain(text))
	return err == nil && values.IsInRange(at)
}

// FilePrefix begins the correction that names the file from which a text comes.
const FilePrefix = Prefix + " file "

// SetZone returns the correction that gives a zone to the times that have no certain one.
func SetZone(zone string) string { return Prefix + " zone " + zone }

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
				isMapping && both(line, MapPrefix) && strings.HasSuffix(line, layout)
		}), added)
	}
	return strings.Join(lines, "\n")
}

// Direction names the way between two addresses, as corrections and questions write it.
func Direction(source, target string) string {
	return cmp.Or(source, "*") + " -> " + cmp.Or(target, "*")
}

// Set holds what a person has decided about the rows of a text.
type Set struct {
	Zone       values.Zone
	Order      values.DateOrder
	Day        values.Date
	NoTime     bool
	Port       field.Kind // the side of a port that has none; Port leaves it out
	Directions map[string]bool
	Dropped    map[string]bool
	Times      map[string]bool // whether a time in another line is that of the rows

	kinds map[string]bool // whether the lines of a kind count
}

// Counts returns what a person has decided about a kind of line. An answer that has only the first
// words of its name serves too, and the longest counts.
func (c *Set) Counts(kind string) (counts, decided bool) {
	for kind != "" {
		if counts, decided = c.kinds[kind]; decided {
			return counts, true
		}
		kind = kind[:max(strings.LastIndexByte(kind, ','), 0)]
	}
	return false, false
}

// Read adds one line.
func (c *Set) Read(line string) *values.Problem {
	if c.Dropped == nil {
		c.Directions, c.Dropped, c.Times = map[string]bool{}, map[string]bool{}, map[string]bool{}
		c.kinds = map[string]bool{}
	}
	words := strings.Fields(strings.TrimPrefix(line, Prefix))
	switch plain := Prefix + " " + strings.Join(words, " "); {
	case plain == storedAsk, plain == LinksOffered: // They say nothing about a row.
	case plain == DayFirst:
		c.Order = values.DayFirst
	case plain == MonthFirst:
		c.Order = values.MonthFirst
	case plain == WithoutTime:
		c.NoTime = true
	case plain == WithoutPort:
		c.Port = field.Port
	case plain == PortOfSource:
		c.Port = field.SourcePort
	case plain == PortOfTarget:
		c.Port = field.TargetPort
	case len(words) == 2 && words[0] == "date" && IsDate(words[1]):
		c.Day, _ = values.ParseDate(words[1])
	case len(words) == 2 && words[0] == "zone":
		if !values.IsZone(words[1]) {
			return values.NewProblem(values.UnknownZone, words[1])
		}
		c.Zone = values.ZoneAtStart(words[1])
	case strings.HasPrefix(line, MapPrefix), ForwardedIn(line) != "",
		strings.HasPrefix(line, SkipPrefix) && len(words) == 2 && values.Number(words[1]) > 0:
		// These were read before the records.
	case len(words) > 0 && values.HasWord("use ignore", words[0]):
		c.Times[strings.Join(words[1:], " ")] = words[0] == "use"
	case IsAboutKind(words):
		c.kinds[strings.TrimPrefix(words[1], kindPrefix)] = words[0] == "count"
	case len(words) == 2 && words[0] == "drop":
		c.Dropped[words[1]] = true
	case len(words) == 4 && words[0] == "direction" && words[2] == "->":
		c.Directions[Direction(words[3], words[1])], c.Directions[Direction(words[1], words[3])] = false, true
	default:
		return values.NewProblem(values.Unreadable, line)
	}
	return nil
}
