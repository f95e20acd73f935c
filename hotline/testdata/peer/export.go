package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

// manifest has one encoding (CORE §7.6 rule 2).
const manifest = `{
  "format": 1,
  "kind": "full",
  "party": "%s",
  "generation": %d,
  "convention": "%x",
  "size": %d
}
`

func (n *node) exportFiles() map[string][]byte {
	size := n.log.size()
	files := map[string][]byte{
		"export.json": fmt.Appendf(nil, manifest, n.me.Party, ourGeneration, n.conventionID, size),
		"checkpoint":  []byte(n.signCheckpoint()),
	}
	if n.cosigned != "" {
		files["cosigned"] = []byte(n.cosigned)
	}
	for _, t := range tlog.NewTiles(8, 0, size) {
		// Package tlog puts the height into a path, and CORE §7.6 rule 4 does not.
		path := strings.TrimPrefix(t.Path(), "tile/8/")
		files["tile/"+path] = must(tlog.ReadTileData(t, n.log))
		if number, ok := strings.CutPrefix(path, "0/"); ok {
			files["tile/entries/"+number] = bundle(n.log.entries[t.N*256:][:t.W]...)
		}
	}
	return files
}

func (n *node) export(folder string) error {
	if n.waiting() {
		return refusal("behind")
	}
	if n.behind {
		return refusal("behind")
	}
	if others, _ := os.ReadDir(folder); len(others) > 0 {
		return fmt.Errorf("%s is not empty", folder)
	}
	for name, content := range n.exportFiles() {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
