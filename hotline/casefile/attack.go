package casefile

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Attack is the harmful traffic that two parties write about in a case: the asker and the asked,
// the warned and the warner, or the addressee and the author of a third state's report.
//
// It begins with a warning, a request to stop, such a report, or a victim's word that traffic
// continues. It goes on until there is evidence for one of the four values of [End]. A reply is no
// such evidence: it changes only State and who must act. An end no longer counts once the warner or
// the third state has seen the attack again.
type Attack struct {
	// Word names the pair, and holds the victim's last word and its newest request to stop.
	Word
	// Origins holds the states from which the traffic is said to come. That is To, unless To has
	// only reported it. It is empty if that report cannot be read.
	Origins []hotline.Party
	// Began is the first statement that began the attack, even if it is retracted.
	Began *Statement
	// Report is To's newest report as a third state. It is nil unless nothing else began the
	// attack.
	Report *Statement
	// Reports holds all that To has reported and that stands, in the order of signing: its reports,
	// and each information that adds a source. It is nil if Report is.
	Reports []*Statement
	// PassedOn is set if Victim only passes on another state's request, and so is no victim itself.
	PassedOn bool

	// State says what Last says. Both keep their values after the attack has ended.
	State AttackState
	Last  *Statement

	// End is empty while the attack goes on. EndedBy is its evidence, or nil for [EndNotConfirmed].
	End     End
	EndedBy *Statement
	// MayResume is set if a statement after the end was not read, and could bring the attack back.
	MayResume bool

	// Movers must make Move next. Both are zero after the end.
	Movers []hotline.Party
	Move   Move
}

// AttackState is the last news of an attack.
type AttackState string

// The states of an attack. All from SaidStopped on are replies to a request to stop.
const (
	Warned      AttackState = "warned"
	Reported    AttackState = "reported" // by a third state
	Asked       AttackState = "asked"
	StillSeen   AttackState = "continues" // by the victim's word
	Resumed     AttackState = "resumed"   // after an end, by the word of whoever reported it
	SaidStopped AttackState = "stopped"
	NotFound    AttackState = "not-found"
	NotOurs     AttackState = "not-ours"
	LeadsOn     AttackState = "leads-on"
	Declined    AttackState = "declined"
	Answered    AttackState = "answered" // a last reply that gives no result
)

var resultStates = map[hotline.Result]AttackState{hotline.ResultDone: SaidStopped, hotline.ResultNotFound: NotFound,
	hotline.ResultNotOurs: NotOurs, hotline.ResultLeadsOn: LeadsOn, hotline.ResultRefused: Declined}

// End is a way in which an attack leaves the lists. There is no other.
type End string

// The ends of an attack.
const (
	// Ended is the victim's word, after which it has not asked or complained.
	Ended End = "ended"
	// ReportedEnded is the word of whoever reported the attack, in a final report or as the state
	// "ended". It counts only if the victim has never asked or spoken, or if it ends what was
	// [Resumed].
	ReportedEnded End = "reported-ended"
	// TakenBack means that the authors have retracted all that began the attack.
	TakenBack End = "taken-back"
	// EndNotConfirmed means that no duty runs, and nobody has written for [Silence].
	EndNotConfirmed End = "not-confirmed"
)

// Move is what an attack needs next.
type Move string

// The moves in an attack.
const (
	MoveStop    Move = "stop"    // stop the traffic
	MoveReport  Move = "report"  // the warner goes on reporting; the ledger knows what is due
	MoveConfirm Move = "confirm" // the victim says what it sees
	MoveDecide  Move = "decide"  // the victim chooses what to do about a refusal
	MoveAsk     Move = "ask"     // the victim asks the origin to stop, or says what it sees
	MoveTell    Move = "tell"    // pass the end on; only a row that joins several cases has it
)

// GoesOn reports whether the attack belongs on the lists.
func (a *Attack) GoesOn() bool { return a.End == "" }

// Peer returns the other party of the pair.
func (a *Attack) Peer(self hotline.Party) hotline.Party {
	if a.Victim == self {
		return a.To
	}
	return a.Victim
}

