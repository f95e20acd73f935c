package mobile

import (
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/words"
)

// maxShown limits the statements on one screen.
const maxShown = 10

// The screens that are about no task and no attack.
const (
	listScreen    = "list"
	trialScreen   = "trial"
	numbersScreen = "numbers"
	againScreen   = "again"
)

// screen is what a visit shows. It never changes: another screen replaces it. The zero value is the
// list of all that waits.
type screen struct {
	notice  sentence // what has just happened, or nil
	isBad   bool     // the notice is bad news
	failure error    // why it has not happened, or nil

	// At most one of these says what the screen is about.
	task      *board.Task
	attack    string // its key; the screen shows it as it stands now
	isTrial   bool
	isNumbers bool
	done      *board.Task // that the officer has just acknowledged

	// again is set on the list of what can be read again, and with a task from that list.
	again *acknowledged

	alike      []board.Task // that the button for task ends too
	statements []statement
	missing    int // statements that belong on the screen, and are not
	addresses  *caseAddresses
	draft      *DraftReview
	flood      *flood.Release // set if draft stands for all drafts of a flood
	background                // of the draft or the correction
	needsDesk  sentence       // why the task cannot be done here, or nil
	offers     []*offer
	call       []hotline.Party // whose numbers are shown
}

func (x *screen) isList() bool {
	return x.task == nil && x.attack == "" && !x.isTrial && !x.isNumbers && x.done == nil && x.again == nil
}

// sentence is a text that waits for its reader's language.
type sentence func(*words.Formatter) string

func say(k codebook.Key) sentence { return func(f *words.Formatter) string { return f.Text(k) } }

// explain returns the cause of a failure, without its hint.
func explain(err error) sentence {
	return func(f *words.Formatter) string {
		text, _, _ := fault.Explain(err).InWithClock(f.Book, f.UTC)
		return text
	}
}

// keyOf names a task in the calls of the page.
func keyOf(t *board.Task) string {
	return fmt.Sprintf("%s-%s-%d-%d-%s", t.Subject, t.Peer, t.Class, t.Seat, t.Item.Cause)
}

func keyOfAttack(a *board.AttackRow) string {
	return fmt.Sprintf("attack-%s-%s-%s", a.ID.ID, a.First.Victim, a.First.Other)
}

// isAcknowledgement reports whether this officer can acknowledge what a task is about.
func isAcknowledgement(t *board.Task) bool {
	return t.Class == hotline.DutyAcknowledge && t.Action != 0
}

// isForReading reports whether the screen of a task has more than its card: the button that ends
// it, or the attack to which the director is called.
func isForReading(t *board.Task) bool {
	return isAcknowledgement(t) || t.Action == board.Telephone || t.Action == board.Release || t.Item.Cause == desk.CauseDirector
}

// firstScreen saves the officer a tap: it is that of an alarm which a telephone can answer, if none
// is more urgent.
func (s *Site) firstScreen(ctx context.Context, c *call) *screen {
	for _, t := range c.board.Rings {
		if isForReading(&t) && board.CompareUrgency(&t, &c.board.Rings[0]) <= 0 {
			return s.newTaskScreen(ctx, c, &t)
		}
	}
	return new(screen)
}

// view moves a visit to another screen, or leaves a screen whose subject has ended.
func (s *Site) view(ctx context.Context, c *call, v *visit, _ *List) error {
	switch c.Screen {
	case "":
		if !v.screen.stillWaits(c) {
			v.screen = newEndedScreen(ctx, &c.state, v.screen.task)
		}
	case listScreen:
		v.screen = new(screen)
	case trialScreen:
		v.screen = newTrialScreen(&c.state)
	case numbersScreen:
		v.screen = &screen{isNumbers: true}
	case againScreen:
		v.screen = newAgainScreen(ctx, &c.state)
	default:
		v.screen = s.findScreen(ctx, c, v.screen)
	}
	return nil
}

// findScreen returns the screen of the card that the officer has chosen on another screen.
func (s *Site) findScreen(ctx context.Context, c *call, from *screen) *screen {
	if t := c.board.findTask(c.Screen); t != nil {
		return s.newTaskScreen(ctx, c, t)
	}
	if a, _ := c.board.findAttack(c.Screen); a != nil {
		return s.newAttackScreen(ctx, &c.state, a)
	}
	if t := from.again.find(c.Screen); t != nil {
		x := s.newStatementScreen(ctx, &c.state, t)
		x.again = from.again
		return x
	}
	return &screen{notice: say("mobile.ended")}
}

