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

// Limits on the name of a file in an archive.
const (
	maxPathDepth  = 16
	maxPathLength = 4096 // bytes
)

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
	folders   map[string]bool // that it has made
}

func unpack(ctx context.Context, f *os.File, size int64, format packing, dir string, a *allowance) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	u := &unpacker{ctx, root, a, map[string]bool{".": true}}
	switch format {
	case zipped:
		return u.unzip(f, size)
	case gzipped:
		z, err := gzip.NewReader(f)
		if err != nil {
			return damaged(err)
		}
		return u.untar(z)
	}
	return u.untar(f)
}

func damaged(err error) error {
	if errors.Is(err, errTooManyHeaders) {
		return err
	}
	return fmt.Errorf("cannot be unpacked (%w): ask for it again", err)
}

func (u *unpacker) unzip(f io.ReaderAt, size int64) error {
	z, err := packed.OpenZIP(f, size, int(max(0, u.allowance.entries))) // write checks each path
	if errors.Is(err, packed.ErrTooManyEntries) {
		return errTooManyEntries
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
	counter := &headerCounter{Reader: stream, allowance: u.allowance}
	for r := tar.NewReader(counter); ; {
		counter.inHeader = true
		h, err := r.Next()
		counter.inHeader = false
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
		// Otherwise Next would read the content of a skipped file, which is no header.
		if _, err := io.Copy(io.Discard, r); err != nil {
			return damaged(err)
		}
	}
}

// write writes one entry. Folders are made only for the files in them.
func (u *unpacker) write(name string, kind fs.FileMode, size int64, content io.Reader) error {
	if err := errors.Join(u.ctx.Err(), u.allowance.takeEntry(size)); err != nil {
		return err
	}
	if len(name) > maxPathLength {
		return fmt.Errorf("holds %.200q, a name of more than %d bytes: ask for it again", name, maxPathLength)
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
	if err := u.makeRoomFor(name); err != nil {
		return err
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

// makeRoomFor takes a file and the folders that it lacks from the allowance, and makes the folders.
func (u *unpacker) makeRoomFor(file string) error {
	var missing int64
	for dir := path.Dir(file); !u.folders[dir]; dir = path.Dir(dir) {
		u.folders[dir] = true
		missing++
	}
	if err := u.allowance.takeFiles(missing + 1); err != nil || missing == 0 {
		return err
	}
	if err := u.root.MkdirAll(path.Dir(file), 0o700); err != nil {
		return damaged(err)
	}
	return nil
}
