// Package store keeps the ledger on this node's disk: its state, and the log files and index
// derived from it. It makes no decisions and sends nothing.
//
// Start with [Store]. Raft calls its Apply, Snapshot and Restore methods (apply.go). When a
// snapshot puts the state ahead of the files, the missing entries are fetched from another node
// (history.go). An index finds statements by id and kind (index.go), and recent commands are cached
// in memory (recent.go). search.go has the searches by id, time and position.
//
// # Durability
//
// A command is durable once it is in the Raft log. The ledger's entries follow from the commands,
// and are kept in the files of a Merkle tree, called tiles. So a warning need not wait for the
// tiles to be synced. They are synced before each snapshot, after which Raft may drop the commands.
// At a start, the store cuts the tiles back to the snapshot, and Raft applies the later commands
// again (apply.go).
//
//   - A snapshot holds the ledger's state, with the few hashes that are needed to extend the tree.
//     It holds no past entries.
//   - A node that gets a snapshot fetches those entries from its group, and checks them against the
//     tree's root. Until then it signs no tender or receipt. A marker file tells the next start if
//     the fetched entries were never checked (history.go).
//   - After a start, the state is that of the last snapshot until the group has a leader. It may
//     show duties that were done long ago, so the node pages for them only after it has caught up
//     (startAfterReplay in package node).
//   - Before the node signs a proof, it reads the entry and its Merkle path back from disk and
//     recomputes the root (read.go). So it never signs what its files could not prove later.
//   - If a new node refuses to start, the store is not opened and writes nothing. That matters
//     because "hotlined found", which prepares the first node of a new group, needs an empty data
//     directory.
//
// # Index
//
// In a convention of twenty parties, an idle party writes 6 million entries in ten years. Nearly
// all of them are line tests, the regular tests of its connections.
//
//   - The index (index.go) finds statements by id and by kind, so no list walks through line tests.
//   - It is a few sorted, immutable files, and files of similar size are merged. A start opens them
//     and reads nothing.
//   - Each row has a checksum. A lookup that meets damage answers "ask again", and that part is
//     built again from the log.
//   - After a crash the node indexes up to 16,384 of the last entries again. If an upgrade has
//     changed the index's format, the node rebuilds it from the whole log, and serves requests
//     meanwhile.
//   - These still grow with the log: the daily check of all files (20 minutes for 5 GB), the check
//     of a whole log on a new node, and the list of tile names at a start.
//
// # Speed
//
// recent.go caches the last commands with their results, because the node needs the same bytes a
// moment later to verify signatures and to open bodies. The cache never replaces the read from disk
// before a signature.
//
// Store.Judge gives the code that verifies signatures its own copy of the conventions and
// directories. So Apply need not wait while signatures are verified.
//
// Reading a recent entry back takes one read, because the tile store remembers the offsets of the
// entries in its newest files.
package store
