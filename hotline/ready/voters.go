package ready

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// unlistedVoters returns the voters that a directory does not list.
func unlistedVoters(voters []string, d *hotline.Directory) []string {
	isListed := func(name string) bool { return d.Node(name) != nil }
	return slices.DeleteFunc(slices.Clone(voters), isListed)
}

// warnOfDroppedVoters returns a warning if a proposed directory drops voters too early. If most
// leave, the group needs them until its leader has removed them one by one. A new node and a desk
// need one that they know.
func (f *Facts) warnOfDroppedVoters(proposed *hotline.Directory) string {
	if f.Directory == nil || !proposed.KeepsLog() || proposed.Generation != f.Directory.Generation {
		return "" // a new log begins with a new group
	}
	voters := f.Voters
	if len(voters) == 0 { // only the documents are known
		for _, n := range f.Directory.Nodes {
			voters = append(voters, n.Name)
		}
	}
	dropped := unlistedVoters(voters, proposed)
	if len(dropped) == 0 {
		return ""
	}
	var warnings, waiting []string
	for _, n := range proposed.Nodes {
		// A node that takes another's place comes with the same directory, and cannot vote before.
		isReplacement := f.Directory.Node(n.Name) == nil && len(dropped) < len(voters)
		if !slices.Contains(voters, n.Name) && !isReplacement {
			waiting = append(waiting, n.Name)
		}
	}
	if 2*len(dropped) > len(voters) {
		warnings = append(warnings, fmt.Sprintf("directory %d drops more than half of the voters (%s), which the group "+
			"cannot do at once: %s", proposed.Number, joinNames(dropped), adviceToDropVoters(dropped)))
	}
	silent, staying := f.silentAmong(voters, dropped), len(voters)-len(dropped)
	if silent != nil && 2*len(silent) >= staying {
		warnings = append(warnings, fmt.Sprintf("the voters that stay are no majority while %s does not answer: %s",
			joinNames(silent), adviceToDropVoters(dropped)))
	}
	warnings = append(warnings, f.warnOfLost("sensors", dropped, func(n Node) bool { return n.Sensors })...)
	warnings = append(warnings, f.warnOfLost("the gateway", dropped, func(n Node) bool { return n.Gateway })...)
	if staying == 0 {
		warnings = append(warnings, "from the import until a listed node runs, desks and other parties reach no node")
	}
	if len(waiting) > 0 {
		warnings = append(warnings, fmt.Sprintf("directory %d should come only after %s can vote: the right order is to "+
			"import the directory that lists the old and the new nodes, start the new ones, and wait for their votes",
			proposed.Number, joinNames(waiting)))
	} else if officers := f.desksKnowingNoneOf(proposed.Nodes); len(officers) > 0 {
		warnings = append(warnings, fmt.Sprintf("the desks of %s know no node of directory %d: have them run hotline "+
			"status before the import, or copy that directory into their folders of documents",
			joinNames(officers), proposed.Number))
	}
	return strings.Join(warnings, "; ")
}

// warnOfLost returns a warning if only nodes that leave have a part. Afterwards no finding would
// miss it.
func (f *Facts) warnOfLost(part string, leaving []string, has func(Node) bool) []string {
	var holders []string
	for _, n := range f.Nodes {
		if has(n) {
			holders = append(holders, n.Name)
		}
	}
	stays := func(name string) bool { return !slices.Contains(leaving, name) }
	if len(holders) == 0 || slices.ContainsFunc(holders, stays) {
		return nil
	}
	return []string{fmt.Sprintf("only %s has %s: see that a listed node takes over", joinNames(holders), part)}
}

// silentAmong returns the voters that are known not to answer, except those that leave.
func (f *Facts) silentAmong(voters, leaving []string) (silent []string) {
	for _, n := range f.Nodes {
		if slices.Contains(voters, n.Name) && !slices.Contains(leaving, n.Name) && !f.answers(n.Name) {
			silent = append(silent, n.Name)
		}
	}
	return silent
}

// answers reports whether a node of our group runs and has joined it, as far as is known.
func (f *Facts) answers(name string) bool {
	return slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.Name == name && n.Silent == 0 && !n.Unjoined })
}

// votersMissingFromMajority returns the voters that are known to be away or to have no log, if the
// rest can elect no leader. Otherwise it returns nil.
func (f *Facts) votersMissingFromMajority() []string {
	missing := f.silentAmong(f.Voters, nil)
	if f.Leader != "" || 2*len(missing) < len(f.Voters) {
		return nil
	}
	return missing
}

// adviceToRegainMajority says what can help a group without a majority. A node cannot tell a lost
// disk from a cut cable, and a needless recovery forks the log, so that comes with its condition.
// Nor does it know the newest directory: the group may have committed one that this node has not
// applied.
func adviceToRegainMajority(missing []string) string {
	return "if another node has a leader, this one is cut off or was replaced; " +
		"reconnect " + joinNames(missing) + ", or start it with its own data, " +
		"also a node that has left the directory (with systemctl start, or hotlined run)" +
		"; no import and no hotline node replace works without a majority; " +
		"only if that disk is lost for good, see RECOVERY.md, If a node has survived"
}

// adviceToDropVoters says how a group gets rid of the voters that its directory does not list.
func adviceToDropVoters(dropped []string) string {
	return "keep " + joinNames(dropped) + " running, and start every node that the directory lists; stop " +
		"a node only when hotline node list no longer shows it as a voter"
}

// adviseOnLeavingVoters names the machines that the group still needs, although people may believe
// that they have removed them.
func (c *readinessChecker) adviseOnLeavingVoters() {
	if dropped := unlistedVoters(c.Voters, c.Directory); len(dropped) > 0 {
		c.advice = append(c.advice, "not every voter is in the directory: "+adviceToDropVoters(dropped))
	}
}

// adviseOnGroupOfTwo corrects the belief that a second node is a spare. That is no finding, because
// a party may choose its size.
func (c *readinessChecker) adviseOnGroupOfTwo() {
	if len(c.Directory.Nodes) == 2 {
		c.advice = append(c.advice, "a group of two nodes stops if either fails: "+
			"add a third with hotline node add (MACHINES.md, From one node to three)")
	}
}
