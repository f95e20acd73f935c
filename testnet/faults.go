package testnet

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/config"
)

// Fault is one promise with the faults that test it.
type Fault struct {
	Name    string
	Promise string
	Rounds  int // rounds of a full run
	// Needs returns the missing requirement of this machine, or nil.
	Needs func() error

	direct bool                 // without relays between the nodes
	tune   func(*config.Config) // nil: the configuration of every testnet
	run    func(context.Context, *field) error
}

// Faults lists all promises with their faults.
var Faults = []Fault{
	{Name: "sender", Promise: "an alert that XA committed reaches XB once, whoever of XA is killed before it is delivered",
		Rounds: 50, run: rounds(killSender)},
	{Name: "receiver", Promise: "an alert that XB committed stands there once, with one receipt, whoever of XB is killed before the receipt leaves", Rounds: 50, run: rounds(killReceiver)},
	{Name: "matrix", Promise: "whatever befalls one node at whatever step of a case, the case goes on, and all is well soon after",
		Rounds: fullMatrix, run: rounds(tryMatrix)},
	{Name: "power", Promise: "what a party has receipted, or holds a receipt for, survives that all its nodes lose power at once",
		Rounds: 50, Needs: needsDisk, run: tryPower},
	{Name: "stall", Promise: "a leader whose disk stalls stops itself, and another commits within 5 s",
		Rounds: 20, Needs: needsDisk, tune: asConfigured, run: tryStall},
	{Name: "flip", Promise: "a bit that flips in a file of one node reaches no other node, is never signed, and is told of",
		Rounds: 500, direct: true, tune: oftenSnapshots, run: tryFlip},
	{Name: "reach", Promise: "a FLASH alert has XB's receipt within 2 s, although XB's leader dies up to 3 s before it is submitted, or while it is delivered", Rounds: 50, direct: true, tune: asConfigured, run: tryReach},
	{Name: "failover", Promise: "a group whose leader dies commits again; how soon is measured",
		Rounds: 30, direct: true, tune: asConfigured, run: tryFailover},
	{Name: "upgrade", Promise: "a group changes from the released version to this one and back, node by node under traffic, and loses no alert",
		Rounds: 1, Needs: needsReleased, direct: true, run: tryUpgrade},
}

// FaultRun holds the settings of one trial.
type FaultRun struct {
	// Dir holds all files of the network; it must be empty or not exist. After a broken promise the
	// log of each node ends with the stacks of its goroutines.
	Dir    string
	Rounds int
	Seed   uint64               // seed of the random choices
	Tell   func(string, ...any) // receives lines of progress and result; must not be nil
	// Program is as in Options.
	Program []string
}

// Try starts two parties of three nodes, tests one promise, and then checks the logs of all nodes
// for the rules that hold after every fault. A process that ends unasked is an error, unless the
// trial expects it.
func (f *Fault) Try(ctx context.Context, r FaultRun) (err error) {
	if f.Needs != nil {
		if err := f.Needs(); err != nil {
			return fmt.Errorf("%s cannot be tried here: %w", f.Name, err)
		}
	}
	w, err := New(Options{Dir: r.Dir, Parties: 2, Nodes: 3, Terms: faultTerms(), Program: r.Program,
		Relay: !f.direct, Tune: f.tune})
	if err != nil {
		return err
	}
	x := &field{FaultRun: r, w: w, xa: w.Parties[0], xb: w.Parties[1],
		chance: rand.New(rand.NewPCG(r.Seed, uint64(r.Rounds)))}
	defer func() {
		if err != nil {
			// the cause comes last, because long outputs are cut at the beginning
			err = fmt.Errorf("%s\n%s, seed %d: %w", w.Tails(), f.Name, r.Seed, err)
			err = errors.Join(err, w.quit())
		}
		err = errors.Join(err, w.Close(), x.leave())
	}()
	return f.run(ctx, x)
}

// asConfigured sets the default timing of a configuration, instead of the testnet's.
func asConfigured(c *config.Config) {
	d := config.Default()
	c.Group.Heartbeat, c.Group.Election, c.Group.DiskWait = d.Group.Heartbeat, d.Group.Election, d.Group.DiskWait
}

// flashTerm is the term to acknowledge a FLASH alert.
const flashTerm = 4 * time.Second

