package rootkey

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
)

func newNodeListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "Show each node with its address, role, version and lag",
		Long: "Asks one of our nodes about all of them. The role is leader, follower, learner (a new node that\n" +
			"has no vote yet), or none. The lag is the number of entries by which a node's log was behind, a\n" +
			"few seconds ago. The state is one of:\n\n" +
			"    up       it answers, and is a voter\n" +
			"    joining  the directory lists it, but it has no vote yet\n" +
			"    leaving  it has left the directory, but is still in the group: keep it running\n" +
			"    silent   it is a voter, but does not answer\n\n" +
			"A node that the group has removed is not shown. What the node does not say is unknown, or null\n" +
			"with --json. A silent node does not change the exit code; hotline ready fails for it.",
		Example: "  hotline node list\n  hotline node list --json",
		Args:    cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			g, err := fetchGroupFacts(ctx, s)
			if err != nil {
				return err
			}
			list := g.listNodes(s.Documents.Of(s.Party()))
			return s.PrintJSONOrText(list, func(w io.Writer) {
				list.write(w, g.explainUnknown(), describeWaitingDirectory(s, g))
			})
		}),
	}
}

// nodeList is the result of hotline node list.
type nodeList struct {
	listSource
	Nodes []nodeRow `json:"nodes"`
}

// listSource says where a list comes from.
type listSource struct {
	Party      hotline.Party `json:"party"`
	Directory  uint64        `json:"directory"`
	AnsweredBy string        `json:"answered_by,omitempty"` // a node
}

func (g *groupFacts) source() listSource {
	source := listSource{Party: g.directory.Party, Directory: g.directory.Number}
	if g.status != nil {
		source.AnsweredBy = g.status.Node
	}
	return source
}

// nodeRow describes one node. A nil value is unknown.
type nodeRow struct {
	Name    string         `json:"name"`
	Address string         `json:"address"`
	Role    *string        `json:"role"`
	Voter   *bool          `json:"voter"`
	Build   *hotline.Build `json:"build"`
	Lag     *uint64        `json:"lag"`
	State   *string        `json:"state"`
}

// listNodes lists the nodes of the directory in force, and those that have left it but are still in
// the group. history holds our directories, oldest first.
func (g *groupFacts) listNodes(history []*hotline.SignedDirectory) nodeList {
	var names []string
	for _, n := range g.directory.Nodes {
		names = append(names, n.Name)
	}
	if g.status != nil {
		names = slices.Concat(names, g.status.Voters, g.status.Learners)
	}
	slices.Sort(names)
	list := nodeList{listSource: g.source(), Nodes: []nodeRow{}}
	for _, name := range slices.Compact(names) {
		row := nodeRow{Name: name, Address: unknown}
		for _, d := range history {
			if n := d.Node(name); n != nil && d.Number <= g.directory.Number {
				row.Address = n.Addr
			}
		}
		if g.status != nil {
			g.addWhatGroupSays(&row)
		}
		list.Nodes = append(list.Nodes, row)
	}
	return list
}

func (g *groupFacts) addWhatGroupSays(row *nodeRow) {
	row.Role = new(g.roleOf(row.Name))
	row.Voter = new(slices.Contains(g.status.Voters, row.Name))
	for _, p := range g.report.Programs {
		if p.Node == row.Name {
			row.Build = &p.Build
		}
	}
	if g.report.Listing != nil {
		if lag, answered := g.report.Listing.Lags[row.Name]; answered {
			row.Lag = &lag
		}
	}
	switch {
	case g.directory.Node(row.Name) == nil:
		row.State = new("leaving")
	case !*row.Voter:
		row.State = new("joining")
	case row.Lag != nil || row.Name == g.status.Node:
		row.State = new("up")
	case g.hasFinding(ready.NodeSilent, row.Name):
		row.State = new("silent")
	}
}

func (g *groupFacts) roleOf(node string) string {
	switch {
	case node == g.status.Leader:
		return "leader"
	case slices.Contains(g.status.Voters, node):
		return "follower"
	case slices.Contains(g.status.Learners, node):
		return "learner"
	}
	return "none"
}

// describeWaitingDirectory says if the desk has a newer directory than the group, or returns "".
func describeWaitingDirectory(s *cli.Session, g *groupFacts) string {
	newest := s.Directory().Number
	if newest <= g.directory.Number {
		return ""
	}
	return fmt.Sprintf("This is directory %d. The group does not have directory %d yet: import it.",
		g.directory.Number, newest)
}

func (l nodeList) write(w io.Writer, notes ...string) {
	if len(l.Nodes) == 0 {
		fmt.Fprintf(w, "%s has no nodes.\n", l.Party)
		return
	}
	yesOrNo := func(yes bool) string {
		if yes {
			return "yes"
		}
		return "no"
	}
	rows := [][]string{{"NAME", "ADDRESS", "ROLE", "VOTER", "VERSION", "LAG", "STATE"}}
	for _, n := range l.Nodes {
		rows = append(rows, []string{
			n.Name,
			n.Address,
			cellOf(n.Role, strings.Clone),
			cellOf(n.Voter, yesOrNo),
			cellOf(n.Build, shortVersion),
			cellOf(n.Lag, func(lag uint64) string { return strconv.FormatUint(lag, 10) }),
			cellOf(n.State, strings.Clone),
		})
	}
	writeTable(w, rows, notes...)
}

// shortVersion returns a build as one word, so that a script can split the table at blanks.
func shortVersion(b hotline.Build) string {
	if b.Commit == "" {
		return b.Version
	}
	return fmt.Sprintf("%s/%.8s", b.Version, b.Commit)
}
