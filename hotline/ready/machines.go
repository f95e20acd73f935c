package ready

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
)

func (c *readinessChecker) checkGroupHealth() {
	if c.Leader == "" {
		c.reportNoLeader()
	} else {
		c.checkLeaderLasts()
	}
	c.checkDistances()
	if lead := c.LogTime - c.Now; lead > hotline.Time(hotline.SkewMark.Milliseconds()) {
		c.addFinding(LogTimeAhead, []string{c.Self}, "the log's time, %s, is %v ahead of the clock of %s",
			formatDate(c.LogTime), (time.Duration(lead) * time.Millisecond).Round(time.Minute), c.Self)
	}
	var mute, builds []string
	versions := map[hotline.Build]bool{}
	for i := range c.Nodes {
		n := &c.Nodes[i]
		switch {
		case n.Silent != 0:
			c.reportSilent(n)
			continue
		case n.Unreported:
			builds = append(builds, n.Name+" runs an older version, which reports nothing about itself")
		default:
			builds = append(builds, n.Name+" runs "+n.Build.String())
			c.checkNode(n)
			c.checkCertificates(n)
			c.checkOfficerAddresses(n)
			if len(n.Channels) == 0 {
				mute = append(mute, n.Name)
			}
		}
		versions[n.Build] = true
	}
	c.compareOfficerAddresses()
	c.compareHeartbeats()
	c.compareFileLimits()
	c.adviseOnStandingIn()
	if len(versions) > 1 {
		c.addFinding(MixedVersions, nil, "the nodes differ: %s", joinNames(builds))
	}
	neverPaged := c.Directory != nil && c.Convention != nil &&
		(c.Convention.Observes(c.Directory.Party) || c.Convention.IsAdviser(c.Directory.Party))
	if len(mute) > 0 && !neverPaged {
		f := c.addFinding(NoChannel, mute,
			"no page channel is configured on %s: unless another node pages instead, only an open console wakes people",
			joinNames(mute))
		if slices.Contains(mute, c.Leader) && !c.followerWakes(nil) {
			f.Severity = Broken
		}
	}
	if c.Directory == nil || c.Leader == "" {
		return
	}
	for _, n := range c.Directory.Nodes {
		if !slices.Contains(c.Voters, n.Name) {
			c.addFinding(NodeNotVoting, []string{n.Name},
				"node %s is in the directory, but has not joined the group", n.Name)
		}
	}
	c.adviseOnLeavingVoters()
	c.adviseOnGroupOfTwo()
}

// followerWakes reports whether a follower would page in the leader's place, and reach these
// officers.
func (c *readinessChecker) followerWakes(officers []string) bool {
	if !slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Name == c.Leader && n.Wakes != nil }) {
		return false
	}
	return slices.ContainsFunc(c.Nodes, func(n Node) bool {
		misses := func(officer string) bool {
			return slices.Contains(n.CutOff, officer) || slices.Contains(n.Unreachable, officer)
		}
		return n.Name != c.Leader && n.Wakes != nil && *n.Wakes && !slices.ContainsFunc(officers, misses)
	})
}

// adviseOnStandingIn says that nodes of an older release do not page for each other.
func (c *readinessChecker) adviseOnStandingIn() {
	var older []string
	for _, n := range c.Nodes {
		if n.Silent == 0 && n.Wakes == nil {
			older = append(older, n.Name)
		}
	}
	if len(older) > 0 && len(older) < len(c.Nodes) {
		c.advice = append(c.advice, "while the versions differ, urgent pages may be lost if a page channel fails "+
			"on the leader: upgrade "+joinNames(older))
	}
}

// reportSilent reports a node that does not answer. If it still leads, it can dial but not be
// dialled, and no officer's statement reaches it.
func (c *readinessChecker) reportSilent(n *Node) {
	f := c.addFinding(NodeSilent, []string{n.Name}, "node %s of this group has not answered since %s",
		n.Name, formatDate(n.Silent))
	switch {
	case n.Name == c.Leader:
		f.Severity = Broken
		f.Text += ", but it leads: officers cannot send or acknowledge"
		f.Fix = "on that node, run hotlined check, and check listen and the firewall; start any node that is stopped"
	case len(c.votersMissingFromMajority()) > 0:
		f.Fix = "see no-leader"
	case c.Directory != nil && c.Directory.Node(n.Name) == nil:
		f.Fix = "it has left the directory: the group drops it once the listed nodes run and vote"
	}
}

