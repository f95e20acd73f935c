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
	Confirm func(context.Context, *Step, *officer.Act) (review.Consent, error)
}

// player performs our party's steps of a scripted exercise.
type player struct {
	record
	announcement *announcement
	progress     func(line string)
	confirm      func(context.Context, *Step, *officer.Act) (review.Consent, error)
	announced    map[string]bool // steps of other officers that were already announced
	played       map[string]bool // steps already submitted, which the log may not show yet

	// fails once consent is withdrawn or the exercise's window has closed (SPEC §6.13 rule 3)
	consent func(context.Context) error
}

func newPlayer(d Desk, x *Script, n *announcement) *player {
	return &player{record: record{Session: d.Session, script: x, since: n.index}, announcement: n,
		progress: d.Progress, confirm: d.Confirm,
		announced: map[string]bool{}, played: map[string]bool{},
		consent: func(ctx context.Context) error {
			_, err := findAnnouncement(ctx, d.Session, x)
			return err
		}}
}

// Play performs our steps until all are done and every expectation is decided, or until the
// exercise's window closes. It refuses to begin, or to go on, without the consent of all parties.
func Play(ctx context.Context, d Desk, x *Script) (*Evaluation, error) {
	n, err := findAnnouncement(ctx, d.Session, x)
	if err != nil {
		return nil, err
	}
	p := newPlayer(d, x, n)
	heard, stop := subscribeToEvents(ctx, d.Session)
	defer stop()
	for {
		if err := p.readNewStatements(ctx); err != nil {
			return nil, err
		}
		wait, over, err := p.playNextStep(ctx)
		if err != nil {
			return nil, err
		}
		if over {
			if p.in == nil {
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
	if now >= p.announcement.until {
		return 0, true, nil
	}
	// patience is how long to wait for a statement from another party that a step depends on.
	left, patience := false, hotline.Time(0)
	for i := range p.script.Steps {
		x := &p.script.Steps[i]
		if x.Party != p.Party() || p.known.Find(p.script, x) != nil || !p.maySign(x) {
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
	if left || p.in == nil {
		return wait, false, nil
	}
	v := p.evaluate()
	if v.AllMet && patience == 0 {
		return wait, true, nil
	}
	return wait, v.Open == 0 && p.known.Now >= max(p.script.End(v), patience), nil
}

// maySign reports whether this officer may sign a step. If not, it says so, once per step.
func (p *player) maySign(x *Step) bool {
	kind := x.Do.Kind()
	if kind != 0 && p.Self.Has(kind.Rules().Authors[0]...) {
		return true
	}
	if p.announced[x.ID] || x.Do == Silence && p.in == nil {
		return false
	}
	p.announced[x.ID] = true
	if x.Do == Silence {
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
func (p *player) dueTime(x *Step, now hotline.Time) (at hotline.Time, ready bool) {
	if x.Do == Detect {
		return now, true
	}
	if p.known.T0 == 0 || p.known.Find(p.script, p.script.Step(x.Of)) == nil {
		return 0, false
	}
	return p.known.T0 + hotline.Time(x.At), true
}

// submitStep signs and submits the statement of a step.
func (p *player) submitStep(ctx context.Context, x *Step) error {
	if x.Do == Detect && p.Time()+hotline.Time(p.script.Last()) >= p.announcement.until {
		return fault.Refuse(codeConsent, "announce another window: hotline drill announce FILE",
			"the window ends at %s, before the last step", prose.Clock(p.announcement.until))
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

func (p *player) askOfficer(ctx context.Context, x *Step) (review.Consent, error) {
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
func (p *player) buildStepMessage(x *Step) *compose.Message {
	s := p.script
	words := s.Mark(x.Text, x.ID)
	m := &compose.Message{Kind: x.Do.Kind(), Status: hotline.Exercise, Precedence: x.Precedence,
		To: s.To(x), Case: p.in}
	if of := s.Step(x.Of); of != nil {
		st := p.known.Find(s, of)
		m.Re = &st.ID
		if x.Do == Acknowledge {
			m.Precedence = st.Precedence
		}
	}
	switch x.Do {
	case Detect:
		m.Detected, m.Body = p.Time(), &hotline.Detection{Text: words}
	case Assess:
		m.Assessed, m.Verdict, m.Notify = p.Time(), hotline.Notifiable, s.With
		m.Answers = slices.Repeat([]bool{true}, len(p.Convention().Questions))
		m.Body = &hotline.Assessment{Facts: s.Facts, Note: words}
	case Alert:
		m.Detected, m.Assessed = p.known.T0, p.known.Assessed
		m.Body = &hotline.Alert{Facts: s.Facts, Language: s.Language, Text: words}
	case Supplement:
		m.Body = &hotline.Supplement{Facts: s.Facts, Language: s.Language, Text: words}
	case Progress:
		m.Body = &hotline.Progress{State: s.Facts.State, Language: s.Language, Text: words}
	case Final:
		m.Body = &hotline.Final{Facts: s.Facts, Language: s.Language, Text: words}
	case Inquiry:
		m.Body = &hotline.Inquiry{Questions: []string{words}, Language: s.Language}
	case Reply:
		m.Disposition, m.Body = hotline.Conclusive, &hotline.Words{Language: s.Language, Text: words}
	case Text, Acknowledge:
		m.Body = &hotline.Note{Language: s.Language, Text: words}
	}
	return m
}