// stillWaits reports whether what a screen is about still needs an officer. In a flood the row of
// a task may have another key by now, and the status may leave the duty out.
func (x *screen) stillWaits(c *call) bool {
	switch {
	case c.state.Status == nil:
		return true
	case x.attack != "":
		a, _ := c.board.findAttack(x.attack)
		return a != nil
	case x.task == nil || x.again != nil || c.board.findTask(keyOf(x.task)) != nil:
		return true
	}
	return isAcknowledgement(x.task) && slices.ContainsFunc(x.statements, func(st statement) bool {
		return c.state.Status.MoreDuties > 0 ||
			slices.ContainsFunc(c.state.ourAcknowledgements(), func(d desk.DutyView) bool { return d.Subject == st.id })
	})
}

// ourAcknowledgements returns the open duties to acknowledge that this officer can do.
func (s *State) ourAcknowledgements() []desk.DutyView {
	p := s.Profile()
	return slices.DeleteFunc(p.WaitingIn(s.Status), func(d desk.DutyView) bool { return !p.MayAcknowledge(d.Seat) })
}

// newEndedScreen returns the list, and names the colleague who has acknowledged. t may be nil.
func newEndedScreen(ctx context.Context, state *State, t *board.Task) *screen {
	if t != nil && t.Class == hotline.DutyAcknowledge {
		unnamed := hotline.Refuse(hotline.CodeNotOwed, "acknowledged already")
		if named := state.Reader().NameWhoHasIt(ctx, t.Subject, t.Case, unnamed); named != unnamed {
			return &screen{notice: explain(named)}
		}
	}
	return &screen{notice: say("mobile.ended")}
}

// attackKinds lists the statements that say what was seen of an attack.
var attackKinds = []hotline.Kind{hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindSupplement, hotline.KindFinal,
	hotline.KindThirdPartyReport, hotline.KindInquiry, hotline.KindInformation}