// faultTerms returns terms in which only a FLASH alert becomes overdue within seconds. The
// next-path waits are those of the crisis profile.
func faultTerms() hotline.Terms {
	t := DemoTerms()
	crisis, _ := hotline.Profile("crisis")
	t.NextPath = crisis.NextPath
	long := (10 * time.Minute).Milliseconds()
	t.Profile, t.Assess, t.AlertCap, t.LineTest = "faults", long, long, (30 * time.Second).Milliseconds()
	t.Alert = hotline.Durations{long, long, long, long}
	t.NonDelivery = t.Alert
	t.Acknowledge = hotline.Durations{flashTerm.Milliseconds(), long, long, long}
	return t
}

// field is one trial in progress.
type field struct {
	FaultRun
	w       *Network
	xa, xb  *Party
	chance  *rand.Rand
	alerts  []hotline.ID    // tendered by XA to XB
	took    []time.Duration // times from the end of a fault until all nodes were well
	commits []time.Duration // times from a fault until the group committed again
	undo    []func() error  // functions that undo changes to the machine
	order   []int           // combinations of the matrix, in random order
}

// leave undoes all changes to the machine, the newest first.
func (x *field) leave() error {
	var errs []error
	for _, f := range slices.Backward(x.undo) {
		errs = append(errs, f())
	}
	return errors.Join(errs...)
}

// rounds returns a trial that repeats one round on a running network and checks the logs at the
// end.
func rounds(round func(context.Context, *field, int) error) func(context.Context, *field) error {
	return func(ctx context.Context, x *field) error {
		return x.w.whileUp(ctx, func(ctx context.Context) error {
			if err := x.w.begin(ctx); err != nil {
				return err
			}
			for i := range x.Rounds {
				if err := round(ctx, x, i); err != nil {
					return fmt.Errorf("round %d: %w", i+1, err)
				}
			}
			return x.reckon(ctx)
		})
	}
}

// wellWithin is the promised time from the end of a fault until the group has a leader and every
// outstanding statement has its receipt. A machine with other work may need longer: the result
// shows it, and only waitLimit fails the trial.
const wellWithin = 10 * time.Second

// well waits until every node of both parties knows a leader, all voters and its lines, has the
// same log as the others, and no statement waits for a receipt. This is more than the promise: a
// returning node must catch up first.
func (x *field) well(ctx context.Context) error {
	begin := time.Now()
	for _, p := range x.w.Parties {
		if err := until(ctx, fmt.Sprintf("all nodes of %s have one log and nothing waits", p.Code),
			func() error { return x.w.even(ctx, p) }); err != nil {
			return err
		}
	}
	x.took = append(x.took, time.Since(begin))
	return nil
}

// restart starts a node again after its fault, and waits until all is well.
func (x *field) restart(ctx context.Context, n *Node) error {
	if err := n.Start(ctx); err != nil {
		return err
	}
	return x.well(ctx)
}

// even returns an error unless all nodes of a party have the same log and no statement waits for a
// receipt.
func (w *Network) even(ctx context.Context, p *Party) error {
	return level(ctx, p.Nodes, func(s *desk.StatusView) error {
		if err := w.missing(p, s); err != nil {
			return err
		}
		for _, peer := range s.Peers {
			if peer.Outbox > 0 {
				return fmt.Errorf("%d to %s wait", peer.Outbox, peer.Party)
			}
		}
		return nil
	})
}

// level returns an error unless the nodes have the same log, and fits accepts the state of each.
func level(ctx context.Context, nodes []*Node, fits func(*desk.StatusView) error) error {
	var first *desk.StatusView
	for _, n := range nodes {
		s, err := n.status(ctx)
		if err != nil {
			return err
		}
		if err := fits(s); err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
		if first == nil {
			first = s
		}
		if s.Size != first.Size || s.Root != first.Root {
			return fmt.Errorf("%s has %d entries, %s %d", n.Name, s.Size, first.Node, first.Size)
		}
	}
	return nil
}

// askLimit bounds one request to one node, since a node that has just started may not answer the
// first.
const askLimit = 3 * time.Second

// status returns the state of one node.
func (n *Node) status(ctx context.Context) (*desk.StatusView, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, askLimit, fmt.Errorf("%s does not answer", n.Name))
	defer cancel()
	auditor := n.party.Officer("U1").at(n)
	defer auditor.close()
	return auditor.Status(ctx)
}

// until repeats ask until it returns no error, at most for waitLimit. It asks, because some
// changes, such as an opened line, cause no event.
func until(ctx context.Context, what string, ask func() error) error {
	return untilAsked(ctx, 50*time.Millisecond, what, ask)
}

