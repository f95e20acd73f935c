package query

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
)

// IsFileRetracted reports whether its author has retracted the statement that names a file, or the
// one whose sample that completes, or the whole flood. An older desk retracts a request without its
// list or its later rounds.
func (s *Log) IsFileRetracted(ctx context.Context, st *hotline.Statement) (bool, error) {
	if st.InCase() == nil {
		return false, nil
	}
	c, err := s.History(ctx, *st.InCase())
	if err != nil {
		return false, err
	}
	return IsFileRetractedIn(c, st), nil
}

// IsFileRetractedIn is [Log.IsFileRetracted] for a case that has been read.
func IsFileRetractedIn(c *history.Case, st *hotline.Statement) bool {
	h, e := &st.Header, c.Find(st.ID)
	if e != nil && history.IsSourceList(h, e.Body) {
		sample := c.File.Find(*h.Re)
		isTakenBack := sample != nil && sample.From == h.From && history.IsTakenBack(c.File, sample)
		if isTakenBack || c.File.Retraction(h.From, *h.Re) != nil {
			return true
		}
	}
	return c.File.Retraction(h.From, st.ID) != nil
}
