package desk

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ready"
)

// Reply is one answer of a node. An empty Code means success. In a stream, a reply with a code is
// the last one.
type Reply struct {
	Version   uint64         `cbor:"1,keyasint"` // the protocol version, which Serve sets
	Code      hotline.Code   `cbor:"2,keyasint,omitempty"`
	Text      string         `cbor:"3,keyasint,omitempty"` // human-readable explanation
	Status    *StatusView    `cbor:"4,keyasint,omitempty"`
	Documents *DocumentsView `cbor:"5,keyasint,omitempty"`
	Submit    *SubmitView    `cbor:"6,keyasint,omitempty"`
	Draft     *DraftView     `cbor:"7,keyasint,omitempty"`
	// Hits may accompany an error code, and then counts the hits accepted before the refusal.
	Hits     *HitsView       `cbor:"8,keyasint,omitempty"`
	Triage   *TriageView     `cbor:"9,keyasint,omitempty"`
	Inbox    *InboxView      `cbor:"10,keyasint,omitempty"`
	Show     *ShowView       `cbor:"11,keyasint,omitempty"`
	Event    *Event          `cbor:"12,keyasint,omitempty"`
	Export   *ExportChunk    `cbor:"13,keyasint,omitempty"`
	Ladder   *hotline.Ladder `cbor:"14,keyasint,omitempty"`
	Backup   *BackupChunk    `cbor:"15,keyasint,omitempty"`
	Proof    *ProofView      `cbor:"16,keyasint,omitempty"`
	Build    *hotline.Build  `cbor:"17,keyasint,omitempty"`
	Outgoing *OutgoingView   `cbor:"18,keyasint,omitempty"`
	Incoming *IncomingView   `cbor:"19,keyasint,omitempty"`
	Keep     *KeepView       `cbor:"20,keyasint,omitempty"`
	Piece    *PieceView      `cbor:"21,keyasint,omitempty"`
	Bodies   *BodiesView     `cbor:"37,keyasint,omitempty"`
	CacheKey *CacheKeyView   `cbor:"38,keyasint,omitempty"`
	File     *FileView       `cbor:"22,keyasint,omitempty"`
	Paths    *PathsView      `cbor:"44,keyasint,omitempty"`
	Ready    *ready.Report   `cbor:"23,keyasint,omitempty"`
	Duties   *DutiesView     `cbor:"24,keyasint,omitempty"`

	Attention *AttentionView `cbor:"50,keyasint,omitempty"` // beside Status, if asked for
	Take      *TakeView      `cbor:"51,keyasint,omitempty"`
	Notebook  *NotebookView  `cbor:"70,keyasint,omitempty"`

	Fork *ForkPiece `cbor:"80,keyasint,omitempty"`

	Events *EventsView `cbor:"34,keyasint,omitempty"`
	// Stale accompanies each reply to a read if the node is not current; an empty stream then has
	// one reply with nothing else.
	Stale *Stale `cbor:"60,keyasint,omitempty"`
}

// KeepView reports an upload's progress: how many bytes of the file a quorum of the group's nodes
// has stored.
type KeepView struct {
	Held uint64 `cbor:"1,keyasint" json:"held"`
}

// PieceView is a piece of a sealed file. It is empty if no node of the group has the requested
// offset yet.
type PieceView struct {
	Bytes []byte `cbor:"1,keyasint" json:"bytes"`
}

// FileView describes a file attached to a statement, and how much of it the answering node has.
type FileView struct {
	Statement hotline.ID    `cbor:"1,keyasint" json:"statement"`
	From      hotline.Party `cbor:"2,keyasint" json:"from"`
	Since     hotline.Time  `cbor:"3,keyasint" json:"since"`
	Name      string        `cbor:"4,keyasint" json:"name"` // the file name as its author wrote it
	Size      uint64        `cbor:"5,keyasint" json:"size"`
	TLP       hotline.TLP   `cbor:"6,keyasint" json:"tlp"`
	Sealed    hotline.ID    `cbor:"7,keyasint" json:"sealed"` // SHA-256 of the sealed file
	Total     uint64        `cbor:"8,keyasint" json:"total"`  // size of the sealed file, in bytes
	Held      uint64        `cbor:"9,keyasint" json:"held"`
	Whole     bool          `cbor:"10,keyasint" json:"whole"`
	// Draft is set if the statement with this file still waits for a signature.
	Draft bool `cbor:"11,keyasint,omitempty" json:"draft,omitempty"`
	// Gone says why no node that answers has the file, if it will not come.
	Gone files.Gone `cbor:"12,keyasint,omitempty" json:"gone,omitempty"`
}

