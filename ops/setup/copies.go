package setup

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/home"
)

// differingCopy is a file of a node or an officer that differs from the party's file from which
// it was made.
type differingCopy struct {
	path    string
	isOlder bool // otherwise people have changed the copy, and probably mean to keep that
	update  func(path string) error
}

// updateCopies offers to bring a later edit of the party's channels, numbers or networks into the
// settings of nodes and officers. It names each copy that stays different.
func (h *handout) updateCopies() error {
	differ := h.findDifferingCopies()
	for _, name := range slices.Sorted(maps.Keys(differ)) {
		if err := h.updateCopiesOf(h.pathInFolder(name), differ[name]); err != nil {
			return err
		}
	}
	return nil
}

func (h *handout) updateCopiesOf(original string, copies []differingCopy) (err error) {
	var older, kept []string
	for _, c := range copies {
		if c.isOlder {
			older = append(older, c.path)
		}
	}
	agreed := false
	if len(older) > 0 && h.asksBriefly() {
		agreed, err = h.People.Agree(fmt.Sprintf("%s has changed. Replace those values in %s, and drop the comments there?",
			original, strings.Join(older, ", ")))
		if err != nil {
			return err
		}
	}
	for _, c := range copies {
		if !agreed || !c.isOlder {
			kept = append(kept, c.path)
		} else if err := c.update(c.path); err != nil {
			return fmt.Errorf("%s: %w", c.path, err)
		}
	}
	if agreed {
		h.People.Tell("    Done. Make the same change on each machine that has its folder already, and restart a node that runs. " +
			"Send changed numbers or networks again (INSTALL.md, Numbers and networks).")
	}
	if len(kept) > 0 {
		h.People.Tell("    WARNING: %s differs from %s, which setup has not changed. Make your change there too, "+
			"and on each machine that has a copy.", original, strings.Join(kept, ", "))
	}
	return nil
}

// findDifferingCopies returns them by the name of the party's file.
func (h *handout) findDifferingCopies() map[string][]differingCopy {
	differ := map[string][]differingCopy{}
	add := func(name, path string, update func(string) error) {
		differ[name] = append(differ[name], differingCopy{path, isOlderFile(path, h.pathInFolder(name)), update})
	}
	// The steps before have reported any fault in these files. A copy that is absent has left.
	networks, _ := h.readPartyNetworks()
	numbers, _ := os.ReadFile(h.pathInFolder(card.ContactsFile))
	tree, _ := h.paging.readPagingFile()
	paging, _ := h.paging.parsePagingTables(tree)
	for _, n := range h.ourDirectory().Nodes {
		path := h.pathInFolder(n.Name, ConfigFile)
		if here, _ := exists(path); !here {
			path = h.pathInFolder(kitDir, n.Name, ConfigFile)
		}
		cfg, _, err := readNodeConfig(path)
		if err != nil {
			continue
		}
		if !slices.Equal(networks, cfg.Territory.Prefixes) {
			add(NetworksFile, path, func(path string) error {
				return editTOML(path, nodeHead, func(t table) { ensureSubtable(t, "territory")["prefixes"] = networks })
			})
		}
		if paging != nil && len(paging.Pages) > 0 &&
			!(reflect.DeepEqual(paging.Pages, cfg.Pages) && reflect.DeepEqual(paging.Officers, cfg.Officers)) {
			add(pagingFile, path, h.replaceChannels)
		}
	}
	for _, o := range h.ourDirectory().Officers {
		if settings, _, err := officer.Load(h.pathInFolder(o.Name)); err == nil && !slices.Equal(networks, settings.Prefixes) {
			add(NetworksFile, h.pathInFolder(o.Name, home.SettingsFile), func(path string) error {
				return editTOML(path, profileHead, func(t table) { t["prefixes"] = networks })
			})
		}
		path := h.pathInFolder(o.Name, card.ContactsFile)
		if copied, err := os.ReadFile(path); err == nil && numbers != nil && !bytes.Equal(numbers, copied) {
			add(card.ContactsFile, path, func(path string) error { return replacePrivate(path, numbers) })
		}
	}
	return differ
}

func isOlderFile(path, other string) bool {
	a, errA := os.Stat(path)
	b, errB := os.Stat(other)
	return errA == nil && errB == nil && a.ModTime().Before(b.ModTime())
}

// replaceChannels gives a node's configuration the channels and officers of pagingFile. If the node
// would refuse the result, the old configuration stays.
func (h *handout) replaceChannels(path string) error {
	tree, treeErr := h.paging.readPagingFile()
	cfg, old, err := readNodeConfig(path)
	if err := cmp.Or(treeErr, err); err != nil {
		return err
	}
	maps.DeleteFunc(tree, func(key string, _ any) bool { return key != "page" && key != "officer" })
	source := nodeTemplate{file: h.pathInFolder(pagingFile), cfg: cfg, tree: tree}
	if err := source.copyFiles(filepath.Dir(path), cfg.Node); err != nil {
		return err
	}
	err = editTOML(path, nodeHead, func(t table) {
		delete(t, "officer")
		maps.Copy(t, tree)
	})
	if err != nil {
		return err
	}
	if _, _, err := readNodeConfig(path); err != nil {
		return cmp.Or(replacePrivate(path, old), err)
	}
	return nil
}

// editTOML rewrites a file with all its keys, but with head as its only comment.
func editTOML(path, head string, edit func(table)) error {
	text, err := chain.ReadFile(path, maxCopied)
	if err != nil {
		return err
	}
	t := table{}
	if _, err := strict.Read(text, maxCopied, &t); err != nil {
		return err
	}
	edit(t)
	return writeTOML(path, head, t, replacePrivate)
}
