package faults

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// singleFault is one broken part, beside which a FLASH of XA must get its receipt and must page
// somebody at XB who can act.
type singleFault struct {
	name string
	// tcp lets the nodes answer on TCP too, which passes no proxy and so is never cut.
	tcp bool
	// spare gives XB a second channel, which reaches only the technician.
	spare bool
	// met is for a fault that does its harm only after a page has met it. Earlier pages then
	// precede the FLASH. Otherwise the worst moment is at once, when nobody has noticed yet.
	met   bool
	begin func(context.Context, *scene) error
}

// singleFaults are timed in this order, each on a network of its own. XA sends, and XB receives.
var singleFaults = []singleFault{
	{name: "no fault", begin: func(context.Context, *scene) error { return nil }},
	{name: "XB's leader is killed", begin: func(_ context.Context, s *scene) error { return s.leaderB.Kill() }},
	{name: "XA's leader is killed", begin: func(_ context.Context, s *scene) error { return s.leaderA.Kill() }},
	{name: "XA's leader loses its uplink", begin: func(_ context.Context, s *scene) error {
		s.cutOffFromXB(s.leaderA)
		return nil
	}},
	{name: "UDP between the two is cut, and TCP works", tcp: true, begin: func(_ context.Context, s *scene) error {
		s.cutOffFromXB(s.XA.Nodes...)
		return nil
	}},
	{name: "XB's leader can page only the technician", spare: true, begin: func(_ context.Context, s *scene) error {
		s.pages.failPhoneOf(s.leaderB.Name)
		return nil
	}},
	{name: "one liaison's number is refused", met: true, begin: func(_ context.Context, s *scene) error {
		s.pages.refuseNumberOf(liaisons[0])
		return nil
	}},
	{name: "nobody reads the log of XA's leader", met: true, begin: func(_ context.Context, s *scene) error {
		return s.logs[s.leaderA].stall()
	}},
	{name: "nobody reads the log of XB's leader", met: true, begin: func(_ context.Context, s *scene) error {
		return s.logs[s.leaderB].stall()
	}},
}

// Briefly returns f without its long parts, for a run that only shows that f can be tried.
func Briefly(f Fault) Fault {
	f.single = f.single[:min(len(f.single), 2)]
	return f
}

const (
	// pageLatencyTarget is the aim for the first page when a channel refuses, from the submission.
	pageLatencyTarget = 15 * time.Second
	// reactionTime is how long a group gets to draw its conclusions from a page that met a fault.
	reactionTime = 15 * time.Second
)

// scene is the network on which one singleFault is timed.
type scene struct {
	*Trial
	leaderA, leaderB *network.Node
	pages            *pageService
	logs             map[*network.Node]*logPipe
}

