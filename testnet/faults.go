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

// Fault is one fault-injection test: a guarantee, and the faults under which it must hold.
type Fault struct {
	Name    string
	Promise string
	Rounds  int // number of rounds in a full run
	// Needs returns an error if this machine lacks something that the test requires.
	Needs func() error

	direct bool                 // connect the nodes directly, without proxies
	tune   func(*config.Config) // adjusts the nodes' configuration; nil keeps the default
	run    func(context.Context, *faultTrial) error
}

// Faults lists all fault-injection tests.
var Faults = []Fault{
	{Name: "sender", Promise: "an alert that XA committed reaches XB once, whoever of XA is killed before it is delivered",
		Rounds: 50, run: repeatRounds(killSendingLeader)},
	{Name: "receiver", Promise: "an alert that XB committed stands there once, with one receipt, whoever of XB is killed before the receipt leaves", Rounds: 50, run: repeatRounds(killReceivingLeader)},
	{Name: "matrix", Promise: "whatever befalls one node at whatever step of a case, the case goes on, and all is well soon after",
		Rounds: fullMatrix, run: repeatRounds(testFaultMatrix)},
	{Name: "power", Promise: "what a party has receipted, or holds a receipt for, survives that all its nodes lose power at once",
		Rounds: 50, Needs: checkLoopDeviceSupport, run: testPowerCut},
	{Name: "stall", Promise: "a leader whose disk stalls stops itself, and another commits within 5 s",
		Rounds: 20, Needs: checkLoopDeviceSupport, tune: useDefaultTiming, run: testDiskStall},
	{Name: "flip", Promise: "a bit that flips in a file of one node reaches no other node, is never signed, and is told of",
		Rounds: 500, direct: true, tune: useFrequentSnapshots, run: testBitFlip},
	{Name: "reach", Promise: "a FLASH alert has XB's receipt within 2 s, although XB's leader dies up to 3 s before it is submitted, or while it is delivered; and within 3 s, although XA's leader loses its uplink", Rounds: 50, tune: useDefaultTiming, run: testReceiverFailover},
	{Name: "failover", Promise: "a group whose leader dies commits again; how soon is measured",
		Rounds: 30, direct: true, tune: useDefaultTiming, run: testFailover},
	{Name: "upgrade", Promise: "a group changes from the released version to this one and back, node by node under traffic, and loses no alert",
		Rounds: 1, Needs: checkReleaseCommitExists, direct: true, run: testRollingUpgrade},
}

// FaultRun holds the settings of one trial.
type FaultRun struct {
	// Dir holds all files of the network; it must be empty or not exist. After a failure each
	// node's log ends with its goroutine stacks.
	Dir    string
	Rounds int
	Seed   uint64               // seed of the random choices
	Tell   func(string, ...any) // receives lines of progress and result; must not be nil
	// Program is the command that runs one node; see Options.Program.
	Program []string
}

// Try starts two parties of three nodes, runs the test, and then checks the logs of all nodes for
// the invariants that must survive any fault. An unexpected exit of a process is an error.
func (f *Fault) Try(ctx context.Context, r FaultRun) (err error) {
	if f.Needs != nil {
		if err := f.Needs(); err != nil {
			return fmt.Errorf("%s cannot be tried here: %w", f.Name, err)
		}
	}
	w, err := New(Options{Dir: r.Dir, Parties: 2, Nodes: 3, Terms: termsForFaultTrials(), Program: r.Program,
		Relay: !f.direct, Tune: f.tune})
	if err != nil {
		return err
	}
	x := &faultTrial{FaultRun: r, w: w, xa: w.Parties[0], xb: w.Parties[1],
		chance: rand.New(rand.NewPCG(r.Seed, uint64(r.Rounds)))}
	defer func() {
		if err != nil {
			// The cause comes last, because the beginning of a long output may be cut off.
			err = fmt.Errorf("%s\n%s, seed %d: %w", w.Tails(), f.Name, r.Seed, err)
			err = errors.Join(err, w.dumpStacksAndExit())
		}
		err = errors.Join(err, w.Close(), x.cleanUp())
	}()
	return f.run(ctx, x)
}

