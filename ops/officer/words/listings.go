package words

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/indicators/spared"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// AddListings adds the addresses of a case in groups: added, no longer listed, disputed and retracted.
// Each line ends with the statement that brought it, and with its owner if that is another party.
func (p *Fields) AddListings(list []indicators.Listing) *Fields {
	for _, state := range []indicators.ListingState{indicators.Added, indicators.NoLongerListed, indicators.Retracted} {
		inState := slices.DeleteFunc(slices.Clone(list), func(l indicators.Listing) bool { return l.State != state })
		for _, group := range seq.Group(inState, func(l indicators.Listing) string { return p.ListingMark(&l) }) {
			p.addQuote("addresses", p.ListingMark(&group[0]), strings.Join(seq.Map(group, func(l indicators.Listing) string {
				source := l.Report.Party + " " + l.Report.ID[:len(hotline.ID{}.Short())]
				if l.Owner != "" && l.Owner != l.Report.Party {
					source += " ← " + l.Owner
				}
				return p.Labelled(l.TLP, ListingText(&l)+"  ("+source+")")
			}), "\n"))
		}
	}
	for _, text := range p.ListingAdvice(list) {
		p.addLabelledRow("mark", text)
	}
	return p
}

// ListingMark says in a word or two how a listing stands.
func (p *Formatter) ListingMark(l *indicators.Listing) string {
	if l.State == indicators.NoLongerListed && l.RetractedBy != "" {
		return p.Text("write.listing-disputed")
	}
	return p.Text(codebook.Key("write.listing-" + l.State))
}

// ListingText returns what a listing is about, as one line.
func ListingText(l *indicators.Listing) string {
	if text := l.Indicator + l.Network; text != "" {
		return prose.OneLine(text)
	}
	return strings.TrimPrefix(l.Row.String(), "observed ")
}

// ListingAdvice says what to do about the blocks for addresses that are no longer listed,
// retracted, spared, only text, or both a source and a target.
func (p *Formatter) ListingAdvice(list []indicators.Listing) (advice []string) {
	for _, state := range []indicators.ListingState{indicators.NoLongerListed, indicators.Retracted} {
		if slices.ContainsFunc(list, func(l indicators.Listing) bool { return l.State == state && l.RetractedBy == "" }) {
			advice = append(advice, p.Text(codebook.Key("write.listing-advice-"+state)))
		}
	}
	copies := slices.DeleteFunc(slices.Clone(list), func(l indicators.Listing) bool { return l.RetractedBy == "" })
	alike := func(l indicators.Listing) [3]string { return [3]string{l.RetractedBy, l.Report.Party, string(l.State)} }
	for _, same := range seq.Group(copies, alike) {
		text := codebook.Key("write.listing-advice-disputed")
		if same[0].State == indicators.Retracted {
			text = "write.listing-advice-copy"
		}
		values := seq.Map(same, func(l indicators.Listing) string { return prose.Cut(ListingText(&l), maxAdvisedLength) })
		advice = append(advice, p.Text(text, "party", same[0].RetractedBy,
			"list", strings.Join(seq.Abridge(values, maxAdvised), "; "), "other", same[0].Report.Party))
	}
	if both := atBothEnds(list); both != nil {
		advice = append(advice, p.Text("write.listing-advice-both-ends",
			"list", strings.Join(seq.Abridge(both, maxAdvised), ", ")))
	}
	return slices.Concat(advice, p.textOnlyAdvice(list), p.SparedAdvice(list))
}

// textOnlyAdvice names the indicators and networks that exports hold only as text.
func (p *Formatter) textOnlyAdvice(list []indicators.Listing) (advice []string) {
	var reports []*indicators.Report
	for _, l := range list {
		if l.Report != nil && l.State != indicators.Retracted && l.Indicator+l.Network != "" {
			reports = append(reports, l.Report)
		}
	}
	var unrecognised, covering []string
	for _, r := range seq.Unique(reports) {
		unrecognised = append(unrecognised, indicators.FilterUnrecognised(slices.Concat(r.Indicators, r.Networks))...)
		covering = append(covering, r.IndicatorsCoveringVictims()...)
	}
	if unrecognised != nil {
		advice = append(advice, p.Text("write.spared-unrecognised", "list", advisedNames(unrecognised)))
	}
	if covering != nil {
		advice = append(advice, p.Text("write.spared", "list", advisedNames(covering), "why", p.Text("write.spared-target")))
	}
	return advice
}

