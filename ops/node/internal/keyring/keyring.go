package keyring

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/party/ceremony"
)

// Keyring holds the node's TLS key, and the retired, current and next keys of its group. The
// directory in the ledger selects among them, so all nodes switch keys at the same entry and
// without a restart.
type Keyring struct {
	TLS   *keys.Private
	Group *ceremony.Keyring
	// Cheap is set if a key file had the cost of a test network at the start.
	Cheap bool
	docs  *Documents
}

// Load opens the keys in dir.
func Load(dir string, passphrase []byte, docs *Documents) (*Keyring, error) {
	tls, err := keys.Load(filepath.Join(dir, ceremony.TLSKeyFile), keys.PurposeTLS, passphrase)
	if err != nil {
		return nil, fmt.Errorf("tls key: %w", err)
	}
	k := &Keyring{TLS: tls, Group: ceremony.OpenKeyring(dir, passphrase), docs: docs}
	for _, pattern := range []string{"*", "*/*"} {
		names, _ := fs.Glob(os.DirFS(dir), pattern+ceremony.KeyExt) // the pattern is valid
		k.Cheap = k.Cheap || slices.ContainsFunc(names, func(name string) bool { return keys.IsCheap(filepath.Join(dir, name)) })
	}
	return k, nil
}

// SelectTLSKey sets TLS to the key that the directory lists, and reports whether the node has it.
// Call it before the node starts.
func (k *Keyring) SelectTLSKey(listed keys.Public) bool {
	if k.TLS.Public() == listed {
		return true
	}
	key, err := k.Group.Key(keys.PurposeTLS, listed.ID())
	if err == nil {
		k.TLS = key.Signing
	}
	return err == nil
}

// AnswerKeyQuery tells the leader whether this node holds the group keys that a new directory
// names.
func (k *Keyring) AnswerKeyQuery(g group.Keys) *group.Reply {
	if err := k.CheckHoldsKeys(g); err != nil {
		return &group.Reply{Code: hotline.CodeNotFound, Text: err.Error()}
	}
	return &group.Reply{}
}

// HasWitnessKeys reports whether the node cosigns. A node may be set up without witness keys.
func (k *Keyring) HasWitnessKeys() bool { return len(k.Group.IDs(keys.PurposeWitness, false)) > 0 }

// GroupKeyIDs returns the ids of the group's keys in a directory.
func GroupKeyIDs(d *hotline.SignedDirectory) group.Keys {
	return group.Keys{Log: d.Log.ID(), Service: d.Service.ID(), Witness: d.Witness.ID(),
		WitnessPQ: d.WitnessPQ.ID(), Sealing: d.Sealing.ID()}
}

// CheckHoldsKeys returns an error unless the node can load all the given group keys. Witness keys
// are needed only if the node cosigns.
func (k *Keyring) CheckHoldsKeys(g group.Keys) error {
	type named struct {
		purpose string
		id      keys.ID
	}
	list := []named{{keys.PurposeLog, g.Log}, {keys.PurposeService, g.Service}, {keys.PurposeSealing, g.Sealing}}
	if k.HasWitnessKeys() {
		list = append(list, named{keys.PurposeWitness, g.Witness}, named{keys.PurposeWitnessPQ, g.WitnessPQ})
	}
	for _, key := range list {
		if _, err := k.Group.Key(key.purpose, key.id); err != nil {
			return err
		}
	}
	return nil
}

// hasKeyFile reports whether a key file claims to hold the key. It decrypts nothing.
func (k *Keyring) hasKeyFile(purpose string, id keys.ID) bool {
	return slices.Contains(k.Group.IDs(purpose, false), id) || slices.Contains(k.Group.IDs(purpose, true), id)
}

// lazySigner looks up its private key only when it signs, and fails then if the node lacks it.
type lazySigner struct {
	ring    *ceremony.Keyring
	purpose string
	public  keys.Public
}

// Signer returns a signer for one of the group's keys.
func (k *Keyring) Signer(purpose string, public keys.Public) keys.Signer {
	return lazySigner{k.Group, purpose, public}
}

