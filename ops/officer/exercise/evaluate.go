package exercise

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Outcome is the result of an expectation.
type Outcome string

const (
	Met     Outcome = "met"
	Late    Outcome = "late"
	Missing Outcome = "missing" // the deadline has passed without the event
	Open    Outcome = "open"    // the event may still happen in time
	// Unseen means that this party's ledger cannot judge the event: it is between two other
	// parties, or is timed from an inject of another party.
	Unseen Outcome = "unseen"
	// NotDue means that nobody owed the event when the exercise was over: its time had not run out,
	// or what it was to follow never came.
	NotDue Outcome = "not-due"
)

// Result says whether one event that the exercise expects, such as an acknowledgement, happened in
// time.
type Result struct {
	Expectation `json:"expectation"`
	Statement   hotline.ID   `json:"statement,omitzero"`
	Outcome     Outcome      `json:"outcome"`
	Due         hotline.Time `json:"due,omitempty"`
	At          hotline.Time `json:"at,omitempty"`
	// milliseconds past the deadline, if the event was late
	LateBy int64  `json:"late_by_ms,omitempty"`
	Why    string `json:"why,omitempty"`
	// Since is the time from which the event is timed, and By the officer who has signed it.
	Since hotline.Time `json:"since,omitempty"`
	By    string       `json:"by,omitempty"`
}

// Took returns how long the event took, or 0 if it has not happened.
func (r *Result) Took() hotline.Time {
	if r.Since == 0 {
		return 0
	}
	return max(0, r.At-r.Since)
}

// Way holds the times at which one statement was tendered to one addressee, received and
// acknowledged.
type Way struct {
	Step       string             `json:"step,omitempty"`
	ID         hotline.ID         `json:"id"`
	Kind       hotline.Kind       `json:"kind"`
	Precedence hotline.Precedence `json:"precedence"`
	From       hotline.Party      `json:"from"`
	To         hotline.Party      `json:"to"`
	Tendered   hotline.Time       `json:"tendered"`
	Received   hotline.Time       `json:"received,omitempty"`
	// when the acknowledging party's ledger recorded the acknowledgement
	Acknowledged hotline.Time `json:"acknowledged,omitempty"`
}

// Evaluation is the assessment of an exercise, based on one party's ledger.
type Evaluation struct {
	Name     string         `json:"name,omitempty"`
	Script   string         `json:"script,omitempty"` // prefix of the drill script's digest
	Party    hotline.Party  `json:"party"`            // owner of the ledger
	Case     hotline.CaseID `json:"case"`
	Status   hotline.Status `json:"status"` // a drill's status is always EXERCISE
	T0       hotline.Time   `json:"t0"`
	Adopted  hotline.Time   `json:"adopted,omitempty"`
	Assessed hotline.Time   `json:"assessed,omitempty"`
	Ways     []Way          `json:"ways"`
	Results  []Result       `json:"results"`
	Judged   int            `json:"judged"` // number of expectations that this ledger can judge
	OnTime   int            `json:"on_time"`
	Late     int            `json:"late"`
	Missing  int            `json:"missing"`
	Open     int            `json:"open"`
	// percentage of judged expectations met in time, rounded down
	Share  int  `json:"on_time_percent"`
	AllMet bool `json:"all_met"`
	Passed bool `json:"passed"` // whether the drill met the script's pass criteria
}

