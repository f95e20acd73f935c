package audit

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// Attack is a [casefile.Attack] in the selected period, as it stood when that ended. Silence ends
// none (SPEC §10.8 rule 10).
type Attack struct {
	Word
	Case   string // as PARTY/ID
	Status hotline.Status
	Began  hotline.Time
	// Urgency is the highest precedence of the warnings, requests and complaints that stand, or 0.
	Urgency hotline.Precedence
	// Selected is set if it is of the selected case, and went on at some time in the period.
	Selected bool
	Warned   bool // To sent its first warning that stands in the period
	Reported bool // only a third state's report began it
	PassedOn bool // Victim only passes on another state's request
	// VictimUnseen is set if the exports lack the case in which that state speaks.
	VictimUnseen bool

	// Speaker has given the last word: Victim, or the victim at the beginning of the trail.
	Speaker hotline.Party
	// PassedOnTo holds the states to which To has passed the request on, as far as the exports
	// show.
	PassedOnTo []hotline.Party
	GotReply   bool         // one of those has given the same answer as Reply
	LedOn      hotline.Time // when To said that the trail leads on, or 0
	// PassedBack counts the contradictions of the period whose "done" came from those states.
	// LastPassedBack says the same of LastClaim.
	PassedBack     uint64
	LastPassedBack bool

	// Rejected is an answer to the request to stop that the victim's system did not accept.
	Rejected RejectedReply
	// Unconfirmable is set if that answer is "done", and the victim has lost the case with its log.
	// Only Report.Attacks sets it.
	Unconfirmable bool

	// Dispute is set if the logs cannot tell whether the attack comes from the networks of To.
	Dispute Dispute

	// Opening says whether a warning or a request to stop came first, and OpenedAt when, even if
	// that was before the period. Both are 0 if there is none that was not retracted.
	Opening  Opening
	OpenedAt hotline.Time
	// NoReceipt is set if a warning came first, and none before the request has a receipt.
	NoReceipt bool
	// OpenRequests holds the times in which the request to stop was open, unless it is retracted.
	OpenRequests []Span
	// SeenAfterNotOurs is set if the victim has said that the traffic continues since To last
	// answered "not our network".
	SeenAfterNotOurs bool

	// Before and Request say how the request to stop stood when the period began and ended.
	Before, Request Stand
	// Changes counts those of the period.
	Changes [casefile.ChangeContradiction + 1]uint64
}

// Dispute records that one state has forwarded a request to stop, and the next has denied that the
// traffic comes from its networks. The logs cannot show which of them is right.
type Dispute struct {
	From   hotline.Party `json:"forwarded_by"`
	To     hotline.Party `json:"forwarded_to"`
	Answer string        `json:"answer"` // of To: "not-found" or "not-ours"
}

// Opening says which was logged first in an attack: a warning to the victim, or the victim's
// request to stop.
type Opening uint8

const (
	WarnedFirst Opening = iota + 1
	AskedFirst
)

// Span is the time in [From, Until). Until is hotline.LastTime if it has no end yet.
type Span struct{ From, Until hotline.Time }

// Stand is how a request to stop stands at one time.
type Stand struct {
	Stands bool // it was made, and is not retracted
	// Since is when it was first made, even if the traffic has ended and come back since.
	Since hotline.Time
	// Ended is when the victim confirmed the end, or 0. If the request was passed on, that is the
	// victim at the beginning of the trail.
	Ended hotline.Time
}

// Open reports whether the request waits for its victim to confirm the end.
func (s Stand) Open() bool { return s.Stands && s.Ended == 0 }

// Requested reports whether a request to stop was open at some time in the period.
func (a *Attack) Requested() bool {
	return a.Before.Open() || a.Request.Open() || a.Changes[casefile.ChangeAsked]+a.Changes[casefile.ChangeRelapse] > 0
}

// LeftContinuing reports whether the victim has withdrawn its request after it said that the
// traffic continues, and has neither asked anew nor spoken since.
func (a *Attack) LeftContinuing() bool {
	return a.ContinuesWithdrawn && !a.Request.Open() && (!a.PassedOn || a.Speaker != a.Victim)
}

