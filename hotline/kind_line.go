package hotline

import "slices"

// This file defines the kinds that a group signs without an officer: notices about deliveries and
// about the line.

// KindEscalation tells the sender that the receiver missed its own deadline to acknowledge, and
// names the rung of the receiver's ladder that was reached (CORE §4.9).
var KindEscalation = registerKind(Rules{
	Kind: 9, Name: "escalation", Class: ByGroup,
	Delivered: true, Undeliver: true, Rejects: true,
	Case: May, Re: Must, Cause: Must, Seats: May,
	Body: newBody[Escalation],
})

// Escalation is the body of an escalation: the missed deadline, and the office on the ladder that
// is now being paged.
type Escalation struct {
	Due    Time   `cbor:"1,keyasint" json:"due"`
	Office string `cbor:"2,keyasint" json:"office"`
}

// Validate checks the time and the office.
func (e *Escalation) Validate() error {
	if e.Due <= 0 {
		return Refuse(CodeMalformed, "due time must be positive")
	}
	if e.Office == "" {
		return Refuse(CodeMalformed, "the escalation names no office")
	}
	return checkText("office", e.Office, MaxRoleName)
}

// KindNonDelivery is the sender's signed claim that no receipt came in time (SPEC §4.10). It cannot
// be delivered, so it stays in the party's own ledger. The node asks the operator to use the other
// channel.
var KindNonDelivery = registerKind(Rules{
	Kind: 10, Name: "non-delivery", Class: ByGroup,
	Case: May, Re: Must, Cause: Must, Reason: Must,
	Body: newBody[NonDelivery],
})

// NonDelivery is the body of a notice that an addressee sent no receipt in time.
type NonDelivery struct {
	To  Party `cbor:"1,keyasint" json:"to"`
	Due Time  `cbor:"2,keyasint" json:"due"`
}

// Validate checks the addressee and the time.
func (n *NonDelivery) Validate() error {
	if !n.To.Valid() || n.Due <= 0 {
		return Refuse(CodeMalformed, "a non-delivery needs a party and a positive due time")
	}
	return nil
}

// KindReject refuses a verified statement with a stable code (CORE §4.13). A reject itself is never
// rejected.
var KindReject = registerKind(Rules{
	Kind: 13, Name: "reject", Class: ByGroup,
	Delivered: true, Undeliver: true, Case: May, Re: Must, Cause: Must, Reason: Must,
	Body: newBody[Reject],
})

// Reject is the body of a reject. It names the sequence number that the rejected statement used up.
type Reject struct {
	Sequence uint64 `cbor:"1,keyasint" json:"sequence"`
	Text     string `cbor:"2,keyasint,omitempty" json:"text,omitempty"`
}

// Validate checks the sequence number and the text.
func (r *Reject) Validate() error {
	if r.Sequence == 0 {
		return Refuse(CodeMalformed, "sequence begins at 1")
	}
	return checkText("text", r.Text, 500)
}

// KindUnreadable reports that the sealed body of an accepted statement does not open, or breaks a
// rule of its kind (CORE §4.14).
var KindUnreadable = registerKind(Rules{
	Kind: 14, Name: "unreadable", Class: ByGroup,
	Delivered: true, Undeliver: true, Case: May, Re: Must, Cause: Must, Reason: Must,
	Body: newBody[Service],
})

// KindService informs the other side's technicians about the line itself: maintenance, degradation
// (CORE §4.15).
var KindService = registerKind(Rules{
	Kind: 15, Name: "service", Class: ByGroup,
	Delivered: true, Undeliver: true, Rejects: true, Reason: May, Re: May,
	Body: newBody[Service],
})

// Service is the body of a short notice that the group signs without an officer.
type Service struct {
	Text string `cbor:"1,keyasint,omitempty" json:"text,omitempty"`
}

// Validate checks the text.
func (s *Service) Validate() error { return checkText("text", s.Text, 2000) }

// KindLineTest tests a quiet line from signature to receipt (CORE §4.11). The two parties test in
// turns.
var KindLineTest = registerKind(Rules{
	Kind: 11, Name: "line-test", Class: ByGroup,
	Delivered: true, Undeliver: true, Rejects: true, Cause: Must,
	Body: newBody[LineTest],
})

// KindLineReply answers a line test, and so tests the return path (CORE §4.12).
var KindLineReply = registerKind(Rules{
	Kind: 12, Name: "line-reply", Class: ByGroup,
	Delivered: true, Undeliver: true, Rejects: true, Re: Must, Cause: Must,
	Body: newBody[LineTest],
})

// KindWatchTest asks the officer on watch to acknowledge by name, because a line test proves
// nothing about people (CORE §4.35).
var KindWatchTest = registerKind(Rules{
	Kind: 35, Name: "watch-test", Class: ByGroup,
	Delivered: true, OpensAck: true, Undeliver: true, Rejects: true, Cause: Must,
	TestOnly: true,
	Check: func(h *Header) error {
		if h.Precedence != Immediate {
			return Refuse(CodeHeader, "a watch-test is IMMEDIATE, not %s", h.Precedence)
		}
		return nil
	},
	Body: newBody[LineTest],
})

// LineTest is the body of a line test or its reply: the test's serial number between the two
// parties, and the node that made the statement.
type LineTest struct {
	Serial uint64 `cbor:"1,keyasint" json:"serial"`
	Node   string `cbor:"2,keyasint" json:"node"`
}

// Validate checks the number and the node's name.
func (l *LineTest) Validate() error {
	if l.Serial == 0 || !isValidRoleName(l.Node) {
		return Refuse(CodeMalformed, "a line test needs a serial from 1 and a node's name")
	}
	return nil
}

// KindPassedOn tells the sender of an envelope that this party relayed it (SPEC §4.39).
var KindPassedOn = registerKind(Rules{
	Kind: 39, Name: "passed-on", Class: ByGroup, Suite: Suite2,
	Delivered: true, Rejects: true,
	Body: newBody[PassedOn],
	CheckBody: func(h *Header, b Body) error {
		if to := b.(*PassedOn).To; to == h.From || slices.Contains(h.To, to) {
			return Refuse(CodeMalformed, "an envelope to %s passes through a third party", to)
		}
		return nil
	},
})

// PassedOn is a party's claim that it relayed an envelope between two other parties.
type PassedOn struct {
	// To is the party to which the envelope was relayed.
	To Party `cbor:"1,keyasint" json:"to"`
	// id of the enclosed statement, as the envelope's sender claims it
	Statement ID `cbor:"2,keyasint" json:"statement"`
	Envelope  ID `cbor:"3,keyasint" json:"envelope"` // SHA-256 of the envelope
	// Code is the addressee's answer to the relayed envelope: CodeNoReceipt if it did not answer,
	// and empty if it answered with an envelope.
	Code Code `cbor:"4,keyasint,omitempty" json:"answer,omitempty"`
}

// Validate requires a valid party code in To and, if the relayed envelope was refused, a
// well-formed refusal code.
func (p *PassedOn) Validate() error {
	if !p.To.Valid() || p.Code != "" && !p.Code.isWellFormed() {
		return Refuse(CodeMalformed,
			"a passed-on needs the addressee of the envelope, and a code that is well-formed or absent")
	}
	return nil
}
