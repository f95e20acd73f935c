// Package ledger is the deterministic state machine behind one party's log (SPEC §6, §7). It
// decides which statements are accepted, which duties they open or end, and when a duty is overdue.
//
// [State.Apply] takes a [Command] and returns log entries, and effects for the node to carry out.
// [Replay] re-executes a stored log, and [Judge] verifies the signatures in committed entries.
// Start with apply.go; own_statement.go and receive.go dispatch on the kind of statement. A "local"
// statement is one that this party made. A "clock" is one timer of a [Duty]. A "line" is the
// connection between two parties.
//
// The package uses no system clock, network, file, randomness or goroutine, so the leader, its
// followers and an auditor all reach the same result.
//
// The state has two parts. The record state (state.go) can be rebuilt from the log. The working
// state (working.go) holds what is replicated but never logged, such as drafts and sensors'
// reports. An auditor does not have the working state. So it may cause a command to be refused, but
// never affects the content of an entry.
//
// # Time
//
// The log's time may run at most 30 seconds ahead of the last time that a majority of the nodes has
// confirmed. To go further, a command must carry their clock readings. The ledger logs those
// readings only if a replay will need them: when the command writes another entry, or when a timer
// expires without writing one. So the mere passing of time does not make the log grow.
//
// Parties test their lines at fixed times, and several failed tests in a row raise an alarm. The
// ledger does not count the failures. Instead, each successful test restarts a timer that expires
// that many tests later (line.go).
//
// If an amendment abolishes the tests, such a timer expires without an entry. To decide whether
// they are abolished, the ledger reads the convention that was in force when the timer was due. It
// cannot use the time of the command that fires the timer: that command may write no entry, and a
// replay would then not know its time.
//
// # Seats
//
// A party may divide its officers between a diplomatic and a technical seat, and a statement may
// address either or both (seat.go, CORE §6.15 and SPEC §6.15). Each addressed seat gets an ordinary
// duty to acknowledge, so timers, pages and the auditor need no special rules for seats. A duty
// normally keeps the ladder with which it opened. But if its case is handed to the other seat, or
// its seat becomes vacant, the remaining rungs are replaced.
//
// # Observers
//
// An observer is a member that only witnesses the logs of others (SPEC §5.1). It runs the same
// daemon, but has no vote. The ledger refuses statements from or to an observer, and records
// nothing about them (submit.go, receive.go). It schedules no tests with an observer, and ends the
// duties towards a party that becomes one (amendment.go). When a log chooses its limited number of
// witnesses, observers come first, because they have no part in any case.
//
// # Limits of peers
//
// A peer rejects our statements if, for example, we have opened too many cases with it. The leader
// checks for that before it proposes a statement (room.go). Apply does not, because older logs hold
// such statements and must still replay. We can only estimate the peer's counts, so a real (ACTUAL)
// FLASH is refused only if even the lowest estimate is too high.
package ledger
