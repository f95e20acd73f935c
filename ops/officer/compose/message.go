package compose

import (
	"cmp"
	"crypto/sha256"
	"iter"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
)

// Message holds the choices of an officer for a statement. Prepare adds the rest of the header.
type Message struct {
	Kind        hotline.Kind
	Status      hotline.Status
	Precedence  hotline.Precedence
	TLP         hotline.TLP // the TLP label; 0 means AMBER
	To          []hotline.Party
	Notify      []hotline.Party
	Case        *hotline.CaseID
	Re          *hotline.ID
	Detected    hotline.Time
	Assessed    hotline.Time
	Verdict     hotline.Verdict
	Answers     []bool // answers to the decision questions of an assessment
	Always      uint64 // number of the always-notifiable item, in an assessment; 0 means none
	Reason      hotline.Code
	Disposition hotline.Disposition
	// Seats are the addressed seats, or those that the last author acts for; 0 means the whole
	// party.
	Seats    hotline.Seats
	Cause    uint64           // index of the log entry whose lateness is explained
	Cosigner *hotline.Officer // signs after this officer; nil means one signature is enough
	Hit      *hotline.Hit     // sensor hit that the message is about: it leaves triage
	Body     hotline.Body
	File     string // path of the file that follows the evidence; "" means none

	Requests []hotline.Request    // what an inquiry asks its addressee to do
	Outcomes []hotline.Outcome    // in a reply, the result of each request
	Confirms hotline.Confirmation // whether the traffic ended after the reply to our inquiry
	Duty     hotline.Duty         // the overdue duty that an explanation is about

	toAll bool // the officer addressed Everybody instead of naming parties

	asked        hotline.Body   // the inquiry that a detection adopts, or nil
	openUntil    hotline.Time   // when the question of a position closes; 0 if it had closed already
	victimBodies []victimBody   // one body for each victim; if set, these are sent instead of Body
	undated      values.Undated // the rows whose time was not observed
	typedMarks   values.Marks   // the label and the status that the author's words name
	quoted       hotline.TLP    // the label of the text that the desk proposed, or zero
	remarks      []remark
	logged       []hotline.TrafficRow // the entered rows that come from a log

	own       *history.Own // nil unless the program has helped to write the body
	withheld  []Withholding
	withholds []hotline.BodyPart // what the officer keeps from an adviser
	notPassed []error            // what else the adviser does not get

	known      *history.Known // the message's case, and what else the check has fetched
	defaultTLP hotline.TLP    // equals TLP unless the officer has chosen the label
	raise      *Raise         // why other cases have made the default stricter, or nil
	told       *history.Told  // what the addressees of a follow-up have been told, or nil
	correction messageCorrection
	// retractsWith releases the retractions of a correction whose own kind has one author.
	retractsWith *hotline.Officer

	digest     *hotline.ID // identifies the question to all that this message is a part or the tally of
	supersedes *hotline.ID // the lost statement in whose place this one is written
}

// Header returns the header fields that the officer has chosen. Prepare fills in the rest.
func (m *Message) Header() hotline.Header {
	return hotline.Header{Kind: m.Kind, Status: m.Status, Precedence: m.Precedence, TLP: m.TLP,
		To: history.SortedParties(m.To), Notify: history.SortedParties(m.Notify), Case: m.Case, Re: m.Re,
		Detected: m.Detected, Verdict: m.Verdict, Answers: m.Answers, Always: m.Always, Reason: m.Reason,
		Disposition: m.Disposition, Seats: m.Seats, Requests: m.Requests, Outcomes: m.Outcomes, Confirms: m.Confirms,
		Digest: m.digest, Supersedes: m.supersedes}
}

// NeedsCheck reports whether a message has anything that an officer could have repeated. An
// acknowledgement without a note has nothing, and so never waits for the case to be fetched.
func NeedsCheck(m *Message) bool {
	switch m.Kind {
	case hotline.KindNetworks, hotline.KindLadder:
		return false
	case hotline.KindAcknowledgement:
		return history.TextOf(m.Body) != ""
	}
	return true
}

// LoggedRows returns the rows of a message that the officer has entered from a log.
func LoggedRows(m *Message) []hotline.TrafficRow { return m.logged }

// KnownOf returns what has been fetched about a message. It returns nil for one that was made by
// hand, or whose case or hit has changed since.
func KnownOf(m *Message) *history.Known {
	if m.known == nil || m.known.Case.ID != *cmp.Or(m.Case, new(hotline.CaseID)) || m.Case == nil && m.known.Case.Hit != m.Hit {
		return nil
	}
	return m.known
}

