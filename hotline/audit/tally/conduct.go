package tally

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// Conduct is the conclusion of an audit, party by party: facts with their source, and no score
// (SPEC §10.8). Every output takes it from NewConduct, so they all agree.
type Conduct struct {
	// AllClear is set if the headline gives the all-clear: Faultless, in a period that is not empty.
	AllClear bool `json:"all_clear"`
	// Faultless is set if no finding withholds the all-clear, and Timers and Disputed are 0.
	Faultless bool `json:"-"`

	Parties    []PartyConduct `json:"parties"`
	Amendments []Amendment    `json:"amendments,omitempty"`
	// Timers counts the time limits for delivery, line tests and contact data that ran out.
	Timers uint64 `json:"timers,omitempty"`
	// Disputed counts the duties that only the waiting party calls overdue, against the log of the
	// party that owed them.
	Disputed uint64 `json:"disputed,omitempty"`
	// DisputedCases holds the cases of the first few of those duties, as PARTY/ID.
	DisputedCases     []string `json:"disputed_cases,omitempty"`
	MoreDisputedCases bool     `json:"more_disputed_cases,omitempty"`
	// EmptyPeriod is set if a period is selected, and the exports show no event in it.
	EmptyPeriod bool `json:"empty_period,omitempty"`
	// OneCase is set if all exports are of the same case. AllClear then holds for that case alone.
	OneCase bool `json:"one_case,omitempty"`
	// Exports says what the conclusion rests on, for each party and each observer that gave a log.
	Exports []Reach `json:"exports"`
}

// Reach says how far the exports of one party reach. No audit knows what came after.
type Reach struct {
	Party    hotline.Party `json:"party"`
	Observer bool          `json:"observer,omitempty"`
	Missing  bool          `json:"missing,omitempty"` // the party keeps a log, and none was given
	Partial  bool          `json:"partial,omitempty"` // only pair or case exports were given
	// WithoutRota is set if an export leaves out the rota. Its rungs and pages are not judged.
	WithoutRota bool `json:"without_rota,omitempty"`
	// Uninvolved is set if the conclusion is about one case, in which the party has no part.
	Uninvolved bool `json:"uninvolved,omitempty"`
	// Until is the UTC time of the last entry shown, or only its day in statistics and reviews.
	Until string `json:"until,omitempty"`
	// PartUntil is the same for a pair or case export that ends later than the whole log.
	PartUntil string `json:"part_until,omitempty"`
	// Entries is the size of its newest log, and Proven a larger size that signatures prove.
	Entries uint64 `json:"entries,omitempty"`
	Proven  uint64 `json:"proven,omitempty"`
}

// PartyConduct holds the findings about one party, the most severe first.
type PartyConduct struct {
	Party    hotline.Party `json:"party"`
	Clear    bool          `json:"clear"` // no finding withholds the all-clear
	Findings []Finding     `json:"findings"`
	// LeftIn is the version of the convention since which the party no longer takes part, or 0.
	LeftIn uint64 `json:"left_in,omitempty"`
	// AttackFindings holds further findings about attacks. They stand apart, so that a program
	// which reads Findings gets the same list for the same logs as from earlier releases.
	AttackFindings []Finding `json:"attack_findings,omitempty"`
}

// attackFindings lists the codes of PartyConduct.AttackFindings.
var attackFindings = []FindingCode{ContinuesWithdrawn, EndUnconfirmed, Relapse, UnreadMessages,
	PassedBack, DoneOnTrail}

// AllFindings returns both lists of findings about a party, in the order of a report.
func AllFindings(p *PartyConduct) []Finding {
	all := slices.Concat(p.Findings, p.AttackFindings)
	slices.SortStableFunc(all, func(a, b Finding) int {
		return slices.Index(FindingCodes, a.Code) - slices.Index(FindingCodes, b.Code)
	})
	return all
}

