package flood

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
)

// NewerRound returns the newest round of a flood if it is newer than a sample, or else nil, and
// says how many sources it has.
func NewerRound(b *codebook.Book, f *casefile.File, sample hotline.ID) (x *casefile.Statement, size string) {
	if x = history.RoundAfter(f, f.Find(sample)); x == nil {
		return nil, ""
	}
	return x, history.SourcesOf(f, x).Text(b)
}
