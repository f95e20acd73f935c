package guard

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/party/recovery"
)

// startGuard returns the guard of a node that has just started with this data directory.
func startGuard(t *testing.T, n *nodetest.Node, dataDir string) *Heads {
	g := &Heads{Store: n.Store, Docs: n.Docs, Log: nodetest.Log, Now: nodetest.Now,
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

func expectMaySign(t *testing.T, when string, g *Heads, want hotline.Code) {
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

// Promise: our hello shows a checkpoint that we have cosigned, if it is newer than the peer's last
// tender. If we cannot prove that checkpoint, the hello shows the tender and says that we are
// unsure.
func TestHelloShowsANewerCosignedHead(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		text := w.B.Text(nodetest.Now(), "XA", "words")
		d := w.PeerLog.Send(text, nodetest.Now())
		tendered := d.Index + 1
		for name, c := range map[string]struct {
			generation, size uint64
			signer           keys.Signer
			shown, sure      bool
		}{
			"as long as the tender's head": {1, tendered, w.B.Log, false, true},
			"one entry longer":             {1, tendered + 1, w.B.Log, true, true},
			"of a later generation":        {2, 1, w.B.Log, true, true},
			"under an unknown key":         {1, tendered + 1, w.A.Log, false, false},
		} {
			n := w.Alone()
			n.Commit(&ledger.Command{Type: ledger.Receive, Statement: text.Raw, Sender: d.Sender, Tender: d.Tender})
			checkpoint := tlog.Checkpoint{Origin: tlog.Origin("XB", c.generation), Size: c.size}
			note, err := tlog.SignCheckpoint(checkpoint, c.signer)
			nodetest.Must(t, err)
			request := tlog.Extension{Note: note}
			n.Commit(&ledger.Command{Type: ledger.Cosign, Peer: "XB", Extension: request.Encode()})

			var hello link.Hello
			sure := startGuard(t, n, t.TempDir()).addPeerHeadToHello("XB", &hello)
			shown := bytes.Equal(hello.Checkpoint, note)
			if shown != c.shown || sure != c.sure {
				t.Errorf("%s: shown is %t, sure is %t", name, shown, sure)
			}
			want := tendered
			if c.shown {
				want = c.size
			}
			if hello.Head == nil || hello.Head.Size != want {
				t.Errorf("%s: the head is %+v, want size %d", name, hello.Head, want)
			}
		}
	})
}

// Promise: the longest head that a peer has shown counts, in whatever order its nodes greet us. A
// head that fits our log does not hide one that proves lost entries.
func TestShorterHeadDoesNotHideALongerOne(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		root, err := n.Store.RootAt(1)
		nodetest.Must(t, err)
		c := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 1, Root: root}
		note, err := tlog.SignCheckpoint(c, w.A.Log)
		nodetest.Must(t, err)
		fitting := &link.Hello{Convention: w.A.Convention.ID, Checkpoint: note,
			Head: &hotline.PeerHead{Origin: c.Origin, Size: c.Size, Root: c.Root}}
		g := startGuard(t, n, t.TempDir())
		g.AnswerHello("XB", fitting)
		expectMaySign(t, "after a head that fits", g, "")
		g.AnswerHello("XB", helloWithLongerHead(t, w, w.A.Log))
		expectMaySign(t, "after a longer head", g, hotline.CodeBehind)
		g.AnswerHello("XB", fitting)
		expectMaySign(t, "after the first head again", g, hotline.CodeBehind)
	})
}

// Promise: after a new log key has come from the documents folder, a head under the old key can
// stop our signing until the peer has answered for certain, and no longer.
func TestKeyFromTheFolderWaitsForACertainAnswer(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		underOldKey := helloWithLongerHead(t, w, w.A.Log)
		w.A.Log = w.A.Key(keys.Ed25519, "second log key")
		next := w.A.Directory(2)
		n.Docs.Folder.Directories["XA"] = append(n.Docs.Folder.Directories["XA"], next)
		waiting, answered := startGuard(t, n, t.TempDir()), startGuard(t, n, t.TempDir())
		nodetest.Must(t, waiting.NoteFolderDocument(next.Raw), answered.NoteFolderDocument(next.Raw))
		n.Publish(next.Raw)

		waiting.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID, Unsure: true})
		waiting.AnswerHello("XB", underOldKey)
		expectMaySign(t, "after an unsure answer", waiting, hotline.CodeBehind)

		answered.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID})
		answered.AnswerHello("XB", underOldKey)
		expectMaySign(t, "after a certain answer", answered, "")
	})
}

