package flood

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Release is the drafts of one act, reviewed for the officer who releases them. All its lines are
// ticked at first. Clear Line.Ticked to leave a state's drafts waiting.
type Release struct {
	Table
	drafts map[*Line][]*history.Draft // the request before its list
	act    *officer.Act
	lineOf []*Line // for each part of act
	made   time.Time
}

// Drafts returns the drafts of a line: its request, its list, or both in that order.
func (r *Release) Drafts(l *Line) []*history.Draft { return r.drafts[l] }

// Together returns the drafts among all that belong to the same flood as a statement: the requests
// to single states, and the lists, with its author and its time. It returns nil unless there is a
// list among them or more than one request, or the statement itself has left. It also returns nil
// if a table would not show all that is signed, as for a correction.
func Together(st *hotline.Statement, body hotline.Body, all []history.Draft) (drafts []*history.Draft) {
	h := &st.Header
	if !history.IsOfFlood(h, body) {
		return nil
	}
	for i := range all {
		d := &all[i]
		x := &d.Statement.Header
		if x.Issued != h.Issued || x.Authors[0] != h.Authors[0] || x.Status != h.Status {
			continue
		}
		isRequest := x.Kind == hotline.KindInquiry
		if isRequest && !history.IsRound(d.Body) {
			continue
		}
		if len(x.To) != 1 || !isRequest && !isPlainList(d, all) {
			return nil
		}
		drafts = append(drafts, d)
	}
	if len(drafts) == 1 && drafts[0].Statement.ID == st.ID && !compose.IsDraftedList(drafts[0]) {
		return nil
	}
	return drafts
}

// isPlainList reports whether a draft is a list that has no words of its drafter, and the label of
// its request if that is among all.
func isPlainList(d *history.Draft, all []history.Draft) bool {
	if !compose.IsDraftedList(d) {
		return false
	}
	h := &d.Statement.Header
	sample := &hotline.Statement{Header: *h}
	if i := slices.IndexFunc(all, func(x history.Draft) bool { return x.Statement.ID == *h.Re }); i >= 0 {
		sample = all[i].Statement
	}
	plain := compose.ListAfter(sample, new(*d.Body.(*hotline.Evidence).File), nil)
	return plain.TLP == h.TLP && plain.Precedence == h.Precedence && reflect.DeepEqual(plain.Body, d.Body)
}

// Parties returns the addressees of drafts, sorted.
func Parties(drafts []*history.Draft) (parties []hotline.Party) {
	for _, d := range drafts {
		parties = append(parties, d.Statement.Header.To...)
	}
	return history.SortedParties(parties)
}

// findTogether is Together for the id of a draft, or of a statement that has left. So a release
// that was interrupted can be repeated with the same id.
func findTogether(ctx context.Context, log *query.Log, id string) ([]*history.Draft, error) {
	all, err := log.Drafts(ctx)
	if err != nil {
		return nil, err
	}
	d, err := log.FindDraft(ctx, id)
	if err == nil {
		return Together(d.Statement, d.Body, all), nil
	}
	if fault.Explain(err).Code != string(hotline.CodeDuplicate) {
		return nil, nil // the release of a single draft says what is wrong
	}
	_, st, body, err := log.Read(ctx, id)
	if st == nil {
		return nil, err
	}
	return Together(st, body, all), nil
}

