package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/testnet/departures"
)

func newDeparturesCmd() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "departures [NAME...]",
		Short: "have one party depart from the protocol, and see what the auditor observes",
		Args:  cobra.ArbitraryArgs,
		Long: "departures builds a daemon that departs from the protocol in one of the ways below (it needs the go command and runs in a checkout),\n" +
			"has XB run it through one day with XA, XC, and XD, which keeps no log, and audits what XA and XC hold, and then also what XB shows, with and without\n" +
			"--own-program XB. The same day of the same daemon without a departure is the control.\n" +
			"Exit code 0 only if each is shown, the control is clean, and nobody else is accused.\n\n" + availableViolationsHelp(),
		RunE: func(c *cobra.Command, names []string) error {
			return runProtocolViolations(c.Context(), c.OutOrStdout(), dir, names)
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "",
		"directory in which everything stays; must be empty or not exist (default a temporary one, removed)")
	return cmd
}

func availableViolationsHelp() string {
	var b strings.Builder
	for _, d := range departures.All {
		fmt.Fprintf(&b, "  %-10s %s %s\n", d.Name, d.Party(), d.Did)
	}
	return b.String()
}

func runProtocolViolations(ctx context.Context, out io.Writer, dir string, names []string) (err error) {
	for _, name := range names {
		if !slices.ContainsFunc(departures.All, func(x departures.Departure) bool { return x.Name == name }) {
			return fmt.Errorf("%s: no such departure; testnet departures --help lists them", name)
		}
	}
	if dir == "" {
		if dir, err = os.MkdirTemp("", "hotline-departures-"); err != nil {
			return runFailure{err}
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	}
	built := filepath.Join(dir, "build")
	if err := os.MkdirAll(built, 0o700); err != nil {
		return runFailure{err}
	}
	program, err := departures.Build(ctx, built)
	if err != nil {
		return runFailure{err}
	}
	var errs []error
	for _, x := range append([]departures.Departure{departures.Control}, departures.All...) {
		if x.Name == departures.Control.Name || len(names) == 0 || slices.Contains(names, x.Name) {
			errs = append(errs, runProtocolViolation(ctx, out, &x, program, dir))
		}
	}
	return asRunFailure(errors.Join(errs...))
}

// runProtocolViolation simulates one protocol violation and prints the result of its audit.
func runProtocolViolation(ctx context.Context, out io.Writer, x *departures.Departure, program, dir string) error {
	fmt.Fprintf(out, "%s: %s %s\n", x.Name, x.Party(), x.Did)
	begin := time.Now()
	err := x.Try(ctx, departures.Run{Dir: filepath.Join(dir, x.Name), Program: program,
		Tell: func(format string, args ...any) { fmt.Fprintf(out, "  "+format+"\n", args...) }})
	if err != nil {
		fmt.Fprintf(out, "  NOT AS IT SHOULD BE\n")
		return err
	}
	fmt.Fprintf(out, "  what proves it: %s\n  as it should be, in %v\n", x.Proof,
		time.Since(begin).Round(100*time.Millisecond))
	return nil
}
