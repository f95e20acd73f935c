package figures

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
)

// maxStatements limits the statements that one page rests on.
const maxStatements = query.SearchDepth / 2

// Read returns the figures of the ACTUAL statements of a period.
func Read(ctx context.Context, log *cases.Reader, p Period) (*Figures, error) {
	r, err := newReader(ctx, log, hotline.Actual)
	if err != nil {
		return nil, err
	}
	f := r.figures
	f.Period, f.PeriodBefore = p, p.before()

	// A desk lists an attack until its case has been silent for so long, and so must this page.
	listed := Period{max(1, min(f.PeriodBefore.From, p.From-casefile.Silence)), p.Until}
	if err := r.scan(ctx, listRequest, listed, r.take); err != nil {
		return nil, err
	}
	if err := r.addSubjectsOfDuties(ctx, listed.From); err != nil {
		return nil, err
	}
	if err := r.completeCases(ctx, r.incompleteCases(listed)); err != nil {
		return nil, err
	}
	if err := r.addLaterAcknowledgements(ctx, listed.Until); err != nil {
		return nil, err
	}

	waits, err := r.findWaits(ctx, func(history.Draft) bool { return true })
	if err != nil {
		return nil, err
	}
	f.countPeriod(waits, r.getsOfficers())
	return f, nil
}

// reader collects the accepted statements of one status.
type reader struct {
	*cases.Reader
	status  *desk.StatusView
	figures *Figures
	entries map[hotline.ID]*history.Entry
	until   hotline.Time // open waits count up to this time
}

func newReader(ctx context.Context, log *cases.Reader, of hotline.Status) (*reader, error) {
	// Any other role is shown only some statements, or not what they ask for and confirm.
	if !log.MayTake() {
		return nil, fault.Say(hotline.CodeDenied, "", "figures-denied")
	}
	status, err := log.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	f := &Figures{Party: log.Party(), Officer: log.Self.Name, Made: cmp.Or(status.Clock, log.Time()), Status: of,
		IsPractice: log.Settings.IsPractice, zone: log.Now().Location()}
	return &reader{Reader: log, status: status, figures: f, entries: map[hotline.ID]*history.Entry{}, until: f.Made}, nil
}

func (r *reader) getsOfficers() bool { return r.Self.Has(hotline.Authority) }

// take keeps a statement if it counts, and reports whether there is room for more.
func (r *reader) take(it *desk.InboxItem) (more bool) {
	if len(r.entries) >= maxStatements {
		r.figures.IsPartial = true
		return false
	}
	if it.Status == r.figures.Status && it.Code == "" {
		r.entries[it.ID] = &history.Entry{InboxItem: *it}
	}
	return true
}

// listRequest asks for the fields with which package casefile can follow a case without its bodies.
var listRequest = desk.InboxRequest{NoLineTests: true, Answers: true, Phrases: true}

// scan visits the statements of a period, the newest first, until visit returns false.
func (r *reader) scan(ctx context.Context, request desk.InboxRequest, p Period, visit func(*desk.InboxItem) bool) error {
	request.Since = p.From
	if p.Until <= r.figures.Made {
		end, err := r.Conn.IndexAt(ctx, p.Until)
		if err != nil || end == 0 {
			return err
		}
		request.Before = end
	}

	seen := 0
	err := r.Conn.ScanLog(ctx, request, func(it *desk.InboxItem) (bool, error) {
		seen++
		return it.Time >= p.From && visit(it), nil
	})
	if seen >= query.SearchDepth {
		r.figures.IsPartial = true
	}
	return err
}

