// Package pager wakes officers. Other packages decide that a page is due, and package page has the
// channels, such as a telephone exchange or a mail server. This package chooses the channels,
// retries, and makes sure that some node of the group sends the page (SPEC §6.10 and §6.19). Start
// with [Pager].
//
// # Sending a page
//
// A party's ladder says whom to page at each step (rung) towards a deadline. It may also name
// channels for an officer; if not, the node's first channel is used. These are the officer's "own"
// channels, and all others are "spares". The pager tries the own channels and then the spares,
// until one takes the page (routes.go, deliver.go). If none does, it tries again for about eight
// minutes. If only a spare does, it tries the own channels for as long, because a spare may wake
// nobody (spare.go). An urgent page that nobody has answered goes over every channel at once
// (everywhere.go).
//
// If the own channels still lack the page after that first series, it gets single attempts at
// growing pauses for as long as it is open (later.go). A channel that may have delivered the page
// without saying so gets only a limited number of them (copies.go).
//
// One loop does this for every page (jobs.go). It reads the open pages from a source, and starts a
// job for each one that is due. There are three sources:
//
//   - The rungs of ladders (logged.go). The leader logs its intent before it sends such a page, and
//     the result afterwards. So a new leader finds in the log what is unfinished.
//   - Calls, which are all other reasons to wake somebody, such as a draft that waits (calls.go).
//     They are not logged, so the nodes tell each other which have gone out (sent.go).
//   - The pages that a follower sends in the leader's place (standin_pages.go).
//
// Every source describes a page as a ledger.Paging, which says how far the page has got, so the
// loop treats all three alike. For a rung, the ledger keeps that progress. The other two sources
// keep it in memory, in the type delivery.
//
// When many duties towards one party are open, their pages are merged (merge.go).
//
// # When the leader's page fails
//
// A channel may fail on the leader alone, for example because its site has lost the telephone line.
// So each follower checks the leader once a second (standin.go):
//
//  1. It works out from its own copy of the ledger which pages are due (type need).
//  2. It asks the other nodes how far their pages have got for each officer (type pageReport).
//  3. It decides for each officer whether to send the page itself, by the table followersRule. The
//     officers who still need the page are called a gap.
//  4. It waits for its turn, so that two followers do not call at once, and then pages them.
//
// In doubt a follower sends, because a second call is better than none. Without a fault, nobody is
// paged twice.
//
// # Upkeep
//
// An on-call service keeps a page open as an incident. The pager refreshes and ends those
// (unresolved.go), also after the node that opened them has stopped (incidents.go). It tests each
// channel daily (selftest.go), and remembers across restarts which ones fail (failing.go).
//
// An [AddressBook] keeps the officers' addresses that were set while the group ran (addresses.go).
// A [Heartbeat] tells an outside service that the group can still wake somebody (heartbeat.go).
package pager
