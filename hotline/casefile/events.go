package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// This file is the first step: the statements between two parties become events. Only it knows
// kinds, phrases, order, retractions, corrections, and bodies that cannot be read.

// indexAttacks finds the state of each pair in which one party may be the other's victim.
func (f *File) indexAttacks() {
	for _, x := range f.Statements {
		for _, to := range x.To {
			switch {
			case x.isWarning():
				f.indexAttack(to, x.From)
			case x.Kind == hotline.KindInquiry || x.Confirms != 0:
				f.indexAttack(x.From, to)
			}
		}
	}
	slices.SortStableFunc(f.pairs, func(a, b *Attack) int { return a.Began.position() - b.Began.position() })
}

func (f *File) indexAttack(victim, other hotline.Party) {
	if f.pairOf[direction{victim, other}] != nil {
		return
	}
	all := f.between(victim, other)
	a := f.readAttack(victim, other, slices.Clone(all))
	f.pairs, f.pairOf[direction{victim, other}] = append(f.pairs, a), a
	if a.Report != nil {
		f.split(a, all)
	}
}

// readAttack returns the state that follows from some statements of a pair. It reorders them.
func (f *File) readAttack(victim, other hotline.Party, all []*Statement) *Attack {
	a := &Attack{Victim: victim, Other: other, Origins: []hotline.Party{other}, Urgency: hotline.Routine,
		PassedOn: !f.Origin(victim).IsZero(), file: f}
	r := &pairReader{File: f, attack: a, unended: map[bool]bool{},
		named: map[string]bool{}, newest: map[hotline.Party]hotline.Time{}}
	for _, e := range r.read(all) {
		a.apply(e)
	}
	r.complete()
	a.conclude()
	return a
}

// pairReader reads the statements between a victim and another party. It gives the attack what
// does not depend on their order, such as its urgency.
type pairReader struct {
	*File
	attack *Attack
	events []event

	inquiry    *Statement   // the victim's newest; one with requests comes before a mere question
	stops      []*Request   // the victim's requests to stop, retracted ones too
	askedAnew  []*Statement // the corrections of those
	claimed    []event      // the other state's answers outside replies
	direct     bool         // something that stands has begun the attack, and is no third state's report
	retraction *Statement   // the newest of something that began it

	isMutual bool                           // the other party calls itself a victim of the victim, in the same case
	warned   bool                           // a warning or report that stands has been read
	state    uint8                          // the code of the other party's last mark
	unended  map[bool]bool                  // not marked ended; key: warning, or third-party report
	named    map[string]bool                // the addresses and indicators that either party has listed
	newest   map[hotline.Party]hotline.Time // of the traffic that each has named

	hasUnreadList bool // named may lack values, because a body was not read
}

// read returns the events in the order of signing, because statements overtake each other. But the
// log places an answer among the victim's statements, or a "done" with a false date would outrank
// every complaint.
func (r *pairReader) read(all []*Statement) []event {
	a := r.attack
	later := all
	if first := all[0]; first.From == a.Other && first.isWarning() {
		later = all[1:] // the victim has answered it, whatever the two clocks say
	}
	slices.SortStableFunc(later, inIssuedOrder)
	r.findRole(all)
	r.readNatures(all)
	for _, x := range all {
		if r.Stands(x) && x.lives && !r.correcting[x] {
			r.add(risksLife, x)
		}
		if x.stopped && x.From == a.Other && !r.correcting[x] {
			r.claimed = append(r.claimed, event{Statement: x, what: claims, answer: SaidStopped, void: !r.Stands(x)})
		}
		if x.From == a.Victim {
			r.readVictim(x)
		} else if IsReport(x.Kind) || x.Kind == hotline.KindThirdPartyReport || r.addsToReport(x) {
			r.readReport(x)
		}
	}
	for _, q := range r.stops {
		r.readAnswers(q)
	}
	for _, e := range r.claimed {
		r.insert(e)
	}
	return r.events
}

