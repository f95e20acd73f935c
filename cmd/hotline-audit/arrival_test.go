package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/testnet/quick"
)

// packed is one entry of an archive.
type packed struct {
	name string
	data []byte
}

// filesOf returns the files of an export as entries below a folder.
func filesOf(t *testing.T, dir, folder string) (list []packed) {
	t.Helper()
	files := os.DirFS(dir)
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		list = append(list, packed{folder + name, data})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func zipOf(list ...packed) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, e := range list {
		w, _ := z.Create(e.name) // a buffer takes everything
		w.Write(e.data)
	}
	z.Close()
	return b.Bytes()
}

func tarOf(list ...packed) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, e := range list {
		w.WriteHeader(&tar.Header{Name: e.name, Mode: 0o600, Size: int64(len(e.data))})
		w.Write(e.data)
	}
	w.Close()
	return b.Bytes()
}

func gzipOf(data []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	w.Write(data)
	w.Close()
	return b.Bytes()
}

// inbox writes files into a new folder.
func inbox(t *testing.T, list ...packed) string {
	t.Helper()
	dir := t.TempDir()
	for _, e := range list {
		name := filepath.Join(dir, e.name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, e.data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Promise: exports give the same result however they arrive: packed, in a parent folder, twice, or
// with what a file manager adds. Nothing that was unpacked stays behind.
func TestExportsAreReadAsTheyArrive(t *testing.T) {
	story := t.TempDir()
	writeStoryExports(t, story)
	a, b := filepath.Join(story, "XA"), filepath.Join(story, "XB")
	wantCode, want, _ := runCommand("replay", a, b)
	both := append(filesOf(t, a, "logs/XA/"), filesOf(t, b, "logs/XB/")...)
	litter := []packed{{"logs/XA/desktop.ini", nil}, {"logs/XA/tile/.DS_Store", nil}, {"logs/letter.txt", []byte("Sir,")},
		{"__MACOSX/logs/XA/._export.json", nil}}
	var windows []packed
	for _, e := range both {
		windows = append(windows, packed{strings.ReplaceAll(e.name, "/", `\`), e.data})
	}
	file := func(data []byte) []string { return []string{filepath.Join(inbox(t, packed{"got", data}), "got")} }
	for name, paths := range map[string][]string{
		"parent folder":  {inbox(t, append(litter, both...)...)},
		"twice":          {a, b, a + "/", inbox(t, both...)},
		"its head":       {filepath.Join(a, "export.json"), b},
		"zip":            file(zipOf(append(litter, both...)...)),
		"zip of Windows": file(zipOf(windows...)),
		"tar":            file(tarOf(both...)),
		"tar.gz":         file(gzipOf(tarOf(both...))),
		"archives in one": file(zipOf(packed{"a.zip", zipOf(filesOf(t, a, "")...)},
			packed{"b.tgz", gzipOf(tarOf(filesOf(t, b, "./")...))})),
	} {
		temp := t.TempDir()
		code, got, errs := runCommand(append([]string{"replay", "--temp", temp}, paths...)...)
		if code != wantCode || got != want {
			t.Errorf("%s: exit code %d, %s%s", name, code, errs, got)
		}
		if _, got, _ = runCommand(append([]string{"json", "--temp", temp}, paths...)...); strings.Contains(got, temp) {
			t.Errorf("%s: the output names a temporary directory", name)
		}
		if left, _ := os.ReadDir(temp); len(left) > 0 {
			t.Errorf("%s: %v stays behind", name, left)
		}
	}
}

// sparseTar returns a tar of 1.5 KiB with a file that is one hole of a terabyte.
func sparseTar() []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	w.WriteHeader(&tar.Header{Name: "XA/checkpoint", Format: tar.FormatGNU})
	w.Close()
	h := b.Bytes()[:512]
	h[156] = tar.TypeGNUSparse // Go writes no sparse files, so the header is edited
	copy(h[483:], []byte{0x80, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0})
	copy(h[148:], "        ")
	sum := 0
	for _, c := range h {
		sum += int(c)
	}
	copy(h[148:], fmt.Sprintf("%06o\x00", sum))
	return b.Bytes()
}

// Promise: an archive cannot fill the auditor's disk or write outside its folder, and the refusal
// names the archive and the cause.
func TestUnpackingHasLimits(t *testing.T) {
	var link bytes.Buffer
	w := tar.NewWriter(&link)
	w.WriteHeader(&tar.Header{Name: "XA/export.json", Typeflag: tar.TypeSymlink, Linkname: "elsewhere"})
	w.Close()
	many := make([]packed, 100_001)
	for i := range many {
		many[i].name = "folder/"
	}
	for want, data := range map[string][]byte{
		"unpacks to more than 64 MiB":    zipOf(packed{"zeros", make([]byte, 65<<20)}),
		"no export of its size":          sparseTar(),
		"more than 100000 files":         zipOf(many...),
		"more than 16 folders deep":      zipOf(packed{strings.Repeat("a/", 17) + "b", nil}),
		"an archive within 2 others":     zipOf(packed{"a", zipOf(packed{"b", zipOf(packed{"c", nil})})}),
		"leads out of it":                tarOf(packed{"../../out", nil}),
		"link or device":                 link.Bytes(),
		"cannot be unpacked":             zipOf(packed{"a", nil})[:40],
		"holds no export":                zipOf(packed{"letter.txt", nil}),
		"other than zip":                 []byte("7z\xbc\xaf\x27\x1c"),
		"got/XA/export.json: is missing": zipOf(packed{"XA/checkpoint", nil}),
	} {
		temp, name := t.TempDir(), filepath.Join(inbox(t, packed{"got", data}), "got")
		code, _, errs := runCommand("replay", "--temp", temp, name)
		if code != 2 || !strings.Contains(errs, want) || !strings.Contains(errs, name) {
			t.Errorf("exit code %d and %q, want 2 and %q", code, errs, want)
		}
		if left, _ := os.ReadDir(temp); len(left) > 0 {
			t.Errorf("%s: %v stays behind", want, left)
		}
	}
}

// Promise: no result rests on an older export while a newer one lies unread beside it. What can
// hold an export is refused, and every other skipped file is named.
func TestNothingIsSkippedInSilence(t *testing.T) {
	story := t.TempDir()
	writeStoryExports(t, story)
	good := filesOf(t, filepath.Join(story, "XA"), "XA/")
	const mail = "From: XB\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n"
	for _, x := range []struct {
		packed
		want    string
		refused bool
	}{
		{packed{"got", []byte("PK\x07\x08PK\x03\x04")}, "split archive", true},
		{packed{"XB.z02", []byte("the middle")}, "split archive", true},
		{packed{"XB.ZIP", nil}, "named like an archive", true},
		{packed{"XB.eml", []byte(mail + "Content-Disposition: attachment; filename=XB.zip\r\n")}, "attachments", true},
		{packed{"XB/tile/entries/000", nil}, "export.json: is missing", true},
		{packed{"letter.eml", []byte(mail + "\r\nSir,")}, "letter.eml", false},
		{packed{"more.zip", zipOf(packed{"XB.gpg", []byte("sealed")})}, filepath.Join("more.zip", "XB.gpg"), false},
	} {
		code, _, errs := runCommand("report", inbox(t, append(good, x.packed)...))
		if (code == 2) != x.refused || !strings.Contains(errs, x.want) {
			t.Errorf("%s: exit code %d and %q, want %q", x.name, code, errs, x.want)
		}
	}
}

// repeated returns n entries with the same content. format takes the number of each.
func repeated(n int, format string, data []byte) (list []packed) {
	for i := range n {
		list = append(list, packed{fmt.Sprintf(format, i), data})
	}
	return list
}

// paddedTar returns a tar of folders that each have an extended header of half a megabyte.
func paddedTar(folders int) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for range folders {
		w.WriteHeader(&tar.Header{Name: "a/", Typeflag: tar.TypeDir,
			PAXRecords: map[string]string{"comment": strings.Repeat("a", 1<<19)}})
	}
	w.Close()
	return b.Bytes()
}

// Promise: what an archive may cost follows from its size, whether it asks for files, folders,
// headers or further archives. That holds for exports and for dossiers, and for many archives
// together.
func TestSmallArchivesCostLittle(t *testing.T) {
	quick.Omit(t, "it packs and unpacks some hundred megabytes")
	const files, headers = "more files and folders than", "more headers than"
	deep := "%d" + strings.Repeat("/a", 14)
	emptyGzip := gzipOf(nil)
	zeros := zipOf(packed{"zeros", make([]byte, 60<<20)})
	for name, x := range map[string]struct {
		given []packed
		want  string
	}{
		"deep folders":          {[]packed{{"got", gzipOf(tarOf(repeated(30_000, deep, nil)...))}}, files},
		"deep folders in a zip": {[]packed{{"got", zipOf(repeated(2000, deep, nil)...)}}, files},
		"empty files":           {[]packed{{"got", gzipOf(tarOf(repeated(30_000, "%d", nil)...))}}, files},
		"empty files in a zip":  {[]packed{{"got", gzipOf(tarOf(packed{"a", zipOf(repeated(30_000, "%d", nil)...)}))}}, files},
		"empty archives":        {[]packed{{"got", gzipOf(tarOf(repeated(1900, "%d", emptyGzip)...))}}, files},
		"long headers":          {[]packed{{"got", gzipOf(paddedTar(60))}}, headers},
		"headers in each part":  {[]packed{{"got", zipOf(repeated(8, "%d", gzipOf(paddedTar(8)))...)}}, headers},
		"long name":             {[]packed{{"got", zipOf(packed{strings.Repeat("a", 60_000), nil})}}, "a name of more than"},
		"empty streams":         {[]packed{{"got", zipOf(packed{"a", bytes.Repeat(emptyGzip, 400_000)})}}, "holds archives of more than"},
		"many archives":         {repeated(8, "got%d", zeros), "unpacks to more than"},
	} {
		dir, temp := inbox(t, x.given...), t.TempDir()
		commands := [][]string{{"report", dir}}
		if len(x.given) == 1 {
			commands = append(commands, []string{"dossier", "--check", filepath.Join(dir, "got")})
		}
		for _, args := range commands {
			code, _, errs := runCommand(append(args, "--temp", temp)...)
			if code != 2 || !strings.Contains(errs, x.want) || len(errs) > 1000 {
				t.Errorf("%s, %s: exit code %d and %.300q, want 2 and %q", name, args[0], code, errs, x.want)
			}
		}
	}
}

// Promise: many small honest files are no reason for a refusal. A dossier has two for each entry,
// and macOS adds one to each with a long header.
func TestManyHonestFilesAreUnpacked(t *testing.T) {
	quick.Omit(t, "it unpacks 6,000 files")
	story := t.TempDir()
	writeStoryExports(t, story)
	list := filesOf(t, filepath.Join(story, "XA"), "XA/")
	var manifest []byte
	for i := range 6000 {
		// No file of a dossier packs better than this: one new hash in it, and one in the manifest.
		content := sha256.Sum256(fmt.Append(nil, i))
		manifest = fmt.Appendf(manifest, "%x\n", sha256.Sum256(content[:]))
		folder := "доказательства/" // not ASCII, so each entry gets an extended header
		list = append(list, packed{fmt.Sprint(folder, i), content[:]}, packed{fmt.Sprint(folder, "._", i), make([]byte, 163)})
	}
	archive := gzipOf(tarOf(append(list, packed{"MANIFEST", manifest})...))
	if code, _, errs := runCommand("report", inbox(t, packed{"got", archive})); code == 2 {
		t.Errorf("exit code %d: %.300s", code, errs)
	}
}
