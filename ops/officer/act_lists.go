package officer

import (
	"context"
	"crypto/sha256"
	"net/netip"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/sensor"
)

// This file has the acts that send our party's telephone numbers and networks. Each replaces the
// list that was sent before.

// PrepareContacts returns the act of telling parties how to reach our party by voice. to may be
// Everybody.
func (s *Session) PrepareContacts(ctx context.Context, points []hotline.ContactPoint, to []hotline.Party) (*Act, error) {
	return s.prepareOwnList(ctx, hotline.KindContacts, to, &hotline.Contacts{Points: points})
}

// PrepareNetworks returns the act of telling parties the networks of our party, with as many
// statements as the list takes. to may be Everybody.
func (s *Session) PrepareNetworks(ctx context.Context, list []netip.Prefix, to []hotline.Party) (*Act, error) {
	parts, id := splitNetworkList(sensor.Summarise(list))
	if len(parts) == 0 || len(parts) > hotline.MaxNetworkParts {
		return nil, fault.SayWrong("", "networks-size", "count", len(list), "most", hotline.MaxNetworkParts)
	}
	var bodies []hotline.Body
	for i, text := range parts {
		bodies = append(bodies, &hotline.Networks{List: id, Part: uint64(i + 1), Parts: uint64(len(parts)), Networks: text})
	}
	return s.prepareOwnList(ctx, hotline.KindNetworks, to, bodies...)
}

func (s *Session) prepareOwnList(ctx context.Context, k hotline.Kind, to []hotline.Party, bodies ...hotline.Body) (*Act, error) {
	composer := s.Composer().compose(history.Material{})
	var messages []*compose.Message
	for _, body := range bodies {
		messages = append(messages, composer.NewRoutinePrecedenceMessage(k, to, body))
	}
	a, err := s.PrepareMessages(ctx, messages...)
	if err == nil {
		a.steps = ownList{bodies: bodies}
	}
	return a, err
}

// ownList holds the steps of an act that replaces a list.
type ownList struct {
	newStatements
	bodies []hotline.Body
}

func (x ownList) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	r, err := x.newStatements.review(ctx, a, p)
	if err != nil {
		return nil, err
	}
	sent, err := a.session.Log().OurLists(ctx, a.Parts[0].Message.Kind)
	r.AddReplacedList(a.session.Self.Name, review.Replacement{New: x.bodies, Earlier: sent, Err: err})
	return r, nil
}

// splitNetworkList splits a list of networks into texts that each fit in a statement. id is the
// hash of the whole list.
func splitNetworkList(list []netip.Prefix) (parts []hotline.NetworkText, id hotline.ID) {
	var text strings.Builder
	whole := sha256.New()
	for _, p := range list {
		line := p.String() + "\n"
		whole.Write([]byte(line))
		if text.Len()+len(line) > hotline.MaxText {
			parts = append(parts, hotline.NetworkText(text.String()))
			text.Reset()
		}
		text.WriteString(line)
	}
	if text.Len() > 0 {
		parts = append(parts, hotline.NetworkText(text.String()))
	}
	return parts, hotline.ID(whole.Sum(nil))
}

// SendContacts is [Signer.Deliver] for [Session.PrepareContacts].
func (s *Signer) SendContacts(ctx context.Context, points []hotline.ContactPoint, to []hotline.Party) (*words.Sent, error) {
	a, err := s.session.PrepareContacts(ctx, points, to)
	if err != nil {
		return nil, err
	}
	return a.signUnseen(ctx)
}

// SendNetworks is [Signer.Deliver] for [Session.PrepareNetworks].
func (s *Signer) SendNetworks(ctx context.Context, list []netip.Prefix, to []hotline.Party) (*words.Sent, error) {
	a, err := s.session.PrepareNetworks(ctx, list, to)
	if err != nil {
		return nil, err
	}
	return a.signUnseen(ctx)
}

// ResendContactsAndNetworks sends our newest lists of contacts and networks again, to the given
// parties. It reads the lists from the log, so it works on any liaison's machine.
func (s *Signer) ResendContactsAndNetworks(ctx context.Context, to []hotline.Party) (*words.Sent, error) {
	if !s.Self.Has(hotline.Liaison, hotline.Authority) {
		// Only these roles may both read and sign lists of contacts and of networks.
		return nil, fault.Say(hotline.CodeRole, "hotline documents lists the roles", "resend-role")
	}
	contacts, _, err := s.ContactsByParty(ctx)
	if err != nil {
		return nil, err
	}
	networks, _, err := s.NetworksByParty(ctx)
	if err != nil {
		return nil, err
	}

	both := s.session.newAct(newStatements{})
	if own := contacts[s.Party()]; own != nil {
		a, err := s.session.PrepareContacts(ctx, own.Points, to)
		if err != nil {
			return nil, err
		}
		both.Parts = a.Parts
	}
	if own := networks[s.Party()]; own != nil {
		list, err := own.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		a, err := s.session.PrepareNetworks(ctx, list, to)
		if err != nil {
			return nil, err
		}
		both.Parts = append(both.Parts, a.Parts...)
	}
	if both.Parts == nil {
		return nil, fault.Say(hotline.CodeNotFound, "hotline contacts send and hotline networks send do so", "no-lists")
	}
	return both.signUnseen(ctx)
}
