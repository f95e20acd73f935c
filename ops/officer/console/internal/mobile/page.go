package mobile

import (
	"context"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// page is the data of the template "screen".
type page struct {
	Self, Instrument string
	Do               string // what to do now
	Still            *stillToDo
	Notice           string
	IsBad            bool     // the notice is bad news
	Failure          []string // cause, hint and technical detail
	Lost             bool
	Elsewhere        bool     // see Board
	AlsoRings        *taskRow // an alarm that is at least as urgent as what the screen is about

	// At most one of these is set, but the director gets the attack below the task.
	List    *lists
	Task    *taskRow
	Attack  *attackRow
	IsTrial bool
	Again   []taskRow
	Done    *taskRow // that the officer has just acknowledged

	MoreAgain  string
	IsReread   bool // Task was acknowledged earlier
	Unreviewed bool // nobody has confirmed the wording of the reader's language
	Alike      []taskRow
	Statements []shownStatement
	Missing    int
	Correction *shownStatement // has the words of a correction, whose Statements are folded away
	Addresses  *shownAddresses
	// UnblocksFirst is set after the acknowledgement of a retraction that has taken addresses back.
	UnblocksFirst bool
	TellThem      bool // Statements are ours, and the state to telephone has not answered them
	Draft         *DraftReview
	Flood         *floodTable
	NeedsDesk     string
	Buttons       []button
	Numbers       []partyNumbers
	OnCall        []watch
}

// floodTable is the table of a flood's review.
type floodTable struct {
	Caption  string
	Label    hotline.TLP
	Headings []string
	Rows     [][]string
	Notes    []string
}

type shownStatement struct {
	Reading
	Withheld    string
	Label       hotline.TLP
	Translation string
	Case        string      // its title, or ""
	CaseLabel   hotline.TLP // of that title, if it is stricter than Label
	TakesBack   *shownStatement
}

type button struct {
	Kind             ActKind
	Label, Challenge string
	Says, Exactly    []string // Exactly is folded away
}

// titleTimeout limits the wait for the titles of the cases on a screen. A slow node then costs
// those, and not the alarms.
const titleTimeout = 3 * time.Second

// show renders the screen of a visit. What its buttons sign stays; the rest follows the group.
func (s *Site) show(ctx context.Context, c *call, v *visit) (*reply, error) {
	ctx, cancel := context.WithTimeout(ctx, titleTimeout)
	defer cancel()
	x, state, f := v.screen, &c.state, s.desk.Formatter(c.book.Language())
	rows := &rowWriter{Site: s, call: c, format: f}
	p := &page{Self: state.Self.Name, Instrument: state.Settings.Instrument(), Lost: !state.hasGroup(),
		Elsewhere: c.board.Elsewhere, IsTrial: x.isTrial, Unreviewed: !f.Reviewed(), Draft: x.draft, IsBad: x.isBad,
		Missing: x.missing, Addresses: s.layOutAddresses(f, x.addresses), Numbers: s.numbersFor(f, state, x),
		OnCall: onCall(f, state)}
	if x.notice != nil {
		p.Notice = x.notice(f)
	}
	if x.failure != nil {
		p.Failure = describeFailure(f, x.failure)
	}
	if x.needsDesk != nil {
		p.NeedsDesk = x.needsDesk(f)
	}
	for _, o := range x.offers {
		p.Buttons = append(p.Buttons, newButton(f, state, x, o))
	}
	if x.done == nil {
		s.addStatements(p, f, state, x)
	}
	rows.addRows(ctx, p, x)
	p.Do = rows.whatToDo(x, p)
	var html strings.Builder
	if err := templatesIn[c.book.Language()]().ExecuteTemplate(&html, "screen", p); err != nil {
		return nil, err
	}
	return &reply{HTML: s.desk.Escape(html.String(), c.book.Language()),
		Lasts: s.access.timeLeft(v).Milliseconds()}, nil
}

// addRows adds the cards of a screen, as they are now.
func (w *rowWriter) addRows(ctx context.Context, p *page, x *screen) {
	if x.isList() {
		p.List = w.lists(ctx)
		return
	}
	p.AlsoRings = w.alsoRings(x)
	switch {
	case x.done != nil:
		p.Still = w.stillToDo(ctx, x.done, x.statements)
		done := *x.done
		done.Deadline, done.Count = 0, 1
		// The card of a folded row would name only its first statement.
		if done.Correction != nil || len(x.statements) == 1 && x.statements[0].id == done.Subject {
			p.Done = new(w.task(ctx, &done))
		}
		p.UnblocksFirst = p.Addresses != nil && p.Addresses.TakenBack.Values != nil && w.state.takesBack(x.statements)
	case x.again != nil && x.task != nil:
		p.Task, p.IsReread = new(w.acknowledged(ctx, x.task)), true
		p.Still = w.stillToDo(ctx, x.task, x.statements)
	case x.again != nil:
		p.MoreAgain = x.again.more
		for _, t := range x.again.tasks {
			p.Again = append(p.Again, w.acknowledged(ctx, &t))
		}
	case x.task != nil:
		p.Task = new(w.task(ctx, x.task))
		if p.Task.Step != "" { // The first line of the screen says who does it, and where.
			p.Task.Step = p.Task.name
		}
		for _, t := range x.alike[:min(len(x.alike), maxRows)] {
			p.Alike = append(p.Alike, w.task(ctx, &t))
		}
		hasNothingToRead := x.statements == nil && x.draft == nil
		if s := w.board.attackIn(x.task.Case); s != nil && hasNothingToRead {
			p.Attack = new(w.attack(ctx, s))
		}
	default:
		if a, in := w.board.findAttack(x.attack); a != nil {
			p.Attack = new(w.attack(ctx, in.With(a)))
		}
	}
	if p.Task != nil && p.Statements != nil && p.Correction == nil && p.Task.Lines == nil {
		p.Task.Label = 0 // each has its own
	}
}

func describeFailure(f *words.Formatter, err error) []string {
	failure := fault.Explain(err)
	text, next, detail := failure.In(f.Book)
	if failure.Code == string(hotline.CodeUnknown) {
		next = f.Text("mobile.outcome-unknown") // the desk's hint is about its own screens
	}
	return []string{text, next, detail}
}

// addStatements lays out the statements or the draft of a screen.
func (s *Site) addStatements(p *page, f *words.Formatter, state *State, x *screen) {
	if x.draft != nil {
		for _, r := range x.draft.Readings {
			p.Statements = append(p.Statements, s.newShownStatement(f, state, r, x.task.TLP(), x.background))
		}
	}
	if t := x.flood; t != nil {
		grid := t.Grid(f)
		p.Flood = &floodTable{Caption: t.Caption(f.Book), Label: t.Review.Label,
			Headings: grid[0], Rows: grid[1:], Notes: t.Notes}
	}
	isCall := x.task != nil && asksForCall(x.task)
	for _, st := range x.statements {
		switch {
		case st.withheld == nil:
			shown := s.layOut(f, state, &st)
			if shown.Retracted && x.again != nil {
				shown.omitAddresses(&st)
			}
			p.Statements = append(p.Statements, shown)
		case isCall:
			p.Statements = append(p.Statements, shownStatement{Withheld: f.Text("mobile.tell-id", "id", st.id.Short())})
		case x.task != nil:
			p.Statements = append(p.Statements, shownStatement{Withheld: st.withheld(f)})
		default:
			p.Missing++
		}
	}
	p.TellThem = isCall && x.task.Item.Cause == desk.CauseDuty && x.statements != nil
	isCorrection := x.task != nil && x.task.Correction != nil && x.task.Class == hotline.DutyAcknowledge
	if isCorrection && x.statements != nil && x.statements[0].withheld == nil && s.mayShow(x.task.TLP()) {
		words := x.task.Correction.Main
		reading := Reading{Words: history.TextOf(words.Body), Language: history.LanguageOf(words.Body)}
		p.Correction = new(s.newShownStatement(f, state, reading, words.TLP, x.background))
	}
}

func (s *Site) layOut(f *words.Formatter, state *State, st *statement) shownStatement {
	return s.newShownStatement(f, state, s.desk.LayOut(f.Book, st.Statement, st.body), st.label, st.background)
}

func (s *Site) newShownStatement(f *words.Formatter, state *State, r Reading, label hotline.TLP, b background) shownStatement {
	shown := shownStatement{Reading: r, Label: label, Translation: prose.Translate(f.Book, r.Words)}
	if b.names != nil {
		shown.Case = f.CaseTitle(&b.names.Header, b.names.Body, state.Party())
		if b.names.Label() < label {
			shown.CaseLabel = b.names.Label()
		}
	}
	if b.retracted != nil {
		shown.TakesBack = new(s.layOut(f, state, b.retracted))
		shown.TakesBack.omitAddresses(b.retracted)
	}
	return shown
}

// omitAddresses leaves only the words of a retracted statement that lists addresses. It may repeat
// some that still hold, so the screen shows those of its case instead, with their marks.
func (x *shownStatement) omitAddresses(st *statement) {
	if casefile.Listed(st.body) != nil {
		x.Reading = Reading{Headline: x.Headline, Title: x.Title, Words: x.Words, Language: x.Language,
			Retracted: x.Retracted}
	}
}

func newButton(f *words.Formatter, state *State, x *screen, o *offer) button {
	b := button{Kind: o.kind, Challenge: o.challenge, Label: o.kind.Label(f, o.peer)}
	switch o.kind {
	case acknowledge:
		for _, st := range o.statements {
			b.Says = append(b.Says, f.Text("console.sign-acknowledgement", "officer", state.Self.Name,
				"kind", f.KindName(st.Header.Kind), "id", st.id.Short(), "party", f.PartyName(st.Header.From)))
		}
		if x.task.Correction != nil {
			b.Says, b.Exactly = nil, b.Says
		}
		b.Says = append(b.Says, f.Text("console.acknowledge-means"))
	case release:
		b.Says = []string{x.draft.Says}
	case telephoned:
		b.Says = []string{f.Text("attention.take-means")}
	case callDirector:
		b.Says = []string{f.Text("mobile.director-means")}
	}
	return b
}

// Label returns the words on the button of an act.
func (k ActKind) Label(f *words.Formatter, peer hotline.Party) string {
	switch k {
	case acknowledge:
		return f.Text("console.acknowledge")
	case release:
		return f.Text("mobile.release")
	case telephoned:
		return f.Text("attention.take", "party", f.PartyName(peer))
	case callDirector:
		return f.Text("notes.call")
	}
	return f.Text("mobile.trial")
}

// CertificateNotice warns of the end of a site's certificate.
func CertificateNotice(f *words.Formatter, ends hotline.Time) string {
	return f.Text("mobile.certificate-ends", "time", ends.Std().Format("2006-01-02 15:04 UTC"))
}
