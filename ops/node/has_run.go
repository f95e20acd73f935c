package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/config"
)

// An empty data directory looks the same before the first start as when its volume is not mounted.
// So a node that has run leaves a mark beside its keys, without which it could not sign at all.
//
// The file's name says everything, so the mark counts even if the file cannot be read. It names the
// convention, because keys may serve a trial first, and the node, because people copy folders.

const hasRunText = "This node has run, so it begins no new log in an empty data directory. See RUNBOOK.md.\n"

// hasRunPrefix returns the name of this node's marks, up to the generation of the log.
func hasRunPrefix(cfg *config.Config, docs *keyring.Documents) string {
	return fmt.Sprintf("has-run.%s.%s.", cfg.Node, docs.Folder.Conventions[0].ID.Short())
}

// findHasRunMark returns the path of a mark for the generation that this node would begin, or for a
// later one. It returns "" if there is none. Only the root key can allow a further generation.
func findHasRunMark(cfg *config.Config, docs *keyring.Documents) (string, error) {
	list, err := os.ReadDir(cfg.Keys.Dir)
	for _, e := range list {
		number, isMark := strings.CutPrefix(e.Name(), hasRunPrefix(cfg, docs))
		generation, _ := strconv.ParseUint(number, 10, 64)
		if isMark && generation >= docs.OwnDirectoryInFolder().Generation {
			return filepath.Join(cfg.Keys.Dir, e.Name()), nil
		}
	}
	return "", err
}

// refuseSecondLog returns an error if this node has run before. Call it before it founds a log.
func refuseSecondLog(cfg *config.Config, docs *keyring.Documents) error {
	mark, err := findHasRunMark(cfg, docs)
	if err != nil {
		return fmt.Errorf("keys: %w", err)
	}
	if mark == "" {
		return nil
	}
	return fmt.Errorf("data directory %s holds no log, but node %s has run before, and must not begin a second one: "+
		"first check that its volume is mounted; "+
		"if the log is lost and other nodes of the group have a leader, run hotline node replace %[2]s where the root key is; "+
		"if it is lost on all nodes, see hotlined recover --help; "+
		"only if every party of a trial begins again with an empty log, remove %[3]s", cfg.Data, cfg.Node, mark)
}

// markAsRun writes the mark, unless it exists. A node starts even if it cannot: it must warn.
func (n *Node) markAsRun() {
	if n.heads.Recovery.InProgress() { // that may run as root, and signs nothing
		return
	}
	mark, err := findHasRunMark(n.cfg, n.docs)
	if err == nil && mark == "" {
		name := hasRunPrefix(n.cfg, n.docs) + strconv.FormatUint(n.docs.OwnDirectoryInFolder().Generation, 10)
		err = keys.Replace(filepath.Join(n.cfg.Keys.Dir, name), []byte(hasRunText), 0o600)
	}
	if err != nil {
		n.log.Warn("this node cannot note that it has run, so a start without its volume would begin a second log: "+
			"let it write to its keys folder, and restart it", "why", err)
	}
}
