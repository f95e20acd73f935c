package technician

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
)

func newResendCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resend PARTY...",
		Short: "Send your party's numbers and networks to parties that joined later",
		Long: "Takes the newest contacts and the newest list of networks that your party has sent, to whomever,\n" +
			"from the log, and sends them to these parties. hotline ready names the parties that lack them.",
		Args: cobra.MinimumNArgs(1),
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		var codes []string
		for _, arg := range args {
			codes = append(codes, strings.Fields(strings.ToUpper(strings.ReplaceAll(arg, ",", " ")))...)
		}
		sent, err := s.Signer().ResendContactsAndNetworks(ctx, cli.PartyCodes(codes))
		if err != nil {
			return err
		}
		return viewing.ShowSentStatements(s, sent)
	})
	return cmd
}
