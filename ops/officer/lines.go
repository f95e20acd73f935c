package officer

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// The most columns of free text in one line: behind a title, and behind facts.
const (
	titleColumns = 60
	factsColumns = 120
)

// ItemLine returns a statement of the inbox as one line.
func (p *Sheet) ItemLine(it *desk.InboxItem) string {
	route := string(it.From)
	if len(it.To) > 0 {
		route += "→" + JoinParties(it.To)
	}
	parts := []string{p.Sign(it.Status) + " " + p.Isolate(it.ID.Short()), p.Isolate(p.Clock(it.Time)),
		p.Column("direction", p.Word(codebook.Directions, string(it.Direction))) + " " +
			p.Column("precedence", p.Precedence(it.Precedence)) + " " +
			p.Column("status", p.Status(it.Status)) + " " + p.Column("kind", p.Kind(it.Kind)) + " " + p.Isolate(route)}
	if it.Retracted != nil {
		parts = append(parts, p.Word(codebook.Stages, "retracted"))
	}
	if it.Verdict != 0 {
		parts = append(parts, p.Verdict(it.Verdict))
	}
	if it.Code != "" {
		parts = append(parts, p.Say("rejected", "code", string(it.Code)))
	}
	if it.Seats != 0 {
		parts = append(parts, p.Word(codebook.Seats, it.Seats.String()))
	}
	for _, a := range it.Addressees {
		parts = append(parts, p.Isolate(string(a.Party))+":"+p.Word(codebook.Stages, string(a.Stage)))
		if a.Awaited != 0 && a.Awaited != it.Seats {
			parts = append(parts, p.awaited(a.Awaited))
		}
	}
	switch a := it.Ack; {
	case a == nil:
	case a.Acknowledged:
		parts = append(parts, p.Say("acknowledged"))
	case a.Overdue:
		parts = append(parts, p.Say("acknowledgement-overdue", "time", p.Clock(a.Deadline)))
	default:
		parts = append(parts, p.Say("acknowledge-by", "time", p.Clock(a.Deadline)))
	}
	if a := it.Ack; a != nil && a.Seats != 0 && a.Seats != it.Seats {
		parts = append(parts, p.awaited(a.Seats))
	}
	return strings.Join(parts, "  ")
}

// awaited says which seats still have to answer.
func (p *Sheet) awaited(seats hotline.Seats) string {
	return p.Say("seat-awaited", "seat", p.Word(codebook.Seats, seats.String()))
}

// ofSeat returns the seat that owes a duty, as the end of the duty's name; "": the party as a
// whole.
func (p *Sheet) ofSeat(seat hotline.Seats) string {
	if seat == 0 {
		return ""
	}
	return " [" + p.Word(codebook.Seats, seat.String()) + "]"
}

// DraftLine returns a draft as one line.
func (p *Sheet) DraftLine(h *hotline.Header, id hotline.ID, since hotline.Time, waitsFor string) string {
	return strings.Join([]string{p.Sign(h.Status) + " " + p.Isolate(id.Short()), p.Isolate(p.Clock(since)),
		p.Column("precedence", p.Precedence(h.Precedence)) + " " + p.Column("status", p.Status(h.Status)) +
			" " + p.Column("kind", p.Kind(h.Kind)) + " → " +
			p.parties(h.To), p.Say("draft-waits", "officer", waitsFor)}, "  ")
}

// DutyLine returns an open duty as one line, as of now.
func (p *Sheet) DutyLine(d *desk.DutyView, now hotline.Time) string {
	line := Pad(p.Say("duty", "duty", p.Duty(d.Class)), 26) + " " + p.Isolate(d.Subject.Short())
	if d.Peer != "" {
		line += " " + p.Isolate(string(d.Peer))
	}
	line += p.ofSeat(d.Seat)
	if d.Status != 0 {
		line += " " + p.Signed(d.Status)
	}
	if d.Precedence != 0 {
		line += " " + p.Precedence(d.Precedence)
	}
	left := time.Duration(d.Deadline-now) * time.Millisecond
	if d.Overdue || left < 0 {
		line += ", " + p.Say("overdue-since", "time", p.Clock(d.Deadline))
	} else {
		line += ", " + p.Say("due", "time", p.Clock(d.Deadline), "span", Span(left))
	}
	if n := d.Next; n != nil && n.Office != "" {
		line += "; " + p.Say("then", "office", p.Word(codebook.Offices, OneLine(n.Office)), "targets",
			OneLine(strings.Join(n.Targets, " ")), "time", p.Clock(n.Due))
	}
	return line
}

