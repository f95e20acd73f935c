package ceremony

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// knownSet is the content of a file of known documents: a set that OpenDocuments has accepted as a
// whole.
type knownSet struct {
	Build hotline.Build            `json:"build"` // another version may have stricter rules
	Pin   string                   `json:"convention"`
	Files map[string]knownDocument `json:"files"` // by SHA-256 of their bytes
}

// knownDocument names a document. A convention version has no party and no number.
type knownDocument struct {
	Party   hotline.Party `json:"party,omitempty"`
	Number  uint64        `json:"number,omitempty"`
	Version uint64        `json:"version"` // of the convention
}

func digestOf(raw []byte) string { return hotline.ID(sha256.Sum256(raw)).String() }

// maxKnown bounds a file of known documents in bytes.
const maxKnown = 256 * MaxDocumentFiles

// LoadKnown is OpenDocuments for a program that starts often. It notes the verified documents in
// the file at known. While the same documents are in dir, later calls verify no signature of a
// convention and parse a directory only when it is asked for; the field Directories is then nil.
//
// An attacker that can write the file can add documents. So the file belongs beside the settings
// with the pin, where the same is true.
func LoadKnown(dir string, pin hotline.ID, known string) (*Documents, error) {
	if d := recall(dir, pin, known); d != nil {
		return d, nil
	}
	d, err := OpenDocuments(dir, pin)
	if err != nil {
		return nil, err
	}
	set := knownSet{hotline.ThisBuild(), pin.String(), map[string]knownDocument{}}
	for _, c := range d.Conventions {
		set.Files[digestOf(c.Raw)] = knownDocument{Version: c.Version}
	}
	for _, x := range d.AllDirectories() {
		st, err := hotline.Parse(x.Raw)
		if err != nil {
			return nil, err
		}
		set.Files[digestOf(x.Raw)] = knownDocument{x.Party, x.Number, st.Header.ConventionVersion}
	}
	if text, err := json.Marshal(set); err == nil {
		// fails on a medium that takes no files: the next start verifies again
		_ = keys.Replace(known, text, 0o600)
	}
	return d, nil
}

// recall returns the documents in dir if they are exactly a known set, and nil otherwise.
func recall(dir string, pin hotline.ID, known string) *Documents {
	text, err := ReadFile(known, maxKnown)
	if err != nil {
		return nil
	}
	var set knownSet
	if json.Unmarshal(text, &set) != nil || set.Build != hotline.ThisBuild() || set.Pin != pin.String() {
		return nil
	}
	paths, err := documentPaths(dir)
	if err != nil {
		return nil
	}
	d := &Documents{pin: pin,
		unread: &unread{files: map[hotline.Party][]unreadDirectory{},
			read: map[hotline.Party][]*hotline.SignedDirectory{}}}
	conventions, left := map[uint64][]byte{}, maps.Clone(set.Files)
	for _, path := range paths {
		raw, err := ReadFile(path, hotline.MaxDocument)
		if err != nil {
			return nil
		}
		id := digestOf(raw)
		x, ok := set.Files[id]
		if !ok {
			return nil
		}
		if _, first := left[id]; !first {
			continue // the same document in two files
		}
		delete(left, id)
		if x.Party == "" {
			conventions[x.Version] = raw
		} else {
			d.unread.files[x.Party] = append(d.unread.files[x.Party], unreadDirectory{x, raw})
		}
	}
	for version := range uint64(len(conventions)) {
		c, err := hotline.RereadConvention(conventions[version+1], d.Convention())
		if err != nil {
			return nil
		}
		d.Conventions = append(d.Conventions, c)
	}
	for _, list := range d.unread.files {
		if slices.ContainsFunc(list, func(x unreadDirectory) bool { return conventions[x.Version] == nil }) {
			return nil
		}
		slices.SortFunc(list, func(a, b unreadDirectory) int { return cmp.Compare(a.Number, b.Number) })
	}
	if len(left) > 0 || len(d.Conventions) == 0 {
		return nil
	}
	return d
}

// unread holds the directories of a known set. Their signatures were verified before.
type unread struct {
	files map[hotline.Party][]unreadDirectory // by number, rising

	mu   sync.Mutex // guards read
	read map[hotline.Party][]*hotline.SignedDirectory
}

type unreadDirectory struct {
	knownDocument
	raw []byte
}

// of returns the directories of a party. A directory that cannot be parsed is damaged in memory,
// and is left out.
func (u *unread) of(p hotline.Party, conventions []*hotline.SignedConvention) []*hotline.SignedDirectory {
	u.mu.Lock()
	defer u.mu.Unlock()
	if list, done := u.read[p]; done {
		return list
	}
	var list []*hotline.SignedDirectory
	for _, x := range u.files[p] {
		if d, err := hotline.RereadDirectory(x.raw, conventions[x.Version-1]); err == nil {
			list = append(list, d)
		}
	}
	u.read[p] = list
	return list
}

// verifyUnread replaces a known set by one that is verified in full, since a new document is judged
// against all others.
func (d *Documents) verifyUnread() error {
	if d.unread == nil {
		return nil
	}
	var found []documentFile
	add := func(raw []byte) error {
		st, err := hotline.Parse(raw)
		found = append(found, documentFile{fmt.Sprintf("document %d", len(found)+1), st})
		return err
	}
	for _, c := range d.Conventions {
		if err := add(c.Raw); err != nil {
			return err
		}
	}
	for _, list := range d.unread.files {
		for _, x := range list {
			if err := add(x.raw); err != nil {
				return err
			}
		}
	}
	all := verifyAll(found, d.pin)
	if len(all.Refused) > 0 {
		return all.Refused[0]
	}
	*d = *all
	return nil
}
