// Package faults tests the guarantees on real processes that are killed, frozen, cut off and
// damaged. [All] lists the tests; each has a file of its name, and sender and receiver share
// kill.go. Reach also times each row of single.go.
package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/network"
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
	run    func(context.Context, *Trial) error
	single []singleFault // timed before run
}

// All lists all fault-injection tests.
var All = []Fault{
	{Name: "sender", Promise: "an alert that XA committed reaches XB once, whoever of XA is killed before it is delivered",
		Rounds: 50, run: repeatRounds(killSendingLeader)},
	{Name: "receiver", Promise: "an alert that XB committed stands there once, with one receipt, whoever of XB is killed before the receipt leaves", Rounds: 50, run: repeatRounds(killReceivingLeader)},
	{Name: "matrix", Promise: "whatever befalls one node at whatever step of a case, the case goes on, and all is well soon after",
		Rounds: fullMatrix, run: repeatRounds(testFaultMatrix)},
	{Name: "power", Promise: "what a party has receipted, or holds a receipt for, survives that all its nodes lose power at once",
		Rounds: 50, Needs: network.CheckLoopSupport, run: testPowerCut},
	{Name: "stall", Promise: "a leader whose disk stalls stops itself, and another commits within 5 s",
		Rounds: 20, Needs: network.CheckLoopSupport, tune: useDefaultTiming, run: testDiskStall},
	{Name: "flip", Promise: "a bit that flips in a file of one node reaches no other node, is never signed, and is told of",
		Rounds: 500, direct: true, tune: useFrequentSnapshots, run: testBitFlip},
	{Name: "reach", Promise: "a FLASH alert has XB's receipt within 2 s, although XB's leader dies up to 3 s before it is submitted, or while it is delivered; and within 3 s, although XA's leader loses its uplink; beside any single fault it arrives, and pages somebody who can act",
		Rounds: 50, tune: useDefaultTiming, run: testReceiverFailover, single: singleFaults},
	{Name: "failover", Promise: "a group whose leader dies commits again; how soon is measured",
		Rounds: 30, direct: true, tune: useDefaultTiming, run: testFailover},
	{Name: "far", Promise: "a group with one node 300 ms away keeps its leader and carries FLASH alerts, also when a near node is dead",
		Rounds: 10, tune: useDefaultTiming, run: testFarNode},
	{Name: "back", Promise: "a node that goes back to an earlier copy of its data catches up with its group; an only node signs nothing more, and says so",
		Rounds: 20, direct: true, run: testStepBack},
	{Name: "upgrade", Promise: "a group changes from the last release to this one and back, node by node under traffic, and loses no alert",
		Rounds: 1, Needs: checkReleaseCommitExists, direct: true, run: testRollingUpgrade},
}

// Repeating returns a test outside the list that repeats one round.
func Repeating(name string, round func(context.Context, *Trial, int) error) Fault {
	return Fault{Name: name, run: repeatRounds(round)}
}

