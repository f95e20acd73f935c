package casefile

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// Viewpoint is a party that looks at a case, with what it knows beyond the statements.
type Viewpoint struct {
	Self       hotline.Party
	Now        hotline.Time
	Convention *hotline.SignedConvention
	// An inquiry that is passed on opens a case of its own. Linked holds the file of the inquiry
	// that this case passes on, and those that pass on one of its own, the newest first.
	Linked []*File
}

// speaks reports whether anything can be owed by or to a party.
func (v *Viewpoint) speaks(p hotline.Party) bool {
	return v.Convention.Member(p) != nil && !v.Convention.Observes(p)
}

// demands reports whether the terms demand a report. An answer is owed even without a term.
func (v *Viewpoint) demands(d hotline.Duty, p hotline.Precedence) bool {
	switch t := &v.Convention.Terms; d {
	case hotline.DutySupplement:
		return t.Supplement != 0
	case hotline.DutyProgress:
		return t.Progress.At(p) != 0
	case hotline.DutyFinal:
		return t.Final != 0
	}
	return true
}

// Action names a next step.
type Action string

// The next steps.
const (
	Reply         Action = "reply"
	Wait          Action = "wait"             // for a last answer
	Confirm       Action = "confirm"          // say whether the traffic has ended
	ConfirmEnd    Action = "confirm-end"      // we have said that it continues: say when it ends
	LookAgain     Action = "look-again"       // the victim says that it continues
	AwaitEnd      Action = "await-end"        // we have answered that, and it is still ours to end
	Onward        Action = "onward"           // ask the party that the trail leads to
	AskPermission Action = "ask-permission"   // the label forbids that
	PassBack      Action = "pass-back"        // tell the asker what the further party said
	Relay         Action = "relay"            // tell the further party that it continues
	RelayEnd      Action = "relay-end"        // tell it that the victim has seen the end
	TakeBack      Action = "take-back"        // the inquiry that we passed on was retracted
	RetractResult Action = "retract-result"   // the result that we passed back was retracted
	Replace       Action = "answer-retracted" // fill a [Gap], or wait for the peer to
	Correct       Action = "correct"          // a party still has what we corrected towards another
	CorrectOnward Action = "correct-onward"   // so has the party to which we passed a request on
)

var forms = map[Action]hotline.Kind{Reply: hotline.KindReply, Confirm: hotline.KindInformation,
	ConfirmEnd: hotline.KindInformation, Relay: hotline.KindInformation, RelayEnd: hotline.KindInformation,
	LookAgain:     hotline.KindText,
	AskPermission: hotline.KindText, PassBack: hotline.KindText, Onward: hotline.KindInquiry,
	TakeBack: hotline.KindRetract, RetractResult: hotline.KindRetract, Correct: hotline.KindSupplement,
	AwaitEnd: hotline.KindText, CorrectOnward: hotline.KindRetract, Wait: 0, Replace: 0}

// Rests reports whether a step yields to all that needs somebody now. Any state can call itself a
// victim, and must not fill our desk by it.
func (a Action) Rests() bool { return a == AwaitEnd }

// Form returns the kind of statement that usually takes a step, or 0, and whether a is a step.
func (a Action) Form() (k hotline.Kind, known bool) {
	k, known = forms[a]
	return k, known
}

// Step is what a party should do next.
type Step struct {
	Do    Action
	Party hotline.Party
	Form  hotline.Kind // the statement that takes the step; 0 for waiting
	About *Statement   // what Form refers to; it may be in a linked case
	Since hotline.Time // when the step arose
	Duty  hotline.Duty // of Replace: what we owe or await
	// Sealed is set if the step gives away a phrase, which only those may learn who can read
	// bodies.
	Sealed bool
}

func newStep(do Action, p hotline.Party, about, cause *Statement) *Step {
	return &Step{Do: do, Party: p, Form: forms[do], About: about, Since: cause.Time,
		Sealed: cause.Confirms == 0 && (cause.Phrase != 0 || cause.Kind == hotline.KindInformation)}
}

// Silence is how long after its last statement a case without deadlines ends. The ledger forgets
// it then.
const Silence = hotline.Time(hotline.SettledMemory / time.Millisecond)

// gravity orders the steps: the attack first, then what others believe wrongly, then the rest.
var gravity = []Action{LookAgain, Relay, AwaitEnd, Onward, AskPermission, TakeBack, RetractResult, Replace, Reply,
	Correct, CorrectOnward, PassBack, RelayEnd, ConfirmEnd, Confirm, Wait}

