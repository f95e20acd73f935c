package setup

import (
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/strict"
)

// listedDir is the subfolder for the public files of nodes and officers whose folders were moved
// off this machine.
const listedDir = "listed"

// restorePublicFiles restores public files that are missing because their folder went to a node's
// machine or to an officer. It rebuilds them from the newest signed directory and points
// c.directoryFile at the copies.
func (c *Ceremony) restorePublicFiles() error {
	if err := c.loadDocuments(); err != nil {
		return err
	}
	c.away = map[string]bool{}
	held := c.ourDirectory()
	if held == nil {
		return nil
	}
	for i := range c.directoryFile.Nodes {
		if err := c.rebuildPublicKeyFile(&held.Directory, &c.directoryFile.Nodes[i]); err != nil {
			return err
		}
	}
	for i := range c.directoryFile.Officers {
		if err := c.rebuildPublicKeyFile(&held.Directory, &c.directoryFile.Officers[i].Key); err != nil {
			return err
		}
	}
	return nil
}

// rebuildPublicKeyFile rebuilds a missing public file from d and sets *pathToUpdate to point to it.
func (c *Ceremony) rebuildPublicKeyFile(d *hotline.Directory, pathToUpdate *string) error {
	there, err := exists(*pathToUpdate)
	if err != nil || there {
		return err
	}
	k := ceremony.ListedIn(d, roleNameFromPath(*pathToUpdate))
	if k == nil {
		return nil
	}
	*pathToUpdate, c.away[k.Name] = c.pathInFolder(listedDir, k.Name+ceremony.PublicExt), true
	return savePublicKey(k, *pathToUpdate, 0o755, ceremony.ReplaceDraft)
}

// isNodeAddedLater reports whether a node was added to a group that has nodes already.
func (c *Ceremony) isNodeAddedLater(node string) bool {
	newest := c.ourDirectory()
	for _, d := range c.docs.Directories[c.party] {
		if d.Generation == newest.Generation {
			return d.Node(node) == nil
		}
	}
	return false
}

// printImportSteps prints how to import the new directory into the running group.
func (c *Ceremony) printImportSteps() {
	d := c.ourDirectory()
	if d.Number == 1 {
		return
	}
	c.People.Tell("    A technician or authority gives directory %d to the group that runs:\n\n    hotline --home HOME documents import %s\n",
		d.Number, strict.Shell(c.pathInFolder(PublicDir, documentName(d.Raw))))
	if len(c.directoryFile.Nodes) > 1 {
		c.People.Tell("    A group that has never run needs no import. Start each of its nodes once with: hotline node start NODE --new-group")
	}
}

// nodeStartCommandLine returns the command that starts a node on its machine for the first time.
func (c *Ceremony) nodeStartCommandLine(node string) string {
	command := "hotline node start " + node
	if len(c.directoryFile.Nodes) > 1 && !c.isNodeAddedLater(node) {
		command += " --new-group"
	}
	return command
}
