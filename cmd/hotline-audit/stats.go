package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
)

func newStatsCmd(code *int) *cobra.Command {
	var in auditFlags
	var asJSON bool
	var from, to string
	var period audit.Selection
	c := &cobra.Command{
		Use:   "stats DIR...",
		Short: "figures without content, fit for publication",
		Long: fmt.Sprintf("stats audits the exports in these directories together, and prints figures: statements by kind, duties done in time and late,\n"+
			"median and 95th percentile of how long they took, by status and precedence, line tests and how available the line was.\n\n"+
			"It leaves out every text, every id of a case, statement or convention, the names of officers, nodes and directories, places in logs, and every time but\n"+
			"the first day and the last day of each log. Of fewer than %d duties that were done it tells the counts alone, of fewer than %d no 95th percentile.\n"+
			"Which parties there are, and how many statements of each kind they sent, it does tell: the parties decide whether to publish that.\n\n"+
			"--from and --to limit the figures to a period. The sizes of the logs, the observations and the exit code are those of the whole audit.",
			tally.MinSample, tally.MinTail),
		PreRunE: func(*cobra.Command, []string) (err error) {
			period.From, period.Until, err = parsePeriod(from, to)
			return err
		},
		RunE: in.runAudit(code, func(out io.Writer, whole *audit.Report) error {
			r, err := whole.Selected(period)
			if err != nil {
				return err
			}
			s, err := tally.NewStatistics(r)
			if err != nil {
				return err
			}
			if asJSON {
				return render.WriteCountsJSON(s, out)
			}
			return render.WriteStatistics(s, out, render.TextOptions{Colour: tty.TakesColour(out)})
		}),
	}
	c.Flags().StringVar(&from, "from", "", "only from this day on, as 2026-01-01")
	c.Flags().StringVar(&to, "to", "", "only before this day, as 2027-01-01")
	c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	return in.overExports(c)
}
