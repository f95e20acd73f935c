package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/internal/sources"
	"example.org/hotline/ops/officer/view"
)

// sourceLists is the data of the part "source-lists": the files with all sources of a flood, of
// which the statements of a case hold only samples.
type sourceLists struct {
	Size   string // of the newest list
	Sample string // says how much of the newest list its sample has
	Newest sourceList
	Older  []sourceList // the newer first
	// Outdated is set if a statement about later traffic has left out rows too, and has no list
	// yet.
	Outdated bool
}

// sourceList is the file of one round.
type sourceList struct {
	Path string
	At   hotline.Time // of its newest traffic
}

// newSourceLists returns nil if the case has no list.
func newSourceLists(r *web.Request, i *session.Session, f *casefile.File) *sourceLists {
	samples := view.SamplesIn(f)
	if samples == nil {
		return nil
	}
	var lists []sourceList
	for _, s := range samples {
		lists = append(lists, sourceList{"/file/" + i.Name + "/" + s.List.String(), s.LastSeen})
	}
	newest := f.Find(samples[0].Of)
	hasNewerRows := func(x *casefile.Statement) bool {
		isSample := x.From == newest.From && view.TrafficOf(x.Body).Omitted > 0 && !f.Retracted(x)
		return isSample && sources.LastSeen(f, x) > samples[0].LastSeen
	}
	return &sourceLists{Size: sources.Size(r.Book, newest.Body), Sample: r.Formatter().SampleText(samples[0]),
		Newest: lists[0], Older: lists[1:], Outdated: slices.ContainsFunc(f.Statements, hasNewerRows)}
}
