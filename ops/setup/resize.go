package setup

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
)

// Addition describes the machines that join a group.
type Addition struct {
	Addresses []string // IP:port of each new machine
	// folder or configuration file to copy the settings from; if empty, the user is asked
	Settings        string
	WithoutChannels bool // accept settings without a page channel
}

// AddNodes signs one directory with a new node for each address that is not listed yet, and makes
// the folders of those nodes.
func (c *Ceremony) AddNodes(a Addition) (*Changed, error) {
	j := &nodeJobs{newEditor(c)}
	addresses, err := parseNewAddresses(a.Addresses)
	if err != nil {
		return nil, err
	}
	words := []string{"hotline node add"}
	for _, addr := range slices.SortedFunc(slices.Values(addresses), netip.AddrPort.Compare) {
		words = append(words, strict.Shell(addr.String()))
	}
	edit := func() error { return j.addNodesToDraft(addresses, a) }
	changed, err := j.runDirectoryChange(job{name: strings.Join(words, " "), edit: edit})
	if err != nil {
		return nil, err
	}
	changed.Next, err = j.additionInstructions(addresses)
	return changed, err
}

func parseNewAddresses(given []string) (addresses []netip.AddrPort, err error) {
	seen := map[netip.AddrPort]bool{}
	for _, text := range splitList(strings.Join(given, " ")) {
		addr, err := parseNodeAddress(text)
		if err != nil {
			return nil, fault.Wrong("", "%v", err)
		}
		addr = netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port()) // or one machine could be listed twice
		if seen[addr] {
			return nil, fault.Wrong("", "%s is named twice: give each node its own address", addr)
		}
		seen[addr] = true
		addresses = append(addresses, addr)
	}
	if len(addresses) == 0 {
		return nil, fault.Wrong("", "no address is named: write IP:port for each new machine")
	}
	return addresses, nil
}

// nodeAt returns the node that a directory lists at an address, or nil.
func nodeAt(d *hotline.SignedDirectory, addr netip.AddrPort) *hotline.Node {
	for i := range d.Nodes {
		if d.Nodes[i].Addr == addr.String() {
			return &d.Nodes[i]
		}
	}
	return nil
}

func (j *nodeJobs) addNodesToDraft(addresses []netip.AddrPort, a Addition) error {
	held := j.ourDirectory()
	if !held.KeepsLog() {
		return fault.Refuse(hotline.CodeNeed, "open a log first, as the comment on post in "+PageFile+" says",
			"%s has no nodes, so a new node has no group to join", j.party)
	}
	var fresh []netip.AddrPort
	for _, addr := range addresses {
		if listed := nodeAt(held, addr); listed != nil {
			j.People.Tell("    %s is the address of %s already, so nothing changes for it.", addr, listed.Name)
			if a.Settings != "" && j.isNodeAddedLater(listed.Name) {
				j.People.Tell("    WARNING: %s keeps the settings that it got when it was added. If they were not those of %s, "+
					"correct its %s by hand.", listed.Name, a.Settings, ConfigFile)
			}
		} else {
			fresh = append(fresh, addr)
		}
	}
	if len(fresh) == 0 {
		return errNoChange
	}
	size := len(j.directoryFile.Nodes) + len(fresh)
	if size > hotline.MaxNodes {
		return fault.Refuse(hotline.CodeDocument, "name fewer addresses; to change a machine, run hotline node replace",
			"%s would have %d nodes, and a group has at most %d", j.party, size, hotline.MaxNodes)
	}
	model, err := j.chooseConfigToCopy(held.Nodes[0].Name, a.Settings, a.WithoutChannels)
	if err != nil {
		return err
	}
	for _, addr := range fresh {
		if err := j.addNodeToDraft(addr, model.file); err != nil {
			return err
		}
	}
	j.People.Tell("    %s", describeSurvival(size))
	return nil
}

func (j *nodeJobs) addNodeToDraft(addr netip.AddrPort, settingsFile string) error {
	name := j.unusedNodeName()
	if err := j.confirmUnlikelyAddress(name, j.ourDirectory().Nodes[0], addr); err != nil {
		return err
	}
	// Each node needs a fresh copy of the template, because inheritConfig edits it.
	model, err := j.readNodeTemplate(settingsFile)
	if err != nil {
		return err
	}
	if left := model.dropTasksOfOneMachine(); len(left) > 0 {
		j.People.Tell("    %s does not take over %s from %s", name, strings.Join(left, " or "), model.cfg.Node)
	}
	return j.makeInheritingNode(model, name, addr)
}

// describeSurvival says which failures a group of that size survives.
func describeSurvival(nodes int) string {
	switch nodes {
	case 1:
		return "WARNING: one node survives no failure. If its disk is lost, so is all since the last backup."
	case 2:
		return "WARNING: two nodes stop if either fails. Do not stay at two."
	case 3:
		return "Three nodes keep working if one fails."
	case 4:
		return "Four nodes keep working if one fails, as three do. They stop if two fail."
	}
	return "Five nodes keep working if two fail."
}

