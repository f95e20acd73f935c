package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/reminder"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// Ready reports whether the party can warn and be warned, as far as this node knows. The other
// nodes' reports are at most a few seconds old.
func (n *Node) Ready() ready.Report {
	r := ready.Check(n.facts())
	r.Party = hotline.Party(n.cfg.Party)
	return r
}

func (n *Node) facts() *ready.Facts {
	f := &ready.Facts{Now: n.now(), Self: n.cfg.Node, Nodes: n.reports.list()}
	f.Leader, _ = n.member.Leader()
	members, _ := n.member.Members() // Raft answers from memory, without an error
	f.Unjoined, f.Removed = len(members) == 0, n.newestOwn().Node(n.cfg.Node) == nil
	own := n.report()
	if i := slices.IndexFunc(f.Nodes, func(x ready.Node) bool { return x.Name == own.Name }); i >= 0 {
		own.Lagging, f.Nodes = f.Nodes[i].Lagging, slices.Delete(f.Nodes, i, i+1)
	}
	f.Nodes = append(f.Nodes, own)
	slices.SortFunc(f.Nodes, byName)
	n.store.View(func(s *ledger.State) {
		f.Voters, f.LogTime, f.Ladders = s.Voters(), s.Time(), s.Ladders()
		f.Suspended = suspensionFacts(s)
		f.Waiting = unacknowledged(s)
		if c := s.Convention(f.Now); c != nil {
			f.Convention = &c.Convention
		}
		for _, d := range directoriesOf(s) {
			if d.Party == s.Self() {
				f.Directory = &d.Directory
			} else {
				f.Others = append(f.Others, &d.Directory)
			}
		}
	})
	return f
}

func byName(a, b ready.Node) int { return cmp.Compare(a.Name, b.Name) }

// report returns what this node knows about itself.
func (n *Node) report() ready.Node {
	r := ready.Node{Name: n.cfg.Node, Build: hotline.ThisBuild(), Suite: hotline.MaxSuite, Size: n.applied(),
		Channels: n.pages.channels.Names(), Faults: n.faults()}
	r.DiskFree, r.DiskSize = files.Space(n.cfg.Data)
	for _, a := range n.pages.channels.Last() {
		if a.Result != hotline.PageTaken {
			r.Failing = append(r.Failing, a.Channel)
		}
	}
	lines := n.line.Status() // a fault of this end is a finding of its own
	n.store.View(func(s *ledger.State) {
		for _, p := range lines {
			if state := n.linkOf(s, p); state != desk.LinkUp {
				r.Lines = append(r.Lines, ready.Line{Party: p.Party, State: string(state)})
			}
		}
	})
	r.Clock = n.now()
	return r
}

func (n *Node) reportReply() *groupReply {
	b, err := json.Marshal(n.report())
	if err != nil {
		return refusal(err)
	}
	return &groupReply{Report: b}
}

func (n *Node) applied() (size uint64) {
	n.store.View(func(s *ledger.State) { size = s.Size() })
	return size
}

// maxFaults and maxFaultText keep a report inside one message of the group.
const (
	maxFaults    = 16
	maxFaultText = 1000
)

