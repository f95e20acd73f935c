package desk

import (
	"example.org/hotline/hotline"
)

// ALPN is the name of the protocol between an officer's machine and a node.
const ALPN = "hotline-desk/2"

// Request is one request of an officer's machine. Exactly one of the pointers is set.
type Request struct {
	// the protocol version, which the Client sets to hotline.Protocol
	Version uint64         `cbor:"1,keyasint"`
	Status  *StatusRequest `cbor:"2,keyasint,omitempty"`
	// answered by a stream of Reply.Documents
	Documents *DocumentsRequest `cbor:"3,keyasint,omitempty"`
	Publish   *PublishRequest   `cbor:"4,keyasint,omitempty"`
	Submit    *SubmitRequest    `cbor:"5,keyasint,omitempty"` // answered by Reply.Submit
	Draft     *DraftRequest     `cbor:"6,keyasint,omitempty"`
	Drafts    *DraftsRequest    `cbor:"7,keyasint,omitempty"` // answered by a stream of Reply.Draft
	Hits      *HitsRequest      `cbor:"8,keyasint,omitempty"` // answered by Reply.Hits
	// answered by a stream of Reply.Triage
	Triage  *TriageRequest  `cbor:"9,keyasint,omitempty"`
	Dismiss *DismissRequest `cbor:"10,keyasint,omitempty"`
	Inbox   *InboxRequest   `cbor:"11,keyasint,omitempty"` // answered by Reply.Inbox
	Show    *ShowRequest    `cbor:"12,keyasint,omitempty"` // answered by Reply.Show
	// answered by a stream of Reply.Event until the client disconnects
	Watch  *WatchRequest  `cbor:"13,keyasint,omitempty"`
	Export *ExportRequest `cbor:"14,keyasint,omitempty"` // answered by a stream of Reply.Export
	Ladder *LadderRequest `cbor:"15,keyasint,omitempty"` // answered by Reply.Ladder
	Backup *BackupRequest `cbor:"16,keyasint,omitempty"` // answered by a stream of Reply.Backup
	Proof  *ProofRequest  `cbor:"17,keyasint,omitempty"` // answered by Reply.Proof
	Build  *BuildRequest  `cbor:"18,keyasint,omitempty"` // answered by Reply.Build
	// answered by a stream of Reply.Outgoing
	Outgoing *OutgoingRequest `cbor:"19,keyasint,omitempty"`
	Incoming *IncomingRequest `cbor:"20,keyasint,omitempty"` // answered by Reply.Incoming
	Withdraw *WithdrawRequest `cbor:"21,keyasint,omitempty"`
	Keep     *KeepRequest     `cbor:"22,keyasint,omitempty"` // answered by Reply.Keep
	Piece    *PieceRequest    `cbor:"23,keyasint,omitempty"` // answered by Reply.Piece
	Files    *FilesRequest    `cbor:"24,keyasint,omitempty"` // answered by a stream of Reply.File
	Bodies   *BodiesRequest   `cbor:"37,keyasint,omitempty"` // answered by Reply.Bodies
	CacheKey *CacheKeyRequest `cbor:"38,keyasint,omitempty"` // answered by Reply.CacheKey
	Ready    *ReadyRequest    `cbor:"25,keyasint,omitempty"` // answered by Reply.Ready
	Paths    *PathsRequest    `cbor:"44,keyasint,omitempty"` // answered by a stream of Reply.Paths
	Suspend  *SuspendRequest  `cbor:"32,keyasint,omitempty"`
	Duties   *DutiesRequest   `cbor:"26,keyasint,omitempty"` // answered by a stream of Reply.Duties
	Take     *TakeRequest     `cbor:"50,keyasint,omitempty"` // answered by Reply.Take

	Events *EventsRequest `cbor:"34,keyasint,omitempty"` // answered by Reply.Events
	// answered by a stream of Reply.Inbox and Reply.Show
	Gather *GatherRequest `cbor:"61,keyasint,omitempty"`

	Note  *NoteRequest  `cbor:"70,keyasint,omitempty"` // answered by Reply.Notebook
	Notes *NotesRequest `cbor:"71,keyasint,omitempty"` // answered by a stream of Reply.Notebook

	Forks *ForksRequest `cbor:"80,keyasint,omitempty"` // answered by a stream of Reply.Fork
}

