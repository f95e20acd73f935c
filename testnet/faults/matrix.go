package faults

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

// Each round plays one case from detection to audit. At one step a fault hits a node of the acting
// party: just before the step or, if the step is automatic, after the event of the previous one.
// The fault ends after a while, and the case continues meanwhile.

// step is one stage of a case in the fault matrix, such as the assessment or the delivery, with the
// party whose node the fault hits.
type step struct {
	name  string
	party hotline.Party
	// before waits for the event that causes the step. It is nil if there is nothing to wait for.
	before func(*matrixRound, context.Context) error
	// do performs the step. It is nil for a step that the nodes perform by themselves.
	do func(*matrixRound, context.Context) error
}

var steps = []step{
	{"detect", "XA", nil, (*matrixRound).submitDetection},
	{"assess", "XA", nil, (*matrixRound).submitAssessment},
	{"draft", "XA", nil, (*matrixRound).submitDraft},
	{"submit", "XA", nil, (*matrixRound).releaseAlert},
	{"deliver", "XA", (*matrixRound).awaitSenderAcceptedAlert, nil},
	{"receive", "XB", (*matrixRound).awaitSenderAcceptedAlert, nil},
	{"receipt", "XA", (*matrixRound).awaitAlertAtReceiver, nil},
	{"alarm", "XB", (*matrixRound).awaitAlertAtReceiver, nil},
	{"acknowledge", "XB", nil, (*matrixRound).acknowledge},
	{"escalate", "XB", (*matrixRound).awaitDeputyPaged, (*matrixRound).awaitOverdue},
	{"replay", "XB", nil, (*matrixRound).exportAndAudit},
}

// faultKind is one kind of fault that can be injected into a node.
type faultKind struct {
	name       string
	begin, end func(*network.Node, context.Context) error
}

var faultKinds = []faultKind{
	{"kill", func(n *network.Node, _ context.Context) error { return n.Kill() }, (*network.Node).Start},
	{"restart", func(n *network.Node, ctx context.Context) error { return errors.Join(n.Stop(), n.Start(ctx)) },
		func(*network.Node, context.Context) error { return nil }},
	{"freeze", func(n *network.Node, _ context.Context) error { return n.Freeze() },
		func(n *network.Node, _ context.Context) error { return n.Thaw() }},
	{"mute", func(n *network.Node, _ context.Context) error {
		network.Of(n).CutAll([]*network.Node{n}, network.Of(n).Nodes())
		return nil
	},
		mendNetwork},
	{"deafen", func(n *network.Node, _ context.Context) error {
		network.Of(n).CutAll(network.Of(n).Nodes(), []*network.Node{n})
		return nil
	},
		mendNetwork},
}

func mendNetwork(n *network.Node, _ context.Context) error {
	network.Of(n).Mend()
	return nil
}

// fullMatrix is the number of combinations: every step with every kind of fault, on the leader and
// on a follower.
var fullMatrix = len(steps) * len(faultKinds) * 2

// testFaultMatrix plays one case in each round, each with another combination of the matrix, in
// random order.
func testFaultMatrix(ctx context.Context, x *Trial, round int) error {
	if round%fullMatrix == 0 {
		x.order = x.chance.Perm(fullMatrix)
	}
	at := x.order[round%fullMatrix]
	s, b, leads := at%len(steps), &faultKinds[at/len(steps)%len(faultKinds)], at/len(steps)/len(faultKinds) == 0
	leader, err := x.Net.Party(steps[s].party).Leader(ctx, nil)
	if err != nil {
		return err
	}
	victim := leader
	if !leads {
		victim = network.OtherNode(network.PartyOf(leader), leader)
	}
	what := fmt.Sprintf("%s %s (leads: %t) at %s", b.name, victim.Name, leads, steps[s].name)
	begin := time.Now()
	if err := (&matrixRound{Trial: x, at: s, blow: b, victim: victim,
		silent: steps[s].name == "escalate"}).play(ctx); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	x.Tell("%s: the case took %v, well %v after the fault", what, time.Since(begin).Round(time.Millisecond),
		x.took[len(x.took)-1].Round(time.Millisecond))
	return nil
}

// matrixRound is one round of the fault matrix: an incident is taken from detection to audit, with
// a fault at one step.
type matrixRound struct {
	*Trial
	at     int // index of the step at which the fault is injected
	blow   *faultKind
	victim *network.Node
	silent bool // no officer answers the alert

	watchB *network.Watch // watches events at a healthy node of XB
	watchA *network.Watch // watches events at a healthy node of XA

	detection, assessment, alert *hotline.Statement
}

// Limits of the length of a fault. The longest is longer than an election and shorter than the idle
// time of a connection.
const (
	blowMin = 500 * time.Millisecond
	blowMax = 4 * time.Second
)

