// Package testnet runs networks of parties for demonstrations and tests. Each node is a separate
// process on loopback, with keys, documents and configuration as in production. Officers act only
// through the desk protocol, with their own keys; nothing here reaches into a node.
//
// This package only forwards to the packages below internal/. Each verb of
// cmd/testnet has one:
//
//	story       up: the demonstration, its report, and the desks to practise at
//	bench       bench: the figures of this machine, each beside its floor
//	faults      faults: each promise under kills, cuts, stalled disks and flipped bits
//	departures  departures: a party violates the protocol, and the auditor must see it
//	lifetime    lifetime: the technician's jobs of ten years, with the manuals' commands
//	partner     partner: the other party for people who practise the setup
//	conform     conform: the checks of another implementation
//
// They share these:
//
//	network     parties, their nodes as processes, their officers, and proxies that cut lines
//	invariants  what must hold in exported logs, with a second derivation of the duties
//	builds      programs from edited sources, or from a released commit
//	disk        loop devices that fill, stall or lose power, and saved copies of a folder
//	light       many parties without nodes in one process
//	netns, wan  network namespaces, and slow or lossy lines between them
//	nats        the server with which bench compares
//
// Only tests use crawl (labels on every way out of the programs), verifier (the second auditor) and
// world (daemons on virtual time, for the folders night and virtual). The program plant measures
// which faults the tests would catch.
//
// The tests that need daemons as processes are in this folder, because each further test program
// would link the whole product again.
package testnet