// OutgoingView is a local statement with an envelope for one addressee.
type OutgoingView struct {
	Statement EnvelopeItem `cbor:"1,keyasint" json:"statement"`
	// when the statement was committed to our log
	Tendered hotline.Time `cbor:"2,keyasint" json:"tendered"`
	Envelope []byte       `cbor:"3,keyasint,omitempty" json:"-"`
}

// IncomingView reports what the group did with an imported envelope.
type IncomingView struct {
	From hotline.Party `cbor:"1,keyasint" json:"from"`
	// Statement is the statement that the envelope delivered. Receipt is our group's receipt for
	// it, absent if the statement was rejected.
	Statement *EnvelopeItem `cbor:"2,keyasint,omitempty" json:"statement,omitempty"`
	Receipt   []byte        `cbor:"3,keyasint,omitempty" json:"-"`
	// Receipted holds the local statements that From has receipted.
	Receipted []EnvelopeItem `cbor:"4,keyasint,omitempty" json:"receipted,omitempty"`
}

// EnvelopeItem names a statement that an envelope carries or answers.
type EnvelopeItem struct {
	ID         hotline.ID         `cbor:"1,keyasint" json:"id"`
	Kind       hotline.Kind       `cbor:"2,keyasint,omitempty" json:"kind,omitempty"`
	Status     hotline.Status     `cbor:"3,keyasint,omitempty" json:"status,omitempty"`
	Precedence hotline.Precedence `cbor:"4,keyasint,omitempty" json:"precedence,omitempty"`
	// Known is set if our log already held the statement.
	Known bool `cbor:"5,keyasint,omitempty" json:"known,omitempty"`
	// set for a rejected statement or a refused receipt
	Code hotline.Code `cbor:"6,keyasint,omitempty" json:"code,omitempty"`
	Text string       `cbor:"7,keyasint,omitempty" json:"text,omitempty"`
}

// DocumentsView carries raw documents, as many as fit one message.
type DocumentsView struct {
	Raw [][]byte `cbor:"1,keyasint" json:"raw"`
	// LongKnown lists the parties for which desks need no longer point out a replaced root key,
	// because our log has held a directory under the new key for 90 days (SPEC §5.1 rule 16). Each
	// value is the version of the convention that replaced the key.
	LongKnown map[hotline.Party]uint64 `cbor:"2,keyasint,omitempty" json:"-"`
}

// SubmitView says at which index and time a submitted statement was logged.
type SubmitView struct {
	ID        hotline.ID         `cbor:"1,keyasint" json:"id"`
	Index     uint64             `cbor:"2,keyasint" json:"index"`
	Time      hotline.Time       `cbor:"3,keyasint" json:"time"` // committed time
	Sequences []hotline.Sequence `cbor:"4,keyasint,omitempty" json:"sequences,omitempty"`
	// the ledger held the statement before this request
	Existing bool `cbor:"5,keyasint,omitempty" json:"existing,omitempty"`
}

// DraftView is one statement that waits for its next author. The group opens Body, so that the
// second officer sees the text before signing; officers without the right to read bodies get none.
type DraftView struct {
	ID    hotline.ID   `cbor:"1,keyasint" json:"id"`
	Raw   []byte       `cbor:"2,keyasint" json:"raw"`
	Since hotline.Time `cbor:"3,keyasint" json:"since"`
	Body  []byte       `cbor:"4,keyasint,omitempty" json:"body,omitempty"`
	// Blind is the 32-byte blinding value that, hashed with Body, gives the commitment in the
	// header.
	Blind []byte `cbor:"5,keyasint,omitempty" json:"blind,omitempty"`
}

// HitsView says how many hits the group accepted, counted from the start of the request.
type HitsView struct {
	Taken uint64 `cbor:"1,keyasint" json:"taken"`
	// hotline.HitReceipt for the taken hits, signed by the service key
	Receipt []byte `cbor:"2,keyasint,omitempty" json:"receipt,omitempty"`
}

// TriageView carries hits, as many as fit one message.
type TriageView struct {
	Hits []hotline.Hit `cbor:"1,keyasint" json:"hits"`
	// Lost counts all hits that the group has ever refused because the triage queue was full.
	Lost uint64 `cbor:"2,keyasint,omitempty" json:"lost,omitempty"`
}

// Direction is the way in which a statement entered the ledger.
type Direction string

const (
	Sent     Direction = "sent"     // our statement to other parties
	Received Direction = "received" // statement of another party
	Kept     Direction = "kept"     // local statement that is not sent to anyone
)

