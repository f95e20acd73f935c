package terminal

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// CommandFunc returns the command that does a task, or "".
type CommandFunc func(*board.Task) string

// WriteOverview prints the status in the words and the order of the desk: what this officer must
// do, the attacks that go on, what is disputed or late, what others must do, and last the lines and
// the group.
func (p *Sheet) WriteOverview(o *board.Overview, command CommandFunc) {
	v := o.Status
	if len(v.Duties) > 0 && prose.LogAhead(v.Time, v.Clock) {
		p.Line(p.Text("attention.act-now"))
	}
	l := o.List(v.Clock)
	switch {
	case l.IsCalm():
		p.Line(p.Text("console.calm"))
	case l.PressesColleague() && !slices.ContainsFunc(l.In(board.AlarmSection, board.OursSection), hasTask):
		p.Line(p.Text("attention.for-colleague"))
	}
	// The status ends with the findings in full.
	p.WriteList(l.Without(func(it board.Item) bool { return it.IsFinding() && it.Section != board.OursSection }), command)
	p.Line()
	if p.Verbose {
		p.WriteStatus(v)
		return
	}
	p.writeLineGroups(v)
	p.writePosts(v)
	p.writeNode(v)
	p.writeAlarms(v)
	p.Line(p.Say("verbose", "flag", codebook.Command(p.Book, "hotline status --verbose")))
}

func hasTask(it board.Item) bool { return it.Task != nil }

// WriteList prints every item of a list. The attacks have a heading of their own whoever has the
// turn, and so have the cases that are disputed or late, and the business that rests.
func (p *Sheet) WriteList(l *board.List, command CommandFunc) {
	b, v := board.New(l), l.Status
	section := func(heading string, sections ...board.Section) {
		items := b.Rest.In(sections...)
		for _, it := range b.Rest.InRows {
			// The lines have its deadlines, but no command for a task about several cases.
			if isOwn := it.Section == board.OursSection || it.Section == board.LaterSection; isOwn && slices.Contains(sections, it.Section) {
				items = append(items, it)
			}
		}
		business := b.Business(sections...)
		if slices.Contains(sections, board.WaitingSection) {
			business = nil
		}
		if !p.writeItems(heading, items, v, command) && business != nil {
			p.Line(heading)
		}
		p.writeSituations(business, v, command)
	}
	section(p.Text("console.needs-you"), board.AlarmSection, board.OursSection)
	p.writeAttacks(b, v, command)
	p.WriteMarked(l.Overview, v.Party)
	section(p.Text("console.owed-by-us"), board.ColleagueSection)
	section(p.Text("console.we-wait"), board.WaitingSection)
	if resting := b.Business(board.WaitingSection); resting != nil {
		p.Line(p.Text("console.business"))
		p.writeSituations(resting, v, command)
	}
	for _, line := range l.SayOlderBusiness(p.Formatter()) {
		p.Line(line)
	}
	section(p.Text("console.due-later"), board.LaterSection)
	if l.More > 0 {
		p.Line(p.Say("more-duties", "count", decimal(l.More)))
	}
}

// writeItems prints the tasks among some items below a heading, and then a line for each other
// one. It leaves the marked cases to WriteMarked, and reports whether it has printed anything.
func (p *Sheet) writeItems(heading string, items []board.Item, v *desk.StatusView, command CommandFunc) bool {
	items = slices.DeleteFunc(slices.Clone(items), func(it board.Item) bool { return it.Kind == board.MarkedCaseItem })
	if len(items) > 0 {
		p.Line(heading)
	}
	var told []hotline.Party
	for n, it := range items {
		isOfFlood := func(x board.Item) bool { return x.Flood == it.Flood }
		switch {
		case it.Flood == nil && it.Task != nil:
			p.writeTask(it.Task, v, command, &told)
		case it.Flood != nil && slices.IndexFunc(items, isOfFlood) == n:
			p.writeAnswers(slices.DeleteFunc(slices.Clone(items), func(x board.Item) bool { return !isOfFlood(x) }), v, command)
		}
	}
	for _, it := range items {
		if it.Task == nil {
			p.writeItem(&it)
		}
	}
	return len(items) > 0
}

// writeAnswers prints the answers to one flood as one alarm.
func (p *Sheet) writeAnswers(answers []board.Item, v *desk.StatusView, command CommandFunc) {
	f, first := p.Formatter(), answers[0].Task
	label, deadline := first.TLP(), first.Deadline
	var count uint64
	for _, it := range answers {
		count += board.CountMessages(it.Task)
		label = hotline.StrictestTLP(label, it.TLP)
		deadline = min(deadline, it.Task.Deadline)
	}
	name := p.Text("console.flood-answers", "count", decimal(count))
	p.Line(p.withLabel("  "+p.Signed(first.Status)+" "+p.Precedence(first.Precedence)+"  "+name, label))
	for _, it := range answers {
		t := it.Task
		p.Line(indent+f.PartyName(t.Peer), p.command(cmp.Or(command(t), t.Subject.Short())))
		p.writeQuoted(indent+"  ", f.FirstWords(t.Body))
	}
	p.Line(indent + p.Say("by", "time", p.Clock(deadline)) + " (" + f.TimeLeft(deadline, v.Clock) + ")")
}

