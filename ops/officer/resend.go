package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// ResendContactsAndNetworks sends our newest lists of contacts and networks again, to the given
// parties. It reads the lists from the log, so it works on any liaison's machine.
func (s *Signer) ResendContactsAndNetworks(ctx context.Context, to []hotline.Party) (*view.Sent, error) {
	if !s.Self.Has(hotline.Liaison, hotline.Authority) {
		// Only these roles may both read and sign lists of contacts and of networks.
		return nil, Say(hotline.CodeRole, "hotline documents lists the roles", "resend-role")
	}
	contacts, _, err := s.reader.contactsByParty(ctx)
	if err != nil {
		return nil, err
	}
	networks, err := s.reader.networksByParty(ctx)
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
		all = mergeSentResults(all, sent)
	}
	if all == nil {
		return nil, Say(hotline.CodeNotFound, "hotline contacts send and hotline networks send do so", "no-lists")
	}
	return all, nil
}

// mergeSentResults appends the statements of sent to those of all, which may be nil.
func mergeSentResults(all, sent *view.Sent) *view.Sent {
	if all == nil {
		return sent
	}
	further := sent.Further
	sent.Further = nil
	all.Further = append(append(all.Further, sent), further...)
	return all
}
