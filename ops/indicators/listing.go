package indicators

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/input/reading/values"
)

// ListingState says whether the author of an observation or indicator still stands by it.
type ListingState string

// The states of a listing.
const (
	Added ListingState = "added"
	// NoLongerListed means that the author's newest list leaves it out, or that it is disputed; see
	// Listing.RetractedBy. That proves nothing, since older programs drop the earlier rows when
	// they add one, so the value still detects.
	NoLongerListed ListingState = "no-longer-listed"
	Retracted      ListingState = "retracted" // its owner has retracted each statement with it
)

// Listing is an observation, an indicator or an origin network of a case. Exactly one of the three
// is set.
type Listing struct {
	Row       hotline.TrafficRow
	Indicator string
	Network   string

	State  ListingState
	Report *Report // the first report that names it, preferring one that is not retracted
	// TLP is the strictest label under which it was named, up to the first alert or follow-up with
	// it.
	TLP hotline.TLP
	// RetractedBy is the owner, if it has retracted the value while another party's copy stands in
	// Report. The value is then Retracted too, unless that party says that the traffic continues:
	// it is then disputed, and NoLongerListed.
	RetractedBy string

	// Owner is the party whose statement first had the value, in any spelling. OwnerTLP is the
	// widest label that it has given the value, and PassOn is set if it allows passing it on.
	Owner    string
	OwnerTLP hotline.TLP
	PassOn   bool
	Readers  []hotline.Party // the parties that are known to have the value

	dropped  time.Time // when it ceased to be listed
	reported bool      // an alert or a follow-up has named it
}

// disputed is the word of exports for a listing of which isDisputed is true.
const disputed = "disputed"

func (l *Listing) isDisputed() bool { return l.State == NoLongerListed && l.RetractedBy != "" }

// listed identifies what a listing is about.
type listed struct {
	row                hotline.TrafficRow
	indicator, network string
}

