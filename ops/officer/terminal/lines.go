package terminal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// QuestionLines returns a question in two lines: its id, its author, its label and its first words,
// then its closing time and its count.
func (p *Sheet) QuestionLines(questionWithVotes *words.Counted) []string {
	head := p.withLabel(questionWithVotes.ID.Short()+"  "+p.party(questionWithVotes.From), questionWithVotes.Count.TLP)
	return []string{p.Short(head+"  "+p.Formatter().FirstWords(questionWithVotes.Asks), 0),
		"    " + p.Label("closes") + " " + p.Clock(questionWithVotes.Count.Closes) + "; " + p.Formatter().VoteSummary(questionWithVotes.Count)}
}

// FileLine returns a line for a file: statement, author, arrived part, label and name. Why a file
// is gone follows on a line of its own.
func (p *Sheet) FileLine(f *desk.FileView) string {
	progress, why := p.Formatter().FormatDownloadProgress(f), ""
	if f.Gone != "" {
		why = "\n    " + progress
		progress = "-"
	}
	return p.Short(strings.Join([]string{f.Statement.Short(), p.party(f.From), progress,
		p.Isolate(f.TLP.String()), p.bidiIsolatedLine(f.Name)}, "  "), 0) + why
}

// ItemLine returns a statement of the inbox as one line.
func (p *Sheet) ItemLine(it *desk.InboxItem) string {
	route := p.Named(string(it.From))
	if len(it.To) > 0 {
		route += "→" + p.Named(prose.JoinParties(it.To))
	}
	parts := []string{p.Sign(it.Status) + " " + p.Isolate(it.ID.Short()), p.Isolate(p.Clock(it.Time)),
		p.Column("direction", p.Word(codebook.Directions, string(it.Direction))) + " " +
			p.headerColumns(it.Precedence, it.Status, it.Kind) + " " + p.Isolate(route)}
	if it.Retracted != nil {
		parts = append(parts, p.retractionMark(it.Retracted))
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
		parts = append(parts, p.Isolate(string(a.Party))+":"+p.Formatter().Stage(a.Stage))
		if a.Awaited != 0 && a.Awaited != it.Seats {
			parts = append(parts, p.Formatter().FormatAwaitedSeats(a.Awaited))
		}
	}
	switch a := it.Ack; {
	case a == nil:
	case a.Acknowledged:
		parts = append(parts, p.Say("acknowledged"))
	case a.Overdue:
		parts = append(parts, p.Say("acknowledgement-overdue", "time", p.Clock(a.Deadline)))
	case p.Now != 0:
		parts = append(parts, p.Say("acknowledge-by", "time", p.Clock(a.Deadline))+
			" ("+p.Formatter().TimeLeft(a.Deadline, p.Now)+")")
	default:
		parts = append(parts, p.Say("acknowledge-by", "time", p.Clock(a.Deadline)))
	}
	if a := it.Ack; a != nil && a.Seats != 0 && a.Seats != it.Seats {
		parts = append(parts, p.Formatter().FormatAwaitedSeats(a.Seats))
	}
	line := strings.Join(parts, "  ")
	if it.Title == "" {
		return line
	}
	// The title comes last and is quoted, so that the sender's text cannot be mistaken for another
	// column.
	return p.withLabel(line, it.TLP) + `  "` + p.bidiIsolatedLine(it.Title) + `"`
}

// DraftLine returns a draft as one line.
func (p *Sheet) DraftLine(h *hotline.Header, id hotline.ID, since hotline.Time, waitsFor string) string {
	return strings.Join([]string{p.Sign(h.Status) + " " + p.Isolate(id.Short()), p.Isolate(p.Clock(since)),
		p.headerColumns(h.Precedence, h.Status, h.Kind) + " → " +
			p.Formatter().Parties(h.To), p.Say("draft-waits", "officer", waitsFor)}, "  ")
}

