package setup

import (
	"errors"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// The root key needs two people, so they may sign the addition of a node and the removal of another
// in one sitting. The group takes these directories one after the other. Until it has taken the
// removal, a new node or a desk that had it would turn away the node from which it must learn.

// directoryToJoinWith returns the directory with which a node that was added later first starts:
// the last one before any of its fellow nodes is removed. For another node it is the newest.
func (f *folder) directoryToJoinWith(node string) *hotline.SignedDirectory {
	if !f.isNodeAddedLater(node) {
		return f.ourDirectory()
	}
	own := f.docs.Of(f.party)
	for i := 1; i < len(own); i++ {
		isDropped := func(n hotline.Node) bool { return own[i].Node(n.Name) == nil }
		if own[i-1].Node(node) != nil && slices.ContainsFunc(own[i-1].Nodes, isDropped) {
			return own[i-1]
		}
	}
	return f.ourDirectory()
}

// firstDirectoryWith returns the position, among our directories, of the first that lists a node.
func (f *folder) firstDirectoryWith(node string) int {
	return slices.IndexFunc(f.docs.Of(f.party), func(d *hotline.SignedDirectory) bool { return d.Node(node) != nil })
}

// storeNodeDocuments fills the folder of documents of a node. If the node has not run there, it
// gets no directory after that of directoryToJoinWith. Its group hands it those.
func (f *folder) storeNodeDocuments(node string) error {
	last := f.directoryToJoinWith(node)
	if ran, _ := exists(f.pathInFolder(node, folderData)); ran {
		last = f.ourDirectory()
	}
	dir := f.pathInFolder(node, documentsDir)
	docs, later := f.documentsUpTo(last)
	if err := docs.Store(dir); err != nil || len(later) == 0 {
		return err
	}
	return ceremony.RemoveDocuments(dir, later) // an earlier release has stored them all
}

// storeDeskDocuments fills the folder of documents in an officer's home. It leaves out a removal
// that keeps only nodes which were just added, because none of them may run yet.
func (f *folder) storeDeskDocuments(home string) error {
	own, last := f.docs.Of(f.party), f.ourDirectory()
	if n := len(own); n >= 3 && last.KeepsLog() {
		wasNotJustAdded := func(x hotline.Node) bool { return own[n-3].Node(x.Name) != nil || own[n-2].Node(x.Name) == nil }
		if len(last.Nodes) < len(own[n-2].Nodes) && !slices.ContainsFunc(last.Nodes, wasNotJustAdded) {
			last = own[n-2]
		}
	}
	docs, _ := f.documentsUpTo(last)
	return docs.Store(filepath.Join(home, documentsDir))
}

// documentsUpTo returns the folder's documents without our directories after last, and those.
func (f *folder) documentsUpTo(last *hotline.SignedDirectory) (docs *ceremony.Documents, later [][]byte) {
	docs = f.docs.WithoutDirectories(f.party, func(d *hotline.SignedDirectory) error {
		if d.Number <= last.Number {
			return nil
		}
		later = append(later, d.Raw)
		return errors.New("the group may not have it yet")
	})
	return docs, later
}

// pathOfDirectory returns the file of one of our directories in the public folder.
func (f *folder) pathOfDirectory(d *hotline.SignedDirectory) string {
	return f.pathInFolder(PublicDir, documentName(d.Raw))
}
