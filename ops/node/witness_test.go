package node_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
)

// exported returns the checkpoints that come with a node's export.
func (p *party) exported(t *testing.T, i int) (checkpoint, cosigned []byte, size uint64) {
	t.Helper()
	re, err := p.ask(t, i, &desk.Request{Export: &desk.ExportRequest{}})
	if err != nil {
		t.Fatal(err)
	}
	return re.Export.Checkpoint, re.Export.Cosigned, re.Export.Size
}

// cosigners returns the witness keys of these parties.
func (w *network) cosigners(codes ...hotline.Party) (list []tlog.Cosigner) {
	for _, c := range codes {
		for _, k := range []*keys.Private{w.parties[c].Witness, w.parties[c].WitnessPQ} {
			list = append(list, tlog.Cosigner{Name: tlog.WitnessName(string(c)), Key: k.Public()})
		}
	}
	return list
}

// untilCosigned waits until the export of a node holds a checkpoint of at least size
// entries with n cosignatures of the witnesses.
func (w *network) untilCosigned(code hotline.Party, i int, size uint64, n int, witnesses ...hotline.Party) tlog.Checkpoint {
	w.t.Helper()
	p := w.parties[code]
	for end := time.Now().Add(deadline); time.Now().Before(end); <-time.After(50 * time.Millisecond) {
		_, note, _ := p.exported(w.t, i)
		c, err := tlog.ParseCheckpoint(note, tlog.Origin(string(code), 1), p.Log.Public())
		if err != nil || c.Size < size {
			continue
		}
		found, others, err := tlog.VerifyCosignatures(note, c, w.cosigners(witnesses...))
		if err != nil || others != 0 {
			w.t.Fatal(others, err)
		}
		if len(found) >= n {
			return c
		}
	}
	w.t.Fatalf("no checkpoint of %s of %d entries comes to %d cosignatures", code, size, n)
	return tlog.Checkpoint{}
}

// witnessedIn returns the heads of party of's log that p's log records as cosigned.
func (p *party) witnessedIn(t *testing.T, of hotline.Party) (sizes []uint64, at []hotline.Time) {
	t.Helper()
	_, _, size := p.exported(t, 0)
	for i := range size {
		raw, err := p.nodes[0].Entry(i)
		if err != nil {
			t.Fatal(err)
		}
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		x, ok := content.(*hotline.Witnessed)
		if !ok {
			continue
		}
		for j := range x.Heads {
			if _, c, err := x.Heads[j].Head(); err == nil && x.Heads[j].Party == of {
				sizes, at = append(sizes, c.Size), append(at, e.Time)
			}
		}
	}
	return sizes, at
}

// Promise: after new entries, each of three parties gets its checkpoint cosigned by both others,
// with both keys. A witness logs the cosigned heads once per interval, and an idle network stops
// sending.
func TestThreePartiesWitnessEachOther(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		w.untilCosigned("XA", 0, 6, 4, "XB", "XC")
		w.untilCosigned("XB", 0, 6, 4, "XA", "XC")
		w.untilCosigned("XC", 0, 6, 4, "XA", "XB")
		seen := w.parties["XA"].watch(t, 0)
		st := w.warn("XA", "XB")
		e := wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
		c := w.untilCosigned("XA", 0, e.Index+1, 4, "XB", "XC")
		for _, code := range []hotline.Party{"XB", "XC"} {
			sizes, at := w.parties[code].witnessedIn(t, "XA")
			if len(sizes) > 1 {
				t.Errorf("%s has recorded %d heads of XA at %v within an hour", code, len(sizes), at)
			}
		}
		re, err := w.parties["XB"].ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range re.Status.Peers {
			// the desk puts this head into its next statement to the party
			if p.Head == nil || p.Head.Origin != tlog.Origin(string(p.Party), 1) || p.Head.Size == 0 {
				t.Errorf("XB names no head of %s: %+v", p.Party, p.Head)
			}
		}
		_, note, _ := w.parties["XA"].exported(t, 0)
		_, again, _ := w.parties["XA"].exported(t, 0)
		if !bytes.Equal(note, again) || c.Size == 0 {
			t.Error("the cosigned checkpoint changes although nothing comes")
		}
	})
}

// Promise: a party that is busy cosigning other logs still retries its own witnesses, so a witness
// that comes back cosigns.
func TestBusyWitnessRetriesItsOwnWitnesses(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest = 1000
		w := prepareObserved(t, terms, 1, []hotline.Party{"XC"}, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		w.startAll(a)
		w.startAll(c)
		w.untilCosigned("XC", 0, 4, 2, "XA", "XB") // only XA cosigns: XB is down
		// from now on XA and XB test their line, and XC has both logs to cosign
		w.startAll(b)
		w.untilTested(t, "XA", "XB")
		w.untilCosigned("XC", 0, 6, 4, "XA", "XB")
	})
}

