package hotline_test

import (
	"encoding/hex"
	"testing"

	"example.org/hotline/crypto/seal"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// translationVectors returns a convention with translations, and one for each breach of their
// rules.
func translationVectors(w *world) (list []vector) {
	for i, c := range []struct {
		name   string
		change func(*Convention)
	}{
		{"translations", func(*Convention) {}},
		{"translations under suite 2", func(c *Convention) { c.Suite = Suite2 }},
		{"unsorted", func(c *Convention) { c.Translations[0].Language = "ru" }},
		{"a language twice", func(c *Convention) { c.Translations[0].Language = "fr" }},
		{"a language in capitals", func(c *Convention) { c.Translations[0].Language = "ES" }},
		{"a question too few", func(c *Convention) { c.Translations[1].Questions = []string{"Grave ?"} }},
		{"an empty question", func(c *Convention) { c.Translations[1].Questions[0] = "" }},
		{"an item that the convention lacks", func(c *Convention) { c.Always = nil }},
		{"an empty translation", func(c *Convention) { c.Translations[0].Always = nil }},
	} {
		conv := minimalConvention(w)
		conv.Suite, conv.Questions, conv.Always = Suite3, []string{"Serious?", "Unusual?"}, []string{"hospital"}
		conv.Translations = []Translation{{Language: "es", Always: []string{"hospital"}},
			{Language: "fr", Questions: []string{"Grave ?", "Inhabituel ?"}, Always: []string{"hôpital"}}}
		st := must(Parse(hotlinetest.SignConvention(nil, conv, w.a, w.b)))
		c.change(conv)
		protected := must(seal.Parse(st.Raw, MaxStatement)).Protected
		raw := must(seal.Sign(protected, MustMarshal(conv), AAD(ID{}, Actual), w.a.Root, w.b.Root))
		v := vector{Name: c.name, Bytes: hex.EncodeToString(raw)}
		if i > 0 {
			v.Of, v.Code = "translations", CodeDocument
		}
		list = append(list, v)
	}
	return list
}

// Promise: an officer gets a question in the language asked for, or in none.
func TestTranslationIsOfItsLanguage(t *testing.T) {
	c := &Convention{Questions: []string{"Serious?"}, Translations: []Translation{
		{Language: "es", Questions: []string{"¿Grave?"}}, {Language: "fr", Questions: []string{"Grave ?"}}}}
	for language, want := range map[string]string{"es": "¿Grave?", "fr": "Grave ?", "ru": ""} {
		if got := c.Translate("Serious?", language); got != want {
			t.Errorf("%s: %q, want %q", language, got, want)
		}
	}
}

// Promise: the language of a translation is a language tag, and never free text.
func TestTranslationNeedsALanguageTag(t *testing.T) {
	c := minimalConvention(newWorld())
	c.Suite, c.Always = Suite3, []string{"hospital"}
	for language, code := range map[string]Code{"pt-br": "", "pt_br": CodeDocument, "pt-": CodeDocument} {
		c.Translations = []Translation{{Language: language, Always: c.Always}}
		wantCode(t, language, c.Validate(), code)
	}
}
