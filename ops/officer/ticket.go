package officer

import (
	"context"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// SubmitDetectionOnce enters a detection, unless the log has one with the same ticket and status.
// The leader decides that, so it holds for concurrent calls and for different officers. If the
// ticket is known, the result names the earlier detection, has Place.Existing set, and m is not
// logged.
func (s *Signer) SubmitDetectionOnce(ctx context.Context, m *Message, ticket string) (*view.Sent, error) {
	given, ok := m.Body.(*hotline.Detection)
	if !ok || m.Hit != nil {
		return nil, Wrong("key", "only a detection without a sensor's hit has a key")
	}
	if s.Offline() {
		return nil, Wrong("key", "%s has no nodes, which would remember the key: leave it out", s.Party())
	}
	d, keyed := *given, *m
	if err := d.SetTicket(strings.TrimSpace(ticket)); err != nil {
		return nil, Wrong("key", "%s", Explain(err).Text)
	}
	keyed.Body = &d
	raw, err := s.PrepareAndSign(ctx, &keyed)
	if err != nil {
		return nil, err
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		return nil, err
	}
	req := &desk.SubmitRequest{Statement: raw, Once: true}
	path, err := s.storePending(st, req)
	if err != nil {
		return nil, err
	}
	place, err := s.sendPending(ctx, path, req, false)
	if err != nil {
		return nil, explainUnsupportedRequest(err)
	}
	if place.ID != st.ID {
		if _, st, err = s.conn.Find(ctx, place.ID.String()); err != nil {
			return nil, err
		}
	}
	return &view.Sent{Statement: st, Place: place}, nil
}