// DutyLine returns an open duty as one line, as of now.
func (p *Sheet) DutyLine(d *desk.DutyView, now hotline.Time) string {
	line := Pad(p.Say("duty", "duty", p.Duty(d.Class)), 26) + " " + p.Isolate(d.Subject.Short())
	if d.Peer != "" {
		line += " " + p.party(d.Peer)
	}
	line += p.Formatter().DutySeatSuffix(d.Seat)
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
		line += ", " + p.Say("due", "time", p.Clock(d.Deadline), "span", p.Formatter().Remaining(left))
	}
	if n := d.Next; n != nil && n.Office != "" {
		line += "; " + p.Say("then", "office", p.Word(codebook.Offices, prose.OneLine(n.Office)), "targets",
			prose.OneLine(strings.Join(n.Targets, " ")), "time", p.Clock(n.Due))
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
		add(p.party(e.Peer))
	}
	if e.Duty != 0 {
		add(p.Say("duty", "duty", p.Duty(e.Duty)) + p.Formatter().DutySeatSuffix(e.Seat))
	}
	if e.Overdue {
		add(p.Say("overdue"))
	}
	if e.Office != "" {
		add(p.Word(codebook.Offices, prose.OneLine(e.Office)) + " (" +
			p.bidiIsolatedLine(strings.Join(e.Targets, " ")) + ")")
	}
	if e.Text != "" {
		add(p.bidiIsolatedLine(e.Text))
	}
	switch e.Type {
	case desk.EventBegin:
		add(p.Say("at-entry", "index", decimal(e.Index)))
	case desk.EventLost:
		add(p.Say("missed", "count", decimal(e.Index), "command", "hotline status, hotline inbox"))
	}
	return strings.Join(parts, " ")
}

// Title names a statement in one line: status, precedence, kind, sender and first words.
func (p *Sheet) Title(h *hotline.Header, body hotline.Body) string {
	line := p.Signed(h.Status) + " " + p.Precedence(h.Precedence) + " " + p.Kind(h.Kind) + " " +
		p.Say("of", "party", string(h.From))
	if words := p.Formatter().FirstWords(body); words != "" {
		line += ": " + words
	}
	return line
}

// WriteSent prints where a sent statement was logged, or who must sign the draft next.
func (p *Sheet) WriteSent(x *words.Sent) {
	h, v := &x.Statement.Header, x.Place
	if v == nil {
		id := x.Statement.ID.Short()
		fmt.Fprintf(p, "draft %s of %s waits for %s: %s  %s\n", id, h.Kind,
			x.WaitsFor.Name, codebook.Command(p.Book, "hotline release "+id), p.Signed(h.Status))
		return
	}
	if x.Kept {
		fmt.Fprintf(p, "%s %s is signed and kept on this machine  %s\n", h.Kind, v.ID, p.Signed(h.Status))
		for i := range x.Files {
			f := &x.Files[i]
			fmt.Fprintf(p, "  give this file to %s: %s\n", p.party(f.To), prose.OneLine(f.File))
			if f.Post != nil && *f.Post != "" {
				fmt.Fprintf(p, "  the address of %s: %s\n", f.To, prose.OneLine(*f.Post))
			}
		}
		return
	}
	verb := "is entry"
	if v.Existing {
		verb = "was entry"
	}
	fmt.Fprintf(p, "%s %s %s %d of the log, %s  %s\n", h.Kind, v.ID, verb, v.Index, p.Clock(v.Time), p.Signed(h.Status))
	for _, q := range v.Sequences {
		if p.Verbose {
			fmt.Fprintf(p, "  tendered to %s as number %d\n", q.To, q.N)
		} else if slices.Contains(x.ToCarry, q.To) {
			p.Line("  " + p.Text("console.carry-command", "party", string(q.To), "command", "hotline envelope write "+string(q.To)+" DIR"))
		} else {
			fmt.Fprintf(p, "  on its way to %s\n", p.party(q.To))
		}
	}
}

// PictureLine formats one party's weekly counts of sensor events as a line.
func (p *Sheet) PictureLine(x *words.PartyPicture) string {
	if x.Unreadable != "" {
		return p.party(x.Party) + "  " + p.Say("seen-unread", "why", x.Unreadable)
	}
	if x.Picture == nil {
		return p.party(x.Party) + "  " + p.Say("seen-unsent")
	}
	return p.party(x.Party) + "  " + strings.Join(p.Formatter().FormatEventCounts(x.Picture.Seen), "; ")
}
