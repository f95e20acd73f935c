package guard

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// All that we signed with a retired key lies before the entry that retires it. So if our log holds
// that entry, a head under the key that does not fit was made with a copy, and must not stop us.
//
// That holds only for an entry of our true log. A node that has lost entries would take the same
// directory from its folder, excuse the heads that prove the loss, and fork.

// fromFolderFile marks a data directory whose log has taken a new log key from the documents
// folder, and has not been compared with every peer's head since.
const fromFolderFile = "key-from-folder"

// isRetired reports whether the directory in force in our log, which may be nil, has replaced one
// of our log keys. The caller holds g.mu.
func (g *Heads) isRetired(key keys.Public, inForce *hotline.SignedDirectory) bool {
	if inForce == nil || inForce.Log == key || g.keyFromFolder {
		return false
	}
	isLater := func(d *hotline.SignedDirectory) bool { return d.Log == key && d.Number >= inForce.Number }
	return !slices.ContainsFunc(g.Docs.Folder.Of(g.Docs.Party), isLater)
}

// NoteFolderDocument must be called before the leader commits a document from the folder. If that
// replaces our log key, no head is excused until every peer has answered.
func (g *Heads) NoteFolderDocument(raw []byte) error {
	inForce := g.Docs.OwnDirectoryInLedger()
	rotates := func(d *hotline.SignedDirectory) bool { return bytes.Equal(d.Raw, raw) && d.Log != inForce.Log }
	if inForce == nil || !slices.ContainsFunc(g.Docs.Folder.Of(g.Docs.Party), rotates) {
		return nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.keyFromFolder = true
	return keys.Replace(filepath.Join(g.data, fromFolderFile), nil, 0o600)
}

// confirmKeyFromFolder removes the mark once our log extends the head of each peer with nodes.
func (g *Heads) confirmKeyFromFolder() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.keyFromFolder || g.checkLogExtendsHeads() != nil {
		return
	}
	silent, awaited := g.unansweredPeers(), false
	g.Store.View(func(s *ledger.State) { awaited = slices.ContainsFunc(silent, s.KeepsLog) })
	if awaited {
		return
	}
	if err := os.Remove(filepath.Join(g.data, fromFolderFile)); err != nil && !os.IsNotExist(err) {
		g.Log.Error("a mark cannot be removed; the next start will ask the peers again", "why", err)
	}
	g.keyFromFolder = false
}

// showsForgery reports whether a peer has shown an excused head. That may hide the true one, so it
// is no answer. The caller holds g.mu.
func (g *Heads) showsForgery(p hotline.Party) bool {
	return slices.ContainsFunc(g.newest[p], func(h *provenHead) bool { return h.excused })
}

// RetiredKeyAlarms returns a text for each peer that has shown an excused head.
func (g *Heads) RetiredKeyAlarms() (texts []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range slices.Sorted(maps.Keys(g.newest)) {
		if g.showsForgery(p) {
			texts = append(texts, fmt.Sprintf("%s shows a head of our log that we never made, signed with a retired key: "+
				"somebody has used a copy of that key", p))
		}
	}
	return texts
}
