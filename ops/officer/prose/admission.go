package prose

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// NotAllFit is the line that ends an admission which had no room for some statements. It is signed
// in English, and its wording is fixed. It has no number, because the adviser could not check one.
const NotAllFit codebook.Key = "write.not-all-fit"

// QuestionIn returns the text of an admission without the line NotAllFit, and whether it has that.
func QuestionIn(a *hotline.Admission) (question string, isPartial bool) {
	return strings.CutSuffix(a.Text, "\n"+English(NotAllFit))
}

// Selection says that an admission is only a part of its case, and whether some did not fit.
func Selection(b *codebook.Book, a *hotline.Admission) string {
	if _, isPartial := QuestionIn(a); isPartial {
		return b.Say("selection") + "\n" + b.Text(NotAllFit)
	}
	return b.Say("selection")
}