// faults returns the findings that only this node can see.
func (n *Node) faults() (list []ready.Finding) {
	add := func(code ready.Code, texts ...string) {
		for _, text := range texts {
			if text != "" {
				list = append(list, ready.Finding{Code: code, Text: cut(text, maxFaultText)})
			}
		}
	}
	lags := textOf(n.store.Complete())
	switch err := n.maySign(); {
	case n.heads.recovery.Unfinished():
		add(ready.Recovering, n.heads.recovery.State())
	case hotline.CodeOf(err) == hotline.CodeBusy: // passes by itself
		lags = cmp.Or(lags, "this node is still reading its group's log")
	default:
		add(ready.CannotSign, textOf(err))
	}
	add(ready.NodeLags, lags)
	add(ready.LadderLost, textOf(n.ladderLost()))
	add(ready.ClosedEarly, textOf(n.closedEarly()))
	add(ready.PeerLostLog, n.deliverer.redeliveryAlarms()...)
	add(ready.SendAgain, n.deliverer.sendAgainAlarms()...)
	add(ready.WrongKeys, textOf(n.keysFit()))
	add(ready.RetiredKeyMissing, n.missingRetiredKeys())
	add(ready.KeyNotDestroyed, n.keys.undestroyed())
	if jump, _ := n.clock.Held(); jump != 0 {
		add(ready.ClockJumped, fmt.Sprintf("the machine's clock has jumped by %v, and the node keeps its earlier time",
			jump.Round(time.Second)))
	}
	if n.group.TimeUnproven() {
		add(ready.ClockWrong, "time is not proven: no majority of the group's clocks agrees with this node's, and deadlines wait")
	}
	add(ready.BadDocument, textOf(n.docs.Fault()))
	add(ready.BadDocument, n.accepted.fault(), n.folderLocksOut())
	add(ready.NotWitnessed, n.cosignedAlarm())
	add(ready.GatewayFails, n.gateway.Alarms()...)
	add(ready.PeerForked, n.witnessing.forkAlarms()...)
	add(ready.SensorDeaf, n.sensorAlarms()...)
	if more := len(list) - maxFaults; more > 0 {
		list = list[:maxFaults]
		add(ready.More, fmt.Sprintf("%d more faults are in the node's log", more))
	}
	return list
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// keysFit returns an error if the directory in force names group keys that this node lacks: peers
// would refuse what it signs, and it could not open what they send.
func (n *Node) keysFit() error {
	d := n.ownDirectory()
	if err := n.keys.holds(keysOf(d)); err != nil {
		return fmt.Errorf("the group's keys in %s differ from those in directory %d: %w", n.cfg.Keys.Dir, d.Number, err)
	}
	return nil
}

// minFreeDisk is the space below which the next statement may not fit.
const minFreeDisk = 1 << 20

// Healthy returns nil if this process can serve: its log is complete, its disk has room, the group
// has a leader, and it may sign.
func (n *Node) Healthy() error {
	if err := n.store.Complete(); err != nil {
		return err
	}
	if free, size := files.Space(n.cfg.Data); size > 0 && free < minFreeDisk {
		return errors.New("the disk is full")
	}
	if _, ok := n.member.Leader(); !ok {
		return errors.New("the group has no leader")
	}
	return n.maySign()
}

// takesStatements reports whether a peer's statement would get a receipt now. It is all that a peer
// learns about our readiness.
func (n *Node) takesStatements() bool {
	select {
	case <-n.ready:
		return n.Healthy() == nil && n.keysFit() == nil
	default:
		return false
	}
}

// keepReminding logs the findings that last, and pages the technicians about them.
func (n *Node) keepReminding(ctx context.Context) {
	var schedule reminder.Schedule
	for sleep.For(ctx, reportPause) {
		facts := n.facts()
		due := schedule.Due(ready.Check(facts).Findings, n.opt.Now())
		if due == nil {
			continue
		}
		for _, f := range due {
			n.log.Warn("not ready", "code", f.Code, "severity", f.Severity, "what", f.Text, "fix", f.Fix)
		}
		// The first node that can page does it, not the leader: there may be none.
		first := slices.IndexFunc(facts.Nodes, func(x ready.Node) bool { return len(x.Channels) > len(x.Failing) })
		others := first >= 0 && facts.Nodes[first].Name != n.cfg.Node
		told := others || len(n.cfg.Pages) == 0 || n.pageTechnicians(ctx, due)
		schedule.Tried(due, told, n.opt.Now())
	}
}

// pageTechnicians sends the codes of findings, and reports whether a channel took them. Their
// sentences stay in the house: they would tell a paging provider where the party is weak.
func (n *Node) pageTechnicians(ctx context.Context, findings []ready.Finding) (taken bool) {
	var codes []string
	for _, f := range findings {
		if !slices.Contains(codes, string(f.Code)) {
			codes = append(codes, string(f.Code))
		}
	}
	r, now := n.roster.get(), n.now()
	targets := r.active(now, hotline.Technician)
	if len(targets) == 0 {
		targets = r.active(now, hotline.Authority)
	}
	if len(targets) == 0 { // their keys have ended, but the people still answer their telephones
		for _, o := range r.officers {
			if o.Has(hotline.Technician, hotline.Authority) {
				targets = append(targets, o.Name)
			}
		}
	}
	notice := page.Notice{Event: page.NotReady, Key: fmt.Sprintf("%s-%s-%d", page.NotReady, n.cfg.Node, now),
		Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node, Status: hotline.Actual, Precedence: hotline.Routine,
		Duty: strings.Join(codes, " "), Office: "technician", Targets: targets}
	if findings[0].Severity == ready.Broken {
		notice.Precedence = hotline.Immediate
	}
	routes := n.routes(targets)
	if len(routes) == 0 {
		routes = []hotline.PageRoute{{Channels: n.pages.channels.Names()}}
	}
	oneRound := make(chan struct{})
	close(oneRound)
	for _, route := range routes {
		by := n.pages.channels.Deliver(ctx, oneRound, notice, route.Channels, func(a page.Attempt) { n.tried(&a) })
		taken = taken || by != ""
	}
	return taken
}