// EventLine returns an event of a watch as one line.
func (p *Sheet) EventLine(e *desk.Event) string {
	parts := []string{p.Isolate(p.Hour(e.Time)) + " ", p.Column("event", p.Word(codebook.Events, string(e.Type)))}
	add := func(part string) { parts = append(parts, part) }
	if e.Status != 0 {
		add(p.Signed(e.Status))
	}
	if e.Precedence != 0 {
		add(p.Precedence(e.Precedence))
	}
	if e.Kind != 0 {
		add(p.Kind(e.Kind))
	}
	if !e.ID.IsZero() {
		add(p.Isolate(e.ID.Short()))
	}
	if e.From != "" {
		add(p.Say("of", "party", string(e.From)))
	}
	if e.Peer != "" && e.Peer != e.From {
		add(p.Isolate(string(e.Peer)))
	}
	if e.Duty != 0 {
		add(p.Say("duty", "duty", p.Duty(e.Duty)) + p.ofSeat(e.Seat))
	}
	if e.Overdue {
		add(p.Say("overdue"))
	}
	if e.Office != "" {
		add(p.Word(codebook.Offices, OneLine(e.Office)) + " (" + p.Isolate(OneLine(strings.Join(e.Targets, " "))) + ")")
	}
	if e.Text != "" {
		add(p.Isolate(OneLine(e.Text)))
	}
	switch e.Type {
	case desk.EventBegin:
		add(p.Say("at-entry", "index", strconv.FormatUint(e.Index, 10)))
	case desk.EventLost:
		add(p.Say("missed", "count", strconv.FormatUint(e.Index, 10), "command", "hotline status, hotline inbox"))
	}
	return strings.Join(parts, " ")
}

// HitLine returns a sensor hit as one line.
func (p *Sheet) HitLine(h *hotline.Hit) string {
	text := p.Word(codebook.HitDirections, h.Direction.String()) + " " +
		p.Word(codebook.HitEvidence, h.Evidence.String())
	if from := h.SeenFrom(); from != nil {
		text = p.Say("seen-from", "parties", JoinParties(from)) + ", " + text
	}
	if !h.RolesConfirmed {
		text += ", " + p.Say("hit-unconfirmed")
	}
	if h.Nature != 0 {
		text += ", " + p.Word(codebook.HitNatures, h.Nature.String())
	}
	to := ""
	if len(h.To) > 0 {
		to = " → " + firstOf(h.To, h.ToTotal)
	}
	port := ""
	if h.Port != 0 {
		port = " " + p.Say("hit-port", "port", strconv.Itoa(int(h.Port)))
	}
	if h.Reporter != "" {
		port += " [" + p.Isolate(h.Reporter) + "]"
	}
	text += " " + p.Isolate(firstOf(h.From, h.FromTotal)+to) + port +
		" " + p.Isolate(fmt.Sprintf("×%d %s: %s", h.Count, h.Protocol, h.Signatures[0]))
	return strings.Join(append([]string{text}, p.hitCautions(h)...), "; ")
}

// firstOf returns the first of a list, with the number of the others.
func firstOf(list []string, total uint) string {
	if total > 1 {
		return fmt.Sprintf("%s (+%d)", list[0], total-1)
	}
	return list[0]
}

// Sentence returns the coded facts of a party's statement as a sentence.
func (p *Sheet) Sentence(from hotline.Party, f *hotline.Facts) string {
	return p.Text("console.facts", "party", string(from), "nature", p.Fact("nature", int(f.Nature)),
		"category", p.Fact("category", int(f.Category)),
		"relation", p.Fact("relation", int(f.Relation)), "state", p.Fact("state", int(f.State)))
}

