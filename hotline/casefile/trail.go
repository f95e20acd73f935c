package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// A state that is asked to stop traffic which only passes through it asks a further state, in a
// case of its own. The victim and that further state never hear each other. This file finds what
// the state in the middle has still to tell each of them.

// Origin returns the id of the received inquiry that a party passes on with this case, or zero.
func (f *File) Origin(self hotline.Party) (id hotline.ID) {
	if x := f.byID[f.ID.ID]; x != nil && x.From == self && x.Kind == hotline.KindInquiry {
		return x.Re
	}
	return id
}

// Link returns the value of [Viewpoint.Linked] for each file. files has the newest first.
func Link(files []*File, self hotline.Party) map[*File][]*File {
	asked, links := map[hotline.ID]*File{}, map[*File][]*File{}
	for _, f := range files {
		for _, q := range f.requests {
			asked[q.ID] = f
		}
	}
	for _, f := range files {
		if first := asked[f.Origin(self)]; first != nil {
			links[f], links[first] = append(links[f], first), append(links[first], f)
		}
	}
	return links
}

// Forwarded returns the requests with which we have passed on q, a request to us. It has the newest
// one to each further state.
func (q *Request) Forwarded(v Viewpoint) []*Request { return v.trailOf(q.Attack()).copiesOf(q) }

// Untold is what the state in the middle of a trail has heard from one neighbour, and must tell the
// other in its next message.
type Untold struct {
	// These go to the further state: whether the victim still sees the traffic, has named new
	// traffic, or has asked again.
	Says             hotline.Confirmation
	Traffic, Request bool
	// Word goes to the victim: it is what the further state has said. If that is a reply, only
	// Word.Statement is set, and the results are in [Step.Further].
	Word LastWord
	// LifeAtRisk is set if the victim or the further state has said that human life may be at risk,
	// and the other of the two has yet to be told.
	LifeAtRisk bool
	// Label is the TLP label of the statement that we pass on. Ours must be at least as strict.
	Label hotline.TLP
}

// trail is an attack as the asked state sees it, with the further states that it has asked in turn.
type trail struct {
	*Viewpoint
	asked   *Attack
	further []*Attack // the newest first; empty while nothing was passed on
}

// trailOf returns the trail of an attack in which we are the other state.
func (v *Viewpoint) trailOf(a *Attack) *trail { return v.trailThrough(a, v.Linked) }

func (v *Viewpoint) trailThrough(a *Attack, cases []*File) *trail {
	t := &trail{Viewpoint: v, asked: a}
	for _, f := range cases {
		received := a.file.byID[f.Origin(v.Self)]
		if received == nil || received.From != a.Victim || !f.Stands(f.Opening()) {
			continue
		}
		for _, to := range f.Opening().To {
			// A state that has lost our request must be asked anew. What it has answered still
			// holds.
			further := f.Between(v.Self, to)
			absence := v.absenceIn(further)
			if isLost := absence.HasLostLog() && slices.Contains(further.Movers, to); !isLost && !absence.HasLeft() {
				t.further = append(t.further, further)
			}
		}
	}
	return t
}

// trails returns the trails that begin in a case, and the one that it continues.
func (f *File) trails(v *Viewpoint) (list []*trail) {
	for _, a := range f.pairs {
		if a.Other == v.Self {
			list = append(list, v.trailOf(a))
		}
	}
	for _, first := range v.Linked {
		if x := first.request(first.byID[f.Origin(v.Self)], v.Self); x != nil {
			list = append(list, v.trailThrough(x.Attack(), []*File{f}))
		}
	}
	return list
}

// received returns the victim's inquiries to us in the order of the log, retracted ones too.
func (t *trail) received() []*Request { return t.asked.inquiries }

// passedOnBy returns the victim's inquiry that our request x forwards, in its newest version. Only
// our first request to a further state names that inquiry. For a later one, we take the last
// inquiry that arrived before x and asks for the same thing.
func (t *trail) passedOnBy(x *Request) *Statement {
	f, first := t.asked.file, x.Versions()[0]
	if first.ID == x.file.ID.ID {
		return f.Current(f.byID[first.Re])
	}
	for _, q := range slices.Backward(t.received()) {
		if q.Index < first.Index && overlap(q.Requests, x.Requests) {
			return f.Current(q.Statement)
		}
	}
	return nil
}

