package codebook

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"example.org/hotline/hotline"
)

// Group is the name of a set of codes, and of their table in each language's text file.
type Group string

// The groups whose codes [Book.Word] translates.
const (
	Stages        Group = "stage"     // stages of a case or of a delivery
	Directions    Group = "direction" // how a statement entered the ledger
	Links         Group = "link"      // states of the line to another party
	Members       Group = "member"    // role of a node in its group
	Events        Group = "event"     // events that a watching desk receives
	Offices       Group = "office"    // standard names of a ladder's rungs; a ladder may use others
	HitDirections Group = "hit-direction"
	HitEvidence   Group = "hit-evidence"
	HitNatures    Group = "hit-nature"
	Activities    Group = "activity"   // activities that an advance notice announces
	Assistance    Group = "assistance" // forms of assistance that a party can request
	Reasons       Group = "reason"     // reasons for a retraction or for lateness
	Marks         Group = "mark"
	Roles         Group = "role" // roles of officers
	Seats         Group = "seat" // a party's diplomatic and technical seats (CORE §6.15)
)

// Word renders a code of a group. A code without a text, such as one of a later version, is
// rendered as the code.
func (b *Book) Word(g Group, code string) string {
	if text, ok := b.texts[keyForCode(g, code)]; ok {
		return text
	}
	return b.Isolate(code)
}

// First returns the first of these texts that the book has, or "".
func (b *Book) First(keys ...Key) string {
	for _, k := range keys {
		if text, ok := b.texts[k]; ok {
			return text
		}
	}
	return ""
}

// Sentence capitalises the first letter of its argument and changes nothing else.
func Sentence(uncapitalized string) string {
	first, n := utf8.DecodeRuneInString(uncapitalized)
	if n == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + uncapitalized[n:]
}

// keyForCode returns the key of a code's text: the code in lower case, with a hyphen for every run
// of other characters than letters and digits.
func keyForCode(g Group, code string) Key {
	return Key(string(g) + "." + strings.Map(func(r rune) rune {
		switch {
		case r >= 'A' && r <= 'Z':
			return r - 'A' + 'a'
		case r >= 'a' && r <= 'z' || r >= '0' && r <= '9':
			return r
		}
		return '-'
	}, code))
}

// Kind renders the kind of a statement.
func (b *Book) Kind(k hotline.Kind) string { return b.Word("kind", k.String()) }

// Status renders the word of a status. See MarkOf for its sign and colour.
func (b *Book) Status(s hotline.Status) string { return b.Word("status", s.String()) }

// Precedence renders a precedence.
func (b *Book) Precedence(p hotline.Precedence) string { return b.Word("precedence", p.String()) }

// TLP renders the TLP label of a statement, which limits its readers. The label is the same in
// every language (TLP 2.0).
func (b *Book) TLP(t hotline.TLP) string { return b.Word("tlp", t.String()) }

// Verdict renders the outcome of an assessment.
func (b *Book) Verdict(v hotline.Verdict) string { return b.Word("verdict", v.String()) }

// Duty returns the translated name of a kind of duty.
func (b *Book) Duty(d hotline.Duty) string { return b.Word("duty", d.String()) }

// Disposition renders a statement's decision about another statement.
func (b *Book) Disposition(d hotline.Disposition) string { return b.Word("disposition", d.String()) }

// Refusal renders the meaning of a code of refusal.
func (b *Book) Refusal(c hotline.Code) string { return b.Word("refusal", string(c)) }

// Fact returns the translated name of one value of a field in hotline.FactCodes, such as a
// severity. Codes start at 1; an unknown code is returned as a number.
func (b *Book) Fact(codedField string, code int) string {
	words := hotline.FactCodes[codedField]
	if code < 1 || code > len(words) {
		return strconv.Itoa(code)
	}
	return b.Word(Group(codedField), words[code-1])
}

// DefaultInstrument translates a question or item of hotline.Instrument. Any other text stays as it
// is.
func (b *Book) DefaultInstrument(agreedText string) string {
	if i := slices.Index(slices.Concat(hotline.Instrument()), agreedText); i >= 0 {
		return b.Text(Key("write.instrument-" + strconv.Itoa(i+1)))
	}
	return agreedText
}

// Label returns the name of a field for display before its value.
func (b *Book) Label(name string) string { return b.Text(keyForCode("label", name)) }

// Fixed returns an unchanging text, such as the meaning and the limits of a receipt or an
// acknowledgement.
func (b *Book) Fixed(name string) string { return b.Text(keyForCode("fixed", name)) }

// Say renders a sentence and fills in its placeholders, as Text does.
func (b *Book) Say(name string, args ...string) string {
	return b.Text(keyForCode("say", name), args...)
}

// Length renders the absolute value of a duration in its two largest units, as in "2 h 5 min".
func (b *Book) Length(d time.Duration) string {
	left := d.Abs().Round(time.Second)
	if d.Abs() < time.Second {
		return b.Text("unit.less")
	}
	var parts []string
	for _, u := range []struct {
		name string
		size time.Duration
	}{{"unit.day", 24 * time.Hour}, {"unit.hour", time.Hour}, {"unit.minute", time.Minute},
		{"unit.second", time.Second}} {
		n := left / u.size
		left -= n * u.size
		if n > 0 {
			parts = append(parts, b.Text(Key(u.name), "n", strconv.FormatInt(int64(n), 10)))
		}
		if len(parts) == 2 || len(parts) == 1 && n == 0 {
			break
		}
	}
	return strings.Join(parts, " ")
}

// Mark is shown next to the word for a status to make it conspicuous: a symbol of three ASCII
// characters and a CSS colour name, the same in every language.
type Mark struct{ Sign, Colour string }

// sgr maps colour names to terminal escape codes (ECMA-48 SGR).
var sgr = map[string]string{"red": "\x1b[1;31m", "blue": "\x1b[1;34m", "gray": "\x1b[90m"}

// Paint adds terminal colour codes around the first occurrence of the mark's symbol in text.
func (m Mark) Paint(text string) string {
	return strings.Replace(text, m.Sign, sgr[m.Colour]+m.Sign+"\x1b[0m", 1)
}

// MarkOf returns the mark of a status. An unknown status gets the mark of ACTUAL, so that it cannot
// be overlooked.
func MarkOf(s hotline.Status) Mark {
	switch s {
	case hotline.Exercise:
		return Mark{"[~]", "blue"}
	case hotline.Test:
		return Mark{"[-]", "gray"}
	}
	return Mark{"[!]", "red"}
}
