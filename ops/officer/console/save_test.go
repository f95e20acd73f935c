package console

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"mime"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/saved"
	"example.org/hotline/testnet/quick"
)

var savedTexts = flag.Int("saved.texts", query.ConversationPage+10, "messages in the long case that is saved")

// savedBed is a desk of XA with one case, in which XB has warned.
type savedBed struct {
	*bed
	id hotline.CaseID
}

func (b *bed) withCase(options ...hotlinetest.Option) *savedBed {
	opening := b.XB.Detection(hotlinetest.Epoch, options...)
	b.Group.Take(b.XB.Alert(hotlinetest.Epoch, opening, []hotline.Party{"XA"}, options...))
	return &savedBed{b, hotlinetest.CaseOf(opening)}
}

// sealFile returns what a statement says of a file, and the sealed bytes.
func (b *savedBed) sealFile(name, content string) (*hotline.File, []byte) {
	key, err := seal.NewFileKey()
	b.must(err)
	var sealed bytes.Buffer
	b.must(seal.SealFile(&sealed, strings.NewReader(content), key))
	f := &hotline.File{Name: name, Hash: sha256.Sum256([]byte(content)), Size: uint64(len(content))}
	f.TLP = hotline.TLPAmber
	f.Sealed = &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}
	return f, sealed.Bytes()
}

// show lets XB name a file. Our group gets the sealed bytes, unless they are nil.
func (b *savedBed) show(f *hotline.File, sealed []byte) hotline.ID {
	h := b.XB.Header(hotline.KindEvidence, hotlinetest.Epoch, hotlinetest.To("XA"), hotlinetest.In(b.id))
	st := b.XB.By(h, &hotline.Evidence{Obtained: 1, Text: "A copy", File: f}, "O1", "R1")
	b.Group.Take(st)
	if sealed != nil {
		b.Group.Await("the file's name", func() bool {
			isListed := func(r *desk.Reply) bool { return r.File.Sealed == f.Sealed.Hash }
			return slices.ContainsFunc(b.Group.Ask(&desk.Request{Files: &desk.FilesRequest{}}), isListed)
		})
		b.Group.Ask(&desk.Request{Keep: &desk.KeepRequest{Name: f.Sealed.Hash, Size: f.Sealed.Size, Piece: sealed}})
	}
	return st.ID
}

func (b *bed) fetchDownload(path string) (name string, content []byte) {
	b.Helper()
	r, err := b.Browser.Client.Get(b.Browser.base + path)
	b.must(err)
	defer r.Body.Close()
	content, err = io.ReadAll(r.Body)
	b.must(err)
	_, parameters, err := mime.ParseMediaType(r.Header.Get("Content-Disposition"))
	if err != nil {
		b.Fatalf("%s is no download: %s", path, content)
	}
	return parameters["filename"], content
}

// saveAtDesk presses the button, and returns the name and the files of the download.
func (b *bed) saveAtDesk(id hotline.CaseID) (name string, files map[string]string) {
	b.Helper()
	name, content := b.fetchDownload(b.Browser.Get("/case/hotline/" + id.Key()).Link("/save/"))
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	b.must(err)
	return name, b.filesIn(archive)
}

// saveToFolder saves a case as an officer, and returns the files of the folder.
func (b *bed) saveToFolder(post string, id hotline.CaseID, l codebook.Language) (*board.WholeCase, map[string]string) {
	b.Helper()
	dir := filepath.Join(b.TempDir(), "case")
	w, err := saved.ToFolder(b.Context(), b.session(b.Group, post), id, dir, codebook.Open(l))
	b.must(err)
	return w, b.filesIn(os.DirFS(dir))
}

