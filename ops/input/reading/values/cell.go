package values

import (
	"strconv"
	"strings"
	"unicode"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/spelling"
)

// Cell returns the value of a cell, or "" if it stands for none.
func Cell(text string) string {
	// Spreadsheets mark a cell as text with ' or ="".
	text = strings.TrimSpace(strings.Trim(strings.TrimSpace(spelling.Plain(text)), "'=\"`"))
	switch strings.ToLower(text[:min(len(text), len("(empty)")+1)]) {
	case "-", "--", "*", "—", "n/a", "na", "null", "none", "(empty)", "unknown":
		return ""
	}
	return text
}

// wholeNumber matches a whole number as a spreadsheet may format it. Ports and counts have no
// fractions, so three digits after a dot or a comma are thousands.
var wholeNumber = lazy.Regexp(`^\+?(\d+|[1-9]\d{0,2}(?:[,.'’\pZ]\d{3})+)(?:[.,]00?)?$`)

// ParseWholeNumber reads a number of at most so many bits, as a spreadsheet may show it.
func ParseWholeNumber(text string, bits int) (uint64, bool) {
	n, err := strconv.ParseUint(text, 10, bits)
	if err == nil {
		return n, true
	}
	m := wholeNumber().FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	digits := strings.FieldsFunc(m[1], func(r rune) bool { return !unicode.IsDigit(r) })
	n, err = strconv.ParseUint(strings.Join(digits, ""), 10, bits)
	return n, err == nil
}

// Port reads a port as a spreadsheet shows it: 51877, 51,877, 51 877 or 22.0.
func Port(text string) (uint16, bool) {
	n, ok := ParseWholeNumber(text, 16)
	return uint16(n), ok
}

// ScaledNumber matches the number of a size as nfdump shortens it: 1.2 M.
var ScaledNumber = lazy.Regexp(`^\d+\.\d$`)

// The words after a number that show that it is no port.
const (
	CountUnits = "times hits events attempts connections requests flows"
	OtherUnits = "bytes byte packets packet pkts pps bps kb mb gb kbps mbps gbps ms s sec seconds minutes hours"
)
