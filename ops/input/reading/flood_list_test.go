package reading

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

const list = ListHeader + "\n" +
	"2026-03-20T10:00:00.25Z,tcp,2001:db8:a::1,40112,2001:db8:b::1,443,9\n" +
	"2026-03-20T10:00:01Z,,192.0.2.1,,203.0.113.60,,4\n" +
	"2026-03-20T10:00:02Z,udp,192.0.2.1,53,,4000,3\n"

// Promise: the releaser's desk works out the counts and the owners from the list alone.
func TestListIsReadBack(t *testing.T) {
	tally, err := ParseList([]byte(list))
	if err != nil {
		t.Fatal(err)
	}
	expect(t, "written again", string(FormatList(tally.Sources.Rows())), list)
	split, _ := tally.Split(1, owners())
	expect(t, "owners", sent(split), "XA: 2001:db8:a::1*9; XC: 192.0.2.1*7")
}

// Promise: a list can carry nothing but its rows, each in one spelling.
func TestListIsStrict(t *testing.T) {
	for _, c := range []struct {
		old, new string
		line     int
	}{
		{"count\n", "count,note\n", 1}, {"\n", "\r\n", 1}, {",9\n", ",9,a\n", 2}, {",9\n", ",09\n", 2}, {",9\n", ",0\n", 2},
		{"tcp", "TCP", 2}, {"tcp", "=1+1", 2}, {"a::1", "A::1", 2}, {"a::1", "a::1%note", 2}, {"40112", "70000", 2},
		{".25Z", ".250Z", 2}, {".25Z", ".2501Z", 2}, {"01Z", "01+00:00", 3}, {",192.0.2.1,,", ",,,", 3},
		{",192.0.2.1,,", ",::ffff:192.0.2.1,,", 3}, {",53,,", ",53,203.0.113.60,", 4}, {",53,,", ",53,host,", 4}, {",3\n", ",3", 4}, {",3\n", ",3\n\n", 5},
	} {
		_, err := ParseList([]byte(strings.Replace(list, c.old, c.new, 1)))
		if wrong, ok := errors.AsType[*ListError](err); !ok || wrong.Line != c.line {
			t.Errorf("%q for %q: got %v, want a refusal of line %d", c.new, c.old, err, c.line)
		}
	}
}

// Promise: the rows that the releaser sees are all that an accepted list holds.
func FuzzParseList(f *testing.F) {
	f.Add(list)
	f.Fuzz(func(t *testing.T, text string) {
		tally, err := ParseList([]byte(text))
		if err != nil {
			return
		}
		again := string(FormatList(tally.Sources.Rows()))
		if !slices.Equal(slices.Sorted(strings.Lines(again)), slices.Sorted(strings.Lines(text))) {
			t.Errorf("%q was read as %q", text, again)
		}
	})
}

// Promise: a list with a row that could hide a source, or a mark of its own, is not marked.
func TestOnlyAPlainListIsMarked(t *testing.T) {
	for _, text := range []string{"", ListHeader + ",spared\n", list + "8.8.8.8\n", strings.TrimSuffix(list, "\n")} {
		if _, err := ListSources([]byte(text)); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
