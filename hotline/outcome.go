package hotline

import (
	"cmp"
	"slices"
)

// This file defines the actions that an inquiry can request, and their outcomes (CORE §6.17). The
// codes are in the header, so that an auditor can count them without reading bodies. They are
// claims by the parties, not verified facts.

// Request is an action that an inquiry asks for.
type Request uint64

const (
	RequestStop        Request = 1
	RequestPreserve    Request = 2 // asks the addressee to preserve its logs
	RequestTrace       Request = 3
	RequestInformOwner Request = 4
)

// Result is what the asked party says that it did about a request.
type Result uint8

// The results of a request. The Reply adds how long logs are preserved to ResultDone, the next
// country to ResultLeadsOn, and the ground to ResultRefused.
const (
	ResultDone     Result = 1
	ResultNotFound Result = 2
	ResultNotOurs  Result = 3
	ResultLeadsOn  Result = 4 // the trail leads on to another state
	ResultRefused  Result = 5
)

// Confirmation is the asking party's report, after a reply, on whether the traffic has ended.
type Confirmation uint8

const (
	TrafficEnded     Confirmation = 1
	TrafficContinues Confirmation = 2
)

// The names of the request, result and confirmation codes, by number from 1. FactCodes exports
// them.
var (
	requestCodes      = []string{"stop", "preserve-logs", "trace", "inform-owner"}
	resultCodes       = []string{"done", "not-found", "not-our-network", "leads-on", "refused"}
	confirmationCodes = []string{"ended", "continues"}
)

func (r Request) String() string      { return enumName(r, "request(%d)", requestCodes...) }
func (r Result) String() string       { return enumName(r, "result(%d)", resultCodes...) }
func (c Confirmation) String() string { return enumName(c, "confirmation(%d)", confirmationCodes...) }

// Outcome is the result that a reply reports for one requested action.
type Outcome struct {
	_       struct{} `cbor:",toarray"`
	Request Request  `json:"request"`
	Result  Result   `json:"result"`
}

// Answered returns the requests for which the header has an outcome, in order.
func (h *Header) Answered() (list []Request) {
	for _, o := range h.Outcomes {
		list = append(list, o.Request)
	}
	return list
}

func (h *Header) hasOutcomeWithResult(r Result) bool {
	return slices.ContainsFunc(h.Outcomes, func(o Outcome) bool { return o.Result == r })
}

// checkRequestsAndOutcomes checks the range and order of requests, outcomes, the confirmation and
// the duty.
func (h *Header) checkRequestsAndOutcomes() error {
	switch {
	case !areSortedUniqueCodes(h.Requests, len(requestCodes)), !areSortedUniqueCodes(h.Answered(), len(requestCodes)):
		return Refuse(CodeHeader, "requests must be sorted codes of 1 to %d, none twice", len(requestCodes))
	case slices.ContainsFunc(h.Outcomes, func(o Outcome) bool { return o.Result < 1 || o.Result > ResultRefused }):
		return Refuse(CodeHeader, "results must be codes of 1 to %d", ResultRefused)
	case h.Confirms > TrafficContinues:
		return Refuse(CodeHeader, "confirmation %d", h.Confirms)
	case h.Duty != 0 && !h.Duty.Recorded():
		return Refuse(CodeHeader, "duty %d is not owed to another party", h.Duty)
	}
	return nil
}

// checkTrafficEndConfirmation requires a confirmation to name a case, an inquiry and exactly one
// addressee.
func checkTrafficEndConfirmation(h *Header) error {
	if h.Confirms != 0 && (h.Case == nil || h.Re == nil || len(h.To) != 1) {
		return Refuse(CodeHeader, "a confirmation needs the case, the inquiry and one addressee")
	}
	return nil
}

