package reading

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

// refusedAt names the part of a line that cannot be read.
type refusedAt struct {
	line       int
	text       string
	dayOrMonth bool
}

// readTyped reads a text in which nothing may stay open.
func readTyped(t *testing.T, text string) (traffic hotline.Traffic, undated int, refused refusedAt) {
	read, err := Read(Context{Detected: time.Date(2026, 1, 31, 1, 0, 0, 0, time.UTC),
		Now: time.Date(2026, 1, 31, 4, 0, 0, 0, time.UTC), IsSource: netip.MustParsePrefix("198.51.100.0/24").Contains}, text)
	wrong, _ := errors.AsType[*values.Problem](err)
	switch {
	case wrong != nil:
	case err != nil:
		t.Fatal(err)
	case read.Unassigned != nil:
		return traffic, 0, refusedAt{line: read.Unassigned.Line, text: read.Unassigned.Text}
	case read.FirstOpen() != nil:
		wrong = read.FirstOpen().Open
	default:
		return read.Traffic(), len(read.With(values.NoTime)), refused
	}
	return traffic, 0, refusedAt{wrong.Line, wrong.Text, wrong.Cause == values.DayOrMonth}
}

// Promise: a row reads the same in every ordinary form.
func TestPastedFormsReadAlike(t *testing.T) {
	const (
		ends = " TCP 198.51.100.77:51877 -> 203.0.113.60:443"
		at   = "2026-01-31 03:31:07"
		want = "observed 2026-01-31T03:31:07.000Z" + ends
	)
	for _, text := range []string{
		want, at + ends, "03:31:07" + ends, "1769830267" + ends, "1769830267000" + ends,
		"2026-01-31T04:31:07+01:00" + ends, "2026-01-30 22:31:07 -0500" + ends, "2026/01/31 06:31:07 UTC+3" + ends,
		"31.01.2026 03:31:07" + ends, "1/31/2026 3:31:07 AM" + ends, "01/31/2026-03:31:07.000000" + ends,
		"Sat, 31 Jan 2026 03:31:07 GMT" + ends, "Jan 31 03:31:07" + ends, "[31/Jan/2026:03:31:07 +0000]" + ends,
		"198.51.100.77:51877 → 203.0.113.60:443 tcp at 03:31:07",
		at + " {TCP} 203.0.113.60:443 <- 198.51.100.77:51877",
		at + " tcp 198[.]51[.]100[.]77:51877=>203(dot)0(dot)113(dot)60[:]443",
		at + " TCP 198.51.100.77.51877 > 203.0.113.60.443:",
		at + " from 198.51.100.77 port 51877 to 203.0.113.60 port 443/tcp",
		at + " SRC=198.51.100.77 DST=203.0.113.60 PROTO=TCP SPT=51877 DPT=443",
		at + ",TCP,198.51.100.77,51877,203.0.113.60,443",
		"\ufeff" + at + "\u00a0TCP １９８.51.100.77：51877 -> [::ffff:203.0.113.60]:443\r\n\r\n",
		"Export\n\nDate\tTime\tProto\tsrc_ip\tSrc Port\tDestination IP\tdport\n2026-01-31\t03:31:07\t6\t198.51.100.77\t51,877\t203.0.113.60\t443.0\n\t\t\n",
		"\"target\";\"source\";\"time (UTC)\";\"protocol\"\n\"203.0.113.60:443\";\"198.51.100.77:51877\";\"" + at + "\";\"tcp\"",
		"| time | proto | from | to |\n|---|---|---|---|\n| " + at + " | TCP | 198.51.100.77:51877 | 203.0.113.60:443 |",
	} {
		if got, undated, refused := readTyped(t, text); got.String() != want || undated > 0 {
			t.Errorf("%q: %v, %v", text, got, refused)
		}
	}
}

// Promise: addresses alone get their role and the given time, and ranges, counts and IPv6 are kept.
func TestPastedPartsAreKept(t *testing.T) {
	for text, want := range map[string]string{
		"203.0.113.60, 198.51.100.77":                       "01:00:00.000Z * -> 203.0.113.60|01:00:00.000Z 198.51.100.77 -> *",
		"203.0.113.60:443 203.0.113.61:80":                  "01:00:00.000Z * -> 203.0.113.60:443|01:00:00.000Z * -> 203.0.113.61:80",
		"192.0.2.1 ->":                                      "01:00:00.000Z 192.0.2.1 -> *",
		"192.0.2.1 -> 192.0.2.2, 192.0.2.3":                 "01:00:00.000Z 192.0.2.1 -> 192.0.2.2|01:00:00.000Z 192.0.2.1 -> 192.0.2.3",
		"03:31:07,250 [2001:DB8::1]:5 -> 2001:db8:0::2 ×12": "03:31:07.250Z [2001:db8::1]:5 -> 2001:db8::2 x12",
		"03:31 - 03:40 192.0.2.1 -> 192.0.2.2":              "03:31:00.000Z/2026-01-31T03:40:00.000Z 192.0.2.1 -> 192.0.2.2",
		"03:10-03:12 192.0.2.1 -> 192.0.2.2":                "03:10:00.000Z/2026-01-31T03:12:00.000Z 192.0.2.1 -> 192.0.2.2",
		"last,first,dst\n03:40,03:31,192.0.2.2":             "03:31:00.000Z/2026-01-31T03:40:00.000Z * -> 192.0.2.2",
	} {
		traffic, _, refused := readTyped(t, text)
		got := strings.NewReplacer("observed 2026-01-31T", "", "\n", "|").Replace(traffic.String())
		if got != want {
			t.Errorf("%q: %s, %v", text, got, refused)
		}
	}
}

// Promise: what cannot be read without guessing is refused with its line.
func TestPasteRefusesWithTheLine(t *testing.T) {
	for text, want := range map[string]refusedAt{
		"192.0.2.1\n\n192.0.2.256":                      {3, "192.0.2.256", false},
		"192.0.2.1:70000":                               {1, "192.0.2.1:70000", false},
		"192.0.2.0/24":                                  {1, "192.0.2.0/24", false},
		"03:31:07 IST 192.0.2.1":                        {1, "IST", false},
		"01/02/2026 03:31 192.0.2.1":                    {1, "01/02/2026", true},
		"2026-02-30 03:31 192.0.2.1":                    {1, "2026-02-30", false},
		"192.0.2.1 192.0.2.2 51877 443":                 {1, "192.0.2.1 192.0.2.2 51877 443", false},
		"192.0.2.1 <-> 192.0.2.2":                       {1, "192.0.2.1 <-> 192.0.2.2", false},
		"src,dst\n192.0.2.1,192.0.2.2,443":              {2, "192.0.2.1,192.0.2.2,443", false},
		"src,dport\n192.0.2.1,web":                      {2, "web", false},
		"03:31 192.0.2.1 192.0.2.2 -> 192.0.2.3 ::5 x2": {1, "03:31 192.0.2.1 192.0.2.2 -> 192.0.2.3 ::5 x2", false},
	} {
		if _, _, got := readTyped(t, text); got != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}
