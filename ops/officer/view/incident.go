package view

import (
	"reflect"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
)

// Described returns what a body says about an event: its facts, or a copy of those fields of an
// inquiry that facts have too. It returns nil for other bodies.
func Described(b hotline.Body) *hotline.Facts {
	if q, ok := b.(*hotline.Inquiry); ok {
		return &hotline.Facts{Indicators: q.Indicators, Networks: q.Networks, Title: q.Title, Incident: q.Incident,
			Severity: q.Severity, Ticket: q.Ticket, Typed: q.Typed}
	}
	return FactsOf(b)
}

// TitleOf returns the title of a body as one line, or "".
func TitleOf(b hotline.Body) string {
	if f := Described(b); f != nil {
		return OneLine(f.Title)
	}
	return ""
}

// Sentences returns a sentence for each code of the group "advice" or "taken".
func (p *Formatter) Sentences(group string, codes []uint16) (list []string) {
	for _, n := range codes {
		list = append(list, p.Fact(group, int(n)))
	}
	return list
}

// untypedTexts returns the indicators of a struct without those that its typed indicators repeat
// letter for letter.
func untypedTexts(v reflect.Value, texts []string) []string {
	field := v.FieldByName("Typed")
	if !field.IsValid() {
		return texts
	}
	typed, _ := field.Interface().([]hotline.Indicator)
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool {
		return slices.ContainsFunc(typed, func(i hotline.Indicator) bool { return i.Value == text })
	})
}

// factWord returns the word of a code in hotline.FactCodes, or its number if it has none.
func factWord(group string, n int) string {
	if words := hotline.FactCodes[group]; n >= 1 && n <= len(words) {
		return words[n-1]
	}
	return strconv.Itoa(n)
}

// nameIncidentCodes replaces the codes of suite 3 in the plain form of f by their words.
func nameIncidentCodes(plain map[string]any, f *hotline.Facts) {
	for group, code := range map[string]uint8{"incident": f.Incident, "severity": f.Severity} {
		if code != 0 {
			plain[group] = factWord(group, int(code))
		}
	}
	for group, codes := range map[string][]uint16{"advice": f.Advice, "taken": f.Taken} {
		for i, code := range codes {
			plain[group].([]any)[i] = factWord(group, int(code))
		}
	}
	for i, x := range f.Typed {
		plain["typed_indicators"].([]any)[i] = map[string]any{"type": factWord("indicator", int(x.Type)), "value": x.Value}
	}
}