// copiesOf returns our newest request to each further state that passes on q.
func (t *trail) copiesOf(q *Request) (list []*Request) {
	if len(q.Requests) == 0 && !q.Withdrawn() {
		return nil // a mere question is ours to answer
	}
	for _, further := range t.further {
		for _, x := range slices.Backward(further.inquiries) {
			if !x.Withdrawn() && t.passedOnBy(x) == q.Statement && !slices.ContainsFunc(list, x.hasSameAddressee) {
				list = append(list, x)
			}
		}
	}
	return list
}

func (q *Request) hasSameAddressee(x *Request) bool { return q.Asked == x.Asked }

// neighbours returns the further states that still deal with the attack: the newest case with each,
// unless it has answered "not our network" and we have asked another state since.
func (t *trail) neighbours() (list []*Attack) {
	for _, a := range t.further {
		isKnown := slices.ContainsFunc(list, func(b *Attack) bool { return b.Other == a.Other })
		if !isKnown && (list == nil || a.WordOf(a.Other).Answer != NotOurs) {
			list = append(list, a)
		}
	}
	return list
}

// awaited returns the further states that have the turn.
func (t *trail) awaited() (parties []hotline.Party) {
	for _, a := range t.neighbours() {
		isOpen := func(q *Request) bool { return !q.Concluded() && !q.Withdrawn() }
		if slices.Contains(a.Movers, a.Other) || a.Traffic == "" && slices.ContainsFunc(a.inquiries, isOpen) {
			parties = append(parties, a.Other)
		}
	}
	return sortedSet(parties)
}

// nextToPass returns the most important step that passes something along the trail, or nil. While
// the attack goes on, that includes retracting an answer or a source which we have passed on,
// because its reader still believes it.
func (t *trail) nextToPass() *Step {
	steps := slices.DeleteFunc(t.steps(), func(s *Step) bool {
		retracts := s.Do == RetractResult || s.Do == CorrectOnward && !s.isListed()
		return s.Idle || !s.Do.Passes() && (!retracts || !t.asked.GoesOn())
	})
	slices.SortStableFunc(steps, byGravity)
	return cmp.Or(steps...)
}

// steps returns all that we have to do on the trail.
func (t *trail) steps() (steps []*Step) {
	for _, q := range t.received() {
		if t.asked.file.Current(q.Statement) == q.Statement {
			steps = append(steps, t.stepsAbout(q)...)
		}
	}
	repliesWait := slices.ContainsFunc(steps, func(s *Step) bool { return s.Do == PassBack })
	for _, further := range t.further {
		steps = slices.Concat(steps, t.passOn(further), t.retractedPhrase(further), t.retractedSources(further))
		if !repliesWait && slices.Contains(t.neighbours(), further) {
			steps = append(steps, t.passBack(further)...)
		}
	}
	return steps
}

// stepsAbout returns the steps about one received inquiry and the requests that pass it on.
func (t *trail) stepsAbout(q *Request) (steps []*Step) {
	copies := t.copiesOf(q)
	if copies == nil {
		return t.stepToForward(q)
	}
	if q.Withdrawn() {
		return []*Step{newStep(TakeBack, copies[0].Asked, copies[0].Statement, q.file.Retraction(q.From, q.ID))}
	}
	allConcluded := true
	var unpassed *Request
	for _, x := range copies {
		isStale := false
		if c := q.correctionUntold(x); c != nil {
			wrong, _ := c.Wrong()
			steps = append(steps, stepToCorrect(x.Attack(), x.Statement, c.Main, wrong))
			// Passed back once more, the old answer would seem to answer the corrected request.
			isStale = x.newestResult() != nil && q.isAnsweredInEarlierVersion(x)
		}
		steps = append(steps, q.retractedResults(x, copies)...)
		if isStale {
			allConcluded = false
			continue
		}
		if result, _ := x.Result(hotline.RequestStop); result == hotline.ResultDone && t.isDoneOutdated(x.Attack()) {
			allConcluded = false
			continue
		}
		allConcluded = allConcluded && x.Concluded()
		if q.lacksResultOf(x) {
			unpassed = x
		}
	}
	switch {
	case !q.Concluded() && (allConcluded || unpassed != nil):
		x := cmp.Or(unpassed, copies[0])
		back := newStep(PassBack, x.Asked, q.Statement, x.newestResult())
		back.Form, back.Received, back.Further = hotline.KindReply, q, copies
		return append(steps, t.ifLabelAllows(back, x.newestResult(), x.Attack())...)
	case unpassed != nil: // the ledger takes no second last reply, so the result goes as a text
		answer := unpassed.newestResult()
		back := newStep(PassBack, unpassed.Asked, q.Statement, answer)
		back.Untold.Word, back.Further = LastWord{Statement: answer}, []*Request{unpassed}
		return append(steps, t.ifLabelAllows(back, answer, unpassed.Attack())...)
	}
	return steps
}

