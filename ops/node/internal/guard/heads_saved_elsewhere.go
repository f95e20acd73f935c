package guard

import (
	"encoding/json"
	"path/filepath"

	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/recovery"
)

// SavedIn returns the heads that peers had shown to the node of a data directory, and that its log
// does not extend. It verifies none. A damaged file gives none, as the peers hold what it held.
func SavedIn(dataDir string) (list []*recovery.Head) {
	raw, err := chain.ReadFile(filepath.Join(dataDir, savedFile), maxSavedFile)
	var file savedHeads
	if err != nil || json.Unmarshal(raw, &file) != nil {
		return nil
	}
	for _, x := range file.Heads {
		if x.Head != nil {
			list = append(list, x.Head)
		}
	}
	return list
}