// filesIn reads a saved case, and checks its modes and its list of hashes.
func (b *bed) filesIn(folder fs.FS) map[string]string {
	b.Helper()
	files := map[string]string{}
	var sums []string
	b.must(fs.WalkDir(folder, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if info, _ := d.Info(); info.Mode() != 0o600 && runtime.GOOS != "windows" {
			b.Errorf("%s has the mode %v", path, info.Mode())
		}
		content, err := fs.ReadFile(folder, path)
		files[path] = string(content)
		if path != "SHA256SUMS" {
			sums = append(sums, fmt.Sprintf("%x  %s\n", sha256.Sum256(content), path))
		}
		return err
	}))
	listed := slices.Sorted(strings.Lines(files["SHA256SUMS"]))
	if !slices.Equal(listed, slices.Sorted(slices.Values(sums))) {
		b.Errorf("SHA256SUMS has %q, want %q", listed, sums)
	}
	return files
}

func causesOf(w *board.WholeCase) (list []string) {
	for _, g := range w.Gaps {
		list = append(list, fmt.Sprint(g.What, " ", g.Cause))
	}
	return slices.Compact(list)
}

// Promise: whatever another state calls its files, each is saved whole inside the folder, under a
// name of its own that no system runs. The download has the same content as the folder.
func TestSavedCaseTamesFileNames(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1").withCase()
	names := []string{"../../.profile", "/etc/passwd", `..\..\win.ini`, "C:x", "CON", "nul.txt", "a. ", "..", "index.html",
		"../index.html", "SHA256SUMS", "Log.svg", "log.SVG", "\u00e9", "e\u0301", "a\nb\u200fexe.", `"><script>x</script>`,
		"#?%2f", strings.Repeat("\U00020000", hotline.MaxName/4)}
	var want []string
	for n, name := range names {
		want = append(want, fmt.Sprintf("<script>alert(%d)</script>", n))
		f, sealed := b.sealFile(name, want[n])
		if n == 0 {
			f.TLP = hotline.TLPRed
		}
		b.show(f, sealed)
	}
	b.show(b.sealFile("again", want[1]))
	b.show(&hotline.File{Name: "kept by XB", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber}, nil)

	name, files := b.saveAtDesk(b.id)
	w, folder := b.saveToFolder("L1", b.id, codebook.English)
	if !maps.Equal(files, folder) || w.IsPart() || w.TLP != hotline.TLPRed {
		t.Errorf("the download and the folder differ, or the folder lacks %v under %s", w.Gaps, w.TLP)
	}
	if !regexp.MustCompile(`^XA-\w+-TLP-RED-case-\w+\.zip$`).MatchString(name) {
		t.Errorf("the download is called %s", name)
	}

	var got []string
	tame := regexp.MustCompile(`^files/(\d+)-XB-[\pL\pN._-]+\.txt$`)
	numbers := map[string]bool{}
	for path, content := range files {
		if path == saved.IndexFile || path == "SHA256SUMS" {
			continue
		}
		m := tame.FindStringSubmatch(path)
		if m == nil || numbers[m[1]] || len(path) > 255 {
			t.Fatalf("a file is called %q", path)
		}
		numbers[m[1]] = true
		got = append(got, content)
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("the files hold %q", got)
	}

	page := files[saved.IndexFile]
	links := regexp.MustCompile(`(?:href|src)="([^#][^"]*)"`).FindAllStringSubmatch(page, -1)
	for _, m := range links {
		if path, _ := url.PathUnescape(m[1]); files[path] == "" {
			t.Errorf("the page leads to %s", m[1])
		}
	}
	if len(links) != len(names)+1 || strings.Contains(page, "<script") || strings.Contains(page, "\u200f") {
		t.Errorf("the page has %d links, a script, or a hidden character", len(links))
	}
}

