// Package desk implements the protocol between an officer's machine and the nodes of the officer's
// own group (SPEC §12). It runs over QUIC with mutual TLS, using the officer's key and the node's
// key from the directory. Start with [Client] on the officer's side and [Serve] on the node's side.
//
// A Client leaves a node that is not current for one that is. If there is none, the answers are
// marked [Stale]; [TrackStale] collects these marks.
//
// An [Act] keeps answers for the length of one command or view, and [Client.Expect] asks for many
// at once, so that a desk far from its nodes needs few round trips. The calling code still asks
// step by step. If it has not announced a question, that costs another round trip, but the result
// is the same.
//
// Each stream carries one request and one or more replies. A message is a four-byte big-endian
// length followed by a [Request] or [Reply] in canonical CBOR.
//
// rights.go lists which roles may send each request, and a [Host] answers them. An officer's
// private key never leaves the officer's machine: statements arrive already signed.
//
// # Stale answers
//
// A node that cannot catch up, or lacks part of its log, marks each answer as stale
// (ops/node/internal/desks/dispatcher.go). The leader confirms with a quorum that it still leads,
// so a deposed one marks its answers too. Every request of every desk passes exchange in
// failover.go, which then probes the other nodes and moves to a current one. If there is none, the
// answer counts, and its mark goes into the request's context (desk.TrackStale). A command, a page
// of the console and client.Read each look there once, so no query needs code for it.
//
// An officer's watch also leaves a node that sends no packet for a second.
//
// Other programs use [example.org/hotline/ops/client].
package desk
