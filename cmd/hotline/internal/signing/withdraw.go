package signing

import (
	"context"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/terminal"
)

func newWithdrawCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "withdraw ID",
		Short: "Take a draft back before it is released, as one of its two officers",
		Long: "Takes a draft that waits for its second officer out of the group: the draft is not sent. The officers on watch see it.\n" +
			"The duty to alert goes on, and the group may still send the automatic alert.\n" +
			"A statement that was sent is taken back with hotline retract.",
		Args:    cobra.ExactArgs(1),
		PreRunE: cli.NormalizeAndCheckIDs,
	}
	cmd.ValidArgsFunction = a.NewIDCompleter(draftIDs)
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		drafts, err := s.Reader().Drafts(ctx)
		if err != nil {
			return err
		}
		id, err := s.Signer().WithdrawDraft(ctx, args[0])
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(map[string]string{"withdrawn": id.String()}, func(p *terminal.Sheet) {
			var overtaken []string
			for i := range drafts {
				if d := &drafts[i]; d.Statement.ID == id && d.Statement.Header.Kind == hotline.KindAlert {
					overtaken = s.Composer().ReviewDraft(ctx, p.Formatter(), d).Texts("overtaken")
				}
			}
			if overtaken == nil {
				p.Line(p.Say("draft-withdrawn", "id", id.Short()))
				return
			}
			p.Line(p.Say("draft-withdrawn-late", "id", id.Short()))
			cli.WriteWrappedText(p, overtaken...)
		})
	})
	return cmd
}
