package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/testnet/bench"
)

// benchCommand holds the flags of testnet bench.
type benchCommand struct {
	json, quick, keep bool
	repeats           int
	only              []string
	dir, programs     string
	shape, histories  string
	entries           []uint
}

func newBenchCmd() *cobra.Command {
	var b benchCommand
	cmd := &cobra.Command{
		Use: "bench", Short: "measure what networks on this machine do, compared with what the machine allows",
		Args: cobra.NoArgs,
		Long: "bench measures the floor of this machine (append and fdatasync, Ed25519, UDP and QUIC round trips) and then networks of real processes\n" +
			"against it. It prints each result beside its floor; a slow result does not fail the command.\n\n" +
			"Sections: " + strings.Join(bench.Sections, ", ") + ". The machine should have nothing else to do.",
		RunE: func(c *cobra.Command, _ []string) error { return b.run(c.Context(), c.OutOrStdout(), c.ErrOrStderr()) },
	}
	f := cmd.Flags()
	f.BoolVar(&b.json, "json", false, "print one JSON object instead of a table")
	f.BoolVar(&b.quick, "quick", false, "tiny counts: to see that it works; the results mean nothing")
	f.BoolVar(&b.keep, "keep", false, "leave the networks' directory as it is")
	f.IntVar(&b.repeats, "repeats", 3, "how often each figure is taken, 1 to 100")
	f.StringSliceVar(&b.only, "only", nil,
		"sections to run (default all but age, lines, desk, everyone and commands); lines:TEXT and commands:TEXT run the rows with TEXT in their name")
	f.StringVar(&b.dir, "dir", "",
		"directory for the networks, on the disk that is to be measured; must be empty or not exist (default a temporary one)")
	f.UintSliceVar(&b.entries, "entries", nil,
		"lengths of log for the section age (default 600000,6000000, which need 6 GB)")
	f.StringVar(&b.programs, "programs", "", "directory with the programs for the sections age, desk, everyone and commands (default: build them)")
	f.StringVar(&b.shape, "shape", "usual",
		"history for the section commands: usual; crowded, with long cases, floods and 40 parties; or burst, all of one day")
	f.StringVar(&b.histories, "histories", "", "directory that keeps those histories for later runs (default: make them anew)")
	return cmd
}

func (b *benchCommand) run(ctx context.Context, out, errOut io.Writer) error {
	if b.repeats < 1 || b.repeats > 100 {
		return fmt.Errorf("--repeats %d: choose 1 to 100", b.repeats)
	}
	dir := b.dir
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "hotline-bench-"); err != nil {
			return runFailure{err}
		}
	}
	var entries []uint64
	for _, n := range b.entries {
		entries = append(entries, uint64(n))
	}
	r, err := bench.Run(ctx, bench.Options{Dir: dir, Repeats: b.repeats, Only: b.only, Quick: b.quick,
		Entries: entries, Programs: b.programs, Shape: b.shape, Histories: b.histories,
		Tell: func(what string) { fmt.Fprintln(errOut, what) }})
	if err == nil {
		err = b.printReport(out, r)
	}
	if b.keep || err != nil && ctx.Err() == nil {
		// A failed run keeps its files, because a node may have crashed.
		fmt.Fprintf(errOut, "the networks are left in %s\n", dir)
	} else if err == nil || b.dir == "" {
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return asRunFailure(err)
}

func (b *benchCommand) printReport(out io.Writer, r *bench.Report) error {
	if b.json {
		return printJSON(out, r)
	}
	return r.WriteTable(out)
}
