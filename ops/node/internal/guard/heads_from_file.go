package guard

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/party/recovery"
)

// TakeHeld takes a party's answer from a file, for a program that names no heads in its hellos
// (CORE §9.4). path is a full export of that party's log, or a checkpoint of ours that it has
// cosigned. As in a hello, only our own signature counts.
func (g *Heads) TakeHeld(from hotline.Party, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	var head *recovery.Head
	if info.IsDir() {
		head, err = g.newestHeadInExport(from, path)
	} else {
		head, err = readCheckpoint(path, g.Docs.Party)
	}
	var proven *provenHead
	if err == nil && head != nil {
		proven, err = g.prove(head)
	}
	if err != nil {
		return fmt.Errorf("%s: %w: name a full export of %s, or a checkpoint of %s", path, err, from, g.Docs.Party)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if proven != nil {
		g.keep(from, proven)
	}
	g.answered[from], g.headless[from] = true, true
	return nil
}

// readCheckpoint reads a checkpoint of a party's log, and verifies no signature.
func readCheckpoint(path string, of hotline.Party) (*recovery.Head, error) {
	note, err := chain.ReadFile(path, tlog.MaxCheckpoint)
	if err != nil {
		return nil, err
	}
	c, err := tlog.ClaimedCheckpoint(note)
	if err != nil {
		return nil, err
	}
	party, generation, _ := hotline.SplitOrigin(c.Origin)
	if party != of {
		return nil, fmt.Errorf("it is of the log %q", c.Origin)
	}
	return &recovery.Head{Generation: generation, Size: c.Size, Root: c.Root[:], Checkpoint: note}, nil
}

// newestHeadInExport returns the largest tree of our tenders and receipts in a party's export, or
// nil if it has none.
func (g *Heads) newestHeadInExport(of hotline.Party, dir string) (newest *recovery.Head, _ error) {
	theirs, err := readCheckpoint(filepath.Join(dir, "checkpoint"), of)
	if err != nil {
		return nil, err
	}
	// Anybody could make an export without our heads.
	var logKeys []keys.Public
	for _, d := range g.Docs.Folder.Of(of) {
		logKeys = append(logKeys, d.Log)
	}
	if err := theirs.Verify(of, g.Docs.Folder.Conventions[0].ID, logKeys); err != nil {
		return nil, err
	}
	archive, err := tlog.OpenArchive(packed.WithoutLitter(os.DirFS(dir)), theirs.Size)
	if err != nil {
		return nil, err
	}
	if root, err := archive.Root(); err != nil || root != tlog.Hash(theirs.Root) {
		return nil, cmp.Or(err, errors.New("its entries are not those of its checkpoint"))
	}
	for raw, err := range archive.Entries(0, theirs.Size) {
		if err != nil {
			return nil, err
		}
		head, err := g.headInEntry(archive, raw)
		if err != nil {
			return nil, err
		}
		if head != nil && (newest == nil || newest.Older(head)) {
			newest = head
		}
	}
	return newest, nil
}

// headInEntry returns the head of our log that an entry of another party's log holds, or nil.
func (g *Heads) headInEntry(archive *tlog.Archive, raw []byte) (*recovery.Head, error) {
	entry, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil, err
	}
	var proof *hotline.Receipt
	var leaf tlog.Hash
	switch c := content.(type) {
	case *hotline.Received:
		if proof = entry.Parts.Tender; proof.Party == g.Docs.Party {
			leaf, err = entry.Parts.Sender.Leaf(c.Statement)
		}
	case *hotline.Receipted:
		if proof = entry.Parts.Receipt; proof.Party == g.Docs.Party {
			leaf, err = receiptedLeaf(archive, c, proof)
		}
	}
	if err != nil || proof == nil || proof.Party != g.Docs.Party {
		return nil, err
	}
	root, err := proof.Root(leaf)
	return &recovery.Head{Generation: proof.Generation, Size: proof.Index + 1, Root: root[:], Receipt: proof.Raw,
		Leaf: leaf[:]}, err
}

// receiptedLeaf rebuilds our entry for a receipt from the other party's sent entry.
func receiptedLeaf(archive *tlog.Archive, c *hotline.Receipted, r *hotline.Receipt) (leaf tlog.Hash, _ error) {
	for raw, err := range archive.Entries(c.Index, c.Index+1) {
		if err != nil {
			return leaf, err
		}
		entry, content, err := hotline.DecodeEntry(raw)
		sent, ok := content.(*hotline.Sent)
		if err != nil || !ok {
			break
		}
		st, err := hotline.Parse(sent.Statement)
		if err != nil {
			return leaf, err
		}
		return leafOfReceipt(r, st, hotline.MustMarshal(hotline.SenderEntryOf(entry, sent)), c.Tender)
	}
	return leaf, fmt.Errorf("a receipt names entry %d, which holds no sent statement", c.Index)
}
