package group

import (
	"context"
	"errors"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
)

// Request is a message between the nodes of our group, which trust each other. Only the leader
// proposes, so the node that an officer or a peer reaches forwards the work to it. Each request
// asks for one thing.
type Request struct {
	// a command to propose; the leader adds time, seed and clock readings
	Command *ledger.Command   `cbor:"1,keyasint,omitempty"`
	Deliver *hotline.Delivery `cbor:"2,keyasint,omitempty"`
	// From is the party that sent the statement in the Deliver field.
	From hotline.Party `cbor:"3,keyasint,omitempty"`
	// asks for the node's time; the reply repeats this nonce
	Clock   []byte      `cbor:"4,keyasint,omitempty"`
	History *EntryRange `cbor:"5,keyasint,omitempty"`

	// Cosigned asks for the newest cosigned checkpoint of our log.
	Cosigned bool `cbor:"6,keyasint,omitempty"`
	// Outside asks for the newest checkpoint that witnesses outside the convention have cosigned.
	Outside bool `cbor:"44,keyasint,omitempty"`
	// KeepOutside is such a checkpoint, which the leader gives to a follower to keep.
	KeepOutside []byte `cbor:"45,keyasint,omitempty"`
	// Size asks for the number of entries in the leader's log.
	Size bool `cbor:"7,keyasint,omitempty"`

	Piece *FilePiece `cbor:"8,keyasint,omitempty"`

	// DirectoryAfter asks for our newest directory, if its number is higher than this one.
	DirectoryAfter uint64 `cbor:"17,keyasint,omitempty"`

	Report bool `cbor:"9,keyasint,omitempty"` // asks for the node's readiness report

	// LockOut accepts the directory in Command even if it leaves no officer able to act.
	LockOut bool  `cbor:"16,keyasint,omitempty"`
	Keys    *Keys `cbor:"12,keyasint,omitempty"` // asks whether the node holds these keys

	// Reinstate accepts the directory in Command even if it brings back a key.
	Reinstate bool `cbor:"70,keyasint,omitempty"`

	// Addresses holds the sender's addresses of officers, as JSON, and asks for the node's.
	Addresses []byte `cbor:"71,keyasint,omitempty"`

	// Once proposes the detection in Command only if no earlier detection has its ticket.
	Once bool `cbor:"34,keyasint,omitempty"`

	Carry *Carry `cbor:"81,keyasint,omitempty"`
	// TakeOver asks whether the node could lead.
	TakeOver bool `cbor:"82,keyasint,omitempty"`
	// CallBack asks whether the node can dial the leader. With TakeOver it asks instead whether the
	// node cannot, and could lead.
	CallBack bool `cbor:"83,keyasint,omitempty"`
	// QuickDisk, with TakeOver, also asks whether the node's writes to disk are quick.
	QuickDisk bool `cbor:"84,keyasint,omitempty"`

	Pages bool `cbor:"91,keyasint,omitempty"` // asks how far the node's pages have got

	Parsed *ledger.Command `cbor:"-"` // the parsed form of Deliver; never sent over the network
}

// Carry asks a voter to put the leader's question to a node of a peer.
type Carry struct {
	To       hotline.Party `cbor:"1,keyasint"`
	Node     string        `cbor:"2,keyasint"`
	Question []byte        `cbor:"3,keyasint"` // a frame of package link
}

// EntryRange asks for the log entries from From up to, but not including, To.
type EntryRange struct {
	From uint64 `cbor:"1,keyasint"`
	To   uint64 `cbor:"2,keyasint"`
}

