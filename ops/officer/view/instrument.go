package view

import (
	"cmp"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// TranslateDecisionText returns a decision question or an always-notifiable item of a convention in
// the language of b. The convention's own translation comes first. The codebook translates the
// default wording, which also serves conventions before suite 3. Any other text stays as it was
// agreed.
func TranslateDecisionText(b *codebook.Book, c *hotline.Convention, agreedText string) string {
	usual := agreedText
	questions, always := hotline.Instrument()
	if i := slices.Index(slices.Concat(questions, always), agreedText); i >= 0 {
		usual = b.Text(codebook.Key("write.instrument-" + strconv.Itoa(i+1)))
	}
	return cmp.Or(c.Translate(agreedText, string(b.Language())), usual)
}
