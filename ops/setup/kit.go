package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// kitDir is the subfolder with what a recovery from total loss needs besides a backup and the root
// key. It is itself a party's folder, so the usual commands run in it.
const kitDir = "recovery-kit"

// kitMark is an empty file in a node's folder. It tells hotlined ready that a kit was made.
const kitMark = "in-recovery-kit"

const kitReadme = `RECOVERY KIT OF %s, directory %d

This folder holds the keys of the group and of its nodes, with their passphrase. Keep it in a safe,
in another building than the nodes. Replace it after each job of the root key.

It does not hold the root key, the officers' keys, or the log.
`

const kitRecovery = `
When the disks of all nodes are lost, copy this folder and the backups to a node's machine. Run as
root in the copy, and follow the steps that the command prints:

    hotlined recover --config %[1]s/hotlined.toml --documents public --from BACKUPS/%[2]s

If entries are lost, one step needs the root key. Take the kit to the key, not the key to the node.
`

// writeKit brings the recovery kit up to date. It copies by a list of names, so that no private key
// of a person gets there, wherever it lies.
func (h *handout) writeKit() error {
	kit := h.pathInFolder(kitDir)
	if err := h.fillKit(kit); err != nil {
		return fmt.Errorf("recovery kit: %w", err)
	}
	d := h.ourDirectory()
	readme := fmt.Appendf(nil, kitReadme, h.party, d.Number)
	if len(d.Nodes) > 0 {
		readme = fmt.Appendf(readme, kitRecovery, d.Nodes[0].Name, h.serviceOf(d.Nodes[0].Name))
	}
	if err := replaceIfChanged(filepath.Join(kit, "README.txt"), readme); err != nil {
		return err
	}
	lacks := func(n hotline.Node) bool {
		there, _ := exists(filepath.Join(kit, n.Name, ConfigFile))
		return !there
	}
	if !hasPrivateKeys(h.currentKeysDir()) || slices.ContainsFunc(d.Nodes, lacks) {
		h.People.Tell("    WARNING: %s: the recovery kit lacks a node or the group's private keys. "+
			"Keep the earlier one in the safe until this one is complete.", kit)
		return nil
	}
	for _, n := range d.Nodes {
		for _, dir := range []string{h.pathInFolder(n.Name), filepath.Join(kit, n.Name)} {
			if here, _ := exists(filepath.Join(dir, ConfigFile)); !here {
				continue
			}
			if err := createIfMissing(filepath.Join(dir, kitMark), nil); err != nil {
				return err
			}
		}
	}
	h.People.Tell("    %s: the recovery kit. Put a copy in its safe, in place of any earlier one.", kit)
	return nil
}

func (h *handout) fillKit(kit string) error {
	isOfJobs := func(e fs.DirEntry) bool {
		return slices.Contains([]string{PageFile, notesFile, "root" + ceremony.PublicExt, PublicDir, ceremony.GroupDir,
			instrumentFile}, e.Name())
	}
	isSetting := func(e fs.DirEntry) bool {
		return strings.HasPrefix(e.Name(), "page-") && !e.IsDir() || e.Name() == NetworksFile || e.Name() == pagingFile
	}
	if err := copyChosen(h.Dir, kit, isOfJobs, replaceIfChanged); err != nil {
		return err
	}
	settings := loadKitSettings(kit)
	err := errors.Join(copyChosen(h.Dir, kit, isSetting, settings.write), h.writeKitNodes(kit, settings))
	for _, name := range settings.kept {
		h.People.Tell("    WARNING: %s differs from %s, and the kit keeps its own. If the other is the right one, "+
			"copy it into the kit.", filepath.Join(kit, name), h.pathInFolder(name))
	}
	return errors.Join(err, settings.save())
}

func (h *handout) writeKitNodes(kit string, settings *kitSettings) error {
	d := h.ourDirectory()
	for _, n := range d.Nodes {
		if err := h.writeKitNode(filepath.Join(kit, n.Name), n.Name, settings); err != nil {
			return err
		}
		if err := h.guardKitNode(filepath.Join(kit, n.Name, documentsDir), n.Name); err != nil {
			return err
		}
	}
	seen := map[string]bool{}
	for _, old := range h.docs.Of(h.party) {
		for _, n := range old.Nodes {
			if ran, _ := exists(filepath.Join(kit, n.Name, folderData)); d.Node(n.Name) != nil || ran || seen[n.Name] {
				continue
			}
			seen[n.Name] = true
			if err := h.dropKitNode(n.Name, settings); err != nil {
				return err
			}
		}
	}
	return nil
}

