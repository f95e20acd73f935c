package guard

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/recovery"
)

// savedFile holds the proven heads that our log does not extend. Without it, a restarted node would
// sign until the peer greets it again. It lies beside the log that it speaks of, so the right disk
// and a recovery both leave it behind. Older releases ignore it.
const savedFile = "unmatched-heads.json"

// maxSavedFile leaves ample room for the heads that keep holds of each of 192 peers.
const maxSavedFile = 80 << 20

// savedHeads is the content of savedFile.
type savedHeads struct {
	LogKey keys.Public `json:"log_key"` // our newest log key when the file was written
	Heads  []savedHead `json:"heads"`
}

type savedHead struct {
	From hotline.Party  `json:"from"`
	Head *recovery.Head `json:"head"`
}

func (g *Heads) savedPath() string { return filepath.Join(g.data, savedFile) }

// loadSaved takes the heads of savedFile as if their peers had shown them again. It verifies each,
// so a damaged file proves nothing.
func (g *Heads) loadSaved() error {
	raw, err := chain.ReadFile(g.savedPath(), maxSavedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	g.hasFile = true
	if err != nil {
		return err
	}
	var file savedHeads
	if err := json.Unmarshal(raw, &file); err != nil {
		return err
	}
	isIncomplete := func(x savedHead) bool { return !x.From.Valid() || x.Head == nil }
	if len(file.Heads) == 0 || slices.ContainsFunc(file.Heads, isIncomplete) {
		return errors.New("a head or its party is missing")
	}
	newestKey := g.Docs.NewestOwnDirectory().Log
	for _, x := range file.Heads {
		h, err := g.prove(x.Head)
		if err != nil {
			return err
		}
		// The root key has replaced the signer since, as it would after a theft. The leader must be
		// able to commit that directory. A peer that shows the head again still stops us.
		if file.LogKey != newestKey && h.key != newestKey {
			continue
		}
		g.keep(x.From, h)
	}
	return nil
}

// SaveUnmatched writes the heads that our log does not extend to the data directory, and removes
// the file once there are none. Call it regularly.
func (g *Heads) SaveUnmatched() {
	g.saveMu.Lock()
	defer g.saveMu.Unlock()
	g.save()
}

// saveFirstUnmatched is SaveUnmatched, unless a head is saved already. One is enough to stop a
// restarted node, and a replaying node must not write the file once for each of its peers.
func (g *Heads) saveFirstUnmatched() {
	g.saveMu.Lock()
	defer g.saveMu.Unlock()
	if len(g.saved) == 0 {
		g.save()
	}
}

// save brings savedFile up to date. The caller holds g.saveMu.
func (g *Heads) save() {
	if g.Recovery.InProgress() { // its record holds the heads
		return
	}
	list, isKnown := g.unmatchedHeads()
	isCurrent := slices.Equal(list, g.saved) && g.hasFile == (len(list) > 0)
	if !isKnown || isCurrent {
		return
	}
	err := g.writeSaved(list)
	if err == nil {
		g.saved, g.hasFile = list, len(list) > 0
	} else if !g.saveFailed {
		g.Log.Error("the heads that this log lacks cannot be saved, so a restart may forget them", "why", err)
	}
	g.saveFailed = err != nil
}

func (g *Heads) writeSaved(list []savedHead) error {
	if len(list) == 0 {
		if err := os.Remove(g.savedPath()); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	raw, err := json.Marshal(savedHeads{LogKey: g.Docs.NewestOwnDirectory().Log, Heads: list})
	if err != nil {
		return err
	}
	return keys.Replace(g.savedPath(), raw, 0o600)
}

// unmatchedHeads returns the heads that our log is not known to extend. isKnown is false while a
// damaged file may have held further ones.
func (g *Heads) unmatchedHeads() (list []savedHead, isKnown bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.checkDamage() != nil {
		return nil, false
	}
	if g.checkLogExtendsHeads() == nil {
		return nil, true
	}
	for _, p := range slices.Sorted(maps.Keys(g.newest)) {
		for _, h := range g.newest[p] {
			if !h.fits && !h.excused {
				list = append(list, savedHead{p, &h.Head})
			}
		}
	}
	return list, true
}

// checkDamage returns an error while savedFile is damaged and a peer with nodes has not answered.
// The peers hold what the file held. The caller holds g.mu.
func (g *Heads) checkDamage() error {
	if g.damaged == nil {
		return nil
	}
	silent := slices.DeleteFunc(g.unansweredPeers(), func(p hotline.Party) bool {
		d := g.Docs.Folder.Directory(p) // the ledger may still be replaying
		return d == nil || !d.KeepsLog()
	})
	if len(silent) == 0 {
		g.damaged = nil
		return nil
	}
	return hotline.Refuse(hotline.CodeBehind, "%s is damaged (%s), and may have proven that this log lacks entries: "+
		"nothing is signed before %v have said which head of this log they hold; only if you know that no entry is lost, "+
		"stop the node, move that file away and start again", g.savedPath(), hotline.Printable(g.damaged.Error()), silent)
}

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
