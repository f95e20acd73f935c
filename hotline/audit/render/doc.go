// Package render prints the results of packages audit and tally as text, JSON, CSV and HTML. It
// opens no export and decides nothing. Start with [WriteReport] for text, and [WriteHTMLReport] for
// a page.
//
// Text output is English; the HTML reports (html*.go) are translated through the codebook. Text
// from parties is untrusted, and is escaped for each format.
//
// html.go keeps no more in memory than the limits at its top, and its template has no rules.
//
// The report's summary counts duties and alerts by party, so its length does not depend on the
// logs. Percentiles are still exact, because spill.Sorter sorts in temporary files.
//
// All text from parties passes html/template and then hotline.Printable, which escapes every
// character that could reverse or hide the text around it.
package render
