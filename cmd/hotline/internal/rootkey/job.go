package rootkey

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/setup"
)

const jobHelp = `

Run it in the party's folder, on the machine with the root key. It shows what changes and asks
before it signs. If it is interrupted, run the same command again. It ends with the next commands.`

// configureSetupJobCmd turns cmd into a guided job on a party's setup folder. It adds the flags
// that all jobs share, and prints the result of do with the next steps.
func configureSetupJobCmd(a *cli.App, cmd *cobra.Command,
	do func(c *setup.Ceremony, args []string) (*setup.Changed, error)) *cobra.Command {
	p := &prompter{App: a}
	c := &setup.Ceremony{People: p, Now: a.Clock}
	flags := cmd.Flags()
	flags.StringVar(&c.Dir, "dir", ".", "the party's folder, as hotline setup made it")
	flags.StringVar(&c.Given.RootKey, "root-key", "", "file or token of the root key, if it is not DIR/root.key")
	flags.BoolVar(&p.yes, "yes", false, "ask nothing")
	flags.BoolVar(&c.Given.LockOut, "lock-out", false,
		"sign even if no officer could then report, release or acknowledge")
	cost := addKDFFlag(cmd)
	cmd.Long += jobHelp
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		c.Cost, c.Given.Instrument = *cost, a.Instrument
		if c.Given.Source, err = passphraseFlagValue(a, cmd); err != nil {
			return err
		}
		result, err := do(c, args)
		if err != nil {
			return err
		}
		return p.printSteps(result, fmt.Sprintf("Directory %d of %s is signed.", result.Number, result.Party))
	}
	return cmd
}

// printSteps prints what a job has done, and what people do next.
func (p *prompter) printSteps(r *setup.Changed, done string) error {
	return p.PrintJSONOrText(r, func(w io.Writer) {
		fmt.Fprintf(w, "\n%s Next:\n", done)
		for i, step := range r.Next {
			fmt.Fprintf(w, "\n%s\n", p.wrapToTerminal(fmt.Sprintf("%d. %s", i+1, step.Text)))
			if step.Command != "" {
				fmt.Fprintf(w, "\n    %s\n", step.Command)
			}
		}
	})
}
