package sensor

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
)

const (
	// maxUnpacked limits the bytes that all files of a packed feed unpack to.
	maxUnpacked = 8 << 30
	// Logs shrink to a twentieth or so. Beyond freeUnpacked bytes, a file that grows more than
	// maxExpansion times is refused at once, long before it would reach maxUnpacked.
	freeUnpacked = 32 << 20
	maxExpansion = 200
	// A record costs time however short it is, and a real one takes several bytes even packed.
	// Beyond freeRecords, a file with more records than packed bytes is refused.
	freeRecords = 200_000
	// maxBufferedZIP limits a ZIP archive that is piped in or packed in another one. Its index is
	// at its end, so it must be held in memory.
	maxBufferedZIP = 32 << 20
	maxPackedFiles = 10_000
	maxNesting     = 3
)

// otherPackings lists the first bytes of formats that are refused, with the advice for each.
var otherPackings = []struct{ magic, advice string }{
	{"BZh", "the file is packed with bzip2: unpack it first"},
	{"\xfd7zXZ\x00", "the file is packed with xz: unpack it first"},
	{"\x28\xb5\x2f\xfd", "the file is packed with zstd: unpack it first"},
	{"7z\xbc\xaf\x27\x1c", "the file is packed with 7-Zip: unpack it first"},
	{"Rar!\x1a\x07", "the file is packed with RAR: unpack it first"},
	{"\xd0\xcf\x11\xe0", workbookAdvice},
}

const workbookAdvice = "the file is a workbook or another office document: save it as CSV first"

// rejectUnsupportedArchive returns an error if a file that starts with head needs another program.
func rejectUnsupportedArchive(head []byte) error {
	for _, p := range otherPackings {
		if bytes.HasPrefix(head, []byte(p.magic)) {
			return errors.New(p.advice)
		}
	}
	return nil
}

// unpacker streams the files inside gzip, ZIP and tar, so that memory does not grow with the feed.
type unpacker struct {
	// take reads one plain file. Its name is the original one, as far as that is known.
	take func(name string, inArchive bool, in *bufio.Reader) error
	// records is the number that take has found so far.
	records *int

	packed, unpacked int64
	files            int
	// buffers holds a reader for each layer of packing, which all files in that layer share.
	buffers [maxNesting + 1]*bufio.Reader
}

// forEachFile passes r to take, or every file that is packed in r.
func (u *unpacker) forEachFile(r io.Reader) error {
	name := ""
	if f, ok := r.(*os.File); ok {
		name = filepath.Base(f.Name())
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			var head [4]byte
			if n, _ := f.ReadAt(head[:], 0); isZIP(head[:n]) { // A read error recurs below.
				u.packed = info.Size()
				return u.openZIP(f, info.Size(), 1)
			}
		}
	}
	return u.openByMagic(name, readerFunc(func(p []byte) (int, error) {
		n, err := r.Read(p)
		u.packed += int64(n)
		return n, err
	}), 0)
}

type readerFunc func(p []byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func isZIP(head []byte) bool {
	return bytes.HasPrefix(head, []byte("PK\x03\x04")) || bytes.HasPrefix(head, []byte("PK\x05\x06"))
}

// openByMagic recognises a file by its first bytes. depth counts the layers of packing around it.
func (u *unpacker) openByMagic(name string, r io.Reader, depth int) error {
	if depth > maxNesting {
		return errors.New("the file is packed too many times: unpack it first")
	}
	if u.buffers[depth] == nil {
		u.buffers[depth] = bufio.NewReaderSize(nil, 64<<10)
	}
	in := u.buffers[depth]
	in.Reset(&stickyReader{in: r})
	head, _ := in.Peek(512) // The next read returns the error again.
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		z, err := gzip.NewReader(in)
		if err != nil {
			return damagedArchiveError(err)
		}
		// A download's own name, such as "download.tmp", must not hide the type of a report.
		if field.ShadowserverFileNamed(name).Report == "" || field.ShadowserverFileNamed(z.Name).Report != "" {
			name = cmp.Or(z.Name, name)
		}
		return u.openByMagic(name, u.limitUnpackedSize(split.GzipMembers(z, in)), depth+1)
	case isZIP(head):
		data, err := io.ReadAll(io.LimitReader(in, maxBufferedZIP+1))
		if err != nil {
			return err
		}
		if len(data) > maxBufferedZIP {
			return fmt.Errorf("a ZIP archive of more than %d MiB must be a file of its own: save it, and give its name",
				maxBufferedZIP>>20)
		}
		return u.openZIP(bytes.NewReader(data), int64(len(data)), depth+1)
	case len(head) > 262 && string(head[257:262]) == "ustar" && bytes.IndexByte(head[:257], 0) >= 0:
		return u.openTar(in, depth+1)
	}
	if err := rejectUnsupportedArchive(head); err != nil {
		return err
	}
	return u.take(name, u.files > 0, in)
}

