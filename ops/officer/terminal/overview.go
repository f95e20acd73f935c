package terminal

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// soon is how near a deadline must be for its task to need the officer now.
const soon = hotline.Time(24 * 3600_000)

// CommandFunc returns the command that does a task, or "".
type CommandFunc func(*view.Task) string

// WriteOverview prints the status in the words and the order of the desk: what this officer must
// do, the attacks that go on, what is disputed or late, what others must do, and last the lines and
// the group.
func (p *Sheet) WriteOverview(v *desk.StatusView, o *view.Overview, command CommandFunc) {
	if len(v.Duties) > 0 && prose.LogAhead(v.Time, v.Clock) {
		p.Line(p.Text("attention.act-now"))
	}
	var mine, waits, later []view.Task
	for _, t := range o.Alarms {
		if t.Action == 0 && (t.Class == hotline.DutyAcknowledge || t.Item.Step == desk.StepTelephone) {
			waits = append(waits, t) // it rings for a colleague
		} else {
			mine = append(mine, t)
		}
	}
	for _, t := range o.Tasks {
		switch {
		case t.Count <= 1 && t.IsToldBy(o.Attacks):
		case t.Deadline > v.Clock+soon && !t.Stop:
			later = append(later, t)
		default:
			mine = append(mine, t)
		}
	}
	switch {
	case len(mine) > 0:
	case slices.ContainsFunc(view.AttentionFromStatus(v).Items, isUrgentAmendment) && !o.ForColleague:
	case o.ForColleague:
		p.Line(p.Text("attention.for-colleague"))
	case !o.Stale && !o.Named && o.More == 0 && len(o.Attacks)+len(o.Unread)+o.UnreadCases == 0:
		p.Line(p.Text("console.calm"))
	}
	p.WriteTasks(p.Text("console.needs-you"), mine, v, command)
	if v.Triage > 0 {
		p.Line(p.Text("console.shift-hits", "count", decimal(v.Triage)), "("+p.Isolate("hotline triage")+")")
	}
	p.WriteAttacks(o, v, command)
	p.WriteMarked(o, v.Party)
	var colleagues, others []view.Task
	cards := view.FoldCards(o.Attacks)
	for _, t := range append(waits, o.Waits...) {
		if t.IsToldBy(o.Attacks) || !p.Verbose && slices.ContainsFunc(cards, func(a view.Attack) bool { return a.Card.Holds(&t) }) {
			continue
		}
		if t.Class != 0 && view.WhoOwes(t.Class) == view.Ours || t.Item.Step == desk.StepWrite {
			colleagues = append(colleagues, t)
		} else {
			others = append(others, t)
		}
	}
	p.WriteTasks(p.Text("console.owed-by-us"), colleagues, v, command)
	p.WriteTasks(p.Text("console.we-wait"), others, v, command)
	p.WriteTasks(p.Text("console.due-later"), later, v, command)
	p.writeItemsWithoutTask(v, slices.Concat(o.Alarms, o.Tasks, o.Waits))
	if o.More > 0 {
		p.Line(p.Say("more-duties", "count", decimal(o.More)))
	}
	p.Line()
	if p.Verbose {
		p.WriteStatus(v)
		return
	}
	p.writeLineGroups(v)
	p.writePosts(v)
	p.writeNode(v)
	p.writeAlarms(v)
	p.Line(p.Say("verbose", "flag", "hotline status --verbose"))
}

