package packed_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"strings"
	"testing"

	"example.org/hotline/hotline/packed"
	"example.org/hotline/testnet/hazard"
)

type countingReader struct {
	io.ReaderAt
	n int
}

func (c *countingReader) ReadAt(p []byte, offset int64) (int, error) {
	c.n += len(p)
	return c.ReaderAt.ReadAt(p, offset)
}

// Promise: an archive with too many entries is refused without reading all of its index, whatever
// number it declares.
func TestLongIndexIsNotRead(t *testing.T) {
	for n, maxRead := range map[int]int{11: 4 << 10, 60_000: 140 << 10, 70_000: 4 << 10} {
		b := hazard.ZIP(n, "", nil)
		r := &countingReader{ReaderAt: bytes.NewReader(b)}
		if _, err := packed.OpenZIP(r, int64(len(b)), 10); !errors.Is(err, packed.ErrTooManyEntries) || r.n > maxRead {
			t.Errorf("%d entries: %v after %d bytes", n, err, r.n)
		}
	}
}

// Promise: the limit on the index does not apply to the files.
func TestArchiveAtTheLimitIsRead(t *testing.T) {
	b := hazard.ZIP(10, "", bytes.Repeat([]byte("a"), 1<<20))
	archive, err := packed.OpenZIP(bytes.NewReader(b), int64(len(b)), 10)
	if err != nil {
		t.Fatal(err)
	}
	for range 200 {
		raw, err := archive.File[9].OpenRaw()
		if err == nil {
			_, err = io.Copy(io.Discard, raw)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: the same packed bytes are not unpacked for many entries.
func TestOverlappingFilesAreRefused(t *testing.T) {
	b := hazard.ZIP(1, "", bytes.Repeat([]byte("a"), 1<<20))
	index, end := bytes.LastIndex(b, []byte("PK\x01\x02")), len(b)-22
	tail := bytes.Clone(b[end:])
	binary.LittleEndian.PutUint16(tail[10:], 5)
	binary.LittleEndian.PutUint32(tail[12:], uint32(5*(end-index)))
	b = bytes.Join([][]byte{b[:index], bytes.Repeat(b[index:end], 5), tail}, nil)
	if _, err := packed.OpenZIP(bytes.NewReader(b), int64(len(b)), 10); err == nil || !strings.Contains(err.Error(), "overlap") {
		t.Errorf("got %v", err)
	}
}

// Promise: a sparse file is known as one, although its type is that of a plain file.
func TestSparseFileIsRecognised(t *testing.T) {
	for want, b := range map[bool][]byte{true: hazard.SparseTar(1, 200<<30), false: hazard.Tar(1, tar.TypeReg)} {
		list, err := entriesOf(b, packed.Limits{})
		if err != nil || len(list) != 1 || !list[0].IsFile || list[0].IsSparse != want {
			t.Errorf("%+v, %v: want sparse %v", list, err, want)
		}
	}
}

// "tar -a -cf mail.zip ." writes an entry for the folder itself.
func TestZIPWithEntryForItsRootCanBeListed(t *testing.T) {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range []string{"./", "./desk.toml"} {
		if _, err := w.Create(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	archive, err := packed.OpenZIP(bytes.NewReader(b.Bytes()), int64(b.Len()), 10)
	if err != nil {
		t.Fatal(err)
	}
	if list, err := fs.ReadDir(archive, "."); err != nil || len(list) != 1 || list[0].Name() != "desk.toml" {
		t.Errorf("got %v, %v; want desk.toml", list, err)
	}
}
