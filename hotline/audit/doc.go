// Package audit verifies exported logs and reports what they show. It checks every signature and
// Merkle tree, repeats every decision with package ledger, and compares each log with the
// signatures that the other logs hold of it. It needs no network and no private key, and its memory
// use does not grow with the logs.
//
// # Auditing
//
// Start with [Replay]. It takes the directories that `hotline export` writes; [Gather] finds
// them in folders and archives:
//
//	report, err := audit.Replay(ctx, dirs, audit.Options{Convention: id})
//	if err != nil {
//		return err // wraps ErrUnusable if an export is damaged
//	}
//	defer report.Close()
//	for _, o := range report.Observations {
//		fmt.Println(o.Class, o.Code, o.Party, o.Text)
//	}
//
// A [Report] lists broken rules and missed deadlines, and yields the rest as streams
// ([Report.Verdicts], [Report.Chronology]). Its Write methods print text, JSON, CSV and HTML.
// [Report.Conduct] concludes party by party.
// [Report.Statistics] and [Report.Review] return counts that name no case or person.
//
// # Evidence for others
//
//   - [WriteFull], [WritePair] and [WriteCase] write a log, or a part of it, as an export.
//   - [WriteDossier] and [CheckDossier] handle a self-contained folder about one case.
//   - [Disclose] and [ParseDisclosure] reveal one sealed body.
//   - [CheckInclusion] and [ReadForkProof] check a single proof without any export.
//
// # Where the fields are documented
//
// The types are defined in the packages below internal/: export (files), judge (findings), tally
// (counts), render (printing) and dossier. Their fields and methods are part of this package's API:
//
//	go doc example.org/hotline/hotline/audit Verdict
package audit
