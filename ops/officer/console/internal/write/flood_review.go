package write

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

var (
	floodReviewTemplate = web.NewTemplate[*floodReviewPage]("flood-review")
	floodStateTemplate  = web.NewTemplate[*floodStatePage]("flood-state")
)

// floodReviewPage shows an act with many states to its drafter or its releaser. Once that officer
// has signed, it shows what became of each state.
type floodReviewPage struct {
	signingPage
	Label   hotline.TLP
	Caption string
	States  *gridChoice

	Cautions           cautions
	Says               string
	Notes, Readers     []string
	Wordings           []*web.StatementLayout // each different request once, without its rows
	NotSentPath        string
	MaySign, MayReplan bool
	Drop               *web.Link // withdraws the drafts, or discards what is unsent; or nil

	Done      bool
	Next      []string // what happens now
	AgainPath string   // where the act can be completed; "" unless a state has failed
}

func (p *plannedFlood) show(r *request, s *confirmation, frame signingPage) *web.Response {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := &floodReviewPage{signingPage: frame, Label: p.Review.Label, States: newGrid(p.Grid(r.reviewFormatter())),
		Caption: p.Caption(r.Book), Done: s.outcome.Load() != nil}
	if d.Done {
		d.addResults(r, s, p)
	} else {
		d.addReview(r, s, p)
	}
	return floodReviewTemplate.Show(r.TranslateFormText("flood-title"), d)
}

func (d *floodReviewPage) addReview(r *request, s *confirmation, p *plannedFlood) {
	d.Cautions = r.newCautions(p.Review)
	d.Notes, d.Readers = p.Notes, web.Sentences(p.Review.Readers)
	d.States.Name, d.States.Many, d.States.Form = schema.To, true, "signing"
	for n, l := range p.Lines {
		row := &d.States.Rows[n]
		if l.Step.MayTick() {
			row.Value, row.Chosen, d.MaySign = string(l.Party), l.Ticked, true
		}
		if l.Ticked && l.Step.MayTick() {
			row.Cells[len(row.Cells)-1].Path = s.path() + "/line/" + strconv.Itoa(n)
		}
	}
	d.Wordings = r.floodWordings(s.in, p.Table)
	d.Button.Status = p.Status
	d.Says = r.TranslateFormText("flood-signs", "officer", s.in.Self.Name)
	switch {
	case p.release != nil:
		d.Drop = &web.Link{Path: "/withdraw/" + s.in.Name + "/" + p.draft + "?all", Label: r.TranslateFormText("flood-withdraw")}
	case p.log == nil:
		d.Drop = &web.Link{Path: p.again, Label: r.TranslateFormText("flood-discard")}
	default:
		d.MayReplan, d.Button.Back = d.MaySign, p.again
		if p.plan.NotSent.File() != nil {
			d.NotSentPath = s.path() + "/not-sent"
		}
	}
	needsRelease := func(l *flood.Line) bool { return l.Step != flood.GoesOn || l.HasList }
	if p.plan != nil && p.plan.Releaser != nil && slices.ContainsFunc(p.Ticked(), needsRelease) {
		d.Says += " " + r.TranslateFormText("flood-waits", "releaser", p.plan.Releaser.Name)
		d.Button.Act = r.Translate("sign")
	}
	if len(p.Lines) == 0 {
		d.Failure = fault.Explain(p.Err())
	}
}