// findRole decides whether the victim's phrases are a word against the other party. Retracting a
// warning changes nothing, or the state from which an attack comes could silence its victim. A
// warner that asks a question, or for logs, does not become a victim.
func (r *pairReader) findRole(all []*Statement) {
	a := r.attack
	warnings, isWarner := r.line(a.Other, a.Victim), r.line(a.Victim, a.Other).alerts != nil
	for _, x := range warnings.alerts {
		a.About, a.isVictim = cmp.Or(warnings.alert, x), true
	}
	r.isMutual = isWarner
	for _, x := range all {
		r.isMutual = r.isMutual || x.From == a.Other && x.asksToStop() || x.From == a.Victim && x.isWarning()
		if x.From != a.Victim || x.Kind != hotline.KindInquiry {
			continue
		}
		a.inquiries = append(a.inquiries, r.request(x, a.Other))
		if r.Retracted(x) {
			continue
		}
		a.isVictim = a.isVictim || !isWarner || x.asksToStop()
		if r.inquiry == nil || len(x.Requests) > 0 || len(r.inquiry.Requests) == 0 {
			a.About, r.inquiry = x, x
		}
	}
}

// add appends an event. The result is valid until the next call.
func (r *pairReader) add(what eventKind, x *Statement) *event {
	r.events = append(r.events, event{Statement: x, what: what, void: !r.Stands(x)})
	return &r.events[len(r.events)-1]
}

// begin notes a statement that would begin the attack by itself.
func (r *pairReader) begin(x *Statement) {
	a := r.attack
	if a.Began == nil || x.at < a.Began.at {
		a.Began = x
	}
	if r.Stands(x) {
		a.Urgency = min(a.Urgency, x.Precedence)
		r.direct = r.direct || x.Kind != hotline.KindThirdPartyReport
	} else {
		r.retraction = newer(r.retraction, cmp.Or(r.Withdrawal(x), r.Retraction(x.From, x.Re)))
	}
}

func (r *pairReader) readVictim(x *Statement) {
	a := r.attack
	isStop := x.asksToStop() || slices.Contains(r.askedAnew, x)
	if isStop {
		r.readRequest(x)
	}
	if !MayHoldPhrase(x.Kind) || x.Confirms == 0 && !a.isVictim && a.Report == nil {
		return
	}
	if x.Says() == hotline.TrafficContinues && (a.isVictim || x.Confirms != 0) {
		r.begin(x)
	}
	if r.Retracted(r.Current(x)) {
		return
	}
	if len(x.Requests) > 0 {
		a.Urgency = min(a.Urgency, x.Precedence)
	}
	isAddition := x.Kind == hotline.KindInformation
	var addition event
	if (isStop || isAddition) && r.Stands(x) {
		addition = r.readSources(adds, x)
	}
	switch {
	case r.correcting[x] && addition.news:
		r.add(correctsSource, x)
	case r.correcting[x]:
	case x.Says() == hotline.TrafficContinues:
		r.add(saysContinues, x)
	case x.Says() == hotline.TrafficEnded:
		r.add(saysEnded, x)
		clear(r.unended)
	case !x.Read:
		r.add(maySpeak, x)
	case isAddition:
		r.events = append(r.events, addition)
	}
}

// readRequest takes a correction for a request to stop if it replaces one, even if it does not say
// so: a desk of version 0.8 asks only the newest request anew.
func (r *pairReader) readRequest(x *Statement) {
	q, what := r.request(x, r.attack.Other), asks
	if slices.Contains(r.askedAnew, x) {
		what = corrects
	}
	if next := r.replacedBy[x]; next != nil {
		r.askedAnew = append(r.askedAnew, next)
	}
	r.stops = append(r.stops, q)
	r.begin(x)
	r.add(what, x).request = q
}

// addsToReport reports whether x, a statement of the other state, may name more sources of the
// attack. A third state that reported the attack adds sources with a statement of the kind
// "information", and so does an origin that has sent no warning. But if each party calls itself the
// other's victim, such a statement is about the attack on its author.
func (r *pairReader) addsToReport(x *Statement) bool {
	isThird := r.attack.Report != nil && !r.direct
	return x.Kind == hotline.KindInformation && x.Says() == 0 && (isThird || r.direct && !r.isMutual)
}