// Stage is the progress of a statement towards one addressee, or of a case.
type Stage string

// The stages of a case, named as in the ledger.
const (
	StageTendered     Stage = "TENDERED"
	StageReceived     Stage = "RECEIVED"
	StageAcknowledged Stage = "ACKNOWLEDGED"
	StageUndelivered  Stage = "UNDELIVERED"
	StageRejected     Stage = "REJECTED"
	StageHanded       Stage = "HANDED" // to a party without a log: an envelope has left (SPEC §5.5)
)

// InboxView is one page of the list of statements, newest first.
type InboxView struct {
	Items []InboxItem `cbor:"1,keyasint" json:"items"`
	// More is set if older items exist. Request them with Before set to the last item's Index.
	More bool `cbor:"2,keyasint,omitempty" json:"more,omitempty"`
	// Before, if set, is the cursor for the next request, instead of the last Index. It is set only
	// for filtered requests, since a long stretch of the log may contain no match.
	Before uint64 `cbor:"3,keyasint,omitempty" json:"-"`
}

// InboxItem is one statement in the ledger, without its body.
type InboxItem struct {
	Index uint64 `cbor:"1,keyasint" json:"index"`
	// when the statement was committed to the log
	Time       hotline.Time       `cbor:"2,keyasint" json:"time"`
	ID         hotline.ID         `cbor:"3,keyasint" json:"id"`
	Kind       hotline.Kind       `cbor:"4,keyasint" json:"kind"`
	From       hotline.Party      `cbor:"5,keyasint" json:"from"`
	To         []hotline.Party    `cbor:"6,keyasint,omitempty" json:"to,omitempty"`
	Case       *hotline.CaseID    `cbor:"7,keyasint,omitempty" json:"case,omitempty"`
	Re         *hotline.ID        `cbor:"8,keyasint,omitempty" json:"re,omitempty"`
	Precedence hotline.Precedence `cbor:"9,keyasint" json:"precedence"`
	Status     hotline.Status     `cbor:"10,keyasint" json:"status"`
	Direction  Direction          `cbor:"11,keyasint" json:"direction"`
	// set if we rejected the statement
	Code hotline.Code `cbor:"12,keyasint,omitempty" json:"code,omitempty"`
	// Ack is set for a received statement that an officer must acknowledge.
	Ack        *AckView        `cbor:"13,keyasint,omitempty" json:"ack,omitempty"`
	Addressees []AddresseeView `cbor:"14,keyasint,omitempty" json:"addressees,omitempty"`
	Verdict    hotline.Verdict `cbor:"15,keyasint,omitempty" json:"verdict,omitempty"`
	// Seats are the seats named in the statement's header; absent means the party as a whole.
	Seats hotline.Seats `cbor:"16,keyasint,omitempty" json:"seats,omitempty"`
	// These are sent only for InboxRequest.Answers.
	Issued      hotline.Time         `cbor:"17,keyasint,omitempty" json:"-"`
	Disposition hotline.Disposition  `cbor:"18,keyasint,omitempty" json:"-"`
	Confirms    hotline.Confirmation `cbor:"19,keyasint,omitempty" json:"-"`
	// These are sent only for InboxRequest.Phrases. Read is set if the node has opened the body,
	// and Phrase if that holds one of the two phrases about the traffic.
	Requests []hotline.Request    `cbor:"20,keyasint,omitempty" json:"-"`
	Phrase   hotline.Confirmation `cbor:"21,keyasint,omitempty" json:"-"`
	Read     bool                 `cbor:"22,keyasint,omitempty" json:"-"`
	// Retracted is never sent. The desk sets it from the retractions in the log.
	Retracted *Retraction `cbor:"-" json:"retracted,omitempty"`
	// Title and its label are never sent either. The desk sets them from the opened statement.
	Title string      `cbor:"-" json:"title,omitempty"`
	TLP   hotline.TLP `cbor:"-" json:"tlp,omitempty"`
}

// Retraction names the statement by which an author retracted another.
type Retraction struct {
	ID     hotline.ID   `json:"id"`
	Issued hotline.Time `json:"issued"`
	Reason hotline.Code `json:"reason"`
	// Corrected is set if the retraction is part of a correction, which leaves the statement
	// standing but for the values in Wrong.
	Corrected bool     `json:"-"`
	Wrong     []string `json:"-"`
}

