// Package hotline holds the things that parties exchange and log, with one encoding and one set of
// checks each: statements, directories, conventions, entries, tenders and receipts. It uses no
// clock, network, file or random number, and keeps no state: package ledger decides, package node
// acts.
//
// Start with Parse, which reads a signed Statement, and with Sign, which makes one. The kinds of
// statement are in the files kind_*.go. DecodeEntry reads one entry of a log. ParseConvention and
// ParseDirectory verify the documents with the keys. Errors are Refusals with a Code. SPEC.md
// describes every format, limits.go every bound.
package hotline
