// Package judge turns exports into findings. [Replay] works in three steps:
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
package judge