// AckView describes our duty to acknowledge a received statement.
type AckView struct {
	// the deadline; 0 once the ledger has dropped the duty
	Deadline     hotline.Time `cbor:"1,keyasint,omitempty" json:"deadline,omitempty"`
	Overdue      bool         `cbor:"2,keyasint,omitempty" json:"overdue,omitempty"`
	Acknowledged bool         `cbor:"3,keyasint,omitempty" json:"acknowledged,omitempty"`
	// Seats are the addressed seats of this party that still have to acknowledge; absent: the party
	// as a whole.
	Seats hotline.Seats `cbor:"4,keyasint,omitempty" json:"seats,omitempty"`
}

// AddresseeView is the progress of a sent statement towards one addressee.
type AddresseeView struct {
	Party    hotline.Party `cbor:"1,keyasint" json:"party"`
	Stage    Stage         `cbor:"2,keyasint" json:"stage"`
	Sequence uint64        `cbor:"3,keyasint,omitempty" json:"sequence,omitempty"`
	// Awaited lists the addressed seats that have not acknowledged yet. It is absent if all have,
	// or if the statement addresses the party as a whole.
	Awaited hotline.Seats `cbor:"4,keyasint,omitempty" json:"awaited,omitempty"`
}

// ShowView is one statement with everything that the group has recorded about it.
type ShowView struct {
	Item  InboxItem     `cbor:"1,keyasint" json:"item"`
	Raw   []byte        `cbor:"2,keyasint" json:"raw"`
	Scope hotline.Scope `cbor:"3,keyasint" json:"scope"`
	Marks hotline.Marks `cbor:"4,keyasint,omitempty" json:"marks,omitempty"`
	// Tender says where and when the sender, which may be our party, logged the statement.
	Tender *hotline.Claims `cbor:"5,keyasint,omitempty" json:"tender,omitempty"`
	// Receipts holds the claims of every addressee's receipt for a sent statement, and of our own
	// receipt for a received one.
	Receipts []hotline.Claims `cbor:"6,keyasint,omitempty" json:"receipts,omitempty"`
	// Body and Blind are set if the body is sealed, the group can open it, and the officer may read
	// bodies. Raw holds an unsealed body.
	Body []byte `cbor:"7,keyasint,omitempty" json:"body,omitempty"`
	// the 32-byte blinding value of the body's commitment
	Blind []byte `cbor:"8,keyasint,omitempty" json:"blind,omitempty"`
	// Unreadable says why the plaintext of a sealed body is not included.
	Unreadable string `cbor:"9,keyasint,omitempty" json:"unreadable,omitempty"`
	// Case is the progress of the statement's case; absent without a case, and after the ledger has
	// dropped it.
	Case *CaseView `cbor:"10,keyasint,omitempty" json:"case,omitempty"`
	// Late holds local overdue duties of the case or of the line, the newest last, at most
	// hotline.MaxDeskDuties.
	Late []LateView `cbor:"11,keyasint,omitempty" json:"late,omitempty"`
	// Handed has an element for each party without a log to which an envelope was dispatched.
	// Brought names the officer or node that imported the envelope with a statement from such a
	// party.
	Handed  []HandedView `cbor:"12,keyasint,omitempty" json:"handed,omitempty"`
	Brought string       `cbor:"13,keyasint,omitempty" json:"brought,omitempty"`
	// PassedOn holds the signed claims of parties that relayed our statement in an envelope (suite
	// 2).
	PassedOn []PassedOnView `cbor:"14,keyasint,omitempty" json:"passed_on,omitempty"`
}

// HandedView is our record that an envelope was dispatched to a party without a log. It does not
// prove arrival.
type HandedView struct {
	Party hotline.Party `cbor:"1,keyasint" json:"party"`
	At    hotline.Time  `cbor:"2,keyasint" json:"at"`
	By    string        `cbor:"3,keyasint" json:"by"` // name of the officer or node
}

// PassedOnView is a party's claim that it relayed an envelope (SPEC §4.39).
type PassedOnView struct {
	By hotline.Party `cbor:"1,keyasint" json:"by"`
	To hotline.Party `cbor:"2,keyasint" json:"to"`
	// time of issue, by that party's clock
	Time hotline.Time `cbor:"3,keyasint" json:"time"`
	// empty if an envelope came back as the answer
	Answer hotline.Code `cbor:"4,keyasint,omitempty" json:"answer,omitempty"`
	// id of the statement that makes the claim
	ID hotline.ID `cbor:"5,keyasint" json:"id"`
}

