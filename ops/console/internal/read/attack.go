package read

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/sources"
	"example.org/hotline/ops/internal/worklist"
	"example.org/hotline/ops/officer/view"
)

// attackList holds the attacks that go on.
type attackList struct {
	Rows        []attackRow
	UnreadCases int // in which more attacks may go on
}

// IsEmpty reports whether no attack goes on, as far as the desk has read.
func (l attackList) IsEmpty() bool { return len(l.Rows) == 0 && l.UnreadCases == 0 }

// attackRow is an attack that goes on, as Now and Shift list it.
type attackRow struct {
	view.Attack
	view.AttackText
	Instrument string
	Path       string
	Buttons    []button     // the first does our next step, if this officer may
	Line       *caseLine    // on the Shift screen, the summary of its case, with all our duties
	States     *floodStates // set if the row stands for the requests of a flood
	BoxValue   string       // names the row's state in the form of its floodStates, or is ""

	// Only Now sets these.
	Short     bool
	Notes     notesSummary
	TheirDuty *rowDuty  // the other side's next deadline, if the row shows it
	OurDuty   *rowDuty  // in a short row, in place of Duties
	FreshLog  *web.Link // in a short row, in place of that button

	isDrafted    bool // our next step is a draft that waits for its release
	opensCase    bool // the last button opens the case
	section      worklist.Section
	isOnCasePage bool // the row has no title of its own
}

// rowDuty is a deadline in the row of an attack.
type rowDuty struct {
	Text string
	Due  hotline.Time
	Path string // of the form that meets it, or ""

	of *desk.DutyView
}

// maxRowButtons keeps a row short. The page of its case has all buttons.
const maxRowButtons = 2

func newAttackRow(r *web.Request, i *session.Session, a *view.Attack) attackRow {
	return attackRow{Attack: *a, AttackText: r.Formatter().AttackText(a, i.Party()), Instrument: i.Name, Path: i.CaseURL(a.ID)}
}

// RowID returns the id of the row's element.
func (a attackRow) RowID() string {
	if a.States != nil {
		// The gravest state changes, and the browser would close a card whose id changes with it.
		first := slices.MinFunc(a.Card.Rows, func(x, y view.Attack) int { return cmp.Compare(x.First.Other, y.First.Other) })
		return fmt.Sprintf("flood-%s-%s", a.Instrument, first.ID.ID.Short())
	}
	id := fmt.Sprintf("attack-%s-%s-%s-%s", a.Instrument, a.ID.ID.Short(), a.First.Victim, a.First.Other)
	if a.First.IsPart() {
		id += "-" + string(cmp.Or(a.First.Origins...))
	}
	return id
}

// Badges returns the status and the precedence of the attack's case.
func (a attackRow) Badges() hotline.Urgency { return badgesOf(&a.CaseSummary) }

// RowButtons returns the buttons as a list shows them: quiet, and described by the row's title.
func (a attackRow) RowButtons() (list []button) {
	for _, b := range a.Buttons {
		b.Quiet = true
		if !a.isOnCasePage {
			b.DescribedBy = "title-" + a.RowID()
		}
		list = append(list, b)
	}
	return list
}

// newAttackRows returns the rows of a list, with their buttons. A flood gets one row.
func newAttackRows(r *web.Request, i *session.Session, l *worklist.List) (rows []attackRow) {
	tasks := slices.Concat(l.Alarms, l.Tasks, l.Waits)
	for _, it := range l.Items {
		if it.Kind != worklist.Attack {
			continue
		}
		row := newAttackRow(r, i, it.Attack)
		row.section = it.Section
		if row.Card != nil {
			row.foldFlood(r, i, tasks)
		} else {
			row.addButtons(r, i, tasks)
			row.offerFreshLog(r, i)
		}
		rows = append(rows, row)
	}
	return rows
}

// addButtons adds the buttons for our next step, unless a draft among the tasks already does that
// step. If there is room, it adds one that opens the case.
func (a *attackRow) addButtons(r *web.Request, i *session.Session, tasks []view.Task) {
	open := web.Link{Path: a.Path, Label: r.Translate("open-case")}
	switch n := slices.IndexFunc(tasks, a.isTurnDraftedIn); {
	case n >= 0:
		a.StepTexts = append(a.StepTexts, r.Translate("wait-signature", "officer", tasks[n].Signer))
		a.isDrafted = true
	case a.Untold != nil:
		open.Path = i.CaseURL(a.Untold[0])
	case a.Ours && len(a.Victims) == 1, a.First.HasOriginLeft():
		a.Buttons = append(turnButtons(r, i, &a.Attack), refusalButtons(r, i, &a.Attack)...)
	default:
		a.Buttons = absenceButtons(r, i, &a.First)
	}
	if len(a.Buttons) < maxRowButtons {
		a.Buttons = append(a.Buttons, button{Link: open})
		a.opensCase = true
	}
}

