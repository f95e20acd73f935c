package parcel

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

// Limits of one Search.
const (
	maxRead    = 256 << 20 // bytes of all files
	maxDrafts  = 32 << 20  // bytes of all drafts, which are slow to parse
	maxSkipped = 16
	// maxNesting allows an archive of archives: mail programs save several attachments that way.
	maxNesting = 2
)

// Search finds the parcels in whatever a mail or a stick has delivered.
type Search struct {
	// Skip reports whether to leave out a folder or file that lies below the searched one.
	Skip func(fs.FileInfo) bool
	// Unattended is set if no person sees what is found before it is used. The search then sets
	// aside the parcels that lie deep in a folder.
	Unattended bool

	Found       []*Parcel
	Deep        []*Parcel // see isDeep
	Skipped     []error   // unreadable files that no parcel depends on
	MoreSkipped int       // how many of those are not listed

	entries, bytes, draftBytes int
}

func (s *Search) isExhausted() bool { return s.bytes > maxRead || s.draftBytes > maxDrafts }

func (s *Search) skip(err error) {
	if len(s.Skipped) == maxSkipped {
		s.MoreSkipped++
		return
	}
	s.Skipped = append(s.Skipped, err)
}

// place is a folder on the disk, or an archive.
type place struct {
	fs.FS
	name    string
	nesting int // the number of archives around its files
	// subfolder is set if it is an archive in a subfolder, or lies in one. It is the path of that
	// subfolder.
	subfolder string
}

// isDeep reports whether dir is nested so deeply that it may hold files which were set aside on
// purpose. The searched folder is not deep, nor are its archives, its direct subfolders, and their
// public folders.
func (p place) isDeep(dir string) bool {
	_, below, ok := strings.Cut(dir, "/")
	return p.subfolder != "" || p.nesting == 0 && ok && below != PublicDir
}

// subfolderOf returns the Subfolder of a parcel in dir.
func (p place) subfolderOf(dir string) string {
	if p.nesting > 0 || dir == "." {
		return p.subfolder
	}
	return strings.TrimSuffix(dir, "/"+PublicDir)
}

func (p place) pathOf(name string) string { return prose.OneLine(filepath.Join(p.name, name)) }

// Folder reads dir as one parcel, without searching below it. The parcel may be empty.
func (s *Search) Folder(dir string) (*Parcel, error) {
	in := place{FS: os.DirFS(dir), name: dir}
	names, err := s.list(in, ".")
	if err != nil {
		return nil, err
	}
	p, err := s.readParcel(in, ".", names)
	s.keep(p)
	return p, err
}

// All searches a folder, a ZIP archive, or a single file of a parcel.
func (s *Search) All(name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	if info.IsDir() {
		return s.walk(place{FS: os.DirFS(name), name: name}, ".")
	}
	dir, file := filepath.Dir(name), filepath.Base(name)
	in := place{FS: os.DirFS(dir), name: dir}
	data, err := s.readFile(in, file, ceremony.MaxUnpacked)
	if err != nil {
		return fmt.Errorf("%s: %w", in.pathOf(file), err)
	}
	if isZIP(file) || bytes.HasPrefix(data, []byte("PK\x03\x04")) { // mail filters rename archives
		return s.walkArchive(in, file)
	}
	p := &Parcel{Path: in.pathOf(file)}
	err = s.addFile(p, in, file)
	s.keep(p)
	return err
}

func isZIP(name string) bool { return strings.EqualFold(path.Ext(name), ".zip") }

func (s *Search) keep(p *Parcel) {
	if !p.isEmpty() {
		s.Found = append(s.Found, p)
	}
}

