package hotline

import (
	"cmp"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/tlog"
)

// EntryType is the type of a log entry (CORE §7.2 and SPEC §7.2). Numbers are never reused.
type EntryType uint64

const (
	EntryGenesis   EntryType = 1
	EntrySent      EntryType = 2 // a local statement, with a sequence number for each addressee
	EntryReceived  EntryType = 3 // a peer's statement, accepted or rejected with a code
	EntryReceipted EntryType = 4 // a peer's receipt of a local statement
	EntryDue       EntryType = 5 // a deadline that passed, or a rung that was reached
	EntryClock     EntryType = 6 // clock readings of a quorum that justify a jump in committed time
	EntryMembers   EntryType = 7
	EntryRules     EntryType = 8
	EntryDocument  EntryType = 9 // a convention version or a directory
)

// Cause distinguishes entries that record external input from those that Apply derived itself.
type Cause uint8

const (
	Outside Cause = 0
	Derived Cause = 1
)

// ScopeClass says whether an entry concerns all parties, one pair of parties or one case.
type ScopeClass uint8

const (
	ScopeCommon ScopeClass = 0
	ScopePair   ScopeClass = 1
	ScopeCase   ScopeClass = 2
)

// Scope names the parties and the case that an entry concerns, so that a log can be shown in part
// (CORE §7.3 and SPEC §7.3). Parties are sorted; a common scope has none.
type Scope struct {
	_       struct{}   `cbor:",toarray"`
	Class   ScopeClass `json:"class"`
	Case    *CaseID    `json:"case"`
	Parties []Party    `json:"parties"`
}

// Entry is the content of one leaf of a party's log.
type Entry struct {
	_       struct{} `cbor:",toarray"`
	Type    EntryType
	Time    Time // committed time of the command that made the entry
	Salt    [16]byte
	Scope   Scope
	Cause   Cause
	Content cbor.RawMessage
	Parts   Parts `cbor:"-"` // Parts holds the parsed proofs of the entry. DecodeEntry sets it.
}

// Parts hold the parsed proofs in the content of an entry. DecodeEntry parses them to check their
// form.
type Parts struct {
	Sender  *SenderEntry // Sender is set only for a received entry.
	Tender  *Receipt     // Tender is set only for a received or receipted entry.
	Receipt *Receipt     // Receipt is set only for a receipted entry.
}

// Marks flag irregularities of a statement that was accepted anyway.
type Marks uint64

// The marks that a log entry can put on a statement (CORE §6.2, §3.7).
const (
	MarkTimeUnproven Marks = 1 << iota // no quorum of the nodes' clocks confirmed the time
	MarkSkewed                         // the issued time is far from the entry's time
	MarkRevokedSince                   // the author's key was revoked later
)

// Sequence numbers the statements sent to one addressee. It starts at 1 in each generation of the
// sender's log.
type Sequence struct {
	_  struct{} `cbor:",toarray"`
	To Party    `json:"to"`
	N  uint64   `json:"n"`
}

// Genesis is the content of a log's first entry.
type Genesis struct {
	Party      Party  `cbor:"1,keyasint"`
	Generation uint64 `cbor:"2,keyasint"`
	Convention ID     `cbor:"3,keyasint"`
	Rules      uint64 `cbor:"4,keyasint"`
}

// Sent is the content of EntrySent. Directory and Convention are the directory number and
// convention version in force in the sender's ledger at this entry. The receiver checks the
// statement against those documents.
type Sent struct {
	// one sequence number per addressee, in the header's order
	Sequences  []Sequence `cbor:"1,keyasint,omitempty"`
	Directory  uint64     `cbor:"2,keyasint"`
	Convention uint64     `cbor:"3,keyasint"`
	Marks      Marks      `cbor:"4,keyasint,omitempty"`
	Voters     uint64     `cbor:"5,keyasint"`
	// the signed statement; omitted in a SenderEntry
	Statement []byte `cbor:"6,keyasint,omitempty"`
	// an optional encoded Anchor; see ParseAnchor
	Anchor []byte `cbor:"7,keyasint,omitempty"`
}

// Received is the content of EntryReceived. If Code is set, the statement was authentic but
// rejected; it still uses up its sequence number.
type Received struct {
	Statement []byte `cbor:"1,keyasint"`
	// Sender is the encoded SenderEntry that came with the statement: what the receiver needs, with
	// the statement, to rebuild the entry in the sender's log.
	Sender []byte `cbor:"2,keyasint"`
	Tender []byte `cbor:"3,keyasint"`
	Code   Code   `cbor:"4,keyasint,omitempty"`
	Marks  Marks  `cbor:"5,keyasint,omitempty"`
	Voters uint64 `cbor:"6,keyasint"`
}

