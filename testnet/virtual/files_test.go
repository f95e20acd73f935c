package virtual_test

import (
	"bytes"
	"crypto/sha256"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/quick"
	"example.org/hotline/testnet/world"
)

// Promise: a file of 20 MiB follows its statement whole over a line that is cut five times on the
// way, though the node that took the file from the officer is lost before the first cut. Each
// transfer continues at the byte where the last one ended. Urgent statements go first, but one that
// never gets a receipt holds no file back for ever. A party that the statement does not name gets
// nothing. An author that has lost the file gets it back from the addressee.
func TestFileArrivesOverACutLine(t *testing.T) {
	quick.Omit(t, "moves 20 MiB between daemons")
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, dir, 1, virtualTerms(), hotline.Suite2, false, 3, 1)
		defer w.Close()
		for _, p := range w.parties {
			for _, s := range p.Seats {
				p.Start(s)
			}
		}
		time.Sleep(world.Wary)
		a, b := w.parties[0], w.parties[1]
		plain := make([]byte, 20<<20)
		rand.NewChaCha8([32]byte{1}).Read(plain)
		key, err := seal.NewFileKey()
		w.Must(err)
		var sealed bytes.Buffer
		w.Must(seal.SealFile(&sealed, bytes.NewReader(plain), key))
		name := &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}
		a.upload(name, sealed.Bytes())
		a.nameFile(&hotline.File{Name: "disk.img", Hash: sha256.Sum256(plain), Size: uint64(len(plain)),
			TLP: hotline.TLPRed, Sealed: name}, b.Code)
		a.Stop(a.Seats[0], true)
		held := uint64(0)
		for cut := range 5 {
			held = b.await(func(f *desk.FileView) bool { return f.Held > uint64(cut+1)*(3<<20) })
			w.Net.Sever(a.Subnet, b.Subnet, true)
			time.Sleep(time.Minute)
			if cut == 0 {
				a.refuses("XC", name, hotline.CodeNotFound)
				urgent := a.Text(w.Now(), b.Code, "first", hotlinetest.Precedence(hotline.Flash))
				_, err := a.Ask(&desk.Request{Submit: &desk.SubmitRequest{Statement: urgent.Raw}})
				w.Must(err)
				a.refuses(b.Code, name, hotline.CodeBusy)
				time.Sleep(hotline.FileYield)
				if got := a.Seats[1].Running().Piece(t.Context(), b.Code, &link.FilePart{Name: name.Hash}); len(got.Piece) == 0 {
					t.Errorf("a statement without a receipt holds the file back for ever: %q", got.Code)
				}
			}
			if now := b.await(func(*desk.FileView) bool { return true }); now < held || now >= name.Size {
				t.Fatalf("cut %d: %d bytes are here, and were %d before", cut+1, now, held)
			}
			w.Net.Sever(a.Subnet, b.Subnet, false)
		}
		b.await(func(f *desk.FileView) bool { return f.Whole })
		for _, s := range a.Seats[1:] {
			a.Stop(s, true)
			w.Must(os.RemoveAll(filepath.Join(s.Config.Data, "files")))
		}
		for _, s := range a.Seats[1:] {
			a.Start(s)
		}
		a.await(func(f *desk.FileView) bool { return f.Whole })
		var got []byte
		for len(got) < sealed.Len() {
			r, err := b.Ask(&desk.Request{Piece: &desk.PieceRequest{Name: name.Hash, From: uint64(len(got))}})
			w.Must(err)
			if len(r.Piece.Bytes) == 0 {
				t.Fatalf("byte %d is missing", len(got))
			}
			got = append(got, r.Piece.Bytes...)
		}
		opened, err := seal.OpenFile(bytes.NewReader(got), key)
		w.Must(err)
		if arrived, err := io.ReadAll(opened); err != nil || !bytes.Equal(arrived, plain) {
			t.Fatalf("%d bytes arrived, %v", len(arrived), err)
		}
	})
}

