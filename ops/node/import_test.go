package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/recovery"
)

// next returns a new directory of the party with this number, after applying f to every officer.
func (p *party) next(number uint64, f func(*hotline.Officer)) []byte {
	page := p.Page(number)
	page.Nodes, page.Issued = p.page.Nodes, now()
	for i := range page.Officers {
		f(&page.Officers[i])
	}
	return p.SignDirectory(page)
}

// restartAlone closes the party's only node and starts it again.
func (w *network) restartAlone(t *testing.T, p *party) {
	t.Helper()
	if err := p.nodes[0].Close(); err != nil {
		t.Fatal(err)
	}
	p.nodes[0] = w.start(p.cfgs[0])
}

func hasFinding(n *node.Node, code ready.Code) bool {
	return slices.ContainsFunc(n.Ready().Findings, func(f ready.Finding) bool { return f.Code == code })
}

// Promise: our own directory that locks out every officer is refused however it is imported, unless
// forced; and the root key alone can restore access.
func TestDirectoryCannotLockThePartyOut(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		tomorrow := a.next(2, func(o *hotline.Officer) { o.From = now() + 24*3600_000 })
		_, byDesk := a.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: tomorrow}})
		for way, code := range map[string]hotline.Code{
			"desk":   hotline.CodeOf(byDesk),
			"import": hotline.CodeOf(a.nodes[0].Import(t.Context(), tomorrow, false)),
		} {
			if code != hotline.CodeDocument {
				t.Errorf("by way of %s: %q", way, code)
			}
		}
		if code := a.nodes[0].Document(t.Context(), "XB", tomorrow).Code; code != hotline.CodeDenied {
			t.Errorf("by way of a peer: %q", code)
		}
		if err := w.parties["XB"].nodes[0].Import(t.Context(), tomorrow, false); err != nil {
			t.Errorf("another party judges our staffing: %v", err)
		}
		file := filepath.Join(w.docs, "directory-XA-2.cbor")
		if err := os.WriteFile(file, tomorrow, 0o600); err != nil {
			t.Fatal(err)
		}
		w.restartAlone(t, a)
		until(t, "the finding about the documents folder", func() bool { return hasFinding(a.nodes[0], ready.BadDocument) })
		if err := a.tryDesk(t, "L1"); err != nil {
			t.Fatalf("after the refusals: %v", err)
		}
		if err := a.nodes[0].Import(t.Context(), tomorrow, true); err != nil {
			t.Fatal(err)
		}
		if err := a.tryDesk(t, "L1"); hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("after the override: %v", err)
		}
		if err := a.nodes[0].Import(t.Context(), a.next(3, func(*hotline.Officer) {}), false); err != nil {
			t.Fatal(err)
		}
		if err := a.tryDesk(t, "L1"); err != nil {
			t.Errorf("after the renewal: %v", err)
		}
	})
}

// Promise: a node starts with the documents that its group has accepted, and a damaged copy of one
// does not keep it from starting.
func TestNodeKeepsAcceptedDocuments(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		a.revoke(t, 2, "L2")
		if err := a.nodes[0].Close(); err != nil {
			t.Fatal(err)
		}
		newest := func() uint64 {
			docs, err := node.OpenDocuments(a.cfgs[0])
			if err != nil || docs.Fault() != nil {
				t.Fatal(err, docs.Fault())
			}
			return docs.Newest("XA")
		}
		if got := newest(); got != 2 {
			t.Fatalf("the next start has directory %d", got)
		}
		if err := os.WriteFile(filepath.Join(a.cfgs[0].Data, "accepted", "directory-XA-2.cbor"), []byte("torn"), 0o600); err != nil {
			t.Fatal(err)
		}
		a.nodes[0] = w.start(a.cfgs[0])
		until(t, "a good copy", func() bool { return newest() == 2 })
	})
}

// without returns a new directory of the party with this number, and without an officer.
func (p *party) without(number uint64, officer string) []byte {
	page := p.Page(number)
	page.Nodes, page.Issued = p.page.Nodes, now()
	page.Officers = slices.DeleteFunc(page.Officers, func(o hotline.Officer) bool { return o.Name == officer })
	return p.SignDirectory(page)
}

// Promise: a directory from an old copy of the party's folder brings back no removed key, however
// it is handed in, unless that is meant.
func TestRemovedKeyReturnsOnlyOnPurpose(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, same := w.parties["XA"], func(*hotline.Officer) {}
		if err := a.nodes[0].Import(t.Context(), a.without(2, "XA-L2"), false); err != nil {
			t.Fatal(err)
		}
		stale := a.next(3, same)
		_, byDesk := a.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: stale}})
		_, preview := a.nodes[0].Preview(t.Context(), stale)
		for way, text := range map[string]string{
			"the same number": fmt.Sprint(a.nodes[0].Import(t.Context(), a.next(2, same), false)),
			"desk":            fmt.Sprint(byDesk),
			"preview":         fmt.Sprint(preview),
			"import":          fmt.Sprint(a.nodes[0].Import(t.Context(), stale, true)),
		} {
			if !strings.Contains(text, "hotline directory update") {
				t.Errorf("by way of %s: %s", way, text)
			}
		}
		if code := a.nodes[0].Document(t.Context(), "XB", stale).Code; code != hotline.CodeDenied {
			t.Errorf("by way of a peer: %q", code)
		}
		if err := os.WriteFile(filepath.Join(w.docs, "directory-XA-3.cbor"), stale, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, cached := range []bool{true, false} {
			if err := a.nodes[0].Close(); err != nil {
				t.Fatal(err)
			}
			if !cached {
				if err := os.RemoveAll(filepath.Join(a.cfgs[0].Data, "accepted")); err != nil {
					t.Fatal(err)
				}
			}
			a.nodes[0] = w.start(a.cfgs[0])
			w.ready()
			until(t, "the finding about the documents folder", func() bool { return hasFinding(a.nodes[0], ready.BadDocument) })
			if err := a.tryDesk(t, "L2"); err == nil {
				t.Fatalf("the removed key works after a start with the file (cached: %t)", cached)
			}
		}
		if _, err := a.ask(t, 0, &desk.Request{Publish: &desk.PublishRequest{Document: stale, Reinstate: true}}); err != nil {
			t.Fatal(err)
		}
		if err := a.tryDesk(t, "L2"); err != nil {
			t.Errorf("after the reinstatement: %v", err)
		}
	})
}

// Promise: a backup into which an earlier desk has copied refused directories still recovers, and
// they reach no node.
func TestBackupWithRefusedDirectoriesRecovers(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a, same := w.parties["XA"], func(*hotline.Officer) {}
	accepted := a.without(2, "XA-L2")
	if err := a.nodes[0].Import(t.Context(), accepted, false); err != nil {
		t.Fatal(err)
	}
	backup := w.backUp(a)
	for name, raw := range map[string][]byte{"directory-XA-2.cbor": a.next(2, same), "directory-XA-3.cbor": a.next(3, same)} {
		if err := os.WriteFile(filepath.Join(backup, hotline.BackupDocuments, name), raw, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	a.lose(t)
	if _, err := node.Recover(t.Context(), a.cfgs[0], recovery.Order{Sources: []string{backup}, Wait: deadline},
		recoveryOptions(t)); err != nil {
		t.Fatal(err)
	}
	docs, err := node.OpenDocuments(a.cfgs[0])
	if err != nil || docs.Fault() != nil || !bytes.Equal(docs.Directory("XA").Raw, accepted) {
		t.Errorf("the node starts with directory %d: %v, %v", docs.Newest("XA"), err, docs.Fault())
	}
}
