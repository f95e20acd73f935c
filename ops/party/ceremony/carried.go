package ceremony

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/packed"
)

// This file opens the folders and ZIP archives in which people carry documents, within limits. It
// writes nothing to the disk.

// Limits on a folder or an archive.
const (
	MaxCarriedFiles = 100_000  // files and folders
	MaxUnpacked     = 64 << 20 // bytes of all files in an archive that may be unpacked

	maxDocuments = 32 << 20 // bytes of all documents in any archive
	maxDepth     = 16       // levels of folders
	maxFolders   = 10_000   // in an archive that may be unpacked, where each costs a write
	maxName      = 1024     // bytes of a path in such an archive
)

// OpenWholeZIP is like OpenZIP, for an archive that may be unpacked. All its files count towards
// MaxUnpacked, and none may be a link or have a password.
func OpenWholeZIP(name string, r io.ReaderAt, size int64) (*zip.Reader, error) {
	archive, err := OpenZIP(name, r, size)
	if err != nil {
		return nil, err
	}
	if countFolders(archive) > maxFolders {
		return nil, hotline.Refuse(hotline.CodeTooLarge, "%s holds more than %d folders", name, maxFolders)
	}
	const encrypted = 1 // a bit of the flags
	left := uint64(MaxUnpacked)
	for _, f := range archive.File {
		switch {
		case len(f.Name) > maxName:
			return nil, hotline.Refuse(hotline.CodeTooLarge, "%s holds a path of more than %d bytes", name, maxName)
		case !f.Mode().IsRegular() && !f.Mode().IsDir():
			return nil, hotline.Refuse(hotline.CodeMalformed, "%s holds a link or a device: %.80q", name, f.Name)
		case f.Flags&encrypted != 0:
			return nil, hotline.Refuse(hotline.CodeMalformed, "%s has a password", name)
		case f.UncompressedSize64 > left:
			return nil, hotline.Refuse(hotline.CodeTooLarge, "%s unpacks to more than %d MiB", name, MaxUnpacked>>20)
		}
		left -= f.UncompressedSize64
	}
	return archive, nil
}

// OpenZIP opens an archive for reading its documents. Errors call it name.
func OpenZIP(name string, r io.ReaderAt, size int64) (*zip.Reader, error) {
	archive, err := packed.OpenZIP(r, size, MaxCarriedFiles)
	if errors.Is(err, packed.ErrTooManyEntries) {
		return nil, TooManyFiles(name)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for _, f := range archive.File {
		// Windows writes backslashes, and names in its local encoding. An fs.FS can open neither.
		f.Name = hotline.Printable(strings.ReplaceAll(f.Name, `\`, "/"))
	}
	return archive, checkLimits(name, archive)
}

// TooManyFiles returns the error for a folder or archive with more than MaxCarriedFiles.
func TooManyFiles(root string) error {
	return hotline.Refuse(hotline.CodeTooLarge,
		"%s holds more than %d files: name the directory with the documents", root, MaxCarriedFiles)
}

// checkLimits limits what an archive unpacks to. As a file system it gets an entry for each
// folder in each name, and archive/zip refuses a file that is longer than declared.
func checkLimits(name string, archive *zip.Reader) error {
	var size uint64
	for _, f := range archive.File {
		file := f.Name
		if strings.Count(file, "/") > maxDepth {
			return hotline.Refuse(hotline.CodeTooLarge,
				"%s has folders more than %d levels deep: unpack it, and name the directory with the documents", name, maxDepth)
		}
		if chain.IsDocument(path.Base(file)) {
			size += min(f.UncompressedSize64, hotline.MaxDocument)
		}
		if size > maxDocuments {
			return hotline.Refuse(hotline.CodeTooLarge,
				"%s holds more than %d MiB of documents: unpack it, and name the directory", name, maxDocuments>>20)
		}
	}
	if countFolders(archive) > MaxCarriedFiles {
		return TooManyFiles(name)
	}
	return nil
}

// countFolders counts the folders in all names, but stops soon after MaxCarriedFiles.
func countFolders(archive *zip.Reader) int {
	folders := map[string]bool{}
	for _, f := range archive.File {
		for i := range len(f.Name) {
			if f.Name[i] == '/' {
				folders[f.Name[:i]] = true
			}
		}
		if len(folders) > MaxCarriedFiles {
			break
		}
	}
	return len(folders)
}

// ReadFileIn reads a regular file of at most limit bytes. With an error it returns what it has
// read, so that callers can limit their work.
func ReadFileIn(in fs.FS, name string, limit int) ([]byte, error) {
	// The file's type is checked before it is opened, because opening a pipe would block.
	if info, err := fs.Stat(in, name); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	f, err := in.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if len(data) > limit {
		err = hotline.Refuse(hotline.CodeTooLarge, "larger than %d bytes", limit)
	}
	return data, err
}
