package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// A node without its data knows only its folder of documents. If that still lists it as the only
// node, it founds a group of its own. The service cannot write to the folder, so import does.

// newestOwnDirectory returns our last directory in a sorted list, or nil. It leaves out our first,
// which tells a node nothing new.
func newestOwnDirectory(cfg *config.Config, sorted []ceremony.Gathered) *ceremony.Gathered {
	for _, f := range slices.Backward(sorted) {
		h := &f.Statement.Header
		if h.Kind == hotline.KindDirectory && h.From == hotline.Party(cfg.Party) && h.Directory > 1 {
			return &f
		}
	}
	return nil
}

// conventionsOf returns, by version, the conventions that a node knew or has just accepted.
func conventionsOf(known *ceremony.Documents, accepted []ceremony.Gathered) map[uint64][]byte {
	versions := map[uint64][]byte{}
	for _, c := range known.Conventions {
		versions[c.Version] = c.Raw
	}
	for _, f := range accepted {
		if h := &f.Statement.Header; h.Kind == hotline.KindConvention {
			versions[h.ConventionVersion] = f.Statement.Raw
		}
	}
	return versions
}

// saveAcceptedDirectory saves a directory in the node's folder of documents, with the versions of
// the convention that are needed to verify it.
func saveAcceptedDirectory(cfg *config.Config, directory *hotline.Statement, conventions map[uint64][]byte) error {
	before, err := ceremony.OpenDocuments(cfg.Documents, cfg.Pin())
	if err != nil {
		return err
	}
	h := &directory.Header
	for version := uint64(len(before.Conventions)) + 1; version <= h.ConventionVersion; version++ {
		if conventions[version] == nil {
			return fmt.Errorf("version %d of the convention is missing", version)
		}
		if _, err := ceremony.StoreDocument(cfg.Documents, conventions[version]); err != nil {
			return err
		}
	}
	path := chain.AcceptedPath(cfg.Documents, h.From, h.Directory)
	if err := ceremony.WriteDocument(path, directory.Raw); err != nil {
		return err
	}
	after, err := ceremony.OpenDocuments(cfg.Documents, cfg.Pin())
	if err == nil && len(after.Refused) > len(before.Refused) {
		// The folder may hold another directory of this number. The node would then report a fault.
		err = errors.Join(after.Fault(), os.Remove(path))
	}
	return err
}

func warningOfUnsaved(cfg *config.Config, cause error) string {
	return fmt.Sprintf("the group has this directory, but it is not saved in %s: %v. Without its data, this node "+
		"would start from an older one. Correct that, and run this command again", cfg.Documents, cause)
}

// adviceToSaveDirectory advises an import if only its data tells a node that it is not alone. That
// is so if the group grew by an import at a desk, or with a release that saved nothing.
func adviceToSaveDirectory(cfg *config.Config) []string {
	known, err := node.OpenDocuments(cfg)
	if err != nil {
		return nil // see adviceOnNextStart
	}
	own := known.Of(hotline.Party(cfg.Party))
	alone := -1 // the last directory that lists only this node
	for i, d := range own {
		if len(d.Nodes) == 1 && d.Node(cfg.Node) != nil {
			alone = i
		}
	}
	isSaved := func(d *hotline.SignedDirectory) bool {
		return !isFileMissing(chain.AcceptedPath(cfg.Documents, d.Party, d.Number))
	}
	since := own[alone+1:]
	if alone < 0 || len(since) == 0 || slices.ContainsFunc(since, isSaved) {
		return nil
	}
	name, _ := ceremony.DocumentName(since[len(since)-1].Raw) // a verified directory has a name
	cached := filepath.Join(cfg.Data, "accepted", name)
	if isFileMissing(cached) {
		return nil // the group has not accepted it yet
	}
	return []string{fmt.Sprintf("%s was once the only node, and with an empty or old disk it could lead a group of "+
		"its own: to prevent that, run sudo hotlined import %s", cfg.Node, strict.Shell(cached))}
}
