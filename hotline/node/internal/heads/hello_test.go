package heads

import (
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/nodetest"
	"example.org/hotline/ops/recovery"
)

// startGuard returns the guard of a node that has just started with this data directory.
func startGuard(t *testing.T, n *nodetest.Node, dataDir string) *Guard {
	g := &Guard{Store: n.Store, Docs: n.Docs, Log: nodetest.Log, Now: nodetest.Now,
		Current: func() bool { return true }, Count: func(string, hotline.Party) {}}
	nodetest.Must(t, g.LoadRecoveryState(dataDir))
	return g
}

// helloWithLongerHead returns a hello with a head of XA's log that lies beyond the log's end.
func helloWithLongerHead(t *testing.T, w *nodetest.World, signer keys.Signer) *link.Hello {
	c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 100, Root: tlog.Hash{1}}
	note, err := tlog.SignCheckpoint(c, signer)
	nodetest.Must(t, err)
	return &link.Hello{Convention: w.A.Convention.ID, Checkpoint: note,
		Head: &hotline.PeerHead{Origin: c.Origin, Size: c.Size, Root: c.Root}}
}

func expectMaySign(t *testing.T, when string, g *Guard, want hotline.Code) {
	t.Helper()
	if err := g.MaySign(); hotline.CodeOf(err) != want {
		t.Errorf("%s: %v, want %q", when, err, want)
	}
}

// Promise: a head in a hello stops our signing only if it names our log and has our signature.
// Otherwise any peer could silence us.
func TestOnlyOurOwnHeadStopsSigning(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for name, c := range map[string]struct {
			origin string
			signer keys.Signer
			want   hotline.Code
		}{
			"our head":             {tlog.Origin("XA", 1), w.A.Log, hotline.CodeBehind},
			"the peer's signature": {tlog.Origin("XA", 1), w.B.Log, ""},
			"another party's log":  {tlog.Origin("XB", 1), w.A.Log, ""},
			"a malformed origin":   {"elsewhere/XA/1", w.A.Log, ""},
		} {
			hello := helloWithLongerHead(t, w, c.signer)
			hello.Head.Origin = c.origin
			g := startGuard(t, n, t.TempDir())
			g.AnswerHello("XB", hello)
			expectMaySign(t, name, g, c.want)
		}
	})
}

// Promise: a restored node signs only after its peer has said for certain that it holds no longer
// head. A restart neither ends that wait nor begins it again.
func TestRestoredNodeWaitsForACertainAnswer(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for name, c := range map[string]struct {
			hello *link.Hello
			want  hotline.Code
		}{
			"no head":          {&link.Hello{Convention: w.A.Convention.ID}, ""},
			"an unsure peer":   {&link.Hello{Convention: w.A.Convention.ID, Unsure: true}, hotline.CodeBehind},
			"a longer head":    {helloWithLongerHead(t, w, w.A.Log), hotline.CodeBehind},
			"an invalid proof": {helloWithLongerHead(t, w, w.B.Log), hotline.CodeBehind},
		} {
			dir := t.TempDir()
			nodetest.Must(t, os.WriteFile(filepath.Join(dir, recovery.RestoredFile), nil, 0o600))
			g := startGuard(t, n, dir)
			g.AnswerHello("XB", c.hello)
			expectMaySign(t, name, g, c.want)
			expectMaySign(t, name+", after a restart", startGuard(t, n, dir), c.want)
		}
	})
}

// Promise: a thief cannot stop our signing with a log key that we have replaced. But if the new key
// came from the documents folder, the head may prove that we have lost entries, so it still counts,
// also after a restart.
func TestHeadUnderAReplacedKey(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		hello := helloWithLongerHead(t, w, w.A.Log)
		w.A.Log = w.A.Key(keys.Ed25519, "second log key")
		next := w.A.Directory(2)
		n.Docs.Folder.Directories["XA"] = append(n.Docs.Folder.Directories["XA"], next)
		byOfficer, fromFolder := t.TempDir(), t.TempDir()
		// A peer's directory in the folder replaces no key of ours.
		nodetest.Must(t, startGuard(t, n, byOfficer).NoteFolderDocument(n.Docs.Folder.Directory("XB").Raw))
		nodetest.Must(t, startGuard(t, n, fromFolder).NoteFolderDocument(next.Raw))
		n.Publish(next.Raw)
		for name, c := range map[string]struct {
			dataDir string
			want    hotline.Code
			alarms  int
		}{
			"replaced by an officer":   {byOfficer, "", 1},
			"replaced from the folder": {fromFolder, hotline.CodeBehind, 0},
		} {
			g := startGuard(t, n, c.dataDir)
			g.AnswerHello("XB", hello)
			expectMaySign(t, name, g, c.want)
			if alarms := g.RetiredKeyAlarms(); len(alarms) != c.alarms {
				t.Errorf("%s: alarms %q", name, alarms)
			}
		}
	})
}

// Promise: our hello proves to a peer the newest head of its log that we hold, so that it notices
// lost entries. A node that lacks entries itself does not claim to know that head.
func TestHelloProvesThePeersNewestHead(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		g := startGuard(t, n, t.TempDir())
		var hello link.Hello
		if !g.addPeerHeadToHello("XB", &hello) || hello.Head != nil {
			t.Errorf("before any statement, the node is unsure or names a head: %+v", hello)
		}
		n.Receive(w.B.Text(nodetest.Now(), "XA", "words"))
		if !g.addPeerHeadToHello("XB", &hello) || hello.Proof == nil {
			t.Fatalf("no head is proven: %+v", hello)
		}
		head := recovery.Head{Generation: 1, Size: uint64(len(w.PeerLog.Entries)), Root: hello.Head.Root[:],
			Receipt: hello.Proof.Receipt, Leaf: hello.Proof.Leaf[:]}
		nodetest.Must(t, head.Verify("XB", w.B.Convention.ID, []keys.Public{w.B.Log.Public()}))
		if startGuard(t, n.Lagging(), t.TempDir()).addPeerHeadToHello("XB", new(link.Hello)) {
			t.Error("a node without its entries is sure of the newest head")
		}
	})
}

// Promise: a tender in the place of a receipt is refused, and does not crash the node.
func TestTenderProvesNoReceivedEntry(t *testing.T) {
	tender := &hotline.Receipt{Claims: hotline.Claims{Party: "XA"}}
	_, err := leafOfReceipt(tender, new(hotline.Statement), nil, nil)
	if hotline.CodeOf(err) != hotline.CodeReceipt {
		t.Errorf("%v, want %s", err, hotline.CodeReceipt)
	}
}
