package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/config"
)

// A group of several nodes is founded once, by a person. A node with an empty data directory cannot
// tell a new group from a lost disk. If it founded the group again under its old name, it would
// vote a second time in old terms, and two majorities could exist. So the node starts only after a
// person has marked the group as new.

// foundMark is the name of the file that marks a new group. The first complete start removes the
// file. A group of one node needs no person: its first start writes the file.
const foundMark = "found"

// Found writes a marker file that allows this node to start a new group. It refuses a data
// directory that is not empty, unless the marker is already there. In that case the other files are
// left over from a first start that failed.
func Found(cfg *config.Config) error {
	if err := keys.MkdirAll(cfg.Data, 0o700); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	list, err := os.ReadDir(cfg.Data)
	if err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	isMark := func(e fs.DirEntry) bool { return e.Name() == foundMark }
	if len(list) > 0 && !slices.ContainsFunc(list, isMark) {
		return fmt.Errorf("data directory %s is not empty: only a node that was never started can found a group",
			cfg.Data)
	}
	return os.WriteFile(filepath.Join(cfg.Data, foundMark), nil, 0o600)
}

// hasRaftState reports whether this node has taken part in its group before.
func hasRaftState(cfg *config.Config) (bool, error) {
	_, err := os.Stat(filepath.Join(cfg.Data, "raft"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("data directory: %w", err)
	}
	return err == nil, nil
}

// mayBootstrap reports whether this start may bootstrap the Raft group, and returns an error if it
// would have to but may not. The mark means that no start has completed; if Raft state exists
// nevertheless, Raft ignores the bootstrap.
func mayBootstrap(cfg *config.Config, raftStateExists bool, groupSize int) (bool, error) {
	_, err := os.Stat(filepath.Join(cfg.Data, foundMark))
	switch {
	case cfg.Group.Join:
		return false, nil
	case err == nil:
		return true, nil
	case raftStateExists:
		return false, nil
	case groupSize == 1:
		return true, nil
	}
	return false, fmt.Errorf("data directory %s is empty and the group has %d nodes: "+
		"first check that its volume is mounted; "+
		"if this node has lost its disk, run hotline node replace %s where the root key is: it returns under a new name with join = true; "+
		"if most nodes have, see hotlined recover --help; only if the group is new and has never run, start each node once with "+
		"hotline node start NODE --new-group, or run hotlined found", cfg.Data, groupSize, cfg.Node)
}

// writeBootstrapMarker creates the file that allows founding the group, so that the next start may
// try again if this start fails.
func writeBootstrapMarker(cfg *config.Config) error {
	if err := os.WriteFile(filepath.Join(cfg.Data, foundMark), nil, 0o600); err != nil {
		return err
	}
	return keys.SyncDir(cfg.Data)
}

func removeBootstrapMarker(cfg *config.Config) error {
	err := os.Remove(filepath.Join(cfg.Data, foundMark))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