// untilAsked is until with a pause between two questions.
func untilAsked(ctx context.Context, pause time.Duration, what string, ask func() error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, waitLimit, errors.New("the time is over"))
	defer cancel()
	for {
		err := ask()
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, pause) {
			return fmt.Errorf("waiting until %s: %w: %w", what, err, context.Cause(ctx))
		}
	}
}

// insist submits a statement again and again until its outcome is known. Repeating the same bytes
// does no harm.
func (o *Officer) insist(ctx context.Context, st *hotline.Statement) (refused error) {
	err := until(ctx, "the outcome of statement "+st.ID.Short()+" is known", func() error {
		_, err := o.Submit(ctx, st, "")
		switch hotline.CodeOf(err) {
		case "", hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeUnknown, hotline.CodeInternal:
			return err
		}
		refused = err
		return nil
	})
	return errors.Join(refused, err)
}

// whileSubmitted submits a statement of XA in the background, calls f meanwhile, and waits for
// both.
func (x *field) whileSubmitted(ctx context.Context, st *hotline.Statement, f func() error) error {
	submitted := make(chan error, 1)
	go func() { submitted <- x.xa.Officer("O1").insist(ctx, st) }()
	err := f()
	return errors.Join(<-submitted, err)
}

// alert submits a detection and an assessment, and returns an alert from XA to XB that two officers
// have signed and that is not submitted.
func (x *field) alert(ctx context.Context, p hotline.Precedence) (*hotline.Statement, error) {
	o, at := x.xa.Officer("O1"), now()
	detection, err := o.Sign(Letter{Kind: hotline.KindDetection, Precedence: p, Detected: at,
		Body: &hotline.Detection{Text: "Told by telephone."}})
	if err != nil {
		return nil, err
	}
	if err := o.insist(ctx, detection); err != nil {
		return nil, err
	}
	id := hotline.CaseID{Party: x.xa.Code, ID: detection.ID}
	assessment, err := x.assess(&id, p)
	if err != nil {
		return nil, err
	}
	if err := o.insist(ctx, assessment); err != nil {
		return nil, err
	}
	st, err := x.write(&id, assessment, at)
	if err != nil {
		return nil, err
	}
	return x.countersign(st)
}

var faultFacts = hotline.Facts{Nature: 3, Category: 5, Relation: 1, Actor: 1, State: 1}

func (x *field) assess(id *hotline.CaseID, p hotline.Precedence) (*hotline.Statement, error) {
	return x.xa.Officer("O1").Sign(Letter{Kind: hotline.KindAssessment, Precedence: p, Case: id,
		Re: &id.ID, Assessed: now(),
		Verdict: hotline.Notifiable, Notify: []hotline.Party{x.xb.Code}, Answers: []bool{true, true, false, true},
		Body: &hotline.Assessment{Facts: faultFacts}})
}

// write returns an alert with the first officer's signature.
func (x *field) write(id *hotline.CaseID, assessment *hotline.Statement,
	detected hotline.Time) (*hotline.Statement, error) {
	st, err := x.xa.Officer("O1").Sign(Letter{Kind: hotline.KindAlert, Precedence: assessment.Header.Precedence,
		To:   []hotline.Party{x.xb.Code},
		Case: id, Re: &assessment.ID, Detected: detected, Assessed: assessment.Header.Assessed,
		With: x.xa.Officer("R1"),
		Body: &hotline.Alert{Facts: faultFacts, Language: "en", Text: "We look into it."}})
	if err == nil {
		x.alerts = append(x.alerts, st.ID)
	}
	return st, err
}

// countersign returns the statement with the second officer's signature.
func (x *field) countersign(st *hotline.Statement) (*hotline.Statement, error) {
	raw, err := hotline.Countersign(st.Raw, x.xa.Officer("R1").key)
	if err != nil {
		return nil, err
	}
	return hotline.Parse(raw)
}

// others returns the nodes of the party without n.
func (p *Party) others(n *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(p.Nodes), func(other *Node) bool { return other == n })
}

// beside returns a node of the party other than n. The party must have one.
func (p *Party) beside(n *Node) *Node { return p.others(n)[0] }

// hear starts a watch at a node that no fault will hit.
func (x *field) hear(ctx context.Context, n *Node) (w *Watch, end func(), err error) {
	o := n.party.Officer("U1").at(n)
	if w, err = o.Watch(ctx); err != nil {
		o.close()
		return nil, nil, err
	}
	return w, func() { w.Close(); o.close() }, nil
}