// StatusRequest requests the state of the node, the group, its lines and its duties.
type StatusRequest struct {
	// Attention asks for Reply.Attention too.
	Attention bool `cbor:"50,keyasint,omitempty"`
	// Steps adds the next steps of cases to it, which an older desk would misname.
	Steps bool `cbor:"51,keyasint,omitempty"`
	// Attacks adds AttentionView.Live, and the step "relay-end".
	Attacks bool `cbor:"52,keyasint,omitempty"`
}

// DocumentsRequest requests the documents that the client lacks: in order, every convention version
// after Convention, then the newest directory of every party, if its number is above the number in
// Have.
type DocumentsRequest struct {
	Convention uint64 `cbor:"1,keyasint"`
	// directories the client has, sorted by party; at most hotline.MaxParties
	Have []Directory `cbor:"2,keyasint,omitempty"`
	// LongKnown asks for DocumentsView.LongKnown in place of documents.
	LongKnown bool `cbor:"3,keyasint,omitempty"`
}

// Directory is the number of a party's directory.
type Directory struct {
	_      struct{} `cbor:",toarray"`
	Party  hotline.Party
	Number uint64
}

// PublishRequest submits a convention version or a directory to the group.
type PublishRequest struct {
	Document []byte `cbor:"1,keyasint"` // the signed document, at most hotline.MaxDocument bytes
	// LockOut allows publishing a directory of our party that leaves no officer able to act.
	LockOut bool `cbor:"2,keyasint,omitempty"`
	// Reinstate allows publishing a directory of our party that brings back a key.
	Reinstate bool `cbor:"3,keyasint,omitempty"`
}

// SuspendRequest suspends an officer's key.
type SuspendRequest struct {
	Officer string `cbor:"1,keyasint"` // the officer's role name
}

// SubmitRequest gives a statement with all signatures to the group. Until the outcome is known, the
// client may repeat it with the same bytes.
type SubmitRequest struct {
	Statement []byte `cbor:"1,keyasint"` // the signed statement, at most hotline.MaxStatement bytes
	// key of the hit that this detection takes out of triage
	Adopts string `cbor:"2,keyasint,omitempty"`
	// Once asks to log a detection only if the log has none with the same ticket; otherwise the
	// reply names the existing one.
	Once bool `cbor:"3,keyasint,omitempty"`
}

// DraftRequest stores a partly signed statement in the group until its remaining authors have
// signed.
type DraftRequest struct {
	Statement []byte `cbor:"1,keyasint"`
}

// DraftsRequest requests the waiting drafts, oldest first.
type DraftsRequest struct{}

// WithdrawRequest takes a draft out of the group. Only an author of the draft may do so.
type WithdrawRequest struct {
	ID hotline.ID `cbor:"1,keyasint"`
}

// HitsRequest puts sensor hits into the triage queue.
type HitsRequest struct {
	// 1 to hotline.MaxHitsAtOnce hits, within hotline.MaxDeskMessage bytes
	Hits []hotline.Hit `cbor:"1,keyasint"`
}

// TriageRequest requests the waiting hits, oldest first.
type TriageRequest struct{}

// DismissRequest takes a hit out of the triage queue without adopting it.
type DismissRequest struct {
	Key string `cbor:"1,keyasint"`
}

// InboxRequest requests statements in the ledger, newest first.
type InboxRequest struct {
	// number of items wanted, from 1 to hotline.MaxDeskInbox
	Limit  uint64 `cbor:"1,keyasint"`
	Before uint64 `cbor:"2,keyasint,omitempty"` // only entries below this index; 0: from the newest
	// Kinds filters by kind of statement; empty means all. Since leaves out earlier entries. A node
	// that predates suite 2 refuses both fields.
	Kinds []hotline.Kind `cbor:"3,keyasint,omitempty"`
	Since hotline.Time   `cbor:"4,keyasint,omitempty"`
	// NoLineTests leaves out line tests and their replies. InCases leaves out statements that
	// belong to no case.
	NoLineTests bool `cbor:"5,keyasint,omitempty"`
	InCases     bool `cbor:"6,keyasint,omitempty"`
	// Case limits the list to the statements of one case.
	Case *hotline.CaseID `cbor:"37,keyasint,omitempty"`
	// Answers asks for the fields that tell how far requests are answered.
	Answers bool `cbor:"38,keyasint,omitempty"`
	// Phrases asks for the fields that tell a victim's word in a sealed statement.
	Phrases bool `cbor:"39,keyasint,omitempty"`
	// Strict lists only the statements under RED or AMBER+STRICT. A node of 0.13 refuses it.
	Strict bool `cbor:"40,keyasint,omitempty"`
}