// Promise: our own tender in a peer's hello proves a head, as a checkpoint does. If our log has
// another entry in its place, we stop signing, and a recovery learns that the backup has diverged.
func TestOurTenderInAHelloProvesAHead(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n, now := w.Alone(), nodetest.Now()
		lostLog := hotlinetest.NewJournal(w.A, now)
		d := lostLog.Send(w.A.Text(now, "XB", "words"), now)
		leaf := tlog.LeafHash(lostLog.Entries[d.Index])
		root, err := verifyHead(d.Tender, leaf, w.A.Convention.ID, []keys.Public{w.A.Log.Public()})
		nodetest.Must(t, err)
		g := startGuard(t, n, t.TempDir())
		g.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID,
			Head:  &hotline.PeerHead{Origin: tlog.Origin("XA", 1), Size: d.Index + 1, Root: root},
			Proof: &link.HeadProof{Leaf: leaf, Receipt: d.Tender}})
		expectMaySign(t, "after the hello", g, hotline.CodeBehind)

		record := &recovery.Record{Heads: map[hotline.Party]*recovery.Head{},
			Backup: &recovery.Head{Generation: 1, Size: n.Store.Size()}}
		g.CopyPeerHeadsTo(record)
		if !record.Diverges {
			t.Error("the backup is taken to lead to the peer's head")
		}
	})
}

// Promise: a peer's answer does not end the wait of a restored node that still lacks entries, or
// whose recovery is unfinished.
func TestUnfinishedRestoreKeepsItsMark(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		for name, c := range map[string]struct {
			node     *nodetest.Node
			recovery *recovery.Record
		}{
			"without its entries": {n.Lagging(), nil},
			"during a recovery":   {n, new(recovery.Record)},
		} {
			dir := t.TempDir()
			nodetest.Must(t, os.WriteFile(filepath.Join(dir, recovery.RestoredFile), nil, 0o600))
			g := startGuard(t, c.node, dir)
			g.Recovery = c.recovery
			g.AnswerHello("XB", &link.Hello{Convention: w.A.Convention.ID})
			expectMaySign(t, name+", after a restart", startGuard(t, n, dir), hotline.CodeBehind)
		}
	})
}

// Promise: a head under the log key in force stops our signing, even if the documents folder lacks
// the directory that lists this key. Only a replaced key is put down to a thief.
func TestHeadUnderANewKeyStopsSigning(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		w.A.Log = w.A.Key(keys.Ed25519, "second log key")
		n.Publish(w.A.Directory(2).Raw)
		g := startGuard(t, n, t.TempDir())
		g.AnswerHello("XB", helloWithLongerHead(t, w, w.A.Log))
		expectMaySign(t, "after the hello", g, hotline.CodeBehind)
	})
}

// Promise: we can prove a peer's head under any of its log keys that we remember, so a change of
// key does not hide lost entries from it.
func TestPeersHeadIsProvenUnderAnyOfItsKeys(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		d := w.PeerLog.Send(w.B.Text(nodetest.Now(), "XA", "words"), nodetest.Now())
		leaf := tlog.LeafHash(w.PeerLog.Entries[d.Index])
		note, err := tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XB", 1), Size: 1}, w.B.Log)
		nodetest.Must(t, err)
		signer, other := w.B.Log.Public(), w.B.Key(keys.Ed25519, "second log key").Public()
		for _, remembered := range [][]keys.Public{{signer, other}, {other, signer}} {
			_, tenderErr := verifyHead(d.Tender, leaf, w.B.Convention.ID, remembered)
			_, _, checkpointErr := verifyCheckpoint("XB", note, remembered)
			nodetest.Must(t, tenderErr, checkpointErr)
		}
	})
}
