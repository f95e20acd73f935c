package export

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
)

// The parts of a dossier (SPEC §7.12).
const (
	FileManifest   = "MANIFEST"
	FileChronology = "chronology.json"
	FileVerdicts   = "verdicts.json"
	FileQuestions  = "questions.json"
	DirExports     = "exports"
	DirBodies      = "bodies"
	DirLonger      = "longer"
	DirForks       = "forks"
	DirProofs      = "proofs"
)

// MaxLongerHead limits a file in DirLonger, in bytes. A checkpoint may carry cosignatures.
const MaxLongerHead = 1 << 20

// LongerHeadName returns the path in a dossier of the signed head that proves an export to be old.
func LongerHeadName(exportName string) string { return path.Join(DirLonger, exportName+".head") }

// ForkNoteName returns the path in a dossier of the note that its maker has left out the proof of
// a fork of an export's party.
func ForkNoteName(exportName string) string { return path.Join(DirForks, exportName+".left-out.txt") }

// fileInDossier returns the dossier in which x lies, and the path in it of a file about x. Both are
// empty without such a file. So every audit of a dossier's exports finds it, however they were
// named.
func (x *Dir) fileInDossier(nameFor func(exportName string) string) (dossier, name string) {
	dir, err := filepath.Abs(x.Path)
	if err != nil || x.Head.Kind != Case || filepath.Base(filepath.Dir(dir)) != DirExports {
		return "", ""
	}
	dossier, name = filepath.Dir(filepath.Dir(dir)), nameFor(filepath.Base(dir))
	if _, err := os.Lstat(filepath.Join(dossier, name)); errors.Is(err, fs.ErrNotExist) {
		return "", ""
	}
	return dossier, name
}

// LiesInDossier reports whether x is one of the exports of a finished dossier.
func (x *Dir) LiesInDossier() bool {
	_, name := x.fileInDossier(func(string) string { return FileManifest })
	return name != ""
}

// HasForkLeftOut reports whether x lies in a dossier that has the note of ForkNoteName for it.
func (x *Dir) HasForkLeftOut() bool {
	_, name := x.fileInDossier(ForkNoteName)
	return name != ""
}

// ReadLongerHead returns the file of LongerHeadName if x lies in a dossier that has one for it, and
// otherwise nil.
func (x *Dir) ReadLongerHead() (head []byte, err error) {
	dir, name := x.fileInDossier(LongerHeadName)
	if name == "" {
		return nil, nil
	}
	dossier := &Dir{Path: dir}
	if dossier.Root, err = os.OpenRoot(dossier.Path); err != nil {
		return nil, UnusableErrorf(dossier.Path, "", "%v", err)
	}
	defer dossier.Root.Close()
	return dossier.ReadFile(name, MaxLongerHead)
}

// HashedExport is an export directory with a hash of its content, by which a dossier sorts its
// exports and drops duplicates.
type HashedExport struct {
	Dir  string
	Head Head
	Hash [sha256.Size]byte // SHA-256 over all files of the export
}

func HashExport(dir string) (made HashedExport, err error) {
	x, err := Open(dir)
	if err != nil {
		return made, err
	}
	defer x.Close()
	h := sha256.New()
	for _, name := range []string{FileHead, FileCheckpoint, FileCosigned, FileCase} {
		fmt.Fprintf(h, "%s\n", name)
		if err := hashFile(h, x.Root, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return made, err
		}
	}
	return HashedExport{dir, x.Head, [sha256.Size]byte(h.Sum(nil))}, nil
}

func hashFile(h hash.Hash, root *os.Root, name string) error {
	f, err := root.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(h, f)
	return err
}