func heard(t desk.EventType, id hotline.ID) func(*desk.Event) bool {
	return func(e *desk.Event) bool { return e.Type == t && e.ID == id }
}

// reckon waits until every due clock has fired, and checks the logs of all nodes.
func (x *field) reckon(ctx context.Context) error {
	for _, p := range x.w.Parties {
		err := until(ctx, fmt.Sprintf("every clock of %s that is due has fired", p.Code), func() error {
			s, err := p.Officer("U1").Status(ctx)
			if err != nil {
				return err
			}
			for _, d := range s.Duties {
				if !d.Overdue && d.Deadline < now()+hotline.Time(2*flashTerm.Milliseconds()) {
					return fmt.Errorf("the deadline of a duty to %s is at hand", d.Class)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if err := x.well(ctx); err != nil {
		return err
	}
	logs, err := x.w.logs(ctx, filepath.Join(x.Dir, "exports"))
	if err != nil {
		return err
	}
	if err := errors.Join(logs.Check(), x.counted(logs)); err != nil {
		return err
	}
	again, err := x.askAgain(ctx, logs)
	if err != nil {
		return err
	}
	x.tell(logs, again)
	return nil
}

// counted returns an error unless each tendered alert is in XB's log once, with one receipt in XA's
// log, and each alert without a timely answer has one overdue entry.
func (x *field) counted(l Logs) error {
	received, receipted, overdue := map[hotline.ID]int{}, map[hotline.ID]int{}, map[hotline.ID]int{}
	answered, flash := map[hotline.ID]bool{}, map[hotline.ID]bool{}
	for _, e := range l[x.xb.Code] {
		switch c := e.Content.(type) {
		case *hotline.Received:
			received[e.Statement.ID]++
			flash[e.Statement.ID] = e.Statement.Header.Precedence == hotline.Flash
		case *hotline.Due:
			if c.Overdue && c.Duty == hotline.DutyAcknowledge {
				overdue[c.Subject]++
			}
		case *hotline.Sent:
			if h := &e.Statement.Header; h.Kind == hotline.KindAcknowledgement {
				answered[*h.Re] = true
			}
		}
	}
	for _, e := range l[x.xa.Code] {
		if c, ok := e.Content.(*hotline.Receipted); ok {
			receipted[c.Statement]++
		}
	}
	var errs []error
	for _, id := range x.alerts {
		if received[id] != 1 || receipted[id] != 1 {
			errs = append(errs, fmt.Errorf("alert %s stands at XB %d times and has %d receipts at XA",
				id.Short(), received[id], receipted[id]))
		}
		if n := overdue[id]; n > 1 || flash[id] && !answered[id] && n != 1 {
			errs = append(errs, fmt.Errorf("alert %s that nobody answered was said to be overdue %d times",
				id.Short(), n))
		}
	}
	return errors.Join(errs...)
}

// tell reports the result of the trial.
func (x *field) tell(l Logs, again int) {
	due := 0
	for _, log := range l {
		for _, e := range log {
			if _, ok := e.Content.(*hotline.Due); ok {
				due++
			}
		}
	}
	x.Tell("%d rounds: %d alerts, each stored and receipted once; %d receipts asked for again, the same to the byte; %d clocks fired once and not early; logs of %d and %d entries agree on all nodes and with the auditor",
		x.Rounds, len(x.alerts), again, due, len(l[x.xa.Code]), len(l[x.xb.Code]))
	x.Tell("well again after a fault: %s; %s", spread(x.took), slower(x.took, wellWithin))
}

// slower tells how many times are longer than a limit.
func slower(list []time.Duration, than time.Duration) string {
	n := 0
	for _, d := range list {
		if d > than {
			n++
		}
	}
	return fmt.Sprintf("%d of %d took more than %v", n, len(list), than)
}

// spread returns median, 99th percentile and maximum as text.
func spread(list []time.Duration) string {
	if len(list) == 0 {
		return "nothing was timed"
	}
	return fmt.Sprintf("median %v, 99th percentile %v, maximum %v", percentile(list, 500),
		percentile(list, 990), percentile(list, 1000))
}

// percentile returns the value below which the given thousandths of a list lie, rounded to
// milliseconds. The list must not be empty.
func percentile(list []time.Duration, permille int) time.Duration {
	s := slices.Sorted(slices.Values(list))
	return s[min(len(s)-1, len(s)*permille/1000)].Round(time.Millisecond)
}