// addSubjectsOfDuties adds the statements from before a time for which a deadline is still open.
func (r *reader) addSubjectsOfDuties(ctx context.Context, before hotline.Time) error {
	open, err := r.Conn.FetchOpenDuties(ctx, r.status, &desk.DutiesRequest{})
	if err != nil {
		return err
	}
	for _, row := range open.Rows {
		d := &row.Duty
		if d.Status != hotline.Actual || d.Opened >= before || d.Subject.IsZero() {
			continue
		}
		subjects := []desk.DutyRow{row}
		if row.Count > 1 && d.Class == hotline.DutyAcknowledge {
			all, err := r.Conn.FetchOpenDuties(ctx, r.status, &desk.DutiesRequest{From: d.Peer})
			if err != nil {
				return err
			}
			subjects = all.Rows
		}
		for _, x := range subjects {
			if err := r.addStatement(ctx, x.Duty.Subject); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *reader) addStatement(ctx context.Context, id hotline.ID) error {
	if r.entries[id] != nil {
		return nil
	}
	v, _, err := r.Conn.Find(ctx, id.String())
	if fault.IsSingleStatementError(err) {
		r.figures.IsPartial = true
		return nil
	}
	if err == nil {
		r.take(&v.Item)
	}
	return err
}

// incompleteCases returns the cases whose statements outside the listed period can change a time.
func (r *reader) incompleteCases(listed Period) []hotline.CaseID {
	ids := map[hotline.CaseID]bool{}
	for _, e := range r.entries {
		isOnlyToRead := e.Kind == hotline.KindAcknowledgement || casefile.IsReport(e.Kind) && e.From != r.Party()
		if e.Case == nil || isOnlyToRead {
			continue
		}
		opening := r.entries[e.Case.ID]
		if opening == nil || opening.Time < listed.From || listed.Until <= r.figures.Made {
			ids[*e.Case] = true
		}
	}
	return slices.Collect(maps.Keys(ids))
}

func (r *reader) completeCases(ctx context.Context, ids []hotline.CaseID) error {
	for batch := range slices.Chunk(ids, query.ReadsAtOnce) {
		lists := make([][]desk.InboxItem, len(batch))
		g, ctx := errgroup.WithContext(ctx)
		for i, id := range batch {
			g.Go(func() (err error) {
				lists[i], err = r.Conn.ListCaseWith(ctx, id, listRequest)
				return err
			})
		}
		if err := g.Wait(); err != nil {
			return err
		}
		for _, it := range slices.Concat(lists...) {
			if !r.take(&it) {
				return nil
			}
		}
	}
	return nil
}

// addLaterAcknowledgements finds those that came after the period. Most come within a day, so it
// reads on in growing steps, and stops when none is missing.
func (r *reader) addLaterAcknowledgements(ctx context.Context, from hotline.Time) error {
	missing := map[addressed]bool{}
	for _, e := range r.entries {
		for _, p := range acknowledgersOf(r.Party(), &e.InboxItem) {
			if p.isDone && e.Time >= r.figures.PeriodBefore.From && e.Time < from {
				missing[addressed{e.ID, p.party}] = true
			}
		}
	}
	found := func(it *desk.InboxItem) bool {
		if it.Kind != hotline.KindAcknowledgement || it.Code != "" || !missing[addressed{*it.Re, it.From}] {
			return false
		}
		delete(missing, addressed{*it.Re, it.From})
		return true
	}
	for _, e := range r.entries {
		found(&e.InboxItem)
	}

	request := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindAcknowledgement}}
	for step := day; len(missing) > 0 && from <= r.figures.Made; from, step = from+step, 2*step {
		err := r.scan(ctx, request, Period{from, from + step}, func(it *desk.InboxItem) bool {
			return !found(it) || r.take(it)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// findWaits fetches what the lists lack, and returns the waits of all that was collected.
func (r *reader) findWaits(ctx context.Context, counts func(history.Draft) bool) ([]wait, error) {
	entries := slices.SortedFunc(maps.Values(r.entries), func(a, b *history.Entry) int {
		return cmp.Compare(a.Index, b.Index)
	})
	toOpen := seq.Filter(entries, r.needsOpening)
	if err := r.Conn.OpenEntries(ctx, toOpen); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(toOpen, func(e *history.Entry) bool { return e.Statement == nil }) {
		r.figures.IsPartial = true
	}
	// An announcement is ACTUAL, but belongs to its exercise.
	entries = slices.DeleteFunc(entries, func(e *history.Entry) bool { return exercise.Announced(&r.Profile, e) != nil })

	var drafts []history.Draft
	if r.status.Drafts > 0 {
		all, err := r.Drafts(ctx)
		if err != nil {
			return nil, err
		}
		drafts = seq.Filter(all, func(d history.Draft) bool {
			return d.Statement.Header.Status == r.figures.Status && counts(d)
		})
	}
	r.figures.isStale = query.CheckCurrent(ctx) != nil
	return findWaits(&r.Profile, r.until, entries, drafts), nil
}

// needsOpening reports whether a time needs what only the statement itself has: its signers, whom
// an assessment names, what a notice announces, the time of a detection, or the other party's
// signed times.
func (r *reader) needsOpening(e *history.Entry) bool {
	isResponse := e.Kind == hotline.KindAcknowledgement || e.Kind == hotline.KindReply ||
		e.Kind == hotline.KindAssistanceResponse
	switch {
	case e.Kind == hotline.KindAssessment:
		return e.Verdict == hotline.Notifiable
	case e.Kind == hotline.KindAdvanceNotice, e.Kind == hotline.KindDetection:
		return true
	case e.Time < r.figures.PeriodBefore.From:
		return false
	case e.From != r.Party():
		return isResponse
	}
	return e.Kind.Rules().OpensAck || isOursToRelease(&r.Profile, e) ||
		isResponse && r.getsOfficers() && e.Time >= r.figures.From
}
