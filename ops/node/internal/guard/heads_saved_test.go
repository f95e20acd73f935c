package guard

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/party/recovery"
)

// helloWithHead returns a hello with a signed head of XA's first generation.
func helloWithHead(t *testing.T, w *nodetest.World, size uint64, root tlog.Hash) *link.Hello {
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size, Root: root}
	note, err := tlog.SignCheckpoint(c, w.A.Log)
	nodetest.Must(t, err)
	return &link.Hello{Convention: w.A.Convention.ID, Checkpoint: note,
		Head: &hotline.PeerHead{Origin: c.Origin, Size: c.Size, Root: c.Root}}
}

// helloWithHeadOf returns a hello with the signed head of a node's whole log.
func helloWithHeadOf(t *testing.T, w *nodetest.World, n *nodetest.Node) *link.Hello {
	root, err := n.Store.RootAt(n.Store.Size())
	nodetest.Must(t, err)
	return helloWithHead(t, w, n.Store.Size(), root)
}

func expectSavedFile(t *testing.T, when, dataDir string, want bool) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(dataDir, savedFile)); want != (err == nil) {
		t.Errorf("%s: the file should exist: %t; %v", when, want, err)
	}
}

// Promise: a node that was shown a head which its log lacks does not sign after a restart either.
// It does once it has the right log, and not with another log of the same length.
func TestProofOfLostEntriesOutlastsARestart(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		reverted, forked, right := w.Alone(), w.Alone(), w.Alone()
		right.Submit(w.A.Text(nodetest.Now(), "XB", "before the snapshot was reverted"))
		forked.Submit(w.A.Text(nodetest.Now(), "XB", "afterwards"))
		dir := t.TempDir()
		startGuard(t, reverted, dir).AnswerHello("XB", helloWithHeadOf(t, w, right))

		for _, n := range []*nodetest.Node{reverted, forked, reverted} {
			g := startGuard(t, n, dir)
			g.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID}) // XB may have lost its log too
			g.SaveUnmatched()
			expectMaySign(t, "after a restart", g, hotline.CodeBehind)
			if g.Behind() == nil || g.IsUnconfirmed() {
				t.Error("desks would stay at this node, or its officers would not be paged")
			}
		}
		g := startGuard(t, right, dir)
		expectMaySign(t, "with the right log", g, "")
		g.SaveUnmatched()
		expectSavedFile(t, "with the right log", dir, false)
	})
}

// Promise: a disk is only right if it extends the heads of all peers.
func TestEachPeersHeadIsSaved(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		reverted, newer, dir := w.Alone(), w.Alone(), t.TempDir()
		newer.Submit(w.A.Text(nodetest.Now(), "XB", "words"))
		g := startGuard(t, reverted, dir)
		g.AnswerHello("XB", helloWithHeadOf(t, w, newer))
		g.AnswerHello("XC", helloWithLongerHead(t, w, w.A.Log))
		g.SaveUnmatched()
		expectMaySign(t, "with only XB's entries", startGuard(t, newer, dir), hotline.CodeBehind)
	})
}

// Promise: a peer that has since taken a statement of the forked log does not undo its proof.
func TestLongerHeadOfTheForkHidesNoProof(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, dir := w.Alone(), t.TempDir()
		g := startGuard(t, n, dir)
		g.AnswerHello("XB", helloWithHead(t, w, n.Store.Size(), tlog.Hash{1}))
		for range 2 * maxUnmatched {
			n.Submit(w.A.Text(nodetest.Now(), "XB", "words"))
			g.AnswerHello("XB", helloWithHeadOf(t, w, n))
		}
		g.SaveUnmatched()
		expectMaySign(t, "after the longer heads", g, hotline.CodeBehind)
		expectMaySign(t, "after a restart", startGuard(t, n, dir), hotline.CodeBehind)
		if held := len(g.newest["XB"]); held > maxUnmatched+1 {
			t.Errorf("%d heads of one peer and key are held", held)
		}
	})
}

