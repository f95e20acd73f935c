package node

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/readiness"
	"example.org/hotline/ops/party/config"
)

// readinessReport returns this node's part of the readiness check: version, disk, channels, lines
// and faults.
func (n *Node) readinessReport() ready.Node {
	r := ready.Node{Name: n.cfg.Node, Build: hotline.ThisBuild(), Suite: hotline.MaxSuite,
		Notes: true, KeepsAllNotes: true,
		Channels: n.local.channels.Names(), Faults: n.componentFindings(), NoTCP: n.cfg.ListenTCP == ""}
	r.CheapKeys, r.Classical = n.keys.Cheap, n.peers.endpoint.ClassicalCallers()
	r.OtherTCPPort = readiness.PortsDiffer(n.cfg.Listen, n.cfg.ListenTCP)
	r.Leads, r.TooFar = n.group.IsLeader(), n.group.TooFar()
	r.Sensors, r.Gateway = len(n.cfg.Sensors) > 0, n.peers.gateway != nil
	members, _ := n.group.Members() // Raft answers from memory and cannot fail
	r.Unjoined = len(members) == 0
	r.Carries = n.heads.MaySign() == nil
	r.Unable = !r.Carries || n.store.Complete() != nil || n.docs.OwnDirectoryInLedger() == nil
	r.NoBackup = !n.local.backups.HasSucceeded()
	r.Wakes = new(n.local.pager.WakesAny() && n.pulse.Stuck() == nil)
	r.Heartbeat = new(n.cfg.Heartbeat.URL != "")
	r.FirstBackupFails, r.CertificatesEnd = n.local.backups.FirstFailure(), n.local.pager.CertificatesEnd()
	r.DiskFree, r.DiskSize = files.Space(n.cfg.Data)
	r.InodesFree, r.Inodes = readiness.Inodes(n.cfg.Data)
	r.FileLimit = new(n.peers.files.Limit())
	r.Visits = n.local.desks.Visitors.Report()
	pages := n.local.addresses.Pages()
	r.Failing, r.AddressDigests = n.local.pager.FailingChannels(), digestAddresses(pages, n.local.addresses.Officers())
	r.ChannelDigests = digestChannels(pages)
	r.AddressBook, r.Desks = n.local.addresses.Digest(), n.local.desks.Progress.Report()
	r.Paged, r.Attention = n.local.checker.Technicians.Paged(n.now()), n.local.board.Report()
	r.Incidents = n.local.pager.ReportIncidents()
	n.local.pager.ReportReach(&r, n.roster.Get().Officers)
	// Unlike peerLineStatuses, this does not blame the lines for a fault of this node.
	lines := n.peers.line.Status()
	n.store.View(func(s *ledger.State) {
		r.Size = s.Size()
		for _, p := range lines {
			if state := n.peers.lines.linkState(s, p); state != desk.LinkUp {
				r.Lines = append(r.Lines, ready.Line{Party: p.Party, State: string(state)})
			}
		}
	})
	r.PeersAhead = n.peers.lines.clockOffsets(lines, 0)
	for p, ahead := range r.PeersAhead {
		if ahead.Abs() <= hotline.SkewMark {
			delete(r.PeersAhead, p)
			r.PeersOnTime++
		}
	}
	r.Clock = n.now()
	return r
}

// digestAddresses returns the value of ready.Node.AddressDigests. Nodes of different versions
// compare these digests, so a change to their form needs a new field in the report.
func digestAddresses(channels []config.Page, officers []config.Officer) map[string]map[string]string {
	digests := map[string]map[string]string{}
	for _, p := range channels {
		digests[p.Name] = map[string]string{}
		for _, o := range officers {
			// An error means that the officer has no address: a bad one stops the node's start.
			if address, err := p.NormalizeAddress(o.Addresses[p.Name]); err == nil {
				sum := sha256.Sum256([]byte(o.Name + " " + p.Name + " " + address))
				digests[p.Name][o.Name] = hex.EncodeToString(sum[:8])
			}
		}
	}
	return digests
}

