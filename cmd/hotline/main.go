// Command hotline is the command-line tool for officers and technicians. It makes keys and signs
// documents offline, and connects an officer to their party's nodes (see package officer).
//
// Every command takes --json. The exit codes are 0 for success, 1 for a refusal (standard error
// gives the rule and a hint), 2 for a usage error, 3 if no node was reached, 4 if the outcome is
// unknown, and 130 after an interrupt at a prompt.
package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

func main() {
	a := newApp(os.Stdin, os.Stdout, os.Stderr)
	os.Exit(a.execute(newRootCmdOf(a), os.Args[1:]))
}

// execute runs a command line and returns the exit code.
func (a *app) execute(root *cobra.Command, args []string) int {
	root.SetArgs(args)
	cmd, err := root.ExecuteC()
	if err == nil {
		return exitOK
	}
	asJSON, flagErr := cmd.Flags().GetBool("json")
	f, code := classifyFailure(cmd, err)
	f.Write(a.err, asJSON && flagErr == nil)
	return code
}

// newRootCmdOf returns the command tree.
func newRootCmdOf(a *app) *cobra.Command {
	root := newParentCmd("hotline", "Warn another party, be warned, and keep a record that both can prove")
	root.Long, root.SilenceErrors, root.SilenceUsage = introduction, true, true
	root.Version = fmt.Sprintf("hotline %s, protocol %d, %s", hotline.ThisBuild(), hotline.Protocol,
		hotline.FormatSuiteList(hotline.MaxSuite))
	root.SetVersionTemplate("{{.Version}}\n")
	flags := root.PersistentFlags()
	flags.BoolVar(&a.json, "json", false, "print one JSON value instead of text")
	flags.BoolVar(&a.verbose, "verbose", false, "also print the protocol's own terms and numbers, for a technician")
	flags.StringVar(&a.home, "home", defaultHome(), "directory of this officer's settings and documents")
	// keep the help text the same on every machine
	flags.Lookup("home").DefValue = "$HOTLINE_HOME, or hotline in the user's configuration directory"
	flags.StringVar(&a.lang, "lang", cmp.Or(os.Getenv(languageVariable), string(codebook.English)),
		"language in which codes are shown: "+languageList()+
			"; hotline codebook says whether a native legal reader has confirmed it")
	// the help names the environment variable instead of its value
	flags.Lookup("lang").DefValue = "$" + languageVariable + ", or en"
	root.PersistentPreRunE = func(*cobra.Command, []string) error { return a.checkLanguage() }
	flags.StringVar(&a.passphrase, "passphrase", "prompt",
		"where the passphrase comes from: prompt, file:PATH or credential:NAME")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return newUsageError("%v", err) })
	root.AddCommand(newSetupCmd(a), newPartyCmd(a), newOfficerCmd(a), newNodeCmd(a), newConventionCmd(a),
		newDirectoryCmd(a), newKeyCmd(a), newRecoverCmd(a), newCodebookCmd(a), newManCmd(a))
	root.AddCommand(newFormCmds(a)...)
	root.AddCommand(newDetectCmd(a), newTriageCmd(a), newReleaseCmd(a), newWithdrawCmd(a), newInboxCmd(a),
		newShowCmd(a), newAckCmd(a), newWatchCmd(a), newConsoleCmd(a), newStatusCmd(a), newReadyCmd(a),
		newLineCmd(a), newCardCmd(a), newContactsCmd(a), newPictureCmd(a), newNetworksCmd(a), newLadderCmd(a),
		newExportCmd(a), newBackupCmd(a), newProofCmd(a), newEnvelopeCmd(a), newFileCmd(a), newDrillCmd(a),
		newDocumentsCmd(a), newResendCmd(a), newRetryCmd(a), newLockCmd(a), newAgentCmd(a),
		newSearchCmd(a), newWarnCmd(a), newEventsCmd(a), newBridgeCmd(a))
	root.AddCommand(newNoteCmd(a))
	a.installArgumentChecks(root)
	addHelp(root)
	return root
}

// installArgumentChecks makes wrong arguments and unknown subcommands exit as usage errors, for cmd
// and all commands below it.
func (a *app) installArgumentChecks(cmd *cobra.Command) {
	rejectRepeatedFlags(cmd)
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if err := check(cmd, args); err != nil {
				return newUsageError("%v", err)
			}
			return normalizeFlagValues(cmd, a.in, a.err)
		}
	}
	for _, child := range cmd.Commands() {
		a.installArgumentChecks(child)
	}
}

// newParentCmd returns a command that only groups subcommands.
func newParentCmd(use, short string, verbs ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(verbs...)
	return cmd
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
