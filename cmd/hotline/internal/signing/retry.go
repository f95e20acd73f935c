package signing

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/view"
)

func newRetryCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "retry",
		Short: "Submit again, with the same ids, each statement without a known outcome",
		Long: "A submitted statement or draft stands on this machine until the group has told its outcome. This submits all of them again,\n" +
			"unchanged: the ledger enters no statement twice.",
		Args: cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error { return resubmitPending(ctx, s) }),
	}
}

func resubmitPending(ctx context.Context, s *cli.Session) error {
	places, tried, failed := s.Signer().ResubmitPending(ctx)
	err := s.PrintJSONOrText(view.JSONValue(places), func(w io.Writer) {
		for _, v := range places {
			if v.Index == 0 {
				fmt.Fprintf(w, "%s is a draft: %s lists the drafts that wait\n", v.ID, s.Command("hotline release"))
				continue
			}
			fmt.Fprintf(w, "%s is entry %d of the log, %s\n", v.ID, v.Index, view.Clock(v.Time))
		}
		fmt.Fprintf(w, "%d of %d are settled\n", len(places), tried)
	})
	return cmp.Or(failed, err)
}