// additionInstructions returns the steps on the machines. They are derived from the party's folder,
// so a repeated run prints them again.
func (j *nodeJobs) additionInstructions(addresses []netip.AddrPort) ([]Step, error) {
	d := j.ourDirectory()
	for _, addr := range addresses {
		if n := nodeAt(j.ourDirectory(), addr); n != nil && j.directoryToJoinWith(n.Name).Number < d.Number {
			d = j.directoryToJoinWith(n.Name)
		}
	}
	check := Step{Text: "At a desk, check until each node is a voter. Only then is the change complete:",
		Command: j.hotline("node list")}
	var added, earlier []hotline.Node
	for _, n := range d.Nodes {
		isNamed := slices.ContainsFunc(addresses, func(a netip.AddrPort) bool { return a.String() == n.Addr })
		if isNamed && j.isNodeAddedLater(n.Name) {
			added = append(added, n)
		} else {
			earlier = append(earlier, n)
		}
	}
	if len(added) == 0 || len(earlier) == 0 {
		return []Step{check}, nil
	}
	steps := []Step{firewallStep(added...), j.importOnNodeStep(j.pathOfDirectory(d), earlier[0].Name)}
	for _, n := range added {
		start, err := j.stepsToStartNewNode(&n)
		if err != nil {
			return nil, err
		}
		steps = append(steps, start...)
	}
	steps = append(steps, check, Step{Text: "If a node stays without a vote, this says why. For a wrong address, " +
		"run hotline node replace NODE --addr ADDRESS here:", Command: j.hotline("ready")}, j.connectDesksStep())
	// An error only drops this step, because the folder may have left for its machine.
	cfg, _, err := readNodeConfig(j.pathInFolder(added[0].Name, ConfigFile))
	if err == nil && len(earlier) == 1 && cfg.Group.DiskWait.Duration >= onlyNodeDiskWait {
		steps = append(steps, Step{Text: "The nodes have the long disk_wait of an only node, so a leader with a " +
			"stalled disk would stay that long. Unless your machines need it, remove that line from each " +
			ConfigFile + ", and restart one node at a time."})
	}
	return steps, nil
}

// onlyNodeDiskWait is the disk_wait that earlier releases advised for a party's only node.
const onlyNodeDiskWait = time.Minute

// RemoveNode signs a directory without one node.
func (c *Ceremony) RemoveNode(name string) (*Changed, error) {
	j := &nodeJobs{newEditor(c)}
	name = strict.Party(name)
	edit := func() error { return j.removeNodeFromDraft(name) }
	changed, err := j.runDirectoryChange(job{name: "hotline node remove " + name, edit: edit})
	if err != nil {
		return nil, err
	}
	changed.Next = j.removalInstructions(name, changed.File)
	return changed, nil
}

func (j *nodeJobs) removeNodeFromDraft(name string) error {
	held := j.ourDirectory()
	lists := func(d *hotline.SignedDirectory) bool { return d.Node(name) != nil }
	switch {
	case !held.KeepsLog() || !slices.ContainsFunc(j.docs.Of(j.party), lists):
		return j.unknownNodeError(name)
	case !lists(held):
		j.People.Tell("    %s has left the directory already, so nothing changes.", name)
		return errNoChange
	case len(held.Nodes) == 1:
		return fault.Refuse(hotline.CodeNeed, "first add another with hotline node add",
			"%s is the last node of %s, and holds its log", name, j.party)
	}
	if err := j.dropNodeFromDraft(name); err != nil {
		return err
	}
	j.People.Tell("    %s", describeSurvival(len(j.directoryFile.Nodes)))
	return nil
}

// stepsToFinishAddition returns what must precede the import of a removal, if a node that stays may
// still have to join with the help of the one that leaves.
func (j *nodeJobs) stepsToFinishAddition(leaving, removalPath string) []Step {
	for _, n := range slices.Backward(j.ourDirectory().Nodes) {
		both := j.directoryToJoinWith(n.Name)
		if both.Node(leaving) == nil || j.firstDirectoryWith(leaving) >= j.firstDirectoryWith(n.Name) {
			continue
		}
		return []Step{
			{Text: fmt.Sprintf("If %[1]s does not vote yet, do NOT import this directory yet. First take the steps for "+
				"adding %[1]s: import %[2]s on %[3]s, and start %[1]s. Wait until this shows it as a voter:",
				n.Name, j.pathOfDirectory(both), leaving), Command: j.hotline("node list")},
			j.connectDesksStep(),
			{Text: "The other parties must have connected too. On " + n.Name + ", wait until this names no line-down:",
				Command: j.hotlined("ready --config " + j.packagedConfigOf(n.Name))},
			{Text: "Carry " + removalPath + " there. Go on only when this prints no WARNING:",
				Command: j.importOnNodeStep(removalPath, n.Name).Command + " --dry-run"}}
	}
	return nil
}

func (j *nodeJobs) removalInstructions(name, path string) []Step {
	var staying []string
	for _, n := range j.ourDirectory().Nodes {
		staying = append(staying, n.Name)
	}
	steps := []Step{{Text: "At a desk, check that the nodes that stay are up: " + strings.Join(staying, ", ") +
		". If a node that you removed earlier is still a voter, finish that removal first:",
		Command: j.hotline("node list")}}
	steps = append(j.stepsToFinishAddition(name, path), steps...)
	return append(steps,
		Step{Text: "If " + name + " has [[sensor]] or [envelopes] in its " + ConfigFile + ", set them up on a node that stays."},
		j.importOnNodeStep(path, staying[0]),
		Step{Text: "Keep " + name + " running, and remove no other node, until this no longer shows it as a voter:",
			Command: j.hotline("node list")},
		j.stopNodeStep(name),
		wipeDiskStep)
}
