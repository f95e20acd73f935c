package export

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/packed"
)

// Limits on the search for exports in what an auditor was sent.
const (
	maxFolderDepth = 6       // folders between a given path and an export
	maxLookedAt    = 100_000 // files and folders outside exports
	maxNesting     = 2       // an archive may hold archives, but those may not
)

// Gathered is the exports found by Gather.
type Gathered struct {
	// Dirs are the directories of the exports, each export once. Those that were unpacked exist
	// until Close.
	Dirs []string
	// Forks are the files beside the exports that prove a fork under their convention.
	Forks []string
	// Skipped are the other files outside the exports, such as letters.
	Skipped []string
	// Refused says, for each of them that looks like the proof of a fork, why it proves nothing.
	Refused []error

	temp     string
	unpacked map[string]string // the name of each archive, by the number of its directory in temp
}

// unpackedSuffix follows the number in the name of an archive's directory.
const unpackedSuffix = ".d"

// Rename replaces each temporary directory in a text by the name of the archive that it came from.
func (g *Gathered) Rename(text string) string {
	if g.temp == "" {
		return text
	}
	// An archive can hold thousands of others, so each directory is looked up by its number.
	prefix := g.temp + string(filepath.Separator)
	parts := strings.Split(text, prefix)
	for i, part := range parts[1:] {
		number, rest, found := strings.Cut(part, unpackedSuffix)
		if name, known := g.unpacked[number]; found && known {
			parts[i+1] = name + rest
		} else {
			parts[i+1] = prefix + part
		}
	}
	return strings.Join(parts, "")
}

// Close removes what was unpacked.
func (g *Gathered) Close() error {
	if g.temp == "" {
		return nil
	}
	return os.RemoveAll(g.temp)
}

// Gather finds the exports in paths. Each is an export, a folder with exports somewhere in it, or a
// zip, tar or tar.gz archive of either. Archives are unpacked below tempDir. A path without an
// export or a proof of a fork is an error, so that no party is left out by mistake.
func Gather(ctx context.Context, paths []string, tempDir string) (*Gathered, error) {
	s := &search{ctx: ctx, tempDir: tempDir, seen: map[[sha256.Size]byte]bool{}, spare: spareBytes}
	s.unpacked = map[string]string{}
	if err := s.addGivenPaths(paths); err != nil {
		return nil, errors.Join(&renamedError{err, s.Rename(err.Error())}, s.Close())
	}
	return &s.Gathered, nil
}

// renamedError is an error with a text of its own, such as one that names no temporary directory.
type renamedError struct {
	error
	text string
}

func (e *renamedError) Error() string { return e.text }
func (e *renamedError) Unwrap() error { return e.error }

// search is the state of one call of Gather.
type search struct {
	Gathered
	ctx             context.Context
	tempDir         string
	seen            map[[sha256.Size]byte]bool // hashes of the exports in Dirs
	found, lookedAt int                        // found counts copies too
	convention      hotline.ID                 // of the first export
	forks           []forkFile
	spare           int64 // what is left of spareBytes
}

// place says where the search is.
type place struct {
	depth, nesting int
	allowance      *allowance // of the outermost archive; nil outside archives
}

func (s *search) addGivenPaths(paths []string) error {
	for _, name := range paths {
		exports, forks := s.found, len(s.forks)
		if err := s.addGivenPath(name); err != nil {
			return err
		}
		if s.found > exports {
			continue
		}
		if len(s.forks) == forks {
			return errNoExport(name)
		}
		for i := range s.forks[forks:] {
			s.forks[forks+i].needed = true
		}
	}
	if s.found == 0 && len(paths) > 0 {
		return errNoExport(paths[0])
	}
	return s.verifyForks()
}

// errNoExport has the code hotline.CodeNotFound, which tells other files from a damaged export.
func errNoExport(name string) error {
	err := UnusableErrorf(name, "", "holds no export, which is a folder with the file %s: "+
		"give what `hotline export` wrote, or a zip or tar archive of it", FileHead)
	return &renamedError{errors.Join(err, hotline.Refuse(hotline.CodeNotFound, "")), err.Error()}
}

func (s *search) addGivenPath(name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return UnusableErrorf(name, "", "%v", errors.Unwrap(err))
	}
	if info.Mode().IsRegular() && filepath.Base(name) == FileHead {
		return s.addExport(filepath.Dir(name))
	}
	return s.add(name, info.Mode().Type(), place{})
}

func (s *search) add(name string, kind fs.FileMode, at place) error {
	if s.lookedAt++; s.lookedAt > maxLookedAt {
		return UnusableErrorf(name, "", "more than %d files were searched for exports: name the exports themselves",
			maxLookedAt)
	}
	if kind == fs.ModeSymlink { // only outside archives, which may hold no link
		info, err := os.Stat(name)
		if err != nil {
			return UnusableErrorf(name, "", "%v", errors.Unwrap(err))
		}
		kind = info.Mode().Type()
	}
	switch {
	case kind.IsDir():
		return s.addFolder(name, at)
	case kind.IsRegular():
		return s.addFile(name, at)
	}
	return s.ctx.Err()
}