// itemCommands gives the command that deals with each kind of item that is no task.
var itemCommands = map[board.ItemKind]string{board.UnsentListItem: "hotline inquire --by-state",
	board.HitsItem: "hotline triage", board.AmendmentItem: "hotline documents", board.NoticeItem: "hotline ready"}

func (p *Sheet) writeItem(it *board.Item) {
	name := it.Name(p.Formatter())
	if it.Precedence != 0 {
		name = p.Precedence(it.Precedence) + "  " + name
	}
	p.Line("  " + p.Signed(it.Status) + " " + name)
	if it.Notice != nil && !it.Notice.Duty.Subject.IsZero() {
		p.Line(indent + p.Isolate(it.Notice.Duty.Subject.Short()))
	} else {
		p.Line(indent + p.command(itemCommands[it.Kind]))
	}
}

// WriteTasks prints tasks below a heading, or nothing if there are none.
func (p *Sheet) WriteTasks(heading string, tasks []board.Task, v *desk.StatusView, command CommandFunc) {
	if len(tasks) > 0 {
		p.Line(heading)
	}
	var told []hotline.Party
	for i := range tasks {
		p.writeTask(&tasks[i], v, command, &told)
	}
}

// writeTask prints one task. told holds the parties about which advice stands above it.
func (p *Sheet) writeTask(t *board.Task, v *desk.StatusView, command CommandFunc, told *[]hotline.Party) {
	f := p.Formatter()
	head := "  " + p.Signed(t.Status) + " " + p.Precedence(t.Precedence) + "  " + board.TaskName(f, t)
	// A step that rests is listed as ROUTINE, whatever its attack is.
	if t.Rank == 1 || t.Business != nil && t.Item.Step == desk.StepWait {
		head = "  " + p.Signed(t.Status) + "  " + board.TaskName(f, t)
	}
	if t.Class == hotline.DutyAcknowledge && t.Action == 0 {
		who := p.Text("console.not-yours")
		if t.OtherSeat {
			who = p.Text("console.not-your-seat", "seat", p.Word(codebook.Seats, t.Seat.String()))
		}
		head += ". " + who
	}
	p.Line(p.withLabel(head, t.TLP()))
	if !t.Subject.IsZero() {
		p.writeSubject(t.Subject, t.Header, t.Body, v.Party)
	}
	for _, line := range t.Business.Lines(f) {
		p.Line(indent + line.Text)
		if line.Words != "" {
			p.writeQuoted(indent+"  ", line.Words)
		}
	}
	for _, line := range slices.Concat(prose.KeyNamed(f.Book, t.Header, t.KeyNamers),
		prose.Correction(f.Book, t.Correction), prose.Added(f.Book, t.Added)) {
		p.Line(indent + line)
	}
	if t.Corrected {
		p.Line(indent + strings.Join(prose.Corrected(f.Book, t.Wrong), ". "))
	}
	if !t.Corrected {
		for _, line := range prose.TakenBack(f.Book, t.Wrong) {
			p.Line(indent + line)
		}
	}
	if t.Retracted && t.Count > 1 {
		p.Line(indent+p.Isolate(t.Subject.Short()), p.Word(codebook.Stages, "retracted"))
	}
	var parts []string
	if t.Deadline != 0 {
		parts = append(parts, p.Say("by", "time", p.Clock(t.Deadline))+" ("+f.TimeLeft(t.Deadline, v.Clock)+")")
	}
	if line := command(t); line != "" {
		parts = append(parts, p.command(line))
	}
	if t.Count > 1 {
		parts = append(parts, f.FormatFoldedDutyCount(&desk.DutyRow{Count: t.Count, Overdue: t.Late}))
	}
	if parts != nil {
		p.Line(indent + strings.Join(parts, "  "))
	}
	if t.Call == nil {
		p.writeAdvice(indent, &t.Item, told)
		return
	}
	for _, line := range f.CallLines(t.Call) {
		p.Line(indent + line)
	}
}

const indent = "      "

// writeQuoted prints a sender's words. They are quoted and never wrap, so that they cannot pass for
// our output.
func (p *Sheet) writeQuoted(indent, words string) {
	p.Line(indent + `"` + p.Isolate(p.Short(prose.OneLine(codebook.WithoutIsolates(words)), len(indent)+3)) + `"`)
}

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
	if history.TitleOf(body)+history.TextOf(body) != "" {
		p.writeQuoted(indent, p.Formatter().FirstWords(body))
	}
	if h == nil || body == nil {
		return
	}
	for _, row := range p.Formatter().Fields().AddSaid(h, body).Rows {
		if row.Label == "translation" {
			p.Line(indent + row.Name + ": " + prose.Cut(strings.ReplaceAll(row.Value, "\n", " "), maxTranslation))
		}
	}
}

// WriteMarked prints the cases that are disputed or late, or nothing if there are none.
func (p *Sheet) WriteMarked(o *board.Overview, reader hotline.Party) {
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

func (p *Sheet) writeLineGroups(v *desk.StatusView) {
	for _, g := range words.GroupLines(v.Peers) {
		said := prose.Lines(p.Book, g.Link, len(g.Parties))
		if said.NamesParties {
			said.Words += " " + p.Isolate(strings.Join(hotline.Strings(g.Parties), ", "))
		}
		p.Line(said.Words)
	}
}
