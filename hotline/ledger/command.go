package ledger

import (
	"bytes"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// CommandType is the kind of a command (SPEC §7.4).
type CommandType uint64

// The command types. Those from Hit on change only the working state and never make an entry.
const (
	Genesis  CommandType = 1
	Submit   CommandType = 2  // a local statement, signed by officers or by the group
	Receive  CommandType = 3  // logs a peer's statement with its tender
	Receipt  CommandType = 4  // logs a peer's receipt of our statement
	Tick     CommandType = 5  // only advances the ledger's time
	Members  CommandType = 6  // records the voting nodes after a membership change
	Rules    CommandType = 7  // switches to a new version of the ledger's rules
	Document CommandType = 8  // logs a convention version or a directory
	Paged    CommandType = 9  // logs the intent to page, or its result
	Witness  CommandType = 10 // logs the newest cosigned checkpoints of peers
	Bring    CommandType = 11 // logs a statement from a party without a log
	Hand     CommandType = 12 // a local statement was dispatched to a party without a log

	Hit     CommandType = 16 // adds a sensor hit to the triage queue
	Dismiss CommandType = 17 // removes a hit from triage or, if Command.By is set, a draft
	Draft   CommandType = 18 // stores a statement that waits for its second signature
	Cosign  CommandType = 19 // records a peer's checkpoint before we cosign it
	Suspend CommandType = 24 // an authority (Command.By) suspends an officer's key (Command.Key)
	// Note stores an officer's note on a case. Command.Voters names the nodes that know notes.
	Note CommandType = 25
)

// Command is what the leader proposes to the group. It holds all the input of Apply, including time
// and randomness.
type Command struct {
	Type CommandType  `cbor:"1,keyasint"`
	Time hotline.Time `cbor:"2,keyasint"` // the leader's clock reading
	// 32 random bytes from which salts are derived; never logged
	Seed     []byte            `cbor:"3,keyasint,omitempty"`
	Readings []hotline.Reading `cbor:"4,keyasint,omitempty"`

	Genesis   *hotline.Genesis `cbor:"5,keyasint,omitempty"`
	Statement []byte           `cbor:"6,keyasint,omitempty"`
	Sender    []byte           `cbor:"7,keyasint,omitempty"` // an encoded hotline.SenderEntry
	Tender    []byte           `cbor:"8,keyasint,omitempty"`
	Receipt   []byte           `cbor:"9,keyasint,omitempty"`
	Voters    []string         `cbor:"10,keyasint,omitempty"`
	Rules     uint64           `cbor:"11,keyasint,omitempty"`
	Document  []byte           `cbor:"12,keyasint,omitempty"`
	Hit       *hotline.Hit     `cbor:"13,keyasint,omitempty"`
	// key of the hit to dismiss or adopt, or id of the draft to dismiss
	Key  string        `cbor:"14,keyasint,omitempty"`
	Page *hotline.Page `cbor:"15,keyasint,omitempty"`

	// the party whose checkpoint is to be cosigned
	Peer hotline.Party `cbor:"16,keyasint,omitempty"`
	// Extension is the checkpoint to cosign with its consistency proof, an encoded tlog.Extension.
	Extension []byte             `cbor:"17,keyasint,omitempty"`
	Witnessed *hotline.Witnessed `cbor:"18,keyasint,omitempty"`

	Anchor []byte `cbor:"19,keyasint,omitempty"` // encoded hotline.Anchor for a local statement

	// By names the officer or node that acts, such as the one that imported an envelope or
	// withdraws a draft.
	By     string          `cbor:"20,keyasint,omitempty"`
	Handed *hotline.Handed `cbor:"21,keyasint,omitempty"`
	Note   []byte          `cbor:"22,keyasint,omitempty"` // a signed hotline.CaseNote
	// KeepAll marks the second form of a Note, which drops no older notes. It is a field and not a
	// type, because a node of 0.13 would skip an unknown type, and silently miss a call for the
	// director. At an unknown field it stops.
	KeepAll bool `cbor:"23,keyasint,omitempty"`

	parts parts
}

// parts caches the parsed parts of a command, so that Verify and Apply parse each only once. It is
// not encoded, and makes a Command unsafe for concurrent use.
type parts struct {
	statement *hotline.Statement
	sender    *hotline.SenderEntry
	tender    *hotline.Receipt
	receipt   *hotline.Receipt
}

// TakeParts reuses what another command with the same bytes has already parsed, such as its
// statement, so that c need not parse it again.
func (c *Command) TakeParts(same *Command) { c.parts = same.parts }

// TakeStatement caches parsed as the result of ParseStatement, if parsed.Raw equals c.Statement.
func (c *Command) TakeStatement(parsed *hotline.Statement) {
	if bytes.Equal(parsed.Raw, c.Statement) {
		c.parts.statement = parsed
	}
}

// ParseStatement returns the statement in the command.
func (c *Command) ParseStatement() (*hotline.Statement, error) {
	return parseOnce(&c.parts.statement, c.Statement, hotline.Parse)
}

// ParseSender returns the sender's entry in the command.
func (c *Command) ParseSender() (*hotline.SenderEntry, error) {
	return parseOnce(&c.parts.sender, c.Sender, hotline.ParseSenderEntry)
}

// ParseTender returns the tender in the command.
func (c *Command) ParseTender() (*hotline.Receipt, error) {
	return parseOnce(&c.parts.tender, c.Tender, hotline.ParseReceipt)
}

func (c *Command) parseReceipt() (*hotline.Receipt, error) {
	return parseOnce(&c.parts.receipt, c.Receipt, hotline.ParseReceipt)
}

func parseOnce[T any](part **T, raw []byte, parse func([]byte) (*T, error)) (*T, error) {
	if *part != nil {
		return *part, nil
	}
	v, err := parse(raw)
	if err != nil {
		return nil, err
	}
	*part = v
	return v, nil
}

// MaxCommand limits an encoded command in bytes.
const MaxCommand = hotline.MaxOwnCommand

// DecodeCommand decodes a command strictly.
func DecodeCommand(b []byte) (*Command, error) {
	c := new(Command)
	if err := hotline.Unmarshal(b, c, MaxCommand); err != nil {
		return nil, err
	}
	return c, nil
}

// Result is the answer of Apply: the entries and effects, and the outcome of the command.
type Result struct {
	Code hotline.Code // reason for a refusal; "": the command was done
	Text string

	Time    hotline.Time // committed time after the command
	First   uint64       // log index of the first of Entries
	Entries [][]byte
	Effects []Effect

	// ID and Index identify the command's statement and its entry in our log. Existing is set if it
	// was already logged before this command. Reject is the code if a peer's statement was
	// rejected.
	ID       hotline.ID
	Index    uint64
	Placed   bool
	Existing bool

	Reject hotline.Code

	// These fields hold the data for the tender or receipt of a statement that this command logged.
	// Entry lacks its content, which is in Content as a *hotline.Sent or *hotline.Received.
	Entry   *hotline.Entry
	Content any
	Root    tlog.Hash
	Path    []tlog.Hash

	// If Code is CodeNeed, these are the numbers of the missing directory and convention version.
	// Each is 0 if that document is not missing.
	NeedDirectory  uint64
	NeedConvention uint64
}

// EffectType is the kind of an effect.
type EffectType uint8

// The effects. A new leader derives pending effects from the state again, so the node must carry
// them out idempotently.
const (
	Deliver   EffectType = 1  // send a local statement to a peer
	Settled   EffectType = 2  // a peer's receipt is committed: nothing more to send
	Received  EffectType = 3  // a peer's statement was accepted
	Compose   EffectType = 4  // build, sign and submit a statement of the group
	Page      EffectType = 5  // wake the officers of a rung
	Stop      EffectType = 6  // the duty has ended: stop its pages
	Wake      EffectType = 7  // notify operators that a sensor hit is waiting
	Published EffectType = 8  // a document is in force: links, keys and peers may change
	Accepted  EffectType = 9  // a local statement was accepted
	Fired     EffectType = 10 // a timer of a duty has fired at Deadline: tell the desks
	Suspended EffectType = 16 // an officer's key was suspended: close its desk connections
)

// Effect is an action for the node.
type Effect struct {
	Type       EffectType
	Peer       hotline.Party
	ID         hotline.ID // the statement concerned
	Kind       hotline.Kind
	Index      uint64
	Sequence   uint64
	Precedence hotline.Precedence
	Status     hotline.Status
	Time       hotline.Time
	// Deadline is the deadline of a page's duty, or 0 if unknown. In a Fired effect it is the
	// timer's due time. A snapshot needs no copy, since it holds the duty itself.
	Deadline hotline.Time `cbor:"-"`
	// LostLog is set in a Settled effect if the receipt comes from a log that the peer has since
	// lost.
	LostLog bool `cbor:"-"`
	Case    *hotline.CaseID
	Duty    hotline.Duty
	// the seat that owes the duty, ours or the peer's; 0: the whole party
	Seat    hotline.Seats `cbor:",omitempty"`
	Overdue bool          // the deadline has passed
	Office  string
	Targets []string
	Ask     *Ask
	Text    string

	// To and Re are from the header of an accepted or received statement.
	To []hotline.Party `cbor:"-"`
	Re *hotline.ID     `cbor:"-"`
}
