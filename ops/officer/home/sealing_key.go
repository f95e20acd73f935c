package home

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// The work in an officer's home directory is sealed: unsent forms, the lists of a flood, and
// statements that wait for a receipt. These repeat what a case holds, so they are sealed as the
// search cache is. Our group derives the secret from its sealing keys and the officer's key, and
// this machine never stores it.

// KeyPurpose keeps the keys of different kinds of files apart. Stored files depend on these
// strings.
type KeyPurpose string

// The purposes.
const (
	ForForms     KeyPurpose = "hotline/unsent-forms/1"
	ForFloods    KeyPurpose = "hotline/floods/1"
	ForSubmitted KeyPurpose = "hotline/submitted/1"
)

// SealingKey seals the files of one purpose.
type SealingKey [sha256.Size]byte

// KeySource says whose keys are wanted, and whom to ask.
type KeySource struct {
	Client      *desk.Client
	Directories []*hotline.SignedDirectory // of our party, the oldest first
	Officer     string
	Key         keys.Public // the one in use
}

// FetchKey returns the key for new files. It returns nil if the node is too old, or the officer may
// not read all bodies.
func FetchKey(ctx context.Context, s KeySource, p KeyPurpose) (*SealingKey, error) {
	return fetch(ctx, s, p, nil)
}

// maxEarlier limits the requests of FetchEarlierKeys.
const maxEarlier = 4

// FetchEarlierKeys returns the keys of the files that the officer left before getting a new key.
func FetchEarlierKeys(ctx context.Context, s KeySource, p KeyPurpose) (list []SealingKey, _ error) {
	former := FormerKeys(s)
	for _, public := range former[:min(len(former), maxEarlier)] {
		key, err := fetch(ctx, s, p, new(public.ID()))
		if err != nil {
			return list, err
		}
		if key != nil {
			list = append(list, *key)
		}
	}
	return list, nil
}

func fetch(ctx context.Context, s KeySource, p KeyPurpose, earlier *keys.ID) (*SealingKey, error) {
	r, err := s.Client.Do(ctx, &desk.Request{CacheKey: &desk.CacheKeyRequest{Earlier: earlier}})
	switch hotline.CodeOf(err) {
	case hotline.CodeDenied, hotline.CodeNotFound:
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if r.CacheKey == nil {
		return nil, desk.ErrAnswer
	}
	return new(SealingKey(sha256.Sum256(append([]byte(p), r.CacheKey.Key...)))), nil
}

// FormerKeys returns the keys that the officer had before the one in use, the newest first.
func FormerKeys(s KeySource) (list []keys.Public) {
	inUse := false
	for _, d := range slices.Backward(s.Directories) {
		switch o := d.OfficerByName(s.Officer); {
		case o == nil:
		case o.Key == s.Key:
			inUse = true
		case inUse && !slices.Contains(list, o.Key):
			list = append(list, o.Key)
		}
	}
	return list
}

// Seal encrypts the content of the file with a name.
func (k SealingKey) Seal(name string, content []byte) []byte {
	return k.aead().Seal(nil, nil, content, []byte(name))
}

// Unseal returns the content of the file with a name, or nil if none of the keys has sealed it.
func Unseal(name string, sealed []byte, candidates ...SealingKey) []byte {
	for _, k := range candidates {
		if content, err := k.aead().Open(nil, nil, sealed, []byte(name)); err == nil {
			return content
		}
	}
	return nil
}

func (k SealingKey) aead() cipher.AEAD {
	block, err := aes.NewCipher(k[:])
	if err != nil {
		panic("homekey: " + err.Error()) // the size of the key is right
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic("homekey: " + err.Error())
	}
	return aead
}
