// Package values reads one value wherever it stands: an address, a port, a count, a date, a time, a
// zone or a label. Pasted texts and feeds share it. Start with [FindAddresses] and [FindStamps]. A
// [Problem] says what could not be read.
//
// If a spelling is misread in every format, fix it here: address.go for a port that is joined to
// its address, cell.go for one by itself, stamp.go for a day or a time, zone.go for a zone.
//
// scan.go finds the words and digits that values are made of. row_notes.go writes and reads the
// notes in signed text that say what rows have no field for.
package values
