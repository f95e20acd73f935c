// Package drill plays one officer's steps of a scripted exercise. Start at [Play]. Package exercise
// has the script, and judges what was done.
package drill

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
)

// pollInterval is the interval at which the log is polled, in case an event was missed.
const pollInterval = 5 * time.Second

// Desk is the officer who plays.
type Desk struct {
	Session  *officer.Session
	Progress func(line string)
	// Confirm asks the officer before a step is signed. If it is nil, nobody is asked.
	Confirm func(context.Context, *exercise.Step, *officer.Act) (review.Consent, error)
}

// player performs our party's steps of a scripted exercise.
type player struct {
	*officer.Session
	script    *exercise.Script
	progress  func(line string)
	confirm   func(context.Context, *exercise.Step, *officer.Act) (review.Consent, error)
	announced map[string]bool // steps of other officers that were already announced
	played    map[string]bool // steps already submitted, which the log may not show yet

	// These three are as the log was last read.
	until hotline.Time // the end of the window
	known *exercise.Record
	found exercise.Matches

	// fails once consent is withdrawn or the exercise's window has closed (SPEC §6.13 rule 3)
	consent func(context.Context) error
}

func newPlayer(d Desk, x *exercise.Script) *player {
	return &player{Session: d.Session, script: x, progress: d.Progress, confirm: d.Confirm,
		announced: map[string]bool{}, played: map[string]bool{},
		consent: func(ctx context.Context) error {
			_, err := findAnnouncement(ctx, d.Session, x)
			return err
		}}
}

// follow takes what the log now says of the exercise.
func (p *player) follow(e *exercise.Exercise) {
	p.until, p.known, p.found = e.Until, &e.Record, e.Record.Match(p.script)
}

func (p *player) evaluate() *exercise.Evaluation { return evaluate(p.Session, p.script, p.known) }

