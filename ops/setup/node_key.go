package setup

import (
	"errors"
	"io/fs"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// A party's only node cannot be replaced by another, so it gets a new TLS key under its old name.
// The key travels with the group's next keys. The node keeps the old one until its next start,
// because the other parties take the new directory only from a key that they know.

// makeNextKeysWithNodeKey is makeNextKeys, and lists a new TLS key that lies beside those keys.
func (j *keyJobs) makeNextKeysWithNodeKey() error {
	nodes := j.ourDirectory().Nodes
	switch {
	case len(nodes) == 0:
		return fault.Refuse(hotline.CodeNeed, "leave out --node-key", "%s has no nodes", j.party)
	case len(nodes) > 1 || len(j.directoryFile.Nodes) != 1:
		return fault.Refuse(hotline.CodeNeed,
			"run hotline node replace for each exposed node, one at a time, then this command without --node-key",
			"%s has several nodes, which would lose each other if their keys changed at once", j.party)
	}
	node, err := ceremony.LoadPublicKey(j.directoryFile.Nodes[0], keys.PurposeTLS)
	if err != nil {
		return err
	}
	if err := j.makeNextKeys(); err != nil {
		return err
	}
	key, err := j.loadOrMakeNodeKey(filepath.Join(j.directoryFile.Group, ceremony.TLSKeyFile))
	if err != nil {
		return err
	}
	node.Signing = key.Public()
	if node.Possession, err = hotline.ProvePossession(j.party, key); err != nil {
		return err
	}
	j.directoryFile.Nodes[0] = filepath.Join(j.directoryFile.Group, node.Name+ceremony.PublicExt)
	return savePublicKey(node, j.directoryFile.Nodes[0], 0o700, ceremony.ReplaceDraft)
}

func (j *keyJobs) loadOrMakeNodeKey(path string) (*keys.Private, error) {
	pass, err := j.groupPassphrase()
	if err != nil {
		return nil, err
	}
	key, err := keys.Load(path, keys.PurposeTLS, pass)
	if !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	if key, err = keys.Generate(keys.Ed25519); err != nil {
		return nil, err
	}
	file, err := key.Encrypt(keys.PurposeTLS, pass, j.Cost)
	if err != nil {
		return nil, err
	}
	return key, keys.Write(path, file)
}

// installNodeKey gives the signed key to the node's folder, here and in the recovery kit, and makes
// party.toml name the usual place again. A public file that stayed behind would bring the old key
// back with the next job.
func (j *keyJobs) installNodeKey() error {
	d := j.ourDirectory()
	name := d.Nodes[0].Name
	pass, err := j.groupPassphrase()
	if err != nil {
		return err
	}
	for _, folder := range []string{j.Dir, j.pathInFolder(kitDir)} {
		public := filepath.Join(folder, nodePublicKeyPath(name))
		there, err := exists(filepath.Dir(public))
		if err != nil {
			return err
		}
		if !there {
			continue
		}
		next := ceremony.OpenKeyring(j.directoryFile.Group, pass)
		if _, err := ceremony.OpenKeyring(filepath.Dir(public), pass).AddNodeKeys(next, name); err != nil {
			return err
		}
		if err := savePublicKey(ceremony.ListedIn(&d.Directory, name), public, 0o700, ceremony.ReplaceDraft); err != nil {
			return err
		}
	}
	j.directoryFile.Nodes[0] = j.pathInFolder(nodePublicKeyPath(name))
	if err := j.restorePublicFiles(); err != nil {
		return err
	}
	return j.writePartyFile()
}

// stepsForNodeKey returns what follows the import of a directory with a new TLS key.
func (j *keyJobs) stepsForNodeKey(directoryFile string) []Step {
	name := filepath.Base(directoryFile)
	return []Step{
		{Text: "No warning passes from the import until the restart. As soon as node-key-replaced no longer says " +
			"to wait, go on:", Command: j.sudoHotlined("ready")},
		{Text: "Restart the node, which takes its new key:",
			Command: "sudo systemctl restart hotlined@" + j.serviceOf(j.ourDirectory().Nodes[0].Name)},
		{Text: "Each party that line-down names after a minute lacks the directory. Send it " + name +
			", so that they run hotlined import:", Command: j.sudoHotlined("ready")},
		{Text: "Bring " + name + " to each desk that no longer reaches the node. Run there:",
			Command: j.hotline("documents import " + name)}}
}
