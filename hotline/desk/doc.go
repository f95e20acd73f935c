// Package desk (public only because it was released; use ops/client) implements the protocol
// between an officer's machine and the nodes of the officer's own group (SPEC §12). It runs over
// QUIC with mutual TLS, using the officer's key and the node's key from the directory. Start with
// [Client] on the officer's side and [Serve] on the node's side.
//
// A Client leaves a node that is not current for one that is. If there is none, the answers are
// marked [Stale]; [TrackStale] collects these marks.
//
// An [Act] keeps answers for the length of one command or view, and [Client.Expect] asks for many
// at once, so that a desk far from its nodes needs few round trips.
//
// Each stream carries one request and one or more replies. A message is a four-byte big-endian
// length followed by a [Request] or [Reply] in canonical CBOR.
//
// rights.go lists which roles may send each request, and a [Host] answers them. An officer's
// private key never leaves the officer's machine: statements arrive already signed.
package desk
