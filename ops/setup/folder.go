package setup

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// folder is a party's folder, as one run has read it. Every part of the run shares it.
type folder struct {
	dialogue
	party         hotline.Party
	directoryFile *ceremony.Page
	docs          *ceremony.Documents
	notes         notes
	instrument    string          // short name of the convention, or ""
	away          map[string]bool // nodes and officers whose folders were moved off this machine
	locked        bool            // this run holds the folder's lock
	warnedOfStick bool
}

func newFolder(c *Ceremony) *folder { return &folder{dialogue: dialogue{options: (*options)(c)}} }

// openPartyFolder reads the folder of a party that setup has completed.
func (f *folder) openPartyFolder() error {
	f.Dir = cmp.Or(f.Dir, ".")
	there, err := exists(f.pathInFolder(PageFile))
	if err != nil {
		return err
	}
	if !there {
		return fault.Refuse(hotline.CodeNeed, "name the folder that hotline setup made with --dir",
			"%s is not the folder of a party: it has no %s", f.Dir, PageFile)
	}
	if f.directoryFile, err = ceremony.LoadPage(f.pathInFolder(PageFile)); err != nil {
		return err
	}
	f.party = hotline.Party(f.directoryFile.Party)
	if err := f.restorePublicFiles(); err != nil {
		return err
	}
	if f.ourDirectory() == nil {
		return fault.Refuse(hotline.CodeNeed, "finish hotline setup "+strict.Shell(f.Dir)+" first",
			"%s has no signed directory yet", f.party)
	}
	f.useCopiedGroupKeys()
	return f.loadInstrument()
}

func (f *folder) pathInFolder(names ...string) string {
	return filepath.Join(append([]string{f.Dir}, names...)...)
}

func (f *folder) currentTime() hotline.Time { return hotline.TimeOf(f.Now()) }

// ourDirectory returns the party's newest signed directory, or nil.
func (f *folder) ourDirectory() *hotline.SignedDirectory { return f.docs.Directory(f.party) }

func exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// isSameFile reports whether two paths lead to one file or folder.
func isSameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, err := os.Stat(b)
	return errFirst == nil && err == nil && os.SameFile(first, second)
}

func (f *folder) loadDocuments() (err error) {
	f.docs, err = ceremony.LoadChain([]string{f.pathInFolder(PublicDir)}, hotline.ID{})
	return err
}

// storeDocument writes a signed document to the public folder and adds it to f.docs.
func (f *folder) storeDocument(raw []byte) error {
	if slices.ContainsFunc(f.docs.Raw(), func(held []byte) bool { return bytes.Equal(held, raw) }) {
		return nil
	}
	if err := f.docs.Add(raw); err != nil {
		return err
	}
	_, err := ceremony.StoreDocument(f.pathInFolder(PublicDir), raw)
	return err
}

// documentName returns the file name of a verified document, which always has one.
func documentName(raw []byte) string {
	name, _ := ceremony.DocumentName(raw)
	return name
}

// writePublicKeyFile puts a public key into the public folder.
func (f *folder) writePublicKeyFile(name string, k *ceremony.PublicKey) error {
	return savePublicKey(k, f.pathInFolder(PublicDir, name), 0o755,
		func(path string, text []byte) error { return writeNewOrIdentical(path, text, 0o644) })
}

// backUpAndWritePartyFile writes f.directoryFile to party.toml. The previous file, with any
// hand-written comments, is kept as party.toml.old.
func (f *folder) backUpAndWritePartyFile() error {
	old, err := os.ReadFile(f.pathInFolder(PageFile))
	if err != nil {
		return err
	}
	if err := ceremony.ReplaceDraft(f.pathInFolder(PageFile+".old"), old); err != nil {
		return err
	}
	return f.writePartyFile()
}

func (f *folder) writePartyFile() error {
	p := f.directoryFile
	text := partyText{Party: p.Party, Number: p.Number, Generation: p.Generation, Closed: p.Closed,
		Issued: nilIfZero(p.Issued), Group: f.relativePath(p.Group), Post: p.Post,
		Confirmed: nilIfZero(p.Confirmed), Prefixes: p.Prefixes}
	if p.UTCOffset != 0 {
		text.UTCOffset = (time.Duration(p.UTCOffset) * time.Millisecond).String()
	}
	for _, file := range p.Nodes {
		text.Nodes = append(text.Nodes, f.keyPathForTOML(file, nodePublicKeyPath))
	}
	for _, o := range p.Officers {
		text.Officers = append(text.Officers,
			officerText{Key: f.keyPathForTOML(o.Key, officerPublicKeyPath), Roles: o.Roles,
				Seat: o.Seat, From: nilIfZero(o.From), Until: nilIfZero(o.Until), Revoked: nilIfZero(o.Revoked),
				Person: o.Person})
	}
	return writeTOML(f.pathInFolder(PageFile), pageHead, text, ceremony.ReplaceDraft)
}

// keyPathForTOML returns the path of a public key file as party.toml should name it. For a copy
// that restorePublicFiles made, that is the original path.
func (f *folder) keyPathForTOML(publicKeyPath string, originalPathOf func(name string) string) string {
	name := roleNameFromPath(publicKeyPath)
	if f.away[name] && filepath.Dir(publicKeyPath) == f.pathInFolder(listedDir) {
		return filepath.ToSlash(originalPathOf(name))
	}
	return f.relativePath(publicKeyPath)
}

// relativePath returns a path from the party's folder, so that the folder can move. An absolute
// path that leads out of the folder stays as it is.
func (f *folder) relativePath(path string) string {
	rel, err := filepath.Rel(f.Dir, path)
	if err != nil || filepath.IsAbs(path) && !filepath.IsLocal(rel) {
		return path
	}
	return filepath.ToSlash(rel)
}

func nilIfZero(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}
