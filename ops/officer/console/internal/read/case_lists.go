package read

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// sourceLists is the data of the part "source-lists": the files with all sources of a flood, of
// which the statements of a case hold only samples.
type sourceLists struct {
	Size   string      // of the newest round
	Newest *sourceList // nil if that round has no list
	Sample string      // says how much of Newest its sample has
	// Round is the newest round if it has no list.
	Round *unlistedRound
	Older []sourceList // the newer first
}

// unlistedRound is a round that needs no list, or whose list has not arrived.
type unlistedRound struct {
	At      hotline.Time // of its newest traffic
	Sources []string     // nil if it has only a sample
	Path    string       // of the export of Sources
}

// sourceList is the file of one round.
type sourceList struct {
	Path string
	At   hotline.Time // of its newest traffic
	Size string
}

// newSourceLists returns nil if the case has neither a list nor several rounds.
func newSourceLists(r *web.Request, i *session.Session, f *casefile.File) *sourceLists {
	samples := words.SamplesIn(f)
	var lists []sourceList
	for _, s := range samples {
		size := history.SourcesOf(f, f.Find(s.Of)).Text(r.Book)
		lists = append(lists, sourceList{"/file/" + i.Name + "/" + s.List.String(), s.LastSeen, size})
	}
	x := history.LaterRound(f)
	if samples != nil {
		sample := f.Find(samples[0].Of)
		if x = history.RoundAfter(f, sample); x == nil {
			return &sourceLists{Size: lists[0].Size,
				Sample: r.Formatter().SampleText(samples[0]), Newest: &lists[0], Older: lists[1:]}
		}
	}
	if x == nil {
		return nil
	}
	t, round := history.TrafficOf(x.Body), &unlistedRound{At: history.LastTraffic(f, x)}
	if t.Omitted == 0 {
		round.Sources = history.SourcesOf(f, x).Named
		round.Path = "/export/" + i.Name + "/" + x.ID.String() + "/" + indicators.CSV + "?round"
	}
	return &sourceLists{Size: history.SourcesOf(f, x).Text(r.Book), Round: round, Older: lists}
}
