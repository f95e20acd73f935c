// Package audit verifies exported logs and reports what they show. It checks every signature and
// Merkle tree, repeats every decision with package ledger, and compares each log with the
// signatures that the other logs hold of it. It needs no network and no private key, and its memory
// use does not grow with the logs.
//
// Start with [Replay]. It takes the directories that `hotline export` writes; [export.Gather] finds
// them in folders and archives:
//
//	report, err := audit.Replay(ctx, dirs, audit.Options{Convention: id})
//	if err != nil {
//		return err // wraps export.ErrUnusable if an export is damaged
//	}
//	defer report.Close()
//	for _, o := range report.Observations {
//		fmt.Println(o.Class, o.Code, o.Party, o.Text)
//	}
//
// A [Report] lists broken rules and missed deadlines, and yields the rest as streams, such as
// [Report.Verdicts] and [Report.Chronology]. They are kept in temporary files, and can be read
// several times. [CheckInclusion] and [ReadForkProof] check a single proof without any export.
//
// The packages in this folder do the work before and after a replay:
//
//	export   reads and writes exports, and reveals sealed bodies
//	tally    counts the findings, and concludes party by party
//	render   prints text, JSON, CSV and HTML
//	dossier  writes and checks a self-contained folder about one case
//
// # The steps of a replay
//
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
// An export that ends early cannot hide what it contradicts (unreached.go, order.go; SPEC §10.2
// rule 5). A party may have signed for indexes beyond the end of its export. The auditor compares
// these signatures with the times of the visible entries, and with the entries of the other log
// that they rest on: an entry that proves the other log up to a signed index came after that
// signature. Several exports of one log are read separately and reported together (merge.go).
package audit
