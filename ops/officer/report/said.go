package report

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// exchange is the statements of one case in the record, or those outside any case.
type exchange struct {
	Lead, Title string // name the case, in the report of a period
	Sayings     []*saying
}

// saying is a statement in the reader's words.
type saying struct {
	Day         string // set on the first statement of each day
	Time        string
	What        string // its kind and its codes
	Words       string // its author's own
	Translation string
	Read        []string // who acknowledged it, and when
	Retracted   bool

	from   hotline.Party
	to     []hotline.Party
	at     hotline.Time
	issued hotline.Time
}

// Route names the author and the addressees.
func (x *saying) Route() string {
	if x.to == nil {
		return string(x.from)
	}
	return string(x.from) + " → " + strings.Join(hotline.Strings(x.to), ", ")
}

// decisions are the labels of the coded fields that say what a statement decides.
var decisions = []string{"verdict", "disposition", "reason", "choice", "confirms", "requests", "outcomes", "state"}

// act is a statement of the page, with what its case knows of it.
type act struct {
	*words.Entry
	corrects  *casefile.Correction // set for the supplement of a correction
	corrected bool                 // it stands but for what a correction took back
	retracted bool
	answers   hotline.Kind      // the kind of the request that it answers, or 0
	unsettled []hotline.Outcome // what an interim reply leaves open
}

// actsOf is allActsOf without the acts that a correction says anew.
func (p *page) actsOf(c *board.ReportCase) []act {
	return slices.DeleteFunc(p.allActsOf(c), func(a act) bool { return currentID(c, a.ID) != a.ID })
}

// currentID returns the statement that says another anew after all corrections, or else id itself.
func currentID(c *board.ReportCase, id hotline.ID) hotline.ID {
	f := cmp.Or(c.File, new(casefile.File))
	if x := f.Current(f.Find(id)); x != nil {
		return x.ID
	}
	return id
}

// allActsOf returns the entries of a case that speak for an act. A part whose signatures do not
// verify is not folded away.
func (p *page) allActsOf(c *board.ReportCase) (list []act) {
	f := cmp.Or(c.File, new(casefile.File))
	acts := map[hotline.ID]casefile.Act{}
	for _, a := range f.Acts() {
		acts[a.ID] = a
	}
	for _, e := range entriesOf(c) {
		if a, ok := acts[e.ID]; ok {
			list = append(list, act{e, a.Correction, f.CorrectedBy(e.ID) != nil, !a.Stands, kindAnswered(f, a.Statement),
				history.Unsettled(f, a.Statement)})
		} else if f.Find(e.ID) == nil || slices.Contains(p.report.Unproven, e.ID) {
			list = append(list, act{Entry: e, retracted: e.Retracted})
		}
	}
	return list
}

func kindAnswered(f *casefile.File, x *casefile.Statement) hotline.Kind {
	if request := f.Find(x.Re); request != nil && x.Disposition != 0 {
		return request.Kind
	}
	return 0
}

// entriesOf returns the statements of a case, the oldest first. Of a long case only the end was
// read, so it adds the statement that names the case, and what each party said last.
func entriesOf(c *board.ReportCase) []*words.Entry {
	list := slices.Clone(c.Entries)
	for _, e := range append(slices.Clip(c.Last), c.Opening) {
		if e != nil && !slices.ContainsFunc(list, func(x *words.Entry) bool { return x.ID == e.ID }) {
			list = append(list, e)
		}
	}
	slices.SortStableFunc(list, func(a, b *words.Entry) int { return cmp.Compare(a.Record.Item.Index, b.Record.Item.Index) })
	return list
}

// isLast reports whether a statement is among what the parties of a case said last.
func isLast(c *board.ReportCase, id hotline.ID) bool {
	return slices.ContainsFunc(c.Last, func(e *words.Entry) bool { return e.ID == id })
}

// warningOf returns the statement that a case is about: the first warning that stands, or else the
// first warning, or else the first request. It returns nil if there is none.
func warningOf(acts []act) *words.Entry {
	for _, is := range []func(act) bool{
		func(a act) bool { return casefile.IsAlert(a.Header.Kind) && !a.retracted },
		func(a act) bool { return casefile.IsAlert(a.Header.Kind) }, // it has been acted on
		func(a act) bool { return a.Header.Kind == hotline.KindInquiry },
	} {
		if i := slices.IndexFunc(acts, is); i >= 0 {
			return acts[i].Entry
		}
	}
	return nil
}

// exchanges returns what was said in each case, and then outside any case.
func (p *page) exchanges() (list []exchange) {
	for i := range p.report.Cases {
		c := &p.report.Cases[i]
		acts := p.recordedActs(c)
		for n := range c.Together {
			acts = append(acts, p.recordedActs(&c.Together[n])...)
		}
		x := exchange{Sayings: p.sayings(acts)}
		if p.report.Since != 0 {
			x.Lead, x.Title = p.number(&c.ID)+p.statusPrefix(c.Status), words.IsolateAddresses(p.title(c))
		}
		list = append(list, x, p.forwarded(c))
	}
	var talk []act
	for _, e := range p.report.Talk {
		if e.Header.Status != hotline.Test || len(e.ReadBy) == 0 { // or else a test of the line went well
			talk = append(talk, act{Entry: e, retracted: e.Retracted})
		}
	}
	list = append(list, exchange{Lead: p.Text("console.talk"), Sayings: p.sayings(talk)})
	return slices.DeleteFunc(list, func(x exchange) bool { return x.Sayings == nil })
}