// Reply is the answer to a Request.
type Reply struct {
	Code           hotline.Code       `cbor:"1,keyasint,omitempty"`
	Text           string             `cbor:"2,keyasint,omitempty"`
	Index          uint64             `cbor:"3,keyasint,omitempty"`
	Existing       bool               `cbor:"4,keyasint,omitempty"`
	Receipt        []byte             `cbor:"5,keyasint,omitempty"`
	NeedDirectory  uint64             `cbor:"6,keyasint,omitempty"`
	NeedConvention uint64             `cbor:"7,keyasint,omitempty"`
	Nonce          []byte             `cbor:"8,keyasint,omitempty"`
	Time           hotline.Time       `cbor:"9,keyasint,omitempty"`
	Entries        [][]byte           `cbor:"10,keyasint,omitempty"`
	Placed         bool               `cbor:"11,keyasint,omitempty"`
	Sequences      []hotline.Sequence `cbor:"12,keyasint,omitempty"`
	Cosigned       []byte             `cbor:"13,keyasint,omitempty"`
	Piece          []byte             `cbor:"14,keyasint,omitempty"`
	// Gone is set only in the answer to FilePiece.About.
	Gone files.Gone `cbor:"16,keyasint,omitempty"`
	// the node's readiness report, as JSON
	Report []byte `cbor:"15,keyasint,omitempty"`
	// the node's addresses of officers, as JSON
	Addresses []byte `cbor:"71,keyasint,omitempty"`
	// Carried is the peer's answer to Carry, as a frame. Code is never the peer's.
	Carried []byte `cbor:"81,keyasint,omitempty"`
	// the node's pages, as JSON
	Pages []byte `cbor:"91,keyasint,omitempty"`
}

// Refusal returns the reply that reports err.
func Refusal(err error) *Reply {
	if r, ok := errors.AsType[*hotline.Refusal](err); ok {
		return &Reply{Code: r.Code, Text: r.Text}
	}
	return &Reply{Code: hotline.CodeOf(err), Text: err.Error()}
}

// Err returns the refusal in the reply, or nil.
func (t *Reply) Err() error {
	if t.Code == "" {
		return nil
	}
	return &hotline.Refusal{Code: t.Code, Text: t.Text}
}

// RefusalFromReplicaError converts an error of the replica to a refusal with a code. CodeUnknown
// means that the command may have been committed, so the caller must retry with the same id.
func RefusalFromReplicaError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, replica.ErrUnknown):
		return hotline.Refuse(hotline.CodeUnknown, "the outcome is unknown: ask again with the same id")
	case errors.Is(err, replica.ErrBusy):
		return hotline.Refuse(hotline.CodeBusy, "this group is busy: try again")
	case errors.Is(err, replica.ErrNotLeader), errors.Is(err, replica.ErrNoLeader),
		errors.Is(err, replica.ErrUnreachable),
		errors.Is(err, replica.ErrStopped), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return hotline.Refuse(hotline.CodeNotLeader, "the group has no leader at present; try again")
	}
	return err
}

// IsTransient reports whether the same command may succeed later: the command was not done, or its
// outcome is unknown.
func IsTransient(err error) bool {
	switch hotline.CodeOf(err) {
	case hotline.CodeUnknown, hotline.CodeNotLeader, hotline.CodeBusy, hotline.CodeBehind:
		return true
	}
	return false
}

// RefusalFromResult returns the refusal in a result, or nil.
func RefusalFromResult(r *ledger.Result) error {
	if r.Code == "" {
		return nil
	}
	return &hotline.Refusal{Code: r.Code, Text: r.Text}
}

// FilePiece carries part of a sealed file to another node of the group. Without Bytes, it requests
// the part that starts at offset From.
type FilePiece struct {
	Name  hotline.ID `cbor:"1,keyasint"`
	From  uint64     `cbor:"2,keyasint,omitempty"`
	Size  uint64     `cbor:"3,keyasint,omitempty"` // size of the whole file, in bytes
	Bytes []byte     `cbor:"4,keyasint,omitempty"`
	// About asks for the size of the whole file in Reply.Index, or else why it is gone.
	About bool `cbor:"5,keyasint,omitempty"`
}

// Keys holds the ids of the group's keys, as one directory lists them.
type Keys struct {
	Log       keys.ID `cbor:"1,keyasint"`
	Service   keys.ID `cbor:"2,keyasint"`
	Witness   keys.ID `cbor:"3,keyasint"`
	WitnessPQ keys.ID `cbor:"4,keyasint"`
	Sealing   keys.ID `cbor:"5,keyasint"`
}
