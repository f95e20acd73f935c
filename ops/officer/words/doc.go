// Package words holds what an officer sees, independent of any screen. It does no I/O. Package
// cases builds most of its models, and package terminal and the browser console both render them.
// Start at [Formatter], which makes phrases in the reader's language.
//
//	formatter.go  the phrases; headline.go has the one line that names a statement
//	fields.go     a statement as labelled rows ([Fields]); body_fields.go adds its body
//	attention.go  what has gone wrong with a statement; duties.go and owed.go have what is owed
//	business*.go  what stands between states without being an attack
//	case.go       the summary and the conversation of a case
//	models.go     smaller models, such as [Sent] and [Counted]
//	plain.go      models and bodies as JSON
//
// Tasks and attacks are in package board, with their wording.
//
// A new field of a body needs no code here: its json tag names its label in the codebook. A field
// of a new type needs a case in Fields.addValue.
//
// Other programs use [example.org/hotline/ops/client].
package words
