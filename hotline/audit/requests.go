package audit

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/spill"
	"example.org/hotline/hotline/casefile"
)

// RequestState is one request of an inquiry to one party, with what the two parties claim about it
// (SPEC §6.17 rule 6).
type RequestState struct {
	Case         hotline.ID
	CaseKey      string // the case as PARTY/ID
	Asker, Asked hotline.Party
	Status       hotline.Status
	Issued       hotline.Time // Issued is when the inquiry was issued.
	Answered     hotline.Time // when the reply that counts was logged, or 0
	Request      hotline.Request
	// Result is the outcome that the asked party stated, or 0 if the exports show none.
	Result hotline.Result
	// Counts is the outcome by which the asked party is judged. It differs from Result only for the
	// current request to stop, for which an answer to an earlier request in the same attack may
	// count: see Word.Reply.
	Counts hotline.Result
	// Rejected is a reply that the asker's system did not accept.
	Rejected RejectedReply
	// Ground is why it declined, or 0 if that is sealed.
	Ground uint8
	// Confirms is the asker's newest confirmation, or 0. No act of the asked party ends it. A
	// disclosed phrase that the traffic continues counts as one.
	Confirms hotline.Confirmation
	// EndOutdated is set if that is the end, and the asker has since asked to stop the traffic, or
	// said that it continues.
	EndOutdated bool
	// Continues is set if that says that the traffic continues, and the asker has not ended it
	// since.
	Continues bool
	// DoneBefore is set if the asked party had called a request to stop done before that
	// confirmation, even if it has retracted that reply since. It is not set after a relapse.
	DoneBefore bool
	// Lapsed is set if it has no outcome, and passes on a request to stop that its victim has
	// retracted.
	Lapsed bool
	// DoneRetracted is set if a retracted reply called the request done.
	DoneRetracted bool
	// RefusalRetracted is set if a retracted reply refused the request.
	RefusalRetracted bool
	Withdrawn        bool          // the inquiry was retracted, and the request has no outcome
	Received         bool          // the exports show that the asked party got the inquiry
	LedOn            bool          // see casefile.Request.LedOn
	Speaker          hotline.Party // who has said Confirms; see Attack
	// First is the first version of Inquiry, which differs after a correction. Origin is that of
	// the inquiry which the asker passes on with this one, or zero.
	Inquiry, First, Origin hotline.ID
}

// RequestStates yields each request that the exports show, once, however many logs hold it, and
// however often it was corrected.
func (r *Report) RequestStates() iter.Seq2[RequestState, error] {
	return selected(r.selection, withOrigins(r, requestsOfCase),
		func(s *RequestState) (hotline.Time, string) { return s.Issued, s.CaseKey })
}

func requestsOfCase(rows caseRows, o origins) (list []RequestState) {
	if !slices.ContainsFunc(rows, func(x *caseRow) bool { return x.Kind == hotline.KindInquiry }) {
		return nil
	}
	f, received := o.withVictimsWords(rows).accepted(), rows.copiesWhere(func(x *caseRow) bool { return x.Received })
	for _, q := range f.Requests() {
		if f.Current(q.Statement) != q.Statement {
			continue
		}
		for _, request := range askedIn(q) {
			list = append(list, rows.stateOf(f, q, request, received, o))
		}
	}
	return list
}