// Run holds the settings of one trial.
type Run struct {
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
func (f *Fault) Try(ctx context.Context, r Run) error {
	if f.Needs != nil {
		if err := f.Needs(); err != nil {
			return fmt.Errorf("%s cannot be tried here: %w", f.Name, err)
		}
	}
	// Nobody acknowledges the ROUTINE texts with which a trial fills the logs. If they escalated in
	// a long run, the logs would never be quiet enough for the last audit.
	terms := network.FaultTerms()
	terms.Acknowledge[hotline.Routine-1] = (24 * time.Hour).Milliseconds()
	return runTrial(ctx, f.Name, r, network.Options{Terms: terms, Relay: !f.direct, Tune: f.tune},
		func(ctx context.Context, x *Trial) error {
			if err := timeSingleFaults(ctx, r, f.single); err != nil {
				return err
			}
			return f.run(ctx, x)
		})
}

// runTrial calls run with a new network of two parties, and closes that afterwards. Each has three
// nodes, unless opt says otherwise.
func runTrial(ctx context.Context, name string, r Run, opt network.Options,
	run func(context.Context, *Trial) error) (err error) {
	opt.Dir, opt.Program, opt.Parties, opt.Nodes = r.Dir, r.Program, 2, cmp.Or(opt.Nodes, 3)
	w, err := network.New(opt)
	if err != nil {
		return err
	}
	x := &Trial{Run: r, Net: w, XA: w.Parties[0], XB: w.Parties[1],
		chance: rand.New(rand.NewPCG(r.Seed, uint64(r.Rounds)))}
	defer func() {
		if err != nil {
			// The cause comes last, because the beginning of a long output may be cut off.
			err = fmt.Errorf("%s\n%s, seed %d: %w", w.Tails(), name, r.Seed, err)
			err = errors.Join(err, w.DumpStacksAndExit())
		}
		err = errors.Join(err, w.Close(), x.cleanUp())
	}()
	return run(ctx, x)
}

// useDefaultTiming replaces the testnet's generous Raft and disk timeouts by hotlined's defaults.
func useDefaultTiming(c *config.Config) {
	d := config.Default()
	c.Group.Heartbeat, c.Group.Election, c.Group.DiskWait = d.Group.Heartbeat, d.Group.Election, d.Group.DiskWait
}

// Trial is the state of one running fault-injection test.
type Trial struct {
	Run
	Net     *network.Network
	XA, XB  *network.Party
	chance  *rand.Rand
	alerts  []hotline.ID    // ids of the alerts that XA tendered to XB
	took    []time.Duration // times from the end of a fault until all nodes were healthy
	commits []time.Duration // times from a fault until the group committed again
	undo    []func() error  // functions that undo changes to the machine
	order   []int           // for the fault matrix: the order in which its combinations are played
}

// cleanUp undoes the trial's changes to the machine, such as mounted disks, the newest first.
func (x *Trial) cleanUp() error {
	var errs []error
	for _, f := range slices.Backward(x.undo) {
		errs = append(errs, f())
	}
	return errors.Join(errs...)
}

// repeatRounds returns a trial that repeats one round on a running network and checks the logs at
// the end.
func repeatRounds(round func(context.Context, *Trial, int) error) func(context.Context, *Trial) error {
	return func(ctx context.Context, x *Trial) error {
		return x.Net.RunWhileNodesUp(ctx, func(ctx context.Context) error {
			if err := x.Net.StartAndAwaitReady(ctx); err != nil {
				return err
			}
			for i := range x.Rounds {
				if err := round(ctx, x, i); err != nil {
					return fmt.Errorf("round %d: %w", i+1, err)
				}
			}
			return x.CheckInvariants(ctx)
		})
	}
}

// healthyWithin is the target time from the end of a fault until the group has a leader and every
// outstanding statement has its receipt. A busy machine may need longer: that is reported, but only
// network.WaitLimit fails the test.
const healthyWithin = 10 * time.Second

// AwaitHealthy waits until every node of both parties knows a leader, all voters and its lines, all
// logs of a party agree, and no statement awaits a receipt. This is stricter than the guarantee,
// since a returning node must also catch up.
func (x *Trial) AwaitHealthy(ctx context.Context) error {
	begin := time.Now()
	for _, p := range x.Net.Parties {
		if err := network.PollUntil(ctx, fmt.Sprintf("all nodes of %s have one log and nothing waits", p.Code),
			func() error { return checkSyncedAndReceipted(ctx, x.Net, p) }); err != nil {
			return err
		}
	}
	x.took = append(x.took, time.Since(begin))
	return nil
}

// restartNode starts a node again after a fault, and waits until the network is healthy.
func (x *Trial) restartNode(ctx context.Context, n *network.Node) error {
	if err := n.Start(ctx); err != nil {
		return err
	}
	return x.AwaitHealthy(ctx)
}

// checkSyncedAndReceipted returns an error unless all nodes of a party have the same log and no
// statement waits for a receipt.
func checkSyncedAndReceipted(ctx context.Context, w *network.Network, p *network.Party) error {
	return checkLogsEqual(ctx, p.Nodes, func(s *desk.StatusView) error {
		if err := w.WhyNotReady(p, s); err != nil {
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
func checkLogsEqual(ctx context.Context, nodes []*network.Node, checkStatus func(*desk.StatusView) error) error {
	var first *desk.StatusView
	for _, n := range nodes {
		s, err := network.FetchStatus(ctx, n)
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

// runDuringSubmit submits a statement of XA in the background, calls f meanwhile, and waits for
// both.
func (x *Trial) runDuringSubmit(ctx context.Context, st *hotline.Statement, f func() error) error {
	submitted := make(chan error, 1)
	go func() { submitted <- network.SubmitWithRetry(ctx, x.XA.Officer("O1"), st) }()
	err := f()
	return errors.Join(<-submitted, err)
}

// PrepareAlert submits a detection and an assessment, and returns an alert from XA to XB that two
// officers have signed and that is not submitted.
func (x *Trial) PrepareAlert(ctx context.Context, p hotline.Precedence) (*hotline.Statement, error) {
	detection, err := sayWithRetry(ctx, x.XA.Officer("O1"), network.UnsignedDetection(p, "Told by telephone."))
	if err != nil {
		return nil, err
	}
	assessment, err := sayWithRetry(ctx, x.XA.Officer("O1"),
		network.UnsignedAssessment(detection, network.SampleFacts, "", x.XB.Code))
	if err != nil {
		return nil, err
	}
	st, err := x.draftAlert(detection, assessment)
	if err != nil {
		return nil, err
	}
	return network.Countersign(st.Raw, x.XA.Officer("R1"))
}

// sayWithRetry signs a letter, and submits it until it is accepted or refused.
func sayWithRetry(ctx context.Context, o *network.Officer, l network.Letter) (*hotline.Statement, error) {
	st, err := o.Sign(l)
	if err != nil {
		return nil, err
	}
	return st, network.SubmitWithRetry(ctx, o, st)
}

// draftAlert returns an alert with the first officer's signature.
func (x *Trial) draftAlert(detection, assessment *hotline.Statement) (*hotline.Statement, error) {
	st, err := x.XA.Officer("O1").Sign(
		network.UnsignedAlert(detection, assessment, x.XA.Officer("R1"), network.SampleFacts, "We look into it."))
	if err == nil {
		x.alerts = append(x.alerts, st.ID)
	}
	return st, err
}

// subscribeToEvents starts a watch at a node that no fault will hit.
func (x *Trial) subscribeToEvents(ctx context.Context,
	n *network.Node) (w *network.Watch, unsubscribe func(), err error) {
	o := network.CloneConnectedTo(network.PartyOf(n).Officer("U1"), n)
	if w, err = o.Watch(ctx); err != nil {
		network.Disconnect(o)
		return nil, nil, err
	}
	return w, func() { w.Close(); network.Disconnect(o) }, nil
}

// CheckInvariants waits until every due timer has fired, and checks the logs of all nodes.
func (x *Trial) CheckInvariants(ctx context.Context) error {
	err := x.Net.AwaitEachStatus(ctx, "every clock of %s that is due has fired",
		func(_ *network.Party, s *desk.StatusView) error {
			for _, d := range s.Duties {
				if !d.Overdue && d.Deadline < network.Now()+hotline.Time(2*network.FlashTerm.Milliseconds()) {
					return fmt.Errorf("the deadline of a duty to %s is at hand", d.Class)
				}
			}
			return nil
		})
	if err != nil {
		return err
	}
	if err := x.AwaitHealthy(ctx); err != nil {
		return err
	}
	logs, err := x.Net.ExportAndAudit(ctx, filepath.Join(x.Dir, "exports"))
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
func (x *Trial) checkAlertCounts(l invariants.Logs) error {
	received, receipted, overdue := map[hotline.ID]int{}, map[hotline.ID]int{}, map[hotline.ID]int{}
	answered, flash := map[hotline.ID]bool{}, map[hotline.ID]bool{}
	for _, e := range l[x.XB.Code] {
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
	for _, c := range invariants.ContentsOf[*hotline.Receipted](l[x.XA.Code]) {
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
func (x *Trial) printSummary(l invariants.Logs, refetchedReceipts int) {
	due := 0
	for _, log := range l {
		due += len(invariants.ContentsOf[*hotline.Due](log))
	}
	x.Tell("%d rounds: %d alerts, each stored and receipted once; %d receipts asked for again, the same to the byte; %d clocks fired once and not early; logs of %d and %d entries agree on all nodes and with the auditor",
		x.Rounds, len(x.alerts), refetchedReceipts, due, len(l[x.XA.Code]), len(l[x.XB.Code]))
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

// putNodesOnDisk creates and mounts a disk for the data of nodes that have never run.
func (x *Trial) putNodesOnDisk(ctx context.Context, name string, nodes ...*network.Node) (*network.LoopDisk, error) {
	d, err := network.NewLoopDisk(ctx, filepath.Join(x.Net.Dir, name))
	if err != nil {
		return nil, err
	}
	x.undo = append(x.undo, func() error { return d.Unmount(context.WithoutCancel(ctx)) })
	for _, n := range nodes {
		at := filepath.Join(d.Dir, n.Name)
		if err := os.Mkdir(at, 0o700); err != nil {
			return nil, err
		}
		// The node may already have a data directory with the marker file that founds a group.
		if err := os.CopyFS(at, os.DirFS(network.DataDir(n))); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		if err := errors.Join(os.RemoveAll(network.DataDir(n)), os.Symlink(at, network.DataDir(n))); err != nil {
			return nil, err
		}
		if err := d.Sync(ctx); err != nil {
			return nil, err
		}
	}
	return d, nil
}
