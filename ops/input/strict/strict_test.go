package strict_test

import (
	"encoding/binary"
	"errors"
	"os/exec"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"example.org/hotline/ops/input/strict"
)

// wait is a duration with the text form of a file.
type wait int64

func (w *wait) UnmarshalText(text []byte) error {
	d, err := strict.Duration(string(text))
	*w = wait(d)
	return err
}

type notes struct {
	Name  string    `toml:"name"`
	Wait  wait      `toml:"wait"`
	Count int       `toml:"count"`
	Since time.Time `toml:"since"`
	Rows  []struct {
		Repeat string `toml:"repeat"`
	} `toml:"row"`
}

const clean = "name = \"Zürich “A”\"\nwait = \"90s\"\nsince = 2027-01-01T08:00:00Z\ncount = 7\n[[row]]\nrepeat = \"60s\"\n"

func wide(text string, order binary.AppendByteOrder, mark bool) string {
	var b []byte
	if mark {
		text = "\ufeff" + text
	}
	for _, u := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, u)
	}
	return string(b)
}

// Promise: encoding, byte order mark, line ends, spaces, letter case of keys and forms of a time do
// not change the meaning of a file.
func TestFileReadsTheSameHoweverItWasSaved(t *testing.T) {
	var want notes
	if _, err := strict.Read([]byte(clean), 1<<10, &want); err != nil {
		t.Fatal(err)
	}
	swap := func(old, new string) string { return strings.Replace(clean, old, new, 1) }
	for name, text := range map[string]string{
		"byte order mark":            "\ufeff" + clean,
		"UTF-16, little end first":   wide(clean, binary.LittleEndian, true),
		"UTF-16, big end first":      wide(clean, binary.BigEndian, true),
		"UTF-16 from Notepad":        wide(strings.ReplaceAll(clean, "\n", "\r\n"), binary.LittleEndian, true),
		"line ends of Windows":       strings.ReplaceAll(clean, "\n", "\r\n"),
		"line ends of old Macs":      strings.ReplaceAll(clean, "\n", "\r"),
		"a no-break space":           swap("wait =", "wait\u00a0="),
		"a blank without width":      swap("wait =", "\u200bwait ="),
		"a number in quotes":         swap("count = 7", "count = \"7\""),
		"capital keys":               swap("repeat", "Repeat"),
		"a capital table":            swap("[[row]]", "[[Row]]"),
		"a duration in words":        swap("90s", "1 min 30 sec"),
		"a quoted time":              swap("2027-01-01T08:00:00Z", "'2027-01-01T09:00:00+01:00'"),
		"a quoted time with a blank": swap("2027-01-01T08:00:00Z", "\"2027-01-01 09:00 +0100\""),
		"a time without an offset":   swap("2027-01-01T08:00:00Z", "2027-01-01T08:00:00"),
	} {
		t.Run(name, func(t *testing.T) {
			var got notes
			f, err := strict.Read([]byte(text), 1<<10, &got)
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("read as %+v, want %+v", got, want)
			}
			if !f.Has("row[0].repeat") || f.Line("row[0].repeat") != 6 {
				t.Errorf("the key is on line %d", f.Line("row[0].repeat"))
			}
		})
	}
}

// Promise: UTF-16 keeps letters that take two units, and half of one does not swallow the next.
func TestSurrogates(t *testing.T) {
	if got, err := strict.Text([]byte("\xfe\xff\xd8\x3d\xde\x00\xd8\x3d\x00a\xd8\x3d")); string(got) != "\U0001F600\uFFFDa\uFFFD" {
		t.Errorf("got %q, %v", got, err)
	}
}

// Promise: a time means the same moment on a machine in any zone.
func TestTimeIsTheSameInEveryZone(t *testing.T) {
	here := time.Local
	t.Cleanup(func() { time.Local = here })
	for _, zone := range []string{"UTC", "Europe/Zurich", "America/New_York"} {
		var err error
		if time.Local, err = time.LoadLocation(zone); err != nil {
			t.Skip(err)
		}
		for text, want := range map[string]string{"'2027-01-01T09:00:00+01:00'": "2027-01-01T08:00:00Z",
			"2027-01-01T09:00:00+01:00": "2027-01-01T08:00:00Z",
			"2027-03-28T02:30:00":       "2027-03-28T02:30:00Z", "2027-01-01": "2027-01-01T00:00:00Z"} {
			var got notes
			if _, err := strict.Read([]byte("since = "+text), 1<<10, &got); err != nil || got.Since.UTC().Format(time.RFC3339) != want {
				t.Errorf("in %s %s is %v (%v), want %s", zone, text, got.Since, err, want)
			}
		}
	}
}

