package officer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
)

// Verified stands in place of a cause where every signature is good.
const Verified = "verified"

// Proof returns Verified, or the cause for which the signatures of a statement are not good.
func (s *Session) Proof(st *hotline.Statement) string {
	if err := s.Verify(st); err != nil {
		return err.Error()
	}
	return Verified
}

// WriteEntry prints a statement with its signatures, its places in the logs, its case and its
// meaning.
func (s *Session) WriteEntry(p *Sheet, v *desk.ShowView, st *hotline.Statement, body hotline.Body) {
	if v.Item.Retracted != nil && p.rows == nil { // before the content, which is no longer true
		p.Line(p.Word(codebook.Stages, "retracted"))
	}
	s.WriteStatement(p, st, body)
	p.writeRetraction(v.Item.Retracted)
	if body == nil || st.Carried() != nil && FactsOf(body) == nil {
		p.Field("body", p.Say("hidden", "why", OneLine(v.Unreadable)))
	}
	s.WriteProofs(p, v, st)
	p.WriteCase(v)
	p.WriteMeaning(&st.Header, body, v)
}

// WriteProof prints whether the signatures are good. proof is Verified, or the cause.
func (p *Sheet) WriteProof(proof string) {
	if proof == Verified {
		p.Field("signatures", p.Say("verified"))
		return
	}
	p.given("signatures", OneLine(proof))
}

// WriteProofs prints all that is provable of a statement: its signatures, its places in the logs,
// and the state of its acknowledgement.
func (s *Session) WriteProofs(p *Sheet, v *desk.ShowView, st *hotline.Statement) {
	p.WriteProof(s.Proof(st))
	p.writePlaces(v)
	p.writeWay(v)
}

// writePlaces prints the places of a statement in the logs, and the state of its acknowledgement.
func (p *Sheet) writePlaces(v *desk.ShowView) {
	number := func(n uint64) string { return strconv.FormatUint(n, 10) }
	p.Field("here", p.Say("here", "index", number(v.Item.Index), "time", p.Clock(v.Item.Time),
		"direction", p.Word(codebook.Directions, string(v.Item.Direction))))
	for _, m := range []struct {
		mark hotline.Marks
		code string
	}{{hotline.MarkTimeUnproven, "time-unproven"}, {hotline.MarkSkewed, "skewed"},
		{hotline.MarkRevokedSince, "revoked-since"}} {
		if v.Marks&m.mark != 0 {
			p.Field("mark", p.Word(codebook.Marks, m.code))
		}
	}
	place := func(name string, c *hotline.Claims) {
		p.Field(name, p.Say(name, "index", number(c.Index), "log", fmt.Sprintf("%s/%d", c.Party, c.Generation),
			"time", p.Clock(c.Time), "voters", number(c.Voters)))
	}
	if v.Tender != nil {
		place("tender", v.Tender)
	}
	for i := range v.Receipts {
		place("receipt", &v.Receipts[i])
	}
	for _, h := range v.Handed {
		p.Field("handed", p.Say("handed", "party", string(h.Party), "time", p.Clock(h.At), "by", h.By))
	}
	if v.Brought != "" {
		p.Field("brought", p.Say("brought", "by", v.Brought, "party", string(v.Item.From)))
	}
	for _, a := range v.Item.Addressees {
		if a.Awaited != 0 {
			p.Field("seat", p.awaited(a.Awaited))
		}
		p.named(p.Isolate(string(a.Party)),
			p.Say("addressee", "stage", p.Word(codebook.Stages, string(a.Stage)), "sequence", number(a.Sequence)))
	}
	command := "  (" + p.Isolate("hotline ack "+v.Item.ID.Short()) + ")"
	if a := v.Item.Ack; a != nil && a.Seats != 0 {
		p.Field("seat", p.awaited(a.Seats))
	}
	switch a := v.Item.Ack; {
	case a == nil:
	case a.Acknowledged:
		p.Field("acknowledged", p.Say("yes"))
	case a.Overdue:
		p.Field("acknowledge", p.Say("overdue-since", "time", p.Clock(a.Deadline))+command)
	default:
		p.Field("acknowledge", p.Say("by", "time", p.Clock(a.Deadline))+command)
	}
}

// writeWay prints each party that signed that it passed an own statement on.
func (p *Sheet) writeWay(v *desk.ShowView) {
	for _, w := range v.PassedOn {
		answer := p.Say("passed-answered")
		if w.Answer != "" {
			answer = p.Refusal(w.Answer)
		}
		p.Field("way", p.Say("passed-on", "party", string(w.By), "time", p.Clock(w.Time), "to",
			string(w.To), "answer", answer))
	}
}