// Promise: a saved case names each thing that it lacks with the cause, and says that it is a part.
func TestSavedPartSaysSo(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1").withCase()
	absent, _ := b.sealFile("absent", "never sent")
	b.show(absent, nil)
	forged, sealed := b.sealFile("forged", "other bytes")
	forged.Hash[0]++
	b.show(forged, sealed)
	locked, sealed := b.sealFile("locked", "a wrong key")
	locked.Sealed.Key = absent.Sealed.Key
	b.show(locked, sealed)

	name, files := b.saveAtDesk(b.id)
	if !strings.Contains(name, "-PART-") || len(files) != 2 {
		t.Errorf("%s has %d files", name, len(files))
	}
	for _, l := range codebook.Languages {
		w, files := b.saveToFolder("L1", b.id, l)
		page := files[saved.IndexFile]
		if got := causesOf(w); !slices.Equal(got, []string{"file not-held", "file damaged"}) || len(w.Gaps) != 3 {
			t.Errorf("the gaps are %q", got)
		}
		if !strings.Contains(page, `id="part"`) || !strings.Contains(page, "XA-L1") || strings.Contains(page, "report.") {
			t.Errorf("in %s, the page lacks the mark, the officer or a text", l)
		}
	}

	w, files := b.saveToFolder("U1", b.id, codebook.English)
	if got := causesOf(w); !slices.Equal(got, []string{"text role", "notes role"}) {
		t.Errorf("an auditor's gaps are %q", got)
	}
	if strings.Contains(files[saved.IndexFile], "A copy") {
		t.Error("an auditor gets a text")
	}
}

// Promise: a saved case has every text, however long the case is, and bears the label of the oldest
// one too.
func TestSavedCaseIsNotCutShort(t *testing.T) {
	quick.Omit(t, "a case that is longer than its page")
	t.Parallel()
	b := newBed(t, "L1").withCase()
	red := func(h *hotline.Header) { h.TLP = hotline.TLPRed }
	b.Group.Take(b.XB.Text(hotlinetest.Epoch, "XA", strings.Repeat("long ", 700)+"end", hotlinetest.In(b.id), red))
	for n := range *savedTexts {
		b.Group.Take(b.XA.Text(b.Time(), "XB", fmt.Sprintf("word %d.", n), hotlinetest.In(b.id)))
	}

	w, files := b.saveToFolder("L1", b.id, codebook.English)
	page := files[saved.IndexFile]
	if n := strings.Count(page, ">word "); n != *savedTexts || !strings.Contains(page, "long end<") {
		t.Errorf("the page has %d messages, or cuts the first", n)
	}
	if w.IsPart() || w.TLP != hotline.TLPRed {
		t.Errorf("the case lacks %v, under %s", w.Gaps, w.TLP)
	}
}

// Promise: a save overwrites nothing. While it runs, nothing looks like a saved case, and after a
// failure nothing is left.
func TestUnfinishedSaveLooksUnfinished(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline").withCase()
	b.show(b.sealFile("log", "a line"))
	s, book := b.session(b.Group, "L1"), codebook.Open(codebook.English)

	used := t.TempDir()
	b.must(os.WriteFile(filepath.Join(used, ".mine"), nil, 0o600))
	for _, path := range []string{used, filepath.Join(used, ".mine")} {
		if _, err := saved.ToFolder(t.Context(), s, b.id, path, book); fault.Explain(err).Code != string(fault.CodeExists) {
			t.Errorf("into %s: %v", path, err)
		}
	}

	dir := t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Piece == nil || ctx.Err() != nil {
			return
		}
		if list, _ := os.ReadDir(dir); len(list) != 1 || !strings.HasPrefix(list[0].Name(), "UNFINISHED") {
			t.Errorf("meanwhile the folder has %v", list)
		}
		interrupt()
	})
	_, err := saved.ToFolder(ctx, s, b.id, dir, book)
	if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
		t.Errorf("the interrupted save ends with %v, and leaves %v", err, left)
	}
	_, err = saved.ToFolder(t.Context(), s, b.id, dir, book)
	b.must(err)
}

// Promise: a saved exercise says that it is one.
func TestSavedExerciseIsMarked(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1").withCase(hotlinetest.Status(hotline.Exercise))
	name, files := b.saveAtDesk(b.id)
	if !strings.Contains(name, "-EXERCISE-") || !strings.Contains(files[saved.IndexFile], `<b class="box">EXERCISE</b>`) {
		t.Errorf("%s is not marked", name)
	}
}
