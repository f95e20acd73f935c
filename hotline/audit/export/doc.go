// Package export reads and writes the files that an audit works on: full, pair and case exports,
// backups, archives, disclosures, and the manifest of a dossier. Start with [Open].
//
// All input is untrusted. The package checks form, sizes and hashes, and reports a failure as
// [ErrUnusable]. Signatures and decisions are left to package audit.
//
// A new file format, or a way to disclose a body, belongs here; for a dossier also in
// dossier/write.go.
package export
