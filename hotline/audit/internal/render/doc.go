// Package render prints the results of packages judge and tally as text, JSON, CSV and HTML. It
// opens no export and decides nothing.
//
// Text output is English; the HTML reports (html*.go) are translated through the codebook. Text
// from parties is untrusted, and is escaped for each format.
package render
