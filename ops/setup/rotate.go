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
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// keyJobs rotate and destroy the keys of the group.
type keyJobs struct{ *editor }

// RotateKeys replaces all keys of the group. The new ones are in group/N, where N is the number of
// the directory that first names them. The earlier ones stay, so that old bodies can be read. With
// Answers.NodeKey, the party's only node gets a new TLS key too.
func (c *Ceremony) RotateKeys() (*Changed, error) {
	j := &keyJobs{newEditor(c)}
	rotation := job{name: "hotline key rotate", edit: j.makeNextKeys}
	if j.Given.NodeKey {
		rotation = job{name: rotation.name + " --node-key", edit: j.makeNextKeysWithNodeKey, signed: j.installNodeKey}
	}
	r, err := j.runDirectoryChange(rotation)
	if err != nil {
		return nil, err
	}
	set := j.directoryFile.Group
	if !j.ourDirectory().KeepsLog() {
		file := keys.PurposeSealing + ceremony.KeyExt
		r.Next = slices.Insert(r.Next, 0, Step{
			Text: "Carry " + filepath.Join(set, file) +
				" to each officer's home that has left this machine. Run there:",
			Command: fmt.Sprintf("install -D -m 600 %s HOME/%s/sealing-%d.key", file, ceremony.KeyringDir, r.Number)})
		return r, nil
	}
	add := Step{
		Text: "Carry the folder " + set + " to the machine of every node. It holds private keys: erase the medium " +
			"afterwards. Run on each:",
		Command: j.sudoHotlined("keys add " + strict.Shell(filepath.Base(set)))}
	check := []Step{{Text: "Check the party. No node needs a restart:", Command: j.sudoHotlined("ready")}}
	leaves := "This command leaves the nodes' TLS keys and the secrets of the page channels. With those, a copy of a " +
		"node's disk still fetches the log, suspends officers and gives false receipts. If there may be such a copy, " +
		"follow KEYS.md, A node's disk is in other hands."
	if j.Given.NodeKey {
		check = j.stepsForNodeKey(r.File)
		leaves = "A copy of the node's disk also holds the secrets of the page channels, the proxy and the heartbeat. " +
			"Have each service issue a new one (KEYS.md, A node's disk is in other hands)."
	}
	r.Next = slices.Concat([]Step{add, j.stepForOutsideWitnesses()}, r.Next, check, []Step{
		{Text: "Renew the copy of " + j.pathInFolder(kitDir) + " in the safe: no backup of a node holds keys."},
		{Text: "Each party accepts the old keys until it gets a statement under the new ones. At a desk, run:",
			Command: j.hotline("send text --to all --status TEST --text 'Our keys have changed.'")},
		{Text: leaves}})
	return r, nil
}

// stepForOutsideWitnesses names the new log key for outside witnesses. Only the nodes' settings say
// whether there are any.
func (j *keyJobs) stepForOutsideWitnesses() Step {
	d := j.ourDirectory()
	return Step{Text: "Only if hotlined.toml has a [[witness]]: it stops cosigning at the import, unless its operator has added " +
		"the new log key. A public witness never does: see WITNESSES.md, A new log key. The key is " +
		tlog.VerifierKey(tlog.Origin(string(j.party), d.Generation), d.Log)}
}

// warnOfUnfinishedRotation warns if the newest directory is a rotation itself. Only the people know
// whether the nodes have taken it.
func (j *keyJobs) warnOfUnfinishedRotation() {
	retired, d := j.retiredKeys(), j.ourDirectory()
	if len(retired) == 0 || retired[len(retired)-1].last+1 != d.Number {
		return
	}
	next := "import that directory"
	if d.KeepsLog() {
		next = "run sudo hotlined keys add " + strict.Shell(filepath.Base(j.directoryFile.Group)) +
			" on every node, then import that directory"
	}
	j.People.Tell("    WARNING: the keys were rotated already, by directory %d of %s. This is a second rotation.\n"+
		"    If you only want to finish the first, answer no. Its keys are in %s: %s.",
		d.Number, formatTime(d.Issued), j.directoryFile.Group, next)
}

func (j *keyJobs) makeNextKeys() error {
	j.warnOfUnfinishedRotation()
	file := j.pathInFolder(ceremony.GroupDir, passphraseFile)
	if there, err := exists(file); err != nil || !there {
		// Do not generate a missing passphrase: the nodes use the existing one.
		return errors.Join(err, fault.Refuse(hotline.CodeNeed,
			"copy the file passphrase from the folder of a node to there",
			"%s is missing", file))
	}
	pass, err := j.groupPassphrase()
	if err != nil {
		return err
	}
	// Copy the current keys into group/ first, because party.toml may name a key folder elsewhere
	// and is about to lose that reference.
	if _, err := ceremony.OpenKeyring(j.pathInFolder(ceremony.GroupDir),
		pass).Add(ceremony.OpenKeyring(j.directoryFile.Group, pass),
		j.isKeyStillNeeded); err != nil {
		return err
	}
	j.directoryFile.Group = j.pathInFolder(ceremony.GroupDir, strconv.FormatUint(j.directoryFile.Number, 10))
	if _, err := ceremony.LoadGroup(j.directoryFile.Group); !errors.Is(err, fs.ErrNotExist) {
		return err // the error is nil if an earlier run has made the keys
	}
	if err := os.RemoveAll(j.directoryFile.Group); err != nil {
		// an incomplete set of keys, which no directory names
		return err
	}
	return ceremony.GenerateGroupKeys(j.directoryFile.Group, j.party, pass, j.Cost)
}

