package words

import (
	"reflect"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
)

// TranslateCodes returns the text of each code in a codebook table, such as "advice" or "taken"
// (measures taken).
func (p *Formatter) TranslateCodes(codebookTable string, codes []uint16) (list []string) {
	for _, n := range codes {
		list = append(list, p.Fact(codebookTable, int(n)))
	}
	return list
}

// dropDuplicatesOfTyped returns the free-text indicators of a body, without those that are also
// among its typed indicators.
func dropDuplicatesOfTyped(body reflect.Value, freeText []string) []string {
	field := body.FieldByName("Typed")
	if !field.IsValid() {
		return freeText
	}
	typed, _ := field.Interface().([]hotline.Indicator)
	return slices.DeleteFunc(slices.Clone(freeText), func(text string) bool {
		return slices.ContainsFunc(typed, func(i hotline.Indicator) bool { return i.Value == text })
	})
}

// factCodeName returns the word of a code in hotline.FactCodes, or its number if it has none.
func factCodeName(group string, n int) string {
	if words := hotline.FactCodes[group]; n >= 1 && n <= len(words) {
		return words[n-1]
	}
	return strconv.Itoa(n)
}
