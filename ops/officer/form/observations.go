package form

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// NoRows is the value of the field "observation" that omits the observations of the hit or the
// case.
const NoRows = "none"

// parseTraffic refuses observations and target addresses that cannot be parsed. A refusal shows
// the rows that a correction would give at now. If now is 0, such a refusal is left to a later call.
func (in *Input) parseTraffic(a Answers, now hotline.Time) error {
	// Use a leap year, so that a date without a year is valid even on 29 February.
	anyDay := reading.Context{Now: time.Date(2096, time.December, 31, 0, 0, 0, 0, time.UTC)}
	in.Observations = NonEmptyValues(a, schema.Observation)
	if _, err := ParseEnds(a); err != nil {
		return err
	}
	read, err := ReadObservations(in.Observations, anyDay)
	hasOffers := func(text string) bool { return len(reading.Offers(anyDay, text)) > 0 }
	switch {
	case err == nil:
	case now != 0:
		return withOffers(err, in.Observations, reading.Context{Now: now.Std()})
	case slices.ContainsFunc(in.Observations, hasOffers):
		return nil
	default:
		return err
	}
	in.Rows = len(read.Rows)
	in.Targets, err = ParseTargets(a)
	return err
}

// ParseTargets parses the values of the field "target" as networks.
func ParseTargets(a Answers) (list []netip.Prefix, err error) {
	for _, text := range NonEmptyValues(a, schema.Target) {
		networks, err := strict.Networks(text)
		if err != nil {
			return nil, fault.SayWrong(schema.Target, "target-unread", "text", prose.Cut(prose.OneLine(text), 50))
		}
		list = append(list, networks...)
	}
	return list, nil
}

// ParseEnds returns what the answers say about the ends of the traffic. With an error, it lacks the
// addresses that cannot be read.
func ParseEnds(a Answers) (said EndsSaid, err error) {
	read := func(name string) (list []string) {
		for _, text := range splitList(ipaddr.Refang(strings.Join(a[name], ","))) {
			addr, unread := netip.ParseAddr(ipaddr.WithoutPort(text))
			if unread != nil {
				err = fault.SayWrong(name, "end-unread", "text", prose.Cut(prose.OneLine(text), 50))
				continue
			}
			list = append(list, addr.Unmap().String())
		}
		return list
	}
	said = EndsSaid{Attackers: read(schema.Attacker), Victims: read(schema.Victim), Bystanders: read(schema.Bystander),
		Incident: strings.ToLower(strings.TrimSpace(a.Text(schema.Incident))), Indicators: a[schema.Indicator]}
	hasOtherRole := seq.In(slices.Concat(said.Victims, said.Bystanders))
	for _, addr := range said.Attackers {
		if hasOtherRole(addr) {
			err = fault.SayWrong(schema.Attacker, "end-twice", "address", addr)
		}
	}
	return said, err
}

// PasteFailure returns the refusal that names the cause of a problem.
func PasteFailure(p *values.Problem) error {
	args := []any{"line", p.Line, "text", prose.OneLine(p.Text)}
	switch p.Cause {
	case values.DayOrMonth:
		return fault.SayWrong(schema.Observation, "row-date", args...)
	case values.Direction:
		return fault.SayWrong(schema.Observation, "row-direction", args...)
	case values.UnknownZone:
		return fault.SayWrong(schema.Observation, "row-zone", args...)
	case values.PeriodOrOffset:
		return fault.SayWrong(schema.Observation, "row-period", args...)
	case values.EndBeforeStart:
		return fault.SayWrong(schema.Observation, "row-end", args...)
	case values.Misaligned:
		return fault.SayWrong(schema.Observation, "row-cells", args...)
	case values.MailEncoding:
		return fault.SayWrong(schema.Observation, "row-mail", args...)
	case values.MailParts:
		return fault.SayWrong(schema.Observation, "row-mail-parts", args...)
	case values.TimeElsewhere:
		return fault.SayWrong(schema.Observation, "row-time-elsewhere", append(args, "use", p.UseTime(), "ignore", p.IgnoreTime())...)
	case values.InMail:
		return fault.SayWrong(schema.Observation, "row-in-mail", args...)
	case values.MayBeCalled:
		return fault.SayWrong(schema.Observation, "row-called", args...)
	case values.NoCount:
		return fault.SayWrong(schema.Observation, "row-count", args...)
	case values.WrongMapping:
		return fault.SayWrong(schema.Observation, "rows-map", "text", prose.OneLine(p.Text))
	case values.TooManyRows:
		return fault.SayWrong(schema.Observation, "rows-too-many", "line", p.Line)
	}
	return fault.SayWrong(schema.Observation, "row-unread", args...)
}