// useDefaultTiming replaces the testnet's generous Raft and disk timeouts by hotlined's defaults.
func useDefaultTiming(c *config.Config) {
	d := config.Default()
	c.Group.Heartbeat, c.Group.Election, c.Group.DiskWait = d.Group.Heartbeat, d.Group.Election, d.Group.DiskWait
}

// flashTerm is the term to acknowledge a FLASH alert.
const flashTerm = 4 * time.Second

// termsForFaultTrials returns time limits under which only a FLASH alert becomes overdue within
// seconds. The timeouts for trying the next path are those of the crisis profile.
func termsForFaultTrials() hotline.Terms {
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

// faultTrial is the state of one running fault-injection test.
type faultTrial struct {
	FaultRun
	w       *Network
	xa, xb  *Party
	chance  *rand.Rand
	alerts  []hotline.ID    // ids of the alerts that XA tendered to XB
	took    []time.Duration // times from the end of a fault until all nodes were healthy
	commits []time.Duration // times from a fault until the group committed again
	undo    []func() error  // functions that undo changes to the machine
	order   []int           // for the fault matrix: the order in which its combinations are played
}

// cleanUp undoes the trial's changes to the machine, such as mounted disks, the newest first.
func (x *faultTrial) cleanUp() error {
	var errs []error
	for _, f := range slices.Backward(x.undo) {
		errs = append(errs, f())
	}
	return errors.Join(errs...)
}

// repeatRounds returns a trial that repeats one round on a running network and checks the logs at
// the end.
func repeatRounds(round func(context.Context, *faultTrial, int) error) func(context.Context, *faultTrial) error {
	return func(ctx context.Context, x *faultTrial) error {
		return x.w.runWhileNodesUp(ctx, func(ctx context.Context) error {
			if err := x.w.startAndAwaitReady(ctx); err != nil {
				return err
			}
			for i := range x.Rounds {
				if err := round(ctx, x, i); err != nil {
					return fmt.Errorf("round %d: %w", i+1, err)
				}
			}
			return x.checkInvariants(ctx)
		})
	}
}

// healthyWithin is the target time from the end of a fault until the group has a leader and every
// outstanding statement has its receipt. A busy machine may need longer: that is reported, but only
// waitLimit fails the test.
const healthyWithin = 10 * time.Second

// awaitHealthy waits until every node of both parties knows a leader, all voters and its lines, all
// logs of a party agree, and no statement awaits a receipt. This is stricter than the guarantee,
// since a returning node must also catch up.
func (x *faultTrial) awaitHealthy(ctx context.Context) error {
	begin := time.Now()
	for _, p := range x.w.Parties {
		if err := pollUntil(ctx, fmt.Sprintf("all nodes of %s have one log and nothing waits", p.Code),
			func() error { return x.w.checkSyncedAndReceipted(ctx, p) }); err != nil {
			return err
		}
	}
	x.took = append(x.took, time.Since(begin))
	return nil
}

// restartNode starts a node again after a fault, and waits until the network is healthy.
func (x *faultTrial) restartNode(ctx context.Context, n *Node) error {
	if err := n.Start(ctx); err != nil {
		return err
	}
	return x.awaitHealthy(ctx)
}

// checkSyncedAndReceipted returns an error unless all nodes of a party have the same log and no
// statement waits for a receipt.
func (w *Network) checkSyncedAndReceipted(ctx context.Context, p *Party) error {
	return checkLogsEqual(ctx, p.Nodes, func(s *desk.StatusView) error {
		if err := w.whyNotReady(p, s); err != nil {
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

// checkLogsEqual returns an error unless all nodes report the same log, and the check fits passes
// for each node's status.
func checkLogsEqual(ctx context.Context, nodes []*Node, checkStatus func(*desk.StatusView) error) error {
	var first *desk.StatusView
	for _, n := range nodes {
		s, err := n.fetchStatus(ctx)
		if err != nil {
			return err
		}
		if err := checkStatus(s); err != nil {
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

// requestTimeout is the timeout of one request to one node. A node that has just started may not
// answer the first.
const requestTimeout = 3 * time.Second

// fetchStatus returns the state of one node.
func (n *Node) fetchStatus(ctx context.Context) (*desk.StatusView, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, requestTimeout, fmt.Errorf("%s does not answer", n.Name))
	defer cancel()
	auditor := n.party.Officer("U1").cloneConnectedTo(n)
	defer auditor.close()
	return auditor.Status(ctx)
}

// pollUntil polls ask until it returns nil, for at most waitLimit. Polling is needed because some
// changes, such as a line coming up, produce no event.
func pollUntil(ctx context.Context, description string, check func() error) error {
	return pollEvery(ctx, 50*time.Millisecond, description, check)
}

// pollEvery is like pollUntil with a given interval.
func pollEvery(ctx context.Context, pause time.Duration, description string, check func() error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, waitLimit, errors.New("the time is over"))
	defer cancel()
	for {
		err := check()
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, pause) {
			return fmt.Errorf("waiting until %s: %w: %w", description, err, context.Cause(ctx))
		}
	}
}

// submitWithRetry retries submitting a statement until it is accepted or refused. Submitting is
// idempotent.
func (o *Officer) submitWithRetry(ctx context.Context, st *hotline.Statement) (refusalOrTimeout error) {
	err := pollUntil(ctx, "the outcome of statement "+st.ID.Short()+" is known", func() error {
		_, err := o.Submit(ctx, st, "")
		switch hotline.CodeOf(err) {
		case "", hotline.CodeBusy, hotline.CodeNotLeader, hotline.CodeUnknown, hotline.CodeInternal:
			return err
		}
		refusalOrTimeout = err
		return nil
	})
	return errors.Join(refusalOrTimeout, err)
}

// runDuringSubmit submits a statement of XA in the background, calls f meanwhile, and waits for
// both.
func (x *faultTrial) runDuringSubmit(ctx context.Context, st *hotline.Statement, f func() error) error {
	submitted := make(chan error, 1)
	go func() { submitted <- x.xa.Officer("O1").submitWithRetry(ctx, st) }()
	err := f()
	return errors.Join(<-submitted, err)
}

// prepareAlert submits a detection and an assessment, and returns an alert from XA to XB that two
// officers have signed and that is not submitted.
func (x *faultTrial) prepareAlert(ctx context.Context, p hotline.Precedence) (*hotline.Statement, error) {
	detection, err := x.xa.Officer("O1").sayWithRetry(ctx, unsignedDetection(p, "Told by telephone."))
	if err != nil {
		return nil, err
	}
	assessment, err := x.xa.Officer("O1").sayWithRetry(ctx, unsignedAssessment(detection, sampleFacts, "", x.xb.Code))
	if err != nil {
		return nil, err
	}
	st, err := x.draftAlert(detection, assessment)
	if err != nil {
		return nil, err
	}
	return countersign(st.Raw, x.xa.Officer("R1"))
}

// sayWithRetry signs a letter, and submits it until it is accepted or refused.
func (o *Officer) sayWithRetry(ctx context.Context, l Letter) (*hotline.Statement, error) {
	st, err := o.Sign(l)
	if err != nil {
		return nil, err
	}
	return st, o.submitWithRetry(ctx, st)
}

// draftAlert returns an alert with the first officer's signature.
func (x *faultTrial) draftAlert(detection, assessment *hotline.Statement) (*hotline.Statement, error) {
	st, err := x.xa.Officer("O1").Sign(
		unsignedAlert(detection, assessment, x.xa.Officer("R1"), sampleFacts, "We look into it."))
	if err == nil {
		x.alerts = append(x.alerts, st.ID)
	}
	return st, err
}

// otherNodes returns the nodes of the party without n.
func (p *Party) otherNodes(n *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(p.Nodes), func(other *Node) bool { return other == n })
}

// otherNode returns a node of the party other than n. The party must have one.
func (p *Party) otherNode(n *Node) *Node { return p.otherNodes(n)[0] }

// subscribeToEvents starts a watch at a node that no fault will hit.
func (x *faultTrial) subscribeToEvents(ctx context.Context, n *Node) (w *Watch, unsubscribe func(), err error) {
	o := n.party.Officer("U1").cloneConnectedTo(n)
	if w, err = o.Watch(ctx); err != nil {
		o.close()
		return nil, nil, err
	}
	return w, func() { w.Close(); o.close() }, nil
}

func eventMatcher(t desk.EventType, id hotline.ID) func(*desk.Event) bool {
	return func(e *desk.Event) bool { return e.Type == t && e.ID == id }
}

// checkInvariants waits until every due timer has fired, and checks the logs of all nodes.
func (x *faultTrial) checkInvariants(ctx context.Context) error {
	err := x.w.awaitEachStatus(ctx, "every clock of %s that is due has fired", func(_ *Party, s *desk.StatusView) error {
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
	if err := x.awaitHealthy(ctx); err != nil {
		return err
	}
	logs, err := x.w.exportAndAudit(ctx, filepath.Join(x.Dir, "exports"))
	if err != nil {
		return err
	}
	if err := errors.Join(logs.Check(), x.checkAlertCounts(logs)); err != nil {
		return err
	}
	again, err := x.redeliverAll(ctx, logs)
	if err != nil {
		return err
	}
	x.printSummary(logs, again)
	return nil
}

// checkAlertCounts returns an error unless each tendered alert is in XB's log once, with one
// receipt in XA's log, and each alert without a timely answer has one overdue entry.
func (x *faultTrial) checkAlertCounts(l Logs) error {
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
	for _, c := range contentsOf[*hotline.Receipted](l[x.xa.Code]) {
		receipted[c.Statement]++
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

// printSummary prints the counts and times that the trial measured.
func (x *faultTrial) printSummary(l Logs, refetchedReceipts int) {
	due := 0
	for _, log := range l {
		due += len(contentsOf[*hotline.Due](log))
	}
	x.Tell("%d rounds: %d alerts, each stored and receipted once; %d receipts asked for again, the same to the byte; %d clocks fired once and not early; logs of %d and %d entries agree on all nodes and with the auditor",
		x.Rounds, len(x.alerts), refetchedReceipts, due, len(l[x.xa.Code]), len(l[x.xb.Code]))
	x.Tell("well again after a fault: %s; %s", formatPercentiles(x.took), formatCountOverLimit(x.took, healthyWithin))
}

// formatCountOverLimit describes how many of the durations exceed a limit.
func formatCountOverLimit(list []time.Duration, than time.Duration) string {
	n := 0
	for _, d := range list {
		if d > than {
			n++
		}
	}
	return fmt.Sprintf("%d of %d took more than %v", n, len(list), than)
}

// formatPercentiles returns median, 99th percentile and maximum as text.
func formatPercentiles(list []time.Duration) string {
	if len(list) == 0 {
		return "nothing was timed"
	}
	return fmt.Sprintf("median %v, 99th percentile %v, maximum %v", percentile(list, 500),
		percentile(list, 990), percentile(list, 1000))
}

// percentile returns the permille-th quantile of a non-empty list, rounded to milliseconds.
func percentile(list []time.Duration, permille int) time.Duration {
	s := slices.Sorted(slices.Values(list))
	return s[min(len(s)-1, len(s)*permille/1000)].Round(time.Millisecond)
}