// Finding is one sort of fact about a party, and how often it occurs.
type Finding struct {
	Code FindingCode `json:"code"`
	// Withholds is set if the finding withholds the all-clear. That need not be the party's fault.
	Withholds  bool   `json:"withholds,omitempty"`
	Status     string `json:"status,omitempty"`
	Duty       string `json:"duty,omitempty"`
	Precedence string `json:"precedence,omitempty"`
	// Before is the precedence of the detection or assessment, if a warning was less urgent.
	Before string `json:"before,omitempty"`
	Source Source `json:"source,omitempty"` // of a missed deadline
	Count  uint64 `json:"count"`
	// Replaced is how many of the retracted alerts left another one standing.
	Replaced uint64 `json:"replaced,omitempty"`
	// NoReceipt is how many of the warnings no log shows as received or acknowledged, and
	// NoReceiptFrom holds their addressees. ReceiptFrom then holds those of the other warnings.
	NoReceipt     uint64          `json:"no_receipt,omitempty"`
	NoReceiptFrom []hotline.Party `json:"no_receipt_from,omitempty"`
	ReceiptFrom   []hotline.Party `json:"receipt_from,omitempty"`
	// NotYetDue is how many of the requests without an outcome were still within their term.
	NotYetDue uint64 `json:"not_yet_due,omitempty"`
	// AfterLeaving is how many of those requests, or of the missed deadlines, were due only after
	// one of the two parties had left the convention. Left holds the parties that had.
	AfterLeaving uint64          `json:"after_leaving,omitempty"`
	Left         []hotline.Party `json:"left,omitempty"`
	// AfterLoss is how many of the missed deadlines passed after one of the two parties had lost
	// the log that knew the duty. Lost holds the parties that had.
	AfterLoss uint64          `json:"after_loss,omitempty"`
	Lost      []hotline.Party `json:"lost,omitempty"`
	// Rejected counts the requests without an outcome for which the party did send one.
	Rejected []RejectedCount `json:"rejected,omitempty"`
	// Shortened counts the missed deadlines whose term an amendment had shortened.
	Shortened []ShortenedCount `json:"shortened,omitempty"`
	// Others are the parties whose logs are the source, or else the other parties in the fact.
	Others   []hotline.Party `json:"others,omitempty"`
	Versions []uint64        `json:"versions,omitempty"` // of the convention
	Reasons  []hotline.Code  `json:"reasons,omitempty"`  // that the party signed for its lateness
	// Longest is the longest delay, wait, outage or gap, or for warnings the longest time since
	// first sight. Term is the term of the longest wait. Both are in milliseconds, like
	// SinceAdoption.
	Longest       hotline.Time `json:"longest,omitempty"`
	Term          hotline.Time `json:"term,omitempty"`
	SinceAdoption hotline.Time `json:"since_adoption,omitempty"`
	Cases         []string     `json:"cases,omitempty"` // the first few, as PARTY/ID
	MoreCases     bool         `json:"more_cases,omitempty"`
	// ClocksDiffered is set if a wrong clock may have changed the longest delay or outage.
	ClocksDiffered bool `json:"clocks_differed,omitempty"`
	// Of missed acknowledgements: whose statements they were, and the first few outside any case.
	Senders        []hotline.Party `json:"senders,omitempty"`
	Statements     []string        `json:"statements,omitempty"`
	MoreStatements bool            `json:"more_statements,omitempty"`

	grounds        []Ground
	relayed        uint64 // see IsOnlyRelayed
	endMayBeSealed bool
	unconfirmable  uint64          // see IsUnconfirmable
	leftWaiting    []hotline.Party // those of Others with a request that Rejected does not count
	// namedLogs holds, for each broken rule that is a false head, the log that the head names.
	namedLogs []audit.NamedLog
}

// EndMayBeSealed reports whether a finding lacks an end, of which a victim may have told in a
// sealed message.
func EndMayBeSealed(f *Finding) bool { return f.endMayBeSealed }

// IsOnlyRelayed reports whether a finding about attacks rests only on states that passed a request
// on: they alone say that the traffic continues, or the exports cannot show the victims' word.
func IsOnlyRelayed(f *Finding) bool { return f.relayed > 0 && f.relayed == f.Count }