// Gravity says how much a reader would miss the attack: 0 after its end, then 1, 2 if a state has
// declined to stop it, and 3 while its victim says that it continues.
func (a *Attack) Gravity() int {
	switch {
	case !a.GoesOn():
		return 0
	case a.Says == hotline.TrafficContinues:
		return 3
	case a.State == Declined:
		return 2
	}
	return 1
}

// IsCalmFor reports whether a party that was asked to stop has done its part, and the asker has not
// objected since.
func (a *Attack) IsCalmFor(p hotline.Party) bool {
	return p == a.To && a.Move == MoveConfirm && (a.State == SaidStopped || a.State == NotOurs || a.State == LeadsOn)
}

// Attacks returns all attacks of the case, ended ones too, in the order in which they began. It
// uses only the statements: silence ends none, and other cases play no part.
func (f *File) Attacks() (list []Attack) {
	if len(f.Statements) == 0 || f.Opening().Status == hotline.Test {
		return nil
	}
	for _, e := range f.gatherEvidence() {
		a := f.attackOf(e)
		a.End, a.EndedBy = f.endOf(&a, e)
		f.reviewEnd(&a, e)
		if a.GoesOn() {
			a.Movers, a.Move = a.nextMove()
		}
		list = append(list, a)
	}
	return list
}

// AttacksFor returns the attacks of the case as one party's desk has them, ended ones too.
// dutyRuns says whether that party's ledger has an open duty in the case.
func (f *File) AttacksFor(v Viewpoint, dutyRuns bool) []Attack {
	list := slices.DeleteFunc(f.Attacks(), func(a Attack) bool { return a.Victim != v.Self && a.To != v.Self })
	for n := range list {
		switch a := &list[n]; {
		case !a.GoesOn():
		case !dutyRuns && f.isSilent(v.Now):
			a.End, a.Movers, a.Move = EndNotConfirmed, nil, ""
		case a.To == v.Self:
			if further := f.Further(v); further != nil {
				a.Movers, a.Move = further, MoveStop
			}
		}
	}
	return list
}

func (f *File) isSilent(now hotline.Time) bool {
	return now > f.Statements[len(f.Statements)-1].Time+Silence
}

// evidence is what the statements between a victim and another party say of one attack.
type evidence struct {
	victim, other hotline.Party
	first         *Statement // that began it
	stands        bool       // something that began it is not retracted
	retraction    *Statement // the newest of something that began it
	direct        bool       // something other than a third state's report began it

	// told holds what the other party may have said of the traffic, retracted statements too.
	told []*Statement

	// The newest statements of the other party that stand.
	report         *Statement // as a third state
	stateOfWarning *Statement // a report on its warning that gives the state of the event
	stateOfReport  *Statement // a third state's report or an information that gives it
}

// gatherEvidence returns the evidence of each pair whose attack has begun, in that order.
func (f *File) gatherEvidence() (begun []*evidence) {
	pairs := map[direction]*evidence{}
	of := func(victim, other hotline.Party) *evidence {
		d := direction{victim, other}
		if pairs[d] == nil {
			pairs[d] = &evidence{victim: victim, other: other}
		}
		return pairs[d]
	}
	begin := func(e *evidence, x *Statement) {
		if e.first == nil {
			e.first = x
			begun = append(begun, e)
		}
		e.direct = e.direct || x.Kind != hotline.KindThirdPartyReport
		if by := cmp.Or(f.Retraction(x.From, x.ID), f.Retraction(x.From, x.Re)); f.Retracted(x) || !f.Stands(x) {
			e.retraction = newer(e.retraction, by)
		} else {
			e.stands = true
		}
	}
	for _, x := range f.Statements {
		givesState := stateIn(x.Body) != 0 && f.Withdrawal(x) == nil
		for _, to := range x.To {
			if IsAlert(x.Kind) || x.Kind == hotline.KindThirdPartyReport {
				begin(of(to, x.From), x)
			} else if f.complains(x, to) {
				begin(of(x.From, to), x)
			}
			if givesState || x.Kind == hotline.KindThirdPartyReport && !f.Retracted(x) {
				of(to, x.From).hear(x)
			}
			if IsReport(x.Kind) || addsToReport(x) {
				e := of(to, x.From)
				e.told = append(e.told, x)
			}
		}
	}
	return begun
}

