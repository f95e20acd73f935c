package setup

import (
	"fmt"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
)

// This file has the steps on the machines that the jobs for nodes share.

func (j *nodeJobs) packagedConfigOf(node string) string {
	return filepath.ToSlash(filepath.Join(packaged.folders, j.serviceOf(node), ConfigFile))
}

func firewallStep(nodes ...hotline.Node) Step {
	var addresses []string
	for _, n := range nodes {
		addresses = append(addresses, n.Addr)
	}
	return Step{Text: "Open your firewalls for UDP and TCP to and from " + strings.Join(addresses, ", ") +
		", and ask the other parties to open theirs."}
}

// importOnNodeStep says how to import the directory at path on a node that the directory lists.
func (j *nodeJobs) importOnNodeStep(path, node string) Step {
	return Step{Text: fmt.Sprintf("Carry %s to the machine of %s, or of another node that stays. "+
		"The group passes it on to the other parties and to the desks. Run there as root:", path, node),
		Command: j.hotlined("import " + filepath.Base(path) + " --config " + j.packagedConfigOf(node))}
}

func (j *nodeJobs) stepsToStartNewNode(n *hotline.Node) ([]Step, error) {
	dir := j.pathInFolder(n.Name)
	steps := []Step{{Text: fmt.Sprintf("Unless %s has run before, install the packages on the new machine, at %s, "+
		"and carry %s there. It holds secret keys.", n.Name, n.Addr, dir)}}
	if !j.away[n.Name] {
		needs, err := instructionsForMissingFiles(dir)
		if err != nil {
			return nil, err
		}
		steps = append(steps, needs...)
	}
	start := Step{Text: "Start " + n.Name + ". Run there as root:", Command: "hotline node start " + n.Name}
	return append(steps, start), nil
}

func (j *nodeJobs) stopNodeStep(node string) Step {
	return Step{Text: "If the machine of " + node + " still works, stop that node for good. Run there:",
		Command: "systemctl disable --now hotlined@" + j.serviceOf(node)}
}

const connectDesks = "A desk learns of a new node only from a node that it knows. " +
	"Have every officer connect once, also those who are off duty:"

func (j *nodeJobs) connectDesksStep() Step {
	return Step{Text: connectDesks, Command: j.hotline("status")}
}

var wipeDiskStep = Step{Text: "Wipe the old disk. If it may be in other hands, go on with KEYS.md, " +
	"A node's disk is in other hands."}
