package read

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

var caseTemplate = web.NewTemplate[*casePage]("case")

// casePage is one case: how it stands, its conversation, and what is owed in it.
type casePage struct {
	*board.Case
	Instrument string
	Path       string
	Title      string
	Label      hotline.TLP // of all that the page shows
	States     []web.Tab   // lead to the other cases of its flood
	With       string      // the names of the other parties
	PartyPath  string      // of the other party; "" unless there is just one
	Ending     string      // says how the case ended; "" while it is open
	Standing   *standing
	Warnings   []string // what the ledger notes beside the case
	Late       []missedDeadline
	Thread     *thread
	Composer   *web.ComposeBox // nil if this officer cannot write in the case
	Report     *reportForm     // replaces the compose box while the officer writes a report
	NextSteps  []nextStep
	Waits      []string // Awaited, in words
	Received   *receivedWarning
	Reports    []web.Link // follow-up, final report and retraction
	Further    []web.Link
	Links      []web.Link // to the cases that an inquiry ties to this one
	WeOwe      []debt
	TheyOwe    []debt
	Sighting   *trafficSummary
	Lists      *sourceLists // nil unless a list of sources has followed a sample
	Counts     []questionCount
	Withdrawn  bool        // the officer has just withdrawn a draft
	Notes      *notesPanel // nil if this officer may not read notes
	Unwarned   *unwarnedParties
	Warnable   []hotline.Party // the further states that this officer can warn in the case
}

// caseView shows a case as a conversation, with what to do next.
func caseView(r *web.Request, i *session.Session) (*web.Response, error) {
	in, err := r.CaseFromURL()
	if err != nil {
		return nil, err
	}
	c, err := i.Reader().Case(r.Context(), &i.Cases, in, r.PaginationOffset())
	if err != nil {
		return nil, err
	}
	if status := i.CurrentStatus(); status.KeepsOpen(in, i.Time()+status.Drift) {
		c.State = words.CaseOpen
	}
	p := &casePage{Case: c, Instrument: i.Name, Path: i.CaseURL(in),
		Title: r.CaseTitle(i, i.CachedStatement(r.Context(), c.Subject)),
		With:  r.Formatter().PartyNames(c.Parties), Ending: describeCaseEnding(r, c)}
	if len(c.Parties) == 1 {
		p.PartyPath = i.PartyURL(c.Parties[0])
	}
	p.Thread = newThread(r, i, &c.Conversation, p.Path, p.Title)
	p.Thread.TLP = c.TLP
	p.Thread.Several, p.Thread.ReviewPath = len(c.Parties) > 1, "/review/"+i.Name+"/"+in.Key()
	p.Thread.showActs(r, i, c.File)
	for _, it := range c.Awaited {
		p.Waits = append(p.Waits, r.Formatter().Trouble(&it))
	}
	p.Thread.addDrafts(r, i, c)
	p.Thread.foldEarlier()
	p.addActions(r, i)
	p.Received = newReceivedWarning(r, c, i.Party())
	p.WeOwe, p.TheyOwe = owedStatements(r, &c.CaseSummary)
	p.addMarks(r)
	p.Late = missedDeadlines(r, i, c)
	p.Sighting, p.Links = newTrafficSummary(r, i, c), linksToCases(r, i, c)
	p.Lists = newSourceLists(r, i, c.File)
	p.addPendingAlertDetails(r, i)
	p.Warnable = warnableParties(i, c)
	p.Notes = newNotesPanel(r, i, c)
	for n := range c.Questions {
		p.Counts = append(p.Counts, newQuestionCount(r, i, &c.Questions[n]))
	}
	if p.Standing, err = (threadOfCase{c, p.Thread}).newStanding(r, i); err != nil {
		return nil, err
	}
	p.addSituations(r, i)
	if p.Report, err = newReportForm(r, i, c); err != nil {
		return nil, err
	}
	if n := len(c.Entries); p.Report == nil && n > 0 {
		p.Composer = newComposeBox(r, i, p.Thread, listeners(i, c))
		setCase(p.Composer, c.Entries[n-1].ID, c.Status, c.TLP)
	}
	v := caseTemplate.Show(codebook.Sentence(r.Label("case")), p)
	v.About = topAlarmInThread(r, p.Thread)
	return v, nil
}

// Badges returns the status and the precedence of the case.
func (p *casePage) Badges() hotline.Urgency { return badgesOf(&p.CaseSummary) }

// StateBadge says how the case has ended.
func (p *casePage) StateBadge() stateBadge { return stateBadgeOf(&p.CaseSummary) }