// readReport reads a statement of a warner or a third state. A follow-up copies the state and the
// rows of the report before it, and its author may not have had the victim's word yet. So only a
// change is news.
func (r *pairReader) readReport(x *Statement) {
	a, begins := r.attack, x.isWarning()
	if begins {
		r.begin(x)
	}
	if x.Kind == hotline.KindThirdPartyReport && (a.Report == nil || !r.Retracted(x)) {
		a.Report = x
	}
	if !r.Stands(x) {
		if begins {
			a.Retraction = newer(a.Retraction, r.Withdrawal(x))
		}
		return
	}
	isInDoubt := r.hasUnreadList && stateIn(x.Body) == stateEnded
	e, before := r.readSources(reports, x), r.state
	if isInDoubt && e.news {
		// The report may only repeat the list that we cannot read, so its mark holds.
		e.news = false
		defer r.add(mayAdd, x)
	}
	if r.restates(x) && r.warned {
		return
	}
	r.state = cmp.Or(stateIn(x.Body), before)
	if r.state != before {
		e.mark, e.worse = marks[r.state], r.state < before
	}
	// A final report and a new warning state their mark anew, even if it is the same.
	isStated := x.Kind == hotline.KindFinal || begins
	if isStated && !r.correcting[x] && (stateIn(x.Body) == stateEnded || x.Kind == hotline.KindFinal && x.Body == nil) {
		e.mark = MarksEnded
	}
	isFirst := begins && !r.warned
	switch {
	case isFirst:
		r.warned = true
		r.add(warns, x)
		e.news, e.seenAt = false, 0
	case r.correcting[x]:
		if e.news {
			r.add(correctsSource, x)
		}
		e.news, e.seenAt = false, 0
	}
	// A state that has warned and also reported as a third state must end both.
	ends := e.mark == MarksEnded
	if begins || ends {
		r.unended[IsReport(x.Kind)] = !ends
	}
	if ends && !r.unended[!IsReport(x.Kind)] {
		e.what = reportsEnd
	}
	if isFirst && !ends {
		e.mark = 0
	}
	r.events = append(r.events, e)
	if x.Body != nil && !isFirst && (ends || e.mark == MarksContained) {
		r.claimed = append(r.claimed, event{Statement: x, what: claims, answer: Marked, mark: e.mark})
	}
}

// readSources returns an event that says what is new in the lists of a statement.
func (r *pairReader) readSources(what eventKind, x *Statement) event {
	a, e := r.attack, event{Statement: x, what: what}
	if x.Body == nil {
		e.what = mayAdd
		r.hasUnreadList = true
	}
	if !r.Retracted(x) && (len(x.listed) > 0 || x.Kind != hotline.KindInformation) {
		a.Lists = append(a.Lists, x)
	}
	for _, value := range x.listed {
		e.news = e.news || !r.named[value]
		r.named[value] = true
	}
	for _, row := range hotline.TrafficOf(x.Body).Rows {
		if at := max(row.First, row.Last); at > r.newest[x.From] {
			e.seenAt, r.newest[x.From] = at, at
		}
	}
	return e
}

var answerOf = map[hotline.Result]Answer{hotline.ResultDone: SaidStopped, hotline.ResultNotFound: NotFound,
	hotline.ResultNotOurs: NotOurs, hotline.ResultLeadsOn: LeadsOn, hotline.ResultRefused: Declined}

// readAnswers inserts the replies to a request to stop among the events.
func (r *pairReader) readAnswers(q *Request) {
	_, counts := q.Result(hotline.RequestStop)
	for _, x := range q.Answers {
		overtaken := counts != nil && counts.at < x.at
		e := event{Statement: x, what: answers, request: q, void: r.Retracted(x) || overtaken}
		switch {
		case !x.isLast():
			r.insert(event{Statement: x, what: delays, request: q})
		case counts == nil && x.Disposition == hotline.Denied:
			e.answer = Declined
		case counts == nil:
			e.answer = NoResult
		}
		for _, o := range x.Outcomes {
			if o.Request == hotline.RequestStop {
				e.answer = answerOf[o.Result]
			}
		}
		if e.answer != "" {
			r.insert(e)
		}
	}
}

// insert adds an answer to the events. It goes after its request, and after the victim's statements
// and the other answers that were logged before it. If reports of its own author come next, it also
// goes after those that were signed no later.
func (r *pairReader) insert(answer event) {
	isReport := func(e event) bool { return e.From == answer.From && e.Kind != hotline.KindReply && e.what != claims }
	at := 0
	for i, e := range r.events {
		if answer.request != nil && e.Statement == answer.request.Statement || !isReport(e) && e.at <= answer.at {
			at = i + 1
		}
	}
	for at < len(r.events) && isReport(r.events[at]) &&
		(r.events[at].what == warns || inIssuedOrder(r.events[at].Statement, answer.Statement) <= 0) {
		at++
	}
	r.events = slices.Insert(r.events, at, answer)
}

