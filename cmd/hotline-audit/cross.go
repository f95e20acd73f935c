package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
)

func newCrossCmd(code *int) *cobra.Command {
	in := auditFlags{cross: true}
	var asJSON bool
	c := &cobra.Command{
		Use:   "cross DIR DIR...",
		Short: "look for the statements of each side in the log of the other",
		Long: "cross audits the exports like replay, and looks for every statement, receipt, acknowledgement and reject\n" +
			"of each side in the log of the other. It names each entry that one side left out, with the signature that proves it:\n" +
			"a tender or a receipt names a place in the log of its signer. An entry beyond the end of an export is\n" +
			"not yet shown, an entry that an export hides is not shown, and without a signature nothing is proven.",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			return in.withAuditReport(cmd, dirs, code, func(out io.Writer, r *audit.Report) error {
				if len(r.Logs) < 2 && len(dirs) < 2 {
					return errors.New("cross compares two sides: give the export of the other side too")
				}
				if asJSON {
					return render.WriteCrossCheckJSON(r, out)
				}
				return render.WriteCrossCheck(r, out, render.TextOptions{Colour: tty.TakesColour(out)})
			})
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print one JSON object")
	return in.overExports(c)
}
