package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/strict"
)

type exchange struct {
	*folder
	signer *signer
}

// maxPublic limits the number of files in another party's public folder.
const maxPublic = 4096

// importPeerPublicFolders imports root keys, documents and drafts from other parties' public
// folders. All documents are verified before any is stored.
func (x *exchange) importPeerPublicFolders() error {
	for _, from := range x.Given.From {
		from = publicFolderOf(from)
		if isSameFile(x.pathInFolder(PublicDir), from) {
			return hotline.Refuse(hotline.CodeDocument,
				"%s is the public folder of %s itself: name that of another party", from, x.party)
		}
		if _, err := ceremony.LoadChain([]string{x.pathInFolder(PublicDir), from}, hotline.ID{}); err != nil {
			return err
		}
		taken := 0
		for _, kind := range []struct {
			pattern string
			take    func(path string) (int, error)
		}{{"*" + ceremony.PublicExt, x.importRootKey}, {"*" + ceremony.DocumentExt, x.importDocument},
			{"*.toml", x.importDraft}} {
			n, err := importMatchingFiles(from, kind.pattern, kind.take)
			if err != nil {
				return err
			}
			taken += n
		}
		if err := x.importPeerBuildInfo(from); err != nil {
			return err
		}
		x.People.Tell("    %s: %d new or changed file(s)", from, taken)
	}
	if err := x.loadDocuments(); err != nil {
		return err
	}
	roots, err := x.otherRootKeys()
	if err != nil {
		return err
	}
	for _, r := range roots {
		x.People.Tell("    root key of %s: %s", r.Name, r.Fingerprint())
		x.printPeerBuildInfo(r.Name)
	}
	return nil
}

// publicFolderOf returns dir, or its public subfolder if the user has named a party's whole folder.
func publicFolderOf(dir string) string {
	if whole, err := exists(filepath.Join(dir, PublicDir)); err == nil && whole {
		return filepath.Join(dir, PublicDir)
	}
	return dir
}

// importMatchingFiles calls importFile for each file in dir that matches pattern, and returns the
// number of changes.
func importMatchingFiles(dir, pattern string,
	importFile func(path string) (int, error)) (filesImported int, err error) {
	files, err := fs.Glob(os.DirFS(dir), pattern)
	if err != nil {
		return 0, err
	}
	if len(files) > maxPublic {
		return 0, hotline.Refuse(hotline.CodeTooLarge, "%s holds %d files %s: name the public folder of a party",
			dir, len(files), pattern)
	}
	for _, file := range files {
		if strings.HasPrefix(file, ".") {
			// some systems write a hidden file next to every file on a USB stick
			continue
		}
		n, err := importFile(filepath.Join(dir, file))
		if err != nil {
			return filesImported, err
		}
		filesImported += n
	}
	return filesImported, nil
}

func (x *exchange) importDocument(path string) (filesImported int, err error) {
	raw, err := ceremony.ReadFile(path, hotline.MaxDocument)
	if err != nil {
		return 0, err
	}
	name, err := ceremony.DocumentName(raw)
	if err != nil {
		return 0, err
	}
	to := x.pathInFolder(PublicDir, name)
	there, err := exists(to)
	if err != nil {
		return 0, err
	}
	if err := ceremony.WriteDocument(to, raw); err != nil || there {
		return 0, err
	}
	return 1, nil
}

