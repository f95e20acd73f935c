// Package store keeps the ledger on this node's disk: its state, and the log files and index
// derived from it. It makes no decisions and sends nothing.
//
// Start with [Store]. Raft calls its Apply, Snapshot and Restore methods (apply.go). When a
// snapshot puts the state ahead of the files, the missing entries are fetched from another node
// (history.go). An index finds statements by id and kind (index.go), and recent commands are cached
// in memory (recent.go).
//
// # Durability
//
// The Raft log is the durable copy. The ledger's tile files are derived from it. They are written
// without a sync while a notification is under way, synced before a snapshot names their size, and
// cut back and rebuilt at start (apply.go).
//
//   - A snapshot holds the open state and the size and edge of the tree, but no history.
//   - A node that restores from a snapshot fetches the history from its group and checks the root.
//     Until then it is not caught up and makes no tender or receipt. A mark on disk keeps unchecked
//     history from outliving the process (history.go).
//   - After a start the state is that of the last snapshot, until the group has a leader. Only then
//     do repeats and the board page anybody (startAfterReplay in package node).
//   - Before each signature, the node reads the entry and its path back from disk and recomputes
//     the root (read.go). Memory only saves the decoding if the bytes are the same.
//   - A start reads documents and keys, concurrently the edge of the ledger's files, and then the
//     whole Raft log. A first start that is refused writes nothing, so "hotlined found" can still
//     follow.
//
// # Index
//
// An idle party of twenty writes 6 million entries in ten years, nearly all of them line tests.
//
//   - The index (index.go) finds statements by id and by kind, so no list walks through line tests.
//   - It is a few sorted, immutable files, merged like the digits of a binary counter. A start
//     opens them and reads nothing.
//   - Each row has a checksum. A lookup that meets damage answers "ask again", and that part is
//     built again from the log.
//   - After a crash the node reads the last 16,384 entries again. The first start after an upgrade
//     from index.db, or from files of another index version, reads the whole log, while it serves.
//   - These still grow with the log: the daily scrub (20 minutes for 5 GB), the check of a whole
//     log on a new node, and the list of tile names at a start.
//
// # Speed
//
// Memory speeds up reading, never signing. recent.go keeps the last commands with their results,
// because the check after the commit, the check of a receipt and the opening of a body need the
// same bytes a moment later. A command's parts are parsed once (ledger.Command).
//
// Verification never blocks the state. It runs concurrently with Apply, on a copy of the documents
// (Store.Judge).
//
// A signed entry is read back with one read. The tile store writes a bundle from memory and
// remembers the offsets of the last 64.
//
// Public only because it was released.
package store