// CaseView is the progress of a case, with the times of its stages.
type CaseView struct {
	ID    hotline.CaseID `cbor:"1,keyasint" json:"id"`
	Stage Stage          `cbor:"2,keyasint" json:"stage"`
	// time of detection (T0), if we detected the incident
	Detected hotline.Time `cbor:"3,keyasint,omitempty" json:"detected,omitempty"`
	// Opened is the committed time of the case's first entry. For our own detection, that is when
	// it was adopted.
	Opened hotline.Time `cbor:"4,keyasint" json:"opened"`
	// when the assessment was committed to the log
	Assessed hotline.Time `cbor:"5,keyasint,omitempty" json:"assessed,omitempty"`
	Lives    []LifeView   `cbor:"6,keyasint,omitempty" json:"lives,omitempty"`
	// Seat is our seat that handles the case; absent means the party as a whole.
	Seat hotline.Seats `cbor:"7,keyasint,omitempty" json:"seat,omitempty"`
}

// LifeView is the progress of a case between the warning party and one warned party (SPEC §6.9).
type LifeView struct {
	Teller hotline.Party `cbor:"1,keyasint" json:"teller"`
	Told   hotline.Party `cbor:"2,keyasint" json:"told"`
	Stage  Stage         `cbor:"3,keyasint" json:"stage"`
	// Marks are flags that apply in addition to the stage, such as UNDELIVERED or INQUIRY-OPEN.
	Marks []string `cbor:"4,keyasint,omitempty" json:"marks,omitempty"`
}

// LateView is a local duty that is or was overdue.
type LateView struct {
	Class   hotline.Duty  `cbor:"1,keyasint" json:"class"`
	Subject hotline.ID    `cbor:"2,keyasint" json:"subject"`
	Peer    hotline.Party `cbor:"3,keyasint,omitempty" json:"peer,omitempty"`
	Due     hotline.Time  `cbor:"4,keyasint" json:"due"`
	// Entry is the index of the entry that recorded the missed deadline. A late reason refers to
	// it.
	Entry uint64 `cbor:"5,keyasint" json:"entry"`
	// when the duty was done; 0 if it is still open
	Done hotline.Time `cbor:"6,keyasint,omitempty" json:"done,omitempty"`
	// reason for the lateness; absent if none was given
	Reason hotline.Code `cbor:"7,keyasint,omitempty" json:"reason,omitempty"`
	// the seat that owed the duty; absent: the whole party
	Seat hotline.Seats `cbor:"8,keyasint,omitempty" json:"seat,omitempty"`
}

// PostView names the officer who is on duty in a role, according to the last handover.
type PostView struct {
	Role hotline.Role `cbor:"1,keyasint" json:"role"`
	// the officer's role name, such as XA-L3
	Officer string       `cbor:"2,keyasint" json:"officer"`
	Since   hotline.Time `cbor:"3,keyasint" json:"since"`
}

