package officer

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Filter selects statements of the log.
type Filter struct {
	Kinds     []hotline.Kind // kinds of statement to list; nil means all
	Party     hotline.Party  // the author or addressee to match; empty means any
	Since     hotline.Time   // list only statements logged at this time or later
	LineTests bool           // include line tests and their replies; ignored if Kinds is set
}

// matches reports whether a statement passes the filter's conditions on kind and party.
func (f *Filter) matches(it *desk.InboxItem) bool {
	switch {
	case f.Kinds != nil && !slices.Contains(f.Kinds, it.Kind):
		return false
	case f.Kinds == nil && !f.LineTests && (it.Kind == hotline.KindLineTest || it.Kind == hotline.KindLineReply):
		return false
	}
	return f.Party == "" || it.From == f.Party || slices.Contains(it.To, f.Party)
}

// List returns at most limit statements that match a filter and precede the log index before,
// newest first.
func (s *Connection) List(ctx context.Context, f *Filter, limit, before uint64) (*desk.InboxView, error) {
	v := &desk.InboxView{}
	r := desk.InboxRequest{Limit: min(limit+1, hotline.MaxDeskInbox), Before: before,
		Kinds: f.Kinds, Since: f.Since, NoLineTests: f.Kinds == nil && !f.LineTests}
	err := s.scanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
		if it.Time < f.Since {
			return false, nil
		}
		if f.matches(it) {
			if v.More = uint64(len(v.Items)) == limit; v.More {
				return false, nil
			}
			v.Items = append(v.Items, *it)
		}
		return true, nil
	})
	return v, err
}