// newAttackScreen has the numbers of the states in an attack, the call for the director, and the
// statements that give its addresses, the newest first.
func (s *Site) newAttackScreen(ctx context.Context, state *State, a *board.AttackRow) *screen {
	x := &screen{attack: keyOfAttack(a), call: otherParties(a, state.Party())}
	other := otherParty(a, state.Party())
	x.offerDirector(state, offer{peer: other, subject: a.First.Last.ID, in: &a.ID, status: a.Status})
	if !state.hasGroup() {
		return x
	}
	var ids []hotline.ID
	for _, st := range slices.Backward(a.File.Standing(attackKinds...)) {
		hasFacts := st.Kind != hotline.KindInformation || casefile.Listed(st.Body) != nil
		if hasFacts && (st.From == other || slices.Contains(st.To, other)) {
			ids = append(ids, st.ID)
		}
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	x.statements, x.missing = s.readSome(ctx, state, ids)
	if len(a.File.Retractions()) > 0 {
		x.addresses = s.readAddresses(ctx, state, &a.ID)
	}
	return x
}

// otherParties returns the states that take part in an attack, without ours.
func otherParties(a *board.AttackRow, self hotline.Party) []hotline.Party {
	all := slices.Concat([]hotline.Party{a.First.Other}, a.Victims, a.Movers, a.Reporters)
	return slices.DeleteFunc(all, func(p hotline.Party) bool { return p == self })
}

// offerDirector adds the button that calls the duty director to the case of o, if there is one.
func (x *screen) offerDirector(state *State, o offer) {
	if o.in != nil && state.Profile().MayKeepNotes() {
		x.offers = append(x.offers,
			newOffer(state, offer{kind: callDirector, peer: o.peer, subject: o.subject, in: o.in, status: o.status}))
	}
}

func (s *Site) newTaskScreen(ctx context.Context, c *call, t *board.Task) *screen {
	state := &c.state
	if !state.hasGroup() {
		return new(screen) // It says so, and has the numbers.
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	switch {
	case isAcknowledgement(t):
		return s.newStatementScreen(ctx, state, t)
	case t.Action == board.Release:
		return s.newDraftScreen(ctx, c, t)
	case asksForCall(t):
		return s.newCallScreen(ctx, c, t)
	case t.Item.Cause == desk.CauseDirector:
		return newDirectorScreen(c, t)
	}
	x := &screen{task: t, call: []hotline.Party{t.Peer}}
	isForColleague := state.WhoCanDo(t) != nil
	if isForColleague {
		x.call = []hotline.Party{state.Party()}
	}
	if !isForColleague && !awaitsPeer(t) || t.Stalled {
		x.needsDesk = say("mobile.cannot-write")
	}
	if t.Count <= 1 {
		x.offerDirector(state, offer{peer: t.Peer, subject: t.Subject, in: t.Case, status: t.Status})
	}
	return x
}

// newDirectorScreen has the attack to which the director is called, with the numbers of its states.
func newDirectorScreen(c *call, t *board.Task) *screen {
	x := &screen{task: t, needsDesk: say("mobile.director-at-desk")}
	if s := c.board.attackIn(t.Case); s != nil {
		x.call = otherParties(s.Rows[0], c.state.Party())
	}
	return x
}

// newCallScreen has all about which a state must be telephoned, because one "I have telephoned"
// ends the reminders for all of it.
func (s *Site) newCallScreen(ctx context.Context, c *call, t *board.Task) *screen {
	x := &screen{task: t, call: []hotline.Party{t.Peer}}
	for _, other := range c.board.tasks() {
		if asksForCall(&other) && other.Item.TakenBy == "" && other.Peer == t.Peer && keyOf(&other) != keyOf(t) {
			x.alike = append(x.alike, other)
		}
	}
	var ids []hotline.ID
	for _, row := range append([]board.Task{*t}, x.alike...) {
		ids = appendNew(ids, row.Subject)
		for _, d := range c.state.Status.Duties {
			if row.Count > 1 && d.Overdue && d.Class == row.Class && d.Peer == row.Peer && d.Status == row.Status &&
				d.Precedence == row.Precedence {
				ids = appendNew(ids, d.Subject)
			}
		}
	}
	x.statements, x.missing = s.readSome(ctx, &c.state, ids)
	if t.Item.TakenBy == "" && c.state.Profile().MayTake() {
		x.offers = []*offer{newOffer(&c.state, offer{kind: telephoned, peer: t.Peer, seen: c.state.Status.Clock})}
	}
	return x
}

func appendNew(ids []hotline.ID, id hotline.ID) []hotline.ID {
	if id.IsZero() || slices.Contains(ids, id) {
		return ids
	}
	return append(ids, id)
}

// newStatementScreen has the statements of a task to acknowledge, and the button if they wait for
// this officer.
func (s *Site) newStatementScreen(ctx context.Context, state *State, t *board.Task) *screen {
	x := &screen{task: t}
	// One part of a correction would mislead without the others.
	isWithheld := t.Correction != nil && !s.mayShow(t.TLP())
	if t.Correction != nil && !isWithheld {
		x.background = s.backgroundOf(ctx, state, &hotline.Header{Kind: hotline.KindSupplement, Case: t.Case})
	}
	var shown []statement
	for _, id := range state.subjectsOf(t) {
		st, v, err := s.read(ctx, state, id)
		if err == nil && isAcknowledgement(t) {
			st.ack, err = state.Composer().Acknowledge(v, st.Statement, new(hotline.Note))
		}
		switch {
		case isNotOwed(err): // A colleague was faster.
			continue
		case err != nil:
			return &screen{failure: err, call: []hotline.Party{t.Peer}}
		case isWithheld:
			st.withheld = say("mobile.above-label")
		}
		if st.withheld == nil {
			if t.Correction == nil { // Its card says what it takes back.
				st.background = s.backgroundOf(ctx, state, &st.Header)
			}
			shown = append(shown, st)
		} else {
			x.call = []hotline.Party{t.Peer}
		}
		x.statements = append(x.statements, st)
	}
	switch {
	case x.statements == nil:
		return newEndedScreen(ctx, state, t)
	case isWithheld:
		x.statements = x.statements[:1]
	case shown == nil:
	case !isAcknowledgement(t):
		x.call = []hotline.Party{t.Peer}
		x.addresses = s.readAddresses(ctx, state, caseOfAll(shown))
	default:
		x.offers = []*offer{newOffer(state, offer{kind: acknowledge, peer: t.Peer, statements: shown})}
		if state.takesBack(shown) {
			x.addresses = s.readAddresses(ctx, state, caseOfAll(shown))
		}
	}
	return x
}

// takesBack reports whether some statements have a retraction among them, or one that is retracted.
func (s *State) takesBack(list []statement) bool {
	return slices.ContainsFunc(list, func(st statement) bool {
		return st.Header.Kind == hotline.KindRetract || s.Standing(st.InCase(), st.id).Retracted
	})
}

// caseOfAll returns the case of some statements, or nil unless they are all in the same one.
func caseOfAll(list []statement) *hotline.CaseID {
	in := list[0].InCase()
	for _, st := range list {
		if other := st.InCase(); in == nil || other == nil || *other != *in {
			return nil
		}
	}
	return in
}

func isNotOwed(err error) bool {
	return err != nil && fault.Explain(err).Code == string(hotline.CodeNotOwed)
}

// subjectsOf returns the statements that an alarm stands for: one, the parts of a correction, or
// the first few of a folded row.
func (s *State) subjectsOf(t *board.Task) (ids []hotline.ID) {
	for _, part := range t.Parts {
		ids = appendNew(ids, part.Subject)
	}
	ids = appendNew(ids, t.Subject)
	if t.Count > 1 && t.Parts == nil {
		for _, d := range s.ourAcknowledgements() {
			if d.Peer == t.Peer && d.Status == t.Status && d.Precedence == t.Precedence {
				ids = appendNew(ids, d.Subject)
			}
		}
	}
	return ids[:min(len(ids), maxShown)]
}
