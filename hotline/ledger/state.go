package ledger

import (
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// RulesVersion is the rules version with which a party's first log begins. Apply follows the
// version in force in the log, so old logs replay unchanged.
const RulesVersion = 1

// rulesLateStart is the rules version with which a later generation of a log begins. It accepts a
// peer's sequence numbers from any starting point (SPEC §6.6 rule 9).
const rulesLateStart = 2

// RulesFor returns the version of the ledger's rules with which a log of this generation begins.
func RulesFor(generation uint64) (rulesVersion uint64) {
	if generation > 1 {
		return rulesLateStart
	}
	return RulesVersion
}

// State is the state of one party's ledger. It is not safe for concurrent use.
type State struct {
	// Whose log this is, under which convention and rules, and how many entries it has.
	self           hotline.Party
	generation     uint64
	convention     hotline.ID // the convention's id, fixed by the genesis entry
	rules          uint64     // version of the ledger's rules in force
	size           uint64
	checkpointSize uint64         // log size at the newest entry that needs cosigning
	tree           *tlog.Frontier // right edge of the Merkle tree; nil in a replay
	voters         []string

	// The times that limit the next entry's time (SPEC §6.1).
	time   hotline.Time // time of the newest entry
	backed hotline.Time // last time that a quorum of the nodes' clocks confirmed
	// time of the newest change that made no entry; later entries cannot be earlier
	passed hotline.Time

	// Documents in force.
	conventions []*hotline.SignedConvention // all convention versions, from version 1 on
	// newest convention version for which we have ended the duties that it made obsolete
	amendedTo       uint64
	directories     map[hotline.Party][]*hotline.SignedDirectory
	keyUses         map[keys.ID]hotline.KeyUse
	ladder          *hotline.Ladder // ladder set by an authority; if nil, directoryLadder applies
	directoryLadder *hotline.Ladder
	seatLadders     seatLadders // ladders that an authority has set for single seats
	seatDefaults    seatLadders // default ladder of each seat, derived from our directory
	posts           []Post

	// Lines, cases, and duties of the whole party.
	pairs       map[hotline.Party]*Pair
	cases       map[string]*Case
	partyDuties partyState
	pagings     map[uint64]*pageState // pages in progress, by the index of their due entry
	expiring    []expiringCase        // cases to forget, in order of expiry
	ownRecent   recents               // ids of local statements, to detect duplicates

	// Statements that the ledger asks our group to compose and sign without an officer.
	asks       map[askKey]*Ask
	closedAsks []askKey // answered or superseded requests to sign, in order of expiry

	// witnessed holds, for each other party, the newest checkpoint that our log records as cosigned
	// by us.
	witnessed   map[hotline.Party]Cosigned
	witnessedAt hotline.Time // time of the newest witnessed entry; 0 if there is none
	anchored    hotline.Time // time of the newest anchor in the log; 0: none

	working Working
	notes   *noteIndex

	// Indexes and counts over the duties, cases and signing requests above, kept for speed.
	heap           clockHeap             // timers of the open duties
	openCases      map[hotline.Party]int // number of cases, by the opening party
	unacknowledged map[hotline.Party]int // open duties to acknowledge, by peer
	openAsks       map[askKey]*Ask
	openAnswers    map[hotline.Party]int // unsigned answers that our group owes, by peer

	// These fields are used only when a log is replayed.
	part     *Part         // visible part of the log; nil: the whole log
	caseGone bool          // the replayed entry implies that its case was forgotten
	atBound  bool          // the replayed entry implies that a limit was reached
	changes  *[]DutyChange // changes of duties by the replayed entry
	// Without the rota: an amendment has ended a duty that a hidden rung may have kept open.
	endedDespiteRungs bool
	// In a projection: when each convention began to apply. That is later than its ValidFrom if it
	// was logged late.
	appliedSince []hotline.Time
}

// New returns the state of an empty log, before the genesis entry.
func New() *State {
	return &State{
		tree:            &tlog.Frontier{},
		directories:     map[hotline.Party][]*hotline.SignedDirectory{},
		directoryLadder: defaultLadder(nil, 0),
		pairs:           map[hotline.Party]*Pair{},
		cases:           map[string]*Case{},
		openCases:       map[hotline.Party]int{},
		unacknowledged:  map[hotline.Party]int{},
		ownRecent:       newExpiringIDSet(),
		asks:            map[askKey]*Ask{},
		openAsks:        map[askKey]*Ask{},
		openAnswers:     map[hotline.Party]int{},
		pagings:         map[uint64]*pageState{},
		witnessed:       map[hotline.Party]Cosigned{},
		keyUses:         map[keys.ID]hotline.KeyUse{},
		notes:           newNoteIndex(nil),
	}
}

// Pair holds the state of the line to one other party.
type Pair struct {
	Peer      hotline.Party
	NextOut   uint64 // sequence number of the next statement to the peer
	In        Window // sequence numbers of the peer seen here
	NextClock uint64
	Sent      map[hotline.ID]*Sent // statements that still lack a receipt or an acknowledgement
	// Seen remembers the peer's accepted statements that belong to no case, to resolve references
	// and detect duplicates.
	Seen recents
	// Done remembers our statements without a case that have left the outbox, because the peer may
	// still refer to them.
	Done      recents
	Duties    []*Duty
	Missed    uint64       // number of consecutive unanswered line tests
	Asked     hotline.Time // time of our newest line test
	Tested    hotline.Time // time of our newest answered line test
	RoundTrip hotline.Time // milliseconds from the newest answered line test to its reply
	Heard     hotline.Time // time of the peer's newest line test
	Here      Manned       // our last acknowledgement of a TEST statement from the peer
	There     Manned       // the peer's last acknowledgement of our TEST statement
	Late      []Late       // overdue duties without a case

	SuspendedHere, SuspendedThere bool // whether we, or the peer, suspended the whole line
	Head                          Head // newest proven head of the peer's log

	// Paced is the state of the rate limiter for the peer's directories. Each directory advances it
	// by DirectoryPace (SPEC §5.3).
	Paced hotline.Time
}

// Manned records when an officer of a party last acknowledged a TEST statement.
type Manned struct {
	At hotline.Time // when our log recorded the acknowledgement; 0 if never
	By string       // role name of the acknowledging officer
}

// Sent tracks the delivery of a local statement to one addressee, until it is fully answered.
type Sent struct {
	ID           hotline.ID
	Kind         hotline.Kind
	Status       hotline.Status
	Precedence   hotline.Precedence
	Case         *hotline.CaseID
	Index        uint64
	Sequence     uint64
	Time         hotline.Time // when the statement was tendered
	Receipted    bool         // a receipt came, or an envelope left for a party without a log
	Acknowledged bool         // an acknowledgement may arrive before the receipt
	Undelivered  bool
	Seats        hotline.Seats `cbor:",omitempty"` // the addressed seats; 0 means the whole party
	AckedBy      hotline.Seats `cbor:",omitempty"` // the addressed seats that have acknowledged
}

func compareBySequence(a, b *Sent) int { return cmp.Compare(a.Sequence, b.Sequence) }

// Urgency returns the key that orders statements for delivery: by status, precedence and age.
func (o *Sent) Urgency() hotline.Urgency {
	return hotline.Urgency{Status: o.Status, Precedence: o.Precedence, Since: o.Time}
}

// Window holds the sequence numbers that one peer has used: all up to Watermark, plus those in
// Above. A used sequence number is not accepted again (CORE §6.6).
type Window struct {
	Generation uint64
	Watermark  uint64
	Above      map[uint64]bool
}

// Stage is the progress of a case (SPEC §6.9).
type Stage uint8

// The stages of a case as a whole. The type Life gives its stage for a single addressee.
const (
	Detected       Stage = 1
	BelowThreshold Stage = 2
	NotifiableCase Stage = 3
	Tendered       Stage = 4
	Concerned      Stage = 5 // another party opened the case
	Retracted      Stage = 6 // every local alert was retracted: a new assessment is possible
	Opened         Stage = 7 // opened here by a statement other than a detection
)

func (s Stage) String() string {
	names := [...]string{"", "DETECTED", "BELOW-THRESHOLD", "NOTIFIABLE", "TENDERED", "RECEIVED", "RETRACTED", "OPENED"}
	if int(s) < len(names) {
		return names[s]
	}
	return "STAGE"
}

// Case is one case, opened here or by another party.
type Case struct {
	ID         hotline.CaseID
	Status     hotline.Status
	Precedence hotline.Precedence
	Stage      Stage
	Detected   hotline.Time // T0 as stated by the operator; 0 without a local detection
	// Opened is the committed time of the case's first entry in our log. For our own detection,
	// that is when it was adopted.
	Opened     hotline.Time
	Assessed   hotline.Time // committed time of the newest local assessment
	Touched    hotline.Time
	Parties    []hotline.Party // senders and addressees so far: each may use the case
	Assessment hotline.ID
	AssessedAt uint64 // index of the assessment's entry
	// parties named by a NOTIFIABLE assessment and still without an alert
	Untold    []hotline.Party
	Earlier   []Naming `cbor:",omitempty"` // earlier assessments with an open duty to alert
	NextClock uint64
	Known     []Known
	Told      []Told
	Duties    []*Duty
	Late      []Late        // overdue duties of this party
	Seat      hotline.Seats `cbor:",omitempty"` // local seat with the case; 0: the party as a whole
}

// Known is what the ledger remembers of one statement in a case.
type Known struct {
	ID          hotline.ID
	Kind        hotline.Kind
	From        hotline.Party
	To          []hotline.Party
	Index       uint64
	Time        hotline.Time
	Re          hotline.ID // the statement that this one refers to; zero if none
	Precedence  hotline.Precedence
	Disposition hotline.Disposition
	Alone       keys.ID         // the only author of an ACTUAL alert; zero if there were two
	Past        []hotline.Party // addressees for which the statement has expired
	Seats       hotline.Seats   `cbor:",omitempty"`
	// what the statement requests, if it is an inquiry
	Requests []hotline.Request `cbor:",omitempty"`
}

// isAddressedTo reports whether the statement went to p and has not expired for p.
func (x *Known) isAddressedTo(p hotline.Party) bool {
	return slices.Contains(x.To, p) && !slices.Contains(x.Past, p)
}

// Told records how far the delivery of a statement to one addressee has come.
type Told struct {
	Party     hotline.Party
	Statement hotline.ID
	Stage     TellStage
}

// TellStage is the progress of a statement's delivery to one addressee.
type TellStage uint8

// The stages of a statement's delivery to one addressee.
const (
	ToldTendered     TellStage = 1
	ToldReceived     TellStage = 2
	ToldAcknowledged TellStage = 3
	ToldUndelivered  TellStage = 4
	ToldRejected     TellStage = 5
	ToldHanded       TellStage = 6 // an envelope was dispatched to a party without a log
)

func (t TellStage) String() string {
	names := [...]string{"", "TENDERED", "RECEIVED", "ACKNOWLEDGED", "UNDELIVERED", "REJECTED", "HANDED"}
	if int(t) < len(names) {
		return names[t]
	}
	return "TOLD"
}

// Self returns the party that keeps this ledger.
func (s *State) Self() hotline.Party { return s.self }

// Generation returns the log's generation.
func (s *State) Generation() uint64 { return s.generation }

// Size returns the number of entries.
func (s *State) Size() uint64 { return s.size }

// Root returns the root of the tree over all entries.
func (s *State) Root() tlog.Hash {
	if s.tree == nil {
		return tlog.Hash{}
	}
	return s.tree.Root()
}

// Time returns the committed time of the newest entry.
func (s *State) Time() hotline.Time { return s.time }

// Voters returns the names of the group's voters, sorted.
func (s *State) Voters() []string { return slices.Clone(s.voters) }

// ConventionID returns the id of the convention, fixed by genesis.
func (s *State) ConventionID() hotline.ID { return s.convention }

// Conventions returns the known versions, from 1.
func (s *State) Conventions() []*hotline.SignedConvention { return slices.Clone(s.conventions) }

// Convention returns the version in force at t, or nil while no version is known. Version 1 is in
// force from the beginning of the log.
func (s *State) Convention(t hotline.Time) *hotline.SignedConvention {
	var in *hotline.SignedConvention
	for _, c := range s.conventions {
		if in == nil || c.ValidFrom <= t {
			in = c
		}
	}
	return in
}

// Directory returns the newest directory of p, or nil.
func (s *State) Directory(p hotline.Party) *hotline.SignedDirectory {
	list := s.directories[p]
	if len(list) == 0 {
		return nil
	}
	return list[len(list)-1]
}

// DirectoryNumber returns the directory of p with that number, or nil.
func (s *State) DirectoryNumber(p hotline.Party, n uint64) *hotline.SignedDirectory {
	for _, d := range s.directories[p] {
		if d.Number == n {
			return d
		}
	}
	return nil
}

// Directories returns the remembered directories of p, by number.
func (s *State) Directories(p hotline.Party) []*hotline.SignedDirectory {
	return slices.Clone(s.directories[p])
}

// Peers returns the other parties with a known directory, sorted.
func (s *State) Peers() []hotline.Party {
	var list []hotline.Party
	for p := range s.directories {
		if p != s.self {
			list = append(list, p)
		}
	}
	slices.Sort(list)
	return list
}

// Pair returns the ledger's state of our exchange with party p, or nil if there is none.
func (s *State) Pair(p hotline.Party) *Pair { return s.pairs[p] }

// Cases returns the remembered cases, sorted by opening time and name.
func (s *State) Cases() []*Case {
	return slices.SortedFunc(maps.Values(s.cases), func(a, b *Case) int {
		if a.Opened != b.Opened { // Key allocates, and a node lists its cases each second
			return cmp.Compare(a.Opened, b.Opened)
		}
		return cmp.Compare(a.ID.Key(), b.ID.Key())
	})
}

// Case returns a remembered case, or nil.
func (s *State) Case(id hotline.CaseID) *Case { return s.cases[id.Key()] }

// Ladder returns the ladder in force: the committed one, or a default made from the directory.
func (s *State) Ladder() *hotline.Ladder { return cmp.Or(s.ladder, s.directoryLadder) }

// LadderNumber returns the number of the committed ladder; 0: there is none.
func (s *State) LadderNumber() uint64 {
	if s.ladder == nil {
		return 0
	}
	return s.ladder.Number
}

// Outbox returns the statements for p that lack a receipt, by sequence number.
func (s *State) Outbox(p hotline.Party) []*Sent {
	pair := s.pairs[p]
	if pair == nil {
		return nil
	}
	var list []*Sent
	for _, o := range pair.Sent {
		if !o.Receipted {
			list = append(list, o)
		}
	}
	slices.SortFunc(list, compareBySequence)
	return list
}

// ForEnvelopes returns the statements that an envelope may carry to p, by sequence number: those in
// Outbox and, for a party without a log, also those already dispatched but not acknowledged.
func (s *State) ForEnvelopes(p hotline.Party) []*Sent {
	pair := s.pairs[p]
	if pair == nil || s.KeepsLog(p) {
		return s.Outbox(p)
	}
	return slices.SortedFunc(maps.Values(pair.Sent), compareBySequence)
}

// Key returns a public key from a remembered directory of p, for the check of a signature. Apply
// decides whether the key was allowed to sign.
func (s *State) Key(p hotline.Party, id keys.ID) (keys.Public, bool) {
	list := s.directories[p]
	for i := len(list) - 1; i >= 0; i-- {
		d := list[i]
		if d.ServiceID() == id {
			return d.Service, true
		}
		if o := d.Officer(id); o != nil {
			return o.Key, true
		}
	}
	return keys.Public{}, false
}

func (s *State) getOrCreatePair(p hotline.Party) *Pair {
	pair := s.pairs[p]
	if pair == nil {
		pair = &Pair{Peer: p, NextOut: 1, Sent: map[hotline.ID]*Sent{}, Seen: newExpiringIDSet(),
			Done: newExpiringIDSet(), In: Window{Above: map[uint64]bool{}}}
		s.pairs[p] = pair
	}
	return pair
}

func (c *Case) findStatement(id hotline.ID) *Known {
	for i := range c.Known {
		if c.Known[i].ID == id {
			return &c.Known[i]
		}
	}
	return nil
}

func (c *Case) setDeliveryStage(p hotline.Party, id hotline.ID, stage TellStage) {
	for i := range c.Told {
		if c.Told[i].Party == p && c.Told[i].Statement == id {
			c.Told[i].Stage = stage
			return
		}
	}
	c.Told = append(c.Told, Told{Party: p, Statement: id, Stage: stage})
}

func (c *Case) addParties(parties ...hotline.Party) {
	c.Parties = append(c.Parties, parties...)
	slices.Sort(c.Parties)
	c.Parties = slices.Compact(c.Parties)
}
