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
	at         hotline.Time
	weight     weight
	told       bool // the first sentences and the timeline say what it is
	last       bool // it is among the last words of each side
	translated bool // What ends with the translation of Words
	rows       int  // lines that the page gives it
}

// weight says how much a reader would miss a statement, or the end of its text.
type weight uint8

const (
	minor    weight = iota // retracted, an exercise among real cases, or only in our own log
	ordinary               // the conversation
	urgent                 // a FLASH in the conversation
	grave                  // warnings, requests and their outcomes, objections and the like
)

// decisions are the labels of the coded fields that say what a statement decides.
var decisions = []string{"verdict", "disposition", "reason", "choice", "confirms", "requests", "outcomes", "state"}

// sayings returns the statements of the report, the oldest first. A correction is one. Bare
// acknowledgements stand with their statements, and escalations among the missed deadlines.
func (p *page) sayings() (list []*saying) {
	entries := slices.DeleteFunc(slices.Clone(p.report.Talk), func(e *view.Entry) bool {
		return e.Header.Status == hotline.Test && len(e.ReadBy) > 0 // a test of the line that went well
	})
	corrections, parts, corrected := map[hotline.ID]*casefile.Correction{}, map[hotline.ID]bool{}, map[hotline.ID]bool{}
	for _, c := range p.report.Cases {
		f := cmp.Or(c.File, new(casefile.File))
		// A warning says all that the detection and the assessment before it do.
		warned := slices.ContainsFunc(c.Entries, func(e *view.Entry) bool { return casefile.IsAlert(e.Header.Kind) })
		entries = append(entries, slices.DeleteFunc(slices.Clone(c.Entries), func(e *view.Entry) bool {
			return warned && (e.Header.Kind == hotline.KindDetection || e.Header.Verdict == hotline.Notifiable)
		})...)
		for _, correction := range f.Corrections() {
			corrections[correction.Supplement.ID] = correction
			for _, x := range correction.Parts()[1:] {
				parts[x.ID] = !slices.Contains(p.report.Unproven, x.ID)
			}
		}
		for id := range f.Edits() {
			corrected[id] = true
		}
	}
	slices.SortStableFunc(entries, func(a, b *view.Entry) int { return cmp.Compare(a.Record.Item.Index, b.Record.Item.Index) })
	for _, e := range entries {
		k := e.Header.Kind
		if e.Time() >= p.report.Since && k != hotline.KindEscalation && !parts[e.ID] &&
			(k != hotline.KindAcknowledgement || view.TextOf(e.Body) != "") {
			list = append(list, p.saying(e, corrections[e.ID], corrected[e.ID]))
		}
	}
	return list
}

// saying describes a statement. corrects is set for the supplement of a correction, and corrected
// for a report that stands but for what a correction took back.
func (p *page) saying(e *view.Entry, corrects *casefile.Correction, corrected bool) *saying {
	retracted := e.Retracted && !corrected
	h := &e.Header
	x := &saying{from: h.From, at: e.Time(), Time: minute(e.Time())[11:], Route: string(h.From), Retracted: retracted, weight: p.weigh(e)}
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
	for _, row := range p.Fields().AddSaid(h, e.Body).Rows {
		if slices.Contains(decisions, row.Label) && corrects == nil {
			what = append(what, strings.NewReplacer(".\n", ". ", "\n", "; ").Replace(row.Value))
		} else if row.Label == "proposed" {
			what = append(what, row.Name+" "+row.Value)
		} else if row.Label == "translation" {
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
	} else if repeatsCodes(e) {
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

// repeatsCodes reports whether the text of a statement is only its outcomes or its confirmation,
// which the author's desk has put into words.
func repeatsCodes(e *view.Entry) bool {
	h := &e.Header
	language, known := codebook.ParseLanguage(view.LanguageOf(e.Body))
	return known && (len(h.Outcomes) > 0 || h.Confirms != 0) &&
		view.TextOf(e.Body) == view.OutcomesAsText(codebook.Open(language), h.Outcomes, h.Confirms)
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
