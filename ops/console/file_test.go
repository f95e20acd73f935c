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
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the page of evidence shows how much of its file has arrived. A complete file downloads
// with exactly the signed bytes, under a name without a path. A corrupt copy on a node is replaced
// without the officer noticing.
func TestFileOfEvidenceIsADownload(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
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
	b.Group.Set(func(m *memory) {
		m.sealed, m.file = sealed.Bytes(), desk.FileView{Sealed: f.Sealed.Hash, Size: 20 << 20, Total: 20 << 20, Held: 3 << 20}
	})
	b.Group.Take(st)
	place := "/statement/hotline/" + st.ID.String()
	if s := b.Browser.Get(place).Has("3.0 MiB", "20.0 MiB"); strings.Contains(s.Text, "/file/") {
		t.Error("a part of a file is offered")
	}
	b.Group.Set(func(m *memory) { m.file.Whole, m.decayed = true, true })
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