// Promise: an ambiguous value is refused with its line, the cause as an editor shows it, and the
// right form.
func TestAmbiguousValueIsRefusedWithItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"\nwait = 3600":                      `line 2: "3600" is not a duration: write a number with its unit`,
		"\nwait = \"3600\"":                  `line 2: "3600" is not a duration: write a number with its unit`,
		"name = “XA”":                        "line 1: “ is a typographic quotation mark: write the straight mark \"",
		"\n\nname = 'Z\xfcrich'":             "line 3: the byte 0xfc is no letter in UTF-8: save the file again with the encoding UTF-8",
		"since = '01.02.2027'":               `line 1: since: "01.02.2027" is no time: write year, month and day first`,
		"```toml\nname = 'a'":                "line 1: invalid character at start of key",
		"count = 'many'":                     "line 1: count is a string, where a whole number is wanted",
		"name = XA":                          `line 1: unexpected character U+0058 'X' at start of value: write a setting like key = "text"`,
		"\nname = 7":                         "line 2: name is a number, where string is wanted: write it in quotes",
		"\nwait = true":                      `line 2: "true" is not a duration`,
		"\nrow = 'a'":                        "line 2: row is a string, where tables are wanted",
		"row = [\n{},\n1,\n2]":               "line 3: row is a number, where a table is wanted",
		"\nname.first = 'a'":                 `line 2: unknown key "name.first"`,
		"count = '1.000'":                    "line 1: count is a string, where a whole number is wanted",
		"name = 'a'\nName = 'b'":             "line 2: Name stands on line 1 already: remove one",
		"naem = 'a'":                         `line 1: unknown key "naem": remove it or correct its name`,
		"\xff\xfe\x00\x00n\x00\x00\x00":      "line 1: the file is in UTF-32",
		"n\x00=\x001\x00":                    "line 1: the file is in UTF-32, or in UTF-16 without a byte order mark: save",
		"\x00n\x00=\x001":                    "line 1: the file is in UTF-32, or in UTF-16 without a byte order mark: save",
		strings.Repeat("#", 1<<10) + "\nx=1": "line 1: the file is larger than 1024 bytes",
	} {
		_, err := strict.Read([]byte(text), 1<<10, new(notes))
		var faults strict.Faults
		if !errors.As(err, &faults) || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// Promise: command line options accept the same forms of values as files.
func TestValuesAreReadAsPeopleTypeThem(t *testing.T) {
	if got := strict.Party(" xb\u00a0"); got != "XB" {
		t.Errorf("party %q", got)
	}
	for text, zoned := range map[string]bool{"2026-12-18 14:00": false, "2026-12-18T23:00+09:00": true,
		"2026-12-18 14:00 UTC": true, "2026-12-18t14:00:00z": true} {
		if at, z, err := strict.Time(text); err != nil || at.Format(time.RFC3339) != "2026-12-18T14:00:00Z" || z != zoned {
			t.Errorf("%q is %v, %t, %v", text, at, z, err)
		}
	}
	if p, err := strict.Network(" 2001:DB8::/32"); err != nil || p.String() != "2001:db8::/32" {
		t.Errorf("network %v, %v", p, err)
	}
	digits := strings.Repeat("AB ", 32)
	if id, err := strict.ID(digits); err != nil || id[31] != 0xab {
		t.Errorf("id %x, %v", id, err)
	}
	for text, want := range map[string]time.Duration{"2 d": 48 * time.Hour, "1 h 30 min": 90 * time.Minute,
		"1H": time.Hour, "500ms": 500 * time.Millisecond, "0": 0} {
		if d, err := strict.Duration(text); err != nil || d != want {
			t.Errorf("%q is %v, %v", text, d, err)
		}
	}
	if _, err := strict.Duration("3600"); err == nil {
		t.Error("3600 is taken without a unit")
	}
}

// Promise: a duration that an error suggests can be copied into the file.
func TestFormattedDurationReadsBack(t *testing.T) {
	for _, text := range []string{"0s", "500ms", "10s", "1m30s", "10m", "1h", "1h10m", "1h0m10s", "2160h", "-5h30m"} {
		if d, err := strict.Duration(text); err != nil || strict.FormatDuration(d) != text {
			t.Errorf("%s is written as %s (%v)", text, strict.FormatDuration(d), err)
		}
	}
}

// Promise: a shell reads a copied command with exactly the path that was meant.
func TestShellReadsAValueBack(t *testing.T) {
	words := []string{"/media/USB stick/[XA]", "it's", "", `$HOME "a" \ ; *`, "plain-1.pub"}
	command := "printf '%s\\n'"
	for _, word := range words {
		command += " " + strict.Shell(word)
	}
	out, err := exec.Command("sh", "-c", command).Output()
	if want := strings.Join(words, "\n") + "\n"; err != nil || string(out) != want {
		t.Errorf("%s prints %q, %v", command, out, err)
	}
	if !strings.HasSuffix(command, " plain-1.pub") {
		t.Errorf("a plain value has quotes: %s", command)
	}
}

// FuzzRead: no text makes the reader panic. Otherwise a bad file would crash a program at its
// start.
func FuzzRead(f *testing.F) {
	f.Add([]byte(clean))
	f.Add([]byte("a.b = {c = [1, {d = '“'}]}\n[[x]]\n[x.y]\nz = \"\"\"\n\"\"\""))
	f.Fuzz(func(_ *testing.T, text []byte) { _, _ = strict.Read(text, 1<<16, new(notes)) })
}
