package audit

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Class is the severity of an observation. Neither class is a legal determination.
type Class string

// The two classes of observation (SPEC §10.2).
const (
	Protocol Class = "protocol" // a rule or a proof is broken
	Terms    Class = "terms"    // a lapse that was honestly recorded
)

// Code is the stable name of an observation. The set is append-only: a code,
// once published, never changes its meaning (SPEC §10.2).
type Code string

// These are the codes of observations. Codes lists the class and the section of each.
const (
	EntryMalformed    Code = "entry-malformed"
	SignatureInvalid  Code = "signature-invalid"
	TenderInvalid     Code = "tender-invalid"
	ReceiptInvalid    Code = "receipt-invalid"
	DecisionDiffers   Code = "decision-differs"
	DeadlineOmitted   Code = "deadline-omitted"
	NotShown          Code = "entry-not-shown"
	TenderNotInLog    Code = "tender-not-in-log"
	ReceiptNotInLog   Code = "receipt-not-in-log"
	HeadNotInLog      Code = "head-not-in-log"
	Fork              Code = "fork"
	SequenceReused    Code = "sequence-reused"
	StatementRepeated Code = "statement-repeated"
	TimeContradiction Code = "time-contradiction"
	BackDated         Code = "back-dated"
	KeyNotInForce     Code = "key-not-in-force"
	OpeningNotInLog   Code = "opening-not-in-log"
	ClosedOtherwise   Code = "closed-otherwise"
	NotInArchive      Code = "not-in-archive"

	AssessOverdue      Code = "assess-overdue"
	AlertOverdue       Code = "alert-overdue"
	RatifyOverdue      Code = "ratify-overdue"
	AcknowledgeOverdue Code = "acknowledge-overdue"
	SupplementOverdue  Code = "supplement-overdue"
	ProgressOverdue    Code = "progress-overdue"
	FinalOverdue       Code = "final-overdue"
	ReplyOverdue       Code = "reply-overdue"
	ResponseOverdue    Code = "response-overdue"
	ConsultOverdue     Code = "consult-overdue"
)

// CodeInfo is the row of a code in SPEC §10.2.
type CodeInfo struct {
	Code    Code
	Class   Class
	Section string // the section of SPEC that states the rule
}

// Codes lists every observation in the order of SPEC §10.2.
var Codes = []CodeInfo{
	{EntryMalformed, Protocol, "7.2"},
	{SignatureInvalid, Protocol, "3.3"},
	{TenderInvalid, Protocol, "8.2"},
	{ReceiptInvalid, Protocol, "8.3"},
	{DecisionDiffers, Protocol, "7.4"},
	{DeadlineOmitted, Protocol, "6.1"},
	{NotShown, Protocol, "7.6"},
	{TenderNotInLog, Protocol, "8.2"},
	{ReceiptNotInLog, Protocol, "8.3"},
	{HeadNotInLog, Protocol, "7.5"},
	{Fork, Protocol, "7.5"},
	{SequenceReused, Protocol, "6.6"},
	{StatementRepeated, Protocol, "6.6"},
	{TimeContradiction, Protocol, "6.1"},
	{BackDated, Protocol, "3.2"},
	{KeyNotInForce, Protocol, "3.5"},
	{OpeningNotInLog, Protocol, "3.2"},
	{ClosedOtherwise, Protocol, "7.5"},
	{NotInArchive, Protocol, "5.5"},
	{AssessOverdue, Terms, "6.3"},
	{AlertOverdue, Terms, "6.3"},
	{RatifyOverdue, Terms, "6.3"},
	{AcknowledgeOverdue, Terms, "6.3"},
	{SupplementOverdue, Terms, "6.3"},
	{ProgressOverdue, Terms, "6.3"},
	{FinalOverdue, Terms, "6.3"},
	{ReplyOverdue, Terms, "6.3"},
	{ResponseOverdue, Terms, "6.3"},
	{ConsultOverdue, Terms, "6.3"},
}

var codeInfo = func() map[Code]CodeInfo {
	m := map[Code]CodeInfo{}
	for _, c := range Codes {
		m[c.Code] = c
	}
	return m
}()

