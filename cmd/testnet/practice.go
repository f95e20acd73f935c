package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/internal/desktop"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/practice"
)

// practiceCommand holds the flags of testnet practice.
type practiceCommand struct {
	language             string
	byAddress, noBrowser bool
}

func newPracticeCmd() *cobra.Command {
	var p practiceCommand
	cmd := &cobra.Command{
		Use: "practice", Short: "open a desk at which a new officer practises five tasks", Args: cobra.NoArgs,
		Long: "practice opens one desk in your browser, and leads you through five tasks: acknowledge a FLASH, warn from a log,\n" +
			"correct a wrong address, ask to stop and confirm the end, and hand over. A page with your times follows, to print.\n\n" +
			"Programs play your colleagues and the other state. Nothing leaves this machine, nobody is paged, and your real\n" +
			"desk is not touched. Ctrl-C ends the practice, and removes its files.",
		RunE: func(c *cobra.Command, _ []string) error { return p.run(c.Context(), c.OutOrStdout(), c.ErrOrStderr()) },
	}
	f := cmd.Flags()
	f.StringVar(&p.language, "lang", "", "language of the desk: ar, zh, en, fr, ru or es (default $HOTLINE_LANG, or en)")
	f.BoolVar(&p.byAddress, "by-address", false,
		"print an address and a password for the desk, for Safari and browsers installed as a snap")
	f.BoolVar(&p.noBrowser, "no-browser", false, "only print where the desk is")
	return cmd
}

func (p *practiceCommand) run(ctx context.Context, out, errOut io.Writer) error {
	tag := cmp.Or(p.language, os.Getenv("HOTLINE_LANG"), string(codebook.English))
	language, ok := codebook.ParseLanguage(tag)
	if !ok {
		return fmt.Errorf("the desk has no language %q: give --lang ar, zh, en, fr, ru or es", tag)
	}
	// An officer is as likely to close the terminal as to press Ctrl-C.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP)
	defer stop()

	dir, err := os.MkdirTemp("", "hotline-practice-")
	if err != nil {
		return runFailure{err}
	}
	options := practice.NetworkOptions()
	options.Dir = dir
	options.Tune = addFilePageChannel
	w, err := network.New(options)
	if err == nil {
		err = w.RunWhileNodesUp(ctx, func(ctx context.Context) error { return p.serve(ctx, w, language, out, errOut) })
		if ctx.Err() != nil {
			err = nil // Ctrl-C is the ordinary end, at any moment.
		}
		err = errors.Join(err, w.Close())
	}
	err = errors.Join(err, os.RemoveAll(dir))
	if err == nil {
		fmt.Fprintf(out, "\n%s\n", practice.Ended(language))
	}
	return asRunFailure(err)
}

// serve starts the network, and runs the desk and the programs around it until ctx ends.
func (p *practiceCommand) serve(ctx context.Context, w *network.Network, l codebook.Language, out, errOut io.Writer) error {
	if err := errors.Join(markForPractice(w), w.StartAndAwaitReady(ctx)); err != nil {
		return err
	}
	course, err := practice.Open(ctx, w)
	if err != nil {
		return err
	}
	defer course.Close()

	warn := func(err error) { fmt.Fprint(errOut, hotline.ErrorLine("testnet", err.Error())) }
	c, err := openDesk(ctx, course.Officer(),
		console.Options{Language: l, Warn: warn, ByAddress: p.byAddress, Coach: course.Coach()})
	if err != nil {
		return err
	}
	defer c.Sessions[0].Close()
	fmt.Fprintf(out, "Your desk for practice is at\n\n  %s\n\n", consoleAddress(c))
	place := c.Entry()
	if p.byAddress {
		place, _, _ = c.Login()
	} else {
		fmt.Fprintln(out, "If your browser does not open it, start again with --by-address.")
	}
	fmt.Fprintln(out, "Leave this terminal open. Ctrl-C ends the practice, and removes its files.")
	if !p.noBrowser {
		desktop.OpenBrowser(place)
	}

	ctx, cancel := context.WithCancel(ctx)
	var robots sync.WaitGroup
	defer robots.Wait()
	defer cancel()
	robots.Go(func() { course.Play(ctx, warn) })
	return c.Run(ctx)
}