// Reply is the body of a reply whose outcomes need details. A reply without details has the same
// encoding as Words and decodes as *Words, which released programs expect; AsReply reads both.
type Reply struct {
	Language string `cbor:"1,keyasint,omitempty" json:"language,omitempty"`
	Text     string `cbor:"2,keyasint" json:"text"`
	// Preserved is the time until which logs are kept. It is set if RequestPreserve is done.
	Preserved Time `cbor:"3,keyasint,omitempty" json:"preserved,omitempty"`
	// LeadsTo is the country to which the attack was traced, if the result is ResultLeadsOn. It
	// need not be a party.
	LeadsTo Party `cbor:"4,keyasint,omitempty" json:"leads_to,omitempty"`
	// Ground is set with ResultRefused, to a code of FactCodes["ground"].
	Ground uint8 `cbor:"5,keyasint,omitempty" json:"ground,omitempty"`
}

// AsReply returns the body of a reply as a Reply, even if it decoded as *Words. For any other body
// it returns the zero Reply.
func AsReply(replyOrWords Body) Reply {
	switch replyOrWords := replyOrWords.(type) {
	case *Reply:
		return *replyOrWords
	case *Words:
		return Reply{Language: replyOrWords.Language, Text: replyOrWords.Text}
	}
	return Reply{}
}

// Validate checks the reply's text, the time until which logs are preserved, the country code in
// LeadsTo and the ground of a refusal.
func (r *Reply) Validate() error {
	switch {
	case r.Preserved < 0 || r.Preserved > LastTime:
		return Refuse(CodeMalformed, "the time until which logs are preserved must be between 1970 and 9999")
	case r.LeadsTo != "" && !r.LeadsTo.Valid():
		return Refuse(CodeMalformed, "%q is no party code", truncateHitName(string(r.LeadsTo)))
	}
	return cmp.Or(checkCodes(r), (&Words{Language: r.Language, Text: r.Text}).Validate())
}

// checkReplyDetails requires a reply's body to give exactly the details that the outcomes in its
// header need.
func checkReplyDetails(h *Header, b Body) error {
	r := AsReply(b)
	switch {
	case (r.Preserved != 0) != slices.Contains(h.Outcomes, Outcome{Request: RequestPreserve, Result: ResultDone}):
		return Refuse(CodeReference, "give a time until which logs are preserved if they are, and only then")
	case (r.LeadsTo != "") != h.hasOutcomeWithResult(ResultLeadsOn):
		return Refuse(CodeReference, "name a further state if an outcome leads on, and only then")
	case r.LeadsTo == h.From:
		return Refuse(CodeReference, "an outcome cannot lead on to %s itself: name another state", h.From)
	case (r.Ground != 0) != h.hasOutcomeWithResult(ResultRefused):
		return Refuse(CodeReference, "give a ground if a request is refused, and only then")
	}
	return nil
}

// RequestCountRow is one row of a Record: the number of requests with the same action, result and
// confirmation.
type RequestCountRow struct {
	_       struct{} `cbor:",toarray"`
	Request Request  `json:"request"`
	// Result is the result shared by all requests counted in this row, or 0 if they have none.
	Result Result `json:"result,omitempty"`
	// Confirms is what the asking party reported after the reply, TrafficEnded or TrafficContinues,
	// or 0 if it reported nothing.
	Confirms Confirmation `json:"confirms,omitempty"`
	Count    uint64       `json:"count"`
}

// Compare orders rows of request counts by Request, then Result, then Confirms, the order required
// in Record.Requests.
func (r RequestCountRow) Compare(s RequestCountRow) int {
	return cmp.Or(cmp.Compare(r.Request, s.Request), cmp.Compare(r.Result, s.Result),
		cmp.Compare(r.Confirms, s.Confirms))
}

func checkRequestCountRows(rows []RequestCountRow) error {
	for i, r := range rows {
		if r.Request < 1 || r.Request > RequestInformOwner || r.Result > ResultRefused ||
			r.Confirms > TrafficContinues || r.Count < 1 || r.Count > maxCount || i > 0 && rows[i-1].Compare(r) >= 0 {
			return Refuse(CodeMalformed, "row %d of the record's requests is out of range or out of order", i+1)
		}
	}
	return nil
}
