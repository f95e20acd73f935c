package courier

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Promise: a memory stick full of files does not fill the memory of the officer's machine.
func TestEnvelopesAreReadOneByOne(t *testing.T) {
	dir := t.TempDir()
	for i := range 256 {
		path := filepath.Join(dir, fmt.Sprintf("%03d.envelope", i))
		if err := os.WriteFile(path, make([]byte, hotline.MaxEnvelope), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := heap()
	list, err := scanEnvelopeFiles([]string{dir})
	if grown := heap() - before; err != nil || len(list) != 256 || grown > 8<<20 {
		t.Errorf("%d files hold %d bytes, %v", len(list), grown, err)
	}
	runtime.KeepAlive(list)
}

// Promise: every visible entry of a directory is read or named, whatever its name, and a complete
// envelope does not hide a damaged one in the same file.
func TestEveryFileOfADirectoryIsAccountedFor(t *testing.T) {
	head := hotline.EnvelopeHead{From: "XB", To: "XA", Precedence: hotline.Flash}
	whole := hotline.MustMarshal(&hotline.Envelope{Format: "hotline-envelope/1", Head: head,
		Sealed: make([]byte, keys.SealOverhead+16<<10)})
	dir := t.TempDir()
	for name, content := range map[string][]byte{
		"1.envelope.txt": whole, "2.bin": slices.Concat(whole, whole[:99]), "3.envelope.txt": nil, "letter.txt": nil, ".hidden": whole,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, "more"), 0o700); err != nil {
		t.Fatal(err)
	}
	list, err := scanEnvelopeFiles([]string{dir})
	var got []string
	for _, f := range list {
		result := "read"
		if f.skipped {
			result = "skipped"
		} else if f.err != nil {
			result = "refused"
		}
		got = append(got, filepath.Base(f.path)+" "+result)
	}
	want := []string{"1.envelope.txt read", "2.bin read", "2.bin refused", "3.envelope.txt refused", "letter.txt skipped", "more skipped"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// Promise: every attachment of a mail is read or named, and one with a damaged start is refused.
func TestEveryAttachmentIsAccountedFor(t *testing.T) {
	head := hotline.EnvelopeHead{From: "XB", To: "XA", Precedence: hotline.Flash}
	whole := hotline.MustMarshal(&hotline.Envelope{Format: "hotline-envelope/1", Head: head,
		Sealed: make([]byte, keys.SealOverhead+16<<10)})
	flipped := slices.Clone(whole)
	flipped[3] ^= 0xff
	mail := "From: a@example.org\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nwords\n"
	for i, content := range [][]byte{whole, flipped, whole[40:]} {
		mail += fmt.Sprintf("--b\nContent-Type: application/octet-stream; name=ATT%d.dat\n"+
			"Content-Transfer-Encoding: base64\n\n%s\n", i+1, base64.StdEncoding.EncodeToString(content))
	}
	path := filepath.Join(t.TempDir(), "mail.eml")
	if err := os.WriteFile(path, []byte(mail+"--b--\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	list := scanEnvelopeFile(path, true)
	names := func(f *envelopeSource, name string) bool { return strings.Contains(fmt.Sprint(f.err), name) }
	if len(list) != 3 || list[0].err != nil || list[1].skipped || !names(list[1], "ATT2.dat") ||
		!list[2].skipped || !names(list[2], "ATT3.dat") {
		for _, f := range list {
			t.Errorf("skipped: %t, %v", f.skipped, f.err)
		}
	}
}

// Promise: a backup takes a sealed file from the previous backup only if the file is undamaged.
func TestOnlyAWholeSealedFileIsReused(t *testing.T) {
	hash := hotline.ID(sha256.Sum256([]byte("whole")))
	name := hash.String() + sealedSuffix
	for content, want := range map[string]bool{"whole": true, "whale": false} {
		from, to := t.TempDir(), t.TempDir()
		if err := os.WriteFile(filepath.Join(from, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		reused := linkOrCopySealedFile(hash, from, to)
		if got, _ := os.ReadFile(filepath.Join(to, name)); reused != want || (string(got) == content) != want {
			t.Errorf("%q: reused %v, and the new backup holds %q", content, reused, got)
		}
	}
}
