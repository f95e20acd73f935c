package setup

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// launch takes a party from its finished folders to working lines.
type launch struct {
	*folder
	next           []Step          // what people do after the run
	unaware        []hotline.Party // these cannot answer before they have our file
	desksSendLists bool            // next says that the first desk sends the party's lists
}

func (l *launch) advise(text, command string) {
	l.next = append(l.next, Step{Text: text, Command: command})
}

// startSingleNode runs the node of a party with a single node, if its address belongs to this
// machine. Other nodes are started by hand on their machines.
func (l *launch) startSingleNode(ctx context.Context, r *Result) error {
	if !slices.ContainsFunc(l.docs.Parties(), func(p hotline.Party) bool { return p != l.party }) {
		return waiting("The directory of another party is not here yet.")
	}
	l.adviseImport()
	for _, public := range l.directoryFile.Nodes {
		node, err := ceremony.LoadPublicKey(public, keys.PurposeTLS)
		if err != nil {
			return err
		}
		addr, err := netip.ParseAddrPort(node.Address)
		if err != nil {
			return err
		}
		if l.away[node.Name] || l.hasLaterDirectory() && !l.isNodeAddedLater(node.Name) &&
			len(l.directoryFile.Nodes) > 1 {
			continue
		}
		dir := l.pathInFolder(node.Name)
		if l.Given.NoStart || len(l.directoryFile.Nodes) > 1 || !slices.Contains(localIPs(), addr.Addr()) {
			l.advise(fmt.Sprintf("Unless node %s has run before, copy %s to the disk of the machine at %s. "+
				"It holds secret keys. Run there, once:", node.Name, dir, addr.Addr()), l.nodeStartCommandLine(node.Name))
			continue
		}
		n := Node{Dir: dir, Program: l.Program, Tell: l.People.Tell}
		if err := n.Start(ctx); err != nil {
			return err
		}
		r.Started = append(r.Started, node.Name)
		for _, path := range []string{l.pathInFolder(ceremony.RootKeyFile),
			l.pathInFolder(spareDir, ceremony.RootKeyFile)} {
			if there, err := exists(path); err == nil && there {
				l.People.Tell("    %s lies on this machine, which has a network: move it to its medium now", path)
			}
		}
	}
	return nil
}

// adviseImport says how a later directory reaches the running group. That comes before the start
// of a new node, which cannot join without it.
func (l *launch) adviseImport() {
	if !l.hasLaterDirectory() {
		return
	}
	signed := l.summarizeSignedDirectory()
	step := signed.Next[0]
	l.advise(fmt.Sprintf("Import directory %d, unless you have done so. %s", signed.Number, step.Text), step.Command)
	if len(l.directoryFile.Nodes) > 1 {
		l.People.Tell("    A group that has never run needs no import. Start each of its nodes once with: hotline node start NODE --new-group")
	}
}

// nodeStartCommandLine returns the command that starts a node on its machine for the first time.
func (l *launch) nodeStartCommandLine(node string) string {
	command := "sudo hotline node start " + node
	if len(l.directoryFile.Nodes) > 1 && !l.isNodeAddedLater(node) {
		command += " --new-group"
	}
	return command
}

// adviseFirstDesks says how a party whose nodes start elsewhere gets to its first TEST.
func (l *launch) adviseFirstDesks() {
	var homes []string
	for _, o := range l.directoryFile.Officers {
		if name := roleNameFromPath(o.Key); !l.away[name] {
			homes = append(homes, l.pathInFolder(name))
		}
	}
	if len(homes) > 0 {
		l.desksSendLists = true
		l.advise("When the nodes run, give each officer their folder ("+strings.Join(homes, ", ")+"), and keep no copy. "+
			"Hand over its passphrase separately. The first desk offers to send your number, your networks and a TEST. "+
			"Each officer runs:", "hotline console FOLDER")
	}
	l.advise("At a desk, check that nothing is missing:", l.hotline("ready"))
}