// TakesLabel reports whether the request lists a statement with a label, which may be zero.
func (r *InboxRequest) TakesLabel(label hotline.TLP) bool {
	return !r.Strict || label != 0 && !label.MayPassOn()
}

// ShowRequest requests one statement. ID is a prefix of its id, 8 to 64 lower-case hexadecimal
// digits. The host answers CodeNotFound if no id matches, and CodeReference if several do.
type ShowRequest struct {
	ID string `cbor:"1,keyasint"`
}

// WatchRequest requests all events from now on. The first event is EventBegin.
type WatchRequest struct{}

// ExportRequest requests the entries of the log from index From up to the size in the last chunk's
// checkpoint.
type ExportRequest struct {
	From uint64 `cbor:"1,keyasint"`
}

// BackupRequest requests a backup of the node at one moment: the entries, the state, and then the
// signed manifest and checkpoint.
type BackupRequest struct {
	// From is the index of the first entry wanted.
	From uint64 `cbor:"1,keyasint,omitempty"`
}

// ProofRequest requests the proof that a statement is in the party's log under a cosigned
// checkpoint. ID is as in ShowRequest.
type ProofRequest struct {
	ID string `cbor:"1,keyasint"`
	// Outside asks for a checkpoint that a witness outside the convention has cosigned.
	Outside bool `cbor:"2,keyasint,omitempty"`
}

// LadderRequest requests the ladder in force.
type LadderRequest struct {
	// the seat whose ladder is wanted; 0 for the party's ladder
	Seat hotline.Seats `cbor:"1,keyasint,omitempty"`
}

// BuildRequest requests the version of the node's program.
type BuildRequest struct{}

// OutgoingRequest requests the statements that wait for a party's receipt and may travel in an
// envelope, most urgent first, each with an envelope for the party.
type OutgoingRequest struct {
	To hotline.Party `cbor:"1,keyasint"`
	// ID, if set, selects one statement by a prefix of its id, even if it already has a receipt.
	ID string `cbor:"2,keyasint,omitempty"`
	// only list the waiting statements, without their envelopes
	List bool `cbor:"3,keyasint,omitempty"`
	// Left tells the group that the envelope with statement ID was dispatched to a party without a
	// log. The group logs this in place of a receipt, and returns no envelope (SPEC §5.5).
	Left bool `cbor:"4,keyasint,omitempty"`
}

// IncomingRequest submits a received envelope to the group. It is idempotent.
type IncomingRequest struct {
	Envelope []byte `cbor:"1,keyasint"` // the envelope, at most hotline.MaxEnvelope bytes
}

// KeepRequest uploads a piece of a sealed file to the group. The client continues at the offset in
// the answer (SPEC §9.9).
type KeepRequest struct {
	Name  hotline.ID `cbor:"1,keyasint"` // SHA-256 of the sealed file
	Size  uint64     `cbor:"2,keyasint"`
	From  uint64     `cbor:"3,keyasint"`
	Piece []byte     `cbor:"4,keyasint"` // part of the sealed file, at most hotline.DeskPiece bytes
}

// PieceRequest requests the bytes of a sealed file from From on.
type PieceRequest struct {
	Name hotline.ID `cbor:"1,keyasint"`
	From uint64     `cbor:"2,keyasint"`
	// the client saw a hash mismatch, so the node should recheck its copy first
	Verify bool `cbor:"3,keyasint,omitempty"`
}

// FilesRequest requests the sealed files that drafts and the statements of the last
// hotline.FileMemory name, newest first. A node of 0.13 refuses both fields.
type FilesRequest struct {
	// Sealed asks only for this file, whatever its age. Of an old one the answer has only Sealed,
	// Held, Whole and Gone.
	Sealed *hotline.ID `cbor:"1,keyasint,omitempty"`
	All    bool        `cbor:"2,keyasint,omitempty"` // adds the older files, and those that are gone
}