// findRetiredKey returns the retired sealing key of the directory with this number. If there is
// none, the error lists the keys that can be destroyed.
func (j *keyJobs) findRetiredKey(directoryNumber uint64) (retiredKey, error) {
	newest := j.ourDirectory()
	if !newest.KeepsLog() {
		return retiredKey{}, fault.Refuse(hotline.CodeDocument,
			"to erase old bodies, remove the key's files from the officers' homes yourself",
			"%s keeps no log, so nothing can tell whether the key is still needed, or record its destruction", j.party)
	}
	var choices []string
	for _, k := range j.retiredKeys() {
		if k.id == newest.Sealing.ID() {
			continue
		}
		if k.first <= directoryNumber && directoryNumber <= k.last {
			return k, nil
		}
		if !newest.Destroys(k.id) {
			choices = append(choices, k.String())
		}
	}
	next := "choose from " + strings.Join(choices, ", ")
	if len(choices) == 0 {
		next = "replace the key first with hotline key rotate"
	}
	return retiredKey{}, fault.Refuse(hotline.CodeDocument, next, "directory %d of %s names no retired sealing key",
		directoryNumber, j.party)
}

// OrderSealingKeyDestroyed signs a directory that orders the retired sealing key of an earlier
// directory destroyed. The copies in the party's folder stay until DeleteSealingKeyCopies, because
// the group may refuse the order.
func (c *Ceremony) OrderSealingKeyDestroyed(directoryNumber uint64) (*Changed, error) {
	j := &keyJobs{newEditor(c)}
	name := fmt.Sprintf("hotline key destroy %d", directoryNumber)
	var unreadable *ready.Unreadable
	r, err := j.runDirectoryChange(job{name: name, edit: func() error {
		k, err := j.findRetiredKey(directoryNumber)
		if err != nil {
			return err
		}
		if j.ourDirectory().Destroys(k.id) {
			return errNoChange
		}
		if unreadable, err = j.tellUnreadableCases(k); err != nil {
			return err
		}
		j.People.Tell("This cannot be undone. The party will no longer read the bodies, files and notes that "+
			"were sealed to its key from %s until %s. Other parties keep their copies.",
			formatTime(k.from), formatTime(k.until))
		j.directoryFile.Prefixes = append(j.directoryFile.Prefixes, hotline.DestructionMark(k.id).String())
		return nil
	}})
	if err != nil {
		return nil, err
	}
	r.Unreadable = unreadable
	if unreadable == nil {
		r.Next = slices.Insert(r.Next, 0, Step{
			Text:    "Before the import, see on a node how many cases it would make unreadable:",
			Command: j.sudoHotlined("import --dry-run " + filepath.Base(r.File))})
	}
	r.Next = append(r.Next,
		Step{Text: "Each node removes the key within seconds. After half a minute this must name no key-not-destroyed:",
			Command: j.sudoHotlined("ready")},
		Step{Text: "Then remove the copies on this machine:", Command: name + " --finish --dir " + strict.Shell(j.Dir)})
	return r, nil
}

// DeleteSealingKeyCopies removes a key that is ordered destroyed from the party's folder.
func (c *Ceremony) DeleteSealingKeyCopies(directoryNumber uint64) (*Changed, error) {
	j := &keyJobs{newEditor(c)}
	unlock, err := j.lock()
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := j.openPartyFolder(); err != nil {
		return nil, err
	}
	k, err := j.findRetiredKey(directoryNumber)
	if err != nil {
		return nil, err
	}
	if !j.ourDirectory().Destroys(k.id) {
		return nil, fault.Refuse(hotline.CodeNeed, "run the command without --finish first",
			"no directory orders the key %x destroyed", k.id[:8])
	}
	own := j.docs.Of(j.party)
	order := own[slices.IndexFunc(own, func(d *hotline.SignedDirectory) bool { return d.Destroys(k.id) })].Number
	j.People.Tell("    This deletes the key %x here for good. This machine cannot see whether the nodes have accepted "+
		"the order, and they refuse it while they need the key.\n    Yes, or --yes, takes for granted that the import of "+
		"directory %d or a later one printed \"published\", and that hotlined ready names no key-not-destroyed.",
		k.id[:8], order)
	if err := j.requireConsent("Have the nodes accepted the order?"); err != nil {
		return nil, err
	}
	folders, err := os.ReadDir(j.Dir)
	if err != nil {
		return nil, err
	}
	dirs := append(j.handout.kitKeyDirs(), j.pathInFolder(ceremony.GroupDir))
	for _, f := range folders {
		// A node that runs in this folder knows best whether it still needs the key.
		if runs, _ := exists(j.pathInFolder(f.Name(), folderData)); f.IsDir() && !runs {
			dirs = append(dirs, j.pathInFolder(f.Name(), keysDir))
		}
	}
	for _, dir := range dirs {
		if err := ceremony.OpenKeyring(dir, nil).Destroy(k.id); err != nil {
			return nil, err
		}
	}
	r := j.summarizeSignedDirectory()
	r.Next = []Step{{Text: fmt.Sprintf("The key %x is removed from this folder. Erase every other copy: media that carried it, "+
		"copies of this folder and of its recovery kit, and the disks and images of former nodes.", k.id[:8])}}
	return r, nil
}