// dropKitNode removes a node that has left from the kit. It keeps what a person has put there,
// which may be the only right copy of a secret.
func (h *handout) dropKitNode(name string, settings *kitSettings) error {
	dir, kept := h.pathInFolder(kitDir, name), settings.filesOfPeople(h.Dir, name)
	if len(kept) == 0 {
		return os.RemoveAll(dir)
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !slices.Contains(kept, e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	h.People.Tell("    WARNING: %s has left, but %s keeps what a person has put there: %s. Copy what the other nodes "+
		"need into their folders in the kit. Then delete that folder.", name, dir, strings.Join(kept, ", "))
	return err
}

// guardKitNode saves, as hotlined import does, the directory with which a node ceased to be alone.
// Otherwise a machine that is built from the kit and an old disk could put its log in place of the
// other nodes' log. The folder beside the kit gets no guard, because it may be in use before the
// group has that directory.
func (h *handout) guardKitNode(documents, name string) error {
	if kept, err := exists(documents); err != nil || !kept {
		return err
	}
	wasAlone := false
	for _, d := range h.docs.Of(h.party) {
		if wasAlone && len(d.Nodes) > 1 {
			if err := replaceIfChanged(chain.AcceptedPath(documents, d.Party, d.Number), d.Raw); err != nil {
				return err
			}
		}
		wasAlone = len(d.Nodes) == 1 && d.Node(name) != nil
	}
	return nil
}

// writeKitNode copies a node's folder, unless that has left for its machine. In either case the
// kit's copy gets all keys and documents.
func (h *handout) writeKitNode(dir, name string, settings *kitSettings) error {
	if here, _ := exists(h.pathInFolder(name, ConfigFile)); here && !h.away[name] {
		err := copyChosen(h.pathInFolder(name), dir, func(e fs.DirEntry) bool {
			if e.IsDir() {
				return e.Name() == keysDir || e.Name() == documentsDir
			}
			return e.Name() != logFile && e.Name() != pidFile
		}, settings.write)
		if err != nil {
			return err
		}
	}
	if kept, err := exists(filepath.Join(dir, ConfigFile)); err != nil || !kept {
		h.People.Tell("    WARNING: the recovery kit lacks node %s. Copy its folder (%s on its machine) to %s.",
			name, packaged.folders+"/"+h.serviceOf(name), dir)
		return err
	}
	if err := h.copyKeys(filepath.Join(dir, keysDir), ceremony.GroupPurposes...); err != nil {
		return err
	}
	return h.docs.Store(filepath.Join(dir, documentsDir))
}

// kitKeyDirs returns the folders of the kit that may hold keys of the group.
func (h *handout) kitKeyDirs() []string {
	dirs := []string{h.pathInFolder(kitDir, ceremony.GroupDir)}
	for _, n := range h.ourDirectory().Nodes {
		dirs = append(dirs, h.pathInFolder(kitDir, n.Name, keysDir))
	}
	return dirs
}

// copyChosen copies the chosen entries of a directory, with all that is below them. It leaves out
// a draft of a convention and its early directories, which would outlive its signing in the copy.
func copyChosen(from, to string, chosen func(fs.DirEntry) bool, write func(path string, text []byte) error) error {
	isFinal := func(e fs.DirEntry) bool { return e.Name() != DraftFile && e.Name() != parcel.PendingDir }
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := keys.MkdirAll(to, 0o700); err != nil {
		return err
	}
	// A node's configuration comes last, because it is taken as proof of a whole copy.
	if i := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ConfigFile }); i >= 0 {
		entries = slices.Concat(entries[:i], entries[i+1:], entries[i:i+1])
	}
	for _, e := range entries {
		source, target := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		if !chosen(e) || packed.IsLitter(e.Name()) {
			continue
		}
		info, err := os.Stat(source)
		switch {
		case err != nil:
		case info.IsDir():
			err = copyChosen(source, target, isFinal, write)
		case info.Mode().IsRegular():
			var text []byte
			if text, err = chain.ReadFile(source, maxCopied); err == nil {
				err = write(target, text)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func replaceIfChanged(path string, text []byte) error {
	if old, err := chain.ReadFile(path, maxCopied); err == nil && bytes.Equal(old, text) {
		return nil
	}
	return keys.Replace(path, text, 0o600)
}
