package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/readiness"
)

// commandHandler makes the checks that the leader runs outside the ledger, and proposes the
// commands that pass them.
type commandHandler struct {
	store    *store.Store
	group    *group.Group
	docs     *keyring.Documents
	roster   *endpoint.RosterTracker
	rotation *keyring.Rotation
	tickets  *ticketIndex
	notes    *noteProposer
	checker  *readiness.Checker
	log      *slog.Logger

	maySign func() error
	anchor  func() []byte

	// held during an adoption, so that a second officer sees the outcome of the first
	mu        sync.Mutex
	adoptions []adoption // the most recent adoptions of hits, oldest first
}

// adoption records which detection an officer made from a sensor hit.
type adoption struct {
	hit string
	by  hotline.ID
}

// keptAdoptions limits how many adoptions of sensor hits the leader remembers. Desks find older
// ones in the log.
const keptAdoptions = 64

// handleCommand proposes the command in a request.
func (h *commandHandler) handleCommand(ctx context.Context, a *group.Request) *group.Reply {
	c := a.Command
	if c.Type == ledger.Document && !a.LockOut {
		if err := h.checker.CheckLockOut(c.Document); err != nil {
			return group.Refusal(err)
		}
	}
	if c.Type == ledger.Document && !a.Reinstate {
		if err := h.docs.CheckReturningKeys(c.Document); err != nil {
			return group.Refusal(err)
		}
	}
	if c.Type == ledger.Document {
		if err := h.checker.CheckNodesSupportSuite(c.Document); err != nil {
			return group.Refusal(err)
		}
	}
	if c.Type == ledger.Note {
		return h.notes.proposeNote(ctx, c)
	}
	if c.Type == ledger.Submit && a.Once {
		return h.tickets.proposeIfTicketNew(ctx, c)
	}
	if c.Type == ledger.Submit && c.Key != "" {
		return h.adoptHit(ctx, c)
	}
	return h.propose(ctx, c)
}

