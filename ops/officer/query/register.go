package query

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// MostPerParty is how many statements of one party and kind a [Register] opens. The limit is for
// each party, so that one that sends very many hides nothing of the others.
const MostPerParty = 20

// registeredKinds lists the kinds that a [Register] remembers.
var registeredKinds = []hotline.Kind{hotline.KindSuspension, hotline.KindAdmission, hotline.KindQuestion,
	hotline.KindConsult, hotline.KindAssistanceRequest, hotline.KindAdvanceNotice}

// Register remembers each party's newest notices, calls, requests for help, questions, admissions
// and suspensions, so that a desk pages through the log only once. It is safe for concurrent use.
type Register struct {
	inUse  chan struct{} // a lock for which a form can stop waiting
	isRead atomic.Bool   // a pass has reached the beginning of the log
	registered
}

// NewRegister returns an empty register.
func NewRegister() *Register { return &Register{inUse: make(chan struct{}, 1)} }

type registered struct {
	kinds  []hotline.Kind
	newest map[authorAndKind][]*history.Entry // the newest first
	older  map[authorAndKind]int
	// A pass reads backwards from the end of the log to last, where the pass before it began. If it
	// was interrupted, first is where it began and before is where it goes on.
	last, first *desk.InboxItem
	before      uint64
}

type authorAndKind struct {
	author hotline.Party
	kind   hotline.Kind
}

// firstPage returns the request with which a pass begins.
func (s *Log) firstPage() desk.InboxRequest {
	// An older node refuses a kind that it does not know.
	isUnknown := func(k hotline.Kind) bool { return k.Rules().Suite > s.Convention().Suite }
	request := desk.InboxRequest{Kinds: slices.DeleteFunc(slices.Clone(registeredKinds), isUnknown), Limit: hotline.MaxDeskInbox}
	if s.Register != nil && s.Register.isRead.Load() {
		request.Limit = NewStatementsPage
	}
	return request
}

// NewestOfEachParty returns each party's newest accepted statements of some of the kinds that a
// [Register] remembers, ours too, the newest first. It also counts, by author, the older ones that
// it has not opened. An entry has no body if this officer cannot read it, and may be retracted.
// After an error, the next call goes on where this one stopped.
func (s *Log) NewestOfEachParty(ctx context.Context,
	kinds ...hotline.Kind) (list []history.Entry, older map[hotline.Party]int, err error) {
	r := cmp.Or(s.Register, NewRegister())
	select {
	case r.inUse <- struct{}{}:
		defer func() { <-r.inUse }()
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}
	request := s.firstPage()
	if len(request.Kinds) == 0 {
		return nil, nil, nil
	}
	if !slices.Equal(request.Kinds, r.kinds) {
		r.reset(request.Kinds)
	}
	for isCurrent := false; !isCurrent; {
		if isCurrent, err = r.pass(ctx, s.Conn, request); err != nil {
			return nil, nil, err
		}
	}
	r.isRead.Store(true)
	var entries []*history.Entry
	older = map[hotline.Party]int{}
	for key, newest := range r.newest {
		if !slices.Contains(kinds, key.kind) {
			continue
		}
		entries = append(entries, newest...)
		if n := r.older[key]; n > 0 {
			older[key.author] += n
		}
	}
	slices.SortFunc(entries, compareNewestFirst)
	if err := s.openRegistered(ctx, entries); err != nil {
		return nil, nil, err
	}
	for _, e := range entries {
		if e.Statement != nil {
			list = append(list, *e)
		}
	}
	return list, older, nil
}

func compareNewestFirst(a, b *history.Entry) int { return cmp.Compare(b.Index, a.Index) }

func (r *Register) reset(kinds []hotline.Kind) {
	r.registered = registered{kinds: kinds, newest: map[authorAndKind][]*history.Entry{}, older: map[authorAndKind]int{}}
}

// pass reads a part of what is not registered yet, and reports whether that was all.
func (r *Register) pass(ctx context.Context, conn *Connection, request desk.InboxRequest) (isCurrent bool, err error) {
	request.Before = r.before
	seen, metLast := 0, false
	err = conn.ScanLog(ctx, request, func(it *desk.InboxItem) (bool, error) {
		if r.last != nil && it.Index <= r.last.Index {
			metLast = it.ID == r.last.ID
			return false, nil
		}
		r.first, r.before = cmp.Or(r.first, new(*it)), it.Index
		r.add(it)
		seen++
		return seen < SearchDepth, nil
	})
	switch {
	case err != nil || seen == SearchDepth:
		return false, err
	case r.last != nil && !metLast: // our party has recovered into a new log
		r.reset(r.kinds)
		return false, nil
	}
	r.last, r.first, r.before = cmp.Or(r.first, r.last), nil, 0
	return request.Before == 0, nil
}

func (r *Register) add(it *desk.InboxItem) {
	if it.Code != "" || !slices.Contains(r.kinds, it.Kind) {
		return
	}
	key, e := authorAndKind{it.From, it.Kind}, &history.Entry{InboxItem: *it}
	n, _ := slices.BinarySearchFunc(r.newest[key], e, compareNewestFirst)
	list := slices.Insert(r.newest[key], n, e)
	if len(list) > MostPerParty {
		list = list[:MostPerParty]
		r.older[key]++
	}
	r.newest[key] = list
}

// openRegistered fetches the entries that have no body yet.
func (s *Log) openRegistered(ctx context.Context, entries []*history.Entry) error {
	closed := slices.DeleteFunc(slices.Clone(entries), func(e *history.Entry) bool { return e.Body != nil })
	for part := range slices.Chunk(closed, MostPerParty) {
		var n Needs
		for _, e := range part {
			n.Statements = append(n.Statements, e.ID.String())
		}
		s.Expect(ctx, n)
		for _, e := range part {
			opened, err := s.Entry(ctx, e.ID.String())
			switch {
			case err == nil:
				*e = *opened
			case fault.IsSingleStatementError(err):
				s.Warn(fault.Skipped(e.Kind, e.ID, e.From, err))
			default:
				return err
			}
		}
	}
	return nil
}
