package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// Resend sends the newest contacts and networks that our party has sent to further parties. It reads
// them from the log, so it works on any liaison's machine.
func (s *Signer) Resend(ctx context.Context, to []hotline.Party) (*view.Sent, error) {
	if !s.Self.Has(hotline.Liaison, hotline.Authority) { // only they both read and sign both kinds
		return nil, Say(hotline.CodeRole, "hotline documents lists the roles", "resend-role")
	}
	contacts, err := s.reader.contacts(ctx)
	if err != nil {
		return nil, err
	}
	networks, err := s.reader.networks(ctx)
	if err != nil {
		return nil, err
	}
	var all *view.Sent
	if own := contacts[s.Party()]; own != nil {
		if all, err = s.SendContacts(ctx, own.Points, to); err != nil {
			return nil, err
		}
	}
	if own := networks[s.Party()]; own != nil {
		list, err := own.Networks.Prefixes()
		if err != nil {
			return nil, err
		}
		sent, err := s.SendNetworks(ctx, list, to)
		if err != nil {
			return nil, err
		}
		all = joinSent(all, sent)
	}
	if all == nil {
		return nil, Say(hotline.CodeNotFound, "hotline contacts send and hotline networks send do so", "no-lists")
	}
	return all, nil
}

// joinSent appends the statements of sent to those of all, which may be nil.
func joinSent(all, sent *view.Sent) *view.Sent {
	if all == nil {
		return sent
	}
	further := sent.Further
	sent.Further = nil
	all.Further = append(append(all.Further, sent), further...)
	return all
}
