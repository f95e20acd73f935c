package judge

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/export"
)

// RequestState is one request of an inquiry to one party, with what the two parties claim about it
// (SPEC §6.17 rule 6).
type RequestState struct {
	Case         hotline.ID
	CaseKey      string // the case as PARTY/ID
	Asker, Asked hotline.Party
	Status       hotline.Status
	Issued       hotline.Time // Issued is when the inquiry was issued.
	Request      hotline.Request
	// Result is the outcome that the asked party stated, or 0 if the exports show none.
	Result hotline.Result
	// Confirms is the asker's newest confirmation, or 0. No act of the asked party ends it.
	Confirms hotline.Confirmation
	// DoneBefore is set if the asked party had called the request done before that confirmation,
	// even if it has retracted that reply since.
	DoneBefore bool
	// RefusalRetracted is set if a retracted reply refused the request.
	RefusalRetracted bool
	// First marks one request of each inquiry: that to stop the traffic, if it has one.
	First     bool
	Withdrawn bool // the inquiry was retracted, and the request has no outcome
	Received  bool // the exports show that the asked party got the inquiry
}

// requestRow is one logged statement about requests, from one party to one other: an inquiry that
// makes them, a reply with their outcomes, a confirmation, or a retraction.
type requestRow struct {
	Case, ID, Re hotline.ID
	CaseKey      string
	Kind         hotline.Kind
	From, To     hotline.Party
	Status       hotline.Status
	Issued       hotline.Time
	// Codes is indexed by request code, from 1. In a reply it holds each request's result; in an
	// inquiry, 1 marks a request that was made.
	Codes    [hotline.RequestInformOwner + 1]byte
	Final    bool
	Confirms hotline.Confirmation
	Rejected bool
	Received bool // the addressee logged the statement, or signed a receipt
}

func compareRequestRowsByCase(a, b *requestRow) int { return bytes.Compare(a.Case[:], b.Case[:]) }

// collectRequestStatement records the statement in a verified entry if it makes, answers, confirms
// or retracts requests. It skips pairs of parties whose replies this export may hide, because their
// requests would seem unanswered.
func (j *logAudit) collectRequestStatement(it *decodedLeaf) error {
	st, head := it.preverified.st, &j.export.Head
	if _, isReceipt := it.content.(*hotline.Receipted); isReceipt {
		st = it.preverified.own
	}
	if st == nil || st.InCase() == nil || j.report.claims == nil {
		return nil
	}
	h := &st.Header
	if len(h.Requests) == 0 && len(h.Outcomes) == 0 && h.Confirms == 0 && h.Kind != hotline.KindRetract {
		return nil
	}
	row := requestRow{Case: st.InCase().ID, ID: st.ID, Kind: h.Kind, From: h.From, Status: h.Status, Issued: h.Issued,
		Final: h.Disposition.Concludes(), Confirms: h.Confirms, CaseKey: export.CaseKey(st.InCase())}
	receiver := head.Party
	switch c := it.content.(type) {
	case *hotline.Sent:
		receiver = ""
	case *hotline.Brought:
	case *hotline.Receipted:
		receiver = it.preverified.proof.Party
	case *hotline.Received:
		// A party that has lost the inquiry with its log rejects the confirmation, which still is
		// the asker's word.
		row.Rejected = c.Code != "" && (h.Confirms == 0 || c.Code != hotline.CodeReference && c.Code != hotline.CodeNotOwed)
	default:
		return nil
	}
	if h.Re != nil {
		row.Re = *h.Re
	}
	for _, r := range h.Requests {
		row.Codes[r] = 1
	}
	for _, o := range h.Outcomes {
		row.Codes[o.Request] = byte(o.Result)
	}
	for _, row.To = range h.To {
		pair := []hotline.Party{row.From, row.To}
		if !slices.Contains(pair, head.Party) || head.With != "" && !slices.Contains(pair, head.With) {
			continue
		}
		row.Received = row.To == receiver
		if err := j.report.claims.Add(&row); err != nil {
			return err
		}
	}
	return nil
}

