package spelling

import (
	"slices"
	"strings"
)

// IsPrintable reports whether r is a letter, mark, number, punctuation mark or symbol of Unicode
// 17, or the ASCII space. Use it to judge what others have sent or stored.
//
// unicode.IsPrint follows the compiler, so two nodes of one group could disagree about a text.
func IsPrintable(r rune) bool { return inRanges(printableIn15, r) || inRanges(addedBy17, r) }

// IsPortable reports whether r was already printable in Unicode 15. New texts hold only these
// characters, because Hotline 0.11 and earlier refuse the others if Go 1.26 compiled them.
func IsPortable(r rune) bool { return inRanges(printableIn15, r) }

// Portable replaces with "?" each character that is printable, but not portable. It leaves
// unprintable ones, so that a check still refuses them.
func Portable(text string) string {
	return strings.Map(func(r rune) rune {
		if inRanges(addedBy17, r) {
			return '?'
		}
		return r
	}, text)
}

// inRanges reports whether r is in a table of ranges. That is so if an odd number of the table's
// boundaries is at or below r.
func inRanges(boundaries []rune, r rune) bool {
	passed, _ := slices.BinarySearch(boundaries, r+1)
	return passed%2 == 1
}