// Ground is why a party says that it declined: a code of hotline.FactCodes["ground"]. The zero
// value stands for one that is sealed.
type Ground struct {
	By   hotline.Party
	Code uint8
}

// GroundOf returns the ground on which a request was declined.
func GroundOf(s *audit.RequestState) Ground {
	if s.Ground == 0 {
		return Ground{}
	}
	return Ground{s.Asked, s.Ground}
}

// GroundsOf returns the first few grounds of a finding about refusals.
func GroundsOf(f *Finding) []Ground { return f.grounds }

// Source says what proves a missed deadline.
type Source string

const (
	OwnLog       Source = "own-log"
	OwnSignature Source = "own-signature" // in the log of another party
	Computed     Source = "computed"      // from signed times, for a party with its own program
	OthersWord   Source = "others-word"
)

// FindingCode is the stable name of a finding; SPEC §10.8 explains each.
type FindingCode string

const (
	Broken             FindingCode = "broken"
	BrokenByEither     FindingCode = "broken-by-either"
	ClockSetBack       FindingCode = "clock-set-back"
	ForkLeftOut        FindingCode = "fork-left-out"
	NotDone            FindingCode = "not-done"
	Late               FindingCode = "late"
	Automatic          FindingCode = "automatic-alert"
	AnswerRetracted    FindingCode = "answer-retracted"
	Unreadable         FindingCode = "unreadable-warning"
	RejectedWarning    FindingCode = "rejected-warning"
	SlowWarning        FindingCode = "slow-warning"
	Continues          FindingCode = "traffic-continues"
	ContinuesUnasked   FindingCode = "continues-unasked"
	ContinuesWithdrawn FindingCode = "continues-withdrawn"
	EndUnconfirmed     FindingCode = "end-unconfirmed"
	Unreachable        FindingCode = "unreachable"
	UnexplainedWait    FindingCode = "unexplained-wait"
	RootUnconfirmed    FindingCode = "root-unconfirmed"
	LostLog            FindingCode = "lost-log"
	NoExport           FindingCode = "no-export"
	PartialExport      FindingCode = "partial-export"
	StaleExport        FindingCode = "stale-export"
	NotJudged          FindingCode = "not-judged"

	OfficersEarlier  FindingCode = "officers-earlier"
	InTimeByOther    FindingCode = "in-time-by-other"
	LateByOther      FindingCode = "late-by-other"
	OwnProgram       FindingCode = "own-program"
	OwnRejections    FindingCode = "own-rejections"
	Unreached        FindingCode = "unreached"
	KeptWaiting      FindingCode = "kept-waiting"
	NoLog            FindingCode = "no-log"
	DoneSince        FindingCode = "done-since"
	Contradicted     FindingCode = "done-but-continues"
	PassedBack       FindingCode = "done-passed-back"
	DoneOnTrail      FindingCode = "done-on-trail"
	Relapse          FindingCode = "relapse"
	UnreadMessages   FindingCode = "unread-messages"
	Refused          FindingCode = "refused"
	RefusalRetracted FindingCode = "refusal-retracted"
	NotOurs          FindingCode = "not-our-network"
	NotFound         FindingCode = "not-found"
	LeadsOn          FindingCode = "leads-on"
	PassedOn         FindingCode = "passed-on"
	NotPassedOn      FindingCode = "not-passed-on"
	RefusedFurther   FindingCode = "refused-further"
	RefusalOnTrail   FindingCode = "refusal-on-trail"
	NoOutcome        FindingCode = "no-outcome"
	Unreceived       FindingCode = "unreceived-request"
	OnlyInterim      FindingCode = "only-interim"
	Denied           FindingCode = "denied-assistance"
	Pending          FindingCode = "pending-assistance"
	Undelivered      FindingCode = "undelivered-assistance"
	KeptBriefly      FindingCode = "short-preservation"
	InquiryBelow     FindingCode = "inquiry-below-threshold"
	Below            FindingCode = "below-threshold"
	WarnedAgain      FindingCode = "warned-again"
	LessUrgent       FindingCode = "less-urgent"
	EarlierTraffic   FindingCode = "earlier-traffic"
	RetractedAlert   FindingCode = "retracted-alert"
	Retracted        FindingCode = "retracted"
	Objected         FindingCode = "objection-sent"
	ObjectedTo       FindingCode = "objection-received"
	Suspended        FindingCode = "suspended"
	RootChanged      FindingCode = "root-changed"
	Amended          FindingCode = "amended"
	Warned           FindingCode = "warned"
	InTime           FindingCode = "in-time"
)