// Evaluate checks a record against a script's expectations. With a nil script it expects every
// statement to be received and acknowledged, and every inquiry answered, within the convention's
// time limits.
func Evaluate(s *Script, r *Record, terms *hotline.Terms) *Evaluation {
	v := &Evaluation{Party: r.Party, Case: r.Case, Status: hotline.Exercise, T0: r.T0, Adopted: r.Adopted,
		Assessed: r.Assessed, Ways: deliveryTimelines(r), Results: []Result{}}
	pass := Pass{OnTime: 100}
	r = r.Played()
	if s == nil {
		v.Results = evaluateWithoutScript(r, terms)
	} else {
		v.Name, v.Script, pass = s.Name, s.Short(), s.Pass
		found := r.Match(s)
		for _, x := range s.Expect {
			v.Results = append(v.Results, r.judgeScriptExpectation(s, found, x, terms))
		}
	}
	for i := range v.Results {
		if r.IsStopped && v.Results[i].Outcome == Open {
			v.Results[i].Outcome, v.Results[i].Why = NotDue, "the exercise was over before that"
		}
		switch v.Results[i].Outcome {
		case Met:
			v.OnTime++
		case Late:
			v.Late++
		case Missing:
			v.Missing++
		case Open:
			v.Open++
		}
	}
	v.Judged = v.OnTime + v.Late + v.Missing + v.Open
	if v.Judged > 0 {
		v.Share = 100 * v.OnTime / v.Judged
	}
	isComplete := !slices.ContainsFunc(v.Results, func(x Result) bool { return x.Outcome == NotDue })
	v.AllMet = isComplete && v.Judged > 0 && v.OnTime == v.Judged
	v.Passed = isComplete && v.Judged > 0 && v.Open == 0 && v.Share >= pass.OnTime && v.Missing <= pass.Missing
	return v
}

// evaluateWithoutScript evaluates a record against the convention's time limits, without a script.
func evaluateWithoutScript(r *Record, terms *hotline.Terms) []Result {
	list := []Result{}
	for i := range r.Statements {
		x := &r.Statements[i]
		if !x.Kind.Rules().OpensAck {
			continue
		}
		for _, to := range x.To {
			e := Expectation{Of: x.Kind.String() + " " + x.ID.Short(), From: to, Precedence: x.Precedence}
			is := []Event{Received, Acknowledged}
			if x.Kind == hotline.KindInquiry && terms.Reply.At(x.Precedence) > 0 {
				is = append(is, Replied)
			}
			for _, e.Is = range is {
				list = append(list, r.judgeExpectation(e, x, r.T0, terms))
			}
		}
	}
	return list
}

// judgeScriptExpectation judges an expectation of a script.
func (r *Record) judgeScriptExpectation(s *Script, found Matches, x Expectation, terms *hotline.Terms) Result {
	of := s.Step(x.Of)
	if r.Party != of.Party && r.Party != x.From {
		res := Result{Expectation: x, Outcome: Unseen, Why: "neither side is " + string(r.Party)}
		if st := found[of.ID]; st != nil && x.Is == Tendered {
			res.Statement = st.ID
		}
		return res
	}
	begun, isInjected := r.T0, false
	if inject := s.Step(of.Of); inject != nil && inject.Do == Inject && inject.Party == r.Party {
		begun, isInjected = r.TimeOfInject(found, inject), true
	}
	if st := found[of.ID]; st != nil {
		return r.judgeExpectation(x, st, min(cmp.Or(begun, r.T0), st.At), terms)
	}

	// A statement that is not in the ledger is not missing until its step's time plus the allowed
	// delay has passed.
	res := Result{Expectation: x, Outcome: Open, Why: of.ID + " is not in this ledger"}
	switch {
	case x.Is == Tendered:
		res.Since, res.Due = begun, begun+hotline.Time(x.Within)
	case x.Within == 0:
		res.Due = r.T0 + hotline.Time(of.At) + hotline.Time(timeLimitForEvent(x.Is, of.Precedence, terms))
	default:
		res.Due = r.T0 + hotline.Time(of.At+x.Within)
	}
	wasAsked := !isInjected || begun != 0
	// People set the pace of a script with injects, so a step is not due before what it follows.
	follows := s.Step(of.Of)
	isWaiting := s.HasInjects() && (x.Is != Tendered || follows != nil && follows.Do != Inject && found[follows.ID] == nil)
	switch {
	case !wasAsked && r.Closed != 0:
		return Result{Expectation: x, Outcome: NotDue, Why: "the inject " + of.Of + " never appeared"}
	case isWaiting && r.Closed != 0:
		return Result{Expectation: x, Outcome: NotDue, Why: "what it was to follow was never sent"}
	case !wasAsked, isWaiting:
		res.Due = 0
	case r.T0 > 0 && (r.Now >= res.Due || s.HasInjects() && r.Closed != 0 && !r.IsStopped):
		res.Outcome = Missing
	}
	return res
}