func (s *search) addFolder(dir string, at place) error {
	// A folder with any other part of an export is one too, though a damaged one.
	for _, name := range []string{FileHead, FileCheckpoint, FilePair, FileCase, filepath.Join("tile", "entries")} {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return s.addExport(dir)
		}
	}
	if at.depth++; at.depth > maxFolderDepth {
		return UnusableErrorf(dir, "", "lies more than %d folders deep: name the exports themselves", maxFolderDepth)
	}
	list, err := os.ReadDir(dir)
	if err != nil {
		return UnusableErrorf(dir, "", "%v", errors.Unwrap(err))
	}
	for _, e := range list {
		if packed.IsLitter(e.Name()) {
			continue
		}
		if err := s.add(filepath.Join(dir, e.Name()), e.Type(), at); err != nil {
			return err
		}
	}
	return nil
}

// addFile unpacks and searches an archive. It refuses what can hold an export in a form that it
// cannot read, and skips any other file, such as a covering letter.
func (s *search) addFile(name string, at place) error {
	f, err := os.Open(name)
	if err != nil {
		return UnusableErrorf(name, "", "%v", errors.Unwrap(err))
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	format := formatOf(f)
	switch {
	case format == splitZIP || format == packed.Plain && splitPart().MatchString(name):
		return UnusableErrorf(name, "", "is a part of a split archive: unpack it first, and take the parts out")
	case format == packed.Plain && archiveName().MatchString(name):
		return UnusableErrorf(name, "", "is named like an archive, but is empty or damaged: ask for it again")
	case format == packed.Plain && mailName().MatchString(name) && mayHaveAttachments(f):
		return UnusableErrorf(name, "", "is a mail with attachments: save them, and take the mail out")
	case format == packed.Plain && mayProveFork(name, f):
		s.forks = append(s.forks, forkFile{name: name})
		return nil
	case format == packed.Plain || at.depth > 0 && isOfficeDocument(name):
		s.Skipped = append(s.Skipped, name)
		return nil
	case !format.CanWalk():
		return UnusableErrorf(name, "", "is packed in a form other than zip, tar and tar.gz: unpack it first")
	case at.nesting >= maxNesting:
		return UnusableErrorf(name, "", "is an archive within %d others: unpack it first", maxNesting)
	case at.allowance == nil:
		at.allowance = newAllowance(info.Size(), s.spare)
		defer func() { s.spare -= at.allowance.spareUsed() }()
	default:
		if err := at.allowance.takeInner(format, info.Size()); err != nil {
			return UnusableErrorf(name, "", "%v", err)
		}
	}
	dir, err := s.newDirFor(name)
	if err != nil {
		return err
	}
	if err := unpack(s.ctx, f, info.Size(), format, dir, at.allowance); err != nil {
		return UnusableErrorf(name, "", "%v", err)
	}
	return s.addFolder(dir, place{nesting: at.nesting + 1, allowance: at.allowance})
}

// Names of files that can hold an export although their first bytes don't say so. Skipping one
// could leave an older export in the place of a newer one.
var (
	splitPart   = lazy.Regexp(`(?i)\.(z\d\d+|(zip|7z|tar|gz|tgz)\.\d+)$`)
	archiveName = lazy.Regexp(`(?i)\.(zip|tar|gz|tgz|bz2|xz|zst|7z|rar)$`)
	mailName    = lazy.Regexp(`(?i)\.(eml|mbox|msg)$`)
)

// maxLetter is the size of the largest mail that is searched for attachments, in bytes.
const maxLetter = 1 << 20

func mayHaveAttachments(mail io.Reader) bool {
	text, err := io.ReadAll(io.LimitReader(mail, maxLetter+1))
	if err != nil || len(text) > maxLetter {
		return true
	}
	// Outlook writes the names of a mail's parts in UTF-16.
	text = bytes.ToLower(bytes.ReplaceAll(text, []byte{0}, nil))
	return slices.ContainsFunc([]string{"filename", "application/", "__attach_"}, func(sign string) bool {
		return bytes.Contains(text, []byte(sign))
	})
}

// isOfficeDocument reports whether a file is a letter or table, which is a zip archive too.
func isOfficeDocument(name string) bool {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".docx", ".xlsx", ".pptx", ".odt", ".ods", ".odp":
		return true
	}
	return false
}

func (s *search) newDirFor(archive string) (dir string, err error) {
	if s.temp == "" {
		if s.temp, err = keys.MkdirPrivateTemp(s.tempDir, "hotline-unpacked-"); err != nil {
			return "", fmt.Errorf("temporary directory: %w", err)
		}
	}
	number := strconv.Itoa(len(s.unpacked))
	s.unpacked[number] = s.Rename(archive)
	dir = filepath.Join(s.temp, number+unpackedSuffix)
	return dir, os.Mkdir(dir, 0o700)
}

func (s *search) addExport(dir string) error {
	x, err := Open(dir)
	if err != nil {
		return err
	}
	defer x.Close()
	sum, err := x.hashContent()
	if err != nil {
		return err
	}
	s.convention = cmp.Or(s.convention, x.Convention)
	if s.found++; !s.seen[sum] {
		s.seen[sum], s.Dirs = true, append(s.Dirs, dir)
	}
	return nil
}

// hashContent tells exact copies. Two exports under one checkpoint can still differ in what they
// hide, or one can be damaged. It reads leaves, not files, and so stops at the first byte that
// belongs to none, whatever size the export claims.
func (x *Dir) hashContent() (sum [sha256.Size]byte, err error) {
	h := sha256.New()
	fmt.Fprintf(h, "%q%q%q", x.Head.Encode(), x.Checkpoint, x.Cosigned)
	err = x.Reader.Each(func(l Leaf) error {
		leaf := l.Sum()
		h.Write(append(leaf[:], byte(min(len(l.Raw), 1))))
		return nil
	})
	return [sha256.Size]byte(h.Sum(nil)), err
}
