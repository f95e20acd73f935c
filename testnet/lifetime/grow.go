package lifetime

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/testnet/network"
)

// growingParty is XC, which begins with one node. The other jobs leave its directory alone.
type growingParty struct {
	nodes     []string // those that run and are in its directory, oldest first
	directory int      // the number of its newest directory
	named     int      // the number in the name of its newest node
}

// growAndShrink plays the manual's sections "From one node to three" and "Remove a node".
func (l *scenario) growAndShrink() {
	addrs, err := network.FreePorts(2)
	if l.failOnError(err); l.failed() {
		return
	}
	added := l.signTwoMoreNodes(addrs)
	l.importAtXC(l.xc.nodes[0])
	for _, node := range added {
		l.startAddedNode(node)
	}
	l.awaitVotersOfXC()
	l.answerWarning(l.sendFlashWarning("XA", "XC"), "XC-O1")
	for _, node := range added {
		l.removeNode(node)
	}
	l.answerWarning(l.sendFlashWarning("XC", "XA"), "XA-O1")
}

// nodeAddCommand returns the command that adds two nodes to XC, with the settings of a running one.
func (l *scenario) nodeAddCommand(addrs []string) *programCall {
	stick := filepath.Join("stick", "XC")
	l.failOnError(os.RemoveAll(l.path(stick)))
	l.copyNodeSettings(l.xc.nodes[0], stick)
	return l.runbookCommand(safe, "hotline node add 192.0.2.2:4870 192.0.2.3:4870 --settings /media/stick/XA-1",
		"192.0.2.2:4870", addrs[0], "192.0.2.3:4870", addrs[1], "/media/stick/XA-1", stick).withArgs("--dir", "XC")
}

// signTwoMoreNodes returns the names of the new nodes.
func (l *scenario) signTwoMoreNodes(addrs []string) []string {
	l.nodeAddCommand(addrs).expectSuccess("page channels: pager", "nodes keep working", "is signed")
	l.xc.directory++
	l.xc.named += 2
	return []string{fmt.Sprint("XC-", l.xc.named-1), fmt.Sprint("XC-", l.xc.named)}
}

func (l *scenario) newestDirectoryOfXC() string {
	return filepath.Join("XC", "public", fmt.Sprintf("directory-XC-%d.cbor", l.xc.directory))
}

func (l *scenario) importAtXC(node string) {
	l.runbookCommand(node, "hotlined import directory-XA-2.cbor --config /etc/hotline/XA-1/hotlined.toml",
		"directory-XA-2.cbor", l.newestDirectoryOfXC(), "/etc/hotline/XA-1/hotlined.toml", nodeConfigPath(node)).
		expectSuccess("published")
}

func (l *scenario) startAddedNode(node string) {
	l.moveNodeFolderToMachine(node)
	l.runbookCommand(node, "hotline node start XA-2", "XA-2", nodeFolder(node)).expectSuccess("node " + node + " runs")
	l.xc.nodes = append(l.xc.nodes, node)
}

func (l *scenario) removeNode(node string) {
	l.runbookCommand("XC-R1", "hotline status").runWithoutEcho() // so that this desk knows the new nodes
	l.runbookCommand(safe, "hotline node remove XA-3", "XA-3", node).withArgs("--dir", "XC").
		expectSuccess("node " + node + " is removed")
	l.xc.directory++
	l.xc.nodes = slices.DeleteFunc(l.xc.nodes, func(name string) bool { return name == node })
	l.importAtXC(l.xc.nodes[0])
	l.awaitVotersOfXC()
	l.stopNode(node)
}

// awaitVotersOfXC waits until hotline node list shows a leader, and exactly XC's nodes as voters.
// It returns the leader.
func (l *scenario) awaitVotersOfXC() (leader string) {
	l.awaitCondition("XC has a leader, and its nodes vote", func() error {
		list, err := runForJSON[struct {
			Nodes []struct {
				Name, Role string
				Voter      bool
			}
		}](l.runbookCommand("XC-O1", "hotline node list"))
		var voters []string
		leader = ""
		for _, n := range list.Nodes {
			if n.Voter {
				voters = append(voters, n.Name)
			}
			if n.Role == "leader" {
				leader = n.Name
			}
		}
		if err == nil && (leader == "" || !slices.Equal(voters, l.xc.nodes)) {
			err = fmt.Errorf("%+v, want the voters %v", list.Nodes, l.xc.nodes)
		}
		return err
	})
	l.printStep("XC-O1$ hotline node list: the voters are %v, and %s leads", l.xc.nodes, leader)
	return leader
}
