package history

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/glean"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// Package indicators says whose each value is. This file collects what it must know for that.

// Adopts returns the party whose inquiry the case adopts, or "".
func (c *Case) Adopts() hotline.Party {
	if c.Hit == nil || c.Hit.Source != sensor.SourceInquiry {
		return ""
	}
	return hotline.Party(c.Hit.Sensor)
}

// InquiryHitKey returns the key of the hit that adopting an inquiry makes.
func InquiryHitKey(id hotline.ID) string {
	nowhere, _ := sensor.NewPrefixes(nil) // an empty list is valid
	return sensor.FromInquiry("", id, 0, new(hotline.Inquiry), nowhere).Key
}

// Background returns the [indicators.Report.Background] of the reports of the case.
func (c *Case) Background() []indicators.Report { return c.background(nil, nil) }

// background adds further linked cases, and detections of ours in any case.
func (c *Case) background(linked []*Case, detections []*Entry) (list []indicators.Report) {
	var logged []report
	for _, x := range slices.Concat([]*Case{c}, c.Origins, linked) {
		logged = append(logged, x.sentReports()...)
		for _, e := range x.Entries {
			switch {
			case e.Kind == hotline.KindRetract: // its place tells the words before it from those after
				signed := x.File.Find(e.ID).Signed().Std()
				logged = append(logged, report{indicators.Report{Party: string(e.From), Kind: e.Kind, Time: signed}, e})
			case e.Body == nil || x.Retracted(e):
			case e.Kind == hotline.KindDetection:
				detections = append(slices.Clip(detections), e)
			case e.Kind == hotline.KindText || e.Kind == hotline.KindInformation:
				if r := ReportOf(e.Statement, e.Body); r.Confirms != 0 {
					logged = append(logged, report{*r, e})
				}
			}
		}
	}
	// What we have seen ourselves is ours, or a party could capture an address by naming it.
	for _, e := range detections {
		d, ok := e.Body.(*hotline.Detection)
		if !ok {
			continue
		}
		r := ReportOf(e.Statement, d)
		if d.Hit != nil && d.Hit.Source == sensor.SourceInquiry {
			// The hit speaks for the party that asked, or adopting would make its values ours.
			asked := indicators.Report{Party: d.Hit.Sensor, Kind: hotline.KindDetection, TLP: r.TLP,
				Traffic: d.Hit.Traffic(), Indicators: d.Hit.Signatures, Networks: d.Hit.From}
			if d.Hit.Key != cmp.Or(c.Hit, new(hotline.Hit)).Key {
				logged = append(logged, report{asked, e})
			}
			logged = append(logged, report{*r, e})
			continue
		}
		if d.Hit != nil {
			r.Indicators = slices.Concat(d.Hit.Signatures, d.Hit.From)
		}
		list = append(list, *r)
	}
	if c.Adopts() != "" {
		logged = append(logged, c.adoptedReport())
	}
	slices.SortStableFunc(logged, func(a, b report) int { return cmp.Compare(a.entry.Index, b.entry.Index) })
	return append(list, seq.Map(logged, func(r report) indicators.Report { return r.Report })...)
}

// adoptedReport returns the adopted inquiry in the words of its hit. Without the inquiry itself,
// the label of the case stands in for its own, which is never stricter.
func (c *Case) adoptedReport() report {
	rows := c.Hit.Traffic()
	if rows.Omitted > 0 {
		rows = c.Traffic // the detection has more of the inquiry's rows, and ours cannot be told apart
	}
	r := report{indicators.Report{Party: c.Hit.Sensor, Kind: hotline.KindInquiry, TLP: cmp.Or(c.Label(), hotline.TLPAmber),
		Traffic: rows, Indicators: c.Hit.Signatures}, new(Entry)}
	for _, origin := range c.Origins {
		for _, asked := range origin.sentReports() {
			if asked.Kind == hotline.KindInquiry && InquiryHitKey(asked.entry.ID) == c.Hit.Key {
				r = asked
				if r.Traffic = c.Hit.Traffic(); len(asked.Indicators) > 0 { // or else the hit says just that
					r.Indicators = c.Hit.Signatures
				}
			}
		}
	}
	r.Networks = slices.Concat(r.Networks, c.Hit.From)
	return r
}

// Own is what is ours in a statement, whoever had it first.
type Own struct {
	Words   []string             // typed by the officer, spelled as by [Words]
	Rows    []hotline.TrafficRow // entered by the officer
	Allowed []netip.Addr         // the officer has the owner's permission for these, and for their rows
}

// Add returns all that o or more has.
func (o Own) Add(more Own) Own {
	return Own{slices.Concat(o.Words, more.Words), slices.Concat(o.Rows, more.Rows), slices.Concat(o.Allowed, more.Allowed)}
}

// Assessed returns what our assessments for all these readers hold. An officer has seen to whom
// that goes.
func (c *Case) Assessed(readers []hotline.Party) (o Own) {
	for _, e := range c.Assessments() {
		if seq.Covers(e.Statement.Header.Notify, readers) {
			o = o.Add(Own{Words: slices.Concat(Words(e.Body), schema.Labels(FactsOf(e.Body))), Rows: hotline.TrafficOf(e.Body).Rows})
		}
	}
	return o
}

// Source names a party, and the label under which it gave us something.
type Source struct {
	Party hotline.Party
	Label hotline.TLP
}

// Restricted holds the values that other parties gave us under RED or AMBER+STRICT, and that some
// reader of a statement does not have yet.
type Restricted struct {
	Words map[string]Source // spelled as by [Words]
	Rows  map[hotline.TrafficRow]Source
	Codes map[string]Source // spelled as by [Code]
}