// addResults adds a column that says where each state's statements are now.
func (d *floodReviewPage) addResults(r *request, s *confirmation, p *plannedFlood) {
	d.States.Headings = append(d.States.Headings, r.TranslateFormText("flood-result"))
	var waitsFor *hotline.Officer
	for n, l := range p.Lines {
		cell := r.whereIs(s.in, l)
		for _, sent := range []*words.Sent{l.Sent, l.ListSent} {
			if sent != nil {
				waitsFor = cmp.Or(waitsFor, sent.WaitsFor)
			}
		}
		if l.Ticked && l.Err != nil {
			why, _, _ := fault.Explain(l.Err).In(r.Book)
			cell = web.Link{Label: "⚠ " + why}
		}
		d.States.Rows[n].Cells = append(d.States.Rows[n].Cells, cell)
	}
	if waitsFor != nil {
		d.Next = append(d.Next, r.TranslateFormText("flood-waits", "releaser", waitsFor.Name))
	}
	if slices.ContainsFunc(p.Lines, func(l *flood.Line) bool { return l.ListWaits || l.RequestWaits }) {
		d.Next = append(d.Next, r.TranslateFormText("flood-then"))
	}
	if err := p.Err(); err != nil {
		d.Failure, d.AgainPath = fault.Explain(err), p.again
	}
}

// whereIs says whether the statements of a line have left. Our word that a flood goes on leaves at
// once, but its list still needs a release.
func (r *request) whereIs(i *session.Session, l *flood.Line) web.Link {
	first := cmp.Or(l.Sent, l.ListSent)
	if first == nil {
		return web.Link{}
	}
	cell := web.Link{Path: "/statement/" + i.Name + "/" + first.Statement.ID.String(), Label: r.TranslateFormText("flood-is-signed")}
	if first.WaitsFor != nil {
		cell.Label = r.TranslateFormText("flood-is-draft")
	} else if l.ListSent != nil && l.ListSent.WaitsFor != nil {
		cell.Label = r.TranslateFormText("flood-list-is-draft")
	}
	return cell
}

// floodWordings lays out each different request of a table once, without its rows.
func (r *request) floodWordings(i *session.Session, t *flood.Table) (letters []*web.StatementLayout) {
	for _, l := range t.Representatives() {
		letter := r.newFloodLetter(i, l, l.WithoutRows())
		letter.Headline = codebook.Sentence(r.KindName(l.Request.Header.Kind))
		letters = append(letters, letter)
	}
	return letters
}

func (r *request) newFloodLetter(i *session.Session, l *flood.Line, body hotline.Body) *web.StatementLayout {
	rows := web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, l.Request, body).Rows
	return r.NewStatementLayout(r.Book, &l.Request.Header, body, rows, i.Party())
}

// findFlood returns the confirmation of a flood that the path names.
func (r *request) findFlood() (*confirmation, *plannedFlood, error) {
	s, err := r.signing.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return nil, nil, err
	}
	p, ok := s.act.(*plannedFlood)
	if !ok {
		return nil, nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	return s, p, nil
}

func floodResultView(r *request) (*web.Response, error) {
	s, p, err := r.findFlood()
	if err != nil {
		return nil, err
	}
	return p.show(r, s, r.newSigningPage(s, nil)), nil
}

// floodStatePage shows what one state gets.
type floodStatePage struct {
	Party          hotline.Party
	Back, ListPath string
	Letter         *web.StatementLayout // nil if only its list is to be signed
	Label          hotline.TLP
	Traffic        words.TrafficTable // the beginning of that list
}

