package review

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// AddCorrectedSources cautions the releaser of a list that has addresses which a correction in its
// case takes back. A list can wait for hours, and the correction may itself still be among drafts.
func (r *Review) AddCorrectedSources(p *words.Formatter, drafts []history.Draft) {
	x := &r.parts[0]
	known := compose.KnownOf(x.Message)
	if known == nil {
		return
	}
	wrong := compose.ValuesTakenBack(known.Case)
	for _, d := range drafts {
		if h := &d.Statement.Header; h.Kind == hotline.KindRetract && *h.Case == known.Case.ID {
			wrong = append(wrong, prose.NamedAsWrong(d.Body)...)
		}
	}
	wrong = slices.DeleteFunc(seq.Unique(wrong), func(value string) bool {
		return slices.Equal(compose.TypedValues{value}.TakeBackFromList(r.Listed), r.Listed)
	})
	if len(wrong) == 0 {
		return
	}
	text := p.Text("write.check-list-corrected", "parties", prose.JoinParties(x.Header.To), "list", quoteSome(wrong))
	r.Cautions = append(r.Cautions, Caution{Code: Relisted, Text: text})
	r.sortCautions()
}
