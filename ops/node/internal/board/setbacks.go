package board

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
)

// maxSimilarSetbacks limits the setbacks that are kept for one cause, peer, status and precedence.
// A peer can cause any number. The newest are kept, so that the alarm lasts.
const maxSimilarSetbacks = 64

// setbackKinds are the kinds of the statements that record a setback.
var setbackKinds = []hotline.Kind{hotline.KindReject, hotline.KindUnreadable, hotline.KindAutomaticAlert,
	hotline.KindAdmission}

// setbacks follows the log for entries that need a person but leave no duty. It finds them in the
// index, so other traffic costs nothing.
type setbacks struct {
	store *store.Store
	open  func(*hotline.Statement) hotline.Body
	next  uint64 // the entries before it have been read; 0 before the first read
	list  []attention.Setback

	drafts []ledger.DraftItem // as last seen
}

// read takes in the new entries. After an error it reads the same entries again next time.
func (s *setbacks) read(now hotline.Time) error {
	size := s.store.Size()
	if s.store.Complete() != nil || size == s.next {
		return nil // a node that lacks history has the finding node-lags
	}
	from, list := s.next, slices.Clone(s.list)
	if from == 0 || from > size {
		from, list = store.FirstIndexSince(s.store, now-attention.SetbacksKeptFor), nil
	}
	list = slices.DeleteFunc(list, func(x attention.Setback) bool { return now-x.Time >= attention.SetbacksKeptFor })
	err := s.forEach(setbackKinds, from, size, func(index uint64) error {
		x, err := s.setbackAt(index)
		if x != nil {
			list = addSetback(list, x)
		}
		return err
	})
	if err == nil {
		s.next, s.list = size, list
	}
	return err
}

// noticeDroppedDrafts adds a setback for each draft that a suspension has removed since the last
// call. That leaves no entry, and its other author would go on believing that it waits.
func (s *setbacks) noticeDroppedDrafts(now hotline.Time) {
	s.store.View(func(state *ledger.State) {
		before, suspensions := s.drafts, state.Suspensions()
		if s.drafts = state.Drafts(); len(suspensions) == 0 {
			return
		}
		for _, d := range before {
			if state.Submitted(d.ID) || slices.ContainsFunc(s.drafts, func(x ledger.DraftItem) bool { return x.ID == d.ID }) {
				continue
			}
			st, err := hotline.Parse(d.Raw)
			if err != nil || !slices.ContainsFunc(suspensions,
				func(x ledger.Suspension) bool { return slices.Contains(st.Header.Authors, x.Key) }) {
				continue
			}
			h := &st.Header
			x := &attention.Setback{Cause: desk.CauseDraftDropped, Subject: d.ID, Kind: h.Kind, Case: h.Case,
				Status: h.Status, Precedence: h.Precedence, Authors: h.Authors, Index: state.Size(), Time: now}
			if len(h.To) > 0 {
				x.Peer = h.To[0]
			}
			s.list = addSetback(slices.Clone(s.list), x)
		}
	})
}

// noticeUnanswerable adds a setback for each statement that can no longer be acknowledged.
func (s *setbacks) noticeUnanswerable(now hotline.Time) {
	s.store.View(func(state *ledger.State) {
		list := attention.Unanswerable(state, now)
		if len(list) > 0 {
			s.list = slices.Clone(s.list)
		}
		for i := range list {
			s.list = addSetback(s.list, &list[i])
		}
	})
}

// addSetback appends x, unless the list has it already: a peer may complain twice.
func addSetback(list []attention.Setback, x *attention.Setback) []attention.Setback {
	oldest, similar := -1, 0
	for i, y := range list {
		if y.Cause != x.Cause || y.Peer != x.Peer || y.Status != x.Status || y.Precedence != x.Precedence {
			continue
		}
		if y.Subject == x.Subject {
			return list
		}
		if similar++; oldest < 0 {
			oldest = i
		}
	}
	if similar == maxSimilarSetbacks {
		list = slices.Delete(list, oldest, oldest+1)
	}
	return append(list, *x)
}

