package console

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// maxTitles limits the statements that the board reads for titles.
const maxTitles = 40

// board is the data of the board's template.
type board struct {
	Ours, Theirs []openDuty
	Drafts       []waitingDraft
	Unread       []*officer.Failure // why some drafts cannot be shown
	Hits         []waitingHit
	MoreHits     uint64
	Groups       []group
	Unknown      bool // some group has not answered since the console started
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

// waitingHit is a hit of a sensor.
type waitingHit struct {
	Instrument string
	Key, Text  string
	// parties that the hit is seen from: the officer asks one of them; "" means none
	Ask   string
	At    hotline.Time // time of the hit's last event
	Draft string       // id of the draft that asks about the hit; "" means none
}

// group is the state of one of our groups and its lines.
type group struct {
	Instrument string
	*desk.StatusView
	Calls []desk.RungView // who would be paged for a FLASH arriving now
	Line  []openDuty      // overdue tests of the lines
	Share bool            // the convention provides for sharing weekly counts

	documents *ceremony.Documents
}

// Post returns the address for the envelopes of a party without nodes, or "".
func (g *group) Post(p hotline.Party) string {
	if d := g.documents.Directory(p); d != nil {
		return d.Post
	}
	return ""
}

// WaitsSince returns the time since which the oldest statement to a party waits; 0 means none does.
func (g *group) WaitsSince(p hotline.Party) hotline.Time {
	_, oldest := view.Waiting(g.StatusView, p)
	return oldest
}

// boardView shows all that is owed, the most urgent first.
func boardView(r *request) (*response, error) {
	b := new(board)
	for _, i := range r.console.conventionDesks() {
		if p := i.currentSnapshot(); p.Status != nil {
			b.add(r, i, &p)
		} else {
			b.Unknown = true
		}
	}
	urgent := func(x, y openDuty) int {
		return cmp.Or(cmp.Compare(x.others, y.others), compareRows(&x.Row, &y.Row))
	}
	if len(b.Groups) > 1 { // a single group's rows are already ordered fairly across parties
		slices.SortStableFunc(b.Ours, urgent)
		slices.SortStableFunc(b.Theirs, urgent)
	}
	return &response{Name: "board", Title: r.translate("board"), Data: b}, nil
}

// add adds one convention's duties, drafts and hits. If no node answers, it shows only the last
// snapshot.
func (b *board) add(r *request, i *conventionDesk, p *snapshot) {
	g := group{Instrument: i.Name, StatusView: p.Status, Share: i.Profile().HasPicture(), documents: i.Documents}
	answers := p.Lost == nil
	for n, row := range p.Status.Rows.Rows {
		d := openDuty{Instrument: i.Name, DutyView: row.Duty, Row: row, others: i.Profile().OthersOwe(&row.Duty)}
		if side := view.SideOf(d.Class); side == view.Line {
			if d.Overdue {
				g.Line = append(g.Line, d)
			}
			continue
		} else if n < maxTitles {
			d.loadTitle(r, i)
		}
		d.Act = actionPath(i, &d.DutyView)
		if d.Act != "" && d.Class == hotline.DutyAcknowledge && row.Count > 1 {
			d.Act = "/review/" + i.Name + "/" + string(d.Peer)
		}
		if view.SideOf(d.Class) == view.Ours {
			b.Ours = append(b.Ours, d)
		} else {
			b.Theirs = append(b.Theirs, d)
		}
	}
	if answers {
		b.addDraftsAndHits(r, i, p.Status)
		if l, err := i.Connection().Ladder(r.Context()); err == nil {
			g.Calls = i.Profile().OnCall(l, hotline.Flash)
		}
	}
	b.Groups = append(b.Groups, g)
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
	return i.Self.Has(hotline.Liaison) && (seats == 0 || i.Self.Among(seats) != 0)
}

// maxHits limits the hits on the board. The others wait in the order of their arrival.
const maxHits = 10

// addDraftsAndHits adds the drafts and the hits that wait in a group, as far as this officer may
// see them.
func (b *board) addDraftsAndHits(r *request, i *conventionDesk, v *desk.StatusView) {
	if v.Drafts > 0 {
		drafts, unread := i.waitingDrafts(r)
		b.Drafts, b.Unread = append(b.Drafts, drafts...), append(b.Unread, unread...)
	}
	if v.Triage == 0 || !i.Profile().MayTriage() {
		b.MoreHits += v.Triage
		return
	}
	hits, _, err := i.Reader().Hits(r.Context())
	if err != nil {
		b.MoreHits += v.Triage
		return
	}
	asked := i.Reader().Asked(r.Context(), hits)
	p := r.formatter()
	for n := range hits[:min(len(hits), maxHits)] {
		h := waitingHit{i.Name, hits[n].Key, p.TriageLine(i.Documents, &hits[n], asked[hits[n].Key]),
			view.JoinParties(hits[n].SeenFrom()), hotline.Time(hits[n].Last), ""}
		if d := asked[h.Key]; d != nil {
			h.Draft = d.Statement.ID.String()
		}
		b.Hits = append(b.Hits, h)
	}
	b.MoreHits += uint64(max(0, len(hits)-maxHits))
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
