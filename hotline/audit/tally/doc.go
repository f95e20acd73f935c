// Package tally counts the findings of an audit for publication: [Statistics] over all exports, and
// a [Review] of one period. Neither names a case, statement or person.
//
// To add a table to the statistics, add its row type and a count function to [NewStatistics]. To
// add a number to a review, extend [ReviewCount] and its add method. Package render prints both.
//
// One conclusion serves every output (conduct.go; SPEC §10.8). It is a list of findings for each
// party, and render only words it. What a party signed counts in whichever log it is found
// (admission.go and acts.go in package audit), so withholding a log hides little. A dossier keeps
// each log's own verdicts, because every release compares them.
//
// Reports and reviews begin with the same counts of warnings and requests to stop (stops.go). A
// report adds the attacks (attacks.go) and a table of the parties (standing.go).
//
// A new finding needs its code in conduct.go, its count in conduct_count.go, the sentence
// audit.conduct-CODE in the codebook, and a row in SPEC §10.8.
package tally
