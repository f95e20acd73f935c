package form

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Normalized returns a copy of the answers with party codes, ids, numbers, times and networks
// in the protocol's notation. The original is kept, so that a form can show what was typed.
func Normalized(a Answers) (Answers, error) {
	clean := make(Answers, len(a))
	for _, name := range slices.Sorted(maps.Keys(a)) { // of two wrong answers, always the same is named
		given := a[name]
		clean[name] = given
		read := normalizerFor(name)
		if read == nil {
			continue
		}
		clean[name] = []string{}
		for _, text := range given {
			list, err := []string{text}, error(nil)
			if text != "" {
				list, err = read(text)
			}
			if err != nil {
				return nil, err
			}
			clean[name] = append(clean[name], list...)
		}
	}
	return clean, nil
}

// normalizerFor returns the function that normalizes one value of a form field, or nil if the field
// needs none.
func normalizerFor(fieldName string) func(string) ([]string, error) {
	one := func(read func(string) string) func(string) ([]string, error) {
		return func(text string) ([]string, error) { return []string{read(text)}, nil }
	}
	switch {
	case fieldName == schema.Network:
		return parseNetworkList
	case fieldName == schema.Target:
		return func(text string) ([]string, error) { return splitList(ipaddr.Refang(strict.Plain(text))), nil }
	case fieldName == schema.Concerned:
		return func(text string) ([]string, error) {
			return strings.Fields(strings.ToUpper(strings.Join(splitList(text), " "))), nil
		}
	case fieldName == schema.Share, fieldName == schema.AllowAddress:
		return one(strict.Plain)
	case fieldName == schema.LeadsTo:
		return one(strict.Party)
	case fieldName == schema.Case, fieldName == schema.Re, fieldName == schema.Onward:
		return one(PlainID)
	case fieldName == schema.Language:
		return one(func(text string) string { return strings.ReplaceAll(strict.Bare(text), "_", "-") })
	case schema.ByFlag(fieldName).IsEnd:
		return one(normalizeEnd)
	case WhenOf(fieldName) != 0:
		return one(normalizeTime)
	}
	return nil
}

// normalizeTime returns a time in RFC 3339. Other text is returned unchanged, so that the later
// refusal can name its field.
func normalizeTime(text string) string {
	t, _, err := strict.Time(text)
	if err != nil {
		return text
	}
	return t.UTC().Format("2006-01-02T15:04:05.999Z")
}

// normalizeEnd is normalizeTime for the end of a period. A date alone includes that day.
func normalizeEnd(text string) string {
	if date := strict.DateOnly(text); date != "" {
		return date + "T23:59:59Z"
	}
	return normalizeTime(text)
}

// splitList splits a text at the separators of a list in any of the desk's languages.
func splitList(text string) []string {
	parts := strings.FieldsFunc(strict.Plain(text), func(r rune) bool { return strings.ContainsRune(",;\n،؛、", r) })
	return seq.Without(seq.Map(parts, strict.Bare), "")
}

// asMalformedFailure gives a usage error the code and exit status of a malformed statement, which
// programs expect for a bad network.
func asMalformedFailure(err error) error {
	f := fault.Explain(err)
	f.Effect, f.Code, f.Next = fault.Refused, string(hotline.CodeMalformed), "correct your answers and try again"
	return f
}

// parseNetworkList reads a list of networks, ranges and addresses. An address is a network of one.
func parseNetworkList(text string) (list []string, err error) {
	for _, part := range splitList(ipaddr.Refang(strict.Plain(text))) {
		words := []string{part}
		if _, err := strict.Networks(part); err != nil {
			words = strings.Fields(part) // a range or a mask has spaces too, so it is tried first
		}
		for _, word := range words {
			word = ipaddr.WithoutPort(word)
			networks, err := strict.Networks(word)
			if p, unread := netip.ParsePrefix(word); err != nil && unread == nil && p != p.Masked() {
				return nil, asMalformedFailure(fault.SayWrong(schema.Network, "network-bits", "text", word, "address", p.Addr(),
					"network", p.Masked()))
			} else if err != nil {
				return nil, asMalformedFailure(fault.SayWrong(schema.Network, "target-unread", "text",
					prose.Cut(prose.OneLine(word), 50)))
			}
			list = append(list, seq.Map(networks, netip.Prefix.String)...)
		}
	}
	return seq.Unique(list), nil
}
