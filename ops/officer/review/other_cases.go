package review

import (
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// maxOtherCases limits the cases that get a caution of their own.
const maxOtherCases = 3

// OfOtherCases returns the cautions about other cases for a screen with a label, accidents first.
// They quote nothing of a stricter statement: any party could otherwise keep a review from the
// telephones of our releasers.
func OfOtherCases(p *words.Formatter, found history.OtherCases, label hotline.TLP) (list []Caution) {
	author := func(x history.OtherCase) hotline.Party { return x.From }
	accidents := slices.DeleteFunc(slices.Clone(found.List), func(x history.OtherCase) bool { return !x.IsAccident })
	shared := slices.DeleteFunc(slices.Clone(found.List), func(x history.OtherCase) bool { return x.IsAccident })
	all := slices.Concat(seq.InTurns(accidents, author), seq.InTurns(shared, author))

	for _, x := range all[:min(len(all), maxOtherCases)] {
		text := p.Text(describeOtherCase(x, label), "party", string(x.From), "time", p.UTC(x.Time),
			"id", x.ID.Short(), "tlp", x.TLP.String(), "list", quoteSome(x.Values))
		c := Caution{Code: OtherCase, Text: text, Related: x.ID.String(), Next: "hotline show " + x.ID.Short()}
		if x.TLP >= label {
			c.TLP = x.TLP.String()
		}
		list = append(list, c)
	}
	if rest := all[len(list):]; len(rest) > 0 {
		authors := hotline.Strings(history.SortedParties(seq.Map(rest, author)))
		list = append(list, Caution{Code: OtherCase,
			Text: p.Text("write.other-case-further", "count", strconv.Itoa(len(rest)), "parties", p.List(authors))})
	}
	if found.Unread {
		list = append(list, Caution{Code: OtherCase, Text: p.Text("write.other-case-unread")})
	}
	return list
}

func describeOtherCase(x history.OtherCase, label hotline.TLP) codebook.Key {
	switch {
	case x.TLP < label:
		return "write.other-case-stricter"
	case !x.IsAccident:
		return "write.other-case-shares"
	case x.Values == nil:
		return "write.other-case-accident-unlisted"
	}
	return "write.other-case-accident"
}
