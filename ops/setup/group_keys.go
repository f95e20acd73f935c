package setup

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
)

// groupPassphrase returns the passphrase of the group's keys, generating a random one on first use.
// It is stored next to the keys, because nodes start unattended.
func (f *folder) groupPassphrase() ([]byte, error) {
	path := f.pathInFolder(ceremony.GroupDir, passphraseFile)
	if there, err := exists(path); err != nil {
		return nil, err
	} else if there {
		return f.readGroupPassphrase(path)
	}
	if err := keys.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	pass := []byte(rand.Text())
	return pass, keys.Create(path, append(bytes.Clone(pass), '\n'), 0o600)
}

// readGroupPassphrase also reads a file whose permissions a stick has lost. Refusing it would
// protect nothing, and would stop a job such as the removal of a stolen key.
func (f *folder) readGroupPassphrase(path string) ([]byte, error) {
	if runtime.GOOS == "windows" || !isOpenToOthers(path) {
		return keys.Passphrase("file:"+path, nil)
	}
	_ = os.Chmod(path, 0o600) // a stick with FAT refuses or ignores this
	if !f.warnedOfStick {
		f.People.Tell("    WARNING: other users of this machine could read the secrets in %s, as on a stick with FAT or "+
			"exFAT. If there are any, copy the folder to an encrypted disk, and run hotline key rotate.", f.Dir)
		f.warnedOfStick = true
	}
	data, err := chain.ReadFile(path, keys.MaxFile)
	if err != nil {
		return nil, err
	}
	text, err := strict.Text(data)
	return bytes.TrimRight(text, "\r\n"), err
}

// currentKeysDir returns the folder that holds the group keys which party.toml names, and which the
// next signed directory will therefore list.
func (f *folder) currentKeysDir() string {
	if f.directoryFile != nil {
		return f.directoryFile.Group
	}
	return f.pathInFolder(ceremony.GroupDir)
}

// findGroupFolder returns the folder of these keys of the group, or "". It prefers one that has the
// private keys. A folder's number says nothing: two copies of the party's folder may give the same
// keys different ones.
func (f *folder) findGroupFolder(want []ceremony.PublicKey) (found string) {
	dirs := []string{f.directoryFile.Group, f.pathInFolder(ceremony.GroupDir)}
	others, _ := fs.Glob(os.DirFS(f.Dir), ceremony.GroupDir+"/[0-9]*") // the pattern is valid
	for _, name := range others {
		dirs = append(dirs, f.pathInFolder(name))
	}
	for _, dir := range dirs {
		group, err := ceremony.LoadGroup(dir)
		if err != nil || slices.ContainsFunc(want, func(k ceremony.PublicKey) bool {
			return group[k.Purpose].Signing != k.Signing || group[k.Purpose].Sealing != k.Sealing
		}) {
			continue
		}
		if hasPrivateKeys(dir) {
			return dir
		}
		found = cmp.Or(found, dir)
	}
	return found
}

// useCopiedGroupKeys makes the jobs use private keys that were brought from another copy of the
// party's folder after an update.
func (f *folder) useCopiedGroupKeys() {
	if hasPrivateKeys(f.directoryFile.Group) {
		return
	}
	group, err := ceremony.LoadGroup(f.directoryFile.Group)
	if err != nil {
		return // the job that needs the keys reports it
	}
	var want []ceremony.PublicKey
	for _, k := range group {
		want = append(want, *k)
	}
	f.directoryFile.Group = cmp.Or(f.findGroupFolder(want), f.directoryFile.Group)
}

func hasPrivateKeys(groupDir string) bool {
	return !slices.ContainsFunc(ceremony.GroupPurposes, func(purpose string) bool {
		there, err := exists(filepath.Join(groupDir, purpose+ceremony.KeyExt))
		return err != nil || !there
	})
}

// isKeyStillNeeded reports whether a signed directory of the party names a key that is not
// destroyed.
func (f *folder) isKeyStillNeeded(purpose string, id keys.ID) bool {
	return f.isKeyListed(id) && !(purpose == keys.PurposeSealing && f.ourDirectory().Destroys(id))
}

func (f *folder) isKeyListed(id keys.ID) bool {
	return slices.ContainsFunc(f.docs.Of(f.party), func(d *hotline.SignedDirectory) bool {
		return d.Sealing.ID() == id || len(d.Uses()[id]) > 0
	})
}

// copyKeys gives the folder of a node or an officer the retired and current keys that it lacks.
// That includes a key which is ordered destroyed: the group may have refused the order, and each
// node destroys the key once nothing needs it. A node that runs in the folder may have done so
// already.
func (f *folder) copyKeys(dir string, purposes ...string) error {
	if len(f.retiredKeys()) == 0 {
		return nil
	}
	pass, err := f.groupPassphrase()
	if err != nil {
		return err
	}
	runs, _ := exists(filepath.Join(filepath.Dir(dir), folderData))
	_, err = ceremony.OpenKeyring(dir, pass).Add(ceremony.OpenKeyring(f.pathInFolder(ceremony.GroupDir), pass),
		func(purpose string, id keys.ID) bool {
			return slices.Contains(purposes, purpose) && (f.isKeyStillNeeded(purpose, id) || !runs && f.isKeyListed(id))
		})
	return err
}

// retiredKey is a sealing key that a later directory has replaced.
type retiredKey struct {
	id          keys.ID
	first, last uint64 // numbers of the first and last directory that name the key
	from, until hotline.Time
}

func (k retiredKey) String() string {
	return fmt.Sprintf("%d (key %x, from %s until %s)", k.first, k.id[:8], formatTime(k.from), formatTime(k.until))
}

func (f *folder) retiredKeys() (list []retiredKey) {
	var first *hotline.SignedDirectory
	for _, d := range f.docs.Of(f.party) {
		if first != nil && d.Sealing != first.Sealing {
			list = append(list, retiredKey{first.Sealing.ID(), first.Number, d.Number - 1, first.Issued, d.Issued})
			first = d
		}
		first = cmp.Or(first, d)
	}
	return list
}