// timeLimitForEvent returns the convention's time limit for an event in milliseconds, or 0 if it
// has none.
func timeLimitForEvent(is Event, p hotline.Precedence, terms *hotline.Terms) int64 {
	switch is {
	case Received:
		return terms.NonDelivery.At(p)
	case Acknowledged:
		return terms.Acknowledge.At(p)
	case Replied:
		return terms.Reply.At(p)
	}
	return 0
}

// judgeExpectation judges one expectation of a statement that is in the ledger. Its tender is
// timed from begun.
func (r *Record) judgeExpectation(x Expectation, st *Statement, begun hotline.Time, terms *hotline.Terms) Result {
	res := Result{Expectation: x, Statement: st.ID}
	if x.Precedence != 0 && st.Precedence != x.Precedence {
		res.Outcome, res.Why = Missing, "it is "+st.Precedence.String()+", not "+x.Precedence.String()
		return res
	}
	from := st.Received[x.From]
	switch x.Is {
	case Tendered:
		from, res.At, res.By = begun, st.At, st.By
	case Received:
		from, res.At = st.At, from
	case Acknowledged:
		res.At, res.By = r.finalAnswer(st, x.From, hotline.KindAcknowledgement)
	case Replied:
		res.At, res.By = r.finalAnswer(st, x.From, hotline.KindReply)
	case Escalated:
		res.At, _ = r.finalAnswer(st, x.From, hotline.KindEscalation)
	}
	within := int64(x.Within)
	if within == 0 {
		within = timeLimitForEvent(x.Is, st.Precedence, terms)
	}
	if within == 0 {
		res.Outcome, res.Why = Missing, "the terms know no time for it, and the script gives none"
		return res
	}
	if from == 0 {
		// A party cannot be late in answering a statement that it never received. The failed
		// delivery is judged separately.
		from = st.At
		within += terms.NonDelivery.At(st.Precedence)
		res.Why = "no receipt"
	}
	res.Since, res.Due = from, from+hotline.Time(within)
	switch {
	case res.At == 0 && r.Now < res.Due:
		res.Outcome = Open
	case res.At == 0:
		res.Outcome = Missing
	case res.At >= res.Due:
		res.Outcome, res.LateBy = Late, int64(res.At-res.Due)
	default:
		res.Outcome = Met
	}
	return res
}

// finalAnswer returns the time of a party's first final answer of a kind, in that party's ledger,
// and who has signed it. The time is 0 without an answer.
func (r *Record) finalAnswer(st *Statement, from hotline.Party, kind hotline.Kind) (at hotline.Time, by string) {
	for i := range r.Statements {
		a := &r.Statements[i]
		if a.Kind == kind && a.From == from && !a.Interim && a.Re != nil && *a.Re == st.ID {
			return a.At, a.By
		}
	}
	return 0, ""
}

// deliveryTimelines returns the delivery timeline of each statement to each addressee, as far as
// this ledger shows it. Acknowledgements are not listed separately.
func deliveryTimelines(r *Record) []Way {
	list := []Way{}
	for i := range r.Statements {
		st := &r.Statements[i]
		for _, to := range st.To {
			if r.Party != st.From && r.Party != to || st.Kind == hotline.KindAcknowledgement {
				continue
			}
			acknowledged, _ := r.finalAnswer(st, to, hotline.KindAcknowledgement)
			list = append(list, Way{Step: st.Step, ID: st.ID, Kind: st.Kind, Precedence: st.Precedence,
				From: st.From, To: to, Tendered: st.At,
				Received: st.Received[to], Acknowledged: acknowledged})
		}
	}
	slices.SortStableFunc(list, func(a, b Way) int { return cmp.Compare(a.Tendered, b.Tendered) })
	return list
}

// End returns the time at which the exercise is over: the latest deadline of any expectation, plus
// the grace period.
func (s *Script) End(v *Evaluation) hotline.Time {
	end := v.T0
	for i := range v.Results {
		end = max(end, v.Results[i].Due)
	}
	return end + hotline.Time(s.Grace)
}