// adoptHit proposes a detection that adopts a hit, unless another detection has adopted it. Desks
// check this too, but two officers may sign in the same second, and two cases would look like two
// attacks.
func (h *commandHandler) adoptHit(ctx context.Context, c *ledger.Command) *group.Reply {
	st, err := c.ParseStatement()
	if err != nil {
		return group.Refusal(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.IndexFunc(h.adoptions, func(x adoption) bool { return x.hit == c.Key }); i >= 0 &&
		h.adoptions[i].by != st.ID {
		return group.Refusal(hotline.Refuse(hotline.CodeDuplicate,
			"detection %s has adopted this hit: read its case before you report a second attack",
			h.adoptions[i].by.Short()))
	}
	t := h.propose(ctx, c)
	if t.Code == "" {
		h.adoptions = append(h.adoptions[max(0, len(h.adoptions)+1-keptAdoptions):], adoption{c.Key, st.ID})
	}
	return t
}

// propose proposes a command on the leader, and turns the result into a reply.
func (h *commandHandler) propose(ctx context.Context, c *ledger.Command) *group.Reply {
	if err := h.rotation.CheckNewDirectory(ctx, c); err != nil {
		return group.Refusal(err)
	}
	r, err := h.group.Propose(ctx, c)
	if err != nil {
		return group.Refusal(err)
	}
	t := &group.Reply{Code: r.Code, Text: r.Text, Index: r.Index, Existing: r.Existing, Placed: r.Placed,
		NeedDirectory: r.NeedDirectory, NeedConvention: r.NeedConvention, Time: r.Time}
	if sent, ok := r.Content.(*hotline.Sent); ok {
		t.Sequences = sent.Sequences
	}
	if r.Existing {
		h.fillReplyToRetry(t)
	}
	return t
}

// fillReplyToRetry completes the reply to a repeated submission with the time and sequence
// numbers of the logged statement, so that a retry gets the same reply as the first attempt.
func (h *commandHandler) fillReplyToRetry(reply *group.Reply) {
	// If this node's log is incomplete, the reply holds only the index.
	e, content, err := store.ReadEntry(h.store, reply.Index)
	if sent, ok := content.(*hotline.Sent); err == nil && ok {
		reply.Time, reply.Sequences = e.Time, sent.Sequences
	}
}

// checkAndAnchorCommand checks a command before it is proposed, and adds an anchor to a statement.
func (h *commandHandler) checkAndAnchorCommand(c *ledger.Command) error {
	if err := h.maySign(); err != nil {
		return err
	}
	if err := h.verify(c); err != nil {
		return err
	}
	if err := h.checkSenderTakesPart(c); err != nil {
		return err
	}
	if err := h.checkDeliverable(c); err != nil {
		return err
	}
	if err := h.checkBodyIsNew(c); err != nil {
		return err
	}
	c.Anchor = nil // only the leader chooses anchors
	if c.Type == ledger.Submit {
		c.Anchor = h.anchor()
	}
	return nil
}

// checkDeliverable refuses a statement or draft that its addressee would reject, or that would use
// the room of a more urgent one.
func (h *commandHandler) checkDeliverable(c *ledger.Command) error {
	if c.Type != ledger.Submit && c.Type != ledger.Draft {
		return nil
	}
	st, err := c.ParseStatement()
	if err == nil {
		h.store.View(func(s *ledger.State) { err = s.CheckDeliverable(st, h.docs.Now()) })
	}
	return err
}

// checkBodyIsNew refuses a statement or draft with the sealed body of another one. Sealing does not
// bind a body to its label, so an officer who cannot read it could sign it again for more readers.
// The assessment in an automatic alert is the same statement, and passes.
func (h *commandHandler) checkBodyIsNew(c *ledger.Command) error {
	if c.Type != ledger.Submit && c.Type != ledger.Draft {
		return nil
	}
	st, err := c.ParseStatement()
	if err != nil || !st.Header.Kind.Rules().Sealed {
		return err
	}
	var drafts []ledger.DraftItem
	var logged bool // a repeated submission must learn that the first one succeeded
	h.store.View(func(s *ledger.State) { drafts, logged = s.Drafts(), s.Submitted(st.ID) })
	if logged {
		return nil
	}
	// The log is asked after the drafts, so that one which is released meanwhile is in either.
	others, all, err := h.store.FindSameBody(st, 1)
	if !all { // no warning waits for the index, and readers are held to the stricter label anyway
		h.log.Warn("a body could not be compared with the whole log", "id", st.ID.Short(), "why", cmp.Or(err, errIndexing))
	}
	for _, d := range drafts {
		if d.ID == st.ID || !bytes.Contains(d.Raw, st.Header.Commitment[:]) {
			continue
		}
		if other, err := hotline.Parse(d.Raw); err == nil && other.Header.Commitment == st.Header.Commitment {
			others = append(others, other)
		}
	}
	if len(others) > 0 {
		return hotline.Refuse(hotline.CodeHeader, "the sealed body is that of %s: write the text again, and seal it anew",
			others[0].ID.Short())
	}
	return nil
}

var errIndexing = errors.New("the index is still being built")

// checkSenderTakesPart refuses a statement, ours or a peer's, that nobody could answer yet.
func (h *commandHandler) checkSenderTakesPart(c *ledger.Command) error {
	if !slices.Contains([]ledger.CommandType{ledger.Submit, ledger.Draft, ledger.Receive, ledger.Bring}, c.Type) {
		return nil
	}
	st, err := c.ParseStatement()
	if err == nil {
		h.store.View(func(s *ledger.State) { err = keyring.CheckSenderTakesPart(s, st, h.docs.Now()) })
	}
	return err
}

// verify refuses a command with a bad signature or document before it costs the group a commit.
func (h *commandHandler) verify(c *ledger.Command) error {
	if err := h.checkAuthorsNotSuspended(c); err != nil {
		return err
	}
	if c.Type != ledger.Document {
		return h.store.Judge().Verify(c, h.store.Own) // takes no lock, so it does not delay Apply
	}
	return h.docs.ValidateDocument(c.Document)
}

// checkAuthorsNotSuspended refuses a statement or draft whose author has a suspended key.
// Suspensions are working state (SPEC §12.1) and are enforced outside Apply, so they never affect a
// replay.
func (h *commandHandler) checkAuthorsNotSuspended(c *ledger.Command) error {
	barred := h.roster.Get().Suspended
	if len(barred) == 0 || c.Type != ledger.Submit && c.Type != ledger.Draft {
		return nil
	}
	st, err := c.ParseStatement()
	if err != nil {
		return err
	}
	var logged bool // a repeated submission must learn that the first one succeeded
	h.store.View(func(s *ledger.State) { logged = s.Submitted(st.ID) })
	for _, author := range st.Header.Authors {
		if name, ok := barred[author]; ok && !logged {
			return hotline.Refuse(hotline.CodeRevoked, "the key of %s is suspended", name)
		}
	}
	return nil
}