// addsToReport reports whether a statement is one by which a third state can name sources.
func addsToReport(x *Statement) bool {
	return x.Kind == hotline.KindThirdPartyReport || x.Kind == hotline.KindInformation && x.Says() == 0
}

// reportsIn returns the value of [Attack.Reports].
func (f *File) reportsIn(e *evidence) (list []*Statement) {
	for _, x := range e.told {
		if addsToReport(x) && !f.Retracted(x) && (x.Kind == hotline.KindThirdPartyReport || len(Listed(x.Body)) > 0) {
			list = append(list, x)
		}
	}
	slices.SortStableFunc(list, inIssuedOrder)
	return list
}

// complains reports whether a statement asks a party to stop, or tells it that traffic continues.
func (f *File) complains(x *Statement, to hotline.Party) bool {
	return x.Kind == hotline.KindInquiry && slices.Contains(x.Requests, hotline.RequestStop) ||
		x.Says() == hotline.TrafficContinues && (x.Confirms != 0 || f.isVictim(x.From, to))
}

// hear notes a statement of the other party that stands.
func (e *evidence) hear(x *Statement) {
	if x.Kind == hotline.KindThirdPartyReport {
		e.report = newer(e.report, x)
	}
	switch {
	case stateIn(x.Body) == 0:
	case IsReport(x.Kind):
		e.stateOfWarning = newer(e.stateOfWarning, x)
	default:
		e.stateOfReport = newer(e.stateOfReport, x)
	}
}

// attackOf returns an attack with its state, but without its end and its next move.
func (f *File) attackOf(e *evidence) Attack {
	a := Attack{Word: f.WordOf(e.victim, e.other), Origins: []hotline.Party{e.other}, Began: e.first,
		PassedOn: !f.Origin(e.victim).IsZero(), State: Warned, Last: cmp.Or(f.line(e.other, e.victim).alert, e.first)}
	if !e.direct {
		a.Report, a.Reports = cmp.Or(e.report, e.first), f.reportsIn(e)
		a.Word, a.Origins = f.wordToReporter(e.victim, a.Report), originsIn(a.Report, e.victim)
	}
	switch {
	case a.Says == hotline.TrafficContinues:
		a.State, a.Last = StillSeen, a.Statement
	case a.Stop != nil:
		a.State, a.Last = Asked, a.Stop.Statement
	case a.Last.Kind == hotline.KindThirdPartyReport:
		a.State, a.Last = Reported, cmp.Or(e.report, a.Last)
		if n := len(a.Reports); n > 0 {
			a.Last = a.Reports[n-1]
		}
	case !IsAlert(a.Last.Kind):
		a.State = Asked // and retracted since
	}
	if state, reply := a.Reply(); reply.position() > a.Last.position() {
		a.State, a.Last = state, reply
	}
	return a
}

// Reply returns the reply that counts to the victim's newest request to stop, and what it says. It
// returns nil while there is neither a result nor a last answer.
func (a *Attack) Reply() (AttackState, *Statement) {
	if a.Stop == nil {
		return "", nil
	}
	result, reply := a.Stop.Result(hotline.RequestStop)
	switch {
	case reply != nil:
		return resultStates[result], reply
	case !a.Stop.Concluded():
		return "", nil
	case a.Stop.Answer.Disposition == hotline.Denied:
		return Declined, a.Stop.Answer
	}
	return Answered, a.Stop.Answer
}

