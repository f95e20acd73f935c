// Package chain reads a folder of signed documents, and verifies each against those before it
// (CORE §5). Start with [Open], which returns a [Set]. [LastReplacement] says who named a party's
// root key.
//
// The package stands apart from package ceremony so that the auditor need not link the ceremony of
// keys.
package chain

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// MaxFiles limits the documents in a folder. It is far more than any network maintained by hand
// needs.
const MaxFiles = 16384

// Ext is the extension of a document's file.
const Ext = ".cbor"

// Set holds verified documents. The zero value holds none and accepts any convention.
type Set struct {
	Conventions []*hotline.SignedConvention                  // from version 1 on, without gaps
	Directories map[hotline.Party][]*hotline.SignedDirectory // in ascending order of number
	Refused     []error                                      // each starts with the file's path
	Bounds
}

// Bounds holds what the next document of a Set must agree with.
type Bounds struct {
	Pin   hotline.ID // the convention's id; zero accepts any
	keyof map[keys.ID]hotline.KeyUse
	// convention version under which the newest directory of a party was signed
	last map[hotline.Party]uint64
}

// Clone returns a copy that shares nothing with b.
func (b Bounds) Clone() Bounds { return Bounds{b.Pin, maps.Clone(b.keyof), maps.Clone(b.last)} }

// Convention returns the newest version, or nil.
func (s *Set) Convention() *hotline.SignedConvention {
	if len(s.Conventions) == 0 {
		return nil
	}
	return s.Conventions[len(s.Conventions)-1]
}

// AllDirectories returns every directory, by party and number.
func (s *Set) AllDirectories() (list []*hotline.SignedDirectory) {
	for _, p := range slices.Sorted(maps.Keys(s.Directories)) {
		list = append(list, s.Directories[p]...)
	}
	return list
}

// Load is like Open, but fails if any file is refused.
func Load(dir string, pin hotline.ID) (*Set, error) {
	s, err := Open(dir, pin)
	if err == nil && len(s.Refused) > 0 {
		return nil, s.Refused[0]
	}
	return s, err
}

// Open reads the *.cbor files in dir, skipping hidden files and subdirectories, and
// verifies them as a chain: conventions by version, then directories by party and number.
// Duplicates count once. A non-zero pin is the id that the convention must have.
//
// A damaged or forged file is listed in Refused and does not block the others. It is an error if
// there is no convention, or if there are two and no pin selects one.
func Open(dir string, pin hotline.ID) (*Set, error) {
	found, unread, err := ReadDir(dir)
	if err != nil {
		return nil, err
	}
	s := Verify(found, pin)
	s.Refused = append(unread, s.Refused...)
	for _, err := range s.Refused {
		if len(s.Conventions) == 0 || pin.IsZero() && hotline.CodeOf(err) == hotline.CodeConvention {
			return nil, err
		}
	}
	if len(s.Conventions) == 0 {
		return nil, hotline.Refuse(hotline.CodeNeed, "there is no convention in %s", dir)
	}
	return s, nil
}

// File is one file, parsed but not verified.
type File struct {
	Path      string
	Statement *hotline.Statement
}

// ReadDir returns the documents in dir, and an error for each file without one.
func ReadDir(dir string) (found []File, refused []error, err error) {
	paths, err := Paths(dir)
	for _, path := range paths {
		if f, err := Read(path); err != nil {
			refused = append(refused, err)
		} else {
			found = append(found, f)
		}
	}
	return found, refused, err
}

// Paths returns the paths of the documents in dir.
func Paths(dir string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("documents: %w", err)
	}
	for _, e := range entries {
		if IsDocument(e.Name()) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	if len(paths) > MaxFiles {
		return nil, hotline.Refuse(hotline.CodeTooLarge, "%s holds more than %d documents", dir, MaxFiles)
	}
	return paths, nil
}

// IsDocument reports whether name is a document's file name. Hidden files are not: some systems
// write one next to every file on a USB stick.
func IsDocument(name string) bool {
	return strings.EqualFold(filepath.Ext(name), Ext) && !strings.HasPrefix(name, ".")
}

