// Package ledger is the deterministic state machine behind one party's log (SPEC §6, §7).
//
// [State.Apply] takes a [Command] and returns log entries, and effects for the node to carry out.
// [Replay] re-executes a stored log, and [Judge] verifies the signatures in committed entries.
// Start with apply.go; own_statement.go and receive.go dispatch on the kind of statement. A "local"
// statement is one that this party made. A "clock" is one timer of a [Duty].
//
// The package uses no system clock, network, file, randomness or goroutine, so the leader, its
// followers and an auditor all reach the same result. An entry depends only on earlier entries and
// on its own command (the record state). The working state, such as the triage queue, may cause a
// command to be refused but never affects the content of an entry.
//
// # Clocks
//
// A command writes a clock entry only if it needs one, for an entry or for a clock that passed
// without an entry. A quiet line costs nothing.
//
// Line alarms rest on two duties that each successful test opens anew (line.go). After enough
// failed tests in a row the duty reaches its deadline; there is no counter. A clock that an
// amendment ended passes without an entry, so only its due time may decide that. Each node measures
// the paths of its own connections (node/lines.go); the log does not record them.
//
// # Seats
//
// Seats are a set in the header (seat.go, SPEC §6.15): 0 is the party as a whole. Each addressed
// seat has its own duty to acknowledge, so clocks, lapses, pages and the auditor need no rule for
// seats. A passed case changes the rungs to come, and this is the only change of a frozen ladder.
//
// # Observers
//
// Observers (SPEC §5.1) run the same daemon, with nothing to decide. Convention.Observes is asked
// in three places:
//
//   - Statements into a log and from the line are refused with "observer", and nothing is recorded
//     (submit.go, receive.go).
//   - Clocks: there are no line tests, watch tests or contacts (line.go, contacts.go). Duties end
//     towards a party that has left or only observes now (amendment.go).
//   - Votes.
//
// An observer's officers have roles that may neither send nor decide, and its log holds common
// entries alone. Convention.WitnessesOf asks observers first, so that the limit never excludes the
// witnesses that are independent of every pair.
//
// # Room
//
// What a peer would reject is refused before Apply (room.go), so old logs replay. We know only
// bounds of a peer's counts: an ACTUAL FLASH is refused only if the lower one is too high.
//
// Public only because it was released.
package ledger
