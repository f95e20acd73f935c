package packed

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
	"io/fs"
	"iter"
	"math"
	"strings"
)

// Limits bound the work that [Walk] does by itself. What a caller reads of the entries, how many it
// takes and how deep it goes are for it to count, since they add up over nested archives.
type Limits struct {
	// ZIPEntries limits the files and folders in the index of a ZIP archive.
	ZIPEntries int
	// ZIPBuffer limits the bytes of a ZIP archive that is neither a *bytes.Reader nor an
	// *io.SectionReader. Its index is at its end, so it must be held in memory.
	ZIPBuffer int64
	// ZIPWithBzip2 admits files that are packed with bzip2, each of which takes megabytes to open.
	ZIPWithBzip2 bool
	// CheckZIP, if set, may refuse a ZIP archive before any file is read. It gets each entry,
	// without its Content.
	CheckZIP func(Entry) error
	// TarHeaders, if set, is how many bytes of headers are left. archive/tar reads any number of
	// them for one entry. To count only those, Walk then reads each entry to its end.
	TarHeaders *int64
}

// The errors for an archive that exceeds its Limits, beside [ErrTooManyEntries].
var (
	ErrZIPBuffer  = errors.New("too large to be held in memory")
	ErrTarHeaders = errors.New("too many headers")
)

// The errors for an entry of a ZIP archive that needs another program.
var (
	ErrPassword = errors.New("has a password")
	ErrMethod   = zip.ErrAlgorithm
)

// DamageError means that an archive cannot be read further.
type DamageError struct{ Err error }

func (e *DamageError) Error() string { return e.Err.Error() }
func (e *DamageError) Unwrap() error { return e.Err }

// Entry is a file, a folder or a link in an archive, or the content of a gzip file.
type Entry struct {
	// Name is as the sender wrote it. A caller that uses it as a path must check it.
	Name string
	// Type is 0 for a regular file, fs.ModeDir for a folder, and other bits for all else.
	Type fs.FileMode
	// IsFile is set if the entry brings a file's content. In ZIP all but folders do, because zip
	// records a file that was piped in as a pipe.
	IsFile bool
	// Size is the declared size, beyond which Content does not go. It is -1 for gzip.
	Size int64
	// IsSparse is set for a file with holes. They read as zeros and take no room in the archive, so
	// a limit on the archive's bytes does not limit Size.
	IsSparse bool
	// Content is valid until the next entry. It is nil if Err says why the entry cannot be opened.
	Content io.Reader
	Err     error
}

// Walk yields the entries of r in their order, but not those of archives in it. An error ends the
// walk. It is a *DamageError, or that of a limit, or one from buffering r.
func Walk(r io.Reader, format Format, limits Limits) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		visit := func(e Entry) bool { return yield(e, nil) }
		err := errors.ErrUnsupported
		switch format {
		case Gzip:
			var e Entry
			if e, err = OpenGzip(r); err == nil {
				visit(e)
			}
		case ZIP:
			err = walkZIP(r, limits, visit)
		case Tar:
			err = walkTar(r, limits.TarHeaders, visit)
		}
		if err != nil {
			yield(Entry{}, err)
		}
	}
}

const methodBzip2 = 12

func walkZIP(r io.Reader, limits Limits, visit func(Entry) bool) error {
	file, err := withRandomAccess(r, limits.ZIPBuffer)
	if err != nil {
		return err
	}
	archive, err := OpenZIP(file, file.Size(), limits.ZIPEntries)
	if errors.Is(err, ErrTooManyEntries) {
		return err
	} else if err != nil {
		return &DamageError{err}
	}
	if limits.ZIPWithBzip2 {
		archive.RegisterDecompressor(methodBzip2, func(r io.Reader) io.ReadCloser {
			return io.NopCloser(bzip2.NewReader(r))
		})
	}

	if limits.CheckZIP != nil {
		for _, f := range archive.File {
			if err := limits.CheckZIP(zipEntry(f, limits)); err != nil {
				return err
			}
		}
	}

	for _, f := range archive.File {
		e := zipEntry(f, limits)
		var content io.ReadCloser
		if e.Err == nil {
			content, e.Err = f.Open()
			e.Content = content
		}
		goesOn := visit(e)
		if content != nil {
			_ = content.Close() // It only frees the decompressor. Read has returned any damage.
		}
		if !goesOn {
			break
		}
	}
	return nil
}

func zipEntry(f *zip.File, limits Limits) Entry {
	const flagEncrypted = 1
	e := Entry{Name: f.Name, Type: f.Mode().Type(), IsFile: !f.Mode().IsDir(),
		Size: int64(min(f.UncompressedSize64, math.MaxInt64))}
	isKnown := f.Method == zip.Store || f.Method == zip.Deflate || f.Method == methodBzip2 && limits.ZIPWithBzip2
	if f.Flags&flagEncrypted != 0 {
		e.Err = ErrPassword
	} else if e.IsFile && !isKnown {
		e.Err = ErrMethod
	}
	return e
}

type sizedReaderAt interface {
	io.ReaderAt
	Size() int64
}

func withRandomAccess(r io.Reader, maxBuffer int64) (sizedReaderAt, error) {
	if file, ok := r.(sizedReaderAt); ok {
		return file, nil
	}
	data, err := io.ReadAll(io.LimitReader(r, maxBuffer+1))
	if err == nil && int64(len(data)) > maxBuffer {
		err = ErrZIPBuffer
	}
	return bytes.NewReader(data), err
}

func walkTar(r io.Reader, headerBytes *int64, visit func(Entry) bool) error {
	counter := &headerCounter{Reader: r, left: headerBytes}
	if headerBytes != nil {
		r = counter
	}
	for archive := tar.NewReader(r); ; {
		counter.inHeader = true
		h, err := archive.Next()
		counter.inHeader = false
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, ErrTarHeaders):
			return err
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			return &DamageError{err}
		}

		if !visit(tarEntry(h, archive)) {
			return nil
		}
		if headerBytes != nil {
			// Otherwise Next would read the rest of the content, which is no header.
			if _, err := io.Copy(io.Discard, archive); err != nil {
				return &DamageError{err}
			}
		}
	}
}

func tarEntry(h *tar.Header, content io.Reader) Entry {
	e := Entry{Name: h.Name, Size: h.Size, IsSparse: h.Typeflag == tar.TypeGNUSparse, Content: content}
	switch h.Typeflag {
	case tar.TypeReg, tar.TypeGNUSparse:
		e.IsFile = true
	case tar.TypeDir, tar.TypeXGlobalHeader: // git writes the latter, which is as harmless
		e.Type = fs.ModeDir
	default:
		e.Type = fs.ModeIrregular
	}
	for key := range h.PAXRecords {
		e.IsSparse = e.IsSparse || strings.HasPrefix(key, "GNU.sparse.")
	}
	return e
}

// headerCounter takes what is read from left while inHeader is set.
type headerCounter struct {
	io.Reader
	left     *int64
	inHeader bool
}

func (c *headerCounter) Read(p []byte) (int, error) {
	if *c.left < 0 {
		return 0, ErrTarHeaders
	}
	n, err := c.Reader.Read(p)
	if c.inHeader {
		*c.left -= int64(n)
	}
	return n, err
}
