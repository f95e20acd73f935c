package setup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// refusedExt ends the name of a dropped document in replacedDir, so that no import finds it.
const refusedExt = ".refused"

// UpdateFolder brings an old copy of the party's folder up to date. from is a folder with the
// documents that the group has accepted. It signs nothing, and destroys no key.
func (c *Ceremony) UpdateFolder(from string) (*Changed, error) {
	j := &recoveryJobs{newEditor(c)}
	unlock, err := j.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := j.openPartyFolder(); err != nil {
		return nil, err
	}
	accepted, err := ceremony.LoadDocuments(from, j.docs.Convention().ID)
	if err == nil && accepted.Directory(j.party) == nil {
		err = fmt.Errorf("%s holds no directory of %s", from, j.party)
	}
	if err != nil {
		return nil, fault.Refuse(hotline.CodeDocument, "name a copy of the folder accepted from a node's data directory",
			"%v", err)
	}
	changes, err := j.followGroup(accepted, "Is "+from+" a copy of today, and shall "+PageFile+" follow it?")
	if err != nil {
		return nil, err
	}
	r := j.summarizeSignedDirectory()
	if r.Changes = changes; r.Number == accepted.Newest(j.party) {
		r.Next = nil // there is nothing to import
	}
	if ours, groups := j.ourDirectory().Generation, accepted.Directory(j.party).Generation; ours > groups {
		r.Next = []Step{{Text: fmt.Sprintf("This folder has closed generation %d of the log, but the group has not. "+
			"If a recovery is under way, finish it. Only if the recovery has let the old log go on, run:", groups),
			Command: "hotline directory update " + strict.Shell(from) + " --keep-generation --dir " + strict.Shell(j.Dir)}}
	}
	r.Next = append(r.Next, j.stepsForMissingGroupKeys()...)
	r.Next = append(r.Next, j.stepsForDestroyedKeys()...)
	r.Next = append(r.Next, Step{Text: "Repeat each command that the group has refused. Erase the other old copies " +
		"of this folder."})
	return r, nil
}

// followGroup shows how the group's documents differ from the folder's, asks the question, and makes
// the folder agree with them.
func (j *recoveryJobs) followGroup(accepted *ceremony.Documents, question string) (changes []string, err error) {
	merged, dropped := j.docs.Reconcile(j.party, accepted.Raw())
	if len(merged.Refused) > 0 {
		return nil, merged.Refused[0]
	}
	if j.Given.KeepGeneration {
		inForce := accepted.Directory(j.party).Generation
		merged = merged.WithoutDirectories(j.party, func(d *hotline.SignedDirectory) error {
			if d.Generation <= inForce {
				return nil
			}
			dropped = append(dropped, d.Raw)
			return fmt.Errorf("generation %d never began", d.Generation)
		})
	}
	held, newest := j.ourDirectory(), merged.Directory(j.party)
	changes = j.docs.Facts(j.party, j.currentTime()).Preview(&newest.Directory).Changes
	j.People.Tell("    The group has directory %d. This folder has directory %d, and goes on from directory %d:",
		accepted.Newest(j.party), held.Number, newest.Number)
	for _, line := range changes {
		j.People.Tell("    %s", line)
	}
	for _, raw := range dropped {
		j.People.Tell("    %s is not the group's, and is dropped", documentName(raw))
	}
	if err := j.requireConsent(question); err != nil {
		return nil, err
	}
	// Desks and other parties may have seen a dropped directory, and take only a higher number.
	number := max(newest.Number, j.directoryFile.Number)
	if held.Number > newest.Number {
		number = max(number, held.Number+1)
	}
	j.docs = merged
	return changes, j.adoptNewestDirectory(number, dropped)
}

// adoptNewestDirectory makes the folder agree with j.docs. It can be repeated after an
// interruption.
func (j *recoveryJobs) adoptNewestDirectory(number uint64, dropped [][]byte) error {
	if err := os.MkdirAll(j.pathInFolder(replacedDir), 0o700); err != nil {
		return err
	}
	attic, err := os.MkdirTemp(j.pathInFolder(replacedDir), "update-")
	if err != nil {
		return err
	}
	defer os.Remove(attic) // succeeds only if nothing was moved there
	page, err := j.pageOfNewestDirectory(attic)
	if err != nil {
		return err
	}
	page.Number, j.directoryFile = number, page
	if err := j.backUpAndWritePartyFile(); err != nil {
		return err
	}
	// What an unfinished job has left belongs to the old state.
	if err := errors.Join(j.moveAside(jobFile, attic), j.moveAside(pendingDir, attic),
		j.moveAside(listedDir, attic), j.dropDocuments(dropped, attic)); err != nil {
		return err
	}
	if err := j.docs.Store(j.pathInFolder(PublicDir)); err != nil {
		return err
	}
	if err := j.openPartyFolder(); err != nil {
		return err
	}
	if err := j.handout.writeFolders(); err != nil {
		return err
	}
	return j.handout.writeKit()
}