// Steps returns a party's next steps for which no deadline runs, so that the ledger does not know
// them. The gravest comes first.
func (f *File) Steps(v Viewpoint) []Step {
	return slices.DeleteFunc(f.AllSteps(v), func(s Step) bool {
		return s.Do != Replace && s.Form == hotline.KindReply || f.byID[s.About.ID] == nil
	})
}

// AllSteps is Steps together with the replies to requests, which the ledger knows as duties, and
// with the steps that are taken in a linked case.
func (f *File) AllSteps(v Viewpoint) (steps []Step) {
	if len(f.Statements) == 0 || f.Opening().Status == hotline.Test || !v.speaks(v.Self) {
		return nil
	}
	seen := map[Step]bool{}
	add := func(s *Step) {
		if s == nil || !v.speaks(s.Party) {
			return
		}
		if key := (Step{Do: s.Do, Party: s.Party, About: s.About, Duty: s.Duty}); !seen[key] {
			seen[key], steps = true, append(steps, *s)
		}
	}
	for _, g := range f.Gaps() {
		add(g.step(&v))
	}
	for _, q := range f.requests {
		if q.Kind != hotline.KindInquiry || q.From != v.Self && q.Asked != v.Self {
			continue
		}
		for _, s := range q.steps(&v) {
			add(s)
		}
	}
	for _, s := range append(f.stepsWithoutRequest(v.Self), f.uncorrected(v.Self)...) {
		add(s)
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return slices.Index(gravity, a.Do) - slices.Index(gravity, b.Do) })
	return steps
}

// steps returns all that a party can do about an inquiry. While the traffic continues, one of them
// says so.
func (q *Request) steps(v *Viewpoint) []*Step {
	steps := slices.DeleteFunc(q.next(v), func(s *Step) bool {
		return s.Do == Wait || s.Do == Reply && len(q.Requests) == 0
	})
	switch {
	case !q.Continues() || slices.ContainsFunc(steps, func(s *Step) bool { return s.Do == LookAgain && s.About == q.Statement }):
		return steps
	case q.From != v.Self:
		return append(steps, newStep(AwaitEnd, q.From, q.Statement, q.Confirmation))
	case q.Answers == nil: // the ledger takes no confirmation about the request yet
		return append(steps, newStep(ConfirmEnd, q.Asked, q.Confirmation, q.Confirmation))
	}
	return append(steps, newStep(ConfirmEnd, q.Asked, q.Statement, q.Confirmation))
}

// ReportDuties lists the reports that follow a warning, as owed by a party and to it.
var ReportDuties = []hotline.Duty{hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal,
	hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal}

var awaitedDuties = map[hotline.Duty]hotline.Duty{
	hotline.DutySupplement: hotline.DutyAwaitSupplement, hotline.DutyProgress: hotline.DutyAwaitProgress,
	hotline.DutyFinal: hotline.DutyAwaitFinal, hotline.DutyReply: hotline.DutyAwaitReply,
	hotline.DutyAssist: hotline.DutyAwaitAssist, hotline.DutyConsult: hotline.DutyAwaitConsult,
}

func (g *Gap) step(v *Viewpoint) *Step {
	for _, d := range g.Duties {
		switch {
		case !v.demands(d, g.Subject.Precedence):
		case g.Retracted.From == v.Self:
			return &Step{Do: Replace, Party: g.To, Form: d.FulfilledBy(), About: g.Subject, Duty: d,
				Since: g.Retraction.Time}
		case g.To == v.Self:
			return &Step{Do: Replace, Party: g.Retracted.From, About: g.Subject, Duty: awaitedDuties[d],
				Since: g.Retraction.Time}
		}
	}
	return nil
}

// uncorrected returns a step for each party whose reports list what we have called wrong towards
// another. The value may be right there, so a later final report ends the step too.
func (f *File) uncorrected(self hotline.Party) (steps []*Step) {
	for _, c := range f.Corrections() {
		if c.Main.From != self || !IsReport(c.Main.Kind) {
			continue
		}
		wrong, _ := c.Wrong()
		for _, x := range f.Statements {
			if x.From != self || !IsReport(x.Kind) || f.Withdrawal(x) != nil || !overlap(wrong, Listed(x.Body)) {
				continue
			}
			for _, to := range x.To {
				if l := f.line(self, to); l.alert != nil && l.final.position() < c.Main.at {
					steps = append(steps, newStep(Correct, to, l.alert, c.Main))
				}
			}
		}
	}
	return steps
}