// WriteAttacks prints the row of each attack that goes on, and counts the cases that were not read.
// Below a row stand the commands of the tasks that it holds. Unless the sheet is verbose, the rows
// of a card are one entry.
func (p *Sheet) WriteAttacks(o *view.Overview, v *desk.StatusView, command CommandFunc) {
	if len(o.Attacks) > 0 {
		p.Line(p.Text("console.attacks"))
	}
	f, rows := p.Formatter(), o.Attacks
	if !p.Verbose {
		rows = view.FoldCards(rows)
	}
	for n := range rows {
		a := &rows[n]
		if a.Card == nil || p.Verbose {
			p.writeAttack(a, f.AttackText(a, v.Party), v.Clock)
			for _, line := range commandsOf(a, o.Tasks, command) {
				p.Line(indent + p.Isolate(line))
			}
			continue
		}
		p.writeAttack(a, f.CardText(a.Card, v.Party), v.Clock)
		for _, x := range a.Card.Rows {
			for _, line := range commandsOf(&x, o.Tasks, command)[1:] {
				p.Line(indent+p.Isolate(string(x.First.Other)), p.Isolate(line))
			}
		}
		p.Line(indent+p.Text("console.attack-card-rows"), p.Isolate("hotline status --verbose"))
	}
	if o.UnreadCases > 0 {
		p.Line(p.Text("console.attacks-unread", "count", strconv.Itoa(o.UnreadCases)))
	}
}

func (p *Sheet) writeAttack(a *view.Attack, row view.AttackText, now hotline.Time) {
	due := func(text string, at hotline.Time) string {
		if at == 0 {
			return text
		}
		return text + " (" + p.Formatter().TimeLeft(at, now) + ")"
	}
	head := []string{"  " + p.Signed(a.Status) + " " + p.Precedence(a.Precedence), p.Isolate(a.TLP.String()),
		row.Route}
	if row.Risk != "" {
		head = append(head, row.Risk)
	}
	p.Line(head...)
	// The sender's words are quoted and never wrap, so that they cannot pass for our output.
	p.Line(indent + `"` + p.Isolate(p.Short(codebook.WithoutIsolates(view.OneLine(row.Title)), len(indent)+3)) + `"`)
	for _, l := range row.Lines {
		p.Line(indent+l.Party, p.Isolate(p.Clock(l.Word.Time)), l.Text)
	}
	for _, remark := range append([]string{row.Reported, row.Trail}, row.StepTexts...) {
		if remark != "" {
			p.Line(indent + remark)
		}
	}
	if row.What != "" {
		p.Line(indent + row.Who + " · " + due(row.What, row.Due))
	} else if row.Who != "" {
		p.Line(indent + row.Who)
	}
	for _, d := range row.Duties {
		p.Line(indent + due(d.Text, d.Due))
	}
}

// commandsOf returns the command that shows an attack, and then those of the tasks that its row
// holds.
func commandsOf(a *view.Attack, tasks []view.Task, command CommandFunc) []string {
	show := "hotline show " + a.Subject.Short()
	others := slices.DeleteFunc(slices.Clone(a.Commands), func(line string) bool { return line == show })
	commands := append([]string{show}, others...)
	for _, t := range tasks {
		if line := command(&t); line != "" && t.Class != 0 && t.IsToldBy([]view.Attack{*a}) && !slices.Contains(commands, line) {
			commands = append(commands, line)
		}
	}
	return commands
}

// WriteTasks prints tasks below a heading, or nothing if there are none.
func (p *Sheet) WriteTasks(heading string, tasks []view.Task, v *desk.StatusView, command CommandFunc) {
	if len(tasks) > 0 {
		p.Line(heading)
	}
	f := p.Formatter()
	var told []hotline.Party
	for i := range tasks {
		t := &tasks[i]
		head := "  " + p.Signed(t.Status) + " " + p.Precedence(t.Precedence) + "  " + f.TaskName(t)
		if t.Rank == 1 { // a step that rests is listed as ROUTINE, whatever its attack is
			head = "  " + p.Signed(t.Status) + "  " + f.TaskName(t)
		}
		if t.Class == hotline.DutyAcknowledge && t.Action == 0 {
			head += ". " + p.Text("console.not-yours")
		}
		p.Line(p.withLabel(head, t.TLP()))
		if !t.Subject.IsZero() {
			p.writeSubject(t.Subject, t.Header, t.Body, v.Party)
		}
		for _, line := range slices.Concat(prose.KeyNamed(f.Book, t.Header, t.KeyNamers),
			prose.Correction(f.Book, t.Correction), prose.Added(f.Book, t.Added)) {
			p.Line(indent + view.OneLine(line))
		}
		if t.Corrected {
			p.Line(indent + view.OneLine(strings.Join(prose.Corrected(f.Book, t.Wrong), ". ")))
		}
		if t.Retracted && t.Count > 1 {
			p.Line(indent+p.Isolate(t.Subject.Short()), p.Word(codebook.Stages, "retracted"))
		}
		var parts []string
		if t.Deadline != 0 {
			parts = append(parts, p.Say("by", "time", p.Clock(t.Deadline))+" ("+f.TimeLeft(t.Deadline, v.Clock)+")")
		}
		if line := command(t); line != "" {
			parts = append(parts, p.Isolate(line))
		}
		if t.Count > 1 {
			parts = append(parts, f.FormatFoldedDutyCount(&desk.DutyRow{Count: t.Count, Overdue: t.Late}))
		}
		if parts != nil {
			p.Line(indent + strings.Join(parts, "  "))
		}
		if t.Call == nil {
			p.writeAdvice(indent, &t.Item, &told)
			continue
		}
		for _, line := range f.CallLines(t.Call) {
			p.Line(indent + line)
		}
	}
}