// addSituations lets the head of the page speak for its situations. That of a flood stands for all
// its cases.
func (p *casePage) addSituations(r *web.Request, i *session.Session) {
	p.Label = p.TLP
	for _, s := range p.Standing.Situations {
		p.Label = hotline.StrictestTLP(p.Label, s.Label)
		if !s.IsFlood {
			continue
		}
		p.Title = s.Title
		for _, l := range s.Lines {
			p.States = append(p.States, web.Tab{Path: i.CaseURL(l.Row.ID), Label: r.Formatter().PartyName(l.State), Current: l.Row.ID == p.ID})
		}
	}
}

// Only returns the one attack that the head of the page describes, or nil.
func (p *casePage) Only() *situationRow {
	if all := p.Standing.Situations; len(all) == 1 && all[0].IsAttack() {
		return all[0]
	}
	return nil
}

// addMarks adds what the ledger notes beside the case, such as SUSPENDED.
func (p *casePage) addMarks(r *web.Request) {
	if p.Latest == nil || p.Latest.Case == nil {
		return
	}
	c := p.Latest.Case
	if c.Seat != 0 {
		p.Warnings = append(p.Warnings, r.Say("seat-has", "seat", r.Word(codebook.Seats, c.Seat.String())))
	}
	for _, mark := range []string{"UNDELIVERED", "REJECTED", "SUSPENDED"} {
		if slices.ContainsFunc(c.Lives, func(l desk.LifeView) bool { return slices.Contains(l.Marks, mark) }) {
			p.Warnings = append(p.Warnings, r.Word(codebook.Stages, mark))
		}
	}
}

// addPendingAlertDetails completes the page of a case whose warning has not left yet: it names the
// parties to warn.
func (p *casePage) addPendingAlertDetails(r *web.Request, i *session.Session) {
	p.Withdrawn, p.Unwarned = r.URL.Query().Has("withdrawn"), newUnwarnedParties(r, i, p.Case)
	if len(p.Parties) == 0 {
		p.With = r.Formatter().PartyNames(p.File.Notified(i.Party()))
	}
}

// addActions turns the actions of the case into buttons and links.
func (p *casePage) addActions(r *web.Request, i *session.Session) {
	next := slices.Clone(p.Next)
	for n := range next {
		next[n].Allowed = next[n].Allowed && !i.IsOnlyReleaser(next[n].Form, p.Status)
	}
	slices.SortStableFunc(next, func(x, y words.CaseAction) int {
		return cmp.Or(rankAction(&x)-rankAction(&y), cmp.Compare(dutyDeadline(&x), dutyDeadline(&y)))
	})
	// List acknowledging only once among the next steps, since each message has its own button.
	next = slices.CompactFunc(next, func(x, y words.CaseAction) bool {
		return x.Do == "acknowledge" && y.Do == x.Do && x.Allowed == y.Allowed
	})
	next = withOnePassing(next)
	for n, a := range next {
		// A report that is due later needs no attention while an earlier step waits.
		isAnswer := a.Form == hotline.KindReply || a.Form == hotline.KindAssistanceResponse
		if n < maxNextSteps && (n == 0 || a.Do != "duty" || isAnswer || a.Duty.Overdue || p.File.IsOver(a.About)) {
			p.NextSteps = append(p.NextSteps, p.nextStepForAction(r, i, a))
		}
	}
	labelFormButtons(r, p.File, p.NextSteps)
	for n := range p.NextSteps {
		p.NextSteps[n].Button.Quiet = n > 0
	}
	for _, a := range p.More {
		// A missed deadline has its own button.
		if i.IsOnlyReleaser(a.Form, p.Status) || a.Form == hotline.KindLateReason {
			continue
		}
		// The menu is folded away, and a mistake must be quick to take back even after the end.
		isInSight := p.State == words.CaseOpen || a.Form == hotline.KindRetract
		if isInSight && a.Form != hotline.KindProgress && slices.Contains(web.ShortForms, a.Form) {
			p.Reports = append(p.Reports, p.linkToForm(r, i, a))
		} else {
			p.Further = append(p.Further, p.linkToForm(r, i, a))
		}
	}
}