// Receipted is the content of EntryReceipted: a peer's receipt for one of our statements.
type Receipted struct {
	Statement ID     `cbor:"1,keyasint"`
	Index     uint64 `cbor:"2,keyasint"` // index of the EntrySent in our log
	// Tender is the tender that was sent with the statement. It is needed to rebuild the peer's
	// leaf.
	Tender  []byte `cbor:"3,keyasint"`
	Receipt []byte `cbor:"4,keyasint"`
}

// Duty is a kind of obligation with a deadline, such as to assess or to acknowledge (SPEC §6.3).
type Duty uint8

// The duties. Those described as "wait for" are owed by the peer; we only time them.
const (
	DutyAssess      Duty = 1 // the duty to assess an adopted detection
	DutyAlert       Duty = 2 // the duty to tender an alert
	DutyRatify      Duty = 3 // the duty to ratify a FLASH alert that one officer released
	DutyDeliver     Duty = 4 // times the wait for the addressee's receipt
	DutyAcknowledge Duty = 5 // the duty to acknowledge a received statement
	DutyAwait       Duty = 6 // times the wait for the addressee's acknowledgement
	DutyLineTest    Duty = 7 // the duty to send a peer the next line test
	DutyLineReply   Duty = 8 // times the wait for the reply to a line test

	// These duties are owed to one peer.
	DutySupplement Duty = 9  // the duty to tender a supplement to an alert
	DutyProgress   Duty = 10 // the duty to tender the next progress report
	DutyFinal      Duty = 11 // the duty to tender the final report
	DutyReply      Duty = 12 // the duty to reply to an inquiry
	DutyAssist     Duty = 13 // the duty to respond to an assistance request
	DutyConsult    Duty = 14 // the duty to reply to a consult

	// The next six duties time the wait for a peer's supplement, progress report, final report,
	// reply, assistance response and reply to a consult.
	DutyAwaitSupplement Duty = 15
	DutyAwaitProgress   Duty = 16
	DutyAwaitFinal      Duty = 17
	DutyAwaitReply      Duty = 18
	DutyAwaitAssist     Duty = 19
	DutyAwaitConsult    Duty = 20

	DutyLineAnswered Duty = 21 // wait for the reply to any local line test
	DutyLineHeard    Duty = 22 // times the wait for any line test from the peer
	DutyWatchTest    Duty = 23 // the duty to send a peer the next watch test
	DutyContacts     Duty = 24 // the duty to confirm the contact data in our directory
)

// Provisional reports whether the peer owes the duty. We only time such a duty; the peer's ledger
// decides whether it was late.
func (d Duty) Provisional() bool { return d == DutyAwait || d.AwaitsReport() }

// AwaitsReport reports whether this ledger waits for a report or an answer of the peer.
func (d Duty) AwaitsReport() bool { return d >= DutyAwaitSupplement && d <= DutyAwaitConsult }

// Recurs reports whether the duty merely schedules the next test between two parties. Such a duty
// is never overdue.
func (d Duty) Recurs() bool { return d == DutyLineTest || d == DutyWatchTest }

// Owned reports whether the duty is one that our own officers must carry out.
func (d Duty) Owned() bool {
	return d <= DutyRatify || d == DutyAcknowledge || d >= DutySupplement && d <= DutyConsult
}

// ClimbsLadder reports whether the party's ladder gives the duty its clocks.
func (d Duty) ClimbsLadder() bool { return d.Owned() || d.Provisional() }

// FulfilledBy returns the kind of statement that our officers write to do the duty, or 0. An
// acknowledgement needs no writing.
func (d Duty) FulfilledBy() Kind { return fulfillingKinds[d] }

var fulfillingKinds = map[Duty]Kind{DutyAssess: KindAssessment, DutyAlert: KindAlert, DutyRatify: KindRatification,
	DutySupplement: KindSupplement, DutyProgress: KindProgress, DutyFinal: KindFinal,
	DutyReply: KindReply, DutyConsult: KindReply, DutyAssist: KindAssistanceResponse}

// waits maps each duty that is owed to a peer to the duty with which that peer times its wait.
var waits = map[Duty]Duty{
	DutyAcknowledge: DutyAwait,
	DutySupplement:  DutyAwaitSupplement,
	DutyProgress:    DutyAwaitProgress,
	DutyFinal:       DutyAwaitFinal,
	DutyReply:       DutyAwaitReply,
	DutyAssist:      DutyAwaitAssist,
	DutyConsult:     DutyAwaitConsult,
}

// AwaitedAs returns the duty with which the peer waits for this one, or 0 if no peer does.
func (d Duty) AwaitedAs() Duty { return waits[d] }

// Awaits returns the peer's duty for which this one waits, or 0 if it waits for none.
func (d Duty) Awaits() Duty {
	for owed, wait := range waits {
		if wait == d {
			return owed
		}
	}
	return 0
}