// AcceptedPath returns where, in a node's folder of documents, hotlined import saves a directory
// that the node's group has accepted. The name tells it from one that somebody has put there for
// the group to accept.
func AcceptedPath(dir string, p hotline.Party, number uint64) string {
	return filepath.Join(dir, fmt.Sprintf("directory-%s-%d.accepted%s", p, number, Ext))
}

// Read reads one file; its error names the path.
func Read(path string) (File, error) {
	raw, err := ReadFile(path, hotline.MaxDocument)
	if err != nil {
		return File{}, err
	}
	if len(raw) == 0 {
		return File{}, fmt.Errorf("%s: %w", path, hotline.Refuse(hotline.CodeMalformed, "the file is empty"))
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		return File{}, fmt.Errorf("%s: %w", path, err)
	}
	return File{path, st}, nil
}

// ReadFile reads a regular file of at most max bytes. Every error names the path.
func ReadFile(path string, max int) ([]byte, error) {
	// Check the file's type before opening it, because opening a pipe would block.
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", path)
	}
	tooLarge := func() error {
		return fmt.Errorf("%s: %w", path, hotline.Refuse(hotline.CodeTooLarge, "larger than %d bytes", max))
	}
	if info.Size() > int64(max) {
		return nil, tooLarge()
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	data := bytes.NewBuffer(make([]byte, 0, info.Size()+bytes.MinRead))
	_, err = data.ReadFrom(io.LimitReader(f, int64(max)+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if data.Len() > max { // The file has grown.
		return nil, tooLarge()
	}
	return data.Bytes(), nil
}

// Add verifies and adds the next version of the convention, or the next directory of a party. A
// refusal leaves the set unchanged.
func (s *Set) Add(st *hotline.Statement) error {
	if st.Header.Kind == hotline.KindConvention {
		return s.addConvention(st)
	}
	next, err := s.parseDirectory(st)
	if err != nil {
		return err
	}
	return s.addDirectory(next, st.Header.ConventionVersion)
}

func (s *Set) addConvention(st *hotline.Statement) error {
	if len(s.Conventions) > 0 && st.Header.ConventionVersion == 1 && sha256.Sum256(st.Payload) != s.Conventions[0].ID {
		return hotline.Refuse(hotline.CodeConvention,
			"this is version 1 of another convention than %s, which is here too", s.Conventions[0].ID)
	}
	c, err := hotline.ParseConvention(st.Raw, s.Convention())
	if err != nil {
		return err
	}
	if !s.Pin.IsZero() && c.ID != s.Pin {
		return hotline.Refuse(hotline.CodeConvention, "the convention is %s, but %s is pinned", c.ID, s.Pin)
	}
	if err := s.RegisterRoots(&c.Convention); err != nil {
		return err
	}
	s.Conventions = append(s.Conventions, c)
	return nil
}

// parseDirectory verifies a directory under the convention version in its header: a directory stays
// good when an amendment changes the root key that signed it.
func (s *Set) parseDirectory(st *hotline.Statement) (*hotline.SignedDirectory, error) {
	if st.Header.Kind != hotline.KindDirectory {
		return nil, hotline.Refuse(hotline.CodeDocument, "this is a %s, neither a convention nor a directory",
			st.Header.Kind)
	}
	version := st.Header.ConventionVersion
	if version == 0 || version > uint64(len(s.Conventions)) {
		return nil, hotline.Refuse(hotline.CodeNeed,
			"it was signed under version %d of the convention, which is not here", version)
	}
	return hotline.ParseDirectory(st.Raw, s.Conventions[version-1])
}

// addDirectory adds a directory signed under the given convention version. The party's later
// directories must name that version or a newer one, so that a replaced root key cannot come back
// once its successor has signed.
func (s *Set) addDirectory(next *hotline.SignedDirectory, version uint64) error {
	p := next.Party
	if list := s.Directories[p]; len(list) > 0 {
		before := list[len(list)-1]
		switch {
		case next.Number <= before.Number:
			return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s, but there is a %d already",
				next.Number, p, before.Number)
		case next.Generation < before.Generation:
			return hotline.Refuse(hotline.CodeOldNumber, "the generation of the log of %s goes back from %d to %d",
				p, before.Generation, next.Generation)
		case version < s.last[p]:
			return hotline.Refuse(hotline.CodeOldNumber,
				"directory %d of %s is signed under version %d of the convention, the one before it under %d",
				next.Number, p, version, s.last[p])
		}
	}
	uses := map[keys.ID]hotline.KeyUse{}
	for id, places := range next.Uses() {
		uses[id] = places[0]
	}
	if err := s.registerKeyUses(uses); err != nil {
		return err
	}
	if s.Directories == nil {
		s.Directories, s.last = map[hotline.Party][]*hotline.SignedDirectory{}, map[hotline.Party]uint64{}
	}
	s.Directories[p], s.last[p] = append(s.Directories[p], next), version
	return nil
}

// Compare orders documents for verification: conventions by version, then each party's
// directories by number.
func Compare(a, b *hotline.Statement) int {
	place := func(h *hotline.Header) (kind int, party hotline.Party, number uint64) {
		if h.Kind == hotline.KindConvention {
			return 0, "", h.ConventionVersion
		}
		return 1, h.From, h.Directory
	}
	kindA, partyA, numberA := place(&a.Header)
	kindB, partyB, numberB := place(&b.Header)
	return cmp.Or(cmp.Compare(kindA, kindB), cmp.Compare(partyA, partyB), cmp.Compare(numberA, numberB),
		bytes.Compare(a.Raw, b.Raw))
}

// Verify adds the files in chain order and lists those that fail in Refused.
// Directories are verified in parallel: a large convention has thousands of signatures, and every
// officer command waits for them.
func Verify(found []File, pin hotline.ID) *Set {
	slices.SortFunc(found, func(a, b File) int {
		return cmp.Or(Compare(a.Statement, b.Statement), cmp.Compare(a.Path, b.Path))
	})
	found = slices.CompactFunc(found, func(a, b File) bool { return bytes.Equal(a.Statement.Raw, b.Statement.Raw) })
	s := &Set{Bounds: Bounds{Pin: pin}}
	refuse := func(f File, err error) {
		if err != nil {
			s.Refused = append(s.Refused, fmt.Errorf("%s: %w", f.Path, err))
		}
	}
	for len(found) > 0 && found[0].Statement.Header.Kind == hotline.KindConvention {
		refuse(found[0], s.Add(found[0].Statement))
		found = found[1:]
	}
	directories, errs := make([]*hotline.SignedDirectory, len(found)), make([]error, len(found))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, f := range found {
		g.Go(func() error {
			directories[i], errs[i] = s.parseDirectory(f.Statement)
			return nil
		})
	}
	// Wait's error is not needed, because errs holds all errors in the order of the files.
	_ = g.Wait()
	for i, f := range found {
		if errs[i] == nil {
			errs[i] = s.addDirectory(directories[i], f.Statement.Header.ConventionVersion)
		}
		refuse(f, errs[i])
	}
	return s
}

// RegisterRoots notes the root keys of c, and refuses one that has had another owner or use.
func (b *Bounds) RegisterRoots(c *hotline.Convention) error {
	uses := map[keys.ID]hotline.KeyUse{}
	for _, m := range c.Parties {
		uses[m.Root.ID()] = hotline.KeyUse{Party: m.Party, Place: "root key"}
	}
	return b.registerKeyUses(uses)
}

// registerKeyUses enforces CORE §5.3 rule 3 across all documents: a key has one owner and one
// use, for ever.
func (b *Bounds) registerKeyUses(uses map[keys.ID]hotline.KeyUse) error {
	var clashes []string
	for id, use := range uses {
		if other, ok := b.keyof[id]; ok && other != use {
			clashes = append(clashes,
				fmt.Sprintf("the %s of %s is also the %s of %s", use.Place, use.Party, other.Place, other.Party))
		}
	}
	if len(clashes) > 0 {
		slices.Sort(clashes)
		return hotline.Refuse(hotline.CodeDocument, "one key is listed twice: %s", clashes[0])
	}
	if b.keyof == nil {
		b.keyof = map[keys.ID]hotline.KeyUse{}
	}
	maps.Copy(b.keyof, uses)
	return nil
}
