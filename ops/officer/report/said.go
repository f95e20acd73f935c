package report

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// saying is a statement in the table of who said what.
type saying struct {
	Day       string // set on the first statement of each day
	Time      string
	Route     string
	What      string
	Words     string
	Read      []string // who acknowledged it, and when
	Retracted bool

	from       hotline.Party
	to         []hotline.Party
	at         hotline.Time
	weight     weight
	told       bool // the first sentences and the timeline say what it is
	last       bool // it is among the last words of each side
	translated bool // What ends with the translation of Words
	passage
}

// mostLinesOfWhat limits the part in bold, unless the page has room for all.
func (x *saying) mostLinesOfWhat() int {
	if x.translated { // the reader may understand nothing else
		return mostLinesOfTranslation
	}
	return mostLinesOfItem
}

// weight says how much a reader would miss a statement, or the end of its text.
type weight uint8

const (
	minor     weight = iota // retracted, an exercise among real cases, or only in our own log
	ordinary                // the conversation
	urgent                  // a FLASH in the conversation
	grave                   // warnings, requests and their outcomes, objections and the like
	essential               // the warning of the case that the page tells; it is never left out
)

// decisions are the labels of the coded fields that say what a statement decides.
var decisions = []string{"verdict", "disposition", "reason", "choice", "confirms", "requests", "outcomes", "state"}

// act is a statement of the page, with what its case knows of it.
type act struct {
	*view.Entry
	corrects  *casefile.Correction // set for the supplement of a correction
	corrected bool                 // it stands but for what a correction took back
	retracted bool
}

// actsOf returns the entries of a case that speak for an act. A part whose signatures do not verify
// is not folded away.
func (p *page) actsOf(c *view.ReportCase) (list []act) {
	f := cmp.Or(c.File, new(casefile.File))
	acts := map[hotline.ID]casefile.Act{}
	for _, a := range f.Acts() {
		acts[a.ID] = a
	}
	for _, e := range c.Entries {
		if x := f.Find(e.ID); f.Current(x) != x {
			continue // its correction says all of it anew
		}
		if a, ok := acts[e.ID]; ok {
			list = append(list, act{e, a.Correction, f.CorrectedBy(e.ID) != nil, !a.Stands})
		} else if f.Find(e.ID) == nil || slices.Contains(p.report.Unproven, e.ID) {
			list = append(list, act{Entry: e, retracted: e.Retracted})
		}
	}
	return list
}

// withOpening adds the statement that names a long case, of which only the end was read.
func withOpening(c *view.ReportCase, acts []act) []act {
	if c.Older == 0 || c.Opening == nil || slices.ContainsFunc(acts, func(a act) bool { return a.ID == c.Opening.ID }) {
		return acts
	}
	return slices.Insert(acts, 0, act{Entry: c.Opening, retracted: c.Opening.Retracted || c.State == view.CaseRetracted})
}

