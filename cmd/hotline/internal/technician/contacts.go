package technician

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

func newContactsCmd(a *cli.App) *cobra.Command {
	return cli.NewParentCmd("contacts", "Exchange telephone numbers with other parties, for the day when a line is dead",
		newContactsSendCmd(a), newContactsFetchCmd(a))
}

func newContactsSendCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Send the numbers of your own party, sealed to other parties",
		Long: "Sends the entries of your own party in contacts.toml. hotline card --help shows the form of the file. They replace the numbers that your\n" +
			"party sent before.\n\n" + replacementHelp,
		Args: cobra.NoArgs,
	}
	to := cmd.Flags().StringSlice("to", []string{form.Everybody}, "addressees, or all")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		points, err := card.OwnPoints(a.Home, s.Party())
		if err != nil {
			return err
		}
		return signing.SendList(ctx, s, func() (*officer.Act, error) {
			return s.PrepareContacts(ctx, points, cli.PartyCodes(*to))
		})
	})
	return cmd
}

func newContactsFetchCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fetch",
		Short: "Keep the newest numbers that other parties sent, for hotline card",
		Args:  cobra.NoArgs,
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		found, err := s.Reader().ContactsUpTo(ctx, card.Label)
		if err != nil {
			return err
		}
		newer := found
		if !s.MayRelyOnAnswers(ctx) {
			newer = nil // the card may have newer numbers, and is needed most in such an outage
		}
		list, err := card.Keep(a.Home, newer)
		if err != nil {
			return err
		}
		return s.PrintJSONOrText(map[string]any{"contacts": words.JSONValue(found)}, func(w io.Writer) {
			for _, c := range list {
				fmt.Fprintln(w, c.Party, c.Line())
			}
			if s.Convention().Member(s.Party()) != nil && !s.Profile().Exchanges(hotline.KindContacts, hotline.Actual) {
				fmt.Fprintf(w, "no party can send its numbers to %s: write them into %s\n", s.Party(), card.ContactsFile)
			} else if len(list)+len(found) == 0 {
				fmt.Fprintf(w, "no party has sent its numbers: %s still holds your own list\n", card.ContactsFile)
			}
		})
	})
	return cmd
}
