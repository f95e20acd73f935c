package console

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
)

// maxTitles limits the statements that the board reads for titles.
const maxTitles = 40

// waitingDraft is a draft that waits for a second signature.
type waitingDraft struct {
	Instrument string
	Header     *hotline.Header
	ID         hotline.ID
	Since      hotline.Time
	Words      string // first words of the draft's body
	WaitsFor   string
	Mine       bool
}

// waitingDrafts returns the drafts of a group, and why some cannot be shown. An officer without the
// right to see drafts gets none.
func (i *conventionDesk) waitingDrafts(r *request) (drafts []waitingDraft, unread []*officer.Failure) {
	list, bad, err := i.Reader().StoredDrafts(r.Context())
	if err != nil && hotline.CodeOf(err) != hotline.CodeDenied {
		unread = append(unread, officer.Explain(err))
	}
	for _, d := range bad {
		unread = append(unread, d.Failure)
	}
	p := r.formatter()
	for n := range list {
		d := &list[n]
		if d.Expired(i.Time()) {
			continue
		}
		drafts = append(drafts, waitingDraft{Instrument: i.Name, Header: &d.Statement.Header,
			ID: d.Statement.ID, Since: d.Since, Words: p.FirstWords(d.Body),
			WaitsFor: i.Profile().Author(r.Book, i.Party(), d.Next()), Mine: d.Next() == i.Self.Key.ID()})
	}
	return drafts, unread
}

// openDuty is a duty with its clock.
type openDuty struct {
	Instrument string
	desk.DutyView
	Kind  hotline.Kind // kind of the duty's subject; 0 if unknown
	Words string       // first words of the duty's statement
	Act   string       // path of the view that fulfils the duty; "" means none does

	Retracted bool // the duty's subject was retracted

	Row desk.DutyRow // the group of similar duties that this one heads

	others int // sort key: 1 if another seat owes the duty
}

// loadTitle reads the subject of a duty.
func (d *openDuty) loadTitle(r *request, i *conventionDesk) {
	if o := i.cachedStatement(r.Context(), d.Subject); o != nil {
		d.Kind, d.Words = o.Header.Kind, r.formatter().FirstWords(o.Body)
		d.Retracted = i.isRetracted(d.Case, o.Header.From, d.Subject)
	}
}

// actionPath returns the path of the view with which this officer can fulfil a duty, or "".
func actionPath(i *conventionDesk, d *desk.DutyView) string {
	if d.Class == hotline.DutyAcknowledge {
		if !i.mayAcknowledge(d.Seat) {
			return ""
		}
		return "/acknowledge/" + i.Name + "/" + d.Subject.String()
	}
	if f := officer.FormFor(d.Class); f != nil && i.Profile().MaySign(f) {
		return "/write/" + i.Name + "/" + f.Kind.String() + "?about=" + d.Subject.String()
	}
	return ""
}

// mayAcknowledge reports whether this officer may acknowledge a statement for one of the seats that
// still owe it; 0 means the party as a whole.
func (i *conventionDesk) mayAcknowledge(seats hotline.Seats) bool {
	return i.Profile().MayAcknowledge(seats)
}

// opened is a statement with its body. Neither ever changes.
type opened struct {
	*hotline.Statement
	Body hotline.Body
}

// maxOpened limits the statement cache of an instrument.
const maxOpened = 128

// cachedStatement returns a statement from the cache or the log, or nil. It does not wait for a
// group that is known to be unreachable.
func (i *conventionDesk) cachedStatement(ctx context.Context, id hotline.ID) *opened {
	i.mu.Lock()
	known := i.read[id]
	i.mu.Unlock()
	if known != nil || i.currentSnapshot().Lost != nil {
		return known
	}
	_, st, body, err := i.Reader().Read(ctx, id.String())
	if st == nil || err != nil {
		return nil
	}
	known = &opened{st, body}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.read) >= maxOpened || i.read == nil {
		i.read = map[hotline.ID]*opened{}
	}
	i.read[id] = known
	return known
}
