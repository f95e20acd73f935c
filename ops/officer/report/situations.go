package report

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// block is one situation in the brief. What we must do in it stands under a heading of its own.
type block struct {
	Class       string // live, ended, uncertain, practice or business
	Lead, Title string
	Words       string // of other business: its author's own
	About, Risk string
	Heads       []string
	Rows        []tableRow
	Parts       []part
	Remarks     string
}

type tableRow struct {
	board.Row
	They, We, Next []note
}

type part struct {
	Heading string
	Notes   []note
}

// note is a board.Note with its times in words.
type note struct {
	board.Note
	Time   string
	IsLate bool
}

// writeSituations puts the situations of the report into words.
func (p *page) writeSituations() {
	w := &board.Writer{Formatter: p.Formatter, AllReports: true, Covered: p.report.TLP}
	p.situations = seq.Map(p.board.Situations, w.Write)
}

// attackBlocks returns the real attacks that go on, those that have ended, and then the exercises.
func (p *page) attackBlocks() (blocks []block) {
	hasReal := false
	for _, t := range p.situations {
		if !t.IsAttack() {
			continue
		}
		hasReal = hasReal || t.Status == hotline.Actual
		b := p.block(t)
		switch {
		case hasReal && t.Status != hotline.Actual:
			b.Class = "practice"
		case t.GoesOn():
			b.Class = "live"
		case t.HasEnded():
			b.Class = "ended"
		default:
			b.Class = "uncertain"
		}
		b.Lead += p.Precedence(t.Precedence)
		b.About = join(append([]string{t.Route}, p.sectorsAndOwner(t)...)...)
		b.Heads = seq.Map([]codebook.Key{"situation.state", "console.seen-sources", "situation.they-say", "situation.we-say", "situation.next"},
			func(k codebook.Key) string { return p.Text(k) })
		blocks = append(blocks, b)
	}
	return blocks
}

// businessBlocks returns the other situations. The report of a vote tells that in its own words.
func (p *page) businessBlocks() (blocks []block) {
	for _, t := range p.situations {
		if !t.IsAttack() && (p.report.Since != 0 || t.Matters[0].Count == nil || t.Waits != nil) {
			blocks = append(blocks, p.block(t))
		}
	}
	return blocks
}

func (p *page) block(t *board.Text) block {
	b := block{Class: "business", Lead: p.numberOf(t.Situation) + p.statusPrefix(t.Status), Risk: t.Risk,
		Title: board.Shorten(words.IsolateAddresses(t.Title)), Words: words.IsolateAddresses(t.Words), Remarks: join(slices.Clone(t.Remarks)...)}
	if !t.IsAttack() {
		b.Title = t.Title
	}
	for _, r := range t.Table {
		b.Rows = append(b.Rows, tableRow{r, p.notes(r.They), p.notes(r.We), p.notes(r.Next)})
	}
	parts := t.Parts
	if !t.IsAttack() && p.report.Since == 0 && t.Matters[0].Count != nil {
		b.Words, parts = "", parts[1:]
	}
	for _, x := range parts {
		b.Parts = append(b.Parts, part{x.Heading, p.notes(x.Notes)})
	}
	return b
}

func (p *page) notes(list []board.Note) []note {
	return seq.Map(list, func(n board.Note) note {
		var times []string
		if n.At != 0 {
			times = append(times, p.shortTime(n.At))
		}
		isLate := n.Due != 0 && n.Due < p.report.Made
		if isLate {
			times = append(times, p.Say("overdue-since", "time", p.shortTime(n.Due)))
		} else if n.Due != 0 {
			times = append(times, p.Say("by", "time", p.shortTime(n.Due)))
		}
		n.Quotes = seq.Map(n.Quotes, func(q board.Quotation) board.Quotation {
			return board.Quotation{By: q.By, Words: words.IsolateAddresses(q.Words)}
		})
		return note{n, p.List(times), isLate}
	})
}

