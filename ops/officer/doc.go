// Package officer does an officer's work on their own machine. Commands and the browser console
// decide nothing: they collect input, call this package and render the result.
//
// [Open] unlocks the key, verifies the documents and connects. The [Session] that it returns owns
// these, and hands out parts with one job each. A part uses only those above it:
//
//   - [Profile] knows who the officer is and what the documents allow. It is offline.
//   - [Connection] sends requests to our group.
//   - [Reader] queries the log and builds the models of package view.
//   - [Courier] moves envelopes and sealed files.
//   - [Composer] turns the [Answers] to a [Form] into an [Unsigned] statement.
//   - [Signer] signs and submits. It is the only part that has the key.
//
// A part is cheap to make and reflects the session at that moment, so don't store one. To send a
// text:
//
//	m, err := s.Composer().Fill(ctx, officer.FormOf(hotline.KindText), "", answers)
//	...
//	sent, err := s.Signer().Deliver(ctx, m)
//
// This package holds the session, and calls the packages below internal in their order.
// [Composer.Fill] and [Signer.Deliver] show it:
//
//  1. form parses the answers. It alone knows them by name, and so also fills the body.
//  2. query fetches all that the form builds on, as one value.
//  3. compose makes the message from these two.
//  4. review compares it with its case, and says who reads it and what looks like a mistake.
//  5. sign seals it, signs it and submits it. An attached file goes ahead, through courier.
//
// The third and the fourth are pure, as is guide, which says what is still to be asked.
//
// [Explain] turns any error into a [Failure], which has a code and a hint.
//
// # Where new code goes
//
//   - A kind of statement: a row in form.Forms. Its command, flags and browser form follow from it.
//   - A field of a body: a row in the table of package schema. Flags, forms, JSON, exports and
//     defaults follow from it. A field of a new Go type also needs a case in form's setField and in
//     package view.
//   - An answer that is no field of a body: its name in package schema, and a field of form.Input.
//   - Something that compose must know: a field of history.Material, which query.Gatherer fills.
//   - Something that follows from the statements of a case: a method of history.Case.
//   - A caution before signing: a code in package review. Every desk then shows it.
//   - A desk request: a method of group.Connection.
//   - A screen: its model in package view, a method in package agenda or cases that builds it, its
//     line in parts.go, and its rendering in package terminal or console.
//   - An act of several statements: Composer prepares them all for review, then Signer sends them.
//     [Warning] is one, and package bystate has another.
//   - Something for other programs: package client, which is built on these parts.
//
// Other programs use [example.org/hotline/ops/client].
package officer
