package export

import (
	"bytes"
	"cmp"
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

// splitZIP is the format of the first part of a split zip archive.
const splitZIP packed.Format = "split ZIP"

// formatOf tells how a file is packed. An empty zip archive counts as plain, so that it is named or
// refused and does not vanish. So do the formats in which nobody sends an export.
func formatOf(f io.ReaderAt) packed.Format {
	head := make([]byte, packed.HeadSize)
	n, _ := f.ReadAt(head, 0) // a short file is no error, and any other returns in unpacking
	begins := func(magic string) bool { return bytes.HasPrefix(head[:n], []byte(magic)) }
	switch format := packed.FormatOf(head[:n]); {
	case begins("PK\x07\x08"), begins("PK00PK"):
		return splitZIP
	case begins("PK\x05\x06"), format == packed.LZ4, format == packed.Lzip, format == packed.CAB:
		return packed.Plain
	default:
		return format
	}
}

// unpacker writes the entries of one archive into a directory.
type unpacker struct {
	ctx       context.Context
	root      *os.Root
	allowance *allowance
	folders   map[string]bool // that it has made
}

func unpack(ctx context.Context, f *os.File, size int64, format packed.Format, dir string, a *allowance) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	u := &unpacker{ctx, root, a, map[string]bool{".": true}}
	return u.walk(io.NewSectionReader(f, 0, size), format)
}

func (u *unpacker) walk(r io.Reader, format packed.Format) error {
	limits := packed.Limits{ZIPEntries: int(max(0, u.allowance.entries)), TarHeaders: &u.allowance.headerBytes}
	for e, err := range packed.Walk(r, format, limits) {
		switch {
		case errors.Is(err, packed.ErrTooManyEntries):
			err = errTooManyEntries
		case errors.Is(e.Err, packed.ErrPassword):
			err = errors.New("is protected by a password: unpack it first")
		case err != nil || e.Err != nil:
			err = damaged(cmp.Or(err, e.Err))
		case format == packed.Gzip:
			err = u.walk(e.Content, packed.Tar)
		default:
			err = u.write(e.Name, e.Type, e.Size, e.Content)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func damaged(err error) error {
	if errors.Is(err, packed.ErrTarHeaders) {
		return errTooManyHeaders
	}
	return fmt.Errorf("cannot be unpacked (%w): ask for it again", err)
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
