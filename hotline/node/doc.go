// Package node (public only because it was released; use ops/client) is a party's daemon. It owns
// the socket, the clock, the disk and the keys, and carries out what package ledger decides.
//
// A [Node] only wires components together, starts them and stops them. No component holds the Node:
// each names the few things it needs. Start reading at [Open]. Three files do the wiring, and
// routes.go passes incoming connections, requests and effects to the right component. Names that
// end in a slash are packages in internal.
//
// core.go wires what everything else depends on:
//
//	group/        Raft membership: ask the leader, propose, confirm the time
//	documents/    the convention and directories that apply
//	roster/       who may connect
//	keyring/      private keys, their rotation and destruction
//	heads/        whether this node may sign without forking the log
//	membership/   adds, promotes and removes nodes
//	composer/     statements that the group makes without an officer
//	commands.go   the leader's checks before it proposes
//	leader.go     carries out effects and commits deadlines
//
// peers.go wires what talks to other parties:
//
//	endpoint/     the sockets and their connections
//	deliver.go    sends our statements until they have a receipt
//	receive.go    commits a peer's statements and documents
//	receipt.go    signs tenders, receipts and checkpoints
//	envelope.go   statements that travel without a line
//	relay.go      envelopes by way of a third party
//	gateway/      envelopes as files and mail
//	filestore/    sealed files
//
// services.go wires what serves our own people and checks our log:
//
//	desks/        answers officers' requests
//	pager/        wakes people
//	sensors/      turns sensor output into hits
//	readiness/    whether the party can warn and be warned
//	witness/      cosigns peers' checkpoints, and collects cosignatures of ours
//	record/       serves the log over HTTP
//	integrity/    verifies signatures and files in the background
//
// [Found], [Restore] and [Recover] prepare the data directory of a stopped node.
package node
