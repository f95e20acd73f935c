package cases

import (
	"cmp"
	"context"
	"math"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// Subject is a statement that a form can be about.
type Subject struct {
	desk.InboxItem
	Owed *desk.DutyView // the duty that the form fulfils; nil means none
}

// Subjects returns statements that a form can be about: first those with a duty, the most urgent
// first, then the newest.
func (s *Reader) Subjects(ctx context.Context, f *form.Form) ([]Subject, error) {
	list, _, err := s.listReferableStatements(ctx, f, math.MaxInt)
	return list, err
}

// NewestReferableStatements is like Subjects, but takes no longer in a busy log: it lists at most
// limit statements without a duty. truncated reports that there may be more.
func (s *Reader) NewestReferableStatements(ctx context.Context, f *form.Form, limit int) (list []Subject, truncated bool, err error) {
	list, truncated, err = s.listReferableStatements(ctx, f, hotline.MaxDeskInbox)
	if n := slices.IndexFunc(list, func(x Subject) bool { return x.Owed == nil }); n >= 0 && len(list) > n+limit {
		list, truncated = list[:n+limit], true
	}
	return list, truncated, err
}

// listReferableStatements returns the statements that a form can be about: first those with an open
// duty, then those of scanReferableStatements.
func (s *Reader) listReferableStatements(ctx context.Context, f *form.Form, scanLimit int) (list []Subject, truncated bool, err error) {
	status, err := s.Conn.Status(ctx)
	if err != nil {
		return nil, false, err
	}
	has := func(id hotline.ID) bool { return slices.ContainsFunc(list, func(x Subject) bool { return x.ID == id }) }
	for i := range status.Duties {
		d := &status.Duties[i]
		if d.Class.FulfilledBy() != f.Kind && (f.Kind != hotline.KindLateReason || !d.Overdue) || has(d.Subject) {
			continue
		}
		v, st, err := s.Conn.Find(ctx, d.Subject.String())
		if err == nil {
			if request := history.ToAnswer(f.Kind, st.ID, &st.Header); request != st.ID {
				v, _, err = s.Conn.Find(ctx, request.String())
			}
		}
		if fault.IsSingleStatementError(err) {
			continue // Skip a duty whose subject cannot be found, such as that of a line test.
		}
		if err != nil {
			return nil, false, err
		}
		lacksReason := func(l desk.LateView) bool { return l.Subject == d.Subject && l.Reason == "" }
		if f.Kind != hotline.KindLateReason || slices.ContainsFunc(v.Late, lacksReason) {
			list = append(list, Subject{v.Item, d})
		}
	}
	items, truncated, err := s.scanReferableStatements(ctx, f, status.Duties, scanLimit)
	if err != nil {
		return nil, false, err
	}
	owed := len(list)
	for _, it := range items {
		if !slices.ContainsFunc(list[:owed], func(x Subject) bool { return x.ID == it.ID }) {
			list = append(list, Subject{it, nil})
		}
	}
	if f.Kind == hotline.KindEvidence || f.Kind == hotline.KindAdmission {
		list = keepOldestPerCase(list)
	} else if f.Kind == hotline.KindRetract {
		list = withListsLast(list)
	}
	return list, truncated || status.MoreDuties > 0, nil
}

// scanReferableStatements returns the statements that a form can be about, the newest first: all in
// the cases that the ledger remembers, except retracted ones. The ledger remembers a case while a
// duty is open, and for hotline.SettledMemory after its last statement (SPEC §6.9).
//
// After scanLimit statements it sets truncated, and reads at most as many again of only the kinds
// that the form needs. It then misses older statements, even in a case that is still remembered.
func (s *Reader) scanReferableStatements(ctx context.Context, f *form.Form, duties []desk.DutyView,
	scanLimit int) (list []desk.InboxItem, truncated bool, err error) {
	kinds := referableKinds(f)
	if len(kinds) == 0 {
		return nil, false, nil
	}
	recent := s.Time() - hotline.Time(hotline.SettledMemory.Milliseconds())
	if f.Kind == hotline.KindPosition || f.Kind == hotline.KindTally {
		recent = s.Time() - query.RecordPeriod // a question can stay open for months
	}
	recent = max(recent, 0)
	// live maps each case to one of its statements, or to zero once the search has surely reached
	// its first.
	live := map[hotline.CaseID]hotline.ID{}
	for i := range duties {
		if d := &duties[i]; d.Case != nil {
			live[*d.Case] = d.Subject
		}
	}
	var all []desk.InboxItem
	consider := func(it *desk.InboxItem) {
		if _, ok := live[*it.Case]; !ok && it.Time < recent {
			return
		}
		if live[*it.Case] = it.ID; history.NothingPrecedes(it) {
			live[*it.Case] = hotline.ID{}
		}
		all = append(all, *it)
		if form.CanReferTo(f, it, it.From == s.Party()) && s.HasAddressee(f, it, it.Time) {
			list = append(list, *it)
		}
	}
	var before uint64 // each walk continues where the last one stopped
	walk := func(kinds []hotline.Kind, since hotline.Time) error {
		r, left := desk.InboxRequest{Kinds: kinds, InCases: true, Since: since, Before: before}, scanLimit
		return s.Conn.ScanLog(ctx, r, func(it *desk.InboxItem) (bool, error) {
			if it.Time < since {
				return false, nil
			}
			if before = it.Index; it.Case != nil && it.Code == "" {
				consider(it)
				left--
			}
			truncated = truncated || left == 0
			return left > 0, nil
		})
	}
	if err := walk(query.KindsAllowedInCase(), recent); err != nil {
		return nil, false, err
	}
	var since hotline.Time
	if truncated {
		err = walk(casefile.KindsFor(kinds...), recent)
	} else if since, err = s.oldestCaseTime(ctx, live, recent); err == nil && since < recent {
		err = walk(query.KindsAllowedInCase(), since)
	}
	// Only now are all retractions known: one may have overtaken its statement.
	list = slices.DeleteFunc(list, history.FilesOf(all...).Retracted)
	return list, truncated, err
}

// referableKinds returns the kinds of statement that CanReferTo can accept.
func referableKinds(f *form.Form) []hotline.Kind {
	return slices.DeleteFunc(query.KindsAllowedInCase(), func(k hotline.Kind) bool {
		it := &desk.InboxItem{Kind: k, Case: new(hotline.CaseID), To: make([]hotline.Party, hotline.MaxAddressees)}
		if k == hotline.KindAssessment {
			it.Verdict = hotline.Notifiable
		}
		return !form.CanReferTo(f, it, true) && !form.CanReferTo(f, it, false)
	})
}

// oldestCaseTime returns when the oldest of the given cases was opened, or noLaterThan if that is
// earlier. statementByCase maps each case to one of its statements, or to zero if it was opened
// after noLaterThan.
func (s *Reader) oldestCaseTime(ctx context.Context, statementByCase map[hotline.CaseID]hotline.ID,
	noLaterThan hotline.Time) (hotline.Time, error) {
	for _, id := range statementByCase {
		if id.IsZero() {
			continue
		}
		v, _, err := s.Conn.Find(ctx, id.String())
		switch {
		case err != nil && !fault.IsSingleStatementError(err):
			return 0, err
		case err == nil && v.Case != nil:
			noLaterThan = min(noLaterThan, v.Case.Opened)
		}
	}
	return noLaterThan, nil
}

// StatementsInCase returns all statements in the case of a shown statement, the newest first.
func (s *Reader) StatementsInCase(ctx context.Context, v *desk.ShowView) (list []desk.InboxItem, err error) {
	if v.Item.Case == nil {
		return nil, nil
	}
	return s.Conn.ListCase(ctx, *v.Item.Case)
}

// keepOldestPerCase keeps the oldest subject of each case in a list that begins with the newest
// one.
func keepOldestPerCase(list []Subject) []Subject {
	seen := map[hotline.CaseID]bool{}
	slices.Reverse(list)
	list = slices.DeleteFunc(list, func(x Subject) bool {
		again := seen[*x.Case]
		seen[*x.Case] = true
		return again
	})
	slices.Reverse(list)
	return list
}

// subjectOfCase returns the statement that a form under More is about, if the form concerns the
// case as a whole: the newest standing warning or request that it accepts. The newest statement
// could be a greeting to a third state. A case without either has its opening instead, and then its
// newest statement. The result is nil if the form accepts none.
func subjectOfCase(in hotline.CaseID, entries []*words.Entry, accepts func(*words.Entry) bool) *words.Entry {
	var opening, newest *words.Entry
	for _, e := range slices.Backward(entries) {
		switch k := e.Header.Kind; {
		case e.Retracted || !accepts(e):
			continue
		case casefile.IsAlert(k) || k == hotline.KindInquiry || k == hotline.KindThirdPartyReport:
			return e
		case e.ID == in.ID:
			opening = e
		}
		newest = cmp.Or(newest, e)
	}
	return cmp.Or(opening, newest)
}

// withListsLast moves evidence behind the other subjects if it refers to one of them, as a list of
// sources does. Retracting a request takes its list back too, so the request is the better offer.
func withListsLast(all []Subject) []Subject {
	var first, last []Subject
	for _, x := range all {
		isReferredTo := func(y Subject) bool { return x.Re != nil && y.ID == *x.Re }
		if x.Kind == hotline.KindEvidence && slices.ContainsFunc(all, isReferredTo) {
			last = append(last, x)
		} else {
			first = append(first, x)
		}
	}
	return append(first, last...)
}