// timeSingleFaults prints a line for each fault. A missed aim is only printed; a receipt or a page
// that does not come within network.WaitLimit is an error.
func timeSingleFaults(ctx context.Context, r Run, list []singleFault) error {
	if len(list) == 0 {
		return nil
	}
	const row = "%-44s %9s %11s%s"
	r.Tell("from the submission of a FLASH, under the terms of crisis; the aims are %v and %v",
		receiptLatencyTarget, pageLatencyTarget)
	r.Tell(row, "fault", "receipt", "first page", "")
	dir := r.Dir
	var errs []error
	for i, f := range list {
		r.Dir = filepath.Join(dir, fmt.Sprint("single-", i+1))
		took, err := f.try(ctx, r)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		r.Tell(row, f.name, formatDelay(took.receipt), formatDelay(took.page), took.remark(err))
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// delays are the times from the submission of a FLASH. Zero means that it did not come to that.
type delays struct {
	receipt, page time.Duration
	// newLeader is set if XB's leader has changed. On a busy machine an election can end a fault.
	newLeader bool
}

func (d delays) remark(err error) (text string) {
	switch {
	case err != nil:
		return "  BROKEN"
	case d.receipt > receiptLatencyTarget || d.page > pageLatencyTarget:
		text = "  misses the aim"
	}
	if d.newLeader {
		text += "  (XB has a new leader)"
	}
	return text
}

func formatDelay(d time.Duration) string {
	if d == 0 {
		return "none"
	}
	return fmt.Sprintf("%.2f s", d.Seconds())
}

// try times the fault on a new network, with hotlined's timeouts and the terms of real use: those
// of a demonstration would hide what a node waits for in vain.
func (f *singleFault) try(ctx context.Context, r Run) (took delays, err error) {
	pages, err := startPageService()
	if err != nil {
		return took, err
	}
	terms, _ := hotline.Profile("crisis")
	opt := network.Options{Terms: terms, Suite: hotline.MaxSuite, Relay: true, Tune: func(c *config.Config) {
		useDefaultTiming(c)
		pages.configure(c, f.spare)
	}}
	if f.tcp {
		opt = network.WithTCP(opt)
	}
	err = runTrial(ctx, f.name, r, opt, func(ctx context.Context, x *Trial) error {
		s := &scene{Trial: x, pages: pages}
		if err := s.pipeLogs(); err != nil {
			return err
		}
		defer s.resumeLogs()
		return x.Net.RunWhileNodesUp(ctx, func(ctx context.Context) (err error) {
			took, err = s.play(ctx, f)
			return err
		})
	})
	return took, errors.Join(err, pages.close())
}

// play starts the network, begins the fault, and sends the FLASH.
func (s *scene) play(ctx context.Context, f *singleFault) (took delays, err error) {
	if err := s.Net.StartAndAwaitReady(ctx); err != nil {
		return took, err
	}
	if err := s.AwaitHealthy(ctx); err != nil {
		return took, err
	}
	flash, err := s.PrepareAlert(ctx, hotline.Flash)
	if err != nil {
		return took, err
	}
	if s.leaderA, err = s.XA.Leader(ctx, nil); err != nil {
		return took, err
	}
	if s.leaderB, err = s.XB.Leader(ctx, nil); err != nil {
		return took, err
	}
	watch, end, err := s.subscribeToEvents(ctx, network.OtherNode(s.XA, s.leaderA))
	if err != nil {
		return took, err
	}
	defer end()
	if err := f.begin(ctx, s); err != nil {
		return took, err
	}
	if f.met {
		if err := s.pageBothParties(ctx); err != nil {
			return took, err
		}
	}
	submitted := time.Now()
	if err := submitAndAwaitReceipt(ctx, s.XA.Officer("O1"), watch, flash); err != nil {
		return took, err
	}
	took.receipt = time.Since(submitted)
	paged, err := s.pages.awaitLiaison(ctx, flash.ID)
	if err != nil {
		return took, err
	}
	took.page = paged.Sub(submitted)
	leader, err := s.XB.Leader(ctx, nil)
	took.newLeader = leader != s.leaderB
	return took, err
}

// pageBothParties sends a FLASH text each way, and gives the groups time to react.
func (s *scene) pageBothParties(ctx context.Context) error {
	for from, to := range map[*network.Party]*network.Party{s.XA: s.XB, s.XB: s.XA} {
		text := network.UnsignedText(hotline.Flash, to.Code, "Are you there?")
		if _, err := sayWithRetry(ctx, from.Officer("L1"), text); err != nil {
			return err
		}
	}
	timing.Sleep(ctx, reactionTime)
	return ctx.Err()
}

// pipeLogs leads the log of every node through a pipe, because any node may come to lead.
func (s *scene) pipeLogs() error {
	s.logs = map[*network.Node]*logPipe{}
	for _, n := range s.Net.Nodes() {
		p, err := newLogPipe(n.Log)
		if err != nil {
			return err
		}
		s.logs[n], s.undo = p, append(s.undo, p.close)
		network.SetStderr(n, p.in)
	}
	return nil
}

// resumeLogs lets every node write again, so that it can end.
func (s *scene) resumeLogs() {
	for _, p := range s.logs {
		p.resume()
	}
}
