package hotline

import (
	"net/netip"
	"slices"
	"strings"
)

// Traffic is a sample of what was seen on the network: the observations of CORE §6.16. TrafficOf
// reads it from a body of any suite, and Convention.SetTraffic writes it.
type Traffic struct {
	Rows []TrafficRow `cbor:"1,keyasint" json:"rows"`
	// number of traffic rows left out
	Omitted uint64 `cbor:"2,keyasint,omitempty" json:"omitted,omitempty"`
}

// TrafficRow is one observation. First and one address are required; any other field is zero if it
// is unknown. Behind carrier-grade NAT, only the source port and the exact time find a subscriber.
type TrafficRow struct {
	First Time `cbor:"1,keyasint" json:"first"`
	// time of the last event, after First; 0 for a single moment
	Last Time `cbor:"2,keyasint,omitempty" json:"last,omitempty"`
	// Protocol is in upper case, such as "TCP".
	Protocol string `cbor:"3,keyasint,omitempty" json:"protocol,omitempty"`
	// Source and Target are addresses as netip.Addr prints them, unmapped and without a zone.
	Source     string `cbor:"4,keyasint,omitempty" json:"source,omitempty"`
	SourcePort uint16 `cbor:"5,keyasint,omitempty" json:"source_port,omitempty"`
	Target     string `cbor:"6,keyasint,omitempty" json:"target,omitempty"`
	TargetPort uint16 `cbor:"7,keyasint,omitempty" json:"target_port,omitempty"`
	// number of events observed
	Count uint64 `cbor:"8,keyasint,omitempty" json:"count,omitempty"`
}

const (
	maxProtocol = 16
	// maxCount limits the counts of events and omitted rows, so that they are exact in JSON and
	// safe to add.
	maxCount = 1<<53 - 1
)

// Validate checks the number of rows and each row. A nil Traffic is valid.
func (t *Traffic) Validate() error {
	switch {
	case t == nil:
		return nil
	case len(t.Rows) > MaxTrafficRows:
		return Refuse(CodeTooLarge, "%d observations, at most %d", len(t.Rows), MaxTrafficRows)
	case len(t.Rows) == 0 && t.Omitted == 0:
		return Refuse(CodeMalformed, "the observations are empty: leave them out")
	case t.Omitted > maxCount:
		return Refuse(CodeMalformed, "%d observations left out, at most %d", t.Omitted, uint64(maxCount))
	}
	for i := range t.Rows {
		if err := t.Rows[i].Validate(); err != nil {
			return prefixError(err, "observation %d", i+1)
		}
	}
	return nil
}

// Validate refuses a row without a time or an address, and a value that is not in canonical form.
func (r TrafficRow) Validate() error {
	switch {
	case r.First <= 0 || r.First > LastTime || r.Last > LastTime:
		return Refuse(CodeMalformed, "the time must be between 1970 and 9999")
	case r.Last != 0 && r.Last <= r.First:
		return Refuse(CodeMalformed, "the last time is not after the first: leave it out for one moment")
	case r.Source == "" && r.Target == "":
		return Refuse(CodeMalformed, "there is no address: give the source or the target")
	case len(r.Protocol) > maxProtocol || strings.HasPrefix(r.Protocol, "-") ||
		strings.Trim(r.Protocol, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-") != "":
		return Refuse(CodeMalformed, "protocol %q is not up to %d upper-case letters, digits and hyphens",
			truncateHitName(r.Protocol), maxProtocol)
	case r.Count > maxCount:
		return Refuse(CodeMalformed, "count %d, at most %d", r.Count, uint64(maxCount))
	}
	for _, text := range []string{r.Source, r.Target} {
		if text != "" && !isCanonicalIPAddress(text) {
			return Refuse(CodeMalformed, "%q is not an IP address in the form of RFC 5952", truncateHitName(text))
		}
	}
	return nil
}

func isCanonicalIPAddress(text string) bool {
	addr, err := netip.ParseAddr(text)
	return err == nil && addr.Zone() == "" && addr.Unmap().String() == text
}

// HasTargets reports whether any row contains a target address.
func (t Traffic) HasTargets() bool {
	return slices.ContainsFunc(t.Rows, func(r TrafficRow) bool { return r.Target != "" })
}

// WithoutTargets returns the rows without their target addresses, for readers other than the
// victim. A row that then has no address at all is counted in Omitted.
func (t Traffic) WithoutTargets() Traffic {
	out := Traffic{Omitted: t.Omitted}
	for _, r := range t.Rows {
		if r.Target = ""; r.Source == "" {
			out.addOmittedRows(1)
		} else {
			out.Rows = append(out.Rows, r)
		}
	}
	return out
}

func (t *Traffic) addOmittedRows(n uint64) { t.Omitted = min(min(t.Omitted, maxCount)+n, maxCount) }

// truncatedTo returns the first maxRows rows, and counts the others as left out.
func (t Traffic) truncatedTo(maxRows int) Traffic {
	if len(t.Rows) > maxRows {
		t.addOmittedRows(uint64(len(t.Rows) - maxRows))
		t.Rows = t.Rows[:maxRows]
	}
	t.Rows = slices.Clone(t.Rows)
	return t
}

// bodyFieldPointers points to the fields in which a body can hold traffic rows. From suite 3 on
// they go into typed; earlier suites carry them as lines in indicators or text.
type bodyFieldPointers struct {
	typed      **Traffic
	indicators *[]string
	text       *string
}

func trafficFieldPointers(b Body) bodyFieldPointers {
	switch b := b.(type) {
	case *Detection:
		return bodyFieldPointers{&b.Traffic, nil, &b.Text}
	case *Assessment:
		return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, nil}
	case *Alert:
		return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, nil}
	case *Supplement:
		return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, nil}
	case *Progress:
		return bodyFieldPointers{&b.Traffic, nil, &b.Text}
	case *Final:
		return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, nil}
	case *Information:
		if b.Facts != nil {
			return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, &b.Text}
		}
		return bodyFieldPointers{&b.Traffic, nil, &b.Text}
	case *Inquiry:
		return bodyFieldPointers{&b.Traffic, &b.Indicators, nil}
	case *ThirdPartyReport:
		return bodyFieldPointers{&b.Traffic, &b.Facts.Indicators, nil}
	}
	return bodyFieldPointers{}
}

