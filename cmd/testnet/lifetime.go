package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/testnet/lifetime"
)

func newLifetimeCmd() *cobra.Command {
	var l lifetime.Lifetime
	cmd := &cobra.Command{
		Use: "lifetime", Short: "play the jobs of ten years in service", Args: cobra.NoArgs,
		Long: "lifetime sets up three parties and plays the jobs below on them, one after another, with the\n" +
			"commands of the runbook. After each job every node must be ready, and a FLASH in each direction\n" +
			"is paged, read and acknowledged. At the end both verifiers check all logs. It needs the go\n" +
			"command, and runs in a checkout.\n\n" + l.ScenarioListHelp(),
		PreRunE: func(*cobra.Command, []string) error { return l.Check() },
		RunE: func(c *cobra.Command, _ []string) error {
			return asRunFailure(playLifetime(c.Context(), c.OutOrStdout(), l))
		},
	}
	cmd.Flags().StringSliceVar(&l.Only, "only", nil, "jobs to play, by name (default all)")
	cmd.Flags().StringVar(&l.Dir, "dir", "",
		"directory in which everything stays; must be empty or not exist (default a temporary one, removed if all goes well)")
	return cmd
}

func playLifetime(ctx context.Context, out io.Writer, l lifetime.Lifetime) (err error) {
	if l.Dir != "" {
		return l.Play(ctx, out)
	}
	if l.Dir, err = os.MkdirTemp("", "hotline-lifetime-"); err != nil {
		return err
	}
	if err = l.Play(ctx, out); err != nil && ctx.Err() == nil {
		fmt.Fprintf(out, "everything stays in %s; commands.log has the output of each command\n", l.Dir)
		return err
	}
	return cmp.Or(err, os.RemoveAll(l.Dir))
}