// Recorded reports whether the duty is owed to another party. That party sees whether it was done,
// and can cite it in a record of lapses (SPEC §4.36).
func (d Duty) Recorded() bool { return d == DutyAcknowledge || d >= DutySupplement && d <= DutyConsult }

func (d Duty) String() string {
	names := [...]string{"", "assess", "alert", "ratify", "deliver", "acknowledge", "await-acknowledgement",
		"line-test", "line-reply",
		"supplement", "report-progress", "report-final", "reply", "respond", "answer-consult",
		"await-supplement", "await-progress", "await-final", "await-reply", "await-response", "await-consult",
		"line-answered", "line-heard", "watch-test", "confirm-contacts"}
	if int(d) < len(names) {
		return names[d]
	}
	return "duty"
}

// Due is the content of EntryDue, logged when one of a duty's timers (clocks) fires. Each fires
// once.
type Due struct {
	Duty Duty `cbor:"1,keyasint"`
	// the statement that opened the duty; may be zero
	Subject ID     `cbor:"2,keyasint"`
	Peer    Party  `cbor:"3,keyasint,omitempty"` // the other party, if the duty concerns one
	Due     Time   `cbor:"4,keyasint"`           // the deadline, not the time of the entry
	Clock   uint64 `cbor:"5,keyasint"`           // number of the timer within its case or pair
	// elapsed part of the duty's term, in thousandths
	Permille uint64   `cbor:"6,keyasint"`
	Overdue  bool     `cbor:"7,keyasint,omitempty"` // whether this entry marks the duty's deadline
	Office   string   `cbor:"8,keyasint,omitempty"` // the rung's office, fixed when the duty opened
	Targets  []string `cbor:"9,keyasint,omitempty"`
	// Seat is the seat that owes the duty, ours or the peer's. 0 means the party as a whole.
	Seat Seats `cbor:"10,keyasint,omitempty"`
}

// Clock is the content of EntryClock: the nodes' clock readings that justify a jump in committed
// time.
type Clock struct {
	Readings []Reading `cbor:"1,keyasint"`
}

// Reading is one node's clock, as the leader read it.
type Reading struct {
	_    struct{} `cbor:",toarray"`
	Node string
	Time Time
}

// Members is the content of EntryMembers: the voters after a change.
type Members struct {
	Voters []string `cbor:"1,keyasint"` // names of the voting nodes, sorted
}

// RulesVersion is the content of EntryRules, which switches the log to a new version of the
// ledger's rules.
type RulesVersion struct {
	Version uint64 `cbor:"1,keyasint"`
}

// Document is the content of EntryDocument: a signed convention version or directory.
type Document struct {
	Raw []byte `cbor:"1,keyasint"`
}

// SenderEntry holds the parts of the sender's leaf that are not in the statement or the tender. The
// receiver rebuilds the leaf with it. It travels with the statement and is stored.
type SenderEntry struct {
	_     struct{} `cbor:",toarray"`
	Time  Time
	Salt  [16]byte
	Scope Scope
	Cause Cause
	Sent  Sent // the sent entry's content, without the statement
}

// newEntryContent returns an empty content value for an entry type, or nil for an unknown type.
func newEntryContent(t EntryType) content {
	switch t {
	case EntryGenesis:
		return new(Genesis)
	case EntrySent:
		return new(Sent)
	case EntryReceived:
		return new(Received)
	case EntryReceipted:
		return new(Receipted)
	case EntryDue:
		return new(Due)
	case EntryClock:
		return new(Clock)
	case EntryMembers:
		return new(Members)
	case EntryRules:
		return new(RulesVersion)
	case EntryDocument:
		return new(Document)
	case EntryPage:
		return new(Page)
	case EntryWitnessed:
		return new(Witnessed)
	case EntryBrought:
		return new(Brought)
	case EntryHanded:
		return new(Handed)
	}
	return nil
}

// EncodeEntry returns the leaf bytes of an entry.
func EncodeEntry(t EntryType, at Time, salt [16]byte, scope Scope, cause Cause, content any) ([]byte, error) {
	encoded, err := Marshal(content)
	if err != nil {
		return nil, err
	}
	b, err := Marshal(&Entry{Type: t, Time: at, Salt: salt, Scope: scope, Cause: cause, Content: encoded})
	if err != nil {
		return nil, err
	}
	if len(b) > MaxEntry {
		return nil, Refuse(CodeTooLarge, "entry of %d bytes, at most %d", len(b), MaxEntry)
	}
	return b, nil
}

// hashEntry returns the leaf hash of an entry with the given content.
func hashEntry(e *Entry, content any) (tlog.Hash, error) {
	b, err := EncodeEntry(e.Type, e.Time, e.Salt, e.Scope, e.Cause, content)
	if err != nil {
		return tlog.Hash{}, err
	}
	return tlog.LeafHash(b), nil
}

