package read

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

// button is the data of the part "button". Without a Word, it is a link to Path. With a Word,
// such as "stopped", it is a form that posts this value to Path, together with a party and a
// statement of the case.
type button struct {
	web.Link
	Word  string
	To    hotline.Party
	About hotline.ID

	Quiet       bool   // it is not the main button of its page
	DescribedBy string // the id of the element that says what it is about, or ""
}

func wordButton(i *session.Session, label, word string, to hotline.Party, about *casefile.Statement) button {
	return button{Link: web.Link{Path: "/traffic/" + i.Name, Label: label}, Word: word, To: to, About: about.ID}
}

// turnButtons returns the buttons with which this officer can take our turn, the main one first.
func turnButtons(r *web.Request, i *session.Session, row *board.AttackRow) (list []button) {
	a := &row.First
	add := func(needs hotline.Kind, b button) {
		if i.MaySignKind(needs) {
			list = append(list, b)
		}
	}
	addWord := func(label, word string) {
		if i.MayTellOfTraffic(a.Other) {
			list = append(list, wordButton(i, label, word, a.Other, cmp.Or(a.Report, a.About, a.Began)))
		}
	}
	switch {
	case a.Move == casefile.MoveTell:
		add(a.Step.Form, passButton(r, i, a.Step))
	case a.Move == casefile.MoveAsk:
		add(hotline.KindInquiry, button{Link: askOriginLink(r, i, a)})
		addWord(r.Translate("step-ended"), "ended")
	case a.Report != nil: // it says that the traffic comes from our networks
		addWord(r.Translate("step-ended"), "ended")
	case a.Victim == i.Party():
		addWord(r.Translate("step-continues"), "continues")
		addWord(r.Translate("step-ended"), "ended")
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

// refusalButtons returns the ways to take a refusal to somebody more senior. It returns none unless
// we must decide what to do about one.
func refusalButtons(r *web.Request, i *session.Session, row *board.AttackRow) (list []button) {
	a := &row.First
	if a.Move != casefile.MoveDecide || a.Victim != i.Party() {
		return nil
	}
	if i.Profile().MayKeepNotes() && !summarizeNotes(r, i, row.ID, row.Status).Called {
		path := newNoteForm(i, row.ID, row.Status).Action + "?status=" + row.Status.String()
		list = append(list, button{Link: web.Link{Path: path, Label: r.Text("notes.call")}})
	}
	isOurCall := func(x *casefile.Statement) bool {
		return x.From == i.Party() && slices.Contains(x.To, a.Other) && x.Index > a.Reply.Index
	}
	if i.MaySignKind(hotline.KindConsult) && a.Reply != nil &&
		!slices.ContainsFunc(row.File.Standing(hotline.KindConsult), isOurCall) {
		path := i.FormURL(hotline.KindConsult, a.Reply.ID)
		list = append(list, button{Link: web.Link{Path: path, Label: r.Translate("ask-consultations")}})
	}
	return list
}

// absenceButtons returns the ways to reach a party that has lost the case: a new request, and the
// telephone.
func absenceButtons(r *web.Request, i *session.Session, a *casefile.Attack) (list []button) {
	if !a.GoesOn() || !a.Absence.HasLostLog() {
		return nil
	}
	if a.MustAskAnew(i.Party()) && i.MaySignKind(hotline.KindInquiry) {
		path := "/report/" + i.Name
		if len(a.Lists) > 0 {
			path = i.FormURL(hotline.KindInquiry, a.Lists[0].ID)
		}
		list = append(list, button{Link: web.Link{Path: path, Label: r.Translate("ask-again")}})
	}
	label := r.Translate("attack-telephone", "party", r.Formatter().PartyName(a.Absence.Party))
	return append(list, button{Link: web.Link{Path: i.PartyURL(a.Absence.Party), Label: label}})
}

// stoppedButton returns the button "We stopped it", or zero if this officer cannot sign what it
// says. That is a reply while we owe one, and otherwise a message with casefile.PhraseStopped.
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

// passButton returns the button for a step that passes news between a victim and the state to which
// we have forwarded its request.
func passButton(r *web.Request, i *session.Session, s *casefile.Step) button {
	label := r.Translate("step-pass")
	switch {
	case s.Do == casefile.Onward:
		return button{Link: web.Link{Path: i.FormURL(s.Form, s.About.ID), Label: label}}
	case s.Corrects():
		return button{Link: correctLink(r, i, s.In, s.About.ID)}
	case s.Form == hotline.KindRetract:
		return button{Link: web.Link{Path: i.FormURL(s.Form, s.About.ID), Label: r.Translate("do-retract")}}
	case s.Form == hotline.KindReply:
		return button{Link: web.Link{Path: i.ProposalURL(s.Form, s.About.ID), Label: label}}
	case s.Do == casefile.AskPermission:
		label = r.Translate("step-permission")
	}
	return wordButton(i, label, "pass", s.Addressee(), s.About)
}

// correctLink links to the short form that takes back values of a statement.
func correctLink(r *web.Request, i *session.Session, in hotline.CaseID, about hotline.ID) web.Link {
	return web.Link{Path: i.CaseURL(in) + "?write=supplement&about=" + about.String() + "&change=correct",
		Label: r.Translate("seen-correct")}
}

// writeButton leads to the message box on the page of a case.
func writeButton(r *web.Request, page string, to hotline.Party) button {
	return button{Link: web.Link{Path: page + "?write=text&to=" + string(to),
		Label: r.Translate("step-write-to", "party", r.Formatter().PartyName(to))}}
}

// askOriginLink links to the form for a request to stop an attack that a third state has reported.
func askOriginLink(r *web.Request, i *session.Session, a *casefile.Attack) web.Link {
	link := web.Link{Path: i.FormURL(hotline.KindInquiry, a.Report.ID), Label: r.Translate("ask-stop")}
	if len(a.Origins) == 1 {
		link.Label = r.TranslateFormText("attack-request", "parties", r.Formatter().PartyNames(a.Origins))
	}
	return link
}