// trafficFieldOf returns the value of the body's Traffic field (suite 3), or nil if it has none. It
// ignores rows that older suites carry as text.
func trafficFieldOf(b Body) *Traffic {
	if p := trafficFieldPointers(b); p.typed != nil {
		return *p.typed
	}
	return nil
}

// TrafficOf returns the observations of a body, in whichever form its suite has them. A detection
// without observations of its own has those of its hit.
func TrafficOf(b Body) Traffic {
	if t := trafficFieldOf(b); t != nil {
		return t.truncatedTo(len(t.Rows))
	}
	var lines []string
	p := trafficFieldPointers(b)
	if p.indicators != nil {
		lines = append(lines, *p.indicators...)
	}
	if p.text != nil {
		lines = append(lines, strings.Split(*p.text, "\n")...)
	}
	t, rest := SplitTraffic(lines)
	if d, ok := b.(*Detection); ok && d.Hit != nil && len(rest) == len(lines) {
		return d.Hit.Traffic()
	}
	return t
}

// SetTraffic replaces the traffic rows of a body, in the form that the convention's suite allows.
// Rows that do not fit are counted as omitted. readers are the statement's addressees or parties to
// notify; target addresses are refused if there is more than one. After an error the body is
// unchanged.
func (c *Convention) SetTraffic(b Body, t Traffic, readers []Party) error {
	p := trafficFieldPointers(b)
	t = t.truncatedTo(MaxTrafficRows)
	empty := len(t.Rows) == 0 && t.Omitted == 0
	if !empty {
		if p.typed == nil {
			return Refuse(CodeMalformed, "this kind of statement holds no observations")
		}
		if err := t.Validate(); err != nil {
			return err
		}
		if err := checkTargetsStayPrivate(&t, len(readers)); err != nil {
			return err
		}
	}
	var indicators, text []string
	if p.indicators != nil {
		_, indicators = SplitTraffic(*p.indicators)
	}
	if p.text != nil && *p.text != "" {
		_, text = SplitTraffic(strings.Split(*p.text, "\n"))
	}
	var typed *Traffic
	switch {
	case empty:
	case c.Suite >= Suite3:
		typed = &t
	case p.indicators == nil:
		text = append(text, t.formatLines()...)
	default:
		lines, ok := t.linesThatFit(MaxIndicators-len(indicators), Traffic.formatLines)
		if !ok {
			return Refuse(CodeTooLarge, "%d indicators leave no room for observations: remove some", len(indicators))
		}
		indicators = append(indicators, lines...)
	}
	p.setFields(typed, indicators, strings.Join(text, "\n"))
	return nil
}

func (p bodyFieldPointers) setFields(newTraffic *Traffic, newIndicators []string, newText string) {
	if p.typed != nil {
		*p.typed = newTraffic
	}
	if p.indicators != nil {
		*p.indicators = newIndicators
	}
	if p.text != nil {
		*p.text = newText
	}
}

// checkTargetsStayPrivate refuses target addresses in a body that several parties will read, so
// that no victim learns the addresses of another.
func checkTargetsStayPrivate(t *Traffic, readers int) error {
	if t != nil && readers > 1 && t.HasTargets() {
		return Refuse(CodeWrongAddressee, "the observations name targets, and %d parties would read them: "+
			"write one statement for each victim, or leave the targets out", readers)
	}
	return nil
}

// Traffic parses the rows of observed traffic that are stored as text in h.Notes, and skips other
// notes.
func (h *Hit) Traffic() Traffic {
	t, _ := SplitTraffic(h.Notes)
	return t
}

// SetTraffic replaces the traffic rows of the hit. They are stored in its notes under every suite,
// since an older node or desk of the same group would refuse a new field. Call it after adding the
// other notes: it counts rows that do not fit as omitted, and keeps one note free for the desk.
func (h *Hit) SetTraffic(t Traffic) error {
	t = t.truncatedTo(MaxTrafficRows)
	if len(t.Rows) > 0 || t.Omitted > 0 {
		if err := t.Validate(); err != nil {
			return err
		}
	}
	_, notes := SplitTraffic(h.Notes)
	packed, ok := t.linesThatFit(max(MaxHitNotes-1-len(notes), 0), Traffic.formatAsHitNotes)
	if !ok {
		return Refuse(CodeTooLarge, "%d notes leave no room for observations", len(notes))
	}
	h.Notes = append(notes, packed...)
	return nil
}
