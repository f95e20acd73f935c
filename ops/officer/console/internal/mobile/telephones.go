package mobile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/fault"
)

const (
	listFile     = "telephones.json" // in the officer's home
	maxListBytes = 1 << 20
	maxPaired    = 4
	maxRemoved   = 4   // removed telephones whose acts stay on the list
	maxActs      = 100 // of one telephone
)

// List holds an officer's telephones under one convention.
type List struct {
	Stopped    bool        `json:"stopped,omitempty"`
	Telephones []Telephone `json:"telephones"` // the newest first
}

// Telephone is a passkey that the officer has paired.
type Telephone struct {
	ID        string       `json:"id"`                   // of the credential, in base64url
	PublicKey []byte       `json:"public_key,omitempty"` // a COSE key; empty once removed
	Name      string       `json:"name"`
	Synced    bool         `json:"synced,omitempty"`   // the passkey may be copied to other devices
	Releases  bool         `json:"releases,omitempty"` // the officer lets it release drafts
	Paired    hotline.Time `json:"paired"`
	Removed   hotline.Time `json:"removed,omitempty"`
	Tried     hotline.Time `json:"tried,omitempty"`   // its last trial that succeeded
	Acts      []Act        `json:"acts,omitempty"`    // the newest first
	Earlier   int          `json:"earlier,omitempty"` // acts that are no longer listed
}

// Act is something that the console has done for a telephone.
type Act struct {
	Kind    ActKind       `json:"kind"`
	At      hotline.Time  `json:"at"`
	Peer    hotline.Party `json:"peer"`
	Subject string        `json:"subject,omitempty"` // id of the statement that it is about
	// Unsure is set if the group's answer was lost, so that the act may not have taken place.
	Unsure bool `json:"unsure,omitempty"`
}

// ActKind names what a telephone can have done.
type ActKind string

const (
	acknowledge  ActKind = "acknowledge"
	release      ActKind = "release"
	telephoned   ActKind = "telephoned"
	callDirector ActKind = "director"
	trial        ActKind = "trial"
)

// Paired returns the telephones that have not been removed.
func (l *List) Paired() []Telephone {
	return slices.DeleteFunc(slices.Clone(l.Telephones), func(t Telephone) bool { return t.Removed != 0 })
}

// InUse reports whether some telephone may read and sign.
func (l *List) InUse() bool { return !l.Stopped && len(l.Paired()) > 0 }

func (l *List) findPaired(id string) *Telephone {
	for n := range l.Telephones {
		if t := &l.Telephones[n]; t.ID == id && t.Removed == 0 {
			return t
		}
	}
	return nil
}

// findUsable returns a telephone that may read and sign now, or nil.
func (l *List) findUsable(id string) *Telephone {
	if l.Stopped {
		return nil
	}
	return l.findPaired(id)
}

func (l *List) remove(id string, now hotline.Time) {
	t := l.findPaired(id)
	if t == nil {
		return
	}
	t.Removed = now
	t.PublicKey = nil
	kept := 1 // the one just removed, whose acts matter most after a theft
	l.Telephones = slices.DeleteFunc(l.Telephones, func(t Telephone) bool {
		if t.Removed == 0 || t.ID == id {
			return false
		}
		kept++
		return kept > maxRemoved
	})
}

// resume ends a stop, and removes each telephone whose id is not among keep. Telephones are stopped
// when one is missing, so none comes back unless the officer has it.
func (l *List) resume(keep []string, now hotline.Time) {
	for _, t := range l.Paired() {
		if l.Stopped && !slices.Contains(keep, t.ID) {
			l.remove(t.ID, now)
		}
	}
	l.Stopped = false
}

// record adds acts to a telephone, even if it was removed while they were under way.
func (l *List) record(id string, acts []Act) {
	n := slices.IndexFunc(l.Telephones, func(t Telephone) bool { return t.ID == id })
	if n < 0 {
		return
	}
	t := &l.Telephones[n]
	all := slices.Concat(acts, t.Acts)
	t.Acts = all[:min(len(all), maxActs)]
	t.Earlier += len(all) - len(t.Acts)
}

// signedList is the content of listFile.
type signedList struct {
	List      json.RawMessage `json:"list"`
	Signature []byte          `json:"signature"`
}

// telephoneFile keeps a List under the officer's signature, so that whoever can only write to the
// home directory cannot pair a telephone. It reads the file at each use, because another console
// of the officer may have removed one.
type telephoneFile struct {
	path string
	key  keys.Signer
	// previous is the officer's key before that, or nil. It may have been stolen, so its list
	// counts as stopped until the officer has seen it and allows the telephones again.
	previous *keys.Public
	// scope begins each signed message. No statement or handshake begins like it, and it keeps a
	// list from being used under another convention or name.
	scope []byte

	mu sync.Mutex
}

func newTelephoneFile(s *session.Session, host string) *telephoneFile {
	return &telephoneFile{path: filepath.Join(s.Settings.Home, listFile), key: s.Key, previous: s.PreviousKey(),
		scope: fmt.Appendf(nil, "hotline/telephones/1\x00%s\x00%s\x00", s.Settings.Pin, host)}
}

// errNotOurList means that the file was changed, or signed with another key or for another site.
// It is made on first use, because its text loads the codebook, which would slow every command.
var errNotOurList = sync.OnceValue(func() error {
	return fault.Say(fault.CodeFile, "pair the telephones again", "mobile-list")
})

// read returns the list. After an error that is empty. It takes no lock, because the file is
// replaced at once, and a slow token must not hold up the desk's pages.
func (f *telephoneFile) read() (List, error) {
	text, err := chain.ReadFile(f.path, maxListBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return List{}, nil
	}
	if err != nil {
		return List{}, err
	}
	var signed signedList
	var compact bytes.Buffer
	var l List
	if json.Unmarshal(bytes.TrimPrefix(text, []byte("\ufeff")), &signed) != nil ||
		json.Compact(&compact, signed.List) != nil ||
		json.Unmarshal(signed.List, &l) != nil {
		return List{}, errNotOurList()
	}
	message := slices.Concat(f.scope, compact.Bytes())
	if f.key.Public().Verify(message, signed.Signature) == nil {
		return l, nil
	}
	if f.previous == nil || f.previous.Verify(message, signed.Signature) != nil {
		return List{}, errNotOurList()
	}
	l.Stopped = true
	return l, nil
}

func (f *telephoneFile) write(l *List) error {
	list, err := json.Marshal(l)
	if err != nil {
		return err
	}
	signature, err := f.key.Sign(slices.Concat(f.scope, list))
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(signedList{list, signature}, "", "\t")
	if err != nil {
		return err
	}
	return keys.Replace(f.path, text, 0o600)
}

// update changes the list and signs it. A list that is not ours counts as empty, and is replaced.
func (f *telephoneFile) update(change func(*List) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	l, err := f.read()
	if err != nil && !errors.Is(err, errNotOurList()) {
		return err
	}
	if err := change(&l); err != nil {
		return err
	}
	return f.write(&l)
}

// restrict is update for a change that takes access away. That must work even when the key cannot
// sign, as with a token that was taken out: the list is then deleted.
func (f *telephoneFile) restrict(change func(*List)) error {
	err := f.update(func(l *List) error {
		change(l)
		return nil
	})
	if err == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if os.Remove(f.path) != nil {
		return err
	}
	return fault.Say(fault.CodeKey, "pair the telephones again", "mobile-all-removed")
}