// limitUnpackedSize counts the bytes that r unpacks, and fails once there are too many.
func (u *unpacker) limitUnpackedSize(r io.Reader) io.Reader {
	return readerFunc(func(p []byte) (int, error) {
		n, err := r.Read(p)
		u.unpacked += int64(n)
		if tooLarge := u.checkSize(u.unpacked); tooLarge != nil {
			return 0, tooLarge
		}
		if err != nil && !errors.Is(err, io.EOF) {
			err = damagedArchiveError(err)
		}
		return n, err
	})
}

func (u *unpacker) checkSize(unpacked int64) error {
	switch {
	case unpacked > maxUnpacked:
		return fmt.Errorf("the file unpacks to more than %d GiB: split it", maxUnpacked>>30)
	case unpacked > max(freeUnpacked, maxExpansion*u.packed):
		return fmt.Errorf("the file unpacks to more than %d times its size: if you trust it, unpack it first",
			maxExpansion)
	case int64(*u.records) > max(freeRecords, u.packed):
		return errors.New("the file unpacks to more records than it has bytes: if you trust it, unpack it first")
	}
	return nil
}

func (u *unpacker) openZIP(r io.ReaderAt, size int64, depth int) error {
	archive, err := packed.OpenZIP(r, size, maxPackedFiles-u.files)
	if errors.Is(err, packed.ErrTooManyEntries) {
		return errTooManyFiles
	} else if err != nil {
		return damagedArchiveError(err)
	}
	declared := u.unpacked
	for _, f := range archive.File {
		declared += int64(min(f.UncompressedSize64, maxUnpacked+1))
		switch {
		case f.Flags&1 != 0:
			return errors.New("the ZIP archive has a password: unpack it first")
		case f.Method != zip.Store && f.Method != zip.Deflate:
			return errors.New("the ZIP archive is packed with another method, as Windows does for large files: unpack it first")
		case f.Name == "[Content_Types].xml" || f.Name == "META-INF/manifest.xml":
			return errors.New(workbookAdvice)
		}
		if err := u.checkSize(declared); err != nil {
			return err
		}
	}
	for _, f := range archive.File {
		if f.FileInfo().IsDir() {
			continue
		}
		in, err := f.Open()
		if err != nil {
			return damagedArchiveError(err)
		}
		if err := errors.Join(u.openEntry(f.Name, u.limitUnpackedSize(in), depth), in.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (u *unpacker) openTar(in io.Reader, depth int) error {
	for archive := tar.NewReader(in); ; {
		h, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			// The tar archive ends before the gzip stream around it. Read the rest, so that gzip
			// verifies its checksum.
			_, err = io.Copy(io.Discard, in)
			return err
		case err != nil:
			return damagedArchiveError(err)
		case !packed.IsFile(h):
			err = u.countEntry()
		case !packed.IsSparse(h):
			err = u.openEntry(h.Name, archive, depth)
		default:
			u.unpacked += min(h.Size, maxUnpacked+1)
			if err = u.checkSize(u.unpacked); err == nil {
				err = u.openEntry(h.Name, archive, depth)
			}
		}
		if err != nil {
			return err
		}
	}
}

var errTooManyFiles = fmt.Errorf("the archive has more than %d files: split it", maxPackedFiles)

func (u *unpacker) countEntry() error {
	if u.files++; u.files > maxPackedFiles {
		return errTooManyFiles
	}
	return nil
}

// openEntry reads one file of an archive, unless a file manager has added it.
func (u *unpacker) openEntry(name string, in io.Reader, depth int) error {
	if err := u.countEntry(); err != nil {
		return err
	}
	name = path.Base(strings.ReplaceAll(name, `\`, "/"))
	if packed.IsLitter(name) {
		return nil
	}
	if err := u.openByMagic(name, in, depth); err != nil {
		return fmt.Errorf("%q: %w", sanitizeForDisplay(name, maxShownName), err)
	}
	return nil
}

// maxShownName limits a file's name in a message, in bytes.
const maxShownName = 60

func damagedArchiveError(err error) error {
	return fmt.Errorf("the packed file is damaged (%w): ask for it again", err)
}