// digestChannels returns the value of ready.Node.ChannelDigests, whose form is as fixed as that of
// digestAddresses. It leaves out what a node may well have to itself: its sender's name, account,
// secrets, files and proxy.
func digestChannels(channels []config.Page) map[string]string {
	digests := map[string]string{}
	for _, p := range channels {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", []string{p.Kind, p.Server, p.TLS, p.Transport, p.URL,
			p.Preset, p.Method, p.Body, p.Expect, p.OverMethod, p.OverURL, p.OverBody}, p.To, p.Argv, p.Headers))
		digests[p.Name] = hex.EncodeToString(sum[:8])
	}
	return digests
}

// CheckDisk returns the finding of the readiness check about the disk of a node's data, or nil if
// that has room. The node need not run.
func CheckDisk(cfg *config.Config) *ready.Finding {
	self := ready.Node{Name: cfg.Node}
	self.DiskFree, self.DiskSize = files.Space(cfg.Data)
	self.InodesFree, self.Inodes = readiness.Inodes(cfg.Data)
	for _, f := range ready.Check(&ready.Facts{Nodes: []ready.Node{self}}).Findings {
		if f.Code == ready.DiskFull {
			return &f
		}
	}
	return nil
}

func (n *Node) readinessReply() *group.Reply {
	b, err := json.Marshal(n.readinessReport())
	if err != nil {
		return group.Refusal(err)
	}
	return &group.Reply{Report: b}
}

// maxFaults and maxFaultText keep a report inside one message of the group.
const (
	maxFaults    = 16
	maxFaultText = 1000
)

