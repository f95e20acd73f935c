// Package packed opens gzip, ZIP and tar files that strangers have made, and guards against those
// that cost far more work than their size suggests. It writes nothing.
//
// Start with [Walk], which yields the entries of a file once [FormatOf] has told its format. Each
// caller gives its [Limits], counts the bytes that it unpacks, and words its own refusals.
// [OpenZIP] serves those who need an archive as a file system. [IsLitter] knows the files that
// macOS and Windows add to archives and folders.
package packed

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// ErrTooManyEntries means that the index of an archive is larger than its reader allows.
var ErrTooManyEntries = errors.New("too many entries")

var errOverlap = errors.New("its files overlap")

// ReadIndex calls open, which reads the index of the archive in r, and fails with
// ErrTooManyEntries once it has read more than maxBytes. Libraries hold a whole index in memory
// before their caller can count it. Reads after open has returned are not limited.
func ReadIndex[T any](r io.ReaderAt, maxBytes int64, open func(io.ReaderAt) (T, error)) (T, error) {
	left, opened := maxBytes, false
	index, err := open(readerAtFunc(func(p []byte, offset int64) (int, error) {
		if !opened {
			if left -= int64(len(p)); left < 0 {
				return 0, ErrTooManyEntries
			}
		}
		return r.ReadAt(p, offset)
	}))
	if left < 0 {
		var none T
		return none, ErrTooManyEntries
	}
	opened = true
	return index, err
}

type readerAtFunc func(p []byte, offset int64) (int, error)

func (f readerAtFunc) ReadAt(p []byte, offset int64) (int, error) { return f(p, offset) }

// OpenZIP opens a ZIP archive of at most maxEntries files and folders. It does not check their
// names, so a caller that uses one as a path must.
func OpenZIP(r io.ReaderAt, size int64, maxEntries int) (*zip.Reader, error) {
	// An entry has 46 bytes, its name and some times. The slack covers the search for the index.
	const perEntry, slack = 256, 128 << 10
	archive, err := ReadIndex(r, slack+perEntry*int64(maxEntries), func(r io.ReaderAt) (*zip.Reader, error) {
		return zip.NewReader(refuseDeclaredEntries(r, maxEntries), size)
	})
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, err
	}
	if len(archive.File) > maxEntries {
		return nil, ErrTooManyEntries
	}
	// Entries that share their packed bytes would have them unpacked again and again.
	left := uint64(size)
	for _, f := range archive.File {
		if f.CompressedSize64 > left {
			return nil, errOverlap
		}
		left -= f.CompressedSize64
	}
	// Some programs write an entry for the top folder, with which archive/zip cannot list it.
	archive.File = slices.DeleteFunc(archive.File, func(f *zip.File) bool { return f.Name == "./" })
	return archive, nil
}

// refuseDeclaredEntries fails the read of a ZIP64 end record that declares too many entries, for
// which archive/zip would reserve memory at once.
func refuseDeclaredEntries(r io.ReaderAt, maxEntries int) io.ReaderAt {
	const magic, length, countOffset = "PK\x06\x06", 56, 32
	return readerAtFunc(func(p []byte, offset int64) (int, error) {
		n, err := r.ReadAt(p, offset)
		if n == length && bytes.HasPrefix(p, []byte(magic)) &&
			binary.LittleEndian.Uint64(p[countOffset:]) > uint64(maxEntries) {
			return 0, ErrTooManyEntries
		}
		return n, err
	})
}
