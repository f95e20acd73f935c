package signing

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/cmd/hotline/internal/watch"
	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
)

func newWatchCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "watch",
		Short: "Ring for the most urgent statement; one key acknowledges it",
		Long: "Shows the most urgent statement that waits for an acknowledgement, in full words, until you leave: ACTUAL before the rest, then the higher\n" +
			"precedence, then what is overdue, then the newest. a shows all of it, and at its end Enter acknowledges it; o opens its case, ? shows all keys. The terminal's bell rings when a person is paged, and once a\n" +
			"minute while a statement waits. If the node goes away the watch goes on at another one, and says so.\n\n" +
			"A draft that waits for your signature rings in the same way. r shows it, and Enter releases it. So does an urgent\n" +
			"statement of ours that a party has not received, acknowledged or accepted: telephone it, and press t. A call for\n" +
			"the duty director rings for those who are called. All else that needs a person is listed below, as in hotline status.\n\n" +
			"Many statements of one party are one row, behind those of other parties, and ring once a minute. m reviews them together.\n\n" +
			"A watch rings for one convention. If you have several, run one for each, in a terminal of its own.\n\n" +
			"Where the output is no terminal, each event of the group is one line, and --json prints one object a line.",
		Args: cobra.NoArgs,
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
			w := NewWatch(s)
			defer tty.KeepRunning()()
			if s.IsInteractive() && tty.TakesEscapes(s.Out) {
				return w.RunOnScreen(ctx, s.In.(*os.File), s.Out.(*os.File))
			}
			return w.Run(ctx)
		}),
	}
}

// NewWatch returns the watch of a session, on the session's streams.
func NewWatch(s *cli.Session) *watch.Watch {
	name, unwatched := s.WatchScope()
	return watch.New(watch.Desk{Session: s.Session, Out: s.Out, Err: s.Err, JSON: s.JSON,
		Convention: name, Unwatched: unwatched,
		Book: s.ReaderCodebook(), NewSheet: s.NewPrinter, CommandFor: viewing.CommandFor,
		WriteRelease: func(ctx context.Context, p *terminal.Sheet, a *officer.Act, r *review.Review) {
			writeRelease(ctx, s, p, a, r)
		},
		WriteTable: func(p *terminal.Sheet, t *flood.Table) { writeTable(s, p, t) },
		CaseStages: func(ctx context.Context, c *desk.CaseView) *desk.CaseView { return viewing.CaseStages(ctx, s, c) },
		AddNumbers: func(ctx context.Context, phones *card.PhoneBook, v *desk.StatusView) error {
			return viewing.AddTelephoneNumbers(ctx, s, phones, v)
		}})
}
