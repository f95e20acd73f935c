// Package membership decides which nodes vote in the Raft group, and has them help a leader that
// cannot do its work. Start with [Manager], which makes the group follow the list of nodes in our
// directory.
//
// # Replacing machines
//
// The nodes' addresses come from our newest proven directory, in the ledger or in the documents
// folder. Directories come through the leader, and a node accepts only a leader that it knows from
// a directory. So a node that has missed a directory might never accept the new machine that could
// send it. Four rules keep a group working while its machines are replaced (node_changes.go):
//
//   - A node without a leader asks the others for a newer directory, and verifies it.
//   - Each node takes a snapshot when the directory's nodes change, so a restart knows them.
//   - While a new node leads, the followers offer the directory to the peers, which may not know
//     that node yet.
//   - A node that leaves the directory is shut out at once, since it may be stolen. If the others
//     have no quorum without it, it is admitted again until the group can remove it.
//
// The leader adds nodes, promotes them when they have caught up, and removes them. Technicians only
// sign a directory, as with hotline node add. A command to the leader could contradict it.
//
// # Helping the leader
//
// Raft notices only a dead leader. But a leader may run and still be unable to work, for example
// because its site has lost the uplink. A [Carrier] then has another voter send its requests to the
// peers (carrier.go). [HandOver] moves the lead to another node if the leader is stuck, has a slow
// disk, or cannot be dialled (handover.go).
package membership
