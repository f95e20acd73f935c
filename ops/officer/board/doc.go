// Package board arranges all that is open at a desk. Now, the telephone, status, watch, the
// handover and the report only lay that out, so that none of them forgets what another knows. A
// screen that leaves out a section or a kind does so by name.
//
// Start at [Overview], which cases.Reader.ReadBoard fills in [Parts]. It holds each [Task]
// (task*.go), and an [AttackRow] for each case of an attack (attack*.go, flood.go). From there to a
// screen are three steps:
//
//  1. A [List] gives each item its section, and says whether all is calm (list*.go). It is made
//     from parts that are already read, so no alarm waits for it.
//  2. A [Board] groups the items into situations (situation*.go), with their lines (line.go), what
//     was said (saying.go) and other business (matter.go).
//  3. A [Writer] puts a situation into the reader's words (text.go, table.go, plain.go). A
//     [Listing] has the situations for a program.
//
// A [Situation] is one attack, or one flood with all its cases, and whatever was asked in those
// cases. A vote, a notice or a call for consultations outside them is a situation too, and so is
// any other statement for which we wait on several states. It is data: codes, times and labels. It
// decides nothing. Whose turn it is comes from package casefile, and what is open from the list.
//
// Each open item appears once. A wait or a task in a case of a situation is shown inside it. What
// rings, and what a person must not overlook in a table, keeps an entry of its own: see
// keepsItsEntry.
//
// A [Case] and a [Report] hold the same rows and tasks, so their models are here too.
//
// The package does no I/O.
package board
