// Package reading finds out what observed traffic a text or a log describes, and how sure that is.
//
// Start with [Read], which takes three steps. The first two are packages in this folder, and the
// third is in the files judge*.go. Each hands plain values to the next:
//
//	text → split: records of named values, and the prose around them
//	     → assign: roles, each certain, likely or open
//	     → judge: rows, questions, cautions
//
// Below them lie the rules that pasted texts and the feeds of sensors share: package values for
// addresses, times and labels, and package field for what names suggest and for formats whose names
// mislead.
//
//	what is wrong                                           fix it in
//	a port or a day is misread wherever it is spelled so    values
//	a value is cut in two, or lands in another column       split
//	a role, a port or a time is taken from the wrong field  assign
//	a day, a zone or a direction is filled in wrongly       judge*.go
//
// Only the address that connected may be accused. What a client has merely named is no end
// (assign/claims.go), and a line that may be about a called server is a question (judge_kinds.go).
//
// A person settles questions and problems with corrections, which are lines of the text (package
// correction). [Offers] finds those that fit, and [NewBox] shows at a desk what was read. There is
// one reading for all callers: one who cannot ask must refuse a text that leaves a question.
//
// [Stream] takes a long log through the same steps in batches. It works out the roles once for all
// lines that differ only in their numbers and addresses (assign/layout.go). If such a log is read
// otherwise than a part of it that is pasted, look there first.
//
// [ReadFlood] counts the rows of such a log by source and target, and [Tally.Split] makes one list
// of sources for each state (flood*.go).
package reading
