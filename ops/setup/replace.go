package setup

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// nodeJobs add, remove, replace and move nodes.
type nodeJobs struct{ *editor }

// Replacement describes the machine that replaces a node.
type Replacement struct {
	Node    string // the node that leaves
	Address string // IP:port of the new machine; if empty, the user is asked
	// folder or configuration file to copy the settings from; if empty, the user is asked
	Settings        string
	WithoutChannels bool // accept settings without a page channel
	// Moves, if set, gives nodes new addresses instead: NODE=IP:PORT for each, parted by blanks.
	Moves string
}

// ReplaceNode signs a directory with a new node instead of an old one, and makes the new node's
// folder. The new node gets a name that no node has had: Raft must not mistake it for a voter that
// has forgotten its votes.
func (c *Ceremony) ReplaceNode(r Replacement) (*Changed, error) {
	j := &nodeJobs{newEditor(c)}
	if r.Moves != "" {
		return j.moveNodes(strings.Fields(r.Moves))
	}
	r.Node = strict.Party(r.Node)
	changed, err := j.runDirectoryChange(job{name: "hotline node replace " + r.Node,
		edit: func() error { return j.replaceNodeInDraft(r) }})
	if err != nil {
		return nil, err
	}
	changed.Next, err = j.replacementInstructions(r.Node)
	return changed, err
}

func (j *nodeJobs) replaceNodeInDraft(r Replacement) error {
	held := j.ourDirectory()
	old := held.Node(r.Node)
	if old == nil {
		return j.alreadyReplacedError(r)
	}
	if len(held.Nodes) == 1 {
		return fault.Refuse(hotline.CodeNeed,
			"move its folder and data to the new machine, or restore a backup there (MACHINES.md, Replace a machine); "+
				"if its disk is in other hands, run hotline key rotate --node-key",
			"%s is the only node of %s, so a new node has no group to copy the log from", r.Node, j.party)
	}
	addr, err := j.askNewNodeAddress(r.Address, old)
	if err != nil {
		return err
	}
	model, err := j.chooseConfigToCopy(r.Node, r.Settings, r.WithoutChannels)
	if err != nil {
		return err
	}
	if err := j.makeInheritingNode(model, j.unusedNodeName(), addr); err != nil {
		return err
	}
	return j.dropNodeFromDraft(r.Node)
}

// dropNodeFromDraft identifies the node by each file's content, because a public key file made
// elsewhere may have any name.
func (j *nodeJobs) dropNodeFromDraft(name string) error {
	var kept []string
	for _, file := range j.directoryFile.Nodes {
		node, err := ceremony.LoadPublicKey(file, keys.PurposeTLS)
		if err != nil {
			return err
		}
		if node.Name != name {
			kept = append(kept, file)
		}
	}
	j.directoryFile.Nodes = kept
	return nil
}

// alreadyReplacedError returns errNoChange if an earlier run has replaced the node as requested,
// and a refusal otherwise.
func (j *nodeJobs) alreadyReplacedError(r Replacement) error {
	_, next := j.findReplacedNode(r.Node)
	if next == nil {
		return j.unknownNodeError(r.Node)
	}
	if given, _ := netip.ParseAddrPort(withDefaultPort(r.Address)); r.Address != "" && given.String() != next.Addr {
		return fault.Refuse(hotline.CodeNotFound, "for another address run hotline node replace "+next.Name,
			"%s was already replaced by %s at %s", r.Node, next.Name, next.Addr)
	}
	j.People.Tell("%s was already replaced by %s, whose settings stay as they are.", r.Node, next.Name)
	return errNoChange
}

func (j *nodeJobs) unknownNodeError(name string) error {
	held := j.ourDirectory()
	var names []string
	for _, n := range held.Nodes {
		names = append(names, n.Name)
	}
	return fault.Refuse(hotline.CodeNotFound, "name one of its nodes: "+cmp.Or(strings.Join(names, ", "), none),
		"directory %d of %s has no node %s", held.Number, j.party, name)
}

// findReplacedNode returns the named node from an earlier directory, and the current node that
// replaced it, or nil.
func (j *nodeJobs) findReplacedNode(name string) (old, next *hotline.Node) {
	list := j.docs.Of(j.party)
	for i := len(list) - 1; i > 0; i-- {
		if old = list[i-1].Node(name); old == nil {
			continue
		}
		for _, n := range list[i].Nodes {
			if list[i-1].Node(n.Name) == nil {
				return old, list[len(list)-1].Node(n.Name)
			}
		}
		break
	}
	return nil, nil
}

func (j *nodeJobs) askNewNodeAddress(given string, old *hotline.Node) (netip.AddrPort, error) {
	check := func(text string) error {
		a, err := parseNodeAddress(text)
		if err != nil {
			return err
		}
		for _, n := range j.ourDirectory().Nodes {
			if n.Addr == a.String() && n.Name != old.Name {
				return fmt.Errorf("%s is the address of %s, which stays: give another one", a, n.Name)
			}
		}
		return nil
	}
	text, err := j.givenAnswerOrAsk(given, Question{Flag: "addr", Usual: old.Addr, Check: check,
		Text: "Address of the new machine, as other parties reach it"})
	if err != nil {
		return netip.AddrPort{}, err
	}
	return netip.ParseAddrPort(withDefaultPort(text))
}

// unusedNodeName returns the name after the highest numbered one in any directory of the party.
func (j *nodeJobs) unusedNodeName() string {
	var names []string
	for _, d := range j.docs.Of(j.party) {
		for _, n := range d.Nodes {
			names = append(names, n.Name)
		}
		for _, o := range d.Officers {
			names = append(names, o.Name)
		}
	}
	for _, file := range j.directoryFile.Nodes {
		names = append(names, roleNameFromPath(file))
	}
	highest := 0
	for _, name := range names {
		if n, err := strconv.Atoi(strings.TrimPrefix(name, string(j.party)+"-")); err == nil {
			highest = max(highest, n)
		}
	}
	return fmt.Sprintf("%s-%d", j.party, highest+1)
}

// replacementInstructions returns the instructions to follow on the machines. They are derived from
// the party's folder, so a repeated run prints them again.
func (j *nodeJobs) replacementInstructions(name string) ([]Step, error) {
	old, next := j.findReplacedNode(name)
	if next == nil {
		return nil, fmt.Errorf("the directories in %s do not show which node replaces %s",
			j.pathInFolder(PublicDir), name)
	}
	d := j.directoryToJoinWith(next.Name)
	nodes := d.Nodes
	survivor := nodes[slices.IndexFunc(nodes, func(n hotline.Node) bool {
		return n.Name != next.Name || len(nodes) == 1
	})].Name
	var steps []Step
	if old.Addr != next.Addr {
		steps = append(steps, firewallStep(*next))
	}
	steps = append(steps, j.importOnNodeStep(j.pathOfDirectory(d), survivor))
	if old.Addr == next.Addr {
		steps = append(steps, j.stopNodeStep(name))
	}
	start, err := j.stepsToStartNewNode(next)
	if err != nil {
		return nil, err
	}
	steps = append(steps, start...)
	steps = append(steps, Step{Text: "Check until no finding names " + name + " or " + next.Name + ":",
		Command: j.hotlined("ready --config " + j.packagedConfigOf(next.Name))}, j.connectDesksStep())
	if old.Addr != next.Addr {
		// Stop the old node last: the group may need its vote until the new node can vote.
		steps = append(steps, j.stopNodeStep(name))
	}
	return append(steps, wipeDiskStep), nil
}
