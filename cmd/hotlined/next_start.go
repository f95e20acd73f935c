package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// adviceOnNextStart says what would stop the next start of a node. A running node has read its
// files long ago, and does not notice what has become of them.
func (l systemdLayout) adviceOnNextStart(cfg *config.Config, path string) (advice []string) {
	if err := checkFilesOfStart(cfg); err != nil {
		advice = append(advice, fmt.Sprintf("%s could not start again: %v. Copy what is missing from the recovery kit, "+
			"and do not stop the node until hotlined check passes", cfg.Node, err))
	}
	return append(advice, warningsOfFilesLeftByRoot(cfg, path, l.nodeUser(cfg))...)
}

// checkFilesOfStart returns an error if documents or keys that a start needs are gone. It decrypts
// no key, so it needs no passphrase.
func checkFilesOfStart(cfg *config.Config) error {
	docs, err := node.OpenDocuments(cfg)
	if err != nil {
		return err
	}
	d := docs.Directory(hotline.Party(cfg.Party))
	if d == nil || d.Node(cfg.Node) == nil {
		return nil // the node has left its group, which ready reports
	}
	if _, err := os.Stat(filepath.Join(cfg.Keys.Dir, ceremony.TLSKeyFile)); err != nil {
		return err
	}
	ring := ceremony.OpenKeyring(cfg.Keys.Dir, nil)
	for _, needed := range []struct {
		purpose string
		id      keys.ID
	}{
		{keys.PurposeTLS, d.Node(cfg.Node).Key.ID()},
		{keys.PurposeLog, d.Log.ID()},
		{keys.PurposeService, d.Service.ID()},
		{keys.PurposeSealing, d.Sealing.ID()},
	} {
		if !slices.Contains(ring.IDs(needed.purpose, false), needed.id) {
			return fmt.Errorf("%s lacks the %s key of directory %d", cfg.Keys.Dir, needed.purpose, d.Number)
		}
	}
	return nil
}

// nodeUser returns the user who runs a node, as far as its files show. If its first start was made
// as root, only the keys still belong to that user. The result is good for advice, but not for
// giving files away: see dataOwner.
func (l systemdLayout) nodeUser(cfg *config.Config) owner {
	o := l.dataOwner(cfg)
	if info, err := os.Stat(cfg.Keys.Dir); err == nil && o.uid == 0 {
		return ownerOf(info)
	}
	return o
}

// warningsOfFilesLeftByRoot returns a warning if a run as root has left files that the node's user
// cannot write. path is that of the configuration.
func warningsOfFilesLeftByRoot(cfg *config.Config, path string, account owner) []string {
	if account.uid == 0 {
		return nil
	}
	folder := filepath.Dir(path) // hotline node start keeps its two files there
	var first string
	var tops []string
	for _, top := range []string{cfg.Data, filepath.Join(folder, "hotlined.log"), filepath.Join(folder, "hotlined.pid")} {
		name := firstFile(top, func(info fs.FileInfo) bool {
			return ownerOf(info).uid == 0 && !hasFilePermission(info, account, readWrite)
		})
		if name != "" {
			first = cmp.Or(first, name)
			tops = append(tops, strict.Shell(top))
		}
	}
	if first == "" {
		return nil
	}
	name, chownTo := strconv.Itoa(account.uid), fmt.Sprintf("%d:%d", account.uid, account.gid)
	if u, err := user.LookupId(name); err == nil {
		name, chownTo = u.Username, u.Username+":"
	}
	return []string{fmt.Sprintf("%s belongs to root, probably because the node was once run as root, so user %s "+
		"cannot start the node. Delete nothing: while the node is stopped, run sudo chown -R %s %s",
		first, name, chownTo, strings.Join(tops, " "))}
}

// explainFailedStart adds the likely cause to the error of a start, if root has left files behind.
// Not every library keeps fs.ErrPermission in its errors, so it looks after any failure.
func explainFailedStart(cfg *config.Config, path string, err error) error {
	for _, text := range warningsOfFilesLeftByRoot(cfg, path, owner{os.Geteuid(), os.Getegid()}) {
		err = fmt.Errorf("%w; %s", err, text)
	}
	return err
}
