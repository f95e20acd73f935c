package prose

import (
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
)

// maxValues limits the values in one sentence about a correction.
const maxValues = 8

// Correction says what was wrong and what still holds. The values are their author's text. It
// returns nil if c is nil.
func Correction(b *codebook.Book, c *casefile.Correction) (lines []string) {
	if c == nil {
		return nil
	}
	lines = []string{whatWasWrong(b, abridge(AllWrong(c)))}
	if c.Stands() {
		added := c.Added()
		rest := slices.DeleteFunc(casefile.Listed(c.Main.Body), func(v string) bool { return slices.Contains(added, v) })
		if hotline.TrafficOf(c.Main.Body).Omitted > 0 {
			// A count of the sample would pass for all that holds, and what has moved up from the
			// list would pass for new.
			rest, added = nil, nil
		}
		holds := b.Text("attention.corrected-stands")
		if len(rest) > 0 {
			holds = b.Text("attention.corrected-holds", "values", abridge(rest))
		}
		lines = append(lines, holds)
		lines = append(lines, Added(b, added)...)
	}
	return lines
}

// CorrectionFrom returns the heading of another party's correction.
func CorrectionFrom(b *codebook.Book, party string) string {
	return b.Text("attention.correction", "party", party)
}

// OurCorrection returns the heading of a correction of ours, or of its drafts.
func OurCorrection(b *codebook.Book, addressees string) string {
	return b.Text("console.headline-our-correction", "parties", addressees)
}

// WrongInFull is the first line of [Correction] with all of its values.
func WrongInFull(b *codebook.Book, c *casefile.Correction) string {
	return whatWasWrong(b, strings.Join(AllWrong(c), ", "))
}

func whatWasWrong(b *codebook.Book, values string) string {
	if values == "" {
		return b.Text("attention.corrected-words")
	}
	return b.Text("attention.corrected-wrong", "values", values)
}

// AllWrong returns what a correction takes back, also from lists of sources.
func AllWrong(c *casefile.Correction) []string {
	wrong, _ := c.Wrong()
	return append(wrong, takenOffLists(c, wrong)...)
}

// AllWrongIn is like [casefile.File.WrongIn]. For a corrected sample it adds the addresses that its
// author has since taken off the lists, under no stricter label.
func AllWrongIn(f *casefile.File, x *casefile.Statement) []string {
	wrong := f.WrongIn(x)
	if f.CorrectedBy(x.ID) == nil || hotline.TrafficOf(x.Body).Omitted == 0 {
		return wrong
	}
	for _, c := range f.Corrections() {
		follows := c.Main.From == x.From && slices.Equal(c.Main.To, x.To) && c.Main.Signed() > x.Signed()
		if follows && hotline.StrictestTLP(x.TLP, c.Label()) == x.TLP {
			wrong = append(wrong, takenOffLists(c, wrong)...)
		}
	}
	return wrong
}

// takenOffLists returns the addresses that a correction takes back beside the known ones. An
// address that was only in a list of sources is in no body, so it comes from the fixed sentence of
// the retraction.
func takenOffLists(c *casefile.Correction, known []string) (wrong []string) {
	known = slices.Concat(known, casefile.Listed(c.Main.Body))
	for _, retraction := range c.Retractions {
		for _, typed := range NamedAsWrong(retraction.Body) {
			address := ipaddr.Of(ipaddr.Refang(typed))
			value := ipaddr.Text(address)
			if address.IsSingleIP() && !slices.Contains(known, value) && !slices.Contains(wrong, value) {
				wrong = append(wrong, value)
			}
		}
	}
	return wrong
}

var quotedValue = lazy.Regexp(`"(?:[^"\\]|\\.)*"`)

// NamedAsWrong returns the values that the retraction of a correction names. It returns none for
// other words.
func NamedAsWrong(retraction hotline.Body) (wrong []string) {
	words, ok := retraction.(*hotline.Words)
	if !ok {
		return nil
	}
	quoted := quotedValue().FindAllString(words.Text, -1)
	if words.Text != English("write.wrongly-lists", "values", strings.Join(quoted, ", ")) {
		return nil
	}
	for _, q := range quoted {
		if value, err := strconv.Unquote(q); err == nil {
			wrong = append(wrong, value)
		}
	}
	return wrong
}

// Corrected says what was wrong in a report that a correction has replaced, and that it stands.
func Corrected(b *codebook.Book, wrong []string) (lines []string) {
	if len(wrong) > 0 {
		lines = append(lines, whatWasWrong(b, abridge(wrong)))
	}
	return append(lines, b.Text("attention.corrected-stands"))
}

// Added says what is new in a follow-up. It returns nil if nothing is.
func Added(b *codebook.Book, values []string) []string {
	if len(values) == 0 {
		return nil
	}
	return []string{b.Text("attention.added", "values", abridge(values))}
}

// abridge lists the values of another party. It makes them safe before they join our words.
func abridge(values []string) string {
	if n := len(values) - maxValues; n > 0 {
		values = append(values[:maxValues:maxValues], "+"+strconv.Itoa(n))
	}
	return OneLine(strings.Join(values, ", "))
}

// Restatement begins and marks a report that a correction says again. It is the same on every desk.
func Restatement() string { return English("write.restatement") }

// OwnWords returns a text without that mark, which must never name a case.
func OwnWords(text string) string { return strings.TrimSpace(strings.TrimPrefix(text, Restatement())) }

// TakenBack names the values that a statement repeats, and that their first reporter has taken
// back. It returns nil if there are none.
func TakenBack(b *codebook.Book, values []string) []string {
	if len(values) == 0 {
		return nil
	}
	return []string{b.Text("attention.copy-taken-back", "values", abridge(values))}
}