// askedIn returns all that the versions of an inquiry request.
func askedIn(q *casefile.Request) (list []hotline.Request) {
	for _, v := range q.Versions() {
		list = append(list, v.Requests...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func (rows caseRows) stateOf(f *casefile.File, q *casefile.Request, request hotline.Request,
	received map[addressed]bool, o origins) RequestState {
	versions, attack := q.Versions(), q.Attack()
	word := readWord(attack)
	s := RequestState{Case: f.ID.ID, CaseKey: rows[0].Case, Asker: q.From, Asked: q.Asked, Status: q.Status,
		Issued: versions[0].Issued, Request: request, Confirms: q.Traffic, Continues: q.NotEnded(),
		Speaker: o.speaker(f, q.From, q.Confirmation), Inquiry: q.ID, First: versions[0].ID, Origin: f.Origin(q.From)}
	if x := o[addressed{s.Origin, q.From}]; x != nil {
		s.Origin = cmp.Or(x.first, s.Origin)
	}
	for _, v := range versions {
		s.addAnswers(f, v)
		s.Received = s.Received || received[addressed{v.ID, v.Asked}] || len(v.Answers) > 0
	}
	s.Withdrawn = q.Withdrawn() && s.Result == 0
	s.Counts, s.Rejected = s.Result, rows.rejectedReply(q, request)
	if attack.Stop == q && request == hotline.RequestStop {
		s.Counts = resultOf[word.Reply]
	}
	if attack.Stop == q && word.Disclosed { // even if a newer inquiry asks for something else
		s.Confirms, s.Continues = word.Says, true
	}
	if first, _ := o.beginning(rows.passesOn()); first != nil && attack.PassedOn && request == hotline.RequestStop {
		ownComplaint := s.Continues && s.Speaker == s.Asker
		s.Lapsed = s.Result == 0 && !first.request.Stands && !ownComplaint
	}
	if s.Confirms == hotline.TrafficEnded {
		s.EndOutdated = word.Says != hotline.TrafficEnded
	}
	if s.Confirms == hotline.TrafficContinues && word.LastClaim == casefile.ChangeRelapse {
		s.DoneBefore = false
	}
	return s
}

// addAnswers takes in the answers to the next version of the inquiry.
func (s *RequestState) addAnswers(f *casefile.File, q *casefile.Request) {
	if result, _ := q.Result(s.Request); result != 0 {
		s.Result, s.Ground = result, q.Details(hotline.ResultRefused).Ground
	}
	if q.Answer != nil {
		s.Answered = q.Answer.Time
	}
	s.LedOn = s.LedOn || q.LedOn(s.Request)
	s.RefusalRetracted = s.RefusalRetracted || slices.ContainsFunc(q.Stating(s.Request, hotline.ResultRefused), f.Retracted)
	s.DoneRetracted = s.DoneRetracted || slices.ContainsFunc(q.Stating(s.Request, hotline.ResultDone), f.Retracted)
	s.DoneBefore = s.DoneBefore || s.Request == hotline.RequestStop && slices.ContainsFunc(q.Attack().Changes,
		func(c casefile.Change) bool { return c.Kind == casefile.ChangeContradiction && c.Denies.Re == q.ID })
}

// Trails calls visit with each selected request, and those by which the asked party passed it on.
// They are in cases of their own, and count whatever is selected.
func (r *Report) Trails(visit func(s *RequestState, further []*RequestState)) error {
	type row struct {
		Key     string
		Further bool
		State   RequestState
	}
	rows := spill.NewSorter(r.streams.Dir, "trails", func(a, b *row) int { return strings.Compare(a.Key, b.Key) })
	for s, err := range withOrigins(r, requestsOfCase) {
		if err == nil && !s.Origin.IsZero() && !s.Withdrawn {
			err = rows.Add(&row{fmt.Sprint(s.Origin, s.Asker, s.Request, s.Status), true, s})
		}
		if err != nil {
			return err
		}
	}
	for s, err := range r.RequestStates() {
		if err := cmp.Or(err, rows.Add(&row{fmt.Sprint(s.First, s.Asked, s.Request, s.Status), false, s})); err != nil {
			return err
		}
	}
	for same, err := range rows.EqualRuns() {
		if err != nil {
			return err
		}
		var further []*RequestState
		for _, x := range same { // in the order in which they were added
			if x.Further {
				further = append(further, &x.State)
			} else {
				visit(&x.State, further)
			}
		}
	}
	return nil
}

// requestTitleSuffix returns the requests, outcomes, confirmation or reason in a header as a
// suffix for the statement's title, or "".
func requestTitleSuffix(h *hotline.Header) string {
	var words []string
	for _, r := range h.Requests {
		words = append(words, r.String())
	}
	for _, o := range h.Outcomes {
		words = append(words, fmt.Sprintf("%s=%s", o.Request, o.Result))
	}
	switch {
	case len(h.Requests) > 0:
		return " [requests: " + strings.Join(words, ", ") + "]"
	case len(h.Outcomes) > 0:
		return " [the sender claims: " + strings.Join(words, ", ") + "]"
	case h.Confirms != 0:
		return " [the sender claims: traffic " + h.Confirms.String() + "]"
	case h.Kind == hotline.KindExplanation:
		return fmt.Sprintf(" [reason for the late duty %s: %s; it stays overdue]", h.Duty, h.Reason)
	case h.Reason != "" && h.Kind.Rules().OpensAck:
		return ", " + string(h.Reason)
	}
	return ""
}