func (s lazySigner) Public() keys.Public { return s.public }

func (s lazySigner) Sign(msg []byte) ([]byte, error) {
	key, err := s.ring.Key(s.purpose, s.public.ID())
	if err != nil {
		return nil, err
	}
	return key.Signing.Sign(msg)
}

// LogKey returns a signer for the log key in force.
func (k *Keyring) LogKey() keys.Signer { return k.Signer(keys.PurposeLog, k.docs.OwnDirectory().Log) }

// ServiceKey returns a signer for the service key in force.
func (k *Keyring) ServiceKey() keys.Signer {
	return k.Signer(keys.PurposeService, k.docs.OwnDirectory().Service)
}

// TenderKey returns the log key of our directory with this number, because addressees accept a
// tender only under the directory that its entry names (CORE §8.2). If that key is gone it returns
// the current one, so that a desk can still display the tender.
func (k *Keyring) TenderKey(directory uint64) keys.Signer {
	var d *hotline.SignedDirectory
	k.docs.Store.View(func(s *ledger.State) { d = s.DirectoryNumber(s.Self(), directory) })
	if d != nil {
		if key, err := k.Group.Key(keys.PurposeLog, d.Log.ID()); err == nil {
			return key.Signing
		}
	}
	return k.LogKey()
}

// decryptBody opens a body with any of the group's sealing keys. If the key is gone, it says why.
func (k *Keyring) decryptBody(st *hotline.Statement) (blind [32]byte, body []byte, err error) {
	if blind, body, err = k.Group.OpenSealed(st); err == nil {
		return blind, body, nil
	}
	readers, _ := seal.Recipients(st.Payload) // if the payload is malformed, err already says so
	for _, r := range readers {
		if r.Party != string(k.docs.Party) {
			continue
		}
		for _, d := range k.docs.OwnDirectoriesInLedger() {
			if d.Destroys(r.Key) {
				return blind, nil, hotline.Refuse(hotline.CodeUnreadable,
					"its sealing key was destroyed, as the root key ordered in directory %d of %s", d.Number, d.Party)
			}
		}
	}
	return blind, nil, err
}

// OpenStatement decrypts the sealed body of a statement, and checks that it decodes.
func (k *Keyring) OpenStatement(st *hotline.Statement) (blind [32]byte, body []byte, err error) {
	if blind, body, err = k.decryptBody(st); err != nil {
		return blind, nil, err
	}
	if _, err = st.Disclose(blind, body); err != nil {
		return blind, nil, err
	}
	return blind, body, nil
}

// OpenBody decrypts and decodes the sealed body of a statement.
func (k *Keyring) OpenBody(st *hotline.Statement) (hotline.Body, error) {
	blind, body, err := k.decryptBody(st)
	if err != nil {
		return nil, err
	}
	return st.Disclose(blind, body)
}

// OpenNote decrypts the text of a note with whichever of our sealing keys it was sealed to. The
// blind is nil if that fails. A note delays no destruction of a key: erasing is what that is for.
func (k *Keyring) OpenNote(n *hotline.CaseNote) (blind, text []byte, destroyed bool) {
	id, ok := n.SealedTo()
	if !ok {
		return nil, nil, false
	}
	if key, err := k.Group.Key(keys.PurposeSealing, id); err == nil {
		if blind, text, err := n.Open(key.Sealing); err == nil {
			return blind[:], text, false
		}
	}
	return nil, nil, k.docs.OwnDirectory().Destroys(id)
}

// IsSealedToLostKey reports whether a statement is sealed to a key of ours that this node no longer
// holds.
func (k *Keyring) IsSealedToLostKey(st *hotline.Statement) bool {
	if st.SealedPart() == nil {
		return false
	}
	var ours []keys.ID
	for _, d := range k.docs.OwnDirectoriesInLedger() {
		ours = append(ours, d.Sealing.ID())
	}
	return ledger.IsSealedTo(st, ours...) && !ledger.IsSealedTo(st, k.Group.IDs(keys.PurposeSealing, false)...)
}