// isAnsweredInEarlierVersion reports whether we have already passed back the newest result of
// further, in a reply to a version of q that was corrected since.
func (q *Request) isAnsweredInEarlierVersion(further *Request) bool {
	return slices.ContainsFunc(q.Versions(), func(x *Request) bool {
		return x != q && loggedAfter(x.Answer, further.newestResult())
	})
}

// lacksResultOf reports whether the victim has yet to hear the answer to further, the request with
// which we forwarded q. Until our last reply, only a later outcome for the same thing passes a
// result back. After that reply we can only write texts, so any later statement of ours counts.
func (q *Request) lacksResultOf(further *Request) bool {
	if q.Concluded() {
		return loggedAfter(further.newestResult(), q.file.line(q.Asked, q.From).words)
	}
	hasNewerResult := func(r hotline.Request) bool {
		_, theirs := further.Result(r)
		_, ours := q.Result(r)
		return loggedAfter(theirs, ours)
	}
	return loggedAfter(further.newestResult(), q.Answer) || slices.ContainsFunc(q.Requests, hasNewerResult)
}

// isDoneOutdated reports whether there is traffic that a further state did not know of when it last
// said that it had stopped the attack. If we passed that claim on now, the victim would take it to
// cover that traffic too.
func (t *trail) isDoneOutdated(further *Attack) bool {
	w := further.WordOf(further.Other)
	if !t.asked.GoesOn() || w.Statement == nil {
		return false
	}
	victim, ours := t.asked.WordOf(t.asked.Victim), further.WordOf(t.Self)
	return w.Means == NamesSource || w.Means == NamesTraffic || t.untoldTraffic(further) != nil ||
		loggedAfter(victim.Statement, w.Statement) || ours.Means != SeesEnd && loggedAfter(ours.Statement, w.Statement)
}

// newestResult returns the reply that counts, if it is the last one or gives an outcome.
func (q *Request) newestResult() *Statement {
	for _, x := range slices.Backward(q.Answers[:slices.Index(q.Answers, q.Answer)+1]) {
		if !q.file.Retracted(x) && (x.isLast() || len(x.Outcomes) > 0) {
			return x
		}
	}
	return nil
}

// stepToForward returns a step if we have replied that the trail leads to another member.
func (t *trail) stepToForward(q *Request) []*Step {
	answered := q // a correction has the answer of what it replaces, until it gets its own
	for _, x := range q.Versions() {
		if x.Answer != nil {
			answered = x
		}
	}
	lead, to := answered.Answer, answered.Details(hotline.ResultLeadsOn).LeadsTo
	if earlier := t.earlierLead(q); to == "" && earlier != nil {
		lead, to = earlier, hotline.AsReply(earlier.Body).LeadsTo
	}
	switch {
	case q.Withdrawn() || to == "" || to == q.From || q.Traffic == hotline.TrafficEnded,
		t.Convention == nil || t.Convention.Member(to) == nil:
	case q.TLP.MayPassOn(): // without a label, we ask for permission
		onward := newStep(Onward, to, lead, lead)
		// A second case would show the attack twice at that state's desks, so passOn asks again in
		// the existing case.
		onward.Idle = q == t.asked.Stop && slices.ContainsFunc(t.neighbours(), func(a *Attack) bool { return a.Other == to })
		return []*Step{onward}
	case !q.file.hasWritten(q.Asked, q.From, lead):
		return []*Step{newStep(AskPermission, q.From, q.Statement, lead)}
	}
	return nil
}

// earlierLead returns our reply that said where the trail of a corrected request leads, as long as
// the correction has no answer of its own. Otherwise it returns nil. After we have retracted our
// forwarded request, the rest of it must go on again, even if our newest answer only passed back
// the further state's.
func (t *trail) earlierLead(q *Request) *Statement {
	if q.Answer != nil || !t.asked.GoesOn() {
		return nil
	}
	leadsOn := func(o hotline.Outcome) bool { return o.Result == hotline.ResultLeadsOn }
	for _, lead := range t.asked.Leads() {
		if slices.ContainsFunc(lead.Outcomes, leadsOn) && slices.Contains(q.answersToAllVersions(), lead) {
			return lead
		}
	}
	return nil
}

