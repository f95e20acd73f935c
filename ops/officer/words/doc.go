// Package words holds what an officer sees, independent of any screen. It does no I/O. Package
// cases builds most of its models, and package terminal and the browser console both render them.
// Start at [Formatter], which makes phrases in the reader's language.
//
//	formatter.go  the phrases; headline.go has the one line that names a statement
//	fields.go     a statement as labelled rows ([Fields]); body_fields.go adds its body
//	agenda.go     what waits for an officer; tasks.go has the [Overview] of all that is open
//	attack*.go    an attack as one row of a list
//	business*.go  what stands between states without being an attack
//	case.go       a case and its conversation; report.go has the printed report
//	models.go     smaller models, such as [Sent] and [Counted]
//	plain.go      models and bodies as JSON
//
// A new field of a body needs no code here: its json tag names its label in the codebook. A field
// of a new type needs a case in Fields.addValue.
//
// Other programs use [example.org/hotline/ops/client].
package words
