//go:build !pkcs11 || !cgo

package token

import (
	"fmt"

	"example.org/hotline/crypto/keys"
)

// Key is a signing key in a token. This build has none.
type Key struct{}

func unsupportedError(a Address) error {
	return fmt.Errorf("%w: %q: install a build with tokens (go build -tags pkcs11, with cgo)", ErrBuild, a.Token)
}

// Open returns ErrBuild.
func Open(a Address, pin []byte) (*Key, error) { return nil, unsupportedError(a) }

// Create returns ErrBuild.
func Create(a Address, _ keys.Algorithm, pin []byte) (*Key, error) { return nil, unsupportedError(a) }

// OpenAndTestSigning returns ErrBuild.
func OpenAndTestSigning(a Address, pin []byte) (*Key, error) { return nil, unsupportedError(a) }

// Inspect returns ErrBuild.
func Inspect(a Address) (keys.Public, error) { return keys.Public{}, unsupportedError(a) }

// Public returns no key.
func (*Key) Public() keys.Public { return keys.Public{} }

// Sign returns ErrBuild.
func (*Key) Sign([]byte) ([]byte, error) { return nil, ErrBuild }

// Close does nothing.
func (*Key) Close() error { return nil }