// compareFileLimits reports nodes that delete files at different ages. One of them either breaks
// the party's law or loses its evidence.
func (c *readinessChecker) compareFileLimits() {
	var names, limits []string
	distinct := map[time.Duration]bool{}
	for _, n := range c.Nodes {
		if n.FileLimit == nil {
			continue
		}
		distinct[*n.FileLimit] = true
		names = append(names, n.Name)
		if *n.FileLimit == 0 {
			limits = append(limits, n.Name+" keeps them")
		} else {
			limits = append(limits, fmt.Sprintf("%s deletes them after %d days", n.Name, *n.FileLimit/(24*time.Hour)))
		}
	}
	if len(distinct) > 1 {
		c.addFinding(fileLimitDiffers, names, "the nodes differ about old files: %s", joinNames(limits))
	}
}

// compareHeartbeats reports the nodes that lack a heartbeat which others have.
func (c *readinessChecker) compareHeartbeats() {
	nodes := map[bool][]string{}
	for _, n := range c.Nodes {
		if n.Heartbeat != nil {
			nodes[*n.Heartbeat] = append(nodes[*n.Heartbeat], n.Name)
		}
	}
	if len(nodes) > 1 {
		c.addFinding(HeartbeatMissing, nodes[false],
			"no heartbeat is configured on %s: while such a node leads, the outside service takes the group for dead",
			joinNames(nodes[false]))
	}
}

func (f *Facts) ownDiskIsSlow() bool {
	return slices.ContainsFunc(f.Nodes, func(n Node) bool {
		return n.Name == f.Self && slices.ContainsFunc(n.Faults, func(x Finding) bool { return x.Code == diskSlow })
	})
}

// withReportedLeader takes the leader from the other nodes' reports if our disk is slow. Raft
// learns of a new leader only after a write.
func (f *Facts) withReportedLeader() *Facts {
	i := slices.IndexFunc(f.Nodes, func(n Node) bool { return n.Leads && n.Name != f.Self })
	if f.Leader != "" || i < 0 || !f.ownDiskIsSlow() {
		return f
	}
	led := *f
	led.Leader = f.Nodes[i].Name
	return &led
}

// reportNoLeader reports that this node knows no leader. It claims no more than that, since the
// other nodes may well have one.
func (c *readinessChecker) reportNoLeader() {
	switch missing := c.votersMissingFromMajority(); {
	case c.Removed:
		f := c.addFinding(NoLeader, nil, "node %s has left the directory, and sees no leader", c.Self)
		f.Fix = "run hotlined ready on a node of the directory; keep this node running until that has a leader, " +
			"and hotline node list no longer shows this one as a voter; then stop it for good"
	case c.Unjoined:
		f := c.addFinding(NoLeader, nil, "node %s has not joined its group: no leader has sent it the log", c.Self)
		f.Fix = "on a running node, run hotlined import FILE with the directory that lists this node; " +
			"check its address and the firewalls; if this node has run before, its data is missing: stop it, " +
			"check that its volume is mounted, and run hotlined ready on another node"
	case len(missing) > 0:
		f := c.addFinding(NoLeader, nil, "node %s sees no leader, and the voters are no majority without %s",
			c.Self, joinNames(missing))
		f.Fix = adviceToRegainMajority(missing)
	case c.ownDiskIsSlow():
		f := c.addFinding(NoLeader, nil, "node %s sees no leader, perhaps only because its disk is slow", c.Self)
		f.Fix = "run hotlined ready on another node; if that has a leader, see disk-slow; if not, start the nodes that are down"
	default:
		c.addFinding(NoLeader, nil, "node %s sees no leader", c.Self)
	}
}

