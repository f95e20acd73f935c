package signing

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/firstday"
	"example.org/hotline/cmd/internal/desktop"
	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/fault"
)

func newConsoleCmd(a *cli.App) *cobra.Command {
	var port int
	var lock time.Duration
	var noBrowser, byAddress bool
	cmd := &cobra.Command{
		Use:   "console [FOLDER]",
		Short: "Open the desk in a browser: alarms, cases, warnings and the shift",
		Long: "Serves the desk on this machine alone, until it is interrupted, and opens it in your browser. No other user of the machine can open it: the\n" +
			"way in is a file in your home directory that only you can read, and the command prints its path.\n\n" +
			"On your first day, name the FOLDER or ZIP file from your technician. The command installs it in --home, which must be empty, and you\n" +
			"choose a passphrase. It offers to delete the key in FOLDER, to open the desk at each login, and to send your party's numbers, networks\n" +
			"and a TEST if nobody has yet. If you get a new key, name its FOLDER in the same way: your settings and files stay.\n\n" +
			"Safari and browsers installed as a snap may not open that file, or the name it leads to. With --by-address the command prints\n" +
			"an address and a password instead.\n\n" +
			"While something waits and no window with sound is open, this terminal rings.\n\n" +
			"One console serves every convention of your party: the settings in --home, and those in each directory below.\n\n" +
			"The passphrase is asked for once. The desk locks after --lock without a change, and at hotline lock. It then asks again before it\n" +
			"signs or changes anything. Alarms ring all the time.",
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().IntVar(&port, "port", 0, "port on 127.0.0.1 and [::1]; 0: any free one")
	cmd.Flags().DurationVar(&lock, "lock", 8*time.Hour, "time without a signature or other change after which the desk locks")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only print the path of the entry file")
	cmd.Flags().BoolVar(&byAddress, "by-address", false, "print an address and a password instead of the entry file")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if port < 0 || port > 65535 || lock <= 0 {
			return cli.NewUsageError("--port is 0 to 65535, and --lock more than 0")
		}
		return nil
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		ctx, stop := cli.InterruptibleContext(cmd)
		defer stop()
		warn := func(err error) { fmt.Fprint(a.Err, hotline.ErrorLine("hotline", fault.Explain(err).Error())) }
		// Options.Keep is unset, so the officer's key is not handed to a background agent.
		o := officer.Options{Home: a.Home, Ask: a.AskSecret, Now: a.Clock, Warn: warn, Later: true}
		if cmd.Flags().Changed("passphrase") {
			o.Passphrase = a.Passphrase
		}
		open, failed, err := openSessions(ctx, a, o, args, cmd.LocalFlags())
		if err != nil {
			return fault.Explain(err)
		}
		for _, s := range open {
			defer s.Close()
			a.SetRecord(s)
			if err := firstday.UpdateLogin(s.Settings.Officer, a.Home); err != nil {
				warn(err)
			}
		}
		failed = append(failed, firstday.ClosedAtLogin(open[0].Settings.Officer, a.Home)...)
		for _, err := range failed {
			fmt.Fprint(a.Err, hotline.ErrorLine("hotline", err.Error()))
		}
		c, err := console.Open(console.Options{Home: a.Home, Sessions: open, Closed: failed,
			Language: a.ReaderCodebook().Language(), Port: port, Lock: lock, Now: a.Clock, Warn: warn,
			Ring: func(line string) { printAndRingBell(a, line) }, ByAddress: byAddress})
		if err != nil {
			return fault.Explain(err)
		}
		place, err := printConsoleAccess(a, c)
		if err != nil {
			return err
		}
		if !noBrowser {
			desktop.OpenBrowser(place)
		}
		tty.OutliveReader()
		defer tty.KeepRunning()()
		return c.Run(ctx)
	}
	return cmd
}

// openSessions is openAll, within the steps of a first day if args names a folder.
func openSessions(ctx context.Context, a *cli.App, o officer.Options, args []string,
	flags *pflag.FlagSet) (open []*officer.Session, failed []error, err error) {
	if len(args) == 0 {
		return openAll(ctx, a, o)
	}
	day, err := firstday.Install(a, args[0], &o)
	if err != nil {
		return nil, nil, err
	}
	var given []string
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			given = append(given, "--"+f.Name+"="+f.Value.String())
		}
	})
	open, failed, err = openAll(ctx, a, o)
	day.Finish(ctx, open, given)
	return open, failed, err
}

// printConsoleAccess prints how to open the console, and returns the file or address for the
// browser.
func printConsoleAccess(a *cli.App, c *console.Console) (pathOrURL string, err error) {
	b := a.ReaderCodebook()
	if !c.ByAddress {
		return c.Entry(), a.PrintJSONOrText(map[string]string{"entry": c.Entry()}, func(w io.Writer) {
			fmt.Fprintf(w, "open %s in your browser\n", c.Entry())
			fmt.Fprintln(a.Err, b.Text("terminal.console-other-way", "command", "hotline console --by-address"))
		})
	}
	address, user, password := c.Login()
	return address, a.PrintJSONOrTextf(map[string]string{"address": address, "user": user, "password": password},
		"%s\n", b.Text("terminal.console-login", "url", address, "user", user, "password", password))
}

// printAndRingBell prints line with the time, unless line is empty, and rings the terminal's bell.
func printAndRingBell(a *cli.App, line string) {
	if line != "" {
		fmt.Fprintln(a.Err, a.Clock().Format(time.TimeOnly), line)
	}
	fmt.Fprint(a.Err, "\a")
}