// Play performs our steps until all are done and every expectation is decided, or until the
// exercise's window closes. It refuses to begin, or to go on, without the consent of all parties.
func Play(ctx context.Context, d Desk, x *exercise.Script) (*exercise.Evaluation, error) {
	e, err := findAnnouncement(ctx, d.Session, x)
	if err != nil {
		return nil, err
	}
	p := newPlayer(d, x)
	heard, stop := subscribeToEvents(ctx, d.Session)
	defer stop()
	for {
		if e, err = d.Session.Reader().Exercise(ctx, e.ID.String(), x); err != nil {
			return nil, err
		}
		p.follow(e)
		if e.Stopped != nil {
			p.logf("%s has stopped the exercise", e.Stopped.Party)
			return p.evaluate(), nil
		}
		wait, over, err := p.playNextStep(ctx)
		if err != nil {
			return nil, err
		}
		if over {
			if len(p.known.Statements) == 0 {
				return nil, fault.Refuse(codeConsent, "announce another: hotline drill announce FILE",
					"the window is over, and the exercise never began here")
			}
			return p.evaluate(), nil
		}
		select {
		case <-heard:
		case <-time.After(min(wait, pollInterval)):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// subscribeToEvents returns a channel that is signalled after each event of the group. stop cancels
// the subscription and waits for its goroutine.
func subscribeToEvents(ctx context.Context, s *officer.Session) (heard <-chan struct{}, stop func()) {
	ring := make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		s.Connection().Watch(ctx, func(*desk.Event) {
			select {
			case ring <- struct{}{}:
			default:
			}
		}, func(error) {}) // watch errors are ignored because the drill player also polls
	})
	return ring, func() {
		cancel()
		wg.Wait()
	}
}

// playNextStep performs the first of our steps that is due. It returns the time until the following
// step, and whether the exercise is over.
func (p *player) playNextStep(ctx context.Context) (wait time.Duration, over bool, err error) {
	now, wait := p.Time(), pollInterval
	if now >= p.until {
		return 0, true, nil
	}
	// patience is how long to wait for a statement from another party that a step depends on.
	left, patience := false, hotline.Time(0)
	for i := range p.script.Steps {
		x := &p.script.Steps[i]
		if x.Party != p.Party() || p.found[x.ID] != nil || !p.maySign(x) {
			continue
		}
		if p.played[x.ID] {
			left = true
			continue
		}
		due, ready := p.dueTime(x, now)
		if !ready {
			patience = max(patience, p.known.T0+hotline.Time(x.At+p.script.Grace))
			continue
		}
		left = true
		if due <= now {
			return 0, false, p.submitStep(ctx, x)
		}
		wait = min(wait, time.Duration(due-now)*time.Millisecond)
	}
	if left || p.known.T0 == 0 {
		return wait, false, nil
	}
	v := p.evaluate()
	if v.AllMet && patience == 0 {
		return wait, true, nil
	}
	return wait, v.Open == 0 && p.known.Now >= max(p.script.End(v), patience), nil
}

// maySign reports whether this officer may sign a step. If not, it says so, once per step.
func (p *player) maySign(x *exercise.Step) bool {
	if x.ByHand || x.Do == exercise.Inject {
		return false // these are for officers at their desks
	}
	kind := x.Do.Kind()
	if kind != 0 && p.Self.Has(kind.Rules().Authors[0]...) {
		return true
	}
	if p.announced[x.ID] || x.Do == exercise.Silence && p.known.T0 == 0 {
		return false
	}
	p.announced[x.ID] = true
	if x.Do == exercise.Silence {
		p.logf("%s: nobody of %s is to acknowledge %s; your ladder is to climb", x.ID, x.Party, x.Of)
		return false
	}
	p.logf("%s: %s is for another officer of %s: %s", x.ID, x.Do, x.Party,
		strings.Join(hotline.Strings(kind.Rules().Authors[0]), " or "))
	return false
}

func (p *player) logf(format string, args ...any) { p.progress(fmt.Sprintf(format, args...)) }

// dueTime returns when a step is due, and whether that is known yet: the exercise must have begun
// here, and the statement that the step refers to must have arrived.
func (p *player) dueTime(x *exercise.Step, now hotline.Time) (at hotline.Time, ready bool) {
	if p.beginsExercise(x) {
		return now, true
	}
	of := p.script.Step(x.Of)
	if p.known.T0 == 0 || of != nil && of.Do != exercise.Inject && p.found[of.ID] == nil {
		return 0, false
	}
	return p.known.T0 + hotline.Time(x.At), true
}

// beginsExercise reports whether the times of the script count from a step.
func (p *player) beginsExercise(x *exercise.Step) bool {
	return x.ID == p.script.Steps[0].ID && !p.script.HasInjects()
}

// submitStep signs and submits the statement of a step.
func (p *player) submitStep(ctx context.Context, x *exercise.Step) error {
	if p.beginsExercise(x) && p.Time()+hotline.Time(p.script.Last()) >= p.until {
		return fault.Refuse(codeConsent, "announce another window: hotline drill announce FILE",
			"the window ends at %s, before the last step", prose.Clock(p.until))
	}
	given, err := p.askOfficer(ctx, x)
	if err != nil {
		return err
	}
	// Check consent again: another party may have objected while the officer was at the prompt.
	if err := p.consent(ctx); err != nil {
		return err
	}

	// The step is timed by its statement, so that is made after the prompt.
	act, err := p.PrepareMessages(ctx, p.buildStepMessage(x))
	if err != nil {
		return err
	}
	if err := act.Sign(ctx, given); err != nil {
		return err
	}
	sent := act.Sent()
	p.played[x.ID] = true
	p.logf("%s: %s %s is entry %d of the log", x.ID, x.Do, sent.Place.ID.Short(), sent.Place.Index)
	return nil
}

func (p *player) askOfficer(ctx context.Context, x *exercise.Step) (review.Consent, error) {
	if p.confirm == nil {
		return review.Consent{}, nil
	}
	act, err := p.PrepareMessages(ctx, p.buildStepMessage(x))
	if err != nil {
		return review.Consent{}, err
	}
	return p.confirm(ctx, x, act)
}

// buildStepMessage builds the message for one step of an exercise. Its text carries a marker that
// identifies the script and the step.
func (p *player) buildStepMessage(x *exercise.Step) *compose.Message {
	s := p.script
	words := s.Mark(x.Text, x.ID)
	m := &compose.Message{Kind: x.Do.Kind(), Status: hotline.Exercise, Precedence: x.Precedence,
		To: s.To(x)}
	if st := p.found[x.Of]; st != nil {
		m.Re, m.Case = &st.ID, st.Case
		if x.Do == exercise.Acknowledge {
			m.Precedence = st.Precedence
		}
	}
	switch x.Do {
	case exercise.Detect:
		m.Detected, m.Body = p.Time(), &hotline.Detection{Text: words}
	case exercise.Assess:
		m.Assessed, m.Verdict, m.Notify = p.Time(), hotline.Notifiable, s.Notified(x)
		m.Answers = slices.Repeat([]bool{true}, len(p.Convention().Questions))
		m.Body = &hotline.Assessment{Facts: s.Facts, Note: words}
	case exercise.Alert:
		m.Detected, m.Assessed = p.known.Detected, p.known.Assessed
		m.Body = &hotline.Alert{Facts: s.Facts, Language: s.Language, Text: words}
	case exercise.Supplement:
		m.Body = &hotline.Supplement{Facts: s.Facts, Language: s.Language, Text: words}
	case exercise.Progress:
		m.Body = &hotline.Progress{State: s.Facts.State, Language: s.Language, Text: words}
	case exercise.Final:
		m.Body = &hotline.Final{Facts: s.Facts, Language: s.Language, Text: words}
	case exercise.Inquiry:
		m.Body = &hotline.Inquiry{Questions: []string{words}, Language: s.Language}
	case exercise.Reply:
		m.Disposition, m.Body = hotline.Conclusive, &hotline.Words{Language: s.Language, Text: words}
	case exercise.Text, exercise.Acknowledge:
		m.Body = &hotline.Note{Language: s.Language, Text: words}
	}
	return m
}
