package words

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/ops/officer/prose"
)

// FormatDuration returns a duration as 1:02:03, with a minus before a negative one.
func FormatDuration(d time.Duration) string {
	sign := ""
	if d < 0 {
		sign, d = "-", -d
	}
	s := int(d / time.Second)
	if s >= 3600 {
		return fmt.Sprintf("%s%d:%02d:%02d", sign, s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%s%d:%02d", sign, s/60, s%60)
}

func decimal(n uint64) string { return strconv.FormatUint(n, 10) }

// IsolateAddresses wraps each address that stands among right-to-left words in bidirectional
// isolates, so that its parts keep their order. It leaves other text, and colour escapes, alone.
func IsolateAddresses(text string) string {
	if !prose.HasRightToLeft(text) {
		return text
	}
	// Between two isolates, or on a line of its own, an address has no such neighbours.
	return bidiRun.ReplaceAllStringFunc(text, func(run string) string {
		if !prose.HasRightToLeft(run) {
			return run
		}
		var b strings.Builder
		for _, piece := range prose.SplitAtAddresses(run) {
			if piece.Address {
				piece.Text = "\u2068" + piece.Text + "\u2069"
			}
			b.WriteString(piece.Text)
		}
		return b.String()
	})
}

// bidiRun matches a terminal's escape sequence, or a text up to the next escape, isolate or line.
var bidiRun = regexp.MustCompile("\x1b\\[[0-9;?]*[A-Za-z]|[^\x1b\u2068\u2069\n]+")
