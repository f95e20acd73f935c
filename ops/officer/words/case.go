package words

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
)

// CaseState says whether a case is open, or how it ended.
type CaseState string

// The states of a case are those of [casefile.Stage], which has one more.
const (
	// something is owed or awaited, or the traffic continues
	CaseOpen CaseState = "open"
	// each warned party has acknowledged the final report
	CaseClosed    CaseState = "closed"
	CaseRetracted CaseState = "retracted"       // its author retracted the warning
	CaseBelow     CaseState = "below-threshold" // nobody had to be warned
	CaseSettled   CaseState = "settled"         // the case has no alert and no open duty
)

// CaseSummary describes a case without the content of its statements.
type CaseSummary struct {
	ID         hotline.CaseID
	State      CaseState
	Status     hotline.Status
	Precedence hotline.Precedence // the precedence of the case's most urgent statement
	Parties    []hotline.Party    // the other parties that take part, sorted
	Subject    hotline.ID         // the statement from which the case's title is taken
	Opened     hotline.Time
	Changed    hotline.Time // when the newest statement was logged
	// Owed holds the open duties of both sides, the most urgent first.
	Owed []desk.DutyView
	// Marks holds what is disputed or late, the gravest first. [Formatter.Marks] names them.
	Marks     []history.CaseMark
	Continues []hotline.Party   // who says that the traffic continues
	Attacks   []casefile.Attack `json:"-"` // by or on our party, ended ones too
	Words     []casefile.Attack `json:"-"` // what each victim has last said
	File      *casefile.File    `json:"-"` // in a list, without bodies
	// Uncarried holds the parties to which somebody has still to carry a file of ours.
	Uncarried []hotline.Party `json:"-"`
}

// LinkedCase is a case that an inquiry ties to another.
type LinkedCase struct {
	ID hotline.CaseID
	// How says what the other case does to this one: it "passes-on" or "adopts" its inquiry, or its
	// own inquiry was "passed-on" or "adopted" in this one.
	How     string
	Parties []hotline.Party // who asked, or to whom the inquiry was passed on
}

// Conversation is a sequence of statements, the oldest first.
type Conversation struct {
	Entries []*Entry
	Size    int // the most statements that a page holds
	Older   int // number of older statements that are left out
	Newer   int // number of newer statements that are left out
	// Incomplete is set if statements are missing for another reason: the group did not show them,
	// or the log is still being indexed.
	Incomplete bool
}

// Entry is one statement of a conversation.
type Entry struct {
	*hotline.Statement
	Body      hotline.Body // nil if this officer cannot read it
	Record    *desk.ShowView
	Ours      bool
	Retracted bool
	Answers   *Entry   // the statement that this one refers to, if the conversation has it
	ReadBy    []*Entry // the acknowledgements of this statement
}

// Time returns when our group logged the statement.
func (e *Entry) Time() hotline.Time { return e.Record.Item.Time }

// Unacknowledged reports whether the statement waits for an acknowledgement by our party.
func (e *Entry) Unacknowledged() bool {
	return e.Record.Item.Ack != nil && !e.Record.Item.Ack.Acknowledged
}

// Delivery lists the addressees of our statement that have reached one stage, such as received.
type Delivery struct {
	Stage   desk.Stage
	Parties []hotline.Party
}

// Deliveries groups the addressees of our statement by their stage, the least advanced first.
func (e *Entry) Deliveries() (list []Delivery) {
	for _, stage := range []desk.Stage{desk.StageRejected, desk.StageUndelivered, desk.StageTendered,
		desk.StageHanded, desk.StageReceived, desk.StageAcknowledged} {
		d := Delivery{Stage: stage}
		for _, a := range e.Record.Item.Addressees {
			if a.Awaited == 0 && slices.ContainsFunc(e.ReadBy, func(x *Entry) bool { return x.Header.From == a.Party }) {
				// Trust the acknowledgement in the conversation: the ledger drops this stage once
				// it forgets an old case.
				a.Stage = desk.StageAcknowledged
			}
			if a.Stage == stage {
				d.Parties = append(d.Parties, a.Party)
			}
		}
		if d.Parties != nil {
			list = append(list, d)
		}
	}
	return list
}

// CaseAction is something that an officer can do in a case.
type CaseAction struct {
	// Do names the action: "acknowledge" a statement, "release" a draft, fulfil a "duty" with Form,
	// take a "position" on a question, fill in an optional "form", or the Do of a [Step].
	Do      string
	Form    hotline.Kind // the form that does it; 0 for acknowledge and release
	About   hotline.ID   // the statement or draft that it is about
	Party   hotline.Party
	Duty    *desk.DutyView // the duty that it fulfils, or nil
	Allowed bool           // this officer's roles and seat allow it
	Step    *casefile.Step `json:"-"` // the step that it takes, or nil
}

// Peer is another party with its line, and with what is open between it and us.
type Peer struct {
	desk.PeerView
	OpenCases int
	// LastText is the newest text outside any case, or zero. A TEST counts only while it waits.
	LastText    hotline.ID
	LastWritten hotline.Time
	WroteLast   bool // the party wrote LastText
	Unread      bool // a text of the party waits for our acknowledgement
	Awaited     bool // a text of ours waits for the party
}

// Mark names a mark, such as "DISPUTED by XB".
func (p *Formatter) Mark(m history.CaseMark) string {
	if m.Kind == history.Disputed {
		return p.Say("disputed-by", "party", p.PartyName(m.Party))
	}
	return p.Say("missed-by", "precedence", p.Precedence(m.Precedence), "party", p.PartyName(m.Party))
}

// Marks names the marks of a case for a list or a handover: each party's objections once, and its
// most urgent missed deadline.
func (p *Formatter) Marks(marks []history.CaseMark) (list []string) {
	for i, m := range marks {
		if !slices.ContainsFunc(marks[:i], func(x history.CaseMark) bool { return x.Kind == m.Kind && x.Party == m.Party }) {
			list = append(list, p.Mark(m))
		}
	}
	return list
}

// MarkedCase is a case with marks, as the status lists it.
type MarkedCase struct {
	ID    hotline.CaseID
	Marks []history.CaseMark
	// Header and Body are those of the statement that the first mark is about, or nil.
	Header *hotline.Header
	Body   hotline.Body
}