// listings returns what the report names, each once.
func (r *Report) listings() (list []listed) {
	add := func(x listed) {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	for _, row := range r.Traffic.Rows {
		add(listed{row: row})
	}
	for _, text := range r.Indicators {
		if !values.IsRowNote(text) {
			add(listed{indicator: text})
		}
	}
	for _, x := range r.Typed {
		add(listed{indicator: x.Value})
	}
	for _, text := range r.Networks {
		add(listed{network: text})
	}
	return list
}

// holdsPresentList reports whether the report's kind lists all that its author knows by now.
func (r *Report) holdsPresentList() bool { return casefile.IsReport(r.Kind) }

// sharesLineWith reports whether two reports have the same author and an addressee in common.
// Reports that older programs stored have no addressees, and count as going to all.
func (r *Report) sharesLineWith(other *Report) bool {
	return r.Party == other.Party && (r.To == nil || other.To == nil ||
		slices.ContainsFunc(r.To, func(p hotline.Party) bool { return slices.Contains(other.To, p) }))
}

// speaksOf reports whether the report has a whole list of things like x. A report without such a
// list, or with rows left out, unlists nothing.
func (r *Report) speaksOf(x listed) bool {
	switch {
	case x.indicator != "":
		return len(r.Typed) > 0 ||
			slices.ContainsFunc(r.Indicators, func(text string) bool { return !values.IsRowNote(text) })
	case x.network != "":
		return len(r.Networks) > 0
	}
	return len(r.Traffic.Rows) > 0 && !r.isSample()
}

// corrects reports whether r is the supplement of a correction that retracts a list which had left
// out x. That removal holds, even if the correction leaves r with nothing to list.
func (r *Report) corrects(earlier []*Report, x listed) bool {
	return r.Kind == hotline.KindSupplement && !r.isSample() && slices.ContainsFunc(earlier, func(old *Report) bool {
		return old.Retracted.Equal(r.Time) && old.sharesLineWith(r) && old.speaksOf(x) && !slices.Contains(old.listings(), x)
	})
}

// isSample reports whether rows were left out, with or without their number.
func (r *Report) isSample() bool {
	return r.Traffic.Omitted > 0 || values.HasNote(values.SampleNote, r.Indicators, r.Text)
}

// RetractWithAlerts marks as retracted the reports that a party signed before it retracted its last
// standing alert to their readers: they belonged to that alert (SPEC §6.9).
func RetractWithAlerts(reports []Report) {
	everybody := []hotline.Party{""} // the readers of a report that was stored without addressees
	for _, r := range reports {
		everybody = append(everybody, r.To...)
	}
	everybody = slices.Compact(slices.Sorted(slices.Values(everybody)))
	var statements, retractions []casefile.Statement
	for i, r := range reports {
		x := casefile.Statement{Kind: r.Kind, From: hotline.Party(r.Party), To: r.To, Issued: hotline.TimeOf(r.Time)}
		binary.BigEndian.PutUint64(x.ID[:], uint64(i+1)) // a caller need not give ids
		if r.To == nil {
			x.To = everybody
		}
		if statements = append(statements, x); !r.Retracted.IsZero() {
			retractions = append(retractions, x.RetractionAt(hotline.TimeOf(r.Retracted)))
		}
	}
	f := casefile.New(hotline.CaseID{}, append(statements, retractions...))
	for i := range reports {
		if by := f.Withdrawal(f.Statements[i]); by != nil && reports[i].Retracted.IsZero() {
			reports[i].Retracted = by.Issued.Std()
		}
	}
}

// Listings returns everything that the reports of a case have ever named, in the order in which it
// was first signed. It is the one place that says whose each value is, and whether it stands. The
// reports are in the order of the log.
func Listings(reports []Report) []Listing {
	ordered := make([]*Report, len(reports))
	for i := range reports {
		ordered[i] = &reports[i]
	}
	// Statements can overtake each other on the way, so the time of signing decides.
	slices.SortStableFunc(ordered, func(a, b *Report) int { return a.Time.Compare(b.Time) })
	named := make([][]listed, len(ordered))
	for i, r := range ordered {
		named[i] = r.listings()
	}
	var list []Listing
	owners := newClaims(reports)
	place, holders := map[listed]int{}, map[listed][]*Report{}
	for i, r := range ordered {
		later := laterLists(ordered, i)
		for _, x := range named[i] {
			n, known := place[x]
			if !known {
				n, place[x] = len(list), len(list)
				list = append(list, Listing{Row: x.row, Indicator: x.indicator, Network: x.network,
					State: Retracted, Report: r, TLP: r.TLP})
			}
			l := &list[n]
			if !l.reported { // repeating a value under a stricter label makes no secret of it
				l.TLP, l.reported = hotline.StrictestTLP(l.TLP, r.TLP), r.holdsPresentList()
			}
			if !r.Retracted.IsZero() {
				continue
			}
			holders[x] = append(holders[x], r)
			if l.State == Retracted {
				l.Report = r
			}
			// Only the next list counts here. If it names x again, its own turn decides. A list
			// for more readers cannot name it.
			next := slices.IndexFunc(later, func(j int) bool {
				return (ordered[j].speaksOf(x) || ordered[j].corrects(ordered[:j], x)) &&
					(ordered[j].TLP <= l.TLP || slices.Contains(named[j], x))
			})
			if next < 0 {
				l.State = Added
				owners.keep(x, r)
				continue
			}
			replaced := ordered[later[next]].Time
			if owners.drop(x, r, replaced); l.State != Added {
				l.State, l.dropped = NoLongerListed, replaced
			}
		}
	}
	for x, n := range place {
		owners.settle(&list[n], x, holders[x])
	}
	return list
}

// laterLists returns the positions of the reports in force that replace the list of ordered[i].
func laterLists(ordered []*Report, i int) (later []int) {
	for j := i + 1; j < len(ordered) && ordered[i].holdsPresentList(); j++ {
		if r := ordered[j]; r.Retracted.IsZero() && r.holdsPresentList() && r.sharesLineWith(ordered[i]) {
			later = append(later, j)
		}
	}
	return later
}

// droppedValues maps each row and observable that a report in force names, and that is no longer
// listed, disputed or retracted by its owner, to its listing.
type droppedValues map[string]*Listing

// withDropped returns a copy of the reports of a case in which each knows what has become of its
// values.
func withDropped(reports []Report) []Report {
	dropped, kept := droppedValues{}, []string{}
	for _, l := range Listings(reports) {
		keys := []string{l.Row.String()}
		if text := cmp.Or(l.Indicator, l.Network); text != "" {
			keys = []string{text}
			for _, o := range parseObservables(text) {
				keys = append(keys, o.value)
			}
		}
		for _, key := range keys {
			if l.State == NoLongerListed || l.RetractedBy != "" && dropped[key] == nil {
				dropped[key] = &l
			} else if l.State == Added {
				kept = append(kept, key)
			}
		}
	}
	for _, key := range kept {
		delete(dropped, key)
	}
	reports = slices.Clone(reports)
	keepNodesOfAll(reports, reports)
	markRelays(reports)
	targeted := targetedRows(reports)
	for i := range reports {
		if reports[i].Retracted.IsZero() {
			reports[i].dropped, reports[i].targeted = dropped, targeted
		}
	}
	return reports
}

// retracted reports whether the owner of a row or observable has taken it back.
func (d droppedValues) retracted(key string) bool { return d[key] != nil && d[key].State == Retracted }

// marks returns the words that say what has become of a row or observable.
func (d droppedValues) marks(key string) []string {
	switch l := d[key]; {
	case l == nil:
		return nil
	case l.isDisputed():
		return []string{string(l.State), disputed}
	default:
		return []string{string(l.State)}
	}
}

// mispTags returns the tags of a report, with those of one of its rows or observables.
func (d droppedValues) mispTags(key string, tags []mispTag) []mispTag {
	for _, word := range d.marks(key) {
		tags = append(slices.Clip(tags), mispTag{Name: "hotline:" + word})
	}
	return tags
}

// markSTIX makes o a newer version that says what has become of its row or observable.
func (d droppedValues) markSTIX(key string, o *stixObject) {
	if l := d[key]; l != nil {
		o.Labels, o.Revoked = slices.Concat(o.Labels, d.marks(key)), d.retracted(key)
		o.Modified = max(o.Modified, l.dropped.UTC().Format(stixTime))
	}
}

// ownersChange returns when an owner's retraction, or a word on the traffic after it, last changed
// a value. The statement that did so need not be among the reports.
func (d droppedValues) ownersChange() (at time.Time) {
	for _, l := range d {
		if l.RetractedBy != "" && l.dropped.After(at) {
			at = l.dropped
		}
	}
	return at
}