// ListFiles returns the paths of a dossier's files, sorted, without the manifest, and apart from
// them those that a file manager has added. Anything but a regular file is refused.
func ListFiles(root *os.Root) (list, ignored []string, err error) {
	err = fs.WalkDir(root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || e.IsDir():
			return err
		case !e.Type().IsRegular():
			return fmt.Errorf("%s is not a regular file", name)
		case packed.IsLitter(name):
			ignored = append(ignored, name)
		case name != FileManifest:
			list = append(list, name)
		}
		return nil
	})
	slices.Sort(list)
	return list, ignored, err
}

// BuildManifest returns the manifest of the files below a directory.
func BuildManifest(root *os.Root) ([]byte, error) {
	list, _, err := ListFiles(root)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	for _, name := range list {
		h := sha256.New()
		if err := hashFile(h, root, name); err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%x  %s\n", h.Sum(nil), name)
	}
	return b.Bytes(), nil
}

// ParseManifest returns the hash of each file that a manifest lists.
func ParseManifest(manifest string) map[string]string {
	return maps.Collect(manifestEntries(manifest))
}

// manifestEntries yields the name and the hash in each line of a manifest.
func manifestEntries(manifest string) iter.Seq2[string, string] {
	return func(yield func(name, hash string) bool) {
		for line := range strings.Lines(manifest) {
			if hash, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  "); ok && !yield(name, hash) {
				return
			}
		}
	}
}

// ReadDossierInputs returns the case, the exports and the disclosed bodies in a dossier, from which
// it can be made again.
func ReadDossierInputs(dir string, root *os.Root) (id hotline.CaseID, exports, bodies []string, err error) {
	list, err := fs.ReadDir(root.FS(), DirExports)
	list = slices.DeleteFunc(list, func(e fs.DirEntry) bool { return packed.IsLitter(e.Name()) })
	if err != nil || len(list) == 0 || len(list) > MaxLogs {
		return id, nil, nil, UnusableErrorf(dir, DirExports, "holds no exports, or more than %d", MaxLogs)
	}
	for _, e := range list {
		exports = append(exports, filepath.Join(dir, DirExports, e.Name()))
	}
	x, err := Open(exports[0])
	if err != nil {
		return id, nil, nil, err
	}
	defer x.Close()
	if id, err = ParseCase(x.Head.Case); err != nil {
		return id, nil, nil, UnusableErrorf(x.Path, FileHead, "a dossier holds case exports alone")
	}
	given, err := fs.Glob(root.FS(), DirBodies+"/*.json")
	for _, name := range slices.DeleteFunc(given, packed.IsLitter) {
		bodies = append(bodies, filepath.Join(dir, filepath.FromSlash(name)))
	}
	return id, exports, bodies, err
}

// ExpandDossiers expands each dossier in dirs to its exports and disclosure files. Any other
// directory is returned as an export.
func ExpandDossiers(dirs []string) (exports, bodies []string, err error) {
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, FileManifest)); err != nil {
			// Treat the directory as an export. Open refuses it later if it is none.
			exports = append(exports, dir)
			continue
		}
		root, err := os.OpenRoot(dir)
		if err != nil {
			return nil, nil, UnusableErrorf(dir, "", "%v", err)
		}
		_, its, shown, err := ReadDossierInputs(dir, root)
		_ = root.Close() // nothing was written, so a close error does not matter
		if err != nil {
			return nil, nil, err
		}
		exports, bodies = append(exports, its...), append(bodies, shown...)
	}
	return exports, bodies, nil
}

// FirstDifferingFile returns the first file on which two manifests differ, "" for equal manifests.
// It builds no table of said, whose sender may have filled it with millions of names.
func FirstDifferingFile(said, found string) string {
	if said == found {
		return ""
	}
	first := ""
	differs := func(name string) {
		if name != "" && (first == "" || name < first) {
			first = name
		}
	}
	hashes := ParseManifest(found)
	unlisted := maps.Clone(hashes)
	for name, hash := range manifestEntries(said) {
		if delete(unlisted, name); hashes[name] != hash {
			differs(name)
		}
	}
	for name := range unlisted {
		differs(name)
	}
	return cmp.Or(first, FileManifest)
}
