package keyring

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/party/ceremony"
)

// Documents tells a node which convention and directories apply. They have two sources: the
// documents folder, read once at the start, and the ledger, which takes over as it fills.
type Documents struct {
	Party  hotline.Party // our party
	Folder *ceremony.Documents
	Store  *store.Store
	Now    func() hotline.Time
}

// OwnDirectoryInFolder returns our newest directory in the folder.
func (v *Documents) OwnDirectoryInFolder() *hotline.SignedDirectory {
	return v.Folder.Directory(v.Party)
}

// LastInFolderWith returns the folder's newest directory of our present log that lists a node, or
// nil.
func (v *Documents) LastInFolderWith(node string) *hotline.SignedDirectory {
	for _, d := range slices.Backward(v.Folder.Of(v.Party)) {
		if d.Node(node) != nil && d.Generation == v.OwnDirectoryInFolder().Generation {
			return d
		}
	}
	return nil
}

// ConventionsInLedger returns the versions of the convention that the ledger holds, oldest first.
func (v *Documents) ConventionsInLedger() (list []*hotline.SignedConvention) {
	v.Store.View(func(s *ledger.State) { list = s.Conventions() })
	return list
}

// Conventions returns the versions of the convention from whichever source has more, oldest first.
func (v *Documents) Conventions() []*hotline.SignedConvention {
	if list := v.ConventionsInLedger(); len(list) > len(v.Folder.Conventions) {
		return list
	}
	return v.Folder.Conventions
}

// OwnDirectoryInLedger returns our newest directory in the ledger, or nil.
func (v *Documents) OwnDirectoryInLedger() (d *hotline.SignedDirectory) {
	v.Store.View(func(s *ledger.State) { d = s.Directory(s.Self()) })
	return d
}

// OwnDirectoryInState returns our directory in force in the ledger's state or, while the state has
// none, the one in the documents folder.
func (v *Documents) OwnDirectoryInState(s *ledger.State) *hotline.SignedDirectory {
	if d := s.Directory(s.Self()); d != nil {
		return d
	}
	return v.OwnDirectoryInFolder()
}

// OwnDirectory returns our directory in force.
func (v *Documents) OwnDirectory() (d *hotline.SignedDirectory) {
	v.Store.View(func(s *ledger.State) { d = v.OwnDirectoryInState(s) })
	return d
}

// OwnDirectoriesInLedger returns our directories that the ledger remembers, oldest first.
func (v *Documents) OwnDirectoriesInLedger() (list []*hotline.SignedDirectory) {
	v.Store.View(func(s *ledger.State) { list = s.Directories(s.Self()) })
	return list
}

// OwnDirectoriesOfGeneration returns our directories of the current generation, from the ledger and
// the folder, newest first. The list is never empty.
func (v *Documents) OwnDirectoriesOfGeneration() []*hotline.SignedDirectory {
	list, generation := slices.Clone(v.Folder.Of(v.Party)), v.OwnDirectoryInFolder().Generation
	v.Store.View(func(s *ledger.State) {
		if s.Directory(v.Party) != nil {
			list, generation = append(list, s.Directories(v.Party)...), s.Generation()
		}
	})
	list = slices.DeleteFunc(list, func(d *hotline.SignedDirectory) bool { return d.Generation != generation })
	slices.SortFunc(list, func(a, b *hotline.SignedDirectory) int { return cmp.Compare(b.Number, a.Number) })
	return list
}

// NewestOwnDirectory returns our newest directory, which the ledger may not have accepted yet.
func (v *Documents) NewestOwnDirectory() *hotline.SignedDirectory {
	return v.OwnDirectoriesOfGeneration()[0]
}

// LogKeys returns our log keys from the ledger and the folder, including retired ones.
func (v *Documents) LogKeys() (list []keys.Public) {
	for _, d := range slices.Backward(slices.Concat(v.Folder.Of(v.Party), v.OwnDirectoriesInLedger())) {
		if d.KeepsLog() && !slices.Contains(list, d.Log) {
			list = append(list, d.Log)
		}
	}
	return list
}

// NewestDirectoriesInLedger returns the newest directory of each party in the ledger.
func NewestDirectoriesInLedger(s *ledger.State) []*hotline.SignedDirectory {
	var list []*hotline.SignedDirectory
	for _, p := range append(s.Peers(), s.Self()) {
		if d := s.Directory(p); d != nil {
			list = append(list, d)
		}
	}
	return list
}

// NewestDirectoriesInFolder returns the newest directory of each party in the documents folder.
func NewestDirectoriesInFolder(docs *ceremony.Documents) []*hotline.SignedDirectory {
	var list []*hotline.SignedDirectory
	for _, of := range docs.Directories {
		if len(of) > 0 {
			list = append(list, of[len(of)-1])
		}
	}
	return list
}