func (c *readinessChecker) checkNode(n *Node) {
	about := []string{n.Name}
	if n.Lagging {
		c.addFinding(NodeLags, about, "node %s is behind its group, at %d entries", n.Name, n.Size)
	}
	if n.Ahead.Abs() > hotline.MaxClockSkew {
		c.addFinding(ClockWrong, []string{n.Name, c.Self}, "the clocks of %s and %s differ by %v", n.Name,
			c.Self, n.Ahead.Abs().Round(time.Second))
	}
	c.checkDisk(n)
	if len(n.Failing) > 0 {
		format := "the page channel %s of %s fails"
		if len(n.Failing) > 1 {
			format = "the page channels %s of %s fail"
		}
		f := c.addFinding(ChannelFails, about, format, joinNames(n.Failing), n.Name)
		cutOff := c.pagedOfficers(n.CutOff)
		if len(cutOff) > 0 {
			f.Text += ", and no other channel reaches " + joinNames(cutOff)
		}
		wakesNobody := len(n.Failing) == len(n.Channels) ||
			len(cutOff) > 0 && c.hasPageForOnly(slices.Concat(n.CutOff, n.Unreachable))
		switch {
		case n.Name != c.Leader || !wakesNobody:
		case c.followerWakes(cutOff):
			f.Text += "; another node sends the pages (only the urgent ones, if either runs 0.8)"
		default:
			f.Severity = Broken
		}
	}
	var absent []string
	for _, l := range c.Ladders {
		for _, r := range l.Contacts {
			absent = append(absent, r.Channels...)
		}
	}
	absent = slices.DeleteFunc(uniqueNames(absent), func(name string) bool { return slices.Contains(n.Channels, name) })
	if len(absent) > 0 && len(n.Channels) > 0 {
		c.addFinding(ChannelMissing, about, "the ladder names the page channel %s, which %s lacks",
			joinNames(absent), n.Name)
	}
}

// checkDisk reports a disk that runs out of space or of inodes. It counts as full only below both a
// percentage and a fixed amount. A percentage alone would give false alarms on a large disk, and a
// fixed amount alone on a small one.
func (c *readinessChecker) checkDisk(n *Node) {
	about := []string{n.Name}
	if n.DiskFree < min(n.DiskSize/10, 20<<30) {
		f := c.addFinding(DiskFull, about, "the disk of %s has %d MiB free, %d %% of its size", n.Name,
			n.DiskFree>>20, n.DiskFree*100/n.DiskSize)
		if n.DiskFree < min(n.DiskSize/50, 256<<20) {
			f.Severity = Broken
		}
	}
	if n.InodesFree < min(n.Inodes/10, 10_000) {
		f := c.addFinding(DiskFull, about, "the disk of %s has %d inodes free, and each new file needs one", n.Name,
			n.InodesFree)
		f.Fix = "remove other programs' files from that disk, or enlarge it (df -i counts inodes): " +
			"a node that cannot write stops"
		if n.InodesFree < min(n.Inodes/50, 100) {
			f.Severity = Broken
		}
	}
}

func (c *readinessChecker) checkCertificates(n *Node) {
	for _, channel := range slices.Sorted(maps.Keys(n.CertificatesEnd)) {
		end := n.CertificatesEnd[channel]
		text := fmt.Sprintf("the page channel %s of %s needs a certificate that is valid only until %s",
			channel, n.Name, formatDate(end))
		switch {
		case end <= c.Now: // channel-fails says what follows from that
			c.addFinding(certificateEnds, []string{n.Name}, "%s", text).Severity = Degraded
		case end <= c.Now+certificateWarning:
			c.addFinding(certificateEnds, []string{n.Name}, "%s", text).Date = end
		case end <= c.Now+horizon:
			c.advice = append(c.advice, text+": see that it is renewed")
		}
	}
}

// checkOfficerAddresses reports the officers who would be paged, and whose address a node lacks.
func (c *readinessChecker) checkOfficerAddresses(n *Node) {
	if names := c.pagedOfficers(n.Unreachable); len(names) > 0 {
		f := c.addFinding(NoAddress, append([]string{n.Name}, names...),
			"pages would go to %s, whom no page channel of %s can reach", joinNames(names), n.Name)
		if n.Name == c.Leader && c.hasPageForOnly(n.Unreachable) {
			f.Severity = Broken
		}
	}
	if names := c.pagedOfficers(n.Unaddressed); len(names) > 0 {
		c.addFinding(NoAddress, append([]string{n.Name}, names...),
			"%s lacks an address for %s: no phone rings for them, unless a shared address or a spare "+
				"channel leads to one; syslog and chats wake nobody by themselves", n.Name, joinNames(names))
	}
}

