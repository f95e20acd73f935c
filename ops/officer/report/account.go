package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// mostRequests limits the sentences about requests in an account.
const mostRequests = 2

// account tells a case in three paragraphs: what was attacked, whether it goes on, and who must
// act. But for a title or a proposal, it uses only codes, so it is in the reader's language.
func (p *page) account(c *board.ReportCase) []paragraph {
	f := c.File
	if f == nil || f.Opening() == nil {
		return nil
	}
	facts := p.newestFacts(f)
	course, others := p.course(c)
	move, stage := p.nextMove(c), ""
	if c.State != words.CaseOpen {
		stage = p.Text(stateNames[c.State] + "-means")
	}
	return slices.DeleteFunc([]paragraph{{p.target(c, facts), p.beginning(c, facts)}, {course, others},
		{cmp.Or(move, stage), sentences(cmp.Or(p.requests(f), p.measures(f, facts)), p.passedOn(c))}},
		func(x paragraph) bool { return x == paragraph{} })
}

func sentences(list ...string) string {
	return strings.Join(slices.DeleteFunc(list, func(s string) bool { return s == "" }), " ")
}

// told is a report, with the parties for which it is the newest of its sort.
type told struct {
	*casefile.Statement
	readers []hotline.Party
}

// newestTo returns, for each reader, the newest report that stands and has something. Each victim
// gets reports of its own, so what one was told says nothing of another. Readers whose reports are
// the same in that respect share the newest of them, and that of all comes first.
func newestTo(f *casefile.File, self hotline.Party, has func(*casefile.Statement) string) (list []told) {
	seen := map[hotline.Party]bool{}
	for _, a := range slices.Backward(f.Acts()) {
		x := a.Statement
		if !casefile.IsReport(x.Kind) || !a.Stands || has(x) == "" {
			continue
		}
		for _, to := range x.To {
			if seen[to] || x.From != self && to != self {
				continue
			}
			n := slices.IndexFunc(list, func(t told) bool { return t.From == x.From && has(t.Statement) == has(x) })
			if seen[to] = true; n < 0 {
				n, list = len(list), append(list, told{Statement: x})
			}
			list[n].readers = append(list[n].readers, to)
			slices.Sort(list[n].readers)
		}
	}
	return list
}

// newestFacts returns the facts of the newest report that stands, or else of the case's subject. It
// leaves out the event and the measures if the readers were told different ones.
func (p *page) newestFacts(f *casefile.File) *hotline.Facts {
	var facts hotline.Facts
	for _, a := range f.Acts() {
		// An inquiry has facts too, but they are only what its author asks about.
		if own := history.IncidentFactsOf(a.Body); own != nil && (a.Statement == f.Subject() || casefile.IsReport(a.Kind) && a.Stands) {
			facts = *own
		}
	}
	if len(p.factsTo(f, p.event)) > 1 {
		facts.Nature, facts.Incident, facts.Category = 0, 0, 0
	}
	if len(p.factsTo(f, func(f *hotline.Facts) string { return fmt.Sprint(f.Taken) })) > 1 {
		facts.Taken = nil
	}
	return &facts
}

// factsTo is newestTo for one of the facts. A report that has facts, but not this one, counts.
func (p *page) factsTo(f *casefile.File, fact func(*hotline.Facts) string) []told {
	return newestTo(f, p.report.Party, func(x *casefile.Statement) string {
		if facts := history.IncidentFactsOf(x.Body); facts != nil {
			return ":" + fact(facts)
		}
		return ""
	})
}

// tell fills a sentence about a statement.
func (p *page) tell(key codebook.Key, x *casefile.Statement, args ...string) string {
	return p.Text(key, append(args, "from", p.PartyName(x.From), "time", words.Unbroken(minute(x.Time)))...)
}