// StatusView is the state of one node and of its group.
type StatusView struct {
	Party hotline.Party `cbor:"1,keyasint" json:"party"`
	Node  string        `cbor:"2,keyasint" json:"node"`
	// the node's Raft role: leader, follower, candidate or learner
	Role string `cbor:"3,keyasint" json:"role"`
	// name of the leading node; absent while there is none
	Leader string `cbor:"4,keyasint,omitempty" json:"leader,omitempty"`
	// generation of the log
	Generation uint64 `cbor:"5,keyasint" json:"generation"`
	// number of entries in the log
	Size uint64 `cbor:"6,keyasint" json:"size"`
	// root of the tree at Size
	Root hotline.ID `cbor:"7,keyasint" json:"root"`
	// committed time of the newest entry
	Time hotline.Time `cbor:"8,keyasint" json:"time"`
	// this node's clock
	Clock      hotline.Time `cbor:"9,keyasint" json:"clock"`
	Convention hotline.ID   `cbor:"10,keyasint" json:"convention"` // the convention's id
	// the convention version in force
	ConventionVersion uint64 `cbor:"11,keyasint" json:"convention_version"`
	// number of the party's own directory in force
	Directory uint64 `cbor:"12,keyasint" json:"directory"`
	// names of the voting nodes, sorted
	Voters []string `cbor:"13,keyasint" json:"voters"`
	// names of the nodes without a vote
	Learners []string `cbor:"14,keyasint,omitempty" json:"learners,omitempty"`
	// number of hits waiting for triage
	Triage uint64 `cbor:"15,keyasint" json:"triage"`
	Drafts uint64 `cbor:"16,keyasint" json:"drafts"`
	// the other parties, sorted by code
	Peers []PeerView `cbor:"17,keyasint,omitempty" json:"peers,omitempty"`
	// Duties holds the open duties that SetDuties chooses, at most hotline.MaxDeskDuties.
	// MoreDuties is the number of the other open duties.
	Duties     []DutyView `cbor:"18,keyasint,omitempty" json:"duties,omitempty"`
	MoreDuties uint64     `cbor:"19,keyasint,omitempty" json:"more_duties,omitempty"`
	// Alarms holds a sentence for each finding of package ready. It is empty when all is well.
	Alarms []string `cbor:"20,keyasint,omitempty" json:"alarms,omitempty"`
	// number of the ladder in force; 0: the default ladder made from the directory
	Ladder uint64 `cbor:"21,keyasint,omitempty" json:"ladder,omitempty"`
	// Posts lists the officers on duty, according to the recorded handovers.
	Posts []PostView `cbor:"22,keyasint,omitempty" json:"posts,omitempty"`
	// Observer is set while this party is an observer (SPEC §5.1).
	Observer bool `cbor:"23,keyasint,omitempty" json:"observer,omitempty"`
	// Cosigned holds the witnesses of the party's log; absent before the first cosignature.
	Cosigned *CosignedView `cbor:"24,keyasint,omitempty" json:"cosigned,omitempty"`
	// Parties is the number of parties to the convention. With only two, there is no independent
	// witness.
	Parties uint64 `cbor:"25,keyasint,omitempty" json:"parties,omitempty"`
	// Build is the version of the node's program. The client adds it from Reply.Build: a client of
	// an older version would refuse a new field here.
	Build *hotline.Build `cbor:"-" json:"build,omitempty"`
	// Findings and Programs are not sent in this view, because older clients would refuse them. The
	// client copies them from Reply.Ready.
	Findings []ready.Finding `cbor:"-" json:"findings,omitempty"`
	Programs []ready.Program `cbor:"-" json:"programs,omitempty"`
	// Suite is the suite of the convention in force. The client fills it in from its own copy of
	// the convention.
	Suite uint64 `cbor:"-" json:"suite,omitempty"`
	// Rows holds all open duties, with similar ones folded into one row. The client fills it in.
	Rows *DutiesView `cbor:"-" json:"-"`
	// Attention lists all that needs a person. The client copies it from Reply.Attention.
	Attention *AttentionView `cbor:"-" json:"attention,omitempty"`
}

// CosignedView is the newest cosigned checkpoint of the party's log that the node knows.
type CosignedView struct {
	// number of log entries that the cosigned checkpoint covers
	Size uint64 `cbor:"1,keyasint" json:"size"`
	// the witnesses that cosigned, sorted by party
	By []WitnessView `cbor:"2,keyasint,omitempty" json:"by,omitempty"`
}

// WitnessView is a party that has cosigned a checkpoint with both its keys.
type WitnessView struct {
	Party hotline.Party `cbor:"1,keyasint" json:"party"`
	// time of the cosignature by the witness's clock, in whole seconds
	At hotline.Time `cbor:"2,keyasint" json:"at"`
	// Observer is set if the witness is an observer, and so independent of any two parties in a
	// dispute (SPEC §7.8).
	Observer bool `cbor:"3,keyasint,omitempty" json:"observer,omitempty"`
}

// LinkState is the current state of the line to a peer.
type LinkState string

// The states of the line to another party.
const (
	LinkUp     LinkState = "up"
	LinkDown   LinkState = "down"   // there is no connection to the peer
	LinkSilent LinkState = "silent" // connected, but the peer does not answer
	LinkNone   LinkState = "none"   // a party without a log, reachable only by envelope
)

