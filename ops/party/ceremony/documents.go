package ceremony

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// Documents holds verified convention versions and directories. The zero value holds none and
// accepts any convention.
type Documents struct {
	// all convention versions from 1 on, without gaps
	Conventions []*hotline.SignedConvention
	// each party's directories, in ascending order of number
	Directories map[hotline.Party][]*hotline.SignedDirectory
	// files that OpenDocuments rejected; each error starts with the path
	Refused []error
	// LongKnown holds a convention version for each party. If that version or an earlier one
	// replaced the party's root key, the desk no longer points that out. Add clears the map.
	LongKnown map[hotline.Party]uint64

	bounds chain.Bounds
	unread *lazyDirectories // set by LoadKnown; if nil, Directories is complete
}

// LoadDocuments is like OpenDocuments, but fails if any file is refused.
func LoadDocuments(dir string, pin hotline.ID) (*Documents, error) {
	set, err := chain.Load(dir, pin)
	return documentsOf(set), err
}

// OpenDocuments reads and verifies the documents in dir, as [chain.Open] describes.
func OpenDocuments(dir string, pin hotline.ID) (*Documents, error) {
	set, err := chain.Open(dir, pin)
	return documentsOf(set), err
}

func documentsOf(s *chain.Set) *Documents {
	if s == nil {
		return nil
	}
	return &Documents{Conventions: s.Conventions, Directories: s.Directories, Refused: s.Refused, bounds: s.Bounds}
}

// Fault returns an error that names the first refused file, or nil.
func (d *Documents) Fault() error {
	if len(d.Refused) == 0 {
		return nil
	}
	return fmt.Errorf("%d document files were skipped: copy each of them again, or remove it; the first is %w",
		len(d.Refused), d.Refused[0])
}

// Pin makes Add refuse every convention except the one with this id. Call it before filling an
// empty Documents with Add.
func (d *Documents) Pin(id hotline.ID) error {
	if len(d.Conventions) > 0 && d.Conventions[0].ID != id {
		return hotline.Refuse(hotline.CodeConvention, "the convention here is %s, not %s", d.Conventions[0].ID, id)
	}
	d.bounds.Pin = id
	return nil
}

// Add verifies a document against those in d and adds it. The document must be the next convention
// version, or the next directory of a party. A refusal leaves d unchanged.
func (d *Documents) Add(raw []byte) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	if err := d.runSkippedVerification(); err != nil {
		return err
	}
	set := &chain.Set{Conventions: d.Conventions, Directories: d.Directories, Refused: d.Refused, Bounds: d.bounds}
	err = set.Add(st)
	*d = *documentsOf(set)
	return err
}

// With is like Add, but adds the document to a copy of d and returns the copy.
func (d *Documents) With(addedDocument []byte) (*Documents, error) {
	if err := d.runSkippedVerification(); err != nil {
		return nil, err
	}
	next := d.clone()
	return next, next.Add(addedDocument)
}

// clone copies the parts that Add changes.
func (d *Documents) clone() *Documents {
	c := *d
	c.Conventions = slices.Clone(d.Conventions)
	c.Directories, c.bounds = maps.Clone(d.Directories), d.bounds.Clone()
	for p, list := range c.Directories {
		c.Directories[p] = slices.Clone(list)
	}
	return &c
}

// LoadChain loads and verifies the documents at paths, in any order. Each path is a file, or a
// folder as for LoadDocuments.
func LoadChain(paths []string, pin hotline.ID) (*Documents, error) {
	var found []chain.File
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		if info.IsDir() {
			below, refused, err := chain.ReadDir(path)
			if err = cmp.Or(err, errors.Join(refused...)); err != nil {
				return nil, err
			}
			found = append(found, below...)
			continue
		}
		f, err := chain.Read(path)
		if err != nil {
			return nil, err
		}
		found = append(found, f)
	}
	d := documentsOf(chain.Verify(found, pin))
	if len(d.Refused) > 0 {
		return nil, d.Refused[0]
	}
	return d, nil
}

