// Package link is the transport between nodes of different parties (CORE §9 and SPEC §9). It
// carries statements with their tenders, the receipts for them, and documents that one side lacks.
// Start with [Line] and its [Host].
//
// Payloads are opaque and limited in size. The package verifies no statement: the node
// authenticates peers against the committed directories, and the ledger judges statements.
//
// There are three layers. A frame (frame.go) is one [Question] or [Answer], canonically encoded and
// padded. The sender's [Outbox] (outbox.go) schedules deliveries and retries, and the receiver's
// [Inbox] (inbox.go) limits the rate; both are free of I/O and take the time as an argument. The
// [Line] (line.go, peer.go, ask.go) keeps connections to all peers open and runs the exchanges on
// them.
package link
