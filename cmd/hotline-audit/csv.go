package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
)

func newCSVCmd(code *int) *cobra.Command {
	var in auditFlags
	var what string
	c := &cobra.Command{
		Use:   "csv DIR...",
		Short: "statements, chronology, verdicts or observations as a table for other programs",
		Long: "csv audits the exports in these directories together, and prints one table as CSV (RFC 4180) with a header line.\n" +
			"Times are UTC, RFC 3339; an empty cell means that the material does not show the value. A cell that a spreadsheet would take\n" +
			"for a formula begins with an apostrophe.",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			if !slices.Contains(render.Tables, what) {
				return fmt.Errorf("--what %q is no table: choose one of %s", what, strings.Join(render.Tables, ", "))
			}
			return in.withAuditReport(cmd, dirs, code,
				func(out io.Writer, r *audit.Report) error { return render.WriteCSV(r, out, what) })
		},
	}
	c.Flags().StringVar(&what, "what", render.Tables[0], "which table: "+strings.Join(render.Tables, ", "))
	return in.overExports(c)
}
