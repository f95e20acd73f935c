package report

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// attackTable is the table of attacks in the brief.
type attackTable struct {
	Heads [4]string
	// Practice holds the exercises and tests of a page that also has real attacks.
	Live, Ended, Practice []attackLine
}

func (t *attackTable) lines() []attackLine { return slices.Concat(t.Live, t.Ended, t.Practice) }

// attackLine is one row of the table.
type attackLine struct {
	Lead, Title string // what is attacked
	From        string
	Stands      []standsLine
	Who, What   string
}

// standsLine is one line of text about an attack: what a state has said last, a remark, or how the
// attack has ended.
type standsLine struct {
	Lead, Text string
	Grave      bool
}

// attackTable returns nil if the report has no attack.
func (p *page) attackTable() *attackTable {
	t := &attackTable{Heads: [4]string{p.Text("report.attack-what"), p.Text("report.attack-from"),
		p.Text("report.attack-stands"), p.Text("report.attack-who")}}
	hasReal := false
	for i := range p.report.Cases { // the real ones come first
		c := &p.report.Cases[i]
		for _, a := range c.Rows {
			hasReal = hasReal || c.Status == hotline.Actual
			switch l := p.attackLine(c, &a); {
			case hasReal && c.Status != hotline.Actual:
				t.Practice = append(t.Practice, l)
			case a.First.GoesOn():
				t.Live = append(t.Live, l)
			default:
				t.Ended = append(t.Ended, l)
			}
		}
	}
	if len(t.lines()) == 0 {
		return nil
	}
	return t
}

func (p *page) attackLine(c *view.ReportCase, a *view.Attack) attackLine {
	text := p.AttackText(a, p.report.Party)
	if a.Card != nil {
		text = p.CardText(a.Card, p.report.Party)
	}
	sectors := ""
	if len(c.Rows) == 1 { // or else each victim may have been told its own
		sectors = p.List(p.TranslateCodes("sector", p.newestFacts(c.File).Sectors))
	}
	l := attackLine{Lead: join(p.number(&c.ID)+p.statusPrefix(c.Status)+p.Precedence(a.Precedence), text.On, sectors),
		From: text.From, Who: text.Who, What: text.What}
	if text.Risk != "" {
		l.Stands = append(l.Stands, standsLine{Lead: text.Risk, Grave: true})
	}
	remarks := []string{text.Sentence}
	if len(c.Rows) > 1 && text.Word != nil {
		remarks[0] = p.stands(a, &text)
	}
	if a.First.GoesOn() || a.Card != nil {
		l.What, remarks = join(l.What, p.owner(c)), slices.DeleteFunc(text.StepTexts, func(s string) bool { return s == text.Advice })
		for _, w := range text.Lines {
			l.Stands = append(l.Stands, standsLine{w.Party + " " + p.Isolate(p.shortTime(w.Word.Time)), w.Text, w.Grave})
		}
	}
	if rest := join(append(remarks, text.Trail, text.Reported)...); rest != "" {
		l.Stands = append(l.Stands, standsLine{Text: rest})
	}
	l.Title = shorten(view.IsolateAddresses(text.Title))
	return l
}

// shortTime leaves out the date of the day on which the report is made.
func (p *page) shortTime(t hotline.Time) string {
	day, _, _ := strings.Cut(minute(p.report.Made), " ")
	return strings.TrimPrefix(minute(t), day+" ")
}

// cardRows returns the rows of the card that a case stands for, or nil.
func cardRows(c *view.ReportCase) []view.Attack {
	for _, a := range c.Rows {
		if a.Card != nil {
			return a.Card.Rows
		}
	}
	return nil
}

// casesOf returns a case, and the others of the card that it stands for.
func casesOf(c *view.ReportCase) []*view.CaseSummary {
	list := []*view.CaseSummary{&c.CaseSummary}
	for _, a := range cardRows(c) {
		if a.ID != c.ID {
			list = append(list, &a.CaseSummary)
		}
	}
	return list
}
