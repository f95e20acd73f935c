package prose

import (
	"strconv"
	"strings"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
)

// maxWorkingLines limits the parties that are named only because their lines work.
const maxWorkingLines = 3

// LineGroup is what a screen says about the lines that are in one state.
type LineGroup struct {
	Words        string
	NamesParties bool // the parties follow the words
}

// Lines words a number of lines that are in the same state.
func Lines(b *codebook.Book, state desk.LinkState, count int) LineGroup {
	key := codebook.Key("console.lines-down") // also for a state that only a newer node knows
	switch state {
	case desk.LinkUp:
		if count > maxWorkingLines {
			return LineGroup{Words: b.Text("console.lines-up-count", "count", strconv.Itoa(count))}
		}
		key = "console.lines-up"
	case desk.LinkSilent:
		key = "console.lines-silent"
	case desk.LinkNone:
		key = "console.lines-none"
	}
	return LineGroup{b.Text(key), true}
}

// Line words the state of one line, for a screen that has already named the party.
func Line(b *codebook.Book, state desk.LinkState) string {
	return strings.TrimRight(Lines(b, state, 1).Words, ":： \u00a0\u202f")
}
