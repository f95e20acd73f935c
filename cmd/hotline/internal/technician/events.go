package technician

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

func newEventsCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "events",
		Short: "List what has happened, in log order, from a cursor on",
		Long: "Prints one event a line, each with its cursor; with --json one object a line. Store the cursor of\n" +
			"the last event that you have handled, and give it to --after: no event is skipped or repeated,\n" +
			"whichever node answers. Without --follow the list stops at the end of the log.\n\n" +
			"Types: received, accepted (our own statement), settled (a receipt), due (a timer of a duty),\n" +
			"published (a document), and recovered: the log began anew after the loss of all nodes. Events may\n" +
			"be missing before that one, and statements may come again with the same id. Line tests are left out.",
		Example: "  hotline events --json --follow --after XA.1.42.9f3a1c2e",
		Args:    cobra.NoArgs,
	}
	after := cmd.Flags().String("after", "", "cursor of the last event that is known; default: the start of the log")
	follow := cmd.Flags().Bool("follow", false, "wait for new events, and for nodes that cannot be reached")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		c, p := client.New(s.Session), s.NewPrinter(s.Out)
		p.Zone = nil // with a local zone, times would lack their date
		events := c.Events
		if *follow {
			events = c.Follow
		}
		for e, err := range events(ctx, strict.Bare(*after)) {
			switch {
			case err != nil && *follow && ctx.Err() != nil:
				return nil // an interrupt is the usual end
			case err != nil:
			case s.JSON:
				err = json.NewEncoder(s.Out).Encode(words.JSONValue(e))
			default:
				_, err = fmt.Fprintf(s.Out, "%s  %s\n", prose.OneLine(e.Cursor), p.EventLine(&e))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return cmd
}
