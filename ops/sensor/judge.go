package sensor

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// setTime sets the time of an observation from a timestamp that a program wrote.
func (o *observation) setTime(text string, zone *time.Location) (err error) {
	o.at, o.guessed, err = values.MachineTime(text, zone)
	return err
}

func (o *observation) ends() field.Ends {
	return field.Ends{From: o.from, To: o.to, FromPort: o.fromPort, ToPort: o.port}
}

// setEnds sets attacker and victim. A victim alone gets the address that stands for an unknown one.
func (o *observation) setEnds(e field.Ends) {
	o.from, o.to, o.fromPort, o.sourcePort, o.port = e.From, e.To, e.FromPort, e.FromPort, e.ToPort
	if !e.From.IsValid() && e.To.IsValid() {
		o.from = netip.IPv4Unspecified()
		o.notes |= noteNoAttacker
	}
}

// readStatus reads a record's own member "status", unless that is no text.
func (o *observation) readStatus(m *jsonMember) {
	if m.kind == '"' {
		o.marks.ReadStatus(values.Cell(unquote(m.raw)))
	}
}

// judge turns what a decoder guessed into notes for the operator, and applies the label and the
// status that the feed gave. It runs for every record of every feed; raw is the whole record.
func (o *observation) judge(raw []byte, opt *Options) error {
	if o.marks.ReadRecord(raw); o.marks.UnknownLabel != "" {
		o.notes |= noteMarking
	}
	if o.marks.Status != "" {
		return fmt.Errorf("it is marked %s, and a hit is always an actual event", o.marks.Status)
	}
	if o.guessed&values.GuessedZone != 0 && opt.Zone == time.UTC {
		o.notes |= noteNoOffset
	} else if o.guessed&values.GuessedZone != 0 {
		o.notes |= noteZone
	}
	if o.guessed&values.NoSeconds != 0 {
		o.notes |= noteNoSeconds
	}
	if o.marks.Label != 0 {
		// The label comes first, where truncation cannot remove it.
		o.label = o.marks.Label.String()
		o.signature = sanitizeForDisplay(o.label+" "+strings.TrimPrefix(o.signature, o.label+" "), hotline.MaxHitText)
		o.family = o.label + o.family
	}
	return nil
}