// withholds reports whether a finding withholds the all-clear. A victim's unread message may be a
// complaint.
func withholds(code FindingCode) bool {
	return code == UnreadMessages || slices.Contains(withholding, code)
}

// withholding lists the findings that a report marks and puts first, and FindingCodes all findings,
// in the order of a report.
var (
	withholding = []FindingCode{Broken, BrokenByEither, ClockSetBack, ForkLeftOut, NotDone, Late, Automatic,
		AnswerRetracted, Unreadable, RejectedWarning, SlowWarning, Continues, ContinuesUnasked, ContinuesWithdrawn,
		EndUnconfirmed, Unreachable, UnexplainedWait, RootUnconfirmed, LostLog, NoExport, PartialExport, StaleExport,
		NotJudged}
	FindingCodes = slices.Concat(withholding, []FindingCode{OfficersEarlier, InTimeByOther, LateByOther, OwnProgram,
		OwnRejections, Unreached, KeptWaiting, NoLog, Contradicted, PassedBack, DoneOnTrail, DoneSince, Relapse,
		UnreadMessages, Refused, RefusalOnTrail, RefusalRetracted, NotOurs, NotFound, LeadsOn, PassedOn, NotPassedOn,
		RefusedFurther, NoOutcome, Unreceived, OnlyInterim, Denied, Pending, Undelivered, KeptBriefly, InquiryBelow, Below,
		WarnedAgain, LessUrgent, EarlierTraffic, RetractedAlert, Retracted, Objected, ObjectedTo, Suspended,
		RootChanged, Amended, Warned, InTime})
)

// RestsOnReplacedKey reports whether a broken rule may be the fault of the holder of a root key
// that f.Others named for the party.
func RestsOnReplacedKey(f *Finding) bool { return f.Code == Broken && f.Versions != nil }

// PartiesWith returns the parties about which there is a finding with a code.
func PartiesWith(c *Conduct, code FindingCode) (list []hotline.Party) {
	for _, p := range c.Parties {
		if slices.ContainsFunc(AllFindings(&p), func(f Finding) bool { return f.Code == code }) {
			list = append(list, p.Party)
		}
	}
	return list
}

// eachFinding calls change with every finding.
func (c *Conduct) eachFinding(change func(*Finding)) {
	for _, p := range c.Parties {
		for i := range p.Findings {
			change(&p.Findings[i])
		}
		for i := range p.AttackFindings {
			change(&p.AttackFindings[i])
		}
	}
}

// removeCases makes the conduct fit for a review, which names no case and no place in a log.
func (c *Conduct) removeCases() {
	c.eachFinding(func(f *Finding) {
		f.Cases, f.MoreCases, f.Statements, f.MoreStatements = nil, false, nil, false
		f.grounds = nil
	})
	c.DisputedCases, c.MoreDisputedCases = nil, false
	for i := range c.Exports {
		x := &c.Exports[i]
		x.Until, _, _ = strings.Cut(x.Until, " ")
		x.PartUntil, _, _ = strings.Cut(x.PartUntil, " ")
		x.Entries, x.Proven = 0, 0
	}
}

// removeTimes makes the conduct fit for statistics, which give no single delay and no moment. Nor
// do they quote articles, which hold free text and the fingerprints of keys.
func (c *Conduct) removeTimes() {
	c.eachFinding(func(f *Finding) {
		f.Longest, f.Term, f.SinceAdoption = 0, 0, 0
		f.ClocksDiffered = false
	})
	for i := range c.Amendments {
		a := &c.Amendments[i]
		a.From, a.Changes, a.previous, a.next = "", nil, nil, nil
	}
}
