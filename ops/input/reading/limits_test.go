package reading

import (
	"errors"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/testnet/hazard"
)

// Promise: the memory for pasted JSON does not grow with the length of a name times its members.
func TestLongJSONNameTakesNoMemory(t *testing.T) {
	text := `{"` + strings.Repeat("a", 50_000) + "\":{\n" + strings.Repeat("\"b\":1,\n", 8000) + `"c":1},"src_ip":"198.51.100.7"}`
	hazard.AllocatesWithin(t, "long name", func() {
		if read, err := Read(desk, text); err != nil || len(read.Rows) != 1 {
			t.Errorf("%.200v, want one row", err)
		}
	})
}

// Promise: the memory for a form does not grow with the square of its lines.
func TestLongFormTakesNoMemory(t *testing.T) {
	hazard.AllocatesWithin(t, "long form", func() {
		if read, err := Read(desk, strings.Repeat("source: 198.51.100.7\n", 5000)); err != nil || len(read.Rows) == 0 {
			t.Errorf("%.200v, want rows", err)
		}
	})
}

// Promise: a text with too many rows is refused, however they are spread over its lines, and the
// rows of a long line do not each cost its length.
func TestRowsAreLimited(t *testing.T) {
	line := "Targets: " + strings.Repeat("1.1.1.1 1.1.1.2 ", 2500) + "\n"
	hazard.AllocatesWithin(t, "long line", func() {
		if read, err := Read(desk, line); err != nil || len(read.Rows) != 5000 {
			t.Errorf("%.200v, want 5000 rows", err)
		}
	})
	for name, text := range map[string]string{
		"short lines": strings.Repeat("1.1.1.1\n", 130_000), "long lines": strings.Repeat("1.1.1.1 "+line[9:], 26),
	} {
		hazard.AllocatesWithin(t, name, func() {
			_, err := Read(desk, text)
			if wrong, ok := errors.AsType[*values.Problem](err); !ok || wrong.Cause != values.TooManyRows {
				t.Errorf("%s: %.200v, want too many rows", name, err)
			}
		})
	}
}

// Promise: the work for a line grows with its length, and not with the square of its parts.
func TestLongLinesTakeLinearWork(t *testing.T) {
	for _, part := range []string{"a=1 ", "a=1,", "May ", "(Aa) $B ", "Mar 14, 2026 9:26:53 AM ", "\nb=1 ", "111,"} {
		n := 60_000 / len(expand.Replace(part))
		if part == "111," {
			n = 2000 // enough to fail, and few enough to end then
		}
		line := expand.Replace("$A -> $B " + strings.Repeat(part, n) + "\n")
		hazard.AllocatesWithin(t, part, func() {
			if _, err := Read(desk, line); err != nil {
				t.Errorf("%q: %.200v", part, err)
			}
		})
	}
}
