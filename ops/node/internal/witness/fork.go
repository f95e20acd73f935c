package witness

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// A fork is a peer's checkpoint that contradicts one that we cosigned. We save both and, if
// possible, a proof that other parties can verify (SPEC §7.11).

// forksDir is the subdirectory of the data directory that holds the evidence of forks.
const forksDir = "forks"

// File name suffixes of the evidence for one fork.
const (
	refusedSuffix  = ".refused"  // the peer's request, with its consistency proof
	cosignedSuffix = ".cosigned" // the checkpoint that we cosigned earlier
	proofSuffix    = ".proof"
)

// maxForks limits how many forks are saved; the first few are evidence enough. The first of each
// party is saved all the same, or one party could hide those of all others.
const maxForks = 16

// listForks returns the names of the saved forks that have a file with this extension.
func (w *Witness) listForks(fileExtension string) (names []string) {
	names, _ = fs.Glob(os.DirFS(w.dir), "*"+fileExtension) // Glob fails only for a bad pattern
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], fileExtension)
	}
	return names
}

// SaveFork saves a peer's checkpoint that contradicts the one we cosigned, together with that one.
// The peer's log key has signed both. It reports whether the checkpoint is new evidence.
func (w *Witness) SaveFork(from hotline.Party, checkpoint []byte, contradiction string) (isNew bool) {
	w.Log.Error("a peer shows a history of its log that contradicts the one cosigned here", "peer", from, "why", contradiction)
	var known ledger.Cosigned
	var conventions []*hotline.SignedConvention
	var directories []*hotline.SignedDirectory
	w.Store.View(func(s *ledger.State) {
		known, conventions, directories = s.Cosigned(from), s.Conventions(), s.Directories(from)
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	sum := sha256.Sum256(checkpoint)
	name := fmt.Sprintf("%s-%x", from, sum[:8])
	if len(w.forks) >= maxForks && w.hasForked(from) || slices.Contains(w.forks, name) {
		return false
	}
	proof, unproven := buildForkProof(conventions, directories, &known, checkpoint)
	err := keys.MkdirAll(w.dir, 0o700)
	for _, f := range []struct {
		suffix string
		b      []byte
	}{{proofSuffix, proof}, {cosignedSuffix, known.Note}, {refusedSuffix, checkpoint}} {
		if err == nil && len(f.b) > 0 {
			err = os.WriteFile(filepath.Join(w.dir, name+f.suffix), f.b, 0o600)
		}
	}
	if err != nil {
		w.Log.Error("the checkpoint of a peer cannot be written to a file", "why", err)
	}
	w.forks = append(w.forks, name)
	switch {
	case unproven != nil:
		w.Log.Warn("the checkpoint of a peer does not prove the fork to other parties: compare exports",
			"peer", from, "why", unproven)
	case err == nil:
		w.proven = append(w.proven, name)
	}
	return true
}

// HasForked reports whether this node has saved a fork of a peer's log.
func (w *Witness) HasForked(p hotline.Party) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.hasForked(p)
}

// hasForked is HasForked for a caller that holds w.mu.
func (w *Witness) hasForked(p hotline.Party) bool {
	return slices.ContainsFunc(w.forks, func(name string) bool { return strings.HasPrefix(name, string(p)+"-") })
}

// buildForkProof builds a proof of a fork from the checkpoint that we cosigned and the peer's
// conflicting request. If the two are not enough for a proof, the error says why.
func buildForkProof(conventions []*hotline.SignedConvention, directories []*hotline.SignedDirectory,
	known *ledger.Cosigned, raw []byte) ([]byte, error) {
	x, err := tlog.ParseExtension(raw)
	if err != nil {
		return nil, err
	}
	if len(known.Note) == 0 {
		return nil, errors.New("the signatures of the cosigned checkpoint are no longer held")
	}
	path := x.Proof
	c, err := tlog.ClaimedCheckpoint(x.Note)
	switch {
	case err != nil:
		return nil, err
	case c.Size == known.Size:
		path = nil // different roots at the same size need no consistency proof
	case known.Size&(known.Size-1) == 0:
		// If the older size is a power of two, a consistency proof omits the older root (RFC 9162
		// §2.1.4.1). That root is exactly what would show the contradiction.
		return nil, fmt.Errorf("the cosigned size %d is a power of two: "+
			"for such a size the given path does not show the contradicting root",
			known.Size)
	}
	return hotline.MakeForkProof(conventions, directories, hotline.SignedHead{Note: known.Note},
		hotline.SignedHead{Note: x.Note}, path)
}

// ForkProofs returns the saved proofs.
func (w *Witness) ForkProofs() (proofs [][]byte, _ error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range w.listForks(proofSuffix) {
		raw, err := os.ReadFile(filepath.Join(w.dir, name+proofSuffix))
		if err != nil {
			return nil, err
		}
		proofs = append(proofs, raw)
	}
	return proofs, nil
}

// ForkAlarms returns an alarm for each peer that has shown us two conflicting versions of its log.
func (w *Witness) ForkAlarms() (partyByText map[string]hotline.Party) {
	w.mu.Lock()
	defer w.mu.Unlock()
	partyByText = map[string]hotline.Party{}
	for _, name := range w.forks {
		party, _, _ := strings.Cut(name, "-")
		text := fmt.Sprintf("%s has shown a history of its log that contradicts the one cosigned here: see %s",
			party, w.dir)
		if at := slices.IndexFunc(w.proven, func(p string) bool { return strings.HasPrefix(p, party+"-") }); at >= 0 {
			text += fmt.Sprintf("; send %s to the other parties and to auditors", w.proven[at]+proofSuffix)
		}
		partyByText[text] = hotline.Party(party)
	}
	return partyByText
}