// PeerView describes the line to one other party.
type PeerView struct {
	Party hotline.Party `cbor:"1,keyasint" json:"party"`
	Link  LinkState     `cbor:"2,keyasint" json:"link"`
	// number of our statements that the peer has not receipted
	Outbox uint64 `cbor:"3,keyasint" json:"outbox"`
	// time of the last line test that the peer answered
	Tested hotline.Time `cbor:"4,keyasint,omitempty" json:"tested,omitempty"`
	// number of consecutive unanswered line tests
	Missed    uint64 `cbor:"5,keyasint,omitempty" json:"missed,omitempty"`
	Directory uint64 `cbor:"6,keyasint,omitempty" json:"directory,omitempty"`
	// newest cosigned head of the peer's log that this node knows
	Head *hotline.PeerHead `cbor:"7,keyasint,omitempty" json:"head,omitempty"`
	// time of our newest line test
	Asked hotline.Time `cbor:"8,keyasint,omitempty" json:"asked,omitempty"`
	// RoundTrip is the time in milliseconds from the last answered line test to its reply,
	// including both commits.
	RoundTrip uint64 `cbor:"9,keyasint,omitempty" json:"round_trip_ms,omitempty"`
	// time of the peer's newest line test
	Heard hotline.Time `cbor:"10,keyasint,omitempty" json:"heard,omitempty"`
	// Rings lists the active alarms of the line, by their duty: line-answered or line-heard.
	Rings []hotline.Duty `cbor:"11,keyasint,omitempty" json:"rings,omitempty"`
	// our last acknowledgement of a TEST statement from the peer
	Here ManView `cbor:"12,keyasint,omitzero" json:"here,omitzero"`
	// the peer's last acknowledgement of our TEST statement
	There ManView `cbor:"13,keyasint,omitzero" json:"there,omitzero"`
	// Confirmed is when the peer last checked its contact data, according to its directory.
	Confirmed hotline.Time `cbor:"14,keyasint,omitempty" json:"confirmed,omitempty"`
	// Nodes describes this node's connection to each of the peer's nodes, in the order of the
	// peer's directory.
	Nodes []NodeView `cbor:"15,keyasint,omitempty" json:"nodes,omitempty"`
	// whether the peer is an observer (SPEC §5.1)
	Observer bool `cbor:"16,keyasint,omitempty" json:"observer,omitempty"`
}

// ManView says when and by which officer a TEST statement was last acknowledged.
type ManView struct {
	At hotline.Time `cbor:"1,keyasint" json:"at"`
	By string       `cbor:"2,keyasint" json:"by"` // role name of the acknowledging officer
}

// NodeView describes the connection from the answering node to one node of a peer.
type NodeView struct {
	Node string    `cbor:"1,keyasint" json:"node"`
	Link LinkState `cbor:"2,keyasint" json:"link"`
	// when the connection last opened or closed
	Since hotline.Time `cbor:"3,keyasint" json:"since"`
	// smoothed round-trip time, in microseconds
	RTT uint64 `cbor:"4,keyasint,omitempty" json:"rtt_us,omitempty"`
	// how far the peer node's clock is ahead of this node's, ms
	Ahead int64 `cbor:"5,keyasint,omitempty" json:"ahead_ms,omitempty"`
	// Greeted is when the peer's node last answered a hello, which is how Ahead is measured; 0
	// means never.
	Greeted hotline.Time `cbor:"6,keyasint,omitempty" json:"greeted,omitempty"`
	// line tests that this node, as leader, delivered to that node
	Taken uint64 `cbor:"7,keyasint,omitempty" json:"taken,omitempty"`
	// time of the newest line test delivered to that node
	TakenAt hotline.Time `cbor:"8,keyasint,omitempty" json:"taken_at,omitempty"`
	// number of failed attempts on this path
	Failed uint64 `cbor:"9,keyasint,omitempty" json:"failed,omitempty"`
	// why the path is down
	Error string `cbor:"10,keyasint,omitempty" json:"error,omitempty"`
}

// EventType is the kind of change in the log or on the link.
type EventType string

// The events that a watching desk receives.
const (
	// the watch has begun: Index is the log's size, Time the committed time
	EventBegin    EventType = "begin"
	EventReceived EventType = "received" // a peer's statement was accepted
	EventAccepted EventType = "accepted" // the ledger has taken a local statement
	EventSettled  EventType = "settled"  // a peer's receipt is committed
	EventPage     EventType = "page"     // the officers on a rung are woken
	EventStop     EventType = "stop"     // the duty is done: its pages end
	// a timer of a duty has fired; Overdue is set at the deadline
	EventDue       EventType = "due"
	EventWake      EventType = "wake"      // a new hit or draft waits; Text names it
	EventPublished EventType = "published" // a document is in force
	// EventLost means that the client read too slowly and missed events; Index is their number. The
	// client must request status and inbox again.
	EventLost EventType = "lost"
	// the log was recovered into a new generation; only in an EventsView
	EventRecovered EventType = "recovered"
)

