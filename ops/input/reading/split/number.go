package split

import (
	"strconv"
	"strings"

	"example.org/hotline/ops/input/reading/values"
)

// Leading is a number before a line that is whole without it. "uniq -c" writes a count there, and
// other tools the number of the line.
type Leading struct {
	Number  uint64 // 0 if the line has none
	IsCount bool   // it is aligned as GNU's uniq aligns it
}

// uniqWidth is the width to which GNU's uniq fills a count.
const uniqWidth = 7

// cutNumber returns the number at the start of a line, and the column at which it ends.
func cutNumber(line string) (n uint64, end int, rest string) {
	const mostDigits = 9 // With more, it is a time.
	trimmed := strings.TrimLeft(line, " ")
	digits, rest, _ := strings.Cut(trimmed, " ")
	if digits == "" || len(digits) > mostDigits || !values.IsDigit(digits[0]) {
		return 0, 0, ""
	}
	n, _ = strconv.ParseUint(digits, 10, 64) // It is 0 for anything else.
	return n, len(line) - len(trimmed) + len(digits), strings.TrimLeft(rest, " ")
}

// leadingNumber returns the number before the line at index i, and the line without it.
func leadingNumber(lines []string, i int) (_ Leading, rest string) {
	n, end, rest := cutNumber(lines[i])
	if n == 0 || !values.MayBeAddress(rest) {
		return Leading{}, ""
	}
	found, withoutAddresses := values.FindAddresses(lines[i])
	stamps, _, _ := values.FindStamps(withoutAddresses)
	if len(found) == 0 || len(stamps) > 0 && stamps[0].From < end {
		return Leading{}, "" // as in "14 March 2026"
	}

	isAligned := end == uniqWidth && lines[i][0] == ' '
	if lines[i][0] != ' ' && i+1 < len(lines) {
		// Forms trim the first line of a text, and the widest counts need no spaces.
		below, belowEnd, _ := cutNumber(lines[i+1])
		isAligned = below != 0 && belowEnd == uniqWidth && (lines[i+1][0] == ' ' || end >= uniqWidth)
	}
	start := len(lines[i]) - len(rest)
	beginsRecord := found[0].From == start || len(stamps) > 0 && stamps[0].From == start
	if !isAligned && !beginsRecord {
		return Leading{}, ""
	}
	return Leading{n, isAligned}, rest
}