// offerForm puts the form of a duty before the button that opens the case, or in its place.
func (a *attackRow) offerForm(form web.Link) {
	if a.opensCase && !a.isDrafted && !a.Calm {
		a.Buttons = slices.Insert(a.Buttons, len(a.Buttons)-1, button{Link: form})[:maxRowButtons]
	}
}

// isTurnDraftedIn reports whether t is a draft of the statement that we must send next.
func (a *attackRow) isTurnDraftedIn(t view.Task) bool {
	step, h := a.First.Step, t.Header
	if t.Signer == "" || h == nil || step == nil || h.Kind != step.Form || !slices.Contains(h.To, step.Addressee()) {
		return false
	}
	if h.Kind == hotline.KindReply {
		return *h.Re == step.About.ID
	}
	return h.Case != nil && slices.Contains(a.Cases, *h.Case) || h.Re != nil && a.File.Find(*h.Re) != nil
}

// compareAttackRows merges the rows of several conventions.
func compareAttackRows(x, y attackRow) int {
	last := map[bool]int{true: 1}
	return cmp.Or(cmp.Compare(x.Status, y.Status), last[!x.First.GoesOn()]-last[!y.First.GoesOn()], last[x.Calm]-last[y.Calm],
		cmp.Compare(x.Precedence, y.Precedence))
}

// addLine makes the row show all that we owe in its case, instead of only the first duty. It leaves
// out the duty that the row already shows as our next step.
func (a *attackRow) addLine(c caseLine) {
	isMove := func(d debt) bool { return d.What == a.What && len(d.parties) <= len(a.Victims) }
	c.WeOwe, c.TheyOwe = slices.DeleteFunc(slices.Clone(c.WeOwe), isMove), nil
	a.Line, a.Duties = &c, nil
}

// floodStates is the data of the part "flood-states".
type floodStates struct {
	ID     string
	Rows   []attackRow
	Action string       // of the form for the ticked states
	Acts   []web.Option // what this officer can sign for them
}

// foldFlood makes the row stand for all states that we have asked about one flood.
func (a *attackRow) foldFlood(r *web.Request, i *session.Session, tasks []view.Task) {
	a.AttackText = r.Formatter().CardText(a.Card, i.Party())
	a.Calm = false
	s := &floodStates{Action: "/together/" + i.Name}
	a.States = s
	s.ID = a.RowID() + "-states"
	if i.MaySignKind(hotline.KindText) {
		s.Acts = []web.Option{{Value: "continues", Text: r.Translate("step-continues")},
			{Value: "ended", Text: r.Translate("step-ended")}}
	}
	if i.Profile().MayAcknowledge(0) {
		s.Acts = append(s.Acts, web.Option{Value: "acknowledge", Text: r.Translate("acknowledge")})
	}
	for n := range a.Card.Rows {
		row := newAttackRow(r, i, &a.Card.Rows[n])
		row.addButtons(r, i, tasks)
		if about := cmp.Or(row.First.About, row.First.Began); about != nil && s.Acts != nil {
			row.BoxValue = string(row.First.Other) + "/" + about.ID.String()
		}
		s.Rows = append(s.Rows, row)
	}
	if i.MaySignKind(hotline.KindInquiry) {
		a.Buttons = []button{a.freshLogButton(r)}
	}
}

// offerFreshLog offers a later round of a flood from one state, which its list tells from other
// attacks. Like a form, the button comes before the one that opens the case, or in its place.
func (a *attackRow) offerFreshLog(r *web.Request, i *session.Session) {
	isOurFlood := a.First.Victim == i.Party() && sizeOfFlood(r, &a.Attack) != ""
	if isOurFlood && a.opensCase && i.MaySignKind(hotline.KindInquiry) {
		b := a.freshLogButton(r)
		a.FreshLog = &b.Link
		a.Buttons = slices.Insert(a.Buttons, len(a.Buttons)-1, b)[:maxRowButtons]
	}
}

func (a *attackRow) freshLogButton(r *web.Request) button {
	path := "/report/" + a.Instrument + "?flood=" + a.ID.Key() + "#log-file"
	return button{Link: web.Link{Path: path, Label: r.Translate("attack-card-fresh-log")}}
}

// covers reports whether the row tells of a case.
func (a attackRow) covers(id hotline.CaseID) bool {
	return a.ID == id || a.Card != nil && slices.ContainsFunc(a.Card.Rows, func(x view.Attack) bool { return x.ID == id })
}

// sizeOfFlood says how many sources the newest round of an attack has. It returns "" unless that
// round has a list.
func sizeOfFlood(r *web.Request, a *view.Attack) string {
	var all []*casefile.Statement
	for _, victim := range a.Victims {
		all = append(all, a.File.Between(victim, a.First.Other).Lists...)
	}
	if newest := sources.NewestRound(a.File, all); newest != nil {
		return sources.Size(r.Book, newest.Body)
	}
	return ""
}
