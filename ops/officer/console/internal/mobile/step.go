package mobile

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// whatToDo returns the sentence with which a screen begins. It returns "" if the screen begins with
// a notice or a list that says so itself.
func (w *rowWriter) whatToDo(x *screen, p *page) string {
	f := w.format
	switch {
	case p.Lost:
		return ""
	case p.List != nil:
		return p.List.whatToDo(f, w.board.isComplete())
	case x.isTrial:
		return f.Text("mobile.do-trial")
	case x.isNumbers:
		return f.Text("mobile.do-numbers")
	case x.again != nil && x.task == nil && x.again.tasks == nil:
		return f.Text("mobile.again-none")
	case x.again != nil && x.task == nil:
		return f.Text("mobile.do-again")
	case x.again != nil:
		return f.Text("mobile.do-reread")
	case x.task != nil:
		return w.whatToDoAbout(x)
	case x.attack != "":
		_, s := w.board.findAttack(x.attack)
		if s != nil && (s.Section == board.OursSection || p.Attack.Text == nil) {
			return f.Text("mobile.do-desk")
		}
		return f.Text("mobile.do-attack")
	case x.done.Status != hotline.Actual:
		return f.Word("fixed", x.done.Status.String())
	case p.Still != nil || p.UnblocksFirst:
		return ""
	case w.board.isComplete():
		return f.Text("mobile.do-nothing")
	}
	return f.Text("mobile.incomplete")
}

func (w *rowWriter) whatToDoAbout(x *screen) string {
	f, t := w.format, x.task
	call := w.state.DirectorCall(t)
	switch whom := w.state.WhoCanDo(t); {
	case x.has(acknowledge):
		return f.Text("mobile.do-acknowledge")
	case x.has(release):
		return f.Text("mobile.do-release")
	case x.has(telephoned):
		return f.Text("mobile.do-call", "party", f.PartyName(t.Peer))
	case call != nil && call.By != w.state.Self.Name:
		return f.Text("mobile.do-director", "officer", prose.OneLine(call.By))
	case whom != nil:
		return f.Text("mobile.do-reach", "officers", f.List(whom))
	case awaitsPeer(t):
		return f.Text("mobile.do-wait", "party", f.PartyName(t.Peer))
	}
	return f.Text("mobile.do-desk")
}

// has reports whether a screen has the button for an act.
func (x *screen) has(kind ActKind) bool {
	return slices.ContainsFunc(x.offers, func(o *offer) bool { return o.kind == kind })
}

// awaitsPeer reports whether the next step of a task is another state's.
func awaitsPeer(t *board.Task) bool {
	isTheirs := t.Item.Step == desk.StepWait || t.Item.TakenBy != "" || t.Class != 0 && history.WhoOwes(t.Class) != history.OwedByUs
	return isTheirs && t.Peer != "" && t.Action == 0 && t.Kind != board.CarryTask
}

// asksForCall reports whether a task is one about which an officer telephones its state, or has.
func asksForCall(t *board.Task) bool {
	return t.Action == board.Telephone || t.Item.Step == desk.StepTelephone || t.Item.Cause == desk.CauseRefused
}

// stillToDo is what our party must do about statements that it has acknowledged.
type stillToDo struct {
	Warnings []shownWarning
	Ends     []string // the questions about reports of an end
	Tasks    []taskRow
	More     int
}

// shownWarning is a real warning that stands, on which our responders must act.
type shownWarning struct {
	Title string
	Label hotline.TLP
}

// maxStill keeps the notice that the acknowledgement has worked on the first screen.
const maxStill = 3

// stillToDo returns what is left to do about the statements of a task, or nil.
func (w *rowWriter) stillToDo(ctx context.Context, t *board.Task, statements []statement) *stillToDo {
	still := new(stillToDo)
	for _, st := range statements {
		if st.withheld == nil && w.state.EndsToConfirm(ctx, st.Statement, st.body) != nil {
			still.Ends = append(still.Ends, board.AskAboutEnd(w.format, st.Header.From))
		}
		warns := casefile.IsAlert(st.Header.Kind) || st.id == t.Subject && t.Added != nil
		isRealWarning := st.withheld == nil && warns && st.Header.Status == hotline.Actual
		if isRealWarning && !w.state.Standing(st.InCase(), st.id).Retracted {
			title := w.format.CaseTitle(&st.Header, st.body, w.state.Party())
			still.Warnings = append(still.Warnings, shownWarning{title, st.label})
		}
	}
	for _, e := range w.board.entries {
		isAbout := func(st statement) bool {
			in := st.InCase()
			return e.Task.Subject == st.id || in != nil && e.Case != nil && *in == *e.Case
		}
		isOurs := e.Task != nil && e.Section != board.WaitingSection && !e.Follows && e.Task.Item.Cause != desk.CauseDirector
		switch {
		case !isOurs || !slices.ContainsFunc(statements, isAbout):
		case len(still.Tasks) == maxStill:
			still.More++
		default:
			still.Tasks = append(still.Tasks, w.task(ctx, e.Task))
		}
	}
	if still.Warnings == nil && still.Ends == nil && still.Tasks == nil {
		return nil
	}
	return still
}