// LeftDeclined reports whether the victim has withdrawn a request that was declined.
func (a *Attack) LeftDeclined() bool {
	return a.Requested() && !a.Request.Stands && a.Reply == casefile.Declined
}

// Attacks yields the selected attacks.
func (r *Report) Attacks() iter.Seq2[Attack, error] {
	return withOrigins(r, func(rows caseRows, o origins) []Attack {
		list := slices.DeleteFunc(o.attacksIn(rows, r.selection), func(a Attack) bool { return !a.Selected })
		for i := range list {
			a := &list[i]
			a.Unconfirmable = a.Rejected.Result == hotline.ResultDone && r.hasLostCase(rows, a.Victim)
		}
		return list
	})
}

// AllAttacks yields the attacks that began before the selected period ended, selected or not.
func (r *Report) AllAttacks() iter.Seq2[Attack, error] {
	return withOrigins(r, func(rows caseRows, o origins) []Attack { return o.attacksIn(rows, r.selection) })
}

// withOrigins is like fromCases, for readers that follow trails.
func withOrigins[T any](r *Report, read func(caseRows, origins) []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		found, replaced, err := r.findOrigins()
		if err != nil {
			yield(*new(T), err)
			return
		}
		fromCases(r, func(rows caseRows) []T {
			if joined := replaced.join(rows); joined != nil {
				return read(joined, found)
			}
			return nil
		})(yield)
	}
}

// periodFile is a case at both ends of the selected period.
type periodFile struct {
	rows          caseRows // until the period ends
	file, atStart *casefile.File
}

// inPeriod returns nil if the case began after the period.
func (rows caseRows) inPeriod(s Selection) *periodFile {
	if s.Until != 0 {
		rows = rows.before(s.Until)
	}
	if len(rows) == 0 {
		return nil
	}
	p := &periodFile{rows: rows, file: rows.accepted(), atStart: new(casefile.File)}
	if earlier := rows.before(s.From); len(earlier) > 0 {
		p.atStart = earlier.accepted()
	}
	return p
}

func (rows caseRows) before(t hotline.Time) caseRows {
	return rows[:sort.Search(len(rows), func(i int) bool { return rows[i].Time >= t })]
}

// standOf counts an end beside unread messages. Otherwise to disclose those would grant the
// all-clear.
func standOf(a *casefile.Attack) Stand {
	s := Stand{Stands: a.Stop != nil, Since: a.Since}
	if end := a.ConfirmedEnd(); end != nil {
		s.Ended = end.Time
	}
	return s
}

// attacksIn returns all attacks of a case, whatever is selected.
func (o origins) attacksIn(rows caseRows, s Selection) (list []Attack) {
	p := o.withVictimsWords(rows).inPeriod(s)
	if p == nil {
		return nil
	}
	inPeriod := func(x *casefile.Statement) bool { return x != nil && x.Time >= s.From }
	arrived := rows.arrivedAlerts()
	for _, x := range p.file.Attacks() {
		before := p.atStart.Between(x.Victim, x.Other)
		a := Attack{Word: p.word(&x), Case: rows[0].Case, Status: x.Began.Status, Began: x.Began.Time,
			Reported: x.Report != nil, PassedOn: x.PassedOn, Before: standOf(before), Request: standOf(&x),
			Warned: inPeriod(p.file.Alert(x.Other, x.Victim)), Speaker: o.speaker(p.file, x.Victim, x.Word),
			LastPassedBack: o.passedBack(p.file, &x, x.Claim), Urgency: x.Urgency,
			OpenRequests: openRequestsOf(&x), SeenAfterNotOurs: isSeenAfterNotOurs(p.file, &x),
			Rejected: p.rows.rejectedReply(x.Stop, hotline.RequestStop)}
		if x.Trail != nil {
			a.LedOn = x.Trail.Time
		}
		for _, c := range x.Changes {
			if !inPeriod(c.Statement) {
				continue
			}
			a.Changes[c.Kind]++
			if o.passedBack(p.file, &x, c) {
				a.PassedBack++
			}
		}
		onward := o.furtherOf(p.file, &x, cmp.Or(s.Until, hotline.LastTime))
		for _, further := range onward {
			a.PassedOnTo = append(a.PassedOnTo, further.to)
			a.GotReply = a.GotReply || further.answer == a.Reply
		}
		slices.Sort(a.PassedOnTo)
		a.PassedOnTo = slices.Compact(a.PassedOnTo)
		a.Selected = x.GoesOn() || before.GoesOn() || inPeriod(x.Began) || a.Requested()
		if a.PassedOn {
			o.follow(&a, rows.passesOn())
		}
		a.Dispute = disputeOf(&a, onward)
		a.setOpening(p.file, &x, arrived)
		a.Selected = a.Selected && (s.Case == "" || s.Case == a.Case)
		list = append(list, a)
	}
	return list
}

