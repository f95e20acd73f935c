package ready

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
)

// unlistedVoters returns the voters that a directory does not list.
func unlistedVoters(voters []string, d *hotline.Directory) []string {
	isListed := func(name string) bool { return d.Node(name) != nil }
	return slices.DeleteFunc(slices.Clone(voters), isListed)
}

// warnOfDroppedVoters returns a warning if the group could not follow a proposed directory at once.
// If most voters leave, the group needs them until its leader has removed them one by one.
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
	if 2*len(dropped) <= len(voters) {
		return ""
	}
	return fmt.Sprintf("directory %d drops more than half of the voters (%s), which the group cannot do at once: %s",
		proposed.Number, joinNames(dropped), adviceToDropVoters(dropped))
}

// adviceToDropVoters says how a group gets rid of the voters that its directory does not list.
func adviceToDropVoters(dropped []string) string {
	return "keep " + joinNames(dropped) + " running, and start every node that the directory lists; stop or restart " +
		"a node only when hotline node list no longer shows it as a voter"
}

// adviseOnLeavingVoters names the machines that the group still needs, although people may believe
// that they have removed them.
func (c *readinessChecker) adviseOnLeavingVoters() {
	if dropped := unlistedVoters(c.Voters, c.Directory); len(dropped) > 0 {
		c.advice = append(c.advice, "not every voter is in the directory: "+adviceToDropVoters(dropped))
	}
}