// passOn returns the step that tells a further state what the victim has said, if there is any.
func (t *trail) passOn(further *Attack) []*Step {
	a, about := t.asked, cmp.Or(further.About, further.file.Opening())
	if !a.file.Stands(a.file.byID[further.file.Origin(t.Self)]) {
		return nil
	}
	var untold Untold
	var cause *Statement
	do := PassNews
	switch {
	case a.Traffic == Ended && further.GoesOn() && (further.Says != hotline.TrafficEnded || loggedAfter(a.Word, further.Word)):
		do, untold.Says, cause = RelayEnd, a.Says, a.Word
	case a.GoesOn() && slices.Contains(t.neighbours(), further):
		if x := t.untoldTraffic(further); x != nil {
			do, untold.Traffic, cause = PassSources, true, x
		}
		if t.hasUntoldRequest(further) {
			untold.Request, cause = true, cmp.Or(cause, a.Stop.Statement)
		}
		// A complaint that is older than the further state's answer must not contradict it.
		isNewer := func(w LastWord) bool { return !loggedAfter(a.Word, w.Statement) }
		if a.Says == hotline.TrafficContinues && !slices.ContainsFunc(further.LastWords, isNewer) {
			do, untold.Says, cause = Relay, a.Says, a.Word
			// The victim has contradicted the further state's "done", so we cannot pass that back.
			// We ask that state again, which starts a new deadline. Any other answer is still
			// passed back.
			isDisputed := further.Stop != nil && !further.OwesReply() && further.WordOf(further.Other).Answer == SaidStopped
			untold.Request = untold.Request || isDisputed && a.OwesReply()
		}
		if x := a.LifeAtRisk; x != nil && x.From == a.Victim && further.LifeAtRisk == nil {
			untold.LifeAtRisk = true
			if untold.Says == 0 || x.TLP < cause.TLP {
				cause = x
			}
		}
	}
	if cause == nil {
		return nil
	}
	step := newStep(do, further.Other, about, cause)
	step.Untold, step.Origin = untold, further.file.Origin(t.Self)
	step.Early = further.file.Confirmable(t.Self, further.Other) == nil
	if untold == (Untold{Request: true}) {
		step.Form = hotline.KindInquiry
	}
	if a.GoesOn() && t.hasStoppedItself() && !untold.Request && !untold.LifeAtRisk {
		step.Idle, step.Untold.Label = true, cause.TLP
		return []*Step{step}
	}
	return t.ifLabelAllows(step, cause, further)
}

// untoldTraffic returns a statement in which the victim names traffic that we have not yet passed
// on, or nil. If there are several, it picks the one with the least restrictive TLP label, because
// the desk leaves out of our message any rows that have a stricter one.
func (t *trail) untoldTraffic(further *Attack) (widest *Statement) {
	a, told := t.asked, further.file.Opening()
	for _, x := range further.file.Standing(hotline.KindInformation) {
		// A mere "continues" passes no source on. Any other information counts even without rows,
		// because a label may withhold them all, and the step would then never end.
		if x.From == t.Self && (x.Says() == 0 || len(x.listed) > 0) {
			told = x
		}
	}
	known, word := further.Sources(), a.WordOf(a.Victim)
	for _, x := range slices.Backward(a.Lists) {
		isNews := func(row hotline.TrafficRow) bool {
			if x == word.Statement && word.Means == NamesTraffic {
				return true
			}
			return row.Source != "" && !slices.Contains(known, row.Source) && !slices.Contains(a.file.WrongIn(x), row.Source)
		}
		isUntold := x.From == a.Victim && loggedAfter(x, told) && slices.ContainsFunc(hotline.TrafficOf(x.Body).Rows, isNews)
		if isUntold && (widest == nil || x.TLP > widest.TLP) {
			widest = x
		}
	}
	return widest
}

// hasStoppedItself reports whether we have answered the victim's newest word with "we have stopped
// the traffic". What the victim saw may have come from our own network, so the further state needs
// to hear of it only if the victim complains again.
func (t *trail) hasStoppedItself() bool {
	ours, victim := t.asked.WordOf(t.Self), t.asked.WordOf(t.asked.Victim)
	return ours.Answer == SaidStopped && victim.Statement != nil && !isWrittenBefore(ours.Statement, victim.Statement)
}