// advisedNames returns values as a short list, each once.
func advisedNames(values []string) string {
	names := seq.Map(seq.Unique(values), func(v string) string { return prose.Cut(prose.OneLine(v), maxAdvisedLength) })
	return strings.Join(seq.Abridge(names, maxAdvised), ", ")
}

// SparedAdvice says which values exports do not mark for blocking, and why. It also names what
// they do mark, although it is ours or a third member's, or a name on our list lies below.
func (p *Formatter) SparedAdvice(list []indicators.Listing) (advice []string) {
	if len(list) == 0 || list[0].Report == nil {
		return nil
	}
	ours := list[0].Report.Spared
	file := prose.OneLine(ours.Path()) // a feed of the bridge may follow another list
	var values, above []spared.Value
	var own, wide, owners []string
	for _, l := range list {
		if l.State != indicators.Retracted {
			values = append(values, l.Spared()...)
			above = append(above, l.AboveListed()...)
			if value := cmp.Or(l.Indicator, l.Row.Source); slices.Contains(l.Report.ReadersOwn, value) {
				own = append(own, value)
			}
			if f := wideNetworkOf(&l); f != nil {
				wide, owners = append(wide, f.Network.String()), seq.Union(owners, f.Parties)
			}
		}
	}
	alike := func(v spared.Value) spared.Value {
		v.Text = ""
		return v
	}
	for _, same := range seq.Group(seq.Unique(values), alike) {
		first, text := same[0], codebook.Key("write.spared")
		if first.InPart {
			text = "write.spared-in-part"
		}
		why := p.Text(codebook.Key("write.spared-"+first.Why), "file", file, "parties", first.Parties)
		if first.Below != "" {
			why = p.Isolate(first.Below) + " (" + why + ")"
		}
		names := seq.Map(same, func(v spared.Value) string { return v.Text })
		advice = append(advice, p.Text(text, "list", advisedNames(names), "why", why))
	}
	for _, v := range seq.Unique(above) {
		advice = append(advice, p.Text("write.spared-above-listed", "domain", v.Text, "name", v.Below, "file", file))
	}
	if own != nil {
		advice = append(advice, p.Text("write.blocks-our-own", "list", advisedNames(own)))
	}
	if wide != nil {
		advice = append(advice, p.Text("write.blocks-wide", "list", advisedNames(wide), "parties", strings.Join(owners, ", ")))
	}
	if err := ours.Err(); err != nil {
		advice = append(advice, p.Text("write.spared-unread", "why", prose.OneLine(err.Error())))
	}
	return advice
}

// wideNetworkOf returns the element of its report's Wide that a listing names, or nil.
func wideNetworkOf(l *indicators.Listing) *spared.Foreign {
	for i, f := range l.Report.Wide {
		if slices.Contains(indicators.Networks([]string{l.Indicator}), f.Network) {
			return &l.Report.Wide[i]
		}
	}
	return nil
}

// atBothEnds returns the addresses that are a source and a target in rows that are not retracted.
func atBothEnds(list []indicators.Listing) (both []string) {
	targets := map[string]bool{}
	for _, l := range list {
		if l.State != indicators.Retracted && l.Row.Target != "" {
			targets[l.Row.Target] = true
		}
	}
	for _, l := range list {
		if l.State != indicators.Retracted && targets[l.Row.Source] && !slices.Contains(both, l.Row.Source) {
			both = append(both, l.Row.Source)
		}
	}
	return both
}

// These limit the values that one piece of advice quotes.
const (
	maxAdvised       = 10
	maxAdvisedLength = 200
)
