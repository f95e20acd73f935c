package viewing

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/codebook"
)

// newCodebookCmd returns the command that prints the translations for review.
func newCodebookCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "codebook [GROUP]",
		Short: "Show every code with its text in a language, and whether the texts are reviewed",
		Long: "Shows the texts of --lang beside the English ones, all or those of one GROUP of codes, as kind, sector or fixed; it asks no node\n" +
			"and needs no key. The last line holds the digest of the texts. A native legal reader confirms them by having that digest written\n" +
			"down as reviewed in the language's file of the program; a text that changes later ends the review.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys := a.ReaderCodebook().Keys()
			if len(args) == 1 {
				keys = slices.DeleteFunc(keys, func(k codebook.Key) bool {
					return !strings.HasPrefix(string(k), args[0]+".")
				})
			}
			if len(keys) == 0 {
				return cli.NewUsageError("%q is not one of %s", args[0],
					strings.Join(codebookGroups(a.ReaderCodebook().Keys()), ", "))
			}
			return showCodebook(a, keys)
		},
	}
}

// codebookGroups returns the distinct codebook groups of keys, which must be sorted.
func codebookGroups(keys []codebook.Key) []string {
	var list []string
	for _, k := range keys {
		group, _, _ := strings.Cut(string(k), ".")
		list = append(list, group)
	}
	return slices.Compact(list)
}

func showCodebook(a *cli.App, keys []codebook.Key) error {
	b, english := a.ReaderCodebook(), codebook.Open(codebook.English)
	texts := map[codebook.Key]string{}
	for _, k := range keys {
		texts[k] = b.Text(k)
	}
	view := map[string]any{"language": b.Language(), "texts": texts, "digest": b.Digest(), "reviewed": b.Reviewed()}
	return a.PrintJSONOrText(view, func(w io.Writer) {
		p := a.NewPrinter(w)
		for _, k := range keys {
			fmt.Fprintf(w, "%s\n  %s\n", k, p.Isolate(b.Text(k)))
			if b != english {
				fmt.Fprintf(w, "  %s\n", english.Text(k))
			}
		}
		reviewed := "not-reviewed"
		if b.Reviewed() {
			reviewed = "reviewed"
		}
		p.Line(p.Say("digest", "digest", b.Digest(), "reviewed", p.Say(reviewed)))
	})
}