// linkToForm returns the link to the form of an action.
func (p *casePage) linkToForm(r *web.Request, i *session.Session, a words.CaseAction) web.Link {
	kind := a.Form.String()
	x := web.Link{ID: "do-" + kind, Path: "/write/" + p.Instrument + "/" + kind + "?about=" + a.About.String(),
		Label: r.TranslateFormText("does-" + kind)}
	if slices.Contains(web.ShortForms, a.Form) {
		page := p.Path
		for _, f := range p.Trail { // a short form knows only the statements of its own case
			if f.Find(a.About) != nil {
				page = i.CaseURL(f.ID)
			}
		}
		x.Path = page + "?write=" + kind + "&about=" + a.About.String()
	}
	if a.Do == string(casefile.Correct) {
		x.Path += "&change=correct"
	}
	switch a.Form {
	case hotline.KindSupplement, hotline.KindFinal:
		x.Label = codebook.Sentence(r.KindName(a.Form))
	case hotline.KindRetract:
		x.Label = r.Translate("do-retract")
	case hotline.KindEvidence:
		x.Label = r.Translate("do-evidence")
	case hotline.KindDetection:
		x.Label = r.TranslateFormText("adopt-inquiry")
	}
	return x
}

// isLastWord reports whether a statement is what a victim has last said about the traffic.
func (p *casePage) isLastWord(id hotline.ID) bool {
	return slices.ContainsFunc(p.Words, func(w casefile.Attack) bool { return w.Word != nil && w.Word.ID == id })
}

func (p *casePage) nextStepForAction(r *web.Request, i *session.Session, a words.CaseAction) nextStep {
	x, words := nextStep{CaseAction: a}, r.Formatter()
	switch a.Do {
	case "acknowledge":
		if o := i.CachedStatement(r.Context(), a.About); o != nil {
			x.Text, x.Words = words.Headline(&o.Header, nil, i.Party()), words.FirstWords(o.Body)
			if o.Header.Confirms != 0 && !p.isLastWord(a.About) { // it would contradict the sentence above it
				kind, from := r.Translate("headline-message"), words.PartyName(o.Header.From)
				x.Text = codebook.Sentence(r.Translate("from", "kind", kind, "party", from))
			}
		}
		x.Button.Link = web.Link{Path: "/acknowledge/" + i.Name + "/" + a.About.String(), Label: r.Translate("acknowledge")}
		if n := p.Thread.Waiting(); n > 1 {
			x.Button.Link = web.Link{Path: p.Thread.ReviewPath, Label: r.Translate("acknowledge-all", "count", strconv.Itoa(n))}
		} else if m := p.Thread.Unacknowledged(); m != nil && m.Parts != nil { // a correction
			x.Text, x.Words, x.Button.Path = m.Heading, "", p.Thread.ReviewPath
		}
		x.Who = r.Translate("step-role", "role",
			r.Word(codebook.Roles, string(hotline.Liaison))+words.DutySeatSuffix(a.Duty.Seat))
	case "release":
		d := &p.Drafts[slices.IndexFunc(p.Drafts, func(d history.Draft) bool { return d.Statement.ID == a.About })]
		x.Text = words.Headline(&d.Whole().Header, nil, i.Party())
		x.Button.Link = web.Link{Path: "/release/" + i.Name + "/" + a.About.String(), Label: r.Translate("release")}
		x.Who = r.Translate("draft-waits-late", "officer", i.Profile().OfficerName(i.Party(), d.Next()))
	default:
		x.Text = explainSuggestedForm(r, &a)
		x.Button.Path = p.linkToForm(r, i, a).Path // see labelFormButtons
		switch do := casefile.Action(a.Do); {
		case a.Form == hotline.KindFinal && p.File.IsOver(a.About):
			x.Text += " · " + words.PartyNames(p.File.Find(a.About).To)
			x.Button.Link = web.Link{Path: i.ProposalURL(a.Form, a.About), Label: codebook.Sentence(r.KindName(a.Form))}
		case do.Passes():
			if a.Form == hotline.KindReply {
				x.Other = web.Link{Path: x.Button.Path, Label: r.Translate("report-full")}
			}
			x.Button = passButton(r, i, a.Step)
		case a.Step != nil && a.Step.Corrects():
			x.Button = passButton(r, i, a.Step)
		case do == casefile.Confirm || do == casefile.ConfirmEnd: // the victim's buttons follow the steps
			x.Button = button{}
			a.Allowed = i.MaySignKind(hotline.KindText)
		case do == casefile.LookAgain || do == casefile.AwaitEnd:
			x.Button = writeButton(r, p.Path, a.Party)
		}
		x.Who = r.Translate("step-role", "role", r.Word(codebook.Roles, string(a.Form.Rules().Authors[0][0])))
	}
	if a.Allowed {
		x.Who = ""
	} else {
		x.Button = button{}
	}
	return x
}

// IsVote reports whether a question opened the case. The page then begins with it.
func (p *casePage) IsVote() bool {
	return slices.ContainsFunc(p.Questions, func(q words.Counted) bool { return q.ID == p.ID.ID })
}