func (m *matrixRound) play(ctx context.Context) (err error) {
	var end, endA func()
	if m.watchB, end, err = m.subscribeToEvents(ctx, network.OtherNode(m.XB, m.victim)); err != nil {
		return err
	}
	defer end()
	if m.watchA, endA, err = m.subscribeToEvents(ctx, network.OtherNode(m.XA, m.victim)); err != nil {
		return err
	}
	defer endA()
	var faultRemoved chan error
	for i := range steps {
		s := &steps[i]
		if i == m.at {
			if faultRemoved, err = m.injectFault(ctx, s); err != nil {
				return err
			}
		}
		if s.do == nil || i != m.at && (s.name == "escalate" || s.name == "replay") {
			continue
		}
		if err := s.do(m, ctx); err != nil {
			if faultRemoved != nil {
				err = errors.Join(err, <-faultRemoved)
			}
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	if err := <-faultRemoved; err != nil {
		return err
	}
	return m.AwaitHealthy(ctx)
}

// injectFault injects the fault and removes it after a random time.
func (m *matrixRound) injectFault(ctx context.Context, s *step) (faultRemoved chan error, err error) {
	if s.before != nil {
		if err := s.before(m, ctx); err != nil {
			return nil, err
		}
	}
	if err := m.blow.begin(m.victim, ctx); err != nil {
		return nil, err
	}
	lasts := blowMin + time.Duration(m.chance.Int64N(int64(blowMax-blowMin)))
	faultRemoved = make(chan error, 1)
	go func() { // The caller of injectFault waits for this goroutine.
		timing.Sleep(ctx, lasts)
		faultRemoved <- m.blow.end(m.victim, ctx)
	}()
	return faultRemoved, nil
}

func (m *matrixRound) submitDetection(ctx context.Context) (err error) {
	m.detection, err = sayWithRetry(ctx, m.XA.Officer("O1"),
		network.UnsignedDetection(hotline.Flash, "Told by telephone."))
	return err
}

func (m *matrixRound) submitAssessment(ctx context.Context) (err error) {
	m.assessment, err = sayWithRetry(ctx, m.XA.Officer("O1"),
		network.UnsignedAssessment(m.detection, network.SampleFacts, "", m.XB.Code))
	return err
}

// submitDraft stores the alert in XA's group as a draft, with its first author's signature.
func (m *matrixRound) submitDraft(ctx context.Context) (err error) {
	if m.alert, err = m.draftAlert(m.detection, m.assessment); err != nil {
		return err
	}
	return network.PollUntil(ctx, "the draft is with the group", func() error {
		_, err := m.XA.Officer("O1").Ask(ctx, &desk.Request{Draft: &desk.DraftRequest{Statement: m.alert.Raw}})
		if hotline.CodeOf(err) == hotline.CodeDuplicate {
			err = nil // The group already stored the draft in an earlier attempt.
		}
		return err
	})
}

func (m *matrixRound) releaseAlert(ctx context.Context) (err error) {
	if m.alert, err = network.Countersign(m.alert.Raw, m.XA.Officer("R1")); err == nil {
		err = network.SubmitWithRetry(ctx, m.XA.Officer("O1"), m.alert)
	}
	return err
}

func (m *matrixRound) awaitSenderAcceptedAlert(ctx context.Context) error {
	_, err := m.watchA.Wait(ctx, "XA has the alert", network.EventMatcher(desk.EventAccepted, m.alert.ID))
	return err
}

func (m *matrixRound) awaitAlertAtReceiver(ctx context.Context) error {
	_, err := m.watchB.Wait(ctx, "XB has the alert", network.EventMatcher(desk.EventReceived, m.alert.ID))
	return err
}

// acknowledge acknowledges the alert, unless the officers of this case stay silent.
func (m *matrixRound) acknowledge(ctx context.Context) error {
	if m.silent {
		return nil
	}
	if _, err := network.AwaitStatement(ctx, m.XB, m.alert); err != nil {
		return err
	}
	_, err := sayWithRetry(ctx, m.XB.Officer("L1"), network.UnsignedAcknowledgement(m.alert))
	return err
}

// awaitDeputyPaged waits until XB's deputy is woken, shortly before the deadline.
func (m *matrixRound) awaitDeputyPaged(ctx context.Context) error {
	_, err := m.watchB.Wait(ctx, "XB's deputy is woken", func(e *desk.Event) bool {
		return e.Type == desk.EventPage && e.ID == m.alert.ID && e.Office == "deputy"
	})
	return err
}

// awaitOverdue waits until XB's own log calls the acknowledgement overdue.
func (m *matrixRound) awaitOverdue(ctx context.Context) error {
	return network.AwaitStatus(ctx, m.XB, "XB's log says overdue", func(s *desk.StatusView) error {
		for _, d := range s.Duties {
			if d.Subject == m.alert.ID && d.Overdue {
				return nil
			}
		}
		return fmt.Errorf("the duty to acknowledge %s is not overdue", m.alert.ID.Short())
	})
}

// ExportAndAudit exports XB's log during the fault and audits the export.
func (m *matrixRound) exportAndAudit(ctx context.Context) error {
	dir := filepath.Join(m.Net.Dir, "replay")
	defer os.RemoveAll(dir)
	err := network.PollUntil(ctx, "XB's log is exported", func() error {
		_, err := m.XB.Export(ctx, dir)
		return err
	})
	if err != nil {
		return err
	}
	return m.Net.AuditExports(ctx, []string{dir})
}