// hasUntoldRequest reports whether the victim has asked to stop again since we last asked a further
// state, and we have no answer of our own.
func (t *trail) hasUntoldRequest(further *Attack) bool {
	q := t.asked.Stop
	if q == nil || further.Stop == nil || !loggedAfter(q.Versions()[0].Statement, further.Stop.Versions()[0].Statement) {
		return false
	}
	result, _ := q.Result(hotline.RequestStop)
	leadsTo := q.Details(hotline.ResultLeadsOn).LeadsTo
	return result == 0 || result == hotline.ResultLeadsOn && leadsTo == further.Other
}

// passBack returns the step that tells the victim what a further state has said outside a reply, if
// there is any.
func (t *trail) passBack(further *Attack) []*Step {
	a := t.asked
	var untold Untold
	var cause *Statement
	told := a.file.line(t.Self, a.Victim).words
	w := further.WordOf(further.Other)
	if loggedAfter(w.Statement, told) && w.Kind != hotline.KindReply && (w.Answer != SaidStopped || !t.isDoneOutdated(further)) {
		untold.Word, cause = w, w.Statement
	}
	if x := further.LifeAtRisk; x != nil && x.From == further.Other && a.GoesOn() && a.LifeAtRisk == nil {
		untold.LifeAtRisk = true
		if cause == nil || x.TLP < cause.TLP {
			cause = x
		}
	}
	if cause == nil || a.About == nil {
		return nil
	}
	step := newStep(PassBack, further.Other, a.About, cause)
	step.Untold, step.isNew = untold, true
	return t.ifLabelAllows(step, cause, further)
}

// ifLabelAllows returns a step that passes x on. If the label of x forbids that, the step is idle
// until we have asked its author for permission, and the author has written back.
func (t *trail) ifLabelAllows(step *Step, x *Statement, further *Attack) []*Step {
	with := t.asked
	if x.From != t.asked.Victim {
		with = further
	}
	allowed := with.file.labelBeforeRestriction(t.Self, with.file.byID[further.file.Origin(t.Self)])
	step.Untold.Label = x.TLP
	if x.TLP == 0 || x.TLP >= allowed {
		return []*Step{step}
	}
	if !with.file.hasWritten(t.Self, x.From, x) {
		step.Idle = true
		ask := newStep(AskPermission, x.From, x, x)
		ask.isNew = true
		return []*Step{step, ask}
	}
	step.Idle = !with.file.hasWritten(x.From, t.Self, with.file.line(t.Self, x.From).words)
	return []*Step{step}
}

// labelBeforeRestriction returns the strictest label with which we may pass on a neighbour's
// statement without asking. That is usually AMBER. But a statement inherits the strictest label of
// its case, so the neighbour may not have chosen it. We need not ask if we used that label first,
// or if it is the label of passed, the request that the victim let us forward. passed may be nil.
func (f *File) labelBeforeRestriction(self hotline.Party, passed *Statement) hotline.TLP {
	label := hotline.StrictestTLP(hotline.TLPAmber, cmp.Or(passed, new(Statement)).TLP)
	for _, x := range f.Statements {
		switch {
		case x.TLP == 0 || x.TLP >= label:
		case x.From != self:
			return label // our later statements only inherit this one's
		default:
			label = x.TLP
		}
	}
	return label
}

// correctionUntold returns a correction of q that we still have to pass on, or nil. That is one
// which withdraws values that our forwarded request, further, lists. The further state keeps
// exporting them until we retract or correct that request. If we cannot read which values were
// wrong, every correction that was logged after further counts.
func (q *Request) correctionUntold(further *Request) *Correction {
	for _, c := range q.file.Corrections() {
		wrong, known := c.Wrong()
		if overlap(wrong, Listed(further.Body)) || !known && loggedAfter(c.Main, further.Statement) {
			return c
		}
	}
	return nil
}

