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
	// Directories returns a party's directories, the oldest first. Without it no lost log is known.
	Directories func(hotline.Party) []*hotline.SignedDirectory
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

	// Only a desk finds these two, because they follow from bodies.
	PassSources Action = "pass-sources" // tell the further party of the victim's new traffic
	PassNews    Action = "pass-on"      // tell it of a new request, or that life is at risk
)

var forms = map[Action]hotline.Kind{Reply: hotline.KindReply, Confirm: hotline.KindInformation,
	ConfirmEnd: hotline.KindInformation, Relay: hotline.KindInformation, RelayEnd: hotline.KindInformation,
	LookAgain:     hotline.KindText,
	AskPermission: hotline.KindText, PassBack: hotline.KindText, Onward: hotline.KindInquiry,
	TakeBack: hotline.KindRetract, RetractResult: hotline.KindRetract, Correct: hotline.KindSupplement,
	AwaitEnd: hotline.KindText, CorrectOnward: hotline.KindRetract, Wait: 0, Replace: 0,
	PassSources: hotline.KindInformation, PassNews: hotline.KindText}

// Passes reports whether a step carries something along a trail, or asks to be allowed to.
func (a Action) Passes() bool {
	return slices.Contains([]Action{Onward, AskPermission, PassBack, Relay, RelayEnd, PassSources, PassNews}, a)
}

// IsOfTurn reports whether a step follows from the turn in an attack. A desk shows such a step in
// the attack's row, and not as a task of its own. The other steps concern single statements.
func (a Action) IsOfTurn() bool {
	return a.Passes() || a == Confirm || a == ConfirmEnd || a == LookAgain || a == AwaitEnd
}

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
	// Idle is set if the step is not needed or not allowed now, for example because it is the other
	// side's turn. A node still lists it for scripts, but no screen proposes it.
	Idle bool

	Received *Request // what a reply answers

	// These belong to a step that passes something along a trail.
	Untold  Untold
	Origin  hotline.ID // the received inquiry that the further case passes on
	Further []*Request // the forwarded requests whose results we tell the victim
	// Early is set if the further state has not replied yet. The ledger then accepts no
	// confirmation, so we pass on the victim's report as a phrase.
	Early bool

	// These belong to CorrectOnward. Wrong holds the values that the further state must drop, if we
	// can read them. A correction takes those out, and leaves the rest in force. But if IsAllWrong
	// is set, nothing would remain, and About must be retracted.
	Wrong      []string
	IsAllWrong bool
	In         hotline.CaseID // the case of About

	isNew bool // older desks and scripts would misread Do here; see isListed
}

// Addressee returns the party to which the step's statement goes.
func (s *Step) Addressee() hotline.Party {
	if s.Do == PassBack {
		return s.About.From // Party is the further state, whose answer we pass back
	}
	return s.Party
}

// Corrects reports whether a correction takes the step. Form is a retraction all the same, for the
// scripts that know no other way.
func (s *Step) Corrects() bool { return s.Do == CorrectOnward && !s.IsAllWrong }

// isListed reports whether a node may show the step to its clients. Older desks and scripts decide
// what to send from Do alone, so steps that they would not know or would misread are left out.
func (s *Step) isListed() bool {
	return !s.isNew && !s.Early && s.Do != PassSources && s.Do != PassNews
}

func newStep(do Action, p hotline.Party, about, cause *Statement) *Step {
	return &Step{Do: do, Party: p, Form: forms[do], About: about, Since: cause.Time,
		Sealed: cause.Confirms == 0 && (cause.Phrase != 0 || cause.stopped || cause.Kind == hotline.KindInformation)}
}

func (q *Request) stepToReply() *Step {
	s := newStep(Reply, q.From, q.Statement, q.Statement)
	s.Received = q
	return s
}

// Silence is how long after its last statement a case without deadlines ends. The ledger forgets
// it then.
const Silence = hotline.Time(hotline.SettledMemory / time.Millisecond)

// gravity orders the steps: the attack first, then what others believe wrongly, then the rest.
var gravity = []Action{Relay, PassSources, PassNews, LookAgain, AwaitEnd, Onward, AskPermission, TakeBack, RetractResult,
	Replace, Reply, Correct, CorrectOnward, PassBack, RelayEnd, ConfirmEnd, Confirm, Wait}

func byGravity(a, b *Step) int { return slices.Index(gravity, a.Do) - slices.Index(gravity, b.Do) }

// Steps returns a party's next steps for which no deadline runs, so that the ledger does not know
// them. The gravest comes first.
func (f *File) Steps(v Viewpoint) []Step {
	return slices.DeleteFunc(f.AllSteps(v), func(s Step) bool {
		return s.Do != Replace && s.Form == hotline.KindReply || f.byID[s.About.ID] == nil || !s.isListed()
	})
}