// compareOfficerAddresses reports the officers for whom the nodes have different addresses on one
// channel. It looks beyond the ladders, because technicians and substitutes are paged too. Officers
// over whom the nodes split in the same way share a finding.
func (c *readinessChecker) compareOfficerAddresses() {
	if c.Directory == nil {
		return
	}
	var channels []string
	for _, n := range c.Nodes {
		channels = slices.AppendSeq(channels, maps.Keys(n.AddressDigests))
	}
	for _, channel := range uniqueNames(channels) {
		officers := map[string][]string{} // by the description of the split
		for _, o := range c.Directory.Officers {
			if sides := c.groupNodesBy(func(n *Node) string { return n.AddressDigests[channel][o.Name] }); len(sides) > 1 {
				split := describeSplit(sides)
				officers[split] = append(officers[split], o.Name)
			}
		}
		for _, split := range slices.Sorted(maps.Keys(officers)) {
			names := uniqueNames(officers[split])
			c.addFinding(AddressDiffers, names,
				"the nodes have different addresses for %s on the page channel %s (%s): "+
					"a page goes to the leader's", joinNames(names), channel, split)
		}
	}
}

func describeSplit(sides []string) string { return "one on " + strings.Join(sides, "; another on ") }

// groupNodesBy returns, for each digest, the names of the nodes that report it. A node that reports
// none is left out: it may use other channels, or run an older version.
func (c *readinessChecker) groupNodesBy(digestOf func(*Node) string) (sides []string) {
	var digests []string
	for _, n := range c.Nodes {
		digest := digestOf(&n)
		if i := slices.Index(digests, digest); i >= 0 {
			sides[i] += ", " + n.Name
		} else if digest != "" {
			digests, sides = append(digests, digest), append(sides, n.Name)
		}
	}
	return sides
}

// pagedOfficers returns those of the officers whom a ladder names or who are alone in a role,
// sorted.
func (c *readinessChecker) pagedOfficers(officers []string) (names []string) {
	names = c.soleHolders(officers)
	for _, l := range c.Ladders {
		for _, r := range slices.Concat(l.Owing, l.Receiving) {
			for _, name := range l.People(r.Targets) {
				if slices.Contains(officers, name) {
					names = append(names, name)
				}
			}
		}
	}
	return uniqueNames(names)
}

// soleHolders returns those of the officers who have a role for warnings that nobody else has. What
// needs that role pages them, whether or not a ladder names them.
func (c *readinessChecker) soleHolders(officers []string) (names []string) {
	if c.Directory == nil || !c.Convention.May(c.Directory.Party, hotline.ActAlert) {
		return nil
	}
	for _, role := range []hotline.Role{hotline.Liaison, hotline.Operator, hotline.Releaser} {
		var holders []string
		for i := range c.Directory.Officers {
			if o := &c.Directory.Officers[i]; o.Has(role) && isOfficerActive(o, c.Now) {
				holders = append(holders, o.Name)
			}
		}
		if !slices.ContainsFunc(holders, func(name string) bool { return !slices.Contains(officers, name) }) {
			names = append(names, holders...)
		}
	}
	return names
}

// hasPageForOnly reports whether some rung or role would now page none but these officers.
func (c *readinessChecker) hasPageForOnly(officers []string) bool {
	other := func(name string) bool { return !slices.Contains(officers, name) }
	for _, l := range c.Ladders {
		for _, r := range slices.Concat(l.Owing, l.Receiving) {
			if onCall := l.OnCall(r.Targets, c.Now); len(onCall) > 0 && !slices.ContainsFunc(onCall, other) {
				return true
			}
		}
	}
	return len(c.soleHolders(officers)) > 0
}

// deliveringNodes returns the nodes over whose lines statements leave: the leader, and the voters
// that carry for it.
func (c *readinessChecker) deliveringNodes() []Node {
	sender := c.Self
	if slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Name == c.Leader && n.Silent == 0 && !n.Unreported }) {
		sender = c.Leader
	}
	carried := slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Name == c.Leader && n.Carries })
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n Node) bool {
		return n.Name != sender && !(carried && n.Carries && slices.Contains(c.Voters, n.Name))
	})
}

func (c *readinessChecker) deliveringNodeReports(code Code) bool {
	return slices.ContainsFunc(c.deliveringNodes(), func(n Node) bool {
		return slices.ContainsFunc(n.Faults, func(f Finding) bool { return f.Code == code })
	})
}