// ValidateDocument refuses a document that Apply would refuse, so that a peer cannot fill the Raft
// log with bad documents. It verifies signatures only of unknown documents, and without the store's
// lock, because a large directory takes a while.
func (v *Documents) ValidateDocument(raw []byte) (err error) {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	var versions []*hotline.SignedConvention
	v.Store.View(func(s *ledger.State) {
		versions = s.Conventions()
		err = RefuseDuplicateDocument(s, st)
	})
	if err != nil {
		return err
	}
	switch st.Header.Kind {
	case hotline.KindConvention:
		var before *hotline.SignedConvention
		if len(versions) > 0 {
			before = versions[len(versions)-1]
		}
		_, err = hotline.ParseConvention(raw, before)
	case hotline.KindDirectory:
		if len(versions) == 0 {
			return nil // Apply will reply that it needs the convention first
		}
		var d *hotline.SignedDirectory
		if d, err = hotline.ProveDirectory(raw, versions); err == nil {
			v.Store.View(func(s *ledger.State) { err = cmp.Or(refuseSuperseded(s, d), s.TakesDirectory(d, v.Now())) })
		}
		if r, ok := errors.AsType[*hotline.Refusal](err); ok && r.Code == hotline.CodeOldNumber &&
			st.Header.From == v.Party {
			err = hotline.Refuse(r.Code, "%s; %s", r.Text, ceremony.OldFolderHint)
		}
	default:
		err = hotline.Refuse(hotline.CodeDocument, "kind %s is no document", st.Header.Kind)
	}
	return err
}

// refuseSuperseded refuses a directory of ours under a number that the group has skipped. The ledger
// takes such a directory, because a peer's statements in flight may need one. None of ours do, and
// it would pass for a change that is in force.
func refuseSuperseded(s *ledger.State, d *hotline.SignedDirectory) error {
	inForce := s.Directory(s.Self())
	if d.Party != s.Self() || inForce == nil || d.Number >= inForce.Number || s.DirectoryNumber(d.Party, d.Number) != nil {
		return nil
	}
	return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s would change nothing: directory %d is in force",
		d.Number, d.Party, inForce.Number)
}

// RefuseDuplicateDocument returns an error if the ledger already holds this exact convention or
// directory.
func RefuseDuplicateDocument(s *ledger.State, st *hotline.Statement) error {
	switch st.Header.Kind {
	case hotline.KindConvention:
		for _, c := range s.Conventions() {
			if bytes.Equal(c.Raw, st.Raw) {
				return hotline.Refuse(hotline.CodeOldNumber, "version %d of the convention is known", c.Version)
			}
		}
	case hotline.KindDirectory:
		for _, d := range s.Directories(st.Header.From) {
			if bytes.Equal(d.Raw, st.Raw) {
				return hotline.Refuse(hotline.CodeOldNumber, "directory %d of %s is known", d.Number, d.Party)
			}
		}
	}
	return nil
}

// EncodedNewerThan returns the versions of the convention and our directories that come after the
// given numbers, in an order that a peer can accept.
func EncodedNewerThan(st *store.Store, conventionVersion, ourDirectoryNumber uint64) (encodedDocuments [][]byte) {
	var list [][]byte
	st.View(func(s *ledger.State) {
		for _, c := range s.Conventions() {
			if c.Version > conventionVersion {
				list = append(list, c.Raw)
			}
		}
		for _, d := range s.Directories(s.Self()) {
			if d.Number > ourDirectoryNumber {
				list = append(list, d.Raw)
			}
		}
	})
	return list
}

// MissingFromLedger returns the documents in the folder that the ledger lacks, in the order to
// propose them.
func (v *Documents) MissingFromLedger() (raws [][]byte) {
	var versions int
	known := map[hotline.Party]uint64{}
	v.Store.View(func(s *ledger.State) {
		versions = len(s.Conventions())
		for _, d := range NewestDirectoriesInLedger(s) {
			known[d.Party] = d.Number
		}
	})
	for _, c := range v.Folder.Conventions[min(versions, len(v.Folder.Conventions)):] {
		raws = append(raws, c.Raw)
	}
	for _, of := range v.Folder.Directories {
		for _, d := range v.directoriesOurLogAccepts(of) {
			if d.Number > known[d.Party] {
				raws = append(raws, d.Raw)
			}
		}
	}
	return raws
}

// directoriesOurLogAccepts returns those of a party's directories that our log can accept. It
// returns only as many as the ledger remembers, because more would exceed the rate limit of SPEC
// §5.3 rule 13.
func (v *Documents) directoriesOurLogAccepts(all []*hotline.SignedDirectory) []*hotline.SignedDirectory {
	list := slices.Clone(all[max(0, len(all)-hotline.DirectoryMemory):])
	var generation uint64
	v.Store.View(func(s *ledger.State) { generation = s.Generation() })
	return slices.DeleteFunc(list, func(d *hotline.SignedDirectory) bool {
		newest := all[len(all)-1]
		corrected := d.Generation == newest.Generation && d.Closed != nil && *d.Closed != *newest.Closed
		return d.Party == v.Party && (d.Generation < generation || corrected)
	})
}