// importRootKey stores the root key of another party after two people have compared the
// fingerprint.
func (x *exchange) importRootKey(path string) (filesImported int, err error) {
	k, err := ceremony.LoadPublicKey(path, keys.PurposeRoot)
	if errors.Is(err, keys.ErrPurpose) { // Skip public key files that hold no root key.
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	name := k.Name + ceremony.PublicExt
	there, err := exists(x.pathInFolder(PublicDir, name))
	if err != nil {
		return 0, err
	}
	if there {
		return 0, x.writePublicKeyFile(name, k)
	}
	x.People.Tell("\n    %s says that this is the root key of %s:\n\n        %s\n\n    Call %s at a number that you had before, and let them read theirs to you.", path, k.Name, k.Fingerprint(), k.Name)
	if err := x.requireConsent("Are all groups the same?"); err != nil {
		return 0, err
	}
	return 1, x.writePublicKeyFile(name, k)
}

// importDraft imports a draft of the convention's next version, or the signatures that our copy
// lacks. A draft may have any name, but only DraftFile must be one.
func (x *exchange) importDraft(path string) (filesImported int, err error) {
	theirs, err := loadDraft(path)
	if err != nil && filepath.Base(path) != DraftFile {
		x.People.Tell("    WARNING: not read as a draft of the convention: %s", hotline.Printable(err.Error()))
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if err := x.loadDocuments(); err != nil {
		return 0, err
	}
	ours, err := x.openDraft()
	switch own := x.pathInFolder(PublicDir, DraftFile); {
	case err != nil || x.holdsSignedConvention(theirs):
		return 0, err
	case ours == nil:
		return 1, theirs.Save(own, ceremony.WriteDraft)
	default:
		return mergeDraft(own, ours, path, theirs)
	}
}

// openDraft returns the draft in our public folder, or nil. It removes the draft of a version that
// every party has signed.
func (x *exchange) openDraft() (*ceremony.ConventionDraft, error) {
	path := x.pathInFolder(PublicDir, DraftFile)
	there, err := exists(path)
	if err != nil || !there {
		return nil, err
	}
	d, err := loadDraft(path)
	if err == nil && x.holdsSignedConvention(d) {
		return nil, os.Remove(path)
	}
	return d, err
}

func (x *exchange) holdsSignedConvention(d *ceremony.ConventionDraft) bool {
	held := x.docs.Convention()
	return held != nil && d.Convention.Version <= held.Version
}

// mergeDraft adds the signatures of another copy to a draft.
func mergeDraft(ourPath string, ours *ceremony.ConventionDraft, theirPath string,
	theirs *ceremony.ConventionDraft) (filesUpdated int, err error) {
	a, errA := ours.Hash()
	b, errB := theirs.Hash()
	if err := errors.Join(errA, errB); err != nil {
		return 0, err
	}
	if a != b && ours.Convention.Version == 1 {
		return 0, twoFirstDraftsError(ourPath, theirPath, bytes.Compare(a[:], b[:]) < 0)
	}
	if a != b {
		return 0, hotline.Refuse(hotline.CodeDocument,
			"%s and %s differ: agree on one of them, and remove the other in its party's folder", ourPath, theirPath)
	}
	added := 0
	for i := range ours.Signers {
		if len(ours.Signers[i].Signature) == 0 && i < len(theirs.Signers) &&
			theirs.Signers[i].Root == ours.Signers[i].Root && len(theirs.Signers[i].Signature) > 0 {
			ours.Signers[i].Signature = theirs.Signers[i].Signature
			added++
		}
	}
	if added == 0 {
		return 0, nil
	}
	if err := ours.Check(); err != nil {
		return 0, fmt.Errorf("%s: %w", theirPath, err)
	}
	return 1, ours.Save(ourPath, ceremony.ReplaceDraft)
}

// twoFirstDraftsError says which of two drafts of a new convention to keep. Both parties must get
// the same answer: if each gave up its own draft, they would finish two different conventions.
func twoFirstDraftsError(ourPath, theirPath string, keepOurs bool) error {
	next := "keep their draft, unless you have agreed on ours: run rm " + strict.Shell(ourPath) +
		", and then the same command again"
	if keepOurs {
		next = "keep our draft, unless you have agreed on theirs: give them the folder " + filepath.Dir(ourPath) +
			", and their setup says how to remove their draft; then run the same command with their new folder"
	}
	return hotline.Refuse(hotline.CodeDocument, "two parties have drafted the convention: %s differs from %s; %s",
		ourPath, theirPath, next)
}

func loadDraft(path string) (*ceremony.ConventionDraft, error) {
	text, err := ceremony.ReadFile(path, ceremony.MaxDraft)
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

// otherRootKeys returns the root keys of other parties in the public folder.
func (x *exchange) otherRootKeys() (list []*ceremony.PublicKey, err error) {
	files, err := fs.Glob(os.DirFS(x.pathInFolder(PublicDir)), "*"+ceremony.PublicExt)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		k, err := ceremony.LoadPublicKey(x.pathInFolder(PublicDir, file), keys.PurposeRoot)
		if err != nil {
			return nil, err
		}
		if k.Name != string(x.party) {
			list = append(list, k)
		}
	}
	return list, nil
}

// awaitingPartiesError ends the run with instructions for exchanging the public folder with other
// parties.
func (x *exchange) awaitingPartiesError(reason string, parties ...string) error {
	to := "the other party"
	if len(parties) > 0 {
		to = strings.Join(parties, ", ")
	}
	return waiting{reason, fmt.Sprintf("Give the folder %s to %s: on a USB stick or by mail; it holds no secret.\nWhen you have their public folder, go on with:\n\n    %s",
		x.pathInFolder(PublicDir), to, x.commandToGoOn())}
}

// commandToGoOn returns the command that imports another party's public folder.
func (x *exchange) commandToGoOn() string {
	return "hotline setup " + strict.Shell(x.Dir) + " --from FOLDER" + x.flagsToRepeat()
}

// stepsToHandOver names the parties that may still lack our first directory, or returns "". Their
// nodes accept nothing from us without it. For a party that joins later, see stepsToJoin.
func (x *exchange) stepsToHandOver(tested []string) string {
	d, v := x.ourDirectory(), x.docs.Convention()
	if d.Number > 1 || v.Version > 1 {
		return ""
	}
	served := append([]string{string(x.party)}, tested...)
	for _, from := range x.Given.From {
		from = publicFolderOf(from)
		owner, _, err := readBuildInfo(filepath.Join(from, versionFile))
		if holds, _ := exists(filepath.Join(from, documentName(d.Raw))); err == nil && holds {
			served = append(served, string(owner.Party))
		}
	}
	var lacking []string
	for _, m := range v.Parties {
		if !slices.Contains(served, string(m.Party)) {
			lacking = append(lacking, string(m.Party))
		}
	}
	if len(lacking) == 0 {
		return ""
	}
	return fmt.Sprintf("Give the folder %s to %s once more, unless you have done so since you signed the directory.\n"+
		"Their setup needs that directory, and takes it with --from.\n", x.pathInFolder(PublicDir), strings.Join(lacking, ", "))
}
