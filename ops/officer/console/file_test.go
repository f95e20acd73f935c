package console

import (
	"bytes"
	"crypto/sha256"
	"io"
	"net/http"
	"strings"
	"testing"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the page of evidence shows how much of its file has arrived. A complete file downloads
// with exactly the signed bytes, under a name without a path. A corrupt copy on a node is replaced
// without the officer noticing.
func TestFileOfEvidenceIsADownload(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	key, err := seal.NewFileKey()
	if err != nil {
		t.Fatal(err)
	}
	plain, sealed := []byte("<script>alert(1)</script>"), new(bytes.Buffer)
	if err := seal.SealFile(sealed, bytes.NewReader(plain), key); err != nil {
		t.Fatal(err)
	}
	f := &hotline.File{Name: "../../.profile\\a b.html", Hash: sha256.Sum256(plain), Size: uint64(len(plain)), TLP: hotline.TLPRed,
		Sealed: &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}}
	opening := b.XB.Detection(hotlinetest.Epoch)
	st := b.XB.By(b.XB.Header(hotline.KindEvidence, hotlinetest.Epoch, hotlinetest.To("XA"), hotlinetest.In(hotlinetest.CaseOf(opening))),
		&hotline.Evidence{Obtained: 1, Text: "A copy", File: f}, "O1", "R1")
	b.Group.Take(b.XB.Alert(hotlinetest.Epoch, opening, []hotline.Party{"XA"}), st)
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.File != nil {
			r.File.Size, r.File.Total, r.File.Held = 20<<20, 20<<20, 3<<20
		}
	})
	b.Group.Await("the file's name", func() bool { return len(b.Group.Ask(&desk.Request{Files: &desk.FilesRequest{}})) > 0 })
	place := "/statement/hotline/" + st.ID.String()
	if s := b.Browser.Get(place).Has("3.0 MiB", "20.0 MiB"); strings.Contains(s.Text, "/file/") {
		t.Error("a part of a file is offered")
	}
	for _, why := range []files.Gone{files.Removed, files.Expired, files.Yielded, files.NeverArrived, files.Missing} {
		b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
			if r.File != nil {
				r.File.Gone = why
			}
		})
		text := codebook.Open(codebook.English).Text(codebook.Key("failure.file-gone-" + string(why)))
		if s := b.Browser.Get(place).Has(text); strings.Contains(s.Text, "/file/") {
			t.Errorf("a file that is %s is offered", why)
		}
	}
	b.Group.Ask(&desk.Request{Keep: &desk.KeepRequest{Name: f.Sealed.Hash, Size: f.Sealed.Size, Piece: sealed.Bytes()}})
	decayed := true // until a request asks the node to verify its copy
	b.Group.Alter(func(q *desk.Request, r *desk.Reply) {
		if r.Piece != nil {
			if decayed = decayed && !q.Piece.Verify; decayed {
				r.Piece.Bytes[len(r.Piece.Bytes)/2]++
			}
		}
	})
	r, err := b.Browser.Client.Get(b.Browser.base + b.Browser.Get(place).Link("/file/"))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	got, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK || !bytes.Equal(got, plain) {
		t.Errorf("%s: %q, %v", r.Status, got, err)
	}
	if h := r.Header; h.Get("Content-Type") != "application/octet-stream" ||
		h.Get("Content-Disposition") != "attachment; filename="+st.ID.Short()+"-.._.._.profile_a_b.html" {
		t.Errorf("the browser gets %v", h)
	}
}
