package prose

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// uncountedTexts names the sentence that says why a position in each state does not count.
var uncountedTexts = map[hotline.StandState]string{
	hotline.StandLate:      "position-late",
	hotline.StandChanged:   "position-changed",
	hotline.StandRetracted: "position-retracted",
	hotline.StandUnread:    "position-sealed",
	hotline.StandVoid:      "position-void",
	hotline.StandNoVote:    "position-no-vote",
}

// Uncounted says why a position is not in the reader's count of a question, or returns "" if it is.
func Uncounted(b *codebook.Book, votes *hotline.Count, x *hotline.Stand) string {
	switch why := uncountedTexts[x.State]; {
	case x.Unproven() && isTallied(votes, x):
		return b.Say("position-tallied", "party", string(votes.From))
	case x.Unproven():
		return b.Say("position-unproven")
	case why != "":
		return b.Say(why)
	}
	return ""
}

// isTallied reports whether a tally of the asker lists a position.
func isTallied(votes *hotline.Count, x *hotline.Stand) bool {
	return x.Position != nil && slices.ContainsFunc(votes.Tallies, func(t hotline.TallyCheck) bool {
		option := int(x.Position.Choice) - 1
		return option < len(t.Options) && slices.Contains(t.Options[option].Parties, x.Party)
	})
}
