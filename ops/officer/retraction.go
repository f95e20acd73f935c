package officer

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
)

// clockMargin allows for an author's clock that was ahead of ours.
const clockMargin = hotline.Time(time.Hour / time.Millisecond)

// MarkRetracted sets Retracted in each item that its author has retracted. It searches the log,
// because the ledger forgets settled cases. After an error, marks may be missing.
func (s *Reader) MarkRetracted(ctx context.Context, items ...*desk.InboxItem) error {
	s.expectListed(ctx, items)
	items = slices.DeleteFunc(slices.Clone(items), func(it *desk.InboxItem) bool { return !mayBeRetracted(it) })
	if len(items) == 0 {
		return nil
	}
	since := items[0].Time
	for _, it := range items {
		since = min(since, it.Time)
	}
	request := desk.InboxRequest{Kinds: casefile.KindsFor()}
	if len(items) == 1 {
		request.Case = items[0].Case // which the act may have fetched
	} else {
		// This reaches far enough back unless a statement was on its way for over an hour.
		request.Since = max(0, since-2*clockMargin)
		s.conn.client.Expect(ctx, gather(request, 0, uint64(len(items))))
	}
	for _, it := range items {
		if it.Direction != desk.Received {
			continue
		}
		// A retraction can overtake its statement, but is signed after it.
		if _, st, err := s.conn.Find(ctx, it.ID.String()); err == nil {
			since = min(since, st.Header.Issued)
		} else if !isSingleStatementError(err) {
			return err
		}
	}
	since = max(0, since-clockMargin)
	request.Since = since
	seen := 0
	return s.conn.scanLog(ctx, request, func(by *desk.InboxItem) (bool, error) {
		if seen++; seen == searchDepth {
			return false, Say(hotline.CodeTooLarge, "hotline send text asks the author whether it still holds",
				"retraction-unsearched", "most", searchDepth)
		}
		found := history.FilesOf(*by)
		for _, it := range items {
			if !found.Retracted(*it) {
				continue
			}
			it.Retracted = &desk.Retraction{ID: by.ID, Issued: by.Time}
			_, st, err := s.conn.Find(ctx, by.ID.String())
			if err == nil {
				it.Retracted.Issued, it.Retracted.Reason = st.Header.Issued, st.Header.Reason
			} else if !isSingleStatementError(err) { // a reader may not open a stricter retraction
				return false, err
			}
		}
		return by.Time >= since, nil
	})
}

func mayBeRetracted(it *desk.InboxItem) bool {
	return it.Case != nil && casefile.Retractable(it.Kind)
}
