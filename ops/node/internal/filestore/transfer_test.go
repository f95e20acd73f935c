package filestore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

// sealedFile is the content of a file. The store never looks inside.
type sealedFile []byte

func (f sealedFile) name() hotline.ID { return sha256.Sum256(f) }
func (f sealedFile) size() uint64     { return uint64(len(f)) }

func (f sealedFile) evidence(from, to *hotlinetest.Party, in *hotline.Statement) *hotline.Statement {
	h := from.Header(hotline.KindEvidence, nodetest.Now(), hotlinetest.To(to.Code), hotlinetest.In(hotlinetest.CaseOf(in)),
		hotlinetest.Precedence(hotline.Routine))
	file := &hotline.File{Name: "log", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber,
		Sealed: &hotline.SealedFile{Hash: f.name(), Size: f.size(), Key: "key"}}
	return from.By(h, &hotline.Evidence{Obtained: 1, Text: "A log.", File: file}, "O1", "R1")
}

func (f sealedFile) putInto(t *testing.T, s *Store) {
	nodetest.Must(t, os.WriteFile(filepath.Join(s.Dir, f.name().String()), f, 0o600))
}

func (f sealedFile) isIn(s *Store) bool {
	held, _ := os.ReadFile(filepath.Join(s.Dir, f.name().String()))
	return bytes.Equal(held, f)
}

func storesOf(t *testing.T, nodes ...*nodetest.Node) (list []*Store) {
	for _, n := range nodes {
		s := New(Config{Dir: t.TempDir(), Rate: hotline.FileRate, Party: "XA", Ledger: n.Store, Group: n.Group, Keys: n.Keys(),
			Roster: n.Roster, Line: n.Line, Log: nodetest.Log, Now: nodetest.Now, Enabled: func() bool { return true }})
		n.Answer(func(r *group.Request) *group.Reply { return s.StoreOrReadPiece(t.Context(), r.Piece) })
		list = append(list, s)
	}
	return list
}

func receiveAlert(w *nodetest.World, n *nodetest.Node) *hotline.Statement {
	alert := w.B.FlashAlert(nodetest.Now(), w.B.Detection(nodetest.Now()), []hotline.Party{"XA"})
	n.Receive(alert)
	return alert
}

// Promise: a desk that doubts a file gets a sound copy from another node, and this node fetches the
// file again.
func TestDamagedFileIsNotSentAgain(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		stores := storesOf(t, w.Group(2)...)
		file := sealedFile("sealed")
		file.putInto(t, stores[1])
		s := stores[0]
		nodetest.Must(t, os.WriteFile(filepath.Join(s.Dir, file.name().String()), []byte("Sealed"), 0o600))
		s.index.setRetryTime(file.name(), hotline.LastTime)
		var got []byte
		nodetest.Must(t, s.SendPiece(t.Context(), &desk.PieceRequest{Name: file.name(), Verify: true}, func(r *desk.Reply) error {
			got = r.Piece.Bytes
			return nil
		}))
		if retry := s.index.retryTime(file.name()); !bytes.Equal(got, file) || retry > nodetest.Now() {
			t.Errorf("the desk gets %q, and the next download is at %v", got, retry)
		}
	})
}

// Promise: an upload counts only what a quorum holds, and stays within the party's quota.
func TestUploadNeedsAQuorumAndRoom(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		s := storesOf(t, nodes...)[0]
		upload := func(name hotline.ID, text string, wantHeld uint64, want hotline.Code) {
			t.Helper()
			var held uint64
			err := s.Upload(t.Context(), &desk.KeepRequest{Name: name, Size: 3, Piece: []byte(text)}, func(r *desk.Reply) error {
				held = r.Keep.Held
				return nil
			})
			if held != wantHeld || hotline.CodeOf(err) != want {
				t.Errorf("%s: %d bytes are held: %v", text, held, err)
			}
		}
		busy := func(*group.Request) *group.Reply { return &group.Reply{Code: hotline.CodeBusy} }
		s.index.add(&fileRef{by: "XA", recordedAt: nodetest.Now(),
			file: hotline.File{Sealed: &hotline.SealedFile{Size: hotline.FilesOfOne - 6}}})
		upload(hotline.ID{1}, "bad", 0, hotline.CodeMalformed)
		nodes[1].Answer(busy)
		upload(sealedFile("two").name(), "two", 3, "")
		nodes[2].Answer(busy)
		upload(sealedFile("one").name(), "one", 0, "")
		upload(sealedFile("big").name(), "big", 0, hotline.CodeTooLarge)
		s.Enabled = func() bool { return false }
		upload(sealedFile("old").name(), "old", 0, hotline.CodeUnknownKind)
	})
}

