// Package keys holds private keys and trusted public keys: signing keys (Ed25519, ES256,
// ML-DSA-44), sealing keys (HPKE with X25519 and ML-KEM-768), their encrypted files, and the TLS
// settings that pin a peer by its public key. Start with Load for a key file and Generate for a new
// key.
//
// A public key is a small comparable value with one encoding. So keys can be compared with ==, used
// as map keys, and counted. A signature has one encoding, too: the package refuses the second form
// of ECDSA. An error refuses one request, and is never a reason to stop the process.
package keys
