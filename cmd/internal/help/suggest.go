package help

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

// maxSuggestions limits the commands that DidYouMean names.
const maxSuggestions = 3

// DidYouMean returns a question that names the commands which resemble a mistyped one, or "".
// cmd is the command that has failed, and args is the whole command line without the program.
//
// Cobra's own suggestions take several lines, and leave out the verbs below a verb.
func DidYouMean(cmd *cobra.Command, args []string) string {
	word := unknownVerb(cmd, args)
	if word == "" {
		return ""
	}
	var similar []string
	for distance := 1; distance <= 2 && len(similar) == 0; distance++ {
		cmd.SuggestionsMinimumDistance = distance
		similar = cmd.SuggestionsFor(word)
	}
	if len(similar) == 0 {
		return ""
	}
	// Two swapped letters count as two mistakes, but are the likeliest.
	if i := slices.IndexFunc(similar, func(verb string) bool { return hasSameLetters(verb, word) }); i >= 0 {
		similar = similar[i : i+1]
	}
	var quoted []string
	for _, verb := range similar[:min(len(similar), maxSuggestions)] {
		quoted = append(quoted, strconv.Quote(cmd.CommandPath()+" "+verb))
	}
	if len(similar) > maxSuggestions {
		quoted = append(quoted, "another")
	}
	return "did you mean " + strings.Join(quoted, " or ") + "?"
}

// WithSuggestion returns the text of err, followed by any question of [DidYouMean].
func WithSuggestion(err error, cmd *cobra.Command, args []string) string {
	if question := DidYouMean(cmd, args); question != "" {
		return err.Error() + "; " + question
	}
	return err.Error()
}

// unknownVerb returns the word that stands where a subcommand of cmd belongs, or "".
func unknownVerb(cmd *cobra.Command, args []string) string {
	if !cmd.HasSubCommands() {
		return ""
	}
	if !cmd.Flags().Parsed() {
		// Cobra has given up before the flags. An unknown flag only ends the parsing.
		_ = cmd.ParseFlags(args)
	}
	return cmd.Flags().Arg(0)
}

func hasSameLetters(a, b string) bool {
	return slices.Equal(slices.Sorted(slices.Values([]byte(a))), slices.Sorted(slices.Values([]byte(b))))
}
