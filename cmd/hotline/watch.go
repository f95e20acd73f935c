package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/watch"
	"example.org/hotline/cmd/internal/tty"
)

func newWatchCmd(a *app) *cobra.Command {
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
			"Where the output is no terminal, each event of the group is one line, and --json prints one object a line.",
		Args: cobra.NoArgs,
		RunE: a.withSession(func(ctx context.Context, s *session, _ []string) error {
			w := s.newWatch()
			defer tty.KeepRunning()()
			if s.isInteractive() && tty.TakesEscapes(s.out) {
				return w.RunOnScreen(ctx, s.in.(*os.File), s.out.(*os.File))
			}
			return w.Run(ctx)
		}),
	}
}

func (s *session) newWatch() *watch.Watch {
	return watch.New(watch.Desk{Session: s.Session, Out: s.out, Err: s.err, JSON: s.json,
		Book: s.readerCodebook(), NewSheet: s.newPrinter,
		CommandFor: commandFor, WriteDraft: s.writeDraftForReview, AddNumbers: s.addTelephoneNumbers})
}
