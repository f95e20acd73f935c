package node

import (
	"context"
	"log/slog"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/witness"
)

// Composer writes the statements that a group makes without an officer. Examples are an escalation,
// which tells a peer that we have missed our deadline to acknowledge, and the regular test of a
// connection. The ledger decides that one is due. The leader builds it, signs it with the key that
// our nodes share for such statements (the service key), and submits it with the index of the entry
// that caused it.
type Composer struct {
	Self  string // this node's name
	Docs  *keyring.Documents
	Keys  *keyring.Keyring
	Store *store.Store
	Group *group.Group
	Log   *slog.Logger
	Now   func() hotline.Time
}

// Compose builds, signs and submits the group's statement of the given kind that a log entry has
// caused, if the ledger still asks for it.
func (c *Composer) Compose(ctx context.Context, causeIndex uint64, kind hotline.Kind) {
	var a *ledger.Ask
	c.Store.View(func(s *ledger.State) { a = s.Ask(causeIndex, kind, c.Now()) })
	if a == nil {
		return // the statement exists, an officer has made it obsolete, or the outbox is full
	}
	h, body, err := c.buildHeaderAndBody(a)
	if err != nil {
		c.Log.Error("a statement of the group cannot be built yet", "kind", a.Kind, "cause", a.Cause, "why", err)
		return
	}
	c.Submit(ctx, h, body)
}

// Submit signs a statement of the group, and proposes the same bytes until the outcome is known.
func (c *Composer) Submit(ctx context.Context, h hotline.Header, body hotline.Body) {
	raw, err := c.Sign(h, body)
	if err != nil {
		c.Log.Error("a statement of the group cannot be signed", "kind", h.Kind, "cause", h.Cause, "why", err)
		return
	}
	err = c.Group.ProposeWithRetry(ctx, &ledger.Command{Type: ledger.Submit, Statement: raw})
	if d := c.Docs.OwnDirectory(); err != nil && ctx.Err() == nil && d.ServiceID() != h.Authors[0] {
		// The service key was replaced between the signature and the commit.
		h.Authors, h.Directory = []keys.ID{d.ServiceID()}, d.Number
		c.Submit(ctx, h, body)
		return
	}
	if code := hotline.CodeOf(err); code != "" && code != hotline.CodeDuplicate && code != hotline.CodeNotOwed &&
		ctx.Err() == nil {
		c.Log.Error("a statement of the group is refused", "kind", h.Kind, "cause", h.Cause, "why", err)
	}
}

// Sign signs with the service key that the header names.
func (c *Composer) Sign(h hotline.Header, body hotline.Body) ([]byte, error) {
	key, err := c.Keys.Group.Key(keys.PurposeService, h.Authors[0])
	if err != nil {
		return nil, err
	}
	return hotline.Sign(h, hotline.MustMarshal(body), key.Signing)
}

// DefaultHeader returns the default header for a statement of the group.
func (c *Composer) DefaultHeader(kind hotline.Kind) (h hotline.Header) {
	c.Store.View(func(s *ledger.State) {
		h = hotline.Header{Kind: kind, Status: hotline.Actual, Precedence: hotline.Routine,
			TLP: hotline.TLPAmber, From: s.Self(),
			Authors: []keys.ID{c.Docs.OwnDirectoryInState(s).ServiceID()}, Convention: s.ConventionID(),
			Issued: c.Now()}
		if v := s.Convention(c.Now()); v != nil {
			h.ConventionVersion = v.Version
		}
		if d := s.Directory(s.Self()); d != nil {
			h.Directory = d.Number
		}
	})
	return h
}

func (c *Composer) buildHeaderAndBody(a *ledger.Ask) (hotline.Header, hotline.Body, error) {
	h := c.DefaultHeader(a.Kind)
	h.Status, h.Precedence, h.To, h.Case, h.Cause, h.Reason = a.Status, a.Precedence, a.To, a.Case, a.Cause+1, a.Reason
	h.Seats = a.Seat
	if !a.Re.IsZero() {
		h.Re = new(a.Re)
	}
	c.Store.View(func(s *ledger.State) {
		for _, p := range h.To {
			if h.Peer == nil {
				h.Peer = witness.PeerHead(s, p)
			}
		}
	})
	body, err := c.buildBody(a)
	if alert, ok := body.(*hotline.AutomaticAlert); ok {
		assessment, err := alert.Open()
		if err != nil {
			return h, nil, err
		}
		// the alert carries the assessment, so it needs the same TLP label
		h.TLP = assessment.Header.TLP
	}
	return h, body, err
}

func (c *Composer) buildBody(a *ledger.Ask) (hotline.Body, error) {
	switch a.Kind {
	case hotline.KindAutomaticAlert:
		_, content, err := store.ReadEntry(c.Store, a.Source)
		if err != nil {
			return nil, err
		}
		sent, ok := content.(*hotline.Sent)
		if !ok {
			return nil, hotline.Refuse(hotline.CodeReference, "entry %d is no assessment", a.Source)
		}
		return &hotline.AutomaticAlert{Assessment: sent.Statement}, nil
	case hotline.KindEscalation:
		return &hotline.Escalation{Due: a.Due, Office: a.Office}, nil
	case hotline.KindNonDelivery:
		return &hotline.NonDelivery{To: a.Peer, Due: a.Due}, nil
	case hotline.KindLineTest, hotline.KindLineReply, hotline.KindWatchTest:
		return &hotline.LineTest{Serial: a.Cause + 1, Node: c.Self}, nil
	case hotline.KindReject:
		return &hotline.Reject{Sequence: a.Sequence}, nil
	}
	return nil, hotline.Refuse(hotline.CodeUnknownKind, "the group composes no %s", a.Kind)
}
