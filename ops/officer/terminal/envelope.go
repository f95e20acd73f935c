package terminal

import (
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// envelopeLine formats the statement in an envelope as one line.
func (p *Sheet) envelopeLine(it *desk.EnvelopeItem) string {
	if it.Kind == 0 {
		return p.Isolate(it.ID.Short())
	}
	return p.Sign(it.Status) + " " + p.Isolate(it.ID.Short()) + "  " +
		p.headerColumns(it.Precedence, it.Status, it.Kind)
}

// WriteOutgoing prints the statements that wait for a party's receipt, with the file for each.
func (p *Sheet) WriteOutgoing(to hotline.Party, list []words.WrittenEnvelope, now hotline.Time) {
	if len(list) == 0 {
		p.Line(p.Say("envelope-none", "party", string(to)))
		return
	}
	for i := range list {
		v := &list[i]
		line := p.envelopeLine(&v.Statement) + " " + p.Say("envelope-since", "time", p.Clock(v.Tendered),
			"span", words.FormatDuration(time.Duration(now-v.Tendered)*time.Millisecond))
		if v.File != "" {
			line += "  " + p.bidiIsolatedLine(v.File)
		}
		if v.Sealed != "" {
			line += "  " + p.bidiIsolatedLine(v.Sealed)
		}
		p.Line(line)
	}
	if post := list[0].Post; post != nil {
		p.Line(strings.TrimSpace(p.Say("envelope-hand", "party", string(to)) + "  " + p.bidiIsolatedLine(*post)))
		return
	}
	p.Line(p.Say("envelope-until", "party", string(to)))
}

// WriteIncoming prints the outcome of reading each envelope, and the receipt files for the courier
// to take back.
func (p *Sheet) WriteIncoming(list []words.EnvelopeOutcome, receiptPaths []string) {
	for i := range list {
		o := &list[i]
		line := p.Say(envelopeWords[o.Result], "party", string(o.Party))
		if !o.ID.IsZero() {
			line += "  " + p.envelopeLine(&o.EnvelopeItem)
		}
		if o.Code != "" {
			line += "  " + p.Isolate(string(o.Code)+": "+prose.OneLine(o.Text))
		} else if o.Result == words.EnvelopeSkipped {
			line += "  " + p.bidiIsolatedLine(o.Text)
		}
		p.Line(line + "  " + p.bidiIsolatedLine(o.File))
	}
	if len(receiptPaths) > 0 {
		p.Line(p.Say("envelope-answers"))
	}
	for _, path := range receiptPaths {
		p.Line("  " + p.bidiIsolatedLine(path))
	}
}

// envelopeWords maps each outcome of reading an envelope to its sentence in the codebook.
var envelopeWords = map[string]string{words.EnvelopeTaken: "envelope-taken", words.EnvelopeKnown: "envelope-known",
	words.EnvelopeRejected:  "envelope-rejected",
	words.EnvelopeReceipted: "envelope-receipted", words.EnvelopeRefused: "envelope-refused",
	words.EnvelopeFile: "envelope-file", words.EnvelopeUnknown: "envelope-unknown", words.EnvelopeOther: "envelope-other",
	words.EnvelopeSkipped: "envelope-skipped"}
