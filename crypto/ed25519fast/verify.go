// Package ed25519fast verifies Ed25519 signatures by calling the standard library.
//
// Deprecated: Use crypto/ed25519.
package ed25519fast

import "crypto/ed25519"

// Verify reports whether sig is a valid signature of msg by the public key. A key of the wrong
// length verifies nothing.
//
// Deprecated: Use [ed25519.Verify], which panics on such a key.
func Verify(key string, msg, sig []byte) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(ed25519.PublicKey(key), msg, sig)
}