func (p *page) beginning(c *board.ReportCase, facts *hotline.Facts) string {
	f := c.File
	var first *casefile.Statement
	var warned []hotline.Party
	var events []string
	for _, x := range f.Statements {
		if casefile.IsAlert(x.Kind) { // even a retracted one has been acted on
			first, warned, events = cmp.Or(first, x), append(warned, x.To...), append(events, p.eventIn(x))
		}
	}
	if x := f.Opening(); first == nil && len(x.To) == 0 {
		return p.tell("report.unwarned", x)
	} else if first == nil && p.event(facts) == "" {
		return p.tell("report.wrote-plain", x, "to", p.PartyNames(x.To))
	} else if first == nil {
		return p.tell("report.wrote", x, "to", p.PartyNames(x.To), "what", p.event(facts))
	}
	slices.Sort(warned)
	to := p.PartyNames(slices.Compact(warned))
	plain, full := codebook.Key("report.warned-plain"), codebook.Key("report.warned")
	notWarned, silent := unreached(c.Entries)
	if len(notWarned) > 0 {
		plain, full = "report.warning-sent-plain", "report.warning-sent"
	}
	text, warnedOf := p.tell(plain, first, "to", to), ""
	if events[0] != "" && len(slices.Compact(events)) == 1 {
		text, warnedOf = p.tell(full, first, "to", to, "what", events[0]), events[0]
	}
	if len(silent) > 0 {
		text = sentences(text, p.Text("report.warning-no-receipt", "parties", p.PartyNames(silent)))
	}
	// A report that names the event otherwise has a time of its own.
	newest := p.factsTo(f, p.event)
	for _, t := range newest[:min(len(newest), mostParties)] {
		if what := p.eventIn(t.Statement); what != "" && what != warnedOf {
			text = sentences(text, p.tell("report.wrote", t.Statement, "to", p.PartyNames(t.readers), "what", what))
		}
	}
	return text
}

func (p *page) eventIn(x *casefile.Statement) string {
	return p.event(cmp.Or(history.FactsOf(x.Body), new(hotline.Facts)))
}

// event names an event by the facts that say something, or returns "".
func (p *page) event(f *hotline.Facts) string {
	var words []string
	add := func(field string, code uint8) {
		if !prose.SaysNothing(field, code) {
			words = append(words, p.Fact(field, int(code)))
		}
	}
	// The name of this category already says that it is an attack.
	if f.Nature != codeOf("nature", "attack") || f.Category != codeOf("category", "critical-infrastructure") {
		add("nature", f.Nature)
	}
	add("incident", f.Incident)
	add("category", f.Category)
	if len(words) > 1 {
		return words[0] + " (" + p.List(words[1:]) + ")"
	}
	return p.List(words)
}

func codeOf(field, name string) uint8 { return uint8(slices.Index(hotline.FactCodes[field], name) + 1) }

// target says what was attacked: the sectors, or else the title of the case. Of a vote it gives
// the verdict.
func (p *page) target(c *board.ReportCase, facts *hotline.Facts) string {
	if verdict := p.voteLead(c); verdict != "" && p.report.Since == 0 { // the whole question follows
		return verdict
	}
	var victims []hotline.Party
	for _, w := range c.Words {
		if !slices.Contains(victims, w.Victim) && w.About != nil && c.File.Stands(w.About) {
			victims = append(victims, w.Victim)
		}
	}
	slices.Sort(victims)
	if c.File.Origin(p.report.Party) != (hotline.ID{}) {
		victims = nil // we ask on behalf of another state
	}
	what := p.sectors(facts)
	if each := p.factsTo(c.File, p.sectors); len(each) > 1 {
		var list []string
		for _, t := range each[:min(len(each), mostParties)] {
			if own := p.sectors(history.IncidentFactsOf(t.Body)); own != "" {
				list = append(list, p.Text("report.target-in", "sector", own, "parties", p.PartyNames(t.readers)))
			}
		}
		return sentences(append(list, p.Text("report.affected", "parties", p.PartyNames(victims)))...)
	}
	switch {
	case what != "" && victims != nil:
		return p.Text("report.target-in", "sector", what, "parties", p.PartyNames(victims))
	case what != "":
		return p.Text("report.target", "sector", what)
	case c.Opening == nil:
		return ""
	}
	subject := p.Text("report.subject", "title", codebook.WithoutIsolates(p.title(c)))
	if victims == nil || !casefile.IsAlert(c.File.Subject().Kind) && len(c.File.Subject().Requests) == 0 {
		return subject
	}
	return sentences(subject, p.Text("report.affected", "parties", p.PartyNames(victims)))
}

func (p *page) measures(f *casefile.File, facts *hotline.Facts) string {
	if len(facts.Taken) == 0 || f.TakenBack() {
		return ""
	}
	return p.tell("report.taken", f.Subject(), "what", strings.Join(p.TranslateCodes("taken", facts.Taken), " "))
}

