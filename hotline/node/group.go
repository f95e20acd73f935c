package node

import (
	"context"
	"errors"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
)

// groupRequest is a request between nodes of the own group, which trust each other. The node that
// an officer or peer reaches passes the request to the leader: only the leader proposes. Exactly
// one field is set.
type groupRequest struct {
	// without time, seed and readings: the leader adds them
	Command *ledger.Command `cbor:"1,keyasint,omitempty"`
	Deliver *link.Delivery  `cbor:"2,keyasint,omitempty"`
	// with Deliver: the peer at the other end of the line
	From    hotline.Party `cbor:"3,keyasint,omitempty"`
	Clock   []byte        `cbor:"4,keyasint,omitempty"` // nonce
	History *entryRange   `cbor:"5,keyasint,omitempty"`

	// asks for the newest cosigned checkpoint of the own log
	Cosigned bool `cbor:"6,keyasint,omitempty"`
	// asks for the number of entries in the leader's state
	Size bool `cbor:"7,keyasint,omitempty"`

	Piece *filePiece `cbor:"8,keyasint,omitempty"`

	// asks for a directory of ours with a higher number
	DirectoryAfter uint64 `cbor:"17,keyasint,omitempty"`

	Report bool `cbor:"9,keyasint,omitempty"` // asks for the node's ready.Node

	LockOut bool       `cbor:"16,keyasint,omitempty"` // with a document: skips checkLockOut
	Keys    *groupKeys `cbor:"12,keyasint,omitempty"` // asks whether the node holds these keys

	parsed *ledger.Command // Deliver with its parsed parts; not sent
}

type entryRange struct {
	From uint64 `cbor:"1,keyasint"`
	To   uint64 `cbor:"2,keyasint"`
}

// groupReply is the answer to an ask.
type groupReply struct {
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
	Report         []byte             `cbor:"15,keyasint,omitempty"` // JSON
}

// maxAsk and maxTold bound messages inside the group, in bytes.
const (
	maxAsk  = replica.MaxRequest
	maxTold = replica.MaxResponse
)

func refusal(err error) *groupReply {
	var r *hotline.Refusal
	if errors.As(err, &r) {
		return &groupReply{Code: r.Code, Text: r.Text}
	}
	return &groupReply{Code: hotline.CodeOf(err), Text: err.Error()}
}

// err returns the refusal in an answer, or nil.
func (t *groupReply) err() error {
	if t.Code == "" {
		return nil
	}
	return &hotline.Refusal{Code: t.Code, Text: t.Text}
}

// askLeader sends an ask to the leader, which may be this node. If the leader gives no answer, a
// repeatable ask goes to the next leader too: the officer or peer need not ask again because a
// leader died.
func (n *Node) askLeader(ctx context.Context, a *groupRequest) *groupReply {
	var t *groupReply
	if err := n.member.Here(ctx, func(ctx context.Context) { t = n.answerGroup(ctx, a) }); err == nil &&
		t.Code != hotline.CodeNotLeader {
		return t
	}
	b, err := hotline.Marshal(a)
	if err != nil {
		return refusal(err)
	}
	for try := 1; ; try++ {
		answer, err := n.member.Ask(ctx, b)
		t := n.heard(answer, err)
		if t.Code != hotline.CodeUnknown || !a.repeatable() || try == leaderTries || ctx.Err() != nil {
			return t
		}
	}
}

// leaderTries bounds the leaders that get one request: one that dies, and its successor.
const leaderTries = 2

// repeatable reports whether a second ask changes nothing. A statement is recognized by its id.
func (a *groupRequest) repeatable() bool {
	return a.Deliver != nil || a.Command != nil && a.Command.Type == ledger.Submit
}

func (n *Node) askNode(ctx context.Context, name string, a *groupRequest) *groupReply {
	b, err := hotline.Marshal(a)
	if err != nil {
		return refusal(err)
	}
	answer, err := n.member.AskMember(ctx, name, b)
	return n.heard(answer, err)
}

func (n *Node) heard(answer []byte, err error) *groupReply {
	if err != nil {
		return refusal(outcome(err))
	}
	t := new(groupReply)
	if err := hotline.Unmarshal(answer, t, maxTold); err != nil {
		// The leader has served the request, and the outcome is unknown.
		n.log.Error("the answer of the leader cannot be read", "why", err)
		return refusal(outcome(replica.ErrUnknown))
	}
	return t
}