const indent = "      "

// maxTranslation limits the columns of a translation in a list.
const maxTranslation = 400

// writeSubject prints what a statement is, and its title or first words. h is nil if the statement
// was not read.
func (p *Sheet) writeSubject(id hotline.ID, h *hotline.Header, body hotline.Body, reader hotline.Party) {
	line := indent + p.Isolate(id.Short())
	if h != nil {
		line += "  " + p.Formatter().Headline(h, body, reader)
	}
	p.Line(line)
	// The sender's words are quoted and never wrap, so that they cannot pass for our output.
	if view.TitleOf(body)+view.TextOf(body) != "" {
		words := codebook.WithoutIsolates(p.Formatter().FirstWords(body))
		p.Line(indent + `"` + p.Isolate(p.Short(words, len(indent)+3)) + `"`)
	}
	if h == nil || body == nil {
		return
	}
	for _, row := range p.Formatter().Fields().AddSaid(h, body).Rows {
		if row.Label == "translation" {
			p.Line(indent + row.Name + ": " + view.Cut(strings.ReplaceAll(row.Value, "\n", " "), maxTranslation))
		}
	}
}

// WriteMarked prints the cases that are disputed or late, or nothing if there are none.
func (p *Sheet) WriteMarked(o *view.Overview, reader hotline.Party) {
	if len(o.Marked) > 0 {
		p.Line(p.Say("marked"))
	}
	for _, c := range o.Marked {
		head := "  " + p.Signed(c.Marks[0].Status) + "  " + strings.Join(p.Formatter().Marks(c.Marks), "; ")
		if c.Header != nil {
			head = p.withLabel(head, c.Header.TLP)
		}
		p.Line(head)
		p.writeSubject(c.Marks[0].About, c.Header, c.Body, reader)
	}
	if o.MarkedCut {
		p.Line(p.Say("marked-cut"))
	}
}

// writeItemsWithoutTask prints the amendments, and the drafts that this officer cannot read.
func (p *Sheet) writeItemsWithoutTask(v *desk.StatusView, tasks []view.Task) {
	for _, t := range tasks {
		tasks = slices.Concat(tasks, t.Parts, t.Together)
	}
	for _, it := range view.AttentionFromStatus(v).Items {
		if it.Version != 0 || it.Cause == desk.CauseDraft &&
			!slices.ContainsFunc(tasks, func(t view.Task) bool { return t.Subject == it.Duty.Subject }) {
			p.Line(p.itemLine(&it, v.Clock))
		}
	}
}

func (p *Sheet) writeLineGroups(v *desk.StatusView) {
	for _, g := range view.GroupLines(v.Peers) {
		state := p.Text("console.lines-down")
		switch g.Link {
		case desk.LinkUp:
			state = p.Text("console.lines-up")
		case desk.LinkSilent:
			state = p.Text("console.lines-silent")
		case desk.LinkNone:
			state = p.Text("console.lines-none")
		}
		p.Line(state + " " + p.Isolate(strings.Join(hotline.Strings(g.Parties), ", ")))
	}
}