// StatementIn decodes a leaf and the statement in it, and verifies no signature. The error has
// CodeNotFound if the entry holds no statement.
func StatementIn(leaf []byte) (*Entry, *Statement, error) {
	e, content, err := DecodeEntry(leaf)
	if err != nil {
		return nil, nil, err
	}
	var raw []byte
	switch c := content.(type) {
	case *Sent:
		raw = c.Statement
	case *Received:
		raw = c.Statement
	case *Brought:
		raw = c.Statement
	default:
		return nil, nil, Refuse(CodeNotFound, "the entry holds no statement")
	}
	st, err := Parse(raw)
	return e, st, err
}

// DecodeEntry decodes a leaf strictly. The second result is a pointer to the entry's typed content.
func DecodeEntry(b []byte) (*Entry, any, error) {
	var e Entry
	if err := unmarshalPart("entry", b, &e, MaxEntry); err != nil {
		return nil, nil, err
	}
	c := newEntryContent(e.Type)
	if c == nil {
		return nil, nil, Refuse(CodeMalformed, "entry type %d is not known", uint64(e.Type))
	}
	if err := Unmarshal(e.Content, c, MaxEntry); err != nil {
		return nil, nil, prefixError(err, "content of entry type %d", uint64(e.Type))
	}
	if err := e.validate(); err != nil {
		return nil, nil, err
	}
	var err error
	if p, ok := c.(proofCarrier); ok {
		e.Parts, err = p.parseProofs()
	} else {
		err = c.Validate()
	}
	if err != nil {
		return nil, nil, prefixError(err, "content of entry type %d", uint64(e.Type))
	}
	return &e, c, nil
}

func (s *Scope) validate() error {
	var ok bool
	switch s.Class {
	case ScopeCommon:
		ok = s.Case == nil && len(s.Parties) == 0
	case ScopePair:
		ok = s.Case == nil && len(s.Parties) == 2
	case ScopeCase:
		ok = s.Case != nil && len(s.Parties) >= 1
	}
	if !ok {
		return Refuse(CodeMalformed, "scope of class %d does not fit its case and parties", s.Class)
	}
	if s.Case != nil && (!s.Case.Party.Valid() || s.Case.ID.IsZero()) {
		return Refuse(CodeMalformed, "scope of a case without party or statement")
	}
	// The scope of a case can name every addressee plus the party that opened the case.
	return malformedError(checkParties("scope", s.Parties, MaxAddressees+1))
}

// Common returns the scope of an entry that concerns the whole log.
func Common() Scope { return Scope{Class: ScopeCommon, Parties: []Party{}} }

// PairScope returns the scope of an entry that concerns two parties and no case.
func PairScope(a, b Party) Scope { return Scope{Class: ScopePair, Parties: sortedParties(a, b)} }

// CaseScope returns the scope of an entry that concerns a case.
func CaseScope(c CaseID, parties ...Party) Scope {
	return Scope{Class: ScopeCase, Case: &c, Parties: sortedParties(parties...)}
}

func sortedParties(parties ...Party) []Party {
	list := slices.Clone(parties)
	slices.Sort(list)
	return slices.Compact(list)
}

// Leaf rebuilds the sender's log entry with the given statement and returns its leaf hash.
func (s *SenderEntry) Leaf(statement []byte) (tlog.Hash, error) {
	sent := s.Sent
	sent.Statement = statement
	return hashEntry(&Entry{Type: EntrySent, Time: s.Time, Salt: s.Salt, Scope: s.Scope, Cause: s.Cause}, &sent)
}

// SenderEntryOf returns the SenderEntry for an EntrySent of our log: the entry without its
// statement.
func SenderEntryOf(e *Entry, s *Sent) *SenderEntry {
	sent := *s
	sent.Statement = nil
	return &SenderEntry{Time: e.Time, Salt: e.Salt, Scope: e.Scope, Cause: e.Cause, Sent: sent}
}

// ParseSenderEntry decodes a sender's entry strictly.
func ParseSenderEntry(b []byte) (*SenderEntry, error) {
	var s SenderEntry
	if err := unmarshalPart("sender's entry", b, &s, MaxReceipt); err != nil {
		return nil, err
	}
	if len(s.Sent.Statement) != 0 {
		return nil, Refuse(CodeMalformed, "sender's entry repeats the statement")
	}
	e := Entry{Type: EntrySent, Time: s.Time, Scope: s.Scope, Cause: s.Cause}
	if err := cmp.Or(e.validate(), s.Sent.validateAllButStatement()); err != nil {
		return nil, prefixError(err, "sender's entry")
	}
	return &s, nil
}

// SequenceFor returns the statement's sequence number for addressee p, or 0.
func (s *Sent) SequenceFor(p Party) uint64 {
	for _, q := range s.Sequences {
		if q.To == p {
			return q.N
		}
	}
	return 0
}
