package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// Period is the time from Since until just before Until. An Until of 0 means that it has no end.
type Period struct{ Since, Until hotline.Time }

// Logged is an accepted statement of our log. Its signatures have not been verified at the desk.
type Logged struct {
	Index     uint64
	Time      hotline.Time // when we logged it
	Statement *hotline.Statement
	Body      hotline.Body // nil if this officer cannot read it
}

// ForEachInPeriod calls visit for each accepted statement of some kinds that we logged in a period,
// the newest first. Its cost depends on the period, and hardly on the length of the log.
func (s *Connection) ForEachInPeriod(ctx context.Context, kinds []hotline.Kind, p Period,
	visit func(Logged) error) (err error) {
	r := desk.BodiesRequest{Kinds: kinds}
	if r.From, err = s.IndexAt(ctx, p.Since); err != nil {
		return err
	}
	if p.Until != 0 {
		if r.Before, err = s.IndexAt(ctx, p.Until); err != nil || r.Before <= r.From {
			return err
		}
	}

	fetch := s.FetchBodies
	for {
		page, err := fetch(ctx, &r)
		if lacksBodies(err) {
			fetch = s.FetchBodiesOneByOne
			page, err = fetch(ctx, &r)
		}
		if err != nil {
			return err
		}
		for i := range page.Items {
			if err := visitBody(&page.Items[i], kinds, visit); err != nil {
				return err
			}
		}

		if page.Before <= r.From {
			return nil
		}
		if r.Before != 0 && page.Before >= r.Before {
			return fault.BadAnswer("the list of statements does not advance")
		}
		r.Before = page.Before
	}
}

// lacksBodies reports whether the group, or an archive, refuses this officer the requests that
// need all bodies.
func lacksBodies(err error) bool {
	if err == nil {
		return false
	}
	code := hotline.Code(fault.Explain(err).Code)
	return code == hotline.CodeDenied || code == hotline.CodeNotFound
}

func visitBody(item *desk.BodyView, kinds []hotline.Kind, visit func(Logged) error) error {
	st, err := hotline.Parse(item.Raw)
	if err != nil {
		return fault.BadAnswer("%w", err)
	}
	if !slices.Contains(kinds, st.Header.Kind) {
		return fault.BadAnswer("a statement of kind %s", st.Header.Kind)
	}
	body, err := history.OpenBody(st, item.Body, item.Blind)
	if err != nil {
		body = nil
	}
	return visit(Logged{Index: item.Index, Time: item.Time, Statement: st, Body: body})
}

// IndexAt returns an index of our log that divides its statements: those below it were logged
// before t, and all others at t or later. It takes a few small requests, which every node knows.
func (s *Connection) IndexAt(ctx context.Context, t hotline.Time) (uint64, error) {
	newest, err := s.newestBefore(ctx, 0)
	if err != nil || newest == nil {
		return 0, err
	}
	if newest.Time < t {
		return newest.Index + 1, nil
	}

	// The answer is from low to high. lowTime is before t, and highTime is not.
	low, high := uint64(0), newest.Index
	lowTime, highTime := hotline.Time(0), newest.Time
	for step := 1; low < high; step++ {
		// Line tests fill a log at an even rate, so times tell where to look. Each third guess
		// halves the range instead, which limits the steps in an uneven log.
		share := 0.01 // an early statement gives the first lowTime
		if step%3 == 0 {
			share = 0.5
		} else if lowTime != 0 {
			share = float64(t-lowTime) / float64(highTime-lowTime)
		}
		guess := min(low+uint64(share*float64(high-low)), high-1)

		found, err := s.newestBefore(ctx, guess+1)
		switch {
		case err != nil:
			return 0, err
		case found == nil:
			low = guess + 1
		case found.Index > guess:
			return 0, fault.BadAnswer("the list of statements does not advance")
		case found.Time < t:
			low, lowTime = guess+1, found.Time
		default:
			high, highTime = found.Index, found.Time
		}
	}
	return low, nil
}

// newestBefore returns the newest statement below an index, or nil. The index 0 stands for the end.
func (s *Connection) newestBefore(ctx context.Context, index uint64) (found *desk.InboxItem, err error) {
	err = s.ScanLog(ctx, desk.InboxRequest{Limit: 1, Before: index}, func(it *desk.InboxItem) (bool, error) {
		found = it
		return false, nil
	})
	return found, err
}