// SetCase gives a message the history of its case, and forgets what else was known, except
// the cases from which it may have copied values: their labels still bind it.
func SetCase(m *Message, c *history.Case) {
	known := &history.Known{Case: c}
	if m.known != nil {
		for _, from := range m.known.Trail()[1:] {
			known.LinkTrail(from)
		}
	}
	m.known = known
}

// QuotedLabel returns the label of the text that the desk proposed for a message, or zero.
func QuotedLabel(m *Message) hotline.TLP { return m.quoted }

// ToldOf returns what the addressees of a follow-up have been told, or nil.
func ToldOf(m *Message) *history.Told { return m.told }

// EachRemark yields what only composing can know, for the review to show: what was assumed, who gets
// which targets, and what goes to nobody. Each is a text of the codebook's group "say".
// clock writes the times in them.
func EachRemark(m *Message, clock func(hotline.Time) string) iter.Seq2[string, []string] {
	return func(yield func(name string, args []string) bool) {
		for _, r := range m.allRemarks() {
			if !yield(r.name, r.slots(clock)) {
				return
			}
		}
	}
}

// CorrectionOf returns what a message takes back.
func CorrectionOf(m *Message) *Correction { return &m.correction.Correction }

// WrongOf returns the values that the correction of m takes back.
func WrongOf(m *Message) []string { return m.correction.wrong }

// LostTargets returns a row for each target that the correction of m takes back, although it does
// not call the target wrong.
func LostTargets(m *Message) []hotline.TrafficRow {
	return m.correction.wrong.LostTargets(m.correction.Retract, history.TrafficOf(m.Body).Rows)
}

// NotifiesAll reports whether m is an assessment in which the officer has named Everybody.
func NotifiesAll(m *Message) bool { return m.toAll && len(m.Notify) > 0 }

// IsSplitByVictim reports whether the parts of a message have different bodies.
func IsSplitByVictim(m *Message) bool { return len(m.victimBodies) > 0 }

// JoinQuestion makes m a part of a question to all. in is nil for the first part.
func JoinQuestion(m *Message, q *hotline.Question, in *hotline.CaseID) {
	m.Body, m.Case, m.digest = q, in, new(q.Digest())
}

// Bodies returns the body of each part of a message.
func Bodies(m *Message) (list []hotline.Body) {
	for _, part := range SplitByAddressees(m) {
		list = append(list, part.Body)
	}
	return list
}

// NarrowLabel narrows a label that the officer has not chosen to that of the strictest value in the
// message. No doubt stops a detection, so its label is narrowed even if the officer has chosen it.
func NarrowLabel(m *Message) {
	if m.TLP != m.defaultTLP && m.Kind != hotline.KindDetection {
		return
	}
	bodies := Bodies(m)
	if file := m.known.InFile(); file != nil {
		bodies = append(bodies, file)
	}
	label := m.known.Label(m.TLP, bodies...)
	if label < m.known.Label(m.TLP) {
		m.raise = nil
		if values, cases := m.known.OnlyElsewhere(label, bodies...); len(values) > 0 {
			m.raise = &Raise{Label: label, Values: values, Cases: cases}
		}
	}
	m.setDefaultTLP(label)
}

// Raise says why other cases have made a default label stricter. The officer does not see them, and
// would not expect it.
type Raise struct {
	Label hotline.TLP
	// Values are what Cases have under the label. Both are nil if the label is that of a flood.
	Values []string
	Cases  []hotline.ID // or statements outside any case
}

// RaiseOf returns why other cases have given a message its label, or nil if they have not.
func RaiseOf(m *Message) *Raise {
	if m.raise == nil || m.raise.Label != m.TLP {
		return nil
	}
	return m.raise
}

// KeepRaise gives m the reason for the label of an earlier version of it.
func KeepRaise(m, earlier *Message) { m.raise = cmp.Or(m.raise, RaiseOf(earlier)) }

// KeepFloodLabel narrows the label of a request to that of the earlier ones about the same flood.
func KeepFloodLabel(m *Message, label hotline.TLP) {
	if label != 0 && label < m.TLP {
		m.setDefaultTLP(label)
		m.raise = &Raise{Label: label}
	}
}

