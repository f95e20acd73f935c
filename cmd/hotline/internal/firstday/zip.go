package firstday

import (
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
	"example.org/hotline/ops/officer"
)

const unpackHint = "unpack it, and name your own folder"

// unpack writes the files of a ZIP archive into dir. No name can lead out of dir.
func unpack(path string, size int64, dir string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	archive, err := packed.OpenZIP(file, size, maxFiles)
	if err != nil {
		return err
	}
	const encrypted = 1 // a bit of the flags
	const maxName = 256
	left := uint64(maxBytes)
	for _, f := range archive.File {
		// Windows writes backslashes, and names in its local encoding. An fs.FS can open neither.
		f.Name = hotline.Printable(strings.ReplaceAll(f.Name, `\`, "/"))
		switch {
		case f.UncompressedSize64 > left || len(f.Name) > maxName:
			return officer.Refuse(hotline.CodeTooLarge, unpackHint, "it holds more than %d MiB, or a very long name", maxBytes>>20)
		case f.Flags&encrypted != 0:
			return officer.Refuse(officer.CodeFile, unpackHint, "it has a password")
		case !f.Mode().IsRegular() && !f.Mode().IsDir():
			return officer.Refuse(officer.CodeFile, unpackHint, "it holds a link or a device")
		}
		left -= f.UncompressedSize64
	}
	return os.CopyFS(dir, archive)
}

// findInZIP unpacks an archive into the empty folder temp, and opens the officer's folder there.
func findInZIP(path string, size int64, temp string) (f *folder, err error) {
	err = unpack(path, size, temp)
	if err == nil {
		f, err = findFolder(temp)
	}
	if err != nil {
		cause := officer.Explain(err)
		return nil, officer.Refuse(hotline.Code(cause.Code), unpackHint, "%s cannot be installed: %s",
			path, strings.ReplaceAll(cause.Text, temp, path))
	}
	for _, needed := range []string{f.Archive, f.Documents, f.Key} {
		if _, inside := f.nameOf(needed); !inside && strings.HasPrefix(needed, filepath.Dir(temp)) {
			return nil, officer.Refuse(officer.CodeFile, unpackHint, "the folder in %s needs files beside it", path)
		}
	}
	f.zip = path
	return f, nil
}
