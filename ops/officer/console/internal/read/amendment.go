package read

import (
	"fmt"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// maxChanges limits the sentences about one amendment that Now shows unasked.
const maxChanges = 8

// amendment is a new version of the convention, in the reader's language.
type amendment struct {
	ID      string
	Words   prose.AmendmentWords
	Changes []string
	Urgent  bool // it was made without us, and our authorities must read it now
	Folded  bool // a part of the changes would mislead, so they are all behind one click
}

// newAmendments returns the amendments among what needs a person. Their words come from the
// documents that this desk has verified.
func newAmendments(b *codebook.Book, i *session.Session, v *desk.StatusView) (list []amendment) {
	for _, it := range words.AttentionFromStatus(v).Items {
		if it.Version == 0 {
			continue
		}
		validFrom := it.ValidFrom.Std().Format("2006-01-02 15:04 UTC")
		x := amendment{Words: prose.Amendment(b, &it, validFrom)}
		x.Urgent = x.Words.Urgent != ""
		x.ID = fmt.Sprintf("amendment-%s-%d", i.Name, len(list))
		if a := ceremony.SignedAmendment(i.Documents.Conventions, it.Version); a != nil {
			x.Changes = a.Changes(b)
		}
		if x.Folded = len(x.Changes) > maxChanges; len(x.Changes) == 0 || it.Count > 1 {
			x.Changes = append(x.Changes, x.Words.Command)
		}
		list = append(list, x)
	}
	return list
}