// Restricted returns what must not go to the readers by the program's doing.
func (k *Known) Restricted(readers []hotline.Party) Restricted {
	r, c := Restricted{Words: map[string]Source{}, Rows: map[hotline.TrafficRow]Source{}}, k.Case
	if !k.mayRestrict() {
		return r
	}
	r.Codes = c.RestrictedCodes(readers)
	var free []string
	for _, l := range indicators.Listings(c.background(k.trail, k.Seen)) {
		source := Source{hotline.Party(l.Owner), l.OwnerTLP}
		var words []string
		visitWords(&hotline.Inquiry{Indicators: []string{l.Row.Source, l.Row.Target, l.Indicator, l.Network}},
			func(word string, telling bool) {
				if telling {
					words = append(words, word)
				}
			})
		// A value without a label is held back.
		if source.Party == c.Self || source.Label.MayPassOn() || l.PassOn ||
			seq.Covers(append(slices.Clip(l.Readers), source.Party), readers) {
			free = append(free, words...)
			continue
		}
		if l.Indicator+l.Network == "" {
			r.Rows[l.Row] = source
		}
		if k.Owners != nil && k.Owners.Only(Addr(l.Row.Target), c.Self) {
			free = append(free, l.Row.Target) // a warning does not make our own host a secret of its author
		}
		for _, word := range words {
			r.Words[word] = source
		}
	}
	for _, word := range free {
		delete(r.Words, word)
	}
	return r
}

// mayRestrict spares most statements the search for owners.
func (k *Known) mayRestrict() bool {
	strict := func(e *Entry) bool {
		label := cmp.Or(e.Label(), hotline.TLPAmber)
		return !label.MayPassOn() && (e.From != k.Case.Self || k.Case.Adopts() != "")
	}
	return slices.ContainsFunc(k.Trail(), func(c *Case) bool { return slices.ContainsFunc(c.Entries, strict) })
}

// RestrictedCodes returns the incident type and the severity of the adopted inquiry, if some of the
// readers may not see that. A code cannot be traced by its value, so only its source can tell.
func (c *Case) RestrictedCodes(readers []hotline.Party) map[string]Source {
	if c.Adopts() == "" {
		return nil
	}
	asked := c.adoptedReport()
	// The codes of an inquiry without a label are held back.
	if asked.TLP.MayPassOn() || asked.PassOn || seq.Covers(append(slices.Clip(asked.To), c.Adopts()), readers) {
		return nil
	}
	incident, severity := sensor.Classify(c.Hit)
	source := Source{c.Adopts(), asked.TLP}
	return map[string]Source{Code(schema.Incident, incident): source, Code(schema.Severity, severity): source}
}

// Code spells the answer to a coded question as one word.
func Code(name, answer string) string { return name + ":" + strings.ToLower(answer) }

// Except takes out of r what is ours.
func (r Restricted) Except(o Own) Restricted {
	for _, word := range slices.Concat(o.Words, seq.Map(o.Allowed, netip.Addr.String)) {
		delete(r.Words, word)
		delete(r.Codes, word)
	}
	for word := range r.Words {
		if IsAllowed(word, o.Allowed) {
			delete(r.Words, word)
		}
	}
	for row := range r.Rows {
		if slices.Contains(o.Allowed, Addr(row.Source)) || slices.ContainsFunc(o.Rows, func(x hotline.TrafficRow) bool {
			return isCopyOf(x, row) || isCopyOf(row, x)
		}) {
			delete(r.Rows, row)
		}
	}
	return r
}

// IsAllowed reports whether a value is an allowed address in any spelling, such as a network of one.
func IsAllowed(value string, allowed []netip.Addr) bool {
	in := glean.Addresses(value)
	return len(in) > 0 && seq.Covers(allowed, in)
}

// isCopyOf reports whether a row is another, perhaps without its target.
func isCopyOf(row, of hotline.TrafficRow) bool {
	row.Target = cmp.Or(row.Target, of.Target)
	return row == of
}

// OfRow returns the source of a restricted row, or zero.
func (r Restricted) OfRow(row hotline.TrafficRow) Source {
	for of, source := range r.Rows {
		if isCopyOf(row, of) {
			return source
		}
	}
	return Source{}
}

// Found is a restricted value in a body.
type Found struct {
	Source
	Value string
	Field string // instead of Value, the name of a coded fact
}

// In returns the restricted values in a body, with the values and codes of its excerpts. A row is
// named by its source.
func (r Restricted) In(b hotline.Body) (list []Found) {
	if len(r.Words)+len(r.Rows)+len(r.Codes) == 0 {
		return nil
	}
	rows := TrafficOf(b).Rows
	if a, ok := b.(*hotline.Admission); ok {
		for _, e := range a.Excerpts {
			_, body, _ := e.Open() // an excerpt that does not open is refused with its admission
			rows = append(rows, TrafficOf(body).Rows...)
			for _, code := range schema.Labels(cmp.Or(IncidentFactsOf(body), new(hotline.Facts))) {
				if name, _, _ := strings.Cut(code, ":"); r.Codes[code].Party != "" {
					list = append(list, Found{Source: r.Codes[code], Field: name})
				}
			}
		}
	}
	for _, row := range rows {
		if source := r.OfRow(row); source.Party != "" {
			list = append(list, Found{Source: source, Value: cmp.Or(row.Source, row.Target)})
		}
	}
	for _, word := range Words(b) {
		// A network of one would name its address twice.
		if network, _ := netip.ParsePrefix(word); r.Words[word].Party != "" && !network.IsSingleIP() {
			list = append(list, Found{Source: r.Words[word], Value: word})
		}
	}
	return seq.Unique(list)
}