// forEach calls f for the entries in [from, to) that hold a statement of one of the kinds, oldest
// first.
func (s *setbacks) forEach(kinds []hotline.Kind, from, to uint64, f func(index uint64) error) error {
	var found []uint64
	for to > from {
		batch, before, err := s.store.NewestOfKinds(kinds, false, to)
		if err != nil {
			return err
		}
		found, to = append(found, slices.DeleteFunc(batch, func(i uint64) bool { return i < from })...), before
	}
	for _, i := range slices.Backward(found) {
		if err := f(i); err != nil {
			return err
		}
	}
	return nil
}

// setbackAt returns the setback that an entry records, or nil. Its urgency comes from the statement
// that went wrong, because a peer could understate that in its complaint.
func (s *setbacks) setbackAt(index uint64) (*attention.Setback, error) {
	st, e, content, err := s.store.Statement(index)
	if err != nil {
		return nil, err
	}
	h := &st.Header
	x := &attention.Setback{Index: index, Time: e.Time, Reason: h.Reason}
	subject := st
	switch received, theirs := content.(*hotline.Received); {
	case h.Kind == hotline.KindAdmission:
		if !theirs || received.Code != "" || h.Status != hotline.Actual || !s.admitsUs(h) {
			return nil, nil
		}
		x.Cause, x.Peer = attention.CauseAdmission, h.From
	case !theirs && h.Kind == hotline.KindAutomaticAlert:
		x.Cause, x.Peer = desk.CauseAutomaticAlert, h.To[0]
	case !theirs: // we have rejected it, or cannot read it
		x.Cause, x.Peer = desk.CauseRefused, h.To[0]
		subject, _, _, err = s.store.Statement(h.Cause - 1)
	case theirs && received.Code == "" && h.Kind != hotline.KindAutomaticAlert:
		if x.Cause, x.Peer = desk.CauseRejected, h.From; h.Kind == hotline.KindUnreadable {
			x.Cause = desk.CauseUnreadable
		}
		subject, err = s.statement(*h.Re)
		if subject != nil && subject.Header.Kind == hotline.KindAcknowledgement && s.hasRecovered(h.From) {
			x.Cause, x.Reason = attention.CauseCaseLost, ""
			subject, err = s.statement(*subject.Header.Re)
		} else if subject != nil && s.isExpectedRejection(x, subject) {
			return nil, nil
		}
	default:
		return nil, nil
	}
	if err != nil || subject == nil {
		return nil, err
	}
	if !subject.Header.Kind.Rules().OpensAck && x.Cause != attention.CauseAdmission {
		return nil, nil
	}
	x.Subject, x.Case = subject.ID, subject.InCase()
	x.Kind, x.Status, x.Precedence = subject.Header.Kind, subject.Header.Status, subject.Header.Precedence
	return x, nil
}

// statement returns a statement of our log, or nil if an earlier generation of the log held it.
func (s *setbacks) statement(id hotline.ID) (*hotline.Statement, error) {
	at, found, all := s.store.Find(id)
	switch {
	case found:
		st, _, _, err := s.store.Statement(at)
		return st, err
	case !all:
		return nil, hotline.Refuse(hotline.CodeBusy, "the index of the log is still being built")
	}
	return nil, nil
}

// admitsUs reports whether we are the adviser of an admission. Its other addressees are only told.
func (s *setbacks) admitsUs(h *hotline.Header) (is bool) {
	s.store.View(func(state *ledger.State) {
		is = state.Conventions()[h.ConventionVersion-1].IsAdviser(state.Self())
	})
	return is
}

// isExpectedRejection reports whether a peer has rejected our word that the traffic has ended,
// because it has lost the case. That word only had to end our own row, and nobody need repeat it.
func (s *setbacks) isExpectedRejection(x *attention.Setback, subject *hotline.Statement) bool {
	if x.Cause != desk.CauseRejected || x.Reason != hotline.CodeCase && x.Reason != hotline.CodeReference {
		return false
	}
	var isLost bool
	s.store.View(func(state *ledger.State) { isLost = attention.HasLost(state, x.Peer, subject.InCase(), x.Time) })
	return isLost && casefile.IsEndForOldLog(&subject.Header, s.open(subject), x.Peer)
}

func (s *setbacks) hasRecovered(p hotline.Party) (has bool) {
	s.store.View(func(state *ledger.State) { has = attention.Recovery(state, p) != nil })
	return has
}