// warningOf returns the statement that a case is about: the first warning that stands, or else the
// first warning, or else the first request. It returns nil if there is none.
func warningOf(acts []act) *view.Entry {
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

// sayings returns the acts of the report, the oldest first. Bare acknowledgements stand with their
// statements, and escalations among the missed deadlines.
func (p *page) sayings() (list []*saying) {
	var acts []act
	for _, e := range p.report.Talk {
		if e.Header.Status != hotline.Test || len(e.ReadBy) == 0 { // or else a test of the line went well
			acts = append(acts, act{Entry: e, retracted: e.Retracted})
		}
	}
	var warning *view.Entry // of the case that the account tells
	for i := range p.report.Cases {
		c := &p.report.Cases[i]
		own := p.actsOf(c)
		if i == 0 {
			own = withOpening(c, own)
			warning = warningOf(own)
		}
		acts = append(acts, own...)
	}
	slices.SortStableFunc(acts, func(a, b act) int { return cmp.Compare(a.Record.Item.Index, b.Record.Item.Index) })
	for _, a := range acts {
		k := a.Header.Kind
		if a.Entry == warning {
			x := p.saying(a)
			x.weight = essential
			list = append(list, x)
		} else if a.Time() >= p.report.Since && k != hotline.KindEscalation &&
			(k != hotline.KindAcknowledgement || view.TextOf(a.Body) != "") {
			list = append(list, p.saying(a))
		}
	}
	return list
}

func (p *page) saying(a act) *saying {
	e, corrects, corrected, retracted := a.Entry, a.corrects, a.corrected, a.retracted
	h := &e.Header
	x := &saying{from: h.From, to: h.To, at: e.Time(), Time: minute(e.Time())[11:], Route: string(h.From),
		Retracted: retracted, weight: p.weigh(e)}
	x.told = casefile.IsAlert(h.Kind) || len(h.Requests)+len(h.Outcomes) > 0
	if n := len(h.To); n > 2 {
		x.Route += "→" + string(h.To[0]) + "…"
	} else if n > 0 {
		x.Route += "→" + view.JoinParties(h.To)
	}
	what := []string{p.kindName(h.Kind)}
	if corrects != nil {
		what[0] = p.Text("timeline.correction")
	}
	if what[0] = codebook.Sentence(what[0]); h.Precedence == hotline.Flash && h.Kind.Rules().OpensAck {
		what = append(what, p.Precedence(h.Precedence))
	}
	if retracted {
		what = append(what, p.Word(codebook.Stages, "retracted"))
	} else if corrected {
		what = append(what, p.Text("report.corrected"))
	}
	if slices.Contains(p.report.Unproven, e.ID) {
		what = append(what, p.Text("console.talk-unproven"))
	}
	text, language := view.TextOf(e.Body), view.LanguageOf(e.Body)
	if q, ok := e.Body.(*hotline.Inquiry); ok {
		text = strings.Join(q.Questions, "\n")
	}
	stock := prose.RepeatsCodes(h, text, language) || p.terse && prose.IsStock(text, language)
	for _, row := range p.Fields().AddSaid(h, e.Body).Rows {
		if slices.Contains(decisions, row.Label) && (corrects == nil || row.Label == "requests") {
			what = append(what, strings.NewReplacer(".\n", ". ", "\n", "; ").Replace(row.Value))
		} else if row.Label == "proposed" {
			what = append(what, row.Name+" "+row.Value)
		} else if row.Label == "translation" && !stock {
			what = append(what, "("+row.Name+": "+strings.ReplaceAll(row.Value, "\n", " ")+")")
			x.translated = true
		}
	}
	if what = append(what, p.replyDetails(e.Body)...); corrects != nil {
		if what = append(what, prose.Correction(p.Book, corrects)...); x.weight > minor {
			x.weight = grave
		}
	}
	if x.Words = view.TextOf(e.Body); e.Body == nil {
		what = append(what, p.Text("console.talk-unreadable"))
	} else if stock {
		x.Words = ""
	} else if x.Words == "" {
		x.Words = codebook.WithoutIsolates(p.FirstWords(e.Body))
	}
	x.What = p.number(e.InCase()) + p.statusPrefix(h.Status) + join(what...)
	x.Words = strings.Join(strings.Fields(view.OneLine(x.Words)), " ")
	for _, ack := range e.ReadBy[:min(len(e.ReadBy), 2)] {
		at := minute(ack.Time())
		if at[:10] == minute(x.at)[:10] {
			at = at[11:]
		}
		x.Read = append(x.Read, string(ack.Header.From)+" "+at)
	}
	if len(e.ReadBy) > 2 {
		x.Read[1] += "…"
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

func (p *page) weigh(e *view.Entry) weight {
	warns := casefile.IsAlert(e.Header.Kind) // even a retracted warning has been acted on
	switch h := &e.Header; {
	case e.Retracted && !warns || p.statusPrefix(h.Status) != "" || !h.Kind.Rules().Delivered:
		return minor
	case warns || len(h.Requests)+len(h.Outcomes) > 0 || slices.Contains([]hotline.Kind{hotline.KindDispute, hotline.KindConsult,
		hotline.KindSuspension, hotline.KindFinal, hotline.KindRetract}, h.Kind):
		return grave
	case h.Precedence == hotline.Flash && h.Kind.Rules().OpensAck:
		return urgent
	}
	return ordinary
}
