package officer

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// latest calls take for the accepted statements of a kind that were logged from a time on, the
// newest first. take reports whether a statement replaces the older ones of its party. The order of
// signing decides, not the order of arrival: an envelope can bring an old statement after a newer
// one. A statement without a valid signature is left out, and keeps no other back.
func (s *Reader) latest(ctx context.Context, k hotline.Kind, since hotline.Time,
	take func(it *desk.InboxItem, body hotline.Body) (replaces bool)) error {
	return s.latestOrSkipped(ctx, k, since, func(*desk.InboxItem, error) {}, take)
}

// latestOrSkipped is like latest, and calls skip for each statement that was rejected or cannot be
// read.
func (s *Reader) latestOrSkipped(ctx context.Context, k hotline.Kind, since hotline.Time,
	skip func(it *desk.InboxItem, why error), take func(it *desk.InboxItem, body hotline.Body) (replaces bool),
) error {
	signed := map[hotline.Party]hotline.Time{} // of the statement that replaces the older ones
	return s.conn.search(ctx, desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			if it.Time < since {
				return false, nil
			}
			if it.Kind != k || it.Time < signed[it.From] {
				// no newer one was signed before that time
				return true, nil
			}
			if it.Code != "" {
				skip(it, fmt.Errorf("our group rejected it: %s", it.Code))
				return true, nil
			}
			v, st, body, err := s.Read(ctx, it.ID.String())
			if err == nil {
				err = s.Verify(st)
			}
			unreadable := err == nil && body == nil
			if unreadable {
				err = errors.New(view.OneLine(v.Unreadable))
			}
			if unreadable || concernsOne(err) {
				skip(it, err)
				s.warn(leftOut(it.Kind, it.ID, it.From, err))
				return true, nil
			}
			if err != nil {
				return false, err
			}
			if st.Header.Issued > signed[it.From] && take(it, body) {
				signed[it.From] = st.Header.Issued
			}
			return true, nil
		})
}

// leftOut returns the warning about a statement that a list leaves out; nil: there is no cause.
func leftOut(k hotline.Kind, id hotline.ID, from hotline.Party, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("%s %s of %s is left out: %w", k, id.Short(), from, cause)
}

// concernsOne reports whether an error is the fault of one statement, so that a list goes on
// without it. Other errors concern the group or the line.
func concernsOne(err error) bool {
	var own *Failure // a check on this machine
	var r *hotline.Refusal
	return errors.As(err, &own) || desk.Decided(err) || errors.Is(err, desk.ErrAnswer) ||
		errors.As(err, &r) && r.Code == hotline.CodeInternal
}
