package cases

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// AllStatements is every statement of a case that an officer may read.
type AllStatements struct {
	// List is in the order of the log. Accepted leaves out those that our group has rejected.
	List, Accepted []*words.Entry
	Gaps           []board.Gap

	past *history.Case
}

// AllStatements reads a case without the limits that keep a screen quick.
func (s *Reader) AllStatements(ctx context.Context, id hotline.CaseID) (*AllStatements, error) {
	listed, err := s.Conn.ListCase(ctx, id)
	if err != nil {
		return nil, err
	}
	entries := entriesOfList(listed)
	if err := s.Conn.OpenEntries(ctx, entries); err != nil {
		return nil, err
	}
	accepted := slices.DeleteFunc(slices.Clone(entries), func(e *history.Entry) bool { return e.Code != "" })
	if len(accepted) == 0 {
		return nil, fault.Say(hotline.CodeNotFound, "", "unknown-case", "case", id)
	}
	all := &AllStatements{past: history.New(id, s.Party(), accepted)}

	switch {
	case s.Self.IsReader(): // nodes do not even list what is above its ceiling
		all.Gaps = []board.Gap{{What: board.GapStatements, Cause: board.CauseCeiling}}
	case len(listed) >= query.SearchDepth:
		all.Gaps = []board.Gap{{What: board.GapStatements, Cause: board.CauseLimit}}
	case id.Party == s.Party() && all.past.Find(id.ID) == nil:
		all.Gaps = []board.Gap{{What: board.GapStatements, Cause: board.CauseLost}}
	}
	for _, e := range entries {
		s.addStatement(all, e)
	}
	linkRepliesAndAcks(all.Accepted)
	return all, nil
}

// entriesOfList puts a list into the order of the log. A statement that was rejected and sent again
// is in it once.
func entriesOfList(listed []desk.InboxItem) (entries []*history.Entry) {
	byID := map[hotline.ID]*history.Entry{}
	for _, it := range slices.Backward(listed) {
		if e := byID[it.ID]; e == nil || e.Code != "" {
			byID[it.ID] = &history.Entry{InboxItem: it}
		}
	}
	for _, e := range byID {
		entries = append(entries, e)
	}
	slices.SortFunc(entries, func(a, b *history.Entry) int { return cmp.Compare(a.Index, b.Index) })
	return entries
}

func (s *Reader) addStatement(all *AllStatements, e *history.Entry) {
	if e.Statement == nil {
		gap := board.Gap{What: board.GapStatement, Cause: board.CauseNotOpened, ID: e.ID, Kind: e.Kind,
			From: string(e.From), Time: e.Time}
		if s.Self.IsReader() {
			gap.Cause = board.CauseCeiling
		}
		all.Gaps = append(all.Gaps, gap)
		return
	}

	x := viewEntry(all.past, e)
	all.List = append(all.List, x)
	x.Record.Item.Code = e.Code
	if e.Code != "" {
		return
	}
	all.Accepted = append(all.Accepted, x)
	x.Record.Item.Retracted = retractionOf(all.past, e)
	// An automatic alert has a body even if the assessment in it stays sealed.
	if e.Body == nil || e.Statement.SealedPart() != nil && len(e.Record.Blind) == 0 {
		all.Gaps = append(all.Gaps, board.GapIn(x, board.GapText, s.whySealed(e.Statement)))
	}
}

// retractionOf returns what has retracted or corrected a statement, or nil.
func retractionOf(past *history.Case, e *history.Entry) *desk.Retraction {
	f := past.File
	by := f.Retraction(e.From, e.ID)
	if by == nil {
		return nil
	}
	r := &desk.Retraction{ID: by.ID, Issued: by.Signed(), Corrected: f.CorrectedBy(e.ID) != nil}
	if r.Corrected {
		r.Wrong = prose.AllWrongIn(f, f.Find(e.ID))
	}
	if st := past.Find(by.ID).Statement; st != nil {
		r.Reason = st.Header.Reason
	}
	return r
}

// whySealed tells from our own directories why the body of a statement was not opened. A node says
// that only in English prose.
func (s *Reader) whySealed(st *hotline.Statement) board.GapCause {
	if !(&desk.Officer{Roles: s.Self.Roles}).MayRead() {
		return board.CauseRole
	}
	readers, _ := seal.Recipients(cmp.Or(st.SealedPart(), st).Payload) // a malformed payload has none
	for _, r := range readers {
		destroys := func(d *hotline.SignedDirectory) bool { return d.Destroys(r.Key) }
		if r.Party == string(s.Party()) && slices.ContainsFunc(s.Documents.Of(s.Party()), destroys) {
			return board.CauseKeyDestroyed
		}
	}
	return board.CauseNotOpened
}