// Promise: a witness cannot put a line that does not verify into our checkpoint. Every reader would
// then refuse the checkpoint.
func TestFalseCosignatureIsLeftOut(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, s := startScriptedPeer(t, nil)
		asked := make(chan bool, 1)
		s.mu.Lock()
		s.cosign = func([]byte) []byte {
			select {
			case asked <- true:
			default:
			}
			line, err := tlog.Cosign(tlog.Checkpoint{Origin: "another-log", Size: 1}, tlog.WitnessName("XB"), 1, s.Witness)
			if err != nil {
				t.Error(err)
			}
			return line
		}
		s.mu.Unlock()
		s.deliverValid(t)
		select {
		case <-asked:
		case <-time.After(deadline):
			t.Fatal("XB is not asked to cosign")
		}
		time.Sleep(time.Minute) // virtual: the round ends without XC
		if _, note, _ := w.parties["XA"].exported(t, 0); bytes.Contains(note, []byte(tlog.WitnessName("XB"))) {
			t.Errorf("the checkpoint is:\n%s", note)
		}
	})
}

// Promise: an unreachable witness delays nothing, and the others cosign.
func TestAbsentWitnessDelaysNothing(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		w.parties["XC"].stop(t, 0)
		seen := w.parties["XA"].watch(t, 0)
		st := w.warn("XA", "XB")
		e := wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventSettled && e.ID == st.ID })
		w.untilCosigned("XA", 0, e.Index+1, 2, "XB", "XC")
	})
}

// Promise: after a restart, a witness still refuses a history that conflicts with what it cosigned.
// It reports the size it cosigned, saves the conflicting checkpoint, raises an alarm, and keeps
// cosigning the known history.
func TestWitnessRefusesAnotherHistory(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		c := w.untilCosigned("XA", 0, 6, 4, "XB", "XC")
		b := w.parties["XB"]
		b.stop(t, 0)
		b.nodes = nil
		w.startAll(b)
		w.ready()
		ask := func(old uint64, change func(*tlog.Checkpoint)) *link.Answer {
			t.Helper()
			forged := c
			change(&forged)
			return w.askWitness("XB", "XA", old, nil, forged)
		}
		a := ask(0, func(*tlog.Checkpoint) {})
		if a.Code != hotline.CodeConflict || a.Head == nil || a.Head.Size < c.Size || len(a.Cosignature) != 0 {
			t.Fatalf("a wrong old size is answered %+v", a)
		}
		c.Size, c.Root = a.Head.Size, a.Head.Root
		a = ask(c.Size, func(x *tlog.Checkpoint) { x.Root[0] ^= 1 })
		if a.Code != hotline.CodeInconsistent || len(a.Cosignature) != 0 {
			t.Fatalf("another history is answered %+v", a)
		}
		if a = ask(c.Size, func(*tlog.Checkpoint) {}); a.Code != "" && a.Code != hotline.CodeConflict {
			t.Fatalf("the history that was cosigned is answered %+v", a)
		}
		b.untilAlarmed(t, "contradicts the one cosigned here")
		if about := finding(b.nodes[0], ready.PeerForked).About; !slices.Equal(about, []string{"XA"}) {
			t.Errorf("the finding is about %v", about)
		}
		list, err := filepath.Glob(filepath.Join(b.cfgs[0].Data, "forks", "XA-*"))
		if err != nil || len(list) != 3 {
			t.Errorf("kept: %v, %v", list, err)
		}
		for _, name := range list {
			if b, err := os.ReadFile(name); err != nil || len(b) == 0 {
				t.Errorf("%s: %v", name, err)
			}
		}
		if f := b.forkProof(t); f.Party != "XA" || f.Older.Size != c.Size || f.Newer.Size != c.Size {
			t.Errorf("%+v", f)
		}
		b.stop(t, 0)
		b.nodes = nil
		w.startAll(b)
		b.untilAlarmed(t, ".proof to the other parties and to auditors")
		b.stop(t, 0)
		if err := os.RemoveAll(filepath.Join(b.cfgs[0].Data, "forks")); err != nil {
			t.Fatal(err)
		}
		b.nodes = nil
		w.startAll(b)
		if f := finding(b.nodes[0], ready.PeerForked); f != nil {
			t.Errorf("the alarm outlasts its files: %v", f)
		}
	})
}

