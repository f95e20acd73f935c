package officer

import (
	"context"
	"errors"
	"fmt"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// ignoreSkip is the skip function of a caller that does not report skipped statements.
func ignoreSkip(*desk.InboxItem, error) {}

// forEachRecent calls take for each accepted, verified statement of a kind logged since a time,
// newest first. Once take returns true, statements that the same party signed earlier are skipped.
// Signing time decides, because an envelope can deliver an old statement late. It calls skip for
// each statement that was rejected or cannot be read.
func (s *Reader) forEachRecent(ctx context.Context, k hotline.Kind, since hotline.Time,
	skip func(it *desk.InboxItem, why error), take func(it *desk.InboxItem, body hotline.Body) (supersedesOlder bool),
) error {
	// For each party, when the newest statement that this scan has accepted was signed.
	signed := map[hotline.Party]hotline.Time{}
	return s.conn.scanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{k}, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			if it.Time < since {
				return false, nil
			}
			if it.Kind != k || it.Time < signed[it.From] {
				// Skip other kinds, and statements that were logged before the party's newest
				// accepted one was signed: they cannot be newer.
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
			if unreadable || isSingleStatementError(err) {
				skip(it, err)
				s.warn(skippedStatementWarning(it.Kind, it.ID, it.From, err))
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

// skippedStatementWarning returns the warning that a list omits a statement, or nil if cause is
// nil.
func skippedStatementWarning(k hotline.Kind, id hotline.ID, from hotline.Party, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("%s %s of %s is left out: %w", k, id.Short(), from, cause)
}

// isSingleStatementError reports whether an error is the fault of one statement, so that a list
// continues without it. Other errors concern the group or the line.
func isSingleStatementError(err error) bool {
	var own *Failure // a local check failed
	var r *hotline.Refusal
	return errors.As(err, &own) || desk.Decided(err) || errors.Is(err, desk.ErrAnswer) ||
		errors.As(err, &r) && r.Code == hotline.CodeInternal
}
