package main

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// desks lists the consoles that stay open after the story, with what a newcomer can do at each.
var desks = []struct {
	party     int
	post, use string
}{
	{1, "L1", "XB's liaison: a FLASH waits here. Acknowledge it, then write to XA."},
	{0, "O1", "XA's operator: sensor hits wait. Warn XB, report on a case, search."},
	{0, "R1", "XA's releaser: rings when the operator has written a warning."},
	{0, "L1", "XA's liaison: gets what XB writes."},
	{1, "O1", "XB's operator: its sensor sees an attack from XA. Ask XA to stop it. XA has also announced a scan."},
	{1, "R1", "XB's releaser."},
	{0, "L2", "XA's second liaison: takes over the shift from the first."},
	{1, "L2", "XB's second liaison: takes over the shift from the first."},
	{1, "A1", "XB's authority: votes on XA's question, and keeps the rota under Shift."},
}

// pagesFile is the file in the network's directory that receives what would go to pagers.
const pagesFile = "pages.ndjson"

// addFilePageChannel configures a node to append its pages to a file. A node without any page
// channel would fail the readiness check.
func addFilePageChannel(c *config.Config) {
	path := filepath.Join(filepath.Dir(c.Documents), pagesFile)
	c.Pages = []config.Page{{Name: "file", Kind: "command", Argv: []string{"/bin/sh", "-c", `cat >>"$0"`, path}}}
}

// markForPractice makes every desk of a network say that it is for practice, also one that is
// opened with hotline.
func markForPractice(w *network.Network) error {
	id := w.Documents.Convention().ID.String() + "\n"
	for _, p := range w.Parties {
		for _, o := range p.Officers {
			if err := os.WriteFile(filepath.Join(o.Home, home.PracticeFile), []byte(id), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

// openDesk opens the console of an officer. The caller must run it, and then close its session.
func openDesk(ctx context.Context, o *network.Officer, options console.Options) (*console.Console, error) {
	s, err := officer.Open(ctx, officer.Options{Home: o.Home, Warn: options.Warn})
	if err != nil {
		return nil, fmt.Errorf("desk of %s: %w", o.Name, err)
	}
	s.Settings.Reporter = fmt.Sprintf("CERT %s <abuse@cert.example>", s.Party())

	options.Home = o.Home
	options.Sessions = []*officer.Session{s}
	options.Lock = 24 * time.Hour
	options.Now = time.Now
	c, err := console.Open(options)
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("desk of %s: %w", o.Name, err)
	}
	return c, nil
}

// serveDesks runs the desks until ctx ends. The end of a node is only reported: seeing its group
// carry on is part of the demonstration.
func (u *upCommand) serveDesks(ctx context.Context, w *network.Network, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	group, ctx := errgroup.WithContext(ctx)
	defer group.Wait() // The group's error is returned by the explicit Wait below.
	defer cancel()
	var list strings.Builder
	for _, d := range desks {
		o := w.Parties[d.party].Officer(d.post)
		warn := func(err error) { fmt.Fprint(out, hotline.ErrorLine(o.Name, err.Error())) }
		c, err := openDesk(ctx, o, console.Options{Language: codebook.English, Warn: warn, ByAddress: u.byAddress})
		if err != nil {
			return err
		}
		group.Go(func() error {
			defer c.Sessions[0].Close()
			return c.Run(ctx)
		})
		fmt.Fprintf(&list, "\n  %s\n  %s\n", d.use, consoleAddress(c))
	}
	u.printCommandsToTry(out, w)
	terms := w.Documents.Convention().Terms
	book := codebook.Open(codebook.English)
	if !u.byAddress {
		list.WriteString("\nIf your browser does not open these, start again with --by-address.")
	}
	fmt.Fprintf(out, "\nOpen the desks in your browser. A FLASH must be acknowledged within %s.\n%s\n"+
		"To try a flood, give \"Report an attack\" at XB's operator the log %s. Its target is 203.0.113.80.\n"+
		"Click \"Turn sound on\" once in each window, or it cannot ring.\n"+
		"What would go to telephones and pagers goes to %s.\n"+
		"The network stays up until Ctrl-C.\n",
		book.Length(time.Duration(terms.Acknowledge.At(hotline.Flash))*time.Millisecond), &list,
		filepath.Join(w.Dir, "flood.log"), filepath.Join(w.Dir, pagesFile))
	for {
		select {
		case <-ctx.Done():
			return group.Wait()
		case err := <-w.Failed():
			first, _, _ := strings.Cut(err.Error(), "; its log")
			fmt.Fprintf(out, "%s. Its group works while most of its nodes run.\n", first)
		}
	}
}

// consoleAddress returns what a user needs to open a browser desk: a file URL, or an address with a
// login.
func consoleAddress(c *console.Console) string {
	if c.ByAddress {
		address, user, password := c.Login()
		return fmt.Sprintf("%s  user %s, password %s", address, user, password)
	}
	return (&url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(c.Entry()), "/")}).String()
}

// printCommandsToTry prints commands to try in other terminals.
func (u *upCommand) printCommandsToTry(out io.Writer, w *network.Network) {
	a, b := w.Parties[0], w.Parties[1]
	var text strings.Builder
	fmt.Fprintf(&text, "\nTo try in another terminal:\n\n")
	fmt.Fprintf(&text, "  hotline --home %s watch\n", b.Officer("L1").Home)
	fmt.Fprintf(&text, "  hotline --home %s search 198.51.100.77\n", a.Officer("O1").Home)
	if u.verbose {
		later := filepath.Join(w.Dir, "exports", "later")
		fmt.Fprintf(&text, "  hotline --home %s status\n", a.Officer("O1").Home)
		fmt.Fprintf(&text, "  hotline --home %s triage\n", a.Officer("O1").Home)
		fmt.Fprintf(&text, "  hotline --home %s export %s\n", a.Officer("U1").Home, later)
	}
	fmt.Fprintf(&text, "  hotline-audit report --html audit.html %s\n", filepath.Join(w.Dir, "exports", "X?"))
	if len(b.Nodes) > 1 {
		fmt.Fprintf(&text, "  kill -9 %d   # ends node %s; the others carry on\n", b.Nodes[1].PID(), b.Nodes[1].Name)
	}
	fmt.Fprint(out, strings.ReplaceAll(text.String(), "\n  hotline", "\n  "+shellPrefixForPrograms()+"hotline"))
}