// componentFindings collects the problems that this node's components report. No other node can see
// them.
func (n *Node) componentFindings() (list []ready.Finding) {
	add := func(code ready.Code, texts ...string) {
		for _, text := range texts {
			if text != "" {
				list = append(list, ready.Finding{Code: code, Text: truncateUTF8(text, maxFaultText)})
			}
		}
	}
	addAboutParties := func(code ready.Code, partyByText map[string]hotline.Party) {
		for _, text := range slices.Sorted(maps.Keys(partyByText)) {
			add(code, text)
			list[len(list)-1].About = []string{string(partyByText[text])}
		}
	}
	add("node-stuck", errorText(n.pulse.Stuck()))
	if n.pulse.Disk.Slow() {
		add(diskSlow, "a write to the disk takes more than 3 seconds")
	}
	if n.logQueue.Stalled() {
		add("log-unread", fmt.Sprintf("nobody reads what the node writes to standard error; %d lines were dropped",
			n.logQueue.Dropped()))
	}
	lags := errorText(n.store.Complete())
	switch err := n.heads.MaySign(); {
	case n.heads.Recovery.InProgress():
		add(ready.Recovering, n.heads.Recovery.DescribeProgress())
	case hotline.CodeOf(err) == hotline.CodeBusy: // the node is only temporarily unable to sign
		lags = cmp.Or(lags, "this node is still reading its group's log")
	default:
		add(ready.CannotSign, errorText(err))
	}
	add(ready.NodeLags, cmp.Or(lags, n.local.board.Alarm()))
	if n.opt.ConfigChanged != nil && n.opt.ConfigChanged() {
		add(ready.ConfigChanged,
			"the configuration has changed, or a password file that it names has changed or is gone, "+
				"but the node still runs with the old settings")
	}
	if n.opt.RestartFaults != nil {
		add("no-restart", n.opt.RestartFaults()...)
	}
	add(ready.LadderLost, errorText(n.heads.CheckLostLaddersReplaced()))
	add(ready.ClosedEarly, errorText(n.heads.CheckPreviousGenerationHeads()))
	addAboutParties(ready.LogDisputed, n.peers.deliverer.disputeAlarms())
	addAboutParties(ready.LogDisputed, n.local.collector.DisputeAlarms())
	addAboutParties("directory-differs", n.peers.deliverer.directoryDiffersAlarms())
	addAboutParties("peer-directory-unused", n.peers.deliverer.unused.alarms())
	list = append(list, n.peers.receiver.unimported.findings(n.docs.OwnDirectory())...)
	addAboutParties(ready.PeerLostLog, n.peers.deliverer.pendingRedeliveryAlarms())
	add(ready.SendAgain, n.peers.deliverer.refusedRedeliveryAlarms()...)
	add(ready.WrongKeys, errorText(n.checkHoldsGroupKeys()))
	add("node-not-moved", n.moves.Alarms()...)
	add("node-key-replaced", n.replacedNodeKeyAlarm())
	add("retired-key-used", n.heads.RetiredKeyAlarms()...)
	add(ready.RetiredKeyMissing, n.keys.DescribeMissingRetiredKeys(), n.rotation.MissingKeyAlarm())
	add(ready.KeyNotDestroyed, n.rotation.UndestroyedKeyAlarm())
	if jump, _ := n.clock.HeldJump(); jump != 0 {
		add(ready.ClockJumped, fmt.Sprintf("the machine's clock has jumped by %v, and the node keeps its earlier time",
			jump.Round(time.Second)))
	}
	if n.group.LacksClockQuorum() {
		add(ready.ClockWrong, "time is not proven: no majority of the group's clocks agrees with this node's, and deadlines wait")
	}
	add(ready.BadDocument, errorText(n.docs.Folder.Fault()))
	add(ready.BadDocument, n.roster.Cache.LastWriteError(), n.refusedDirectoryAlarm())
	add(ready.AmendmentWaits, n.local.checker.BlockedAmendmentAlarm(), n.peers.deliverer.peersRefuseAmendmentAlarm())
	if n.group.Leading.Load() { // only the leader collects cosignatures
		add(ready.NotWitnessed, n.local.cosigned.MissingCosignatureAlarm())
		refusing, unreachable := n.local.collector.Outside.Alarms()
		add(ready.WitnessRefuses, refusing...)
		add(ready.NotWitnessed, unreachable...)
	}
	add("address-unconfirmed", n.local.addresses.UnconfirmedAlarm())
	add(ready.GatewayFails, n.peers.gateway.Alarms()...)
	addAboutParties(ready.ProxyFails, n.peers.endpoint.ProxyFaults())
	add(ready.HeartbeatFails, n.local.heartbeat.Alarm())
	addAboutParties(ready.PeerForked, n.local.witness.ForkAlarms())
	add(ready.BackupOld, n.local.backups.Alarm())
	add("files-yield", n.peers.files.RoomAlarm())
	add("files-unlisted", n.peers.files.CatalogAlarm())
	add(ready.SensorDeaf, n.local.sensors.Alarms()...)
	if more := len(list) - maxFaults; more > 0 {
		list = list[:maxFaults]
		add(ready.More, fmt.Sprintf("%d more faults are in the node's log", more))
	}
	return list
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// checkHoldsGroupKeys returns an error if the directory in force names group keys that this node
// lacks: peers would refuse what it signs, and it could not open what they send.
func (n *Node) checkHoldsGroupKeys() error {
	d := n.docs.OwnDirectory()
	if err := n.keys.CheckHoldsKeys(keyring.GroupKeyIDs(d)); err != nil {
		return fmt.Errorf("the group's keys in %s differ from those in directory %d: %w", n.cfg.Keys.Dir, d.Number, err)
	}
	return nil
}

// replacedNodeKeyAlarm returns an alarm text if our directory lists another TLS key for this node
// than the one that it has started with. Only the old key can bring the directory to a peer.
func (n *Node) replacedNodeKeyAlarm() string {
	d := n.docs.NewestOwnDirectory()
	if self := d.Node(n.cfg.Node); self == nil || self.Key == n.keys.TLS.Public() {
		return ""
	}
	text := fmt.Sprintf("directory %d lists a new key for this node, which still runs with the old one", d.Number)
	var lacking []string
	for _, p := range n.peers.line.Status() {
		if slices.ContainsFunc(p.Nodes, func(x link.NodeStatus) bool { return x.State == link.StateUp }) {
			lacking = append(lacking, string(p.Party))
		}
	}
	if len(lacking) > 0 {
		text += "; wait a minute first, because that directory has not reached " + strings.Join(lacking, ", ")
	}
	return text
}

// lacksKeysOfAnotherVoter returns the error of checkHoldsGroupKeys if another voter could do
// better. Otherwise the lead would only go round.
func (n *Node) lacksKeysOfAnotherVoter() error {
	err := n.checkHoldsGroupKeys()
	if err == nil {
		return nil
	}
	var voters []string
	n.store.View(func(s *ledger.State) { voters = slices.Clone(s.Voters()) })
	lacks := func(f ready.Finding) bool { return f.Code == ready.WrongKeys }
	for _, x := range n.local.poller.Reports() {
		if x.Name != n.cfg.Node && x.Silent == 0 && slices.Contains(voters, x.Name) && !slices.ContainsFunc(x.Faults, lacks) {
			return err
		}
	}
	return nil
}

const diskSlow ready.Code = "disk-slow"

// quorumNeedsSlowDisk reports whether this node's entries must wait for another voter's slow disk.
func (n *Node) quorumNeedsSlowDisk() bool {
	others := n.group.OtherVoters()
	quick, slow := 0, 0
	for _, x := range n.local.poller.Reports() {
		switch {
		case x.Silent != 0 || !slices.Contains(others, x.Name):
		case slices.ContainsFunc(x.Faults, func(f ready.Finding) bool { return f.Code == diskSlow }):
			slow++
		default:
			quick++
		}
	}
	return slow > 0 && quick < (len(others)+1)/2
}

// minFreeDisk is the free space, in bytes, below which the node reports itself unhealthy.
const minFreeDisk = 1 << 20

// Healthy returns nil if this process can serve: its work moves, its log is complete, its disk has
// room, the group has a leader, and it may sign.
func (n *Node) Healthy() error {
	if err := n.pulse.Stuck(); err != nil {
		return err
	}
	if err := n.store.Complete(); err != nil {
		return err
	}
	if free, size := files.Space(n.cfg.Data); size > 0 && free < minFreeDisk {
		return errors.New("the disk is full")
	}
	if _, ok := n.group.Leader(); !ok {
		return errors.New("the group has no leader")
	}
	return n.heads.MaySign()
}

// canAcceptStatements reports whether a peer's statement would get a receipt now. Peers learn
// nothing else about our readiness.
func (n *Node) canAcceptStatements() bool {
	return n.isStarted() && n.Healthy() == nil && n.checkHoldsGroupKeys() == nil
}

// isFitToLead reports whether this node would keep the lead, as far as its log and keys go.
func (n *Node) isFitToLead() bool {
	return n.canAcceptStatements() && n.docs.NewestOwnDirectory().Node(n.cfg.Node) != nil
}

// alertDesksToSilentNodes logs the unreachable nodes of our group, and alerts the desks that watch
// this node.
func (n *Node) alertDesksToSilentNodes() {
	var list []ledger.Effect
	for _, text := range n.SilentNodes() {
		n.log.Error(text)
		list = append(list, ledger.Effect{Type: ledger.Wake, Time: n.now(), Text: text})
	}
	n.local.watchers.Notify(list)
}

// SilentNodes returns one sentence for each other node of the group that does not answer this node.
func (n *Node) SilentNodes() (list []string) {
	for _, f := range n.Ready().Findings {
		if f.Code == ready.NodeSilent {
			list = append(list, f.String())
		}
	}
	return list
}

// acceptConfirmedClockJump accepts a jump of the system clock, which the node has ignored so far,
// if the clocks of the group's other nodes and of the peers agree with it.
func (n *Node) acceptConfirmedClockJump() {
	jump, age := n.clock.HeldJump()
	if jump == 0 {
		return
	}
	leads := slices.Collect(maps.Values(n.peers.lines.clockOffsets(n.peers.line.Status(), n.now()-group.Millis(age))))
	for _, x := range n.local.poller.Reports() {
		if x.Name != n.cfg.Node && x.Silent == 0 && !x.Unreported {
			leads = append(leads, x.Ahead)
		}
	}
	if followed := n.clock.ConfirmJump(leads); followed != 0 {
		n.log.Warn("other clocks confirm a jump of this machine's clock, so the node follows it", "jump", followed)
	}
}

// earliestRotaEnd returns when the first duty rota in the current ladders runs out, or 0 if none
// does.
func (n *Node) earliestRotaEnd() (t hotline.Time) {
	n.store.View(func(s *ledger.State) {
		for _, l := range s.Ladders() {
			if end := rota.FirstEnd(l, s.Time()); t == 0 || end != 0 && end < t {
				t = end
			}
		}
	})
	return t
}

// Ready reports whether the party can warn and be warned, as far as this node knows. The other
// nodes' reports are at most a few seconds old.
func (n *Node) Ready() ready.Report { return n.local.checker.Check() }
