// Package history adds to a case file what the bodies tell a desk: what each party was told, the
// label of each value, and whose each target is. Forms, screens, exports and the check before
// signing all ask it. It is pure. Start at [Case], in history.go.
//
//	told.go        what each party was told; reports.go has the case as reports of indicators
//	labels.go      the label of a case; provenance.go has that of a value
//	owners.go      whose a value is; victims.go says whose a target is
//	known.go       the [Material] of a new statement, and what is [Known] for its check
//	requests.go    how far a request has come, and what is passed back
//	answers*.go    what each state has last answered
//	flood*.go      the samples, lists and rounds of a flood
//	admissions.go  what is still to be forwarded to an adviser, and how
//	draft.go       a draft that waits; outdated.go says when it is out of date
//	policy.go      rules that composing and display must agree on
//
// A row, indicator or network belongs to the party that first named it in our log. It is ours if
// our own detection has it too. Addresses, host names and hashes are also looked up in the recent
// strict statements of all cases, and outside any; see provenance.go.
//
// A new statement takes the strictest label of these:
//   - the case, and a report or inquiry that the case has adopted;
//   - the statement that it answers, or the warning that it follows;
//   - an address, indicator or sentence that it repeats from the case;
//   - any statement of the case, if it is a message, a request or an answer;
//   - a further party's answer that it passes back.
//
// When [PassBack] merges results and both parties have preserved logs, the earlier date counts.
// After a refusal, desks still show what earlier replies said about the further party and the logs.
package history