// brokenLines returns the lines that none of the delivering nodes has. One is down only if none of
// them is connected.
func (c *readinessChecker) brokenLines() map[hotline.Party]string {
	nodes := c.deliveringNodes()
	states, lacking := map[hotline.Party]string{}, map[hotline.Party]int{}
	for _, n := range nodes {
		for _, l := range n.Lines {
			lacking[l.Party]++
			if states[l.Party] != "silent" {
				states[l.Party] = l.State
			}
		}
	}
	maps.DeleteFunc(states, func(p hotline.Party, _ string) bool { return lacking[p] < len(nodes) || c.isAdviser(p) })
	return states
}

// checkLinesToPeers reports the broken lines to other parties, and then the nodes that lack a line
// which the group still has.
func (c *readinessChecker) checkLinesToPeers() {
	if c.hasLeft() && c.JoinsAt == 0 {
		return // the other parties close their lines to us, and nobody can repair that
	}
	broken := c.brokenLines()
	byState := map[string][]string{}
	for _, p := range slices.Sorted(maps.Keys(broken)) {
		byState[broken[p]] = append(byState[broken[p]], string(p))
	}
	for _, state := range slices.Sorted(maps.Keys(byState)) {
		f := c.addPartyFinding(LineDown, byState[state], "the line to %s is %s", joinNames(byState[state]), state)
		if state == "silent" {
			f.Text += ": it is connected, but takes no statements"
			if c.deliveringNodeReports(CannotSign) {
				f.Fix = "fix cannot-sign first; " + f.Fix
				c.causes = []Code{CannotSign}
			}
		} else if c.deliveringNodeReports(ProxyFails) {
			f.Fix = "repair the proxy first: see proxy-fails below; " + f.Fix
		}
	}
	for _, n := range c.Nodes {
		var parties []string
		for _, l := range n.Lines {
			if broken[l.Party] == "" && !c.isAdviser(l.Party) {
				parties = append(parties, string(l.Party))
			}
		}
		if len(parties) > 0 {
			f := c.addFinding(LineDown, append([]string{n.Name}, parties...),
				"node %s has no line to %s: statements go through the other nodes", n.Name, joinNames(parties))
			f.Severity, f.Fix = Degraded, "check the uplink and the firewalls of that node (NETWORK.md)"
		}
	}
}

// faultsOfPeers are the faults that a node reports of another party. Their findings are about that
// party, or a desk would blame the node.
var faultsOfPeers = []Code{PeerForked, PeerLostLog, LogDisputed, "directory-differs", peerDirectoryUnused}

// reportNodeFaults reports the faults that the nodes detected themselves. A fault that several
// share becomes one finding.
func (c *readinessChecker) reportNodeFaults() {
	type fault struct {
		code   Code
		text   string
		broken bool // the node has found it worse than usual
	}
	var order []fault
	nodes := map[fault][]string{}
	parties := map[fault][]string{}
	for _, n := range c.Nodes {
		for _, f := range n.Faults {
			key := fault{f.Code, f.Text, f.Severity == Broken}
			if nodes[key] == nil {
				order = append(order, key)
			}
			nodes[key] = append(nodes[key], n.Name)
			parties[key] = append(parties[key], f.About...)
		}
	}
	for _, f := range order {
		x := c.addFinding(f.code, nodes[f], "%s: %s", joinNames(nodes[f]), f.text)
		named := uniqueNames(parties[f])
		x.nameInFix(named)
		if slices.Contains(faultsOfPeers, f.code) {
			x.About = named
		}
		stopsLeader := (f.code == nodeStuck || f.code == diskSlow) && slices.Contains(nodes[f], c.Leader)
		if f.broken || stopsLeader {
			x.Severity = Broken
		}
	}
}

// checkSomeNodeSigns keeps the report from saying that the party works while nothing can be signed.
// A node that is only reading its log is a small fault, unless it leads, or all are like it. Call
// it after all checks that may have named a cause.
func (c *readinessChecker) checkSomeNodeSigns() {
	var unable []string
	someSigns := false
	for _, n := range c.Nodes {
		if n.Unable {
			unable = append(unable, n.Name)
		} else if n.Silent == 0 {
			someSigns = true
		}
	}
	works := len(unable) == 0 || someSigns && !slices.Contains(unable, c.Leader)
	if works || slices.ContainsFunc(c.found, func(f Finding) bool { return f.Severity == Broken }) {
		return
	}
	f := c.addFinding(NodeLags, unable, "nothing shows that the group can sign: the log is not complete on %s",
		joinNames(unable))
	f.Severity = Broken
	f.Fix = "if the nodes have just started, wait and ask again; if not, " + usual[CannotSign].Fix
}

