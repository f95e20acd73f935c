package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// mostRequests limits the sentences about requests in an account.
const mostRequests = 2

// account tells a case in a few sentences: who warned whom of what, against which target, what was
// asked and done, and how it stands. It uses only codes, so all of it is in the reader's language.
func (p *page) account(c *view.ReportCase) string {
	f := c.File
	if f == nil || f.Opening() == nil {
		return ""
	}
	facts := new(hotline.Facts)
	for _, x := range withoutRestatements(f) {
		// An inquiry has facts too, but they are only what its author asks about.
		if own := view.FactsOf(x.Body); own != nil && (x == f.Subject() || casefile.IsReport(x.Kind) && f.Withdrawal(x) == nil) {
			facts = own
		}
	}
	sentences := []string{p.beginning(f, facts), p.target(c, facts), cmp.Or(p.requests(f), p.measures(f, facts)), p.lastWord(f)}
	if c.State == view.CaseOpen {
		sentences = append(sentences, p.Text("report.now-open"))
	} else {
		sentences = append(sentences, p.Text(stateNames[c.State]+"-means"))
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// withoutRestatements returns the statements that say something new. A restatement is logged after
// its correction, but has the facts from before it.
func withoutRestatements(f *casefile.File) []*casefile.Statement {
	list := slices.Clone(f.Statements)
	for _, c := range f.Corrections() {
		if c.Stands() {
			list = slices.DeleteFunc(list, func(x *casefile.Statement) bool { return slices.Contains(c.Restatements, x) })
		}
	}
	return list
}

// tell fills a sentence about a statement.
func (p *page) tell(key codebook.Key, x *casefile.Statement, args ...string) string {
	return p.Text(key, append(args, "from", p.PartyName(x.From), "time", minute(x.Time))...)
}

func (p *page) beginning(f *casefile.File, facts *hotline.Facts) string {
	var first *casefile.Statement
	var warned []hotline.Party
	for _, x := range f.Statements {
		if casefile.IsAlert(x.Kind) { // even a retracted one has been acted on
			first, warned = cmp.Or(first, x), append(warned, x.To...)
		}
	}
	if x := f.Opening(); first == nil && len(x.To) == 0 {
		return p.tell("report.unwarned", x)
	} else if first == nil {
		return p.tell("report.wrote", x, "to", p.PartyNames(x.To), "what", cmp.Or(p.event(facts), p.KindName(x.Kind)))
	}
	slices.Sort(warned)
	return p.tell("report.warned", first, "to", p.PartyNames(slices.Compact(warned)),
		"what", cmp.Or(p.event(facts), p.Text("console.headline-incident")))
}

// event names an event by the facts that say something, or returns "".
func (p *page) event(f *hotline.Facts) string {
	var words []string
	add := func(field string, code uint8) {
		if !prose.SaysNothing(field, code) {
			words = append(words, p.Fact(field, int(code)))
		}
	}
	add("nature", f.Nature)
	add("incident", f.Incident)
	add("category", f.Category)
	if len(words) > 1 {
		return words[0] + " (" + p.List(words[1:]) + ")"
	}
	return p.List(words)
}

func (p *page) target(c *view.ReportCase, facts *hotline.Facts) string {
	list := p.TranslateCodes("sector", facts.Sectors)
	for _, l := range c.Addresses {
		if value := p.Isolate(l.Row.Target); l.State == indicators.Added && l.Row.Target != "" && !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	if len(list) == 0 {
		return ""
	}
	return p.Text("report.target", "target", p.List(list[:min(len(list), mostParties)])+others(len(list)))
}

func (p *page) measures(f *casefile.File, facts *hotline.Facts) string {
	if len(facts.Taken) == 0 || f.TakenBack() {
		return ""
	}
	return p.tell("report.taken", f.Subject(), "what", strings.Join(p.TranslateCodes("taken", facts.Taken), " "))
}

// requests says what was asked and answered. Requests for action come before other questions.
func (p *page) requests(f *casefile.File) string {
	var actions, questions []string
	for _, q := range slices.Backward(f.Requests()) {
		if self := p.report.Party; q.Withdrawn() || q.From != self && q.Asked != self {
			continue // we do not see the answers of other addressees
		}
		if len(q.Requests) == 0 {
			questions = append(questions, p.request(q, 0, p.Text(codebook.Key("report.ask-"+q.Kind.String()))))
		}
		var results []hotline.Result
		asked := map[hotline.Result][]string{}
		for _, r := range q.Requests {
			result, _ := q.Result(r)
			if asked[result] == nil {
				results = append(results, result)
			}
			asked[result] = append(asked[result], p.Text(codebook.Key("report.ask-"+r.String())))
		}
		for _, result := range results {
			actions = append(actions, p.request(q, result, p.List(asked[result])))
		}
	}
	all := append(actions, questions...)
	if over := len(all) - mostRequests; over > 0 {
		all = append(all[:mostRequests], p.Text("report.more-requests", "count", strconv.Itoa(over)))
	}
	return strings.Join(all, " ")
}

func (p *page) request(q *casefile.Request, result hotline.Result, what string) string {
	answer, to := "open", p.PartyName(q.Asked)
	switch {
	case result == hotline.ResultRefused && slices.ContainsFunc(q.Requests, q.LedOn):
		answer = "refused-on-trail" // the codes cannot say whether the refusal is the further state's
	case result != 0:
		answer = result.String()
	case q.Concluded() && q.Answer.Disposition == hotline.Denied:
		answer = hotline.ResultRefused.String()
	case q.Concluded():
		answer = "given"
	}
	return p.tell("report.asked", q.Statement, "to", to, "what", what,
		"answer", p.Text(codebook.Key("report.answer-"+answer), "to", to))
}

// lastWord returns the newest claim on whether the event goes on. A victim's word that the traffic
// continues outweighs any later report.
func (p *page) lastWord(f *casefile.File) string {
	for _, q := range f.Requests() {
		if q.Continues() {
			return p.tell("report.now-continues", q.Confirmation)
		}
	}
	for _, x := range slices.Backward(withoutRestatements(f)) {
		state := cmp.Or(view.FactsOf(x.Body), new(hotline.Facts)).State
		if progress, ok := x.Body.(*hotline.Progress); ok {
			state = progress.State
		}
		switch {
		case f.Withdrawal(x) != nil:
		case x.Confirms == hotline.TrafficEnded:
			return p.tell("report.now-ended", x)
		case casefile.IsReport(x.Kind) && state != 0:
			return p.tell("report.now-state", x, "what", p.Fact("state", int(state)))
		}
	}
	return ""
}
