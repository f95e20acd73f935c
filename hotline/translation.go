package hotline

import (
	"slices"
	"strings"
)

// maxTranslations limits the languages of a convention's decision instrument.
const maxTranslations = 16

// Translation holds a convention's decision questions and always-notifiable items in another
// language (SPEC §6.11). Each list is empty, or has one text for each text of the convention.
type Translation struct {
	Language  string   `cbor:"1,keyasint" json:"language"` // BCP 47 tag in lower case
	Questions []string `cbor:"2,keyasint,omitempty" json:"questions,omitempty"`
	Always    []string `cbor:"3,keyasint,omitempty" json:"always,omitempty"`
}

// Translate returns the convention's translation of one of its decision questions or
// always-notifiable items, or "" if it has none in that language.
func (c *Convention) Translate(text, language string) string {
	for _, t := range c.Translations {
		if t.Language != language {
			continue
		}
		if i := slices.Index(c.Questions, text); i >= 0 && i < len(t.Questions) {
			return t.Questions[i]
		}
		if i := slices.Index(c.Always, text); i >= 0 && i < len(t.Always) {
			return t.Always[i]
		}
	}
	return ""
}

// checkTranslations refuses translations that are unsorted or do not match the convention's lists.
func (c *Convention) checkTranslations() error {
	if len(c.Translations) > maxTranslations {
		return Refuse(CodeDocument, "%d translations, at most %d", len(c.Translations), maxTranslations)
	}
	for i, t := range c.Translations {
		switch {
		case t.Language == "" || checkLanguage(t.Language) != nil || t.Language != strings.ToLower(t.Language):
			return Refuse(CodeDocument, "the language of translation %d is no tag like fr or pt-br", i+1)
		case i > 0 && c.Translations[i-1].Language >= t.Language:
			return Refuse(CodeDocument, "translations are unsorted or have duplicates at %s", t.Language)
		case len(t.Questions)+len(t.Always) == 0:
			return Refuse(CodeDocument, "translation %s is empty", t.Language)
		case len(t.Questions) > 0 && len(t.Questions) != len(c.Questions):
			return Refuse(CodeDocument, "translation %s has %d questions, the convention has %d",
				t.Language, len(t.Questions), len(c.Questions))
		case len(t.Always) > 0 && len(t.Always) != len(c.Always):
			return Refuse(CodeDocument, "translation %s has %d always-notifiable items, the convention has %d",
				t.Language, len(t.Always), len(c.Always))
		}
		if err := checkNotifiabilityCriteria(t.Questions, t.Always); err != nil {
			return err
		}
	}
	return nil
}