// Next returns a party's next step about one inquiry, or nil.
func (f *File) Next(v Viewpoint, inquiry hotline.ID) (wait *Step) {
	for _, q := range f.RequestsOf(inquiry, v.Self) {
		for _, s := range q.next(&v) {
			if s.Do != Wait {
				return s
			}
			wait = cmp.Or(wait, s)
		}
	}
	return wait
}

// Origin returns the id of the received inquiry that a party passes on with this case, or zero.
func (f *File) Origin(self hotline.Party) (id hotline.ID) {
	if x := f.byID[f.ID.ID]; x != nil && x.From == self && x.Kind == hotline.KindInquiry {
		return x.Re
	}
	return id
}

// forwarded returns the requests of the inquiry that opened the case, as it was last corrected.
func (f *File) forwarded() []*Request {
	x := f.Current(f.byID[f.ID.ID])
	if x == nil {
		return nil
	}
	return f.requestsOf[x.ID]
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

// next returns the steps about an inquiry, in the order in which they are best taken.
func (q *Request) next(v *Viewpoint) (steps []*Step) {
	switch received, further := q.trail(v); {
	case received != nil:
		steps = received.nextAfterForwarding(further)
	case q.From == v.Self:
		steps = append(steps, q.nextOfAsker())
	default:
		steps = append(steps, q.nextOfAsked(v))
	}
	return slices.DeleteFunc(steps, func(s *Step) bool { return s == nil })
}

// trail returns an inquiry that we have received and our requests that pass it on, if q is one of
// these.
func (q *Request) trail(v *Viewpoint) (received *Request, further []*Request) {
	for _, linked := range v.Linked {
		if q.From != v.Self {
			if len(q.Requests) > 0 && q.file.Current(q.file.byID[linked.Origin(v.Self)]) == q.Statement &&
				linked.Stands(linked.Opening()) {
				return q, linked.forwarded()
			}
			continue
		}
		x := linked.request(linked.Current(linked.byID[q.file.Origin(v.Self)]), v.Self)
		if x != nil && slices.Contains(q.file.forwarded(), q) && !q.Withdrawn() && (len(x.Requests) > 0 || x.Withdrawn()) {
			return x, q.file.requestsOf[q.ID]
		}
	}
	return nil, nil
}

func (q *Request) nextOfAsked(v *Viewpoint) *Step {
	answered := q // a correction has the answer of what it replaces, until it gets its own
	for _, x := range q.Versions() {
		if x.Answer != nil {
			answered = x
		}
	}
	to := answered.Details(hotline.ResultLeadsOn).LeadsTo
	switch leadsOn := to != "" && to != q.From && v.Convention.Member(to) != nil && q.Traffic != hotline.TrafficEnded; {
	case q.Withdrawn():
		return nil
	case leadsOn && q.TLP >= hotline.TLPAmber:
		return newStep(Onward, to, answered.Answer, answered.Answer)
	case leadsOn && !q.heardSince(answered.Answer):
		return newStep(AskPermission, q.From, q.Statement, answered.Answer)
	case q.Concluded():
		return q.lookAgain()
	}
	return newStep(Reply, q.From, q.Statement, q.Statement)
}

func (q *Request) nextOfAsker() *Step {
	switch {
	case q.Withdrawn():
		return nil
	case !q.Concluded():
		return newStep(Wait, q.Asked, q.Statement, q.Statement)
	case q.Continues():
		return newStep(ConfirmEnd, q.Asked, q.Statement, q.Confirmation)
	case q.unconfirmed() || q.endedOffRecord():
		return newStep(Confirm, q.Asked, q.Statement, q.Answer)
	}
	return nil
}

// lookAgain returns a step if the asker says after our last answer that the traffic continues, and
// has not heard from us since.
func (q *Request) lookAgain() *Step {
	if !q.Concluded() || !q.Continues() || q.heardSince(q.Confirmation) {
		return nil
	}
	return newStep(LookAgain, q.From, q.Statement, q.Confirmation)
}

// nextAfterForwarding returns the steps about an inquiry that we have passed on. Some may be nil.
func (q *Request) nextAfterForwarding(further []*Request) (steps []*Step) {
	if len(further) == 0 {
		return nil
	}
	if q.Withdrawn() {
		return []*Step{newStep(TakeBack, further[0].Asked, further[0].Statement, q.file.Retraction(q.From, q.ID))}
	}
	for _, x := range further {
		if c := q.correctionUntold(x); c != nil {
			steps = append(steps, newStep(CorrectOnward, x.Asked, x.Statement, c.Main))
		}
		if end := q.endUntold(x); end != nil {
			steps = append(steps, newStep(RelayEnd, x.Asked, x.Statement, end))
		}
		for _, answer := range x.answersToAllVersions() {
			by := x.file.Retraction(answer.From, answer.ID)
			if by == nil {
				continue
			}
			// What we say after the retraction is our own word.
			if ours := q.restingOn(answer, further); ours != nil && loggedAfter(by, ours) {
				steps = append(steps, newStep(RetractResult, q.From, ours, by))
			}
		}
	}
	return append(steps, q.nextOnTrail(further))
}

// nextOnTrail returns the step that carries a word along the trail. The further parties' results go
// back in our reply, or as a text if that was final already.
func (q *Request) nextOnTrail(further []*Request) *Step {
	if i := slices.IndexFunc(further, func(x *Request) bool { return !x.Concluded() }); i >= 0 {
		return cmp.Or(q.lookAgain(), newStep(Wait, further[i].Asked, further[i].Statement, q.Statement))
	}
	for _, x := range further {
		switch {
		case q.Continues() && loggedAfter(q.Confirmation, x.Answer) && loggedAfter(q.Confirmation, x.Confirmation):
			return newStep(Relay, x.Asked, x.Statement, q.Confirmation)
		case q.Concluded() && !loggedAfter(q.file.line(q.Asked, q.From).words, x.Answer):
			return newStep(PassBack, x.Asked, q.Statement, x.Answer)
		}
	}
	if q.Concluded() {
		return q.lookAgain()
	}
	return &Step{Do: PassBack, Party: further[0].Asked, Form: hotline.KindReply, About: q.Statement}
}

// endUntold returns the asker's word that the traffic has ended, if we have not said so to the
// further party. The ledger takes that only after a reply.
func (q *Request) endUntold(further *Request) *Statement {
	theirs, ours := q.Attack(), further.Attack()
	if theirs.Says != hotline.TrafficEnded || !theirs.Known() || ours.Says == hotline.TrafficEnded || ours.Stop == nil ||
		further.Answers == nil {
		return nil
	}
	return theirs.Word
}

// correctionUntold returns a correction whose wrong values the further request lists. Only
// retracting or correcting that request takes them out of its addressee's exports.
func (q *Request) correctionUntold(further *Request) *Correction {
	for _, c := range q.file.Corrections() {
		if wrong, _ := c.Wrong(); overlap(wrong, Listed(further.Body)) {
			return c
		}
	}
	return nil
}

// restingOn returns our standing statement that passed back a result of an answer, if no further
// party gives that result any more. After our last reply, that is our newest text about the
// inquiry.
func (q *Request) restingOn(answer *Statement, further []*Request) *Statement {
	words := q.file.line(q.Asked, q.From).words
	for _, o := range answer.Outcomes {
		gives := func(x *Request) bool {
			result, _ := x.Result(o.Request)
			return result == o.Result
		}
		switch result, reply := q.Result(o.Request); {
		case slices.ContainsFunc(further, gives):
		case result == o.Result && loggedAfter(reply, answer):
			return reply
		case q.Concluded() && loggedAfter(answer, q.Answer) && loggedAfter(words, answer) && words.Re == q.ID:
			return words
		}
	}
	return nil
}

// loggedAfter compares statements of different cases in one log. Each may be nil.
func loggedAfter(a, b *Statement) bool { return a != nil && (b == nil || a.Index > b.Index) }

// stepsWithoutRequest returns the steps where a victim says that the traffic continues, and has
// asked for nothing.
func (f *File) stepsWithoutRequest(self hotline.Party) (steps []*Step) {
	for _, w := range f.Words(self) {
		switch {
		case w.Says != hotline.TrafficContinues || w.About.Kind == hotline.KindInquiry:
		case w.Victim == self:
			steps = append(steps, newStep(ConfirmEnd, w.Other, w.About, w.Word))
		case f.line(self, w.Victim).words.position() > w.Word.at:
			steps = append(steps, newStep(AwaitEnd, w.Victim, w.About, w.Word))
		default:
			steps = append(steps, newStep(LookAgain, w.Victim, w.About, w.Word))
		}
	}
	return steps
}
