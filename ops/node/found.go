package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/membership"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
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
		return refuseToFound(cfg, list[0].Name())
	}
	return os.WriteFile(filepath.Join(cfg.Data, foundMark), nil, 0o600)
}

// refuseToFound says what a data directory holds, and what to do instead of founding a group. "Not
// empty" alone would invite people to delete the log.
func refuseToFound(cfg *config.Config, firstFile string) error {
	const startPlainly = "start the node without --new-group, and do not run hotlined found"
	hasRun, err := hasRaftState(cfg)
	switch {
	case err != nil:
		return err
	case recovery.IsMarkedToJoin(cfg.Data):
		return fmt.Errorf("node %s is prepared to join its recovered group, which is not new: %s", cfg.Node, startPlainly)
	case hasRun:
		return fmt.Errorf("data directory %s holds this node's log, so its group is not new. "+
			"Do NOT delete or empty it: %s", cfg.Data, startPlainly)
	}
	return fmt.Errorf("data directory %s is not empty: it holds %s. Delete nothing. If this node has run before, "+
		"see RECOVERY.md; if it never has, set data in its configuration to a new folder", cfg.Data, firstFile)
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
		"if this node has lost its disk and the others have a leader, run hotline node replace %s where the root key is: it returns under a new name with join = true; "+
		"only if half or more of the nodes have lost their disks for good, see hotlined recover --help; "+
		"only if the group is new and has never run, start each node once with "+
		"hotline node start NODE --new-group, or run hotlined found", cfg.Data, groupSize, cfg.Node)
}

// refuseDataFromBeforeGrowth refuses data from the time when this node was alone, if an import on
// this machine has since made the group larger. The node would elect itself, take the directory
// from its folder, and call the other nodes. Raft could then put the old log in place of theirs.
func refuseDataFromBeforeGrowth(cfg *config.Config, docs *keyring.Documents) error {
	if _, err := os.Stat(filepath.Join(cfg.Data, recovery.RestoredFile)); err == nil {
		return nil // people have chosen this data, and the node adds no member before it has heard its peers
	}
	var inData *hotline.SignedDirectory
	for _, d := range docs.Folder.Of(docs.Party) {
		if keyring.IsCached(cfg.Data, d) {
			inData = d
		}
	}
	wasAlone := inData != nil && len(inData.Nodes) == 1 && inData.Node(cfg.Node) != nil
	if !wasAlone || inData.Generation != docs.OwnDirectoryInFolder().Generation {
		return nil
	}
	for _, d := range docs.Folder.Of(docs.Party) {
		proof := chain.AcceptedPath(cfg.Documents, d.Party, d.Number)
		if _, err := os.Stat(proof); err == nil && d.Number > inData.Number && len(d.Nodes) > 1 {
			return fmt.Errorf("data directory %s is old: it ends at directory %d, but the group has accepted directory %d "+
				"with %d nodes; first check that the right volume is mounted; "+
				"if the newer data is lost and the others have a leader, run hotline node replace %s where the root key is; "+
				"only if half or more of the nodes have lost theirs for good, see hotlined recover --help; "+
				"only if the other nodes have never joined, remove %s, start again, and repeat the import",
				cfg.Data, inData.Number, d.Number, len(d.Nodes), cfg.Node, proof)
		}
	}
	return nil
}

// refuseDroppedNode refuses a node that has left the directory, unless Raft still counts it as a
// voter. Then the others may need its vote to elect the leader that drops it. They admit it only in
// that case.
func (n *Node) refuseDroppedNode() error {
	members, err := n.group.Members()
	if err != nil {
		return err
	}
	d := n.docs.OwnDirectoryInFolder()
	if d.Node(n.cfg.Node) == nil && !membership.IsVoter(members, n.cfg.Node) {
		return fmt.Errorf("node %s is not in directory %d: %w", n.cfg.Node, d.Number, errLeftDirectory)
	}
	return nil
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
