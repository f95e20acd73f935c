// Package spill provides collections that overflow into temporary files, so that the memory of an
// audit does not grow with the logs: [Spool] is read in order, [Array] by index, and [Sorter] is an
// external merge sort. The caller removes the directory that holds the files.
//
// The compiler builds the methods of these types again in every package that can reach them through
// a field or the signature of a method, even an unexported one. So a type that other packages name
// keeps them behind [Source] or [Sorted], and what needs more is a function and not its method.
package spill