// ReadObservations reads the field "observation". Its rows may still need a person's decision.
func ReadObservations(given []string, c reading.Context) (*reading.Result, error) {
	if len(given) == 0 || len(given) == 1 && strings.EqualFold(strings.TrimSpace(given[0]), NoRows) {
		return new(reading.Result), nil
	}
	read, err := reading.Read(c, given...)
	if wrong, ok := errors.AsType[*values.Problem](err); ok {
		return nil, PasteFailure(wrong)
	} else if err != nil {
		return nil, fault.SayWrong(schema.Observation, "rows-encoding")
	} else if read.Unassigned == nil && len(read.Rows) == 0 && read.Omitted == 0 {
		return nil, explainNoRows(read)
	}
	return read, nil
}

// explainNoRows returns the refusal of texts that gave no row.
func explainNoRows(read *reading.Result) error {
	join := func(list []string) string { return prose.OneLine(strings.Join(list, ", ")) }
	addresses := reading.Addresses(read)
	switch {
	case len(read.Attached) > 0:
		return fault.SayWrong(schema.Observation, "rows-only-attached", "list", join(read.Attached))
	case len(addresses) > 0:
		return fault.SayWrong(schema.Observation, "no-rows-unused", "list", join(addresses))
	case reading.Links(read) != nil:
		return fault.SayWrong(schema.Observation, "no-rows-links")
	}
	return fault.SayWrong(schema.Observation, "no-rows")
}

// ReadCertainObservations is ReadObservations, but refuses what a person would be asked about.
func ReadCertainObservations(given []string, c reading.Context) (*reading.Result, error) {
	read, err := ReadObservations(given, c)
	switch {
	case err != nil:
	case read.Unassigned != nil:
		q := read.Unassigned
		err = fault.SayWrong(schema.Observation, "row-fields", "line", q.Line, "list", prose.OneLine(q.String()))
	case read.FirstOpen() != nil:
		err = PasteFailure(read.FirstOpen().Open)
	default:
		return read, nil
	}
	return nil, withOffers(err, given, c)
}

// withOffers adds to a refusal the options that answer its question, and the row that each gives.
func withOffers(refusal error, given []string, c reading.Context) error {
	for _, text := range given {
		offers := reading.ForwardedOffers(c, text)
		isForAll := len(given) == 1 || offers != nil
		if offers == nil {
			offers = reading.Offers(c, text)
		}
		var ways []string
		for _, offer := range offers {
			ways = append(ways, describeOffer(offer, optionOf(offer, text, isForAll, c), c))
		}
		if ways != nil {
			hint := strings.Join(ways, "; or ")
			return fault.WithHint(refusal, hint)
		}
	}
	return refusal
}

// optionOf says how to give an offer. An option applies to all texts of a command, so unless
// isForAll is set, the answer goes into the one text.
func optionOf(offer reading.Offer, text string, isForAll bool, c reading.Context) string {
	if mappings := offer.Mappings(c, text); mappings != nil {
		return "--map " + strings.Join(mappings, " --map ")
	}
	if isForAll {
		return "--lines " + strings.Join(seq.Map(offer.Answers(), strict.Shell), " --lines ")
	}
	return "the added line “" + strings.ReplaceAll(offer.Correction, "\n", "” with “") + "”"
}

func describeOffer(offer reading.Offer, way string, c reading.Context) string {
	var rows []string
	for _, row := range offer.Rows {
		if c.IsSource != nil || row.Guessed&values.GuessedRoles == 0 { // The networks may not be known yet.
			rows = append(rows, row.Summary())
		}
	}
	if rows == nil {
		return way + " goes on from here"
	}
	if slices.ContainsFunc(offer.Rows, func(row reading.Row) bool { return row.Open != nil }) {
		return way + " leads to a further question about " + strings.Join(rows, ", ")
	}
	return way + " gives " + strings.Join(rows, ", ")
}

// hasTypedRow reports whether a text has a row as people type one: an arrow, and little else. Such
// a row may repeat what another state has told us.
func hasTypedRow(text string) bool {
	const mostWords = 8
	for line := range strings.Lines(text) {
		hasArrow := strings.Contains(line, "->") || strings.Contains(line, "→")
		if hasArrow && !strings.HasPrefix(line, "#!") && len(strings.Fields(line)) <= mostWords {
			return true
		}
	}
	return false
}
