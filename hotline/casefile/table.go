package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// This file is the second step: events change the state of an attack, as the tables at [Attack]
// say. It knows nothing of kinds, phrases, order or retractions.

// event is one thing that a statement says about an attack.
type event struct {
	*Statement
	what eventKind
	// void is set if the statement has been taken back. Only the history then notes the event.
	void bool

	request *Request // of asks, corrects and answers
	answer  Answer   // of answers and claims
	// Only reports, reportsEnd and adds have these two. news is set if the event names a new
	// source. seenAt is the time of its newest traffic, or 0 if its author has already reported
	// traffic from that time or later.
	news   bool
	seenAt hotline.Time
	// mark is the report's new mark, if it has one. worse is set if the mark has moved back towards
	// "ongoing".
	mark  Meaning
	worse bool
}

type eventKind uint8

const (
	// of the other state
	warns      eventKind = iota + 1 // for the first time
	reports                         // more about the traffic
	reportsEnd                      // with the mark "ended"
	answers                         // a request to stop
	delays                          // with a reply that is not the last
	claims                          // to have stopped or contained it, but not in a reply

	// of the victim
	asks          // to stop
	corrects      // a request to stop
	adds          // sources or traffic
	saysContinues // in a confirmation or a phrase
	saysEnded     // likewise
	maySpeak      // in a message that was not read

	// of either
	correctsSource // to one that nobody has named before
	mayAdd         // in a body that was not read
	risksLife      // says that human life may be at risk
)

// apply changes the state by one event.
func (a *Attack) apply(e event) {
	// Traffic after an answer or an end says as much as the word "continues".
	if since := max(a.answeredAt, a.endedAt); e.what == adds && a.Answer != Awaited && 0 < since && since < e.seenAt {
		e.what = saysContinues
	}
	a.record(e)
	if e.void {
		return
	}
	switch e.what {
	case warns:
		if a.Traffic != Seen {
			a.report(e)
			a.say(e, Warns, "")
		}
	case reports, reportsEnd:
		a.takeReport(e)
	case asks:
		if a.Says == hotline.TrafficEnded {
			a.Says, a.Word, a.FormerEnd = 0, nil, a.Word
		}
		a.Stop, a.Trail, a.answerable = e.request, nil, []*Request{e.request}
		a.outdated, a.owesReply = 0, true
		a.await(e)
		if cmp.Or(a.LastWords...).Means == SeesTraffic {
			a.say(e, SeesTrafficAndAsks, "")
		} else {
			a.say(e, AsksToStop, "")
		}
	case corrects:
		a.Stop, a.answerable = e.request, append(a.answerable, e.request)
		a.owesReply = true
	case correctsSource:
		a.correctSource(e)
	case adds:
		a.takeAddition(e)
	case saysContinues:
		a.hear(hotline.TrafficContinues, e)
		a.Traffic, a.Last, a.Disputed = Seen, e.Statement, a.Reply != nil
		a.say(e, SeesTraffic, "")
	case saysEnded:
		a.hear(hotline.TrafficEnded, e)
		if a.Traffic != "" {
			a.end(Ended, e)
			a.say(e, SeesEnd, "")
		}
	case maySpeak:
		a.Unread++
	case answers:
		a.owesReply = a.owesReply && !(e.request == a.Stop && e.isLast())
		if a.takesAnswer(e) {
			a.answer(e)
		}
	case claims:
		if a.takesClaim(e) {
			a.answer(e)
		}
	case mayAdd:
		a.MayResume = true
		a.maySee = a.maySee || e.From == a.Victim
	case risksLife:
		a.LifeAtRisk = e.Statement
	}
}

func (a *Attack) hasEnded() bool { return a.Traffic == Ended || a.Traffic == ReportedEnded }

// say makes an event the last word of its author.
func (a *Attack) say(e event, means Meaning, answer Answer) {
	words := []LastWord{{e.Statement, means, answer, a.Trail != nil}}
	for _, w := range a.LastWords {
		if w.From != e.From {
			words = append(words, w)
		}
	}
	a.LastWords = words
}

func (a *Attack) report(e event) {
	a.Resumed = a.hasEnded()
	a.Traffic, a.Last = Reported, e.Statement
}

