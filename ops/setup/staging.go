package setup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
)

// stagingDir holds the folders of new nodes while the step that makes them can still fail. If an
// unfinished folder already had its final name, somebody might carry it to a machine.
const stagingDir = ".new-nodes"

// stageNodes calls step, which may create nodes in the folders that newNodeFolder returns. On
// success it moves them to their final paths and updates f.directoryFile; otherwise it removes
// them.
func (f *folder) stageNodes(step func() error) error {
	staging := f.pathInFolder(stagingDir)
	if err := os.RemoveAll(staging); err != nil { // of a run that was killed
		return err
	}
	defer os.RemoveAll(staging) // if this fails, the next job tries again
	if err := step(); err != nil {
		return err
	}
	made, err := os.ReadDir(staging)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	for _, node := range made {
		if err := keys.Rename(filepath.Join(staging, node.Name()), f.pathInFolder(node.Name())); err != nil {
			return err
		}
	}
	if f.directoryFile != nil {
		for i, file := range f.directoryFile.Nodes {
			if public := nodePublicKeyPath(roleNameFromPath(file)); file == filepath.Join(staging, public) {
				f.directoryFile.Nodes[i] = f.pathInFolder(public)
			}
		}
	}
	return keys.SyncDir(f.Dir)
}

// newNodeFolder returns where a step of stageNodes makes a node. A folder that exists is used in
// place, because people may have put the node's keys there.
func (f *folder) newNodeFolder(name string) string {
	if there, _ := exists(f.pathInFolder(name)); there {
		return f.pathInFolder(name)
	}
	return f.pathInFolder(stagingDir, name)
}