// complete adds to the state what follows from all statements together.
func (r *pairReader) complete() {
	a := r.attack
	if a.Traffic == "" && a.Began != nil {
		a.Traffic, a.Last, a.Urgency = TakenBack, r.retraction, a.Began.Precedence
	}
	if r.warned {
		a.Retraction = nil
	}
	if r.stops == nil {
		a.History = History{ContinuesWithdrawn: a.ContinuesWithdrawn}
	}
	if r.direct {
		a.Report = nil
	} else if a.Report != nil {
		a.Origins = originsIn(a.Report, a.Victim)
	}
	a.About = cmp.Or(a.About, a.Report, a.Word)
	a.wordAbout = a.About
	if q := r.requestOfWord(); q != nil {
		q.Confirmation, q.Traffic = a.Word, a.Says
		a.wordAbout = q.Statement
	}
	if q := r.request(a.About, a.Other); q != nil && a.isVictim && len(q.Requests) > 0 && q.Concluded() && !r.isOnRecord(q) {
		a.unconfirmed = q.Answer
	}
}

// requestOfWord returns the inquiry to which the victim's last report on the traffic belongs, or
// nil. A phrase names no inquiry, so it belongs to the newest. A confirmation names one; if that
// was corrected, the result is the corrected version.
func (r *pairReader) requestOfWord() *Request {
	a, about := r.attack, r.inquiry
	switch {
	case a.Word == nil:
		return nil
	case a.Word.Confirms != 0:
		about = r.Current(r.byID[a.Word.Re])
	case about != nil && a.Says == hotline.TrafficEnded && inIssuedOrder(a.Word, about) < 0 && !r.correcting[about]:
		return nil
	}
	if q := r.request(about, a.Other); q != nil && q.From == a.Victim {
		return q
	}
	return nil
}

// isOnRecord reports whether the victim has said enough after the last reply to q, so that we need
// not ask it to confirm. After a request to stop, a phrase is not enough, because auditors cannot
// read it. A state that only forwards the request is exempt from that rule.
func (r *pairReader) isOnRecord(q *Request) bool {
	a := r.attack
	switch {
	case a.Word == nil:
		return false
	case q.Confirmation == nil && a.Word.at < q.Answer.at:
		return false
	}
	return a.Word.Confirms != 0 || q.onRecord == hotline.TrafficEnded || a.Stop == nil || a.PassedOn
}

// isWarning reports whether x is an alert, or a third state's report.
func (x *Statement) isWarning() bool {
	return IsAlert(x.Kind) || x.Kind == hotline.KindThirdPartyReport
}

func (x *Statement) asksToStop() bool {
	return x.Kind == hotline.KindInquiry && slices.Contains(x.Requests, hotline.RequestStop)
}

// isLast reports whether an answer concludes its request.
func (x *Statement) isLast() bool { return x.Disposition != 0 && x.Disposition.Concludes() }

// stateEnded is the last code for the state of an event, after "ongoing" and "contained".
const stateEnded = 3

// marks gives the meaning of each code for the state of an event.
var marks = map[uint8]Meaning{1: MarksOngoing, 2: MarksContained, stateEnded: MarksEnded}

// stateIn returns the state of the event in a body, or 0.
func stateIn(b hotline.Body) uint8 {
	switch b := b.(type) {
	case *hotline.Progress:
		return b.State
	case *hotline.Information:
		return cmp.Or(b.Facts, new(hotline.Facts)).State
	}
	return factsIn(b).State
}

// originsIn returns the states that a third state's report concerns. Its addressee is one of them
// only if it names no other.
func originsIn(report *Statement, addressee hotline.Party) []hotline.Party {
	b, ok := report.Body.(*hotline.ThirdPartyReport)
	if !ok {
		return nil
	}
	if len(b.Concerned) == 1 {
		return b.Concerned
	}
	return slices.DeleteFunc(slices.Clone(b.Concerned), func(p hotline.Party) bool { return p == addressee })
}
