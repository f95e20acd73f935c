package mobile

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// maxShown limits the statements of a folded row that one screen shows. The others follow.
const maxShown = 10

// The screens that are about no alarm.
const (
	listScreen  = "list"
	trialScreen = "trial"
)

// screen is what a visit shows. It never changes: another screen replaces it. The zero value is the
// list of all that waits.
type screen struct {
	notice  sentence // what has just happened, or nil
	failure error    // why it has not, or nil

	alarm      *view.Task // nil on the list and in a trial
	statements []statement
	isTrial    bool
	offers     []*offer
	call       hotline.Party // whose numbers are shown, or ""
	share      hotline.TLP   // of the warning that was just acknowledged, or 0
}

// sentence is a text that waits for its reader's language.
type sentence func(*view.Formatter) string

func say(k codebook.Key) sentence { return func(f *view.Formatter) string { return f.Text(k) } }

// statement is one that waits for an acknowledgement.
type statement struct {
	id       hotline.ID
	withheld sentence // why only a desk shows it. If set, so is nothing below.
	*hotline.Statement
	body  hotline.Body
	label hotline.TLP
	ack   *officer.Message
}

// keyOf names an alarm in the calls of the page.
func keyOf(t *view.Task) string {
	return fmt.Sprintf("%s-%s-%d-%d-%s", t.Subject, t.Peer, t.Class, t.Seat, t.Item.Cause)
}

// opens reports whether a telephone can do something about an alarm.
func opens(t *view.Task) bool {
	return t.Action == view.Telephone || t.Class == hotline.DutyAcknowledge && t.Action != 0
}

// findAlarm returns the alarm with a key, or nil.
func (s *State) findAlarm(key string) *view.Task {
	if s.Agenda == nil {
		return nil
	}
	for n := range s.Agenda.Alarms {
		if t := &s.Agenda.Alarms[n]; keyOf(t) == key && opens(t) {
			return t
		}
	}
	return nil
}

// firstScreen saves the officer a tap: it is that of the most urgent alarm, if a telephone can
// answer it.
func (s *Site) firstScreen(ctx context.Context, state *State) *screen {
	if !state.hasGroup() || len(state.Agenda.Alarms) == 0 || !opens(&state.Agenda.Alarms[0]) {
		return new(screen)
	}
	return s.newAlarmScreen(ctx, state, &state.Agenda.Alarms[0])
}

// view moves a visit to another screen, or leaves a screen whose alarm has ended.
func (s *Site) view(ctx context.Context, c *call, v *visit, _ *List) error {
	switch c.Screen {
	case "":
		if t := v.screen.alarm; t != nil && !v.screen.stillWaits(&c.state) {
			v.screen = newEndedScreen(ctx, &c.state, t)
		}
	case listScreen:
		v.screen = new(screen)
	case trialScreen:
		v.screen = newTrialScreen(&c.state)
	default:
		v.screen = &screen{notice: say("mobile.ended")}
		if t := c.state.findAlarm(c.Screen); t != nil {
			v.screen = s.newAlarmScreen(ctx, &c.state, t)
		}
	}
	return nil
}

// stillWaits reports whether anything on the screen of an alarm still needs an officer. In a flood
// the row may have another key by now, and the status may leave the duty out.
func (x *screen) stillWaits(state *State) bool {
	if state.Status == nil || state.findAlarm(keyOf(x.alarm)) != nil {
		return true
	}
	return slices.ContainsFunc(x.statements, func(st statement) bool {
		return state.Status.MoreDuties > 0 ||
			slices.ContainsFunc(state.ourAcknowledgements(), func(d desk.DutyView) bool { return d.Subject == st.id })
	})
}

// ourAcknowledgements returns the open duties to acknowledge that this officer can do.
func (s *State) ourAcknowledgements() []desk.DutyView {
	p := s.Profile()
	return slices.DeleteFunc(p.WaitingIn(s.Status), func(d desk.DutyView) bool { return !p.MayAcknowledge(d.Seat) })
}