// askWitness asks a witness to cosign a checkpoint that the party's real log key has signed. It
// retries until the witness's group has a leader.
func (w *network) askWitness(witness, of hotline.Party, old uint64, path []tlog.Hash, c tlog.Checkpoint) *link.Answer {
	w.t.Helper()
	note, err := tlog.SignCheckpoint(c, w.parties[of].Log)
	if err != nil {
		w.t.Fatal(err)
	}
	for end := time.Now().Add(deadline); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(w.t.Context(), deadline)
		a := w.parties[witness].nodes[0].Checkpoint(ctx, of, (&tlog.Extension{Old: old, Proof: path, Note: note}).Encode())
		cancel()
		if a.Code != hotline.CodeNotLeader && a.Code != hotline.CodeBusy {
			return a
		}
	}
	w.t.Fatal("the witness has no leader")
	return nil
}

// forkProof fetches the only fork proof of a group as an auditor does, beside a node that is down. It
// verifies the proof knowing just the convention's id.
func (p *party) forkProof(t *testing.T) *hotline.Fork {
	t.Helper()
	n := p.page.Nodes[0]
	c, err := deskDialer(t).NewClient(p.Officer("U1"),
		[]desk.Node{{Name: "down", Addr: "127.0.0.1:1", Key: n.Key}, {Name: n.Name, Addr: n.Addr, Key: n.Key}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	list, failed := c.Forks(t.Context())
	if len(list) != 1 || len(failed) != 1 || failed["down"] == nil {
		t.Fatalf("%d proofs, failed: %v", len(list), failed)
	}
	proof, err := hotline.ParseForkProof(list[0])
	if err != nil {
		t.Fatal(err)
	}
	f, err := proof.Check(p.Convention.ID)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// Promise: if a log was rewritten and has grown, the consistency proof in its request shows that,
// and the witness saves a fork proof. If the cosigned size is a power of two, it shows nothing and
// no fork proof is saved.
func TestWitnessKeepsTheProofThatThePathGives(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC")
		w.ready()
		b := w.parties["XB"]
		known := w.untilCosigned("XA", 0, 6, 4, "XB", "XC")
		rewritten := func(old uint64) *link.Answer {
			var tree tlog.Frontier
			leaves := make([]tlog.Hash, old+3)
			for i := range leaves {
				leaves[i] = tlog.LeafHash([]byte{byte(i)})
				tree.Append(leaves[i])
			}
			var path []tlog.Hash
			for _, r := range tlog.ConsistencyRanges(old, tree.Size) {
				var part tlog.Frontier
				for _, leaf := range leaves[r[0]:r[1]] {
					part.Append(leaf)
				}
				path = append(path, part.Root())
			}
			if old&(old-1) == 0 {
				path = path[1:] // RFC 9162 omits the first hash
			}
			return w.askWitness("XB", "XA", old, path, tlog.Checkpoint{Origin: "hotline/XA/1", Size: tree.Size, Root: tree.Root()})
		}
		for size := known.Size; ; {
			a := rewritten(size)
			if a.Code == hotline.CodeConflict {
				size = a.Head.Size // XA's log has grown meanwhile
				continue
			}
			if a.Code != hotline.CodeInconsistent {
				t.Fatalf("another history is answered %+v", a)
			}
			if size&(size-1) != 0 {
				known.Size = size
				break
			}
			if list, err := filepath.Glob(filepath.Join(b.cfgs[0].Data, "forks", "*.proof")); err != nil || len(list) != 0 {
				t.Fatalf("a proof of what the path does not show: %v, %v", list, err)
			}
			w.warn("XA", "XB")
			size = w.untilCosigned("XA", 0, size+1, 4, "XB", "XC").Size
		}
		b.untilAlarmed(t, ".proof to the other parties and to auditors")
		if f := b.forkProof(t); f.Party != "XA" || f.Older.Size != known.Size || f.Newer.Size != known.Size+3 || f.Held == f.Older.Root {
			t.Errorf("%+v", f)
		}
	})
}

// Promise: a statement that the group issues automatically cites the newest head of the addressee's
// log that we cosigned, so the two logs are ordered even when no officer writes.
func TestGroupStatementNamesCosignedHead(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest = 2000
		w := newNetwork(t, terms, 1, "XA", "XB")
		w.ready()
		w.untilCosigned("XB", 0, 5, 2, "XA")
		a := w.parties["XA"]
		for end := time.Now().Add(deadline); time.Now().Before(end); <-time.After(50 * time.Millisecond) {
			_, _, size := a.exported(t, 0)
			for i := range size {
				raw, err := a.nodes[0].Entry(i)
				if err != nil {
					t.Fatal(err)
				}
				_, content, err := hotline.DecodeEntry(raw)
				if err != nil {
					t.Fatal(err)
				}
				sent, ok := content.(*hotline.Sent)
				if !ok {
					continue
				}
				if st, err := hotline.Parse(sent.Statement); err == nil && st.Header.Peer != nil &&
					st.Header.Peer.Origin == tlog.Origin("XB", 1) {
					return
				}
			}
		}
		t.Fatal("no statement of the group names a head of XB")
	})
}
