package packed

import (
	"io/fs"
	"slices"
	"strings"
)

// IsLitter reports whether a file is one that macOS or Windows leaves in a folder that somebody has
// opened, copied or packed. name may be a path, with either kind of slash.
func IsLitter(name string) bool {
	base := strings.ToLower(name[strings.LastIndexAny(name, `/\`)+1:])
	return strings.HasPrefix(base, "._") || base == ".ds_store" || base == "desktop.ini" || base == "thumbs.db"
}

// WithoutLitter returns fsys with the litter left out of the lists of its folders.
func WithoutLitter(fsys fs.FS) fs.FS { return withoutLitter{fsys} }

type withoutLitter struct{ fs.FS }

func (f withoutLitter) Open(name string) (fs.File, error) {
	file, err := f.FS.Open(name)
	if err != nil {
		return nil, err
	}
	if info, err := file.Stat(); err == nil && info.IsDir() {
		return dirWithoutLitter{file.(fs.ReadDirFile)}, nil
	}
	return file, nil
}

type dirWithoutLitter struct{ fs.ReadDirFile }

func (d dirWithoutLitter) ReadDir(n int) ([]fs.DirEntry, error) {
	for {
		list, err := d.ReadDirFile.ReadDir(n)
		list = slices.DeleteFunc(list, func(e fs.DirEntry) bool { return IsLitter(e.Name()) })
		if len(list) > 0 || err != nil || n <= 0 {
			return list, err
		}
	}
}

// Stat does not open the file, which would block if it were a pipe.
func (f withoutLitter) Stat(name string) (fs.FileInfo, error) { return fs.Stat(f.FS, name) }