// sectorsAndOwner returns what the cases of an attack add to its heading. It names no sector if a
// case has other attacks too, whose victims may have been told their own.
func (p *page) sectorsAndOwner(t *board.Text) (list []string) {
	for i := range p.report.Cases {
		c := &p.report.Cases[i]
		if !slices.Contains(t.Cases, c.ID) {
			continue
		}
		isOther := func(x *board.Text) bool { return x != t && x.IsAttack() && slices.Contains(x.Cases, c.ID) }
		if !slices.ContainsFunc(p.situations, isOther) && len(p.factsTo(c.File, p.sectors)) <= 1 {
			list = append(list, p.sectors(p.newestFacts(c.File)))
		}
		if t.GoesOn() {
			list = append(list, p.owner(c))
		}
	}
	return seq.Unique(list)
}

func (p *page) sectors(f *hotline.Facts) string { return p.List(p.TranslateCodes("sector", f.Sectors)) }

// numberOf returns the number of the first case of a situation that the report has, or "".
func (p *page) numberOf(s *board.Situation) string {
	for _, id := range s.Cases {
		if number := p.number(&id); number != "" {
			return number
		}
	}
	return ""
}

// todoLines says what we must do in the situations that keep accepts.
func (p *page) todoLines(keep func(*board.Text, board.Section) bool) (lines []line) {
	for _, t := range p.situations {
		add := func(l line) {
			l.Lead = p.numberOf(t.Situation) + p.statusPrefix(t.Status) + l.Lead
			if p.report.Since != 0 { // its table may be on a later sheet
				l.Words = board.Shorten(words.IsolateAddresses(cmp.Or(t.Words, t.Title)))
			}
			lines = append(lines, l)
		}
		for _, text := range p.legalDecisions(t.Situation) {
			if keep(t, board.OursSection) {
				add(line{Lead: text})
			}
		}
		isLegal := func(a *board.AttackRow) bool {
			return a.Move.Do == string(casefile.MoveDecide) && p.legalDecisionIn(&a.First).text != ""
		}
		for _, x := range t.Todo {
			switch {
			case x.Item == nil && !slices.ContainsFunc(x.Rows, func(a *board.AttackRow) bool { return !isLegal(a) }):
			case x.Item != nil && keep(t, x.Item.Section):
				it := *x.Item
				it.Status = 0 // add names it
				add(p.withDeadline(line{Lead: p.itemName(it)}, x.Due))
			case x.Item == nil && keep(t, board.OursSection) && len(t.Rows) == 1:
				add(p.withDeadline(line{Lead: x.Text, Text: p.PartyNames(t.StatesIn(x.Rows))}, t.OursBy(x.Rows)))
			case x.Item == nil && keep(t, board.OursSection):
				add(p.withDeadline(line{Lead: x.Text}, t.OursBy(x.Rows)))
			}
		}
		// If no reply is owed, the turn is the other state's, but nothing reminds it.
		for _, text := range t.Stalled {
			if keep(t, board.OursSection) {
				add(line{Lead: text})
			}
		}
	}
	return lines
}

// isInTable reports whether some situation tells a statement.
func (p *page) isInTable(id hotline.ID) bool {
	return slices.ContainsFunc(p.board.Situations, func(s *board.Situation) bool { return s.Tells(id) })
}

// shortTime leaves out the date of the day on which the report is made.
func (p *page) shortTime(t hotline.Time) string {
	return p.Isolate(words.Unbroken(words.MinuteIn(time.UTC, t, p.report.Made)))
}

// flood returns the flood that the report of a case is about, or nil.
func (p *page) flood() *board.Text {
	n := slices.IndexFunc(p.situations, func(t *board.Text) bool { return t.IsFlood })
	if n < 0 || p.report.Since != 0 {
		return nil
	}
	return p.situations[n]
}

// cardRows returns the rows of the card that a case stands for, or nil.
func cardRows(c *board.ReportCase) []board.AttackRow {
	for _, a := range slices.Concat(c.Rows, c.AttackRows) {
		if a.Flood != nil {
			return a.Flood.Rows
		}
	}
	return nil
}

// casesOf returns a case, and the others of the card that it stands for.
func casesOf(c *board.ReportCase) []*words.CaseSummary {
	list := []*words.CaseSummary{&c.CaseSummary}
	for _, a := range cardRows(c) {
		if a.ID != c.ID {
			list = append(list, &a.CaseSummary)
		}
	}
	return list
}
