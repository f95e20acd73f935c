package prose

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// UsualOptions returns the options that a desk proposes for a question: Yes, No and Abstain. They
// are signed in its language and recognised by their wording, which therefore never changes.
func UsualOptions(b *codebook.Book) []string {
	return []string{codebook.Sentence(b.Say("yes")), codebook.Sentence(b.Say("no")), b.Text("write.abstain")}
}

// Option returns an option of a question in the reader's language if it is a usual one, and
// otherwise as it was signed.
func Option(reader *codebook.Book, option string) string {
	n := usualOption(option)
	if n < 0 || strings.EqualFold(option, UsualOptions(reader)[n]) {
		return option
	}
	return UsualOptions(reader)[n]
}

// IsSameOption reports whether two texts are the same usual option, in any languages.
func IsSameOption(a, b string) bool { return usualOption(a) >= 0 && usualOption(a) == usualOption(b) }

// IsAbstention reports whether an option is the usual "Abstain", in any language.
func IsAbstention(option string) bool { return IsSameOption(option, English("write.abstain")) }

// usualOption returns the position of an option among the usual ones, or -1.
func usualOption(option string) int {
	isOption := func(usual string) bool { return strings.EqualFold(usual, option) }
	for _, l := range possibleLanguages(option) {
		if n := slices.IndexFunc(UsualOptions(codebook.Open(l)), isOption); n >= 0 {
			return n
		}
	}
	return -1
}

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