// Event is one change, with facts from the header of its statement.
type Event struct {
	Type       EventType          `cbor:"1,keyasint" json:"type"`
	Index      uint64             `cbor:"2,keyasint,omitempty" json:"index,omitempty"`
	Time       hotline.Time       `cbor:"3,keyasint" json:"time"` // committed time
	ID         hotline.ID         `cbor:"4,keyasint,omitzero" json:"id,omitzero"`
	Kind       hotline.Kind       `cbor:"5,keyasint,omitempty" json:"kind,omitempty"`
	From       hotline.Party      `cbor:"6,keyasint,omitempty" json:"from,omitempty"`
	To         []hotline.Party    `cbor:"7,keyasint,omitempty" json:"to,omitempty"`
	Peer       hotline.Party      `cbor:"8,keyasint,omitempty" json:"peer,omitempty"`
	Case       *hotline.CaseID    `cbor:"9,keyasint,omitempty" json:"case,omitempty"`
	Re         *hotline.ID        `cbor:"10,keyasint,omitempty" json:"re,omitempty"`
	Precedence hotline.Precedence `cbor:"11,keyasint,omitempty" json:"precedence,omitempty"`
	Status     hotline.Status     `cbor:"12,keyasint,omitempty" json:"status,omitempty"`
	Duty       hotline.Duty       `cbor:"13,keyasint,omitempty" json:"duty,omitempty"`
	Due        hotline.Time       `cbor:"14,keyasint,omitempty" json:"due,omitempty"`
	Overdue    bool               `cbor:"15,keyasint,omitempty" json:"overdue,omitempty"`
	Office     string             `cbor:"16,keyasint,omitempty" json:"office,omitempty"`
	Targets    []string           `cbor:"17,keyasint,omitempty" json:"targets,omitempty"`
	// Text depends on the event's type: the key of a hit, the word "draft", or the name of a
	// document.
	Text string `cbor:"18,keyasint,omitempty" json:"text,omitempty"`
	// the seat that owes the duty; absent: the whole party
	Seat hotline.Seats `cbor:"19,keyasint,omitempty" json:"seat,omitempty"`

	// Cursor and TLP are set only in an EventsView, because older desks refuse them in a watch.
	Cursor string      `cbor:"20,keyasint,omitempty" json:"cursor,omitempty"`
	TLP    hotline.TLP `cbor:"21,keyasint,omitempty" json:"tlp,omitempty"`
}

// ExportChunk holds entries of the log, about hotline.ExportChunk bytes. The last chunk has a
// signed checkpoint of exactly Size.
type ExportChunk struct {
	From    uint64   `cbor:"1,keyasint" json:"from"` // index of Entries[0]
	Entries [][]byte `cbor:"2,keyasint,omitempty" json:"entries,omitempty"`
	// size of the exported tree, the same in every chunk
	Size uint64 `cbor:"3,keyasint" json:"size"`
	// the signed checkpoint, sent only in the last chunk
	Checkpoint []byte `cbor:"4,keyasint,omitempty" json:"checkpoint,omitempty"`
	// Cosigned is the newest cosigned checkpoint that is not larger than Size. Only the last chunk
	// has it.
	Cosigned []byte `cbor:"5,keyasint,omitempty" json:"cosigned,omitempty"`
}

// ProofView is the proof of a statement's entry for an outsider (SPEC §7.9).
type ProofView struct {
	Index uint64 `cbor:"1,keyasint" json:"index"`
	// the log entry; its bodies stay sealed
	Entry []byte `cbor:"2,keyasint" json:"entry"`
	// Cosigned is the log size of the newest cosigned checkpoint, or 0 if there is none.
	Cosigned uint64 `cbor:"3,keyasint,omitempty" json:"cosigned,omitempty"`
	// Proof is a C2SP tlog-proof. It is absent until a cosigned checkpoint covers the entry.
	Proof []byte `cbor:"4,keyasint,omitempty" json:"proof,omitempty"`
	// OutsideKeys holds the verifier keys of the outside witnesses in Proof, as the node's settings
	// give them. It is set only if the request asked for such witnesses.
	OutsideKeys []string `cbor:"5,keyasint,omitempty" json:"outside_keys,omitempty"`
}

// BackupChunk holds a part of a backup: first the entries, then the state, and in the last chunk
// the manifest and a checkpoint of exactly Size.
type BackupChunk struct {
	From    uint64   `cbor:"1,keyasint" json:"from"` // index of Entries[0]
	Entries [][]byte `cbor:"2,keyasint,omitempty" json:"entries,omitempty"`
	// Size is the total number of entries in the backup. It is the same in every chunk.
	Size  uint64 `cbor:"3,keyasint" json:"size"`
	State []byte `cbor:"4,keyasint,omitempty" json:"state,omitempty"`
	// the signed hotline.Backup manifest
	Manifest   []byte `cbor:"5,keyasint,omitempty" json:"manifest,omitempty"`
	Checkpoint []byte `cbor:"6,keyasint,omitempty" json:"checkpoint,omitempty"`
}
