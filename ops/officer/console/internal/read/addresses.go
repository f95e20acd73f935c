package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

// addressLists holds the values of a case or a statement, for the desk and the telephone.
type addressLists struct {
	Sources, Targets, Indicators truncatedList
}

// listedValue is an address or an indicator with its state.
type listedValue struct {
	Text  string
	State indicators.ListingState
	Mark  string // the state in words; "" for one that stands
	Path  string // of the statement that brought it
}

// truncatedList is a list that shows its first values and folds away the others.
type truncatedList struct {
	Heading     string
	First, Rest []listedValue
}

// listingRanks orders the states. An address with several rows has the state that comes first.
var listingRanks = []indicators.ListingState{indicators.Added, indicators.NoLongerListed, indicators.Retracted}

func rankOf(v listedValue) int { return slices.Index(listingRanks, v.State) }

// newTruncatedList lists each value once. It never folds away one that no longer stands, because
// somebody must act on it.
func newTruncatedList(heading string, values []listedValue) truncatedList {
	const shown = 5
	list := truncatedList{Heading: heading}
	var unique []listedValue
	for _, v := range values {
		if i := slices.IndexFunc(unique, func(have listedValue) bool { return have.Text == v.Text }); i < 0 {
			unique = append(unique, v)
		} else if rankOf(v) < rankOf(unique[i]) {
			unique[i] = v
		}
	}
	slices.SortStableFunc(unique, func(a, b listedValue) int { return rankOf(a) - rankOf(b) })
	for _, v := range unique {
		switch {
		case v.Text == "" || v.Text == "*":
		case len(list.First) < shown || v.State != indicators.Added:
			list.First = append(list.First, v)
		default:
			list.Rest = append(list.Rest, v)
		}
	}
	return list
}

// newAddressLists returns the sources, the targets and the indicators among some listings.
func newAddressLists(r *web.Request, i *session.Session, listings []indicators.Listing) (s addressLists) {
	var sources, targets, signs []listedValue
	for _, l := range listings {
		value := func(text string) listedValue {
			v := listedValue{Text: text, State: l.State}
			if l.Report != nil {
				v.Path = "/statement/" + i.Name + "/" + l.Report.ID
			}
			if l.State != indicators.Added {
				v.Mark = r.Formatter().ListingMark(&l)
			}
			return v
		}
		if text := l.Indicator + l.Network; text != "" {
			signs = append(signs, value(text))
			continue
		}
		cells := words.NewTrafficTable(hotline.Traffic{Rows: []hotline.TrafficRow{l.Row}}, 1, r.Now()).Rows[0]
		sources, targets = append(sources, value(l.Row.Source)), append(targets, value(cells.Target))
	}
	s.Sources = newTruncatedList(r.Translate("seen-sources"), sources)
	s.Targets = newTruncatedList(r.Translate("seen-targets"), targets)
	s.Indicators = newTruncatedList(r.Label("indicators"), signs)
	return s
}