// requests says what was asked and answered. It chooses the newest requests, refusals first and
// other questions last, and tells them in the order in which they were made.
func (p *page) requests(f *casefile.File) string {
	type sentence struct {
		request int
		text    string
	}
	var refusals, actions, questions []sentence
	for n, q := range slices.Backward(f.Requests()) {
		if self := p.report.Party; q.Withdrawn() || q.From != self && q.Asked != self {
			continue // we do not see the answers of other addressees
		}
		if len(q.Requests) == 0 {
			what := p.Text(codebook.Key("report.ask-" + q.Kind.String()))
			questions = append(questions, sentence{n, p.request("report.asked", q, 0, what)})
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
		key := codebook.Key("report.asked")
		if repeats(q, f.Requests()[:n]) {
			key = "report.asked-again"
		}
		for _, result := range results {
			s := sentence{n, p.request(key, q, result, p.List(asked[result]))}
			if result == hotline.ResultRefused && q.Attack().Answer == casefile.Declined {
				refusals = append(refusals, s)
			} else {
				actions = append(actions, s)
			}
			key = "report.asked"
		}
	}
	all := slices.Concat(refusals, actions, questions)
	chosen := all[:min(len(all), mostRequests)]
	slices.SortStableFunc(chosen, func(a, b sentence) int { return a.request - b.request })
	var list []string
	for _, s := range chosen {
		list = append(list, s.text)
	}
	if over := len(all) - len(chosen); over > 0 {
		list = append(list, p.Text("report.more-requests", "count", strconv.Itoa(over)))
	}
	return sentences(list...)
}

// repeats reports whether an earlier request that stands has asked the same party for the first
// thing that q asks.
func repeats(q *casefile.Request, earlier []*casefile.Request) bool {
	return len(q.Requests) > 0 && slices.ContainsFunc(earlier, func(x *casefile.Request) bool {
		return x.From == q.From && x.Asked == q.Asked && !x.Withdrawn() && slices.Contains(x.Requests, q.Requests[0])
	})
}

func (p *page) request(key codebook.Key, q *casefile.Request, result hotline.Result, what string) string {
	answer, to, further := "open", p.PartyName(q.Asked), q.Details(hotline.ResultLeadsOn).LeadsTo
	isPassedBack := prose.PassesRefusalBack(q.Details(hotline.ResultRefused))
	switch {
	case result == hotline.ResultLeadsOn && further != "":
		answer = "leads-to"
	case result == hotline.ResultRefused && isPassedBack && q.Attack().LeadsTo != "":
		answer, further = "refused-by", q.Attack().LeadsTo
	case result == hotline.ResultRefused && (isPassedBack || slices.ContainsFunc(q.Requests, q.LedOn)):
		answer = "refused-on-trail" // the codes cannot say whether the refusal is the further state's
	case result == hotline.ResultNotFound && prose.PassesNotFoundBack(q.Details(result)):
		answer = "not-found-further"
	case result != 0:
		answer = result.String()
	case q.Concluded() && q.Answer.Disposition == hotline.Denied:
		answer = hotline.ResultRefused.String()
	case q.Concluded():
		answer = "given"
	}
	return p.tell(key, q.Statement, "to", to, "what", what,
		"answer", p.Text(codebook.Key("report.answer-"+answer), "to", to, "further", p.PartyName(further)))
}

// course says how each attack of a case stands, from the rows that every list shows. A victim's
// word leads, since no report outweighs it. A report leads only while no victim has spoken.
func (p *page) course(c *board.ReportCase) (lead, rest string) {
	rows := c.AttackRows
	if p.report.Since != 0 && c.Rows != nil {
		rows = c.Rows // those also know the other cases of the period
	}
	if len(rows) > mostParties {
		return p.reportedState(c.File, nil), "" // the table of attacks says the rest more briefly
	}
	var stands, silences, trails []string
	var word *casefile.Statement
	for n := range rows {
		a := &rows[n]
		text := board.TextOfRow(p.Formatter, a, p.report.Party)
		stands = append(stands, p.stands(a, &text))
		silences = append(silences, p.silence(a))
		word = cmp.Or(word, a.First.Word, a.First.FormerEnd)
		trails = append(trails, text.Trail)
	}
	reported := p.reportedState(c.File, word)
	rest = sentences(append(slices.Compact(silences), trails...)...)
	if word == nil && reported != "" {
		return reported, sentences(sentences(stands...), rest)
	}
	return sentences(stands...), sentences(reported, rest)
}

// stands words the row of an attack. It names both ends, because the traffic from another state
// may stand otherwise.
func (p *page) stands(a *board.AttackRow, text *board.RowText) string {
	if w := text.Word; w != nil && w.Known() {
		return p.tell(codebook.Key("report.now-"+w.Says.String()), w.Word, "parties", text.From)
	}
	route := codebook.Sentence(text.Route)
	if a.First.GoesOn() {
		return join(route, text.Sentence)
	}
	return join(route, text.Sentence) + "."
}

// silence says that the victims of a row have not said whether the traffic has ended, or that their
// word cannot be read. Otherwise it returns "".
func (p *page) silence(a *board.AttackRow) string {
	x := &a.First
	hasSpoken := slices.ContainsFunc(a.Words, func(w casefile.Attack) bool { return w.Victim == x.Victim && w.Says != 0 })
	switch {
	case x.Unread > 0 && !x.Known():
		return prose.Word(p.Book, x, p.PartyName(x.Victim)) + "."
	case x.Says == 0 && x.FormerEnd == nil && x.Traffic != casefile.TakenBack && !hasSpoken:
		return p.Text("report.now-silent", "parties", p.PartyNames(a.Victims))
	}
	return ""
}

// reportedState returns the state of the event in the newest report that stands, or "". It names
// the readers if they were told different states, and says if a report is older than a victim's
// word, which may be nil.
func (p *page) reportedState(f *casefile.File, word *casefile.Statement) string {
	state := func(x *casefile.Statement) string {
		code := cmp.Or(history.FactsOf(x.Body), new(hotline.Facts)).State
		if progress, ok := x.Body.(*hotline.Progress); ok {
			code = progress.State
		}
		if code == 0 {
			return ""
		}
		return p.Fact("state", int(code))
	}
	var list []string
	each := newestTo(f, p.report.Party, unlessRepeated(f, state))
	for _, t := range each {
		key := codebook.Key("report.now-state")
		if word != nil && t.Signed() < word.Signed() {
			key = "report.now-state-before"
		}
		if list = append(list, p.tell(key, t.Statement, "what", state(t.Statement))); len(each) > 1 {
			list[len(list)-1] = p.PartyNames(t.readers) + ": " + list[len(list)-1]
		}
	}
	return sentences(list...)
}

// unlessRepeated returns fact, but with "" for a correction that only repeats what its readers were
// last told. Its time is that of the corrected address, and says nothing of the event.
func unlessRepeated(f *casefile.File, fact func(*casefile.Statement) string) func(*casefile.Statement) string {
	said, last := map[*casefile.Statement]string{}, map[[2]hotline.Party]string{}
	for _, a := range f.Acts() {
		what := fact(a.Statement)
		if !casefile.IsReport(a.Kind) || !a.Stands || what == "" {
			continue
		}
		for _, to := range a.To {
			if pair := [2]hotline.Party{a.From, to}; a.Correction == nil || last[pair] != what {
				said[a.Statement], last[pair] = what, what
			}
		}
	}
	return func(x *casefile.Statement) string { return said[x] }
}

// passedOn names the states to which we have passed on a request of the case, with their answer.
func (p *page) passedOn(c *board.ReportCase) string {
	var to []hotline.Party
	for _, l := range c.Linked {
		if l.How == "passed-on" {
			to = append(to, l.Parties...)
		}
	}
	if to == nil {
		return ""
	}
	text := p.Text("report.passed-on", "from", p.PartyName(p.report.Party), "to", p.PartyNames(to))
	if f := c.Further; f != nil && slices.ContainsFunc(f.Requests(), func(q *casefile.Request) bool { return q.Answer != nil }) {
		return sentences(text, p.requests(f))
	}
	return text
}

// nextMove says who must act next, and how.
func (p *page) nextMove(c *board.ReportCase) string {
	standing := board.StandingOf(p.Formatter, c.Case, p.report.Party)
	switch {
	case c.State != words.CaseOpen:
		return ""
	case len(c.Uncarried) > 0 && !standing.Ours:
		return p.Text("report.move-uncarried", "parties", p.PartyNames(c.Uncarried))
	case c.Movers == nil && p.isEndedVote(c):
		return ""
	case c.Movers == nil:
		return p.Text("report.now-open")
	}
	what := standing.What
	if c.Move.Duty != nil {
		what = codebook.Sentence(p.owed(c.Move.Duty.Class))
	}
	return p.Text("report.move", "parties", p.PartyNames(c.Movers), "what", what)
}

// owed names a duty from the side of the party that owes it.
func (p *page) owed(d hotline.Duty) string {
	if d == hotline.DutyDeliver {
		d = hotline.DutyAwait
	}
	d = cmp.Or(d.Awaits(), d)
	if k := d.FulfilledBy(); k != 0 {
		return p.KindName(k)
	}
	return p.Duty(d)
}
