// Command hotline is the command-line tool for officers and technicians. It makes keys and signs
// documents offline, and connects an officer to their party's nodes (see package officer).
//
// Every command takes --json. The exit codes are 0 for success, 1 for a refusal (standard error
// gives the rule and a hint), 2 for a usage error, 3 if no node was reached, 4 if the outcome is
// unknown, and 130 after an interrupt at a prompt.
//
// This folder builds the tree of commands (main.go), orders its help (help.go), normalises the
// values of flags (options.go), and turns errors into exit codes (exit.go). The verbs are in
// packages below internal, most of them in a file of their name:
//
//   - signing: an officer signs statements (warn, send, ack, release, watch, console, drill)
//   - viewing: an officer reads the log (status, inbox, show, search), and keeps notes
//   - rootkey: keys, and the documents that root keys sign (setup, directory, convention, recover)
//   - technician: running the service (ready, line, ladder, backup, export, envelope, bridge)
//   - cli: what all verbs share: flags, output, questions, the session, the key's agent
//
// Four verbs have their machinery beside these: watch in watch, drill run in drill, bridge in
// bridge, and console FOLDER in firstday.
//
// The tests of all verbs are in this folder, because each further test program would link most of
// the product again.
package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/rootkey"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/cmd/internal/help"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

func main() {
	a := cli.NewApp(os.Stdin, os.Stdout, os.Stderr)
	a.LimitMemory = debug.SetMemoryLimit
	os.Exit(execute(a, newRootCmdOf(a), os.Args[1:]))
}

// execute runs a command line and returns the exit code.
func execute(a *cli.App, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	cmd, err := root.ExecuteC()
	if err == nil {
		return exitOK
	}
	asJSON, flagErr := cmd.Flags().GetBool("json")
	f, code := classifyFailure(cmd, err)
	if question := help.DidYouMean(cmd, args); question != "" && code == exitUsage {
		f.Next = question
	}
	f.Next = cmp.Or(a.AdviceOnAddressees(cmd), a.CompleteHint(f.Next))
	f.Write(a.Err, asJSON && flagErr == nil)
	return code
}

// newRootCmdOf returns the command tree.
func newRootCmdOf(a *cli.App) *cobra.Command {
	root := cli.NewParentCmd("hotline", "Warn another party, be warned, and keep a record that both can prove")
	root.Long, root.SilenceErrors, root.SilenceUsage = introduction, true, true
	root.Version = fmt.Sprintf("hotline %s, protocol %d, %s", hotline.ThisBuild(), hotline.Protocol,
		hotline.FormatSuiteList(hotline.MaxSuite))
	root.SetVersionTemplate("{{.Version}}\n")
	flags := root.PersistentFlags()
	flags.BoolVar(&a.JSON, "json", false, "print one JSON value instead of text")
	flags.BoolVar(&a.Verbose, "verbose", false, "also print the protocol's own terms and numbers, for a technician")
	flags.StringVar(&a.Home, "home", defaultHome(), "directory of this officer's settings and documents")
	// keep the help text the same on every machine
	flags.Lookup("home").DefValue = "$HOTLINE_HOME, or hotline in the user's configuration directory"
	flags.StringVar(&a.Instrument, "instrument", "", "short name of a convention, if the home has several")
	flags.StringVar(&a.Lang, "lang", cmp.Or(os.Getenv(cli.LanguageVariable), string(codebook.English)),
		"language in which codes are shown: "+cli.LanguageList()+
			"; hotline codebook says whether a native legal reader has confirmed it")
	// the help names the environment variable instead of its value
	flags.Lookup("lang").DefValue = "$" + cli.LanguageVariable + ", or en"
	flags.StringSliceVar(&a.Despite, cli.DespiteFlag, nil,
		"go on despite the doubt with this `code`, such as "+cli.OldAnswer+"; may be given again")
	root.PersistentPreRunE = func(*cobra.Command, []string) error {
		return cmp.Or(a.CheckLanguage(), a.CheckDespite(), a.ChooseConvention(defaultHome()))
	}
	flags.StringVar(&a.Passphrase, "passphrase", "prompt",
		"where the passphrase comes from: prompt, file:PATH or credential:NAME")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return cli.NewUsageError("%v", err) })
	root.AddCommand(slices.Concat(signing.Commands(a), viewing.Commands(a), rootkey.Commands(a),
		technician.Commands(a))...)
	root.AddCommand(newManCmd(a), newVersionCmd(a), cli.NewAgentCmd(a))
	a.AuditDuties = technician.AuditDutyHistory
	installArgumentChecks(a, root)
	addHelp(root)
	a.AddCompletions(root)
	return root
}

func newVersionCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the version of this program", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.PrintJSONOrTextf(struct {
				hotline.Build
				Protocol uint64 `json:"protocol"`
				Suite    uint64 `json:"suite"` // the newest that the program supports
			}{hotline.ThisBuild(), hotline.Protocol, hotline.MaxSuite}, "%s\n", cmd.Root().Version)
		},
	}
}

// installArgumentChecks makes wrong arguments and unknown subcommands exit as usage errors, for cmd
// and all commands below it.
func installArgumentChecks(a *cli.App, cmd *cobra.Command) {
	rejectRepeatedFlags(cmd)
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if err := check(cmd, args); err != nil {
				return cli.NewUsageError("%v", err)
			}
			return normalizeFlagValues(cmd, a.In, a.Err)
		}
	}
	for _, child := range cmd.Commands() {
		installArgumentChecks(a, child)
	}
}

// defaultHome returns $HOTLINE_HOME, or hotline in the user's configuration directory, or else
// .hotline in the working directory.
func defaultHome() string {
	if dir := os.Getenv("HOTLINE_HOME"); dir != "" {
		return dir
	}
	if dir, err := os.UserConfigDir(); err == nil {
		return filepath.Join(dir, "hotline")
	}
	return ".hotline"
}
