package main

import (
	"bufio"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
)

func newJSONCmd(code *int) *cobra.Command {
	in := auditFlags{cross: true}
	return in.overExports(&cobra.Command{
		Use:   "json DIR...",
		Short: "everything that is found, as one JSON object for other programs",
		Long: "json audits the exports in these directories together, and prints one JSON object whose parts are what `replay`, `verdicts`, `cross` and `stats` print\n" +
			"with --json, under these names. The first two also have the statements between the parties.",
		RunE: in.runAudit(code, writeFullJSON),
	})
}

func writeFullJSON(out io.Writer, r *audit.Report) error {
	figures, err := tally.NewStatistics(r)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(out)
	for i, part := range []struct {
		name  string
		write func(io.Writer) error
	}{
		{"replay", func(w io.Writer) error { return render.WriteJSON(r, w) }},
		{"verdicts", func(w io.Writer) error {
			return render.WriteVerdictsJSON(r, w, func(*audit.Verdict) bool { return true })
		}},
		{"cross", func(w io.Writer) error { return render.WriteCrossCheckJSON(r, w) }},
		{"stats", func(w io.Writer) error { return render.WriteCountsJSON(figures, w) }},
	} {
		// Write errors are ignored here, because the final Flush reports them.
		fmt.Fprintf(w, "%s%q: ", map[bool]string{true: "{\n", false: ","}[i == 0], part.name)
		if err := part.write(w); err != nil {
			return err
		}
	}
	fmt.Fprintln(w, "}")
	return w.Flush()
}