func (s *Search) walk(in place, dir string) error {
	names, err := s.list(in, dir)
	if errors.Is(err, fs.ErrPermission) && dir != "." { // such as lost+found
		s.skip(err)
		return nil
	} else if err != nil {
		return err
	}
	p, err := s.readParcel(in, dir, names)
	if err != nil && (!p.isEmpty() || s.isExhausted()) {
		return err
	} else if err != nil { // such as a folder with a key of SSH
		s.skip(err)
	}
	if s.Unattended && in.isDeep(dir) && !p.isEmpty() {
		s.Deep = append(s.Deep, p)
	} else {
		s.keep(p)
	}
	for _, name := range names {
		info, err := fs.Lstat(in.FS, name)
		switch {
		case err != nil, s.Skip != nil && s.Skip(info), info.Name() == PendingDir && !p.isEmpty():
			continue
		case info.IsDir():
			err = s.walk(in, name)
		case isZIP(name):
			err = s.walkArchive(in, name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Search) walkArchive(in place, name string) error {
	shown := in.pathOf(name)
	if in.nesting == maxNesting {
		return hotline.Refuse(hotline.CodeTooLarge, "%s is packed more than twice: unpack it first", shown)
	}
	data, err := s.readFile(in, name, ceremony.MaxUnpacked)
	if err != nil {
		return fmt.Errorf("%s: %w: name only the files of the other parties", shown, err)
	}
	archive, err := ceremony.OpenWholeZIP(shown, bytes.NewReader(data), int64(len(data)))
	if err == nil {
		err = checkPaths(shown, archive)
	}
	if err != nil {
		return fmt.Errorf("%w; if a party has sent this file, ask for it again", err)
	}
	subfolder := in.subfolder
	if in.nesting == 0 && path.Dir(name) != "." {
		subfolder = path.Dir(name)
	}
	return s.walk(place{archive, shown, in.nesting + 1, subfolder}, ".")
}

// checkPaths refuses a path that no honest sender writes. Nothing is unpacked to the disk here, but
// somebody might do that later.
func checkPaths(name string, archive *zip.Reader) error {
	for _, f := range archive.File {
		if !fs.ValidPath(path.Clean(f.Name)) || strings.Index(f.Name, ":") == 1 {
			return hotline.Refuse(hotline.CodeMalformed, "%s holds a path outside its folder: %.80q", name, f.Name)
		}
	}
	return nil
}

// list returns the paths of what a folder holds, without hidden files.
func (s *Search) list(in place, dir string) (names []string, err error) {
	entries, err := fs.ReadDir(in.FS, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", in.pathOf(dir), errors.Unwrap(err))
	}
	s.entries += len(entries)
	if s.entries > ceremony.MaxCarriedFiles {
		return nil, ceremony.TooManyFiles(in.pathOf("."))
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			names = append(names, path.Join(dir, e.Name()))
		}
	}
	return names, nil
}

// readParcel returns all that it can read of a folder's files, and the first fault.
func (s *Search) readParcel(in place, dir string, names []string) (p *Parcel, fault error) {
	p = &Parcel{Path: in.pathOf(dir), Subfolder: in.subfolderOf(dir)}
	for _, name := range names {
		fault = cmp.Or(fault, s.addFile(p, in, name))
	}
	early := new(Parcel)
	names, _ = s.list(in, path.Join(dir, PendingDir)) // most parcels have no such folder
	for _, name := range names {
		fault = cmp.Or(fault, s.addFile(early, in, name))
	}
	p.Pending = early.Documents
	return p, fault
}

// addFile adds a file to p if its name is that of a parcel's file.
func (s *Search) addFile(p *Parcel, in place, name string) error {
	var add func(data []byte) error
	limit, needed := ceremony.MaxDraft, true
	switch base := strings.ToLower(path.Base(name)); {
	case base == ProgramFile:
		add, limit, needed = p.setSender, MaxProgramFile, false
	case path.Ext(base) == ceremony.PublicExt:
		add, limit = p.addRoot, ceremony.MaxPublicFile
	case base == senderKeyFile && in.nesting > 0:
		// This spare copy of the key counts only in an archive. In a folder, somebody may have
		// removed the original on purpose.
		add, limit, needed = p.addRoot, ceremony.MaxPublicFile, false
	case path.Ext(base) == ".toml": // a draft may have any name
		add, needed = p.addDraft, base == DraftFile
	case chain.IsDocument(base):
		add = func(data []byte) error { return p.addDocument(in.pathOf(name), data) }
		limit = hotline.MaxDocument
	default:
		return nil
	}
	data, err := s.readFile(in, name, limit)
	if err == nil {
		err = add(data)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) { // the folder's owner may be at work in it
		return nil
	}
	err = fmt.Errorf("%s: %w", in.pathOf(name), err)
	if needed || s.isExhausted() {
		return err
	}
	s.skip(err)
	return nil
}

func (s *Search) readFile(in place, name string, limit int) ([]byte, error) {
	if s.isExhausted() {
		return nil, hotline.Refuse(hotline.CodeTooLarge, "setup reads at most %d MiB at a time, and %d MiB of drafts",
			maxRead>>20, maxDrafts>>20)
	}
	data, err := ceremony.ReadFileIn(in.FS, name, limit)
	s.bytes += len(data)
	if strings.EqualFold(path.Ext(name), ".toml") {
		s.draftBytes += len(data)
	}
	return data, err
}

func (p *Parcel) setSender(data []byte) (err error) {
	p.Sender, err = ParseProgram(data)
	return err
}

func (p *Parcel) addRoot(data []byte) error {
	k, err := ceremony.ParsePublicKey(data)
	isCopy := func(held *ceremony.PublicKey) bool { return held.Name == k.Name && held.Signing == k.Signing }
	if err == nil && k.Purpose == keys.PurposeRoot && !slices.ContainsFunc(p.Roots, isCopy) {
		p.Roots = append(p.Roots, k)
	}
	return err
}

func (p *Parcel) addDraft(data []byte) error {
	d, err := ceremony.ParseConventionDraft(data)
	if err == nil {
		p.Drafts = append(p.Drafts, d)
	}
	return err
}

func (p *Parcel) addDocument(name string, data []byte) error {
	st, err := hotline.Parse(data)
	if err == nil {
		p.Documents = append(p.Documents, chain.File{Path: name, Statement: st})
	}
	return err
}