// Convention returns the newest version, or nil.
func (d *Documents) Convention() *hotline.SignedConvention {
	if len(d.Conventions) == 0 {
		return nil
	}
	return d.Conventions[len(d.Conventions)-1]
}

// ConventionAt returns the version in force at t. Version 1 counts from the beginning.
func (d *Documents) ConventionAt(t hotline.Time) *hotline.SignedConvention {
	in := d.Conventions[0]
	for _, c := range d.Conventions {
		if c.ValidFrom <= t {
			in = c
		}
	}
	return in
}

// Of returns the directories of p in ascending order of number.
func (d *Documents) Of(p hotline.Party) []*hotline.SignedDirectory {
	if d.unread != nil {
		return d.unread.directoriesOf(p, d.Conventions)
	}
	return d.Directories[p]
}

// Newest returns the number of the newest directory of p, 0 for none.
func (d *Documents) Newest(p hotline.Party) (directoryNumber uint64) {
	if d.unread != nil {
		if list := d.unread.files[p]; len(list) > 0 {
			return list[len(list)-1].Number
		}
		return 0
	}
	if x := d.Directory(p); x != nil {
		return x.Number
	}
	return 0
}

// Directory returns the newest directory of p, or nil.
func (d *Documents) Directory(p hotline.Party) *hotline.SignedDirectory {
	list := d.Of(p)
	if len(list) == 0 {
		return nil
	}
	return list[len(list)-1]
}

// Parties lists the parties that have a directory, sorted.
func (d *Documents) Parties() []hotline.Party {
	if d.unread != nil {
		return slices.Sorted(maps.Keys(d.unread.files))
	}
	return slices.Sorted(maps.Keys(d.Directories))
}

// Raw returns the bytes of every document, in an order that Add accepts: conventions by version,
// then directories by party and number.
func (d *Documents) Raw() [][]byte {
	var list [][]byte
	for _, c := range d.Conventions {
		list = append(list, c.Raw)
	}
	for _, directory := range d.AllDirectories() {
		list = append(list, directory.Raw)
	}
	return list
}

// AllDirectories returns every directory, by party and number.
func (d *Documents) AllDirectories() (list []*hotline.SignedDirectory) {
	for _, p := range d.Parties() {
		list = append(list, d.Of(p)...)
	}
	return list
}

// DocumentName is the file name under which a document is kept: convention-1.cbor,
// directory-XA-3.cbor.
func DocumentName(raw []byte) (string, error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return "", err
	}
	switch h := st.Header; h.Kind {
	case hotline.KindConvention:
		return fmt.Sprintf("convention-%d%s", h.ConventionVersion, chain.Ext), nil
	case hotline.KindDirectory:
		return fmt.Sprintf("directory-%s-%d%s", h.From, h.Directory, chain.Ext), nil
	default:
		return "", hotline.Refuse(hotline.CodeDocument, "this is a %s, neither a convention nor a directory", h.Kind)
	}
}

// StoreDocument writes a signed document to a directory, under its DocumentName, and returns its
// path.
func StoreDocument(dir string, raw []byte) (string, error) {
	name, err := DocumentName(raw)
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, name)
	return path, WriteDocument(path, raw)
}

// Store writes every document to a directory, which it makes if necessary.
func (d *Documents) Store(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, raw := range d.Raw() {
		if _, err := StoreDocument(dir, raw); err != nil {
			return err
		}
	}
	return nil
}

// WriteDocument writes and syncs a signed document with mode 0644. It is idempotent, but never
// replaces a file with different content: that error satisfies errors.Is(err, fs.ErrExist).
func WriteDocument(path string, raw []byte) error {
	isStored := func() bool {
		old, err := chain.ReadFile(path, hotline.MaxDocument)
		return err == nil && bytes.Equal(old, raw)
	}
	if isStored() {
		return nil
	}
	err := keys.Create(path, raw, 0o644)
	if errors.Is(err, fs.ErrExist) && isStored() { // by another session, concurrently
		return nil
	}
	return err
}