// FindRelease reviews the act to which the draft with an id belongs. It reads each list again, and
// works out its counts and owners. It returns nil if the draft is an ordinary one, or waits for
// another officer.
func FindRelease(ctx context.Context, s *officer.Session, f *words.Formatter, id string) (*Release, error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	log := s.Log()
	drafts, err := findTogether(ctx, log, id)
	drafts = slices.DeleteFunc(drafts, func(d *history.Draft) bool { return d.Next() != s.Self.Key.ID() })
	if len(drafts) == 0 {
		return nil, err
	}
	log.Expect(ctx, query.Needs{Status: true, Networks: true})
	for _, d := range drafts {
		log.Expect(ctx, query.NeedsToSign(&d.Statement.Header, d.Body))
	}
	if ctx, _, err = query.TakeSnapshot(ctx, log); err != nil {
		return nil, err
	}
	c, err := readClaims(ctx, log)
	if err != nil {
		return nil, err
	}
	r := &Release{Table: Table{Status: drafts[0].Statement.Header.Status}, drafts: map[*Line][]*history.Draft{}}
	lines := map[hotline.ID]*Line{} // by the id of the statement with the sample
	slices.SortStableFunc(drafts, func(a, b *history.Draft) int { return cmp.Compare(a.Statement.Header.Kind, b.Statement.Header.Kind) })
	r.act, r.made = s.PrepareRelease(drafts...), s.Now()
	r.act.IsOfFlood = true
	reviewed, err := r.act.Review(ctx, f)
	if err != nil {
		return nil, err
	}
	for n, d := range drafts {
		sample := d.Statement.ID
		if compose.IsDraftedList(d) {
			sample = *d.Statement.Header.Re
		}
		l := lines[sample]
		if l == nil || l.HasList || l.Party != d.Statement.Header.To[0] {
			l = &Line{Party: d.Statement.Header.To[0], Step: ListOnly, Ticked: true}
			lines[sample] = l
			r.Lines = append(r.Lines, l)
		}
		r.drafts[l] = append(r.drafts[l], d)
		r.lineOf = append(r.lineOf, l)
		l.take(d, reviewed.Each[n])
	}
	for _, l := range r.Lines {
		l.ListWaits = !l.HasList && history.TrafficOf(l.Body).Omitted > 0
		r.Targets = seq.Union(r.Targets, targetsOf(l.Rows))
	}
	r.complete(ctx, f, log, c)
	return r, nil
}

// take adds a reviewed draft to a line.
func (l *Line) take(d *history.Draft, r *review.Review) {
	l.reviews = append(l.reviews, r)
	if compose.IsDraftedList(d) {
		l.HasList = true
		l.setRows(r.Listed)
		return
	}
	l.Request, l.Body, l.Step = d.Statement, d.Body, Ask
	if d.Statement.Header.Case != nil {
		l.Step = AskAgain
	}
	l.setRows(history.TrafficOf(d.Body).Rows)
}

// Send releases the drafts of the ticked lines, the requests first. After an error nothing has been
// signed. Otherwise each state has succeeded or failed by itself: see its line, and [Table.Err].
func (r *Release) Send(ctx context.Context, s *officer.Session, given review.Consent) error {
	if err := officer.CheckActAge(r.made, s.Now()); err != nil {
		return err
	}
	for n, part := range r.act.Parts {
		part.Skipped, r.lineOf[n].Err = !r.lineOf[n].Ticked, nil
	}
	if err := r.act.Sign(ctx, given); errors.Is(err, officer.ErrOutdated) {
		return err
	}

	for n, part := range r.act.Parts {
		switch l := r.lineOf[n]; {
		case part.Skipped:
		case part.Err != nil:
			l.Err = cmp.Or(l.Err, part.Err)
		case compose.IsDraftedList(part.Draft):
			l.ListSent = part.Sent
		default:
			l.Sent = part.Sent
		}
	}
	return nil
}

// Withdraw withdraws all drafts of the act to which the draft with an id belongs, and returns their
// ids. Either of its officers may do so.
func Withdraw(ctx context.Context, s *officer.Session, id string) (withdrawn []hotline.ID, err error) {
	log := s.Log()
	drafts, err := findTogether(ctx, log, id)
	if err != nil {
		return nil, err
	}
	if drafts == nil {
		only, err := s.Signer().WithdrawDraft(ctx, id)
		if err != nil {
			return nil, err
		}
		return []hotline.ID{only}, nil
	}
	for _, d := range slices.Backward(drafts) { // the lists were drafted last
		_, failed := s.Client.Do(ctx, &desk.Request{Withdraw: &desk.WithdrawRequest{ID: d.Statement.ID}})
		if failed == nil {
			withdrawn = append(withdrawn, d.Statement.ID)
		} else if err = errors.Join(err, failed); fault.Explain(failed).Effect != fault.Refused {
			break
		}
	}
	return withdrawn, err
}
