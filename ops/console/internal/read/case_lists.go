package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer/view"
)

// sourceLists is the data of the part "source-lists": the files with all sources of a flood, of
// which the statements of a case hold only samples.
type sourceLists struct {
	Sample string // says how much of the newest list its sample has
	Newest sourceList
	Older  []sourceList // the newer first
	// Outdated is set if a later statement has left out rows too, and has no list yet.
	Outdated bool
}

// sourceList is the file of one round.
type sourceList struct {
	Path string
	At   hotline.Time // of its sample
}

// newSourceLists returns nil if the case has no list.
func newSourceLists(r *web.Request, i *session.Session, f *casefile.File) *sourceLists {
	samples := view.SamplesIn(f)
	if samples == nil {
		return nil
	}
	slices.SortStableFunc(samples, func(x, y view.Sample) int { return int(f.Find(y.Of).Index) - int(f.Find(x.Of).Index) })
	var lists []sourceList
	for _, s := range samples {
		lists = append(lists, sourceList{"/file/" + i.Name + "/" + s.List.String(), f.Find(s.Of).Time})
	}
	newest := f.Find(samples[0].Of)
	hasNewerRows := func(x *casefile.Statement) bool {
		t := view.TrafficOf(x.Body)
		isNewer := x.From == newest.From && x.Index > newest.Index && !f.Retracted(x)
		return isNewer && t.Omitted > 0 && !slices.Equal(t.Rows, view.TrafficOf(newest.Body).Rows)
	}
	return &sourceLists{Sample: r.Formatter().SampleText(samples[0]), Newest: lists[0], Older: lists[1:],
		Outdated: slices.ContainsFunc(f.Statements, hasNewerRows)}
}
