package signing

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

func newRetryCmd(a *cli.App) *cobra.Command {
	var yes, dismiss bool
	var releaser string
	cmd := &cobra.Command{
		Use:   "retry [ID]",
		Short: "Submit again each statement without a known outcome, or one that our nodes have lost",
		Long: "A submitted statement or draft stands on this machine until the group has told its outcome. This submits all of them again,\n" +
			"unchanged: the ledger enters no statement twice.\n\n" +
			"With ID it sends again a statement that hotline status shows as lost. It shows the statement, and asks. One that has two\n" +
			"authors becomes a draft, and must be released again. A lost statement is never sent without its ID.",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "with ID: do not ask; a doubt then stops it, unless --despite names its code")
	cmd.Flags().BoolVar(&dismiss, "dismiss", false, "with ID: give the lost statement up, and end its alarm at this desk")
	cmd.Flags().StringVar(&releaser, "releaser", "", "with ID: write it anew, for this officer to release")
	a.AddAllowFlag(cmd)
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 && (yes || dismiss || releaser != "") {
			return cli.NewUsageError("--yes, --dismiss and --releaser need the ID of a lost statement; hotline status lists them")
		}
		if dismiss && releaser != "" {
			return cli.NewUsageError("--dismiss sends nothing: leave out --releaser")
		}
		return cli.NormalizeAndCheckIDs(cmd, args)
	}
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		switch {
		case len(args) == 0:
			return resubmitPending(ctx, s)
		case dismiss:
			return dismissLost(s, args[0])
		}
		return resendLost(ctx, s, args[0], releaser, yes)
	})
	return cmd
}

func resubmitPending(ctx context.Context, s *cli.Session) error {
	places, tried, failed := s.Signer().ResubmitPending(ctx)
	err := s.PrintJSONOrText(words.JSONValue(places), func(w io.Writer) {
		for _, v := range places {
			if v.Index == 0 {
				fmt.Fprintf(w, "%s is a draft: %s lists the drafts that wait\n", v.ID, s.Command("release"))
				continue
			}
			fmt.Fprintf(w, "%s is entry %d of the log, %s\n", v.ID, v.Index, prose.Clock(v.Time))
		}
		fmt.Fprintf(w, "%d of %d are settled\n", len(places), tried)
	})
	return cmp.Or(failed, err)
}
