package session

import (
	"context"
	"time"

	"example.org/hotline/hotline/desk"
)

// formAnswersWait limits how long a form waits for answers that only its autosave needs.
const formAnswersWait = 2 * time.Second

// KeepAnswersForAutosave lets the next autosave plan from the answers behind the form that act
// shows. Every other request asks the group again.
func (i *Session) KeepAnswersForAutosave(ctx context.Context, act *desk.Act) {
	if i.CurrentStatus().Lost == nil {
		// An empty form has read nothing yet.
		ctx, cancel := context.WithTimeout(ctx, formAnswersWait)
		defer cancel()
		act.Wait(ctx)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.formAct = act
}

// ContinueFormAct lets act go on with the answers behind the form, unless an event or a lost
// connection has ended them.
func (i *Session) ContinueFormAct(act *desk.Act) {
	i.mu.Lock()
	earlier, lost := i.formAct, i.cached.Lost
	i.mu.Unlock()
	if lost == nil {
		act.Continue(earlier)
	}
}
