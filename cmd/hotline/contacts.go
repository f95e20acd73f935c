package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/ops/card"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

func newContactsCmd(a *app) *cobra.Command {
	return newParentCmd("contacts", "Exchange telephone numbers with other parties, for the day when a line is dead",
		newContactsSendCmd(a), newContactsFetchCmd(a))
}

func newContactsSendCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "send",
		Short: "Send the numbers of your own party, sealed to other parties",
		Long: "Sends the entries of your own party in contacts.toml. hotline card --help shows the form of the file. They replace the numbers that your\n" +
			"party sent before.",
		Args: cobra.NoArgs,
	}
	to := cmd.Flags().StringSlice("to", []string{officer.Everybody}, "addressees, or all")
	cmd.RunE = a.withSession(func(ctx context.Context, s *session, _ []string) error {
		points, err := card.OwnPoints(a.home, s.Party())
		if err != nil {
			return err
		}
		sent, err := s.Signer().SendContacts(ctx, points, partyCodes(*to))
		if err != nil {
			return err
		}
		return s.showSentStatements(sent)
	})
	return cmd
}

func newContactsFetchCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fetch",
		Short: "Keep the newest numbers that other parties sent, for hotline card",
		Args:  cobra.NoArgs,
	}
	cmd.RunE = a.withSession(func(ctx context.Context, s *session, _ []string) error {
		found, err := s.Reader().ContactsUpTo(ctx, card.Label)
		if err != nil {
			return err
		}
		list, err := card.Keep(a.home, found)
		if err != nil {
			return err
		}
		return s.printJSONOrText(map[string]any{"contacts": view.JSONValue(found)}, func(w io.Writer) {
			for _, c := range list {
				fmt.Fprintln(w, c.Party, c.Line())
			}
			if len(list) == 0 {
				fmt.Fprintf(w, "no party has sent its numbers: %s still holds your own list\n", card.ContactsFile)
			}
		})
	})
	return cmd
}
