// Package spill provides collections that overflow into temporary files, so that the memory of an
// audit does not grow with the logs: [Spool] is read in order, [Array] by index, and [Sorter] is an
// external merge sort. The caller removes the directory that holds the files.
package spill
