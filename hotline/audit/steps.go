// Package audit turns exports into findings. [Replay] works in three steps:
//   - logAudit (log.go) replays each export through the ledger, while workers verify signatures
//     ahead (pipeline.go). It feeds the chronology and the duty tracker, and collects the
//     signatures that the log holds over other logs.
//   - crossCheck (cross.go) compares those signatures with the logs that they are about. That
//     reveals forks, missing entries and wrong clocks, and bounds the time of each entry
//     (time_bounds.go).
//   - [Report] merges the results. It computes verdicts on first use (duties.go).
//
// A new rule needs a code in observation.go, and a check in the first step if one log proves it or
// in the second if it takes two. Facts for a new count are collected in
// logAudit.collectCrossCheckInputs. A party's own signatures in other logs prove lapses
// (admission.go) and tell of its conduct (acts.go).
//
// The log of a party with its own program is checked without a replay (own_program.go).
//
// Package audit aliases most exported types, so their exported fields and methods are public API.
// Report, Inclusion and ForkProof share only their fields.
//
// An export that ends early cannot hide what it contradicts (unreached.go, order.go; SPEC §10.2
// rule 5). A party may have signed for indexes beyond the end of its export. The auditor compares
// these signatures with the times of the visible entries, and with the entries of the other log
// that they rest on: an entry that proves the other log up to a signed index came after that
// signature. Several exports of one log are read separately and reported together (merge.go).
//
// Reports are made of streams (Report.Chronology, Statements, Verdicts, Ladders, LineTests). They
// are kept in temporary files, and can be read several times.
package audit