// writeCarried prints the assessment in an automatic alert with its signers, and that no officer
// released the alert.
func (s *Session) writeCarried(p *Sheet, h *hotline.Header, in *hotline.Statement) {
	p.Field("released-by", p.Say("not-released"))
	p.given("assessment", in.ID.String())
	for _, id := range in.Header.Authors {
		p.Field("assessed-by", s.Author(p.Book, h.From, id))
	}
	s.decisions(p, &in.Header)
	p.given("assessed", p.Clock(in.Header.Assessed))
}

// WriteCase prints the stage of a case, and its overdue duties.
func (p *Sheet) WriteCase(v *desk.ShowView) {
	if c := v.Case; c != nil {
		p.Field("case", p.Isolate(c.ID.Key())+"  "+p.Word(codebook.Stages, string(c.Stage)))
		if c.Seat != 0 {
			p.Field("seat", p.Say("seat-has", "seat", p.Word(codebook.Seats, c.Seat.String())))
		}
		for _, l := range c.Lives {
			words := []string{p.Word(codebook.Stages, string(l.Stage))}
			for _, m := range l.Marks {
				words = append(words, p.Word(codebook.Stages, m))
			}
			p.named(p.Isolate(string(l.Teller)+" → "+string(l.Told)), strings.Join(words, ", "))
		}
		for _, t := range []struct {
			label string
			at    hotline.Time
		}{{"detected", c.Detected}, {"adopted", c.Opened}, {"assessed", c.Assessed}} {
			if c.Detected != 0 && t.at != 0 {
				p.given(t.label, p.Clock(t.at))
			}
		}
	}
	for i := range v.Late {
		p.Field("late", p.late(&v.Late[i]))
	}
}

// late returns an overdue duty with the time when it was done and the reason, as far as they are
// known.
func (p *Sheet) late(l *desk.LateView) string {
	parts := []string{p.Duty(l.Class) + " " + p.Isolate(strings.TrimSpace(l.Subject.Short()+" "+string(l.Peer))) +
		p.ofSeat(l.Seat),
		p.Say("overdue-since", "time", p.Clock(l.Due)), p.Say("at-entry", "index", strconv.FormatUint(l.Entry, 10))}
	if l.Done != 0 {
		parts = append(parts, p.Say("done", "time", p.Clock(l.Done)))
	}
	if l.Reason != "" {
		parts = append(parts, p.Word(codebook.Reasons, string(l.Reason)))
	}
	return strings.Join(parts, ", ")
}

// onlyText names the indicators and networks of a body that no tool will detect, or returns "".
func (p *Sheet) onlyText(body hotline.Body) string {
	facts := FactsOf(body)
	if facts == nil {
		return ""
	}
	list := indicators.Untyped(slices.Concat(facts.Indicators, facts.Networks))
	if len(list) == 0 {
		return ""
	}
	return p.Say("only-text", "list", OneLine(strings.Join(list, "; ")))
}

// WriteCautions prints the warnings of a message's signing sheet, for an officer who signs without
// that sheet.
func (p *Sheet) WriteCautions(m *Message) {
	for _, text := range append(p.hitCautions(m.Hit), p.onlyText(m.Body)) {
		if text != "" {
			p.Line(text)
		}
	}
}

// WriteMeaning ends a sheet with texts about the limits of a statement's meaning. v is nil where
// only the statement is known.
func (p *Sheet) WriteMeaning(h *hotline.Header, body hotline.Body, v *desk.ShowView) {
	if text := p.onlyText(body); text != "" && v == nil { // while the author can still correct them
		p.Field("mark", text)
	}
	switch h.Status {
	case hotline.Exercise:
		p.fixed("exercise")
	case hotline.Test:
		p.fixed("test")
	}
	if h.Kind == hotline.KindAutomaticAlert {
		p.fixed("automatic")
	}
	if v != nil && len(v.Receipts) > 0 {
		p.fixed("receipt")
	}
	if h.Kind == hotline.KindAcknowledgement || v != nil && hasAcknowledgement(&v.Item) {
		p.fixed("acknowledgement")
	}
	if body != nil && FactsOf(body) != nil {
		p.fixed("territory")
	}
	if n, most := len(h.To), mostAddressees(h.Kind, h.Case); n > most {
		p.Line(p.Say("parts", "count", strconv.Itoa((n+most-1)/most), "most", strconv.Itoa(most)))
	}
	if p.Language() != codebook.English {
		p.fixed("codes")
	}
	p.WriteNotice()
}

// hasAcknowledgement reports whether a person of any side has acknowledged the statement.
func hasAcknowledgement(it *desk.InboxItem) bool {
	return it.Ack != nil && it.Ack.Acknowledged ||
		slices.ContainsFunc(it.Addressees, func(a desk.AddresseeView) bool { return a.Stage == desk.StageAcknowledged })
}
