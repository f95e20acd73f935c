package audit

import "example.org/hotline/hotline/audit/judge"

// Log describes one export and the result of its replay.
type Log = judge.Log

// Witness is a party that has cosigned a log.
type Witness = judge.Witness

// OutsideWitness is a server outside the convention that has cosigned a log.
type OutsideWitness = judge.OutsideWitness

// RungCount says how often a rung of an escalation ladder was reached.
type RungCount = judge.RungCount

// Observation is one broken rule or one missed deadline.
type Observation = judge.Observation

// Class is the severity of an observation.
type Class = judge.Class

// Code is the stable name of an observation (SPEC §10.2).
type Code = judge.Code

// CodeInfo gives the class and the section of SPEC for a code.
type CodeInfo = judge.CodeInfo

// Event is one line of the chronology.
type Event = judge.Event

// Passage names a statement that a third party relayed between two others.
type Passage = judge.Passage

// Statement is the progress of one statement towards one addressee.
type Statement = judge.Statement

// Rung is one step of an escalation ladder that was reached.
type Rung = judge.Rung

// LineTest is one test of the line, according to its sender's log.
type LineTest = judge.LineTest

// Verdict is one duty with its deadline and outcome (SPEC §10.6).
type Verdict = judge.Verdict

// Awaited is the waiting party's provisional view of a duty.
type Awaited = judge.Awaited

// Shortening says that an amendment had shortened the term of a duty.
type Shortening = judge.Shortening

// ClockDifference is a period in which the signed times of two parties contradict each other.
type ClockDifference = judge.ClockDifference

// Admission is a statement in which a party itself signed that it missed a deadline.
type Admission = judge.Admission

// Role says whether a log owes a duty, waits for it, or only times it.
type Role = judge.Role

// Outcome is the state of a duty at the end of the log.
type Outcome = judge.Outcome

// View is a duty that the waiting party's log calls overdue and the debtor's log does not.
type View = judge.View

// Flood is a period in which very many statements of one sender awaited acknowledgement.
type Flood = judge.Flood

// Interval is the time span to which signatures of other parties confine an entry (SPEC §7.10).
type Interval = judge.Interval

// Notification is an alert with the time span in which it was provably logged.
type Notification = judge.Notification

// Widths summarizes how tightly other parties' signatures prove the times of alerts.
type Widths = judge.Widths

// Exchange counts the statements from one party to another, according to both logs.
type Exchange = judge.Exchange

// Gap is a statement, tender or receipt that one side shows and the other does not.
type Gap = judge.Gap

// GapWhat is the kind of entry that is missing in a Gap.
type GapWhat = judge.GapWhat

// GapState is the reason why the entry of a Gap is missing.
type GapState = judge.GapState

// The classes: a rule or proof is broken, or a missed deadline was honestly recorded.
const (
	Protocol = judge.Protocol
	Terms    = judge.Terms
)

// The codes of observations; SPEC §10.2 explains each.
const (
	EntryMalformed     = judge.EntryMalformed
	SignatureInvalid   = judge.SignatureInvalid
	TenderInvalid      = judge.TenderInvalid
	ReceiptInvalid     = judge.ReceiptInvalid
	DecisionDiffers    = judge.DecisionDiffers
	DeadlineOmitted    = judge.DeadlineOmitted
	NotShown           = judge.NotShown
	TenderNotInLog     = judge.TenderNotInLog
	ReceiptNotInLog    = judge.ReceiptNotInLog
	HeadNotInLog       = judge.HeadNotInLog
	Fork               = judge.Fork
	SequenceReused     = judge.SequenceReused
	StatementRepeated  = judge.StatementRepeated
	TimeContradiction  = judge.TimeContradiction
	BackDated          = judge.BackDated
	KeyNotInForce      = judge.KeyNotInForce
	OpeningNotInLog    = judge.OpeningNotInLog
	ClosedOtherwise    = judge.ClosedOtherwise
	NotInArchive       = judge.NotInArchive
	AssessOverdue      = judge.AssessOverdue
	AlertOverdue       = judge.AlertOverdue
	RatifyOverdue      = judge.RatifyOverdue
	AcknowledgeOverdue = judge.AcknowledgeOverdue
	SupplementOverdue  = judge.SupplementOverdue
	ProgressOverdue    = judge.ProgressOverdue
	FinalOverdue       = judge.FinalOverdue
	ReplyOverdue       = judge.ReplyOverdue
	ResponseOverdue    = judge.ResponseOverdue
	ConsultOverdue     = judge.ConsultOverdue
)

// Codes lists every observation in the order of SPEC §10.2.
var Codes = judge.Codes

const (
	Owed        = judge.Owed
	Provisional = judge.Provisional
	Clock       = judge.Clock
)

const (
	InTime    = judge.InTime
	DoneLate  = judge.DoneLate
	NotDone   = judge.NotDone
	Running   = judge.Running
	Withdrawn = judge.Withdrawn
	Lifted    = judge.Lifted
	Hidden    = judge.Hidden
	Unjudged  = judge.Unjudged
)

const (
	GapStatement = judge.GapStatement
	GapTender    = judge.GapTender
	GapReceipt   = judge.GapReceipt
)

// The values of GapState. Only LeftOut is a broken rule.
const (
	LeftOut = judge.LeftOut
	NotYet  = judge.NotYet
	Unshown = judge.Unshown
	NoProof = judge.NoProof
)
