package setup

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/ceremony"
)

// spareDir is the default subfolder for the spare copy of the root key.
const spareDir = "spare"

var errNoSpare = errors.New("--spare: a key in a token cannot be copied; see KEYS.md, Root key")

// partyAwaitingKeyBackup returns the party if its setup is complete, and the spare copy is all
// that this run has to do. Otherwise it returns "", and the steps of the run report any fault.
func (k *keyMaker) partyAwaitingKeyBackup() hotline.Party {
	g := k.Given
	others := slices.Concat(g.From, g.Nodes, g.Networks, g.Officers, g.Advisers, g.Wake, g.WakeSet, g.SendTo, g.Admit)
	if g.Spare == "" || !g.NoStart || len(others) > 0 || g.Party+g.Post+g.Name+g.Profile != "" || g.Suite != 0 {
		return ""
	}
	probe := &signer{folder: &folder{dialogue: k.dialogue}}
	if done, _ := exists(k.pathInFolder(ChecklistFile)); !done || probe.openPartyFolder() != nil {
		return ""
	}
	if held := probe.docs.Directory(probe.party); held.Number != probe.directoryFile.Number ||
		probe.rejectEditWithOldNumber(held) != nil {
		return ""
	}
	return probe.party
}

// ensureRootKeyBackup tests a root key that an earlier run made, and makes or tests its spare copy.
func (k *keyMaker) ensureRootKeyBackup() error {
	if token.IsAddress(k.Given.RootKey) {
		return errNoSpare
	}
	pass, err := k.askSecret("passphrase of the root key", false)
	if err != nil {
		return err
	}
	defer clear(pass)
	if there, _ := exists(k.signer.rootKeyPath()); there || k.Given.RootKey != "" {
		if err := k.testRootKeyBackup(k.signer.rootKeyPath(), pass); err != nil {
			return fmt.Errorf("the root key fails its test: %w; check the passphrase, or name a good copy with "+
				"--root-key and make a new spare", err)
		}
		k.People.Tell("    root key, tested: %s", k.signer.rootKeyPath())
	}
	return k.backUpRootKey(k.signer.rootKeyPath(), pass)
}

// warnOfMissingSpare covers a first run that ended between the root key and its spare copy. Once
// party.toml exists, a missing copy has usually gone to its safe.
func (k *keyMaker) warnOfMissingSpare() {
	here := func(names ...string) bool {
		there, _ := exists(k.pathInFolder(names...))
		return there
	}
	if here(ceremony.RootKeyFile) && !here(spareDir, ceremony.RootKeyFile) && !here(PageFile) {
		k.People.Tell("    WARNING: this folder has no spare copy of the root key. If you have none elsewhere, " +
			"run this command again with --spare FOLDER.")
	}
}

// backUpRootKey copies the root key to the spare folder unless it is already there, then tests the
// copy by reading, decrypting and signing with it.
func (k *keyMaker) backUpRootKey(rootKeyPath string, pass []byte) error {
	dir := cmp.Or(k.Given.Spare, k.pathInFolder(spareDir))
	spare := filepath.Join(dir, ceremony.RootKeyFile)
	if isSameFile(spare, rootKeyPath) {
		return fmt.Errorf("--spare: %s is the root key itself: name a folder on another medium", spare)
	}
	if there, _ := exists(spare); !there {
		file, err := chain.ReadFile(rootKeyPath, keys.MaxFile)
		if err != nil {
			return fmt.Errorf("no spare copy can be made: %w; name the root key with --root-key", err)
		}
		if err := errors.Join(keys.MkdirAll(dir, 0o700), keys.Create(spare, file, 0o600)); err != nil {
			return fmt.Errorf("the spare copy cannot be written: %w; name another folder with --spare", err)
		}
	}
	if err := k.testRootKeyBackup(spare, pass); err != nil {
		return fmt.Errorf("the spare copy fails its test: %w; check the passphrase, or make a new copy "+
			"in an empty folder with --spare", err)
	}
	k.People.Tell("    spare copy of the root key, tested: %s", spare)
	if k.Given.Spare == "" {
		k.People.Tell("    Move it to a second medium, for a safe in another building.")
	}
	return nil
}

func (k *keyMaker) testRootKeyBackup(path string, pass []byte) error {
	root, err := ceremony.LoadPublicKey(k.pathInFolder("root"+ceremony.PublicExt), keys.PurposeRoot)
	if err != nil {
		return err
	}
	key, err := keys.Load(path, keys.PurposeRoot, pass)
	if err != nil {
		return err
	}
	party := hotline.Party(root.Name)
	proof, err := hotline.ProvePossession(party, key)
	if err == nil && !hotline.VerifyPossession(party, root.Signing, proof) {
		err = fmt.Errorf("%s is not the root key of %s", path, party)
	}
	return err
}