// AllSteps is Steps together with the replies to requests, which the ledger knows as duties, with
// the steps that are taken in a linked case, and with those that only a desk knows.
func (f *File) AllSteps(v Viewpoint) (steps []Step) {
	if len(f.Statements) == 0 || f.Opening().Status == hotline.Test || !v.speaks(v.Self) {
		return nil
	}
	var all []*Step
	for _, g := range f.Gaps() {
		all = append(all, g.step(&v))
	}
	for _, t := range f.trails(&v) {
		all = append(all, t.steps()...)
		for _, q := range t.received() {
			if len(q.Requests) > 0 && !q.Withdrawn() && !q.Concluded() && t.copiesOf(q) == nil && t.stepToForward(q) == nil {
				all = append(all, q.stepToReply())
			}
		}
	}
	all = slices.Concat(all, f.stepsOfTurns(&v), f.uncorrected(v.Self))
	all = slices.DeleteFunc(all, func(s *Step) bool { return s == nil || v.isInVain(f, s) })
	slices.SortStableFunc(all, byGravity)
	type key struct {
		do    Action
		party hotline.Party
		about *Statement
		duty  hotline.Duty
	}
	seen := map[key]bool{}
	for _, s := range all {
		if k := (key{s.Do, s.Party, s.About, s.Duty}); !seen[k] {
			seen[k] = true
			steps = append(steps, *s)
		}
	}
	return steps
}

// stepsOfTurns returns a party's step in each attack.
func (f *File) stepsOfTurns(v *Viewpoint) (steps []*Step) {
	isFurther := slices.ContainsFunc(v.Linked, func(first *File) bool { return first.byID[f.Origin(v.Self)] != nil })
	for _, pair := range f.pairs {
		own := pair.stepOf(v.Self)
		if own == nil || pair.Victim != v.Self && pair.Other != v.Self {
			continue
		}
		a, step := *pair, *own
		a.setTurnFor(v)
		step.Idle = a.GoesOn() && a.Step != own
		if isFurther && a.Victim == v.Self { // we only forward what the real victim says
			if step.Do == Confirm {
				continue
			}
			step.Idle = true
		}
		steps = append(steps, &step)
	}
	return steps
}

// ReportDuties lists the reports that follow a warning, as owed by a party and to it.
var ReportDuties = []hotline.Duty{hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal,
	hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal}

func (g *Gap) step(v *Viewpoint) *Step {
	for _, d := range g.Duties {
		switch {
		case !v.demands(d, g.Subject.Precedence):
		case g.Retracted.From == v.Self:
			return &Step{Do: Replace, Party: g.To, Form: d.FulfilledBy(), About: g.Subject, Duty: d,
				Since: g.Retraction.Time}
		case g.To == v.Self:
			return &Step{Do: Replace, Party: g.Retracted.From, About: g.Subject, Duty: d.AwaitedAs(),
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

// Next returns a party's next step about one inquiry, or nil. While the last reply is outstanding,
// the asked party replies and the asker waits, unless something has to be passed along a trail.
func (f *File) Next(v Viewpoint, inquiry hotline.ID) (wait *Step) {
	for _, q := range f.RequestsOf(inquiry, v.Self) {
		step := q.next(&v)
		if step != nil && v.isInVain(f, step) {
			continue
		}
		if step != nil && step.Do != Wait {
			return step
		}
		wait = cmp.Or(wait, step)
	}
	return wait
}

func (q *Request) next(v *Viewpoint) *Step {
	for _, t := range q.file.trails(v) {
		for _, received := range t.received() {
			if received == q || slices.Contains(t.copiesOf(received), q) {
				return t.nextAbout(received)
			}
		}
	}
	step := q.Attack().stepOf(v.Self)
	switch {
	case q.Withdrawn():
	case !q.Concluded() && q.From == v.Self:
		return newStep(Wait, q.Asked, q.Statement, q.Statement)
	case !q.Concluded():
		return q.stepToReply()
	case step != nil && step.About == q.Statement:
		return step
	}
	return nil
}

// nextAbout is [File.Next] for an inquiry that we have received.
func (t *trail) nextAbout(q *Request) *Step {
	if t.asked.file.Current(q.Statement) != q.Statement {
		return nil
	}
	copies, steps := t.copiesOf(q), t.stepsAbout(q)
	for _, x := range copies {
		steps = slices.Concat(t.passOn(x.Attack()), steps)
	}
	if n := slices.IndexFunc(steps, (*Step).isListed); n >= 0 {
		return steps[n]
	}
	own := t.asked.otherStep
	open := slices.IndexFunc(copies, func(x *Request) bool { return !x.Concluded() })
	switch {
	case q.Withdrawn():
	case own != nil && own.Do == LookAgain && own.About == q.Statement:
		return own
	case open >= 0:
		return newStep(Wait, copies[open].Asked, copies[open].Statement, q.Statement)
	case !q.Concluded():
		return q.stepToReply()
	}
	return nil
}