// takeReport applies what the other state says of the traffic. News that the attack goes on
// outranks the mark, which a form may have copied from the report before.
func (a *Attack) takeReport(e event) {
	isLater := e.seenAt > max(a.answeredAt, a.endedAt)
	calledOver := a.hasEnded() || a.Reply != nil && !a.Disputed
	switch {
	case e.news:
		a.takeNews(e, NamesSource)
	case isLater && (calledOver || e.mark == 0):
		a.takeNews(e, NamesTraffic)
	case e.worse:
		a.takeNews(e, e.mark)
	case e.what == reportsEnd && a.Traffic == Reported:
		a.end(ReportedEnded, e)
		a.say(e, MarksEnded, "")
	case e.mark == MarksContained && a.Traffic == Reported && a.Reply == nil:
		a.say(e, e.mark, "")
	}
	// What we cannot read may name a new source, or have another mark.
	a.MayResume = a.MayResume || e.Body == nil
}

// takeNews notes that the other state itself says that the attack goes on. An answer that this
// state has signed later still holds.
func (a *Attack) takeNews(e event, means Meaning) {
	if a.Reply != nil && inIssuedOrder(e.Statement, a.Reply) < 0 {
		return
	}
	switch {
	case a.hasEnded():
		a.report(e)
	case a.Reply != nil:
		a.Last = e.Statement
		a.dropAnswer()
	}
	a.news = e.Statement
	a.say(e, means, "")
}

// takeAddition applies a statement in which the victim lists more sources or traffic. Traffic that
// is newer than the current answer does not get here, because apply treats it as "continues".
func (a *Attack) takeAddition(e event) {
	means := NamesTraffic
	if e.news {
		means = NamesSource
	}
	switch {
	case a.Answer == Declined && len(e.listed) > 0, a.Answer.isNegative() && !e.news && len(e.listed) > 0:
		// These details may be what the other state needed, so it must act again. Its answer is
		// kept, but marked as disputed.
		a.Last, a.Disputed = e.Statement, true
	case e.news && a.GoesOn(), e.seenAt > a.endedAt && a.Traffic == Reported:
		a.await(e)
	case e.seenAt == 0 || a.Traffic != Seen || a.Reply != nil:
		return
	}
	a.say(e, means, "")
}

func (a *Attack) end(how Traffic, e event) {
	a.Traffic, a.Last = how, e.Statement
	a.endedAt = min(e.Signed(), e.Time) // a false date must not hide later traffic
	a.maySee = a.maySee && how != Ended
	a.LifeAtRisk, a.MayResume = nil, a.maySee
	a.setAnswer("", nil)
}

// await notes that the victim sees traffic about which the other state has not answered.
func (a *Attack) await(e event) {
	a.Traffic, a.Last = Seen, e.Statement
	a.dropAnswer()
}

func (a *Attack) dropAnswer() {
	if a.Stop != nil && a.Traffic == Seen {
		a.setAnswer(Awaited, nil)
	} else {
		a.setAnswer("", nil)
	}
}

// correctSource drops an answer that was given without knowing the right source. A refusal is kept,
// because its reason still applies. So is an answer that the victim has already disputed. A
// correction reports no new traffic, so it does not reopen an attack that has ended.
func (a *Attack) correctSource(e event) {
	if a.Stop != nil && a.Stop.Statement == e.Statement {
		a.outdated = len(a.answerable) - 1
	}
	switch {
	case !a.GoesOn():
		return
	case e.From != a.Victim:
		a.takeNews(e, NamesSource)
		return
	case a.Reply != nil && a.Answer != Declined && !a.Disputed:
		a.Last = e.Statement
		a.dropAnswer()
	}
	a.say(e, NamesSource, "")
}

// takesAnswer reports whether a reply counts. One that has crossed the correction of a source on
// the way counts only as a refusal, so that both parties' logs give the same state.
func (a *Attack) takesAnswer(e event) bool {
	if e.answer == Declined {
		return slices.Contains(a.answerable, e.request)
	}
	return slices.Contains(a.answerable[a.outdated:], e.request)
}

// takesClaim reports whether an answer outside a reply counts. A request to stop must be answered
// by a reply, which auditors can read. A report marked "contained" or "ended" counts as an answer
// only after the victim has spoken, and does not replace an undisputed "stopped".
func (a *Attack) takesClaim(e event) bool {
	if e.answer == Marked {
		isKnown := a.Answer == SaidStopped && !a.Disputed
		return !a.owesReply && !isKnown && a.WordOf(a.Victim).Statement != nil
	}
	return !a.owesReply
}

// answer gives the victim the turn, unless the other state has since said that the attack goes on.
func (a *Attack) answer(e event) {
	if !a.GoesOn() || a.news != nil && inIssuedOrder(e.Statement, a.news) <= 0 {
		return
	}
	a.say(e, cmp.Or(e.mark, Answers), e.answer)
	a.setAnswer(e.answer, e.Statement)
	a.Last, a.answeredAt = e.Statement, e.Time
}

