// Package keys implements Hotline's keys: signing keys (Ed25519, ES256, ML-DSA-44), sealing keys
// (HPKE with X25519 and ML-KEM-768), their encrypted files, and TLS configurations that pin a
// peer's public key. [Load] reads a key file and [Generate] makes a new key.
//
// A public key is a small value with a single encoding, so it can be compared with == and used as a
// map key. Signatures are not malleable: ECDSA signatures with a high s are rejected. An error
// concerns only one call, and is never a reason to stop the process.
package keys
