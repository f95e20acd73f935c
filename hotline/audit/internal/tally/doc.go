// Package tally counts the findings of an audit for publication: [Statistics] over all exports, and
// a [Review] of one period. Neither names a case, statement or person.
//
// To add a table to the statistics, add its row type and a count function to [NewStatistics]. To
// add a number to a review, extend [ReviewCount] and its add method. Package render prints both.
//
// Package audit aliases the row types, so their exported fields and methods are public API.
package tally