// wordToReporter returns what the addressee of a third state's report has told its author of the
// traffic. [File.Words] lacks it, because it is no complaint against that author.
func (f *File) wordToReporter(victim hotline.Party, report *Statement) Word {
	w := Word{Victim: victim, To: report.From, About: report}
	written := f.filter(func(x *Statement) bool {
		return x.From == victim && slices.Contains(x.To, w.To) && MayHoldPhrase(x.Kind) && f.Stands(x)
	})
	for _, x := range slices.SortedStableFunc(slices.Values(written), inIssuedOrder) {
		if x.Says() != 0 {
			w.Says, w.Statement, w.Unread = x.Says(), x, 0
		} else if !x.Read {
			w.Unread++
		}
	}
	w.Unknown = w.Unread > 0
	return w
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

// endOf returns how the statements end an attack, if they do. A message of the victim that could
// not be read may be a complaint, so nobody's word ends an attack beside one.
func (f *File) endOf(a *Attack, e *evidence) (End, *Statement) {
	switch {
	case !e.stands && a.Says != hotline.TrafficContinues:
		return TakenBack, e.retraction
	case a.Unknown:
		return "", nil
	case a.Says == hotline.TrafficEnded:
		return Ended, a.Statement
	case a.Says != 0 || a.Stop != nil:
		return "", nil
	}
	var by *Statement
	if l := f.line(a.To, a.Victim); l.alert != nil {
		if by = cmp.Or(l.final, ifEnded(e.stateOfWarning)); by == nil {
			return "", nil
		}
	}
	if e.report != nil {
		by = ifEnded(e.stateOfReport)
	}
	if by == nil {
		return "", nil
	}
	return ReportedEnded, by
}

// The first and the last code for the state of an event. Between them is "contained".
const stateOngoing, stateEnded = 1, 3

// ifEnded returns a report if it calls its event ended, and otherwise nil.
func ifEnded(x *Statement) *Statement {
	if x == nil || stateIn(x.Body) != stateEnded {
		return nil
	}
	return x
}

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

// nextMove returns who must act in an attack that goes on, and how.
func (a *Attack) nextMove() ([]hotline.Party, Move) {
	victim, other := []hotline.Party{a.Victim}, []hotline.Party{a.To}
	switch {
	case a.Report != nil && slices.Contains(a.Origins, a.Victim):
		return victim, MoveStop
	case a.Report != nil || a.State == Reported:
		return victim, MoveAsk
	case a.State == Warned || a.State == Resumed:
		return other, MoveReport
	case a.State == Asked || a.State == StillSeen || a.State == LeadsOn && !a.Stop.Concluded():
		return other, MoveStop
	case a.State == Declined:
		return victim, MoveDecide
	}
	return victim, MoveConfirm
}

// Sources returns the addresses and networks that a third state has reported, or else those of the
// victim's requests to stop that stand, sorted.
func (a *Attack) Sources() (values []string) {
	if a.Report != nil {
		for _, x := range a.Reports {
			values = append(values, Listed(x.Body)...)
		}
		return sortedSet(values)
	}
	if a.Stop == nil {
		return nil
	}
	for _, x := range a.Stop.file.line(a.Victim, a.To).stops {
		if q, ok := x.Body.(*hotline.Inquiry); ok {
			values = slices.Concat(values, Listed(q), q.Indicators, q.Networks)
		}
	}
	return sortedSet(values)
}

// IsTakenUpBy reports whether the victim of a third state's report has asked to stop all its
// sources, in the other attacks. Those then stand for it. One does not count for a source that was
// reported after its end.
func (a *Attack) IsTakenUpBy(others []Attack) bool {
	if a.Report == nil {
		return false
	}
	open := a.lastSeen()
	if len(open) == 0 {
		return false
	}
	for _, b := range others {
		if b.Stop == nil || b.Victim != a.Victim || b.Began.Status != a.Began.Status {
			continue
		}
		for _, s := range b.Sources() {
			if b.GoesOn() || b.End == Ended && b.EndedBy.Time > open[s] {
				delete(open, s)
			}
		}
	}
	return len(open) == 0
}

// lastSeen returns when each source of a third state's report was last said to attack. The victim's
// complaint, or a last word that names no source, speaks of all.
func (a *Attack) lastSeen() map[string]hotline.Time {
	var all hotline.Time
	if a.State == StillSeen || len(Listed(a.Last.Body)) == 0 {
		all = a.Last.Time
	}
	seen := map[string]hotline.Time{}
	for _, x := range a.Reports {
		for _, s := range Listed(x.Body) {
			seen[s] = max(seen[s], x.Time, all)
		}
	}
	return seen
}

// Further returns the parties to which a party has passed on a request of this case, and whose last
// answer is still to come.
func (f *File) Further(v Viewpoint) (parties []hotline.Party) {
	for _, further := range v.Linked {
		if received := f.byID[further.Origin(v.Self)]; received == nil || f.Retracted(received) {
			continue
		}
		for _, q := range further.requestsOf[further.ID.ID] {
			if !q.Concluded() && !q.Withdrawn() {
				parties = append(parties, q.Asked)
			}
		}
	}
	return sortedSet(parties)
}