// setOpening sets Opening, OpenedAt and NoReceipt.
func (a *Attack) setOpening(f *casefile.File, of *casefile.Attack, arrived map[addressed]bool) {
	var asked *casefile.Statement
	i := slices.IndexFunc(of.Changes, func(c casefile.Change) bool { return c.Kind == casefile.ChangeAsked })
	if i >= 0 && of.Stop != nil {
		asked = of.Changes[i].Statement
	}
	for _, x := range f.Statements {
		if x == asked {
			if a.Opening == 0 {
				a.Opening, a.OpenedAt = AskedFirst, x.Time
			}
			return
		}
		warns := casefile.IsAlert(x.Kind) && x.From == of.Other && slices.Contains(x.To, of.Victim)
		if !warns || !f.Stands(x) {
			continue
		}
		if a.Opening == 0 {
			a.Opening, a.OpenedAt = WarnedFirst, x.Time
		}
		a.NoReceipt = !arrived[addressed{x.ID, of.Victim}]
		if !a.NoReceipt {
			return
		}
	}
}

// openRequestsOf returns a span from the first request to stop until the victim confirms the end,
// and another each time that the traffic comes back.
func openRequestsOf(a *casefile.Attack) (list []Span) {
	if a.Stop == nil {
		return nil
	}
	for _, c := range a.Changes {
		isOpen := len(list) > 0 && list[len(list)-1].Until == hotline.LastTime
		switch {
		case isOpen && c.Kind == casefile.ChangeEnded:
			list[len(list)-1].Until = c.Statement.Time
		case !isOpen && (c.Kind == casefile.ChangeAsked || c.Kind == casefile.ChangeRelapse):
			list = append(list, Span{c.Statement.Time, hotline.LastTime})
		}
	}
	return list
}

// isSeenAfterNotOurs stays true after the attack has ended. Otherwise a false answer would look
// like a true one as soon as the traffic stops by itself.
func isSeenAfterNotOurs(f *casefile.File, a *casefile.Attack) bool {
	if a.LastAnswer != casefile.NotOurs {
		return false
	}
	notOurs := hotline.Outcome{Request: hotline.RequestStop, Result: hotline.ResultNotOurs}
	for _, x := range slices.Backward(f.Statements) {
		isDenial := x.From == a.Other && slices.Contains(x.To, a.Victim) && slices.Contains(x.Outcomes, notOurs)
		if isDenial && f.Stands(x) {
			return slices.ContainsFunc(a.Changes, func(c casefile.Change) bool {
				return c.Kind.Says() == hotline.TrafficContinues && c.Statement.Time >= x.Time
			})
		}
	}
	return false
}

// disputeOf returns the dispute that arises if one state forwards a request and the next denies the
// traffic. a may be the attack before or after the forwarding. There is no dispute if the asked
// state or a further one declines or says "done", because it has then accepted that the attack
// comes from its networks.
func disputeOf(a *Attack, onward []furtherRequest) Dispute {
	denies := func(answer casefile.Answer) bool { return answer == casefile.NotFound || answer == casefile.NotOurs }
	owns := func(answer casefile.Answer) bool {
		return answer == casefile.Declined || answer == casefile.SaidStopped
	}
	if owns(a.Reply) || slices.ContainsFunc(onward, func(x furtherRequest) bool { return owns(x.answer) }) {
		return Dispute{}
	}
	if i := slices.IndexFunc(onward, func(x furtherRequest) bool { return denies(x.answer) }); i >= 0 {
		return Dispute{a.To, onward[i].to, string(onward[i].answer)}
	}
	if a.PassedOn && denies(a.Reply) {
		return Dispute{a.Victim, a.To, string(a.Reply)}
	}
	return Dispute{}
}
