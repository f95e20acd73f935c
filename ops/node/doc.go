// Package node is a party's daemon. It owns the socket, the clock, the disk and the keys, and
// carries out what package ledger decides.
//
// A [Node] only wires components together, starts them and stops them. No component holds the Node:
// each names the few things it needs. Start reading at [Open]. Three files do the wiring, and
// routes.go passes incoming connections, requests and effects to the right component. Names that
// end in a slash are packages in internal.
//
// core.go wires what everything else depends on:
//
//	group/        Raft membership: ask the leader, propose, confirm the time. It also notices a
//	              loop that stands still, a slow disk, and a jump of the wall clock
//	keyring/      the convention and directories that apply; private keys, their rotation and
//	              destruction
//	guard/        whether this node may sign without forking the log
//	membership/   adds, promotes and removes nodes; other voters deliver or lead when the leader
//	              cannot
//	composer.go   statements that the group makes without an officer
//	commands.go   the leader's checks before it proposes
//	notes.go      chooses the form of a note's command, so that none is dropped
//	leader.go     carries out effects and commits deadlines
//
// peers.go wires what talks to other parties:
//
//	endpoint/     the sockets, who may connect, and their connections
//	deliver.go    sends our statements until they have a receipt
//	receive.go    commits a peer's statements and documents
//	receipt.go    signs tenders, receipts and checkpoints
//	signing.go    keeps them back while the node may have gone back in time
//	envelope.go   statements that travel without a line
//	relay.go      sends envelopes through a third party. relay_recorder.go confirms to a sender
//	              that we have forwarded its envelope. relay_directories.go passes on the
//	              sender's older directories, which the addressee may need to verify it
//	guard/        refuses what a peer's retired key sends in envelopes
//	gateway/      envelopes as files and mail
//	filestore/    sealed files
//
// services.go wires what serves our own people and checks our log:
//
//	desks/        answers officers' requests
//	attention/    lists who must act now
//	board/        gathers the facts for that list, and checks each second for pages that are due
//	pager/        wakes people; a follower does so if the leader cannot. It also keeps officers'
//	              addresses, and tells an outside service that the group can wake somebody
//	reload.go     replaces the page channels of a running node
//	sensors/      turns sensor output into hits; confine/ runs the parsers
//	readiness/    whether the party can warn and be warned; reminds the technicians
//	witness/      cosigns peers' checkpoints, collects cosignatures of ours, and serves the
//	              newest over HTTP
//	guard/        verifies signatures and files in the background
//	backups/      the node's own backups
//
// [Found], [Restore] and [Recover] prepare the data directory of a stopped node. The tests of a
// component get a ledger, a group and a line from nodetest/.
//
// # Delivery
//
// Any node of a party takes a peer's statement, but must pass it to its leader to commit it. So
// each answer names the leader, and the sender tries that node first next time, which saves two
// hops. The sender need not verify the name: a node that lies about it only slows its own party.
//
// If a statement has waited too long for its receipt, the leader asks the other parties in turn to
// relay it. It does so at once for a FLASH if the line, the direct connection to the addressee, is
// down. The statement travels in an envelope, the same encrypted file that a courier would carry,
// and the answer brings the receipt. From suite 2 on, the relaying party confirms its part to the
// sender in a statement.
//
// The leader opens each received body, and tells the sender if no officer could read it
// (body_checker.go). That work waits while the node is busy with new statements.
//
// # Recovery
//
// recover.go and redeliver.go bring a party back after its nodes have lost their data, or have gone
// back in time. If no copy of the log has all that the party has signed, the party must begin a new
// log, called the next generation.
//
//   - Backups and data directories are both sources (recover_sources.go). The longest is restored,
//     and all give their suspensions, addresses and ladders (recover_carry.go).
//   - To find out what it has signed, the party runs an ordinary node that is forbidden to sign.
//     Peers show their newest proofs when they connect, as they always do. So two parties that
//     recover at the same time do not wait for each other.
//   - Some peers may not answer. The root key's holders accept that by signing the directory of the
//     next generation, so no other kind of document is needed.
//   - One node starts alone and the others join it, which needs no change to their configurations.
//   - Peers send their unacknowledged statements again. Their ledgers need no rule for that,
//     because a delivery is safe to repeat.
//
// # Tuning
//
// A node with little work limits itself to one processor (tune.go). Otherwise Go would wake a
// second one for each short step of a delivery. Once its work fills more than three quarters of
// that processor, the node uses all of them.
//
// GOGC is not raised: a larger heap costs memory, and its page faults delay deliveries. Builds are
// not profile-guided: that showed no sure gain, and compiles all packages a second time.
//
// Other programs use [example.org/hotline/ops/client].
package node