// recordedActs returns the acts of a case in the report's period, also those that were said anew:
// others have acknowledged and answered them. It adds the warning with its earlier versions, and
// what each party said last, however old they are.
func (p *page) recordedActs(c *board.ReportCase) []act {
	warning := warningOf(p.actsOf(c))
	return slices.DeleteFunc(p.allActsOf(c), func(a act) bool {
		isWarning := warning != nil && currentID(c, a.ID) == warning.ID
		return a.Time() < p.report.Since && !isWarning && !isLast(c, a.ID)
	})
}

// sayings words some acts, the oldest first. Bare acknowledgements stand with their statements, and
// escalations among the missed deadlines. The same words to several states at once are one saying.
func (p *page) sayings(acts []act) (list []*saying) {
	slices.SortStableFunc(acts, func(a, b act) int { return cmp.Compare(a.Record.Item.Index, b.Record.Item.Index) })
	day := ""
	for _, a := range acts {
		k := a.Header.Kind
		if k == hotline.KindEscalation || k == hotline.KindAcknowledgement && history.TextOf(a.Body) == "" {
			continue
		}
		x := p.saying(a)
		if n := slices.IndexFunc(list, x.isCopyOf); n >= 0 {
			list[n].to = slices.Concat(list[n].to, x.to)
			list[n].Read = append(list[n].Read, x.Read...)
			continue
		}
		if own := minute(x.at)[:10]; own != day {
			x.Day, day = own, own
		}
		list = append(list, x)
	}
	return list
}

// isCopyOf reports whether x says to further states what another saying has said at the same time.
func (x *saying) isCopyOf(other *saying) bool {
	isAddressed := func(to hotline.Party) bool { return slices.Contains(other.to, to) }
	return x.from == other.from && x.issued == other.issued && x.What == other.What && x.Words == other.Words &&
		!slices.ContainsFunc(x.to, isAddressed)
}

func (p *page) saying(a act) *saying {
	e, corrects, corrected, retracted := a.Entry, a.corrects, a.corrected, a.retracted
	h := &e.Header
	x := &saying{from: h.From, to: h.To, at: e.Time(), issued: h.Issued, Time: minute(e.Time())[11:], Retracted: retracted}
	what := []string{p.kindName(h.Kind)}
	if corrects != nil {
		what[0] = p.Text("timeline.correction")
	} else if a.answers == hotline.KindConsult { // or it would pass for the reply to an inquiry
		what = append(what, p.KindName(a.answers))
	}
	if what[0] = codebook.Sentence(what[0]); h.Precedence == hotline.Flash && h.Kind.Rules().OpensAck {
		what = append(what, p.Precedence(h.Precedence))
	}
	if retracted {
		what = append(what, p.Word(codebook.Stages, "retracted"))
	} else if corrected {
		what = append(what, p.Text("report.corrected"))
	}
	what = append(what, p.uncounted(e))
	if slices.Contains(p.report.Unproven, e.ID) {
		what = append(what, p.Text("console.talk-unproven"))
	}
	text, language := history.TextOf(e.Body), history.LanguageOf(e.Body)
	if q, ok := e.Body.(*hotline.Inquiry); ok {
		text = strings.Join(q.Questions, "\n")
	}
	stock := prose.RepeatsCodes(h, text, language)
	for _, row := range p.Fields().AddSaid(h, e.Body).Rows {
		if slices.Contains(decisions, row.Label) && (corrects == nil || row.Label == "requests") {
			what = append(what, strings.NewReplacer(".\n", ". ", "\n", "; ").Replace(row.Value))
		} else if row.Label == "proposed" {
			what = append(what, row.Name+" "+row.Value)
		} else if row.Label == "means" {
			what = append(what, p.Text("console.business-place")+" "+words.Quote(p.Formatter, board.Shorten(row.Quote)))
		} else if row.Label == "translation" && !stock {
			x.Translation = words.IsolateAddresses(row.Name + ": " + strings.ReplaceAll(row.Value, "\n", " "))
		}
	}
	for _, o := range a.unsettled {
		what = append(what, prose.OutcomesAsText(p.Book, []hotline.Outcome{o}, 0))
	}
	if what = append(what, p.replyDetails(e.Body)...); corrects != nil {
		what = append(what, prose.Correction(p.Book, corrects)...)
	}
	if x.Words = history.TextOf(e.Body); e.Body == nil {
		what = append(what, p.Text("console.talk-unreadable"))
	} else if stock {
		x.Words = ""
	} else if x.Words == "" {
		x.Words = cmp.Or(history.TitleOf(e.Body), codebook.WithoutIsolates(p.FirstWords(e.Body)))
	}
	x.What = words.IsolateAddresses(p.statusPrefix(h.Status) + join(what...))
	x.Words = quoteLines(x.Words)
	for _, ack := range e.ReadBy {
		at := minute(ack.Time())
		if at[:10] == minute(x.at)[:10] {
			at = at[11:]
		}
		x.Read = append(x.Read, string(ack.Header.From)+" "+at)
	}
	return x
}

func (p *page) kindName(k hotline.Kind) string {
	if k == hotline.KindText {
		return p.Text("console.headline-message")
	}
	return p.KindName(k)
}

// replyDetails returns where the trail leads and why a request is refused, if a body says so.
func (p *page) replyDetails(b hotline.Body) (list []string) {
	r := hotline.AsReply(b)
	if r.LeadsTo != "" {
		list = append(list, p.Formatter.Label("leads-to")+" "+p.Isolate(string(r.LeadsTo)))
	}
	if r.Ground != 0 {
		list = append(list, p.Fact("ground", int(r.Ground)))
	}
	return list
}
