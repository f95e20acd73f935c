package packed_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline/packed"
	"example.org/hotline/testnet/hazard"
)

// entriesOf walks a file without reading its entries.
func entriesOf(b []byte, limits packed.Limits) (list []packed.Entry, _ error) {
	for e, err := range packed.Walk(bytes.NewReader(b), packed.FormatOf(b), limits) {
		if err != nil {
			return list, err
		}
		list = append(list, e)
	}
	return list, nil
}

// Promise: a text that happens to spell the mark of a format is no archive.
func TestTextIsPlain(t *testing.T) {
	for _, text := range []string{"", "PK is how it begins", "BZh is too", strings.Repeat(" ", 256) + "mustard"} {
		if got := packed.FormatOf([]byte(text)); got != packed.Plain {
			t.Errorf("%q is taken for %s", text, got)
		}
	}
}

// Promise: all members of a gzip file are read, whatever pads them. Anything else after them is an
// error.
func TestGzipMembersAreJoined(t *testing.T) {
	members := slices.Concat(hazard.Gzip([]byte("a")), hazard.Gzip(nil), []byte{0}, hazard.Gzip([]byte("b")))
	for tail, isWhole := range map[string]bool{"": true, "\x00\x00\x00": true, "\r\n": true, "and something else": false} {
		e, err := packed.OpenGzip(strings.NewReader(string(members) + tail))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(e.Content); string(got) != "ab" || (err == nil) != isWhole {
			t.Errorf("before %q: %q, %v", tail, got, err)
		}
	}
}

// Promise: an entry that cannot be opened says why, and does not hide those after it.
func TestEachEntryOfZIPIsYielded(t *testing.T) {
	piped := &zip.FileHeader{Name: "-"}
	piped.SetMode(fs.ModeNamedPipe)
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, h := range []*zip.FileHeader{{Name: "locked", Flags: 1}, {Name: "bzip2", Method: 12}, {Name: "a/"}, piped} {
		if _, err := w.CreateRaw(h); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}

	for withBzip2, want := range map[bool]error{false: packed.ErrMethod, true: nil} {
		list, err := entriesOf(b.Bytes(), packed.Limits{ZIPEntries: 4, ZIPWithBzip2: withBzip2})
		if err != nil || len(list) != 4 || !errors.Is(list[0].Err, packed.ErrPassword) || !errors.Is(list[1].Err, want) ||
			list[2].IsFile || !list[3].IsFile || list[3].Type.IsRegular() {
			t.Errorf("with bzip2 %v: %+v, %v", withBzip2, list, err)
		}
	}
}

// Promise: a ZIP archive beyond a limit is refused before any of its files is read.
func TestLimitsOfZIP(t *testing.T) {
	b := hazard.ZIP(3, "", []byte("a"))
	size, errLast := int64(len(b)), errors.New("the last entry")
	refuseLast := func(e packed.Entry) error { return map[string]error{"2": errLast}[e.Name] }
	for want, limits := range map[error]packed.Limits{
		nil:                      {ZIPEntries: 3, ZIPBuffer: size},
		packed.ErrTooManyEntries: {ZIPEntries: 2, ZIPBuffer: size},
		packed.ErrZIPBuffer:      {ZIPEntries: 3, ZIPBuffer: size - 1},
		errLast:                  {ZIPEntries: 3, ZIPBuffer: size, CheckZIP: refuseLast},
	} {
		got := errors.New("nothing was yielded")
		for _, got = range packed.Walk(bytes.NewBuffer(b), packed.ZIP, limits) {
			break
		}
		if !errors.Is(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

// Promise: the limit on the headers of tar adds up over archives, and spares the files' content.
func TestHeadersOfTarAreCounted(t *testing.T) {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	err := w.WriteHeader(&tar.Header{Name: "a", Size: 1 << 20})
	if err == nil {
		_, err = w.Write(make([]byte, 1<<20))
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}

	limits := packed.Limits{TarHeaders: new(int64(2048))}
	for _, want := range []error{nil, packed.ErrTarHeaders} {
		if _, err := entriesOf(b.Bytes(), limits); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

// Promise: a cut archive does not pass for a shorter one.
func TestCutArchiveIsDamaged(t *testing.T) {
	for _, b := range [][]byte{hazard.Gzip(nil)[:5], hazard.ZIP(2, "", nil)[:50], hazard.Tar(2, tar.TypeReg)[:700]} {
		if _, err := entriesOf(b, packed.Limits{ZIPEntries: 2}); !errors.As(err, new(*packed.DamageError)) {
			t.Errorf("%s: got %v", packed.FormatOf(b), err)
		}
	}
}
