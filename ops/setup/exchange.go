package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/setup/internal/parcel"
)

// exchange is a party's side of founding or amending a convention.
//
// It works on a copy of the public folder in memory. A draft from another party is saved only once
// people have compared and signed it, so a false one leaves nothing behind.
type exchange struct {
	*folder
	signer   *signer
	wasSetUp bool // an earlier run has written the folders, so the nodes may be running

	roots   map[hotline.Party]*ceremony.PublicKey // the key files in the public folder, with ours
	draft   *ceremony.ConventionDraft             // of the next version; nil if there is none
	pending []chain.File                          // early directories, not yet verified

	parcels         []*parcel.Parcel // what this run has received
	below           []*parcel.Parcel // those of them that were searched for, and not named as a folder
	setAside        []*parcel.Parcel // what a search has left out, since it lies deep in a folder
	lateDirectories []string         // first directories of other parties that came after our setup
	// arrived is set if the draft came with this run. If drafter is not empty, that party sent it.
	arrived  bool
	drafter  hotline.Party
	replaced *ceremony.ConventionDraft // the saved draft that the next save gives up, or nil
	signed   bool                      // this run has signed the draft
	packed   bool                      // this run has changed the file to send
}

// load reads the public folder, apart from the documents, which the folder has read.
func (x *exchange) load() error {
	own, err := new(parcel.Search).Folder(x.pathInFolder(PublicDir))
	if err != nil {
		return err
	}
	x.pending = own.Pending
	x.roots = map[hotline.Party]*ceremony.PublicKey{}
	for _, k := range own.Roots {
		x.roots[hotline.Party(k.Name)] = k
	}
	if x.roots[x.party], err = ceremony.LoadPublicKey(x.pathInFolder("root"+ceremony.PublicExt), keys.PurposeRoot); err != nil {
		return err
	}
	d, err := loadDraft(x.draftPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil && !x.notes.gaveUp(d) {
		x.draft, x.drafter = d, x.notes.drafterOf(d.Convention.Version)
		x.noteDraft()
	}
	return err
}

func (x *exchange) draftPath() string { return x.pathInFolder(PublicDir, DraftFile) }

func loadDraft(path string) (*ceremony.ConventionDraft, error) {
	text, err := chain.ReadFile(path, ceremony.MaxDraft)
	if err != nil {
		return nil, err
	}
	d, err := ceremony.ParseConventionDraft(text)
	if err == nil {
		err = d.Check()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return d, nil
}

// hashOf returns the hash of a valid draft, which always has one.
func hashOf(d *ceremony.ConventionDraft) hotline.ID {
	hash, _ := d.Hash()
	return hash
}

// isSameDraft reports whether a signature of one draft fits the other.
// A signature covers more than the hash does.
func isSameDraft(a, b *ceremony.ConventionDraft) bool {
	return hashOf(a) == hashOf(b) && a.Issued == b.Issued && slices.Equal(a.SigningKeys(), b.SigningKeys())
}

func isUnsigned(d *ceremony.ConventionDraft) bool { return len(d.Missing()) == len(d.Signers) }

func (x *exchange) hasSigned(d *ceremony.ConventionDraft) bool {
	return slices.ContainsFunc(d.Signers, func(s ceremony.ConventionSigner) bool {
		return s.Root == x.roots[x.party].Signing && len(s.Signature) > 0
	})
}

func (x *exchange) mustSign(d *ceremony.ConventionDraft) bool {
	return slices.Contains(d.WaitsFor(), string(x.party))
}

// isMember reports whether the newest signed version names our root key.
func (x *exchange) isMember() bool {
	v := x.docs.Convention()
	return v != nil && namesKey(&v.Convention, x.roots[x.party])
}

// isOvertaken reports whether the draft's version is complete, by this draft or by another.
func (x *exchange) isOvertaken(d *ceremony.ConventionDraft) bool {
	return d.Convention.Version <= uint64(len(x.docs.Conventions))
}

// noteDraft notes who collects the signatures for the draft, and whether we have signed it.
func (x *exchange) noteDraft() {
	n, version, hash := &x.notes, x.draft.Convention.Version, hashOf(x.draft)
	n.Version, n.Drafter = version, x.drafter
	n.GivenUp = slices.DeleteFunc(n.GivenUp, func(h string) bool { return h == hash.String() })
	if !x.hasSigned(x.draft) {
		return
	}
	if n.signedAnother(version, hash) && !slices.Contains(n.GivenUp, n.SignedHash) { // people removed its file
		n.GivenUp = append(n.GivenUp, n.SignedHash)
	}
	n.SignedVersion, n.SignedHash = version, hash.String()
}

// save writes the public folder. The draft comes last, so that our signature is never there
// without the note of it, or without the directory that was signed with it.
func (x *exchange) save() error {
	if x.replaced != nil {
		x.notes.GivenUp = append(x.notes.GivenUp, hashOf(x.replaced).String())
		x.replaced = nil
	}
	if x.draft != nil {
		x.noteDraft()
	}
	if err := x.saveNotes(); err != nil {
		return err
	}
	addFirstDirectories(x.docs, x.pending)
	if err := x.docs.Store(x.pathInFolder(PublicDir)); err != nil {
		return err
	}
	if err := x.savePending(); err != nil {
		return err
	}
	if x.draft == nil {
		return os.RemoveAll(x.draftPath())
	}
	if old, err := loadDraft(x.draftPath()); err == nil && isSameDraft(old, x.draft) &&
		len(old.Missing()) == len(x.draft.Missing()) {
		return nil // people's comments in the file stay
	}
	return x.draft.Save(x.draftPath(), ceremony.ReplaceDraft)
}

func (x *exchange) savePending() error {
	dir := x.pathInFolder(PublicDir, parcel.PendingDir)
	if x.draft == nil && x.isMember() {
		return os.RemoveAll(dir)
	}
	for _, raw := range x.earlyDirectories() {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
		if err := ceremony.ReplaceDraft(filepath.Join(dir, documentName(raw)), raw); err != nil {
			return err
		}
	}
	return nil
}

// earlyDirectories returns the pending directories that will be valid when the draft is complete.
func (x *exchange) earlyDirectories() [][]byte {
	if x.draft == nil {
		return nil
	}
	future, err := x.docs.IfSigned(x.draft)
	if err != nil {
		return nil
	}
	return addFirstDirectories(future, x.pending)
}

// addFirstDirectories adds each candidate that docs accepts as a party's first directory, and
// returns those. The others came twice, or were signed for another draft.
func addFirstDirectories(docs *ceremony.Documents, candidates []chain.File) (added [][]byte) {
	for _, f := range candidates {
		h := &f.Statement.Header
		if h.Kind == hotline.KindDirectory && docs.Directory(h.From) == nil && docs.Add(f.Statement.Raw) == nil {
			added = append(added, f.Statement.Raw)
		}
	}
	return added
}