// Promise: no peer can leave a file that stops us, unless it has our signature on entries that we
// lack. A recovery saves its heads in its own record.
func TestOnlyAProofIsSaved(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for name, c := range map[string]struct {
			hello    *link.Hello
			recovery *recovery.Record
		}{
			"the peer's signature": {helloWithLongerHead(t, w, w.B.Log), nil},
			"a head that fits":     {helloWithHeadOf(t, w, n), nil},
			"during a recovery":    {helloWithLongerHead(t, w, w.A.Log), new(recovery.Record)},
		} {
			dir := t.TempDir()
			g := startGuard(t, n, dir)
			g.Recovery = c.recovery
			g.AnswerHello("XB", c.hello)
			g.SaveUnmatched()
			expectSavedFile(t, name, dir, false)
		}
	})
}

// Promise: a damaged file proves nothing, but neither does it let the node sign. The error names
// it. The answers of the peers then decide, as after a restore.
func TestDamagedProofWaitsForThePeers(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, dir := w.Alone(), t.TempDir()
		path, longer := filepath.Join(dir, savedFile), helloWithLongerHead(t, w, w.A.Log)
		startGuard(t, n, dir).AnswerHello("XB", longer)
		whole, err := os.ReadFile(path)
		nodetest.Must(t, err)
		for name, damaged := range map[string][]byte{
			"empty":          nil,
			"cut off":        whole[:len(whole)/2],
			"without a head": []byte("{}"),
			"another size":   bytes.Replace(whole, []byte(`"size":100`), []byte(`"size":1`), 1),
			"no party":       bytes.Replace(whole, []byte(`"XB"`), []byte(`"\n"`), 1),
		} {
			for answer, want := range map[*link.Hello]hotline.Code{
				{Convention: w.A.Convention.ID}: "", longer: hotline.CodeBehind} {
				nodetest.Must(t, os.WriteFile(path, damaged, 0o600))
				startGuard(t, n, dir).SaveUnmatched()
				g := startGuard(t, n, dir)
				g.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID, Unsure: true})
				err := g.MaySign()
				if hotline.CodeOf(err) != hotline.CodeBehind || !strings.Contains(err.Error(), path) {
					t.Errorf("%s: %v", name, err)
				}
				g.AnswerHello("XB", answer)
				expectMaySign(t, name+", after the answer", g, want)
				restarted := startGuard(t, n, dir)
				expectMaySign(t, name+", after the answer and a restart", restarted, want)
				if restarted.damaged != nil {
					t.Errorf("%s: the file is still damaged: %v", name, restarted.damaged)
				}
			}
		}
	})
}

// Promise: a saved head stops neither a new generation nor a new log key. Any other directory
// leaves it in force, and so does a new key that the node knew of when it saw the head.
func TestRootKeyOverridesASavedProof(t *testing.T) {
	rotate := func(w *nodetest.World) *hotline.SignedDirectory {
		w.A.Log = w.A.Key(keys.Ed25519, "second log key")
		return w.A.Directory(2)
	}
	for name, c := range map[string]struct {
		next        func(*nodetest.World) *hotline.SignedDirectory
		knownBefore bool
		want        hotline.Code
	}{
		"a new log key":     {rotate, false, ""},
		"a known log key":   {rotate, true, hotline.CodeBehind},
		"another directory": {func(w *nodetest.World) *hotline.SignedDirectory { return w.A.Directory(2) }, false, hotline.CodeBehind},
	} {
		nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
			n, dir, hello := w.Alone(), t.TempDir(), helloWithLongerHead(t, w, w.A.Log)
			addToFolder := func() { n.Docs.Folder.Directories["XA"] = append(n.Docs.Folder.Directories["XA"], c.next(w)) }
			if c.knownBefore {
				addToFolder()
			}
			startGuard(t, n, dir).AnswerHello("XB", hello)
			if !c.knownBefore {
				addToFolder()
			}
			g := startGuard(t, n, dir)
			expectMaySign(t, name, g, c.want)
			g.SaveUnmatched()
			expectSavedFile(t, name, dir, c.want != "")
		})
	}
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, dir := w.Alone(), t.TempDir()
		startGuard(t, n, dir).AnswerHello("XB", helloWithLongerHead(t, w, w.A.Log))
		next := *n.Docs.OwnDirectoryInFolder()
		next.Number, next.Generation = 101, 2
		n.Docs.Folder.Directories["XA"] = append(n.Docs.Folder.Directories["XA"], &next)
		n.Store = openEmptyStore(t)
		n.Docs.Store = n.Store
		expectMaySign(t, "a new generation", startGuard(t, n, dir), "")
	})
}
