package node

import (
	"context"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/witness"
)

// Step 10 of a notification, and all other statements of the group. The ledger decides that a
// statement is due. The leader builds it, signs it with the service key, and submits it with the
// number of the entry that asked.

func (n *Node) compose(ctx context.Context, e errand) {
	a := n.askOf(e)
	if a == nil {
		return // answered, or obsolete because a person was faster
	}
	h, body, err := n.groupStatement(a)
	if err != nil {
		n.log.Error("a statement of the group cannot be built yet", "kind", a.Kind, "cause", a.Cause, "why", err)
		return
	}
	n.submitOwn(ctx, h, body)
}

// submitOwn signs a statement of the group, and submits the same bytes again until the outcome is
// known.
func (n *Node) submitOwn(ctx context.Context, h hotline.Header, body hotline.Body) {
	raw, err := n.signOwn(h, body)
	if err != nil {
		n.log.Error("a statement of the group cannot be signed", "kind", h.Kind, "cause", h.Cause, "why", err)
		return
	}
	err = n.insist(ctx, &ledger.Command{Type: ledger.Submit, Statement: raw})
	if d := n.ownDirectory(); err != nil && ctx.Err() == nil && d.ServiceID() != h.Authors[0] {
		// The service key was replaced between the signature and the commit.
		h.Authors, h.Directory = []keys.ID{d.ServiceID()}, d.Number
		n.submitOwn(ctx, h, body)
		return
	}
	if c := hotline.CodeOf(err); c != "" && c != hotline.CodeDuplicate && c != hotline.CodeNotOwed && ctx.Err() == nil {
		n.log.Error("a statement of the group is refused", "kind", h.Kind, "cause", h.Cause, "why", err)
	}
}

// signOwn signs with the service key that the header names.
func (n *Node) signOwn(h hotline.Header, body hotline.Body) ([]byte, error) {
	key, err := n.keys.group.Key(keys.PurposeService, h.Authors[0])
	if err != nil {
		return nil, err
	}
	return hotline.Sign(h, hotline.MustMarshal(body), key.Signing)
}

func (n *Node) groupHeader(kind hotline.Kind) (h hotline.Header) {
	n.store.View(func(s *ledger.State) {
		h = hotline.Header{Kind: kind, Status: hotline.Actual, Precedence: hotline.Routine,
			TLP: hotline.TLPAmber, From: s.Self(),
			Authors: []keys.ID{n.directoryIn(s).ServiceID()}, Convention: s.ConventionID(), Issued: n.now()}
		if c := s.Convention(n.now()); c != nil {
			h.ConventionVersion = c.Version
		}
		if d := s.Directory(s.Self()); d != nil {
			h.Directory = d.Number
		}
	})
	return h
}

func (n *Node) groupStatement(a *ledger.Ask) (hotline.Header, hotline.Body, error) {
	h := n.groupHeader(a.Kind)
	h.Status, h.Precedence, h.To, h.Case, h.Cause, h.Reason = a.Status, a.Precedence, a.To, a.Case, a.Cause+1, a.Reason
	h.Seats = a.Seat
	if !a.Re.IsZero() {
		re := a.Re
		h.Re = &re
	}
	n.store.View(func(s *ledger.State) {
		for _, p := range h.To {
			if h.Peer == nil {
				h.Peer = witness.PeerHead(s, p)
			}
		}
	})
	body, err := n.groupBody(a)
	if alert, ok := body.(*hotline.AutomaticAlert); ok {
		assessment, err := alert.Open()
		if err != nil {
			return h, nil, err
		}
		h.TLP = assessment.Header.TLP // the receivers read the assessment under the alert's label
	}
	return h, body, err
}

func (n *Node) groupBody(a *ledger.Ask) (hotline.Body, error) {
	switch a.Kind {
	case hotline.KindAutomaticAlert:
		raw, err := n.store.Entry(a.Source)
		if err != nil {
			return nil, err
		}
		_, content, err := hotline.DecodeEntry(raw)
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
		return &hotline.LineTest{Serial: a.Cause + 1, Node: n.cfg.Node}, nil
	case hotline.KindReject:
		return &hotline.Reject{Sequence: a.Sequence}, nil
	}
	return nil, hotline.Refuse(hotline.CodeUnknownKind, "the group composes no %s", a.Kind)
}

// openStatement opens and decodes the sealed body of an own or received statement.
func (n *Node) openStatement(st *hotline.Statement) (blind [32]byte, body []byte, err error) {
	if blind, body, err = n.openSealed(st); err != nil {
		return blind, nil, err
	}
	if _, err = hotline.DecodeBody(st.Header.Kind, body); err != nil {
		return blind, nil, err
	}
	return blind, body, nil
}
