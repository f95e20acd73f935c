package terminal

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
)

// WriteAttacks prints each attack of an overview with the commands of its tasks, and counts the
// cases that were not read.
func (p *Sheet) WriteAttacks(o *board.Overview, command CommandFunc) {
	p.writeAttacks(board.New(o.List(o.Status.Clock)), o.Status, command)
}

func (p *Sheet) writeAttacks(b *board.Board, v *desk.StatusView, command CommandFunc) {
	attacks := b.Attacks()
	if len(attacks) > 0 {
		p.Line(p.Text("console.attacks"))
	}
	p.writeSituations(attacks, v, command)
	if unread := b.Rest.UnreadCases; unread > 0 {
		p.Line(p.Text("console.attacks-unread", "count", strconv.Itoa(unread)))
	}
}

func (p *Sheet) writeSituations(list []*board.Situation, v *desk.StatusView, command CommandFunc) {
	w := &board.Writer{Formatter: p.Formatter(), Unfolded: p.Verbose, AllReports: p.Verbose}
	for _, s := range list {
		t := w.Write(s)
		p.writeSituationHead(t)
		for _, l := range w.Plain(t, p.Clock) {
			margin := indent + strings.Repeat("  ", l.Depth)
			switch {
			case l.Words != "":
				p.writeQuoted(margin, l.Words)
			case l.Due != 0:
				due := p.Say("by", "time", p.Clock(l.Due)) + " (" + w.TimeLeft(l.Due, v.Clock) + ")"
				p.Line(margin + p.List([]string{l.Text, due}))
			default:
				p.Line(margin + l.Text)
			}
			if l.Todo != nil && l.Todo.Item != nil && command(l.Todo.Item.Task) != "" {
				p.Line(margin + "  " + p.command(command(l.Todo.Item.Task)))
			}
		}
		p.writeCommands(t, command)
	}
}

func (p *Sheet) writeSituationHead(t *board.Text) {
	head := []string{"  " + p.Signed(t.Status)}
	if t.Precedence != 0 && (t.IsAttack() || t.Section != board.WaitingSection) {
		head[0] += " " + p.Precedence(t.Precedence)
	}
	if !t.IsAttack() {
		p.Line(p.withLabel(head[0]+"  "+t.Title, t.Label))
		p.Line(indent + p.Isolate(t.Matters[0].ID.Short()))
		if t.Words != "" {
			p.writeQuoted(indent, t.Words)
		}
		return
	}
	head = append(head, p.Isolate(t.Label.String()), t.Route)
	if t.Risk != "" {
		head = append(head, t.Risk)
	}
	p.Line(head...)
	p.writeQuoted(indent, t.Title)
}

// writeCommands prints how to read each row of an attack, and how to take our turn in it. A folded
// table has only the commands of our turn.
func (p *Sheet) writeCommands(t *board.Text, command CommandFunc) {
	for _, a := range t.Rows {
		var lines []string
		if !t.IsFolded {
			lines = []string{"hotline show " + a.Subject.Short()}
		}
		lines = append(lines, a.Commands...)
		for _, it := range t.InLines {
			if it.Task.Class != 0 && it.Task.Action != 0 && it.Task.IsToldBy([]board.AttackRow{*a}) {
				lines = append(lines, command(it.Task))
			}
		}
		for n, line := range lines {
			switch {
			case line == "" || slices.Contains(lines[:n], line):
			case len(t.Rows) > 1:
				p.Line(indent+p.Isolate(p.Formatter().PartyNames(t.StatesIn([]*board.AttackRow{a}))), p.command(line))
			default:
				p.Line(indent + p.command(line))
			}
		}
	}
	if t.IsFolded {
		p.Line(indent+p.Text("console.attack-card-rows"), p.command("hotline status --verbose"))
	}
}

// WriteEndQuestions asks a victim about reports of an end, with the command of each answer. Those
// send a phrase, because a liaison may not sign a confirmation.
func (p *Sheet) WriteEndQuestions(reports []*casefile.Statement) {
	for _, x := range reports {
		offer := func(answer string, says hotline.Confirmation) {
			p.Line("  " + answer)
			p.Line(indent + p.command(board.PhraseCommand(x.From, x, casefile.Phrase(says))))
		}
		p.Line()
		p.Line(board.AskAboutEnd(p.Formatter(), x.From))
		offer(p.Text("console.step-ended"), hotline.TrafficEnded)
		offer(p.Text("console.step-continues"), hotline.TrafficContinues)
	}
}
