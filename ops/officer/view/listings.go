package view

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/internal/seq"
)

// AddListings adds the addresses of a case in three groups: added, no longer listed and retracted.
// Each line ends with the statement that brought it.
func (p *Fields) AddListings(list []indicators.Listing) *Fields {
	for _, state := range []indicators.ListingState{indicators.Added, indicators.NoLongerListed, indicators.Retracted} {
		var lines []string
		for _, l := range list {
			if l.State == state {
				lines = append(lines, ListingText(&l)+"  ("+l.Report.Party+" "+l.Report.ID[:len(hotline.ID{}.Short())]+")")
			}
		}
		if lines != nil {
			p.addQuote("addresses", p.Text(codebook.Key("write.listing-"+state)), strings.Join(lines, "\n"))
		}
	}
	for _, text := range p.ListingAdvice(list) {
		p.addLabelledRow("mark", text)
	}
	return p
}

// ListingText returns what a listing is about, as one line.
func ListingText(l *indicators.Listing) string {
	if text := l.Indicator + l.Network; text != "" {
		return OneLine(text)
	}
	return strings.TrimPrefix(l.Row.String(), "observed ")
}

// ListingAdvice says what to do about the blocks for addresses that are no longer listed or
// retracted.
func (p *Formatter) ListingAdvice(list []indicators.Listing) (advice []string) {
	for _, state := range []indicators.ListingState{indicators.NoLongerListed, indicators.Retracted} {
		if slices.ContainsFunc(list, func(l indicators.Listing) bool { return l.State == state && l.RetractedBy == "" }) {
			advice = append(advice, p.Text(codebook.Key("write.listing-advice-"+state)))
		}
	}
	disputed := slices.DeleteFunc(slices.Clone(list), func(l indicators.Listing) bool { return l.RetractedBy == "" })
	parties := func(l indicators.Listing) [2]string { return [2]string{l.RetractedBy, l.Report.Party} }
	for _, same := range seq.Group(disputed, parties) {
		values := seq.Map(same, func(l indicators.Listing) string { return Cut(ListingText(&l), maxAdvisedLength) })
		advice = append(advice, p.Text("write.listing-advice-retracted-by-one", "party", same[0].RetractedBy,
			"list", strings.Join(seq.Abridge(values, maxAdvised), "; "), "other", same[0].Report.Party))
	}
	return advice
}

// These limit the values that one piece of advice quotes.
const (
	maxAdvised       = 10
	maxAdvisedLength = 200
)
