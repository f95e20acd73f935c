package sensor

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/input/reading/field"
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
	// maxBufferedZIP limits a ZIP archive that is piped in or packed in another one.
	maxBufferedZIP = 32 << 20
	maxPackedFiles = 10_000
	maxNesting     = 3
)

const workbookAdvice = "the file is a workbook or another office document: save it as CSV first"

// rejectUnsupportedArchive returns an error if a file that starts with head needs another program.
func rejectUnsupportedArchive(head []byte) error {
	if format := packed.FormatOf(head); format != packed.Plain && !format.CanWalk() {
		return fmt.Errorf("the file is packed with %s: unpack it first", format)
	} else if bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")) {
		return errors.New(workbookAdvice)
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
			if n, _ := f.ReadAt(head[:], 0); packed.FormatOf(head[:n]) == packed.ZIP { // A read error recurs below.
				u.packed = info.Size()
				return u.openArchive(name, io.NewSectionReader(f, 0, info.Size()), packed.ZIP, 1)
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
	head, _ := in.Peek(packed.HeadSize) // The next read returns the error again.
	if format := packed.FormatOf(head); format.CanWalk() {
		return u.openArchive(name, in, format, depth+1)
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

// openArchive reads the files in one layer of packing.
func (u *unpacker) openArchive(name string, in io.Reader, format packed.Format, depth int) error {
	limits := packed.Limits{ZIPEntries: maxPackedFiles - u.files, ZIPBuffer: maxBufferedZIP, CheckZIP: u.newZIPCheck()}
	for e, err := range packed.Walk(in, format, limits) {
		switch {
		case err != nil:
			err = explainArchiveError(err)
		case format == packed.Gzip:
			err = u.openByMagic(nameInGzip(name, e.Name), u.limitUnpackedSize(e.Content), depth)
		case format == packed.Tar:
			err = u.openEntry(e, depth)
		case !e.IsFile: // ZIPEntries has counted the folders.
		case e.Err != nil:
			err = damagedArchiveError(e.Err)
		default:
			e.Content = u.limitUnpackedSize(e.Content)
			err = u.openEntry(e, depth)
		}
		if err != nil {
			return err
		}
	}
	if format != packed.Tar {
		return nil
	}
	// A tar archive ends before the gzip stream around it. Read the rest, so that gzip verifies its
	// checksum.
	_, err := io.Copy(io.Discard, in)
	return err
}

// nameInGzip chooses between the name of a gzip file and the one in it. A download's own name, such
// as "download.tmp", must not hide the type of a report.
func nameInGzip(outer, inner string) string {
	if field.ShadowserverFileNamed(outer).Report == "" || field.ShadowserverFileNamed(inner).Report != "" {
		return cmp.Or(inner, outer)
	}
	return outer
}

// newZIPCheck returns the check for the index of one ZIP archive.
func (u *unpacker) newZIPCheck() func(packed.Entry) error {
	var declared int64
	return func(e packed.Entry) error {
		declared += min(e.Size, maxUnpacked+1)
		switch {
		case errors.Is(e.Err, packed.ErrPassword):
			return errors.New("the ZIP archive has a password: unpack it first")
		case errors.Is(e.Err, packed.ErrMethod):
			return errors.New("the ZIP archive is packed with another method, as Windows does for large files: unpack it first")
		case e.Name == "[Content_Types].xml" || e.Name == "META-INF/manifest.xml":
			return errors.New(workbookAdvice)
		}
		return u.checkSize(u.unpacked + declared)
	}
}

var errTooManyFiles = fmt.Errorf("the archive has more than %d files: split it", maxPackedFiles)

// openEntry counts an entry of an archive, and reads it if it is a file that no file manager added.
func (u *unpacker) openEntry(e packed.Entry, depth int) error {
	if e.IsFile && e.IsSparse {
		u.unpacked += min(e.Size, maxUnpacked+1)
		if err := u.checkSize(u.unpacked); err != nil {
			return err
		}
	}
	if u.files++; u.files > maxPackedFiles {
		return errTooManyFiles
	}
	name := path.Base(strings.ReplaceAll(e.Name, `\`, "/"))
	if !e.IsFile || packed.IsLitter(name) {
		return nil
	}
	if err := u.openByMagic(name, e.Content, depth); err != nil {
		return fmt.Errorf("%q: %w", sanitizeForDisplay(name, maxShownName), err)
	}
	return nil
}

// maxShownName limits a file's name in a message, in bytes.
const maxShownName = 60

func explainArchiveError(err error) error {
	switch {
	case errors.Is(err, packed.ErrTooManyEntries):
		return errTooManyFiles
	case errors.Is(err, packed.ErrZIPBuffer):
		return fmt.Errorf("a ZIP archive of more than %d MiB must be a file of its own: save it, and give its name",
			maxBufferedZIP>>20)
	case errors.As(err, new(*packed.DamageError)):
		return damagedArchiveError(err)
	}
	return err
}

func damagedArchiveError(err error) error {
	return fmt.Errorf("the packed file is damaged (%w): ask for it again", err)
}
