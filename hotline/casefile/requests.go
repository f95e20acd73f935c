package casefile

import (
	"slices"

	"example.org/hotline/hotline"
)

// Request is an inquiry, a call for consultations or a request for assistance, with what one of its
// addressees has answered (CORE §6.17 and SPEC §6.17). All of it is the parties' own claims.
type Request struct {
	*Statement
	Asked hotline.Party
	// Answers holds all answers in the order of signing, retracted ones too.
	Answers []*Statement
	// Answer is the last answer that stands, or else the newest interim one, or nil.
	Answer *Statement
	// Confirmation is the asker's newest word on the traffic that stands, or nil. It may be a
	// phrase, or fresh traffic. Traffic is what it says.
	Confirmation *Statement
	Traffic      hotline.Confirmation
	// Delivered is set if a statement that stands says that the assistance was delivered.
	Delivered bool

	file     *File
	answered int                  // position of the answer that stands and was logged last
	onRecord hotline.Confirmation // like Traffic, but from headers alone
}

// answerDuties gives the duty to answer each kind of request.
var answerDuties = map[hotline.Kind]hotline.Duty{hotline.KindInquiry: hotline.DutyReply,
	hotline.KindConsult: hotline.DutyConsult, hotline.KindAssistanceRequest: hotline.DutyAssist}

func (f *File) indexRequests() {
	for _, x := range f.Statements {
		if answerDuties[x.Kind] == 0 {
			continue
		}
		about := slices.SortedStableFunc(slices.Values(f.about[x.ID]), inIssuedOrder)
		for _, asked := range x.To {
			q := &Request{Statement: x, Asked: asked, file: f}
			for _, y := range about {
				q.add(y)
			}
			f.requests, f.requestsOf[x.ID] = append(f.requests, q), append(f.requestsOf[x.ID], q)
		}
	}
}

func (q *Request) add(x *Statement) {
	switch stands := !q.file.Retracted(x); {
	case x.Kind == answerDuties[q.Kind].FulfilledBy() && x.From == q.Asked && slices.Contains(x.To, q.From):
		if q.Answers = append(q.Answers, x); stands && !q.Concluded() {
			q.Answer, q.answered = x, max(q.answered, x.at)
		}
	case x.Confirms != 0 && stands && x.From == q.From && slices.Contains(x.To, q.Asked):
		q.Confirmation, q.Traffic = x, x.Confirms
		q.onRecord = x.Confirms
	case x.Kind == hotline.KindAssistanceDelivered && stands && x.From == q.Asked && slices.Contains(x.To, q.From):
		q.Delivered = true
	}
}

// Requests returns each request of the case once for each addressee, retracted ones too.
func (f *File) Requests() []*Request { return f.requests }

// RequestsOf returns the requests of one statement that a party has made or received.
func (f *File) RequestsOf(id hotline.ID, p hotline.Party) []*Request {
	return slices.DeleteFunc(slices.Clone(f.requestsOf[id]), func(q *Request) bool { return q.From != p && q.Asked != p })
}

// request returns what one addressee has answered to x, or nil if x is no request to it.
func (f *File) request(x *Statement, asked hotline.Party) *Request {
	if x == nil || f.requestsOf[x.ID] == nil || !slices.Contains(x.To, asked) {
		return nil
	}
	return f.requestsOf[x.ID][slices.Index(x.To, asked)]
}

// Attack returns the state between the asker and the asked party.
func (q *Request) Attack() *Attack { return q.file.Between(q.From, q.Asked) }

// Duty returns the duty of the asked party to answer.
func (q *Request) Duty() hotline.Duty { return answerDuties[q.Kind] }

// Withdrawn reports whether the asker has retracted the request.
func (q *Request) Withdrawn() bool { return q.file.Retracted(q.Statement) }

// Concluded reports whether a last answer stands.
func (q *Request) Concluded() bool { return q.Answer != nil && q.Answer.isLast() }

// Result returns the outcome that counts for one thing asked, and the reply that states it, or
// zero.
func (q *Request) Result(r hotline.Request) (hotline.Result, *Statement) {
	for _, x := range slices.Backward(q.Answers[:slices.Index(q.Answers, q.Answer)+1]) {
		for _, o := range x.Outcomes {
			if o.Request == r && !q.file.Retracted(x) {
				return o.Result, x
			}
		}
	}
	return 0, nil
}

// StandingAnswers returns the answers that are not retracted, in the order of signing.
func (q *Request) StandingAnswers() []*Statement {
	return slices.DeleteFunc(slices.Clone(q.Answers), q.file.Retracted)
}

// Stating returns the replies that give one thing asked a result, retracted ones too.
func (q *Request) Stating(r hotline.Request, result hotline.Result) []*Statement {
	return slices.DeleteFunc(slices.Clone(q.Answers), func(x *Statement) bool {
		return !slices.Contains(x.Outcomes, hotline.Outcome{Request: r, Result: result})
	})
}

// LedOn reports whether a reply that stands says that the trail leads on, whatever followed it.
func (q *Request) LedOn(r hotline.Request) bool {
	return slices.ContainsFunc(q.Stating(r, hotline.ResultLeadsOn), q.file.Stands)
}

// Versions returns the requests that corrections have made into one with q, in the order of
// signing. The last has replaced the others.
func (q *Request) Versions() (list []*Request) {
	current := q.file.Current(q.Statement)
	if !q.file.correcting[current] {
		return []*Request{q}
	}
	for _, x := range q.file.requests {
		if x.Asked == q.Asked && q.file.Current(x.Statement) == current {
			list = append(list, x)
		}
	}
	slices.SortFunc(list, func(a, b *Request) int { return inIssuedOrder(a.Statement, b.Statement) })
	return list
}

func (q *Request) answersToAllVersions() (list []*Statement) {
	for _, version := range q.Versions() {
		list = append(list, version.Answers...)
	}
	return list
}

// Details returns what the newest reply whose result counts says beside it, such as where the trail
// leads. It is empty if there is no such reply, or its body is not known.
func (q *Request) Details(result hotline.Result) hotline.Reply {
	var reply *Statement
	for _, r := range q.Requests {
		if got, x := q.Result(r); got == result {
			reply = newer(reply, x)
		}
	}
	if reply == nil {
		return hotline.Reply{}
	}
	return hotline.AsReply(reply.Body)
}

// NotEnded reports whether the asker has said that the traffic of this request continues, and its
// last word to the asked party in the case is still that traffic continues.
func (q *Request) NotEnded() bool {
	return q.Traffic == hotline.TrafficContinues && !q.Withdrawn() && q.Attack().Says == hotline.TrafficContinues
}