// Fingerprint returns a hash of the content and the addressees of a message. It is the same when
// the officer repeats the command.
func (s *Composer) Fingerprint(m *Message) hotline.ID {
	h := m.Header()
	if m.toAll { // "all" may expand to other parties on a retry
		h.To, h.Notify = nil, nil
	}
	h.Authors = append(h.Authors, s.Self.Key.ID())
	if m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	body := m.Body
	if q := AsQuestionToAll(m); q != nil {
		// Leave out of the hash the fields that differ each time the command runs.
		same := *q
		same.Salt, same.Closes, same.Record = nil, 0, nil
		body, h.ConventionVersion = &same, s.Convention().Version
	}
	content := append(hotline.MustMarshal(&h), hotline.MustMarshal(body)...)
	for _, x := range m.victimBodies {
		content = append(content, hotline.MustMarshal(x.body)...)
	}
	return sha256.Sum256(content)
}

// A statement has at most hotline.MaxAddressees addressees. A message to more parties is sent as
// several statements with the same content.

// ExpandEverybodyToParties replaces Everybody by all parties that can be addressed with the
// message's status. A party without a directory is skipped with a warning.
func (s *Composer) ExpandEverybodyToParties(m *Message) {
	list := &m.To
	if slices.Contains(m.Notify, form.Everybody) {
		list = &m.Notify
	}
	if !slices.Contains(*list, form.Everybody) {
		return
	}
	*list, m.toAll = nil, true
	var skipped []string
	for _, c := range s.AddresseeChoices(m.Kind, m.Status) {
		p := hotline.Party(c.Answer)
		if s.Documents.Directory(p) != nil {
			*list = append(*list, p)
		} else {
			s.Warn(fault.Say(hotline.CodeWrongAddressee, "hotline documents import FILE adds it", "no-directory", "party", p))
			skipped = append(skipped, c.Answer)
		}
	}
	if skipped != nil { // a browser shows no warning
		m.addRemark("all-but", "parties", strings.Join(skipped, ", "))
	}
}

// NewRoutinePrecedenceMessage returns an ACTUAL, ROUTINE message outside any case. to may be
// Everybody.
func (s *Composer) NewRoutinePrecedenceMessage(k hotline.Kind, to []hotline.Party, body hotline.Body) *Message {
	m := &Message{Kind: k, Status: hotline.Actual, Precedence: hotline.Routine, To: to, Body: body}
	s.ExpandEverybodyToParties(m)
	return m
}

// SplitByAddressees divides a message into copies whose addressees, or parties to notify, each fit
// in one statement.
func SplitByAddressees(m *Message) (list []*Message) {
	if len(m.victimBodies) > 0 {
		return m.splitByVictimParty()
	}
	if notify := history.SortedParties(m.Notify); len(notify) > hotline.MaxAddressees {
		for some := range slices.Chunk(notify, hotline.MaxAddressees) {
			part := *m
			part.Notify = some
			list = append(list, &part)
		}
		return list
	}
	to, most := history.SortedParties(m.To), history.AddresseeLimit(m.Kind, m.Case)
	if len(to) <= most {
		return []*Message{m}
	}
	for some := range slices.Chunk(to, most) {
		part := *m
		part.To = some
		list = append(list, &part)
	}
	return list
}

// LeaveCaseOfOthers lets a request for help open a case of its own, if it goes to a state outside a
// case that another party has opened. Only that party could bring the state in. The request keeps
// the status and the label of the case.
func (s *Composer) LeaveCaseOfOthers(m *Message) {
	if m.Kind != hotline.KindAssistanceRequest || m.Case == nil || m.Case.Party == s.Party() {
		return
	}
	for _, p := range m.To {
		takesPart := func(e *history.Entry) bool { return e.From == p || slices.Contains(e.To, p) }
		if !slices.ContainsFunc(s.From.Case.Entries, takesPart) {
			m.Case, m.Re = nil, nil
		}
	}
}

// Again returns the message of a statement that was signed before, with its times of detection and
// assessment. If it is sealed anew, it names the statement supersedes, unless that is nil. The
// caller sets its second author.
func Again(h *hotline.Header, body hotline.Body, supersedes *hotline.ID) *Message {
	return &Message{Kind: h.Kind, Status: h.Status, Precedence: h.Precedence, TLP: h.TLP, To: h.To, Notify: h.Notify,
		Case: h.Case, Re: h.Re, Detected: h.Detected, Assessed: h.Assessed, Verdict: h.Verdict, Answers: h.Answers,
		Always: h.Always, Reason: h.Reason, Disposition: h.Disposition, Seats: h.Seats, Cause: h.Cause, Body: body,
		Requests: h.Requests, Outcomes: h.Outcomes, Confirms: h.Confirms, Duty: h.Duty, digest: h.Digest,
		supersedes: supersedes}
}