// stepToCorrect returns the step that takes wrong values out of ours, a statement to a further
// state. The retraction of a request ends the attack for its reader, so that is right only if none
// of the attack's sources remains.
func stepToCorrect(further *Attack, ours, cause *Statement, wrong []string) *Step {
	step := newStep(CorrectOnward, further.Other, ours, cause)
	step.In = further.file.ID
	told := Listed(ours.Body)
	if ours.Kind == hotline.KindInquiry {
		told = sortedSet(append(told, further.Sources()...))
	}
	for _, value := range told {
		if slices.Contains(wrong, value) {
			step.Wrong = append(step.Wrong, value)
		}
	}
	step.IsAllWrong = len(told) > 0 && len(step.Wrong) == len(told)
	return step
}

// retractedResults finds the answers to our forwarded request x that the further state has
// retracted. For each that we have already passed back, it returns a step to retract ours too.
func (q *Request) retractedResults(x *Request, copies []*Request) (steps []*Step) {
	for _, answer := range x.answersToAllVersions() {
		by := x.file.Retraction(answer.From, answer.ID)
		if by == nil {
			continue
		}
		if ours := q.restingOn(answer, copies); ours != nil && isWrittenBefore(ours, by) {
			steps = append(steps, newStep(RetractResult, q.From, ours, by))
		}
	}
	return steps
}

// isWrittenBefore reports whether a statement of ours was written before another state's arrived.
// If we wrote it later, we knew of theirs and meant it anyway. The time of signing counts too,
// because a draft may wait for its releaser before it is logged.
func isWrittenBefore(ours, theirs *Statement) bool {
	return loggedAfter(theirs, ours) || ours.Signed() < theirs.Time
}

// retractedPhrase returns a step if a further state has retracted its message that it has stopped
// the traffic, and we have passed that back.
func (t *trail) retractedPhrase(further *Attack) []*Step {
	a := t.asked
	by, _ := further.RetractedAnswer()
	if by == nil || !a.GoesOn() {
		return nil
	}
	phrase := further.file.byID[by.Re]
	for _, ours := range slices.Backward(a.file.Standing(hotline.KindText, hotline.KindReply)) {
		if phrase.stopped && ours.From == t.Self && slices.Contains(ours.To, a.Victim) && ours.givesOutcomeOfStop() &&
			loggedAfter(ours, phrase) && isWrittenBefore(ours, by) {
			return []*Step{newStep(RetractResult, a.Victim, ours, by)}
		}
	}
	return nil
}

// retractedSources returns a step for each message in which we have passed on a source that the
// victim has since corrected or retracted. The further state blocks it until we do the same.
func (t *trail) retractedSources(further *Attack) (steps []*Step) {
	a, known := t.asked, t.asked.Sources()
	for _, x := range a.file.Statements {
		by := a.file.Retraction(x.From, x.ID)
		if x.From != a.Victim || by == nil {
			continue
		}
		wrong := slices.DeleteFunc(slices.Clone(x.listed), func(v string) bool { return slices.Contains(known, v) })
		for _, ours := range further.file.Standing(hotline.KindInformation) {
			if ours.From == t.Self && overlap(ours.listed, wrong) && isWrittenBefore(ours, by) {
				step := stepToCorrect(further, ours, by, wrong)
				step.isNew = true
				steps = append(steps, step)
			}
		}
	}
	return steps
}

// PassedBackAs returns the result with which we report a further state's result to the victim. "Not
// our network" becomes "not found", because in our reply it would deny that the addresses which the
// victim saw are ours.
func PassedBackAs(r hotline.Result) hotline.Result {
	if r == hotline.ResultNotOurs {
		return hotline.ResultNotFound
	}
	return r
}

// restingOn returns the statement in which we told the victim a result from a further state's
// answer, or nil. It ignores results that some further state still gives. If the answer came after
// our last reply, it takes our newest text about the inquiry for that statement.
func (q *Request) restingOn(answer *Statement, further []*Request) *Statement {
	words := q.file.line(q.Asked, q.From).words
	for _, o := range answer.Outcomes {
		gives := func(x *Request) bool {
			result, _ := x.Result(o.Request)
			return result == o.Result
		}
		switch result, reply := q.Result(o.Request); {
		case slices.ContainsFunc(further, gives):
		case (result == o.Result || result == PassedBackAs(o.Result)) && loggedAfter(reply, answer):
			return reply
		case q.Concluded() && loggedAfter(answer, q.Answer) && loggedAfter(words, answer) && words.Re == q.ID:
			return words
		}
	}
	return nil
}

// loggedAfter compares statements of different cases in one log. Each may be nil.
func loggedAfter(a, b *Statement) bool { return a != nil && (b == nil || a.Index > b.Index) }
