// Package officer does an officer's work on their own machine. Commands and the browser console
// decide nothing: they collect input, call this package and render the result.
//
// Start at [Open], which unlocks the key, verifies the documents and connects. The [Session] that
// it returns owns these, and hands out parts with one job each. A part uses only those above it:
//
//   - [Session.Profile] knows who the officer is and what the documents allow. It is offline.
//   - [Session.Connection] sends requests to our group.
//   - [Session.Log] fetches statements, and verifies and opens them.
//   - [Session.Reader] builds the models that screens show.
//   - [Session.Courier] moves envelopes and sealed files.
//   - [Composer] turns the answers to a form into an [Unsigned] statement.
//   - [Signer] does what needs no review, such as a note or the withdrawal of a draft.
//
// A part is cheap to make and reflects the session at that moment, so don't store one.
//
// # The desk's packages
//
// Each imports only those above it. Nothing above words knows about screens, and nothing above
// query asks a node.
//
//	seq       operations on lists
//	prose     helps to read what another party has written
//	fault     gives each error a code and a hint
//	glean     finds addresses, host names and hashes in a text or a file
//	history   what the statements of a case tell a desk
//	form      the table of forms; turns an officer's text into values
//	home      the officer's folder: settings, identity and rights
//	kept      copies of what was submitted, until each receipt is seen
//	compose   what a new statement says
//	exercise  scenarios, and what was done in an exercise
//	guide     what is still to be asked
//	words     the models of screens, and phrases in the reader's language
//	review    what an officer must know before signing
//	board     all that is open: tasks, and attacks and other business as situations
//	query     requests to our group, and lookups in its log
//	courier   envelopes and sealed files
//	archive   stands in for the nodes of a party that has none
//	search    the index of opened statements
//	cases     reads the board, and the other models, from the log
//	unlock    the signing key, and the agent that holds it
//	officer   this package: the session, and the acts that sign
//	flood     asks many states at once to stop a flood
//	figures   the response times of a period or an exercise
//	card      the printed cards by the telephone
//	terminal  prints the models as text
//	report    lays out a report to print
//	console   the desk in a browser
//
// # Signing
//
// An [Act] is the only way to sign a statement, so the same answers sign the same statement in a
// browser, at a terminal and in a script. To send a text:
//
//	act, err := s.Prepare(ctx, form.Of(hotline.KindText), "", answers)
//	...
//	shown, err := act.Review(ctx, formatter) // show it, and ask
//	...
//	err = act.Sign(ctx, review.Consent{Shown: shown})
//
// A doubt is a caution that stops the act until the [review.Consent] passes it: a person has read
// it, or a script names its code.
//
// [Composer.Fill] and [Act.Sign] show the steps:
//
//  1. guide says what is still to be asked, and is the only source of proposed answers.
//  2. form parses the answers, and fills the body.
//  3. query fetches all that the form builds on, as one value.
//  4. compose makes the message from the answers and what was fetched.
//  5. review compares it with what we know, and says who reads it and what looks like a mistake.
//  6. [Sealer] encrypts the checked message to its readers (sign_seal.go).
//  7. [Signer], which alone has the key, signs it and gives it to our group (sign.go,
//     sign_send.go). An attached file goes ahead, through courier.
//
// Packages guide, compose and review are pure. The kinds of act are in act_*.go, bulk_ack.go and
// warning*.go.
//
// The desk keeps a copy of what it has submitted until it has seen every receipt (package kept).
// [query.Log.Lost] lists what the nodes no longer have, and [Session.PrepareResend] sends it again.
//
// [fault.Explain] turns any error into a [fault.Failure], which has a code and a hint.
//
// # Where new code goes
//
//   - A kind of statement: a row in form.Forms. Its command, flags and browser form follow from it.
//   - A field of a body: a row in the table of package schema. Flags, forms, JSON, exports and
//     defaults follow from it. A field of a new Go type also needs a case in form's setField and in
//     words' addValue.
//   - An answer that is no field of a body: its name in package schema, and a field of form.Input.
//   - Something that compose must know: a field of history.Material, which query.Gatherer fills.
//   - Something that follows from the statements of a case: a method of history.Case.
//   - A caution before signing: a code in package review. Every desk then shows it. One that must
//     stop a script also goes into review.Doubts.
//   - A default: package guide, and never a command or a page.
//   - A desk request: a method of query.Connection.
//   - Something that is open: a part of board.Overview, which cases.Reader.ReadBoard reads, and a
//     kind of board.Item. No screen reads it by itself.
//   - A screen: its model in package words, a method of cases.Reader that builds it, and its
//     rendering in package terminal or console.
//   - An act of several statements: [Session.PrepareMessages], or steps of its own if it must go on
//     after a stop or a failure, as [Warning] and [Session.PrepareRelease] have.
//   - Something for other programs: package client, which is built on these parts.
//
// Other programs use [example.org/hotline/ops/client].
package officer