// Promise: years later, an officer saves a file from a node that has lost its copy and got it back.
// The peer no longer gets it. Once the party's limit has passed, the officer is told so.
func TestOldFileOpensAtTheDesk(t *testing.T) {
	quick.Omit(t, "runs three daemons")
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, dir, 1, virtualTerms(), hotline.Suite2, false, 2, 1)
		defer w.Close()
		a, b := w.parties[0], w.parties[1]
		forAll := func(do func(*party, *world.Seat)) {
			for _, p := range w.parties {
				for _, s := range p.Seats {
					do(p, s)
				}
			}
		}
		forAll((*party).Start)
		time.Sleep(world.Wary)
		plain := []byte("what the sensor saw")
		key, err := seal.NewFileKey()
		w.Must(err)
		var sealed bytes.Buffer
		w.Must(seal.SealFile(&sealed, bytes.NewReader(plain), key))
		name := &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}
		a.upload(name, sealed.Bytes())
		a.nameFile(&hotline.File{Name: "sensor.log", Hash: sha256.Sum256(plain), Size: uint64(len(plain)),
			TLP: hotline.TLPRed, Sealed: name}, b.Code)
		b.await(func(f *desk.FileView) bool { return f.Whole })

		forAll(func(p *party, s *world.Seat) { p.Stop(s, false) })
		time.Sleep(3 * 365 * 24 * time.Hour)
		repaired := filepath.Join(a.Seats[1].Config.Data, "files")
		w.Must(os.RemoveAll(repaired))
		for _, s := range a.Seats {
			a.Start(s)
		}
		time.Sleep(3 * time.Minute)
		copied, err := os.ReadFile(filepath.Join(repaired, name.Hash.String()))
		if !bytes.Equal(copied, sealed.Bytes()) {
			t.Fatalf("the repaired node has %d bytes: %v", len(copied), err)
		}
		a.refuses(b.Code, name, hotline.CodeNotFound)

		session, err := a.OpenDesk("L1")
		w.Must(err)
		defer session.Close()
		list, err := session.Connection().AllFiles(t.Context())
		if len(list) != 1 || err != nil {
			t.Fatalf("listed: %+v, %v", list, err)
		}
		id := list[0].Statement.String()
		saved, err := session.Courier().SaveFile(t.Context(), id, t.TempDir())
		w.Must(err)
		if got, err := os.ReadFile(saved.Path); !bytes.Equal(got, plain) {
			t.Errorf("saved: %q, %v", got, err)
		}

		for _, s := range a.Seats {
			a.Stop(s, false)
			s.Config.DeleteFilesAfter.Duration = 365 * 24 * time.Hour
			w.Must(os.RemoveAll(filepath.Join(s.Config.Data, "files", "clock"))) // or the step takes days to count
			a.Start(s)
		}
		time.Sleep(3 * time.Minute)
		_, saving := session.Courier().SaveFile(t.Context(), id, t.TempDir())
		for _, err := range []error{saving, session.Courier().AwaitFile(t.Context(), id)} {
			if reason, _ := fault.ReasonAndID(err); reason != "file-gone-expired" {
				t.Errorf("after the limit: %v", err)
			}
		}
	})
}

// refuses fails the test unless a node gives a party no piece of the file, with this code.
func (p *party) refuses(to hotline.Party, f *hotline.SealedFile, code hotline.Code) {
	if got := p.Seats[1].Running().Piece(p.World.T.Context(), to, &link.FilePart{Name: f.Hash}); got.Code != code || len(got.Piece) > 0 {
		p.World.T.Errorf("%s gets %d bytes and the code %q, want %q", to, len(got.Piece), got.Code, code)
	}
}

// upload gives a sealed file to the group, as an officer's machine does.
func (p *party) upload(f *hotline.SealedFile, sealed []byte) {
	for held := uint64(0); held < f.Size; {
		r, err := p.Ask(&desk.Request{Keep: &desk.KeepRequest{Name: f.Hash, Size: f.Size, From: held,
			Piece: sealed[held:min(held+hotline.DeskPiece, f.Size)]}})
		p.World.Must(err)
		held = r.Keep.Held
	}
}

// nameFile sends evidence with a file in a new case.
func (p *party) nameFile(f *hotline.File, to hotline.Party) {
	asks := &hotline.Question{Matter: 1, Text: "Who sees this?", Options: []string{"Both", "None"},
		Closes: p.World.Now() + day, Share: hotline.Share{Num: 1, Den: 1}}
	question := p.By(p.Header(hotline.KindQuestion, p.World.Now(), hotlinetest.To(to)), asks, "A1")
	evidence := p.By(p.Header(hotline.KindEvidence, p.World.Now(), hotlinetest.To(to), hotlinetest.In(hotlinetest.CaseOf(question))),
		&hotline.Evidence{Obtained: 1, Text: "A copy", File: f}, "O1", "R1")
	for _, st := range []*hotline.Statement{question, evidence} {
		_, err := p.Ask(&desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
		p.World.Must(err)
	}
}

// await waits until the newest file of a party fits, and returns the number of its bytes here.
func (p *party) await(fits func(*desk.FileView) bool) uint64 {
	for range 3600 {
		if r, err := p.Ask(&desk.Request{Files: &desk.FilesRequest{}}); err == nil && r != nil && fits(r.File) {
			return r.File.Held
		}
		time.Sleep(100 * time.Millisecond)
	}
	p.World.T.Fatal("the file does not come")
	return 0
}