// RequestStates yields each request that the exports show, once, however many logs hold it.
func (r *Report) RequestStates() iter.Seq2[RequestState, error] {
	return func(yield func(RequestState, error) bool) {
		for rows, err := range r.claims.EqualRuns() {
			if err != nil {
				yield(RequestState{}, err)
				return
			}
			for _, s := range requestsOfCase(rows) {
				if r.selection.Covers(s.Issued, s.CaseKey) && !yield(s, nil) {
					return
				}
			}
		}
	}
}

// requestRowKey identifies a statement from one party to another.
type requestRowKey struct {
	id       hotline.ID
	from, to hotline.Party
}

// requestsOfCase returns the requests among the rows of one case.
func requestsOfCase(rows []*requestRow) (list []RequestState) {
	rejected, retracted := map[requestRowKey]bool{}, map[requestRowKey]bool{}
	received := map[requestRowKey]bool{}
	for _, x := range rows {
		key := requestRowKey{x.ID, x.From, x.To}
		rejected[key], received[key] = rejected[key] || x.Rejected, received[key] || x.Received
		x.Received = false // so that the rows of all logs are equal
	}
	rows = slices.DeleteFunc(rows, func(x *requestRow) bool { return rejected[requestRowKey{x.ID, x.From, x.To}] })
	slices.SortFunc(rows, func(a, b *requestRow) int {
		return cmp.Or(cmp.Compare(a.Issued, b.Issued), bytes.Compare(a.ID[:], b.ID[:]), cmp.Compare(a.To, b.To))
	})
	rows = slices.CompactFunc(rows, func(a, b *requestRow) bool { return *a == *b })
	for _, x := range rows {
		if x.Kind == hotline.KindRetract {
			retracted[requestRowKey{x.Re, x.From, x.To}] = true
		}
	}
	// answers groups the rows by the inquiry that they refer to.
	answers := map[requestRowKey][]*requestRow{}
	for _, x := range rows {
		key := requestRowKey{x.Re, x.From, x.To}
		if x.Kind == hotline.KindReply {
			key.from, key.to = x.To, x.From
		}
		answers[key] = append(answers[key], x)
	}
	for _, x := range rows {
		for request, asked := range x.Codes {
			if x.Kind != hotline.KindInquiry || asked == 0 {
				continue
			}
			key := requestRowKey{x.ID, x.From, x.To}
			s := RequestState{Case: x.Case, Asker: x.From, Asked: x.To, Status: x.Status, Issued: x.Issued,
				Request: hotline.Request(request), CaseKey: x.CaseKey, Received: received[key],
				First: slices.Index(x.Codes[:], 1) == request}
			s.applyRepliesAndConfirmations(answers[key], retracted)
			s.Withdrawn = retracted[key] && s.Result == 0
			list = append(list, s)
		}
	}
	return list
}

// applyRepliesAndConfirmations applies the replies and confirmations of an inquiry, oldest first.
func (s *RequestState) applyRepliesAndConfirmations(rows []*requestRow, retracted map[requestRowKey]bool) {
	final, calledDone := false, false
	for _, x := range rows {
		result, counts := hotline.Result(x.Codes[s.Request]), !retracted[requestRowKey{x.ID, x.From, x.To}]
		switch {
		case x.Confirms != 0 && counts:
			s.Confirms, s.DoneBefore = x.Confirms, calledDone
		case x.Kind == hotline.KindReply:
			s.Received, calledDone = true, calledDone || result == hotline.ResultDone
			s.RefusalRetracted = s.RefusalRetracted || !counts && result == hotline.ResultRefused
			if counts && !final {
				s.Result, final = cmp.Or(result, s.Result), x.Final
			}
		}
	}
}

// SaidToBeStopped reports whether the asked party says that it has stopped the traffic, while the
// asker's last word is that it continues. DoneBefore tells whether the two contradict each other.
func (s *RequestState) SaidToBeStopped() bool {
	return s.Request == hotline.RequestStop && s.Result == hotline.ResultDone && s.Confirms == hotline.TrafficContinues
}

// requestTitleSuffix returns the requests, outcomes or confirmation in a header as a bracketed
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
	}
	return ""
}
