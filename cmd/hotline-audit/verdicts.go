package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/render"
)

// verdictFilter holds the flags that select duties.
type verdictFilter struct {
	inCase, party string
	late          bool
}

func (c *verdictFilter) matches(v *audit.Verdict) bool {
	_, id, _ := strings.Cut(v.Case, "/")
	return (strings.HasPrefix(v.Case, c.inCase) || strings.HasPrefix(id, c.inCase)) &&
		(c.party == "" || v.Concerns(hotline.Party(c.party))) && (!c.late || v.Overdue)
}

func newVerdictsCmd(code *int) *cobra.Command {
	var in auditFlags
	var which verdictFilter
	var asJSON, all bool
	c := &cobra.Command{
		Use:   "verdicts DIR...",
		Short: "list each duty with its party, its deadline, and the time at which it was done",
		Long: "verdicts audits the exports like replay and tells of every duty of SPEC §6.3, once, under the party that\n" +
			"owed it, by its own log. What the other side waited for is provisional and stands beside it where the two\n" +
			"differ. Beside the times of the logs stands what is provable by signatures of other parties alone.\n" +
			"--case, --party and --late choose what is shown; the exit code is that of the whole audit.",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			if p := hotline.Party(which.party); p != "" && !p.Valid() {
				return fmt.Errorf("--party: %q is no code of a party", which.party)
			}
			return in.withAuditReport(cmd, dirs, code, func(out io.Writer, r *audit.Report) error {
				if asJSON {
					return render.WriteVerdictsJSON(r, out, which.matches)
				}
				return render.WriteVerdicts(r, out, render.TextOptions{All: all, Colour: tty.TakesColour(out)}, which.matches)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&which.inCase, "case", "", "only the duties of this case: PARTY/ID or ID, or the beginning of either")
	f.StringVar(&which.party, "party", "", "only duties that this party owed, or waited for")
	f.BoolVar(&which.late, "late", false, "only duties that are overdue")
	f.BoolVar(&asJSON, "json", false, "print one JSON object")
	f.BoolVar(&all, "all", false, "show the clocks of the line too")
	return in.overExports(c)
}
