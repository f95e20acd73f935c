package reading

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// Offer is a way on from a text that cannot be signed as it is.
type Offer struct {
	Correction string // one line or several
	Rows       []Row  // the first row that each of its lines gives, if that is known yet
}

// zoneMeanings has the places that use the commonest of doubtfulZones.
var zoneMeanings = map[string]string{"IST": "+05:30 +02:00 +01:00", "CST": "-06:00 +08:00", "BST": "+01:00 +06:00",
	"PST": "-08:00 +08:00", "CDT": "-05:00", "AST": "-04:00 +03:00", "GST": "+04:00", "IDT": "+03:00",
	"ET": "America/New_York", "CT": "America/Chicago", "MT": "America/Denver", "PT": "America/Los_Angeles",
	"EASTERN TIME": "America/New_York", "CENTRAL TIME": "America/Chicago", "PACIFIC TIME": "America/Los_Angeles"}

// Offers returns the ways to settle the first doubt about a text, or nil if it has none, or one that
// no correction settles. There is only one if that is likely.
func Offers(c Context, text string) (list []Offer) {
	read, err := Read(c, text)
	line, corrections := waysOn(read, err)
	for _, answer := range corrections {
		if offer, ok := try(c, text, line, answer, len(corrections) == 1); ok {
			list = append(list, offer)
		}
	}
	return list
}

// waysOn returns the line of the first doubt, and the corrections that would settle it.
func waysOn(read *Result, err error) (line int, corrections []string) {
	if wrong, ok := errors.AsType[*values.Problem](err); ok && wrong.Line > 0 &&
		!slices.Contains([]values.Cause{values.MailEncoding, values.MailParts, values.TooManyRows, values.WrongMapping}, wrong.Cause) {
		return wrong.Line, []string{correction.SkipPrefix + strconv.Itoa(wrong.Line)}
	} else if err != nil {
		return 0, nil
	} else if q := read.Unassigned; q != nil {
		return q.Line, q.Answers()
	}
	row := read.FirstOpen()
	switch {
	case row == nil:
		return 0, nil
	case row.Open.Cause == values.Direction:
		return row.Line, []string{row.Confirm(), row.Swap()}
	case row.Open.Cause == values.InMail:
		return row.Line, []string{row.Confirm(), row.Drop()}
	case row.Open.Cause == values.MayBeCalled:
		return row.Line, []string{row.KeepKind(), row.DropKind()}
	case row.Open.Cause == values.DayOrMonth:
		return row.Line, []string{correction.DayFirst, correction.MonthFirst}
	case row.Open.Cause == values.TimeElsewhere:
		return row.Line, []string{row.Open.UseTime(), row.Open.IgnoreTime()}
	}
	for zone := range strings.FieldsSeq(zoneMeanings[strings.ToUpper(row.Open.Text)]) {
		corrections = append(corrections, correction.SetZone(zone))
	}
	return row.Line, append(corrections, correction.WithoutTime)
}

// try returns what a correction gives. If goOn is set, it adds the likely corrections of the same
// kind for further lines, so that one action settles them all.
func try(c Context, text string, line int, answer string, goOn bool) (_ Offer, ok bool) {
	const mostLines, mostBytes = 8, 1 << 20 // Each further line costs a reading of the text.
	lines, corrections := []int{line}, []string{answer}
	for {
		offer := Offer{Correction: strings.Join(corrections, "\n")}
		read, err := Read(c, correction.Correct(text, offer.Correction))
		next, more := waysOn(read, err)
		if goOn && len(more) == 1 && !slices.Contains(lines, next) && len(lines) < min(mostLines, mostBytes/len(text)) &&
			strings.HasPrefix(more[0], answer[:len(correction.MapPrefix)]) {
			lines, corrections = append(lines, next), append(corrections, more[0])
			continue
		} else if err != nil {
			return offer, next != 0 && !slices.Contains(lines, next)
		}
		for _, line := range lines {
			i := slices.IndexFunc(read.Rows, func(row Row) bool { return row.Line >= line })
			if i = max(i, 0); i < len(read.Rows) && !slices.ContainsFunc(offer.Rows, func(row Row) bool { return row.Key == read.Rows[i].Key }) {
				offer.Rows = append(offer.Rows, read.Rows[i])
			}
		}
		return offer, len(read.Rows) > 0 || read.Unassigned != nil
	}
}

// Answers returns the lines of an offer as values of --lines.
func (o Offer) Answers() []string {
	return strings.Split(strings.ReplaceAll(o.Correction, correction.Prefix+" ", ""), "\n")
}

// Mappings returns the lines of an offer as values of --map, or nil if they are no mappings. It
// leaves out the empty roles and the layouts where the text is read alike without them.
func (o Offer) Mappings(c Context, text string) (list []string) {
	if !strings.HasPrefix(o.Correction, correction.MapPrefix) {
		return nil
	}
	full := strings.Split(strings.ReplaceAll(o.Correction, correction.MapPrefix, ""), "\n")
	for _, mapping := range full {
		list = append(list, strings.Join(slices.DeleteFunc(strings.Split(mapping, ","), func(pair string) bool {
			return strings.HasSuffix(pair, "=") || strings.HasPrefix(pair, "layout=")
		}), ","))
	}
	want, err := Read(c, correction.Correct(text, o.Correction))
	got, unread := Read(c, correction.Correct(text, correction.MapPrefix+strings.Join(list, "\n"+correction.MapPrefix)))
	if err != nil || unread != nil || got.Unassigned != nil || !slices.EqualFunc(got.Rows, want.Rows, func(a, b Row) bool {
		return a.TrafficRow == b.TrafficRow && len(a.Unread) == len(b.Unread)
	}) {
		return full
	}
	return list
}
