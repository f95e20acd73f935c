package view

import (
	"cmp"
	"strconv"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/internal/seq"
)

// dictionaries lists each language's country names explicitly, so that the linker leaves out all
// other languages.
var dictionaries = map[codebook.Language]*display.Dictionary{
	codebook.Arabic: display.Arabic, codebook.Chinese: display.SimplifiedChinese, codebook.English: display.English,
	codebook.French: display.French, codebook.Russian: display.Russian, codebook.Spanish: display.Spanish,
}

// renamed holds the states that changed their names after the dictionaries were made.
var renamed = map[hotline.Party]map[codebook.Language]string{
	"MK": {"ar": "مقدونيا الشمالية", "zh": "北马其顿", "en": "North Macedonia", "fr": "Macédoine du Nord",
		"ru": "Северная Македония", "es": "Macedonia del Norte"},
	"SZ": {"ar": "إسواتيني", "en": "Eswatini", "fr": "Eswatini", "ru": "Эсватини", "es": "Eswatini"},
	"TR": {"en": "Türkiye", "fr": "Türkiye", "es": "Türkiye"},
}

// PartyName returns the name of a state in the reader's language. It returns the code itself if
// ISO 3166-1 does not assign it to a country, as with XA.
func (p *Formatter) PartyName(party hotline.Party) string {
	code := string(party)
	region, err := language.ParseRegion(code)
	if err != nil || region.String() != code || region.Canonicalize() != region ||
		!region.IsCountry() || region.IsPrivateUse() {
		return code
	}
	return cmp.Or(renamed[party][p.Language()], dictionaries[p.Language()].Regions().Name(region), code)
}

// PartyNames lists states by name. Beyond three, it gives only the number of the others.
func (p *Formatter) PartyNames(list []hotline.Party) string {
	const most = 3
	names := seq.Map(list[:min(most, len(list))], p.PartyName)
	if len(list) > most {
		return p.List(names) + " (+" + strconv.Itoa(len(list)-most) + ")"
	}
	return p.List(names)
}