func (a *Attack) hear(says hotline.Confirmation, e event) {
	a.Says, a.Word, a.FormerEnd, a.Unread = says, e.Statement, nil, 0
}

func (a *Attack) setAnswer(answer Answer, reply *Statement) {
	a.Answer, a.Reply, a.Disputed = answer, reply, false
	if answer == LeadsOn {
		a.Trail = reply
		a.LeadsTo = cmp.Or(hotline.AsReply(reply.Body).LeadsTo, a.LeadsTo)
	}
}

// conclude completes the state after the last event.
func (a *Attack) conclude() {
	if a.hasEnded() && a.Unread > 0 {
		a.Traffic = Unclear
	}
	a.MayResume = a.MayResume && a.hasEnded()
	a.takeTurn()
}

// History is how an attack came to its state. An auditor counts from it, so it keeps what a party
// cannot undo: a retracted request with its answers and complaints, and a retracted "done".
type History struct {
	Changes []Change
	// Since is when the victim first asked to stop. Traffic that comes back does not change it, or
	// a long attack would be timed by its last wave.
	Since hotline.Time
	// Claim is the newest of ChangeEnded, ChangeRelapse and ChangeContradiction, or zero.
	Claim Change
	// LastAnswer is the newest that stands, unless the victim has asked again. A request in place
	// of a retracted one keeps it.
	LastAnswer Answer
	// ContinuesWithdrawn is set if the victim last said that the traffic continues, and has then
	// retracted the request with which that word fell.
	ContinuesWithdrawn bool

	done  *Statement // the "done" since the last complaint, or nil
	asked bool       // a request to stop stands
}

// ConfirmedEnd returns the victim's statement that the traffic has ended, or nil if there is none,
// or the traffic has come back since. Unread messages beside it do not count.
func (a *Attack) ConfirmedEnd() *Statement {
	if a.Says == hotline.TrafficEnded && a.Claim.Kind == ChangeEnded {
		return a.Claim.Statement
	}
	return nil
}

// Change is a statement that moved a request to stop on, or put it off.
type Change struct {
	Kind      ChangeKind
	Statement *Statement
	Denies    *Statement // of a contradiction: the "done"
}

// ChangeKind says what happened in a Change.
type ChangeKind uint8

// The kinds of change.
const (
	ChangeAsked     ChangeKind = iota + 1
	ChangeInterim              // a reply that is not the last
	ChangeEnded                // the victim confirms the end
	ChangeComplaint            // it says that the traffic continues, and neither of the next two fits
	// ChangeRelapse is the victim's new request or complaint after it has confirmed an end. The
	// asked party may well have stopped the traffic the first time.
	ChangeRelapse
	// ChangeContradiction is the victim's complaint after a "done", and without a confirmed end.
	ChangeContradiction
)

// Says returns what the victim says of the traffic in a change of this kind, or 0.
func (k ChangeKind) Says() hotline.Confirmation {
	switch k {
	case ChangeEnded:
		return hotline.TrafficEnded
	case ChangeComplaint, ChangeRelapse, ChangeContradiction:
		return hotline.TrafficContinues
	}
	return 0
}

func (h *History) record(e event) {
	add := func(kind ChangeKind) Change {
		h.Changes = append(h.Changes, Change{kind, e.Statement, h.done})
		return h.Changes[len(h.Changes)-1]
	}
	ended := h.Claim.Kind == ChangeEnded
	if e.what == asks && !e.void {
		if h.asked || ended {
			h.LastAnswer = ""
		}
		h.asked = true
	}
	switch {
	case ended && (e.what == saysContinues || e.what == asks && !e.void):
		h.Claim, h.done = add(ChangeRelapse), nil
		if e.what == asks {
			h.Since = cmp.Or(h.Since, e.Time)
			add(ChangeAsked)
		}
	case e.what == asks && !ended:
		h.Since = cmp.Or(h.Since, e.Time)
		add(ChangeAsked)
	case e.what == saysContinues && h.done != nil:
		h.Claim, h.done = add(ChangeContradiction), nil
	case e.what == saysContinues:
		add(ChangeComplaint)
	case e.what == saysEnded && !ended && !e.void:
		h.Claim = add(ChangeEnded)
	case e.what == delays:
		add(ChangeInterim)
	case e.what == answers:
		if e.answer == SaidStopped {
			h.done = e.Statement
		}
		if !e.void {
			h.LastAnswer = e.answer
		}
	}
	if e.what == saysContinues || e.what == saysEnded {
		h.ContinuesWithdrawn = e.void && e.what == saysContinues
	}
}
