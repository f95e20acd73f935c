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
	"example.org/hotline/hotline/chain"
)

// knownSet is the verification cache on disk: a set of documents that OpenDocuments has accepted.
type knownSet struct {
	// the build that verified the files; another may have stricter rules
	Build hotline.Build `json:"build"`
	Pin   string        `json:"convention"`
	// verified documents, by the SHA-256 of their bytes
	Files map[string]knownDocument `json:"files"`
}

// knownDocument identifies a verified document in the cache. Party and Number are set only for a
// directory.
type knownDocument struct {
	Party   hotline.Party `json:"party,omitempty"`
	Number  uint64        `json:"number,omitempty"`
	Version uint64        `json:"version"` // version of the convention
}

func sha256Hex(raw []byte) string { return hotline.ID(sha256.Sum256(raw)).String() }

// maxKnown limits a file of known documents in bytes.
const maxKnown = 256 * chain.MaxFiles

// LoadKnown is like OpenDocuments, but caches the verification result in the file known, for
// programs that start often. While dir holds the same documents, later calls skip the convention's
// signatures and parse directories lazily; the field Directories is then nil. The directories of
// 193 parties hold thousands of signatures.
//
// An attacker who can write the cache can add documents. Store it next to the settings that hold
// the pin, which need the same protection.
func LoadKnown(dir string, pin hotline.ID, known string) (*Documents, error) {
	if d := loadCachedDocuments(dir, pin, known); d != nil {
		return d, nil
	}
	d, err := OpenDocuments(dir, pin)
	if err != nil {
		return nil, err
	}
	set := knownSet{hotline.ThisBuild(), pin.String(), map[string]knownDocument{}}
	for _, c := range d.Conventions {
		set.Files[sha256Hex(c.Raw)] = knownDocument{Version: c.Version}
	}
	for _, x := range d.AllDirectories() {
		st, err := hotline.Parse(x.Raw)
		if err != nil {
			return nil, err
		}
		set.Files[sha256Hex(x.Raw)] = knownDocument{x.Party, x.Number, st.Header.ConventionVersion}
	}
	if text, err := json.Marshal(set); err == nil {
		// Writing the cache fails on a read-only medium. The next start then verifies the documents
		// again.
		_ = keys.Replace(known, text, 0o600)
	}
	return d, nil
}

// loadCachedDocuments returns the documents in dir if they match the cache exactly, and nil
// otherwise.
func loadCachedDocuments(dir string, pin hotline.ID, known string) *Documents {
	text, err := chain.ReadFile(known, maxKnown)
	if err != nil {
		return nil
	}
	var set knownSet
	if json.Unmarshal(text, &set) != nil || set.Build != hotline.ThisBuild() || set.Pin != pin.String() {
		return nil
	}
	paths, err := chain.Paths(dir)
	if err != nil {
		return nil
	}
	d := &Documents{bounds: chain.Bounds{Pin: pin},
		unread: &lazyDirectories{files: map[hotline.Party][]lazyDirectory{},
			read: map[hotline.Party][]*hotline.SignedDirectory{}}}
	conventions, left := map[uint64][]byte{}, maps.Clone(set.Files)
	for _, path := range paths {
		raw, err := chain.ReadFile(path, hotline.MaxDocument)
		if err != nil {
			return nil
		}
		id := sha256Hex(raw)
		x, ok := set.Files[id]
		if !ok {
			return nil
		}
		if _, first := left[id]; !first {
			continue // Skip a second file that holds the same document.
		}
		delete(left, id)
		if x.Party == "" {
			conventions[x.Version] = raw
		} else {
			d.unread.files[x.Party] = append(d.unread.files[x.Party], lazyDirectory{x, raw})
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
		if slices.ContainsFunc(list, func(x lazyDirectory) bool { return conventions[x.Version] == nil }) {
			return nil
		}
		slices.SortFunc(list, func(a, b lazyDirectory) int { return cmp.Compare(a.Number, b.Number) })
	}
	if len(left) > 0 || len(d.Conventions) == 0 {
		return nil
	}
	return d
}

// lazyDirectories holds already verified directories that are parsed on first use.
type lazyDirectories struct {
	// each party's directory files, in ascending order of number
	files map[hotline.Party][]lazyDirectory

	mu   sync.Mutex // guards the map of parsed directories
	read map[hotline.Party][]*hotline.SignedDirectory
}

type lazyDirectory struct {
	knownDocument
	raw []byte
}

// directoriesOf returns the directories of a party. A directory that cannot be parsed is damaged in
// memory, and is left out.
func (u *lazyDirectories) directoriesOf(p hotline.Party,
	conventions []*hotline.SignedConvention) []*hotline.SignedDirectory {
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

// runSkippedVerification fully verifies documents that were loaded from the cache, because a new
// document must be checked against all others.
func (d *Documents) runSkippedVerification() error {
	if d.unread == nil {
		return nil
	}
	var raws [][]byte
	for _, c := range d.Conventions {
		raws = append(raws, c.Raw)
	}
	for _, list := range d.unread.files {
		for _, x := range list {
			raws = append(raws, x.raw)
		}
	}
	var found []chain.File
	for i, raw := range raws {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		found = append(found, chain.File{Path: fmt.Sprintf("document %d", i+1), Statement: st})
	}
	all := documentsOf(chain.Verify(found, d.bounds.Pin))
	if len(all.Refused) > 0 {
		return all.Refused[0]
	}
	*d = *all
	return nil
}
