package desks

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/filestore"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: a reader gets a file, and finds it listed, only if a logged statement names it and no
// such statement gives itself or the file a stricter label. Any other is like an unknown one.
func TestReaderGetsOnlyFilesWithinItsCeiling(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		a := newAnswering(t, w, n)
		var ahead atomic.Int64
		a.Files = filestore.New(filestore.Config{Dir: t.TempDir(), Party: "XA", Ledger: n.Store, Group: n.Group,
			Keys: a.Reader.Keys, Roster: n.Roster, Line: n.Line, Log: nodetest.Log,
			Now:     func() hotline.Time { return nodetest.Now() + hotline.Time(ahead.Load()) },
			Enabled: func() bool { return true }})
		evidence := func(by *hotlinetest.Party, content string, label, ofFile hotline.TLP) *hotline.Statement {
			name := hotline.ID(sha256.Sum256([]byte(content)))
			nodetest.Must(t, os.WriteFile(filepath.Join(a.Files.Dir, name.String()), []byte(content), 0o600))
			to := map[hotline.Party]hotline.Party{"XA": "XB", "XB": "XA"}[by.Code]
			h := by.Header(hotline.KindEvidence, nodetest.Now(), hotlinetest.To(to), hotlinetest.In(*a.alert.InCase()),
				hotlinetest.Precedence(hotline.Routine))
			h.TLP = label
			file := &hotline.File{Name: content, Hash: hotline.ID{1}, Size: 1, TLP: ofFile,
				Sealed: &hotline.SealedFile{Hash: name, Size: uint64(len(content)), Key: "key"}}
			return by.By(h, &hotline.Evidence{Obtained: 1, Text: "A log.", File: file}, "O1", "R1")
		}
		labels := map[string]hotline.TLP{} // by content; 0 means that no reader gets it
		check := func() {
			t.Helper()
			for _, role := range hotline.Roles {
				if role.Ceiling() == 0 {
					continue
				}
				who := desk.Officer{Name: "XA-P1", Roles: []hotline.Role{role}}
				list := a.ask(who, &desk.Request{Files: &desk.FilesRequest{All: ahead.Load() != 0}}, "")
				unknown := a.ask(who, &desk.Request{Piece: &desk.PieceRequest{Name: hotline.ID{9}}}, "")
				for content, label := range labels {
					want := label >= role.Ceiling()
					name := hotline.ID(sha256.Sum256([]byte(content)))
					piece := a.ask(who, &desk.Request{Piece: &desk.PieceRequest{Name: name}}, "")
					listed := slices.ContainsFunc(list, func(r *desk.Reply) bool { return r.File.Name == content })
					got := string(piece[0].Piece.Bytes) == content
					alone := a.ask(who, &desk.Request{Files: &desk.FilesRequest{Sealed: &name}}, "")
					if listed != want || (len(alone) == 1) != want || got != want ||
						!want && !reflect.DeepEqual(piece, unknown) {
						t.Errorf("%s, %q: listed %t, given %t; want %t", role, content, listed, got, want)
					}
				}
			}
		}
		const widest = hotline.TLPClear
		for label := hotline.TLPRed; label <= widest; label++ {
			name := label.String()
			n.Receive(evidence(w.B, "statement "+name, label, widest))
			n.Receive(evidence(w.B, "file "+name, widest, label))
			n.Receive(evidence(w.B, "stricter first "+name, label, widest))
			n.Receive(evidence(w.B, "stricter first "+name, widest, widest))
			n.Receive(evidence(w.B, "stricter later "+name, widest, widest))
			n.Submit(evidence(w.A, "two parties "+name, widest, label))
			n.Receive(evidence(w.B, "two parties "+name, widest, widest))
			for _, kind := range []string{"statement ", "file ", "stricter first ", "two parties "} {
				labels[kind+name] = label
			}
			labels["stricter later "+name] = widest
		}
		drafted := evidence(w.A, "draft", widest, widest)
		draft, err := hotline.Sign(drafted.Header, drafted.Payload, w.A.Officer("O1"))
		nodetest.Must(t, err)
		n.Commit(&ledger.Command{Type: ledger.Draft, Statement: draft})
		evidence(w.A, "uploaded", widest, widest)
		labels["draft"], labels["uploaded"] = 0, 0
		check()

		// A stricter statement counts from the moment in which it is logged.
		for label := hotline.TLPRed; label <= widest; label++ {
			content := "stricter later " + label.String()
			n.Receive(evidence(w.B, content, label, widest))
			labels[content] = label
		}
		check()

		// The store's own loop lists the draft, which is still only for officers.
		nodetest.Go(t, a.Files.Run)
		time.Sleep(2 * time.Second)
		check()
		if list := a.ask(liaison, &desk.Request{Files: &desk.FilesRequest{}}, ""); len(list) != len(labels)-1 {
			t.Errorf("an officer finds %d files, and statements and drafts name %d", len(list), len(labels)-1)
		}

		// The same holds for old files, and an old statement still counts against a new one.
		ahead.Store(int64(group.Millis(2 * hotline.FileMemory)))
		n.Receive(evidence(w.B, "statement "+hotline.TLPRed.String(), widest, widest))
		check()
	})
}