// Promise: a peer's file reaches every node and crosses the line once, also if the peer is busy at
// first. Desks then see it as whole.
func TestPeersFileReachesEveryNode(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		const pieces = 4
		file := sealedFile(bytes.Repeat([]byte("x"), pieces*hotline.MaxPiece))
		nodes := w.Group(2)
		var asked atomic.Int32
		nodes[0].Connect(func(q *link.Question) *link.Answer {
			if asked.Add(1) == 1 {
				return &link.Answer{Code: hotline.CodeBusy}
			}
			return &link.Answer{Piece: file[q.File.From:min(file.size(), q.File.From+hotline.MaxPiece)]}
		})
		nodes[0].Receive(file.evidence(w.B, w.A, receiveAlert(w, nodes[0])))
		stores := storesOf(t, nodes...)
		for _, s := range stores {
			nodetest.Go(t, s.Run)
		}
		time.Sleep(15 * time.Second)
		if !file.isIn(stores[0]) || !file.isIn(stores[1]) || asked.Load() != 1+pieces {
			t.Errorf("after %d questions: leader %v, follower %v", asked.Load(), file.isIn(stores[0]), file.isIn(stores[1]))
		}
		err := stores[1].SendFileList(t.Context(), new(desk.FilesRequest), func(r *desk.Reply) error {
			if r.File.From != "XB" || !r.File.Whole {
				t.Errorf("listed as %+v", r.File)
			}
			return io.ErrClosedPipe
		})
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("the list for a desk that has gone: %v", err)
		}
	})
}

// Promise: only a party to the statement gets its file, at a limited rate, and not in the minute
// after an urgent statement to that party.
func TestWhoGetsAPiece(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		s := storesOf(t, n)[0]
		file := sealedFile("sealed")
		n.Submit(file.evidence(w.A, w.B, receiveAlert(w, n)))
		s.refreshFileIndex(t.Context())
		ask := func(from hotline.Party, want hotline.Code) {
			t.Helper()
			a := s.ServePieceToPeer(t.Context(), from, &link.FilePart{Name: file.name()})
			if a.Code != want || bytes.Equal(a.Piece, file) != (want == "") {
				t.Fatalf("%s gets %+v, want %q", from, a, want)
			}
		}
		ask("XB", hotline.CodeNotFound)
		file.putInto(t, s)
		ask("XC", hotline.CodeNotFound)
		n.Submit(w.A.Text(nodetest.Now(), "XB", "urgent"))
		ask("XB", hotline.CodeBusy)
		time.Sleep(time.Minute)
		for range hotline.FileRate / hotline.MaxPiece {
			ask("XB", "")
		}
		ask("XB", hotline.CodeBusy)
	})
}

// Promise: a file that nobody has is asked for again after a minute, and a wrong one after ten.
func TestFailedDownloadPauses(t *testing.T) {
	for answer, pause := range map[string]hotline.Time{"": 60_000, "wrong": 600_000} {
		now := hotlinetest.Epoch
		s := New(Config{Dir: t.TempDir(), Log: nodetest.Log, Now: func() hotline.Time { return now }})
		s.index.add(&fileRef{by: "XB", file: hotline.File{Sealed: &hotline.SealedFile{Size: 5}}})
		source := func(context.Context, uint64) []byte { return append([]byte(nil), answer...) }
		s.downloadSmallestFirst(t.Context(), s.index.filesWithinQuota(), func(*fileRef) []pieceSource { return []pieceSource{source} })
		if missing, next := s.missingFiles(); len(missing) != 0 || next != now+pause {
			t.Errorf("after %q: due now %v, and next in %d ms", answer, missing, next-now)
		}
		now += pause
		if missing, _ := s.missingFiles(); len(missing) != 1 {
			t.Errorf("after %q and the pause nothing is due", answer)
		}
	}
}
