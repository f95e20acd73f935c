// Package hotline defines the data that parties exchange and log: statements, directories,
// conventions, log entries, tenders and receipts. Each has one canonical encoding and one set of
// validation rules. The package uses no clock, network, file or randomness. Package ledger makes
// the decisions, and package node carries them out.
//
// Start with [Parse], which decodes a signed [Statement], and [Sign], which creates one. The kinds
// of statement are defined in the files kind_*.go. [DecodeEntry] decodes one log entry.
// [ParseConvention] and [ParseDirectory] verify the documents that list the keys. Errors are of
// type [Refusal] and carry a [Code]. CORE.md and SPEC.md specify every format, and limits.go lists
// the limits.
package hotline
