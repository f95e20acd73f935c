package node

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/ceremony"
)

const addKeys = "put the newest directory into the documents folder, and add its keys with hotlined keys add FOLDER"

// keyring holds the private keys of a node: its own TLS key, and the retired, current and next keys
// of the group. The directory in the log selects among them, so all nodes change keys at the same
// entry and without a restart. An officer's key is never here.
type keyring struct {
	tls   *keys.Private
	group *ceremony.Keyring

	pending atomic.Pointer[string] // why a key that is ordered destroyed is still here
}

func loadKeys(dir string, passphrase []byte) (*keyring, error) {
	tls, err := keys.Load(filepath.Join(dir, ceremony.TLSKeyFile), keys.PurposeTLS, passphrase)
	if err != nil {
		return nil, fmt.Errorf("tls key: %w", err)
	}
	return &keyring{tls: tls, group: ceremony.OpenKeyring(dir, passphrase)}, nil
}

// witnesses reports whether the node cosigns. A node may be set up without witness keys.
func (k *keyring) witnesses() bool { return len(k.group.IDs(keys.PurposeWitness, false)) > 0 }

func keysOf(d *hotline.SignedDirectory) groupKeys {
	return groupKeys{Log: d.Log.ID(), Service: d.Service.ID(), Witness: d.Witness.ID(),
		WitnessPQ: d.WitnessPQ.ID(), Sealing: d.Sealing.ID()}
}

// holds returns an error unless the node can decrypt each of the keys that it uses.
func (k *keyring) holds(g groupKeys) error {
	type named struct {
		purpose string
		id      keys.ID
	}
	list := []named{{keys.PurposeLog, g.Log}, {keys.PurposeService, g.Service}, {keys.PurposeSealing, g.Sealing}}
	if k.witnesses() {
		list = append(list, named{keys.PurposeWitness, g.Witness}, named{keys.PurposeWitnessPQ, g.WitnessPQ})
	}
	for _, key := range list {
		if _, err := k.group.Key(key.purpose, key.id); err != nil {
			return err
		}
	}
	return nil
}

// groupSigner finds its private key when it signs, and fails then if the node lacks it.
type groupSigner struct {
	ring    *ceremony.Keyring
	purpose string
	public  keys.Public
}

func (k *keyring) signer(purpose string, public keys.Public) keys.Signer {
	return groupSigner{k.group, purpose, public}
}

func (s groupSigner) Public() keys.Public { return s.public }

func (s groupSigner) Sign(msg []byte) ([]byte, error) {
	key, err := s.ring.Key(s.purpose, s.public.ID())
	if err != nil {
		return nil, err
	}
	return key.Signing.Sign(msg)
}

// directoryIn returns our directory in force, or that of the documents until the log has one.
func (n *Node) directoryIn(s *ledger.State) *hotline.SignedDirectory {
	if d := s.Directory(s.Self()); d != nil {
		return d
	}
	return n.docs.Directory(hotline.Party(n.cfg.Party))
}

func (n *Node) ownDirectory() (d *hotline.SignedDirectory) {
	n.store.View(func(s *ledger.State) { d = n.directoryIn(s) })
	return d
}

// loggedDirectories returns our directories that the ledger remembers, oldest first.
func (n *Node) loggedDirectories() (list []*hotline.SignedDirectory) {
	n.store.View(func(s *ledger.State) { list = s.Directories(s.Self()) })
	return list
}

func (n *Node) logKey() keys.Signer { return n.keys.signer(keys.PurposeLog, n.ownDirectory().Log) }

func (n *Node) serviceKey() keys.Signer {
	return n.keys.signer(keys.PurposeService, n.ownDirectory().Service)
}

// tenderKey returns the log key of the directory that an entry names: its addressees accept no
// other (SPEC §8.2). Without that key the current one still yields the claims that a desk shows.
func (n *Node) tenderKey(directory uint64) keys.Signer {
	var d *hotline.SignedDirectory
	n.store.View(func(s *ledger.State) { d = s.DirectoryNumber(s.Self(), directory) })
	if d != nil {
		if key, err := n.keys.group.Key(keys.PurposeLog, d.Log.ID()); err == nil {
			return key.Signing
		}
	}
	return n.logKey()
}

// logKeys returns our log keys by the ledger and the documents, retired ones too.
func (n *Node) logKeys() (list []keys.Public) {
	for _, d := range slices.Backward(slices.Concat(n.docs.Of(hotline.Party(n.cfg.Party)), n.loggedDirectories())) {
		if d.KeepsLog() && !slices.Contains(list, d.Log) {
			list = append(list, d.Log)
		}
	}
	return list
}

// backupSigner returns the directory of own's generation whose log key signed the backup in dir. If
// there is none it returns own, and the check of the backup names the fault.
func backupSigner(dir string, docs *ceremony.Documents, own *hotline.SignedDirectory) *hotline.SignedDirectory {
	raw, err := ceremony.ReadFile(filepath.Join(dir, hotline.BackupManifest), hotline.MaxBackupManifest)
	if err != nil {
		return own
	}
	for _, d := range slices.Backward(docs.Of(own.Party)) {
		if d.Generation != own.Generation {
			continue
		}
		if _, err := hotline.OpenBackup(raw, d.Log); err == nil {
			return d
		}
	}
	return own
}

// openSealed opens a body with any of the group's sealing keys. If the key is gone, it says why.
func (n *Node) openSealed(st *hotline.Statement) (blind [32]byte, body []byte, err error) {
	if blind, body, err = n.keys.group.OpenSealed(st); err == nil {
		return blind, body, nil
	}
	readers, _ := seal.Recipients(st.Payload) // err already tells of a malformed payload
	for _, r := range readers {
		if r.Party != n.cfg.Party {
			continue
		}
		for _, d := range n.loggedDirectories() {
			if d.Destroys(r.Key) {
				return blind, nil, hotline.Refuse(hotline.CodeUnreadable,
					"its sealing key was destroyed, as the root key ordered in directory %d of %s", d.Number, d.Party)
			}
		}
	}
	return blind, nil, err
}