// Title names a statement in one line: status, precedence, kind, sender and first words.
func (p *Sheet) Title(h *hotline.Header, body hotline.Body) string {
	line := p.Signed(h.Status) + " " + p.Precedence(h.Precedence) + " " + p.Kind(h.Kind) + " " +
		p.Say("of", "party", string(h.From))
	if words := p.FirstWords(body); words != "" {
		line += ": " + words
	}
	return line
}

// FirstWords returns the beginning of a body: of its text, else of its first question, else its
// coded facts.
func (p *Sheet) FirstWords(body hotline.Body) string {
	if body == nil {
		return ""
	}
	var text string
	v := reflect.ValueOf(body).Elem()
	if f := v.FieldByName("Text"); f.IsValid() {
		text = f.String()
	}
	if q := v.FieldByName("Questions"); text == "" && q.IsValid() && q.Len() > 0 {
		text = q.Index(0).String()
	}
	if facts := FactsOf(body); text == "" && facts != nil {
		return codebook.Sentence(p.Fact("nature", int(facts.Nature)) + ", " + p.Fact("category", int(facts.Category)))
	}
	text = strings.Join(strings.Fields(OneLine(text)), " ")
	if part := Cut(text, titleColumns); part != text {
		if end := strings.LastIndexByte(part, ' '); end > len(part)/2 {
			// some languages have no blanks
			part = part[:end]
		}
		text = part + "…"
	}
	return p.Isolate(text)
}

// FactsLine returns the coded facts of a statement and its first words as one line. For an
// automatic alert the line names the officer of the assessment, and says that no officer released
// the alert.
func (s *Session) FactsLine(p *Sheet, st *hotline.Statement, body hotline.Body) string {
	var parts []string
	add := func(label, value string) { parts = append(parts, p.Label(label)+": "+value) }
	if in := st.Carried(); in != nil {
		add("released-by", p.Say("not-released"))
		add("assessed-by", s.Author(p.Book, in.Header.From, in.Header.Authors[0]))
	}
	f := FactsOf(body)
	add("nature", p.coded("nature", int(f.Nature)))
	add("category", p.coded("category", int(f.Category)))
	add("relation", p.coded("relation", int(f.Relation)))
	if len(f.Sectors) > 0 {
		add("sectors", p.codedList("sectors", f.Sectors))
	}
	add("state", p.coded("state", int(f.State)))
	if len(f.Networks) > 0 {
		add("networks", p.Isolate(OneLine(firstOf(f.Networks, uint(len(f.Networks))))))
	}
	for _, name := range []string{"Text", "Note"} {
		if text := reflect.ValueOf(body).Elem().FieldByName(name); text.IsValid() && text.String() != "" {
			add(strings.ToLower(name),
				p.Isolate(Cut(OneLine(strings.Join(strings.Fields(text.String()), " ")), factsColumns)))
		}
	}
	return strings.Join(parts, "; ")
}

// WriteSent prints the place of a sent statement in the log, or the officer who must sign the draft
// next.
func (p *Sheet) WriteSent(x *Sent) {
	h, v := &x.Statement.Header, x.Place
	if v == nil {
		id := x.Statement.ID.Short()
		fmt.Fprintf(p, "draft %s of %s waits for %s: hotline release %s  %s\n", id, h.Kind,
			x.WaitsFor.Name, id, p.Signed(h.Status))
		return
	}
	if x.Kept {
		fmt.Fprintf(p, "%s %s is signed and kept on this machine  %s\n", h.Kind, v.ID, p.Signed(h.Status))
		for i := range x.Files {
			fmt.Fprintf(p, "  give this file to %s: %s\n", x.Files[i].To, OneLine(x.Files[i].File))
		}
		return
	}
	verb := "is entry"
	if v.Existing {
		verb = "was entry"
	}
	fmt.Fprintf(p, "%s %s %s %d of the log, %s  %s\n", h.Kind, v.ID, verb, v.Index, p.Clock(v.Time), p.Signed(h.Status))
	for _, q := range v.Sequences {
		fmt.Fprintf(p, "  tendered to %s as number %d\n", q.To, q.N)
	}
}
