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
//   - [Signer] does what needs no review, such as a note or the withdrawal of a draft.
//
// A part is cheap to make and reflects the session at that moment, so don't store one.
//
// # Signing
//
// An [Act] is the only way to sign a statement, so the same answers sign the same statement in a
// browser, at a terminal and in a script. To send a text:
//
//	act, err := s.Prepare(ctx, officer.FormOf(hotline.KindText), "", answers)
//	...
//	review, err := act.Review(ctx, formatter) // show it, and ask
//	...
//	err = act.Sign(ctx, officer.Consent{Shown: review})
//
// A doubt is a caution that stops the act until the [Consent] passes it: a person has read it, or
// a script names its code.
//
// This package calls the packages below internal in their order. [Composer.Fill] and [Act.Sign]
// show it:
//
//  1. query fetches all that the form builds on, as one value.
//  2. guide says what is still to be asked, and is the only source of proposed answers.
//  3. form parses the answers, and fills the body.
//  4. compose makes the message from the answers and what was fetched.
//  5. review compares it with what we know, and says who reads it and what looks like a mistake.
//  6. sign seals it, signs it and submits it. An attached file goes ahead, through courier.
//
// Packages guide, compose and review are pure.
//
// The desk keeps a copy of what it has submitted until it has seen every receipt (package kept).
// [Reader.Lost] lists what the nodes no longer have, and [Session.PrepareResend] sends it again.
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
//   - A caution before signing: a code in package review. Every desk then shows it. One that must
//     stop a script also goes into review.Doubts.
//   - A default: package guide, and never a command or a page.
//   - A desk request: a method of query.Connection.
//   - A screen: its model in package view, a method in package agenda or cases that builds it, its
//     line in parts.go, and its rendering in package terminal or console.
//   - An act of several statements: [Session.PrepareMessages], or steps of its own if it must go on
//     after a stop or a failure, as [Warning] and [Session.PrepareRelease] have.
//   - Something for other programs: package client, which is built on these parts.
//
// Other programs use [example.org/hotline/ops/client].
package officer
