package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
)

func newResendCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resend PARTY...",
		Short: "Send your party's numbers and networks to parties that joined later",
		Long: "Takes the newest contacts and the newest list of networks that your party has sent, to whomever,\n" +
			"from the log, and sends them to these parties. hotline ready names the parties that lack them.",
		Args: cobra.MinimumNArgs(1),
	}
	cmd.RunE = a.withSession(func(ctx context.Context, s *session, args []string) error {
		var codes []string
		for _, arg := range args {
			codes = append(codes, strings.Fields(strings.ToUpper(strings.ReplaceAll(arg, ",", " ")))...)
		}
		sent, err := s.Signer().ResendContactsAndNetworks(ctx, partyCodes(codes))
		if err != nil {
			return err
		}
		return s.showSentStatements(sent)
	})
	return cmd
}