// floodStateView shows the request of a line in a review, or sends its list.
func floodStateView(r *request) (*web.Response, error) {
	s, p, err := r.findFlood()
	if err != nil {
		return nil, err
	}
	n, err := strconv.Atoi(r.PathValue("line"))
	if err != nil || n < 0 || n >= len(p.Lines) {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	l := p.Lines[n]
	if r.URL.Query().Has("list") {
		h := &hotline.Header{From: s.in.Party(), Status: p.Status}
		name := web.AttachmentName(h, r.Now(), p.Review.Label, "hotline-sources-"+string(l.Party)+".csv")
		return r.Attachment(name, l.List()), nil
	}
	d := &floodStatePage{Party: l.Party, Back: s.path(), Label: p.Review.Label,
		Traffic: words.NewTrafficTable(hotline.Traffic{Rows: l.Rows}, hotline.MaxTrafficRows, r.Now())}
	if l.Request != nil {
		d.Letter = r.newFloodLetter(s.in, l, l.Body)
		d.Letter.Traffic.Summary = "" // the officer has opened this page to see the rows
	}
	if l.HasList {
		d.ListPath = r.URL.Path + "?list"
	}
	return floodStateTemplate.Show(r.TranslateFormText("flood-title"), d), nil
}

// downloadNotSent sends the sources that reach the least count and go to no state.
func downloadNotSent(r *request) (*web.Response, error) {
	_, p, err := r.findFlood()
	if err != nil {
		return nil, err
	}
	if p.log == nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	return r.Attachment("hotline-not-sent.csv", p.plan.NotSent.File()), nil
}

// postedStates returns the ticked states. The list is not nil, which would tick all.
func (r *request) postedStates() []hotline.Party {
	ticked := []hotline.Party{}
	if r.ParseForm() == nil {
		for _, code := range r.PostForm[schema.To] {
			ticked = append(ticked, hotline.Party(code))
		}
	}
	return ticked
}

// revise leads to a new review if the drafter of a log has changed the ticks, which can change the
// cautions and the room for drafts. Other officers can only take ticks away.
func (p *plannedFlood) revise(r *request, s *confirmation) (*web.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ticked := r.postedStates()
	differs := func(l *flood.Line) bool { return l.Step.MayTick() && l.Ticked != slices.Contains(ticked, l.Party) }
	if p.log == nil || p.done || !slices.ContainsFunc(p.Lines, differs) && !r.PostForm.Has("do") {
		return nil, nil
	}
	next := &plannedFlood{log: p.log, counts: p.counts, choice: p.choice}
	next.choice.To = ticked
	return r.planFlood(s.in, next)
}

func (p *plannedFlood) parts() []part { return []part{p} }

func (p *plannedFlood) outcome(_ *request, s *confirmation) string { return s.path() + "/result" }

// signsFor returns, of all the drafts of a release, the one that rings.
func (p *plannedFlood) signsFor(r *request) (id hotline.ID) {
	if p.release == nil {
		return id
	}
	for _, a := range r.Site.Sessions.Alarms() {
		for _, l := range p.Lines {
			if slices.ContainsFunc(p.release.Drafts(l), func(d *history.Draft) bool { return d.Statement.ID == a.Subject }) {
				return a.Subject
			}
		}
	}
	return id
}

// sign signs or releases the lines that were ticked in the review, and still are. Its review is
// made with the plan and never renewed, so the consent is that of the plan.
func (p *plannedFlood) sign(r *request, s *confirmation, _ review.Consent) error {
	ticked := r.postedStates()
	if !slices.ContainsFunc(p.Ticked(), func(l *flood.Line) bool { return slices.Contains(ticked, l.Party) }) {
		return fault.SayWrong("", "choose")
	}
	for _, l := range p.Lines {
		l.Ticked = l.Ticked && (slices.Contains(ticked, l.Party) || !l.Step.MayTick())
	}
	// An officer who leaves the page must not leave the act half done.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), floodSendTimeout)
	defer cancel()
	send := p.plan.Send
	if p.release != nil {
		send = p.release.Send
	}
	if err := send(ctx, s.in.Session, review.Consent{Shown: p.Review}); err != nil {
		return err
	}
	var sent []*words.Sent
	for _, l := range p.Lines {
		sent = append(sent, l.Sent, l.ListSent)
	}
	s.in.NoteSigning(slices.DeleteFunc(sent, func(x *words.Sent) bool { return x == nil })...)
	if p.Err() == nil {
		r.signing.floods.drop(p.log)
		if p.log != nil && p.log.pastedIn != nil {
			r.deleteForm(p.log.pastedIn)
		}
	}
	p.log, p.counts = nil, nil
	return nil
}

const floodSendTimeout = 5 * time.Minute
