package read

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// button is the data of the template "button". It follows its Path, unless it has a Word. Then it
// posts that word there, for one party in the case of a statement.
type button struct {
	web.Link
	Word  string
	To    hotline.Party
	About hotline.ID
}

func wordButton(i *session.Session, label, word string, to hotline.Party, about *casefile.Statement) button {
	return button{web.Link{Path: "/traffic/" + i.Name, Label: label}, word, to, about.ID}
}

// maxRowButtons keeps a row short. The page of its case has all buttons.
const maxRowButtons = 2

// addButtons offers what takes our turn, then the form of a duty that the row stands for, and then
// the case. tasks holds all of this officer's agenda.
func (a *attackRow) addButtons(r *web.Request, i *session.Session, tasks []view.Task) {
	if n := slices.IndexFunc(tasks, a.isTurnDraftedIn); n >= 0 {
		a.StepTexts = append(a.StepTexts, r.Translate("wait-signature", "officer", tasks[n].Signer))
		tasks = nil
	} else if a.Ours && len(a.Victims) == 1 && a.Untold == nil {
		a.Buttons = turnButtons(r, i, &a.Attack)
	}
	for _, t := range tasks {
		if t.Class == 0 || t.Action == 0 || a.Calm || !t.IsToldBy([]view.Attack{a.Attack}) {
			continue
		}
		if held := newTask(r, i, t); held.Act != "" {
			a.Buttons = append(a.Buttons, button{Link: web.Link{Path: held.Act, Label: held.Label}})
			break
		}
	}
	open := web.Link{Path: a.Path, Label: r.Translate("open-case")}
	if a.Untold != nil {
		open.Path = i.CaseURL(a.Untold[0])
	}
	a.Buttons = append(a.Buttons, button{Link: open})
	a.Buttons = a.Buttons[:min(len(a.Buttons), maxRowButtons)]
}

// isTurnDraftedIn reports whether a task is a draft that takes our turn once it is released.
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

// turnButtons returns the buttons with which this officer can take our turn, the main one first.
func turnButtons(r *web.Request, i *session.Session, row *view.Attack) (list []button) {
	a := &row.First
	add := func(needs hotline.Kind, b button) {
		if i.MaySignKind(needs) {
			list = append(list, b)
		}
	}
	about := cmp.Or(a.Report, a.About, a.Began)
	switch {
	case a.Move == casefile.MoveTell:
		add(a.Step.Form, passButton(r, i, a.Step))
	case a.Move == casefile.MoveAsk:
		add(hotline.KindInquiry, button{Link: askOriginLink(r, i, a)})
		add(hotline.KindText, wordButton(i, r.Translate("step-ended"), "ended", a.Other, about))
	case a.Report != nil: // it says that the traffic comes from our networks
		add(hotline.KindText, wordButton(i, r.Translate("step-ended"), "ended", a.Other, about))
	case a.Victim == i.Party():
		add(hotline.KindText, wordButton(i, r.Translate("step-continues"), "continues", a.Other, about))
		add(hotline.KindText, wordButton(i, r.Translate("step-ended"), "ended", a.Other, about))
	default:
		if a.IsInsisted() {
			add(hotline.KindText, writeButton(r, i.CaseURL(row.ID), a.Victim))
		}
		if b := stoppedButton(r, i, a); b.Path != "" {
			list = append(list, b)
		}
	}
	return list
}

// stoppedButton returns the button "We stopped it", or zero if this officer cannot sign what it
// says. That is a reply while we owe one, and otherwise a phrase.
func stoppedButton(r *web.Request, i *session.Session, a *casefile.Attack) button {
	label := r.TranslateFormText("reply-done-stop")
	switch {
	case a.OwesReply() && i.MaySignKind(hotline.KindReply):
		return button{Link: web.Link{Path: i.ProposalURL(hotline.KindReply, a.Stop.ID) + "=stopped", Label: label}}
	case !a.OwesReply() && i.MaySignKind(hotline.KindText):
		return wordButton(i, label, "stopped", a.Victim, a.Began)
	}
	return button{}
}

// passButton returns the button of a step that carries something along a trail.
func passButton(r *web.Request, i *session.Session, s *casefile.Step) button {
	label := r.Translate("step-pass")
	switch {
	case s.Do == casefile.Onward:
		return button{Link: web.Link{Path: i.FormURL(s.Form, s.About.ID), Label: label}}
	case s.Form == hotline.KindReply:
		return button{Link: web.Link{Path: i.ProposalURL(s.Form, s.About.ID), Label: label}}
	case s.Do == casefile.AskPermission:
		label = r.Translate("step-permission")
	}
	return wordButton(i, label, "pass", s.Addressee(), s.About)
}

// writeButton leads to the message box on the page of a case.
func writeButton(r *web.Request, page string, to hotline.Party) button {
	return button{Link: web.Link{Path: page + "?write=text&to=" + string(to),
		Label: r.Translate("step-write-to", "party", r.Formatter().PartyName(to))}}
}

// askOriginLink leads to the request to stop what a third state has reported.
func askOriginLink(r *web.Request, i *session.Session, a *casefile.Attack) web.Link {
	link := web.Link{Path: i.FormURL(hotline.KindInquiry, a.Report.ID), Label: r.Translate("ask-stop")}
	if len(a.Origins) == 1 {
		link.Label = r.TranslateFormText("attack-request", "parties", r.Formatter().PartyNames(a.Origins))
	}
	return link
}

// finalReportLink leads to the short form of the final report on a warning.
func finalReportLink(r *web.Request, i *session.Session, in hotline.CaseID, warning hotline.ID) web.Link {
	return web.Link{Path: i.CaseURL(in) + "?write=final&about=" + warning.String(),
		Label: codebook.Sentence(r.KindName(hotline.KindFinal))}
}
