package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/codebook"
)

// newCodebookCmd returns the command that prints the translations for review.
func newCodebookCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "codebook [GROUP]",
		Short: "Show every code with its text in a language, and whether the texts are reviewed",
		Long: "Shows the texts of --lang beside the English ones, all or those of one GROUP of codes, as kind, sector or fixed; it asks no node\n" +
			"and needs no key. The last line holds the digest of the texts. A native legal reader confirms them by having that digest written\n" +
			"down as reviewed in the language's file of the program; a text that changes later ends the review.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys := a.readerCodebook().Keys()
			if len(args) == 1 {
				keys = slices.DeleteFunc(keys, func(k codebook.Key) bool {
					return !strings.HasPrefix(string(k), args[0]+".")
				})
			}
			if len(keys) == 0 {
				return newUsageError("%q is not one of %s", args[0], strings.Join(codebookGroups(a.readerCodebook().Keys()), ", "))
			}
			return a.showCodebook(keys)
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

func (a *app) showCodebook(keys []codebook.Key) error {
	b, english := a.readerCodebook(), codebook.Open(codebook.English)
	texts := map[codebook.Key]string{}
	for _, k := range keys {
		texts[k] = b.Text(k)
	}
	view := map[string]any{"language": b.Language(), "texts": texts, "digest": b.Digest(), "reviewed": b.Reviewed()}
	return a.printJSONOrText(view, func(w io.Writer) {
		p := a.newPrinter(w)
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