// SealingKeyOf returns our key to which a statement is sealed, whether this node holds it or not.
// The ledger forgets old directories. Once it has, any key that is said to be ours may be.
func (k *Keyring) SealingKeyOf(st *hotline.Statement) (id keys.ID, ok bool) {
	sealed := st.SealedPart()
	if sealed == nil {
		return id, false
	}
	readers, _ := seal.Recipients(sealed.Payload) // a malformed payload needs no key
	held := k.Group.IDs(keys.PurposeSealing, false)
	for _, r := range readers {
		if slices.Contains(held, r.Key) {
			return r.Key, true
		}
	}

	list := k.docs.OwnDirectoriesInLedger()
	knowsAll := len(list) > 0 && list[0].Number == 1
	for _, r := range readers {
		listed := slices.ContainsFunc(list, func(d *hotline.SignedDirectory) bool { return d.Sealing.ID() == r.Key })
		if listed || !knowsAll && r.Party == string(k.docs.Party) {
			return r.Key, true
		}
	}
	return id, false
}

// CanOpen reports whether this node holds a sealing key, and can decrypt its file.
func (k *Keyring) CanOpen(sealing keys.ID) bool {
	_, err := k.Group.Key(keys.PurposeSealing, sealing)
	return err == nil
}

// IsDestroyed reports whether our log has the order to destroy a sealing key, and this node no
// longer holds it.
func (k *Keyring) IsDestroyed(sealing keys.ID) bool {
	d := k.docs.OwnDirectoryInLedger()
	return d != nil && d.Destroys(sealing) && !slices.Contains(k.Group.IDs(keys.PurposeSealing, false), sealing)
}

// SearchCacheKey returns the key under which an officer's machine seals its search cache. Every
// sealing key of this node goes into it, so destroying one also destroys the caches that may hold
// its bodies.
func (k *Keyring) SearchCacheKey(officer keys.ID) ([]byte, error) {
	ids := k.Group.IDs(keys.PurposeSealing, false)
	slices.SortFunc(ids, func(a, b keys.ID) int { return bytes.Compare(a[:], b[:]) })
	info := append([]byte("hotline/search-cache/1"), officer[:]...)
	var secrets []byte
	for _, id := range ids {
		// Skip a key whose file cannot be decrypted: it cannot have opened any cached body.
		if key, err := k.Group.Key(keys.PurposeSealing, id); err == nil {
			secrets = append(secrets, key.Sealing.Derive(info)...)
		}
	}
	if secrets == nil {
		return nil, hotline.Refuse(hotline.CodeUnreadable, "this node holds no sealing key")
	}
	sum := sha256.Sum256(secrets)
	return sum[:], nil
}

// WasKeyOf reports whether one of our directories in the ledger lists the key for this officer.
func (k *Keyring) WasKeyOf(officer string, id keys.ID) bool {
	return slices.ContainsFunc(k.docs.OwnDirectoriesInLedger(), func(d *hotline.SignedDirectory) bool {
		o := d.Officer(id)
		return o != nil && o.Name == officer
	})
}

// DescribeMissingRetiredKeys describes the keys of earlier directories that this node lacks, or
// returns "".
func (k *Keyring) DescribeMissingRetiredKeys() (alarmText string) {
	list := k.docs.OwnDirectoriesInLedger()
	var missing []string
	for i, d := range list[:max(len(list)-1, 0)] {
		newest, later := list[len(list)-1], list[i+1]
		if d.Sealing == later.Sealing || newest.Destroys(d.Sealing.ID()) {
			continue // the sealing key did not change, or the party ordered it destroyed
		}
		if !k.hasKeyFile(keys.PurposeSealing, d.Sealing.ID()) {
			missing = append(missing,
				fmt.Sprintf("the sealing key of directory %d, so the bodies of that time are unreadable there",
					d.Number))
		} else if !k.hasKeyFile(keys.PurposeLog, d.Log.ID()) {
			missing = append(missing,
				fmt.Sprintf("the log key of directory %d, so it cannot deliver the statements of that time", d.Number))
		}
	}
	if len(missing) == 0 {
		return ""
	}
	return "the node lacks " + strings.Join(missing, ", and ")
}
