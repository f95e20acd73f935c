package setup

import (
	"bytes"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer"
)

// warnOfDifferentCopies names the settings of nodes and officers that differ from the party's
// files. Setup never overwrites those, so a correction of such a file would be lost in silence.
func (h *handout) warnOfDifferentCopies() {
	differ := map[string][]string{}
	compare := func(original, copied string, same bool) {
		if !same {
			differ[original] = append(differ[original], copied)
		}
	}
	// The steps before have reported any fault in these files. A copy that is absent has left.
	networks, _ := h.readPartyNetworks()
	numbers, _ := os.ReadFile(h.pathInFolder(card.ContactsFile))
	tree, _ := h.paging.readPagingFile()
	paging, _ := h.paging.parsePagingTables(tree)
	for _, n := range h.ourDirectory().Nodes {
		path := h.pathInFolder(n.Name, ConfigFile)
		if cfg, _, err := readNodeConfig(path); err == nil {
			compare(NetworksFile, path, slices.Equal(networks, cfg.Territory.Prefixes))
			compare(pagingFile, path, paging == nil || len(paging.Pages) == 0 ||
				reflect.DeepEqual(paging.Pages, cfg.Pages) && reflect.DeepEqual(paging.Officers, cfg.Officers))
		}
	}
	for _, o := range h.ourDirectory().Officers {
		if settings, _, err := officer.Load(h.pathInFolder(o.Name)); err == nil {
			compare(NetworksFile, h.pathInFolder(o.Name, officer.SettingsFile), slices.Equal(networks, settings.Prefixes))
		}
		path := h.pathInFolder(o.Name, card.ContactsFile)
		if copied, err := os.ReadFile(path); err == nil && numbers != nil {
			compare(card.ContactsFile, path, bytes.Equal(numbers, copied))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(differ)) {
		h.People.Tell("    WARNING: %s differs from %s, which setup does not overwrite. Make your change there too, "+
			"and on each machine that has a copy.", h.pathInFolder(name), strings.Join(differ[name], ", "))
	}
}