// Observation is one broken rule or one lapse in the exports.
type Observation struct {
	Class   Class         `json:"class"`
	Code    Code          `json:"code"`
	Section string        `json:"section"` // the section of SPEC that states the rule
	Party   hotline.Party `json:"party"`   // the party that owns the log
	// Other is a second party, set if either it or Party broke the rule and the logs do not show
	// which (SPEC §10.2 rule 10).
	Other  hotline.Party `json:"other,omitempty"`
	Entry  uint64        `json:"entry"`            // index in the log of Party
	Status string        `json:"status,omitempty"` // for a lapse, the status of the duty
	Text   string        `json:"text"`
	// Due and Done are set for a lapse, in Unix milliseconds: the deadline, and when the duty was
	// done. Done is 0 if the log does not show it.
	Due  hotline.Time `json:"due,omitempty"`
	Done hotline.Time `json:"done,omitempty"`
	// Skew is set if a wrong clock can explain the observation: the least error, in milliseconds.
	Skew hotline.Time `json:"skew,omitempty"`
	// Proof is the name of the file, in Options.Proofs, that proves a fork to others.
	Proof string `json:"proof,omitempty"`
	// KeyNamedIn is set if the evidence depends on a root key that other parties named for Party.
	// It is the version of the convention that named the key. The fault may then lie with whoever
	// holds that key, and not with Party (SPEC §10.2 rule 14).
	KeyNamedIn uint64 `json:"key_named_in,omitempty"`

	namedLog       logID // see NamedLogOf
	namedLogForked bool
}

// maxKinds limits the combinations of code and parties whose first observation is listed even after
// MaxObservations is reached.
const maxKinds = 1 << 12

// observationKind groups the findings of an audit that have the same code and concern the same
// parties.
type observationKind struct {
	code         Code
	party, other hotline.Party
}

// observationLimiter chooses the observations to list: a bounded number of each class, and the
// first of each kind in any case (SPEC §10.2 rule 11).
type observationLimiter struct {
	count map[Class]int
	named map[observationKind]bool
}

// allow reports whether the report has room to list an observation, and counts it if so.
func (l *observationLimiter) allow(o *Observation) bool {
	if l.named == nil {
		l.count, l.named = map[Class]int{}, map[observationKind]bool{}
	}
	key := observationKind{o.Code, o.Party, o.Other}
	if first := !l.named[key] && len(l.named) < maxKinds; !first && l.count[o.Class] >= MaxObservations {
		return false
	}
	if len(l.named) < maxKinds {
		l.named[key] = true
	}
	l.count[o.Class]++
	return true
}

// MostImportantObservations returns at most limit observations, in the order of the list. The first
// of each kind has priority, then class protocol.
func MostImportantObservations(list []Observation, limit int) []Observation {
	rank, named := make([]int, len(list)), map[observationKind]bool{}
	for i := range list {
		key := observationKind{list[i].Code, list[i].Party, list[i].Other}
		if list[i].Class != Protocol {
			rank[i]++
		}
		if named[key] {
			rank[i] += 2
		}
		named[key] = true
	}
	var taken []int
	for want := range 4 {
		for i := range list {
			if rank[i] == want && len(taken) < limit {
				taken = append(taken, i)
			}
		}
	}
	slices.Sort(taken)
	out := make([]Observation, len(taken))
	for n, i := range taken {
		out[n] = list[i]
	}
	return out
}

// NewObservation returns an observation about an entry, with a text formatted as by fmt.Sprintf.
func NewObservation(code Code, party hotline.Party, entry uint64, format string, args ...any) Observation {
	info := codeInfo[code]
	return Observation{Class: info.Class, Code: code, Section: info.Section, Party: party, Entry: entry,
		Text: fmt.Sprintf(format, args...)}
}

// codeOfReplayDifference returns the observation code for an entry that differs from what the
// replayed ledger decided.
func codeOfReplayDifference(d *ledger.Difference, verifying error) Code {
	if verifying != nil {
		return codeOfRefusal(verifying)
	}
	if d.Missing == hotline.EntryDue {
		return DeadlineOmitted
	}
	return DecisionDiffers
}

// codeOfRefusal returns the code for a signature or proof that does not verify.
func codeOfRefusal(err error) Code {
	switch hotline.CodeOf(err) {
	case hotline.CodeBadSignature, hotline.CodeUnknownKey, hotline.CodeMissingAuthor:
		return SignatureInvalid
	case hotline.CodeTender:
		return TenderInvalid
	case hotline.CodeReceipt:
		return ReceiptInvalid
	case hotline.CodeMalformed, hotline.CodeTooLarge:
		return EntryMalformed
	}
	return DecisionDiffers
}
