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

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// A peer's checkpoint that contradicts the one cosigned here is kept with its signatures and, where
// they suffice, as a proof for other parties (SPEC §7.11).

// forksDir is the folder with each refused checkpoint, the cosigned one that it contradicts, and
// the proof.
const forksDir = "forks"

// Endings of the files about one fork.
const (
	refusedSuffix  = ".refused"  // the peer's question, with its consistency proof
	cosignedSuffix = ".cosigned" // the checkpoint cosigned here
	proofSuffix    = ".proof"
)

// maxForks bounds the kept forks: the first ones are proof enough.
const maxForks = 16

// listForks lists the names of the files with an suffix, without the suffix.
func (w *Witness) listForks(suffix string) (names []string) {
	names, _ = fs.Glob(os.DirFS(w.dir), "*"+suffix) // fails only for a bad pattern
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], suffix)
	}
	return names
}

// SaveFork writes a checkpoint that contradicts the cosigned one, and the cosigned one, to files.
// The peer's log key has signed both.
func (w *Witness) SaveFork(from hotline.Party, raw []byte, why string) {
	w.Log.Error("a peer shows a history of its log that contradicts the one cosigned here", "peer", from, "why", why)
	var known ledger.Cosigned
	var conventions []*hotline.SignedConvention
	var directories []*hotline.SignedDirectory
	w.Store.View(func(s *ledger.State) {
		known, conventions, directories = s.Cosigned(from), s.Conventions(), s.Directories(from)
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	sum := sha256.Sum256(raw)
	name := fmt.Sprintf("%s-%x", from, sum[:8])
	if len(w.forks) >= maxForks || slices.Contains(w.forks, name) {
		return
	}
	proof, unproven := forkProof(conventions, directories, &known, raw)
	err := os.MkdirAll(w.dir, 0o700)
	for _, f := range []struct {
		suffix string
		b      []byte
	}{{proofSuffix, proof}, {cosignedSuffix, known.Note}, {refusedSuffix, raw}} {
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
}

// forkProof makes a proof from the cosigned checkpoint and the peer's question. The error says why
// they do not suffice.
func forkProof(conventions []*hotline.SignedConvention, directories []*hotline.SignedDirectory,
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
		path = nil // two roots of one size need no path
	case known.Size&(known.Size-1) == 0:
		// RFC 9162 §2.1.4.1 leaves out the root of the older tree in this case. The peer would have
		// had to show exactly this root.
		return nil, fmt.Errorf("the cosigned size %d is a power of two: for such a size the given path does not show the contradicting root",
			known.Size)
	}
	return hotline.MakeForkProof(conventions, directories, hotline.SignedHead{Note: known.Note},
		hotline.SignedHead{Note: x.Note}, path)
}

// ForkAlarms names the peers that have shown two histories of their log.
func (w *Witness) ForkAlarms() (list []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range w.forks {
		party, _, _ := strings.Cut(name, "-")
		text := fmt.Sprintf("%s has shown a history of its log that contradicts the one cosigned here: see %s",
			party, w.dir)
		if at := slices.IndexFunc(w.proven, func(p string) bool { return strings.HasPrefix(p, party+"-") }); at >= 0 {
			text += fmt.Sprintf("; send %s to the other parties and to auditors", w.proven[at]+proofSuffix)
		}
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
