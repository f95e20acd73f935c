package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"example.org/hotline/testnet/story"
)

func newPartnerCmd() *cobra.Command {
	return &cobra.Command{
		Use: "partner PUBLIC", Short: "be the other party for people who practise hotline setup",
		Args: cobra.ExactArgs(1),
		Long: "partner plays a party with one node on this machine. PUBLIC is the public folder of your own party, which hotline setup has made. The\n" +
			"partner begins a convention with you, follows each of your steps, and acknowledges every statement that it receives. It ends with\n" +
			"Ctrl-C, and its files are removed. Your party keeps the convention with the partner: begin a new folder for the real one.",
		RunE: func(c *cobra.Command, args []string) error {
			return runPracticePeer(c.Context(), c.OutOrStdout(), args[0])
		},
	}
}

func runPracticePeer(ctx context.Context, out io.Writer, userPublicKeysDir string) (err error) {
	dir, err := os.MkdirTemp("", "hotline-partner-")
	if err != nil {
		return runFailure{err}
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	p := story.Partner{Dir: dir, Public: userPublicKeysDir,
		Tell: func(format string, args ...any) { fmt.Fprintf(out, format+"\n", args...) }}
	return asRunFailure(p.Run(ctx))
}