// newEndedScreen returns the list, and names the colleague who has acknowledged.
func newEndedScreen(ctx context.Context, state *State, t *view.Task) *screen {
	if t.Class == hotline.DutyAcknowledge {
		unnamed := hotline.Refuse(hotline.CodeNotOwed, "acknowledged already")
		if named := state.Reader().NameWhoHasIt(ctx, t.Subject, t.Case, unnamed); named != unnamed {
			return &screen{notice: explain(named)}
		}
	}
	return &screen{notice: say("mobile.ended")}
}

// explain returns the cause of a failure, without its hint.
func explain(err error) sentence {
	return func(f *view.Formatter) string {
		text, _, _ := officer.Explain(err).In(f.Book)
		return text
	}
}

func newTrialScreen(state *State) *screen {
	return &screen{isTrial: true, offers: []*offer{newOffer(state, offer{kind: trial})}}
}

func (s *Site) newAlarmScreen(ctx context.Context, state *State, t *view.Task) *screen {
	if !state.hasGroup() {
		return new(screen) // It says so, and has the numbers.
	}
	x := &screen{alarm: t}
	if t.Action == view.Telephone {
		x.call = t.Peer
		x.offers = []*offer{newOffer(state, offer{kind: telephoned, peer: t.Peer, seen: state.Status.Clock})}
		return x
	}
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	var shown []statement
	for _, id := range state.subjectsOf(t) {
		st, err := s.read(ctx, state, id)
		switch {
		case isNotOwed(err): // A colleague was faster.
			continue
		case err != nil:
			return &screen{failure: err, call: t.Peer}
		case st.withheld == nil:
			shown = append(shown, st)
		default:
			x.call = t.Peer
		}
		x.statements = append(x.statements, st)
	}
	if x.statements == nil {
		return newEndedScreen(ctx, state, t)
	}
	if shown != nil {
		x.offers = []*offer{newOffer(state, offer{kind: acknowledge, peer: t.Peer, statements: shown})}
	}
	return x
}

func isNotOwed(err error) bool {
	return err != nil && officer.Explain(err).Code == string(hotline.CodeNotOwed)
}

// subjectsOf returns the statements that an alarm stands for: one, the parts of a correction, or
// the first few of a folded row.
func (s *State) subjectsOf(t *view.Task) (ids []hotline.ID) {
	add := func(id hotline.ID) {
		if len(ids) < maxShown && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	for _, part := range t.Parts {
		add(part.Subject)
	}
	add(t.Subject)
	if t.Count > 1 && t.Parts == nil {
		for _, d := range s.ourAcknowledgements() {
			if d.Peer == t.Peer && d.Status == t.Status && d.Precedence == t.Precedence {
				add(d.Subject)
			}
		}
	}
	return ids
}

// read is the only way in which a statement's content gets to a telephone.
func (s *Site) read(ctx context.Context, state *State, id hotline.ID) (statement, error) {
	v, st, body, err := state.Reader().Read(ctx, id.String())
	if st == nil {
		return statement{}, err
	}
	unreadable := err != nil || body == nil || st.Carried() != nil && view.FactsOf(body) == nil ||
		state.Profile().Verify(st) != nil
	ack, err := state.Composer().Acknowledge(v, st, new(hotline.Note))
	if err != nil {
		return statement{}, err
	}
	label, err := desk.LabelOf(st, func(id hotline.ID) (*hotline.Statement, error) {
		_, subject, err := state.Connection().Find(ctx, id.String())
		return subject, err
	})
	switch {
	case errors.Is(err, desk.ErrUnreachable):
		return statement{}, err
	case !s.mayShow(label): // After any other error the label is RED.
		return statement{id: id, withheld: say("mobile.above-label")}, nil
	case unreadable:
		return statement{id: id, withheld: say("mobile.unreadable")}, nil
	}
	return statement{id: id, Statement: st, body: body, label: label, ack: ack}, nil
}

// mayShow reports whether the ministry lets content with this label onto a telephone.
func (s *Site) mayShow(label hotline.TLP) bool { return label >= s.config.label }
