// Package flood asks many states at once to stop a flood. Each state gets a request in a case of
// its own, with its own sources and none of another's. If they do not all fit, the request holds
// the busiest, and a list of all follows as evidence.
//
// The drafter's desk calls these in turn, and shows what they return:
//
//	Read          counts the sources of a log; Log.Questions are about the lines in doubt
//	ReadPaste     does that for a pasted text which one request cannot hold
//	Log.Picture   shows the events over time, so that the officer can choose the period
//	Log.Spread    shows the counts for some targets, so that the officer can choose the least count
//	Prepare       returns the Plan, with its Table for the review; it signs and sends nothing
//	Plan.Send     signs the requests, and then their lists
//
// The releaser's desk calls [FindRelease], shows the same kind of table, and calls [Release.Send].
//
// A later log goes the same way. A state that we have asked about the same targets then hears only
// of what happened after the last word in its case, and in that case.
//
// An officer has room for about fifty drafts. What does not fit stays on the drafter's machine,
// sealed; see [Unsent] and [Resume]. That file also lets a repeated act complete the first one.
package flood
