package setup

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// listedDir is the subfolder for the public files of nodes and officers whose folders were moved
// off this machine.
const listedDir = "listed"

// restorePublicFiles restores public files that are missing because their folder went to a node's
// machine or to an officer. It rebuilds them from the newest signed directory and points
// f.directoryFile at the copies.
func (f *folder) restorePublicFiles() error {
	if err := cmp.Or(f.loadDocuments(), f.loadNotes()); err != nil {
		return err
	}
	f.away = map[string]bool{}
	held := f.ourDirectory()
	if held == nil {
		return nil
	}
	for i := range f.directoryFile.Nodes {
		if err := f.rebuildPublicKeyFile(&held.Directory, &f.directoryFile.Nodes[i]); err != nil {
			return err
		}
	}
	for i := range f.directoryFile.Officers {
		if err := f.rebuildPublicKeyFile(&held.Directory, &f.directoryFile.Officers[i].Key); err != nil {
			return err
		}
	}
	return nil
}

// rebuildPublicKeyFile rebuilds a missing public file from d and sets *pathToUpdate to point to it.
func (f *folder) rebuildPublicKeyFile(d *hotline.Directory, pathToUpdate *string) error {
	there, err := exists(*pathToUpdate)
	if err != nil || there {
		return err
	}
	k := ceremony.ListedIn(d, roleNameFromPath(*pathToUpdate))
	if k == nil {
		return nil
	}
	*pathToUpdate, f.away[k.Name] = f.pathInFolder(listedDir, k.Name+ceremony.PublicExt), true
	return savePublicKey(k, *pathToUpdate, 0o755, ceremony.ReplaceDraft)
}

// isNodeAddedLater reports whether a node was added to a group that has nodes already.
func (f *folder) isNodeAddedLater(node string) bool {
	newest := f.ourDirectory()
	for _, d := range f.docs.Directories[f.party] {
		if d.Generation == newest.Generation && d.Number >= f.notes.FirstDirectory {
			return d.Node(node) == nil
		}
	}
	return false
}
