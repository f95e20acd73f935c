package mobile

import (
	"context"
	"errors"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/history"
)

// mayShow reports whether the ministry lets content with this label onto a telephone. The labels
// come from the desk's models, which know all that a task or an attack quotes.
func (s *Site) mayShow(label hotline.TLP) bool { return label >= s.config.label }

// statement is one of the log that a screen is about.
type statement struct {
	id       hotline.ID
	withheld sentence // why only a desk shows it, or nil
	*hotline.Statement
	body  hotline.Body
	label hotline.TLP
	ack   *compose.Message // nil unless it waits for an acknowledgement
	background
}

// background is what a statement refers to, as far as the label allows. Either part may be nil.
type background struct {
	names     *session.DecryptedStatement // gives the case its title
	retracted *statement
}

// backgroundOf returns the background of a statement or draft. It leaves out what cannot be read.
func (s *Site) backgroundOf(ctx context.Context, state *State, h *hotline.Header) (b background) {
	if source := state.ReadCaseTitleSource(ctx, h); source != nil && s.mayShow(source.Label()) {
		b.names = source
	}
	if h.Kind == hotline.KindRetract && h.Re != nil {
		if st, _, err := s.read(ctx, state, *h.Re); err == nil && st.withheld == nil {
			b.retracted = &st
		}
	}
	return b
}

// readSome returns the first of some statements that can be fetched, and counts the others. It is
// for screens whose numbers matter more than their statements.
func (s *Site) readSome(ctx context.Context, state *State, ids []hotline.ID) (list []statement, missing int) {
	for _, id := range ids[:min(len(ids), maxShown)] {
		st, _, err := s.read(ctx, state, id)
		if errors.Is(err, desk.ErrUnreachable) {
			break
		}
		if err == nil {
			list = append(list, st)
		}
	}
	return list, len(ids) - len(list)
}

// read fetches a statement, and withholds it if a telephone must not show it.
func (s *Site) read(ctx context.Context, state *State, id hotline.ID) (statement, *desk.ShowView, error) {
	v, st, body, err := state.Reader().Read(ctx, id.String())
	if st == nil {
		return statement{}, nil, err
	}
	unreadable := err != nil || body == nil || st.Carried() != nil && history.FactsOf(body) == nil ||
		state.Profile().Verify(st) != nil
	label, err := desk.LabelOf(st, func(id hotline.ID) (*hotline.Statement, error) {
		_, subject, err := state.Connection().Find(ctx, id.String())
		return subject, err
	})
	x := statement{id: id, Statement: st, body: body, label: label}
	switch {
	case errors.Is(err, desk.ErrUnreachable):
		return statement{}, nil, err
	case !s.mayShow(label): // After any other error the label is RED.
		x.withheld = say("mobile.above-label")
	case unreadable:
		x.withheld = say("mobile.unreadable")
	}
	return x, v, nil
}
