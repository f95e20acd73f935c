// Package testnet is the map of this folder, which runs networks of parties for demonstrations and
// tests. Start at package network. There each node is a separate process on loopback, with keys,
// documents and configuration as in production. Officers act only through the desk protocol, with
// their own keys.
//
// Each verb of cmd/testnet has its code in one package:
//
//	story       up: the demonstration, its report, and the desks to practise at;
//	            partner: the other party for people who practise the setup
//	practice    practice: five guided tasks for a new officer
//	bench       bench: the figures of this machine, each beside its floor
//	faults      faults: each promise under kills, cuts, stalled disks and flipped bits
//	departures  departures: a party violates the protocol, and the auditor must see it
//	lifetime    lifetime: the technician's jobs of ten years, with the manuals' commands
//	conform     conform: the checks of another implementation
//
// They share these:
//
//	network     parties, their nodes as processes, their officers, and proxies that cut lines;
//	            also disks that fail, and programs from edited sources or a released commit
//	invariants  what must hold in exported logs, with a second derivation of the duties
//	light       many parties without nodes in one process
//	wan         network namespaces, and slow or lossy lines between them
//
// These serve tests, here and elsewhere in the module:
//
//	virtual     packets in memory, so that nodes and desks run on virtual time
//	world       a network of parties on virtual time, and the night game in it
//	far         counts the round trips of a desk that is far from its nodes
//	desktest    an officer's session at a node whose answers the test writes
//	browser     drives Chromium
//	outside     programs and schemas by others, and the second verifier
//	hazard      power cuts, files that ask for much work, and requests that break off
//	quick       makes a test program quick and repeatable
//	long        lets an ordinary run skip slow tests
//
// The tests in tidy hold the repository to its rules. The program plant measures which faults the
// tests would catch.
//
// This package has only tests: those that need daemons as processes. They are together because each
// further test program would link the whole product again. crawl_*_test.go check the labels on
// every way out of the programs.
package testnet