// pageOfNewestDirectory returns the party.toml that describes the newest directory. It moves the
// folders of nodes and officers whose keys that does not list to attic.
func (j *recoveryJobs) pageOfNewestDirectory(attic string) (*ceremony.Page, error) {
	d := j.ourDirectory()
	page := ceremony.PageWithoutKeys(&d.Directory)
	files := slices.Clone(j.directoryFile.Nodes)
	for _, o := range j.directoryFile.Officers {
		files = append(files, o.Key)
	}
	current := map[string]string{} // the public files that are still right, by holder
	for _, file := range files {
		k, _, err := ceremony.InspectKey(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		if listed := ceremony.ListedIn(&d.Directory, k.Name); listed == nil || listed.Signing != k.Signing {
			err = j.moveAside(k.Name, attic)
		} else if filepath.Dir(file) != j.pathInFolder(listedDir) {
			current[k.Name], err = file, savePublicKey(listed, file, 0o700, ceremony.ReplaceDraft) // its address may be new
		}
		if err != nil {
			return nil, err
		}
	}
	var errs []error
	fileOf := func(name, usual string) string {
		if file := current[name]; file != "" {
			return file
		}
		// Without a file in the usual place, openPartyFolder rebuilds it from the directory.
		k, _, err := ceremony.InspectKey(j.pathInFolder(usual))
		if listed := ceremony.ListedIn(&d.Directory, name); err == nil &&
			(listed.Signing != k.Signing || listed.Address != k.Address) {
			errs = append(errs, j.moveAside(name, attic))
		}
		return j.pathInFolder(usual)
	}
	for _, n := range d.Nodes {
		page.Nodes = append(page.Nodes, fileOf(n.Name, nodePublicKeyPath(n.Name)))
	}
	for i, o := range d.Officers {
		page.Officers[i].Key = fileOf(o.Name, officerPublicKeyPath(o.Name))
	}
	var err error
	page.Group, err = j.findOrRebuildGroupFolder(attic)
	return page, errors.Join(append(errs, err)...)
}

// findOrRebuildGroupFolder returns the folder with the group's keys of the newest directory. If
// they were made in another copy of the party's folder, it writes their public files.
func (j *recoveryJobs) findOrRebuildGroupFolder(attic string) (string, error) {
	d, own := j.ourDirectory(), j.docs.Of(j.party)
	first := own[slices.IndexFunc(own, func(x *hotline.SignedDirectory) bool { return x.Sealing == d.Sealing })]
	set := filepath.Join(ceremony.GroupDir, strconv.FormatUint(first.Number, 10))
	if dir := j.findGroupFolder(ceremony.GroupKeysIn(&d.Directory)); dir != "" {
		return dir, nil
	}
	if !d.KeepsLog() {
		return "", fault.Refuse(hotline.CodeNeed, "copy "+set+" from the folder in which the key was rotated",
			"the sealing key of directory %d is not in this folder", d.Number)
	}
	if err := j.moveAside(set, attic); err != nil {
		return "", err
	}
	for _, k := range ceremony.GroupKeysIn(&d.Directory) {
		if err := savePublicKey(&k, j.pathInFolder(set, k.Purpose+ceremony.PublicExt), 0o700,
			ceremony.ReplaceDraft); err != nil {
			return "", err
		}
	}
	return j.pathInFolder(set), nil
}

// moveAside moves a file or folder of the party's folder to attic, if it exists, and its copy in
// the recovery kit too.
func (j *recoveryJobs) moveAside(name, attic string) error {
	for _, name := range []string{filepath.Join(kitDir, name), name} {
		err := os.Rename(j.pathInFolder(name), filepath.Join(attic, strings.ReplaceAll(filepath.ToSlash(name), "/", "-")))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err == nil && name != listedDir && name != jobFile {
			j.People.Tell("    %s is out of date, and is now in %s", name, attic)
		}
	}
	return nil
}

// dropDocuments takes documents out of the public folder, the recovery kit and the folders of nodes
// and officers, from where they would spread. attic keeps a record of what was signed.
func (j *recoveryJobs) dropDocuments(dropped [][]byte, attic string) error {
	for _, raw := range dropped {
		if err := ceremony.WriteDocument(filepath.Join(attic, documentName(raw)+refusedExt), raw); err != nil {
			return err
		}
	}
	// The public folder comes last: while it has the documents, a repeated run drops them again.
	for _, pattern := range []string{"*/" + documentsDir, kitDir + "/*/" + documentsDir, kitDir + "/" + PublicDir, PublicDir} {
		dirs, err := fs.Glob(os.DirFS(j.Dir), pattern)
		for _, dir := range dirs {
			err = errors.Join(err, ceremony.RemoveDocuments(j.pathInFolder(dir), dropped))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (j *recoveryJobs) stepsForMissingGroupKeys() []Step {
	if hasPrivateKeys(j.directoryFile.Group) {
		return nil
	}
	return []Step{{Text: "The group's private keys were made in another copy of this folder. " +
		"Jobs on officers work without them, but a new node needs them. Copy the numbered folders in that copy's " +
		ceremony.GroupDir + " to " + j.pathInFolder(ceremony.GroupDir) + ", and run this command again. " +
		"If that copy is lost, make new keys once the group runs:", Command: "hotline key rotate"}}
}

// stepsForDestroyedKeys names each key that this folder still holds against an order to destroy it.
func (j *recoveryJobs) stepsForDestroyedKeys() (steps []Step) {
	for _, k := range j.unfinishedDestructions() {
		steps = append(steps, Step{Text: "This folder still holds a sealing key that is ordered destroyed. Remove it:",
			Command: fmt.Sprintf("hotline key destroy %d --finish --dir %s", k.first, strict.Shell(j.Dir))})
	}
	return steps
}

// unfinishedDestructions returns the keys that are ordered destroyed, and still in this folder.
// People remove a key here only when they have seen the nodes accept the order.
func (j *recoveryJobs) unfinishedDestructions() []retiredKey {
	held := ceremony.OpenKeyring(j.pathInFolder(ceremony.GroupDir), nil).IDs(keys.PurposeSealing, false)
	return slices.DeleteFunc(j.retiredKeys(), func(k retiredKey) bool {
		return !j.ourDirectory().Destroys(k.id) || !slices.Contains(held, k.id)
	})
}
