// Package link carries bytes between nodes of different parties: statements with their tenders one
// way, receipts the other, and documents that one side lacks (SPEC §9). Start with Line and its
// Host.
//
// It verifies no statement and decides nothing: its cargo is opaque and bounded. The node admits
// peers by the committed directories; the ledger judges statements.
//
// The package has three layers. Frames (frame.go) are one question or one answer in one encoding
// and one size. The sender's Outbox and the receiver's Inbox (session.go, inbox.go) are pure: they
// choose time and path of each delivery, and bound the intake. The Line (line.go, peer.go, quic.go)
// keeps the connections of all peers open and runs exchanges on them.
package link
