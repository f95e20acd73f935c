package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// statusWithAttention returns the status with the list of what needs a person. An older node keeps
// no such list, so it is made from the duties.
func (s *Connection) statusWithAttention(ctx context.Context) (*desk.StatusView, error) {
	r, err := s.client.Do(ctx, &desk.Request{Status: &desk.StatusRequest{Attention: true, Steps: true}})
	if hotline.CodeOf(err) == hotline.CodeMalformed {
		r, err = s.client.Do(ctx, &desk.Request{Status: &desk.StatusRequest{Attention: true}})
	}
	if err == nil && r.Status != nil && r.Attention != nil {
		r.Status.Attention = r.Attention
		return r.Status, nil
	}
	var v *desk.StatusView
	switch {
	case err == nil && r.Status != nil:
		v = r.Status
	case err != nil && hotline.CodeOf(err) != hotline.CodeMalformed:
		return nil, err
	default:
		if v, err = s.Status(ctx); err != nil {
			return nil, err
		}
	}
	if v.Rows, err = s.fetchOpenDuties(ctx, v, &desk.DutiesRequest{}); err != nil {
		return nil, err
	}
	v.Attention = view.AttentionFromStatus(v)
	return v, nil
}

// Take tells the group that this officer has telephoned a peer. For four hours, it then sends no
// reminders about what we were waiting for from that peer at the time seen, or now if that is 0. No
// deadline or record changes.
func (s *Connection) Take(ctx context.Context, peer hotline.Party, seen hotline.Time) (*desk.TakeView, error) {
	return sendRequest(ctx, s, &desk.Request{Take: &desk.TakeRequest{Peer: peer, Seen: seen}},
		func(r *desk.Reply) *desk.TakeView { return r.Take })
}

// MayTake reports whether this officer may say that a peer was telephoned.
func (s *Profile) MayTake() bool {
	return s.Self.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority)
}
