package technician

import (
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/card"
)

// newCardCmd returns the command that prints the emergency cards. It contacts no node, because the
// cards are for the case that the nodes are down.
func newCardCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "card [duty | PARTY]",
		Short: "Print the duty card, and for each party the outage card for a dead line",
		Long: "Prints cards of one A4 page each: the duty card has the steps after an alarm, with their commands; the outage card of a\n" +
			"party has the steps for a dead line or a dead own daemon: numbers to call, words to say, and entries to make afterwards. It needs no node.\n\n" +
			"Offices come from the verified directories. Numbers come from contacts.toml in the home directory, and from hotline contacts fetch:\n\n" +
			"  [[contact]]                  # in the order in which to call, at most 4 of one party\n" +
			"  party = \"XB\"                 # our party too, for internal numbers\n" +
			"  office = \"duty desk\"         # an office, not a name\n" +
			"  number = \"+00 0 0100\"\n" +
			"  hours = \"always\"             # left out: always\n" +
			"  languages = [\"en\", \"fr\"]   # spoken there, the best first; may be left out\n" +
			"  tried = 2026-11-01           # last successful try\n" +
			"  seat = \"technical\"           # or diplomatic; left out: both\n\n" +
			"A number that was not tried within the contacts term of the convention is marked. When all of your own were tried, say so in the next\n" +
			"directory (confirmed).\n\n" +
			"names.toml, beside it, gives the states names on cards, at both desks and in printed reports:\n\n" +
			"  [names]\n" +
			"  XB = \"Name\"                  # shown as Name (XB); at most 40 characters\n" +
			"  [in.fr]                      # other names for one language; may be left out\n" +
			"  XB = \"Nom\"",
		Args: cobra.MaximumNArgs(1),
	}
	page := cmd.Flags().Bool("html", false,
		"one HTML page to print, in the language of --lang: each card is an A4 sheet that folds to pocket size")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		d, err := card.Open(a.Home, a.Clock())
		if err != nil {
			return err
		}
		d.Instrument = a.Instrument
		cards, err := d.Pick(args)
		if err != nil {
			return err
		}
		if *page && !a.JSON {
			return d.WriteSheets(a.Out, cards, a.ReaderCodebook())
		}
		var pages []string
		for _, c := range cards {
			pages = append(pages, strings.Join(c.Lines, "\n")+"\n")
		}
		return a.PrintJSONOrTextf(cards, "%s", strings.Join(pages, "\f"))
	}
	return cmd
}
