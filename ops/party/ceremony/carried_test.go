package ceremony

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

func pack(t *testing.T, headers ...zip.FileHeader) *bytes.Reader {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, h := range headers {
		if _, err := w.CreateRaw(&h); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(b.Bytes())
}

// openArchive opens an archive whose files all claim one size.
func openArchive(t *testing.T, size uint64, names ...string) (*zip.Reader, error) {
	t.Helper()
	var headers []zip.FileHeader
	for _, name := range names {
		headers = append(headers, zip.FileHeader{Name: name, UncompressedSize64: size})
	}
	r := pack(t, headers...)
	return OpenZIP("mail.zip", r, r.Size())
}

func numbered(count int, suffix string) (names []string) {
	for n := range count {
		names = append(names, strconv.Itoa(n)+suffix)
	}
	return names
}

// Promise: an archive opens up to each limit, and is refused just beyond it.
func TestLimitsOfAnArchive(t *testing.T) {
	const size = 1 << 15
	deepest := strings.Repeat("/a", maxDepth)
	for name, c := range map[string]struct {
		fits   []string
		beyond string
	}{
		"depth":     {[]string{"a" + deepest}, `a\a` + deepest},
		"folders":   {numbered(MaxCarriedFiles/maxDepth, deepest), "one/more"},
		"documents": {append(numbered(maxDocuments/size, chain.Ext), "photo.jpg"), "more" + chain.Ext},
	} {
		if _, err := openArchive(t, size, c.fits...); err != nil {
			t.Errorf("%s, at the limit: %v", name, err)
		}
		if _, err := openArchive(t, size, append(c.fits, c.beyond)...); hotline.CodeOf(err) != hotline.CodeTooLarge {
			t.Errorf("%s, beyond the limit: %v", name, err)
		}
	}
}

// Promise: too many files and a damaged archive are each refused with their own cause.
func TestArchiveThatDoesNotOpen(t *testing.T) {
	if _, err := openArchive(t, 0, numbered(MaxCarriedFiles+1, "")...); hotline.CodeOf(err) != hotline.CodeTooLarge {
		t.Errorf("too many files: %v", err)
	}
	if _, err := OpenZIP("mail.zip", strings.NewReader("text"), 4); !errors.Is(err, zip.ErrFormat) {
		t.Errorf("no archive: %v", err)
	}
}

// Promise: an archive is refused if unpacking it could do harm.
func TestArchiveIsSafeToUnpack(t *testing.T) {
	link := zip.FileHeader{Name: "link"}
	link.SetMode(fs.ModeSymlink)
	for want, headers := range map[hotline.Code][]zip.FileHeader{
		"": {{Name: strings.Repeat("x", maxName)}, {Name: "full", UncompressedSize64: MaxUnpacked - 1}},
		hotline.CodeTooLarge: {{Name: strings.Repeat("x", maxName+1)}, {Name: "over", UncompressedSize64: MaxUnpacked},
			{Name: strings.Repeat("a/", maxDepth+1)}},
		hotline.CodeMalformed: {{Name: "encrypted", Flags: 1}, link},
	} {
		for _, h := range headers {
			r := pack(t, zip.FileHeader{Name: "one byte", UncompressedSize64: 1}, h)
			if _, err := OpenWholeZIP("XB.zip", r, r.Size()); hotline.CodeOf(err) != want {
				t.Errorf("%.20s: %v, want %q", h.Name, err, want)
			}
		}
	}
}

// Promise: an archive that may be unpacked makes no more folders than the limit.
func TestWideTreeIsRefused(t *testing.T) {
	for over, want := range []hotline.Code{"", hotline.CodeTooLarge} {
		var headers []zip.FileHeader
		for _, name := range numbered(maxFolders+over, "/file") {
			headers = append(headers, zip.FileHeader{Name: name})
		}
		r := pack(t, headers...)
		if _, err := OpenWholeZIP("XB.zip", r, r.Size()); hotline.CodeOf(err) != want {
			t.Errorf("%d over the limit: %v", over, err)
		}
	}
}

// lockedFS lists its files, and opens none.
type lockedFS struct{ fstest.MapFS }

func (lockedFS) Open(string) (fs.File, error) { return nil, fs.ErrPermission }

// Promise: only a regular file within the limit is read.
func TestReadFile(t *testing.T) {
	in := fstest.MapFS{"fits": {Data: []byte("1234")}, "long": {Data: []byte("12345")}, "pipe": {Mode: fs.ModeNamedPipe}}
	if data, err := ReadFileIn(in, "fits", 4); err != nil || string(data) != "1234" {
		t.Errorf("%q, %v", data, err)
	}
	for _, name := range []string{"long", "pipe", "missing"} {
		if _, err := ReadFileIn(in, name, 4); err == nil {
			t.Errorf("%s was read", name)
		}
	}
	if _, err := ReadFileIn(lockedFS{in}, "fits", 4); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("a locked file: %v", err)
	}
}
