package export

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline/packed"
)

// Limits on unpacking one archive, together with the archives in it. A log is mostly signatures and
// hashes, which hardly shrink, so an honest archive stays far below maxExpansion.
const (
	maxUnpackedFiles = 100_000 // a log of a million entries has about 8,000
	maxPathDepth     = 16
	maxExpansion     = 20
	minAllowance     = 64 << 20
)

var errTooManyFiles = fmt.Errorf("holds more than %d files: unpack it yourself, if you trust it", maxUnpackedFiles)

// allowance is what an archive may still unpack to.
type allowance struct{ files, bytes, limit int64 }

func newAllowance(packedSize int64) *allowance {
	limit := max(minAllowance, maxExpansion*packedSize)
	return &allowance{maxUnpackedFiles, limit, limit}
}

// take counts one entry with the size that the archive declares for it. Both readers refuse an
// entry that is longer, and the size of a sparse file includes its holes.
func (a *allowance) take(size int64) error {
	switch a.files--; {
	case a.files < 0:
		return errTooManyFiles
	case size < 0 || size > a.bytes:
		return fmt.Errorf("unpacks to more than %d MiB, which no export of its size does: ask for it again",
			a.limit>>20)
	}
	a.bytes -= size
	return nil
}

type packing uint8

const (
	notPacked packing = iota
	zipped
	tarred
	gzipped
	split // the first part of a split zip archive
	otherwisePacked
)

// formatOf tells by the first bytes how a file is packed, because names get lost on the way.
func formatOf(f io.ReaderAt) packing {
	head := make([]byte, 512)
	n, _ := f.ReadAt(head, 0) // a short file is no error, and any other returns in unpacking
	begins := func(magic string) bool { return bytes.HasPrefix(head[:n], []byte(magic)) }
	switch {
	case begins("PK\x03\x04"):
		return zipped
	case begins("PK\x07\x08"), begins("PK00PK"):
		return split
	case begins("\x1f\x8b"):
		return gzipped
	case string(head[257:262]) == "ustar":
		return tarred
	case begins("7z\xbc\xaf"), begins("Rar!\x1a"), begins("\xfd7zXZ"), begins("\x28\xb5\x2f\xfd"), begins("BZh9"):
		return otherwisePacked
	}
	return notPacked
}

// unpacker writes the entries of one archive into a directory.
type unpacker struct {
	ctx       context.Context
	root      *os.Root
	allowance *allowance
}

func unpack(ctx context.Context, f *os.File, size int64, format packing, dir string, a *allowance) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	u := &unpacker{ctx, root, a}
	switch format {
	case zipped:
		return u.unzip(f, size)
	case gzipped:
		z, err := gzip.NewReader(f)
		if err != nil {
			return damaged(err)
		}
		// The extended headers of a tar are no entries, so the allowance does not count them.
		return u.untar(io.LimitReader(z, 2*a.limit))
	}
	return u.untar(f)
}

func damaged(err error) error { return fmt.Errorf("cannot be unpacked (%w): ask for it again", err) }

func (u *unpacker) unzip(f io.ReaderAt, size int64) error {
	z, err := packed.OpenZIP(f, size, int(max(0, u.allowance.files))) // write checks each path
	if errors.Is(err, packed.ErrTooManyEntries) {
		return errTooManyFiles
	} else if err != nil {
		return damaged(err)
	}
	for _, e := range z.File {
		if e.Flags&1 != 0 {
			return errors.New("is protected by a password: unpack it first")
		}
		content, err := e.Open()
		if err != nil {
			return damaged(err)
		}
		err = u.write(e.Name, e.Mode().Type(), int64(e.UncompressedSize64), content)
		if err := errors.Join(err, content.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (u *unpacker) untar(stream io.Reader) error {
	for r := tar.NewReader(stream); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) { // write checks each path
			return damaged(err)
		}
		kind := fs.ModeIrregular
		switch {
		case packed.IsFile(h):
			kind = 0
		case h.Typeflag == tar.TypeDir, h.Typeflag == tar.TypeXGlobalHeader:
			kind = fs.ModeDir
		}
		if err := u.write(h.Name, kind, h.Size, r); err != nil {
			return err
		}
	}
}

// write writes one entry. Folders are made only for the files in them.
func (u *unpacker) write(name string, kind fs.FileMode, size int64, content io.Reader) error {
	if err := errors.Join(u.ctx.Err(), u.allowance.take(size)); err != nil {
		return err
	}
	name = strings.ReplaceAll(name, `\`, "/") // as some programs of Windows write it
	isDir := kind.IsDir() || strings.HasSuffix(name, "/")
	switch name = path.Clean(name); {
	case isDir || packed.IsLitter(name):
		return nil
	case !filepath.IsLocal(name):
		return fmt.Errorf("holds %.200q, which leads out of it: ask for it again", name)
	case strings.Count(name, "/") >= maxPathDepth:
		return fmt.Errorf("holds %.200q, which lies more than %d folders deep: ask for it again", name, maxPathDepth)
	case !kind.IsRegular():
		return fmt.Errorf("holds %.200q, which is a link or device: ask for plain files", name)
	case limitOfTile(name) > 0 && size > limitOfTile(name):
		return fmt.Errorf("holds %.200q, which %w", name, errTooLong(size, limitOfTile(name)))
	}
	if _, err := u.root.Lstat(path.Dir(name)); err != nil {
		u.allowance.files -= int64(strings.Count(name, "/")) // folders take room too
		if err := u.root.MkdirAll(path.Dir(name), 0o700); err != nil {
			return damaged(err)
		}
	}
	f, err := u.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return damaged(err)
	}
	_, err = io.Copy(f, content)
	if err := errors.Join(err, f.Close()); err != nil {
		return damaged(err)
	}
	return nil
}
