package prose

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
)

// SaysNothing reports whether a coded fact is absent, or only says "not assessed", "other" or
// "unknown".
func SaysNothing(field string, code uint8) bool {
	f := schema.ByName(field)
	if code == 0 || int(code) > len(f.Codes) {
		return code == 0
	}
	word := f.Codes[code-1]
	return word == f.Neutral || word == "other" || word == "undetermined"
}

// NamesAttack reports whether facts name a sector or a kind of attack.
func NamesAttack(f *hotline.Facts) bool {
	return len(f.Sectors) > 0 || !SaysNothing(schema.Incident, f.Incident)
}
