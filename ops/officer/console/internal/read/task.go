package read

import (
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
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// task is a board.Task with the texts and links that Now shows for it.
type task struct {
	board.Task
	Instrument string
	TLP        hotline.TLP // of all that the task quotes; 0 if its statement was not read
	Headline   string
	Folded     string               // says for how many similar duties the task stands; "" for a single one
	Corrects   []string             // see DescribeCorrection; of a follow-up, what is new
	Outcomes   []bulletPoint        // what a reply or a confirmation that waits for a signature says in codes
	Lines      []words.BusinessLine // what a row of open business says beyond Words
	Words      string               // the first words of the subject
	Retraction string               // its words, if the task is to fill the gap that it has left
	Link       string               // path of the subject's case, or of the subject
	Act, Label string               // path and text of the button; "" if it is someone else's turn
	Report     string               // what the officer has to report; "" for other tasks
	Who        string               // says who must write the report or the answer instead, or is ""

	Trouble, Remedy string // what has gone wrong with the subject, and what to do; or ""
	Party           string // the peer's name, if it has to be telephoned
	Numbers         []string
	Take            string // where to report the call; "" if that is done, or not this officer's to do
}

// newTask adds a headline, a link and a button to a task.
func newTask(r *web.Request, i *session.Session, of board.Task) task {
	p, subject := r.Formatter(), i.Name+"/"+of.Subject.String()
	t := task{Task: of, Instrument: i.Name, TLP: of.TLP(), Words: p.FirstWords(of.Body), Link: "/statement/" + subject}
	switch {
	case of.Business != nil:
		t.Headline, t.Lines = of.Business.Name(p), of.Business.Lines(p)
	case of.Header != nil:
		t.Headline = p.Headline(of.Header, of.Body, i.Party())
		if of.Overtaken {
			t.Headline += " · " + board.SayOvertaken(p, &of)
		}
		if of.ShowsRetraction() && of.Correction == nil {
			s := i.Standing(of.Case, of.Subject)
			t.Retracted, t.Corrected, t.Wrong = s.Retracted, s.Corrected, s.Wrong
		}
		addOutcomes(r, &t)
	case of.Class == hotline.DutyAcknowledge:
		t.Headline = r.Translate("from-unread", "party", p.PartyName(of.Peer))
	default:
		t.Headline, t.Link = codebook.Sentence(session.DutyName(p, of.Class)), "/system"
	}
	if of.Count > 1 {
		count, late := strconv.FormatUint(of.Count, 10), strconv.FormatUint(of.Late, 10)
		t.Folded = codebook.Sentence(r.Say("folded", "count", count, "late", late))
	}
	if of.Together != nil {
		t.Folded = board.TaskName(p, &of)
	}
	addTrouble(r, i, &t)
	if of.Case != nil && of.Kind != board.DraftTask && of.Item.Cause != desk.CauseRefused {
		t.Link = i.CaseURL(*of.Case)
	} else if of.Kind != board.DraftTask && of.Peer != "" && of.Header != nil && of.Header.Kind == hotline.KindText &&
		of.Item.Cause != desk.CauseRefused {
		t.Link = i.PartyURL(of.Peer)
	}
	switch of.Class {
	case hotline.DutySupplement:
		t.Report = r.Translate("owe-supplement")
	case hotline.DutyProgress:
		t.Report = r.Translate("owe-progress")
	case hotline.DutyFinal:
		t.Report = r.Translate("owe-final")
	case hotline.DutyReply:
		// After an interim reply, the task would show that reply's headline and look finished.
		if of.Header != nil && of.Header.Kind == hotline.KindReply {
			t.Report = r.Translate("owe-reply", "party", p.PartyName(of.Peer))
		}
	}
	if of.Action == board.Release && !of.Outdated && !t.IsHandover() {
		t.Report = r.Translate("waits-for-you")
	}
	if of.Kind == board.StopTask {
		t.Report = board.TaskName(p, &of)
	}
	if of.Stalled || of.BlockedBy != "" {
		t.Remedy = board.TaskName(p, &of) + "."
	}
	if of.Business != nil {
		if whom := i.WhoCanDo(&of); whom != nil { // Nobody is paged for it, so somebody must tell them.
			t.Who = r.Translate("step-role", "role", r.List(whom))
		}
	}
	addCarrying(r, &t)
	addButton(r, i, &t)
	addChanges(r, i, &t)
	addRetraction(r, i, &t)
	t.Corrects = append(prose.KeyNamed(r.Book, t.Header, t.KeyNamers), t.Corrects...)
	return t
}

// addButton says what this officer can do about a task, or else who can.
func addButton(r *web.Request, i *session.Session, t *task) {
	p, of, subject := r.Formatter(), t.Task, i.Name+"/"+t.Subject.String()
	if of.Stalled {
		t.Act, t.Label = "/statement/"+subject, r.Translate("withdraw")
	}
	switch of.Action {
	case board.Acknowledge:
		t.Act, t.Label = "/acknowledge/"+subject, r.Translate("acknowledge")
	case board.AcknowledgeAll:
		t.Act, t.Label = "/review/"+i.Name+"/"+string(of.Peer), r.Translate("review")
	case board.Release:
		t.Act, t.Label = "/release/"+subject, r.Translate("release")
		if t.IsHandover() {
			t.Label = r.Translate("shift-take")
		} else if t.Outdated {
			t.Label, t.Remedy = r.Translate("withdraw"), board.TaskName(p, &of)+"."
		}
	case board.SendAgain:
		t.Act, t.Label = "/lost/"+subject, r.Text("attention.resend")
		t.Link = t.Act // no node can show it
	case board.FillForm:
		if i.IsOnlyReleaser(of.Form, of.Status) {
			t.Who = r.Translate("step-role", "role", r.Word(codebook.Roles, string(hotline.Operator)))
			break
		}
		if of.Class == 0 && of.Item.Step == desk.StepWrite && of.Form != hotline.KindAlert { // its case has the buttons
			if t.Label = r.Translate("open-case"); of.Item.AllCases {
				t.Link, t.Label = "/cases?show=open&party="+string(of.Peer), r.Translate("show-all")
			}
			t.Act = t.Link
			break
		}
		if slices.Contains(casefile.ReportDuties, of.Class) && new(i.Cases.File(*of.Case)).Read().IsOver(of.Subject) {
			t.Act, t.Label = i.ProposalURL(hotline.KindFinal, of.Subject), codebook.Sentence(r.KindName(hotline.KindFinal))
			t.Report = r.Translate("owe-final")
			break
		}
		t.Act = i.FormURL(of.Form, of.FormSubject())
		if t.Label = r.Translate("take-position"); of.Form == hotline.KindAlert {
			t.Label = r.Translate("write-warning")
		} else if of.Class != 0 {
			t.Label = codebook.Sentence(session.DutyName(p, of.Class))
		} else if of.Form == hotline.KindFinding {
			t.Label = r.Text("write.does-finding")
		}
	}
}

// addChanges says what is new in a follow-up, and what a correction has taken back.
func addChanges(r *web.Request, i *session.Session, t *task) {
	t.Corrects = prose.Added(r.Book, t.Added)
	switch c := t.Correction; {
	case c != nil:
		t.Headline, t.Corrects = r.DescribeCorrection(i, c)
		t.Retracted = !c.Stands()
		if t.Act != "" {
			t.Act, t.Label = "/review/"+i.Name+"/"+t.Case.Key(), r.Translate("acknowledge")
		}
	case t.Corrected && t.Class == hotline.DutyAcknowledge:
		t.Corrects = prose.Corrected(r.Book, t.Wrong)
	case !t.Corrected && t.Wrong != nil:
		t.Corrects = prose.TakenBack(r.Book, t.Wrong)
	case t.Kind == board.DraftTask && t.Parts != nil:
		t.Headline = prose.OurCorrection(r.Book, r.Formatter().PartyNames(t.Header.To))
	}
}

// addRetraction quotes the retraction of another state's answer or report. Its attack may have
// ended, and then no table has these words.
func addRetraction(r *web.Request, i *session.Session, t *task) {
	if casefile.Action(t.Item.Cause) != casefile.Replace || t.Case == nil || t.Count > 1 {
		return
	}
	for _, gap := range new(i.Cases.File(*t.Case)).Read().Gaps() {
		if gap.Subject.ID != t.Subject || gap.Retraction.From != t.Peer {
			continue
		}
		if o := i.CachedStatement(r.Context(), gap.Retraction.ID); o != nil {
			t.Retraction = r.Formatter().FirstWords(o.Body)
			t.TLP = hotline.StrictestTLP(t.TLP, o.Label())
		}
	}
}

// addOutcomes says the result of a reply or a confirmation that the officer has to sign for, in
// place of a text that only repeats it.
func addOutcomes(r *web.Request, t *task) {
	h := t.Header
	if h.Disposition == 0 && h.Confirms == 0 || t.Class != hotline.DutyAcknowledge && t.Kind != board.DraftTask {
		return
	}
	t.Outcomes = headerBulletPoints(r, h)
	if text := history.TextOf(t.Body); text == "" || prose.RepeatsCodes(h, text, history.LanguageOf(t.Body)) {
		t.Words = ""
	}
}

// addTrouble says what has gone wrong with a task's statement, and whom to telephone about it.
func addTrouble(r *web.Request, i *session.Session, t *task) {
	p := r.Formatter()
	if t.Trouble, t.Remedy = p.Trouble(&t.Item), p.Advice(&t.Item); t.Trouble == "" {
		return
	}
	if t.Header == nil {
		t.Headline, t.Link = "", "/statement/"+i.Name+"/"+t.Subject.String()
	}
	if t.Item.Cause == "lists-lost" {
		t.Link = "/states"
	} else if t.Item.Cause == desk.CauseDraftDropped || t.Subject.IsZero() {
		t.Link = "/write" // the draft is gone, or the whole log
	}
	if t.Item.TakenBy != "" || t.Item.Step != desk.StepTelephone && t.Item.Cause != desk.CauseRefused {
		return
	}
	if t.Party, t.Numbers = p.PartyName(t.Peer), i.CurrentStatus().Numbers[t.Peer]; i.Profile().MayTake() {
		t.Take = i.TakeURL(t.Peer)
	}
}

// SignsAtOnce reports whether the card of a task shows all of the statement to acknowledge, so that
// the signature needs no review.
func (t task) SignsAtOnce() bool {
	return t.Action == board.Acknowledge && t.Count == 1 && t.Correction == nil && t.Header != nil &&
		web.SaysOnlyEnded(t.Header, t.Body)
}

// IsLost reports whether the task is about a statement that the nodes have lost.
func (t task) IsLost() bool { return t.Kind == board.LostTask }

// IsHandover reports whether the task is about a handover of the desk.
func (t task) IsHandover() bool { return t.Header != nil && t.Header.Kind == hotline.KindHandover }

// Badges returns the status and the precedence of the task.
func (t task) Badges() hotline.Urgency {
	return hotline.Urgency{Status: t.Status, Precedence: t.Precedence}
}

// ShowsPrecedence reports whether the precedence of a task says how soon someone has to act. It
// does not for a report that is due in a month.
func (t task) ShowsPrecedence() bool { return board.PrecedenceOf(&t.Task) != 0 }

// addCarrying words the task of carrying a file to a party, and leaves any other task as it is.
func addCarrying(r *web.Request, t *task) {
	switch p := r.Formatter(); {
	case t.File != "":
		t.Report, t.Remedy = board.TaskName(p, &t.Task), r.Translate("carry-remove")
	case t.Kind == board.CarryTask && t.Command != "":
		t.Report = board.TaskName(p, &t.Task)
		t.Remedy += " " + r.Translate("carry-command", "party", p.PartyName(t.Peer), "command", t.Command)
	}
}
