package card

import (
	"errors"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// TestSheetsLeadInSixLanguages: in every language, a sheet has at most six steps and every number
// to call in the order of the file. Text from the file stays text.
func TestSheetsLeadInSixLanguages(t *testing.T) {
	tried := time.UnixMilli(int64(hotlinetest.Epoch)).UTC().AddDate(0, 0, 199)
	d := deckOf(t, Contact{Party: "XA", Office: "technician <b>", Number: "+00 0 0001", Tried: time.Time{}},
		Contact{Party: "XB", Office: "desk", Number: "+00 0 0100", Tried: tried},
		Contact{Party: "XB", Office: "director", Number: "+00 0 0101", Tried: tried})
	cards, err := d.Pick(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range codebook.Languages {
		var out strings.Builder
		b := codebook.Open(l)
		if err := d.WriteSheets(&out, cards, b); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		sheets := strings.Split(text, "<article>")[1:]
		if len(sheets) != 2 || !strings.Contains(text, `dir="`+l.Direction()+`"`) || strings.Contains(text, "technician <b>") || strings.Contains(text, "card.") {
			t.Fatalf("%s: %d sheets:\n%s", l, len(sheets), text)
		}
		for _, s := range sheets {
			steps, _, _ := strings.Cut(s, "</ol>")
			if n := strings.Count(steps, "<li>"); n == 0 || n > 6 {
				t.Errorf("%s: %d steps", l, n)
			}
		}
		numbers := regexp.MustCompile(`\+00 0 0\d+`).FindAllString(html.UnescapeString(text), -1)
		if got := strings.Join(numbers, " "); got != "+00 0 0001 +00 0 0100 +00 0 0101 +00 0 0001" {
			t.Errorf("%s: numbers %s", l, got)
		}
		if n := strings.Count(html.UnescapeString(text), b.Text("card.untried")); n != 2 {
			t.Errorf("%s: a number that was never tried has %d marks, want 2", l, n)
		}
	}
}

// Promise: under a second convention, each command on a card or a sheet chooses that convention.
// Only the console needs no choice, since it shows all.
func TestCommandsOfCardsNameTheConvention(t *testing.T) {
	printed := func(name string) string {
		d := deckOf(t)
		d.Instrument = name
		cards, err := d.Pick(nil)
		var out strings.Builder
		if err := errors.Join(err, d.WriteSheets(&out, cards, codebook.Open(codebook.English))); err != nil {
			t.Fatal(err)
		}
		for _, c := range cards {
			out.WriteString(strings.Join(c.Lines, "\n"))
		}
		return strings.Join(strings.Fields(out.String()), " ")
	}
	command := regexp.MustCompile(`\bhotline (--instrument nuclear )?[a-z]+`)
	want := command.FindAllString(printed(""), -1)
	for i := range want {
		if want[i] != "hotline console" {
			want[i] = strings.Replace(want[i], " ", " --instrument nuclear ", 1)
		}
	}
	if got := command.FindAllString(printed("nuclear"), -1); len(want) < 20 || !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