// outcome maps an error of the replica to a code. An unknown outcome is never a refusal: the asker
// repeats the request with the same id.
func outcome(err error) error {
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

// transient reports whether the same command may succeed later: the command was not done, or its
// outcome is unknown.
func transient(err error) bool {
	switch hotline.CodeOf(err) {
	case hotline.CodeUnknown, hotline.CodeNotLeader, hotline.CodeBusy, hotline.CodeBehind:
		return true
	}
	return false
}

// refused returns the refusal in a result, or nil.
func refused(r *ledger.Result) error {
	if r.Code == "" {
		return nil
	}
	return &hotline.Refusal{Code: r.Code, Text: r.Text}
}

// serveGroup answers a node of the own group.
func (n *Node) serveGroup(ctx context.Context, _ string, request []byte) []byte {
	a := new(groupRequest)
	var t *groupReply
	if err := hotline.Unmarshal(request, a, maxAsk); err != nil {
		t = refusal(err)
	} else if !n.awaitReady(ctx) {
		t = refusal(outcome(replica.ErrStopped)) // the command was not done
	} else {
		t = n.answerGroup(ctx, a)
	}
	b, err := hotline.Marshal(t)
	if err != nil {
		b = hotline.MustMarshal(&groupReply{Code: hotline.CodeInternal, Text: err.Error()})
	}
	return b
}

func (n *Node) answerGroup(ctx context.Context, a *groupRequest) *groupReply {
	if a.Command != nil || a.Deliver != nil {
		if err := n.maySign(); err != nil {
			return refusal(err)
		}
		if !n.office.await(ctx) {
			return refusal(outcome(replica.ErrNoLeader)) // the command was not done
		}
	}
	if a.Command != nil && a.Command.Type == ledger.Document && !a.LockOut {
		if err := n.checkLockOut(a.Command.Document); err != nil {
			return refusal(err)
		}
	}
	switch {
	case a.Command != nil && a.Command.Type == ledger.Submit && a.Command.Key != "":
		return n.adopt(ctx, a.Command)
	case a.Command != nil:
		return n.lead(ctx, a.Command)
	case a.Deliver != nil:
		c := a.parsed
		if c == nil {
			c = received(a.Deliver)
		}
		return n.receive(ctx, a.From, c)
	case len(a.Clock) > 0:
		return &groupReply{Nonce: a.Clock, Time: n.now()}
	case a.History != nil:
		return n.history(a.History)
	case a.DirectoryAfter != 0:
		return n.directoryAfter(a.DirectoryAfter)
	case a.Piece != nil:
		return n.filePart(a.Piece)
	case a.Keys != nil:
		if err := n.keys.holds(*a.Keys); err != nil {
			return &groupReply{Code: hotline.CodeNotFound, Text: err.Error()}
		}
		return &groupReply{}
	case a.Report:
		return n.reportReply()
	case a.Cosigned:
		return &groupReply{Cosigned: n.gathered.newest()}
	case a.Size:
		if !n.whole.await(ctx) {
			return refusal(outcome(replica.ErrNoLeader))
		}
		t := &groupReply{}
		n.store.View(func(s *ledger.State) { t.Index = s.Size() })
		return t
	}
	return &groupReply{Code: hotline.CodeMalformed, Text: "an empty request"}
}

// lead proposes a command on the leader, and returns the answer for the asker.
func (n *Node) lead(ctx context.Context, c *ledger.Command) *groupReply {
	if err := n.checkKeyChange(ctx, c); err != nil {
		return refusal(err)
	}
	r, err := n.propose(ctx, c)
	if err != nil {
		return refusal(err)
	}
	t := &groupReply{Code: r.Code, Text: r.Text, Index: r.Index, Existing: r.Existing, Placed: r.Placed,
		NeedDirectory: r.NeedDirectory, NeedConvention: r.NeedConvention, Time: r.Time}
	if sent, ok := r.Content.(*hotline.Sent); ok {
		t.Sequences = sent.Sequences
	}
	if r.Existing {
		n.addPlace(t)
	}
	return t
}

// propose is the only way to change the ledger. It verifies the command and adds the leader's time,
// with readings of the other clocks if the committed time must step.
func (n *Node) propose(ctx context.Context, c *ledger.Command) (*ledger.Result, error) {
	if err := n.maySign(); err != nil {
		return nil, err
	}
	if err := n.verify(c); err != nil {
		return nil, err
	}
	c.Anchor = nil // an anchor from a node that did not lead
	if c.Type == ledger.Submit {
		c.Anchor = n.anchor()
	}
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange)
	defer cancel()
	c.Seed = n.random(32)
	n.stamp(ctx, c)
	b, err := hotline.Marshal(c)
	if err != nil {
		return nil, err
	}
	// All nodes must be able to read a committed command, for ever: an unreadable one would stop
	// them all.
	same, err := ledger.DecodeCommand(b)
	if err != nil {
		return nil, err
	}
	same.TakeParts(c)
	defer n.store.Expect(b, same)()
	result, err := n.member.Propose(ctx, b)
	if err != nil {
		return nil, outcome(err)
	}
	r := result.(*ledger.Result)
	n.judgeClock(c, r)
	return r, nil
}

// verify refuses a command with a bad signature or document before it costs the group a commit.
func (n *Node) verify(c *ledger.Command) error {
	if err := n.checkSuspended(c); err != nil {
		return err
	}
	if c.Type != ledger.Document {
		return n.store.Judge().Verify(c, n.store.Own) // takes no lock: Apply goes on meanwhile
	}
	return n.checkDocument(c.Document)
}

// addPlace adds time and sequences of an earlier own statement from its entry, so that a repeated
// question gets the same answer.
func (n *Node) addPlace(t *groupReply) {
	raw, err := n.store.Entry(t.Index)
	if err != nil {
		return // the files of this node are incomplete: the answer holds the index alone
	}
	if e, content, err := hotline.DecodeEntry(raw); err == nil {
		if sent, ok := content.(*hotline.Sent); ok {
			t.Time, t.Sequences = e.Time, sent.Sequences
		}
	}
}
