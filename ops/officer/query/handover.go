package query

import (
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// HandoversReplacedBy returns the waiting drafts that a handover corrects: earlier ones of its
// author about the same case or post. Released after it, they would undo it. Only drafts that this
// officer can withdraw are listed. For another kind of statement it returns nil.
func (s *Log) HandoversReplacedBy(ctx context.Context, st *hotline.Statement) (ids []hotline.ID, err error) {
	h := &st.Header
	if h.Kind != hotline.KindHandover {
		return nil, nil
	}
	drafts, err := s.Drafts(ctx)
	for _, d := range drafts {
		old := &d.Statement.Header
		if old.Kind != hotline.KindHandover || d.Statement.ID == st.ID || old.Authors[0] != h.Authors[0] {
			continue
		}
		isEarlier := old.Issued < h.Issued || old.Issued == h.Issued && !st.Complete()
		if isEarlier && slices.Contains(old.Authors, s.Self.Key.ID()) && s.handOverTheSame(old, h) {
			ids = append(ids, d.Statement.ID)
		}
	}
	return ids, err
}

// handOverTheSame reports whether two handovers pass on the same case or post. An officer with both
// roles can hand each post to another colleague.
func (s *Log) handOverTheSame(a, b *hotline.Header) bool {
	if a.Case != nil || b.Case != nil {
		return a.Case != nil && b.Case != nil && *a.Case == *b.Case
	}
	return slices.ContainsFunc(a.Kind.Rules().Authors[0], func(role hotline.Role) bool {
		lacksRole := func(key keys.ID) bool {
			o := s.Directory().Officer(key)
			return o == nil || !o.Has(role)
		}
		return !slices.ContainsFunc(slices.Concat(a.Authors, b.Authors), lacksRole)
	})
}