// isAdviser reports whether p is an adviser. No warning travels on the line to one, and an adviser
// need not keep its nodes running.
func (c *readinessChecker) isAdviser(p hotline.Party) bool {
	return c.Convention != nil && c.Convention.IsAdviser(p)
}

// adviceOnChannels names the page channels that the nodes do not all have alike, as after a reload
// that left one out. That is no finding, because two sites may page in different ways.
func (c *readinessChecker) adviceOnChannels() (advice []string) {
	// A node without any channel is a finding, and a silent one reports none.
	nodes := slices.DeleteFunc(slices.Clone(c.Nodes), func(n Node) bool { return len(n.Channels) == 0 })
	var channels []string
	for _, n := range nodes {
		channels = append(channels, n.Channels...)
	}
	for _, channel := range uniqueNames(channels) {
		var lacking, differences []string
		for _, n := range nodes {
			if !slices.Contains(n.Channels, channel) {
				lacking = append(lacking, n.Name)
			}
		}
		if len(lacking) > 0 {
			differences = append(differences, "is missing on "+joinNames(lacking))
		}
		if sides := c.groupNodesBy(func(n *Node) string { return n.ChannelDigests[channel] }); len(sides) > 1 {
			differences = append(differences, "has different settings ("+describeSplit(sides)+")")
		}
		if len(differences) > 0 {
			advice = append(advice, fmt.Sprintf("the page channel %s %s, and any node may lead: unless that is meant, %s",
				channel, strings.Join(differences, " and "), addPages))
		}
	}
	return advice
}

// adviceOnLeftOut names the officers who lack a channel that wakes their colleagues. What remains
// for them may be mail, which wakes few people. That is no finding, because it may be meant.
func (c *readinessChecker) adviceOnLeftOut() (advice []string) {
	leftOut := map[string][]string{}
	for _, n := range c.Nodes {
		for channel, officers := range n.LeftOut {
			leftOut[channel] = append(leftOut[channel], officers...)
		}
	}
	for _, channel := range slices.Sorted(maps.Keys(leftOut)) {
		if names := c.pagedOfficers(leftOut[channel]); len(names) > 0 {
			advice = append(advice, fmt.Sprintf("the page channel %[1]s wakes other officers, but has no address for %[2]s: "+
				"unless their other channels wake them at night, run sudo hotlined address OFFICER %[1]s=ADDRESS",
				channel, joinNames(names)))
		}
	}
	return advice
}

// adviceToEnableTCP returns advice to enable TCP on nodes that cannot be reached from a network
// that blocks UDP.
func (c *readinessChecker) adviceToEnableTCP() (advice []string) {
	var without []string
	for _, n := range c.Nodes {
		switch {
		case n.NoTCP:
			without = append(without, n.Name)
		case n.OtherTCPPort:
			advice = append(advice, "a network that blocks UDP may not reach "+n.Name+
				": give listen_tcp the port of listen in hotlined.toml, unless a gateway forwards that port")
		}
	}
	if len(without) > 0 {
		advice = append(advice, "a network that blocks UDP cannot reach "+joinNames(without)+
			": set listen_tcp in hotlined.toml and open that port (NETWORK.md, Listen on TCP)")
	}
	return advice
}

// adviceOnBackups names the nodes whose own backups have never worked, or says that none has tried.
// That is no finding, because a party may back up in another way.
func (c *readinessChecker) adviceOnBackups() (advice []string) {
	for _, n := range c.Nodes {
		if n.FirstBackupFails != "" {
			advice = append(advice, "no backup of "+n.Name+" has succeeded yet: "+n.FirstBackupFails)
		}
	}
	mayHaveOne := func(n Node) bool { return !n.NoBackup }
	if advice == nil && len(c.Nodes) > 0 && !slices.ContainsFunc(c.Nodes, mayHaveOne) {
		advice = append(advice, "no node has ever taken a backup: unless you take them at a desk, "+
			"run sudo hotlined backup on a node (RECOVERY.md, Back up)")
	}
	return advice
}
